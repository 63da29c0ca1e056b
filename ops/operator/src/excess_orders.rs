//! `ops concert excess`: lists orders above a buyer's ticket limit, and refunds them.
//!
//! Regions ask each other before they hold tickets. While one does not answer, they go on without
//! it, so a buyer may get more tickets than allowed. `ops verify` counts them too.

use crate::confirmation::Confirmation;
use crate::{CommandContext, output};
use anyhow::{Result, bail};
use cluster::ClusterFile;
use cluster::client::{AdminAccess, AdminClient};
use region_api::wire::ledger::{LedgerState, ReservationRow, ReservationRowState};
use region_api::wire::{RefundOrderAnswer, RefundOrderRequest};
use region_api::{ConcertName, IdentityHash, RegionName};
use serde::Serialize;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;
use verify::buyer_limits::{LimitKind, is_unchecked};
use verify::concert_books::ConcertBooks;

/// Arguments of `ops concert excess`.
#[derive(Debug, clap::Args)]
pub struct ExcessArgs {
    /// Name of the concert
    name: ConcertName,
    /// Refund the listed orders in full. Their tickets become void and are for sale again
    #[arg(long)]
    refund: bool,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// An order to refund, so that its buyer has no more tickets than allowed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ExcessOrder {
    /// The region that sold it.
    pub region: RegionName,
    /// Its queue entry.
    pub entry: i64,
    /// Its tickets.
    pub tickets: i64,
    /// Kind of the limit: `person`, `identity` or `code`.
    pub limited: &'static str,
    /// Hash of the person, the identity document or the personal code.
    pub buyer: Uuid,
    /// Tickets that the buyer has bought in all regions.
    pub bought: i64,
    /// The limit.
    pub most: i64,
}

/// Runs the command.
pub async fn run(context: &CommandContext, cluster: &ClusterFile, args: ExcessArgs) -> Result<()> {
    let http = cluster.http()?;
    let mut books = Vec::new();
    for region in &cluster.regions {
        match ConcertBooks::read(&http, &AdminAccess::of(region)?, &args.name).await {
            // Such as the old database of a region that was written off.
            Ok(of_region) if of_region.state.halted.is_some() => output::note(format_args!(
                "tickets of region {} are not counted: its sale is halted",
                region.region
            )),
            Ok(of_region) => books.push(of_region),
            Err(error) => output::note(format_args!(
                "tickets of region {} are not counted: {error:#}",
                region.region
            )),
        }
    }
    if books.is_empty() {
        bail!("no region that can be reached sells a concert {}", args.name);
    }
    let orders = find_excess_orders(&books);
    if !context.json {
        print_table(&orders);
    }
    let (mut refunded, mut failed) = (0, 0);
    if args.refund && !orders.is_empty() {
        let tickets: i64 = orders.iter().map(|order| order.tickets).sum();
        let what = format!(
            "{} orders with {tickets} tickets of {} will be refunded in full. Their tickets become \
             void at once, also if the buyers have printed them.",
            orders.len(),
            args.name
        );
        args.confirmation.ask(&what, args.name.as_str())?;
        for order in &orders {
            match refund(cluster, &args.name, order).await {
                Ok(is_new) => refunded += u32::from(is_new),
                Err(error) => {
                    failed += 1;
                    let ExcessOrder { region, entry, .. } = order;
                    output::note(format_args!("{entry} in {region} is not refunded: {error:#}"));
                }
            }
        }
    }
    if context.json {
        let concert = &args.name;
        let answer = json!({ "concert": concert, "orders": orders, "refunded": refunded });
        output::json(&answer)?;
    } else if args.refund {
        output::line(format_args!("✓ {refunded} orders refunded"));
    }
    if failed > 0 {
        bail!("{failed} orders could not be refunded; repeat the command");
    }
    Ok(())
}

/// Returns whether the order was refunded now, and not before.
async fn refund(cluster: &ClusterFile, name: &ConcertName, order: &ExcessOrder) -> Result<bool> {
    let reason =
        format!("{} tickets of one {}, of at most {}", order.bought, order.limited, order.most);
    let body =
        RefundOrderRequest { entry: order.entry, ticket_numbers: None, reason, above_limit: None };
    let region = AdminClient::of(cluster.region(Some(&order.region))?)?;
    let path = format!("/v1/concerts/{name}/refund-order");
    let answer: RefundOrderAnswer = region.post(&path, &body).await?;
    if let (Some(price), Some(_)) = (answer.amount, answer.paid_by) {
        let money = crate::box_office::describe_refund(price, answer.paid_by);
        output::note(format_args!("entry {} in {}: {money}", order.entry, order.region));
    }
    Ok(answer.refunded)
}

/// Chooses the orders to refund: for each buyer above a limit the latest ones, until the rest is
/// within it. Tickets on hold do not count, since they may still expire. Buyers who got all their
/// tickets while the regions answered are left alone. A limit that was lowered after an order does
/// not apply to it. `books` are those of one concert.
pub fn find_excess_orders(books: &[ConcertBooks]) -> Vec<ExcessOrder> {
    let mut sold: BTreeMap<(LimitKind, Uuid), Vec<(&LedgerState, &ReservationRow)>> =
        BTreeMap::new();
    let mut unchecked: BTreeSet<(LimitKind, Uuid)> = BTreeSet::new();
    for books in books {
        let orders = books.reservations.iter();
        for order in orders.filter(|order| order.state == ReservationRowState::Sold) {
            for buyer in LimitKind::buyers_of(order) {
                sold.entry(buyer).or_default().push((&books.state, order));
                if is_unchecked(order.held_at, &books.state.unchecked_regions) {
                    unchecked.insert(buyer);
                }
            }
        }
    }
    sold.retain(|buyer, _| unchecked.contains(buyer));
    let mut excess: Vec<ExcessOrder> = Vec::new();
    for ((kind, buyer), mut orders) in sold {
        let bought = count_tickets(&orders);
        // An order may exceed both limits.
        orders.retain(|(state, order)| {
            !excess.iter().any(|found| found.region == state.region && found.entry == order.entry)
        });
        orders.sort_by_key(|(state, order)| (order.held_at, &state.region, order.entry));
        while let Some(&(state, order)) = orders.last() {
            let most = kind.highest_since(order.held_at, state);
            if count_tickets(&orders) <= most {
                break;
            }
            orders.pop();
            excess.push(ExcessOrder {
                region: state.region.clone(),
                entry: order.entry,
                tickets: (order.quantity - order.refunded_tickets).into(),
                limited: code_number(buyer).map_or(kind.as_str(), |_| "code"),
                buyer,
                bought,
                most,
            });
        }
    }
    excess
}

fn code_number(buyer: Uuid) -> Option<u32> {
    IdentityHash::from_uuid(buyer).code_number()
}

fn count_tickets(orders: &[(&LedgerState, &ReservationRow)]) -> i64 {
    orders.iter().map(|(_, order)| i64::from(order.quantity - order.refunded_tickets)).sum()
}

fn print_table(orders: &[ExcessOrder]) {
    if orders.is_empty() {
        return output::line("no buyer got more tickets than allowed while a region was away");
    }
    let mut table =
        output::table(&["region", "entry", "tickets", "limit of", "buyer", "bought", "most"]);
    for order in orders {
        table.add_row([
            order.region.to_string(),
            order.entry.to_string(),
            order.tickets.to_string(),
            order.limited.to_owned(),
            code_number(order.buyer).map_or_else(|| order.buyer.to_string(), |it| it.to_string()),
            order.bought.to_string(),
            order.most.to_string(),
        ]);
    }
    output::line(table);
}
