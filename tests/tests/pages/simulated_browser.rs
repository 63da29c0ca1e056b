//! Chromium and a buyer of `bench crowd --visit` at the same node with TLS. The node counts the
//! handshakes and requests of each step.

use harness::{TestRegion, TestRegionSpec};
use load::opening::{Opening, run_opening};
use load::visit::{VisitCrowd, VisitPlan, VisitStep};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::time::Duration;
use tests::raw_http::{RawAnswer, call};
use tests::wait_until;

use super::shop::concert_definition;
use super::web_phone::WebPhone;

const CONCERT: &str = "night-ferries";
/// Enough for a place far back, although some of them leave.
const EARLIER_BUYERS: u64 = 2_100;
const WAIT_MINUTES: u64 = 10;
const HANDSHAKES: &str = "boxoffice_tls_handshakes_total";
const REQUESTS: &str = "boxoffice_http_requests_total";

/// Values by the name and the labels of a metric.
type MetricValues = BTreeMap<String, u64>;

async fn operate(region: &TestRegion, method: &str, path: &str) -> RawAnswer {
    let token = region.admin().unwrap().token;
    let answer = call(region.nodes[0].admin, &token, method, path, &Value::Null).await;
    assert_eq!(answer.status, 200, "{path}: {}", answer.text());
    answer
}

/// The handshakes and requests since the last call with these totals.
async fn count_new(region: &TestRegion, totals: &mut MetricValues) -> MetricValues {
    let text = operate(region, "GET", "/metrics").await.text();
    let lines = text.lines().filter(|it| it.starts_with(HANDSHAKES) || it.starts_with(REQUESTS));
    let changes = lines.map(|line| {
        let (name, total) = line.rsplit_once(' ').unwrap();
        let total: u64 = total.parse().unwrap();
        (name.to_owned(), total - totals.insert(name.to_owned(), total).unwrap_or(0))
    });
    changes.filter(|(_, change)| *change > 0).collect()
}

fn sum(values: &MetricValues, metric: &str) -> u64 {
    values.iter().filter(|(name, _)| name.starts_with(metric)).map(|(_, value)| value).sum()
}

/// A node with TLS and a long queue that stands still.
async fn start_region() -> TestRegion {
    let region = TestRegion::start_with_tls(TestRegionSpec::default(), "").await.unwrap();
    // With so short a hold, the pause is the same at every position and level of overload.
    let concert = concert_definition("The Night Ferries", json!({ "hold_ms": 15_000 }));
    region.create_concert(CONCERT, concert).await.unwrap();
    operate(&region, "POST", &format!("/v1/concerts/{CONCERT}/pause")).await;

    let opening = Opening::new(CONCERT, "front", vec![(region.public(), 1)], EARLIER_BUYERS);
    run_opening(Opening { open_max: 64, ..opening }).await.unwrap();
    let url = format!("http://{}/v1/queues/{}/{CONCERT}", region.public(), region.region());
    wait_until("the progress document has the queue", async || {
        let progress: Value = region.http().get(&url).send().await.unwrap().json().await.unwrap();
        let last = progress["ahead"].as_array().and_then(|points| points.last()?[1].as_u64());
        last > Some(2_020)
    })
    .await;
    region
}

/// Runs the page's timers, and returns the paths that its scripts have fetched.
async fn pass_time(phone: &WebPhone, time_ms: u64) -> Vec<String> {
    let paths = phone.evaluate("return passTime(arguments[0])", vec![time_ms.into()]).await;
    serde_json::from_value(paths.clone()).unwrap_or_else(|_| panic!("{paths}"))
}

/// Both arrive, join far back, and wait.
pub(crate) async fn compare_with_chromium() {
    let region = start_region().await;
    let (tls, mut totals) = (region.nodes[0].tls().unwrap(), MetricValues::new());
    let phone = WebPhone::with_virtual_time("tls", &tls.files.key_file).await;
    let plan = VisitPlan {
        concert: CONCERT.to_owned(),
        tier: "front".to_owned(),
        targets: vec![(tls.address, 1)],
        authority_file: tls.files.ca_file.clone(),
        buyers: 1,
        speed: 10_000,
    };
    let mut buyer = VisitCrowd::new(plan).unwrap();
    buyer.set_random(|| 0.5);
    count_new(&region, &mut totals).await;
    let mut repeat = async |step: VisitStep| {
        let of_chromium = count_new(&region, &mut totals).await;
        let counts = buyer.run(&[step], Duration::ZERO).await.unwrap();
        assert_eq!(count_new(&region, &mut totals).await, of_chromium, "{step:?}");
        assert_eq!(counts.handshakes, sum(&of_chromium, HANDSHAKES), "{step:?}");
        assert_eq!(counts.requests, sum(&of_chromium, REQUESTS), "{step:?}");
        counts
    };

    phone.open(&format!("{}/concerts/{CONCERT}", tls.url())).await;
    super::purchases::choose(&phone, "front-full", 2).await;
    assert_eq!(pass_time(&phone, 0).await, ["/v1/session"]);
    assert_eq!(repeat(VisitStep::Arrive).await.handshakes, 1);

    phone.tap("button", "Join the queue").await;
    assert_eq!(pass_time(&phone, 0).await, [format!("/concerts/{CONCERT}/join")]);
    phone.wait_for_heading("The sale is paused").await;
    let join = repeat(VisitStep::Join).await;
    assert_eq!((join.handshakes, join.requests), (0, 1));

    let mut shared_polls = 0;
    for minute in 0..WAIT_MINUTES {
        let paths = pass_time(&phone, 60_000).await;
        let count =
            |start: &str| paths.iter().filter(|path| path.starts_with(start)).count() as u64;
        let counts = repeat(VisitStep::Wait(Duration::from_mins(1))).await;
        assert_eq!(
            [counts.handshakes, counts.own_polls, counts.shared_polls],
            [0, count("/r/"), count("/v1/queues/")],
            "minute {minute}"
        );
        shared_polls += counts.shared_polls;
    }
    assert!(shared_polls > 0, "the buyers were not far back");
}
