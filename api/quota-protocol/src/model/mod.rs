//! Exhaustive model: visits every state that the shipped issuer and holders can reach together,
//! within bounds, and checks the invariants in each.
//!
//! A message may arrive any number of times, in any order, or never. Databases crash, fail over to
//! a synchronous standby, come back from older backups, and are written off and started again.
//! Arbiters are restored from backups. Operators change totals, and continue on older databases.
//!
//! The model assumes what no program can verify: sales that a restored backup has lost are visible
//! in the floor, and an operator counts correctly after fencing.

mod accidents;
mod checks;
mod continuation;
mod continuation_tests;
mod search;
mod seat_tests;
mod seats;
mod state;
mod steps;
mod tests;
mod transitions;
