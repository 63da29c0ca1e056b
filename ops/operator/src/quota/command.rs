//! The arguments and subcommands of `ops quota`. Each is a request to the arbiters.

use super::{show, watch};
use crate::confirmation::Confirmation;
use crate::{CommandContext, output};
use anyhow::{Result, anyhow};
use arbiter_api::channels::kept_by;
use arbiter_api::{
    CommandReply, ConcertQuery, MoveRequest, QuotaView, SetTotalRequest, TicketPlace,
};
use clap::Subcommand;
use cluster::ClusterFile;
use cluster::arbiter_client::ArbiterClient;
use quota_protocol::Tickets;
use region_api::{ConcertName, TierName};
use serde_json::json;
use std::time::Duration;

/// Concerts that `show` prints without a name.
const CONCERTS_SHOWN_MAX: usize = 50;

/// Arguments of `ops quota`.
#[derive(Debug, clap::Args)]
pub struct QuotaArgs {
    #[command(subcommand)]
    command: QuotaSubcommand,
}

#[derive(Debug, Subcommand)]
enum QuotaSubcommand {
    /// Show how many tickets each region has
    Show(ShowArgs),
    /// Move tickets between regions, or between a region and the pool
    Move(MoveArgs),
    /// Rebalance now, without waiting for tolerances and cooldowns
    Rebalance(ConcertArgument),
    /// Stop grants. Regions keep the tickets that they have
    Freeze(ConfirmedConcert),
    /// Resume grants
    Thaw(ConcertArgument),
    /// Show the tickets of each region, refreshed in place, and moves between regions
    Watch(WatchArgs),
    /// Change the number of tickets in a tier, or the capacity of a gate
    Total(TotalArgs),
}

#[derive(Debug, clap::Args)]
struct ConcertArgument {
    /// The concert
    concert: ConcertName,
}

#[derive(Debug, clap::Args)]
struct ShowArgs {
    /// The concert [default: all]
    concert: Option<ConcertName>,
    /// Accept an outdated answer from any arbiter
    #[arg(long)]
    stale: bool,
}

#[derive(Debug, clap::Args)]
struct ConfirmedConcert {
    /// The concert
    concert: ConcertName,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Debug, clap::Args)]
struct MoveArgs {
    /// The concert
    concert: ConcertName,
    /// The tier
    tier: TierName,
    /// Number of tickets. A region returns only those not on hold, and seats in whole runs
    #[arg(value_parser = parse_tickets)]
    tickets: Tickets,
    /// Source: a region, or `pool`
    #[arg(long)]
    from: TicketPlace,
    /// Destination: a region, or `pool`
    #[arg(long)]
    to: TicketPlace,
}

#[derive(Debug, clap::Args)]
struct WatchArgs {
    /// The concert
    concert: ConcertName,
    /// Stop after this time, such as 30s [default: at Ctrl-C]
    #[arg(long = "for", value_parser = humantime::parse_duration)]
    time: Option<Duration>,
    /// Refresh interval
    #[arg(long, default_value = "500ms", value_parser = humantime::parse_duration)]
    every: Duration,
}

#[derive(Debug, clap::Args)]
struct TotalArgs {
    /// The concert
    concert: ConcertName,
    /// The tier
    tier: TierName,
    /// New number of tickets, including those of channels
    #[arg(value_parser = parse_tickets)]
    to: Tickets,
    #[command(flatten)]
    confirmation: Confirmation,
}

fn parse_tickets(text: &str) -> Result<Tickets> {
    let number = text.parse().map_err(|_| anyhow!("not a number of tickets"))?;
    Ok(Tickets::new(number)?)
}

/// Runs the subcommand.
pub async fn run(context: &CommandContext, args: QuotaArgs) -> Result<()> {
    let arbiters = ArbiterClient::of(&ClusterFile::read(&context.home)?)?;
    match args.command {
        QuotaSubcommand::Show(ShowArgs { concert, stale }) => {
            show_all(context, &arbiters, concert, stale).await
        }
        QuotaSubcommand::Watch(watch) => {
            watch::run(context, &arbiters, &watch.concert, watch.every, watch.time).await
        }
        QuotaSubcommand::Move(order) => move_tickets(context, &arbiters, order).await,
        QuotaSubcommand::Rebalance(ConcertArgument { concert }) => {
            post_command(context, &arbiters, &concert, "rebalance").await
        }
        QuotaSubcommand::Thaw(ConcertArgument { concert }) => {
            post_command(context, &arbiters, &concert, "thaw").await
        }
        QuotaSubcommand::Freeze(ConfirmedConcert { concert, confirmation }) => {
            let what = format!(
                "No region will be granted tickets of {concert} until `cargo ops quota thaw \
                 {concert}`, not even one with a long queue. Regions continue to sell the tickets \
                 that they have."
            );
            confirmation.ask(&what, "freeze")?;
            post_command(context, &arbiters, &concert, "freeze").await
        }
        QuotaSubcommand::Total(total) => set_total(context, &arbiters, total).await,
    }
}

