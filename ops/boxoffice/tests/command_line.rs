//! The command line of `boxoffice`, with an empty environment and no server.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

use std::process::Command;

fn boxoffice(line: &str) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_boxoffice"));
    command.args(line.split_whitespace()).env_clear();
    command
}

/// Checks the exit code, and returns all output.
fn run(command: &mut Command, code: i32) -> String {
    let output = command.output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert_eq!(output.status.code(), Some(code), "{command:?}: {text}");
    text
}

/// The subcommands in a help text, except `help`.
fn listed_commands(help: &str) -> Vec<&str> {
    let is_list =
        |heading: &str| ["Commands", "Install", "Sell", "Recover", "Try"].contains(&heading);
    let sections = help.split("\n\n").filter_map(|section| section.split_once(":\n"));
    let lines = sections.filter(|(heading, _)| is_list(heading)).flat_map(|(_, list)| list.lines());
    let names = lines.filter_map(|line| line.strip_prefix("  ")?.split(' ').next());
    names.filter(|name| !["", "help"].contains(name)).collect()
}

/// Runs a script of bash, in which `$0` is the program.
fn run_in_bash(script: &str) -> String {
    let mut bash = Command::new("bash");
    run(bash.args(["-c", script, env!("CARGO_BIN_EXE_boxoffice")]).env_clear(), 0)
}

#[test]
fn every_command_is_in_one_group_of_the_help() {
    let completed = run_in_bash(
        r#"eval "$("$0" completions bash)"
        COMP_WORDS=(boxoffice "") COMP_CWORD=1
        _boxoffice boxoffice "" boxoffice
        echo "${COMPREPLY[@]}""#,
    );
    let mut all = Vec::from_iter(completed.split_whitespace());
    all.retain(|word| !word.starts_with('-') && *word != "help");
    all.sort_unstable();

    let help = run(&mut boxoffice("--help"), 0);
    let mut listed = listed_commands(&help);
    listed.sort_unstable();
    assert_eq!(listed, all);
}

