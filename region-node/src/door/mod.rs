//! The entrance: check-ins, lists of void tickets, and the page for scanning.

mod action;
pub(crate) mod api;
pub(crate) mod page;
