//! `ops concert cancel`: cancels a concert or one of its tiers, follows the refunds in all regions,
//! and prints the account.
//!
//! The regions do the work, also if this command is interrupted. For a concert that is cancelled
//! already, it only follows and prints.

use super::messages::{MailedConcert, describe_cancellation};
use crate::confirmation::Confirmation;
use crate::{CommandContext, CommandFailure, living_regions, output};
use anyhow::Result;
use arbiter_api::{CommandReply, RegionsView};
use cluster::arbiter_client::ArbiterClient;
use cluster::client::AdminClient;
use cluster::{ClusterFile, RegionAccess};
use region_api::wire::{CancellationAccount, RefundTotals};
use region_api::{ConcertName, Currency, Money, RegionName, TierName};
use serde::Serialize;
use serde_json::{Value, json};
use std::time::{Duration, Instant};

/// Pause between two readings of the accounts.
const POLL: Duration = Duration::from_secs(1);

/// Arguments of `ops concert cancel`.
#[derive(Debug, clap::Args)]
pub struct CancelArgs {
    /// Name of the concert
    name: ConcertName,
    /// Cancel only this tier, such as a day of a festival. Passes get its share of their price back
    #[arg(long)]
    tier: Option<TierName>,
    /// Without arbiters, the region that sells it [default: the first]
    #[arg(long)]
    region: Option<RegionName>,
    /// Print the account and end when nothing has changed for this long. The regions go on
    #[arg(long, default_value = "1m", value_parser = humantime::parse_duration)]
    patience: Duration,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// The accounts of all regions.
#[derive(Debug, Default, PartialEq, Serialize)]
struct ClusterAccount {
    regions: Vec<CancellationAccount>,
    /// Regions without an account, each with the reason.
    unreachable: Vec<(RegionName, String)>,
}

impl ClusterAccount {
    /// `subject` is the path of the concert or the tier.
    async fn read(regions: &[&RegionAccess], subject: &str) -> Self {
        let path = format!("{subject}/cancellation");
        let read = async |region: &&RegionAccess| AdminClient::of(region)?.get(&path).await;
        let answers: Vec<Result<_>> = futures::future::join_all(regions.iter().map(read)).await;
        let mut all = Self::default();
        for (region, answer) in regions.iter().zip(answers) {
            match answer {
                Ok(account) => all.regions.push(account),
                Err(error) => all.unreachable.push((region.region.clone(), format!("{error:#}"))),
            }
        }
        all
    }

    /// The refunds of all regions, by currency.
    fn totals(&self) -> Vec<RefundTotals> {
        let mut totals: Vec<RefundTotals> = Vec::new();
        for part in self.regions.iter().flat_map(|region| &region.refunds) {
            let Some(sum) = totals.iter_mut().find(|sum| sum.currency == part.currency) else {
                totals.push(*part);
                continue;
            };
            sum.orders += part.orders;
            sum.other_refunds += part.other_refunds;
            sum.refunded_amount += part.refunded_amount;
            sum.open += part.open;
            sum.disputed += part.disputed;
            sum.pending += part.pending;
            sum.failed += part.failed;
            sum.open_amount += part.open_amount;
        }
        totals
    }

