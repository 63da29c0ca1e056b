//! Every Rust path of a release stays, and the inner crates promise no new item.
//!
//! `released_paths.txt` has one line for each module or type: its path, then the names in it.

use super::imports::SourceTexts;
use super::item_names::{CRATES, Definition, Exposure, ItemKind, ItemNames, crate_of, join};
use super::{files, is_test, no_breaches, root, walk};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

const LIST: &str = "tests/tests/house_rules/released_paths.txt";
/// Crates whose public items are all promised.
const INTERFACE_CRATES: [&str; 5] =
    ["arbiter_api", "common_api", "quota_protocol", "region_api", "sale"];

/// One of the paths under which other crates can use an item.
struct ExportedPath {
    path: String,
    /// The least along the path.
    exposure: Exposure,
    definition: Definition,
}

fn exported_paths(sources: &SourceTexts) -> Vec<ExportedPath> {
    let names = ItemNames::read(sources);
    let mut paths = Vec::new();
    let mut scopes = vec![(CRATES.to_owned(), CRATES.to_owned(), Exposure::Public)];
    while let Some((above, scope, limit)) = scopes.pop() {
        for item in names.exports(&scope).into_iter().filter(|it| it.exposure > Exposure::Private) {
            let (path, exposure) = (join(&above, &item.name), item.exposure.min(limit));
            if item.definition.is_scope() {
                scopes.push((path.clone(), item.definition.path.clone(), exposure));
            }
            paths.push(ExportedPath { path, exposure, definition: item.definition });
        }
    }
    paths.sort_by(|a, b| (a.path.len(), &a.path).cmp(&(b.path.len(), &b.path)));
    paths
}

fn read_product(checkout: &Path, mut files: Vec<PathBuf>) -> SourceTexts {
    files.retain(|file| !file.starts_with("tests") && !is_test(file));
    files.retain(|file| file.ends_with("Cargo.toml") || file.extension() == Some("rs".as_ref()));
    let read = |file: &PathBuf| std::fs::read_to_string(checkout.join(file)).expect("a text file");
    files.iter().map(|file| (file.clone(), read(file))).collect()
}

fn parse_list(list: &str) -> BTreeSet<String> {
    let lines = list.lines().map(|line| line.split_once(' ').expect("a path and names"));
    lines.flat_map(|(scope, names)| names.split(' ').map(|name| join(scope, name))).collect()
}

fn listed_items<'a>(
    listed: &BTreeSet<String>,
    paths: &'a [ExportedPath],
) -> BTreeSet<&'a Definition> {
    paths.iter().filter(|it| listed.contains(&it.path)).map(|it| &it.definition).collect()
}

/// Adds the paths that are not internal. The members of a type are listed under one of its paths.
fn extend_list(list: &str, paths: &[ExportedPath]) -> String {
    let mut listed = parse_list(list);
    let mut items = listed_items(&listed, paths);
    for export in paths.iter().filter(|it| it.exposure == Exposure::Public) {
        let owner = export.path.rsplit("::").nth(1).unwrap_or_default();
        if items.insert(&export.definition) || !owner.starts_with(char::is_uppercase) {
            listed.insert(export.path.clone());
        }
    }

    let mut lines: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for (scope, name) in listed.iter().filter_map(|path| path.rsplit_once("::")) {
        lines.entry(scope).or_insert_with(|| vec![scope]).push(name);
    }
    lines.values().map(|words| words.join(" ") + "\n").collect()
}

fn breaches(list: &str, paths: &[ExportedPath]) -> Vec<String> {
    let listed = parse_list(list);
    let today: BTreeSet<String> = paths.iter().map(|it| it.path.clone()).collect();
    let mut breaches: Vec<_> = listed.difference(&today).map(|it| format!("lost: {it}")).collect();

    let mut known = listed_items(&listed, paths);
    for ExportedPath { exposure, definition, .. } in paths {
        if *exposure == Exposure::Public
            && matches!(definition.kind, ItemKind::Type | ItemKind::Value)
            && !INTERFACE_CRATES.contains(&crate_of(&definition.path))
            && known.insert(definition)
        {
            breaches.push(format!("new: {}", definition.path));
        }
    }
    breaches
}

