//! HAProxy's sockets: reads and sets the modes of its servers, and reloads its file.
//!
//! Each call opens a connection and may block for seconds, so an async task calls it in
//! `spawn_blocking`.

use std::io::{Read, Write as _};
use std::net::{IpAddr, SocketAddr};
use std::os::unix::net::UnixStream;
use std::path::Path;
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};

use super::HaproxyError;
use super::file::groups;

/// Administrative mode of a server in HAProxy, set over the socket or on the statistics page.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ServerMode {
    /// Gets requests while its health checks succeed.
    Ready,
    /// Finishes its requests and gets no new ones.
    Drain,
    /// Gets no requests and no health checks.
    Maintenance,
}

/// One server of one group in HAProxy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HaproxyServer {
    /// Name of the group (HAProxy: backend).
    pub group: String,
    /// Name within the group.
    pub name: String,
    /// Address of the region's node.
    pub node: SocketAddr,
    /// Current mode.
    pub mode: ServerMode,
}

/// Time for any command but a reload.
const COMMAND_TIMEOUT: Duration = Duration::from_secs(2);
/// Time until a new worker process answers after a reload.
const RELOAD_TIMEOUT: Duration = Duration::from_secs(10);

/// Bits of `srv_admin_state` that an administrator sets (HAProxy's management guide, "show servers
/// state"). Other bits come from the configuration file or from names that do not resolve.
const FORCED_MAINTENANCE: u32 = 0x01;
const FORCED_DRAIN: u32 = 0x08;

/// Servers that are drained or in maintenance. HAProxy forgets these modes when it reloads its
/// file.
///
/// # Errors
/// [`HaproxyError::Io`] when the socket cannot be reached.
pub fn restricted_servers(socket: &Path) -> Result<Vec<HaproxyServer>, HaproxyError> {
    let is_restricted = |server: &HaproxyServer| server.mode != ServerMode::Ready;
    Ok(servers(socket)?.into_iter().filter(is_restricted).collect())
}

/// All servers that have an address.
///
/// # Errors
/// [`HaproxyError::Io`] when the socket cannot be reached.
pub fn servers(socket: &Path) -> Result<Vec<HaproxyServer>, HaproxyError> {
    let reply = run_command(socket, "show servers state\n")?;
    Ok(reply.lines().filter(|line| !line.starts_with('#')).filter_map(parse_server).collect())
}

/// Parses a line of `show servers state`. Fields: 1 group, 3 name, 4 address, 6 administrative
/// state, 18 port.
fn parse_server(line: &str) -> Option<HaproxyServer> {
    let fields: Vec<&str> = line.split_whitespace().collect();
    let (address, port) = (fields.get(4)?.parse::<IpAddr>().ok()?, fields.get(18)?.parse().ok()?);
    let admin_state: u32 = fields.get(6)?.parse().ok()?;
    let mode = match admin_state {
        state if state & FORCED_MAINTENANCE != 0 => ServerMode::Maintenance,
        state if state & FORCED_DRAIN != 0 => ServerMode::Drain,
        _ => ServerMode::Ready,
    };
    let (group, name) = ((*fields.get(1)?).to_owned(), (*fields.get(3)?).to_owned());
    Some(HaproxyServer { group, name, node: SocketAddr::new(address, port), mode })
}

/// Sets the mode of one server.
///
/// # Errors
/// [`HaproxyError::Io`] when the socket cannot be reached, [`HaproxyError::Refused`] with HAProxy's
/// message.
pub fn set_server_mode(
    socket: &Path,
    group: &str,
    name: &str,
    mode: ServerMode,
) -> Result<(), HaproxyError> {
    let word = match mode {
        ServerMode::Ready => "ready",
        ServerMode::Drain => "drain",
        ServerMode::Maintenance => "maint",
    };
    let reply = run_command(socket, &format!("set server {group}/{name} state {word}\n"))?;
    if reply.trim().is_empty() {
        Ok(())
    } else {
        Err(HaproxyError::Refused(reply.trim().to_owned()))
    }
}

/// Sets the mode of a node in all groups. `number` counts from 1, in the order of the
/// configuration.
///
/// # Errors
/// As [`set_server_mode`].
pub fn set_node_mode(socket: &Path, number: usize, mode: ServerMode) -> Result<(), HaproxyError> {
    groups().try_for_each(|group| set_server_mode(socket, group, &format!("node{number}"), mode))
}

