//! The operators' commands. They need no demo, no local cluster and no load generator.
//!
//! Each command is a module with its arguments and a function `run`, which takes a
//! [`CommandContext`] and prints through [`output`]. A program above this crate selects the
//! commands that it offers, and turns a [`CommandFailure`] into its exit code.

mod accept_books;
pub mod alarms;
pub mod alerts;
mod all_regions;
pub mod arbiter;
pub mod backup;
mod box_office;
pub mod certificate;
pub mod channel;
pub mod codes;
pub mod concert;
pub mod confirmation;
mod continuation;
mod counted_sales;
pub mod dashboard;
pub mod door;
pub mod draw;
pub mod edge;
pub mod excess_orders;
pub mod failover;
pub mod invoice;
pub mod keys;
mod legacy;
mod lost_database;
mod lost_orders;
pub mod order;
pub mod people;
pub mod plan;
mod provider_secrets;
pub mod quota;
pub mod readiness;
pub mod refund;
pub mod region;
pub mod seats;
pub mod settlement;
pub mod shop;
pub mod status;
pub mod team;
pub mod ticket;
mod ticket_copies;
mod ticket_import;
mod ticket_issue;
pub mod ticket_refund;
mod ticket_seats;
pub mod token;
pub mod trace;
pub mod verify_command;
pub mod webhook;

use cluster::{CommandContext, CommandFailure, clock, living_regions, output, seat_maps};
