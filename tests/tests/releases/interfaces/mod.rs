//! Everything that the last release offered by name still exists, and the reference pages
//! describe today's programs. No test here starts a server.
//!
//! Commands come from the programs' `--help`, all else from the source. The lists hold only public
//! names, so they stay valid when code moves.

mod bodies;
mod commands;
mod commands_page;
mod configuration;
mod configuration_page;
mod defaults;
mod help_text;
mod metrics;
mod migrations;
mod reports;
mod routes;
mod serde_shape;
mod source_tree;

use crate::release::{Recording, Release, root};
use regex::Regex;
use source_tree::SourceTree;
use std::collections::BTreeSet;

fn pattern(text: &str) -> Regex {
    Regex::new(text).expect("a valid pattern")
}

/// Checks a list of the last release against what `extract` finds in today's source.
fn assert_source_keeps(list: &str, extract: fn(&SourceTree) -> BTreeSet<String>, advice: &str) {
    let today = extract(&SourceTree::read(&root()));
    let advice = format!(
        "{advice} If they work and are only written differently, extend \
         tests/tests/releases/interfaces/{list}.rs."
    );
    Release::last().assert_kept(&format!("{list}.txt"), &today, &advice);
}

/// Escapes what Markdown would take for HTML or for the end of a table's cell.
fn markdown(text: &str) -> String {
    let parts = text.split('`').enumerate().map(|(index, part)| {
        let is_code = index % 2 == 1;
        if is_code { part.to_owned() } else { part.replace('<', "\\<") }
    });
    parts.collect::<Vec<_>>().join("`").replace('|', "\\|")
}

#[test]
#[ignore = "writes the lists of a release; tests/releases/add.sh runs it"]
fn record_interfaces() {
    let Recording { release, source, programs } = Recording::from_environment();
    let tree = SourceTree::read(&source);
    release.write_list("bodies.txt", &bodies::entries(&tree));
    release.write_list("commands.txt", &commands::entries(&programs));
    release.write_list("configuration.txt", &configuration::entries(&tree));
    release.write_list("metrics.txt", &metrics::entries(&tree));
    release.write_list("migrations.txt", &migrations::entries(&source));
    release.write_list("reports.txt", &reports::entries(&tree));
    release.write_list("routes.txt", &routes::entries(&tree));
}
