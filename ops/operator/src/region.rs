//! `ops region …`: shows the regions that the arbiters know, and adds, drains or writes them off.
//!
//! Unsold tickets of a silent region stay reserved for it, because it may be selling them. They
//! become free only when an operator confirms that its database can never commit again.

use crate::accept_books::{self, AcceptBooksArgs};
use crate::confirmation::Confirmation;
use crate::continuation::{self, ContinueArgs};
use crate::counted_sales::{CountOptions, RegionCount};
use crate::failover::{self, FailoverCommand};
use crate::lost_database::LostDatabaseOptions;
use crate::ticket_copies::{self, MissingCopyOptions};
use crate::{CommandContext, CommandFailure, output};
use anyhow::{Context as _, Result, anyhow};
use arbiter_api::{CommandReply, RegionOverview, RegionsView, ReplyMeta, WriteOffRequest};
use clap::Subcommand;
use cluster::ClusterFile;
use cluster::arbiter_client::ArbiterClient;
use quota_protocol::issuer::RegionState;
use quota_protocol::{PoolId, RegionId, Tickets};
use serde::Serialize;
use serde_json::json;
use std::collections::BTreeMap;
use std::path::PathBuf;

/// Instructions for arbiters that have lost a part of their state.
pub(crate) const RECOVER: &str = "To recover: stop all arbiters, move their data folders away, \
                                  and restore the newest backup with `quota-arbiter --config FILE \
                                  restore --from BACKUP --regions ALL,REGIONS,EVER,REGISTERED` \
                                  (add `--above N` if an incarnation N is named above)";

/// Arguments of `ops region`.
#[derive(Debug, clap::Args)]
pub struct RegionArgs {
    #[command(subcommand)]
    command: RegionSubcommand,
}

#[derive(Debug, Subcommand)]
enum RegionSubcommand {
    #[command(flatten)]
    Membership(MembershipCommand),
    #[command(flatten)]
    Failover(FailoverCommand),
    /// Continue all sales of a region on an older copy of its database. Under arbiters, use
    /// `region continue`
    AcceptBooks(AcceptBooksArgs),
}

/// Subcommands that the arbiters carry out.
#[derive(Debug, Subcommand)]
enum MembershipCommand {
    /// List all regions
    List,
    /// Register a new region. It participates as soon as its nodes have registered
    Add(RegionArgument),
    /// Stop joins in a region. Its queue is still served, and its other tickets return
    Drain(ConfirmedRegion),
    /// Resume joins in a drained region
    Resume(RegionArgument),
    /// Show the unsold tickets of silent regions, which no other region can sell
    Quarantine {
        /// Name of the region [default: all silent regions]
        region: Option<RegionId>,
    },
    /// Continue a region on its restored database, and keep its tickets and the copied ones
    Continue(ContinueArgs),
    /// Accept that a region's write-off has lost sold tickets, so that `verify` passes
    AcceptLoss(ConfirmedRegion),
    /// Write off a region whose database can never commit again, and free its unsold tickets
    WriteOff(Box<WriteOffArgs>),
}

#[derive(Debug, clap::Args)]
struct RegionArgument {
    /// The region
    region: RegionId,
}

#[derive(Debug, clap::Args)]
struct ConfirmedRegion {
    /// The region
    region: RegionId,
    #[command(flatten)]
    confirmation: Confirmation,
}

const COUNT_OPTIONS: [&str; 4] = ["sold", "refunded", "seats", "sold_in_total"];

