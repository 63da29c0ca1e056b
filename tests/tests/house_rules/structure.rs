//! Direction of imports: between top folders, between the top modules of a crate, and between
//! product and tests.

use super::dependencies::cargo_output;
use super::imports::{ImportGraph, SourceTexts, import_graph};
use super::{no_breaches, texts};
use serde::Deserialize;
use serde_json::json;
use std::collections::{BTreeSet, VecDeque};
use std::path::{Path, PathBuf};

/// Folders of the servers, and of the crates that are parts of one. Tests may use `queue` and
/// `store` as clients of Redis and PostgreSQL.
const SERVERS: [&str; 10] = [
    "edge",
    "quota-arbiter",
    "quota-arbiter/common",
    "quota-arbiter/console",
    "quota-arbiter/raft",
    "quota-arbiter/state",
    "region-node",
    "region-node/documents",
    "region-node/inventory",
    "region-node/orders",
];

/// The top folders with crates, from the lowest floor to the highest.
const TOP_FOLDERS: [&[&str]; 5] =
    [&["api"], &["common"], &["edge", "quota-arbiter", "region-node"], &["ops"], &["tests"]];

/// The shortest way of at least one step from `start` to a goal, with both ends.
fn shortest_way<T: Copy + Ord>(
    start: T,
    next: impl Fn(T) -> Vec<T>,
    is_goal: impl Fn(T) -> bool,
) -> Option<Vec<T>> {
    let (mut seen, mut open) = (BTreeSet::new(), VecDeque::from([vec![start]]));
    while let Some(way) = open.pop_front() {
        for step in next(*way.last()?).into_iter().filter(|step| seen.insert(*step)) {
            let longer = [&way[..], &[step]].concat();
            if is_goal(step) {
                return Some(longer);
            }
            open.push_back(longer);
        }
    }
    None
}

/// Cycles with one import for each edge. Every module that is part of a cycle occurs in one.
fn cycles(graph: &ImportGraph) -> Vec<String> {
    let imported = |module| graph.get(module).into_iter().flat_map(|edges| edges.keys()).collect();
    let (mut named, mut found) = (BTreeSet::new(), Vec::new());
    for start in graph.keys() {
        if !named.contains(start)
            && let Some(way) = shortest_way(start, imported, |module| module == start)
        {
            let edges = way.iter().zip(&way[1..]);
            let edges = edges.map(|(&from, &to)| format!("{from} -> {to}: {}\n", graph[from][to]));
            found.push(edges.collect());
            named.extend(way);
        }
    }
    found
}

#[test]
fn the_top_modules_of_a_crate_form_no_cycle() {
    let sources: SourceTexts = texts(".rs").into_iter().collect();
    let roots = sources.keys().filter(|file| {
        file.iter().any(|part| part == "src")
            && (file.ends_with("lib.rs") || file.ends_with("main.rs"))
    });
    let graphs: Vec<_> = roots.map(|root| import_graph(&sources, root)).collect();
    assert!(graphs.iter().any(|graph| graph.len() > 5), "no imports were found");

    let breaches: Vec<String> = graphs.iter().flat_map(cycles).collect();
    no_breaches("imports must point one way; move the shared item to a lower module:", &breaches);
}

/// The cycles of a crate in which `a` imports `b`, `b` imports `c`, and `c/inner.rs` has this text.
fn sample_cycles(inner: &str) -> Vec<String> {
    let sources = [
        ("lib.rs", "mod a; mod b; mod c; pub use a::{A, deep::{self, D as E}}; pub use deep::F;"),
        ("a.rs", "use crate::b::B;"),
        ("b.rs", "use super::c::C;"),
        ("c/mod.rs", "mod inner; #[cfg(test)] mod checks;"),
        ("c/checks.rs", "use crate::a::A;"),
        ("c/inner.rs", inner),
    ];
    let sources = sources.map(|(file, text)| (file.into(), text.to_owned()));
    cycles(&import_graph(&sources.into(), Path::new("lib.rs")))
}

