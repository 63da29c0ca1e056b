//! The released standbys in the replicated state. Only its primary knows that a standby lacks
//! confirmed writes, and a promotion is due when that primary is lost.

use std::collections::BTreeSet;

use arbiter_api::{StandbyKind, StandbyRequest};
use quota_protocol::{CommandOutcome, RegionId, command::CommandRefused};

use super::{CommandEffect, ReplicatedState, operator_commands::EffectResult};

impl ReplicatedState {
    /// The servers of a region whose primary confirms writes without the standby.
    pub fn released_standbys(&self, region: &RegionId) -> BTreeSet<StandbyKind> {
        self.released_standbys.get(region).cloned().unwrap_or_default()
    }

    pub(super) fn set_standby(
        &mut self,
        region: RegionId,
        standby: StandbyRequest,
    ) -> EffectResult {
        if !self.issuer.regions().contains_key(&region) {
            let refused = CommandOutcome::Refused(CommandRefused::NoSuchRegion(region));
            return Ok(CommandEffect::Quota(refused));
        }
        let servers = self.released_standbys.entry(region).or_default();
        let (is_changed, message) = match standby.released {
            true => (servers.insert(standby.server), "the standby is released"),
            false => (servers.remove(&standby.server), "the standby is required"),
        };
        self.released_standbys.retain(|_, servers| !servers.is_empty());
        Ok(match is_changed {
            true => CommandEffect::changed(message),
            false => CommandEffect::unchanged(message),
        })
    }
}

#[cfg(test)]
mod tests {
    use arbiter_raft::raft::StateMachine as _;
    use serde_json::{Value, json};

    use super::*;
    use crate::{format_version::read_version, log_entry::LogEntry};

    #[test]
    fn a_release_is_kept_until_the_standby_is_required_and_only_so_long_needs_version_15() {
        let mut state = ReplicatedState::default();
        let mut apply = |work: Value| {
            let entry = LogEntry::new(5, serde_json::from_value(work).unwrap());
            state.apply(&entry.encode().unwrap()).unwrap();
            let snapshot = state.snapshot();
            state.restore(&snapshot).unwrap();
            let released = json!(state.released_standbys(&"east".parse().unwrap()));
            (entry.version, read_version(&snapshot).unwrap(), released)
        };
        apply(json!({"quota": [{"add_region": {"region": "east"}}]}));

        let steps = [
            ("west", "redis", true, 14, json!([])),
            ("east", "redis", true, 15, json!(["redis"])),
            ("east", "postgres", true, 15, json!(["postgres", "redis"])),
            ("east", "redis", false, 15, json!(["postgres"])),
            ("east", "postgres", false, 14, json!([])),
        ];
        for (id, (region, server, released, version, expected)) in steps.into_iter().enumerate() {
            let standby = json!({"server": server, "released": released});
            let order = json!({"set_standby": {"region": region, "standby": standby}});
            let work =
                json!({"request": {"id": format!("{id:032}"), "who": "ann", "order": order}});
            assert_eq!(apply(work), (15, version, expected), "step {id}");
        }
    }
}
