//! `ops invoice`: invoices and credit notes by number and by period, and their correction.

mod command;
mod correct;
mod export;
mod pdf;

pub use command::InvoiceArgs;
pub use command::run;
pub(crate) use pdf::{DocumentClient, fetch_pdf, require_new, write_new};
