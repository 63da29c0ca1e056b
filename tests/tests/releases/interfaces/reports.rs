//! `reports.txt`: the `--json` fields of the commands that a test cannot run, because they build
//! programs, take minutes or need another cluster, and those that `verify` prints only for wrong
//! books.

use super::assert_source_keeps;
use super::serde_shape::{Direction, ShapeReader};
use super::source_tree::{SourceTree, split_path};
use std::collections::BTreeSet;

/// Each command with the type that it prints.
const REPORTS: [(&str, &str); 9] = [
    ("bench", "BenchResult"),
    ("drill run", "DrillReport"),
    ("init", "InstallationReport"),
    ("simulate", "SimulationReport"),
    ("test", "TestRunReport"),
    ("ticket refund-copy", "CopyRefundAnswer"),
    ("up", "ClusterFile"),
    ("upgrade", "UpgradeReport"),
    ("verify", "AuditVerdict"),
];

pub(super) fn entries(tree: &SourceTree) -> BTreeSet<String> {
    let file = tree.file_with("ops", "enum OpsCommand");
    let reader = ShapeReader { tree, file, direction: Direction::Output };
    let mut entries = BTreeSet::new();
    for (command, name) in REPORTS {
        let paths = reader.named(&split_path(name)).paths("");
        assert!(!paths.is_empty(), "{name} has no fields: correct its name in {}", file!());
        entries.extend(paths.iter().map(|path| format!("ops {command} {path}")));
    }
    entries
}

#[test]
fn released_fields_of_reports_exist() {
    assert_source_keeps("reports", entries, "Keep these fields beside any new ones.");
}
