//! The HTTP API of both ports. [`auth`] and `route_roles` decide who may use a route; the node
//! decides what a request does. Any arbiter answers stale reads, only the leader answers everything
//! else, and the other arbiters redirect to it.

mod auth;
mod channels;
mod command_request;
mod concerts;
mod console_backend;
pub(crate) mod console_relay;
mod deletion;
mod draw_rules;
mod inbox;
mod leader_redirect;
mod log;
mod lowered_limits;
mod members;
mod office_changes;
mod open_calls;
mod operator_actions;
mod operator_commands;
mod raft;
mod region;
mod region_calls;
mod revoked_keys;
pub(crate) mod router;
mod seat_recall;
mod seats;
mod server_support;
mod settlement;
mod shop;
mod team;
mod team_rules;
mod views;
mod vitals;
mod write_off;

pub(crate) use common::http::{Refusal, identify_requests};
pub use inbox::ConsoleInbox;
pub use router::{ApiContext, router};
