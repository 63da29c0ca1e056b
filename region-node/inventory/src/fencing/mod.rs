//! Fencing: no task works on a concert whose database is older than this node knows, and no queue
//! entry that Redis lost is forgotten.

pub mod batch_loop;
pub mod generations;
pub mod restore_search;
pub mod rollback_guard;
pub mod services;
