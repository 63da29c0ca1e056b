//! Starts a program of a cluster in its folder, and waits until it is ready.

use crate::StateWait;
use crate::servers::process::{self, LaunchSpec, ProcessRecord, StartedProcess};
use crate::servers::{ProcessLifetime, tail};
use anyhow::{Context as _, Result, anyhow, bail, ensure};
use common::errors::root_cause;
use std::ffi::OsString;
use std::net::{SocketAddr, TcpListener};
use std::path::Path;
use std::time::Duration;

/// Pause between two checks of one of our programs.
const CHECK_EVERY: Duration = Duration::from_millis(20);

/// Starts a program in `folder`, which also gets its log and the process record `name`. `env` is
/// added to the inherited environment.
pub fn launch_in(
    folder: &Path,
    name: &str,
    program: &Path,
    args: Vec<OsString>,
    env: &[(&str, &str)],
    lifetime: ProcessLifetime,
) -> Result<StartedProcess> {
    let (log, record) = (&folder.join("log"), &process::record_file(folder, name));
    let env = env.iter().map(|(key, value)| (key.into(), value.into())).collect();
    let spec = LaunchSpec { program, args, env, cwd: folder, log, record, user: None, lifetime };
    Ok(process::launch(&spec)?)
}

/// Repeats `check` until it passes. Fails when the server has ended or the time is over.
pub async fn repeat_check<T, F: Future<Output = Result<T>>>(
    within: Duration,
    pause: Duration,
    check: impl Fn() -> F,
    mut has_ended: impl FnMut() -> bool,
) -> Result<()> {
    let wait = StateWait::at_most(within).every_ms(pause.as_millis() as u64);
    while let Err(error) = check().await {
        ensure!(!has_ended(), "it ended");
        ensure!(wait.pause().await, error);
    }
    Ok(())
}

/// Like [`repeat_check`], for a program of [`launch_in`]. The error contains the end of its log.
pub async fn wait_until_ready<T, F: Future<Output = Result<T>>>(
    folder: &Path,
    within: Duration,
    check: impl Fn() -> F,
    has_ended: impl FnMut() -> bool,
) -> Result<()> {
    repeat_check(within, CHECK_EVERY, check, has_ended).await.map_err(|why| {
        let log = folder.join("log");
        anyhow!("not ready: {why:#}\nend of its log {}:\n{}", log.display(), tail(&log))
    })
}

/// Passes if `url` answers with success.
pub async fn check_url(http: &reqwest::Client, url: &str) -> Result<()> {
    match http.get(url).send().await {
        Ok(answer) if answer.status().is_success() => Ok(()),
        Ok(answer) => {
            let (status, text) = (answer.status(), answer.text().await.unwrap_or_default());
            bail!("{url} answers {status}: {text}")
        }
        Err(error) => bail!("{url} does not answer: {}", root_cause(&error)),
    }
}

/// Returns an error if a program other than the server `name` in `folder` uses the address.
pub fn ensure_address_free(address: SocketAddr, folder: &Path, name: &str) -> Result<()> {
    if ProcessRecord::read(&process::record_file(folder, name)).is_some_and(|record| record.alive())
    {
        return Ok(());
    }
    match TcpListener::bind(address) {
        Ok(_) => Ok(()),
        Err(error) if error.kind() == std::io::ErrorKind::AddrInUse => bail!(
            "another program listens on {address}: find it with `ss -ltnp` and stop it. A cluster \
             in another folder is stopped by `cargo ops --home FOLDER down`"
        ),
        Err(error) => Err(error).with_context(|| format!("binding {address}")),
    }
}
