//! Buyers who send the requests of Chromium, over TLS and HTTP/2.
//!
//! They read the pages, so they also work with earlier releases. They run no scripts: `browser` and
//! `waiting` repeat the rules of those in `region-node/web`, and
//! `tests/tests/pages/simulated_browser.rs` compares the result with Chromium.

mod browser;
mod client;
mod connection;
mod crowd;
mod html;
mod request;
pub(crate) mod waiting;

pub use browser::VisitStep;
pub use client::VisitCounts;
pub use crowd::{VisitCrowd, VisitPlan};
