//! Command line and environment of the programs: common options, one prefix of environment
//! variables for each server, and what `ops up` refuses.

use std::process::{Command, Output};

const SERVERS: [(&str, &str); 3] = [
    ("region-node", "BOXOFFICE_NODE_"),
    ("quota-arbiter", "BOXOFFICE_ARBITER_"),
    ("edge", "BOXOFFICE_EDGE_"),
];

fn run(program: &str, arguments: &[&str], variables: &[(String, &str)]) -> Output {
    let mut command = Command::new(harness::program(program).unwrap());
    command
        .args(arguments)
        .envs(variables.iter().map(|(name, value)| (name, value)))
        .output()
        .unwrap()
}

#[test]
fn every_server_documents_the_common_options_and_its_prefix() {
    for (program, prefix) in SERVERS {
        let help = String::from_utf8(run(program, &["--help"], &[]).stdout).unwrap();
        for part in
            ["--config <FILE>", "--check", "--version", "SIGTERM", &format!("{prefix}CONFIG")]
        {
            assert!(help.contains(part), "{program} does not mention {part}:\n{help}");
        }
        assert!(!help.starts_with("Command-line options"), "{program} describes itself:\n{help}");
    }
}

#[test]
fn every_program_prints_its_number_and_commit() {
    let number = regex::escape(env!("CARGO_PKG_VERSION"));
    let is_clone = harness::cluster::home::source_root().join(".git").exists();
    let commit = if is_clone { "[0-9a-f]{7}" } else { ".+" };
    let expected = regex::Regex::new(&format!(r" {number} \({commit}\)\n$")).unwrap();
    for line in ["region-node", "quota-arbiter", "edge", "ops", "boxoffice", "boxoffice serve node"]
    {
        let words: Vec<&str> = line.split(' ').chain(["--version"]).collect();
        let printed = String::from_utf8(run(words[0], &words[1..], &[]).stdout).unwrap();
        assert!(expected.is_match(&printed), "{line}: {printed}");
    }
}

#[test]
fn a_server_reads_its_own_variables_and_no_others() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("empty.toml");
    std::fs::write(&file, "").unwrap();
    for (program, prefix) in SERVERS {
        let error = |variables: &[(String, &str)]| {
            let ended = run(program, &["--check"], variables);
            assert_eq!(ended.status.code(), Some(1), "{program}");
            String::from_utf8(ended.stderr).unwrap()
        };
        let missing =
            format!("configuration key `--config` ({prefix}CONFIG): name the configuration file");
        assert!(error(&[]).contains(&missing), "{program}");
        let config = (format!("{prefix}CONFIG"), file.to_str().unwrap());
        let own = error(&[config.clone(), (format!("{prefix}NOTHING"), "1")]);
        assert!(
            own.contains(&format!("configuration key `nothing` ({prefix}NOTHING): is unknown")),
            "{own}"
        );
        let others = SERVERS.iter().filter(|(other, _)| *other != program);
        let mut variables: Vec<_> =
            others.map(|(_, prefix)| (format!("{prefix}NOTHING"), "1")).collect();
        variables.extend([("BOXOFFICE_HOME".to_owned(), "/tmp"), config]);
        let others = error(&variables);
        assert!(others.contains("is missing") && others.contains("empty.toml"), "{others}");
    }
}

#[test]
fn upgrade_creates_nothing_without_old_data_and_lists_all_obstacles() {
    let folder = tempfile::tempdir().unwrap();
    let at = |name: &str| folder.path().join(name).to_str().unwrap().to_owned();
    let (home, east, west) = (at("state"), at("east.toml"), at("west.toml"));
    let check = |flags: &[&str], code: i32, outcome: &str, obstacles: usize| {
        let words = [&["--home", home.as_str(), "--json", "upgrade"][..], flags].concat();
        let ended = run("ops", &words, &[]);
        let report: serde_json::Value = serde_json::from_slice(&ended.stdout).unwrap();
        assert_eq!((ended.status.code(), report["outcome"].as_str()), (Some(code), Some(outcome)));
        assert_eq!(report["obstacles"].as_array().unwrap().len(), obstacles);
    };
    check(&["--yes"], 0, "not_needed", 0);
    check(&["--finish"], 0, "not_needed", 0);
    check(&["--dry-run", "--node-config", &east, "--node-config", &west], 1, "blocked", 2);
    assert_eq!(std::fs::read_dir(folder.path()).unwrap().count(), 0);
}

#[test]
fn up_refuses_a_cluster_of_an_older_schema_and_changes_nothing() {
    let home = tempfile::tempdir().unwrap();
    let data = home.path().join("east/postgres/data");
    std::fs::create_dir_all(&data).unwrap();
    let path = home.path().to_str().unwrap();
    let ended = run("ops", &["--home", path, "up"], &[]);
    let error = String::from_utf8(ended.stderr).unwrap();
    assert_eq!(ended.status.code(), Some(2), "{error}");
    assert!(error.contains("cargo ops upgrade") && !error.contains("wipe"), "{error}");
    let entries = |folder: &std::path::Path| std::fs::read_dir(folder).unwrap().count();
    assert_eq!((entries(home.path()), entries(&data)), (1, 0), "something was written");
}
