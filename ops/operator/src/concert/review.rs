//! `ops concert review`: lists the orders of one payer or mailbox that together are above the limit
//! per person, and refunds the surplus.
//!
//! A refunded order leaves the review and changes no other decision, so a run can be repeated.

use super::limits::{PAYER_SEARCH_POLL, PAYER_SEARCH_STALL};
use crate::all_regions::{self, RegionAnswers};
use crate::confirmation::Confirmation;
use crate::{CommandContext, CommandFailure, output};
use anyhow::{Result, bail};
use clap::builder::{PossibleValuesParser, TypedValueParser as _};
use cluster::ClusterFile;
use cluster::client::{AdminClient, ErrorAnswer};
use region_api::limits::PER_PERSON_MAX;
use region_api::review::{GroupBy, GroupedOrder, Review, ReviewPage, ReviewedOrder};
use region_api::wire::RefundOrderAnswer;
use region_api::{ConcertName, OrderNumber, RegionName};
use serde_json::json;
use std::collections::BTreeMap;
use std::time::Instant;

/// Arguments of `ops concert review`.
#[derive(Debug, clap::Args)]
pub(super) struct ReviewArgs {
    /// Name of the concert
    name: ConcertName,
    /// Tickets that a person may keep. By default the concert's limit per person
    #[arg(long, value_name = "N")]
    #[arg(value_parser = clap::value_parser!(u16).range(1..=i64::from(PER_PERSON_MAX)))]
    limit: Option<u16>,
    /// List only one kind of groups. Only those by payer select orders, because people share names,
    /// and anybody can type another buyer's address
    #[arg(long, value_parser = PossibleValuesParser::new(GROUP_KINDS).map(parse_by))]
    by: Option<GroupBy>,
    /// Refund the selected orders in full. Their tickets become void and are for sale again
    #[arg(long)]
    refund: bool,
    /// Do not select these orders
    #[arg(long, value_name = "ORDER", num_args = 1.., value_parser = parse_order)]
    except: Vec<OrderNumber>,
    /// Select these orders too, even if their tickets are used or transferred
    #[arg(long, value_name = "ORDER", num_args = 1.., value_parser = parse_order)]
    also: Vec<OrderNumber>,
    #[command(flatten)]
    confirmation: Confirmation,
}

const GROUP_KINDS: [&str; 3] = ["payer", "account-holder", "mailbox"];

fn parse_by(text: String) -> GroupBy {
    match text.as_str() {
        "payer" => GroupBy::Payer,
        "account-holder" => GroupBy::AccountHolder,
        _ => GroupBy::Mailbox,
    }
}

fn parse_order(text: &str) -> Result<OrderNumber, String> {
    let number = text.parse::<OrderNumber>().map_err(|error| error.to_string())?;
    let lacks = || "the order number lacks its last four letters".to_owned();
    number.has_check_letters().then_some(number).ok_or_else(lacks)
}

/// Runs the command.
pub(super) async fn run(
    context: &CommandContext,
    cluster: &ClusterFile,
    args: ReviewArgs,
) -> Result<()> {
    let path = format!("/v1/concerts/{}/review", args.name);
    let RegionAnswers { answers, mut missing_regions } =
        all_regions::post::<ReviewPage>(cluster, &path, &json!({})).await?;
    let mut pages = Vec::new();
    for (region, _) in answers {
        match read_region(cluster, &region, &path).await {
            Ok(of_region) => pages.extend(of_region),
            Err(error) => {
                output::note(format_args!("{region}: {error:#}"));
                missing_regions.push(region);
            }
        }
    }
    if pages.is_empty() {
        return all_regions::fail_if_missing(&missing_regions, "orders");
    }

    let mut review = Review::new(pages, args.limit, args.by);
    let chosen = choose_orders(&review, &args, &missing_regions)?;
    for listed in review.groups.iter_mut().flat_map(|group| &mut group.orders) {
        listed.selected = chosen.contains_key(&listed.order.order);
    }
    if !context.json {
        print_groups(&review);
    }

    let mut outcome = RefundCounts::default();
    if args.refund && !chosen.is_empty() {
        outcome = refund_orders(cluster, &args, &chosen).await?;
    }
    if context.json {
        output::json(&json!({
            "concert": args.name, "limit": review.limit, "groups": review.groups,
            "orders": review.orders.len(), "without_payer": review.without_payer(),
            "unsearched": review.unsearched(), "inherited": review.inherited,
            "refunded": outcome.refunded, "missing_regions": missing_regions,
        }))?;
    } else if args.refund {
        output::line(format_args!("✓ {} orders refunded", outcome.refunded));
    } else if !chosen.is_empty() {
        output::line(format_args!("{} orders are selected; --refund cancels them.", chosen.len()));
    }
    if outcome.failed > 0 {
        bail!("{} orders could not be refunded; repeat the command", outcome.failed);
    }
    all_regions::fail_if_missing(&missing_regions, "orders")
}