/// Group, name and status (`UP`, `DOWN`, `DRAIN`, …) of every server, from the statistics.
///
/// # Errors
/// [`HaproxyError::Io`] when the socket cannot be reached.
pub fn server_statuses(socket: &Path) -> Result<Vec<(String, String, String)>, HaproxyError> {
    let csv = run_command(socket, "show stat -1 4 -1\n")?;
    let parse = |line: &str| {
        let mut fields = line.split(',');
        Some((fields.next()?.to_owned(), fields.next()?.to_owned(), fields.nth(15)?.to_owned()))
    };
    Ok(csv.lines().filter(|l| !l.starts_with('#')).filter_map(parse).collect())
}

/// Makes HAProxy's master process reload its file; old workers finish their connections. The new
/// worker has all servers ready again, so the modes in `restricted` are restored, by the nodes'
/// addresses.
///
/// # Errors
/// [`HaproxyError`]. Then the file may not be loaded, or some modes not restored.
pub fn reload(
    master_socket: &Path,
    socket: Option<&Path>,
    restricted: &[HaproxyServer],
) -> Result<(), HaproxyError> {
    let old_worker = socket.and_then(worker_pid);
    // HAProxy 2.6 closes this connection while it starts anew, later versions answer at the end.
    // Either way the answer says nothing about success; another worker's process id does.
    exchange(master_socket, "reload\n", RELOAD_TIMEOUT)
        .map_err(|e| HaproxyError::Io(master_socket.display().to_string(), e))?;
    let Some(socket) = socket else { return Ok(()) };
    let started = Instant::now();
    while worker_pid(socket).is_none_or(|worker| Some(worker) == old_worker) {
        if started.elapsed() > RELOAD_TIMEOUT {
            return Err(HaproxyError::Refused("no new worker after a reload".to_owned()));
        }
        std::thread::sleep(Duration::from_millis(20));
    }
    for server in servers(socket)? {
        let before =
            restricted.iter().find(|old| (&old.group, old.node) == (&server.group, server.node));
        if let Some(before) = before.filter(|before| before.mode != ServerMode::Ready) {
            set_server_mode(socket, &server.group, &server.name, before.mode)?;
        }
    }
    Ok(())
}

/// Process id of the worker that answers at HAProxy's socket.
fn worker_pid(socket: &Path) -> Option<u64> {
    info_field(&run_command(socket, "show info\n").ok()?, "Pid:")
}

/// The newest worker's connections, in percent of its limit. `None` if it does not answer.
pub(super) fn used_connections_percent(socket: &Path) -> Option<u64> {
    let info = run_command(socket, "show info\n").ok()?;
    (100 * info_field(&info, "CurrConns:")?).checked_div(info_field(&info, "Maxconn:")?)
}

fn info_field(info: &str, label: &str) -> Option<u64> {
    info.lines().find_map(|line| line.strip_prefix(label)?.trim().parse().ok())
}

fn run_command(socket: &Path, command: &str) -> Result<String, HaproxyError> {
    exchange(socket, command, COMMAND_TIMEOUT)
        .map_err(|e| HaproxyError::Io(socket.display().to_string(), e))
}

/// Sends a command and reads up to 1 MiB of the reply.
fn exchange(socket: &Path, command: &str, timeout: Duration) -> std::io::Result<String> {
    let mut stream = UnixStream::connect(socket)?;
    stream.set_read_timeout(Some(timeout))?;
    stream.set_write_timeout(Some(timeout))?;
    stream.write_all(command.as_bytes())?;
    let mut reply = String::new();
    stream.take(1 << 20).read_to_string(&mut reply)?;
    Ok(reply)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_of_show_servers_state_is_parsed() {
        let parse = |admin_state: u32| {
            let line = format!(
                "4 nodes 1 node1 127.0.0.7 2 {admin_state} 1 1 9 6 3 4 6 0 0 0 - 8080 - 0 0 - - 0"
            );
            parse_server(&line).unwrap()
        };
        assert_eq!(parse(0).mode, ServerMode::Ready);
        assert_eq!(parse(1).mode, ServerMode::Maintenance);
        assert_eq!(parse(8).mode, ServerMode::Drain);
        assert_eq!(parse(9).mode, ServerMode::Maintenance);
        assert_eq!(
            parse(0x20).mode,
            ServerMode::Ready,
            "a name that does not resolve is no administrator's choice"
        );
        let server = parse(0);
        assert_eq!((server.group.as_str(), server.name.as_str()), ("nodes", "node1"));
        assert_eq!(server.node, ([127, 0, 0, 7], 8080).into());
        assert_eq!(parse_server("1"), None);
    }
}
