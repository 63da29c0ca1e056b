//! Rules for source files, and texts that no tracked file may contain.

use super::documents::normalized;
use super::structure::runs_upwards;
use super::{files, is_test, no_breaches, root, texts};
use regex::Regex;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

/// Longest source file, in lines.
const LINES_MAX: usize = 600;

/// Source files of the product, without tests, and their texts.
fn product_sources() -> Vec<(PathBuf, String)> {
    let all = texts(".rs");
    let only_tests: Vec<PathBuf> =
        all.iter().flat_map(|(file, text)| test_modules(file, text)).collect();
    let among = |file: &Path| {
        only_tests.iter().any(|test| file.starts_with(test) || file == test.with_extension("rs"))
    };
    all.into_iter().filter(|(file, _)| !is_test(file) && !among(file)).collect()
}

/// Paths, without `.rs`, of the modules that a file declares for tests only.
fn test_modules(file: &Path, text: &str) -> Vec<PathBuf> {
    static DECLARED: LazyLock<Regex> = LazyLock::new(|| {
        Regex::new(r"#\[cfg\(test\)\]\s*(?:pub(?:\(\w+\))? )?mod (\w+);").expect("a valid pattern")
    });
    let folder = match file.file_name().and_then(|name| name.to_str()) {
        Some("lib.rs" | "main.rs" | "mod.rs") => {
            file.parent().unwrap_or(Path::new("")).to_path_buf()
        }
        _ => file.with_extension(""),
    };
    DECLARED.captures_iter(text).map(|found| folder.join(&found[1])).collect()
}

/// A source file without its unit tests: up to the first `#[cfg(test)]` that opens a module.
fn without_tests(text: &str) -> &str {
    text.find("#[cfg(test)]\nmod ").map_or(text, |at| &text[..at])
}

#[test]
fn files_are_short_enough_to_be_read() {
    let long = product_sources().into_iter();
    let long = long
        .map(|(file, text)| (file, text.lines().count()))
        .filter(|(_, lines)| *lines > LINES_MAX);
    let breaches: Vec<String> =
        long.map(|(file, lines)| format!("{}: {lines} lines", file.display())).collect();
    no_breaches("split these files by subject:", &breaches);
}

#[test]
fn every_file_begins_with_a_description() {
    let without = texts(".rs").into_iter().filter(|(_, text)| {
        let first = text.lines().find(|line| !line.is_empty() && !line.starts_with("#!["));
        !first.is_some_and(|line| line.starts_with("//! ") && line.len() > 12)
    });
    let breaches: Vec<String> = without.map(|(file, _)| file.display().to_string()).collect();
    no_breaches("begin these files with a `//!` line that says what they are for:", &breaches);
}

#[test]
fn every_crate_uses_the_workspace_s_lints() {
    let mut breaches = Vec::new();
    for (file, text) in texts("Cargo.toml") {
        let inherits = text.contains("[lints]\nworkspace = true");
        if !inherits && !text.contains("[workspace]") {
            breaches.push(format!("{}: add [lints] workspace = true", file.display()));
        }
    }
    for (file, text) in product_sources() {
        for lint in
            ["clippy::unwrap_used", "unsafe_code", "clippy::todo", "missing_docs", "warnings"]
        {
            let switches = without_tests(&text)
                .lines()
                .filter(|line| line.contains("allow(") || line.contains("expect("));
            if switches
                .into_iter()
                .any(|line| line.contains(lint) && line.trim_start().starts_with('#'))
            {
                breaches.push(format!("{}: switches off {lint}", file.display()));
            }
        }
    }
    no_breaches("lints must not be disabled outside tests:", &breaches);
}

/// The file that has to declare the module of a test file, or `None` if cargo finds it by itself.
fn declaring_file(file: &Path) -> Option<PathBuf> {
    let folder = file.parent()?;
    let in_module = file.file_name().is_some_and(|name| name == "mod.rs");
    let above = if in_module { folder.parent()? } else { folder };
    let candidates = [above.join("main.rs"), above.join("mod.rs"), above.with_extension("rs")];
    candidates.into_iter().find(|candidate| root().join(candidate).exists() && candidate != file)
}

#[test]
fn every_test_is_part_of_a_test_program() {
    let mut breaches = Vec::new();
    for (file, text) in texts(".rs") {
        let parts: Vec<&str> = file.iter().filter_map(|part| part.to_str()).collect();
        let is_program = parts.ends_with(&["src", "main.rs"]) || parts.contains(&"bin");
        if is_program && text.contains("#[test]") {
            breaches.push(format!("{}: move the tests to the library", file.display()));
        }
        if parts.contains(&"src") || !parts.contains(&"tests") || parts.ends_with(&["main.rs"]) {
            continue;
        }
        let Some(above) = declaring_file(&file) else { continue };
        let path = if parts.ends_with(&["mod.rs"]) { file.parent() } else { Some(&*file) };
        let module = path.and_then(Path::file_stem).unwrap_or_default().display().to_string();
        let declared = std::fs::read_to_string(root().join(&above)).expect("a text file");
        if !declared.contains(&format!("mod {module};")) {
            breaches.push(format!(
                "{}: add `mod {module};` to {}",
                file.display(),
                above.display()
            ));
        }
    }
    no_breaches("these tests would never run:", &breaches);
}

