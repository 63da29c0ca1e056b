//! The subcommand `sandbox`: runs the payment provider as a program of its own.

use anyhow::{Context as _, Result};
use cluster::read_secret;
use cluster::secrets::RegionSecretFiles;
use common::server::cancelled_by_signal;
use region_api::RegionName;
use sandbox::payment_provider::SandboxConfig;
use std::net::SocketAddr;
use std::num::NonZeroU32;
use std::path::PathBuf;
use tokio::net::TcpListener;

/// Runs a payment provider that moves no money. Secrets are read from files, since other users can
/// see arguments.
#[derive(Debug, clap::Args)]
pub struct SandboxArgs {
    /// Address to listen on
    #[arg(long, default_value = "127.0.41.1:8090")]
    listen: SocketAddr,
    /// Public base URL [default: http:// and the address]
    #[arg(long)]
    base_url: Option<String>,
    /// File with the API key of operators
    #[arg(long)]
    secret_key_file: PathBuf,
    /// File with the bearer token of the control interface
    #[arg(long)]
    control_token_file: PathBuf,
    /// Folder with the files `REGION-webhook-secret` and `REGION-payment-key`, which may change
    #[arg(long)]
    region_secrets_folder: PathBuf,
    /// A region's URL for webhooks, which receives all events; may be repeated
    #[arg(long = "region-webhook-url", value_name = "REGION=URL", value_parser = parse_region_url)]
    region_webhook_urls: Vec<(RegionName, String)>,
    /// File that keeps payments across restarts
    #[arg(long)]
    record: Option<PathBuf>,
    /// Refuse calls above Stripe's 100 a second and 25 per endpoint
    #[arg(long)]
    rate_limits: bool,
    /// The account's limit in place of 100 calls a second
    #[arg(long, value_name = "N", requires = "rate_limits")]
    calls_per_s: Option<NonZeroU32>,
}

fn parse_region_url(text: &str) -> Result<(RegionName, String), &'static str> {
    let (region, url) = text.split_once('=').ok_or("must be REGION=URL")?;
    Ok((RegionName::new(region).map_err(|_| "REGION is not a region name")?, url.to_owned()))
}

/// Serves until SIGTERM or SIGINT.
pub async fn run(_: &cluster::CommandContext, args: SandboxArgs) -> Result<()> {
    let listener = TcpListener::bind(args.listen)
        .await
        .with_context(|| format!("listening on {}", args.listen))?;
    let base_url = args.base_url.unwrap_or_else(|| format!("http://{}", args.listen));
    let mut config = SandboxConfig::new(
        &base_url,
        &read_secret(&args.secret_key_file)?,
        &read_secret(&args.control_token_file)?,
    );
    for (region, url) in args.region_webhook_urls {
        let secrets = RegionSecretFiles::at(&args.region_secrets_folder, &region);
        config.add_region(&secrets, None, url)?;
    }
    config.has_rate_limits = args.rate_limits;
    config.calls_per_s = args.calls_per_s.unwrap_or(config.calls_per_s);
    config.record = args.record;
    let shutdown = cancelled_by_signal()?;
    let limits = if args.rate_limits { "with" } else { "without" };
    cluster::output::note(format_args!(
        "sandbox payment provider at {base_url}, {limits} rate limits"
    ));
    sandbox::payment_provider::run(listener, config, shutdown).await
}
