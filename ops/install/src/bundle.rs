//! A site's bundle: its servers' files, and what systemd, Compose or Helm needs to run them.
//!
//! Scripts are the same for all sites, and YAML is written as JSON. The only text of the seller in
//! a unit or in `compose.yaml` is the name of a region, which is a DNS label.

use crate::description::BundleTarget;
use crate::servers::{FolderTexts, ServerFolders};
use anyhow::{Context as _, Result};
use cluster::secrets::write_if_changed;
use serde_json::{Value, json};
use std::net::SocketAddr;
use std::os::unix::fs::DirBuilderExt as _;
use std::path::Path;

const SHARED_UNIT: &str = include_str!("../../../packages/10-service.conf");

const MACHINE_FILES: [(&str, &str); 8] = [
    ("install.sh", include_str!("../templates/install.sh")),
    ("boxoffice-alerts.service", include_str!("../templates/boxoffice-alerts.service")),
    ("boxoffice-backup.service", include_str!("../templates/boxoffice-backup.service")),
    ("boxoffice-backup.timer", include_str!("../templates/boxoffice-backup.timer")),
    ("boxoffice-deploy-certificate", include_str!("../templates/boxoffice-deploy-certificate")),
    ("boxoffice-renew", include_str!("../templates/boxoffice-renew")),
    ("boxoffice-renew.service", include_str!("../templates/boxoffice-renew.service")),
    ("boxoffice-renew.timer", include_str!("../templates/boxoffice-renew.timer")),
];

/// Docker gives no capability to an account other than root, so the container changes it itself.
const WITH_LOW_PORTS: &str = "setpriv --reuid=10001 --regid=10001 --clear-groups \
                              --inh-caps=+net_bind_service --ambient-caps=+net_bind_service";

/// All files of a bundle, by relative path.
pub(crate) fn files(target: BundleTarget, region: &str, servers: &ServerFolders) -> FolderTexts {
    let mut files = FolderTexts::new();
    match target {
        BundleTarget::Helm => return helm_files(region, servers),
        BundleTarget::Systemd => {
            // Debian's own unit runs PostgreSQL.
            for server in servers.keys().filter(|server| **server != "postgres") {
                files.insert(format!("boxoffice-{server}.service"), unit(server, region, servers));
            }
        }
        BundleTarget::Compose => {
            let mut compose = json!({});
            for server in servers.keys() {
                compose["services"][*server] = container(server, region, servers);
            }
            files.insert("compose.yaml".to_owned(), format!("{compose:#}\n"));
        }
    }
    files.extend(MACHINE_FILES.map(|(name, text)| (name.to_owned(), text.to_owned())));
    for (server, folder) in servers {
        files.extend(folder.iter().map(|(name, text)| (format!("{server}/{name}"), text.clone())));
    }
    files
}

/// Name and text. `install.sh` sets up the continuous backup if the bundle has this file.
pub(crate) fn continuous_backup_unit() -> (String, String) {
    let text = include_str!("../templates/boxoffice-continuous-backup.service");
    ("boxoffice-continuous-backup.service".to_owned(), text.to_owned())
}

fn command_line(server: &str, region: &str, flags: &str) -> String {
    let config = format!("--config /etc/boxoffice-{server}/config.toml{flags}");
    match server {
        "redis" => "redis-server /etc/boxoffice-redis/redis.conf".to_owned(),
        "proxy" => format!("boxoffice serve edge {config} proxy {region}"),
        _ => format!("boxoffice serve {server} {config}"),
    }
}

/// Whether browsers connect to the server, which then needs ports below 1024.
fn is_public(server: &str, servers: &ServerFolders) -> bool {
    match server {
        "node" => !servers.contains_key("proxy"),
        "arbiter" => console_port(&servers[server]).is_some_and(|port| port < 1024),
        _ => matches!(server, "proxy" | "edge"),
    }
}

fn console_port(arbiter: &FolderTexts) -> Option<u16> {
    let config: Value = toml::from_str(arbiter.get("config.toml")?).ok()?;
    Some(config["console"]["listen"].as_str()?.parse::<SocketAddr>().ok()?.port())
}

