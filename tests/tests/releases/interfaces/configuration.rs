//! `configuration.txt`: the keys and keywords of each server, and the prefix of its variables.
//! Also the keys of the files that `edge proxy` and `init` read.

use super::serde_shape::{Direction, Shape, ShapeReader};
use super::source_tree::{SourceTree, split_path};
use super::{assert_source_keeps, pattern};
use std::collections::BTreeSet;

pub(super) const SERVERS: [&str; 3] = ["region-node", "quota-arbiter", "edge"];

/// A server's implementation of `ServerConfig`.
pub(super) struct ServerKeys<'a> {
    pub variable_prefix: &'a str,
    pub shape: Shape<'a>,
}

impl<'a> ServerKeys<'a> {
    pub(super) fn read(tree: &'a SourceTree, server: &str) -> Self {
        let file = tree.file_with(server, "impl ServerConfig for ");
        let head = pattern(r#"impl ServerConfig for (\S+) \{\s*const ENV_PREFIX[^"]*"([A-Z_]+)""#);
        let (_, [name, variable_prefix]) = head.captures(&file.text).expect("a prefix").extract();
        let reader = ShapeReader { tree, file, direction: Direction::Input };
        Self { variable_prefix, shape: reader.named(&split_path(name)) }
    }
}

pub(super) fn entries(tree: &SourceTree) -> BTreeSet<String> {
    let mut entries = BTreeSet::new();
    for server in SERVERS {
        let keys = ServerKeys::read(tree, server);
        entries.insert(format!("{server} ${}*", keys.variable_prefix));
        entries.extend(keys.shape.paths("").iter().map(|key| format!("{server} {key}")));
    }
    for (folder, command, name) in
        [("edge", "edge proxy", "ProxySettings"), ("ops", "ops init", "InstallationFile")]
    {
        let file = tree.file_with(folder, &format!("struct {name} "));
        let shape =
            ShapeReader { tree, file, direction: Direction::Input }.named(&split_path(name));
        entries.extend(shape.paths("").iter().map(|key| format!("{command} {key}")));
    }
    entries
}

#[test]
fn released_configuration_keys_exist() {
    let advice = "Keep these keys, or accept the old names with #[serde(alias = \"…\")].";
    assert_source_keeps("configuration", entries, advice);
}