fn read_list() -> String {
    std::fs::read_to_string(root().join(LIST)).expect("the list of released paths")
}

#[test]
fn released_paths_stay_and_new_items_of_inner_crates_are_internal() {
    no_breaches(
        "export a lost item under its released path; make a new one private, or mark it with \
         #[doc(hidden)]; do not edit the list:",
        &breaches(&read_list(), &exported_paths(&read_product(&root(), files()))),
    );
}

#[test]
#[ignore = "adds the paths of a release to the list; tests/releases/add.sh runs it"]
fn record_released_paths() {
    let checkout = std::env::var("BOXOFFICE_RELEASE_SOURCE").expect("use tests/releases/add.sh");
    let checkout = Path::new(&checkout);
    let paths = exported_paths(&read_product(checkout, walk(checkout, Path::new(""))));
    let list = extend_list(&read_list(), &paths);
    std::fs::write(root().join(LIST), list).expect("the list can be written");
}

/// The paths of an inner crate `a` with this text, beside the interface crate `sale`.
fn sample_paths(text: &str) -> Vec<ExportedPath> {
    let sources = [
        ("a/Cargo.toml", "name = \"a\""),
        ("a/src/lib.rs", text),
        ("sale/Cargo.toml", "name = \"sale\""),
        ("sale/src/lib.rs", "pub fn f() {}"),
    ];
    exported_paths(&sources.map(|(file, text)| (file.into(), text.to_owned())).into())
}

#[test]
fn a_released_item_may_move_but_not_vanish() {
    for (list, text, expected) in [
        ("a f", "pub async fn f() {}", ""),
        ("a f", "pub use sale::f;", ""),
        ("a f", "mod f { pub fn f() {} } pub use f::f;", ""),
        ("a f", "pub mod b { pub fn f() {} } pub use b::*;", ""),
        ("a f", "mod b { pub(crate) fn f() {} } pub use b::*;", "lost: a::f"),
        ("a f", "#[cfg(test)] pub fn f() {}", "lost: a::f"),
        ("a::b f", "mod b { pub fn f() {} }", "lost: a::b::f"),
        ("a S\na::S f", "pub struct S; mod b { use super::S; impl S { pub fn f() {} } }", ""),
        ("a S\na::S f", "pub struct S { pub f: u8 }", "lost: a::S::f"),
        ("a S\na::S .f", "pub struct S { f: u8 }", "lost: a::S::.f"),
        ("a E\na::E V", "pub enum E { W }", "lost: a::E::V"),
        ("a P Q", "statements! { P finds [] = \"\"; R finds [] = \"\"; }", "lost: a::Q"),
    ] {
        assert_eq!(breaches(list, &sample_paths(text)).concat(), expected, "{text}");
    }
}

#[test]
fn a_new_public_item_of_an_inner_crate_needs_the_mark() {
    for (text, expected) in [
        ("pub fn f() {}", "new: a::f"),
        ("impl S { pub fn f() {} }", "new: a::S::f"),
        ("mod b { pub enum E {} } pub use b::E;", "new: a::b::E"),
        ("#[macro_export] macro_rules! m { () => {} }", "new: a::m"),
        ("pub(crate) fn f() {}", ""),
        ("#[doc(hidden)] pub mod b { pub fn f() {} }", ""),
        ("#[doc(hidden)] pub struct T; impl T { pub fn f() {} }", ""),
        ("mod b { #[doc(hidden)] pub fn f() {} } pub use b::f;", ""),
        ("mod b { pub fn f() {} } #[doc(hidden)] pub use b::f;", ""),
    ] {
        let paths = sample_paths(&format!("pub struct S; {text}"));
        assert_eq!(breaches("a S", &paths).concat(), expected, "{text}");
    }
}

#[test]
fn a_release_adds_no_internal_path_and_removes_no_path() {
    let paths = sample_paths("pub struct S(pub u8); pub use S as T; #[doc(hidden)] pub fn f() {}");
    assert_eq!(extend_list("a old", &paths), "a S T old\na::S .0\nsale f\n");
}