#[test]
fn product_code_contains_no_unwrap_and_no_todo() {
    let mut breaches = Vec::new();
    for (file, text) in product_sources() {
        for (number, line) in without_tests(&text).lines().enumerate() {
            let code = line.split("//").next().unwrap_or_default();
            for word in [".unwrap()", "todo!(", "unimplemented!(", "dbg!("] {
                if code.contains(word) {
                    breaches.push(format!("{}:{}: {word}", file.display(), number + 1));
                }
            }
        }
    }
    no_breaches("return an error, or state with expect(…) why it cannot happen:", &breaches);
}

#[test]
fn the_product_includes_no_file_of_a_higher_top_folder() {
    let include = r#"(?:include_(?:str|bytes)!\(\s*|#\[path = )"([^"]+)""#;
    let include = Regex::new(include).expect("a valid pattern");
    let mut breaches = Vec::new();
    for (file, text) in product_sources() {
        for found in include.captures_iter(without_tests(&text)) {
            let included = normalized(&file.with_file_name(&found[1]));
            if runs_upwards(&file, &included) {
                breaches.push(format!("{}: {}", file.display(), included.display()));
            }
        }
    }
    no_breaches("move these files to api/ or common/:", &breaches);
}

#[test]
fn findings_advise_only_commands_that_a_test_runs() {
    let places = [
        "ops/doctor/src",
        "ops/operator/src/alarms.rs",
        "ops/operator/src/status.rs",
        "api/arbiter/src/findings.rs",
        "api/arbiter/src/server_findings.rs",
        "quota-arbiter/common/src/node_reports.rs",
        "quota-arbiter/console/src/contents",
    ];
    assert!(places.iter().all(|place| root().join(place).exists()), "correct {places:?}");
    let command = r#"cargo ops|["`](ops|boxoffice|quota-arbiter|region-node) |program_name::name"#;
    let command = Regex::new(command).expect("a valid pattern");
    let mut sources = product_sources();
    sources.retain(|(file, _)| places.iter().any(|place| file.starts_with(place)));

    let mut breaches = Vec::new();
    for (file, text) in sources {
        for (number, line) in without_tests(&text).lines().enumerate() {
            if !line.trim_start().starts_with("//") && command.is_match(line) {
                breaches.push(format!("{}:{}", file.display(), number + 1));
            }
        }
    }
    no_breaches("take the command from api/arbiter/src/advice.rs:", &breaches);
}

#[test]
fn pure_crates_take_time_and_randomness_as_arguments() {
    let mut breaches = Vec::new();
    for (file, text) in product_sources() {
        let pure =
            ["api/basics/src", "region-node/sale/src", "api/region/src", "api/quota-protocol/src"];
        if !pure.iter().any(|folder| file.starts_with(folder)) {
            continue;
        }
        for (number, line) in without_tests(&text).lines().enumerate() {
            let code = line.split("//").next().unwrap_or_default();
            let impure = [
                "SystemTime::now",
                "Instant::now",
                "now_utc(",
                "rand::",
                "new_v4(",
                "now_v7(",
                "std::fs",
                "std::net",
                "std::env",
                "std::thread",
                "tokio",
            ];
            for word in impure.iter().filter(|word| code.contains(**word)) {
                breaches.push(format!("{}:{}: {word}", file.display(), number + 1));
            }
        }
    }
    no_breaches("these crates must stay pure; pass the value as an argument:", &breaches);
}

#[test]
fn no_file_contains_local_paths_or_secrets() {
    // Concatenated, so that this file does not break its own rule.
    let paths = [["/wo", "rk/"], ["/fa", "rm"], ["/ho", "me/"], ["/ro", "ot/"], ["/mn", "t/"]]
        .map(|parts| parts.concat());
    let keys = [["BEGIN RSA PRIV", "ATE KEY"], ["BEGIN OPENSSH PRIV", "ATE KEY"], ["AKIA", "IOSF"]]
        .map(|parts| parts.concat());
    let mut breaches = Vec::new();
    for file in files() {
        // Skips binary files.
        let Ok(text) = std::fs::read_to_string(root().join(&file)) else { continue };
        for (number, line) in text.lines().enumerate() {
            // Only absolute paths: `net/work/` is none.
            let path = paths.iter().find(|path| {
                line.match_indices(path.as_str()).any(|(at, _)| {
                    !line[..at].ends_with(|c: char| c.is_alphanumeric() || "._-}>*)~".contains(c))
                })
            });
            if let Some(found) = path.or(keys.iter().find(|key| line.contains(key.as_str()))) {
                breaches.push(format!("{}:{}: {found}", file.display(), number + 1));
            }
        }
    }
    no_breaches("a tracked file names a path of one machine, or a secret:", &breaches);
}
