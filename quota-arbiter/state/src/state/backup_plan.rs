//! Assigns a backup region to every living region, and an heir to every region that was written
//! off. A region lives from its first registration until its write-off.
//!
//! A region without a backup region gets the next living one by name. At its write-off, its backup
//! region becomes its heir, and the heir of all regions whose heir it was.
//!
//! Invariant: a stored assignment changes only when the assigned region is written off, because no
//! other region has the copies. Until the log has `KeepBackupRegions`, nothing is stored and the
//! plan follows from the names. Regions without an assignment choose in the same way.

use std::collections::{BTreeMap, BTreeSet};

use arbiter_api::sync::BackupAssignments;
use quota_protocol::{RegionId, issuer::RegionState};
use serde::{Deserialize, Serialize};

use super::ReplicatedState;

/// The backup regions and heirs of all regions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BackupPlan {
    /// The backup region of each living region.
    pub backups: BackupAssignments,
    /// `None` while no region lives.
    heirs: BTreeMap<RegionId, Option<RegionId>>,
}

impl BackupPlan {
    /// The region that copies the tickets of a living one.
    pub fn backup_of(&self, region: &RegionId) -> Option<RegionId> {
        self.backups.get(region).copied().flatten()
    }

    /// The region that answers for what another one sold before its write-off.
    pub fn heir_of(&self, region: &RegionId) -> Option<RegionId> {
        self.heirs.get(region).copied().flatten()
    }

    /// Adapts the plan to the regions that live now.
    fn update(&mut self, living: &BTreeSet<RegionId>) {
        let lives = |region: &RegionId| living.contains(region);
        // The region itself if it is alone.
        let next = |region: &RegionId| {
            living.iter().find(|other| *other > region).or(living.first()).copied()
        };

        for (lost, backup) in self.backups.iter().filter(|(region, _)| !lives(region)) {
            self.heirs.insert(*lost, *backup);
            for heir in self.heirs.values_mut().filter(|heir| **heir == Some(*lost)) {
                *heir = *backup;
            }
        }
        for (region, heir) in &mut self.heirs {
            *heir = heir.filter(lives).or_else(|| next(region));
        }

        // The heir comes first, so that it has all tickets at the region's next write-off.
        let backups = living.iter().map(|region| {
            let choices = [self.heir_of(region), self.backup_of(region), next(region)];
            (*region, choices.into_iter().flatten().find(|other| other != region && lives(other)))
        });
        self.backups = backups.collect();
    }
}

impl ReplicatedState {
    /// The present backup regions and heirs.
    pub fn backup_plan(&self) -> BackupPlan {
        self.kept_backup_plan.clone().unwrap_or_else(|| {
            let written_off = self.written_off_at.keys().filter(|it| self.may_have_sold(it));
            let heirs = written_off.map(|region| (*region, None)).collect();
            let mut plan = BackupPlan { heirs, ..BackupPlan::default() };
            plan.update(&self.living_regions());
            plan
        })
    }

    /// Whether the registration of a region could replace a backup region that has copies.
    pub fn must_keep_backup_plan(&self, region: &RegionId) -> bool {
        let mut slices = self.issuer.pools().values().flat_map(|pool| pool.slices.values());
        self.kept_backup_plan.is_none()
            && !self.living_regions().contains(region)
            && slices.any(|slice| !slice.floor.sold.is_zero())
    }

    /// Adapts a stored plan after a registration, a write-off or the beginning of a recovery.
    pub(super) fn update_backup_plan(&mut self) {
        let living = self.living_regions();
        if let Some(plan) = &mut self.kept_backup_plan {
            plan.update(&living);
        }
    }

    fn living_regions(&self) -> BTreeSet<RegionId> {
        let living = self.issuer.regions().iter().filter(|(region, known)| {
            // A recovery removes the identities of all databases.
            let is_awaited = self.issuer.recovering().is_some_and(|all| all.contains(*region));
            known.state != RegionState::WrittenOff && (known.identity.is_some() || is_awaited)
        });
        living.map(|(region, _)| *region).collect()
    }

