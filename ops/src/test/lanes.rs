//! The lanes of a run: nextest's groups, each of which runs only a few tests at a time.

use serde::Serialize;
use std::collections::HashMap;
use std::time::Duration;

/// The finished tests of one lane.
#[derive(Debug, Default, PartialEq, Eq, Serialize)]
pub(super) struct TestLane {
    pub(super) name: String,
    pub(super) tests: usize,
    pub(super) summed_ms: u64,
    /// From the start of the tests to the end of the lane's last one.
    pub(super) ended_ms: u64,
}

/// Adds up the tests of a run by lane.
#[derive(Debug, Default)]
pub(super) struct LaneTally {
    pub(super) lanes: Vec<TestLane>,
    /// Index into `lanes`, by program and name.
    lane_of_test: HashMap<(String, String), usize>,
}

impl LaneTally {
    /// Parses the output of `nextest show-config test-groups`, which has no JSON form.
    pub(super) fn parse(groups: &str) -> Self {
        let (mut tally, mut program) = (Self::default(), "");
        for line in groups.lines() {
            let indentation = line.len() - line.trim_start().len();
            match (indentation, &line.split_whitespace().collect::<Vec<_>>()[..]) {
                (0, ["group:", name, ..]) => {
                    let name = name.replace("@global", "others");
                    tally.lanes.push(TestLane { name, ..TestLane::default() });
                }
                (6, [name]) => program = name.trim_end_matches(':'),
                (10, [name]) if !tally.lanes.is_empty() => {
                    let test = (program.to_owned(), (*name).to_owned());
                    tally.lane_of_test.insert(test, tally.lanes.len() - 1);
                }
                _ => {}
            }
        }
        tally
    }

    /// Number of selected tests, finished or not.
    pub(super) fn selected(&self) -> usize {
        self.lane_of_test.len()
    }

    /// Counts a test that has just ended, `ended` after the start of the tests.
    pub(super) fn add(&mut self, program: &str, name: &str, elapsed_ms: u64, ended: Duration) {
        if let Some(&index) = self.lane_of_test.get(&(program.to_owned(), name.to_owned())) {
            let lane = &mut self.lanes[index];
            lane.tests += 1;
            lane.summed_ms += elapsed_ms;
            lane.ended_ms = ended.as_millis() as u64;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const GROUPS: &str = "\
group: clusters (max threads = 1)
  * override for default profile with filter 'binary(cluster)' (from .config/nextest.toml):
      tests::cluster:
          draws::a
          draws::b
group: searches (max threads = 1)
    (no matches)
group: @global
  * from default settings:
      edge:
          draws::a
";

    #[test]
    fn each_test_counts_in_its_lane() {
        let mut tally = LaneTally::parse(GROUPS);
        assert_eq!(tally.selected(), 3);
        tally.add("tests::cluster", "draws::a", 900, Duration::from_secs(1));
        tally.add("edge", "draws::a", 5, Duration::from_secs(2));
        tally.add("tests::cluster", "draws::b", 1_500, Duration::from_secs(3));

        let lanes = tally.lanes.iter().map(|it| (&*it.name, it.tests, it.summed_ms, it.ended_ms));
        assert_eq!(
            lanes.collect::<Vec<_>>(),
            [("clusters", 2, 2_400, 3_000), ("searches", 0, 0, 0), ("others", 1, 5, 2_000)]
        );
    }
}
