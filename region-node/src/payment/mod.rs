//! Paying for a hold. The transactions are in [`orders::payments`].

mod action;
pub(crate) mod api;
pub(crate) mod page;
pub(crate) mod webhook;
