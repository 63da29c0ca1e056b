//! TCP proxy that simulates network partitions and slow links without root.
//!
//! The arbiters of a test cluster, and its regions for each other, are reached through these ports.
//! TLS passes through unchanged, and redirects lead to the proxy again. On loopback all callers
//! have the same address, so the proxy identifies a caller by the process that owns the socket. As
//! in a real partition, a cut connection is not refused: no data arrives in either direction.
//!
//! All ports share one thread that does nothing else. On the threads of simulated buyers, raft's
//! messages would wait for longer than an election may take.

use crate::link_quality::{LinkQuality, SimulatedLink};
use anyhow::{Context as _, Result};
use nix::sys::socket::{AddressFamily, SockFlag, SockProtocol, SockType, socket};
use parking_lot::Mutex;
use std::collections::{BTreeMap, BTreeSet};
use std::io::{Read as _, Write as _};
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, LazyLock};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::{self, Runtime};
use tokio::sync::{OnceCell, mpsc};
use tokio::time::{Instant, sleep_until};
use tokio_util::sync::CancellationToken;

/// Caller name in a cut that applies to all callers.
const ALL_CALLERS: &str = "*";
/// Pieces of data on their way in one direction of a connection. Then the sender has to wait.
const PIECES_IN_FLIGHT_MAX: usize = 64;

static PROXY_THREAD: LazyLock<Runtime> = LazyLock::new(|| {
    let built = runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build();
    built.expect("the proxy's thread starts")
});

/// Callers and cuts, shared by all ports of the proxy.
#[derive(Debug, Default)]
struct PartitionRules {
    /// Name of each registered process. Other processes cannot be cut off.
    callers: BTreeMap<i32, String>,
    /// Name of each caller with an address of its own, such as a container.
    hosts: BTreeMap<IpAddr, String>,
    /// Links of the servers that are not reached at once.
    links: BTreeMap<String, SimulatedLink>,
    /// Pairs of caller name and server that are separated.
    cuts: BTreeSet<(String, String)>,
    /// Ends the silenced connections of a pair when its cut heals.
    silenced: BTreeMap<(String, String), CancellationToken>,
}

/// The process at the other end of a connection.
#[derive(Debug)]
struct Caller {
    /// Both ends of the connection, the caller's first. The system may give the caller's port to
    /// another connection, too, if that leads elsewhere.
    addresses: [SocketAddr; 2],
    /// Empty for an unregistered process. Looked up only for a server that somebody is cut off
    /// from, because that reads the open files of all registered processes.
    name: OnceCell<String>,
}

/// The proxy's ports of one test cluster.
#[derive(Debug, Clone, Default)]
pub struct PartitionProxy {
    rules: Arc<Mutex<PartitionRules>>,
    stop: CancellationToken,
}

impl PartitionProxy {
    /// Forwards connections on `listener` to `target`. [`PartitionProxy::cut`] refers to the server
    /// by its name.
    pub fn open(&self, server: &str, listener: TcpListener, target: SocketAddr) {
        self.open_for(None, server, listener, target);
    }

    /// Like [`Self::open`]. If only one `caller` uses this port, it need not be registered.
    pub fn open_for(
        &self,
        caller: Option<String>,
        server: &str,
        listener: TcpListener,
        target: SocketAddr,
    ) {
        let (proxy, server) = (self.clone(), Arc::<str>::from(server));
        let listener = listener.into_std();
        PROXY_THREAD.spawn(async move {
            let listener = listener.and_then(TcpListener::from_std).expect("the port is open");
            loop {
                let accepted = tokio::select! {
                    accepted = listener.accept() => accepted,
                    () = proxy.stop.cancelled() => return,
                };
                let Ok((stream, from)) = accepted else { continue };
                let (proxy, server) = (proxy.clone(), Arc::clone(&server));
                let host = proxy.rules.lock().hosts.get(&from.ip()).cloned();
                let name = OnceCell::new_with(caller.clone().or(host));
                tokio::spawn(async move {
                    let Ok(port) = stream.local_addr() else { return };
                    let caller = Caller { addresses: [from, port], name };
                    if let Err(error) = proxy.forward(&server, &caller, stream, target).await {
                        tracing::debug!(%error, %server, "partition_proxy.connection_ended");
                    }
                });
            }
        });
    }

    /// Names a process. Must be repeated after the process was restarted. Several processes may
    /// have the same name.
    pub fn register_caller(&self, pid: i32, name: &str) {
        self.rules.lock().callers.insert(pid, name.to_owned());
    }

    /// Names all processes that connect from this address.
    pub fn register_host(&self, address: IpAddr, name: &str) {
        self.rules.lock().hosts.insert(address, name.to_owned());
    }

    /// Sets the quality of all connections to a server, open ones included.
    pub fn set_quality(&self, server: &str, quality: LinkQuality) {
        self.rules.lock().links.insert(server.to_owned(), SimulatedLink::new(quality));
    }

    /// Returns the bytes to and from a server since [`Self::set_quality`].
    pub fn carried_bytes(&self, server: &str) -> usize {
        self.rules.lock().links.get(server).map_or(0, |link| link.carried_bytes)
    }

