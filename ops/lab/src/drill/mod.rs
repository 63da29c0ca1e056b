//! `ops drill`: breaks servers or links in the middle of a sale, and judges the result.
//!
//! `command` starts a [`crate::full_cluster::FullCluster`] for each drill. [`catalogue`] lists the
//! drills, `steps` carries out their faults and repairs, `drill_run` runs the sale around them, and
//! [`judge`] has the limits. Requests may be delayed and repeated, but none may be refused for good
//! or lost, and no ticket may be sold twice.

mod books;
pub mod catalogue;
mod chain;
mod clock_jump;
mod command;
mod door_check;
mod drill_run;
pub mod judge;
mod killed_draw;
mod lone_buyer;
mod lost_machine;
mod machine;
mod overload;
mod overload_judge;
mod probes;
mod processor_ticks;
mod progress;
pub mod record;
mod replication;
pub mod report;
mod restore_payments;
mod results;
pub mod sabotage;
#[cfg(test)]
#[path = "../../../operator/src/dashboard/sample_overview.rs"]
mod sample_overview;
#[cfg(test)]
mod sample_run;
mod shown_figures;
mod steps;
pub mod timeline;
mod two_write_offs;
mod verdict;
mod warm_up;

pub use command::{DrillArgs, judge_again, run, run_drill};
pub use drill_run::DrillOptions;
