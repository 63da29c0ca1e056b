//! `bench tour`: sells a stadium tour in three regions, checks the books, and does the work of the
//! day after.
//!
//! `options` gives the size, `stadium` and `dates` the concerts, and `servers` the cluster. `sale`
//! opens the waves and causes the faults while `watch` takes samples. `checks` has the guarantees
//! that must hold. A step that fails is reported, and the later ones still run. `costs` measures
//! single kinds of work on the same cluster.
//!
//! Each region has one node, which ends TLS, and the provider has no limit of calls. Buyers use the
//! API, with a full handshake for each visit, and ask for one to six tickets. People without a code
//! are refused, and come again for the public sale. One code in 100 is used in two regions at once.
//! All losers enter the waiting list and confirm by mail. A few tickets come back after the sale,
//! and each offer is paid. A smaller tour has fewer dates, down to four, and then smaller stadiums.

mod chart;
mod checks;
mod command;
mod costs;
mod dates;
mod day_after;
mod figures;
mod options;
mod prediction;
mod report;
mod sale;
mod servers;
mod stadium;
mod steps;
mod usage;
mod watch;

pub use options::TourOptions;
pub(super) use steps::run;
pub use steps::run_with_flags;
