//! `ops region servers|promote|standby`: failover of a region's PostgreSQL and Redis.
//!
//! Both run as a pair, a primary and a standby that confirms each write. A standby is promoted only
//! after the primary is fenced: by this command if it answers, otherwise by the operator. Nodes
//! find the new primary themselves.

mod command;
pub mod postgres_server;
pub mod redis_server;
mod release_record;
mod server_pair;

pub use command::{FailoverCommand, PromoteArgs, StandbyArgs, run};
pub use server_pair::PairRole;
pub use server_pair::{PairedServer, ServerPair};
