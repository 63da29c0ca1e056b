//! The paid orders of a crowd with touts. They are read again at the crowd's end, so that the
//! report shows what a review has cancelled meanwhile.

use crate::buyer_client::BuyerClient;
use crate::crowd_tally::CrowdTally;
use crate::limits::ORDER_READS_AT_ONCE;
use futures::StreamExt as _;
use parking_lot::Mutex;
use serde::Serialize;

pub(crate) struct PaidOrder {
    pub(crate) is_of_tout: bool,
    /// Index of the region to ask.
    pub(crate) region: usize,
    pub(crate) session: String,
    pub(crate) reservation: String,
    pub(crate) tickets: u16,
}

#[derive(Default)]
pub(crate) struct CrowdOrders {
    pub(crate) paid: Mutex<Vec<PaidOrder>>,
}

/// The tickets of touts and fans.
#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize)]
pub struct ToutTally {
    /// Those of the touts.
    pub touts: KeptTickets,
    /// Those of all other buyers.
    pub fans: KeptTickets,
    /// The touts' part of all kept tickets, from 0 to 1.
    pub share: f64,
}

/// The tickets of some buyers.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub struct KeptTickets {
    /// Those that they paid for.
    pub bought: u64,
    /// Those whose order is not refunded at the end.
    pub kept: u64,
}

impl CrowdOrders {
    /// An order that cannot be read counts as kept, and among the `problems`.
    pub(crate) async fn count_kept(
        &self,
        clients: &[BuyerClient],
        problems: &CrowdTally,
    ) -> ToutTally {
        let paid = std::mem::take(&mut *self.paid.lock());
        let reads = paid.into_iter().map(|order| async move {
            let seen = clients[order.region].poll(&order.session, &order.reservation).await;
            let seen = seen.inspect_err(|error| problems.count_error(error));
            (order, seen.is_ok_and(|seen| seen.status != "sold"))
        });
        let mut reads = futures::stream::iter(reads).buffer_unordered(ORDER_READS_AT_ONCE);

        let mut tally = ToutTally::default();
        while let Some((order, is_refunded)) = reads.next().await {
            let tickets = if order.is_of_tout { &mut tally.touts } else { &mut tally.fans };
            tickets.bought += u64::from(order.tickets);
            tickets.kept += if is_refunded { 0 } else { u64::from(order.tickets) };
        }
        tally.share = tally.touts.kept as f64 / (tally.touts.kept + tally.fans.kept).max(1) as f64;
        tally
    }
}
