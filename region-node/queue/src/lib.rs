//! The queue of a region, in Redis.
//!
//! A join is answered only after Redis has it on disk, and on as many replicas as configured. One
//! call of a Redis function stores it in two places: in the stream of its queue shard, which the
//! allocator reads in order, and in the shard's table of users, which finds repeated joins. A user
//! never has two undecided entries, and no sequence number is assigned twice.
//!
//! Joins that arrive while Redis is busy are gathered and sent together: see [`join_group`] and
//! [`committer`].

mod batch_pace;
mod client;
mod committer;
mod join_group;
pub mod legacy;
pub mod limits;
mod mark_timer;
mod marks;
mod operations;
pub mod positions;
pub mod primary_choice;
mod redis_names;
mod redis_server;
mod slot_router;
pub mod storage_checks;
mod types;
mod wire_format;

pub use client::{Queue, shard_of};
pub use marks::MarkAges;
pub use types::{
    AcceptedJoin, ArrivalSample, AssignedSequence, ConcertQueue, FinalEntry, FinalOutcome,
    JoinError, JoinOutcome, QueueConfig, QueueEntry, QueueError, QueueHealth, QueueItem,
    ReadPosition, Secret, ServerHealth, ShardState,
};
