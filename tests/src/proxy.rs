//! Starts nginx or HAProxy with a configuration from the manual.

use harness::local::process::{LaunchSpec, StartedProcess, launch, record_file};
use harness::local::{ProcessLifetime, TemporaryFolder, free_port, own_address, testing};
use nix::sys::signal::Signal;
use std::net::SocketAddr;
use std::path::Path;
use std::time::Duration;

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/..");

/// A proxy on loopback. It ends with this value.
pub struct TestProxy {
    /// Name of the program.
    pub program: &'static str,
    /// Where it listens, without TLS.
    pub address: SocketAddr,
    process: StartedProcess,
    _folder: TemporaryFolder,
}

/// An address for a server of this test.
pub fn free_address() -> SocketAddr {
    (own_address(), free_port(own_address()).unwrap()).into()
}

/// The first block in this language on a page of the operations guide, with other addresses.
pub fn from_manual(page: &str, language: &str, changes: &[(&str, String)]) -> String {
    let manual = std::fs::read_to_string(format!("{ROOT}/docs/operations/{page}")).unwrap();
    let (_, rest) = manual.split_once(&format!("```{language}\n")).unwrap();
    let (block, _) = rest.split_once("```").unwrap();
    changes.iter().fold(block.to_owned(), |text, (old, new)| {
        assert!(text.contains(old), "the manual's {language} has no {old}");
        text.replace(old, new)
    })
}

impl TestProxy {
    /// nginx as the cache in front of a node.
    pub async fn cache(node: SocketAddr) -> Self {
        let address = free_address();
        let changes = [
            ("443 ssl http2", address.to_string()),
            ("ssl_certificate", "# ssl_certificate".to_owned()),
            ("10.0.1.11:8080", node.to_string()),
            ("/var/lib/nginx/boxoffice", "cache".to_owned()),
            ("/etc/nginx/snippets/boxoffice.conf", format!("'{ROOT}/packages/cache/nginx.conf'")),
        ];
        Self::nginx(&from_manual("cache.md", "nginx", &changes), address).await
    }

    /// nginx with this content of its `http` block.
    pub async fn nginx(http: &str, address: SocketAddr) -> Self {
        let folders = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];
        let folders = folders.map(|name| format!("{name}_temp_path {name};\n")).concat();
        let config = format!(
            "daemon off;\nmaster_process off;\npid pid;\nerror_log stderr;\nevents {{}}\n\
             http {{\naccess_log off;\n{folders}{http}}}\n"
        );
        Self::start("nginx", &["-p", ".", "-c"], &config, "", address).await
    }

    /// Starts a program, and waits until it listens. `secret` is that of a gate.
    pub async fn start(
        program: &'static str,
        args: &[&str],
        config: &str,
        secret: &str,
        address: SocketAddr,
    ) -> Self {
        let folder = testing::temporary_folder(program).unwrap();
        let log = folder.path().join("log");
        std::fs::write(folder.path().join("config"), config).unwrap();
        let process = launch(&LaunchSpec {
            program: &Path::new("/usr/sbin").join(program),
            args: args.iter().chain(&["config"]).map(Into::into).collect(),
            env: vec![("GATE_SECRET".into(), secret.into())],
            cwd: folder.path(),
            log: &log,
            record: &record_file(folder.path(), program),
            user: None,
            lifetime: ProcessLifetime::WithOwner(Signal::SIGKILL),
        });

        let proxy = Self { program, address, process: process.unwrap(), _folder: folder };
        proxy.process.wait_for_port(address).await.unwrap();
        proxy
    }
}

impl Drop for TestProxy {
    fn drop(&mut self) {
        self.process.stop(Signal::SIGTERM, Duration::from_secs(5));
    }
}
