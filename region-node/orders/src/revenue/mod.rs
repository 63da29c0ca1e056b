//! A summary of each order, and the revenue as their sum, so that a report reads no order.
//!
//! Triggers note changed orders in `summary_due`. A task computes them with the export's code.
//!
//! Invariant: until a concert is archived, its rows in `revenue` are the sum of its summaries,
//! because one transaction changes both. No row that a sale or a refund needs is locked.
//!
//! A concert that an earlier release has archived has no figures, or counts all orders as `online`.
//! A write-off after the archiving removes that region's part.

pub(crate) mod codes;
pub(crate) mod report;
pub(crate) mod summaries;
pub(crate) mod task;

pub use codes::CodeWriter;
pub use report::load_report;
pub use task::{catch_up, run};
