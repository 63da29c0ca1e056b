//! Starts the mail server of a local cluster, which shows the mails to buyers in a browser.

use super::servers::{ClusterSetup, WasRunning, start_program, step};
use anyhow::{Context as _, Result};
use cluster::layout::{MAIL_SMTP, MAIL_VIEWER};
use std::net::SocketAddr;

/// Starts the server unless it is running. Returns the base URL of its pages.
pub(super) async fn start(setup: &ClusterSetup<'_>) -> Result<String> {
    step("mail viewer".to_owned(), MAIL_VIEWER.into(), launch(setup)).await?;
    Ok(format!("http://{MAIL_VIEWER}"))
}

async fn launch(setup: &ClusterSetup<'_>) -> Result<((), WasRunning)> {
    let folder = setup.plan.home.subfolder("mail-viewer");
    std::fs::create_dir_all(&folder).with_context(|| format!("creating {}", folder.display()))?;
    let program = std::env::current_exe().context("finding the running program")?;
    // Both addresses are the program's defaults.
    let args = vec!["mail-viewer".into()];
    let listens: [SocketAddr; 2] = [MAIL_VIEWER.into(), MAIL_SMTP.into()];
    let ready = format!("http://{MAIL_VIEWER}/healthz");
    start_program(setup, &folder, "mail-viewer", &program, args, &listens, &ready).await
}
