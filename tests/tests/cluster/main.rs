//! Several regions and the arbiters between them, with real servers, buyers and network partitions.
//! The books are checked after each case.
//!
//! Each test starts a whole cluster, so only two run at a time; see `.config/nextest.toml`.

#![allow(clippy::unwrap_used)]

mod arbiter_faults;
mod arbiter_recovery;
mod archive;
mod archive_support;
mod back_office;
mod backup_regions;
mod buyer_limits;
mod certificates;
mod channels;
mod code_limits;
mod commands;
mod continuation;
mod dashboard;
mod docker;
mod doctor;
mod doctor_services;
mod draws;
mod drill;
mod findings;
mod gates;
mod growth;
mod import;
mod installation;
mod last_seats;
mod long_holds;
mod lost_region;
mod many_pools;
mod operations_guide;
mod order_links;
mod passes;
mod payment_pace;
mod released_standby;
mod seat_choice;
mod seat_faults;
mod stolen_node;
mod support;
mod takeover;
mod thief;
mod ticket_moves;
mod tour;
mod two_allocators;
mod wal_archive;
mod write_off;
