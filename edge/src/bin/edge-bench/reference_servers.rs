//! Starts gdnsd and Knot on loopback with the edge's zone and networks. The tests include this
//! file, too.

use std::fmt::Write as _;
use std::net::{IpAddr, Ipv4Addr, SocketAddr, UdpSocket};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use edge::dns::snapshot::AnswerSnapshot;
use edge::geo::GeoError;
use edge::routing::{ClientNetwork, rank_regions};

/// The server does not start.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ReferenceServerError {
    /// The program is not installed.
    #[error("{program} is not installed: apt-get install {package}")]
    Missing {
        /// Name of the program.
        program: &'static str,
        /// Debian package.
        package: &'static str,
    },
    /// Error of the system.
    #[error("{0}: {1}")]
    Io(String, std::io::Error),
    /// The server has ended or does not answer.
    #[error("{program} does not serve:\n{said}")]
    NotServing {
        /// Name of the program.
        program: &'static str,
        /// End of its log.
        said: String,
    },
    /// The geo database is damaged.
    #[error(transparent)]
    Geo(#[from] GeoError),
}

/// Settings of a server.
#[derive(Clone, Debug)]
pub(crate) struct ReferenceServerPlan<'a> {
    /// Folder for its files.
    pub(crate) folder: &'a Path,
    /// Name of the zone, without the final dot.
    pub(crate) zone: &'a str,
    /// Zone file in the server's own dialect.
    pub(crate) zone_text: &'a str,
    /// Address to serve.
    pub(crate) address: SocketAddr,
    /// Core to run on; `None`: any.
    pub(crate) core: Option<usize>,
}

/// A running server; ends when it is dropped.
#[derive(Debug)]
pub(crate) struct ReferenceServer {
    child: Child,
    /// Address that it serves.
    pub(crate) address: SocketAddr,
}

impl ReferenceServer {
    /// Starts gdnsd. `datacenters` are the regions with their addresses, `nets` maps networks to
    /// them.
    ///
    /// # Errors
    /// [`ReferenceServerError`].
    pub(crate) fn gdnsd(
        plan: &ReferenceServerPlan<'_>,
        datacenters: &[(String, Vec<IpAddr>)],
        nets: &str,
    ) -> Result<Self, ReferenceServerError> {
        let address = plan.address;
        let folder = plan.folder.display();
        let names =
            datacenters.iter().map(|(name, _)| name.as_str()).collect::<Vec<_>>().join(", ");
        let mut map = String::new();
        for (name, addresses) in datacenters {
            let of = |v4: bool| {
                addresses
                    .iter()
                    .filter(|a| a.is_ipv4() == v4)
                    .map(ToString::to_string)
                    .collect::<Vec<_>>()
                    .join(", ")
            };
            let v6 = of(false);
            let v6 = if v6.is_empty() { String::new() } else { format!("addrs_v6 => [ {v6} ], ") };
            let _ = writeln!(
                map,
                "        {name} => {{ addrs_v4 => [ {} ], {v6}service_types => up }}",
                of(true)
            );
        }
        let config = format!(
            "options => {{
  listen => {address}, udp_threads => 1, tcp_threads => 1,
  run_dir => {folder}/run, state_dir => {folder}/state
}}
plugins => {{ geoip => {{
  maps => {{ all => {{ datacenters => [ {names} ], nets => sale.nets }} }},
  resources => {{ sale => {{ map => all, service_types => up, dcmap => {{
{map}  }} }} }}
}} }}
"
        );
        for (name, text) in [
            ("config", config.as_str()),
            ("geoip/sale.nets", nets),
            (&format!("zones/{}", plan.zone), plan.zone_text),
        ] {
            write(&plan.folder.join(name), text)?;
        }
        for name in ["run", "state"] {
            std::fs::create_dir_all(plan.folder.join(name))
                .map_err(|e| ReferenceServerError::Io(name.to_owned(), e))?;
        }
        let config_folder = plan.folder.display().to_string();
        start("gdnsd", "gdnsd", &["-c", &config_folder, "start"], plan, address)
    }

    /// Starts Knot with one UDP and one TCP worker and fixed records.
    ///
    /// # Errors
    /// [`ReferenceServerError`].
    pub(crate) fn knot(plan: &ReferenceServerPlan<'_>) -> Result<Self, ReferenceServerError> {
        let address = plan.address;
        let (folder, zone) = (plan.folder.display(), plan.zone);
        let config = format!(
            "server:
  rundir: {folder}
  listen: {}@{}
  udp-workers: 1
  tcp-workers: 1
  background-workers: 1
database:
  storage: {folder}
template:
  - id: default
    storage: {folder}
    file: zone
    zonefile-sync: -1
    journal-content: none
zone:
  - domain: {zone}
",
            address.ip(),
            address.port()
        );
        write(&plan.folder.join("knot.conf"), &config)?;
        write(&plan.folder.join("zone"), plan.zone_text)?;
        let file = plan.folder.join("knot.conf").display().to_string();
        start("knotd", "knot", &["-c", &file], plan, address)
    }

    /// Process id.
    pub(crate) fn pid(&self) -> u32 {
        self.child.id()
    }
}

