//! `ops order resend`, `ops order change-address`, `ops order rename` and `ops ticket void`.

use super::show::{NamedOrder, describe};
use crate::confirmation::Confirmation;
use crate::{CommandContext, output};
use anyhow::Result;
use region_api::EmailAddress;
use region_api::wire::{AddressChange, NameChange, OrderChanged, ResendRequest, VoidRequest};

/// Runs `ops order resend`.
pub(super) async fn resend(context: &CommandContext, named: &NamedOrder) -> Result<()> {
    let (region, order) = named.load(context).await?;
    let done = region.post(&named.route("resend"), &ResendRequest::default()).await?;
    let to = order.email.unwrap_or_default();
    report(context, done, &format!("the tickets are being sent to {to}"))
}

/// Arguments of `ops order change-address`.
#[derive(Debug, clap::Args)]
pub(super) struct ChangeAddressArgs {
    #[command(flatten)]
    named: NamedOrder,
    /// The address that gets the tickets and all later mails
    #[arg(long, value_name = "ADDRESS", required_unless_present = "name")]
    email: Option<EmailAddress>,
    /// The buyer's name [default: as before]
    #[arg(long)]
    name: Option<String>,
}

/// Runs `ops order change-address`.
pub(super) async fn change_address(
    context: &CommandContext,
    args: ChangeAddressArgs,
) -> Result<()> {
    let ChangeAddressArgs { named, email, name } = args;
    let (region, _) = named.load(context).await?;
    let email = email.map(|address| address.as_str().to_owned());
    let change = AddressChange { email, name, request_id: None };
    let done: OrderChanged = region.put(&named.route("contact"), &change).await?;

    let mail = if done.mailed { "the tickets are being sent" } else { "no mail was sent" };
    let text = format!("saved; {mail}; new codes: {}", done.tickets);
    report(context, done, &text)
}

/// Arguments of `ops order rename`.
#[derive(Debug, clap::Args)]
pub(super) struct RenameArgs {
    #[command(flatten)]
    named: NamedOrder,
    /// The ticket: 2 for "Ticket 2 of 4"
    #[arg(long, value_name = "NUMBER")]
    ticket: u16,
    /// Its new name
    #[arg(long)]
    name: String,
}

/// Runs `ops order rename`.
pub(super) async fn rename(context: &CommandContext, args: RenameArgs) -> Result<()> {
    let RenameArgs { named, ticket, name } = args;
    let (region, _) = named.load(context).await?;
    let change = NameChange { ticket_number: ticket, name, request_id: None };
    let done: OrderChanged = region.put(&named.route("name"), &change).await?;

    let code = if done.tickets > 0 { "the ticket has a new code" } else { "the code stays" };
    let mail = if done.mailed { "it is being sent" } else { "no mail was sent: tell its owner" };
    report(context, done, &format!("saved; {code}; {mail}"))
}

/// Arguments of `ops ticket void`.
#[derive(Debug, clap::Args)]
pub(crate) struct VoidTicketArgs {
    #[command(flatten)]
    named: NamedOrder,
    /// Void only this ticket: 2 for "Ticket 2 of 4". May be repeated [default: all]
    #[arg(long = "ticket", value_name = "NUMBER")]
    tickets: Vec<u16>,
    /// Reason for voiding. Stored in the region's audit log
    #[arg(long)]
    reason: String,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// Runs `ops ticket void`.
pub(crate) async fn void_tickets(context: &CommandContext, args: VoidTicketArgs) -> Result<()> {
    let VoidTicketArgs { named, tickets, reason, confirmation } = args;
    let (region, order) = named.load(context).await?;
    let which =
        if tickets.is_empty() { "All tickets".to_owned() } else { format!("Tickets {tickets:?}") };
    let what = format!(
        "{}\n{which} of this order will be void for good. No money goes back, and they are not \
         sold again. A buyer with an address gets a mail.",
        describe(&order)
    );
    confirmation.ask(&what, named.concert.as_str())?;

    let request = VoidRequest { ticket_numbers: (!tickets.is_empty()).then_some(tickets), reason };
    let done: OrderChanged = region.post(&named.route("void"), &request).await?;
    report(context, done, &format!("voided tickets: {}", done.tickets))
}

fn report(context: &CommandContext, done: OrderChanged, change: &str) -> Result<()> {
    if context.json {
        return output::json(&done);
    }
    let text = if done.changed { change } else { "nothing was changed: this was done already" };
    output::line(format_args!("✓ {text}"));
    Ok(())
}
