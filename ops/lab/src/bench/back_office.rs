//! `bench orders`: the time of lists, searches and revenue in a region with a million orders. Also
//! the staff of `bench purchase --staff`.
//!
//! Both call the node's routes that the console relays. The console itself runs on another server.

use super::BenchOptions;
use super::bench_region::BenchRegion;
use super::report::{BenchLimit, BenchResult};
use anyhow::{Context as _, Result, ensure};
use cluster::client::{AdminClient, ErrorAnswer};
use region_api::Entry;
use serde_json::{Value, json};
use std::time::{Duration, Instant};

const SAMPLE_ORDERS: &str = include_str!("back_office.sql");
/// The number of concerts that those orders belong to.
const CONCERTS: usize = 10;
/// Goal for each answer.
const ANSWER_MAX_MS: f64 = 1_000.0;
/// Pause of a person between two pages.
const STAFF_PAUSE: Duration = Duration::from_secs(1);

/// A call that a page of the back office makes.
enum OfficeCall {
    Search(Value),
    Get(String),
}

impl OfficeCall {
    fn search(text: &str) -> Self {
        Self::Search(json!({ "search": text }))
    }

    fn revenue(concerts: &str, by: &str) -> Self {
        Self::Get(format!("/v1/revenue?concerts={concerts}&by={by}"))
    }

    async fn send(&self, node: &AdminClient) -> Result<Value> {
        match self {
            Self::Search(body) => node.post("/v1/orders/search", body).await,
            Self::Get(path) => node.get(path).await,
        }
    }
}

/// Runs `bench orders`. Each result is the slowest of all rounds, the first one included.
pub(super) async fn run(options: &BenchOptions) -> Result<Vec<BenchResult>> {
    let region = BenchRegion::start(&["intake", "allocator", "recycler"], options).await?;
    let mut concerts = Vec::new();
    for number in 0..CONCERTS {
        concerts.push(region.create_concert(&format!("past-{number}"), 100_000, "10m").await?);
    }
    let first_entry = Entry::new(0, 1, 1).context("the first queue entry")?.to_i64() - 1;
    region.fill_database(&SAMPLE_ORDERS.replace(":first_entry", &first_entry.to_string())).await?;

    let (node, mut results) = (region.admin_client()?, Vec::new());
    for (name, call) in [
        ("list of all orders", OfficeCall::search("")),
        ("list of one concert", OfficeCall::Search(json!({ "concert": concerts[0] }))),
        ("search by order number", OfficeCall::search("EAST-0-1-4711-BCDF")),
        ("search by address", OfficeCall::search("buyer4711@example.org")),
        ("search by full name", OfficeCall::search("Maria Smith")),
        ("search by a name of 50,000 buyers", OfficeCall::search("Ann")),
        ("revenue of one concert by day", OfficeCall::revenue(&concerts[0], "day")),
        ("revenue of all concerts", OfficeCall::revenue(&concerts.join(","), "tier")),
    ] {
        let mut slowest = Duration::ZERO;
        for _ in 0..options.rounds {
            let began = Instant::now();
            let answer = call.send(&node).await?;
            slowest = slowest.max(began.elapsed());
            let has_rows = answer["orders"][0].is_object() || answer["rows"][0].is_object();
            ensure!(has_rows, "the {name} is empty: {answer}");
        }
        let result =
            BenchResult::without_baseline("orders", name, slowest.as_secs_f64() * 1e3, "ms");
        results.push(result.with_limit(BenchLimit::AtMost(ANSWER_MAX_MS)));
    }
    Ok(results)
}

/// Lets people open the pages of a concert. Ends only if the node finds a call invalid.
pub(super) async fn keep_working(node: &AdminClient, concert: &str, people: u32) -> Result<()> {
    let calls = &[
        OfficeCall::search(""),
        OfficeCall::revenue(concert, "today"),
        OfficeCall::Search(json!({ "concert": concert })),
        OfficeCall::search("Maria Smith"),
        OfficeCall::revenue(concert, "day"),
        OfficeCall::search("buyer4711@example.org"),
        OfficeCall::Get(format!("/v1/tickets/count?concert={concert}")),
    ];
    let staff = (0..people).map(|person| async move {
        tokio::time::sleep(STAFF_PAUSE * person / people).await;
        for call in calls.iter().cycle().skip(person as usize) {
            if let Err(error) = call.send(node).await {
                let answer = error.downcast_ref::<ErrorAnswer>();
                ensure!(!answer.is_some_and(|it| it.status.is_client_error()), "{error:#}");
                cluster::output::note(format_args!("  a page of the staff failed: {error:#}"));
            }
            tokio::time::sleep(STAFF_PAUSE).await;
        }
        anyhow::Ok(())
    });
    futures::future::try_join_all(staff).await?;
    std::future::pending().await
}
