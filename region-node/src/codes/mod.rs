//! Codes, which open a presale, hidden tiers or discounts.

pub(crate) mod action;
pub(crate) mod api;
pub(crate) mod join_terms;
pub(crate) mod of_hold;
