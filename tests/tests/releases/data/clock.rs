//! Runs a step of a test, and all servers that it starts, at a fixed date.
//!
//! Sessions, holds and certificates expire. So every data set is written at the same time in the
//! past, and opened five minutes after it.

use crate::release::root;
use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt as _;
use std::process::{Command, Stdio};
use tempfile::{NamedTempFile, TempPath};
use time::OffsetDateTime;

/// 2025-01-01T12:00:00Z. Recorded data sets depend on this value.
pub(super) const WRITTEN_AT_S: i64 = 1_735_732_800;
/// After the end of a recording, and well within the half hour of a session.
pub(super) const OPENED_AT_S: i64 = WRITTEN_AT_S + 300;

/// Names the one step that a child process runs.
const STEP_VARIABLE: &str = "BOXOFFICE_TEST_STEP";

/// Runs `work` with a clock that starts at `unix_s`. Only a new process can get that clock, so the
/// calling `test` runs again in a child process, which skips all steps but this one.
#[expect(clippy::print_stdout, reason = "the parent process reads it")]
pub(super) fn run_at(unix_s: i64, test: &str, step: &str, work: impl Future<Output = ()>) {
    let finished = format!("step {step} has finished");
    if let Ok(wanted) = std::env::var(STEP_VARIABLE) {
        if wanted == step {
            tokio::runtime::Runtime::new().unwrap().block_on(work);
            println!("{finished}");
        }
        return;
    }

    let library = build_library(unix_s - OffsetDateTime::now_utc().unix_timestamp());
    let output = Command::new(std::env::current_exe().unwrap())
        .args([test, "--exact", "--include-ignored", "--nocapture"])
        .env(STEP_VARIABLE, step)
        // Redis gets the allocator of libc: jemalloc's threads would wait for times in the past.
        .env("LD_PRELOAD", format!("{} libc.so.6", library.display()))
        .stderr(Stdio::inherit())
        .output()
        .unwrap();
    let printed = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success() && printed.contains(&finished), "{step} failed:\n{printed}");
}

/// Builds `shifted_clock.c` in the folder for temporary files, which the servers' account can read.
fn build_library(offset_s: i64) -> TempPath {
    let library = NamedTempFile::new().unwrap().into_temp_path();
    let status = Command::new("cc")
        .args(["-shared", "-fPIC", &format!("-DOFFSET_S={offset_s}"), "-o"])
        .arg(&library)
        .arg(root().join("tests/tests/releases/data/shifted_clock.c"))
        .status()
        .unwrap();
    assert!(status.success(), "cc: {status}");
    std::fs::set_permissions(&library, Permissions::from_mode(0o755)).unwrap();
    library
}
