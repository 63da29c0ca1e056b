//! Counters of a tour's crowd.

use std::collections::BTreeMap;

/// The sale as its buyers have seen it so far.
#[derive(Debug, Clone, Default)]
pub struct TourProgress {
    /// Persons who have come at least once.
    pub arrived: u64,
    /// Visits, each with a connection of its own. Following a mail's link is one too.
    pub visits: u64,
    /// Visits in progress, and links that have arrived and are still to be followed.
    pub present: u64,
    /// Accepted joins.
    pub joined: u64,
    /// Joins that were refused for lack of a code.
    pub refused: u64,
    /// Holds, including offers.
    pub held: u64,
    /// Paid orders.
    pub orders: u64,
    /// Their tickets, including returned ones.
    pub tickets: u64,
    /// Holds that expired or were cancelled.
    pub lapsed: u64,
    /// Visits whose buyer left the queue for good.
    pub left: u64,
    /// Visits whose buyer left the queue and came back.
    pub came_back: u64,
    /// Returned tickets.
    pub returned: u64,
    /// Entries in waiting lists.
    pub listed: u64,
    /// Entries whose link was used.
    pub confirmed: u64,
    /// Mails with an offer.
    pub offers: u64,
    /// Requests to the regions.
    pub requests: u64,
    /// Visits that ended with an error.
    pub failed: u64,
    /// Errors by their code. The word `repeated` marks those after which the buyer tried again.
    pub errors: BTreeMap<String, u64>,
}
