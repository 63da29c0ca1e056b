//! The region's side of the quota protocol: keeps the database in sync with the arbiters.
//!
//! Read in this order:
//!
//! 1. `sync`: the sync task, which one node of the region runs at a time. It registers the
//!    database, sends reports and applies the answers.
//! 2. `pool_exchange`: which counters go into a report, and which grants and returns follow from an
//!    answer. `pool_tables` holds what it keeps in memory, and `quota_mover` commits the moves.
//! 3. [`store::holder`]: the transactions that store a registration and move tickets.
//! 4. [`store::holder::arbiter_lease`]: the copy of the registration that all other tasks read.
//!
//! The sync task also uses these modules, which can be read separately:
//!
//! - `demand` measures the queues for a report, and `tier_queues` sums them by tier.
//!   `deferred_queue_counts` keeps the sums of long deferred queues.
//!   `staff_demand` adds the box office, and `seat_wishes` the seats that buyers have chosen.
//! - `concert_feed` takes the concerts of an answer and fetches their seat maps; `concerts` stores
//!   each one.
//! - `arbiter_client` finds the leader and sends requests over HTTPS.
//! - `report_repeater` keeps an overloaded region from falling silent.
//! - `limits` has the intervals and sizes.
//!
//! The invariants for tickets are enforced in `store::holder` and `concert_lock`, and defined in
//! the crate `quota-protocol`. A standalone region has an `ArbiterLease` too, which always
//! permits sales.

pub mod arbiter_client;
mod concert_feed;
mod concerts;
mod deferred_queue_counts;
mod demand;
pub(crate) mod gate_returns;
mod limits;
mod pool_exchange;
mod pool_tables;
mod quota_mover;
mod report_repeater;
pub(crate) mod seat_wishes;
pub mod staff_demand;
mod sync;
mod tier_queues;

pub use arbiter_client::{ArbiterClient, ArbiterClientError};
pub use sync::{SyncContext, run};
