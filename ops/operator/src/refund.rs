//! `ops refund …`: lists the refunds that have not arrived, and resolves those that failed.

use crate::confirmation::Confirmation;
use crate::settlement::stages::regions_with_books;
use crate::{CommandContext, CommandFailure, output};
use anyhow::{Context as _, Result};
use cluster::arbiter_client::ArbiterClient;
use cluster::client::AdminClient;
use cluster::{ClusterFile, RegionAccess};
use region_api::wire::reversal::{
    OpenRefund, OpenRefundList, OpenRefundStatus, RefundActionAnswer, RefundPaidRequest,
};
use region_api::{Money, RegionName};
use serde::Serialize;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use uuid::Uuid;

/// Arguments of `ops refund`.
#[derive(Debug, clap::Args)]
pub struct OpenRefundArgs {
    /// Region to ask [default: all that are not written off]
    #[arg(long, global = true)]
    region: Option<RegionName>,
    #[command(subcommand)]
    command: RefundSubcommand,
}

#[derive(Debug, clap::Subcommand)]
enum RefundSubcommand {
    /// List the refunds whose money has not reached the buyer
    List {
        /// Only those that failed and wait for an operator
        #[arg(long)]
        failed: bool,
    },
    /// Send failed refunds again
    Retry {
        /// Ids of the refunds, as in the list
        #[arg(value_name = "ID", required_unless_present = "failed", conflicts_with = "failed")]
        refunds: Vec<Uuid>,
        /// All failed refunds
        #[arg(long)]
        failed: bool,
    },
    /// Record that a failed refund, or one of the box office, was paid without the provider
    Paid {
        /// Id of the refund, as in the list
        #[arg(required_unless_present = "file", conflicts_with = "file")]
        id: Option<Uuid>,
        /// File with the ids of many refunds, one in each line
        #[arg(long)]
        file: Option<PathBuf>,
        /// How it was paid. Stored for ever in the audit log, so leave out personal data
        #[arg(long)]
        reason: String,
        #[command(flatten)]
        confirmation: Confirmation,
    },
    /// Read the refunds and disputes of payments from the provider, as after a webhook
    Sync {
        /// The provider's ids of the payments, such as pi_3Mtw
        #[arg(value_name = "PAYMENT", required = true, value_parser = parse_payment)]
        payments: Vec<String>,
    },
}

fn parse_payment(id: &str) -> Result<String, &'static str> {
    let is_id = !id.is_empty() && id.bytes().all(|it| it.is_ascii_alphanumeric() || it == b'_');
    is_id.then(|| id.to_owned()).ok_or("a payment id has letters, digits and underscores")
}

/// A refund and the region that owes it.
#[derive(Serialize)]
struct RegionOpenRefund<'a> {
    region: &'a RegionName,
    #[serde(skip)]
    client: &'a AdminClient,
    #[serde(flatten)]
    refund: OpenRefund,
}

type RegionClients = [(RegionName, AdminClient)];

/// Runs the subcommand.
pub async fn run(context: &CommandContext, args: OpenRefundArgs) -> Result<()> {
    let cluster = ClusterFile::read(&context.home)?;
    let names = match args.region {
        Some(region) => vec![region],
        None if cluster.arbiters.is_empty() => {
            cluster.regions.iter().map(|access| access.region.clone()).collect()
        }
        None => regions_with_books(&cluster, &ArbiterClient::of(&cluster)?).await?,
    };
    let mut regions = Vec::new();
    for name in names {
        let access: &RegionAccess = cluster.region(Some(&name))?;
        regions.push((name, AdminClient::of(access)?));
    }

    match args.command {
        RefundSubcommand::List { failed } => print_list(context, &fetch(&regions, failed).await?),
        RefundSubcommand::Retry { refunds, .. } => retry(context, &regions, &refunds).await,
        RefundSubcommand::Paid { id: Some(id), reason, confirmation, .. } => {
            record_paid(context, &regions, id, reason, confirmation).await
        }
        RefundSubcommand::Paid { id: None, file, reason, confirmation } => {
            let ids = read_ids(&file.unwrap_or_default())?;
            record_all_paid(context, &regions, ids, reason, confirmation).await
        }
        RefundSubcommand::Sync { payments } => sync(context, &regions, &payments).await,
    }
}

