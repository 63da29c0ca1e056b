//! Chooses the node of another region for a new connection.
//!
//! The choice is made in place of a DNS lookup, before a request is written, so no request is sent
//! twice. It costs one round trip. A plain list of addresses would not do: hyper tries them in
//! turn, and silent machines would use up the time of a check.

use futures::future::select_ok;
use rand::seq::SliceRandom as _;
use reqwest::dns::{Addrs, Name, Resolve, Resolving};
use std::io;
use std::net::SocketAddr;
use tokio::net::{TcpStream, lookup_host};
use url::Url;

use crate::limits;

/// hyper calls no resolver for an IP address, and a port in the URL would replace the node's.
const ANY_NODE_URL: &str = "https://any-node.invalid";

/// The peer ports of one region.
#[derive(Clone)]
pub(super) struct PeerNodes {
    pub(super) first: Url,
    pub(super) further: Vec<Url>,
}

impl PeerNodes {
    /// The base of the URLs of requests.
    pub(super) fn base_url(&self) -> Result<Url, url::ParseError> {
        if self.further.is_empty() { Ok(self.first.clone()) } else { ANY_NODE_URL.parse() }
    }

    /// Each node as `host:port`.
    pub(super) fn addresses(&self) -> Vec<String> {
        std::iter::once(&self.first).chain(&self.further).map(host_and_port).collect()
    }
}

impl Resolve for PeerNodes {
    fn resolve(&self, _: Name) -> Resolving {
        let (first, mut all) = (host_and_port(&self.first), self.addresses());
        // Spreads the load, and leads away from a node that accepts connections but is not ready.
        all.shuffle(&mut rand::rng());
        let probes: Vec<_> = (0..).zip(all).map(|(turn, it)| Box::pin(probe(turn, it))).collect();

        Box::pin(async move {
            let found: Vec<_> = match select_ok(probes).await {
                Ok((address, _)) => vec![address],
                // hyper then finds the cause itself. It would report ours as a DNS error.
                Err(_) => lookup_host(first).await?.collect(),
            };
            let found: Addrs = Box::new(found.into_iter());
            Ok(found)
        })
    }
}

/// Opens a connection and closes it unused.
async fn probe(turn: u32, address: String) -> io::Result<SocketAddr> {
    tokio::time::sleep(limits::PEER_NODE_HEAD_START * turn).await;
    TcpStream::connect(address).await?.peer_addr()
}

fn host_and_port(url: &Url) -> String {
    let port = url.port_or_known_default().unwrap_or_default();
    format!("{}:{port}", url.host_str().unwrap_or_default())
}
