//! Counts what each client does against a burst and a rate.

use std::collections::HashMap;
use std::hash::Hash;
use std::time::Instant;

use crate::limits::BurstAndRate;

/// For each client, the time until which its requests fill its limit.
pub(super) struct ClientRates<K>(HashMap<K, Instant>);

impl<K> Default for ClientRates<K> {
    fn default() -> Self {
        Self(HashMap::new())
    }
}

impl<K: Eq + Hash> ClientRates<K> {
    /// Whether the client's limit allows one more.
    pub(super) fn allows(&self, client: &K, limit: BurstAndRate, now: Instant) -> bool {
        self.0.get(client).is_none_or(|until| *until <= now + limit.advance())
    }

    /// Counts one more.
    pub(super) fn count(&mut self, client: K, limit: BurstAndRate, now: Instant) {
        let until = self.0.entry(client).or_insert(now);
        *until = now.max(*until) + limit.every;
    }

    /// Whether the client has an entry.
    pub(super) fn contains(&self, client: &K) -> bool {
        self.0.contains_key(client)
    }

    /// Whether fewer than `clients_max` have entries, after dropping the idle ones if needed.
    pub(super) fn make_room(&mut self, clients_max: usize, now: Instant) -> bool {
        if self.0.len() >= clients_max {
            self.0.retain(|_, until| *until > now);
        }
        self.0.len() < clients_max
    }
}
