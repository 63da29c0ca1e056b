//! Tests of the TLS port with honest, slow and flooding clients.

use ::tests::wait_until;
use futures::future::join_all;
use h2::Reason;
use rustls::{CipherSuite, ClientConnection, HandshakeKind, NamedGroup};
use std::sync::atomic::Ordering::Relaxed;
use tokio::io::AsyncWriteExt as _;

use super::test_port::*;
use crate::limits::HTTP2_STREAMS_MAX;

/// Frames for this many streams, from stream 3 on.
fn for_streams(count: usize, frames: impl Fn(u32) -> Vec<u8>) -> Vec<u8> {
    (3..).step_by(2).take(count).flat_map(frames).collect()
}

fn client_hello(port: &TestTlsPort) -> Vec<u8> {
    let (config, mut hello) = (port.tls.client_config(&["h2"]).unwrap(), Vec::new());
    let mut client = ClientConnection::new(config, port.tls.address.ip().into()).unwrap();
    client.write_tls(&mut hello).unwrap();
    hello
}

#[tokio::test]
async fn a_handshake_agrees_on_the_cheapest_algorithms_after_one_hello() {
    let port = TestTlsPort::start(10).await;
    let stream = port.shake_hands("h2").await;
    let (_, session) = stream.get_ref();
    assert_eq!(session.handshake_kind(), Some(HandshakeKind::Full));
    assert_eq!(session.negotiated_key_exchange_group().unwrap().name(), NamedGroup::X25519);
    let suite = session.negotiated_cipher_suite().unwrap().suite();
    assert_eq!(suite, CipherSuite::TLS13_AES_128_GCM_SHA256);
}

