//! The programs of a local cluster's servers. `cargo ops` builds them beside itself, and
//! `boxoffice` contains them.

use crate::build_profile::{BuildProfile, continue_in_release_build};
use anyhow::{Context as _, Result};
use cluster::packages;
use common::program_name::is_installed;
use std::ffi::OsString;
use std::path::PathBuf;

/// The two names of a server.
pub struct ServerProgram {
    file_name: &'static str,
    /// The word after `boxoffice serve`.
    subcommand: &'static str,
}

pub(crate) const NODE: ServerProgram =
    ServerProgram { file_name: "region-node", subcommand: "node" };
pub const ARBITER: ServerProgram =
    ServerProgram { file_name: "quota-arbiter", subcommand: "arbiter" };
pub(crate) const EDGE: ServerProgram = ServerProgram { file_name: "edge", subcommand: "edge" };

impl ServerProgram {
    /// Returns the program and the arguments that run this server with a configuration file.
    pub fn command(&self, config: PathBuf) -> Result<(PathBuf, Vec<OsString>)> {
        let mut program = std::env::current_exe().context("finding the running program")?;
        let mut args = Vec::new();
        if is_installed() {
            args.extend(["serve", self.subcommand].map(OsString::from));
        } else {
            program.set_file_name(self.file_name);
        }
        args.extend([OsString::from("--config"), config.into_os_string()]);
        Ok((program, args))
    }
}

/// Builds the arbiter unless this program contains it.
pub fn build_arbiter() -> Result<()> {
    if !is_installed() {
        packages::ensure(&[packages::PROTOC])?;
        BuildProfile::own().build(&[ARBITER.file_name])?;
    }
    Ok(())
}

/// Builds the servers unless this program contains them. With `release`, the command may start
/// again in that build.
pub(crate) fn build_servers(standalone: bool, release: bool) -> Result<()> {
    if is_installed() {
        return Ok(());
    }
    let mut names = vec![NODE.file_name, EDGE.file_name];
    if !standalone {
        packages::ensure(&[packages::PROTOC])?;
        names.push(ARBITER.file_name);
    }
    if release {
        continue_in_release_build(&names)?;
    }
    BuildProfile::own().build(&names)?;
    Ok(())
}
