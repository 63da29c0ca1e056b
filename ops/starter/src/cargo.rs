//! Runs cargo as if it was called from a shell at the root of the source tree.

use cluster::home::source_root;
use std::ffi::{OsStr, OsString};
use std::process::{Command, Stdio};

/// Returns a cargo command whose output goes to standard error.
pub fn cargo(arguments: impl IntoIterator<Item = impl AsRef<OsStr>>) -> Command {
    cargo_plugin(std::env::var_os("CARGO").unwrap_or_else(|| OsString::from("cargo")), arguments)
}

/// Like [`cargo`], for a program that calls cargo.
///
/// `cargo run` sets variables that describe the running package. Build scripts such as ring's
/// watch them, so an inherited variable would rebuild ring and everything above it whenever cargo
/// is called from here and from a shell in turn. They are removed.
pub fn cargo_plugin(
    program: impl AsRef<OsStr>,
    arguments: impl IntoIterator<Item = impl AsRef<OsStr>>,
) -> Command {
    let mut command = Command::new(program);
    for (name, _) in
        std::env::vars_os().filter(|(name, _)| describes_package(&name.to_string_lossy()))
    {
        command.env_remove(name);
    }
    // The caller's relative folder would mean another one at the root.
    if let Some(Ok(folder)) = std::env::var_os("CARGO_TARGET_DIR").map(std::path::absolute) {
        command.env("CARGO_TARGET_DIR", folder);
    }
    command
        .args(arguments)
        .current_dir(source_root())
        .stdin(Stdio::null())
        .stdout(std::io::stderr());
    command
}

/// Returns whether cargo sets this variable to describe a package.
fn describes_package(name: &str) -> bool {
    ["CARGO_PKG_", "CARGO_MANIFEST_", "CARGO_BIN_", "CARGO_CRATE_", "CARGO_PRIMARY_"]
        .iter()
        .any(|start| name.starts_with(start))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn package_variables_are_removed_and_settings_are_kept() {
        for name in ["CARGO_PKG_NAME", "CARGO_MANIFEST_DIR", "CARGO_MANIFEST_PATH"] {
            assert!(describes_package(name), "{name}");
        }
        for name in [
            "CARGO",
            "CARGO_HOME",
            "CARGO_TARGET_DIR",
            "CARGO_BUILD_JOBS",
            "CARGO_NET_OFFLINE",
            "PATH",
        ] {
            assert!(!describes_package(name), "{name}");
        }
        let left: Vec<_> = cargo(["--version"])
            .get_envs()
            .map(|(name, set)| (name.to_owned(), set.is_some()))
            .collect();
        assert!(
            left.contains(&("CARGO_MANIFEST_DIR".into(), false)),
            "cargo sets it for tests: {left:?}"
        );
    }
}