/// Fetches the view of one concert from the leader, or with `stale` from any arbiter.
pub(super) async fn fetch_quota(
    arbiters: &ArbiterClient,
    concert: &ConcertName,
    stale: bool,
) -> Result<QuotaView> {
    let query = if stale { "?stale=true" } else { "" };
    arbiters.get(&format!("/v1/quota/{concert}{query}")).await
}

async fn show_all(
    context: &CommandContext,
    arbiters: &ArbiterClient,
    concert: Option<ConcertName>,
    stale: bool,
) -> Result<()> {
    let concerts = match concert {
        Some(concert) => vec![concert],
        None => {
            let query = ConcertQuery { stale, ..ConcertQuery::default() };
            let all = cluster::concert::fetch_orders(arbiters, query, usize::MAX).await?;
            if all.len() > CONCERTS_SHOWN_MAX {
                let why = format!(
                    "there are {} concerts: name one, see `cargo ops concert list --state open`",
                    all.len()
                );
                return Err(crate::CommandFailure::Usage(why).into());
            }
            let names = all.iter().map(|order| ConcertName::new(order.concert.as_str()));
            names.collect::<Result<_, _>>()?
        }
    };
    let mut views = Vec::new();
    for concert in &concerts {
        views.push(fetch_quota(arbiters, concert, stale).await?);
    }
    if context.json {
        return match &views[..] {
            [one] => output::json(one),
            all => output::json(&json!({ "quota": all })),
        };
    }
    if views.is_empty() {
        output::advice("no concerts; create one with `cargo ops concert create`");
    }
    for view in &views {
        show::print(view);
    }
    Ok(())
}

async fn move_tickets(
    context: &CommandContext,
    arbiters: &ArbiterClient,
    order: MoveArgs,
) -> Result<()> {
    let MoveArgs { concert, tier, tickets, from, to } = order;
    let body = MoveRequest { from, to, tickets, request_id: uuid::Uuid::new_v4().to_string() };
    let reply: CommandReply =
        arbiters.post(&format!("/v1/quota/{concert}/{tier}/move"), &body).await?;
    output::print_command_reply(context, &reply)
}

async fn post_command(
    context: &CommandContext,
    arbiters: &ArbiterClient,
    concert: &ConcertName,
    what: &str,
) -> Result<()> {
    let reply: CommandReply =
        arbiters.post(&format!("/v1/quota/{concert}/{what}"), &json!({})).await?;
    output::print_command_reply(context, &reply)
}

async fn set_total(
    context: &CommandContext,
    arbiters: &ArbiterClient,
    order: TotalArgs,
) -> Result<()> {
    let TotalArgs { concert, tier, to, confirmation } = order;
    let view = fetch_quota(arbiters, &concert, false).await?;
    let current = view.tiers.iter().find(|current| current.tier.as_str() == tier.as_str());
    let current = current.ok_or_else(|| {
        anyhow!("{concert} has no tier {tier}; `cargo ops quota show {concert}` lists them")
    })?;
    let kept = kept_by(&current.channels);
    let from = current.total + kept;
    let with_channels =
        if kept.is_zero() { String::new() } else { format!(", both with the {kept} of channels") };
    let what = match current.gate_capacity {
        Some(capacity) => format!(
            "The gate {concert} admits {capacity} visitors at once and will admit {to}. Visits \
             that have begun go on."
        ),
        None => format!(
            "Tier {tier} of {concert} has {from} tickets and will have {to}{with_channels}. The \
             total can shrink by at most {}, the number of tickets in the pool.",
            current.pool
        ),
    };
    // The leader may be changing the pool's total of a gate.
    let from = current.gate_capacity.map_or(Ok(from), Tickets::new)?;
    confirmation.ask(&what, to.to_string().as_str())?;
    let reply: CommandReply = arbiters
        .put(&format!("/v1/quota/{concert}/{tier}/total"), &SetTotalRequest { from, to })
        .await?;
    output::print_command_reply(context, &reply)
}
