//! The ledger pages of the operators' API, from which `ops verify` recomputes all numbers.
//!
//! A concert has the kinds `draw_entry` and `draw_place` once the entry of its draw has opened,
//! `invoice` and `invoice_due` if it has invoices, and `list_entry` if its waiting list has
//! entries. These rows have no names and addresses. With seats, a page may have fewer rows.

mod draw_rows;
mod invoice_rows;
mod page;
mod rows;
mod waiting_list_rows;

pub use draw_rows::*;
pub use invoice_rows::*;
pub use page::*;
pub use rows::*;
pub use waiting_list_rows::*;
