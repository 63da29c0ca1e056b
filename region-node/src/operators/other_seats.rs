//! `PUT /v1/concerts/{concert}/orders/{number}/seats`: staff give sold tickets other seats.
//!
//! Seats that the region lacks come with a wish, as for a hold. The request waits for them.

use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use orders::back_office::changes::OrderChangeError;
use orders::back_office::other_seats::{ReseatOutcome, seats_taken};
use region_api::wire::{ReseatAnswer, ReseatRequest, TierDefinition};
use region_api::{Code, Entry, SeatMap, SeatSet};
use tokio::time::{Instant, sleep};

use super::paid_orders::RequestedOrder;
use crate::limits::{SEAT_WISH_POLL, SEAT_WISH_WAIT};
use crate::requests::handler_helpers::json_response;
use crate::tickets::action::wait_for_backup_report;

pub(super) async fn put_seats(requested: RequestedOrder, body: Bytes) -> Result<Response, Refusal> {
    let request: ReseatRequest = region_api::body::parse(&body)?;
    let RequestedOrder { app, view, order, .. } = &requested;
    if order.is_inherited {
        return Err(OrderChangeError::Inherited.into());
    }
    let concert = &view.parts().concert;
    let tier = concert.definition.tiers.iter().find(|it| it.tier == order.first().tier);
    let (Some(map), Some(tier)) = (view.seat_map(), tier.filter(|it| it.seats.is_some())) else {
        return Err(Refusal::new(Code::Conflict, "these tickets have no numbered seats"));
    };
    let seat_move = concert.definition.seat_move_for(tier, &request.seats, map)?;
    wait_for_backup_report(app, order.first().ticket_id).await?;
    app.services.check_not_rolled_back(concert).await?;

    let mut pending = PendingSeats { requested: &requested, map, tier, has_wished: false };
    let result = Box::pin(pending.wait_for_seats(&request)).await;
    if pending.has_wished {
        // If this fails, the wish expires.
        drop(requested.editor().wish_seats(None, SEAT_WISH_WAIT).await);
    }
    let answer = result?;
    let seat_move = seat_move.filter(|_| request.dry_run && !answer.changes.is_empty());
    Ok(json_response(StatusCode::OK, &ReseatAnswer { seat_move, ..answer }))
}

/// An order that does not have its new seats yet.
struct PendingSeats<'a> {
    requested: &'a RequestedOrder,
    map: &'a SeatMap,
    tier: &'a TierDefinition,
    has_wished: bool,
}

impl PendingSeats<'_> {
    async fn wait_for_seats(&mut self, request: &ReseatRequest) -> Result<ReseatAnswer, Refusal> {
        let (RequestedOrder { app, view, order, .. }, began_at) = (self.requested, Instant::now());
        loop {
            if !app.services.may_allocate() {
                let detail = "this region may not give out seats at the moment";
                return Err(Refusal::unavailable(detail, "no lease, or an unsafe setting"));
            }
            let editor = self.requested.editor();
            let (needed, missing) = match editor.try_reseat(request, self.map).await? {
                ReseatOutcome::Lacks { needed, missing } => (needed, missing),
                ReseatOutcome::Done(answer, commit_seq) => {
                    if let Some((seq, entry)) = commit_seq.zip(Entry::from_i64(order.first().entry))
                    {
                        app.services.note_commit_seq(view.concert_id(), seq);
                        app.services.stock_returned.notify_one();
                        app.status_reader.invalidate(view.concert_id(), entry);
                    }
                    return Ok(answer);
                }
            };

            if !std::mem::replace(&mut self.has_wished, true) {
                editor.wish_seats(Some(needed), SEAT_WISH_WAIT).await?;
            }
            self.refuse_if_taken(&missing, began_at).await?;
            if began_at.elapsed() > SEAT_WISH_WAIT {
                let detail = format!(
                    "{}: sold, on hold, not in the tier {}, or in a region that does not answer",
                    self.map.describe(&missing),
                    self.tier.tier
                );
                return Err(Refusal::new(Code::SeatTaken, detail));
            }
            // Seats that are late will hardly come, so the pauses grow.
            sleep(SEAT_WISH_POLL.max(began_at.elapsed() / 16)).await;
        }
    }

    /// Only with seat choice do other regions report their taken seats. A reading from before the
    /// request may be outdated.
    async fn refuse_if_taken(&self, missing: &SeatSet, began_at: Instant) -> Result<(), Refusal> {
        let RequestedOrder { app, view, .. } = self.requested;
        let reading = app.seats.read(&app.db, view).await.ok().filter(|it| it.asked_at >= began_at);
        let hall = reading.as_ref().and_then(|it| it.hall.tiers.get(&self.tier.tier));
        let Some((hall, of_tier)) = hall.zip(self.tier.seats.as_ref()) else { return Ok(()) };
        let taken = missing.intersection(of_tier).difference(&hall.free.union(&hall.unknown));
        if taken.is_empty() { Ok(()) } else { Err(seats_taken(self.map, &taken)) }
    }
}
