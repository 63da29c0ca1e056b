//! The messages of `region continue`, which carries them between the arbiters and a halted region.

use std::collections::{BTreeMap, BTreeSet};

use quota_protocol::{
    ConcertId, DatabaseRegistration, Epoch, Incarnation, TierId,
    limits::{FENCE_NOTE_SIZE_MAX_BYTES, REPORTED_TICKETS_MAX},
};
pub use quota_protocol::{DatabaseIdentity, issuer::SliceRoom};
use region_api::{
    Entry, InvalidField, Timestamp,
    body::Checked,
    wire::{SoldTicket, invoice_copies::InvoiceCopy, ticket_copies::TicketImportRequest},
};
use serde::{Deserialize, Serialize};

/// The arbiters' answer to `GET /v1/regions/{region}/continuation`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RegionRooms {
    /// The arbiters' incarnation.
    pub incarnation: Incarnation,
    pub epoch: Epoch,
    /// Its room in each pool.
    pub concerts: BTreeMap<ConcertId, BTreeMap<TierId, SliceRoom>>,
}

/// Body of the arbiters' `POST /v1/regions/{region}/continuation`.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ContinueRequest {
    /// How the former database was made unable to commit again.
    pub fenced: String,
    /// The prepared database.
    pub registration: DatabaseRegistration,
}

impl Checked for ContinueRequest {
    fn check(&self) -> Result<(), InvalidField> {
        let epoch = self.registration.database.as_ref().map_or(0, |own| own.epoch.get());
        if u32::try_from(epoch).is_err() {
            return Err(InvalidField::new("registration", "has an impossible epoch"));
        }
        check_fenced(&self.fenced)
    }
}

/// A node's answer to `GET /v1/continuation`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RestoredDatabase {
    /// Its identity and its rows. The region's epoch is not filled in.
    pub registration: DatabaseRegistration,
    /// Time of its first movement of tickets; without one, of its creation.
    pub began_at: Timestamp,
    /// The same for its last movement.
    pub last_moved_at: Timestamp,
}

/// Body of a node's `PUT /v1/continuation`.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum ContinuationStep {
    /// Halts the database under a new identity, and answers with that.
    Begin {
        /// How the former database was made unable to commit again.
        fenced: String,
    },
    /// Books what copies show, and answers with [`RestoredTickets`].
    Restore {
        /// The answer to `Begin`.
        identity: DatabaseIdentity,
        /// The concert of the tickets.
        concert: ConcertId,
        /// Whole orders by the time of their sale, each by the numbers of its tickets.
        tickets: Vec<SoldTicket>,
    },
    /// Reads a page of the provider's payments, and answers with [`LostPaymentPage`]. Also for
    /// `region accept-books`.
    FindLostPayments {
        /// `next` of the page before.
        position: Option<LostPaymentPosition>,
    },
    /// Issues lost orders again, and answers with the ids of their payments. Also for
    /// `region accept-books`.
    Reissue {
        /// All of one concert, the latest hold first.
        payments: Vec<LostPayment>,
        /// The entries of all lost payments of that concert.
        paid_entries: BTreeSet<i64>,
        /// Only in a continuation.
        rooms: Option<ReissueRooms>,
    },
    /// Stores copied documents, and answers with [`RestoredInvoices`].
    RestoreInvoices {
        /// The answer to `Begin`.
        identity: DatabaseIdentity,
        /// In the order of their issue; may be empty.
        invoices: Vec<InvoiceCopy>,
    },
    /// Gives up free tickets and those outside the rooms. Answers with the number of voided ones.
    Fit {
        /// The answer to `Begin`.
        identity: DatabaseIdentity,
        concert: ConcertId,
        /// The room in each tier.
        rooms: BTreeMap<TierId, SliceRoom>,
        /// Whether all holds end, because a region with unknown tickets may have sold theirs.
        ends_holds: bool,
    },
}

