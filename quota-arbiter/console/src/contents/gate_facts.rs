//! The gates in the leader's view of the sale.
//!
//! Beside concerts, a gate's places are left out of all sums of tickets. If only gates are
//! selected, the sums count places, and tickets on hold are visitors.

use std::{cmp::Reverse, collections::BTreeSet};

use arbiter_api::overview::GateFigures;
use arbiter_state::state::ReplicatedState;
use quota_protocol::ConcertId;

use super::{
    layout::grouped,
    sale_facts::{ConcertTallies, pools_of},
};
use crate::limits::LISTED_CONCERTS_MAX;

/// The selected gates.
#[derive(Default)]
pub(crate) struct GateFacts {
    pub(crate) names: BTreeSet<ConcertId>,
    /// Whether nothing but gates is selected.
    pub(crate) are_alone: bool,
    /// Those with the longest queues.
    pub(crate) listed: Vec<GateFigures>,
}

impl GateFacts {
    /// The gates among the selected concerts, not listed yet.
    pub(super) fn among(tallies: &ConcertTallies<'_>) -> Self {
        let gates = tallies.iter().filter(|(_, tally)| tally.order.definition.gate.is_some());
        let names: BTreeSet<_> = gates.map(|(name, _)| *name).collect();
        let are_alone = !names.is_empty() && names.len() == tallies.len();
        Self { names, are_alone, listed: Vec::new() }
    }

    /// Moves the gates from the tallies to the list, once their buyers are counted.
    pub(super) fn list(&mut self, state: &ReplicatedState, tallies: &mut ConcertTallies<'_>) {
        for tally in self.names.iter().filter_map(|name| tallies.remove(name)) {
            let (order, definition) = (tally.order, &tally.order.definition);
            let Some(gate) = &definition.gate else { continue };
            let visitors = pools_of(state, order).map(|(_, pool)| {
                pool.slices.values().map(|slice| slice.floor.held().get()).sum::<u64>()
            });
            self.listed.push(GateFigures {
                concert: order.concert,
                title: definition.title.clone(),
                paused: order.paused,
                shop_url: gate.shop_url.clone(),
                capacity: definition.gate_capacity().unwrap_or_default(),
                admit_per_min: gate.admit_per_min,
                visitors: visitors.sum(),
                waiting: tally.waiting,
            });
        }
        self.listed.sort_by_key(|gate| Reverse(gate.waiting));
        self.listed.truncate(LISTED_CONCERTS_MAX);
    }
}

/// The headline for a number of visitors.
pub(super) fn visitors_text(visitors: u64) -> String {
    match visitors {
        0 => "No visitors at the moment".to_owned(),
        1 => "1 visitor is admitted".to_owned(),
        _ => format!("{} visitors are admitted", grouped(visitors)),
    }
}
