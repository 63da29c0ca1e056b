//! The latest ticket moves, for operators.

use std::collections::VecDeque;

use quota_protocol::{PoolId, RegionId, Tickets};

use crate::{limits::MOVES_REMEMBERED_MAX, state::ChangeSet};

/// One grant or return.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TicketMove {
    /// On the leader's clock.
    pub at_ms: u64,
    pub pool: PoolId,
    /// The region that returned them; `None`: they came from the pool.
    pub from: Option<RegionId>,
    /// The region that received them; `None`: they went into the pool.
    pub to: Option<RegionId>,
    /// The number of tickets.
    pub tickets: Tickets,
    /// The operator who ordered it; `None`: the policy did.
    pub operator: Option<String>,
}

#[derive(Debug, Default)]
pub(super) struct MoveHistory(VecDeque<TicketMove>);

impl MoveHistory {
    pub(super) fn record(&mut self, at_ms: u64, changes: &ChangeSet) {
        let granted = changes.granted.iter().map(|change| (None, Some(change.0), change));
        let returned = changes.returned.iter().map(|change| (Some(change.0), None, change));
        for (from, to, (_, pool, tickets)) in granted.chain(returned) {
            if self.0.len() >= MOVES_REMEMBERED_MAX {
                self.0.pop_front();
            }
            let (pool, tickets, operator) = (*pool, *tickets, changes.operator.clone());
            self.0.push_back(TicketMove { at_ms, pool, from, to, tickets, operator });
        }
    }

    /// Oldest first.
    pub(super) fn iter(&self) -> impl Iterator<Item = &TicketMove> {
        self.0.iter()
    }
}
