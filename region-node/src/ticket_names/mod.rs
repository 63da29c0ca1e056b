//! The names that a buyer gives for the tickets of a concert that is `named`.

pub(crate) mod action;
pub(crate) mod api;
pub(crate) mod page;
