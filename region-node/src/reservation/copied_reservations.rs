//! Sold reservations of a lost region, from the copies of their tickets in its backup region.

use common::http::Refusal;
use orders::tickets::sql::ticket_copies;
use region_api::order_link::OrderKey;
use region_api::wire::{Reservation, ReservationStatus, SoldTicket, TicketStatus};
use region_api::{Money, ReservationId, Timestamp, UserHash};

use crate::app::AppState;
use crate::limits;

/// A sold reservation of a lost region: its tickets, in order. At least one.
#[derive(Debug)]
pub(crate) struct CopiedReservation(pub(crate) Vec<SoldTicket>);

impl CopiedReservation {
    /// Finds a reservation by its id. `None` if it was not sold, or if this region does not answer
    /// for its region.
    pub(crate) async fn find(app: &AppState, id: &ReservationId) -> Result<Option<Self>, Refusal> {
        let all = Self::of_same_buyer(app, id).await?;
        // After a new start on an empty database, a region gives entries again.
        let is_same = |text: &str| {
            ReservationId::parse_unverified(text).is_ok_and(|known| {
                (&known.region, &known.concert, known.entry, known.arrival_ms)
                    == (&id.region, &id.concert, id.entry, id.arrival_ms)
            })
        };
        Ok(all.into_iter().find(|Self(tickets)| is_same(&tickets[0].reservation)))
    }

    /// Like [`Self::find`], for the key of an order link. The key alone proves which order it is.
    pub(super) async fn find_by_key(
        app: &AppState,
        id: &ReservationId,
        key: OrderKey,
    ) -> Result<Option<Self>, Refusal> {
        let (all, digest) = (Self::of_same_buyer(app, id).await?, Some(key.digest()));
        Ok(all.into_iter().find(|Self(tickets)| tickets.iter().all(|it| it.link_digest == digest)))
    }

    async fn of_same_buyer(app: &AppState, id: &ReservationId) -> Result<Vec<Self>, Refusal> {
        if !app.backups.answers_for(&id.region, Timestamp::from_ms(id.arrival_ms)) {
            return Ok(Vec::new());
        }
        let Some(_permit) = app.backups.permit_copy_read().await else {
            let detail = format!("too many buyers of the lost region {} ask at once", id.region);
            return Err(Refusal::unavailable(detail, "no permit to read copied tickets"));
        };
        Self::of_buyer(app, &[id.user]).await
    }

    /// All sold reservations of a buyer in lost regions. `users`: the buyer's hashes.
    pub(crate) async fn of_buyer(app: &AppState, users: &[UserHash]) -> Result<Vec<Self>, Refusal> {
        let users: Vec<_> = users.iter().map(|user| user.to_uuid()).collect();
        let most = limits::OVERVIEW_TICKETS_MAX;
        let mut tickets = ticket_copies::load_of_buyer(&app.db, &users, most).await?;
        tickets.retain(|ticket| app.backups.answers_for(&ticket.region, ticket.issued_at));
        tickets.sort_by(|a, b| (&a.reservation, a.number).cmp(&(&b.reservation, b.number)));
        let orders = tickets.chunk_by(|a, b| a.reservation == b.reservation);
        Ok(orders.map(|tickets| Self(tickets.to_vec())).collect())
    }

    /// Builds the API response.
    pub(crate) async fn show(&self, app: &AppState) -> Result<Reservation, Refusal> {
        let Self(tickets) = self;
        let seats = app.tickets.find_seats(tickets).await?;
        let first = &tickets[0];
        let is_void = tickets.iter().all(|ticket| ticket.status == TicketStatus::Void);
        let refunded = tickets.iter().filter(|ticket| ticket.refunded);
        Ok(Reservation {
            reservation: first.reservation.clone(),
            concert: first.concert.clone(),
            status: if is_void { ReservationStatus::Refunded } else { ReservationStatus::Sold },
            reason: None,
            position: None,
            estimated_wait_ms: None,
            chance: None,
            poll_after_ms: None,
            tier: Some(first.tier.clone()),
            quantity: first.quantity,
            amount: Some(Money { amount: first.amount, currency: first.currency }),
            lines: tickets.iter().filter_map(|ticket| ticket.line.clone()).collect(),
            prices: Vec::new(),
            pay_opens_at: None,
            hold_expires_at: None,
            more_time_available: false,
            last_payment: None,
            pass_url: None,
            tickets: tickets.iter().map(|ticket| ticket.ticket_id).collect(),
            refunded_tickets: refunded.map(|ticket| ticket.ticket_id).collect(),
            seats,
            first_seat: first.seat,
            notice: None,
            region: first.region.clone(),
            as_of: Timestamp::from_ms(app.catalog.now_ms()),
        })
    }
}
