//! The lints of `ops test`. Any warning fails them.
//!
//! `.cargo/rustc-wrapper.sh` compiles our crates with clippy. Cargo keeps their warnings and
//! repeats them, so the lints cost no second pass over all crates and dependencies.

use anyhow::{Context as _, Result};
use cluster::output;
use serde_json::Value;
use starter::cargo::cargo;
use std::collections::BTreeSet;
use std::process::Stdio;

const CLIPPY: [&str; 6] = ["clippy", "--workspace", "--all-targets", "--", "-D", "warnings"];
/// Not `--all-targets`, which would compile each program once more as a bench.
const BUILD: [&str; 7] =
    ["build", "--workspace", "--lib", "--bins", "--tests", "--examples", "--message-format=json"];

/// Returns whether all crates compile without a warning.
pub(super) fn check() -> Result<bool> {
    // Another wrapper, or `CARGO_INCREMENTAL=0`, leaves clippy out.
    if !cfg!(clippy) {
        return Ok(cargo(CLIPPY).status().context("running clippy")?.success());
    }

    let built = cargo(BUILD).stdout(Stdio::piped()).stderr(Stdio::inherit()).output();
    let built = built.context("running cargo")?;
    let diagnostics = read_diagnostics(&built.stdout)?;
    diagnostics.iter().for_each(output::note);
    Ok(built.status.success() && diagnostics.is_empty())
}

/// The compiler's warnings and errors. A library and its unit tests report the same ones.
fn read_diagnostics(messages: &[u8]) -> Result<BTreeSet<String>> {
    let mut diagnostics = BTreeSet::new();
    for line in serde_json::Deserializer::from_slice(messages).into_iter::<Value>() {
        let line = line.context("reading Cargo's messages")?;
        if line["reason"] == "compiler-message" {
            diagnostics.insert(line["message"]["rendered"].as_str().unwrap_or_default().to_owned());
        }
    }
    Ok(diagnostics)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::assert_matches;
    use std::fs;

    #[test]
    fn every_build_reports_a_lint_and_only_an_edit_makes_it_incremental() {
        let package = tempfile::tempdir().unwrap();
        let manifest = package.path().join("Cargo.toml");
        let text = "package = { name = 'a', edition = '2024' }\nlib.path = 'a.rs'\n[workspace]";

        for (number, has_cache) in [(Some(1), false), (None, false), (Some(2), true)] {
            // A newer manifest is no edit of the crate.
            fs::write(&manifest, text).unwrap();
            if let Some(number) = number {
                let source = format!("pub fn number() -> u8 {{ return {number}; }}");
                fs::write(package.path().join("a.rs"), source).unwrap();
            }
            let mut build = cargo(BUILD);
            build.arg("--manifest-path").arg(&manifest).env("CARGO_TARGET_DIR", package.path());
            build.env("CARGO_INCREMENTAL", "1").env_remove("RUSTC_WRAPPER");
            let built = build.stdout(Stdio::piped()).output().unwrap();
            assert!(built.status.success(), "{built:?}");
            let found = Vec::from_iter(read_diagnostics(&built.stdout).unwrap());
            assert_matches!(&found[..], [lint] if lint.contains("needless_return"));
            let caches = fs::read_dir(package.path().join("debug/incremental")).unwrap();
            assert_eq!(caches.count() > 0, has_cache);
        }
    }
}