#[tokio::test]
async fn handlers_see_the_same_request_in_both_versions() {
    let (port, seen) = (TestTlsPort::start(10).await, "\"shop.example\" /site?a=b");
    assert!(read_until_closed(port.http1("/site?a=b").await).await.ends_with(seen));
    let buyer = port.buyer().await;
    assert_eq!(buyer.ask("GET", "/site?a=b", b"").await.body(), seen.as_bytes());

    let head = buyer.ask("HEAD", "/", b"").await;
    assert!(head.body().is_empty() && head.headers()["content-length"] == "5", "{head:?}");
    httpdate::parse_http_date(head.headers()["date"].to_str().unwrap()).unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn bodies_beyond_the_windows_and_requests_beyond_the_streams_all_arrive() {
    let port = TestTlsPort::start(10).await;
    let buyer = port.buyer().await;
    let body: Vec<u8> = (0..=250).cycle().take(300_000).collect();
    let echoes = join_all((0..4).map(|_| buyer.ask("POST", "/echo", &body)));
    let pages = join_all((0..5 * HTTP2_STREAMS_MAX).map(|_| buyer.assert_served()));
    assert!(tokio::join!(echoes, pages).0.iter().all(|echo| *echo.body() == body));
}

#[tokio::test]
async fn a_reset_neither_cancels_a_handler_nor_makes_room_for_another() {
    let port = TestTlsPort::start(10).await;
    let (mut client, http1) = (port.frame_client().await, port.http1("/slow").await);
    client.send(&for_streams(HTTP2_STREAMS_MAX, |id| get_frame(id, "/slow"))).await;
    let all = HTTP2_STREAMS_MAX + 1;
    wait_until("all handlers run", async || port.slow.begun.load(Relaxed) == all).await;

    client.deliver(&for_streams(HTTP2_STREAMS_MAX, reset_frame)).await;
    client.send(&get_frame(1_001, "/slow")).await;
    assert_eq!(client.next(RST_STREAM).await, u32::from(Reason::REFUSED_STREAM).to_be_bytes());

    drop((client, http1));
    port.buyer().await;
    port.slow.may_end.cancel();
    wait_until("the connections end", async || port.table.is_empty()).await;
    assert_eq!(port.slow.ended.load(Relaxed), all);
}

#[tokio::test]
async fn a_flood_of_frames_ends_its_connection_while_a_buyer_is_served() {
    let port = TestTlsPort::start(10).await;
    let buyer = port.buyer().await;
    let floods = [
        ("resets", for_streams(2_000, |id| [get_frame(id, "/"), reset_frame(id)].concat())),
        ("streams", for_streams(2_000, |id| get_frame(id, "/slow"))),
        ("pings", frame(PING, 0, 0, &[0; 8]).repeat(12_000)),
        ("settings", frame(SETTINGS, 0, 0, &[]).repeat(20_000)),
        ("empty data", [unfinished_post(3), frame(DATA, 0, 3, &[]).repeat(2_000)].concat()),
        (
            "headers",
            [frame(HEADERS, 0, 3, &[]), frame(CONTINUATION, 0, 3, &[]).repeat(99)].concat(),
        ),
    ];
    for (name, frames) in floods {
        println!("a flood of {name}");
        let (reading, mut writing) = tokio::io::split(port.frame_client().await.0);
        let flood = async {
            writing.write_all(&frames).await?;
            writing.flush().await
        };
        let _ = tokio::join!(flood, read_until_closed(reading), buyer.assert_served());
    }
    assert!(port.slow.begun.load(Relaxed) <= HTTP2_STREAMS_MAX);
}

#[tokio::test]
async fn resets_end_a_connection_only_if_they_far_outnumber_its_answers() {
    let port = TestTlsPort::start(10).await;
    let (mut client, mut ids) = (port.frame_client().await, (3..).step_by(4));
    let cancelled = |id: u32| [get_frame(id, "/slow"), reset_frame(id)].concat();
    for id in ids.by_ref().take(300) {
        client.send(&[cancelled(id), get_frame(id + 2, "/")].concat()).await;
        client.next(DATA).await;
    }
    for id in ids.by_ref().take(crate::limits::HTTP2_RESETS_MAX) {
        client.deliver(&cancelled(id)).await;
    }
    client.send(&cancelled(ids.next().unwrap())).await;
    assert_eq!(client.next(GOAWAY).await[4..], u32::from(Reason::ENHANCE_YOUR_CALM).to_be_bytes());
    assert_eq!(port.slow.begun.load(Relaxed), 0);
}

#[tokio::test]
async fn a_flood_of_handshakes_displaces_only_its_own_connections() {
    let port = TestTlsPort::start(20).await;
    let (buyer, hello, mut flood) = (port.buyer().await, client_hello(&port), Vec::new());
    for sent in [&hello[..], &hello[..50], b"", b"GET / HTTP/1.1\r\n\r\n"].repeat(50) {
        let socket = tokio::net::TcpSocket::new_v4().unwrap();
        socket.bind("127.0.0.2:0".parse().unwrap()).unwrap();
        let mut stream = socket.connect(port.tls.address).await.unwrap();
        let _ = stream.write_all(sent).await;
        flood.push(stream);
    }
    port.buyer().await;
    buyer.assert_served().await;
    assert!(port.table.len() <= 20);
}

#[tokio::test]
async fn a_full_port_closes_only_connections_that_wait_for_their_client() {
    let unread = [closed_window(), get_frame(3, "/events")].concat();
    let one_of_three = [get_frame(3, "/slow"), get_frame(5, "/"), unfinished_post(7)].concat();
    for (name, frames, is_closed) in [
        ("idle", vec![], true),
        ("half a request", vec![unfinished_post(3)], true),
        ("unread events", vec![unread], true),
        ("cancelled events", vec![get_frame(3, "/events"), reset_frame(3)], true),
        ("events", vec![get_frame(3, "/events")], false),
        ("one busy stream", vec![one_of_three], false),
    ] {
        let port = TestTlsPort::start(1).await;
        let mut client = port.frame_client().await;
        for frames in frames {
            client.deliver(&frames).await;
        }
        assert_eq!(port.table.admit_unlimited(port.tls.address.ip()).is_ok(), is_closed, "{name}");
        if is_closed {
            client.next(GOAWAY).await;
        }
    }
}

#[tokio::test]
async fn every_wait_for_a_client_has_a_time_limit() {
    let port = TestTlsPort::start(10).await;
    let (buyer, mut unread) = (port.buyer().await, port.frame_client().await);
    unread.send(&[closed_window(), get_frame(3, "/")].concat()).await;
    let (silent, mut after_hello) = (port.connect().await, port.connect().await);
    after_hello.write_all(&client_hello(&port)).await.unwrap();
    let without_request = [
        port.shake_hands("http/1.1").await,
        port.shake_hands("h2").await,
        port.silent_client().await.0,
    ];

    let impatient = TestTlsPort::with_idle_timeout(10, 5_000).await;
    let (mut idle, mut busy) = (impatient.frame_client().await, impatient.frame_client().await);
    busy.send(&get_frame(3, "/slow")).await;
    assert!(read_until_closed(impatient.http1("/").await).await.ends_with("hello"));
    assert_eq!(idle.next(GOAWAY).await, [0, 0, 0, 1, 0, 0, 0, 0], "last stream, and no error");

    join_all([silent, after_hello].map(read_until_closed)).await;
    join_all(without_request.map(read_until_closed)).await;
    unread.next(RST_STREAM).await;
    buyer.assert_served().await;
    impatient.slow.may_end.cancel();
    assert_eq!(busy.next(DATA).await, b"done");
}

#[tokio::test]
async fn a_stop_answers_the_requests_in_progress_and_closes_idle_connections() {
    let port = TestTlsPort::start(10).await;
    let (idle, mut busy) = (port.frame_client().await, port.frame_client().await);
    let http1 = port.http1("/slow").await;
    busy.send(&get_frame(3, "/slow")).await;
    wait_until("both handlers run", async || port.slow.begun.load(Relaxed) == 2).await;

    port.shutdown.cancel();
    busy.next(GOAWAY).await;
    read_until_closed(idle.0).await;
    assert!(!port.task.is_finished());
    port.slow.may_end.cancel();
    assert_eq!(busy.next(DATA).await, b"done");
    assert!(read_until_closed(http1).await.ends_with("done"));
    port.task.await.unwrap();
    assert!(port.table.is_empty());
}

#[tokio::test]
async fn a_renewed_certificate_is_served_and_a_key_of_another_one_is_refused() {
    let port = TestTlsPort::start(10).await;
    let shown = async || {
        let stream = port.shake_hands("h2").await;
        stream.get_ref().1.peer_certificates().unwrap()[0].to_vec()
    };
    let (buyer, first) = (port.buyer().await, shown().await);
    let first_key = std::fs::read(&port.config.key_file).unwrap();
    issue_certificate(port.folder.path());
    wait_until("the new certificate is shown", async || shown().await != first).await;
    buyer.assert_served().await;

    let error = || port.config.watch_certificate().unwrap_err().to_string();
    std::fs::write(&port.config.key_file, first_key).unwrap();
    assert!(error().contains("cannot be used with the certificate"), "{}", error());
    std::fs::remove_file(&port.config.certificate_file).unwrap();
    assert!(error().contains("public.tls.certificate_file"), "{}", error());
}
