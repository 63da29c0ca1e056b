//! The allocator decides the requests in the queues, in batches of up to [`BATCH_MAX`], each within
//! one SQL transaction.
//!
//! Every node with the role `allocator` holds a lease in the database, reads the leases of the
//! others once a second, and decides its [`concert_share`]. Leases only avoid duplicate work. Two
//! allocators may decide the same concert for a moment, which is safe: each transaction moves the
//! cursors by compare-and-set under the concert lock.
//!
//! One of them is the coordinator. Its node also talks to the arbiters, follows the payment
//! provider's limit, and cleans up after dead and hanging allocators. A node that hangs loses its
//! lease, and then its connections and their locks, see [`lease_task`].
//!
//! Only active concerts cost work. [`scheduler`] finds them and gives each its [`turn`] in a task
//! of its own, so that a busy or failing concert does not delay the others.
//!
//! While one batch is written, the next one is read from Redis and its buyers are looked up in SQL,
//! and decided entries are trimmed from Redis.
//!
//! While an operator has paused a sale, its queue is neither read nor decided, and nobody in it is
//! rejected. The pause raises the version of the concert's definition, which each transaction
//! compares, so at most the one that is running then still writes its batch. The scheduler sees the
//! end of the pause within a second.
//!
//! Until a concert's draw is done, only its deferred queue is decided, and nobody is rejected
//! early.
//!
//! Buyers who are away are passed, see [`crate::presence`].
//!
//! A gate holds no more places than [`gate_pace`] allows. Housekeeping brings its next turn.
//!
//! An overloaded node makes no more holds than [`hold_pace`] allows.
//!
//! A region with others first asks them about the buyers of a batch, see [`buyer_check`]. Small
//! batches of different concerts ask together, see [`announcer`], and are written together, see
//! [`shared_transactions`].
//!
//! Invariant: no decision exists only in memory. After any error the concert starts again from
//! the state in SQL.

pub mod allocate;
mod allocated_concert;
mod announcer;
mod batch;
mod buyer_check;
mod concert_share;
mod connections;
mod decide;
pub mod deferred_queue;
mod deferred_queue_bound;
mod deferred_queue_places;
pub(crate) mod gate_pace;
pub mod hold_pace;
mod housekeeping;
mod inspection;
mod lanes;
mod lease_task;
mod merged_queue;
mod past_days;
mod prepared_batch;
pub mod queue_end;
pub mod rejected_ranges;
pub(crate) mod sale_products;
mod scheduler;
mod shared_transactions;
mod transaction;
mod turn;
pub(crate) mod won_seats;

pub use batch::{BATCH_MAX, BATCH_WAIT};
pub use lease_task::{AllocatorState, run};
pub use scheduler::Allocator;