async fn fetch(regions: &RegionClients, only_failed: bool) -> Result<Vec<RegionOpenRefund<'_>>> {
    let mut found = Vec::new();
    for (region, client) in regions {
        let mut next = Some(Uuid::nil());
        while let Some(after) = next {
            let page = client.get(&format!("/v1/refunds?failed={only_failed}&after={after}")).await;
            let page: OpenRefundList =
                page.with_context(|| format!("asking {region}; --region chooses another one"))?;
            let refunds = page.refunds.into_iter();
            found.extend(refunds.map(|refund| RegionOpenRefund { region, client, refund }));
            next = page.next;
        }
    }
    found.sort_by_key(|found| found.refund.created_at);
    Ok(found)
}

fn print_list(context: &CommandContext, found: &[RegionOpenRefund<'_>]) -> Result<()> {
    if context.json {
        return output::json(&json!({ "refunds": found }));
    }
    if found.is_empty() {
        output::line("no such refunds");
        return Ok(());
    }
    let headings =
        ["refund", "region", "concert", "payment or order", "owed", "since", "status", "failure"];
    let mut table = output::table(&headings);
    for RegionOpenRefund { region, refund, .. } in found {
        table.add_row([
            refund.id.to_string(),
            region.to_string(),
            refund.concert.as_ref().map_or("-".to_owned(), ToString::to_string),
            refund.payment_or_order().to_owned(),
            refund.owed.to_string(),
            refund.created_at.to_string(),
            refund.status.as_str().to_owned(),
            refund.failure.clone().unwrap_or_default(),
        ]);
    }
    output::line(table);
    Ok(())
}

fn not_failed(id: Uuid) -> anyhow::Error {
    CommandFailure::Usage(format!("{id} is no failed refund; see `ops refund list`")).into()
}

/// Sends these refunds again; without any ids, all that failed.
async fn retry(context: &CommandContext, regions: &RegionClients, ids: &[Uuid]) -> Result<()> {
    let mut failed = fetch(regions, true).await?;
    failed.retain(|found| ids.is_empty() || ids.contains(&found.refund.id));
    if let Some(id) = ids.iter().find(|id| failed.iter().all(|found| found.refund.id != **id)) {
        return Err(not_failed(*id));
    }

    let mut retried = Vec::new();
    for RegionOpenRefund { client, refund, .. } in failed {
        let path = format!("/v1/refunds/{}/retry", refund.id);
        let RefundActionAnswer { applied } = client.post(&path, &json!({})).await?;
        retried.extend(applied.then_some(refund.id));
    }
    if context.json {
        return output::json(&json!({ "refunds": retried }));
    }
    output::line(format_args!("refunds that will be sent again: {}", retried.len()));
    Ok(())
}

/// The refunds that an operator may pay without the provider.
async fn fetch_payable(regions: &RegionClients) -> Result<Vec<RegionOpenRefund<'_>>> {
    let mut open = fetch(regions, false).await?;
    open.retain(|it| {
        matches!(it.refund.status, OpenRefundStatus::Failed | OpenRefundStatus::ByHand)
    });
    Ok(open)
}