fn unit(server: &str, region: &str, servers: &ServerFolders) -> String {
    // Secrets are beside the configuration here, so that a server sees renewed ones.
    let omitted = ["#", "LoadCredential=", "AssertPathExists="];
    let shared = SHARED_UNIT.lines().filter(|line| !omitted.iter().any(|it| line.starts_with(it)));
    let shared = shared.collect::<Vec<_>>().join("\n");
    let mut head = format!("[Unit]\nDescription=Boxoffice: {server}");
    if server == "node" {
        head += "\nAfter=postgresql.service boxoffice-redis.service boxoffice-arbiter.service";
    }
    let mut text = "# Written by `boxoffice init`. Change it with `systemctl edit`.\n".to_owned();
    text += &shared.replace("[Unit]", &head);

    text += "\n\n";
    if server != "redis" {
        text += &format!("ExecStartPre={}\n", command_line(server, region, " --check"));
    }
    text += &format!("ExecStart={}\nTimeoutStopSec=60\n", command_line(server, region, ""));
    let capability = if is_public(server, servers) { "CAP_NET_BIND_SERVICE" } else { "" };
    text += &format!("AmbientCapabilities={capability}\nCapabilityBoundingSet={capability}\n");
    if server == "proxy" {
        text += "# HAProxy compiles regular expressions, and its parent stops it gracefully.\n\
                 MemoryDenyWriteExecute=no\nKillMode=mixed\n";
    }
    text + "\n[Install]\nWantedBy=multi-user.target\n"
}

/// A service of Compose. On the host's network, the proxy sees the buyers' own addresses.
fn container(server: &str, region: &str, servers: &ServerFolders) -> Value {
    let command = command_line(server, region, "");
    let volumes = |config: &str, data: &str| {
        json!([
            format!("${{DESTDIR:-}}/etc/boxoffice-{server}:{config}:ro"),
            format!("${{DESTDIR:-}}/var/lib/boxoffice-{server}:{data}"),
        ])
    };
    let mut service = json!({
        "image": "${BOXOFFICE_IMAGE:-boxoffice}",
        "command": command,
        "user": "10001:10001",
        "network_mode": "host",
        "restart": "unless-stopped",
        "stop_grace_period": "60s",
        "read_only": true,
        "tmpfs": ["/tmp"],
        "cap_drop": ["ALL"],
        "security_opt": ["no-new-privileges:true"],
        "logging": { "driver": "local" },
        "volumes": volumes(&format!("/etc/boxoffice-{server}"), "/var/lib/boxoffice"),
    });
    match server {
        _ if is_public(server, servers) => {
            service["user"] = json!("0:0");
            service["cap_add"] = json!(["NET_BIND_SERVICE", "SETUID", "SETGID"]);
            service["command"] = json!(format!("{WITH_LOW_PORTS} {command}"));
        }
        "redis" => service["image"] = json!("${REDIS_IMAGE:-redis:7}"),
        "postgres" => {
            service["image"] = json!("${POSTGRES_IMAGE:-postgres:17}");
            service["command"] = json!("postgres -c listen_addresses=127.0.0.1");
            service["read_only"] = json!(false);
            service["shm_size"] = json!("256m");
            service["volumes"] = volumes("/docker-entrypoint-initdb.d", "/var/lib/postgresql/data");
            service["environment"] = json!({
                "PGPORT": servers["postgres"].get("port"),
                "POSTGRES_PASSWORD_FILE": "/docker-entrypoint-initdb.d/superuser-password",
                // By default the image asks for no password on loopback, which is the host's.
                "POSTGRES_INITDB_ARGS": "--auth-host=scram-sha-256 --data-checksums",
            });
        }
        _ => {}
    }
    service
}

fn helm_files(region: &str, servers: &ServerFolders) -> FolderTexts {
    let mut values = json!({ "region": region });
    values["node"]["tls"] = json!(is_public("node", servers));
    for server in ["arbiter", "edge"] {
        values[server]["enabled"] = json!(servers.contains_key(server));
    }
    for (server, folder) in servers {
        values[*server]["files"] = json!(folder);
    }
    let chart = cluster::chart::FILES.iter();
    let chart = chart.map(|(path, text)| (format!("chart/{path}"), (*text).to_owned()));
    chart.chain([("values.yaml".to_owned(), format!("{values:#}\n"))]).collect()
}

/// Makes `folder` contain exactly these files, for its owner only. Returns whether it has changed.
pub(crate) fn write(folder: &Path, files: &FolderTexts) -> Result<bool> {
    let mut has_changed = false;
    for (name, text) in files {
        let path = folder.join(name);
        let parent = path.parent().unwrap_or(folder);
        let created = std::fs::DirBuilder::new().recursive(true).mode(0o700).create(parent);
        created.with_context(|| format!("creating {}", parent.display()))?;
        has_changed |= write_if_changed(&path, text)?;
    }

    for entry in walkdir::WalkDir::new(folder).min_depth(1).contents_first(true) {
        let entry = entry?;
        if !files.keys().any(|name| folder.join(name).starts_with(entry.path())) {
            let removed = match entry.file_type().is_dir() {
                true => std::fs::remove_dir(entry.path()),
                false => std::fs::remove_file(entry.path()),
            };
            removed.with_context(|| format!("removing {}", entry.path().display()))?;
            has_changed = true;
        }
    }
    Ok(has_changed)
}