impl Drop for ReferenceServer {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

fn write(path: &Path, text: &str) -> Result<(), ReferenceServerError> {
    let io = |e| ReferenceServerError::Io(path.display().to_string(), e);
    if let Some(folder) = path.parent() {
        std::fs::create_dir_all(folder).map_err(io)?;
    }
    std::fs::write(path, text).map_err(io)
}

fn start(
    program: &'static str,
    package: &'static str,
    arguments: &[&str],
    plan: &ReferenceServerPlan<'_>,
    address: SocketAddr,
) -> Result<ReferenceServer, ReferenceServerError> {
    let log = plan.folder.join("log");
    let io = |e| ReferenceServerError::Io(log.display().to_string(), e);
    let file = std::fs::File::create(&log).map_err(io)?;
    let path = ["/usr/sbin", "/usr/local/sbin", "/usr/bin"]
        .iter()
        .map(|d| PathBuf::from(d).join(program))
        .find(|p| p.exists());
    let path = path.ok_or(ReferenceServerError::Missing { program, package })?;
    let mut command = match plan.core {
        None => Command::new(path),
        Some(core) => {
            let mut pinned = Command::new("taskset");
            pinned.args(["-c", &core.to_string()]).arg(path);
            pinned
        }
    };
    let output = file.try_clone().map_err(io)?;
    let child = command.args(arguments).stdin(Stdio::null()).stdout(output).stderr(file).spawn();
    let mut peer = ReferenceServer {
        child: child.map_err(|e| ReferenceServerError::Io(program.to_owned(), e))?,
        address,
    };
    let begun = Instant::now();
    // gdnsd needs some seconds to read half a million networks.
    while begun.elapsed() < Duration::from_mins(1) {
        if !matches!(peer.child.try_wait(), Ok(None)) {
            break;
        }
        if answers(address, plan.zone) {
            return Ok(peer);
        }
        std::thread::sleep(Duration::from_millis(50));
    }
    let said = std::fs::read_to_string(&log).unwrap_or_default();
    let from = said.char_indices().rev().nth(2000).map_or(0, |(at, _)| at);
    Err(ReferenceServerError::NotServing { program, said: said[from..].to_owned() })
}

/// Whether the server answers a SOA query.
fn answers(address: SocketAddr, zone: &str) -> bool {
    let mut query = vec![0x42, 0x42, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0];
    for label in zone.split('.') {
        query.push(label.len() as u8);
        query.extend(label.bytes());
    }
    query.extend([0, 0, 6, 0, 1]);
    let ask = || -> std::io::Result<bool> {
        let socket = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?;
        socket.set_read_timeout(Some(Duration::from_millis(200)))?;
        socket.send_to(&query, address)?;
        let mut answer = [0; 512];
        let len = socket.recv(&mut answer)?;
        Ok(len > 12 && answer[7] > 0)
    };
    ask().unwrap_or(false)
}

/// All located networks of the geo database with their regions in order, in the format of gdnsd's
/// `nets` files, and their number.
///
/// # Errors
/// [`ReferenceServerError::Geo`].
pub(crate) fn nets(snapshot: &AnswerSnapshot) -> Result<(String, usize), ReferenceServerError> {
    let mut text = String::new();
    let mut count = 0;
    for (network, _) in snapshot.geo.networks()? {
        let (address, prefix) = (network.addr(), network.prefix_len());
        // gdnsd refuses networks that embed IPv4 addresses.
        let special = ["::/96", "::ffff:0:0/96", "2001::/32", "2002::/16"];
        let overlaps = |s: &str| {
            s.parse::<ipnet::IpNet>().is_ok_and(|s| s.contains(&network) || network.contains(&s))
        };
        if address.is_ipv6() && special.iter().any(|s| overlaps(s)) {
            continue;
        }
        let ranking =
            rank_regions(&snapshot.policy, &snapshot.geo, ClientNetwork { address, prefix });
        let names: Vec<&str> = ranking
            .entries
            .iter()
            .map(|e| snapshot.policy.region(e.region).name.as_str())
            .collect();
        let _ = writeln!(text, "{address}/{prefix} => [ {} ]", names.join(", "));
        count += 1;
    }
    Ok((text, count))
}
