//! Reads the clocks of the payment provider, of all arbiters and of Redis for the
//! [clock watch](store::db::clock_watch).
//!
//! The requests to the provider have no key, so they do not count against the seller's limit.

use crate::app::AppState;
use crate::limits::{
    CLOCK_READ_INTERVAL, CLOCK_READ_TIMEOUT, CLOCK_RETRY_INTERVAL, CLOCK_TOLERANCE_ALONE_MS,
    CLOCK_TOLERANCE_MS,
};
use futures::future::join_all;
use http::HeaderMap;
use http::header::{AGE, CACHE_CONTROL, DATE};
use inventory::quota::ArbiterClient;
use std::sync::Arc;
use std::time::{Duration, Instant, UNIX_EPOCH};
use store::db::clock_watch::{self, ClockNeed, ClockReading, OutsideClock};
use tokio::time::{sleep, timeout};
use url::{Host, Url};

enum ClockSource {
    Provider(reqwest::Client),
    Arbiter(Box<ArbiterClient>),
}

/// Reads one outside clock.
struct ClockReader {
    source: ClockSource,
    url: Url,
}

/// Makes the first comparison, so that a node never begins with an unchecked clock. Returns the
/// task that repeats it until shutdown.
pub(super) async fn start(app: Arc<AppState>) -> anyhow::Result<impl Future<Output = ()> + use<>> {
    let mut readers = Vec::new();
    if !app.payments.provider().is_absent() {
        let source = ClockSource::Provider(common::http_client::builder().build()?);
        readers.push(ClockReader { source, url: app.config.payments.api_url.join("/healthz")? });
    }
    // The sync task reports certificates that cannot be read.
    if let Some(config) = &app.config.arbiter
        && let Ok(client) = ArbiterClient::open(config.clone(), app.config.region.clone())
    {
        let source = || ClockSource::Arbiter(Box::new(client.clone()));
        let reader = |url: &Url| ClockReader { source: source(), url: url.clone() };
        readers.extend(config.urls.iter().map(reader));
    }
    if app.config.accepted_risks.unchecked_clock {
        readers.clear();
    }
    let tolerance_ms =
        if app.config.peers.is_empty() { CLOCK_TOLERANCE_ALONE_MS } else { CLOCK_TOLERANCE_MS };
    app.db.clock().compare_with(readers.iter().map(ClockReader::clock), tolerance_ms);

    let first = readers.iter_mut().enumerate().map(|(place, reader)| reader.read(&app, place));
    let (answered, _) = tokio::join!(join_all(first), read_redis(&app));
    app.db.clock_permits(ClockNeed::Checked).await?;

    Ok(async move {
        let app = &*app;
        let outside = readers.into_iter().zip(answered).enumerate();
        let outside = outside.map(|(place, (mut reader, first))| async move {
            let mut is_settled = first.unwrap_or(false);
            loop {
                pause(app, is_settled).await;
                is_settled = reader.read(app, place).await.unwrap_or(is_settled);
            }
        });
        let redis = async {
            loop {
                sleep(store::clock::until_next(CLOCK_RETRY_INTERVAL)).await;
                read_redis(app).await;
            }
        };
        let readings =
            app.shutdown.run_until_cancelled(futures::future::join(join_all(outside), redis));
        tokio::join!(readings, clock_watch::run(app.db.urgent(), app.shutdown.clone()));
    })
}

async fn pause(app: &AppState, is_settled: bool) {
    sleep(CLOCK_RETRY_INTERVAL).await;
    if is_settled {
        let rest = CLOCK_READ_INTERVAL - CLOCK_RETRY_INTERVAL;
        let _ = timeout(rest, app.db.clock().wait_until_wrong()).await;
    }
}

async fn read_redis(app: &AppState) {
    let asked = Instant::now();
    if let Ok(Some(times_ms)) = timeout(CLOCK_READ_TIMEOUT, app.queue.read_clocks()).await {
        let readings = times_ms.into_iter().map(|time_ms| ClockReading::answered(asked, time_ms));
        app.db.clock().note_redis(readings.collect());
    }
}

impl ClockReader {
    fn clock(&self) -> OutsideClock {
        let is_local = match self.url.host() {
            Some(Host::Ipv4(address)) => address.is_loopback(),
            Some(Host::Ipv6(address)) => address.is_loopback(),
            Some(Host::Domain(name)) => name == "localhost",
            None => false,
        };
        match self.source {
            ClockSource::Provider(_) => OutsideClock::Provider,
            ClockSource::Arbiter(_) if is_local => OutsideClock::LocalArbiter,
            ClockSource::Arbiter(_) => OutsideClock::Arbiter,
        }
    }

    /// Returns whether the reading counts, or `None` without one. Any status will do.
    async fn read(&mut self, app: &AppState, place: usize) -> Option<bool> {
        let request = match &mut self.source {
            ClockSource::Provider(client) => {
                client.head(self.url.clone()).header(CACHE_CONTROL, "no-cache")
            }
            ClockSource::Arbiter(client) => {
                client.refresh();
                client.health_request(&self.url)
            }
        };
        let asked = Instant::now();
        let response = request.timeout(CLOCK_READ_TIMEOUT).send().await;
        let date = read_date(response.ok()?.headers())?;
        Some(app.db.clock().note_outside(place, ClockReading::of_date(asked, date)))
    }
}

/// The time since the epoch. An answer that a cache has kept tells none (RFC 9111, 5.1).
fn read_date(headers: &HeaderMap) -> Option<Duration> {
    if headers.get(AGE).is_some_and(|age| age != "0") {
        return None;
    }
    let date = httpdate::parse_http_date(headers.get(DATE)?.to_str().ok()?).ok()?;
    date.duration_since(UNIX_EPOCH).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_from_a_cache_tells_no_time() {
        for (age, expected) in [(None, Some(60)), (Some("0"), Some(60)), (Some("11"), None)] {
            let mut headers = HeaderMap::new();
            headers.insert(DATE, "Thu, 01 Jan 1970 00:01:00 GMT".parse().unwrap());
            headers.extend(age.map(|age| (AGE, age.parse().unwrap())));
            assert_eq!(read_date(&headers).map(|date| date.as_secs()), expected, "{age:?}");
        }
    }
}
