//! `ops ticket refund`: refunds an order, some of its tickets or an amount, in the region that
//! sold it.

use crate::confirmation::Confirmation;
use crate::{CommandContext, CommandFailure, output};
use anyhow::Result;
use cluster::ClusterFile;
use cluster::client::{AdminClient, ErrorAnswer};
use region_api::wire::{
    OrderHistory, OrderStep, RefundAmountRequest, RefundOrderAnswer, RefundOrderRequest,
    RefundPreview, RefundPreviewRequest,
};
use region_api::{ConcertName, Money, OrderNumber};
use reqwest::StatusCode;
use uuid::Uuid;

/// Beginnings of the names of those steps in a history by which an operator recognises the order.
const SHOWN_STEPS: [&str; 5] = ["hold.", "payment.succeeded", "ticket", "refund.", "reservation."];

/// Arguments of `ops ticket refund`.
#[derive(Debug, clap::Args)]
pub struct RefundArgs {
    /// Name of the concert
    concert: ConcertName,
    /// Order number on the buyer's receipt, such as EAST-3-1-57-KQXM
    order: OrderNumber,
    /// Refund only this ticket: 2 for "Ticket 2 of 4". May be repeated [default: all]
    #[arg(long = "ticket", value_name = "NUMBER")]
    tickets: Vec<u16>,
    /// Refund only this much in all, such as 12.50EUR. The tickets stay valid
    #[arg(long, value_name = "PRICE", value_parser = Money::parse_tier_price)]
    amount: Option<Money>,
    /// Repeat an earlier request for an amount, which is refunded once [default: a new id]
    #[arg(long, value_name = "UUID", requires = "amount")]
    request_id: Option<Uuid>,
    /// Reason for the refund. Stored in the region's audit log
    #[arg(long)]
    reason: String,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// Runs the command. Fails if there was nothing to refund.
pub async fn run(context: &CommandContext, args: RefundArgs) -> Result<()> {
    let RefundArgs { concert, order, tickets, amount, request_id, reason, confirmation } = args;
    let cluster = ClusterFile::read(&context.home)?;
    let region = AdminClient::of(cluster.region(Some(&order.region))?)?;
    let entry = show_order(&region, &concert, &order).await?;
    let which =
        if tickets.is_empty() { "All tickets".into() } else { format!("Tickets {tickets:?}") };
    let what = match amount {
        Some(amount) => {
            format!("{which} of this order will get {amount} back in all, and stay valid.")
        }
        None => format!(
            "{which} of this order will be refunded, also if they were used. They become void at \
             once and are for sale again."
        ),
    };
    let ticket_numbers = (!tickets.is_empty()).then_some(tickets);
    // A number without check letters has no preview.
    let path = format!("/v1/concerts/{concert}/orders/{order}/refund-preview");
    let request = RefundPreviewRequest { ticket_numbers: ticket_numbers.clone() };
    let preview = region.post::<RefundPreview>(&path, &request).await.ok();
    if let Some(preview) = preview.filter(|_| amount.is_none()) {
        preview.explain().iter().for_each(output::note);
        output::note(format_args!("{} goes back.", preview.amount));
    }
    confirmation.ask(&what, concert.as_str())?;
    if let Some(amount) = amount {
        let request_id = request_id.unwrap_or_else(Uuid::new_v4);
        let body = RefundAmountRequest { request_id, entry, ticket_numbers, amount, reason };
        return refund_amount(context, &region, &concert, &body).await;
    }
    let body = RefundOrderRequest { entry, ticket_numbers, reason, above_limit: None };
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
            "✓ refunded tickets: {}; {}",
            answer.tickets,
            crate::box_office::describe_refund(
                preview.map_or(money, |it| it.amount),
                answer.paid_by
            )
        ));
    }
    Ok(())
}

/// Succeeds also if the request repeats an earlier one.
async fn refund_amount(
    context: &CommandContext,
    region: &AdminClient,
    concert: &ConcertName,
    body: &RefundAmountRequest,
) -> Result<()> {
    // Before the request, because the command may be killed while it waits.
    let id = body.request_id;
    output::note(format_args!("If this is interrupted, repeat the command with --request-id {id}"));
    let path = format!("/v1/concerts/{concert}/refund-amount");
    let answer: RefundOrderAnswer = region.post(&path, body).await?;
    if context.json {
        return output::json(&answer);
    }
    let money = crate::box_office::describe_refund(body.amount, answer.paid_by);
    match answer.refunded {
        true => output::line(format_args!("✓ {money}; the tickets stay valid")),
        false => output::line(format_args!("✓ an earlier request has refunded this: {money}")),
    }
    Ok(())
}

/// Shows the order to the operator, and returns its entry in the ledger.
async fn show_order(
    region: &AdminClient,
    concert: &ConcertName,
    order: &OrderNumber,
) -> Result<i64> {
    if !order.has_check_letters() {
        output::note(format_args!(
            "warning: {order} has no check letters, so it may be the number of another buyer. \
             Compare concert, price and time with the receipt."
        ));
    }

    let is_missing = |error: &anyhow::Error| {
        error.downcast_ref::<ErrorAnswer>().is_some_and(|it| it.status == StatusCode::NOT_FOUND)
    };
    let path = format!("/v1/concerts/{concert}/orders/{order}");
    let OrderHistory { entry, amount, steps, .. } = match region.get(&path).await {
        Ok(history) => history,
        Err(error) if !is_missing(&error) => return Err(error),
        Err(error) => {
            let why = format!(
                "nothing was refunded: {order} was not found in {concert}; compare both with the \
                 receipt ({error})"
            );
            return Err(CommandFailure::Check(why).into());
        }
    };

    let price = amount.map_or("no tickets".to_owned(), |it| it.to_string());
    output::note(format_args!("Order {order} of {concert}: {price}"));
    for OrderStep { at, step, text, .. } in steps {
        if SHOWN_STEPS.iter().any(|start| step.starts_with(start)) {
            output::note(format_args!("  {at}  {step:<20}  {text}"));
        }
    }
    Ok(entry)
}
