//! The opening of a sale: new guests who each open a connection, join, look at their place once and
//! close the connection.
//!
//! Half of them use the API. The others use the pages as a browser does, without styles and
//! scripts. A guest is derived from its number, so millions need no memory.

use crate::limits::{OPEN_MAX, VISIT_TIME_MAX};
use crate::opening_client::{GuestClient, GuestIdentity, GuestTarget};
use anyhow::{Context as _, Result, ensure};
use common::open_files::raise_open_files_limit;
use futures::future::BoxFuture;
use hdrhistogram::Histogram;
use parking_lot::Mutex;
use serde::Deserialize;
use serde::de::IgnoredAny;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until, timeout};

/// Tickets that each guest asks for.
pub const TICKETS_PER_GUEST: u64 = 2;
/// One guest in this many leaves the queue at once, as in `ops load`.
const LEAVES_ONE_IN: u64 = 40;

/// A crowd of new guests.
#[derive(Debug, Clone)]
pub struct Opening {
    /// Concert name.
    pub concert: String,
    /// Tier that all guests ask for.
    pub tier: String,
    /// Servers on IPv4 loopback addresses, each with its weight.
    pub targets: Vec<(SocketAddr, u32)>,
    /// Number of guests.
    pub buyers: u64,
    /// Largest number of open connections, if the limit on open files allows it.
    pub open_max: usize,
    /// No guest begins later.
    pub time_max: Duration,
    /// Time over which guests arrive evenly. Zero: as fast as `open_max` allows.
    pub over: Duration,
    /// Authority of the servers' certificates. `None`: no TLS.
    pub authority_file: Option<PathBuf>,
    /// Number of the first and of the last guests that the result keeps for later visits.
    pub sample: u64,
}

impl Opening {
    /// Guests who arrive as fast as 5,000 connections allow, without TLS and time limit.
    pub fn new(concert: &str, tier: &str, targets: Vec<(SocketAddr, u32)>, buyers: u64) -> Self {
        Self {
            concert: concert.to_owned(),
            tier: tier.to_owned(),
            targets,
            buyers,
            open_max: OPEN_MAX,
            time_max: Duration::MAX,
            over: Duration::ZERO,
            authority_file: None,
            sample: 0,
        }
    }

    /// Index of a guest's server. A guest of the pages and one of the API go to the same.
    fn choose_target(&self, number: u64) -> usize {
        choose_by_weight(&self.targets, number / 2)
    }
}

/// Index of a server. Multiples of the golden ratio spread any run of numbers evenly.
pub(crate) fn choose_by_weight(targets: &[(SocketAddr, u32)], number: u64) -> usize {
    let mut weights = targets.iter().map(|(_, weight)| u64::from(*weight));
    let fraction = number.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 48;
    let point = (fraction * weights.clone().sum::<u64>()) >> 16;
    let mut end = 0;
    let found = weights.position(|weight| {
        end += weight;
        point < end
    });
    found.unwrap_or(0)
}

/// Measurements of an opening.
#[derive(Clone)]
pub struct OpeningResult {
    /// Guests whose join was accepted.
    pub joined: u64,
    /// Guests among them who left the queue.
    pub left: u64,
    /// Answered requests.
    pub requests: u64,
    /// Repetitions after `429`, `503` or a broken connection.
    pub retries: u64,
    /// Size of the bodies of all answers.
    pub body_bytes: u64,
    /// Time until the last guest has closed its connection.
    pub elapsed: Duration,
    /// From sending the join or the form until it is accepted, with redirects and repetitions.
    pub join_latency_us: Histogram<u64>,
    /// From the guest's arrival until the join is accepted. With `over`, this includes the wait
    /// for a free connection.
    pub arrival_latency_us: Histogram<u64>,
    /// The first guests to join, unless they left.
    pub first_guests: Vec<JoinedGuest>,
    /// The last guests to join, unless they left.
    pub last_guests: Vec<JoinedGuest>,
}

