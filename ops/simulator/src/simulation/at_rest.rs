//! The end of a run: all faults are healed, and the system gets time to come to rest. Then every
//! ticket must be accounted for.

use quota_protocol::{Tickets, holder::OrderState};

use super::Simulation;

/// Longer than all holds, cooldowns, elections and recoveries together.
const REST_MAX_MS: u64 = 240_000;

impl Simulation {
    pub(crate) fn come_to_rest(&mut self) {
        self.is_calm = true;
        self.network.heal();
        self.disk_delay_max_ms = 5;
        for id in self.arbiters.keys().copied().collect::<Vec<_>>() {
            self.start_arbiter(id);
        }
        for region in &mut self.regions {
            region.is_lost = false;
            if region.node.is_none() && region.database.is_some() {
                region.start_node();
            }
        }
        let until_ms = self.now_ms + REST_MAX_MS;
        let mut unrest = None;
        while self.now_ms < until_ms && self.auditor.problems.is_empty() {
            self.resume_drained_regions();
            self.run_until(self.now_ms + 2_000);
            unrest = self.find_unrest();
            if unrest.is_none() {
                break;
            }
        }
        if !self.auditor.problems.is_empty() {
            return;
        }
        if let Some(unrest) = unrest {
            self.auditor.problem(format!("no rest after {} s: {unrest}", REST_MAX_MS / 1_000));
        }
        let Some(state) = self.state().cloned() else { return };
        let regions = self.regions.iter().map(|region| (region.id, region.database.as_ref()));
        self.auditor.check_at_rest(&state, &regions.collect::<Vec<_>>());
        for problem in self.people_auditor.invariant_final_answers(&self.regions) {
            self.auditor.problem(problem);
        }
    }

    /// The counters of the issuer and of all regions, as text.
    pub(crate) fn describe_pools(&self) -> String {
        let mut text = String::new();
        for (id, pool) in self.state().iter().flat_map(|state| state.issuer().pools()) {
            text += &format!("{id}: total {}, unallocated {}\n", pool.total, pool.unallocated);
            for region in &self.regions {
                let slice = pool.slices.get(&region.id).copied().unwrap_or_default();
                let sales = self.auditor.counted_sales(region.id, *id);
                text += &format!("  {}: {slice:?}, {sales:?}\n", region.id);
                if let Some(database) = &region.database {
                    let (epoch, counters) = (database.epoch(), database.counters(id));
                    text += &format!("    database in epoch {epoch:?}: {counters:?}\n");
                }
            }
        }
        text
    }

    /// Why the system is not at rest; `None` if it is.
    fn find_unrest(&self) -> Option<String> {
        let Some(leader) = self.leader() else { return Some("no arbiter leads".to_owned()) };
        let (state, applied) = (leader.driver.machine(), leader.driver.applied());
        for id in leader.driver.members().voters {
            let process = self.arbiters.get(&id).and_then(|arbiter| arbiter.process.as_ref());
            let other = process.map(|process| &process.driver);
            if other.is_none_or(|other| other.applied() != applied || other.machine() != state) {
                let other = other.map(|other| (other.applied(), other.members(), other.leader()));
                let own = (leader.driver.id(), applied, leader.driver.matched(id));
                return Some(format!("arbiter {id} is at {other:?}, the leader at {own:?}"));
            }
        }
        let issuer = state.issuer();
        if issuer.pools().len() < self.pools.len() || issuer.recovering().is_some() {
            return Some("a pool is missing, or the recovery is not finished".to_owned());
        }
        for region in &self.regions {
            let id = region.id;
            let Some(database) = region.database.as_ref().filter(|_| region.node.is_some()) else {
                return Some(format!("{id} has no database"));
            };
            if database.epoch() != Some(issuer.current_registration(&id).epoch) {
                return Some(format!("{id} is not registered"));
            }
            if !region.orders(OrderState::Held).is_empty() {
                return Some(format!("{id} has holds"));
            }
            for pool in issuer.pools().keys() {
                let (slice, counters) = (issuer.slice(&id, pool), database.counters(pool));
                if (slice.granted, slice.accepted, slice.floor)
                    != (counters.granted, counters.returned, counters)
                {
                    let text = format!("{id} {pool}: issuer {slice:?}, database {counters:?}");
                    return Some(text);
                }
            }
        }
        for (id, pool) in issuer.pools() {
            let available = self.regions.iter().map(|region| region.available(id));
            let adjacent = self.unsold_seats(id).map(|it| Tickets::from_u32(it.longest_run()));
            let free = adjacent.unwrap_or(pool.unallocated + available.sum::<Tickets>());
            let mut buyers = self.regions.iter().flat_map(|region| &region.queue);
            if let Some(buyer) = buyers.find(|buyer| buyer.pool == *id && buyer.quantity <= free) {
                let quantity = buyer.quantity;
                return Some(format!("a buyer waits for {quantity} of {id}, but {free} are free"));
            }
        }
        None
    }
}
