//! More time for a hold. The statement is in [`inventory::more_time`].

mod action;
pub(crate) mod api;
pub(crate) mod page;