    /// Separates a caller from a server. Connections in the other direction continue.
    pub fn cut(&self, caller: &str, server: &str) {
        self.rules.lock().cuts.insert((caller.to_owned(), server.to_owned()));
    }

    /// Separates all callers from a server, also those that are not registered.
    pub fn cut_all_callers(&self, server: &str) {
        self.cut(ALL_CALLERS, server);
    }

    /// Returns the pairs of caller and server whose traffic a cut has stopped so far.
    pub fn silenced_pairs(&self) -> Vec<(String, String)> {
        self.rules.lock().silenced.keys().cloned().collect()
    }

    /// Removes all cuts. Connections that were silenced end.
    pub fn heal(&self) {
        let mut rules = self.rules.lock();
        rules.cuts.clear();
        for (_, silenced) in std::mem::take(&mut rules.silenced) {
            silenced.cancel();
        }
    }

    /// Closes all ports.
    pub fn close(&self) {
        self.stop.cancel();
    }

    /// Returns a token that is cancelled when the cut heals, or `None` if the pair is not cut.
    async fn healing_of_cut(&self, caller: &Caller, server: &str) -> Option<CancellationToken> {
        let is_cut_from_some = self.rules.lock().cuts.iter().any(|(_, cut)| cut == server);
        if !is_cut_from_some {
            return None;
        }
        let find = || async {
            let (proxy, addresses) = (self.clone(), caller.addresses);
            let found = tokio::task::spawn_blocking(move || proxy.caller_at(addresses)).await;
            found.ok().flatten().unwrap_or_default()
        };
        let is_cut_from_all = self.rules.lock().cuts.contains(&(ALL_CALLERS.into(), server.into()));
        let name = match is_cut_from_all {
            true => ALL_CALLERS.to_owned(),
            false => caller.name.get_or_init(find).await.clone(),
        };
        let (pair, mut rules) = ((name, server.to_owned()), self.rules.lock());
        rules.cuts.contains(&pair).then(|| rules.silenced.entry(pair).or_default().clone())
    }

    async fn forward(
        &self,
        server: &str,
        caller: &Caller,
        client: TcpStream,
        target: SocketAddr,
    ) -> Result<()> {
        if let Some(healed) = self.healing_of_cut(caller, server).await {
            healed.cancelled().await;
            return Ok(());
        }
        let upstream = TcpStream::connect(target).await.context("connecting")?;
        client.set_nodelay(true)?;
        upstream.set_nodelay(true)?;
        let ((client_read, client_write), (upstream_read, upstream_write)) =
            (client.into_split(), upstream.into_split());
        let to_server = self.copy_direction(server, caller, client_read, upstream_write);
        let to_client = self.copy_direction(server, caller, upstream_read, client_write);
        tokio::select! {
            () = self.stop.cancelled() => Ok(()),
            ended = async { tokio::try_join!(to_server, to_client).map(|_| ()) } => ended,
        }
    }

    async fn copy_direction(
        &self,
        server: &str,
        caller: &Caller,
        mut from: tokio::net::tcp::OwnedReadHalf,
        mut to: tokio::net::tcp::OwnedWriteHalf,
    ) -> Result<()> {
        let (sender, mut in_flight) = mpsc::channel(PIECES_IN_FLIGHT_MAX);
        let receive = async {
            let mut bytes = vec![0; 16 * 1024];
            loop {
                let count = from.read(&mut bytes).await?;
                let arrival = self.arrival(server, count);
                sender.send((arrival, bytes[..count].to_vec())).await?;
                if count == 0 {
                    return Ok(());
                }
            }
        };
        let deliver = async {
            while let Some((arrival, bytes)) = in_flight.recv().await {
                if let Some(arrival) = arrival {
                    sleep_until(arrival).await;
                }
                if let Some(healed) = self.healing_of_cut(caller, server).await {
                    healed.cancelled().await;
                    anyhow::bail!("the connection was cut");
                }
                if bytes.is_empty() {
                    break;
                }
                to.write_all(&bytes).await?;
            }
            Ok(to.shutdown().await?)
        };
        tokio::try_join!(receive, deliver).map(|_| ())
    }

    /// When bytes to or from a server arrive that are sent now. `None` means at once.
    fn arrival(&self, server: &str, bytes: usize) -> Option<Instant> {
        let mut rules = self.rules.lock();
        Some(rules.links.get_mut(server)?.send(bytes, Instant::now(), &mut rand::rng()))
    }

    /// Finds the registered process that owns the socket with these addresses.
    fn caller_at(&self, addresses: [SocketAddr; 2]) -> Option<String> {
        let socket = format!("socket:[{}]", inode_of(addresses)?);
        let callers = self.rules.lock().callers.clone();
        let owner = callers.into_iter().find(|(pid, _)| {
            let Ok(files) = std::fs::read_dir(format!("/proc/{pid}/fd")) else { return false };
            let mut links = files.flatten().filter_map(|file| std::fs::read_link(file.path()).ok());
            links.any(|link| link.as_os_str() == socket.as_str())
        });
        owner.map(|(_, name)| name)
    }
}

