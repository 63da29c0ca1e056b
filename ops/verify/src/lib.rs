//! `ops verify`: an independent audit of all records.
//!
//! Reads every region's tables, every arbiter's log, the record that `ops load` keeps of each
//! `202`, and the payment provider's list of payments. Recomputes every total from single rows and
//! changes nothing.
//!
//! `evidence` reads, `checks` lists the invariants and calls them, and `verdict` is the result.
//! `suspects` tells damage from the passing differences of a running sale.

pub mod accepted_joins;
pub mod account;
pub mod admissions;
pub mod arbiter_history;
pub mod arbiter_log;
mod archived_people;
pub mod box_office;
pub mod buyer_limits;
mod checks;
pub mod concert_books;
pub mod cross_region;
pub mod draws;
mod evidence;
mod former_holds;
pub mod invoices;
pub mod ledger;
pub mod lost_tickets;
pub mod lost_time;
pub mod order_lines;
pub mod order_money;
pub mod payments;
pub mod problems;
mod product_pools;
pub mod proof;
pub mod provider;
mod quota_lookup;
mod refusals;
pub mod replay;
pub mod reservations;
pub mod seat_ledger;
pub mod seat_owners;
mod stage_source;
mod suspects;
mod verdict;
mod waiting_list;
pub mod winner_served;

pub use checks::{audit, audit_books};
pub use evidence::{
    AuditEvidence, AuditSources, books_are_unchanged, gather_evidence, list_crowd_records,
};
pub use ledger::RegionTickets;
pub use stage_source::StageSource;
pub use suspects::audit_until_settled;
pub use verdict::{AuditCoverage, AuditVerdict, TierTickets};
