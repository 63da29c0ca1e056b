//! Connections to the region's PostgreSQL database, and the rules for all its statements.
//!
//! Every transaction that changes counters first takes the [`crate::concerts::concert_lock`]. Lock
//! order: concert lock, reservation, quota. Its connection comes from `Db::client_for_concert`, so
//! that a locked concert cannot fill the pool.
//!
//! `migrations` has the tables. Invariants: no lock is held during a call to another service, and a
//! commit counts only if its success was seen.
//!
//! # Plans do not depend on statistics
//!
//! Between sales hardly any tickets are on hold, so PostgreSQL's statistics say that an index of
//! holds is empty. A second after a sale opens it has 20,000 rows, and a plan that prefers it reads
//! all of them for each payment. Every connection therefore plans with fixed settings (an index
//! wherever possible, no sorting, one plan per statement), and every statement leaves only one
//! index to choose:
//!
//! - **One row** is found by its whole primary key alone. Its state (`state = 'held'`) is checked
//!   in a step before: `WITH hold AS MATERIALIZED (SELECT … FOR NO KEY UPDATE) UPDATE … WHERE key
//!   AND (SELECT … FROM hold)`.
//! - **Many rows by key** are found one by one: `CROSS JOIN LATERAL (SELECT … WHERE key LIMIT 1)`.
//!   To change them, lock them this way and use their physical positions: `WHERE ctid = ANY
//!   (ARRAY(SELECT ctid FROM …))`. This skips a row that another transaction changed after the
//!   statement began, even if the statement waited for its lock. So lock in an earlier statement or
//!   change by key, unless skipped rows are picked up later.
//! - **Many rows by other columns** are read in the order of the intended index: `ORDER BY` its
//!   next column.
//! - Where an index could still replace a primary key, it has a condition that is always true and
//!   that only its own statements repeat (`waitlist_order`).
//!
//! [`statements`] declares them with the indexes that they use, each crate's `statement_list` lists
//! them, and `plans.rs` among the tests checks the plans.

pub mod background;
pub mod batcher;
pub mod clock_watch;
mod columns;
mod concert_turns;
pub(crate) mod connection;
pub mod due_work;
mod error;
pub mod full_disk;
pub mod idle_watch;
mod seat_column;
pub(crate) mod server_settings;
pub mod shared_query;
pub mod statements;

pub use columns::{ReadColumns, seconds, to_i16, to_i64, to_smallints, to_u64};
pub use concert_turns::ConcertClient;
pub use connection::{
    Db, DbConfig, DedicatedConnection, EnabledChannels, by_concert, execute, query,
    query_each_concert, query_one, query_opt,
};
pub use error::{DbError, db_fail_point, write_error};
pub use seat_column::SeatColumn;
