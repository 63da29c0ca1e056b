//! The subcommands of `ops order`.

use super::changes::{self, ChangeAddressArgs, RenameArgs};
use super::list::{self, OrderListArgs};
use super::other_seats::{self, ReseatArgs};
use super::show::{self, NamedOrder, OrderPdfArgs};
use crate::CommandContext;
use anyhow::Result;

/// Arguments of `ops order`.
#[derive(Debug, clap::Args)]
pub struct OrderArgs {
    #[command(subcommand)]
    command: OrderSubcommand,
}

#[derive(Debug, clap::Subcommand)]
enum OrderSubcommand {
    /// List or search the paid orders of all regions, the newest first
    List(OrderListArgs),
    /// Show the buyer, tickets, money and mails of an order
    Show(NamedOrder),
    /// Mail the tickets to the buyer again
    Resend(NamedOrder),
    /// Mail the tickets to another address, and end the former links and codes
    ChangeAddress(ChangeAddressArgs),
    /// Put another name on a ticket, replace its code, and mail it to its owner
    Rename(RenameArgs),
    /// Give tickets other seats at the same price, and mail them to their owners
    Reseat(Box<ReseatArgs>),
    /// Write the tickets of an order to a PDF file
    Pdf(OrderPdfArgs),
}

/// Runs the subcommand.
pub async fn run(context: &CommandContext, args: OrderArgs) -> Result<()> {
    match args.command {
        OrderSubcommand::List(args) => list::run(context, args).await,
        OrderSubcommand::Show(named) => show::run(context, &named).await,
        OrderSubcommand::Resend(named) => changes::resend(context, &named).await,
        OrderSubcommand::ChangeAddress(args) => changes::change_address(context, args).await,
        OrderSubcommand::Rename(args) => changes::rename(context, args).await,
        OrderSubcommand::Reseat(args) => other_seats::run(context, *args).await,
        OrderSubcommand::Pdf(args) => show::write_pdf(context, args).await,
    }
}
