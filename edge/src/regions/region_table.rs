//! Health, load, stock and drains of all regions, and the spillover that follows from them.
//!
//! Pure: `table_task` owns the table and passes in events and the time.

use serde::{Deserialize, Serialize};

use super::{
    HealthState, HealthThresholds, LoadReport, RegionHealth, RegionLoad, Spillover, SpilloverRules,
};
use crate::config::EdgeSettings;
use crate::routing::{RegionAvailability, RegionIndex, RoutingPolicy};

/// What a check shows of a region's nodes, the worst first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum RegionPresence {
    /// No node answers.
    Silent,
    /// The nodes that answer drain or stop.
    Leaving,
    /// A node answers, ready or not.
    Answering,
}

/// State of one health check.
#[derive(Debug)]
pub(super) enum CheckOutcome {
    Ready,
    /// Another interval has passed, and the check goes on.
    Overdue,
    /// Not ready, with the reason.
    Failed(RegionPresence, String),
}

#[derive(Clone, Debug)]
struct RegionEntry {
    name: String,
    health: RegionHealth,
    /// The health before the running check became overdue.
    health_before_wait: Option<RegionHealth>,
    /// As of the last completed check.
    presence: RegionPresence,
    checked: bool,
    drained: bool,
    report: Option<(u64, LoadReport)>,
    pushed_ms: Option<u64>,
    capacity_per_s: Option<f64>,
    last_error: Option<String>,
}

/// One region as operators see it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RegionView {
    /// Name of the region.
    pub region: String,
    /// `up`, `down` or `drained`.
    pub state: String,
    /// Health in words, with the counts of checks.
    pub health: String,
    /// Drained by an operator.
    pub drained: bool,
    /// Error of the last check, if it failed.
    pub last_error: Option<String>,
    /// Last load report, unless it has expired.
    pub report: Option<LoadReport>,
    /// Age of the report in milliseconds.
    pub report_age_ms: Option<u64>,
    /// Shares of this region's buyers that are sent elsewhere, from 0 to 1, with the names of the
    /// other regions.
    pub handover: Vec<(String, f64)>,
}

/// State of all regions.
#[derive(Clone, Debug)]
pub struct RegionTable {
    entries: Vec<RegionEntry>,
    spill: Spillover,
    interval_ms: u64,
    report_life_ms: u64,
    step_ms: u64,
    next_step_ms: u64,
}

impl RegionTable {
    /// Builds the table for a configuration. Regions that `before` contains keep their state.
    pub fn new(
        config: &EdgeSettings,
        policy: &RoutingPolicy,
        before: Option<&RegionTable>,
        now_ms: u64,
    ) -> Self {
        let damping = HealthThresholds {
            up_after: config.health.up_after,
            down_after: config.health.down_after,
            ok_after: config.health.ok_after,
        };
        let entry = |region: &crate::config::RegionConfig| {
            let known = before.and_then(|b| b.entries.iter().find(|e| e.name == region.name));
            let mut entry = known.cloned().unwrap_or_else(|| RegionEntry {
                name: region.name.clone(),
                health: RegionHealth::new(damping),
                health_before_wait: None,
                presence: RegionPresence::Silent,
                checked: true,
                drained: false,
                report: None,
                pushed_ms: None,
                capacity_per_s: None,
                last_error: None,
            });
            entry.health.set_damping(damping);
            entry.health_before_wait = None;
            entry.checked = !region.ready_urls().is_empty();
            entry.capacity_per_s = region.capacity_per_s;
            entry
        };
        let entries: Vec<RegionEntry> = config.regions.iter().map(entry).collect();
        // Shares refer to the list of regions: a changed list starts without spillover.
        let same = before
            .filter(|b| b.entries.iter().map(|e| &e.name).eq(entries.iter().map(|e| &e.name)));
        let spill = same.map_or_else(
            || Spillover::new(SpilloverRules::from(&config.spill), policy.neighbours.clone()),
            |b| b.spill.clone(),
        );
        Self {
            entries,
            spill,
            interval_ms: config.health.interval_ms.max(10),
            report_life_ms: config.health.report_life_ms,
            step_ms: config.spill.step_ms.max(100),
            next_step_ms: now_ms,
        }
    }

    /// Counts each overdue interval as a failed check, so that a silent region leaves as soon as a
    /// killed one. A late success takes these back: the region was only busy.
    pub(super) fn record_outcome(
        &mut self,
        region: RegionIndex,
        outcome: CheckOutcome,
        now_ms: u64,
    ) {
        let used_before = self.regions_in_use();
        let Some(entry) = self.entries.get_mut(region.index()) else { return };
        let before_wait = entry.health_before_wait.take().unwrap_or(entry.health);
        let result = match outcome {
            CheckOutcome::Overdue => {
                entry.health_before_wait = Some(before_wait);
                Err("no answer yet".to_owned())
            }
            CheckOutcome::Ready => {
                // A region that went down meanwhile returns as slowly as any other.
                let was_up = matches!(before_wait.state(), HealthState::Up { .. });
                if entry.health.is_up() || !was_up {
                    entry.health = before_wait;
                }
                entry.presence = RegionPresence::Answering;
                Ok(())
            }
            CheckOutcome::Failed(presence, reason) => {
                entry.presence = presence;
                Err(reason)
            }
        };

        self.record_check(region, result, now_ms);
        if self.regions_in_use() != used_before {
            self.next_step_ms = now_ms;
        }
    }

