//! Runs a step of a test, and all servers that it starts, at a fixed date.
//!
//! Sessions, holds and certificates expire. So every data set is written at the same time in the
//! past, and opened five minutes after it.

use crate::release::root;
use std::fs::Permissions;
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
use std::process::{Command, Stdio};
use tempfile::{NamedTempFile, TempPath};
use time::OffsetDateTime;

/// 2025-01-01T12:00:00Z. Recorded data sets depend on this value.
pub(super) const WRITTEN_AT_S: i64 = 1_735_732_800;
/// After the end of a recording, and well within the half hour of a session.
pub(super) const OPENED_AT_S: i64 = WRITTEN_AT_S + 300;

/// Names the one step that a child process runs.
const STEP_VARIABLE: &str = "BOXOFFICE_TEST_STEP";

/// Prepares new namespaces, then runs its arguments. The shell stays, to collect ended servers.
const ISOLATED_STEP: &str = r#"
    PATH=$PATH:/usr/sbin:/sbin
    ip link set lo up
    mount -t tmpfs -o mode=711 step "$PWD"
    cd "$PWD"
    "$@"
    exit"#;

/// Runs `work` with a clock that starts at `unix_s`. Only a new process can get that clock, so the
/// calling `test` runs again in a child process, which skips all steps but this one.
pub(super) fn run_at(unix_s: i64, test: &str, step: &str, work: impl Future<Output = ()>) {
    run_in(Command::new(std::env::current_exe().unwrap()), unix_s, test, step, work);
}

/// Like [`run_at`], in an empty working folder. Namespaces give the step the fixed addresses of
/// `ops up`, and end its servers with it. The step must not use the harness's temporary folders:
/// it cannot see the processes of other tests, and would remove their folders as abandoned.
pub(super) fn run_isolated_at(unix_s: i64, test: &str, step: &str, work: impl Future<Output = ()>) {
    let folder = tempfile::tempdir().unwrap();
    let mut child = Command::new("unshare");
    // Root needs no user namespace, and could not change to PostgreSQL's account in one.
    if folder.path().metadata().unwrap().uid() != 0 {
        child.args(["--map-current-user", "--keep-caps"]);
    }
    child.args(["--net", "--ipc", "--pid", "--mount-proc", "--fork", "--kill-child", "--"]);
    child.args(["sh", "-euc", ISOLATED_STEP, step]).arg(std::env::current_exe().unwrap());
    // The programs are built already, and other tests are using them.
    child.env("CARGO", "true").current_dir(folder.path());
    run_in(child, unix_s, test, step, work);
}

fn run_in(mut child: Command, unix_s: i64, test: &str, step: &str, work: impl Future<Output = ()>) {
    let finished = format!("step {step} has finished");
    if let Ok(wanted) = std::env::var(STEP_VARIABLE) {
        if wanted == step {
            tokio::runtime::Runtime::new().unwrap().block_on(work);
            println!("{finished}");
        }
        return;
    }

    let library = build_library(unix_s - OffsetDateTime::now_utc().unix_timestamp());
    let output = child
        .args([test, "--exact", "--include-ignored", "--nocapture"])
        .env(STEP_VARIABLE, step)
        .env("LD_PRELOAD", library.as_os_str())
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
        .arg(root().join("ops/local/src/shifted_clock.c"))
        .status()
        .unwrap();
    assert!(status.success(), "cc: {status}");
    std::fs::set_permissions(&library, Permissions::from_mode(0o755)).unwrap();
    library
}
