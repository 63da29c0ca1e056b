//! Draws: their status and public files, the ranks of a buyer's wishes, and the proof of an entry.
//!
//! The draw itself runs in `inventory::draws`. An entry is a reservation, so its waiting room is in
//! [`crate::reservation`].

mod action;
pub(crate) mod api;
pub(crate) mod files;
pub(crate) mod operators;
pub(crate) mod page;
pub(crate) mod proof_view;
pub(crate) mod wishes_page;
