//! `doctor`: checks an installation from the operator's profile, and names the fix of each failure.
//!
//! The nodes try databases, peers, mail server and providers with their own configuration. This
//! crate judges their reports, and looks at arbiters, edges and the shop from outside. Only the
//! nodes' trials and the test concerts change anything.

mod arbiters;
mod backups;
mod cache;
mod certificates;
mod check;
mod clocks;
mod command;
mod console;
mod limits;
mod mail;
mod money_path;
mod node_checks;
mod node_trials;
mod node_visit;
mod payment_pages;
mod provider;
mod purchase;
mod requests;
mod sender;
mod sender_records;
mod shop;
mod sign_in;
mod test_concert;
mod test_order;

pub use command::{DoctorArgs, run};
