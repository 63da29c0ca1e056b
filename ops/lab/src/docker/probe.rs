//! `ops docker probe`: the health check of the containers, whose image has no other HTTP client.

use anyhow::{Context as _, Result};
use cluster::CommandFailure;
use std::path::PathBuf;
use std::time::Duration;

/// Time limit of a check. Docker's own limit in `docker/compose.yaml` is longer.
const TIMEOUT: Duration = Duration::from_secs(4);

/// Arguments of `ops docker probe`.
#[derive(Debug, clap::Args)]
pub(super) struct ProbeArgs {
    /// URL that a healthy server answers with 200, such as http://127.0.0.1:8080/readyz
    url: String,
    /// Certificate of the authority that signed the server's certificate (PEM), for https
    #[arg(long, value_name = "FILE")]
    ca_file: Option<PathBuf>,
}

/// Fails unless the server answers with 200.
pub(super) async fn run(args: ProbeArgs) -> Result<()> {
    let trusted = match &args.ca_file {
        Some(file) => {
            let text =
                std::fs::read(file).with_context(|| format!("reading {}", file.display()))?;
            reqwest::Certificate::from_pem_bundle(&text)?
        }
        None => Vec::new(),
    };
    let client = common::http_client::builder()
        .redirect(reqwest::redirect::Policy::default())
        .tls_certs_only(trusted)
        .no_proxy()
        .timeout(TIMEOUT);
    let answer = client.build()?.get(&args.url).send().await?;
    if answer.status().is_success() {
        return Ok(());
    }
    let (status, detail) = (answer.status(), answer.text().await.unwrap_or_default());
    Err(CommandFailure::Unreachable(format!("{} answers {status}: {detail}", args.url)).into())
}
