//! Fencing: no task works on a concert whose database is older than this node knows, and no queue
//! entry that Redis lost is forgotten.

pub mod generations;
pub(crate) mod primary_choice;
pub mod rollback_guard;
pub mod services;
