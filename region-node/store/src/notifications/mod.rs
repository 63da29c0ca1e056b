//! Stores notifications in the transaction that they report. The crate `orders` delivers them.

pub mod event;
pub mod store;
