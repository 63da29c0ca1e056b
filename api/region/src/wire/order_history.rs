//! `GET /v1/reservations/{id}/history` of operators: what happened to one reservation, and when.
//!
//! The console's search for an order gets the same answer.
//!
//! Contains no personal data: no user, name, address or card.

use super::reservation::{ReservationReason, ReservationStatus};
use crate::names::{ConcertName, RegionName};
use crate::units::{Money, Timestamp};
use serde::{Deserialize, Serialize};

/// Answer to `GET /v1/reservations/{id}/history`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderHistory {
    /// Region of the reservation.
    pub region: RegionName,
    pub concert: ConcertName,
    /// Number of the order in the region's ledger.
    pub entry: i64,
    /// State now.
    pub status: ReservationStatus,
    /// Why the reservation ended, where the state does not say it.
    pub reason: Option<ReservationReason>,
    /// The price, once tickets were held.
    pub amount: Option<Money>,
    /// W3C trace id, 32 hexadecimal digits; null if the join was not sampled.
    pub trace_id: Option<String>,
    /// `x-request-id` of the join; null if the join was not sampled.
    pub request_id: Option<String>,
    /// Steps, oldest first.
    pub steps: Vec<OrderStep>,
}

/// One event in the life of a reservation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderStep {
    /// Time by the database's clock; that of the join by the queue's clock.
    pub at: Timestamp,
    /// Name for programs, such as `hold.made` or `tickets.issued`. Later versions may add names.
    pub step: String,
    /// Details in English, for operators.
    pub text: String,
    /// Only in `quota.granted`, and only in a region with arbiters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub granted_by: Option<GrantSource>,
}

/// The arbiter whose answer brought a grant to the region.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct GrantSource {
    /// Its raft id.
    pub arbiter: u64,
    /// Its raft term.
    pub term: u64,
    /// Its last applied log entry when it answered. The grant is in this or an earlier entry.
    pub log_index: u64,
}

impl OrderStep {
    /// The join was stored in the queue. Every history has this step.
    pub const JOINED: &str = "queue.joined";
    /// The last tickets of the tier that reached the region before the hold, maybe before the join.
    pub const GRANTED: &str = "quota.granted";
    /// A mail or a webhook has yet to be delivered. Its result replaces this step.
    pub const NOTIFICATION_WAITING: &str = "notification.waiting";
}