/// Waits for the region's search, and reads all its pages.
async fn read_region(
    cluster: &ClusterFile,
    region: &RegionName,
    path: &str,
) -> Result<Vec<ReviewPage>> {
    let node = AdminClient::of(cluster.region(Some(region))?)?;
    let progress = format!("{path}?orders=false");
    let step = output::ProgressStep::begin(format!("{region} looks up who paid:"));
    let (mut listed, mut advanced_at) = (0, Instant::now());
    while let Some(search) = node.get::<ReviewPage>(&progress).await?.search {
        if search.listed != listed {
            (listed, advanced_at) = (search.listed, Instant::now());
        } else if advanced_at.elapsed() > PAYER_SEARCH_STALL {
            step.failed();
            let why = search.failure.as_deref().unwrap_or("no node works on it");
            bail!("the search for payers does not advance: {why}");
        }
        step.show(format_args!("{} payments are left", search.left));
        tokio::time::sleep(PAYER_SEARCH_POLL).await;
    }
    step.done("done");

    let mut pages = vec![node.get::<ReviewPage>(path).await?];
    while let Some(after) = pages.last().and_then(|page| page.next) {
        pages.push(node.get(&format!("{path}?after={after}")).await?);
    }
    Ok(pages)
}

/// The orders to refund, by their numbers.
fn choose_orders(
    review: &Review,
    args: &ReviewArgs,
    missing_regions: &[RegionName],
) -> Result<BTreeMap<String, ReviewedOrder>> {
    let mut chosen =
        BTreeMap::from_iter(review.selected().map(|it| (it.order.clone(), it.clone())));
    for number in args.also.iter().map(OrderNumber::to_string) {
        match review.orders.get(&number) {
            Some(order) => chosen.extend([(number, order.clone())]),
            // An earlier run may have refunded it.
            None => output::note(format_args!("{number} is not among the orders with tickets")),
        }
    }
    for number in &args.except {
        let text = number.to_string();
        if !review.orders.contains_key(&text) && !missing_regions.contains(&number.region) {
            let why = format!("nothing was done: {text} is not among the orders with tickets");
            return Err(CommandFailure::Usage(why).into());
        }
        chosen.remove(&text);
    }
    Ok(chosen)
}

#[derive(Default)]
struct RefundCounts {
    refunded: u32,
    failed: u32,
}

async fn refund_orders(
    cluster: &ClusterFile,
    args: &ReviewArgs,
    chosen: &BTreeMap<String, ReviewedOrder>,
) -> Result<RefundCounts> {
    let tickets: u64 = chosen.values().map(|order| u64::from(order.tickets)).sum();
    let what = format!(
        "{} orders with {tickets} tickets of {} will be refunded in full. Their tickets become \
         void at once, and their buyers get a mail that names the limit.",
        chosen.len(),
        args.name
    );
    args.confirmation.ask(&what, args.name.as_str())?;

    let path = format!("/v1/concerts/{}/refund-order", args.name);
    let step = output::ProgressStep::begin("refunding");
    let mut counts = RefundCounts::default();
    for region in &cluster.regions {
        let (node, mut is_silent) = (AdminClient::of(region)?, false);
        for order in chosen.values().filter(|order| order.region == region.region) {
            if is_silent {
                counts.failed += 1;
                continue;
            }
            let request = order.refund_request(!order.is_untouched());
            match node.post::<RefundOrderAnswer>(&path, &request).await {
                Ok(answer) => counts.refunded += u32::from(answer.refunded),
                Err(error) => {
                    output::note(format_args!("{} is not refunded: {error:#}", order.order));
                    is_silent = !error.is::<ErrorAnswer>();
                    counts.failed += 1;
                }
            }
            step.show(format_args!("{} of {}", counts.refunded, chosen.len()));
        }
    }
    step.done(format_args!("{} of {}", counts.refunded, chosen.len()));
    Ok(counts)
}

fn print_groups(review: &Review) {
    if review.groups.is_empty() {
        output::line(format_args!("No group of orders has more than {} tickets.", review.limit));
    }
    for group in &review.groups {
        let common = match group.by {
            GroupBy::Payer => "One card or account",
            GroupBy::AccountHolder => "One name at one bank, which two people can share",
            GroupBy::Mailbox => "One e-mail address, which anybody can type",
        };
        let mut table = output::table(&["order", "held at", "tickets", "proposal"]);
        for GroupedOrder { order, selected } in &group.orders {
            let proposal = match (selected, order.used, order.transferred) {
                (true, ..) => "cancel",
                (false, true, _) => "keep: used",
                (false, _, true) => "keep: transferred",
                _ => "keep",
            };
            let (held_at, tickets) = (order.held_at.to_string(), order.tickets.to_string());
            table.add_row([order.order.clone(), held_at, tickets, proposal.to_owned()]);
        }
        let (orders, tickets) = (group.orders.len(), group.tickets);
        output::line(format_args!("{common}: {orders} orders, {tickets} tickets\n{table}\n"));
    }
    for gap in review.gaps() {
        output::line(gap);
    }
    output::line("Wallets and virtual cards can make one person look like several payers.");
}
