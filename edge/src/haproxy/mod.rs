//! HAProxy in front of a region's nodes: settings, configuration file, sockets, and keeping it in
//! step.
//!
//! HAProxy never leads to a node's admin port and passes on no path of the admin interface.
//! `check_with_haproxy` checks each file before a running HAProxy reads it.

use std::path::Path;
use std::process::Command;

mod file;
mod settings;
mod socket;
mod sync;

pub use settings::HaproxyConfig;
pub use socket::{
    HaproxyServer, ServerMode, reload, restricted_servers, server_statuses, servers, set_node_mode,
    set_server_mode,
};
pub use sync::HaproxySync;

/// HAProxy's configuration cannot be written, or HAProxy refused something.
#[derive(Debug, thiserror::Error)]
pub enum HaproxyError {
    /// A setting has a bad value.
    #[error("{0}")]
    Value(String),
    /// The region is unknown or has no nodes.
    #[error("region {0:?} has no nodes configured")]
    NoNodes(String),
    /// HAProxy cannot be started, or its socket cannot be reached.
    #[error("{0}: {1}")]
    Io(String, std::io::Error),
    /// HAProxy's own message.
    #[error("haproxy refused: {0}")]
    Refused(String),
}

/// Checks a configuration file with `haproxy -c`.
///
/// # Errors
/// [`HaproxyError::Io`] if HAProxy cannot be started, [`HaproxyError::Refused`] with its message.
pub fn check_with_haproxy(file: &Path) -> Result<(), HaproxyError> {
    let run = Command::new("haproxy").arg("-c").arg("-f").arg(file).output();
    let run =
        run.map_err(|e| HaproxyError::Io("haproxy (Debian package haproxy)".to_owned(), e))?;
    if run.status.success() {
        Ok(())
    } else {
        Err(HaproxyError::Refused(String::from_utf8_lossy(&run.stderr).into_owned()))
    }
}
