//! `bench page`: visits of a concert's page per second, compared with a bare axum GET of as many
//! bytes.

use super::bench_region::BenchRegion;
use super::processor_time::processor_time;
use super::report::BenchResult;
use super::{BenchOptions, print_round};
use anyhow::{Result, ensure};
use bytes::Bytes;
use http::header::{ACCEPT, HOST};
use http::{Request, StatusCode};
use http_body_util::Full;
use load::generator::{GeneratorLimits, RequestSource, run_generator};
use load::shared_connections::{ReadAnswer as _, SharedConnections};
use std::net::SocketAddr;
use std::sync::Arc;

/// Visits of one page.
struct PageVisits {
    path: String,
    host: String,
    size_bytes: usize,
}

impl RequestSource for PageVisits {
    fn create_request(&self, _number: u64) -> Request<Full<Bytes>> {
        let request = Request::get(&self.path).header(HOST, &self.host).header(ACCEPT, "text/html");
        let request = request.body(Full::default());
        request.unwrap_or_else(|error| unreachable!("a request of visible characters: {error}"))
    }

    fn check_answer(&self, _number: u64, status: StatusCode, body: &Bytes) -> Result<()> {
        // The page shows times and numbers of people, whose lengths differ.
        let is_whole = body.len().abs_diff(self.size_bytes) < 100;
        ensure!(status == StatusCode::OK && is_whole, "{status} with {} bytes", body.len());
        Ok(())
    }
}

/// Runs the bench.
pub async fn run(options: &BenchOptions) -> Result<Vec<BenchResult>> {
    let region = BenchRegion::start(&["intake"], options).await?;
    let concert = region.create_concert("bench", 1_000, "10m").await?;
    let (host, path) = (region.public().to_string(), format!("/concerts/{concert}"));
    let page = SharedConnections::open(region.public(), 1).await?.get(&path, "").await?;
    page.check()?;
    let size_bytes = page.1.len();
    let visits = Arc::new(PageVisits { path, host: host.clone(), size_bytes });
    let bare = Arc::new(PageVisits { path: format!("/bytes/{size_bytes}"), host, size_bytes });
    let (mut speeds, mut costs_us) = (Vec::new(), Vec::new());
    for round in 0..options.rounds {
        let (bare_per_second, bare_us) = measure(region.echo(), bare.clone(), options).await?;
        let (per_second, us) = measure(region.public(), visits.clone(), options).await?;
        print_round(round, per_second, bare_per_second, us);
        speeds.push((per_second, bare_per_second));
        costs_us.push((us, bare_us));
    }
    let name = format!("visits of a concert's page, {size_bytes} bytes");
    Ok(vec![
        BenchResult::with_baseline("page", name, "1/s", &speeds),
        BenchResult::with_baseline("page", "processor time of a visit", "µs", &costs_us),
    ])
}

/// Visits per second, and the processor time of each in microseconds, load generator included.
async fn measure(
    address: SocketAddr,
    visits: Arc<PageVisits>,
    options: &BenchOptions,
) -> Result<(f64, f64)> {
    let limits = GeneratorLimits {
        address,
        connections: options.connections,
        requests_max: u64::MAX,
        time_max: options.time,
    };
    let used = processor_time()?;
    let visited = run_generator(limits, visits).await?;
    let used = processor_time()?.saturating_sub(used);
    Ok((visited.per_second(), used.as_secs_f64() * 1e6 / visited.answered as f64))
}
