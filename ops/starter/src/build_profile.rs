//! The two builds of the programs, and how a command changes from one to the other.
//!
//! `cargo ops` starts the everyday build. A command that measures replaces its process with the
//! release build, because `ops` contains the load generator and the sandbox.

use crate::cargo::cargo;
use anyhow::{Context as _, Result, bail};
use cluster::home::ClusterHome;
use cluster::output;
use local::servers::process::ProcessRecord;
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;

/// A profile of the workspace's `Cargo.toml`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum BuildProfile {
    /// Cargo's `dev`: incremental and lightly optimised.
    Everyday,
    /// Fully optimised.
    Release,
}

impl BuildProfile {
    /// The build of the running program. Packages and images contain the release build.
    pub fn own() -> Self {
        let program = std::env::current_exe().unwrap_or_default();
        Self::of_program(&program).unwrap_or(Self::Release)
    }

    /// The build of a running process, if Cargo has built its program.
    pub(crate) fn of_process(record: &ProcessRecord) -> Option<Self> {
        let program = std::fs::read_link(format!("/proc/{}/exe", record.pid())).ok()?;
        Self::of_program(&program).filter(|_| record.alive())
    }

    /// The build of the servers that `up` has started, if any of them is running. After an
    /// interrupted `up --release`, that is the release build.
    pub fn of_cluster(home: &ClusterHome) -> Option<Self> {
        crate::down::process_records(home).iter().filter_map(Self::of_process).max()
    }

    fn of_program(program: &Path) -> Option<Self> {
        let folder = program.parent()?;
        [Self::Everyday, Self::Release].into_iter().find(|it| folder.ends_with(it.folder_name()))
    }

    fn folder_name(self) -> &'static str {
        match self {
            Self::Everyday => "debug",
            Self::Release => "release",
        }
    }

    /// Builds programs of this workspace in the target folder of the running program.
    pub fn build(self, names: &[&str]) -> Result<Vec<PathBuf>> {
        let mut arguments = vec!["build"];
        if self == Self::Release {
            arguments.push("--release");
        }
        // Without `--package`, see `.cargo/config.toml` on features.
        arguments.extend(names.iter().flat_map(|name| ["--bin", name]));
        let status = cargo(&arguments).status().context("running cargo")?;
        if !status.success() {
            bail!("`cargo {}` failed ({status}); see above", arguments.join(" "));
        }

        let mut folder = std::env::current_exe().context("finding the running program")?;
        folder.pop();
        if self != Self::own() {
            folder.set_file_name(self.folder_name());
        }
        let programs: Vec<PathBuf> = names.iter().map(|name| folder.join(name)).collect();
        if let Some(missing) = programs.iter().find(|program| !program.exists()) {
            bail!(
                "cargo did not build {}: was CARGO_TARGET_DIR changed since this program was \
                 built?",
                missing.display()
            );
        }
        Ok(programs)
    }

    /// Builds `ops` and `servers`, and replaces this process with `ops`. Returns only an error.
    pub(crate) fn continue_in_ops(self, servers: &[&str]) -> Result<()> {
        let ops = self.build(&[&["ops"], servers].concat())?.remove(0);
        let error = Command::new(&ops).args(std::env::args_os().skip(1)).exec();
        Err(error).with_context(|| format!("running {}", ops.display()))
    }
}

impl std::fmt::Display for BuildProfile {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::Everyday => "everyday build (lightly optimised; for speed, use `up --release`)",
            Self::Release => "release build (fully optimised)",
        })
    }
}

/// Starts this command again in the release build of `ops`, and succeeds only there. Call it before
/// the command changes anything. `servers` are built at the same time, which uses all processors.
pub fn continue_in_release_build(servers: &[&str]) -> Result<()> {
    if BuildProfile::own() == BuildProfile::Release {
        return Ok(());
    }
    output::note("changing to the release build; compiling it for the first time takes minutes");
    BuildProfile::Release.continue_in_ops(servers)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_folder_of_a_program_tells_its_build() {
        for (program, build) in [
            ("/release/target/debug/edge", Some(BuildProfile::Everyday)),
            ("/debug/target/release/edge", Some(BuildProfile::Release)),
            // Linux's name for a running program that was built again.
            ("/target/debug/edge (deleted)", Some(BuildProfile::Everyday)),
            ("/usr/bin/redis-server", None),
            ("/opt/prerelease/ops", None),
        ] {
            assert_eq!(BuildProfile::of_program(Path::new(program)), build, "{program}");
        }
    }
}
