//! The console: pages that the leader renders at the console's own address and at its operators'
//! port. They load nothing from other sites, and only passkeys need a script.
//!
//! Only the leader has the regions' reports, so other arbiters pass requests on or send browsers
//! there. `sessions` says who is logged in.
//!
//! Raft's thread owns the arbiters' state, so pages ask it for their rows with `arbiter.read`.
//! Calls to regions, searches, templates and files never run there.
//!
//! `selling`, `orders`, `operations` and `team` have the pages. They build on `parts` and
//! `contents`, and reach the server only through
//! [`ConsoleBackend`](arbiter_common::backend::ConsoleBackend).

mod contents;
mod context;
pub mod limits;
mod navigation;
mod operations;
mod orders;
mod parts;
mod passkeys;
mod relay;
mod roles;
mod routes;
mod selling;
mod session_store;
mod sessions;
mod shop;
mod team;

pub use contents::memory::ConsoleMemory;
pub use context::ConsoleContext;
pub use navigation::refusal_page;
pub use operations::{
    checks::receive_check,
    overview::get_overview,
    plans::{compare_plan, receive_plan},
};
pub use routes::routes;
pub use session_store::ConsoleSessions;
