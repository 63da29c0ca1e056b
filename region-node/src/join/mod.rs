//! Joining the queue of a concert.

pub(crate) mod action;
pub(crate) mod api;
pub(crate) mod page;
pub(crate) mod takeover;
