//! HAProxy and a node with TLS behind a CDN or load balancer, with three sessions per client.

use tests::raw_http::request;
use tokio::io::AsyncReadExt as _;

use super::entrances::{RegionEntrances, STRANGERS, ShopEntrance, status_of};

const TRUSTED: [u8; 4] = [127, 77, 0, 1];
const UNTRUSTED: [u8; 4] = STRANGERS[0];
const FIVE_BUYERS: [u8; 5] = [1, 2, 3, 4, 5];
const ONE_CLIENT: [u16; 5] = [201, 201, 201, 429, 429];
const HEADER: &str = "CF-Connecting-IP";

async fn start(key: &str) -> RegionEntrances {
    let keys = ["sessions_per_10min = 3", "trusted_proxies = ['127.77.0.0/24']", key];
    RegionEntrances::start(&keys).await
}

fn addresses(buyers: [u8; 5]) -> [String; 5] {
    buyers.map(|buyer| format!("192.0.2.{buyer}"))
}

/// Statuses of the buyers' requests for a session, over one connection.
async fn by_header(
    entrance: &ShopEntrance,
    from: [u8; 4],
    header: &str,
    buyers: impl IntoIterator<Item = String>,
) -> Vec<u16> {
    let (client, mut statuses) = (entrance.client(from), Vec::new());
    for buyer in buyers {
        let session = client.post(entrance.url("/v1/session")).header(header, buyer);
        statuses.push(status_of(session).await);
    }
    statuses
}

/// Like [`by_header`], with a connection for each buyer. Status 0 stands for no answer.
async fn by_protocol(entrance: &ShopEntrance, from: [u8; 4], buyers: [u8; 5]) -> Vec<u16> {
    let mut statuses = Vec::new();
    for (number, buyer) in addresses(buyers).into_iter().enumerate() {
        let header = format!("PROXY TCP4 {buyer} 127.0.0.1 4000 443\r\n");
        let forged = format!("198.51.100.{number}");
        let session = request("POST", "/v1/session", &[("x-forwarded-for", &forged)], b"");
        let mut answer = Vec::new();
        if let Ok(mut stream) = entrance.send(from, &header, &session).await {
            let _ = stream.read_to_end(&mut answer).await;
        }
        let answer = String::from_utf8_lossy(&answer);
        statuses.push(answer.split(' ').nth(1).map_or(0, |status| status.parse().unwrap()));
    }
    statuses
}

#[tokio::test(flavor = "multi_thread")]
async fn five_buyers_in_a_header_count_as_five_only_behind_a_trusted_proxy() {
    let entrances = start(&format!("address_header = '{HEADER}'")).await;
    for entrance in &entrances.both {
        let household = FIVE_BUYERS.map(|device| format!("2001:db8:1:{device}::1"));
        for (from, header, buyers, expected) in [
            (TRUSTED, HEADER, addresses(FIVE_BUYERS), [201; 5]),
            (TRUSTED, HEADER, addresses([9; 5]), ONE_CLIENT),
            (TRUSTED, HEADER, household, ONE_CLIENT),
            (UNTRUSTED, HEADER, addresses(FIVE_BUYERS), ONE_CLIENT),
            (TRUSTED, "x-forwarded-for", addresses(FIVE_BUYERS), ONE_CLIENT),
        ] {
            let case = format!("{}: {from:?} {header} {buyers:?}", entrance.name);
            assert_eq!(by_header(entrance, from, header, buyers).await, expected, "{case}");
        }

        let site = (1..=30).map(|household| format!("2001:db8:2:{household}00::1"));
        let statuses = by_header(entrance, TRUSTED, HEADER, site).await;
        assert_eq!(statuses, [vec![201; 24], vec![429; 6]].concat(), "{}", entrance.name);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn five_buyers_by_proxy_protocol_count_as_five_only_behind_a_trusted_proxy() {
    let entrances = start("proxy_protocol = true").await;
    for entrance in &entrances.both {
        let name = entrance.name;
        assert_eq!(by_protocol(entrance, TRUSTED, FIVE_BUYERS).await, [201; 5], "{name}");
        assert_eq!(by_protocol(entrance, TRUSTED, [9; 5]).await, ONE_CLIENT, "{name}");
        assert_eq!(by_protocol(entrance, UNTRUSTED, FIVE_BUYERS).await, [0; 5], "{name}");
        let forged = by_header(entrance, UNTRUSTED, "x-forwarded-for", addresses(FIVE_BUYERS));
        assert_eq!(forged.await, ONE_CLIENT, "{name}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn behind_a_proxy_an_event_stream_counts_as_a_connection_of_its_client() {
    let entrances = start("connections_max = 2").await;
    for entrance in &entrances.both {
        let (proxy, mut streams) = (entrance.client(TRUSTED), Vec::new());
        for _ in 0..2 {
            let events = entrance.join(&proxy, "/events").await;
            streams.push(events.header("x-forwarded-for", "192.0.2.1").send().await.unwrap());
        }
        let buyers = addresses(FIVE_BUYERS);
        let statuses = by_header(entrance, TRUSTED, "x-forwarded-for", buyers).await;
        assert_eq!(statuses, [429, 201, 201, 201, 201], "{}", entrance.name);
    }
}
