//! `ops concert find-payment`: finds the archive and the order of a payment, for a dispute.

use crate::{CommandContext, output};
use anyhow::{Result, bail, ensure};
use cluster::ClusterFile;
use cluster::client::AdminClient;
use region_api::wire::settlement::{ArchivedPayment, ArchivedPaymentAnswer};

/// Arguments of `ops concert find-payment`.
#[derive(Debug, clap::Args)]
pub struct FindPaymentArgs {
    /// The provider's id of the payment, such as pi_3Mtw
    payment: String,
}

/// Runs the command.
pub async fn run(
    context: &CommandContext,
    cluster: &ClusterFile,
    FindPaymentArgs { payment }: FindPaymentArgs,
) -> Result<()> {
    let is_id = payment.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_');
    ensure!(is_id && !payment.is_empty(), "a payment id has letters, digits and underscores");
    let mut found: Option<ArchivedPayment> = None;
    for region in &cluster.regions {
        let path = format!("/v1/archived-payments/{payment}");
        match AdminClient::of(region)?.get::<ArchivedPaymentAnswer>(&path).await {
            // The selling region knows more than its backup region.
            Ok(ArchivedPaymentAnswer { payment: Some(known) })
                if found.is_none() || known.region == region.region =>
            {
                found = Some(known);
            }
            Ok(_) => {}
            Err(error) => output::note(format_args!("{} was not asked: {error:#}", region.region)),
        }
    }
    let Some(found) = found else {
        bail!("no region that answered knows {payment} as a payment for an archived concert");
    };
    if context.json {
        return output::json(&found);
    }
    let ArchivedPayment { concert, region, entry, price, status, kept_until, .. } = &found;
    output::line(format_args!(
        "{payment}: {price}, {status}\n\
         order {entry} of {region} in {concert}.archive (SHA-256 {})\n\
         this record is kept until {kept_until}",
        found.archive_sha256
    ));
    for event in &found.late_events {
        output::line(format_args!("{}: {}", event.at, event.kind));
    }
    Ok(())
}
