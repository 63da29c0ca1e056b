//! The server of a region: configuration, ports, handlers and pages.
//!
//! Each feature has a folder. There, `api` and `page` parse a request and render the answer, and
//! both call `action`. Transactions and background tasks are in the crates `inventory` and
//! `orders`. [`http`] has the routes, and [`node`] starts everything.

pub mod app;
mod box_office;
mod cards;
pub mod cli;
mod codes;
mod concerts;
pub mod config;
mod contact;
mod door;
mod draws;
pub mod fail_points;
mod gates;
mod health;
pub mod http;
mod invoices;
mod join;
mod legacy;
pub mod limits;
pub mod metrics;
mod more_time;
pub mod node;
mod operators;
mod order_access;
mod overview;
pub mod pages;
mod payment;
mod pictures;
mod prices;
mod problems;
mod queue_progress;
mod refunds;
mod regions;
#[cfg(test)]
mod render_tests;
mod requests;
mod reservation;
mod seat_choice;
mod seat_pages;
mod server_certificates;
mod sessions;
mod sign_in;
mod ticket_names;
mod tickets;
mod transfers;
mod waiting_list;
