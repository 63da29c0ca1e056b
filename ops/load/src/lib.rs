//! Simulated buyers for `ops load`, drills and tests, and the load generator of the benches.
//!
//! - [`run`] sends a crowd. [`crowd_plan`] plans its buyers, [`buyer`] is one of them,
//!   [`crowd_tally`] counts their outcomes, and `crowd_journal` records them for `ops verify`.
//!   For a concert with a draw, [`crowd_draw`] has their times. `crowd_people` adds touts.
//!   `crowd_patience` plans when waiting buyers leave, and [`sell_out`] times the end of the sale.
//! - [`generator`] sends [`bench_requests`] as fast as a server answers them.
//! - [`opening`] sends new guests on connections of their own, who return in [`opening_visits`].
//! - `visit` sends buyers who act like Chromium, from the first page through the wait.
//! - `tour` sends the millions of people of a stadium tour, and receives their mails.
//!
//! This code competes with the servers for processor time, so it is a crate of its own and fully
//! optimised, unlike `ops`. An `async fn` is optimised with the crate that awaits it. Plain
//! functions of this crate therefore spawn or box the futures that handle requests.

pub mod bench_requests;
pub mod buyer;
pub mod buyer_client;
mod buyer_connection;
mod buyer_request;
mod concert_answer;
mod connection_pool;
mod crowd;
mod crowd_codes;
pub mod crowd_control;
pub mod crowd_draw;
pub mod crowd_orders;
mod crowd_patience;
mod crowd_people;
pub mod crowd_plan;
pub mod crowd_tally;
pub mod dns_routing;
pub mod generator;
pub mod http_connection;
mod join_timer;
mod limits;
pub mod opening;
mod opening_client;
pub mod opening_visits;
pub mod sample_networks;
pub mod sell_out;
pub mod shared_connections;
pub mod sql_batches;
pub mod ticket_uses;
pub mod tour;
mod tour_progress;
pub mod visit;
pub mod waiting_list;

pub use crowd::run_controlled;
pub use crowd::{
    LoadOptions, LoadResult, LoadTarget, RegionLookup, fetch_plan, parse_share, run, run_until,
};
