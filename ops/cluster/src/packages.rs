//! Installs missing packages. Each name must exist in Debian 12 and 13 and in Ubuntu 24.04.

use crate::machine::{postgres_program, redis_program};
use crate::output::{self, ProgressStep};
use anyhow::{Result, bail};
use common::programs::find_program;
use std::path::Path;
use std::process::{Command, Stdio};

/// A program that a command needs, and the Debian package that contains it.
#[derive(Debug, Clone, Copy)]
pub struct RequiredPackage {
    package: &'static str,
    present: fn() -> bool,
}

/// Database of the regions.
pub const POSTGRESQL: RequiredPackage =
    RequiredPackage { package: "postgresql", present: || postgres_program("postgres").is_ok() };
/// Queue of the regions. A machine with Valkey needs no Redis.
pub const REDIS: RequiredPackage =
    RequiredPackage { package: "redis-server", present: || redis_program().is_ok() };
/// Compiles the raft messages of the arbiters.
pub const PROTOC: RequiredPackage =
    RequiredPackage { package: "protobuf-compiler", present: || on_path("protoc") };
/// Builds images of Debian where none can be pulled.
pub const MMDEBSTRAP: RequiredPackage =
    RequiredPackage { package: "mmdebstrap", present: || on_path("mmdebstrap") };
/// Encrypts backups.
pub const AGE: RequiredPackage = RequiredPackage { package: "age", present: || on_path("age") };
/// Load balancer of a region.
pub const HAPROXY: RequiredPackage =
    RequiredPackage { package: "haproxy", present: || on_root_path("haproxy") };
/// A cache before the nodes, and the proxy of a shop behind a gate.
pub const NGINX: RequiredPackage =
    RequiredPackage { package: "nginx-light", present: || on_root_path("nginx") };
/// Changes the clock of single programs.
pub(crate) const FAKETIME: RequiredPackage =
    RequiredPackage { package: "faketime", present: || on_path("faketime") };

/// Fonts for tickets in the scripts that the node's own fonts lack.
const FONTS: [RequiredPackage; 2] = [
    RequiredPackage {
        package: "fonts-noto-core",
        present: || Path::new("/usr/share/fonts/truetype/noto/NotoSansThai-Bold.ttf").exists(),
    },
    RequiredPackage {
        package: "fonts-noto-cjk",
        present: || Path::new("/usr/share/fonts/opentype/noto/NotoSansCJK-Bold.ttc").exists(),
    },
];
/// Names of the packages in [`FONTS`].
pub const FONT_PACKAGES: [&str; 2] = [FONTS[0].package, FONTS[1].package];

const GDNSD: RequiredPackage =
    RequiredPackage { package: "gdnsd", present: || on_root_path("gdnsd") };
const DNSPERF: RequiredPackage =
    RequiredPackage { package: "dnsperf", present: || on_path("dnsperf") };

const KNOT: RequiredPackage =
    RequiredPackage { package: "knot", present: || on_root_path("knotd") };

/// Patroni, the store for its elections, and its client for that store.
pub const FOR_PATRONI: [RequiredPackage; 3] = [
    RequiredPackage { package: "patroni", present: || on_path("patroni") },
    RequiredPackage { package: "etcd-server", present: || on_path("etcd") },
    RequiredPackage {
        package: "python3-etcd",
        present: || Path::new("/usr/lib/python3/dist-packages/etcd").is_dir(),
    },
];

/// Name servers and tools for `bench dns`.
pub const FOR_BENCH_DNS: [RequiredPackage; 3] = [GDNSD, DNSPERF, KNOT];

/// Programs that tests need.
pub const FOR_TESTS: [RequiredPackage; 15] = [
    GDNSD,
    DNSPERF,
    KNOT,
    RequiredPackage { package: "zonemaster-cli", present: || on_path("zonemaster-cli") },
    RequiredPackage { package: "iproute2", present: || on_root_path("ip") },
    HAPROXY,
    NGINX,
    AGE,
    RequiredPackage { package: "keepalived", present: || on_root_path("keepalived") },
    FAKETIME,
    RequiredPackage { package: "prometheus", present: || on_path("promtool") },
    RequiredPackage { package: "python3-venv", present: venv },
    RequiredPackage { package: "openssl", present: || on_path("openssl") },
    // It depends on the browser. Ubuntu has no package `chromium`, and installs a snap instead.
    RequiredPackage { package: "chromium-driver", present: chromedriver },
    RequiredPackage { package: "poppler-utils", present: || on_path("pdftoppm") },
];

