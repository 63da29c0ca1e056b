//! Runs an operator's command as a process of its own, and measures it.

use super::usage::read_peak_memory_bytes;
use anyhow::{Context as _, Result, ensure};
use serde::de::DeserializeOwned;
use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::{ExitStatus, Stdio};
use std::time::{Duration, Instant};
use tokio::process::Command;
use uuid::Uuid;

const MEMORY_READ_INTERVAL: Duration = Duration::from_millis(20);

/// A command that has ended.
pub(super) struct CommandRun {
    /// File with its standard output.
    pub(super) output: PathBuf,
    pub(super) time: Duration,
    /// Peak of its own process.
    pub(super) memory_bytes: u64,
    pub(super) status: ExitStatus,
}

impl CommandRun {
    /// Runs `ops` for the cluster in `home`, with any exit code.
    pub(super) async fn measure(home: &Path, args: &[&str]) -> Result<Self> {
        let output = home.join(format!("command-{}.out", Uuid::new_v4()));
        let mut command = Command::new(local::program("ops")?);
        command.arg("--home").arg(home).args(args).current_dir(home).stdin(Stdio::null());
        command.stdout(File::create(&output)?).stderr(File::create(output.with_extension("err"))?);

        let (begun, mut memory_bytes) = (Instant::now(), 0);
        let mut child = command.kill_on_drop(true).spawn().context("starting ops")?;
        loop {
            if let Ok(status) = tokio::time::timeout(MEMORY_READ_INTERVAL, child.wait()).await {
                return Ok(Self { output, time: begun.elapsed(), memory_bytes, status: status? });
            }
            memory_bytes = child.id().and_then(read_peak_memory_bytes).unwrap_or(memory_bytes);
        }
    }

    pub(super) fn json<T: DeserializeOwned>(&self) -> Result<T> {
        let parsed = serde_json::from_slice(&std::fs::read(&self.output)?);
        parsed.with_context(|| format!("reading the output of a command ({})", self.describe_end()))
    }

    /// The exit code and the last messages.
    fn describe_end(&self) -> String {
        format!("{}: {}", self.status, local::servers::tail(&self.output.with_extension("err")))
    }
}

/// Like [`CommandRun::measure`], but the command must succeed.
pub(super) async fn run_ops(home: &Path, args: &[&str]) -> Result<CommandRun> {
    let run = CommandRun::measure(home, args).await?;
    ensure!(run.status.success(), "`{}` failed with {}", args.join(" "), run.describe_end());
    Ok(run)
}
