//! A server refuses a variable that names one of its keys after too short a prefix.

use std::process::Command;

/// The error of a server with an empty configuration, and these variables.
fn error_of(program: &str, variables: &[&str]) -> String {
    let empty = tempfile::NamedTempFile::new().unwrap();
    let mut command = Command::new(harness::program(program).unwrap());
    command.arg("--config").arg(empty.path()).envs(variables.iter().map(|name| (name, "1")));
    let ended = command.output().unwrap();
    assert!(!ended.status.success());
    String::from_utf8(ended.stderr).unwrap()
}

#[test]
fn a_variable_with_a_short_prefix_stops_the_server() {
    for (program, variable, prefix) in [
        ("region-node", "BOXOFFICE_POSTGRES__HOST", "BOXOFFICE_NODE_"),
        ("region-node", "BOXOFFICE_ARBITER__URLS", "BOXOFFICE_NODE_"),
        ("region-node", "BOXOFFICE_WORKER_THREADS", "BOXOFFICE_NODE_"),
        ("quota-arbiter", "BOXOFFICE_LOG", "BOXOFFICE_ARBITER_"),
        ("edge", "EDGE_STATE_FOLDER", "BOXOFFICE_EDGE_"),
    ] {
        let error = error_of(program, &[variable]);
        let advice = format!("({variable}): begin the variable with {prefix}");
        assert!(error.contains(&advice), "{error}");
    }
}

#[test]
fn variables_of_other_programs_and_of_kubernetes_do_not() {
    let others = [
        "BOXOFFICE_HOME",
        "BOXOFFICE_ARBITER_DATA_DIR",
        "BOXOFFICE_EDGE_LOG__FILTER",
        "BOXOFFICE_PEER_SERVICE_HOST",
        "BOXOFFICE_PEER_PORT",
    ];
    let error = error_of("region-node", &others);
    assert!(error.contains("is missing"), "{error}");
}