#[test]
fn the_examples_have_only_flags_and_values_that_exist() {
    for command in ["", "concert create", "ticket issue"] {
        let help = run(boxoffice(command).arg("--help"), 0);
        for example in help.rsplit_once("Examples:\n").unwrap().1.lines() {
            let words = example.strip_prefix("  boxoffice ").unwrap().split(['#', '>']).next();
            run_in_bash(&format!(r#""$0" {} --help"#, words.unwrap().trim_start_matches("help")));
        }
    }
}

#[test]
fn the_help_of_every_command_names_the_program_and_never_cargo() {
    let (mut open, mut seen) = (vec![String::new()], Vec::new());
    while let Some(line) = open.pop() {
        let help = run(boxoffice(&line).arg("--help"), 0);
        assert!(help.contains("Usage: boxoffice "), "{help}");
        assert!(!help.contains("cargo") && !help.contains("`ops "), "{help}");

        open.extend(listed_commands(&help).iter().map(|it| format!("{line} {it}")));
        seen.push(line);
    }
    for line in [" concert change", " serve arbiter restore"] {
        assert!(seen.iter().any(|it| it == line), "{seen:?}");
    }
}

#[test]
fn errors_name_the_program_and_leave_the_user_s_text_alone() {
    let error = run(boxoffice("status --home").arg("/nonexistent/cargo ops live"), 3);
    assert!(error.contains("`boxoffice up`") && error.contains("/cargo ops live/"), "{error}");
    assert_eq!(error.matches("cargo").count(), error.matches("cargo ops live").count(), "{error}");
}

#[test]
fn the_home_is_in_the_user_s_data_folder_unless_another_is_named() {
    let usual = "/nonexistent/.local/share/boxoffice";
    for (line, variable, value, home) in [
        ("status", "LANG", "C", usual),
        ("status", "XDG_DATA_HOME", "", usual),
        ("status", "XDG_DATA_HOME", "relative", usual),
        ("status", "XDG_DATA_HOME", "/nonexistent/data", "/nonexistent/data/boxoffice"),
        ("status", "BOXOFFICE_HOME", "/nonexistent/a", "/nonexistent/a"),
        ("status --home /nonexistent/b", "BOXOFFICE_HOME", "/nonexistent/a", "/nonexistent/b"),
    ] {
        let error = run(boxoffice(line).env("HOME", "/nonexistent").env(variable, value), 3);
        assert!(error.contains(&format!("{home}/cluster.json")), "{error}");
    }
}

#[test]
fn shells_get_completions() {
    for shell in ["zsh", "fish"] {
        let script = run(boxoffice("completions").arg(shell), 0);
        assert!(script.contains("write-off") && !script.contains("cargo"), "{shell}");
    }
    assert!(run(&mut boxoffice("completions cmd"), 2).contains("bash"));

    let complete = r#"eval "$("$0" completions bash)"
        COMP_WORDS=(boxoffice serve ar) COMP_CWORD=2
        _boxoffice boxoffice ar serve
        echo "${COMPREPLY[@]}""#;
    assert_eq!(run_in_bash(complete), "arbiter\n");
}

#[test]
fn each_server_checks_its_own_configuration() {
    let empty = tempfile::NamedTempFile::new().unwrap();
    for server in ["node", "arbiter", "edge"] {
        let variable = format!("BOXOFFICE_{}_NOTHING", server.to_uppercase());
        let mut check = boxoffice(&format!("serve {server} --check --config"));
        let error = run(check.arg(empty.path()).env(&variable, "1"), 1);
        assert!(error.contains(&format!("({variable}): is unknown")), "{error}");

        let error = run(&mut boxoffice(&format!("serve {server} --nothing")), 2);
        assert!(error.contains(&format!("Usage: boxoffice serve {server}")), "{error}");
    }
}

#[test]
fn init_names_the_line_of_a_key_that_a_server_refuses_and_writes_nothing() {
    let folder = tempfile::tempdir().unwrap();
    let example = run(&mut boxoffice("init --example"), 0);
    // The mistake is in the second line of each.
    for (added, key) in [
        ("node.intake.shards = 4\nnode.intake.shrads = 4", "intake.shrads"),
        ("[region.node.postgres]\npool_size = 1", "postgres.pool_size"),
        ("[mail]\nfrom = 'nobody'\nsmtp_url = 'smtp://localhost'", "mail.from"),
        ("\n[mail]\nfrom = 'a@example.org'\nsmtp_url = 'smtps://a@b'", "mail.password_file"),
        ("haproxy.queue_ms = 9\nhaproxy.proxy_protocol = true", "haproxy"),
        ("[seller]\ncolour = '#ff0'", "seller.colour"),
        ("[arbiters]\ntick_ms = 'fast'", "tick_ms"),
    ] {
        std::fs::write(folder.path().join("shop.toml"), format!("{example}{added}")).unwrap();
        let error = run(boxoffice("init shop.toml --home state").current_dir(folder.path()), 2);
        let place = format!("shop.toml:{}: ", example.lines().count() + 2);
        assert!(error.contains(&place) && error.contains(&format!("`{key}`")), "{error}");
        assert!(!folder.path().join("state").exists());
    }
}

#[test]
fn a_node_that_ends_tls_passes_its_check_before_the_first_certificate() {
    let folder = tempfile::tempdir().unwrap();
    let example = run(&mut boxoffice("init --example"), 0);
    std::fs::write(folder.path().join("shop.toml"), example + "tls = 'node'").unwrap();
    run(boxoffice("init shop.toml --home state").current_dir(folder.path()), 0);

    let bundle = folder.path().join("state/sites/east-1");
    assert!(!bundle.join("proxy").exists());
    run(boxoffice("serve node --config node/config.toml --check").current_dir(bundle), 0);
}

#[test]
fn up_and_down_leave_the_folder_of_an_installation_alone() {
    let home = tempfile::tempdir().unwrap();
    for folder in ["sites", "secrets"] {
        std::fs::create_dir(home.path().join(folder)).unwrap();
    }
    std::fs::write(home.path().join("cluster.json"), "{}").unwrap();
    for line in ["down", "down --wipe", "up"] {
        let error = run(boxoffice(line).arg("--home").arg(home.path()), 2);
        assert!(error.contains("keys of an installation"), "{error}");
        assert_eq!(std::fs::read_dir(home.path()).unwrap().count(), 3, "{line}");
    }
}

#[test]
fn an_installation_is_recognised_without_its_bundles() {
    for name in ["installation.json", "cluster.json"] {
        let home = tempfile::tempdir().unwrap();
        std::fs::create_dir(home.path().join("secrets")).unwrap();
        std::fs::write(home.path().join(name), r#"{"regions": []}"#).unwrap();
        run(boxoffice("down --wipe --home").arg(home.path()), 2);
        assert_eq!(std::fs::read_dir(home.path()).unwrap().count(), 2, "{name}");
    }
}
