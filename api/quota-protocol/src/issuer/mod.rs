//! The issuer: the arbiters' half of the protocol, replicated by raft. It owns the tickets that no
//! region holds.
//!
//! A command is checked when it is applied, against the state at that moment, since the state may
//! have changed after the command was proposed. The issuer takes tickets back from a region only if
//! the region returned them or was written off, however long it has been silent.

mod apply;
pub mod command;
mod continuation;
mod recovery;
mod registration;
mod registration_pages;
mod removal;
mod seat_recovery;
#[cfg(test)]
mod seat_tests;
mod seats;
mod state;
mod transfers;
mod write_off;

pub use continuation::SliceRoom;
pub use recovery::RecoveryRefused;
pub use registration::RegistrationRefused;
pub(crate) use seats::first_runs;
pub use seats::{PoolSeats, SeatConflict, SeatsRefused};
pub use state::{ForgottenGrant, Issuer, Pool, RegionRecord, RegionState, Slice};
pub use transfers::ReportedChanges;
pub use write_off::WriteOffRefused;