async fn record_paid(
    context: &CommandContext,
    regions: &RegionClients,
    id: Uuid,
    reason: String,
    confirmation: Confirmation,
) -> Result<()> {
    let open = fetch_payable(regions).await?;
    let found = open.into_iter().find(|found| found.refund.id == id);
    let RegionOpenRefund { client, refund, .. } = found.ok_or_else(|| not_failed(id))?;
    let (owed, intent) = (refund.owed, refund.payment_or_order());
    let what = format!(
        "{owed} of {intent} will count as paid back, and will never be sent. This \
         cannot be undone."
    );
    confirmation.ask(&what, "paid")?;

    let path = format!("/v1/refunds/{id}/paid");
    let RefundActionAnswer { applied } = client.post(&path, &RefundPaidRequest { reason }).await?;
    if !applied {
        return Err(not_failed(id));
    }
    if context.json {
        return output::json(&json!({ "refund": id, "paid": owed }));
    }
    output::line(format_args!("✓ {owed} of {intent} counts as paid back"));
    Ok(())
}

fn read_ids(file: &Path) -> Result<BTreeSet<Uuid>, CommandFailure> {
    let refused = |why: String| CommandFailure::Usage(format!("{}: {why}", file.display()));
    let bytes = std::fs::read(file).map_err(|error| refused(error.to_string()))?;
    let text = table_files::text::decode(&bytes).map_err(|error| refused(error.to_string()))?;
    let lines = (1..).zip(text.lines().map(str::trim)).filter(|(_, line)| !line.is_empty());
    let parse = |(number, line): (u64, &str)| {
        line.parse().map_err(|_| refused(format!("line {number} is not the id of a refund")))
    };
    lines.map(parse).collect()
}

/// Names and leaves out the ids that are not open, so that an interrupted run can be repeated.
async fn record_all_paid(
    context: &CommandContext,
    regions: &RegionClients,
    mut left_out: BTreeSet<Uuid>,
    reason: String,
    confirmation: Confirmation,
) -> Result<()> {
    let mut chosen = fetch_payable(regions).await?;
    chosen.retain(|found| left_out.remove(&found.refund.id));
    if chosen.is_empty() {
        let why = "no id in the file is a refund that waits for you; see `ops refund list`";
        return Err(CommandFailure::Usage(why.to_owned()).into());
    }
    for id in &left_out {
        output::note(format_args!("warning: {}", not_failed(*id)));
    }
    let mut sums = BTreeMap::new();
    for owed in chosen.iter().map(|found| found.refund.owed) {
        sums.entry(owed.currency).or_insert(Money { amount: 0, ..owed }).amount += owed.amount;
    }
    let (count, sums) = (chosen.len(), Vec::from_iter(sums.values().map(Money::to_string)));
    let what = format!(
        "{} will count as paid back, and will never be sent (refunds: {count}). This cannot be \
         undone.",
        sums.join(" and ")
    );
    confirmation.ask(&what, "paid")?;

    let (request, mut paid) = (RefundPaidRequest { reason }, Vec::new());
    for RegionOpenRefund { client, refund: OpenRefund { id, .. }, .. } in chosen {
        let answer = client.post(&format!("/v1/refunds/{id}/paid"), &request).await;
        let RefundActionAnswer { applied } = answer
            .with_context(|| format!("after {} of {count}; run the command again", paid.len()))?;
        if applied {
            paid.push(id);
        } else {
            output::note(format_args!("warning: {}", not_failed(id)));
            left_out.insert(id);
        }
    }
    if context.json {
        return output::json(&json!({ "refunds": paid, "left_out": left_out }));
    }
    output::line(format_args!("✓ refunds that count as paid back: {}", paid.len()));
    Ok(())
}

async fn sync(context: &CommandContext, regions: &RegionClients, ids: &[String]) -> Result<()> {
    'payments: for id in ids {
        for (region, client) in regions {
            let answer = client.post(&format!("/v1/payments/{id}/sync"), &json!({})).await;
            let RefundActionAnswer { applied } =
                answer.with_context(|| format!("asking {region} about {id}"))?;
            if applied {
                continue 'payments;
            }
        }
        return Err(CommandFailure::Usage(format!("no region answers for {id}")).into());
    }
    if context.json {
        return output::json(&json!({ "payments": ids }));
    }
    output::line("✓ the books have the provider's refunds and disputes");
    Ok(())
}
