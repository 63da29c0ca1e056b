//! The waiting list as buyers see it: they enter, confirm their address, and leave.

pub(crate) mod action;
pub(crate) mod api;
pub(crate) mod draw_link;
mod entry_view;
pub(crate) mod links;
pub(crate) mod operators;
mod outlook;
pub(crate) mod page;
mod place;
pub(crate) mod position;
mod regions;
