//! The key `ca_file` of PostgreSQL and Redis, which decides whether their connections use TLS.
//!
//! Passwords and orders cross a network in clear text only if that key says `"off"`.

use std::net::IpAddr;
use std::path::{Path, PathBuf};

/// The value for servers without TLS.
pub const TLS_OFF: &str = "off";
/// The value for the authorities of the system, and the default beyond loopback.
pub(crate) const SYSTEM_AUTHORITY: &str = "system";
/// The public authorities on Debian, and in the image.
pub const SYSTEM_AUTHORITY_FILE: &str = "/etc/ssl/certs/ca-certificates.crt";

/// What to type if the default does not fit a server.
pub const TLS_ADVICE: &str = "beyond loopback, TLS is the default: name another authority in \
    `ca_file`, or set `ca_file = \"off\"` for a server without TLS on a protected network";

/// Whether the value is a word, and not a path.
pub fn is_keyword(ca_file: &Path) -> bool {
    ca_file == Path::new(TLS_OFF) || ca_file == Path::new(SYSTEM_AUTHORITY)
}

/// The file with the authorities of a database's servers. `None` means no TLS.
///
/// A server is a host, the folder of a Unix socket, or a URL.
pub fn authority_file(ca_file: Option<&Path>, servers: &[impl AsRef<str>]) -> Option<PathBuf> {
    let is_remote = servers.iter().any(|server| !is_local(server.as_ref()));
    let value = ca_file.or(is_remote.then_some(Path::new(SYSTEM_AUTHORITY)))?;
    match value.to_str() {
        Some(TLS_OFF) => None,
        Some(SYSTEM_AUTHORITY) => Some(SYSTEM_AUTHORITY_FILE.into()),
        _ => Some(value.to_owned()),
    }
}

/// Names a server in the error of a connection, with advice if the default may be its cause.
pub fn with_advice(server: &str, authority_file: Option<&Path>) -> String {
    match authority_file == Some(Path::new(SYSTEM_AUTHORITY_FILE)) {
        true => format!("{server} ({TLS_ADVICE})"),
        false => server.to_owned(),
    }
}

fn is_local(server: &str) -> bool {
    let is_loopback = |host: &str| {
        let address = host.trim_matches(['[', ']']).parse::<IpAddr>();
        host.eq_ignore_ascii_case("localhost") || address.is_ok_and(|it| it.is_loopback())
    };
    let address = server.split_once("://").map_or(server, |(_, rest)| rest);
    let address = address.split('/').next().unwrap_or_default();
    let without_port = address.rsplit_once(':').filter(|(_, port)| port.parse::<u16>().is_ok());
    server.starts_with('/')
        || is_loopback(address)
        || without_port.is_some_and(|(host, _)| !host.starts_with(':') && is_loopback(host))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_servers_on_this_machine_get_no_tls_by_default() {
        let system = Some(SYSTEM_AUTHORITY_FILE);
        for (ca_file, servers, expected) in [
            (None, "127.0.11.1 localhost ::1 /run/postgresql", None),
            (None, "redis://127.0.0.1:6379/ redis://[::1]:6379 redis://localhost", None),
            (None, "127.0.0.1 10.0.0.2", system),
            (None, "localhost.example.org", system),
            (None, "::1:5", system),
            (None, "redis://localhost:secret@10.0.0.2", system),
            (None, "redis://queue:6379", system),
            (Some("off"), "10.0.0.2", None),
            (Some("system"), "localhost", system),
            (Some("/etc/off"), "localhost", Some("/etc/off")),
        ] {
            let servers = Vec::from_iter(servers.split(' '));
            let found = authority_file(ca_file.map(Path::new), &servers);
            assert_eq!(found, expected.map(PathBuf::from), "{servers:?}");
        }
    }
}
