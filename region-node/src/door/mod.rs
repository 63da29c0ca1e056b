//! The entrance: check-ins, lists of void tickets, the search for guests, and the scanner.

pub(crate) mod access;
mod action;
pub(crate) mod api;
pub(crate) mod guests;
pub(crate) mod page;
