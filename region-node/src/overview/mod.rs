//! Everything that a buyer has in all regions, and "Find my tickets".

pub(crate) mod action;
pub(crate) mod api;
pub(crate) mod find_tickets;
mod link_mails;
pub(crate) mod mine;
mod transfer_rows;
