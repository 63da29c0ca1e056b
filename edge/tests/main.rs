//! The edge: its DNS answers, its choice of regions, HAProxy, and attacks on both.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

mod answers;
mod common;
mod dns_abuse;
mod fuzz;
mod gdnsd;
mod haproxy;
mod haproxy_abuse;
mod proxy;
mod region_nodes;
mod reload;
mod routing;
mod serve;
mod spillover;
mod trusted_proxies;
mod zonemaster;