#[derive(Debug, clap::Args)]
struct WriteOffArgs {
    /// The region
    region: RegionId,
    /// How its database was prevented from ever committing again: destroyed, or storage or
    /// credentials revoked. Being unreachable is not enough
    #[arg(long, value_name = "TEXT")]
    fenced: String,
    #[command(flatten)]
    database: LostDatabaseOptions,
    #[command(flatten)]
    count: CountOptions,
    /// File with the output of count-sales.sql, in place of the four options above. The seats of a
    /// large hall do not fit on a command line
    #[arg(long, value_name = "FILE", conflicts_with_all = COUNT_OPTIONS)]
    counted: Option<PathBuf>,
    #[command(flatten)]
    missing_copies: MissingCopyOptions,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// Output of `region quarantine --json`.
#[derive(Serialize)]
struct QuarantineReport {
    #[serde(flatten)]
    meta: ReplyMeta,
    regions: Vec<QuarantinedRegion>,
}

#[derive(Serialize)]
struct QuarantinedRegion {
    region: RegionId,
    silent: bool,
    last_report: Option<region_api::Timestamp>,
    unsold: BTreeMap<PoolId, Tickets>,
}

/// Runs the subcommand.
pub async fn run(context: &CommandContext, args: RegionArgs) -> Result<()> {
    let command = match args.command {
        RegionSubcommand::Membership(command) => command,
        RegionSubcommand::Failover(command) => return failover::run(context, command).await,
        RegionSubcommand::AcceptBooks(args) => return accept_books::run(context, args).await,
    };
    let arbiters = ArbiterClient::of(&ClusterFile::read(&context.home)?)?;
    match command {
        MembershipCommand::List => list(context, &arbiters).await,
        MembershipCommand::Add(RegionArgument { region }) => {
            let reply: CommandReply =
                arbiters.put(&format!("/v1/regions/{region}"), &json!({})).await?;
            output::print_command_reply(context, &reply)
        }
        MembershipCommand::Drain(ConfirmedRegion { region, confirmation }) => {
            let overview = fetch_region(&arbiters, &region).await?;
            let unsold = overview.unsold.values().copied().sum::<Tickets>();
            let what = format!(
                "{region} will hand new joins over to other regions. It still serves the buyers \
                 who are waiting there, and returns all tickets that they do not need (it has \
                 {unsold} unsold tickets). Undo this with `cargo ops region resume {region}`."
            );
            confirmation.ask(&what, region.as_str())?;
            post_command(context, &arbiters, &region, "drain").await
        }
        MembershipCommand::Resume(RegionArgument { region }) => {
            post_command(context, &arbiters, &region, "resume").await
        }
        MembershipCommand::Quarantine { region } => quarantine(context, &arbiters, region).await,
        MembershipCommand::Continue(args) => {
            let overview = fetch_region(&arbiters, &args.region).await?;
            continuation::run(context, &arbiters, &overview, args).await
        }
        MembershipCommand::AcceptLoss(ConfirmedRegion { region, confirmation }) => {
            let what = format!(
                "Tickets that {region} sold before its write-off, and that no region has copied, \
                 do not admit. `verify` will no longer report them."
            );
            confirmation.ask(&what, region.as_str())?;
            post_command(context, &arbiters, &region, "accept-loss").await
        }
        MembershipCommand::WriteOff(order) => write_off(context, &arbiters, *order).await,
    }
}

async fn post_command(
    context: &CommandContext,
    arbiters: &ArbiterClient,
    region: &RegionId,
    what: &str,
) -> Result<()> {
    let reply: CommandReply =
        arbiters.post(&format!("/v1/regions/{region}/{what}"), &json!({})).await?;
    output::print_command_reply(context, &reply)
}

async fn fetch_region(arbiters: &ArbiterClient, region: &RegionId) -> Result<RegionOverview> {
    let view: RegionsView = arbiters.get("/v1/regions").await?;
    let names: Vec<String> =
        view.regions.iter().map(|overview| overview.region.to_string()).collect();
    let found = view.regions.into_iter().find(|overview| overview.region == *region);
    found.ok_or_else(|| {
        anyhow!(CommandFailure::Usage(format!(
            "no region {region}; there are: {}",
            names.join(", ")
        )))
    })
}

async fn list(context: &CommandContext, arbiters: &ArbiterClient) -> Result<()> {
    let view: RegionsView = arbiters.get("/v1/regions").await?;
    if context.json {
        return output::json(&view);
    }
    output::line(output::reply_source(&view.meta));
    let mut table = output::table(&[
        "region",
        "state",
        "last report",
        "unsold tickets",
        "epoch",
        "database",
        "backup region",
    ]);
    for overview in &view.regions {
        table.add_row([
            overview.region.to_string(),
            state(overview),
            last_report(overview),
            overview.unsold.values().copied().sum::<Tickets>().to_string(),
            overview.epoch.to_string(),
            overview.identity.map_or("none yet".to_owned(), |identity| identity.to_string()),
            overview.backup_region.map_or("none".to_owned(), |backup| backup.to_string()),
        ]);
    }
    output::line(table);
    for overview in view.regions.iter().filter(|overview| overview.fenced.is_some()) {
        output::line(format_args!(
            "{}: fenced: {}",
            overview.region,
            overview.fenced.as_deref().unwrap_or_default()
        ));
    }
    for overview in &view.regions {
        print_remarks(overview);
    }
    Ok(())
}

fn state(overview: &RegionOverview) -> String {
    let state = match overview.state {
        RegionState::Active => "active",
        RegionState::Draining => "draining",
        RegionState::WrittenOff => "written off",
    };
    let more = [
        (overview.silent, ", SILENT"),
        (overview.awaited, ", awaited after a restore"),
        (overview.behind.is_some(), ", AHEAD OF THE ARBITERS"),
    ];
    more.iter().filter(|(holds, _)| *holds).fold(state.to_owned(), |text, (_, more)| text + more)
}

/// Prints what an operator has to do about a region, if anything.
fn print_remarks(overview: &RegionOverview) {
    let region = overview.region;
    if let Some(heir) = overview.heir {
        output::line(format_args!("{region}: {heir} has the tickets from before its write-off"));
    }
    if let Some(behind) = &overview.behind {
        output::advice(format_args!("{region}: {behind}. {RECOVER}"));
    }
    if overview.awaited {
        output::advice(format_args!(
            "{region}: the arbiters were restored from a backup and grant no tickets until this \
             region has registered again: start its nodes, if need be on a restored database with \
             `cargo ops region continue`. If its database can never commit again and you give it \
             up: `cargo ops region write-off {region} --fenced HOW --database HOST`"
        ));
    } else if overview.silent
        && overview.state != RegionState::WrittenOff
        && overview.identity.is_some()
    {
        output::advice(format_args!(
            "{region}: silent; it keeps its tickets. `cargo ops region quarantine {region}` lists \
             them and the possible actions"
        ));
    }
}

fn last_report(overview: &RegionOverview) -> String {
    overview.last_report.map_or("none since the current leader was elected".to_owned(), |at| {
        format!("{} ago", output::age(at))
    })
}

async fn quarantine(
    context: &CommandContext,
    arbiters: &ArbiterClient,
    region: Option<RegionId>,
) -> Result<()> {
    if let Some(region) = &region {
        fetch_region(arbiters, region).await?;
    }
    let view: RegionsView = arbiters.get("/v1/regions").await?;
    let wanted = |overview: &&RegionOverview| match &region {
        Some(region) => overview.region == *region,
        None => overview.silent && overview.state != RegionState::WrittenOff,
    };
    let found: Vec<&RegionOverview> = view.regions.iter().filter(wanted).collect();
    if context.json {
        let row = |overview: &&RegionOverview| QuarantinedRegion {
            region: overview.region,
            silent: overview.silent,
            last_report: overview.last_report,
            unsold: overview.unsold.clone(),
        };
        return output::json(&QuarantineReport {
            meta: view.meta,
            regions: found.iter().map(row).collect(),
        });
    }
    output::line(output::reply_source(&view.meta));
    if found.is_empty() {
        output::line("no region is silent: nothing is quarantined");
    }
    for overview in found {
        print_quarantine(overview);
    }
    Ok(())
}

fn print_quarantine(overview: &RegionOverview) {
    let region = overview.region;
    if !overview.silent {
        output::line(format_args!(
            "{region} is not silent (last report: {}): none of its tickets are quarantined",
            last_report(overview)
        ));
        return;
    }
    output::line(format_args!(
        "{region} is silent (last report: {}). Its unsold tickets are reserved for it:",
        last_report(overview)
    ));
    let mut table = output::table(&["concert", "tier", "tickets"]);
    for (pool, tickets) in overview.unsold.iter().filter(|(_, tickets)| !tickets.is_zero()) {
        table.add_row([pool.concert.to_string(), pool.tier.to_string(), tickets.to_string()]);
    }
    output::line(table);
    output::advice(format_args!(
        "The region may still be selling them, however long it is silent. They are available \
         again as soon as it reports. If its database can never commit again, restore it and use \
         `cargo ops region continue`, or give the region up: `cargo ops region \
         write-off {region} --fenced HOW --database HOST`"
    ));
}

async fn write_off(
    context: &CommandContext,
    arbiters: &ArbiterClient,
    order: WriteOffArgs,
) -> Result<()> {
    let WriteOffArgs { region, fenced, database, count, counted, missing_copies, confirmation } =
        order;
    let (mut count, mut missing_copies) = (count.read(counted.as_deref())?, missing_copies);
    let overview = fetch_region(arbiters, &region).await?;
    let back: Vec<String> =
        overview.unsold.iter().map(|(pool, unsold)| format!("{pool} at most {unsold}")).collect();
    let silent = match overview.silent {
        true => format!("Last report: {}.", last_report(&overview)),
        false => {
            format!(
                "IT IS STILL RUNNING (last report: {}). Tickets that it sells from now on \
                 will be sold twice.",
                last_report(&overview)
            )
        }
    };
    let what = format!(
        "{region} is written off permanently with its current database. {silent}\nYou confirm \
         that this database can never commit again, because: {fenced}\nIf that is wrong, tickets \
         will be sold twice. Tickets that return to the pools, minus those that are counted as \
         sold: {}.\nIts backup region refunds payments for which it has copied no ticket. The \
         region's name can be used again with an empty database. Nodes on an older database of it \
         will halt.",
        if back.is_empty() { "none".to_owned() } else { back.join(", ") }
    );
    confirmation.ask(&what, region.as_str())?;

    // Only now, because the operator may have fenced the database while the question was open.
    let cluster = ClusterFile::read(&context.home)?;
    if let Some(books) = database.read(&cluster, region.as_str()).await? {
        let sold = books.count.sold_in_total.unwrap_or(Tickets::ZERO);
        output::note(format_args!("{region} has sold {sold} tickets, refunded ones included"));
        (count, missing_copies.exported) = (books.count, books.tickets);
    }
    if overview.state != RegionState::WrittenOff {
        ticket_copies::complete_and_check(&cluster, &overview, &count, &missing_copies).await?;
    }
    let request_id = uuid::Uuid::new_v4().to_string();
    let RegionCount { sales, sold_in_total } = count;
    let body = WriteOffRequest { fenced, sales, sold_in_total, request_id };
    let path = format!("/v1/regions/{region}/write-off?accept_loss={}", missing_copies.accept_loss);
    let reply: CommandReply = arbiters.post(&path, &body).await?;
    if missing_copies.accept_loss {
        let path = format!("/v1/regions/{region}/accept-loss");
        let _: CommandReply = arbiters.post(&path, &json!({})).await.with_context(|| {
            format!("{region} is written off; run `cargo ops region accept-loss {region}` later")
        })?;
    }
    output::print_command_reply(context, &reply)
}
