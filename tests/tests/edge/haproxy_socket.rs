//! An operator's commands at HAProxy's socket. Shares no code with the edge, whose work it checks.

use std::io::{self, Read as _, Write as _};
use std::os::unix::net::UnixStream;
use std::path::Path;
use std::time::Duration;

/// Administrative mode of a server in HAProxy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ServerMode {
    Ready,
    Drain,
    Maintenance,
}

/// The mode of every server, by `GROUP/NAME`.
pub(super) fn server_modes(socket: &Path) -> io::Result<Vec<(String, ServerMode)>> {
    let parse = |line: &str| {
        let fields: Vec<&str> = line.split_whitespace().collect();
        // The bits of `srv_admin_state` that an administrator sets.
        let mode = match fields.get(6)?.parse::<u32>().ok()? {
            state if state & 0x01 != 0 => ServerMode::Maintenance,
            state if state & 0x08 != 0 => ServerMode::Drain,
            _ => ServerMode::Ready,
        };
        Some((format!("{}/{}", fields[1], fields[3]), mode))
    };
    Ok(run_command(socket, "show servers state")?.lines().filter_map(parse).collect())
}

/// Group, name and status (`UP`, `DOWN`, `DRAIN`, …) of every server.
pub(super) fn server_statuses(socket: &Path) -> io::Result<Vec<(String, String, String)>> {
    let parse = |line: &str| {
        let mut fields = line.split(',').map(str::to_owned);
        Some((fields.next()?, fields.next()?, fields.nth(15)?))
    };
    let csv = run_command(socket, "show stat -1 4 -1")?;
    Ok(csv.lines().filter(|line| !line.starts_with('#')).filter_map(parse).collect())
}

pub(super) fn set_server_mode(
    socket: &Path,
    group: &str,
    name: &str,
    mode: ServerMode,
) -> io::Result<()> {
    let word = match mode {
        ServerMode::Ready => "ready",
        ServerMode::Drain => "drain",
        ServerMode::Maintenance => "maint",
    };
    let reply = run_command(socket, &format!("set server {group}/{name} state {word}"))?;
    if reply.trim().is_empty() { Ok(()) } else { Err(io::Error::other(reply)) }
}

/// Sets the mode of a node in all groups. `number` counts from 1.
pub(super) fn set_node_mode(socket: &Path, number: usize, mode: ServerMode) -> io::Result<()> {
    let node = format!("node{number}");
    let mut servers = server_statuses(socket)?.into_iter().filter(|(_, name, _)| *name == node);
    servers.try_for_each(|(group, ..)| set_server_mode(socket, &group, &node, mode))
}

fn run_command(socket: &Path, command: &str) -> io::Result<String> {
    let mut stream = UnixStream::connect(socket)?;
    stream.set_read_timeout(Some(Duration::from_secs(2)))?;
    stream.write_all(format!("{command}\n").as_bytes())?;
    let mut reply = String::new();
    stream.read_to_string(&mut reply)?;
    Ok(reply)
}
