//! The orders of an older copy of the database, before the region continues on it.
//!
//! [`restore_tickets`] books what the backup region's copies show. [`fit_into_rooms`] then ends the
//! orders whose tickets other regions have. Both can be repeated, and use the ordinary statements
//! for releases, sales and refunds, so the ledger explains every counter. [`OrderReissue`]
//! adds the orders that only the provider knows, and [`restore_invoices`] comes last.

pub(crate) mod copied_invoices;
pub(crate) mod copied_orders;
pub(crate) mod holds;
pub(crate) mod lost_orders;
pub(crate) mod rooms;

pub use copied_invoices::restore_invoices;
pub use copied_orders::restore_tickets;
pub use lost_orders::{LostOrder, OrderReissue};
pub use rooms::fit_into_rooms;
