//! Tells a machine that was too slow from a product that failed. Pure.
//!
//! The machine is blamed only if each failed check is a limit of time or speed, and processor time
//! was short in a phase that this check measures. A cluster that collapses fills the processors
//! too, so full ones count only if the machine did not keep up even before the fault.
//!
//! Time is also short if the host stole a tenth of it; in `overload`, only that counts. The machine
//! is never blamed for a sabotaged drill, a buyer without an answer, a fault that was never
//! detected, or a region that never recovered.

use super::judge::{self, DrillCheck};
use super::machine::DrillPhase::{self, Calm, Fault, Repair};
use super::record::DrillRecord;
use serde::Serialize;

/// The result of a drill in one word.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum DrillVerdict {
    Passed,
    MachineTooSlow,
    Failed,
    /// Counts as failed on any machine, because the books may be wrong.
    NotFinished,
}

impl DrillVerdict {
    pub(super) fn of(checks: &[DrillCheck], record: &DrillRecord) -> Self {
        let mut failed = checks.iter().filter(|check| !check.ok).peekable();
        if failed.peek().is_none() {
            Self::Passed
        } else if record.sabotage.is_none() && failed.all(|it| lacked_processor_time(it, record)) {
            Self::MachineTooSlow
        } else {
            Self::Failed
        }
    }

    pub(super) fn words(self) -> &'static str {
        match self {
            Self::Passed => "passed",
            Self::MachineTooSlow => "the machine was too slow",
            Self::Failed => "failed",
            Self::NotFinished => "failed, not finished",
        }
    }
}

fn lacked_processor_time(check: &DrillCheck, record: &DrillRecord) -> bool {
    let was_slow = record.machine.was_slow_before_fault;
    let mut phases = record.machine.phases.iter().filter(|it| phases_of(check).contains(&it.phase));
    phases.any(|it| it.load.is_stolen() || (it.load.is_full() && was_slow))
}

/// The phases in which a slow machine can fail a check.
fn phases_of(check: &DrillCheck) -> &'static [DrillPhase] {
    // A slow machine makes an event late, but does not prevent it.
    if !check.is_timed || check.measured == judge::NEVER {
        return &[];
    }
    match check.what {
        // Unsold tickets may be stranded in a region.
        judge::SCARCE_SOLD => &[],
        judge::TIME_TO_DETECT | judge::STOPPED_REGIONS | judge::LONE_BUYER => &[Fault],
        judge::TIME_TO_RECOVER => &[Repair],
        judge::SPEED_AFTER => &[Calm],
        _ => &[Fault, Repair, Calm],
    }
}

#[cfg(test)]
mod tests {
    use super::DrillVerdict::*;
    use super::*;
    use crate::drill::machine::{MeasuredPhase, ProcessorLoad};
    use crate::drill::sample_run::recorded_run;

    /// Judges a run whose fault was detected late, on a slow machine with full processors.
    fn verdict(change: impl FnOnce(&mut DrillRecord)) -> DrillVerdict {
        let mut run = recorded_run();
        run.timeline[0].at_ms = 25_000;
        let load = ProcessorLoad { idle_percent: Some(1), ..ProcessorLoad::default() };
        run.machine.phases.push(MeasuredPhase { phase: Fault, load });
        run.machine.was_slow_before_fault = true;
        change(&mut run);
        let report = judge::judge(run);
        assert_eq!(report.ok, report.verdict == Passed);
        report.verdict
    }

    #[test]
    fn the_machine_is_too_slow_only_with_evidence_from_the_phase_of_the_missed_limit() {
        assert_eq!(verdict(|_| {}), MachineTooSlow);
        assert_eq!(verdict(|run| run.timeline[0].at_ms = 6_000), Passed);
        assert_eq!(verdict(|run| run.machine.phases.clear()), Failed);
        assert_eq!(verdict(|run| run.machine.phases[0].phase = Calm), Failed);
        assert_eq!(verdict(|run| run.machine.phases[0].load.idle_percent = Some(20)), Failed);
        assert_eq!(verdict(|run| run.machine.phases[0].load.pressure_percent = Some(9)), Failed);
        assert_eq!(verdict(|run| run.machine.was_slow_before_fault = false), Failed);
        let stolen = ProcessorLoad { stolen_percent: Some(30), ..ProcessorLoad::default() };
        assert_eq!(verdict(|run| run.machine.phases[0].load = stolen), MachineTooSlow);
    }

    #[test]
    fn a_slow_machine_hides_no_wrong_books_no_missing_event_and_no_sabotage() {
        assert_eq!(verdict(|run| run.books.oversold = 1), Failed);
        assert_eq!(verdict(|run| run.buyers.stranded = 1), Failed);
        assert_eq!(verdict(|run| run.books.scarce_total = 10), Failed);
        assert_eq!(verdict(|run| run.timeline.clear()), Failed);
        assert_eq!(verdict(|run| run.sabotage = Some("no elections".to_owned())), Failed);
    }
}
