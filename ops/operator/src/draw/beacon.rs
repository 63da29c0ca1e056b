//! `ops draw beacon`: fetches the round of a draw on the operator's machine, and gives it to all
//! regions. Each region checks the signature with its own key, so the source needs no trust.

use super::limits::STATUS_MAX_BYTES;
use super::source::{DrawSource, ask_all, fetch, fetch_json, parse_url};
use crate::clock::now;
use crate::{CommandContext, CommandFailure, output};
use anyhow::{Context as _, Result};
use cluster::{ClusterFile, client, read_secret};
use region_api::draw::{BeaconSignature, DrawName, QUICKNET_URL, time_of_round};
use region_api::wire::BeaconRequest;
use reqwest::{Method, Url};
use serde_json::json;

/// Arguments of `ops draw beacon`.
#[derive(Debug, clap::Args)]
pub(super) struct SupplyBeaconArgs {
    /// Name of the draw
    name: DrawName,
    /// Signature of the draw's round, if this machine cannot reach the beacon either
    #[arg(long, value_name = "HEX", value_parser = parse_signature)]
    signature: Option<BeaconSignature>,
    /// Relay that has the round at URL/public/ROUND [default: the cluster's sandbox, else drand's]
    #[arg(long, value_parser = parse_url, conflicts_with = "signature")]
    url: Option<Url>,
}

fn parse_signature(text: &str) -> Result<BeaconSignature> {
    Ok(text.trim().to_ascii_lowercase().parse()?)
}

/// Runs the command. One region is enough, because the regions ask each other.
pub(super) async fn run(context: &CommandContext, args: SupplyBeaconArgs) -> Result<()> {
    let cluster = ClusterFile::read(&context.home)?;
    let sources = DrawSource::of_cluster(&cluster, &args.name)?;
    let round = ask_all(&sources, DrawSource::status).await?.answers[0].1.terms.round;
    let signature = match args.signature {
        Some(signature) => signature,
        None => fetch_round(&cluster, args.url.as_ref(), round).await?,
    };

    let body = BeaconRequest { signature: signature.to_string() };
    let asked = ask_all(&sources, async |source| {
        fetch(source.request(Method::PUT, "/beacon").await.json(&body), STATUS_MAX_BYTES).await
    })
    .await?;
    let regions: Vec<&str> = asked.answers.iter().map(|(label, _)| *label).collect();
    if context.json {
        return output::json(&json!({"draw": args.name, "round": round,
            "signature": body.signature, "regions": regions, "left_out": asked.left_out}));
    }
    output::line(format_args!("✓ round {round} was accepted by {}", regions.join(", ")));
    Ok(())
}

async fn fetch_round(
    cluster: &ClusterFile,
    relay: Option<&Url>,
    round: u64,
) -> Result<BeaconSignature> {
    let published_at = time_of_round(round);
    if now() < published_at {
        let why = format!("round {round} is not published before {published_at}");
        return Err(CommandFailure::Check(why).into());
    }

    let http = client::http()?;
    let request = match (relay, cluster.sandbox.as_ref().filter(|_| cluster.stripe.is_none())) {
        (None, Some(sandbox)) => http
            .get(format!("{}/control/beacon/{round}", sandbox.url))
            .bearer_auth(read_secret(&sandbox.control_token_file)?),
        _ => {
            let base = relay.map_or(QUICKNET_URL, Url::as_str).trim_end_matches('/');
            http.get(format!("{base}/public/{round}"))
        }
    };
    let failed = || format!("fetching round {round}; try another relay with --url, or --signature");
    let answer: BeaconRequest = fetch_json(request).await.with_context(failed)?;
    parse_signature(&answer.signature).with_context(failed)
}
