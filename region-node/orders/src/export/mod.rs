//! This region's part of the export of a concert or a period, page by page.
//!
//! The list of tickets has three parts: the region's own tickets, those that it has inherited from
//! written-off regions, and payments that bought no ticket. Each page is one short transaction that
//! locks nothing, and is recorded in the audit log.

mod invoices;
mod pages;
mod period;
mod position;
mod shares;
pub(crate) mod sql;
pub(crate) mod tickets;
pub(crate) mod waiting_list;

pub use pages::{ExportError, ExportRequest, load_page};
pub use period::load_period_page;
pub use waiting_list::{count_list_entries, find_list_entries};
