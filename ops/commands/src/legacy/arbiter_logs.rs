//! Converts an arbiter's log with the arbiter's own program, because `ops` is built without raft.

use anyhow::{Context as _, Result, ensure};
use starter::server_programs::ARBITER;
use std::path::Path;
use std::process::{Command, Stdio};

/// Runs `quota-arbiter upgrade` with these flags, and returns the line that it printed.
pub(super) fn upgrade_log(config: &Path, flags: &[&str]) -> Result<String> {
    let (program, args) = ARBITER.command(config.to_owned())?;
    let mut command = Command::new(&program);
    command.args(args).arg("upgrade").args(flags).stdin(Stdio::null());
    let ended = command.output().with_context(|| format!("running {}", program.display()))?;

    let errors = String::from_utf8_lossy(&ended.stderr);
    ensure!(ended.status.success(), "arbiter ({}): {}", ended.status, errors.trim());
    Ok(String::from_utf8_lossy(&ended.stdout).lines().last().unwrap_or_default().to_owned())
}
