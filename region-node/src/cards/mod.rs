//! Saving a card for a draw. The transactions and the charges are in [`orders::payments::cards`].

mod action;
pub(crate) mod api;
pub(crate) mod page;
