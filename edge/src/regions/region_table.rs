//! Health, load, stock and drains of all regions, and the spillover that follows from them.
//!
//! Pure: `table_task` owns the table and passes in events and the time.

use serde::{Deserialize, Serialize};

use super::{HealthThresholds, LoadReport, RegionHealth, RegionLoad, Spillover, SpilloverRules};
use crate::config::EdgeSettings;
use crate::routing::{RegionAvailability, RegionIndex, RoutingPolicy};

#[derive(Clone, Debug)]
struct RegionEntry {
    name: String,
    health: RegionHealth,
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
                checked: true,
                drained: false,
                report: None,
                pushed_ms: None,
                capacity_per_s: None,
                last_error: None,
            });
            entry.health.set_damping(damping);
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

    /// Counts a health check.
    pub fn record_check(&mut self, region: RegionIndex, result: Result<(), String>, now_ms: u64) {
        let Some(entry) = self.entries.get_mut(region.index()) else { return };
        let ok = result.is_ok();
        entry.last_error = result.err();
        if entry.health.check(ok) {
            // Spillover reacts at once, not at its next step.
            self.next_step_ms = now_ms;
        }
    }

    /// Stores a load report that was pushed.
    pub fn record_report(&mut self, region: RegionIndex, report: LoadReport, now_ms: u64) {
        if let Some(entry) = self.entries.get_mut(region.index()) {
            entry.report = Some((now_ms, report));
            entry.pushed_ms = Some(now_ms);
        }
    }

    /// Stores a load report derived from the region's status, unless a pushed one is still valid:
    /// that one knows more.
    pub fn record_derived_report(&mut self, region: RegionIndex, report: LoadReport, now_ms: u64) {
        let life_ms = self.report_life_ms;
        let Some(entry) = self.entries.get_mut(region.index()) else { return };
        if entry.pushed_ms.is_none_or(|at| now_ms.saturating_sub(at) > life_ms) {
            entry.report = Some((now_ms, report));
        }
    }

    /// Sets or ends a drain.
    pub fn set_drained(&mut self, region: RegionIndex, drained: bool, now_ms: u64) {
        if let Some(entry) = self.entries.get_mut(region.index()).filter(|e| e.drained != drained) {
            entry.drained = drained;
            self.next_step_ms = now_ms;
        }
    }

    /// Makes the next step of spillover if it is due. Returns whether it was.
    pub fn advance(&mut self, now_ms: u64) -> bool {
        if now_ms < self.next_step_ms {
            return false;
        }
        self.next_step_ms = now_ms + self.step_ms;
        let loads: Vec<RegionLoad> =
            (0..self.entries.len()).map(|at| self.load(at, now_ms)).collect();
        self.spill.step(&loads);
        true
    }

    fn fresh(&self, at: usize, now_ms: u64) -> Option<&(u64, LoadReport)> {
        self.entries[at]
            .report
            .as_ref()
            .filter(|(when, _)| now_ms.saturating_sub(*when) <= self.report_life_ms)
    }

    fn load(&self, at: usize, now_ms: u64) -> RegionLoad {
        let entry = &self.entries[at];
        let report = self.fresh(at, now_ms).map(|(_, r)| r);
        RegionLoad {
            usable: entry.health.is_up() && !entry.drained,
            arrivals_per_s: report.map(|r| r.arrivals_per_s),
            capacity_per_s: report.and_then(|r| r.capacity_per_s).or(entry.capacity_per_s),
            refuses: report.is_some_and(|r| r.stock == Some(0) || r.is_queue_full()),
        }
    }

    /// States that routing needs, in the order of the configuration.
    pub fn availability(&self) -> Vec<RegionAvailability> {
        let one = |(at, entry): (usize, &RegionEntry)| RegionAvailability {
            healthy: entry.health.is_up(),
            drained: entry.drained,
            state: entry.health.describe(),
            // Without checks the region never changes by itself.
            change_ms: if entry.checked {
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
