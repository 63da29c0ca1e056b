//! `ops order reseat`: gives sold tickets other seats.

use super::show::NamedOrder;
use crate::seat_maps::SeatMapStore;
use crate::seats::{SeatSelection, fetch_seated_concert, send_move};
use crate::{CommandContext, CommandFailure, output};
use anyhow::{Context as _, Result};
use cluster::ClusterFile;
use region_api::wire::{ReseatAnswer, ReseatRequest};

/// Arguments of `ops order reseat`.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Seats of another tier at the same price, and house seats, move to the order's tier. That needs the
role programme too.

  cargo ops order reseat theatre EAST-3-1-57-KQXM --section Stalls --row C --seat 6-7")]
pub(super) struct ReseatArgs {
    #[command(flatten)]
    named: NamedOrder,
    /// Only this ticket: 2 for "Ticket 2 of 4". May be repeated [default: all that are not void]
    #[arg(long = "ticket", value_name = "NUMBER")]
    tickets: Vec<u16>,
    #[command(flatten)]
    selection: SeatSelection,
    /// Show the changes, but make none
    #[arg(long)]
    dry_run: bool,
}

pub(super) async fn run(context: &CommandContext, args: ReseatArgs) -> Result<()> {
    let ReseatArgs { named, tickets, selection, dry_run } = args;
    let (node, order) = named.load(context).await?;
    let cluster = &ClusterFile::read(&context.home)?;
    let maps = SeatMapStore { cluster, region: Some(&order.region) };
    let maps =
        if cluster.arbiters.is_empty() { maps } else { SeatMapStore { region: None, ..maps } };
    let (definition, map) = fetch_seated_concert(maps, &named.concert).await?;
    let seats = selection.find(&map, &definition.tiers).map_err(CommandFailure::Usage)?;

    let (route, request_id) = (named.route("seats"), Some(uuid::Uuid::new_v4()));
    let check = ReseatRequest { ticket_numbers: tickets, seats, request_id, dry_run: true };
    let mut answer: ReseatAnswer = node.put(&route, &check).await?;
    if !dry_run {
        // At the same time, so that the order waits for the seats before any buyer does.
        let moving = async {
            let Some(moved) = &answer.seat_move else { return Ok(()) };
            let sent = send_move(maps, &named.concert, moved).await;
            sent.context("the seats did not move to the order's tier")
        };
        let request = ReseatRequest { dry_run: false, ..check };
        let changing = async {
            match node.put(&route, &request).await {
                Err(error) if answer.seat_move.is_some() => {
                    Err(error.context("the chosen seats may be on sale in the order's tier now"))
                }
                result => result,
            }
        };
        answer = tokio::try_join!(changing, moving)?.0;
    }

    if context.json {
        return output::json(&answer);
    }
    answer.changes.iter().for_each(output::line);
    output::note(match answer {
        _ if answer.changes.is_empty() => "nothing to change: the tickets have these seats",
        ReseatAnswer { changed: false, .. } => "dry run, nothing was changed",
        ReseatAnswer { mailed: true, .. } => "the new tickets are being sent",
        _ => "not every owner gets a mail; tell them yourself",
    });
    Ok(())
}
