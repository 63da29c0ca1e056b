//! Name and e-mail address of a buyer.

pub(crate) mod action;
pub(crate) mod api;
pub(crate) mod page;
