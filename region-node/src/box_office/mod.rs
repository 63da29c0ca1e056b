//! The guest list and the box office: an operator issues tickets without the payment provider.

mod action;
pub(crate) mod api;