/// Asks Linux for the inode of the TCP socket with this local and remote address, as described in
/// sock_diag(7). Reading `/proc/net/tcp` instead takes seconds beside a crowd.
fn inode_of(addresses: [SocketAddr; 2]) -> Option<u32> {
    const REQUEST_BYTES: u32 = 72;
    const SOCK_DIAG_BY_FAMILY: u16 = 20;
    const NLM_F_REQUEST: u16 = 1;
    /// Position of `idiag_inode` in the answer.
    const INODE: std::ops::Range<usize> = 84..88;
    let [SocketAddr::V4(local), SocketAddr::V4(remote)] = addresses else { return None };
    let request: &[&[u8]] = &[
        // `nlmsghdr`, without sequence number and sender.
        &REQUEST_BYTES.to_ne_bytes(),
        &SOCK_DIAG_BY_FAMILY.to_ne_bytes(),
        &NLM_F_REQUEST.to_ne_bytes(),
        &[0; 8],
        // `inet_diag_req_v2`, for sockets in all states.
        &[AddressFamily::Inet as u8, SockProtocol::Tcp as u8, 0, 0],
        &[u8::MAX; 4],
        // `inet_diag_sockid`, with addresses of 16 bytes, any interface and no cookie.
        &local.port().to_be_bytes(),
        &remote.port().to_be_bytes(),
        &local.ip().octets(),
        &[0; 12],
        &remote.ip().octets(),
        &[0; 12],
        &[0; 4],
        &[u8::MAX; 8],
    ];
    let (family, protocol) = (AddressFamily::Netlink, SockProtocol::NetlinkSockDiag);
    let kernel = socket(family, SockType::Datagram, SockFlag::SOCK_CLOEXEC, protocol);
    let kernel = kernel.expect("cuts need a kernel with sock_diag");
    let (mut kernel, mut answer) = (std::fs::File::from(kernel), [0; 512]);
    let length = kernel.write_all(&request.concat()).and_then(|()| kernel.read(&mut answer));
    let length = length.expect("the kernel answers");
    let is_found = length >= INODE.end && answer[4..6] == SOCK_DIAG_BY_FAMILY.to_ne_bytes();
    is_found.then_some(u32::from_ne_bytes(answer[INODE].try_into().ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    async fn is_echoed(stream: &mut TcpStream, text: &str) -> bool {
        is_echoed_within(stream, text, Duration::from_secs(30)).await
    }

    async fn is_silent(stream: &mut TcpStream, text: &str) -> bool {
        !is_echoed_within(stream, text, Duration::from_millis(500)).await
    }

    async fn is_echoed_within(stream: &mut TcpStream, text: &str, most: Duration) -> bool {
        stream.write_all(text.as_bytes()).await.unwrap();
        let mut back = vec![0; text.len()];
        let read = tokio::time::timeout(most, stream.read_exact(&mut back)).await;
        matches!(read, Ok(Ok(_))) && back == text.as_bytes()
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_cut_silences_only_its_caller_until_it_heals() {
        let here = std::net::Ipv4Addr::LOCALHOST;
        let echo = TcpListener::bind((here, 0)).await.unwrap();
        let target = echo.local_addr().unwrap();
        tokio::spawn(async move {
            while let Ok((mut stream, _)) = echo.accept().await {
                tokio::spawn(async move {
                    let (mut from, mut to) = stream.split();
                    let _ = tokio::io::copy(&mut from, &mut to).await;
                });
            }
        });
        let (partition_proxy, listener) =
            (PartitionProxy::default(), TcpListener::bind((here, 0)).await.unwrap());
        let server = listener.local_addr().unwrap();
        partition_proxy.open("server", listener, target);
        partition_proxy.register_caller(std::process::id().cast_signed(), "this process");
        let mut before = TcpStream::connect(server).await.unwrap();
        assert!(is_echoed(&mut before, "one").await);
        partition_proxy.cut("another caller", "server");
        assert!(is_echoed(&mut before, "two").await);
        assert!(partition_proxy.silenced_pairs().is_empty());
        partition_proxy.cut("this process", "server");
        assert!(is_silent(&mut before, "three").await, "existing connection");
        let mut during = TcpStream::connect(server).await.unwrap();
        assert!(is_silent(&mut during, "four").await, "new connection");
        let silenced = ("this process".to_owned(), "server".to_owned());
        assert_eq!(partition_proxy.silenced_pairs(), [silenced]);
        partition_proxy.heal();
        let mut after = TcpStream::connect(server).await.unwrap();
        assert!(is_echoed(&mut after, "five").await);
        let slow = LinkQuality { delay: Duration::from_millis(400), ..LinkQuality::default() };
        partition_proxy.set_quality("server", slow);
        let (sent, mut back) = (Instant::now(), [0; 3]);
        after.write_all(b"six").await.unwrap();
        after.read_exact(&mut back).await.unwrap();
        assert!(&back == b"six" && sent.elapsed() >= slow.delay * 2);
    }
}
