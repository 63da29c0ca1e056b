//! The HTTP API of both ports. [`auth`] and [`route_roles`] decide who may use a route; the node
//! decides what a request does. Any arbiter answers stale reads, only the leader answers everything
//! else, and the other arbiters redirect to it.

mod auth;
mod backend;
mod body;
mod channels;
mod command_request;
mod concerts;
pub(crate) mod connection;
mod console;
mod console_backend;
mod deletion;
mod draw_rules;
mod leader_redirect;
mod log;
mod lowered_limits;
mod members;
mod operator_actions;
mod operator_commands;
mod problem;
mod raft;
mod region;
mod region_calls;
mod revoked_keys;
mod route_roles;
mod router;
mod seats;
mod server_support;
mod settlement;
mod views;

pub(crate) use common::http::{Refusal, identify_requests};
pub use console::{ConsoleSessions, contents::ConsoleInbox};
pub use router::{ApiContext, router};
