//! The states of a reservation. The tests' `model::lifecycle` has which may follow which.

/// State of a reservation, as the database's column `reservation.state` has it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum ReservationState {
    /// In the queue or in the deferred queue; the database has no row for it yet.
    Queued,
    /// Tickets are kept for it until `hold_expires_at`.
    Held,
    /// The hold has ended while a payment was begun: the payment provider is being asked. The
    /// tickets are still kept.
    Expiring,
    /// Paid, tickets are issued.
    Sold,
    /// Rejected: sold out, over a ticket limit, or the sale has closed.
    Rejected,
    /// Not paid in time.
    Expired,
    /// Cancelled by the buyer, or ended because the buyer got tickets in another region.
    Cancelled,
    /// Ended by the server because its owner polled too often.
    Voided,
    /// The money was paid back and the tickets are void.
    Refunded,
}

impl ReservationState {
    pub const ALL: [ReservationState; 9] = [
        ReservationState::Queued,
        ReservationState::Held,
        ReservationState::Expiring,
        ReservationState::Sold,
        ReservationState::Rejected,
        ReservationState::Expired,
        ReservationState::Cancelled,
        ReservationState::Voided,
        ReservationState::Refunded,
    ];

    /// The database's spelling. `queued` is never written there.
    pub fn as_str(self) -> &'static str {
        match self {
            ReservationState::Queued => "queued",
            ReservationState::Held => "held",
            ReservationState::Expiring => "expiring",
            ReservationState::Sold => "sold",
            ReservationState::Rejected => "rejected",
            ReservationState::Expired => "expired",
            ReservationState::Cancelled => "cancelled",
            ReservationState::Voided => "voided",
            ReservationState::Refunded => "refunded",
        }
    }

    /// Reads the database's spelling.
    pub fn parse(text: &str) -> Option<ReservationState> {
        ReservationState::ALL.into_iter().find(|state| state.as_str() == text)
    }

    /// Whether tickets are kept for the reservation, unpaid.
    pub fn is_hold(self) -> bool {
        matches!(self, ReservationState::Held | ReservationState::Expiring)
    }

    /// Whether the reservation has ended, so that its buyer may join the queue again.
    pub fn is_final(self) -> bool {
        !self.is_hold() && self != ReservationState::Queued
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_state_is_read_back_from_its_spelling() {
        for state in ReservationState::ALL {
            assert_eq!(ReservationState::parse(state.as_str()), Some(state));
        }
        assert_eq!(ReservationState::parse("alias"), None);
    }
}
