//! `metrics.txt`: each metric with its kind, and the names of its labels.
//!
//! Names and kinds come from the table of metrics, which a house rule compares with the code.
//! Labels are found only where a macro has the metric's name as a literal.

use super::source_tree::SourceTree;
use super::{assert_source_keeps, pattern};
use std::collections::BTreeSet;

pub(super) fn entries(tree: &SourceTree) -> BTreeSet<String> {
    let table = pattern(r"(?s)const (COUNTER|GAUGE|HISTOGRAM)S:(.*?)\];");
    let row = pattern(r#""(boxoffice_[a-z0-9_]+)""#);
    let call = pattern(r#"(?:counter|gauge|histogram)!\(\s*"(boxoffice_[a-z0-9_]+)",([^;}]*)"#);
    let label = pattern(r#""([a-z_]+)"(?: =>|,)"#);

    let mut entries = BTreeSet::new();
    let texts = tree.files.iter().map(|file| &file.text);
    for text in texts.filter(|text| text.contains("\"boxoffice_")) {
        for (_, [kind, rows]) in table.captures_iter(text).map(|found| found.extract()) {
            let kind = kind.to_lowercase();
            entries.extend(row.captures_iter(rows).map(|row| format!("{} {kind}", &row[1])));
        }
        for found in call.captures_iter(text) {
            let (_, [name, mut labels]) = found.extract();
            if labels.trim_start().starts_with("&labels") {
                let before = &text[..found.get(0).expect("the whole match").start()];
                let rest = before.rsplit_once("let labels =").unwrap_or_default().1;
                labels = rest.split(';').next().unwrap_or_default();
            }
            let labels = label.captures_iter(labels);
            entries.extend(labels.map(|label| format!("{name} label {}", &label[1])));
        }
    }
    entries
}

#[test]
fn released_metrics_exist() {
    assert_source_keeps("metrics", entries, "Keep recording these metrics beside any new ones.");
}
