//! Starts the programs that stand between the buyers and a cluster: HAProxy, nginx, or bare axum.

use super::figures::CACHE_KIND;
use super::filled_cluster::{CACHE_SOURCE, FilledCluster};
use super::options::VisitSetup;
use crate::bench::BenchOptions;
use crate::bench::crowd_servers::{CrowdServers, worker_threads};
use anyhow::{Context as _, Result, ensure};
use cluster::certificates::CertificateFiles;
use cluster::client::http_trusting;
use common_api::limits::BUYER_IDLE_TIMEOUT_S;
use local::servers::{TemporaryFolder, testing};
use local::{free_address, program};
use std::ffi::OsString;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

const CACHE_RULES: &str = include_str!("../../../../../packages/cache/nginx.conf");
const HAPROXY_IDLE_KEY: &str = "timeout http-keep-alive ";

/// The settings that all setups share.
pub(super) struct SetupStarter<'a> {
    pub(super) options: &'a BenchOptions,
    pub(super) files: &'a CertificateFiles,
    /// Divisor of idle timeouts.
    pub(super) speed: u32,
}

/// A program that ends TLS for one region, ready to start.
struct EntranceProgram {
    kind: &'static str,
    program: PathBuf,
    args: Vec<OsString>,
    folder: TemporaryFolder,
}

impl SetupStarter<'_> {
    pub(super) async fn start(
        &self,
        setup: VisitSetup,
        cluster: &FilledCluster,
    ) -> Result<CrowdServers> {
        let mut servers = cluster.servers()?;
        let plain_ports = std::mem::take(&mut servers.entrances);
        if setup == VisitSetup::Bare {
            servers = CrowdServers::default();
        }

        let http = http_trusting([&self.files.ca_file])?;
        for (plain, tls) in plain_ports.into_iter().zip(&cluster.tls_ports) {
            let address = free_address()?;
            let EntranceProgram { kind, program, args, folder } = match setup {
                VisitSetup::Other | VisitSetup::Haproxy => {
                    self.prepare_haproxy(cluster.programs.as_deref(), address, plain).await?
                }
                VisitSetup::Cache => self.prepare_cache(address, *tls)?,
                VisitSetup::Bare => self.prepare_echo(address, plain)?,
                VisitSetup::Node => {
                    servers.entrances.push(*tls);
                    continue;
                }
            };
            let url = format!("https://{address}/readyz");
            let pid = servers.launch(&program, args, folder, &http, &url).await?;
            servers.register(kind, Some(pid))?;
            servers.entrances.push(address);
        }
        Ok(servers)
    }

    /// The build's own edge writes the file. It then ends, because it would undo any change.
    async fn prepare_haproxy(
        &self,
        programs: Option<&Path>,
        address: SocketAddr,
        node: SocketAddr,
    ) -> Result<EntranceProgram> {
        let edge = programs.map_or_else(|| program("edge"), |folder| Ok(folder.join("edge")))?;
        let mut writer = CrowdServers::default();
        writer.launch_proxy(&edge, address, node, self.files).await?;
        let folder = writer.stop_last().context("the edge was not started")?;

        let file = folder.path().join("haproxy.cfg");
        std::fs::write(
            &file,
            shorten_idle_timeouts(&std::fs::read_to_string(&file)?, self.speed)?,
        )?;
        let args = vec!["-db".into(), "-f".into(), file.into()];
        Ok(EntranceProgram { kind: "proxies", program: find_installed("haproxy"), args, folder })
    }

    /// A cache keeps its connections to a node for less time than the node does.
    fn prepare_cache(&self, address: SocketAddr, node: SocketAddr) -> Result<EntranceProgram> {
        let CertificateFiles { certificate_file, key_file, .. } = self.files;
        let idle_ms = BUYER_IDLE_TIMEOUT_S * 1_000 / u64::from(self.speed);
        let node_idle_ms = idle_ms * 2 / 3;
        let folders = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];
        let folders = folders.map(|name| format!("{name}_temp_path {name};")).concat();
        let idle_rule = format!("keepalive_timeout {BUYER_IDLE_TIMEOUT_S}s");
        ensure!(CACHE_RULES.contains(&idle_rule), "the cache's rules have no {idle_rule:?}");
        let rules = CACHE_RULES.replace(&idle_rule, &format!("keepalive_timeout {idle_ms}ms"));
        let rules = rules.replace("http://boxoffice", "https://boxoffice");
        let config = format!(
            "daemon off; master_process off; pid pid; error_log stderr;
            events {{ worker_connections 16384; }}
            http {{
                access_log off; {folders}
                proxy_cache_path cache keys_zone=boxoffice:10m;
                upstream boxoffice {{
                    server {node}; keepalive 256; keepalive_timeout {node_idle_ms}ms;
                }}
                server {{
                    listen {address} ssl http2 backlog=4096;
                    ssl_certificate {certificate_file:?}; ssl_certificate_key {key_file:?};
                    ssl_protocols TLSv1.3; proxy_bind {CACHE_SOURCE};
                    {rules}
                }}
            }}"
        );

        let folder = testing::temporary_folder("cache")?;
        std::fs::write(folder.path().join("nginx.conf"), config)?;
        let args = ["-p", ".", "-c", "nginx.conf"].map(OsString::from).to_vec();
        Ok(EntranceProgram { kind: CACHE_KIND, program: find_installed("nginx"), args, folder })
    }

    fn prepare_echo(&self, address: SocketAddr, node: SocketAddr) -> Result<EntranceProgram> {
        let args = vec![
            address.to_string().into(),
            worker_threads(self.options).to_string().into(),
            self.files.certificate_file.clone().into(),
            self.files.key_file.clone().into(),
            format!("http://{node}").into(),
        ];
        let folder = testing::temporary_folder("echo")?;
        Ok(EntranceProgram { kind: "echo", program: program("echo")?, args, folder })
    }
}

/// Debian has the folder of servers only in the `PATH` of root.
fn find_installed(name: &str) -> PathBuf {
    if cluster::packages::on_path(name) { name.into() } else { Path::new("/usr/sbin").join(name) }
}

/// Divides the idle timeouts in HAProxy's file by `speed`.
fn shorten_idle_timeouts(file: &str, speed: u32) -> Result<String> {
    ensure!(file.contains(HAPROXY_IDLE_KEY), "HAProxy's file has no {HAPROXY_IDLE_KEY:?}");
    let shorten = |line: &str| -> Result<String> {
        let Some(time) = line.trim().strip_prefix(HAPROXY_IDLE_KEY) else {
            return Ok(format!("{line}\n"));
        };
        let time = humantime::parse_duration(time).with_context(|| format!("reading {line:?}"))?;
        Ok(format!("    {HAPROXY_IDLE_KEY}{}ms\n", (time / speed).as_millis()))
    };
    file.lines().map(shorten).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_idle_timeouts_are_shortened_and_a_file_must_have_one() {
        let file =
            |idle: &str| format!("    timeout client 10s\n    timeout http-keep-alive {idle}\n");
        assert_eq!(shorten_idle_timeouts(&file("30s"), 60).unwrap(), file("500ms"));
        assert_eq!(shorten_idle_timeouts(&file("90000ms"), 60).unwrap(), file("1500ms"));
        assert!(shorten_idle_timeouts(&file("soon"), 60).is_err());
        assert!(shorten_idle_timeouts("    timeout client 10s\n", 60).is_err());
    }
}
