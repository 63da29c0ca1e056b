//! `bench console`: time and size of every page of the console in a very large sale.
//!
//! One real arbiter serves 30 scripted regions. Each concert has three tiers, and one in fifty is
//! on sale, with tickets in every region. A page is timed from the request to its last byte, over
//! HTTPS, while the regions report sales.

use super::BenchOptions;
use super::fleet::{ON_SALE_EVERY, concert_name, numbered_concert};
use super::report::{BenchLimit, BenchResult, median};
use super::scripted_region::ScriptedRegion;
use anyhow::{Context as _, Result, ensure};
use arbiter_api::overview::{RegionCondition, RegionFigures};
use arbiter_api::{QuotaView, ReplicatedConcerts, SalesOverview};
use cluster::arbiter_client::ArbiterClient;
use cluster::home::ClusterHome;
use cluster::output;
use cluster::read_secret;
use http::header::{COOKIE, ORIGIN, SET_COOKIE};
use local::cluster_plan::ClusterPlan;
use local::servers::testing;
use local::{ClusterArbiter, free_address};
use operator::concert;
use region_api::RegionName;
use std::time::{Duration, Instant};
use tokio::task::JoinSet;

const BENCH: &str = "console";
const REGIONS: usize = 30;
/// Sales that open together. Each needs 90 grants, and the bench does not measure openings.
const OPENINGS_AT_ONCE: usize = 100;
/// Requests for each page in a round.
const SAMPLES: u32 = 3;
/// Between two requests. Longer than the time for which viewers share the overview's figures.
const PAUSE: Duration = Duration::from_millis(600);
/// Time limit for the first grants.
const WAIT_MAX: Duration = Duration::from_mins(10);
const TIME_MAX_MS: f64 = 100.0;
const SIZE_MAX_KB: f64 = 100.0;

/// Name, path, and a text that shows that the page is the right one.
const PAGES: [(&str, &str, &str); 8] = [
    ("all sales", "", "region-29"),
    ("one sale", "/concerts/concert-0000000", "region-29"),
    ("list of concerts", "/concerts", "On sale"),
    ("search for concerts", "/concerts?name=concert-00", "On sale"),
    ("readiness", "/concerts/concert-0000000/readiness", "Ready: "),
    ("report", "/concerts/concert-0000000/report", "region-29"),
    ("region", "/regions/region-29", "Write off region-29"),
    ("search for an order", "/order", "No order was found"),
];

/// Runs the bench.
pub async fn run(options: &BenchOptions) -> Result<Vec<BenchResult>> {
    let folder = testing::temporary_folder("bench-console")?;
    let home = ClusterHome::new(Some(folder.path().to_owned()))?;
    let names = (0..REGIONS).map(|number| RegionName::new(&format!("region-{number}")));
    let names = names.collect::<Result<Vec<_>, _>>()?;
    // Scripted regions need no secrets.
    let mut plan = ClusterPlan { regions: names.clone(), ..ClusterPlan::new(&home, Vec::new())? };
    let operator = plan.add_operator("bench")?;
    let http = operator.client()?.build()?;
    let mut arbiter = start_arbiter(&mut plan)?;
    arbiter.wait_until_ready(&http).await?;
    let client = ArbiterClient::new(&operator, std::slice::from_ref(&arbiter.member))?;
    let (on_sale, announced): (Vec<_>, Vec<_>) =
        (0..options.concerts).partition(|number| number.is_multiple_of(ON_SALE_EVERY));
    // Sending these concerts to 30 regions would take most of the bench's time.
    import(&client, &announced).await?;
    let ReplicatedConcerts { concerts_version, .. } = client.get("/v1/concerts").await?;

    let queues = on_sale.iter().map(|number| concert_name(*number).parse());
    let queues = queues.collect::<Result<Vec<_>, _>>()?;
    let mut regions = JoinSet::new();
    for name in &names {
        let (region, arbiter_url) = (name.as_str().parse()?, arbiter.member.peer_url.clone());
        let http = plan.region_certificate(name, &[])?.client()?.build()?;
        let scripted = ScriptedRegion { region, http, arbiter_url, concerts_version };
        regions.spawn(scripted.run(queues.clone()));
    }
    let measured = async {
        open_sales(&client, &on_sale).await?;
        let token = read_secret(&plan.secrets.arbiter_token)?;
        let browser = ConsoleBrowser::log_in(http, &arbiter.member.operator_url, &token).await?;
        // The first list after an import builds the index of all titles.
        browser.open("/concerts").await?;
        measure_pages(&browser, options.rounds * SAMPLES).await
    };
    tokio::select! {
        results = measured => results,
        Some(ended) = regions.join_next() => match ended?.context("a scripted region")? {},
    }
}

