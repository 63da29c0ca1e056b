//! The number of tests that start a cluster or a browser. Each lengthens a serial lane.

use super::texts;

/// The folders of these test programs, and their numbers of tests.
const TEST_COUNTS: [(&str, usize); 2] = [("tests/tests/cluster", 58), ("tests/tests/pages", 32)];

#[test]
fn the_number_of_cluster_and_browser_tests_is_fixed() {
    let sources = texts(".rs");
    for (folder, expected) in TEST_COUNTS {
        let of_program = sources.iter().filter(|(file, _)| file.starts_with(folder));
        let lines = of_program.flat_map(|(_, text)| text.lines().map(str::trim_start));
        let tests = lines.filter(|line| *line == "#[test]" || line.starts_with("#[tokio::test"));
        assert_eq!(
            tests.count(),
            expected,
            "tests in {folder}: add steps to an existing scenario, or test in one region. Only a \
             new kind of fault is a reason to raise the number in {}",
            file!()
        );
    }
}