impl Checked for ContinuationStep {
    fn check(&self) -> Result<(), InvalidField> {
        match self {
            Self::Begin { fenced } => check_fenced(fenced),
            Self::Restore { concert, tickets, .. } => {
                let is_wrong = |it: &SoldTicket| {
                    it.concert.as_str() != concert.as_str() || Entry::from_i64(it.entry).is_none()
                };
                if tickets.iter().any(is_wrong) {
                    return Err(InvalidField::new("tickets", "have a wrong concert or entry"));
                }
                TicketImportRequest { tickets: tickets.clone() }.check()
            }
            Self::FindLostPayments { .. } => Ok(()),
            Self::Reissue { payments, rooms, .. } => {
                let of_rooms = rooms.iter().map(|rooms| rooms.concert.as_str());
                let concerts = payments.iter().map(|it| it.concert.as_str()).chain(of_rooms);
                if payments.is_empty() || BTreeSet::from_iter(concerts).len() > 1 {
                    return Err(InvalidField::new("payments", "must be of one concert"));
                }
                Ok(())
            }
            Self::RestoreInvoices { invoices, .. } => invoices.iter().try_for_each(Checked::check),
            Self::Fit { rooms, .. } => {
                if rooms.values().any(|room| room.forgotten_moves(0, 0) > REPORTED_TICKETS_MAX) {
                    return Err(InvalidField::new("rooms", "have too many tickets"));
                }
                Ok(())
            }
        }
    }
}

/// Result of [`ContinuationStep::Restore`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RestoredTickets {
    /// Tickets that the database lacked, and has now.
    pub added: u64,
    /// Tickets that it cannot take: it has given their seat, their entry or their money away.
    pub refused: Vec<SoldTicket>,
}

/// A payment that a restored database lacks. None of its money was refunded or disputed.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct LostPayment {
    /// The provider's id.
    pub intent: String,
    /// Name of the concert, which the database may lack too.
    pub concert: String,
    /// Queue entry of its hold.
    pub entry: i64,
    /// Start of that hold, seconds since 1970.
    pub held_at_s: i64,
    /// Time of the payment, seconds since 1970.
    pub paid_at_s: i64,
    /// Minor units.
    pub amount: i64,
    /// ISO 4217, upper case.
    pub currency: String,
    /// The payer's address, if the provider has one.
    pub email: Option<String>,
    /// Describes the order.
    pub metadata: BTreeMap<String, String>,
}

/// Result of [`ContinuationStep::FindLostPayments`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct LostPaymentPage {
    /// May be empty also before the last page.
    pub payments: Vec<LostPayment>,
    /// Missing on the last page.
    pub next: Option<LostPaymentPosition>,
}

/// A place in the provider's list of payments.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct LostPaymentPosition {
    /// The list ends with the payments of this time, seconds since 1970.
    pub from_s: i64,
    /// The last payment that was read.
    pub after: String,
}

/// The tickets that the lost orders of a concert may take in a continuation.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ReissueRooms {
    /// The answer to `Begin`.
    pub identity: DatabaseIdentity,
    pub concert: ConcertId,
    /// The room in each tier.
    pub tiers: BTreeMap<TierId, SliceRoom>,
}

/// Result of [`ContinuationStep::RestoreInvoices`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RestoredInvoices {
    /// The numbers of added documents that fit no order of the database.
    pub without_order: Vec<String>,
    /// How far the database has each series now.
    pub last_positions: BTreeMap<String, i32>,
}

fn check_fenced(fenced: &str) -> Result<(), InvalidField> {
    let most = FENCE_NOTE_SIZE_MAX_BYTES;
    if fenced.trim().is_empty() || fenced.len() > most || fenced.contains(char::is_control) {
        let problem = format!("say how the database was fenced, in a line of at most {most} bytes");
        return Err(InvalidField::new("fenced", problem));
    }
    Ok(())
}