    /// The unfinished work, as sentences.
    fn open_work(&self) -> Vec<String> {
        let unreachable = self.unreachable.iter();
        let mut open: Vec<String> =
            unreachable.map(|(region, why)| format!("{region} gave no account: {why}")).collect();
        for account in &self.regions {
            let region = &account.region;
            if account.cancelled_at.is_none() {
                open.push(format!("{region} has not heard of the cancellation yet"));
                continue;
            }
            if !account.tickets_voided {
                open.push(format!("{region} is still voiding tickets"));
            }
            let count = |of: fn(&RefundTotals) -> u64| account.refunds.iter().map(of).sum::<u64>();
            for (number, what) in [
                (account.open_payments, "begun payments to close"),
                (count(|it| it.open - it.disputed - it.pending - it.failed), "refunds to send"),
                (count(|part| part.pending), "refunds that are pending at the provider"),
                (count(|part| part.failed), "failed refunds (see `ops refund list --failed`)"),
                (count(|part| part.disputed), "refunds that wait for the end of a dispute"),
            ] {
                if number > 0 {
                    let what = common::program_name::in_message(what);
                    open.push(format!("{region} has {number} {what}"));
                }
            }
        }
        open
    }
}

/// Runs the command. Fails if something is still open in the end.
pub async fn run(context: &CommandContext, cluster: &ClusterFile, args: CancelArgs) -> Result<()> {
    let name = &args.name;
    let regions = selling_regions(cluster, args.region.as_ref()).await?;
    let (subject, title, effect) = match &args.tier {
        None => (
            format!("/v1/concerts/{name}"),
            name.to_string(),
            "its sale ends, all its tickets become void, and every buyer gets the money back",
        ),
        Some(tier) => (
            format!("/v1/concerts/{name}/tiers/{tier}"),
            format!("{tier} of {name}"),
            "its tickets become void and are refunded, its passes get its share of their price \
             back, and neither is sold any more",
        ),
    };
    let before = ClusterAccount::read(&regions, &subject).await;
    if before.regions.iter().all(|account| account.cancelled_at.is_none()) {
        let what = format!("{title} will be cancelled for good: {effect}. This cannot be undone.");
        let concert = MailedConcert { name: name.clone(), region: args.region.clone() };
        let mails = describe_cancellation(cluster, concert, args.tier.clone()).await;
        args.confirmation.ask(format!("{what}\n{mails}").trim_end(), name.as_str())?;
    }
    let path = format!("{subject}/cancel");
    if cluster.arbiters.is_empty() {
        let region = cluster.region(args.region.as_ref())?;
        let _: Value = AdminClient::of(region)?.post(&path, &json!({})).await?;
    } else {
        let _: CommandReply = ArbiterClient::of(cluster)?.post(&path, &json!({})).await?;
    }
    let account = follow(&regions, &subject, args.patience).await;
    let open = account.open_work();
    if context.json {
        output::json(&json!({
            "concert": name, "done": open.is_empty(), "totals": account.totals(),
            "regions": account.regions, "open": open,
        }))?;
    } else {
        print_account(&title, &account);
    }
    if open.is_empty() {
        return Ok(());
    }
    let open = open.join("; ");
    let what = format!("{open}. The regions go on; run the command again to see how far they are");
    Err(CommandFailure::Check(what).into())
}

/// The regions that have books of the concert. The backup region answers for one that was written
/// off.
async fn selling_regions<'a>(
    cluster: &'a ClusterFile,
    chosen: Option<&RegionName>,
) -> Result<Vec<&'a RegionAccess>> {
    if cluster.arbiters.is_empty() {
        return Ok(vec![cluster.region(chosen)?]);
    }
    let known: RegionsView = ArbiterClient::of(cluster)?.get("/v1/regions").await?;
    Ok(living_regions::select(cluster, &known))
}

/// Reads the accounts until all is done, or nothing has changed for the time `patience`.
async fn follow(regions: &[&RegionAccess], subject: &str, patience: Duration) -> ClusterAccount {
    let step = output::ProgressStep::begin("refunds");
    let (mut account, mut changed_at) = (ClusterAccount::default(), Instant::now());
    loop {
        let now = ClusterAccount::read(regions, subject).await;
        if now.regions != account.regions {
            changed_at = Instant::now();
        }
        account = now;
        let totals = account.totals();
        let done: u64 = totals.iter().map(|sum| sum.orders + sum.other_refunds).sum();
        let open: u64 = totals.iter().map(|sum| sum.open).sum();
        let progress = format!("{done} of {} confirmed by the provider", done + open);
        if account.open_work().is_empty() {
            step.done(progress);
            return account;
        }
        if changed_at.elapsed() >= patience {
            step.failed();
            return account;
        }
        step.show(progress);
        tokio::time::sleep(POLL).await;
    }
}

fn print_account(title: &str, account: &ClusterAccount) {
    output::line(format_args!("{title} is cancelled"));
    let mut table =
        output::table(&["region", "orders", "other refunds", "sent back", "open", "still owed"]);
    let of_regions = account.regions.iter().flat_map(|of_region| {
        of_region.refunds.iter().map(|part| (of_region.region.as_str(), *part))
    });
    for (region, part) in of_regions.chain(account.totals().into_iter().map(|sum| ("all", sum))) {
        let money = |amount: i64, currency: Currency| Money { amount, currency }.to_string();
        table.add_row([
            region.to_owned(),
            part.orders.to_string(),
            part.other_refunds.to_string(),
            money(part.refunded_amount, part.currency),
            part.open.to_string(),
            money(part.open_amount, part.currency),
        ]);
    }
    let by_hand: Vec<_> = account.regions.iter().flat_map(|region| &region.by_hand).collect();
    if !table.is_empty() {
        output::line(table);
    } else if by_hand.is_empty() {
        output::line("no money to send back so far");
    }
    crate::box_office::print_hand_refunds(by_hand);
}
