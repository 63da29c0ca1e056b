//! Tickets for their owners: as JSON, as a page and as a PDF file.

pub(crate) mod action;
pub(crate) mod api;
pub(crate) mod google_passes;
pub(crate) mod page;
mod printed_ticket;
pub(crate) mod return_rules;
pub(crate) mod seat_view;
pub(crate) mod ticket_view;
mod wallet;
