//! Buyers from more than a dozen countries are sent to the nearest region, are served there, and go
//! elsewhere when it fails.

use harness::dns;
use hickory_proto::rr::RecordType;
use load::sample_networks::{SAMPLE_NETWORKS, SampleNetwork};
use serde_json::json;
use std::net::{IpAddr, SocketAddr};
use std::time::{Duration, Instant};
use tests::buyer::Buyer;
use tests::{wait_until, wait_within, watch_until, watch_within};

use super::edge_setup::*;

/// The expected region of every country in [`SAMPLE_NETWORKS`].
const COUNTRIES: [(&str, &[&str]); 3] = [
    ("east", &["DE", "FR", "GB", "IT", "ES", "PL", "SE", "TR", "MA", "NG", "IN", "JP"]),
    ("west", &["US", "CA", "MX", "VE", "CO"]),
    ("south", &["ZA", "PE", "AR", "BR", "CL", "UY", "PY"]),
];

fn nearest_region(home: &SampleNetwork) -> &'static str {
    COUNTRIES
        .iter()
        .find(|(_, countries)| countries.contains(&home.country))
        .map(|(region, _)| *region)
        .unwrap()
}

fn sample_network(country: &str) -> &'static SampleNetwork {
    SAMPLE_NETWORKS.iter().find(|home| home.country == country).unwrap()
}

impl EdgeWithRegions {
    /// The address in the edge's answer for a network, and the scope of that answer.
    async fn ask(&self, edge: usize, home: &SampleNetwork) -> dns::DnsAnswer {
        let server = self.edges[edge].edge.dns;
        dns::addresses(server, ZONE, RecordType::A, Some(home.network())).await.unwrap()
    }

