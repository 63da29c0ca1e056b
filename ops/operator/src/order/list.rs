//! `ops order list`: one page of the orders of all regions.

use crate::all_regions::{self, RegionAnswers};
use crate::{CommandContext, CommandFailure, output};
use anyhow::Result;
use cluster::ClusterFile;
use cluster::arbiter_client::ArbiterClient;
use cluster::client::AdminClient;
use region_api::body::Checked as _;
use region_api::venue_zone::venue_time_text;
use region_api::wire::{OrderCursor, OrderList, OrderSearch};
use region_api::{ConcertName, OrderNumber};
use serde_json::{Value, json};

/// Arguments of `ops order list`.
#[derive(Debug, clap::Args)]
pub(super) struct OrderListArgs {
    /// Name of the concert [default: all]
    concert: Option<ConcertName>,
    /// An order or invoice number, an e-mail address, a ticket's id or code, a payment's id, or the
    /// beginnings of the words of a name, an address or an invoice's recipient
    #[arg(long, value_name = "TEXT")]
    search: Option<String>,
    /// List only these orders of the concert
    #[arg(long, value_name = "KIND", value_parser = OrderSearch::ALL_KINDS.to_vec())]
    only: Option<String>,
    /// Most orders to show, up to 1000 [default: 50]
    #[arg(long, value_name = "N")]
    limit: Option<u16>,
    /// Continue a list: the value that its last page printed
    #[arg(long, value_name = "NEXT")]
    after: Option<OrderCursor>,
}

/// Prints what the regions answer, and fails afterwards if one is silent.
pub(super) async fn run(context: &CommandContext, args: OrderListArgs) -> Result<()> {
    let OrderListArgs { concert, search, only, limit, after } = args;
    let asked = OrderSearch { concert, search: search.unwrap_or_default(), only, limit, after };
    asked.check().map_err(|mistake| CommandFailure::Usage(format!("--{mistake}")))?;

    let cluster = ClusterFile::read(&context.home)?;
    let RegionAnswers { answers, missing_regions } =
        all_regions::post::<OrderList>(&cluster, OrderSearch::PATH, &asked).await?;
    let first_region = answers.first().map(|(region, _)| region.clone());
    let pages = answers.into_iter().map(|(_, page)| page).collect();
    let list = OrderList::merge(pages, asked.page_size());
    if let Some(concert) = &asked.concert
        && list.orders.is_empty()
        && first_region.is_some()
        && (cluster.regions.len() == 1 || ArbiterClient::of(&cluster).is_ok())
    {
        // Fails for a mistyped name. Several standalone regions have different concerts.
        let client = AdminClient::of(cluster.region(first_region.as_ref())?)?;
        client.get::<Value>(&format!("/v1/concerts/{concert}/definition")).await?;
    }

    if context.json {
        let mut report = json!(list);
        report["missing_regions"] = json!(missing_regions);
        output::json(&report)?;
    } else {
        print_list(list);
    }
    all_regions::fail_if_missing(&missing_regions, "orders")
}

fn print_list(list: OrderList) {
    if list.is_similar {
        output::note("No order has this address. These have the words before its @.");
    }
    let headings =
        ["concert", "order", "name", "e-mail", "tickets", "total", "state", "sold", "paid by"];
    let mut table = output::table(&headings);
    for order in list.orders {
        table.add_row([
            order.concert.to_string(),
            order.order,
            order.name.unwrap_or_default(),
            order.email.unwrap_or_default(),
            order.tickets.to_string(),
            order.total.to_string(),
            output::state_text(order.state),
            venue_time_text(order.time_zone.as_ref(), order.sold_at),
            order.paid_by,
        ]);
    }
    if table.is_empty() {
        output::line("No order was found.");
    } else {
        output::line(table);
    }

    if let Some(next) = list.next {
        output::line(format_args!("For older orders, add --after {next}"));
    }
    if list.is_behind {
        output::note("Some sales or refunds are not in this list yet.");
    }
}

/// The concert of a paid order, which its number does not name.
pub(crate) async fn find_concert(region: &AdminClient, order: &OrderNumber) -> Result<ConcertName> {
    let asked = OrderSearch { search: order.to_string(), ..OrderSearch::default() };
    let found: OrderList = region.post(OrderSearch::PATH, &asked).await?;
    let why = match &found.orders[..] {
        [only] => return Ok(only.concert.clone()),
        [] => format!("no paid order has the number {order}"),
        _ => format!("several orders fit {order}; give the whole number"),
    };
    Err(CommandFailure::Check(why).into())
}
