//! The number of tickets left in all regions together, which regions show to buyers.

use std::{
    collections::BTreeMap,
    sync::Arc,
    time::{Duration, Instant},
};

use arbiter_api::PoolStock;
use quota_protocol::{PoolId, Tickets, sold_out};

use crate::{limits::STOCK_REFRESH_MS, raft::RaftDriver, state::ReplicatedState};

/// Cheap to clone, for replies.
pub(super) type PoolStocks = Arc<BTreeMap<PoolId, PoolStock>>;

/// Sums over all regions. They are expensive and nothing is decided by them, so they may be a
/// little old.
#[derive(Default)]
pub(super) struct StockSummary {
    by_pool: PoolStocks,
    /// The last log entry included; 0 after [`StockSummary::invalidate`].
    applied: u64,
    computed_at: Option<Instant>,
}

impl StockSummary {
    pub(super) fn by_pool(&self) -> PoolStocks {
        self.by_pool.clone()
    }

    /// Makes the next refresh compute the sums again, however recent they are.
    pub(super) fn invalidate(&mut self) {
        self.applied = 0;
    }

    pub(super) fn refresh(&mut self, driver: &RaftDriver<ReplicatedState>) {
        let applied = driver.applied().index;
        let interval = Duration::from_millis(STOCK_REFRESH_MS);
        let recent = self.computed_at.is_some_and(|at| at.elapsed() < interval) && self.applied > 0;
        if applied == self.applied || recent {
            return;
        }
        let issuer = driver.machine().issuer();
        let stock = issuer.pools().keys().filter_map(|pool| {
            let pool_stock = match sold_out::pool_availability(issuer, pool)? {
                sold_out::PoolAvailability::MayBecomeAvailable { at_most } => {
                    PoolStock { unsold_at_most: at_most, sold_out: false }
                }
                sold_out::PoolAvailability::SoldOut => {
                    PoolStock { unsold_at_most: Tickets::ZERO, sold_out: true }
                }
            };
            Some((*pool, pool_stock))
        });
        self.by_pool = Arc::new(stock.collect());
        (self.applied, self.computed_at) = (applied, Some(Instant::now()));
    }
}
