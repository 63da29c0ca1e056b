//! Transfers of tickets: the owner's link, and its acceptance. The transactions are in
//! [`orders::tickets::transfers`].

mod action;
pub(crate) mod api;
pub(crate) mod page;
