//! `ops concert settle`: ends all changes of concerts, once their books agree with the provider.

use super::account::account_table;
use super::stages::{
    SettlementCluster, SettlementSelection, confirmation_word, list, names_before,
};
use crate::CommandContext;
use crate::clock::now;
use crate::confirmation::Confirmation;
use crate::output::{self, ProgressStep};
use anyhow::{Result, bail};
use cluster::ClusterFile;
use region_api::wire::settlement::{SettlementStage, SettlementStatus};
use serde_json::json;
use std::collections::BTreeMap;
use verify::account::ConcertRecords;

/// Arguments of `ops concert settle`.
#[derive(Debug, clap::Args)]
pub struct SettleArgs {
    #[command(flatten)]
    selection: SettlementSelection,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// Runs the command. For concerts that are settled, it checks and prints the account again.
pub async fn run(context: &CommandContext, cluster: &ClusterFile, args: SettleArgs) -> Result<()> {
    let mut cluster = SettlementCluster::open(cluster, args.selection).await?;
    let all = cluster.check_order(SettlementStage::Settling).await?;
    if let Some(status) = all.iter().find(|status| status.stage == SettlementStage::Archived) {
        bail!("{} is archived: `ops verify --archive FILE` shows its account", status.concert);
    }
    confirm_early_settlement(&all, args.confirmation)?;
    let (names, no_archives) = (cluster.names.clone(), BTreeMap::new());

    let step = ProgressStep::begin("open holds, payments and refunds");
    let unsettled = names_before(&all, SettlementStage::Settled);
    cluster.require(&unsettled, SettlementStage::Ended).await?;
    step.done("have ended");

    let step = ProgressStep::begin("final figures");
    cluster.advance(&unsettled, SettlementStage::Settling, &no_archives).await?;
    cluster.require(&unsettled, SettlementStage::Settling).await?;
    step.done("of all regions");

    let step = ProgressStep::begin("books");
    let (evidence, verdict) = cluster.audit(&names).await?;
    step.done(format_args!("are correct: {} payments", verdict.looked_at.payments));

    cluster.advance(&unsettled, SettlementStage::Settled, &no_archives).await?;
    // `archive` may follow at once, and needs this stage in every region. The work that only the
    // archive needs can take a day.
    let open = cluster.wait_until_received(&unsettled, SettlementStage::Settled).await;
    if !open.is_empty() {
        output::note(format_args!("{}\nRegions do the rest by themselves.", list(&open)));
    }

    let records = ConcertRecords::split(evidence).into_iter();
    let accounts: BTreeMap<_, _> = records.map(|(name, of)| (name, of.account())).collect();
    if context.json {
        let mut report = json!({ "settled": accounts, "not_proven": verdict.not_proven });
        let shared: Vec<_> = verdict.concerts.iter().filter(|tier| tier.hall.is_some()).collect();
        if !shared.is_empty() {
            report["tiers_with_channels"] = json!(shared);
        }
        return output::json(&report);
    }
    output::line(account_table(&accounts));
    crate::box_office::print_accounts(accounts.values().flat_map(|it| &it.box_office));
    crate::channel::print_audited(&verdict.concerts);
    for sentence in &verdict.not_proven {
        output::line(format_args!("? not proven: {sentence}"));
    }
    match names.as_slice() {
        [name] => output::line(format_args!("✓ {name} is settled")),
        _ => output::line(format_args!("✓ {} concerts are settled", names.len())),
    }
    Ok(())
}

/// A concert that lies ahead may still have to be cancelled, which a settlement prevents.
fn confirm_early_settlement(all: &[SettlementStatus], confirmation: Confirmation) -> Result<()> {
    let is_ahead = |status: &&SettlementStatus| {
        status.stage < SettlementStage::Settled
            && !status.cancelled
            && status.ends_at.or(status.starts_at).is_some_and(|at| now() < at)
    };
    let ahead: Vec<_> = all.iter().filter(is_ahead).map(|status| status.concert.clone()).collect();
    if ahead.is_empty() {
        return Ok(());
    }
    let what = format!(
        "These concerts have not taken place yet:\n{}\nOnce settled, they cannot be reopened, \
         changed or cancelled. Their tickets stay valid.",
        list(&ahead.iter().map(ToString::to_string).collect::<Vec<_>>())
    );
    confirmation.ask(&what, &confirmation_word(&ahead))
}
