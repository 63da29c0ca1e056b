//! Joining the queue of a concert.

pub(crate) mod action;
mod adjacent_seats;
pub(crate) mod api;
pub(crate) mod checked_form;
mod draw_size;
pub(crate) mod identity_document;
mod open_stock;
mod other_choice;
pub(crate) mod page;
mod proofs;
pub(crate) mod requirements;
mod sale_window;
pub(crate) mod takeover;
pub(crate) mod waiting_list_checks;