/// Clients with which tests call a node that ends TLS.
pub const TLS_CLIENTS: [RequiredPackage; 2] = [
    RequiredPackage { package: "curl", present: || on_path("curl") },
    RequiredPackage { package: "nghttp2-client", present: || on_path("h2load") },
];

/// Archive PostgreSQL's log, and move the other files of a continuous backup.
pub const FOR_CONTINUOUS_BACKUP: [RequiredPackage; 2] = [
    RequiredPackage { package: "pgbackrest", present: || on_path("pgbackrest") },
    RequiredPackage { package: "rclone", present: || on_path("rclone") },
];

/// The pooler behind which a test runs a node.
pub const PGBOUNCER: RequiredPackage =
    RequiredPackage { package: "pgbouncer", present: || Path::new("/usr/sbin/pgbouncer").exists() };

/// Linters and type checkers for scripts. Those for Python come from its package index.
pub const FOR_SCRIPT_CHECKS: [RequiredPackage; 3] = [
    RequiredPackage { package: "shellcheck", present: || on_path("shellcheck") },
    // Not from `PATH`: the versions of other sources need other options.
    RequiredPackage { package: "eslint", present: || Path::new("/usr/bin/eslint").exists() },
    RequiredPackage { package: "node-typescript", present: || Path::new("/usr/bin/tsc").exists() },
];

/// Installs the missing packages with apt. If that is impossible, the error names the command to
/// run.
pub fn ensure(needs: &[RequiredPackage]) -> Result<()> {
    let missing: Vec<&RequiredPackage> = needs.iter().filter(|need| !(need.present)()).collect();
    if missing.is_empty() {
        return Ok(());
    }
    let packages: Vec<&str> = missing.iter().map(|need| need.package).collect();
    let by_hand = format!("apt-get install --no-install-recommends {}", packages.join(" "));
    if !on_path("apt-get") {
        bail!(
            "missing packages: {}. Install what they contain with this system's package manager \
             (PostgreSQL 15 or later, Redis 7 or later)",
            packages.join(", ")
        );
    }
    let root = nix::unistd::geteuid().is_root();
    if !root && !on_path("sudo") {
        bail!("the installation needs root: run `{by_hand}` as root, then repeat this command");
    }
    let mut command = Command::new(if root { "sh" } else { "sudo" });
    if !root {
        command.arg("sh");
    }
    command.args(["-c", include_str!("install.sh"), "install"]).args(&packages);
    // `sudo` asks for the password on the terminal, not through these pipes. The output of apt is
    // only shown on errors.
    output::note(format_args!("missing packages: {}", packages.join(", ")));
    let step = ProgressStep::begin("installing them (without starting services)");
    let installed = command.stdin(Stdio::inherit()).output()?;
    if installed.status.success() && missing.iter().all(|need| (need.present)()) {
        step.done("");
        return Ok(());
    }
    step.failed();
    output::note(
        String::from_utf8_lossy(&[installed.stdout, installed.stderr].concat()).trim_end(),
    );
    bail!(
        "the installation failed ({}): run `{by_hand}` as root, then repeat this command",
        installed.status
    )
}

/// Installs the fonts, or warns. A shop works without them, and other systems than Debian have
/// theirs in other folders.
pub fn ensure_fonts() {
    if on_path("apt-get")
        && let Err(error) = ensure(&FONTS)
    {
        output::note(format_args!("warning: PDF tickets may lack some scripts: {error:#}"));
    }
}

/// Returns whether a program is in `PATH`.
pub fn on_path(program: &str) -> bool {
    find_program(program, &[]).is_some()
}

/// Returns whether a program is in `PATH` or in the folders for root's programs.
fn on_root_path(program: &str) -> bool {
    find_program(program, &["/usr/sbin", "/sbin"]).is_some()
}

/// Returns whether Python can create virtual environments.
fn venv() -> bool {
    let ensurepip = Command::new("python3")
        .args(["-c", "import ensurepip, venv"])
        .stderr(Stdio::null())
        .status();
    ensurepip.is_ok_and(|status| status.success())
}

/// Returns whether Chromium's driver runs. Without its snap, Ubuntu's prints how to install that.
fn chromedriver() -> bool {
    let version = Command::new("chromedriver").arg("--version").stdout(Stdio::null()).status();
    version.is_ok_and(|status| status.success())
}
