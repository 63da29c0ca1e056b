//! Many connections that never send anything must not keep out arbiters, regions or operators.

use std::{
    io::ErrorKind,
    net::{IpAddr, Ipv4Addr, SocketAddr},
    time::Duration,
};

use futures::{StreamExt as _, stream};
use serde_json::{Value, json};
use tokio::{
    net::{TcpSocket, TcpStream},
    sync::{Mutex, MutexGuard},
    task::JoinHandle,
    time::{Instant, interval, timeout, timeout_at},
};

use super::arbiter_cluster::{ArbiterCluster, RegionClient, TOKEN};

/// Silent connections kept open at once; more than an arbiter accepts.
const SILENT_CONNECTIONS: usize = 10_000;
/// New silent connections per second once so many are open.
const SILENT_CONNECTIONS_PER_S: usize = 2_000;
/// Silent connections being opened at a time. More would overflow the kernel's queue.
const SILENT_CONNECTIONS_OPENING: usize = 64;
/// A silent connection that takes longer is tried again.
const CONNECT_TIMEOUT: Duration = Duration::from_millis(200);
/// Source addresses of the flood, so that a limit per client network alone cannot stop it.
const SILENT_NETWORKS: usize = 2_000;
/// Requests of each kind, every one over a connection of its own.
const REQUESTS: usize = 60;
/// A request that takes longer counts as failed.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);

/// Opens silent connections to one port until it is dropped.
struct SilentFlood {
    task: JoinHandle<()>,
    /// One flood at a time: together they would need more open files than a process may have.
    _turn: MutexGuard<'static, ()>,
}

impl SilentFlood {
    /// Returns once [`SILENT_CONNECTIONS`] are open; goes on in the background.
    async fn start((address, port): (Ipv4Addr, u16)) -> Self {
        static TURN: Mutex<()> = Mutex::const_new(());
        let turn = TURN.lock().await;
        let target = SocketAddr::from((address, port));
        let mut open = connect_silently(SILENT_CONNECTIONS, target).await;
        let task = tokio::spawn(async move {
            let mut ticks = interval(Duration::from_millis(100));
            loop {
                ticks.tick().await;
                // Never closed by the client, so that only the arbiter can free a place.
                open.retain(is_open);
                let missing = SILENT_CONNECTIONS - open.len();
                let more = missing.min(SILENT_CONNECTIONS_PER_S / 10);
                open.extend(connect_silently(more, target).await);
            }
        });
        Self { task, _turn: turn }
    }

    fn is_under_way(&self) -> bool {
        !self.task.is_finished()
    }
}

impl Drop for SilentFlood {
    fn drop(&mut self) {
        self.task.abort();
    }
}

fn is_open(stream: &TcpStream) -> bool {
    let read = stream.try_read(&mut [0]);
    read.is_err_and(|error| error.kind() == ErrorKind::WouldBlock)
}

async fn connect_silently(count: usize, target: SocketAddr) -> Vec<TcpStream> {
    let connecting = (0..count).map(|number| connect_from(silent_address(number), target));
    stream::iter(connecting).buffer_unordered(SILENT_CONNECTIONS_OPENING).collect().await
}

fn silent_address(number: usize) -> Ipv4Addr {
    let network = number % SILENT_NETWORKS;
    Ipv4Addr::new(127, 10, (network / 250) as u8, (1 + network % 250) as u8)
}

async fn connect_from(source: Ipv4Addr, target: SocketAddr) -> TcpStream {
    loop {
        let socket = TcpSocket::new_v4().unwrap();
        socket.bind((IpAddr::from(source), 0).into()).unwrap();
        // While the kernel's queue is full, each further attempt would wait longer.
        if let Ok(Ok(stream)) = timeout(CONNECT_TIMEOUT, socket.connect(target)).await {
            return stream;
        }
    }
}

/// Counts the requests that succeed. Each `request` must use a new connection.
async fn count_served(mut request: impl AsyncFnMut(usize) -> bool) -> usize {
    let mut served = 0;
    for number in 0..REQUESTS {
        let answer = timeout_at(Instant::now() + REQUEST_TIMEOUT, request(number)).await;
        served += usize::from(answer.unwrap_or(false));
    }
    served
}

async fn has_status(request: reqwest::RequestBuilder, status: u16) -> bool {
    request.send().await.is_ok_and(|answer| answer.status() == status)
}

async fn leader_and_term(cluster: &ArbiterCluster) -> (Value, Value) {
    let cluster = cluster.get("/v1/cluster").await;
    (cluster["leader"].clone(), cluster["term"].clone())
}

#[tokio::test(flavor = "multi_thread")]
async fn silent_connections_do_not_separate_arbiters_from_each_other_or_from_regions() {
    let mut cluster = ArbiterCluster::start_steady("").await;
    cluster.put_concert("before", 10).await;
    let mut east = RegionClient::new(&cluster, "east");
    east.register(&cluster).await;
    let before = leader_and_term(&cluster).await;
    let leader = cluster.wait_for_leader().await;
    let follower = cluster.arbiters.keys().copied().find(|id| *id != leader).unwrap();
    cluster.arbiters.get_mut(&follower).unwrap().kill();

    let flood = SilentFlood::start(cluster.arbiters[&leader].peer_address()).await;
    // The restarted arbiter must connect to the leader again, or the leader sends it no further
    // entries.
    cluster.arbiters.get_mut(&follower).unwrap().start_with(&[]);
    let url = |path: &str| cluster.arbiters[&leader].url(path);
    let region = cluster.authority.issue(&["boxoffice://region/east"], &[]);
    let regions_served = count_served(async |_| {
        let client = cluster.authority.client(Some(&region));
        let report = client.post(url("/v1/regions/east/sync")).json(&east.sync_body(json!([])));
        has_status(report, 200).await
    })
    .await;
    let operator = cluster.authority.issue(&["boxoffice://operator/ann"], &[]);
    let operators_served = count_served(async |number| {
        let client = cluster.authority.client(Some(&operator));
        has_status(client.put(url(&format!("/v1/regions/r{number}"))), 200).await
    })
    .await;
    assert!(regions_served * 100 >= REQUESTS * 95, "{regions_served} of {REQUESTS} reports");
    assert!(operators_served * 100 >= REQUESTS * 95, "{operators_served} of {REQUESTS} orders");
    cluster.put_concert("during", 10).await;
    cluster.wait_for_concert(follower, "during").await;
    assert_eq!(leader_and_term(&cluster).await, before, "the leadership changed");
    assert!(flood.is_under_way());
}

#[tokio::test(flavor = "multi_thread")]
async fn silent_connections_do_not_keep_operators_with_a_token_out() {
    let cluster = ArbiterCluster::start(1, "").await;
    let arbiter = &cluster.arbiters[&1];
    let flood = SilentFlood::start(arbiter.operator_address()).await;
    let served = count_served(async |_| {
        let client = cluster.authority.client(None);
        has_status(client.get(arbiter.operator_url("/v1/cluster")).bearer_auth(TOKEN), 200).await
    })
    .await;
    assert!(served * 100 >= REQUESTS * 95, "{served} of {REQUESTS} requests");
    assert!(flood.is_under_way());
}
