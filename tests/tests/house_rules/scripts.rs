//! Lints new scripts, and checks the types of those that are not tests.

use super::{files, is_test, no_breaches, root};
use harness::local::python_program::{MYPY, RUFF};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Scripts that are older than these checks. Nothing is added here.
const UNCHECKED: [&str; 20] = [
    ".ci/run",
    "docker/debian-image.sh",
    "docker/start-postgres.sh",
    "docker/start-redis.sh",
    "edge/tests/zonemaster/run.sh",
    "ops/archive-wal.sh",
    "ops/local/src/servers/keeper.sh",
    "ops/local/src/servers/launch.sh",
    "ops/cluster/src/install.sh",
    "ops/sandbox/tests/stripe_library.py",
    "packages/boxoffice-copy-certificates",
    "packages/ops.prerm",
    "packages/postinst",
    "packages/prerm",
    "quota-arbiter/console/web/console.js",
    "region-node/web/door-worker.js",
    "region-node/web/door.js",
    "region-node/web/live.js",
    "tests/tests/install-packages.sh",
    "tests/tests/region/otlp_schema.py",
];

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum ScriptTool {
    Shellcheck,
    Ruff,
    Mypy,
    Eslint,
    Tsc,
}

use ScriptTool::{Eslint, Mypy, Ruff, Shellcheck, Tsc};

impl ScriptTool {
    fn command(self, is_for_workers: bool) -> Command {
        let (program, options) = match self {
            Shellcheck => ("shellcheck".into(), ""),
            Ruff => (RUFF.path().expect("ruff is installed"), "check --no-cache"),
            // Its cache misses a change that keeps a file's size and the second of its last change.
            Mypy => (MYPY.path().expect("mypy is installed"), "--strict --cache-dir=/dev/null"),
            Eslint => (
                "/usr/bin/eslint".into(),
                "-f unix --no-ignore --no-eslintrc -c .config/eslint.json",
            ),
            Tsc => (
                "/usr/bin/tsc".into(),
                "--noEmit --allowJs --checkJs --strict --skipLibCheck --target es2020 -m es2020 \
                 --moduleDetection force",
            ),
        };
        let mut command = Command::new(program);
        // Only Debian's own Node.js finds Debian's modules by itself.
        command.env("NODE_PATH", "/usr/share/nodejs");
        command.args(options.split_whitespace()).current_dir(root());
        if self == Tsc && is_for_workers {
            command.args(["--lib", "es2020,webworker"]);
        }
        command
    }
}

/// The tools for a file, chosen by its ending or its first line.
fn tools_for(file: &Path, text: &str) -> Vec<ScriptTool> {
    let interpreter = text.lines().next().and_then(|line| line.strip_prefix("#!"));
    let ending = file.extension().and_then(|ending| ending.to_str());
    let mut words = ending.into_iter().chain(interpreter.unwrap_or_default().split(['/', ' ']));
    let tools = words.find_map(|word| match word {
        "sh" | "bash" | "dash" => Some((Shellcheck, None)),
        "py" | "python" | "python3" => Some((Ruff, Some(Mypy))),
        "js" | "mjs" | "cjs" | "node" => Some((Eslint, Some(Tsc))),
        _ => None,
    });
    let Some((linter, type_checker)) = tools else { return Vec::new() };
    [linter].into_iter().chain(type_checker.filter(|_| !is_test(file))).collect()
}

/// The output of the tools that refuse files below `folder`. A tool gets all its files at once,
/// because its start takes much longer than a check.
fn findings(folder: &Path, files: &[PathBuf]) -> Vec<String> {
    let mut runs = BTreeMap::<(ScriptTool, bool), Vec<PathBuf>>::new();
    for file in files {
        let text = std::fs::read(folder.join(file)).expect("a readable file");
        let is_worker = file.to_string_lossy().ends_with("-worker.js");
        for tool in tools_for(file, &String::from_utf8_lossy(&text)) {
            runs.entry((tool, is_worker)).or_default().push(folder.join(file));
        }
    }

    let mut findings = Vec::new();
    for ((tool, is_for_workers), scripts) in runs {
        let output = tool.command(is_for_workers).args(scripts).output();
        let output = output.unwrap_or_else(|error| panic!("{tool:?} cannot be started: {error}"));
        if !output.status.success() {
            let printed = [output.stdout, output.stderr].concat();
            findings.push(format!("{tool:?}:\n{}", String::from_utf8_lossy(&printed)));
        }
    }
    findings
}

#[test]
fn new_scripts_pass_their_linters_and_type_checkers() {
    let mut new = files();
    new.retain(|file| !UNCHECKED.iter().any(|old| file == Path::new(old)));
    no_breaches("mend these scripts:", &findings(&root(), &new));
}

#[test]
fn scripts_are_found_by_ending_or_first_line_and_tests_need_no_types() {
    for (file, text, tools) in [
        ("packages/ops.postrm", "#!/bin/sh -e\n", &[Shellcheck][..]),
        ("ops/report", "#!/usr/bin/env python3\n", &[Ruff, Mypy]),
        ("edge/tests/check.py", "", &[Ruff]),
        ("region-node/web/map.js", "", &[Eslint, Tsc]),
        ("tests/tests/pages/map.js", "", &[Eslint]),
        ("edge/src/lib.rs", "#![deny(missing_docs)]\n", &[]),
    ] {
        assert_eq!(tools_for(Path::new(file), text), tools, "{file}");
    }
}

#[test]
fn each_tool_accepts_a_sound_script_and_refuses_a_faulty_one() {
    let folder = tempfile::tempdir().unwrap();
    let check = |name: &str, text: &str| {
        std::fs::write(folder.path().join(name), text).unwrap();
        findings(folder.path(), &[name.into()]).concat()
    };
    for (name, sound, faulty, rules) in [
        ("a.sh", "#!/bin/sh\nls \"$1\"\n", "#!/bin/sh\nls $1\n", &["SC2086"][..]),
        (
            "a.py",
            "def twice(n: int) -> int:\n    return 2 * n\n",
            "import os\n\n\ndef twice(n):\n    return 2 * n\n",
            &["imported but unused", "no-untyped-def"],
        ),
        (
            "a.js",
            "/** @param {string} id */\n\
             export const text = (id) => document.getElementById(id)?.textContent ?? '';\n",
            "const twice = (n) => 2 * n;\n",
            &["no-unused-vars", "TS7006"],
        ),
    ] {
        assert_eq!(check(name, sound), "");
        let found = check(name, faulty);
        assert!(rules.iter().all(|rule| found.contains(rule)), "{found}");
    }
}
