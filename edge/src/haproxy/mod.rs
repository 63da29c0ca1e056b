//! HAProxy in front of a region's nodes: configuration file, sockets, and keeping it in step.
//!
//! HAProxy never leads to a node's admin port and passes on no path of the admin interface.
//! `check_with_haproxy` checks each file before a running HAProxy reads it.

use std::path::{Path, PathBuf};
use std::process::Command;

mod certificate;
mod console_entrance;
mod file;
mod idle_timeout;
pub(crate) mod proxy;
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
/// [`HaproxyError::NotInstalled`], [`HaproxyError::Io`] if HAProxy cannot be started, or
/// [`HaproxyError::Refused`] with its message.
pub fn check_with_haproxy(file: &Path) -> Result<(), HaproxyError> {
    let program = find_haproxy()?;
    let run = Command::new(&program).arg("-c").arg("-f").arg(file).output();
    let run = run.map_err(io_error(&program))?;
    if run.status.success() {
        Ok(())
    } else {
        Err(HaproxyError::Refused(String::from_utf8_lossy(&run.stderr).into_owned()))
    }
}

/// HAProxy's program. Debian has its folder only in the `PATH` of root.
fn find_haproxy() -> Result<PathBuf, HaproxyError> {
    let program = common::programs::find_program("haproxy", &["/usr/local/sbin", "/usr/sbin"]);
    program.ok_or(HaproxyError::NotInstalled)
}

fn io_error(path: &Path) -> impl FnOnce(std::io::Error) -> HaproxyError {
    let path = path.display().to_string();
    move |error| HaproxyError::Io(path, error)
}
