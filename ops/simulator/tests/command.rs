//! The command line of `simulate-quota`.

use std::process::{Command, Output};

fn simulate(arguments: &str) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_simulate-quota"));
    command.args(arguments.split(' ')).output().unwrap()
}

#[test]
fn the_same_seeds_give_the_same_json_report() {
    let arguments = "--seeds 4 --regions 2 --tickets 20 --chaos-s 5 --threads 2";
    let (first, second) = (simulate(arguments), simulate(arguments));
    let text = String::from_utf8(first.stdout.clone()).unwrap();
    assert!(first.status.success(), "{text}");
    assert_eq!(first.stdout, second.stdout);
    let report: serde_json::Value = serde_json::from_str(&text).unwrap();
    assert_eq!((&report["seeds"], &report["failed"]), (&4.into(), &serde_json::json!([])));
    assert!(report["steps"].as_u64().unwrap() > 1_000, "{report}");
    assert!(report["sales"].as_u64().unwrap() > 0, "{report}");
}

#[test]
fn wrong_usage_is_refused_with_the_wrong_option() {
    for arguments in ["--seeds 0", "--regions 201", "--swift 1"] {
        let output = simulate(arguments);
        let error = String::from_utf8_lossy(&output.stderr).into_owned();
        let result = (output.status.code(), output.stdout.len());
        assert_eq!(result, (Some(2), 0), "{arguments}: {error}");
        let option = arguments.split(' ').next().unwrap();
        assert!(error.contains(option), "{arguments}: {error}");
    }
}
