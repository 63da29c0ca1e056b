//! Metrics: one table describes them all, alarms and dashboards use no others, and the runbook says
//! what to do about every alarm.

use super::{is_test, no_breaches, root, texts};
use regex::Regex;
use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command;

/// The table of all metrics.
const TABLE: &str = "common/src/metric_names.rs";
/// Cookies, whose names are written like those of metrics.
const COOKIES: [&str; 6] = [
    "boxoffice_gate",
    "boxoffice_pass_",
    "boxoffice_guest",
    "boxoffice_guest_links",
    "boxoffice_session",
    "boxoffice_sign_in",
];

fn read(file: &str) -> String {
    std::fs::read_to_string(root().join(file)).expect(file)
}

/// Kind (`counter`, `gauge` or `histogram`) and name of every metric in the table.
fn described_metrics() -> BTreeSet<(String, String)> {
    let row = Regex::new(r#"\(\s*"(boxoffice_[a-z_]+)""#).expect("a valid pattern");
    let mut metrics = BTreeSet::new();
    for list in read(TABLE).split("\nconst ").skip(1) {
        let kind = list.split("S:").next().unwrap_or_default().to_lowercase();
        for (_, [name]) in row.captures_iter(list).map(|found| found.extract()) {
            metrics.insert((kind.clone(), name.to_owned()));
        }
    }
    assert!(metrics.len() > 40, "only {} metrics were found", metrics.len());
    metrics
}

#[test]
fn one_table_describes_the_metrics_of_all_programs() {
    let literal = Regex::new(r#""(boxoffice_[a-z_]+)""#).expect("a valid pattern");
    let recorded = Regex::new(r#"(counter|gauge|histogram)!\(\s*"(boxoffice_[a-z_]+)""#)
        .expect("a valid pattern");
    let described = described_metrics();
    let names: BTreeSet<&str> = described.iter().map(|(_, name)| name.as_str()).collect();
    let (mut used, mut breaches) = (BTreeSet::new(), Vec::new());
    for (file, text) in texts(".rs") {
        if is_test(&file) || file == Path::new(TABLE) {
            continue;
        }
        for (_, [name]) in literal.captures_iter(&text).map(|found| found.extract()) {
            if !names.contains(name) && !COOKIES.contains(&name) {
                breaches.push(format!("add {name}, which {} records", file.display()));
            }
            used.insert(name.to_owned());
        }
        for (_, [kind, name]) in recorded.captures_iter(&text).map(|found| found.extract()) {
            if names.contains(name) && !described.contains(&(kind.to_owned(), name.to_owned())) {
                breaches.push(format!("{name} is a {kind}"));
            }
        }
    }
    let unused = names.iter().filter(|name| !used.contains(**name));
    breaches.extend(unused.map(|name| format!("remove {name}, which no program records")));
    no_breaches(&format!("correct {TABLE}:"), &breaches);
}

#[test]
fn names_of_metrics_follow_prometheus_s_conventions() {
    let metrics = described_metrics().into_iter();
    let breaches = metrics.filter(|(kind, name)| match kind.as_str() {
        "counter" => !name.ends_with("_total"),
        "histogram" => !name.ends_with("_seconds"),
        _ => name.ends_with("_total"),
    });
    let breaches: Vec<String> = breaches.map(|(kind, name)| format!("{kind} {name}")).collect();
    no_breaches("counters end with _total, and histograms with their unit:", &breaches);
}

#[test]
fn alarms_and_dashboards_use_metrics_that_exist() {
    let series: BTreeSet<String> = described_metrics()
        .into_iter()
        .map(|(kind, name)| if kind == "histogram" { format!("{name}_bucket") } else { name })
        .collect();
    let metric = Regex::new(r"\bboxoffice_[a-z_]+").expect("a valid pattern");
    let (mut found, mut breaches) = (0, Vec::new());
    for (file, text) in texts(".yaml").into_iter().chain(texts(".json")) {
        if !file.starts_with("monitoring") {
            continue;
        }
        if file.extension().is_some_and(|ending| ending == "json") {
            let dashboard: serde_json::Value = serde_json::from_str(&text).expect("valid JSON");
            assert!(dashboard["panels"].is_array(), "{}: no dashboard", file.display());
        }
        for name in metric.find_iter(&text).map(|name| name.as_str()) {
            found += 1;
            if !series.contains(name) {
                breaches.push(format!("{}: {name}", file.display()));
            }
        }
    }
    assert!(found > 40, "only {found} uses of metrics were found");
    no_breaches("no program records these metrics:", &breaches);
}

#[test]
fn the_runbook_explains_every_alarm_with_commands_that_exist() {
    let (rules, runbook) = (read("monitoring/alarms.yaml"), read("docs/operations/monitoring.md"));
    let names = |pattern: &str, text: &str| -> BTreeSet<String> {
        let pattern = Regex::new(pattern).expect("a valid pattern");
        pattern.captures_iter(text).map(|found| found[1].to_owned()).collect()
    };
    let alarms = names(r"alert: (\w+)", &rules);
    assert!(!alarms.is_empty(), "no alarms were found");
    assert_eq!(names(r"(?m)^### (\w+)$", &runbook), alarms);
    let known = BTreeSet::from_iter(ops::cli::commands());
    let commands = names("(?:cargo ops|`boxoffice) ([a-z-]+)", &runbook);
    assert!(commands.is_subset(&known), "{commands:?} are not all among {known:?}");
}

#[test]
fn every_alarm_has_a_test_in_which_it_fires() {
    let (rules, tests) = (read("monitoring/alarms.yaml"), read("monitoring/alarms.test.yaml"));
    let alarm = Regex::new(r"alert: (\w+)").expect("a valid pattern");
    let fires = Regex::new(r"alertname: (\w+)\s+eval_time: \w+\s+exp_alerts:\s+- ")
        .expect("a valid pattern");
    let tested: BTreeSet<String> = fires.captures_iter(&tests).map(|it| it[1].to_owned()).collect();
    let alarms = alarm.captures_iter(&rules).map(|found| found[1].to_owned());
    let untested: Vec<String> = alarms.filter(|alarm| !tested.contains(alarm)).collect();
    no_breaches("add a test to monitoring/alarms.test.yaml for:", &untested);
}

#[test]
fn alarms_pass_promtool_s_tests() {
    let tests = root().join("monitoring/alarms.test.yaml");
    let tested = Command::new("promtool").args(["test", "rules"]).arg(tests).output();
    let tested =
        tested.expect("promtool, of Debian's package prometheus; `cargo ops test` installs it");
    let errors = String::from_utf8_lossy(&tested.stderr);
    assert!(tested.status.success(), "{}{errors}", String::from_utf8_lossy(&tested.stdout));
}