    async fn region_of(&self, edge: usize, country: &str) -> &'static str {
        self.region_at(self.ask(edge, sample_network(country)).await.addresses[0]).unwrap()
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn buyers_are_served_by_the_nearest_region_and_by_another_when_it_fails() {
    let mut setup = EdgeWithRegions::start().await;
    networks_are_sent_to_the_nearest_region(&setup).await;
    let holds = buyers_join_in_the_region_they_are_sent_to(&setup).await;
    the_edges_report_load_and_stock(&setup).await;
    for (buyer, reservation) in holds {
        buyer.cancel(&reservation).await;
    }
    operators_explain_and_drain(&setup).await;
    simulated_buyers_find_their_regions(&setup).await;
    a_dead_region_gets_no_buyers(&mut setup).await;
    buyers_of_a_dead_region_continue_elsewhere(&mut setup).await;
}

async fn networks_are_sent_to_the_nearest_region(setup: &EdgeWithRegions) {
    for home in &SAMPLE_NETWORKS {
        let (first, second) = (setup.ask(0, home).await, setup.ask(1, home).await);
        assert_eq!(setup.region_at(first.addresses[0]), Some(nearest_region(home)), "{home:?}");
        assert_eq!(
            (first.addresses.len(), &first.addresses),
            (1, &second.addresses),
            "both name servers say the same"
        );
        assert!(
            first.scope.is_some_and(|bits| bits > 0),
            "{home:?}: decided by the client's network, not the resolver's"
        );
        assert!((2..=30).contains(&first.ttl_s), "{first:?}");
        // These regions have no IPv6 addresses: an immediate answer without data, not an error that
        // a browser waits for.
        let server = setup.edges[0].edge.dns;
        let none =
            dns::addresses(server, ZONE, RecordType::AAAA, Some(home.network())).await.unwrap();
        assert_eq!(none.addresses, [] as [IpAddr; 0], "{home:?}");
    }
    let (code, said, _) = setup.ops(&["edge", "explain", "8.8.8.0/24"]).await;
    assert_eq!(
        (code, said["country"].as_str(), said["region"].as_str()),
        (0, Some("US"), Some("west")),
        "{said}"
    );
    assert_eq!(said["steps"][0]["verdict"], "chosen");
}

/// Returns the buyers and their reservations, whose holds last until they are cancelled.
async fn buyers_join_in_the_region_they_are_sent_to(
    setup: &EdgeWithRegions,
) -> Vec<(Buyer, String)> {
    let tier = json!({"tier": "A", "price": {"amount": 4500, "currency": "EUR"}, "total": TICKETS});
    let definition = json!({"hold_ms": 600_000, "tiers": [tier]});
    for region in &setup.regions {
        region.create_concert("long", definition.clone()).await.unwrap();
    }
    let mut holds = Vec::new();
    for country in ["DE", "US", "BR"] {
        let answer = setup.ask(0, sample_network(country)).await;
        let address = SocketAddr::new(answer.addresses[0], 8080);
        let (region, reservation, token) = setup.join(address, "long").await.unwrap();
        assert_eq!(region, nearest_region(sample_network(country)));
        holds.push((Buyer { address, token }, reservation));
    }
    holds
}

async fn the_edges_report_load_and_stock(setup: &EdgeWithRegions) {
    let known = || async {
        let (code, said, _) = setup.ops(&["edge", "status"]).await;
        let edges = said["edges"].as_array().cloned().unwrap_or_default();
        let regions =
            edges.iter().flat_map(|edge| edge["regions"].as_array().cloned().unwrap_or_default());
        // One of 3 × 150 tickets is held for the buyer who has just joined.
        let right = regions.filter(|region| {
            region["state"] == "up" && region["report"]["stock"] == 3 * TICKETS - 1
        });
        code == 0 && right.count() == 6
    };
    wait_until("both edges know what every region has left", known).await;
}

async fn operators_explain_and_drain(setup: &EdgeWithRegions) {
    let (code, said, _) = setup.ops(&["edge", "drain", "west"]).await;
    assert_eq!((code, &said["edges"]), (0, &json!(["edge-1", "edge-2"])));
    for edge in [0, 1] {
        assert_eq!(setup.region_of(edge, "US").await, "east", "in force when the answer came");
    }
    let (_, said, _) = setup.ops(&["edge", "explain", "8.8.8.8"]).await;
    assert!(said["steps"][0]["state"].as_str().unwrap().contains("drained"), "{said}");
    assert_eq!(setup.ops(&["edge", "resume", "west"]).await.0, 0);
    assert_eq!(setup.region_of(0, "US").await, "west");
    let (code, _, said) = setup.ops(&["edge", "drain", "nowhere"]).await;
    assert!(code == 2 && said.contains("east, west, south"), "{code} {said}");
    assert_eq!(setup.ops(&["edge", "explain", "here"]).await.0, 2);
    // An edge has no credentials that change a region.
    let text = std::fs::read_to_string(setup.edges[0].edge.folder.join("edge.toml")).unwrap();
    assert!(text.contains("reader-token") && !text.contains("operator-token"), "{text}");
    let (code, said, _) = setup.ops(&["status"]).await;
    assert_eq!((code, said["edges"].as_array().map(Vec::len)), (0, Some(2)), "{said}");
}

async fn simulated_buyers_find_their_regions(setup: &EdgeWithRegions) {
    let crowd = [
        "load",
        "--concert",
        "demo",
        "--users",
        "90",
        "--via",
        "dns",
        "--over",
        "2s",
        "--poll-every",
        "700ms",
    ];
    let (code, report, said) =
        setup.ops(&[&crowd[..], &["--until", "60s", "--seed", "5"]].concat()).await;
    assert_eq!(
        (code, report["errors"].as_u64(), report["books"].as_str()),
        (0, Some(0), Some("ok")),
        "{report} {said}"
    );
    let found = &report["via_dns"];
    assert_eq!(
        (found["nearest"].as_u64(), found["misplaced"].as_u64()),
        (Some(90), Some(0)),
        "{found}"
    );
    assert_eq!(found["wandered"].as_u64(), Some(18), "served all the same: {found}");
    assert!(report["sold"].as_u64() > Some(40), "{report}");
    for (country, regions) in found["countries"].as_object().unwrap() {
        let regions: Vec<&String> = regions.as_object().unwrap().keys().collect();
        assert_eq!(regions, [nearest_region(sample_network(country))], "{country}");
    }
}

async fn a_dead_region_gets_no_buyers(setup: &mut EdgeWithRegions) {
    let west = setup.ask(0, sample_network("US")).await.addresses[0];
    let (_, place, session) = setup.join((west, 8080).into(), "demo").await.unwrap();
    let mut healthy_at = Instant::now();
    wait_until("no earlier failed check counts", async || {
        healthy_at = Instant::now();
        setup.region_statuses(0).await[1].health == "up"
    })
    .await;
    setup.regions[1].nodes[0].kill();
    // The region counts as down after ten failed checks, which take six to eleven intervals.
    let moved = async || {
        let health = setup.region_statuses(0).await[1].health.clone();
        assert!(!health.contains("bad") || health.ends_with("of 10 bad checks"), "{health}");
        let region = setup.region_of(0, "US").await;
        assert!(health != "down" || region == "east", "a region that is down gets buyers");
        region == "east"
    };
    // Eleven checks, and a stall of the machine.
    let most = CHECK_EVERY * 11 + Duration::from_secs(4);
    watch_within(most, "users of the dead region are sent elsewhere", moved).await;
    // A slow check may fail twice at once, the overdue one follows, and the next may be due at
    // once, too. Six more take six intervals.
    let took = healthy_at.elapsed();
    assert!(took > CHECK_EVERY * 6, "a region is not given up at the first bad check: {took:?}");
    assert_eq!(setup.region_of(0, "DE").await, "east");
    assert_eq!(setup.region_of(0, "BR").await, "south");
    let east = setup.ask(0, sample_network("CA")).await.addresses[0];
    assert_eq!(
        setup.join((east, 8080).into(), "demo").await.unwrap().0,
        "east",
        "the region serves buyers that are sent to it"
    );
    let base = SocketAddr::new(east, 8080);
    let http = setup.regions[0].http().clone();
    let poll = || async {
        let request =
            http.get(format!("http://{base}/v1/reservations/{place}")).bearer_auth(&session);
        request.send().await.unwrap().status().as_u16()
    };
    assert_eq!(poll().await, 503, "a place of the dead region cannot be asked for");
    let restarted = Instant::now();
    setup.regions[1].nodes[0].start_again(&[]).unwrap();
    setup.regions[1].wait_until_ready().await.unwrap();
    let back = || async { setup.region_of(0, "US").await == "west" };
    watch_until("users come back", back).await;
    let took = restarted.elapsed();
    assert!(took > CHECK_EVERY * 17, "not at the first good check: {took:?}");
    wait_until("a poll is passed on to its home", async || poll().await == 200).await;
}

/// A region is killed during `ops load --via dns` and stays away until its end.
async fn buyers_of_a_dead_region_continue_elsewhere(setup: &mut EdgeWithRegions) {
    let crowd = ["load", "--concert", "demo", "--users", "200", "--via", "dns", "--over", "6s"];
    // The polling interval is long, so that many buyers wait when the region is killed.
    let times = ["--poll-every", "2s", "--until", "30s", "--seed", "6"];
    let sql = setup.regions[1].sql().await.unwrap();
    let holds = async || {
        let count = "SELECT count(*) FROM reservation WHERE state = 'held'";
        sql.query_one(count, &[]).await.unwrap().get::<_, i64>(0)
    };
    let load = setup.start_ops(&[&crowd[..], &times[..]].concat());
    watch_within(Duration::from_secs(20), "buyers hold tickets", async || holds().await >= 5).await;
    setup.regions[1].nodes[0].kill();
    let (_, report, said) = load.await.unwrap();
    assert_eq!(report["errors"], 0, "{report} {said}");
    assert_eq!(report["books"], "not read", "the region is still away: {said}");
    let found = &report["via_dns"];
    assert!(found["lost_places"].as_u64() > Some(0), "{report} {said}");
    assert!(found["lost_places_max_ms"].as_u64() < Some(20_000), "{found}");
    setup.regions[1].nodes[0].start_again(&[]).unwrap();
    setup.regions[1].wait_until_ready().await.unwrap();
    // Until the region has asked the provider, a payment made around the kill has bought nothing.
    let pending = "SELECT EXISTS (SELECT FROM payment WHERE status = 'open') \
                   OR EXISTS (SELECT FROM refund WHERE done_at IS NULL)";
    wait_within(Duration::from_mins(1), "the region has settled its payments", async || {
        !sql.query_one(pending, &[]).await.unwrap().get::<_, bool>(0)
    })
    .await;
    let (code, verdict, said) = setup.ops(&["verify"]).await;
    assert_eq!((code, &verdict["ok"]), (0, &json!(true)), "{verdict} {said}");
}
