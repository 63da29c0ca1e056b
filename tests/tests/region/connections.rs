//! Tests of slow, numerous and ambiguous connections: other clients are served, and nothing is
//! stored.

use serde_json::json;
use std::assert_matches;
use std::net::SocketAddr;
use std::time::{Duration, Instant};
use tests::buyer::Buyer;
use tests::raw_http::{self, assert_refused, bearer};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

use super::fixtures::*;

/// Number of slow senders of each kind.
const SLOW: usize = 150;
/// The node waits 15 s for headers and 10 s for a body. The rest allows for a slow machine.
const CUT_OFF_WITHIN: Duration = Duration::from_secs(22);

/// Sends `head` at once, and then `rest` every 300 ms until the node closes the connection. Returns
/// how long that took and what the node answered.
async fn trickle(address: SocketAddr, head: String, rest: u8) -> (Duration, String) {
    let begun = Instant::now();
    let (mut reading, mut writing) = TcpStream::connect(address).await.unwrap().into_split();
    writing.write_all(head.as_bytes()).await.unwrap();
    let drip = async move {
        loop {
            tokio::time::sleep(Duration::from_millis(300)).await;
            if writing.write_all(&[rest]).await.is_err() {
                std::future::pending::<()>().await;
            }
        }
    };
    let mut came = Vec::new();
    let hear = async {
        let mut piece = [0; 4096];
        while let Ok(count @ 1..) = reading.read(&mut piece).await {
            came.extend_from_slice(&piece[..count]);
        }
    };
    tokio::select! {
        () = hear => {}
        () = drip => {}
        () = tokio::time::sleep(CUT_OFF_WITHIN * 2) => {}
    }
    (begun.elapsed(), String::from_utf8_lossy(&came).into_owned())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn slow_senders_are_cut_off_while_others_are_served() {
    let mut test_region = region(10).await;
    let address = test_region.public();
    let buyer = Buyer::new(&test_region).await;
    let before = settled(&test_region).await;
    let join = format!(
        "POST /v1/concerts/demo/reservations HTTP/1.1\r\nhost: x\r\nauthorization: {}\r\n",
        bearer(&buyer.token)
    );
    let mut senders = Vec::new();
    for _ in 0..SLOW {
        let header = "GET /v1/concerts HTTP/1.1\r\nhost: x\r\nx-slow: ".to_owned();
        let body = format!("{join}content-length: 5000\r\n\r\n{{");
        let chunked = format!("{join}transfer-encoding: chunked\r\n\r\n1388\r\n{{");
        for head in [header, body, chunked, String::new()] {
            senders.push(tokio::spawn(trickle(address, head, b' ')));
        }
    }
    // Other clients must not wait, neither on new connections nor on persistent ones.
    let mut longest = Duration::ZERO;
    let until = Instant::now() + Duration::from_secs(12);
    while Instant::now() < until {
        let sent = Instant::now();
        let answer = raw_http::ask(address, "GET", "/v1/concerts/demo", &[], b"").await;
        assert_eq!(answer.status, 200);
        longest = longest.max(sent.elapsed());
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    assert!(longest < Duration::from_secs(5), "another client waited {longest:?}");
    let mut answered = 0;
    for sender in senders {
        let (lasted, said) = sender.await.unwrap();
        assert!(
            lasted < CUT_OFF_WITHIN,
            "a slow sender held its connection for {lasted:?}: {said}"
        );
        assert!(!said.contains(" 200 ") && !said.contains(" 202 "), "{said}");
        if said.contains("did not arrive in time") {
            assert!(
                said.starts_with("HTTP/1.1 400 ") && said.contains("\"side_effects\":\"none\""),
                "{said}"
            );
            answered += 1;
        }
    }
    assert_eq!(answered, 2 * SLOW, "every slow body gets an answer");
    assert_eq!(settled(&test_region).await, before);
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn thousands_of_idle_connections_do_not_block_buyers() {
    let mut test_region = region(10).await;
    let mut idle = Vec::new();
    for _ in 0..3_000 {
        idle.push(TcpStream::connect(test_region.public()).await.unwrap());
    }
    let buyer = Buyer::new(&test_region).await;
    let sold = buyer.buy(&test_region, 1).await;
    assert_eq!(sold["tickets"].as_array().unwrap().len(), 1);
    drop(idle);
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn ambiguous_requests_are_refused_or_end_the_connection() {
    let mut test_region = region(10).await;
    let buyer = Buyer::new(&test_region).await;
    let before = settled(&test_region).await;
    let head = format!(
        "POST /v1/concerts/demo/reservations HTTP/1.1\r\nhost: x\r\nauthorization: {}\r\n",
        bearer(&buyer.token)
    );
    let inner = "GET /v1/challenge HTTP/1.1\r\nhost: x\r\n\r\n";
    let length = inner.len();
    let join =
        json!({ "request_id": uuid::Uuid::new_v4(), "quantity": 1, "tiers": ["A"] }).to_string();
    let shapes = [
        (
            "a join that ends early",
            format!("{head}content-length: {}\r\n\r\n{join}", join.len() + 10),
        ),
        (
            "a chunk size that is no number",
            format!("{head}transfer-encoding: chunked\r\n\r\nzz\r\n{join}\r\n0\r\n\r\n"),
        ),
        (
            "two lengths",
            format!("{head}content-length: 0\r\ncontent-length: {length}\r\n\r\n{inner}"),
        ),
        ("a list of lengths", format!("{head}content-length: 0, {length}\r\n\r\n{inner}")),
        ("length with a sign", format!("{head}content-length: +{length}\r\n\r\n{inner}")),
        ("negative length", format!("{head}content-length: -1\r\n\r\n{inner}")),
        ("hexadecimal length", format!("{head}content-length: 0x2\r\n\r\n{inner}")),
        (
            "length beyond 64 bits",
            format!("{head}content-length: 99999999999999999999999\r\n\r\n{inner}"),
        ),
        (
            "chunked and length",
            format!(
                "{head}content-length: 4\r\ntransfer-encoding: chunked\r\n\r\n0\r\n\r\n{inner}"
            ),
        ),
        (
            "length and chunked",
            format!(
                "{head}transfer-encoding: chunked\r\ncontent-length: 4\r\n\r\n0\r\n\r\n{inner}"
            ),
        ),
        (
            "obfuscated chunked encoding",
            format!("{head}transfer-encoding: xchunked\r\n\r\n0\r\n\r\n{inner}"),
        ),
        (
            "chunked and another encoding",
            format!("{head}transfer-encoding: chunked, identity\r\n\r\n0\r\n\r\n{inner}"),
        ),
        (
            "a space before the colon",
            format!("{head}transfer-encoding : chunked\r\n\r\n0\r\n\r\n{inner}"),
        ),
        (
            "a folded header",
            format!("{head}x-a: b\r\n transfer-encoding: chunked\r\n\r\n0\r\n\r\n{inner}"),
        ),
        ("a bad chunk size", format!("{head}transfer-encoding: chunked\r\n\r\nzz\r\n\r\n{inner}")),
        (
            "an overflowing chunk size",
            format!("{head}transfer-encoding: chunked\r\n\r\nfffffffffffffffff\r\n{inner}"),
        ),
        (
            "a wrong chunk size",
            format!("{head}transfer-encoding: chunked\r\n\r\n2\r\n{{}}xx\r\n0\r\n\r\n{inner}"),
        ),
        (
            "HTTP/1.0 chunked",
            format!(
                "{}transfer-encoding: chunked\r\n\r\n0\r\n\r\n{inner}",
                head.replace("1.1", "1.0")
            ),
        ),
    ];
    for (what, bytes) in shapes {
        let answers = raw_http::send_and_finish(test_region.public(), bytes.as_bytes()).await;
        for answer in &answers {
            // No join may be accepted, and a request that is hidden in the body gets no answer.
            assert_matches!(answer.status, 400 | 413, "{what}: {answer:?}");
        }
    }
    let lines = [
        "GET\r\n\r\n",
        "GET / HTTP/9.9\r\n\r\n",
        "GET / HTTP/1.1\nhost x\n\n",
        "\0\0\0\0\r\n\r\n",
        "\x16\x03\x01\x02\0\x01\0",
        "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n",
        "GET /\0 HTTP/1.1\r\nhost: x\r\n\r\n",
        "GET / HTTP/1.1\r\nhost: x\r\nx: a\0b\r\n\r\n",
        "GET /\r\nx HTTP/1.1\r\nhost: x\r\n\r\n",
        "GET http://[::1 HTTP/1.1\r\nhost: x\r\n\r\n",
    ];
    for line in lines {
        for answer in raw_http::send_and_finish(test_region.public(), line.as_bytes()).await {
            assert_eq!(answer.status, 400, "{line}: {answer:?}");
        }
    }
    let headers: String = (0..200).map(|number| format!("x-{number}: 1\r\n")).collect();
    let long =
        format!("GET /v1/concerts HTTP/1.1\r\nhost: x\r\nx-long: {}\r\n\r\n", "a".repeat(40_000));
    let address = format!("GET /v1/concerts/{} HTTP/1.1\r\nhost: x\r\n\r\n", "a".repeat(70_000));
    let many = format!("GET /v1/concerts HTTP/1.1\r\nhost: x\r\n{headers}\r\n");
    for bytes in [many, long, address] {
        for answer in raw_http::send_and_finish(test_region.public(), bytes.as_bytes()).await {
            assert!(matches!(answer.status, 414 | 431), "{} bytes: {answer:?}", bytes.len());
        }
    }
    assert_eq!(settled(&test_region).await, before);
    assert_healthy(&mut test_region).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn duplicate_headers_grant_no_rights_of_another_user() {
    let mut test_region = region(10).await;
    let (one, other) = (Buyer::new(&test_region).await, Buyer::new(&test_region).await);
    let reservation_id = one.hold(1).await;
    let path = format!("/v1/reservations/{reservation_id}");
    let (ours, theirs) = (bearer(&one.token), bearer(&other.token));
    // A proxy and the node could each read another one of the two headers, so neither is valid.
    for pair in [[&ours, &theirs], [&theirs, &ours]] {
        let headers = [("authorization", pair[0].as_str()), ("authorization", pair[1].as_str())];
        let answer = raw_http::ask(test_region.public(), "DELETE", &path, &headers, b"").await;
        assert_refused(&answer, 401, "unauthenticated", "two sessions");
    }
    let ids = ["a b", "", &"y".repeat(65), "<script>"];
    for id in ids {
        let answer =
            raw_http::ask(test_region.public(), "GET", "/healthz", &[("x-request-id", id)], b"")
                .await;
        let given = answer.header("x-request-id").unwrap();
        assert!(
            given != id && given.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-'),
            "{given:?}"
        );
    }
    assert_eq!(one.poll(&reservation_id).await.json()["status"], "held");
    assert_healthy(&mut test_region).await;
}
