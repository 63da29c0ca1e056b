//! The subcommands of `ops invoice`.

use super::{correct, export, pdf};
use crate::CommandContext;
use anyhow::Result;

/// Arguments of `ops invoice`.
#[derive(Debug, clap::Args)]
pub struct InvoiceArgs {
    #[command(subcommand)]
    command: InvoiceSubcommand,
}

#[derive(Debug, clap::Subcommand)]
enum InvoiceSubcommand {
    /// Write an invoice or a credit note to a PDF file
    Pdf(pdf::InvoiceFileArgs),
    /// Write an invoice or a credit note to an XML file by EN 16931
    Xml(pdf::InvoiceFileArgs),
    /// List the documents of a period as CSV, from all concerts and regions
    Export(export::InvoiceExportArgs),
    /// Cancel an order's invoice with a credit note, and issue a new one
    Correct(Box<correct::CorrectionArgs>),
}

/// Runs the subcommand.
pub async fn run(context: &CommandContext, args: InvoiceArgs) -> Result<()> {
    match args.command {
        InvoiceSubcommand::Pdf(args) => pdf::run(context, args, "pdf").await,
        InvoiceSubcommand::Xml(args) => pdf::run(context, args, "xml").await,
        InvoiceSubcommand::Export(args) => export::run(context, args).await,
        InvoiceSubcommand::Correct(args) => correct::run(context, *args).await,
    }
}
