//! Builds the library that moves the clock of a server. This machine's clock stays as it is.

use crate::servers::user::ServerUser;
use crate::servers::{create_server_folder, testing};
use anyhow::{Context as _, Result, ensure};
use std::path::PathBuf;
use std::process::Command;

/// Returns the library for `LD_PRELOAD`. It adds the seconds in the file `CLOCK_OFFSET_FILE`.
///
/// Link to it instead of copying it: the folders of tests are in `/dev/shm`, from which Docker and
/// hardened systems load no code.
pub fn build_library() -> Result<PathBuf> {
    let user = ServerUser::pick();
    let folder = create_server_folder(&testing::root().join("clock"), &user)?;
    let sources = testing::temporary_folder("clock")?;
    let source = sources.path().join("clock.c");
    std::fs::write(&source, include_str!("shifted_clock.c"))?;
    // The servers of other tests may be using the library.
    let new = folder.join(sources.path().file_name().context("naming the new library")?);
    let library = folder.join("clock.so");
    let mut compiler = Command::new("cc");
    compiler.args(["-shared", "-fPIC", "-o"]).arg(&new).arg(source);
    let status = compiler.status().context("starting cc")?;
    ensure!(status.success(), "cc: {status}");
    user.own(&new, 0o600)?;
    std::fs::rename(new, &library)?;
    Ok(library)
}
