//! Attackers with a few addresses against the name service, while resolvers are measured.

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use crate::common::running_edge::{EdgeSetup, tcp, udp};
use crate::common::{query, subnet, until, with_opt};
use hickory_proto::op::Message;
use hickory_proto::serialize::binary::BinDecodable;
use tokio::io::AsyncReadExt;
use tokio::net::{TcpSocket, TcpStream, UdpSocket};
use tokio::task::JoinSet;

const A: u16 = 1;

/// A resolver's query for a buyer: the sale's name with the buyer's network.
fn buyers_query(number: u8) -> Vec<u8> {
    with_opt(query("sale.test", A), 1232, &[subnet(&format!("193.99.{number}.0/24"))])
}

async fn connect(from: impl Into<IpAddr>, to: SocketAddr) -> std::io::Result<TcpStream> {
    let socket = TcpSocket::new_v4()?;
    socket.bind(SocketAddr::new(from.into(), 0))?;
    socket.connect(to).await
}

/// Silent connections from sixteen addresses take all places, and reconnect when they are closed.
#[tokio::test(flavor = "multi_thread")]
async fn silent_connections_do_not_keep_resolvers_out() {
    let setup =
        EdgeSetup::new("[tcp]\nconnections_max = 160\nconnections_per_client_max = 10").await;
    let edge = setup.start().await;
    let dns = edge.dns[0];
    let (mut strangers, connected) = (JoinSet::new(), Arc::new(AtomicUsize::new(0)));
    for number in 0..160u8 {
        let connected = connected.clone();
        strangers.spawn(async move {
            for _ in 0..20 {
                let mut stream = connect([127, 66, 0, number % 16], dns).await.unwrap();
                connected.fetch_add(1, Ordering::Relaxed);
                let _ = stream.read(&mut [0]).await;
            }
        });
    }
    until("all places are taken", Duration::from_secs(30), || async {
        connected.load(Ordering::Relaxed) >= 160
    })
    .await;
    let mut resolvers = JoinSet::new();
    for number in 1..=60u8 {
        resolvers.spawn(async move {
            let Ok(mut stream) = connect([127, 1, 0, number], dns).await else { return false };
            tcp(&mut stream, &buyers_query(number)).await.is_some()
        });
    }
    let served = resolvers.join_all().await.into_iter().filter(|served| *served).count();
    assert!(served >= 57, "{served} of 60");
    edge.stop().await;
}

/// The attacker's queries come from the resolver's own network, as forged ones do.
#[tokio::test(flavor = "multi_thread")]
async fn a_flood_with_a_resolver_s_address_does_not_silence_it() {
    let setup = EdgeSetup::new("").await;
    let edge = setup.start().await;
    let dns = edge.dns[0];
    let forger = UdpSocket::bind("127.66.1.1:0").await.unwrap();
    let resolver = UdpSocket::bind("127.66.1.2:0").await.unwrap();
    let (mut full, mut answer) = (0, [0; 1232]);
    for number in 0..100u8 {
        for _ in 0..30 {
            forger.send_to(&buyers_query(0), dns).await.unwrap();
        }
        resolver.send_to(&buyers_query(number), dns).await.unwrap();
        let answered =
            tokio::time::timeout(Duration::from_secs(2), resolver.recv(&mut answer)).await;
        let Ok(Ok(len)) = answered else { continue };
        full += u32::from(!Message::from_bytes(&answer[..len]).unwrap().metadata.truncation);
    }
    assert!(full >= 95, "{full} of 100");
    edge.stop().await;
}

/// Large answers are limited, but a real resolver gets a truncated one and asks again over TCP.
#[tokio::test(flavor = "multi_thread")]
async fn over_the_limit_every_answer_is_truncated_and_none_is_dropped() {
    let setup = EdgeSetup::new("[answers.rate]\nresponses_per_s = 20").await;
    let edge = setup.start().await;
    let (dns, missing) = (edge.dns[0], query("nope.sale.test", A));
    let (mut full, mut truncated) = (0, 0);
    for _ in 0..100 {
        let answer = udp(dns, &missing).await.expect("an answer");
        if Message::from_bytes(&answer).unwrap().metadata.truncation {
            truncated += 1
        } else {
            full += 1
        }
    }
    assert!(full >= 20 && truncated >= 40, "{full} {truncated}");
    let mut stream = TcpStream::connect(dns).await.unwrap();
    assert!(
        !Message::from_bytes(&tcp(&mut stream, &missing).await.unwrap())
            .unwrap()
            .metadata
            .truncation
    );
    edge.stop().await;
}