/// A guest with a reservation, who can come back.
#[derive(Clone)]
pub struct JoinedGuest {
    pub(crate) identity: GuestIdentity,
    /// Address of the reservation, or of its page.
    pub(crate) path: String,
    pub(crate) uses_pages: bool,
}

/// Sends the guests. Fails as soon as one of them cannot join.
pub fn run_opening(opening: Opening) -> BoxFuture<'static, Result<OpeningResult>> {
    Box::pin(async move { Ok(run_timed_opening(opening).await?.crowd) })
}

/// Measurements of an opening and of the generator's own queue.
pub struct TimedOpening {
    /// The result of [`run_opening`].
    pub crowd: OpeningResult,
    /// Each guest's wait for a free connection. Without `over`, all guests wait from the start.
    pub connection_wait_us: Histogram<u64>,
}

/// Like [`run_opening`].
pub fn run_timed_opening(opening: Opening) -> BoxFuture<'static, Result<TimedOpening>> {
    Box::pin(async move {
        ensure!(!opening.targets.is_empty(), "an opening needs a server");
        let open_max = fit_to_open_files(opening.open_max)?;
        let running = Arc::new(RunningOpening::new(opening)?);

        let mut senders = JoinSet::new();
        for _ in 0..running.opening.buyers.min(open_max as u64) {
            senders.spawn(running.clone().send_guests());
        }
        while let Some(ended) = senders.join_next().await {
            ended.context("a guest panicked")??;
        }

        let elapsed = running.began.elapsed();
        let result = running.result.lock().clone();
        let connection_wait_us = running.connection_wait_us.lock().clone();
        Ok(TimedOpening { crowd: OpeningResult { elapsed, ..result }, connection_wait_us })
    })
}

/// Lowers a number of connections to half of the limit on open files, which it raises first.
pub(crate) fn fit_to_open_files(connections: usize) -> Result<usize> {
    let files = raise_open_files_limit().context("raising the limit on open files")?;
    Ok(connections.min(usize::try_from(files / 2).unwrap_or(usize::MAX)))
}

struct RunningOpening {
    opening: Opening,
    targets: Vec<Arc<GuestTarget>>,
    began: Instant,
    next_number: AtomicU64,
    result: Mutex<OpeningResult>,
    connection_wait_us: Mutex<Histogram<u64>>,
}

#[derive(Deserialize)]
struct GuestSession {
    session: String,
}

#[derive(Deserialize)]
struct GuestReservation {
    reservation: String,
}

/// A guest's accepted join.
struct GuestPlace {
    path: String,
    asked_at: Instant,
}

impl RunningOpening {
    fn new(opening: Opening) -> Result<Self> {
        let mut targets = Vec::new();
        for (address, _) in &opening.targets {
            targets.push(Arc::new(GuestTarget::new(*address, opening.authority_file.as_deref())?));
        }
        let result = Mutex::new(OpeningResult {
            joined: 0,
            left: 0,
            requests: 0,
            retries: 0,
            body_bytes: 0,
            elapsed: Duration::ZERO,
            join_latency_us: Histogram::new(3)?,
            arrival_latency_us: Histogram::new(3)?,
            first_guests: Vec::new(),
            last_guests: Vec::new(),
        });
        Ok(Self {
            opening,
            targets,
            began: Instant::now(),
            next_number: AtomicU64::new(0),
            result,
            connection_wait_us: Mutex::new(Histogram::new(3)?),
        })
    }

    /// Sends one guest after another.
    async fn send_guests(self: Arc<Self>) -> Result<()> {
        let Opening { buyers, over, time_max, .. } = self.opening;
        loop {
            let number = self.next_number.fetch_add(1, Relaxed);
            let elapsed = self.began.elapsed();
            let planned = over.mul_f64(number as f64 / buyers as f64);
            let due = if over.is_zero() { elapsed } else { planned };
            if number >= buyers || due.max(elapsed) > time_max {
                return Ok(());
            }

            let waited = elapsed.saturating_sub(planned);
            self.connection_wait_us.lock().record(waited.as_micros() as u64)?;
            if due > elapsed {
                sleep_until(self.began + due).await;
            }
            let visit = timeout(VISIT_TIME_MAX, self.visit(number, self.began + due));
            visit.await.context("a guest got no answer")??;
        }
    }

