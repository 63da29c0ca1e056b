//! `/r/{reservation}/seats`. A refused choice leads back to this page, which gives the reason.

use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::request::Parts;
use region_api::{Code, SeatRun, Timestamp};
use std::sync::Arc;

use super::choice_view::{SeatChoiceFacts, render_seat_choice};
use crate::app::AppState;
use crate::pages::frame::{PageRequest, query_value, redirect};
use crate::pages::order_page::order_page;
use crate::requests::handler_helpers::PathParam;
use crate::reservation::home::{FoundReservation, OwnedReservation};
use crate::reservation::page::{IfLost, answer_form, find_to_change};
use crate::reservation::reservation_lookup;
use crate::seat_choice::action::exchange_owned;
use crate::sessions::visitor::PageVisitor;

/// Refusals of an exchange, with the ids of their texts.
const PROBLEMS: [(Code, &str); 6] = [
    (Code::SeatTaken, "pick-gone"),
    (Code::SingleSeat, "pick-single"),
    (Code::InvalidRequest, "pick-unfit"),
    (Code::RateLimited, "pick-too-often"),
    (Code::Conflict, "pick-failed"),
    (Code::Unavailable, "pick-failed"),
];

/// `GET /r/{reservation}/seats`
pub(crate) async fn show_choice(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let visitor = PageVisitor::for_reservation(&app, &parts)?;
    let found = find_to_change(&app, &parts, &visitor, &text, Bytes::new(), IfLost::ShowPage);
    let answer = match found.await? {
        FoundReservation::Here(owned) => show(&app, &parts, &owned, &text).await?,
        FoundReservation::Answered(answer) => answer,
    };
    Ok(visitor.remember(answer))
}

/// Redirects to the reservation's page if its seats are final.
async fn show(
    app: &AppState,
    parts: &Parts,
    OwnedReservation { id, view }: &OwnedReservation,
    text: &str,
) -> Result<Response, Refusal> {
    let lookup = reservation_lookup::look_up_uncached(app, view, id).await?;
    let (request, now_ms) = (PageRequest::of(app, parts), app.catalog.now_ms());
    let first = lookup.seats().first().copied().filter(|_| lookup.may_change_seats(view, now_ms));
    let number = |name: &str| query_value(parts, name)?.parse::<u32>().ok();
    // The second request of a double click is refused while the first one gets the seats.
    let first = first.filter(|first| Some(*first) != number("near"));
    let (Some(first), Some(map)) = (first, view.seat_map()) else {
        return redirect(&request.link(&format!("/r/{text}")));
    };

    let reading = app.seats.read(&app.db, view).await?;
    let reservation = reservation_lookup::show(app, view, id, text.to_owned(), &lookup);
    let tier = reservation.tier.as_ref().and_then(|tier| reading.seats.tiers.get(tier));
    let problem = query_value(parts, "problem");
    let concert = view.whole_concert(now_ms).translated(&request.language().tag);
    let facts = SeatChoiceFacts {
        concert: &concert,
        reservation: &reservation,
        map,
        own: SeatRun::new(first, reservation.quantity.into()),
        free: tier.filter(|tier| tier.open).map(|tier| &tier.free),
        problem: PROBLEMS.into_iter().map(|it| it.1).find(|id| Some(*id) == problem.as_deref()),
        near: number("near"),
        from: number("from"),
        now: Timestamp::from_ms(now_ms),
    };
    Ok(order_page(app, parts, render_seat_choice(&request, &facts)?, true))
}

/// `POST /r/{reservation}/seats`: exchanges the seats, and shows the hold.
pub(crate) async fn choose(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    answer_form(&app, &parts, &text, &body, IfLost::ShowPage, async |visitor, owned| {
        let exchanged = exchange(&app, &owned, &text, &body).await;
        let request = PageRequest::of(&app, &parts);
        let address = match exchanged {
            Ok(()) => request.link(&format!("/r/{text}")),
            Err(refusal) => {
                let known = PROBLEMS.into_iter().find(|(code, _)| *code == refusal.code());
                let (_, problem) = known.ok_or(refusal)?;
                let near = number_in(&body, "first_seat").map(|seat| format!("&near={seat}"));
                let options = format!("problem={problem}{}", near.unwrap_or_default());
                request.link_with(&format!("/r/{text}/seats"), &options)
            }
        };
        Ok(visitor.remember(redirect(&address)?))
    })
    .await
}

async fn exchange(
    app: &AppState,
    owned: &OwnedReservation,
    text: &str,
    form: &[u8],
) -> Result<(), Refusal> {
    let first_seat = number_in(form, "first_seat");
    let first_seat = first_seat.ok_or_else(|| Refusal::invalid("first_seat", "is no number"))?;
    // Seats that were tapped before the join do not fit a hold of another size.
    if let Some(tapped) = number_in(form, "quantity") {
        let OwnedReservation { id, view } = owned;
        let lookup = reservation_lookup::look_up(app, view, id).await?;
        let held = reservation_lookup::show(app, view, id, String::new(), &lookup).quantity;
        if u32::from(held) != tapped {
            return Err(Refusal::invalid("quantity", "differs from that of the hold"));
        }
    }
    exchange_owned(app, owned, text.to_owned(), first_seat).await?;
    Ok(())
}

fn number_in(form: &[u8], field: &str) -> Option<u32> {
    let (_, value) = url::form_urlencoded::parse(form).find(|(name, _)| name == field)?;
    value.parse().ok()
}
