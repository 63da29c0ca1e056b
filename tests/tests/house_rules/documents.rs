//! Documents: required files exist, links resolve, and pages and CI name commands that exist.

use super::{no_breaches, root, texts};
use regex::Regex;
use std::collections::{BTreeMap, BTreeSet};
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
    let outside_code = text.split("\n```").step_by(2).flat_map(str::lines);
    let headings = outside_code.filter(|line| line.starts_with('#'));
    headings.map(|line| anchor(line.trim_start_matches('#').trim())).collect()
}

/// Resolves `..` and `.`: `a/b/../c` becomes `a/c`.
pub(super) fn normalized(path: &Path) -> PathBuf {
    path.components().fold(PathBuf::new(), |mut path, part| {
        match part {
            Component::ParentDir => drop(path.pop()),
            Component::CurDir => {}
            part => path.push(part),
        }
        path
    })
}

/// Targets of a page's links and pictures in the project: the file, and an anchor or nothing.
fn links<'a>(page: &Path, text: &'a str) -> Vec<(PathBuf, &'a str)> {
    let link = Regex::new(r#"\]\(([^)\s]+)\)|<img src="([^"]+)""#).expect("a valid pattern");
    let folder = page.parent().unwrap_or(Path::new(""));
    let mut links = Vec::new();
    for (_, [target]) in link.captures_iter(text).map(|capture| capture.extract()) {
        if ["http://", "https://", "mailto:"].iter().any(|scheme| target.starts_with(scheme)) {
            continue;
        }
        let (path, heading) = target.split_once('#').unwrap_or((target, ""));
        let file = if path.is_empty() { page.to_owned() } else { normalized(&folder.join(path)) };
        links.push((file, heading));
    }
    links
}

#[test]
fn links_in_markdown_resolve() {
    let mut breaches = Vec::new();
    for (page, text) in texts(".md") {
        for (file, heading) in links(&page, &text) {
            let there = root().join(&file);
            let text = std::fs::read_to_string(&there).unwrap_or_default();
            if !there.exists()
                || (!heading.is_empty() && !anchors(&text).iter().any(|known| known == heading))
            {
                breaches.push(format!("{}: {} {heading}", page.display(), file.display()));
            }
        }
    }
    no_breaches("these links have no target:", &breaches);
}

#[test]
fn links_lead_from_the_readme_to_every_page_of_the_manual() {
    let mut unreached = BTreeMap::from_iter(texts(".md"));
    let mut linked = BTreeSet::from([PathBuf::from("README.md")]);
    while let Some(page) = linked.pop_first() {
        if let Some(text) = unreached.remove(&page) {
            linked.extend(links(&page, &text).into_iter().map(|(file, _)| file));
        }
    }
    let pages = unreached.keys().filter(|page| page.starts_with("docs"));
    let breaches: Vec<String> = pages.map(|page| page.display().to_string()).collect();
    no_breaches("add a link to these pages:", &breaches);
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
fn every_command_in_the_documents_exists() {
    let named = Regex::new(r"(?m)(?:cargo ops|`boxoffice|^boxoffice) ([a-z][a-z-]*)")
        .expect("a valid pattern");
    let mut known = ops::cli::commands();
    known.extend(["serve", "completions", "help"].map(String::from));
    let mut breaches = Vec::new();
    for (page, text) in texts(".md") {
        for (_, [command]) in named.captures_iter(&text).map(|capture| capture.extract()) {
            if !known.iter().any(|name| name == command) {
                breaches.push(format!("{}: {command}", page.display()));
            }
        }
    }
    no_breaches("these commands do not exist:", &breaches);
}

/// The matches of a pattern in the pages whose paths begin with one of `places`.
fn found_in(places: &[&str], pattern: &str) -> Vec<String> {
    let pattern = Regex::new(pattern).expect("a valid pattern");
    let mut found = Vec::new();
    for (page, text) in texts(".md") {
        if places.iter().any(|place| page.starts_with(place)) {
            found.extend(
                pattern.find_iter(&text).map(|it| format!("{}: {}", page.display(), it.as_str())),
            );
        }
    }
    found
}

#[test]
fn promoters_need_no_shell_and_operators_no_cargo() {
    let commands = found_in(&["docs/selling"], "```sh|cargo ops|`boxoffice ");
    no_breaches("describe the console instead:", &commands);

    let with_source = ["up", "init", "test", "bench", "drill", "simulate", "docker", "package"];
    let mut commands = found_in(&["docs/operations", "docs/api"], "cargo ops [a-z]+");
    commands.retain(|it| !with_source.contains(&it.rsplit(' ').next().unwrap_or_default()));
    no_breaches("write `boxoffice` instead:", &commands);
}

#[test]
fn pages_name_releases_by_number_and_figures_without_goals() {
    let commits = found_in(&[""], r"(?i)\brelease\s`?[0-9a-f]{7}\b");
    no_breaches("use the number from docs/development/releases.md:", &commits);

    let with_figures = ["docs/performance.md", "docs/development/testing.md"];
    no_breaches("give only the figure:", &found_in(&with_figures, r"(?i)\b(missed|goals?)\b"));
}

#[test]
fn anchors_and_paths_are_normalized_like_on_github() {
    assert_eq!(anchor("Code map: what is where"), "code-map-what-is-where");
    assert_eq!(anchors("# Title\n```sh\n# comment\n```\n## Part"), ["title", "part"]);
    assert_eq!(normalized(Path::new("a/b/../c/./d")), Path::new("a/c/d"));
}
