//! The processor time of each test with its servers, as `.config/timed-test.sh` records it.
//!
//! Times vary with the machine and its load, so an exceeded budget is reported and fails no run.

use serde::Serialize;
use std::path::PathBuf;

/// Names the file of the records to the wrapper.
pub(super) const VARIABLE: &str = "BOXOFFICE_TEST_TIMES";
/// Seconds that a program may take for each 100 s of the tests without a budget, which measure the
/// machine's speed. Only a new kind of fault is a reason to raise one.
const BUDGETS: [(&str, u64); 2] = [("tests::cluster", 90), ("tests::pages", 45)];
/// Length of the list of the costliest tests.
const COSTLIEST: usize = 10;

/// The processor time of a run's tests.
#[derive(Default, Serialize)]
pub(super) struct TestRunCosts {
    processor_ms: u64,
    costliest: Vec<TestCost>,
    /// Empty unless all tests have run.
    budgets: Vec<ProgramBudget>,
}

#[derive(Serialize)]
struct TestCost {
    processor_ms: u64,
    program: String,
    name: String,
}

#[derive(Serialize)]
struct ProgramBudget {
    program: &'static str,
    processor_ms: u64,
    budget_ms: u64,
}

/// The file with the records of the latest run.
pub(super) fn records_file() -> std::io::Result<PathBuf> {
    Ok(std::env::current_exe()?.with_file_name("test-times.txt"))
}

impl TestRunCosts {
    pub(super) fn parse(records: &str, has_all_tests: bool) -> Self {
        let mut tests = Vec::from_iter(records.lines().filter_map(parse_record));
        let processor_ms: u64 = tests.iter().map(|test| test.processor_ms).sum();
        let time_of = |program: &str| -> u64 {
            tests.iter().filter(|test| test.program == program).map(|test| test.processor_ms).sum()
        };

        let budgeted_ms: u64 = BUDGETS.iter().map(|(program, _)| time_of(program)).sum();
        let budgets = BUDGETS.map(|(program, percent)| ProgramBudget {
            program,
            processor_ms: time_of(program),
            budget_ms: (processor_ms - budgeted_ms) * percent / 100,
        });
        let budgets = if has_all_tests { budgets.into() } else { Vec::new() };

        tests.sort_by_key(|test| std::cmp::Reverse(test.processor_ms));
        tests.truncate(COSTLIEST);
        Self { processor_ms, costliest: tests, budgets }
    }

    pub(super) fn text(&self) -> String {
        let mut lines = vec![format!("== processor time: {} s", self.processor_ms / 1_000)];
        for TestCost { processor_ms, program, name } in &self.costliest {
            lines.push(format!("{:7.1} s  {program} {name}", *processor_ms as f64 / 1e3));
        }
        for ProgramBudget { program, processor_ms, budget_ms } in &self.budgets {
            let (used_s, budget_s) = (processor_ms / 1_000, budget_ms / 1_000);
            let advice = if used_s > budget_s { "; EXCEEDED: make its tests cheaper" } else { "" };
            lines.push(format!("== budget of {program}: {used_s} of {budget_s} s{advice}"));
        }
        lines.join("\n")
    }
}

/// Parses `1250 tests::main joins::sells`.
fn parse_record(line: &str) -> Option<TestCost> {
    let (time, test) = line.split_once(' ')?;
    let (program, name) = test.split_once(' ')?;
    Some(TestCost { processor_ms: time.parse().ok()?, program: program.into(), name: name.into() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_budget_grows_with_the_time_of_the_other_tests() {
        let text = |others_ms: u64, has_all_tests| {
            let records = format!("150000 tests::cluster a\n{others_ms} edge b\n");
            TestRunCosts::parse(&records, has_all_tests).text()
        };
        let exceeded = format!("tests::cluster: 150 of {} s; EXCEEDED", BUDGETS[0].1);
        assert!(text(100_000, true).contains(&exceeded));
        assert!(!text(300_000, true).contains("EXCEEDED"));
        assert_eq!(
            text(100_000, false),
            "== processor time: 250 s\n  150.0 s  tests::cluster a\n  100.0 s  edge b"
        );
    }

    #[test]
    fn the_wrapper_records_a_child_s_time_and_keeps_a_failure() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let wrapper = cluster::home::source_root().join(".config/timed-test.sh");
        let mut command = std::process::Command::new(wrapper);
        command.args(["sh", "-c", "head -c 100M /dev/zero | md5sum; exit 7"]);
        assert_eq!(command.env(VARIABLE, file.path()).status().unwrap().code(), Some(7));

        let records = std::fs::read_to_string(file).unwrap();
        assert!(parse_record(&records).unwrap().processor_ms > 0, "{records}");
    }
}