#[test]
fn a_cycle_is_named_with_one_import_for_each_edge() {
    let expected = "a -> b: a.rs uses crate::b::B\n\
                    b -> c: b.rs uses super::c::C\n\
                    c -> a: c/inner.rs uses crate::a::A\n";
    assert_eq!(sample_cycles("use crate::a::{A, Other};"), [expected]);
}

#[test]
fn every_form_of_an_import_closes_a_cycle() {
    for text in [
        "use super::super::a::A;",
        "use crate::{c::C, a::{self as first}};",
        "use crate::a::*;",
        "use crate::A;",
        "use crate::E;",
        "use crate::F;",
        "use crate::deep::D;",
        "fn f() { use crate::a; }",
        "fn f(_: Vec<crate::a::A>) {}",
        "fn f() { assert!(g(Pair { left: crate::a::f() })); }",
        "macro_rules! m { () => { $crate::a::f() } }",
        "#[derive(Args)] struct S { #[arg(default_value_t = crate::a::N)] n: u8 }",
        "mod nested { use super::super::super::a::A; }",
        "#[cfg(not(test))] use crate::a::A;",
    ] {
        assert_eq!(sample_cycles(text).len(), 1, "{text}");
    }
}

#[test]
fn tests_comments_and_texts_close_no_cycle() {
    for text in [
        "use super::a::A;",
        "use other::a::A;",
        "/// See [`crate::a`].\nfn f() { panic!(\"crate::a::A\"); }",
        "#[cfg(test)] use crate::a::A;",
        "#[cfg(test)] mod tests { use crate::a::A; }",
        "impl C { #[cfg(test)] fn f(_: crate::a::A) {} }",
    ] {
        assert!(sample_cycles(text).is_empty(), "{text}");
    }
}

#[derive(Deserialize)]
struct Workspace {
    workspace_root: PathBuf,
    packages: Vec<Member>,
}

#[derive(Deserialize)]
struct Member {
    manifest_path: PathBuf,
    dependencies: Vec<Dependency>,
}

#[derive(Deserialize)]
struct Dependency {
    kind: Option<String>,
    path: Option<PathBuf>,
}

/// A dependency between two packages of the workspace, by their folders.
struct PackageEdge {
    from: PathBuf,
    to: PathBuf,
    is_dev: bool,
}

fn package_edges(metadata: &str) -> Vec<PackageEdge> {
    let workspace: Workspace = serde_json::from_str(metadata).expect("cargo's metadata");
    let relative = |path: &Path| {
        path.strip_prefix(&workspace.workspace_root).expect("a path in the workspace").to_owned()
    };
    let mut edges = Vec::new();
    for package in &workspace.packages {
        let folder = package.manifest_path.parent().expect("a manifest is in a folder");
        for Dependency { kind, path } in &package.dependencies {
            let Some(path) = path else { continue };
            let is_dev = kind.as_deref() == Some("dev");
            edges.push(PackageEdge { from: relative(folder), to: relative(path), is_dev });
        }
    }
    assert!(!edges.is_empty(), "no dependencies were found");
    edges
}

fn workspace_edges() -> Vec<PackageEdge> {
    package_edges(&cargo_output(&["metadata", "--format-version=1", "--no-deps"]))
}

fn sample_edges(edges: &[(&str, &str, Option<&str>)]) -> Vec<PackageEdge> {
    let packages = edges.iter().map(|(from, to, kind)| {
        let dependency = json!({"kind": kind, "path": format!("/sample/{to}")});
        json!({"manifest_path": format!("/sample/{from}/Cargo.toml"), "dependencies": [dependency]})
    });
    let packages: Vec<_> = packages.collect();
    package_edges(&json!({"workspace_root": "/sample", "packages": packages}).to_string())
}

fn chain_text(folders: &[&PathBuf]) -> String {
    folders.iter().map(|folder| folder.to_string_lossy()).collect::<Vec<_>>().join(" -> ")
}

