//! Documents: required files exist, links resolve, and README and CI name commands that exist.

use super::{no_breaches, root, texts};
use regex::Regex;
use std::path::{Component, Path, PathBuf};

#[test]
fn the_required_documents_exist() {
    let documents = [
        "README.md",
        "ARCHITECTURE.md",
        "LICENSE",
        "CONTRIBUTING.md",
        "SECURITY.md",
        "CHANGELOG.md",
        "deny.toml",
    ];
    let missing = documents.into_iter().filter(|document| !root().join(document).is_file());
    no_breaches("missing at the root:", &missing.map(str::to_owned).collect::<Vec<_>>());
}

/// GitHub's anchor of a heading: lower case, dashes instead of spaces, without most punctuation.
fn anchor(heading: &str) -> String {
    let kept = heading.chars().filter(|c| c.is_alphanumeric() || " -_".contains(*c));
    kept.collect::<String>().trim().to_lowercase().replace(' ', "-")
}

fn anchors(text: &str) -> Vec<String> {
    let headings = text.lines().filter(|line| line.starts_with('#'));
    headings.map(|line| anchor(line.trim_start_matches('#').trim())).collect()
}

/// Resolves `..` and `.`: `a/b/../c` becomes `a/c`.
fn normalized(path: &Path) -> PathBuf {
    path.components().fold(PathBuf::new(), |mut path, part| {
        match part {
            Component::ParentDir => drop(path.pop()),
            Component::CurDir => {}
            part => path.push(part),
        }
        path
    })
}

#[test]
fn links_in_markdown_resolve() {
    let link = Regex::new(r"\]\(([^)\s]+)\)").expect("a valid pattern");
    let mut breaches = Vec::new();
    for (file, text) in texts(".md") {
        for (_, [target]) in link.captures_iter(&text).map(|capture| capture.extract()) {
            if target.starts_with("http://")
                || target.starts_with("https://")
                || target.starts_with("mailto:")
            {
                continue;
            }
            let (path, heading) = target.split_once('#').unwrap_or((target, ""));
            let folder = file.parent().unwrap_or(Path::new(""));
            let wanted =
                if path.is_empty() { file.clone() } else { normalized(&folder.join(path)) };
            let there = root().join(&wanted);
            let text = std::fs::read_to_string(&there).unwrap_or_default();
            if !there.exists()
                || (!heading.is_empty() && !anchors(&text).iter().any(|known| known == heading))
            {
                breaches.push(format!("{}: {target}", file.display()));
            }
        }
    }
    no_breaches("these links have no target:", &breaches);
}

#[test]
fn ci_runs_the_readme_s_test_command_and_nothing_else() {
    let script = std::fs::read_to_string(root().join(".ci/run")).expect(".ci/run");
    let commands: Vec<&str> = script
        .lines()
        .map(str::trim)
        .filter(|line| {
            !line.is_empty()
                && !line.starts_with('#')
                && !line.starts_with("set ")
                && !line.starts_with("cd ")
        })
        .collect();
    assert_eq!(commands, ["cargo ops test"], ".ci/run must run exactly this command");
    let readme = std::fs::read_to_string(root().join("README.md")).expect("README.md");
    assert!(
        readme.lines().any(|line| line.trim().starts_with("cargo ops test")),
        "README does not say how to test"
    );
    use std::os::unix::fs::PermissionsExt as _;
    let mode = std::fs::metadata(root().join(".ci/run")).expect(".ci/run").permissions().mode();
    assert_ne!(mode & 0o111, 0, ".ci/run cannot be executed");
}

#[test]
fn every_command_in_the_readme_exists() {
    let readme = std::fs::read_to_string(root().join("README.md")).expect("README.md");
    let named = Regex::new(r"cargo ops ([a-z]+)").expect("a valid pattern");
    let known = ops::cli::commands();
    let mut breaches = Vec::new();
    for (_, [command]) in named.captures_iter(&readme).map(|capture| capture.extract()) {
        if !known.iter().any(|name| name == command) {
            breaches.push(format!("cargo ops {command}"));
        }
    }
    no_breaches("README names commands that do not exist:", &breaches);
}

#[test]
fn anchors_and_paths_are_normalized_like_on_github() {
    assert_eq!(anchor("Code map: what is where"), "code-map-what-is-where");
    assert_eq!(normalized(Path::new("a/b/../c/./d")), Path::new("a/c/d"));
}
