//! `bench gate`: checks of a pass per second, compared with a bare axum GET that answers the same
//! requests with `204`.

use super::bench_region::BenchRegion;
use super::report::BenchResult;
use super::{BenchOptions, print_round};
use anyhow::{Context as _, Result, ensure};
use bytes::Bytes;
use http::header::{COOKIE, HOST};
use http::{Request, StatusCode};
use http_body_util::Full;
use load::generator::{GeneratorLimits, RequestSource, run_generator};
use region_api::gate_pass::{GateKey, Visit};
use region_api::{Entry, Timestamp, UserHash};
use std::sync::Arc;
use std::time::{SystemTime, UNIX_EPOCH};

/// Visitors in the shop at once, each with a pass of their own.
const VISITORS: u64 = 10_000;
/// Longer than any run.
const VISIT_MS: u64 = 86_400_000;

/// A proxy's questions about the requests of visitors who have their pass in the cookie.
struct PassChecks {
    host: String,
    cookies: Vec<String>,
}

impl RequestSource for PassChecks {
    fn create_request(&self, number: u64) -> Request<Full<Bytes>> {
        let request = Request::get("/v1/gates/bench/check")
            .header(HOST, &self.host)
            .header("x-forwarded-uri", "/cart/add?item=17")
            .header(COOKIE, &self.cookies[number as usize % self.cookies.len()])
            .body(Full::default());
        request.unwrap_or_else(|error| unreachable!("a request of visible characters: {error}"))
    }

    fn check_answer(&self, _number: u64, status: StatusCode, _body: &Bytes) -> Result<()> {
        ensure!(status == StatusCode::NO_CONTENT, "a valid pass was answered {status}");
        Ok(())
    }
}

fn cookies(region: &BenchRegion) -> Result<Vec<String>> {
    let key = GateKey::new(&region.gate_secret()?);
    let now = Timestamp::from_ms(SystemTime::now().duration_since(UNIX_EPOCH)?.as_millis() as u64);
    let (concert, region, ends_at) = (&"bench".parse()?, &region.name(), now.plus_ms(VISIT_MS));
    let cookie = |number: u64| {
        let entry = Entry::new(0, 1, number).context("the entry of a visitor")?;
        let visit = Visit { concert, region, entry, user: UserHash([0; 16]), ends_at };
        let pass = key.sign(&visit, now).context("the pass of a visitor")?;
        Ok(format!("shop_session={number:032}; boxoffice_pass_bench={pass}"))
    };
    (1..=VISITORS).map(cookie).collect()
}

/// Runs the bench.
pub async fn run(options: &BenchOptions) -> Result<Vec<BenchResult>> {
    let region = BenchRegion::start(&["intake"], options).await?;
    let checks =
        Arc::new(PassChecks { host: region.public().to_string(), cookies: cookies(&region)? });
    let limits = |address| GeneratorLimits {
        address,
        connections: options.connections,
        requests_max: u64::MAX,
        time_max: options.time,
    };

    let mut rounds = Vec::new();
    for round in 0..options.rounds {
        let bare = run_generator(limits(region.echo()), checks.clone()).await?;
        let measured = run_generator(limits(region.public()), checks.clone()).await?;
        let p99_ms = measured.latency_us.value_at_quantile(0.99) as f64 / 1e3;
        print_round(round, measured.per_second(), bare.per_second(), p99_ms);
        rounds.push((measured.per_second(), bare.per_second()));
    }
    Ok(vec![BenchResult::with_baseline("gate", "checks of a pass", "1/s", &rounds)])
}
