//! Allowed dependencies between the crates of the workspace. cargo-deny checks other packages.

use super::{no_breaches, root};
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;

#[derive(Deserialize)]
struct Metadata {
    packages: Vec<Package>,
    workspace_members: BTreeSet<String>,
    resolve: Resolve,
}

#[derive(Deserialize)]
struct Package {
    id: String,
    name: String,
    dependencies: Vec<Dependency>,
}

#[derive(Deserialize)]
struct Dependency {
    name: String,
    kind: Option<String>,
    path: Option<String>,
}

#[derive(Deserialize)]
struct Resolve {
    nodes: Vec<Node>,
}

#[derive(Deserialize)]
struct Node {
    id: String,
    deps: Vec<Edge>,
}

#[derive(Deserialize)]
struct Edge {
    pkg: String,
    dep_kinds: Vec<EdgeKind>,
}

#[derive(Deserialize)]
struct EdgeKind {
    kind: Option<String>,
}

pub(super) fn cargo_output(arguments: &[&str]) -> String {
    let cargo = std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
    let output = Command::new(cargo)
        .args(arguments)
        .args(["--locked", "--offline"])
        .current_dir(root())
        .output()
        .expect("cargo runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).expect("cargo prints UTF-8")
}

fn metadata() -> Metadata {
    let platform = "--filter-platform=x86_64-unknown-linux-gnu";
    let json = cargo_output(&["metadata", "--format-version=1", platform]);
    serde_json::from_str(&json).expect("cargo's metadata is as documented")
}

/// Crates of the workspace that each crate may depend on, outside its tests. A crate that is not
/// listed may depend on none.
const ALLOWED_DEPENDENCIES: &[(&str, &[&str])] = &[
    ("common", &["common-api", "source-commit"]),
    ("edge", &["common", "common-api", "region-api"]),
    ("region-api", &["common-api"]),
    ("quota-protocol", &["common-api"]),
    ("sale", &["common-api"]),
    ("arbiter-api", &["common-api", "region-api", "quota-protocol"]),
    ("queue", &["common", "region-api", "arbiter-api"]),
    ("store", &["common", "region-api", "sale", "quota-protocol", "arbiter-api", "queue"]),
    ("documents", &["region-api"]),
    ("table-files", &["region-api"]),
    (
        "inventory",
        &["common", "region-api", "sale", "quota-protocol", "arbiter-api", "queue", "store"],
    ),
    (
        "orders",
        &[
            "common",
            "common-api",
            "region-api",
            "sale",
            "arbiter-api",
            "queue",
            "store",
            "documents",
            "inventory",
        ],
    ),
    (
        "region-node",
        &[
            "common",
            "common-api",
            "region-api",
            "sale",
            "arbiter-api",
            "queue",
            "store",
            "documents",
            "inventory",
            "orders",
        ],
    ),
    ("arbiter-raft", &["common"]),
    ("arbiter-state", &["arbiter-raft", "common", "quota-protocol", "region-api", "arbiter-api"]),
    (
        "arbiter-common",
        &[
            "arbiter-raft",
            "arbiter-state",
            "common",
            "common-api",
            "quota-protocol",
            "region-api",
            "arbiter-api",
        ],
    ),
    (
        "arbiter-console",
        &[
            "arbiter-common",
            "table-files",
            "arbiter-state",
            "common",
            "common-api",
            "quota-protocol",
            "region-api",
            "arbiter-api",
        ],
    ),
    (
        "quota-arbiter",
        &[
            "arbiter-common",
            "arbiter-console",
            "arbiter-raft",
            "arbiter-state",
            "table-files",
            "common",
            "common-api",
            "quota-protocol",
            "region-api",
            "arbiter-api",
        ],
    ),
    (
        "quota-simulator",
        &["quota-protocol", "arbiter-raft", "arbiter-state", "arbiter-api", "region-api", "sale"],
    ),
    ("sale-model", &["region-api", "sale"]),
    ("cluster", &["arbiter-api", "common", "quota-protocol", "region-api", "table-files"]),
    ("sandbox", &["cluster", "common", "region-api"]),
    ("local", &["arbiter-api", "cluster", "common", "region-api", "sandbox"]),
    ("install", &["arbiter-api", "cluster", "common", "operator", "region-api"]),
    ("load", &["cluster", "common", "region-api", "sandbox", "table-files"]),
    ("verify", &["arbiter-api", "cluster", "quota-protocol", "region-api"]),
    (
        "starter",
        &["arbiter-api", "cluster", "common", "local", "region-api", "sandbox", "table-files"],
    ),
    (
        "operator",
        &[
            "arbiter-api",
            "cluster",
            "common",
            "quota-protocol",
            "region-api",
            "table-files",
            "verify",
        ],
    ),
    ("ops", &["cluster", "commands", "common", "doctor", "install", "lab", "local", "starter"]),
    (
        "boxoffice",
        &[
            "cluster",
            "commands",
            "common",
            "doctor",
            "edge",
            "install",
            "quota-arbiter",
            "region-node",
        ],
    ),
    ("doctor", &["arbiter-api", "cluster", "common", "operator", "region-api"]),
    (
        "lab",
        &[
            "arbiter-api",
            "cluster",
            "common",
            "common-api",
            "load",
            "local",
            "operator",
            "quota-protocol",
            "region-api",
            "sandbox",
            "starter",
            "verify",
        ],
    ),
    (
        "commands",
        &[
            "arbiter-api",
            "cluster",
            "common",
            "load",
            "local",
            "operator",
            "queue",
            "region-api",
            "starter",
            "store",
            "verify",
        ],
    ),
    ("harness", &["cluster", "sandbox", "local"]),
    (
        "tests",
        &[
            "arbiter-api",
            "common",
            "harness",
            "lab",
            "load",
            "queue",
            "quota-protocol",
            "region-api",
            "sale-model",
            "store",
            "verify",
        ],
    ),
    (
        "workspace-features",
        &[
            "boxoffice",
            "edge",
            "ops",
            "quota-arbiter",
            "quota-protocol",
            "quota-simulator",
            "region-node",
            "test-size",
            "tests",
        ],
    ),
];

#[test]
fn crates_depend_only_on_lower_layers() {
    let metadata = metadata();
    let mut breaches = Vec::new();
    for package in
        metadata.packages.iter().filter(|package| metadata.workspace_members.contains(&package.id))
    {
        let may = ALLOWED_DEPENDENCIES
            .iter()
            .find(|(name, _)| *name == package.name)
            .map_or(&[][..], |(_, may)| may);
        let named = package
            .dependencies
            .iter()
            .filter(|dependency| dependency.path.is_some() && dependency.kind.is_none());
        for dependency in named.filter(|dependency| !may.contains(&dependency.name.as_str())) {
            breaches.push(format!("{} depends on {}", package.name, dependency.name));
        }
    }
    no_breaches("remove these dependencies (see ARCHITECTURE.md for the layers):", &breaches);
}

/// Names of all packages that a crate is built with, except those for its tests only.
fn built_with(metadata: &Metadata, crate_name: &str) -> BTreeSet<String> {
    let nodes: BTreeMap<&str, &Node> =
        metadata.resolve.nodes.iter().map(|node| (node.id.as_str(), node)).collect();
    let names: BTreeMap<&str, &str> = metadata
        .packages
        .iter()
        .map(|package| (package.id.as_str(), package.name.as_str()))
        .collect();
    let ours = |package: &&Package| {
        package.name == crate_name && metadata.workspace_members.contains(&package.id)
    };
    let start =
        metadata.packages.iter().find(ours).unwrap_or_else(|| panic!("no crate {crate_name}"));
    let (mut seen, mut open) = (BTreeSet::new(), vec![start.id.as_str()]);
    while let Some(id) = open.pop() {
        let edges = nodes[id].deps.iter();
        let built = edges
            .filter(|edge| edge.dep_kinds.iter().any(|kind| kind.kind.as_deref() != Some("dev")));
        open.extend(built.map(|edge| edge.pkg.as_str()).filter(|id| seen.insert(*id)));
    }
    seen.into_iter().map(|id| names[id].to_owned()).collect()
}

#[test]
fn pure_crates_are_built_without_a_runtime_or_io() {
    let metadata = metadata();
    let mut breaches = Vec::new();
    for pure in ["common-api", "quota-protocol", "sale", "region-api", "arbiter-api"] {
        let with = built_with(&metadata, pure);
        for impure in [
            "tokio",
            "mio",
            "socket2",
            "hyper",
            "axum",
            "reqwest",
            "redis",
            "tokio-postgres",
            "async-io",
        ] {
            if with.contains(impure) {
                breaches.push(format!("{pure} is built with {impure}"));
            }
        }
    }
    no_breaches("pure crates must not do I/O; pass the data as an argument:", &breaches);
    assert!(
        built_with(&metadata, "region-node").contains("tokio"),
        "the dependency graph must contain runtimes"
    );
}

#[test]
fn the_product_s_commands_build_without_demo_and_load_generator() {
    let metadata = metadata();
    let mut breaches = Vec::new();
    for product in ["operator", "install", "doctor", "verify"] {
        let with = built_with(&metadata, product);
        for trial in ["starter", "local", "sandbox", "load"] {
            if with.contains(trial) {
                breaches.push(format!("{product} is built with {trial}"));
            }
        }
    }
    no_breaches("move what they need to `cluster`, or the command to `commands`:", &breaches);
}

#[test]
fn ops_builds_without_raft_and_protoc() {
    let with = built_with(&metadata(), "ops");
    let breaches: Vec<String> = ["raft", "raft-proto", "protobuf-build", "prost-build"]
        .iter()
        .filter(|name| with.contains(**name))
        .map(|name| (*name).to_owned())
        .collect();
    no_breaches("`cargo ops up` must not need protoc; ops is built with:", &breaches);
}

#[test]
fn programs_and_tests_use_the_same_features_of_each_dependency() {
    let features = |selection: &[&str]| -> BTreeSet<String> {
        let tree =
            cargo_output(&[&["tree", "--prefix=none", "--format={p} {f}"], selection].concat());
        let packages = tree.lines().filter(|line| !line.is_empty());
        packages.map(|line| line.trim_end_matches(" (*)").to_owned()).collect()
    };
    let least = features(&["--package=workspace-features", "--edges=no-dev"]);
    let breaches: Vec<String> = features(&["--workspace"]).difference(&least).cloned().collect();
    no_breaches(
        "add the crate or test dependency that brings these to tests/features/Cargo.toml, so that \
         nothing is compiled twice:",
        &breaches,
    );
}