fn dependencies_on_tests(edges: &[PackageEdge]) -> Vec<String> {
    let of_product = edges.iter().filter(|edge| !edge.is_dev && !edge.from.starts_with("tests"));
    let on_tests = of_product.filter(|edge| edge.to.starts_with("tests"));
    on_tests.map(|edge| chain_text(&[&edge.from, &edge.to])).collect()
}

#[test]
fn the_product_needs_nothing_from_tests() {
    no_breaches(
        "move the code that these packages need out of tests/, or use a dev-dependency:",
        &dependencies_on_tests(&workspace_edges()),
    );
}

#[test]
fn only_a_dev_dependency_may_lead_into_tests() {
    let edges = sample_edges(&[
        ("ops", "tests/harness", None),
        ("common", "tests", Some("build")),
        ("edge", "tests/harness", Some("dev")),
        ("tests", "tests/harness", None),
    ]);
    assert_eq!(dependencies_on_tests(&edges), ["ops -> tests/harness", "common -> tests"]);
}

/// Whether `to` is in another top folder that is not below that of `from`. Folders without crates,
/// such as `migrations`, are below all others.
pub(super) fn runs_upwards(from: &Path, to: &Path) -> bool {
    let floor = |path: &Path| {
        TOP_FOLDERS.iter().position(|folders| folders.iter().any(|it| path.starts_with(it)))
    };
    from.iter().next() != to.iter().next() && floor(to) >= floor(from)
}

fn upward_dependencies(edges: &[PackageEdge]) -> Vec<String> {
    let upward = edges.iter().filter(|edge| !edge.is_dev && runs_upwards(&edge.from, &edge.to));
    upward.map(|edge| chain_text(&[&edge.from, &edge.to])).collect()
}

#[test]
fn dependencies_between_top_folders_run_downwards() {
    no_breaches(
        "move what these packages share to api/ or common/:",
        &upward_dependencies(&workspace_edges()),
    );
}

#[test]
fn a_dependency_may_lead_neither_upwards_nor_to_another_server() {
    let edges = sample_edges(&[
        ("common", "region-node/sale", None),
        ("region-node/store", "quota-arbiter/state", None),
        ("region-node/store", "region-node/queue", None),
        ("region-node", "api/arbiter", None),
        ("edge", "ops/local", Some("dev")),
    ]);
    let expected = ["common -> region-node/sale", "region-node/store -> quota-arbiter/state"];
    assert_eq!(upward_dependencies(&edges), expected);
}

/// For each package in `tests/` that links a server, the shortest chain of dependencies to one.
fn linked_servers(edges: &[PackageEdge]) -> Vec<String> {
    let mut packages: BTreeSet<&PathBuf> = edges.iter().map(|edge| &edge.from).collect();
    // `tests/features` names every crate, and builds nothing.
    packages.retain(|folder| folder.starts_with("tests") && !folder.ends_with("tests/features"));

    let is_server = |folder: &PathBuf| SERVERS.iter().any(|server| folder == Path::new(server));
    let chains = packages.into_iter().filter_map(|start| {
        // Cargo does not build the dev-dependencies of a dependency.
        let linked = |folder: &PathBuf| {
            let own = edges.iter().filter(|edge| edge.from == *folder);
            own.filter(|edge| !edge.is_dev || folder == start).map(|edge| &edge.to).collect()
        };
        shortest_way(start, linked, is_server)
    });
    chains.map(|chain| chain_text(&chain)).collect()
}

#[test]
fn the_packages_in_tests_link_no_server() {
    no_breaches(
        "start the server as a program, or move the test to the crate that it tests:",
        &linked_servers(&workspace_edges()),
    );
}

#[test]
fn a_server_is_found_behind_other_packages_and_as_a_dev_dependency() {
    let edges = sample_edges(&[
        ("tests", "edge", Some("dev")),
        ("tests/harness", "ops", None),
        ("ops", "region-node/orders", None),
        ("tests/model", "api/region", None),
        ("api/region", "region-node", Some("dev")),
        ("tests/features", "edge", None),
    ]);
    let expected = ["tests -> edge", "tests/harness -> ops -> region-node/orders"];
    assert_eq!(linked_servers(&edges), expected);
}
