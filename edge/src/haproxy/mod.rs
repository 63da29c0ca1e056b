//! HAProxy in front of a region's nodes: configuration file, sockets, and keeping it in step.
//!
//! HAProxy never leads to a node's admin port and passes on no path of the admin interface.
//! `check_with_haproxy` checks each file before a running HAProxy reads it.

use std::path::Path;
use std::process::Command;

mod file;
mod socket;
mod sync;

pub use crate::config::haproxy::{HaproxyConfig, HaproxyError};
pub use socket::{
    HaproxyServer, ServerMode, reload, restricted_servers, server_statuses, servers, set_node_mode,
    set_server_mode,
};
pub use sync::HaproxySync;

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
