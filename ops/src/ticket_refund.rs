//! `ops ticket refund`: refunds an order, or some of its tickets, in the region that sold it.

use crate::cli::{CommandContext, CommandFailure};
use crate::confirmation::Confirmation;
use crate::output;
use anyhow::{Result, anyhow};
use harness::cluster::ClusterFile;
use harness::cluster::client::AdminClient;
use region_api::wire::{RefundOrderAnswer, RefundOrderRequest};
use region_api::{ConcertName, Entry, RegionName};

/// Arguments of `ops ticket refund`.
#[derive(Debug, clap::Args)]
pub struct RefundArgs {
    /// Name of the concert
    concert: ConcertName,
    /// Order number on the buyer's receipt, such as EAST-3-1-57
    #[arg(value_parser = parse_order_number)]
    order: OrderNumber,
    /// Refund only this ticket: 2 for "Ticket 2 of 4". May be repeated [default: all]
    #[arg(long = "ticket", value_name = "NUMBER")]
    tickets: Vec<u16>,
    /// Reason for the refund. Stored in the region's audit log
    #[arg(long)]
    reason: String,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct OrderNumber {
    region: RegionName,
    entry: Entry,
}

/// Runs the command. Fails if there was nothing to refund.
pub async fn run(context: &CommandContext, args: RefundArgs) -> Result<()> {
    let RefundArgs { concert, order, tickets, reason, confirmation } = args;
    let cluster = ClusterFile::read(&context.home)?;
    let region = AdminClient::of(cluster.region(Some(&order.region))?)?;
    let which =
        if tickets.is_empty() { "All tickets".into() } else { format!("Tickets {tickets:?}") };
    let what = format!(
        "{which} of this order will be refunded, also if they were used. They become void at once \
         and are for sale again."
    );
    confirmation.ask(&what, concert.as_str())?;
    let ticket_numbers = (!tickets.is_empty()).then_some(tickets);
    let body = RefundOrderRequest { entry: order.entry.to_i64(), ticket_numbers, reason };
    let path = format!("/v1/concerts/{concert}/refund-order");
    let answer: RefundOrderAnswer = region.post(&path, &body).await?;
    if context.json {
        output::json(&answer)?;
    }
    let Some(money) = answer.amount else {
        let why = format!(
            "nothing was refunded: {concert} has no such paid order, or these tickets were \
             refunded before"
        );
        return Err(CommandFailure::Check(why).into());
    };
    if !context.json {
        output::line(format_args!(
            "✓ refunded tickets: {}; {} {} (minor units) go back to the buyer",
            answer.tickets, money.amount, money.currency
        ));
    }
    Ok(())
}

/// Parses `REGION-SHARD-GENERATION-SEQUENCE`. The name of a region may contain hyphens.
fn parse_order_number(text: &str) -> Result<OrderNumber> {
    let parse = || {
        let mut parts = text.trim().rsplitn(4, '-');
        let sequence = parts.next()?.parse().ok()?;
        let (generation, shard) = (parts.next()?.parse().ok()?, parts.next()?.parse().ok()?);
        let region = RegionName::new(&parts.next()?.to_lowercase()).ok()?;
        Some(OrderNumber { region, entry: Entry::new(shard, generation, sequence)? })
    };
    parse().ok_or_else(|| anyhow!("write the order number as on the receipt, such as EAST-3-1-57"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_order_number_is_read_as_on_the_receipt() {
        let order = parse_order_number("SOUTH-EAST-3-1-57").unwrap();
        assert_eq!(order.region.as_str(), "south-east");
        assert_eq!(Some(order.entry), Entry::new(3, 1, 57));
        for wrong in ["", "3-1-57", "EAST-3-1", "EAST-3-1-x"] {
            assert!(parse_order_number(wrong).is_err(), "{wrong}");
        }
    }
}
