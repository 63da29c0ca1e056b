//! `ops order show` and `ops order pdf`.

use crate::invoice::{DocumentClient, require_new, write_new};
use crate::{CommandContext, living_regions, output};
use anyhow::{Context as _, Result, anyhow};
use cluster::ClusterFile;
use cluster::client::{AdminClient, ErrorAnswer};
use region_api::venue_zone::venue_time_text;
use region_api::wire::OrderDetails;
use region_api::{ConcertName, OrderNumber};
use serde_json::json;
use std::path::PathBuf;

/// The arguments that name an order.
#[derive(Debug, clap::Args)]
pub(super) struct NamedOrder {
    /// Name of the concert
    pub(super) concert: ConcertName,
    /// Order number on the buyer's receipt, such as EAST-3-1-57-KQXM
    order: OrderNumber,
}

impl NamedOrder {
    /// One of the order's routes.
    pub(super) fn route(&self, below: &str) -> String {
        format!("/v1/concerts/{}/orders/{}/{below}", self.concert, self.order)
    }

    /// Reads the order, and returns the client of the region that has it. After a write-off, that
    /// is another region than the number names.
    pub(super) async fn load(
        &self,
        context: &CommandContext,
    ) -> Result<(AdminClient, OrderDetails)> {
        let cluster = ClusterFile::read(&context.home)?;
        let mut regions = living_regions::fetch(&cluster).await;
        regions.sort_by_key(|it| it.region != self.order.region);

        let (route, mut errors) = (self.route("details"), Vec::new());
        for region in regions {
            let client = AdminClient::of(region)?;
            let answer = client.get::<OrderDetails>(&route).await;
            match answer {
                Ok(order) => return Ok((client, order)),
                Err(error) => errors.push(error),
            }
        }
        // A region that does not answer may have the order.
        let error = errors.into_iter().min_by_key(|error| error.is::<ErrorAnswer>());
        Err(error.unwrap_or_else(|| anyhow!("the profile has no region in service")))
    }
}

/// Runs `ops order show`.
pub(super) async fn run(context: &CommandContext, named: &NamedOrder) -> Result<()> {
    let (_, order) = named.load(context).await?;
    if context.json {
        return output::json(&order);
    }
    output::line(describe(&order));

    let mut events = Vec::new();
    for it in &order.invoices {
        events.push((it.issued_at, format!("{} {}", output::state_text(it.kind), it.number)));
    }
    events.extend(order.mails.iter().map(|it| (it.at, format!("mail {}: {}", it.event, it.state))));
    for it in &order.actions {
        let reason = it.reason.as_ref().map(|reason| format!(": {reason}")).unwrap_or_default();
        let mut text = format!("{}, by {}{reason}", it.action, it.operator);
        text.extend(it.amount.map(|amount| format!(" ({amount})")));
        text.extend(it.change.as_ref().map(|it| format!(" (from “{}” to “{}”)", it.from, it.to)));
        events.push((it.at, text));
    }
    events.sort_by_key(|(at, _)| *at);
    for (at, text) in events {
        output::line(format_args!("{}  {text}", venue_time_text(order.time_zone.as_ref(), at)));
    }
    Ok(())
}

/// Buyer, money and tickets.
pub(super) fn describe(order: &OrderDetails) -> String {
    let mut tickets = output::table(&["ticket", "state", "price", "details", "id"]);
    for ticket in &order.tickets {
        let details = [
            ticket.name.clone(),
            Some(order.tier_title.clone()),
            ticket.category.clone(),
            ticket.seat.as_ref().map(ToString::to_string),
            ticket.transferred.then(|| "given away".to_owned()),
        ];
        tickets.add_row([
            ticket.number.to_string(),
            ticket.state.as_str().to_owned(),
            ticket.price.to_string(),
            details.into_iter().flatten().collect::<Vec<_>>().join(", "),
            ticket.ticket.to_string(),
        ]);
    }

    let OrderDetails { order: number, concert_title, total, refunded, owed, .. } = order;
    let sold_at = venue_time_text(order.time_zone.as_ref(), order.sold_at);
    let name = order.name.as_deref().unwrap_or("no name");
    let buyer = match order.inherited {
        true => format!("not known, because {} was written off", order.region),
        false => format!("{name}, {}", order.email.as_deref().unwrap_or("no e-mail address")),
    };
    let way = order.paid_by.map_or("online", |way| way.as_str());
    format!(
        "Order {number} of {concert_title}, {sold_at}\nBuyer: {buyer}\n\
         Money: {total} paid ({way}), {refunded} refunded, {owed} still to go back\n\n{tickets}\n"
    )
}

/// Arguments of `ops order pdf`.
#[derive(Debug, clap::Args)]
pub(super) struct OrderPdfArgs {
    #[command(flatten)]
    named: NamedOrder,
    /// The PDF file, which must not exist [default: ORDER.pdf]
    #[arg(long, value_name = "FILE")]
    output: Option<PathBuf>,
}

/// Runs `ops order pdf`.
pub(super) async fn write_pdf(context: &CommandContext, args: OrderPdfArgs) -> Result<()> {
    let order = args.named.order.to_string();
    let file = args.output.unwrap_or_else(|| format!("{order}.pdf").into());
    require_new(&file, "--output")?;

    let cluster = ClusterFile::read(&context.home)?;
    let client = DocumentClient::of(cluster.region(Some(&args.named.order.region))?)?;
    let pdf = client.download(&args.named.route("pdf"), &order, "en").await?;
    write_new(&file, &pdf).with_context(|| format!("writing {}", file.display()))?;

    if context.json {
        return output::json(&json!({ "order": order, "file": file }));
    }
    output::line(format_args!("✓ tickets of {order} written to {}", file.display()));
    Ok(())
}