    async fn visit(&self, number: u64, arrived_at: Instant) -> Result<()> {
        let uses_pages = number.is_multiple_of(2);
        let leaves = (number / 2 + 1).is_multiple_of(LEAVES_ONE_IN);
        let target = self.targets[self.opening.choose_target(number)].clone();
        let mut client = GuestClient::new(GuestIdentity::new(target, number));

        let GuestPlace { path, asked_at } = match uses_pages {
            true => self.join_by_pages(&mut client).await?,
            false => self.join_by_api(&mut client).await?,
        };
        let rank = self.record_join(arrived_at, asked_at)?;

        if uses_pages {
            client.open_page(&path).await?;
            if leaves {
                let own_page = path.split('?').next().unwrap_or_default();
                let next = client.submit_form(&format!("{own_page}/cancel"), "").await?;
                client.open_page(&next).await?;
            }
        } else {
            client.call::<IgnoredAny>(if leaves { "DELETE" } else { "GET" }, &path, "").await?;
        }

        let mut result = self.result.lock();
        result.requests += client.requests;
        result.retries += client.retries;
        result.body_bytes += client.body_bytes;
        let guest = JoinedGuest { identity: client.identity, path, uses_pages };
        if leaves {
            result.left += 1;
        } else if rank <= self.opening.sample {
            result.first_guests.push(guest);
        } else if self.opening.buyers - rank < self.opening.sample {
            result.last_guests.push(guest);
        }
        Ok(())
    }

    /// Returns the number of joins so far.
    fn record_join(&self, arrived_at: Instant, asked_at: Instant) -> Result<u64> {
        let now = Instant::now();
        let mut result = self.result.lock();
        result.join_latency_us.record((now - asked_at).as_micros() as u64)?;
        result.arrival_latency_us.record((now - arrived_at).as_micros() as u64)?;
        result.joined += 1;
        Ok(result.joined)
    }

    async fn join_by_pages(&self, client: &mut GuestClient) -> Result<GuestPlace> {
        let Opening { concert, tier, .. } = &self.opening;
        client.open_page(&format!("/concerts/{concert}")).await?;

        let form = format!("first={tier}&quantity={TICKETS_PER_GUEST}");
        let asked_at = Instant::now();
        let path = client.submit_form(&format!("/concerts/{concert}/join"), &form).await?;
        ensure!(path.starts_with("/r/"), "the form led to {path}, not to a reservation");
        Ok(GuestPlace { path, asked_at })
    }

    async fn join_by_api(&self, client: &mut GuestClient) -> Result<GuestPlace> {
        let Opening { concert, tier, .. } = &self.opening;
        let begun: GuestSession = client.call("POST", "/v1/session", "{}").await?;
        client.identity.token = begun.session;

        // `Uuid::new_v4` would make a system call.
        let id = uuid::Builder::from_random_bytes(rand::random()).into_uuid();
        let body =
            format!(r#"{{"request_id":"{id}","quantity":{TICKETS_PER_GUEST},"tiers":["{tier}"]}}"#);
        let (path, asked_at) = (format!("/v1/concerts/{concert}/reservations"), Instant::now());
        let joined: GuestReservation = client.call("POST", &path, &body).await?;
        Ok(GuestPlace { path: format!("/v1/reservations/{}", joined.reservation), asked_at })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_run_of_guests_is_spread_by_the_weights() {
        let weights = [60_u32, 25, 0, 15];
        let targets = weights.map(|weight| (SocketAddr::from(([127, 0, 0, 1], 1)), weight));
        let opening = Opening::new("demo", "A", targets.to_vec(), 0);
        for first in [0, 9_000_000] {
            let mut counts = [0_u32; 4];
            (first..first + 1_000).for_each(|number| counts[opening.choose_target(number)] += 1);
            for (count, weight) in counts.into_iter().zip(weights) {
                assert!(count.abs_diff(weight * 10) <= weight.min(10), "{counts:?}");
            }
        }
    }
}
