//! The measurements of a tour's sale.

use std::time::Duration;

/// The state of the sale at one moment. All but `held` are sums since its opening.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(super) struct SaleSample {
    pub(super) at_s: f64,
    /// First visits.
    pub(super) arrived: u64,
    /// Accepted joins.
    pub(super) joined: u64,
    /// Tickets on hold.
    pub(super) held: u64,
    /// Tickets, without returned ones.
    pub(super) sold: u64,
    /// Entries of waiting lists.
    pub(super) listed: u64,
    pub(super) mails: u64,
}

/// An opening or a fault.
#[derive(Debug, Clone)]
pub(super) struct SaleEvent {
    pub(super) at_s: f64,
    /// The end of a cut.
    pub(super) until_s: Option<f64>,
    pub(super) label: String,
}

/// Processor time and peak memory of all processes of one kind.
#[derive(Debug, Clone, Copy)]
pub(super) struct KindUsage {
    pub(super) kind: &'static str,
    pub(super) time: Duration,
    pub(super) memory_bytes: u64,
}

/// The totals of a sale.
#[derive(Debug, Clone, Default)]
pub(super) struct SaleFigures {
    pub(super) dates: u64,
    pub(super) seats: u64,
    pub(super) people: u64,
    pub(super) joins: u64,
    /// Paid orders, with those that were returned.
    pub(super) orders: u64,
    /// Sold and not returned.
    pub(super) tickets: u64,
    pub(super) listed: u64,
    pub(super) mails: u64,
    pub(super) requests: u64,
    pub(super) processors: usize,
    /// Time from the opening to the last sale.
    pub(super) sold_out_s: f64,
    /// Time until all buyers have left and all mails are sent.
    pub(super) ended_s: f64,
    pub(super) usage: Vec<KindUsage>,
}
