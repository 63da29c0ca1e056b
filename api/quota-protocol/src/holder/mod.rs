//! The holder: a region's half of the protocol, stored in the region's database. It spends only
//! tickets that it was granted, and only after its database was registered.
//!
//! This holder keeps its rows in memory. The model and the simulation run on it, and
//! [`crate::conformance`] compares the holder in SQL with it, action by action.

mod actions;
#[cfg(test)]
mod continuation;
mod messages;
mod seats;
mod state;

pub use actions::{ActionEffect, ActionRefused, BuyerOrder, HolderAction, OrderState};
pub use messages::{HaltReason, RegistrationStep};
pub use seats::SliceSeats;
pub use state::{HaltRecord, Holder, SliceRow, StoredHolder, StoredRegistration};
