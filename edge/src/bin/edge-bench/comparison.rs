//! Compares the edge with gdnsd and Knot: queries per second of processor time, latency and memory.
//!
//! The servers run on one core and the load on another, in turns, so that other work on the machine
//! slows all of them equally. Processor time is the kernel's count for the server's threads.

use std::cell::Cell;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicU16, Ordering};
use std::time::Duration;

use edge::server::{EdgeStartError, check};
use serde::Serialize;

use crate::reference_servers::{ReferenceServer, ReferenceServerError, ReferenceServerPlan, nets};
use crate::udp_load::blast;

/// Settings of a comparison.
#[derive(Clone, Debug)]
pub(crate) struct ComparisonPlan {
    /// Path of the program `edge`.
    pub(crate) program: PathBuf,
    /// Geo database with country codes.
    pub(crate) database: PathBuf,
    /// Folder for the servers' files.
    pub(crate) folder: PathBuf,
    /// Duration of each turn.
    pub(crate) turn: Duration,
    /// Turns per server.
    pub(crate) turns: usize,
}

/// One measured value, printed as JSON.
#[derive(Clone, Debug, Serialize, PartialEq)]
pub(crate) struct ComparisonLine {
    /// Always `dns`.
    pub(crate) bench: &'static str,
    /// Name of the value.
    pub(crate) name: String,
    /// Value of the edge.
    pub(crate) value: f64,
    /// Unit.
    pub(crate) unit: &'static str,
    /// Value of the other server in the same run.
    pub(crate) baseline: f64,
    /// `value / baseline`.
    pub(crate) ratio: f64,
}

