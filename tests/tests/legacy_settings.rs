//! The servers with configurations, variables and command lines of release afaddab.

use std::process::Command;

use common::files::create_durably;

const NODE: &str = include_str!("../../common/src/legacy/samples/node.toml");
const ARBITER: &str = include_str!("../../common/src/legacy/samples/arbiter.toml");
const EDGE: &str = include_str!("../../common/src/legacy/samples/edge.toml");

struct EndedProgram {
    succeeded: bool,
    output: String,
    log: String,
}

impl EndedProgram {
    /// There is one warning for each pair of an old and a new name, and no other.
    fn assert_warnings(&self, names: &[(&str, &str)]) {
        let log = &self.log;
        let is_warning =
            |line: &&str| line.starts_with("warning:") || line.contains("legacy.input");
        let warnings: Vec<&str> = log.lines().filter(is_warning).collect();
        assert_eq!(warnings.len(), names.len(), "{log}");
        for (old, new) in names {
            let (old, new) = (format!("`{old}`"), format!("`{new}`"));
            assert!(warnings.iter().any(|it| it.contains(&old) && it.contains(&new)), "{log}");
        }
    }
}

/// Runs a command line, with variables at its beginning, in a folder with `config` as `old.toml`.
/// Only the secrets of an edge exist.
fn run(config: &str, line: &str) -> EndedProgram {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path();
    std::fs::write(path.join("old.toml"), config.replace("country.mmdb", "built-in")).unwrap();
    std::fs::create_dir(path.join("secrets")).unwrap();
    for secret in ["secrets/edge-token", "secrets/edge-cookies"] {
        create_durably(&path.join(secret), "c".repeat(32).as_bytes()).unwrap();
    }

    let variables = line.split(' ').filter_map(|word| word.split_once('='));
    let mut words = line.split(' ').filter(|word| !word.contains('='));
    let mut command = Command::new(harness::program(words.next().unwrap()).unwrap());
    let ended = command.args(words).envs(variables).current_dir(path).output().unwrap();
    EndedProgram {
        succeeded: ended.status.success(),
        output: String::from_utf8(ended.stdout).unwrap(),
        log: String::from_utf8(ended.stderr).unwrap(),
    }
}

#[test]
fn a_node_of_afaddab_names_the_upgrade_whichever_check_fails() {
    let (alone, _) = NODE.split_once("[arbiter]").unwrap();
    for (config, line, cause) in [
        (NODE, "region-node", "`peers`"),
        (alone, "region-node --check", "`postgres.password_file`"),
        (alone, "BOXOFFICE_NODE_ADMIN__LISTEN=0.0.0.0:9080 region-node --check", "`admin.tls`"),
    ] {
        let ended = run(config, &format!("BOXOFFICE_CONFIG=old.toml {line}"));
        let log = &ended.log;
        assert!(!ended.succeeded && log.contains("ops upgrade") && log.contains(cause), "{log}");
        ended.assert_warnings(&[
            ("BOXOFFICE_CONFIG", "BOXOFFICE_NODE_CONFIG"),
            ("keys.ticket_key_file", "keys.ring_file"),
        ]);
    }

    let later = run(&NODE.replace("ticket_key_file", "#"), "region-node --config old.toml");
    assert!(later.log.contains("`peers`") && !later.log.contains("upgrade"), "{}", later.log);
}

#[test]
fn an_arbiter_warns_once_for_each_old_name_whatever_the_log_filter() {
    let ended = run(ARBITER, "BOXOFFICE_LOG=off quota-arbiter --config old.toml --check");
    // The files are read only after all keys were accepted.
    assert!(ended.log.contains("`operators.token_file`"), "{}", ended.log);
    assert!(!ended.log.contains("warning: "), "plain lines in a JSON log: {}", ended.log);
    ended.assert_warnings(&[
        ("BOXOFFICE_LOG", "BOXOFFICE_ARBITER_LOG__FILTER"),
        ("machines", "peer_listen"),
        ("people", "operator_listen"),
        ("cluster.members.address", "cluster.members.peer_url"),
        ("cluster.members.people", "cluster.members.operator_url"),
    ]);
}

#[test]
fn the_old_commands_of_the_edge_work() {
    let config = ("EDGE_CONFIG", "BOXOFFICE_EDGE_CONFIG");
    let ended = run(EDGE, "EDGE_CONFIG=none.toml BOXOFFICE_EDGE_CONFIG=old.toml edge check");
    assert!(ended.output.starts_with("zone tickets.example., 3 regions, geo: "), "{}", ended.log);
    ended.assert_warnings(&[config, ("edge check", "edge --check")]);

    // Reads the configuration twice, as a start and a reload do.
    let ended = run(EDGE, "EDGE_CONFIG=old.toml EDGE_UDP_THREADS=1 edge --check serve");
    assert!(ended.succeeded, "{}", ended.log);
    assert!(ended.log.lines().all(|line| line.starts_with('{')), "{}", ended.log);
    let threads = ("EDGE_UDP_THREADS", "BOXOFFICE_EDGE_UDP_THREADS");
    ended.assert_warnings(&[config, threads, ("edge serve", "edge")]);
}

#[test]
fn an_error_names_the_old_variable_that_has_the_bad_value() {
    let ended = run(EDGE, "EDGE_UDP_THREADS=many edge check --config old.toml");
    assert!(ended.log.contains("`udp_threads` (EDGE_UDP_THREADS): invalid type"), "{}", ended.log);
}
