//! Rules for the standbys of PostgreSQL: commits must wait for one as soon as one has caught up.

use crate::db::server_settings::{REQUIRED_STANDBYS, ReplicationState, StandbyRow};
use crate::limits::NEW_STANDBY_GRACE;
use arbiter_api::vitals::SettingFinding;
use queue::storage_checks::accepted_risks::AcceptedRisks;
use queue::storage_checks::finding::{StorageRisk, warning};
use std::collections::BTreeSet;
use std::time::Instant;

/// Results of earlier checks, since commits last waited for a standby.
#[derive(Debug, Default)]
pub(super) struct StandbyHistory {
    /// Standbys that have caught up once. One that falls behind later is not new again.
    caught_up: BTreeSet<String>,
    /// The last check that found no such standby.
    alone_at: Option<Instant>,
}

impl StandbyHistory {
    /// Judges the state of one check.
    pub(super) fn judge(
        &mut self,
        state: &ReplicationState,
        risks: AcceptedRisks,
        now: Instant,
    ) -> Option<SettingFinding> {
        let text = match state {
            ReplicationState::Asynchronous(rows) => return self.judge_rows(rows, risks, now),
            ReplicationState::Synchronous => None,
            ReplicationState::Released => Some("an operator has released the standby"),
            ReplicationState::Hidden => Some("the node's role may not list the standbys"),
        };
        *self = Self::default();
        single_disk_warning(risks, text?)
    }

    /// Notes a check that found the same state as the previous one.
    pub(super) fn repeat(&mut self, now: Instant) {
        if self.caught_up.is_empty() {
            self.alone_at = self.alone_at.map(|_| now);
        }
    }

    fn judge_rows(
        &mut self,
        rows: &[StandbyRow],
        risks: AcceptedRisks,
        now: Instant,
    ) -> Option<SettingFinding> {
        let caught_up = rows.iter().filter(|it| it.is_current || self.caught_up.contains(&it.id));
        self.caught_up = caught_up.map(|row| row.id.clone()).collect();
        if self.caught_up.is_empty() {
            self.alone_at = Some(now);
        }

        if self.alone_at.is_some_and(|at| now - at < NEW_STANDBY_GRACE) {
            let reason = match rows.iter().any(|row| row.is_connected) {
                true => "a new standby is catching up",
                false => "there is no standby",
            };
            return single_disk_warning(risks, reason);
        }
        let text = format!(
            "{REQUIRED_STANDBYS} of PostgreSQL is empty, so its standby is asynchronous: make the \
             standby synchronous, or remove it and its replication slot"
        );
        Some(StorageRisk::AsynchronousStandby.finding(risks, REQUIRED_STANDBYS, &text))
    }
}

fn single_disk_warning(risks: AcceptedRisks, reason: &str) -> Option<SettingFinding> {
    if risks.postgres_mirrored_disk || risks.postgres_external_log {
        return None;
    }
    let text = format!(
        "{REQUIRED_STANDBYS} of PostgreSQL is empty, and {reason}: sales may be on one disk only"
    );
    Some(warning(REQUIRED_STANDBYS, &text))
}

#[cfg(test)]
mod tests {
    use super::*;
    use ReplicationState::{Asynchronous, Released, Synchronous};

    fn standby(is_connected: bool, is_current: bool) -> ReplicationState {
        Asynchronous(vec![StandbyRow { id: "second".to_owned(), is_connected, is_current }])
    }

    #[test]
    fn only_a_standby_that_has_caught_up_and_stays_asynchronous_stops_sales() {
        let (mut history, mut now) = (StandbyHistory::default(), Instant::now());
        for (state, stops, situation) in [
            (standby(true, true), true, "asynchronous at the node's start"),
            (standby(true, false), true, "falls behind"),
            (standby(false, false), true, "only its slot is left"),
            (Asynchronous(Vec::new()), false, "removed"),
            (standby(true, false), false, "a new one catches up"),
            (standby(true, false), false, "for longer than the grace"),
            (standby(true, true), false, "has just caught up"),
            (standby(true, true), true, "was not made synchronous"),
            (Released, false, "released"),
            (Synchronous, false, "required"),
            (standby(false, false), false, "failed, and Patroni continues without it"),
            (Synchronous, false, "back"),
            (standby(true, true), true, "the setting was cleared"),
        ] {
            now += NEW_STANDBY_GRACE / 2;
            let finding = history.judge(&state, AcceptedRisks::default(), now);
            assert_eq!(finding.is_none(), matches!(state, Synchronous), "{situation}");
            assert_eq!(finding.is_some_and(|it| it.stops_sales()), stops, "{situation}");
        }
    }

    #[test]
    fn replicated_storage_needs_no_standby_and_excuses_no_asynchronous_one() {
        for risks in [
            AcceptedRisks { postgres_mirrored_disk: true, ..AcceptedRisks::default() },
            AcceptedRisks { postgres_external_log: true, ..AcceptedRisks::default() },
        ] {
            let judge = |state: ReplicationState| {
                StandbyHistory::default().judge(&state, risks, Instant::now())
            };
            assert_eq!(judge(Asynchronous(Vec::new())), None);
            assert_eq!(judge(ReplicationState::Hidden), None);
            assert!(judge(standby(true, true)).unwrap().stops_sales());
        }
    }
}
