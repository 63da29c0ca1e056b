//! The options that all commands share.

use crate::home::ClusterHome;

/// The global options, passed to every subcommand.
#[derive(Debug, Clone)]
pub struct CommandContext {
    /// Print the result as JSON.
    pub json: bool,
    /// The state folder of the local cluster.
    pub home: ClusterHome,
}