/// The comparison failed.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ComparisonError {
    /// Another server does not start.
    #[error(transparent)]
    ReferenceServer(#[from] ReferenceServerError),
    /// The edge's configuration is wrong.
    #[error(transparent)]
    RunningEdge(#[from] EdgeStartError),
    /// Error of the system.
    #[error("{0}: {1}")]
    Io(String, std::io::Error),
    /// The servers' answers differ, so their speed cannot be compared.
    #[error("{0}")]
    Differ(String),
    /// A server did not answer all queries.
    #[error("{0}")]
    Lost(String),
}

const ZONE: &str = "sale.test";
const REGIONS: [(&str, &str, &str); 3] =
    [("east", "192.0.2.1", "DE"), ("west", "192.0.2.2", "US"), ("south", "192.0.2.3", "JP")];

/// Runs the comparison; takes about `turn × turns × 15` and some seconds to start the servers.
///
/// # Errors
/// [`ComparisonError`]. A missing program is named with its Debian package.
pub(crate) fn run_comparison(
    plan: &ComparisonPlan,
) -> Result<Vec<ComparisonLine>, ComparisonError> {
    leave_the_servers_core()?;
    let servers = ComparedServers::start(plan)?;
    let queries = queries(&servers.networks, 50_000);
    same_answers(servers.edge.address, servers.gdnsd.address, &queries[..2_000])?;
    let udp = in_turns(plan, &servers, |to| udp_turn(to, &queries, plan.turn))?;
    let mut lines = speed_lines("udp_client_subnet", &udp);
    let turns = Cell::new(0);
    for load in TCP {
        let figures = in_turns(plan, &servers, |to| tcp_turn_with_retries(to, plan, load, &turns))?;
        lines.extend(speed_lines(load.name, &figures));
    }
    // The same load for all: half of the edge's maximum.
    let half = (udp[0].per_s / 2.0) as u64;
    lines.extend(latency_and_memory_lines(plan, &servers, &queries, half)?);
    lines.push(line("half_load".to_owned(), half as f64, "queries/s", udp[0].per_s));
    let (networks, mapped) = (servers.networks.len() as f64, servers.mapped_networks as f64);
    lines.push(line("networks".to_owned(), networks, "networks", mapped));
    Ok(lines)
}

/// The running servers.
struct ComparedServers {
    edge: EdgeProcess,
    gdnsd: ReferenceServer,
    knot: ReferenceServer,
    /// Networks of the geo database.
    networks: Vec<ipnet::IpNet>,
    /// Networks in gdnsd's map.
    mapped_networks: usize,
}

/// Names of the servers in the results; the edge is the first.
const SERVER_NAMES: [&str; 3] = ["edge", "gdnsd", "knot"];

impl ComparedServers {
    fn start(plan: &ComparisonPlan) -> Result<Self, ComparisonError> {
        let io = |e| ComparisonError::Io(plan.folder.display().to_string(), e);
        let edge_folder = plan.folder.join("edge");
        std::fs::create_dir_all(&edge_folder).map_err(io)?;
        let address = next_address();
        let config = edge_folder.join("edge.toml");
        let text = edge_config(address, next_address(), &plan.database);
        std::fs::write(&config, text).map_err(io)?;
        let (_, snapshot) = check(&config)?;
        let (nets, mapped_networks) = nets(&snapshot)?;
        let edge = EdgeProcess::start(&plan.program, &config, address)?;
        let zone = |sale: &str| {
            let soa = "@ 3600 SOA ns1 hostmaster 1 7200 900 1209600 60";
            format!("$TTL 3600\n{soa}\n@ 3600 NS ns1\nns1 3600 A 192.0.2.53\n@ 30 {sale}\n")
        };
        let (gdnsd_zone, knot_zone) = (zone("DYNA geoip!sale"), zone("A 192.0.2.1"));
        let (gdnsd_folder, knot_folder) = (plan.folder.join("gdnsd"), plan.folder.join("knot"));
        let datacenters = REGIONS
            .map(|(name, address, _)| (name.to_owned(), address.parse().into_iter().collect()));
        let gdnsd_plan = server_plan(&gdnsd_folder, &gdnsd_zone);
        let gdnsd = ReferenceServer::gdnsd(&gdnsd_plan, &datacenters, &nets)?;
        let knot = ReferenceServer::knot(&server_plan(&knot_folder, &knot_zone))?;
        let networks = snapshot.geo.networks().map_err(ReferenceServerError::from)?;
        let networks = networks.into_iter().map(|(network, _)| network).collect();
        Ok(Self { edge, gdnsd, knot, networks, mapped_networks })
    }

    /// Address and process id of each server, in the order of [`SERVER_NAMES`].
    fn all(&self) -> [(SocketAddr, u32); 3] {
        [
            (self.edge.address, self.edge.pid()),
            (self.gdnsd.address, self.gdnsd.pid()),
            (self.knot.address, self.knot.pid()),
        ]
    }
}

/// The edge's speed beside that of each other server.
fn speed_lines(load: &str, figures: &[ServerFigures; 3]) -> Vec<ComparisonLine> {
    let others = SERVER_NAMES.iter().zip(figures).skip(1);
    let compare = |(name, other): (&&str, &ServerFigures)| {
        let (ours, theirs) = (figures[0].per_cpu_s, other.per_cpu_s);
        line(format!("{load}_vs_{name}"), ours, "queries/cpu_s", theirs)
    };
    others.map(compare).collect()
}

fn latency_and_memory_lines(
    plan: &ComparisonPlan,
    servers: &ComparedServers,
    queries: &[Vec<u8>],
    per_s: u64,
) -> Result<Vec<ComparisonLine>, ComparisonError> {
    let mut latencies: [Vec<f64>; 3] = Default::default();
    for _ in 0..plan.turns.max(1) {
        for ((address, _), latencies) in servers.all().iter().zip(&mut latencies) {
            latencies.push(latency_ms(*address, queries, plan.turn, per_s)?);
        }
    }
    let latencies = latencies.map(median);
    let memory = memory_mib(servers.edge.pid())?;
    let mut lines = Vec::new();
    for (at, name) in SERVER_NAMES.iter().enumerate().skip(1) {
        let latency_name = format!("latency_p99_half_load_vs_{name}");
        lines.push(line(latency_name, latencies[0], "ms", latencies[at]));
        let (_, pid) = servers.all()[at];
        lines.push(line(format!("memory_vs_{name}"), memory, "MiB", memory_mib(pid)?));
    }
    Ok(lines)
}

/// Core of the servers.
const SERVERS_CORE: usize = 0;

/// Moves this process and its children to another core.
fn leave_the_servers_core() -> Result<(), ComparisonError> {
    let wrong =
        |e: nix::Error| ComparisonError::Io("a second core for the load".to_owned(), e.into());
    let mut other = nix::sched::CpuSet::new();
    other.set(SERVERS_CORE + 1).map_err(wrong)?;
    nix::sched::sched_setaffinity(nix::unistd::Pid::from_raw(0), &other).map_err(wrong)
}

fn server_plan<'a>(folder: &'a Path, zone_text: &'a str) -> ReferenceServerPlan<'a> {
    let address = next_address();
    ReferenceServerPlan { folder, zone: ZONE, zone_text, address, core: Some(SERVERS_CORE) }
}

/// Ports are fixed, because a comparison needs its cores to itself. No test uses this address.
fn next_address() -> SocketAddr {
    static PORT: AtomicU16 = AtomicU16::new(25_300);
    ([127, 63, 0, 1], PORT.fetch_add(1, Ordering::Relaxed)).into()
}

fn line(name: String, value: f64, unit: &'static str, baseline: f64) -> ComparisonLine {
    ComparisonLine {
        bench: "dns",
        name,
        value,
        unit,
        baseline,
        ratio: if baseline > 0.0 { value / baseline } else { 0.0 },
    }
}

fn edge_config(address: SocketAddr, admin: SocketAddr, database: &Path) -> String {
    let regions: String = REGIONS
        .iter()
        .map(|(name, address, country)| {
            format!(
                "[[region]]\nname = '{name}'\naddresses = ['{address}']\ncountry = '{country}'\n"
            )
        })
        .collect();
    format!(
        "listen = ['{address}']
admin = '{admin}'
state_folder = 'state'
udp_threads = 1
[zone]
name = '{ZONE}'
nameservers = [{{ name = 'ns1.{ZONE}', addresses = ['192.0.2.53'] }}]
contact = 'hostmaster.{ZONE}'
[answers.rate]
responses_per_s = 0
errors_per_s = 0
[geo]
databases = [{database:?}]
{regions}"
    )
}

/// The edge as a process on the servers' core.
struct EdgeProcess {
    child: std::process::Child,
    address: SocketAddr,
}

impl EdgeProcess {
    fn start(program: &Path, config: &Path, address: SocketAddr) -> Result<Self, ComparisonError> {
        let io = |e| ComparisonError::Io(program.display().to_string(), e);
        let mut command = Command::new("taskset");
        command.args(["-c", &SERVERS_CORE.to_string()]).arg(program).arg("--config").arg(config);
        let child = command
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn()
            .map_err(io)?;
        let edge = Self { child, address };
        let begun = std::time::Instant::now();
        let probe = queries(&["193.99.144.0/24".parse().unwrap_or_default()], 1);
        while blast(address, &probe, Duration::from_millis(20), 1, |_| {}, None)
            .map_or(0, |r| r.answered)
            == 0
        {
            if begun.elapsed() > Duration::from_secs(30) {
                return Err(ComparisonError::Differ("the edge does not answer".to_owned()));
            }
        }
        Ok(edge)
    }

    fn pid(&self) -> u32 {
        self.child.id()
    }
}

impl Drop for EdgeProcess {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Queries for the sale's name with the /24 or /48 of networks in the database, in a fixed mixed
/// order.
fn queries(networks: &[ipnet::IpNet], count: usize) -> Vec<Vec<u8>> {
    let one = |i: usize| {
        let network = networks[i.wrapping_mul(7_919) % networks.len()];
        let mut packet =
            b"\x00\x00\x00\x00\x00\x01\x00\x00\x00\x00\x00\x01\x04sale\x04test\x00\x00\x01\x00\x01"
                .to_vec();
        let (family, prefix, octets) = match network.addr() {
            std::net::IpAddr::V4(a) => (1u8, 24u8, a.octets()[..3].to_vec()),
            std::net::IpAddr::V6(a) => (2, 48, a.octets()[..6].to_vec()),
        };
        packet.extend([
            0,
            0,
            41,
            4,
            0xd0,
            0,
            0,
            0,
            0,
            0,
            8 + octets.len() as u8,
            0,
            8,
            0,
            4 + octets.len() as u8,
            0,
            family,
            prefix,
            0,
        ]);
        packet.extend(octets);
        packet
    };
    (0..count).map(one).collect()
}

/// Checks that both servers give the same answers.
fn same_answers(
    edge: SocketAddr,
    gdnsd: SocketAddr,
    queries: &[Vec<u8>],
) -> Result<(), ComparisonError> {
    let io = |e| ComparisonError::Io("loopback".to_owned(), e);
    let socket = std::net::UdpSocket::bind(("127.0.0.1", 0)).map_err(io)?;
    socket.set_read_timeout(Some(Duration::from_secs(1))).map_err(io)?;
    let address = |to: SocketAddr, query: &[u8]| -> std::io::Result<Vec<u8>> {
        let mut answer = [0; 512];
        socket.send_to(query, to)?;
        let (len, _) = socket.recv_from(&mut answer)?;
        // The address follows the header, the question, and twelve bytes of the record.
        Ok(answer[..len].get(27 + 12..27 + 16).unwrap_or_default().to_vec())
    };
    let mut differ = 0;
    for query in queries {
        let (ours, theirs) =
            (address(edge, query).map_err(io)?, address(gdnsd, query).map_err(io)?);
        differ += usize::from(ours != theirs || ours.is_empty());
    }
    if differ == 0 {
        Ok(())
    } else {
        Err(ComparisonError::Differ(format!(
            "{differ} of {} answers differ from gdnsd's",
            queries.len()
        )))
    }
}

/// Medians over a server's turns.
#[derive(Clone, Copy, Debug)]
struct ServerFigures {
    /// Answered queries per second of processor time.
    per_cpu_s: f64,
    /// Answered queries per second.
    per_s: f64,
}

fn in_turns(
    plan: &ComparisonPlan,
    servers: &ComparedServers,
    turn: impl Fn(SocketAddr) -> Result<u64, ComparisonError>,
) -> Result<[ServerFigures; 3], ComparisonError> {
    let mut figures: [(Vec<f64>, Vec<f64>); 3] = Default::default();
    for _ in 0..plan.turns.max(1) {
        for (at, (address, pid)) in servers.all().iter().enumerate() {
            let (before, begun) = (cpu_seconds(*pid)?, std::time::Instant::now());
            let completed = turn(*address)? as f64;
            figures[at].0.push(completed / (cpu_seconds(*pid)? - before).max(1e-9));
            figures[at].1.push(completed / begun.elapsed().as_secs_f64().max(1e-9));
        }
    }
    Ok(figures.map(|(per_cpu_s, per_s)| ServerFigures {
        per_cpu_s: median(per_cpu_s),
        per_s: median(per_s),
    }))
}

fn median(mut values: Vec<f64>) -> f64 {
    values.sort_by(f64::total_cmp);
    values.get(values.len() / 2).copied().unwrap_or(0.0)
}

fn udp_turn(to: SocketAddr, queries: &[Vec<u8>], length: Duration) -> Result<u64, ComparisonError> {
    let result = blast(to, queries, length, 400, |_| {}, None)
        .map_err(|e| ComparisonError::Io("load".to_owned(), e))?;
    Ok(result.answered)
}

/// Load over TCP. The cost of a query depends on how many arrive together: the edge answers several
/// with one system call, gdnsd makes one for each.
#[derive(Clone, Copy, Debug)]
struct TcpLoadShape {
    /// Name in the results.
    name: &'static str,
    connections: u32,
    /// Unanswered queries over all connections.
    under_way: u32,
    /// Queries until a connection is closed and replaced.
    per_connection: Option<u32>,
}

const TCP: [TcpLoadShape; 3] = [
    // Resolvers that keep connections open: one query at a time.
    TcpLoadShape { name: "tcp", connections: 50, under_way: 50, per_connection: None },
    // Most resolvers: a few queries per connection, after a truncated answer.
    TcpLoadShape {
        name: "tcp_10_a_connection",
        connections: 50,
        under_way: 50,
        per_connection: Some(10),
    },
    // Many queries at once on each connection: the best case for collecting answers.
    TcpLoadShape { name: "tcp_pipelined", connections: 8, under_way: 400, per_connection: None },
];

/// First source address of dnsperf over TCP; each turn uses another one. Ports of closed
/// connections stay reserved for a minute, and an address has 28,000.
const SOURCES: u32 = u32::from_be_bytes([127, 72, 0, 0]);
/// Attempts for a turn over TCP that loses queries.
const TRIES: u32 = 3;
/// Maximum duration of a turn that opens connections all the time, because ports run out.
const OPENING_MAX: Duration = Duration::from_secs(2);

/// Measures a turn over TCP. `turns` counts the turns, because each needs another source address.
fn tcp_turn_with_retries(
    to: SocketAddr,
    plan: &ComparisonPlan,
    load: TcpLoadShape,
    turns: &Cell<u32>,
) -> Result<u64, ComparisonError> {
    let mut tries = 0;
    loop {
        turns.set(turns.get() + 1);
        tries += 1;
        match tcp_turn(to, Ipv4Addr::from(SOURCES + turns.get()), plan, load) {
            // On a busy machine Knot's accept queue overflows, and dnsperf counts the waiting
            // queries as lost.
            Err(ComparisonError::Lost(_)) if tries < TRIES => {}
            result => return result,
        }
    }
}

/// Measures one turn with dnsperf over TCP.
fn tcp_turn(
    to: SocketAddr,
    from: Ipv4Addr,
    plan: &ComparisonPlan,
    load: TcpLoadShape,
) -> Result<u64, ComparisonError> {
    let io = |e| ComparisonError::Io("dnsperf (Debian package dnsperf)".to_owned(), e);
    let file = plan.folder.join("queries");
    std::fs::write(&file, format!("{ZONE} A\n")).map_err(io)?;
    let turn = if load.per_connection.is_some() { plan.turn.min(OPENING_MAX) } else { plan.turn };
    let seconds = turn.as_secs().max(1).to_string();
    let mut command = Command::new("dnsperf");
    command.args([
        "-m",
        "tcp",
        "-s",
        &to.ip().to_string(),
        "-p",
        &to.port().to_string(),
        "-a",
        &from.to_string(),
        "-c",
        &load.connections.to_string(),
        "-T",
        "1",
        "-q",
        &load.under_way.to_string(),
        "-l",
        &seconds,
    ]);
    if let Some(queries) = load.per_connection {
        command.args(["-O", &format!("num-queries-per-conn={queries}")]);
    }
    let output = command.args(["-E", "8:00011800c16390", "-d"]).arg(&file).output().map_err(io)?;
    let text = String::from_utf8_lossy(&output.stdout);
    let figure = |what: &str| {
        let found = |line: &str| {
            line.trim().strip_prefix(what)?.split_whitespace().next()?.parse::<u64>().ok()
        };
        text.lines().find_map(found)
    };
    match (figure("Queries completed:"), figure("Queries lost:")) {
        (Some(completed), Some(lost)) if lost * 1_000 <= completed => Ok(completed),
        (Some(_), Some(_)) => Err(ComparisonError::Lost(format!(
            "{to} loses queries over TCP ({}): {text}",
            load.name
        ))),
        _ => {
            let (status, said) = (output.status, String::from_utf8_lossy(&output.stderr));
            Err(ComparisonError::Differ(format!(
                "dnsperf came to no figures ({status}): {text}{said}"
            )))
        }
    }
}

/// 99th percentile of the latency at a given load, in milliseconds.
fn latency_ms(
    to: SocketAddr,
    queries: &[Vec<u8>],
    length: Duration,
    per_s: u64,
) -> Result<f64, ComparisonError> {
    let mut times = Vec::new();
    let io = |e| ComparisonError::Io("load".to_owned(), e);
    blast(to, queries, length, 400, |took| times.push(took.as_secs_f64() * 1000.0), Some(per_s))
        .map_err(io)?;
    times.sort_by(f64::total_cmp);
    Ok(times.get(times.len() * 99 / 100).copied().unwrap_or(0.0))
}

fn memory_mib(pid: u32) -> Result<f64, ComparisonError> {
    let text = std::fs::read_to_string(format!("/proc/{pid}/status"))
        .map_err(|e| ComparisonError::Io("proc".to_owned(), e))?;
    let kib = text
        .lines()
        .find_map(|l| l.strip_prefix("VmRSS:")?.split_whitespace().next()?.parse::<f64>().ok());
    Ok(kib.unwrap_or(0.0) / 1024.0)
}

/// Processor time of a process, in seconds.
fn cpu_seconds(pid: u32) -> Result<f64, ComparisonError> {
    let path = format!("/proc/{pid}/schedstat");
    let mut total = 0u64;
    let tasks = std::fs::read_dir(format!("/proc/{pid}/task"))
        .map_err(|e| ComparisonError::Io(path.clone(), e))?;
    for task in tasks.flatten() {
        let text = std::fs::read_to_string(task.path().join("schedstat")).unwrap_or_default();
        total += text.split_whitespace().next().and_then(|n| n.parse::<u64>().ok()).unwrap_or(0);
    }
    Ok(total as f64 / 1e9)
}
