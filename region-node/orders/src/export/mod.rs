//! This region's part of a concert's export, page by page.
//!
//! The list of tickets has three parts: the region's own tickets, those that it has inherited from
//! written-off regions, and payments that bought no ticket. Each page is one short transaction that
//! locks nothing, and is recorded in the audit log.

mod invoices;
mod pages;
mod position;
mod shares;
pub(crate) mod sql;
mod tickets;

pub use pages::{ExportError, ExportRequest, load_page};