    fn may_have_sold(&self, region: &RegionId) -> bool {
        let was_restored = self.issuer.incarnation().count() > 0;
        was_restored || self.issuer.regions().get(region).is_some_and(|it| it.identity.is_some())
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::log_entry::LogEntry;
    use arbiter_raft::raft::StateMachine as _;

    /// `+a` registers a region, `?a` only adds it, `-a` writes it off, and `!` keeps the plan.
    fn state_after(steps: &str) -> ReplicatedState {
        let mut state = ReplicatedState::default();
        for (number, step) in steps.split(' ').enumerate() {
            let work = serde_json::from_value(payload(&state, number + 1, step)).unwrap();
            state.apply(&LogEntry::new(5, work).encode().unwrap()).unwrap();
            state.restore(&state.snapshot()).unwrap();
        }
        state
    }

    fn payload(state: &ReplicatedState, number: usize, step: &str) -> Value {
        match step.split_at(1) {
            ("+", region) => json!({"quota": [{"register": {
                "region": region, "incarnation": 0, "database": null,
                "epoch_as_read": state.issuer.current_registration(&region.parse().unwrap()).epoch,
                "identity": format!("1:1:{number:032}"),
            }}]}),
            ("?", region) => json!({"quota": [{"add_region": {"region": region}}]}),
            ("-", region) => json!({"request": {
                "id": format!("{number:032}"), "who": "ann",
                "order": {"quota": {"write_off": {"region": region, "fenced": "x", "sales": []}}},
            }}),
            _ => json!({"keep_backup_regions": {}}),
        }
    }

    fn pairs(assigned: &BackupAssignments) -> String {
        let pairs = assigned.iter().map(|(region, other)| {
            format!("{region}{}", other.as_ref().map_or("-", RegionId::as_str))
        });
        pairs.collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn every_living_region_has_a_living_backup_region_and_tickets_stay_with_their_copies() {
        for (steps, backups, heirs) in [
            ("+e", "e-", ""),
            ("+w +e +s ?n", "es sw we", ""),
            ("+e +s +w ! -e", "sw ws", "es"),
            ("+e +s +w ! -e -w", "s-", "es ws"),
            // The heir is lost too.
            ("+e +s +w ! -e -s", "w-", "ew sw"),
            // A new region has no copies, before and after a write-off.
            ("+e +s +w ! +n -e", "ns sw wn", "es"),
            ("+e +s +w ?n ! -e +n", "ns sw ws", "es"),
            ("+e +s +w ! -e +n +e", "es ns sw ws", "es"),
            // A region inherits its own former tickets.
            ("+e +w ! -w +w -e +e", "ew we", "ew ww"),
            ("+e ! -e", "", "e-"),
            ("+e ! -e +e", "e-", "ee"),
            ("+e ?n ! -n", "e-", ""),
            // Logs of 76d8c98.
            ("+e +s +w -e", "sw ws", "es"),
            ("+e +s +w -e -w", "s-", "es ws"),
            ("+e +s +w -e ! +n", "ns sw ws", "es"),
        ] {
            let plan = state_after(steps).backup_plan();
            assert_eq!([pairs(&plan.backups), pairs(&plan.heirs)], [backups, heirs], "{steps}");
        }
    }

    #[test]
    fn only_a_region_that_joins_after_the_first_sale_needs_a_stored_plan() {
        let mut state = state_after("+e +w");
        let must_keep = |state: &ReplicatedState| {
            ["n", "w"].map(|region| state.must_keep_backup_plan(&region.parse().unwrap()))
        };
        assert_eq!(must_keep(&state), [false, false]);

        let epoch = state.issuer.current_registration(&"e".parse().unwrap()).epoch;
        let sales = json!([{"pool": "demo/A", "sold": 1, "refunded": 0}]);
        let work = json!({"quota": [
            {"create_pool": {"pool": "demo/A", "total": 1}},
            {"grant_up_to": {"region": "e", "epoch": epoch, "pool": "demo/A", "granted": 1}},
            {"write_off": {"region": "e", "fenced": "x", "sales": sales}},
        ]});
        let entry = LogEntry::new(5, serde_json::from_value(work).unwrap());
        state.apply(&entry.encode().unwrap()).unwrap();
        assert_eq!(must_keep(&state), [true, false]);
    }
}
