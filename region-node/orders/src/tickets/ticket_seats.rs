//! Gives tickets the names of their seats, and withholds late codes.

use inventory::catalog::ConcertCatalog;
use region_api::wire::{SoldTicket, Ticket, TicketStatus};
use region_api::{TicketSeat, Timestamp};
use std::sync::Arc;

use super::{TicketError, TicketService};

impl TicketService {
    /// Also names seats, with the maps of these concerts.
    #[must_use]
    pub fn with_catalog(self, catalog: Arc<ConcertCatalog>) -> Self {
        Self { catalog: Some(catalog), ..self }
    }

    /// Like [`SoldTicket::show`], with the seat, and without a code that is still withheld. A pass
    /// stays valid while it has a further day.
    pub async fn show(&self, sold: &SoldTicket) -> Result<Ticket, TicketError> {
        let ticket = self.show_with_code(sold).await?;
        let Some(catalog) = &self.catalog else { return Ok(ticket) };
        let view = catalog.find(sold.concert.as_str()).await?;
        Ok(ticket.withheld_until(view.and_then(|view| view.code_from(sold, catalog.now_ms()))))
    }

    /// For mails, which decide by newer times than those of the catalog.
    pub(crate) async fn show_with_code(&self, sold: &SoldTicket) -> Result<Ticket, TicketError> {
        let mut ticket = Ticket { seat: self.find_seat(sold).await?, ..sold.show() };
        if ticket.status == TicketStatus::Used {
            let days = self.find_days(&sold.concert, &sold.tier).await?;
            ticket.status = days.status_at(sold, Timestamp::MAX);
        }
        Ok(ticket)
    }

    /// The seats of the tickets of one order; empty in a tier without seats.
    pub async fn find_seats(&self, order: &[SoldTicket]) -> Result<Vec<TicketSeat>, TicketError> {
        let mut seats = Vec::new();
        for sold in order {
            seats.extend(self.find_seat(sold).await?);
        }
        Ok(seats)
    }

    /// For doors, which admit the holder also if the concert cannot be read.
    pub(super) async fn seat_for_door(&self, sold: Option<&SoldTicket>) -> Option<TicketSeat> {
        self.find_seat(sold?).await.ok().flatten()
    }

    async fn find_seat(&self, sold: &SoldTicket) -> Result<Option<TicketSeat>, TicketError> {
        let (Some(catalog), Some(_)) = (&self.catalog, sold.seat) else { return Ok(None) };
        Ok(catalog.find(sold.concert.as_str()).await?.and_then(|view| view.seat_of(sold)))
    }
}
