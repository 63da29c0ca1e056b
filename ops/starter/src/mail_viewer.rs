//! The subcommand `mail-viewer`: runs the mail server of a local cluster as a program of its own.

use anyhow::{Context as _, Result};
use cluster::layout::{MAIL_SMTP, MAIL_VIEWER};
use common::server::cancelled_by_signal;
use std::net::SocketAddr;
use tokio::net::TcpListener;

/// Accepts all mails, delivers none, and shows the newest ones in a browser. They are in memory
/// only. Whoever reaches the address can read them.
#[derive(Debug, clap::Args)]
pub struct MailViewerArgs {
    /// Address of the pages
    #[arg(long, default_value_t = MAIL_VIEWER.into())]
    listen: SocketAddr,
    /// Address that receives mails over SMTP, for `mail.smtp_url` of region nodes
    #[arg(long, default_value_t = MAIL_SMTP.into())]
    smtp: SocketAddr,
}

/// Serves until SIGTERM or SIGINT.
pub async fn run(_: &cluster::CommandContext, args: MailViewerArgs) -> Result<()> {
    let MailViewerArgs { listen, smtp } = args;
    let bind = async |address: SocketAddr| {
        TcpListener::bind(address).await.with_context(|| format!("listening on {address}"))
    };
    let (smtp_listener, http_listener) = (bind(smtp).await?, bind(listen).await?);
    let shutdown = cancelled_by_signal()?;
    cluster::output::note(format_args!("mails to {smtp} are shown at http://{listen}"));
    sandbox::mail_viewer::run(smtp_listener, http_listener, shutdown).await
}
