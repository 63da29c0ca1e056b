//! The guest list and the box office: an operator issues tickets without the payment provider.

mod action;
mod anytime;
pub(crate) mod api;
pub(crate) mod guest_list;
mod seats;
