//! Background tasks. Most go through all concerts: they end expired holds, count sales and send
//! final states to the queue.

pub mod archive_cleanup;
pub(crate) mod batch_loop;
pub mod fail_points;
pub mod outbox;
pub mod recycler;
pub mod sales_rollup;
pub(crate) mod server_certificates;
pub(crate) mod vitals;
