//! The entrance: check-ins, lists of void tickets, the search for guests, and the page for scanning.

pub(crate) mod access;
mod action;
pub(crate) mod api;
pub(crate) mod guests;
pub(crate) mod page;