    /// For each region, whether its health lets it have buyers. While fewer than half are up, those
    /// that still answer have some too, or the last ones would be overloaded in turn. Drained and
    /// leaving regions do not count; the latter get buyers only when all others are dead.
    fn regions_in_use(&self) -> Vec<bool> {
        let undrained = || self.entries.iter().filter(|entry| !entry.drained);
        let down = |presence: RegionPresence| {
            undrained().filter(|entry| !entry.health.is_up() && entry.presence == presence).count()
        };
        let up = undrained().filter(|entry| entry.health.is_up()).count();
        let (answering, silent) = (down(RegionPresence::Answering), down(RegionPresence::Silent));
        let is_needed = |presence: RegionPresence| match presence {
            RegionPresence::Answering => up < answering + silent,
            RegionPresence::Leaving => up + answering == 0,
            RegionPresence::Silent => false,
        };
        let is_used = |entry: &RegionEntry| {
            entry.health.is_up() || (!entry.drained && is_needed(entry.presence))
        };
        self.entries.iter().map(is_used).collect()
    }

    /// Counts a health check.
    pub(crate) fn record_check(
        &mut self,
        region: RegionIndex,
        result: Result<(), String>,
        now_ms: u64,
    ) {
        let Some(entry) = self.entries.get_mut(region.index()) else { return };
        let ok = result.is_ok();
        entry.last_error = result.err();
        if entry.health.check(ok) {
            // Spillover reacts at once, not at its next step.
            self.next_step_ms = now_ms;
        }
    }

    /// Stores a load report that was pushed.
    pub(crate) fn record_report(&mut self, region: RegionIndex, report: LoadReport, now_ms: u64) {
        if let Some(entry) = self.entries.get_mut(region.index()) {
            entry.report = Some((now_ms, report));
            entry.pushed_ms = Some(now_ms);
        }
    }

    /// Stores a load report derived from the region's status, unless a pushed one is still valid:
    /// that one knows more.
    pub(crate) fn record_derived_report(
        &mut self,
        region: RegionIndex,
        report: LoadReport,
        now_ms: u64,
    ) {
        let life_ms = self.report_life_ms;
        let Some(entry) = self.entries.get_mut(region.index()) else { return };
        if entry.pushed_ms.is_none_or(|at| now_ms.saturating_sub(at) > life_ms) {
            entry.report = Some((now_ms, report));
        }
    }

    /// Sets or ends a drain.
    pub(crate) fn set_drained(&mut self, region: RegionIndex, drained: bool, now_ms: u64) {
        if let Some(entry) = self.entries.get_mut(region.index()).filter(|e| e.drained != drained) {
            entry.drained = drained;
            self.next_step_ms = now_ms;
        }
    }

    /// Makes the next step of spillover if it is due. Returns whether it was.
    pub(crate) fn advance(&mut self, now_ms: u64) -> bool {
        if now_ms < self.next_step_ms {
            return false;
        }
        self.next_step_ms = now_ms + self.step_ms;
        let in_use = self.regions_in_use();
        let loads: Vec<RegionLoad> =
            (0..self.entries.len()).map(|at| self.load(at, in_use[at], now_ms)).collect();
        self.spill.step(&loads);
        true
    }

    fn fresh(&self, at: usize, now_ms: u64) -> Option<&(u64, LoadReport)> {
        self.entries[at]
            .report
            .as_ref()
            .filter(|(when, _)| now_ms.saturating_sub(*when) <= self.report_life_ms)
    }

    fn load(&self, at: usize, is_used: bool, now_ms: u64) -> RegionLoad {
        let entry = &self.entries[at];
        let report = self.fresh(at, now_ms).map(|(_, r)| r);
        RegionLoad {
            usable: is_used && !entry.drained,
            arrivals_per_s: report.map(|r| r.arrivals_per_s),
            capacity_per_s: report.and_then(|r| r.capacity_per_s).or(entry.capacity_per_s),
            refuses: report.is_some_and(|r| r.stock == Some(0) || r.is_queue_full()),
        }
    }

    /// States that routing needs, in the order of the configuration.
    pub fn availability(&self) -> Vec<RegionAvailability> {
        let in_use = self.regions_in_use();
        let is_last_resort = |at: usize| in_use[at] && !self.entries[at].health.is_up();
        let one = |(at, entry): (usize, &RegionEntry)| RegionAvailability {
            healthy: in_use[at],
            drained: entry.drained,
            state: if is_last_resort(at) {
                format!("{}, but used while too few regions are up", entry.health.describe())
            } else {
                entry.health.describe()
            },
            // Without checks the region never changes by itself.
            change_ms: if is_last_resort(at) {
                self.interval_ms
            } else if entry.checked {
                u64::from(entry.health.checks_to_change()) * self.interval_ms
            } else {
                u64::MAX
            },
            handover: self.spill.handover(RegionIndex(at as u8)),
        };
        self.entries.iter().enumerate().map(one).collect()
    }

