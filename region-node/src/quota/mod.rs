//! The region's side of the quota protocol: keeps the database in sync with the arbiters.
//!
//! - [`arbiter_lease`]: what every task of this node knows about the registration.
//! - `sync`: the background task. `arbiter_client`: its HTTPS client.
//! - `pool_exchange`: the task's work on pools, for which it has the next three modules.
//! - `reported_pools`: the changes that the task reports. `ledger_watch`: how it finds them.
//! - `pending_slices`: the grants and returns that it still has to carry out.
//! - `demand`: what the task reports and returns. `concerts`: definitions that it copies.
//! - `vitals`: a second task, which serves the arbiters' console.
//!
//! The invariants for tickets are enforced in `db::holder` and `db::concert_lock`, and defined in
//! the crate `quota-protocol`. A standalone region has an [`ArbiterLease`] too, which always
//! permits sales.

mod arbiter_client;
pub mod arbiter_lease;
mod concerts;
mod demand;
mod ledger_watch;
mod limits;
mod pending_slices;
mod pool_exchange;
mod reported_pools;
mod sync;
mod vitals;

pub use arbiter_lease::ArbiterLease;
pub use sync::{SyncContext, run};
pub use vitals::report_vitals;