fn start_arbiter(plan: &mut ClusterPlan) -> Result<ClusterArbiter> {
    let (peer, operator) = (free_address()?, free_address()?);
    let arbiter = plan.add_arbiter(1, peer, peer, operator);
    ClusterArbiter::start(arbiter.member.clone(), plan.write_arbiter(&arbiter)?, &[])
}

async fn import(arbiter: &ArbiterClient, numbers: &[u64]) -> Result<()> {
    let definitions = numbers.iter().map(|number| numbered_concert(*number, 30_000));
    let definitions = definitions.collect::<Result<Vec<_>>>()?;
    concert::import::save(arbiter, &definitions).await.map(drop)
}

/// Imports the concerts, and waits until every region sells and has tickets of each.
async fn open_sales(arbiter: &ArbiterClient, numbers: &[u64]) -> Result<()> {
    let begun = Instant::now();
    let pause = async || {
        tokio::time::sleep(PAUSE).await;
        ensure!(begun.elapsed() < WAIT_MAX, "the regions do not sell after {WAIT_MAX:?}");
        Ok(())
    };
    // The first regions to report would get all tickets.
    let is_healthy = |region: &RegionFigures| region.health == RegionCondition::Healthy;
    while !arbiter.get::<SalesOverview>("/v1/overview").await?.regions.iter().all(is_healthy) {
        pause().await?;
    }
    for opening in numbers.chunks(OPENINGS_AT_ONCE) {
        import(arbiter, opening).await?;
        for number in opening {
            let path = format!("/v1/quota/{}", concert_name(*number));
            while !is_stocked(&arbiter.get(&path).await?) {
                pause().await?;
            }
        }
    }
    loop {
        let SalesOverview { regions, concert_count, .. } = arbiter.get("/v1/overview").await?;
        if regions.iter().all(|region| region.sold_per_s.is_some_and(|per_s| per_s > 0.0)) {
            output::note(format_args!("  {REGIONS} regions sell {concert_count} concerts"));
            return Ok(());
        }
        pause().await?;
    }
}

fn is_stocked(quota: &QuotaView) -> bool {
    quota.tiers.iter().all(|tier| {
        tier.regions.values().filter(|slice| !slice.granted.is_zero()).count() == REGIONS
    })
}

/// An operator who is logged in.
struct ConsoleBrowser {
    http: reqwest::Client,
    origin: String,
    cookie: String,
}

impl ConsoleBrowser {
    async fn log_in(http: reqwest::Client, origin: &str, token: &str) -> Result<Self> {
        let request = http.post(format!("{origin}/console/login")).header(ORIGIN, origin);
        let answer = request.body(serde_urlencoded::to_string([("token", token)])?).send().await?;
        let cookie = answer.headers().get(SET_COOKIE).context("the console refused the token")?;
        let cookie = cookie.to_str()?.split(';').next().unwrap_or_default().to_owned();
        Ok(Self { http, origin: origin.to_owned(), cookie })
    }

    async fn open(&self, path: &str) -> Result<String> {
        let url = format!("{}/console{path}", self.origin);
        let request = match path {
            "/order" => self.http.post(url).header(ORIGIN, &self.origin).body("order=pi_unknown"),
            _ => self.http.get(url),
        };
        Ok(request.header(COOKIE, &self.cookie).send().await?.error_for_status()?.text().await?)
    }
}

/// The size of a page includes the files that it loads, without compression.
async fn measure_pages(browser: &ConsoleBrowser, samples: u32) -> Result<Vec<BenchResult>> {
    let (mut results, mut files_bytes) = (Vec::new(), 0);
    for file in ["/console.css", "/console.js", "/icon.svg"] {
        files_bytes += browser.open(file).await?.len();
    }
    for (name, path, expected) in PAGES {
        let (mut times_ms, mut bytes) = (Vec::new(), 0);
        for _ in 0..samples {
            tokio::time::sleep(PAUSE).await;
            let begun = Instant::now();
            let page = browser.open(path).await?;
            times_ms.push(begun.elapsed().as_secs_f64() * 1e3);
            ensure!(page.contains(expected), "/console{path} lacks the text {expected:?}");
            bytes = bytes.max(page.len() + files_bytes);
        }
        let figures = [
            ("median", median(times_ms.iter().copied()), "ms", TIME_MAX_MS),
            ("slowest", times_ms.into_iter().fold(0.0, f64::max), "ms", TIME_MAX_MS),
            ("size", bytes as f64 / 1e3, "kB", SIZE_MAX_KB),
        ];
        results.extend(figures.map(|(figure, value, unit, limit)| {
            BenchResult::without_baseline(BENCH, format!("{name}: {figure}"), value, unit)
                .with_limit(BenchLimit::AtMost(limit))
        }));
    }
    Ok(results)
}
