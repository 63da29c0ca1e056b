//! The quota protocol: moves unsold tickets between regions without selling one of them twice.
//!
//! A *pool* is one tier of one concert. The [`issuer`] (replicated by the arbiters) owns the
//! tickets that no region holds. A [`holder`] (one region's database) owns the tickets that it was
//! granted. Messages carry cumulative counters only, so they may be lost, duplicated, delayed or
//! reordered. [`invariant`] lists what must always hold; [`policy`] decides which tickets to move.
//!
//! The crate is pure: no clock, no randomness, no I/O. Times, random numbers and database
//! identities are arguments. `docs/design/quota-protocol.md` explains the rules and their reasons.

#[macro_use]
mod mutant;

mod broken_invariant;
#[cfg(any(test, feature = "conformance"))]
pub mod conformance;
pub mod counters;
pub mod holder;
pub mod ids;
pub mod invariant;
pub mod issuer;
pub mod limits;
pub mod message;
pub mod page_size;
pub mod policy;
pub mod registration_exchange;
pub mod sold_out;
pub mod tickets;
pub mod wire;

#[cfg(test)]
mod model;

pub use common_api::{SeatRun, SeatSet};
pub use counters::SliceCounters;
pub use holder::{ActionEffect, ActionRefused, Holder, HolderAction};
pub use ids::{
    ChannelId, ConcertId, DatabaseIdentity, Epoch, Incarnation, OrderId, PoolId, RegionId, TierId,
};
pub use issuer::{
    Issuer,
    command::{self, CommandOutcome, QuotaCommand},
};
pub use message::{
    ArbitersBehind, DatabaseRegistration, GrantUpdate, RegionReport, RegistrationAccepted,
};
pub use tickets::Tickets;
