//! The results of several drills: their table, their JSON and the exit code.

use super::judge::{DrillCheck, DrillReport};
use super::verdict::DrillVerdict;
use anyhow::Result;
use cluster::CommandFailure;
use serde_json::{Value, json};
use std::time::Duration;

/// The parts of a report that all kinds of drills have.
pub(super) struct DrillOutcome {
    pub(super) verdict: DrillVerdict,
    pub(super) checks: Vec<DrillCheck>,
    pub(super) text: String,
    pub(super) json: Value,
}

impl From<DrillReport> for DrillOutcome {
    fn from(report: DrillReport) -> Self {
        let (text, json) = (super::report::text(&report), json!(report));
        Self { verdict: report.verdict, checks: report.checks, text, json }
    }
}

/// A drill's report, or the error because of which it has no checks.
pub(super) struct DrillResult {
    pub(super) drill: String,
    pub(super) judged: Result<DrillOutcome>,
    /// With the start and the removal of its cluster.
    pub(super) elapsed: Duration,
}

impl DrillResult {
    fn verdict(&self) -> DrillVerdict {
        self.judged.as_ref().map_or(DrillVerdict::NotFinished, |report| report.verdict)
    }

    pub(super) fn json(&self) -> Value {
        match &self.judged {
            Ok(report) => report.json.clone(),
            Err(error) => unfinished_json(&self.drill, error),
        }
    }

    fn row(&self) -> String {
        let checks = || self.judged.iter().flat_map(|report| &report.checks);
        let measured = |what: &str| {
            checks().find(|check| check.what == what).map_or("–", |check| check.measured.as_str())
        };
        format!(
            "| `{}` | {} | {} | {} | {} s |\n",
            self.drill,
            self.verdict().words(),
            measured(super::judge::TIME_TO_DETECT),
            measured(super::judge::TIME_TO_RECOVER),
            self.elapsed.as_secs()
        )
    }
}

pub(super) fn unfinished_json(drill: &str, error: &anyhow::Error) -> Value {
    let verdict = DrillVerdict::NotFinished;
    json!({"drill": drill, "ok": false, "verdict": verdict, "error": format!("{error:#}")})
}

/// Formats the results as a Markdown table.
pub(super) fn markdown(results: &[DrillResult], processor: &str) -> String {
    let rows: String = results.iter().map(DrillResult::row).collect();
    let passed = results.iter().filter(|it| it.verdict() == DrillVerdict::Passed).count();
    let minutes = results.iter().map(|it| it.elapsed.as_secs_f64()).sum::<f64>() / 60.0;
    format!(
        "| drill | verdict | time to detect | time to recover | duration |\n\
         |---|---|---:|---:|---:|\n{rows}\n\
         {passed} of {} drills passed, in {minutes:.1} min. Processor: {processor}.\n",
        results.len()
    )
}

/// Fails unless all drills have passed. A failed drill outranks a slow machine.
pub(super) fn require_passed(results: &[DrillResult]) -> Result<()> {
    let names = |verdicts: &[DrillVerdict]| {
        let matching = results.iter().filter(|result| verdicts.contains(&result.verdict()));
        matching.map(|result| result.drill.as_str()).collect::<Vec<_>>().join(", ")
    };
    let failed = names(&[DrillVerdict::Failed, DrillVerdict::NotFinished]);
    if !failed.is_empty() {
        return Err(CommandFailure::Check(format!("failed drills: {failed}")).into());
    }
    let slow = names(&[DrillVerdict::MachineTooSlow]);
    if !slow.is_empty() {
        let text = format!("the machine was too slow for {slow}; repeat with more processor time");
        return Err(CommandFailure::MachineTooSlow(text).into());
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::drill::judge::judge;
    use crate::drill::sample_run::recorded_run;

    /// One drill that passed, one on a slow machine, and one that was not finished.
    fn results() -> [DrillResult; 3] {
        let passed = judge(recorded_run());
        let slow = DrillReport { verdict: DrillVerdict::MachineTooSlow, ..passed.clone() };
        let error = anyhow::anyhow!("no free port").context("starting Redis");
        let elapsed = Duration::from_secs(90);
        [
            ("redis-kill", Ok(DrillOutcome::from(passed))),
            ("disk-full", Ok(slow.into())),
            ("node-kill", Err(error)),
        ]
        .map(|(drill, judged)| DrillResult { drill: drill.to_owned(), judged, elapsed })
    }

    #[test]
    fn json_results_include_drills_that_were_not_finished() {
        let [finished, _, unfinished] = results().map(|result| result.json());
        assert_eq!((&finished["drill"], &finished["ok"]), (&json!("redis-kill"), &json!(true)));
        let error = "starting Redis: no free port";
        let expected =
            json!({"drill": "node-kill", "ok": false, "verdict": "not_finished", "error": error});
        assert_eq!(unfinished, expected);
    }

    #[test]
    fn the_table_has_a_row_for_each_drill_and_names_the_processor() {
        let expected = "| drill | verdict | time to detect | time to recover | duration |\n\
            |---|---|---:|---:|---:|\n\
            | `redis-kill` | passed | 0.7 s | 1.0 s | 90 s |\n\
            | `disk-full` | the machine was too slow | 0.7 s | 1.0 s | 90 s |\n\
            | `node-kill` | failed, not finished | – | – | 90 s |\n\n\
            1 of 3 drills passed, in 4.5 min. Processor: 2 × Xeon.\n";
        assert_eq!(markdown(&results(), "2 × Xeon"), expected);
    }

    #[test]
    fn a_slow_machine_has_its_own_exit_code_unless_a_drill_failed() {
        let code = |count: usize| {
            require_passed(&results()[..count]).err().map(|it| CommandFailure::exit_code(&it))
        };
        assert_eq!([1, 2, 3].map(code), [None, Some(4), Some(1)]);
    }
}
