//! Results that `ops` has reported for the readiness list.

use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};

use arbiter_api::{
    checks::{CheckReport, OperatorCheck},
    overview::ConsoleAlarm,
};
use parking_lot::Mutex;

use super::font_check::WatchedCharacters;
use crate::limits::{READINESS_WATCH_TIME, WATCHED_FINDINGS_VALID};

/// The latest result of each check.
#[derive(Default)]
pub struct ReportedChecks {
    pub(crate) results: Mutex<BTreeMap<OperatorCheck, (Instant, CheckReport)>>,
    /// When a readiness list was last shown.
    shown_at: Mutex<Option<Instant>>,
    /// When the list of a concert with a draw was last shown.
    pub(crate) draw_shown_at: Mutex<Option<Instant>>,
    /// The characters of the concerts whose lists were shown.
    pub characters: WatchedCharacters,
}

impl ReportedChecks {
    /// The results with their ages, for a readiness list.
    pub(crate) fn show(&self) -> BTreeMap<OperatorCheck, (Duration, CheckReport)> {
        *self.shown_at.lock() = Some(Instant::now());
        let results = self.results.lock();
        results
            .iter()
            .map(|(check, (at, report))| (*check, (at.elapsed(), report.clone())))
            .collect()
    }

    /// The latest report of a backup, with its age.
    pub(crate) fn last_backup(&self) -> Option<(Duration, CheckReport)> {
        let results = self.results.lock();
        results.get(&OperatorCheck::Backup).map(|(at, report)| (at.elapsed(), report.clone()))
    }

    /// The findings that `alerts watch` has reported lately.
    pub(crate) fn watched(&self) -> Vec<ConsoleAlarm> {
        match self.results.lock().get(&OperatorCheck::Watch) {
            Some((at, report)) if at.elapsed() < WATCHED_FINDINGS_VALID => report.findings.clone(),
            _ => Vec::new(),
        }
    }

    /// Whether an operator has looked at the readiness list of a draw lately.
    pub fn is_draw_watched(&self) -> bool {
        self.draw_shown_at.lock().is_some_and(|at| at.elapsed() < READINESS_WATCH_TIME)
    }

    /// Whether an operator has looked at a readiness list lately.
    pub fn is_watched(&self) -> bool {
        self.shown_at.lock().is_some_and(|at| at.elapsed() < READINESS_WATCH_TIME)
    }
}
