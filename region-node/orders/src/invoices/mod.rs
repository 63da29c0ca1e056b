//! Invoices and credit notes of orders with a tax rate.
//!
//! Triggers note each sale and refund in `invoice_due`. [`numbering`] issues the documents later,
//! in batches. [`sale::invoices`] decides which documents an order lacks.

pub mod billing_address;
pub mod correction;
pub(crate) mod due_order;
pub mod issued;
pub mod numbered_order;
pub mod numbering;
mod tax_terms;