    /// Time between two steps of spillover, in milliseconds.
    pub fn step_ms(&self) -> u64 {
        self.step_ms
    }

    /// All regions as operators see them.
    pub fn views(&self, now_ms: u64) -> Vec<RegionView> {
        let one = |(at, entry): (usize, &RegionEntry)| {
            let share = |to: usize| self.spill.share(RegionIndex(at as u8), RegionIndex(to as u8));
            let named = |to: usize| (self.entries[to].name.clone(), share(to));
            RegionView {
                region: entry.name.clone(),
                state: match (entry.drained, entry.health.is_up()) {
                    (true, _) => "drained",
                    (false, true) => "up",
                    (false, false) => "down",
                }
                .to_owned(),
                health: entry.health.describe(),
                drained: entry.drained,
                last_error: entry.last_error.clone(),
                report: self.fresh(at, now_ms).map(|(_, r)| *r),
                report_age_ms: self.fresh(at, now_ms).map(|(when, _)| now_ms.saturating_sub(*when)),
                handover: (0..self.entries.len())
                    .filter(|to| share(*to) > 0.0)
                    .map(named)
                    .collect(),
            }
        };
        self.entries.iter().enumerate().map(one).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The regions' states after their checks: `+` ready, `.` overdue, `-` not ready, `d` draining,
    /// `x` no answer.
    fn states_after(checks: [&str; 3]) -> Vec<RegionAvailability> {
        let south = "[[region]]\nname = 'south'\naddresses = ['127.0.13.1']\ncountry = 'JP'";
        let text = [include_str!("../../edge.example.toml"), south].concat();
        let config: EdgeSettings = toml::from_str(&text).unwrap();
        let policy = RoutingPolicy::build(&config.choice, &config.regions).unwrap();
        let mut table = RegionTable::new(&config, &policy, None, 0);
        for (region, checks) in (0..3).zip(checks) {
            for check in checks.chars() {
                let outcome = match check {
                    '+' => CheckOutcome::Ready,
                    '.' => CheckOutcome::Overdue,
                    '-' => CheckOutcome::Failed(RegionPresence::Answering, String::new()),
                    'd' => CheckOutcome::Failed(RegionPresence::Leaving, String::new()),
                    _ => CheckOutcome::Failed(RegionPresence::Silent, String::new()),
                };
                table.record_outcome(RegionIndex(region), outcome, 0);
            }
        }
        table.availability()
    }

    fn used_after(checks: [&str; 3]) -> Vec<usize> {
        let states = states_after(checks);
        (0..3).filter(|at| states[*at].is_usable()).collect()
    }

    /// A silent region fails its first check up to a second later. That still stays below the 15 s
    /// after which the shop's page repeats a join.
    #[test]
    fn by_default_no_answer_names_a_lost_region_for_more_than_12_s() {
        let ttl_min_s = u64::from(crate::config::AnswerConfig::default().ttl_min_s);
        for (loss, checks) in [("killed", "xxxxxxxxxx"), ("silent", ".......x..")] {
            let state = |failed: usize| {
                states_after([&format!("+{}", &checks[..failed]), "+", "+"]).swap_remove(0)
            };
            assert!(!state(10).is_usable(), "{loss}");

            // The last of these answers leaves just before the next check fails.
            let expiry_s = |failed: usize| {
                failed as u64 + 1 + (state(failed).change_ms / 1_000).max(ttl_min_s)
            };
            let expected = [11, 11, 11, 11, 11, 11, 11, 11, 11, 12];
            assert_eq!(Vec::from_iter((0..10).map(expiry_s)), expected, "{loss}");
        }
    }

    #[test]
    fn late_answers_keep_a_region_and_ten_silent_intervals_remove_it() {
        for (checks, is_used) in [
            (".......+".repeat(30), true),
            (format!("xxx{}", "..+".repeat(20)), true),
            ("+.......x.".to_owned(), true),
            ("+.......x..".to_owned(), false),
            ("+.......x..+".to_owned(), false),
        ] {
            assert_eq!(used_after([&checks, "+", "+"]).contains(&0), is_used, "{checks}");
        }
    }

    #[test]
    fn below_half_healthy_all_regions_that_answer_are_used() {
        for (checks, expected) in [
            (["---", "+", "+"], vec![1, 2]),
            (["---", "---", "+"], vec![0, 1, 2]),
            (["xxx", "---", "+"], vec![1, 2]),
            (["xxx+", "---x", "+"], vec![0, 2]),
            (["xxx", "---", "ddd"], vec![1]),
            (["ddd", "ddd", "+"], vec![2]),
            (["xxx", "xxx", "ddd"], vec![2]),
        ] {
            assert_eq!(used_after(checks), expected, "{checks:?}");
        }
    }
}
