//! A region without servers, for benches that need more regions than a machine can run.
//!
//! The region uses a real arbiter as a node does: it registers, accepts every grant, reports
//! changes, sends vitals and answers searches. Each heartbeat has sales in fifty pools. The region
//! returns tickets when asked, and reports no demand.

use anyhow::{Result, bail};
use arbiter_api::calls::RelayedCall;
use arbiter_api::limits::{POOLS_PER_PAGE_MAX, REPORTED_QUEUES_MAX};
use arbiter_api::order_search::OrderAnswer;
use arbiter_api::vitals::{NodeVitals, QueueVitals, VitalsBody, VitalsReply};
use arbiter_api::{ChangeSpan, RegisterReply, SyncBody, SyncReply};
use cluster::client::fetch_json;
use quota_protocol::message::{PoolReport, QueueDemand};
use quota_protocol::wire::{RegisterRequest, RegisterResponse, SyncRequest};
use quota_protocol::{
    ConcertId, DatabaseRegistration, Incarnation, PoolId, RegionId, RegionReport,
    RegistrationAccepted, SliceCounters, Tickets,
};
use region_api::revenue::RevenueReport;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Buyers in each of the region's queues.
const WAITING_BUYERS: u32 = 1_000;
/// Attempts of a request. A busy arbiter refuses some.
const ATTEMPTS: u32 = 20;
const RETRY_PAUSE: Duration = Duration::from_millis(500);
const DATABASE: &str = "7:1:000102030405060708090a0b0c0d0e0f";

/// A region's connection to one arbiter.
pub struct ScriptedRegion {
    /// Name of the region.
    pub region: RegionId,
    /// A client with its certificate.
    pub http: reqwest::Client,
    /// Base URL of the arbiter's port for regions.
    pub arbiter_url: String,
    /// The region does not fetch the concerts up to this version.
    pub concerts_version: u64,
}

impl ScriptedRegion {
    /// Runs until a request keeps failing. `queues`: the concerts for which it reports a queue.
    pub async fn run(self, queues: Vec<ConcertId>) -> Result<!> {
        tokio::select! {
            failed = self.send_heartbeats() => failed,
            failed = self.send_vitals(queues) => failed,
            failed = self.answer_calls() => failed,
        }
    }

    /// The console's list of concerts asks for the revenue. This region has no books.
    async fn answer_calls(&self) -> Result<!> {
        let calls = format!("{}/v1/regions/{}/calls", self.arbiter_url, self.region);
        loop {
            for call in self.post::<Vec<RelayedCall>>("calls", &()).await? {
                let answer = self.http.put(format!("{calls}/{}/200", call.id));
                answer.json(&RevenueReport::default()).send().await?;
            }
        }
    }

    async fn post<T: DeserializeOwned>(&self, route: &str, body: &impl Serialize) -> Result<T> {
        let url = format!("{}/v1/regions/{}/{route}", self.arbiter_url, self.region);
        let mut attempts = 1;
        loop {
            match fetch_json(self.http.post(&url).json(body)).await {
                Err(_) if attempts < ATTEMPTS => attempts += 1,
                result => return result,
            }
            tokio::time::sleep(RETRY_PAUSE).await;
        }
    }

    /// Returns the registration, and a heartbeat without a report.
    async fn register(&self) -> Result<(RegistrationAccepted, SyncBody)> {
        let (region, identity) = (self.region, DATABASE.parse()?);
        let sync = SyncRequest::new(region, identity, Incarnation::default(), None);
        let body = serde_json::json!({ "sync": sync, "concerts_version": self.concerts_version });
        let body: SyncBody = serde_json::from_value(body)?;
        let known = self.post::<SyncReply>("sync", &body).await?.sync;
        let (incarnation, epoch_as_read) = (known.incarnation, known.epoch);
        let wanted =
            DatabaseRegistration { region, identity, incarnation, epoch_as_read, database: None };
        match self.post::<RegisterReply>("register", &RegisterRequest::new(wanted)).await?.answer {
            RegisterResponse::Registered(accepted) => Ok((accepted, body)),
            other => bail!("{region} was not registered: {other:?}"),
        }
    }

    async fn send_heartbeats(&self) -> Result<!> {
        let (RegistrationAccepted { incarnation, epoch, identity, .. }, mut body) =
            self.register().await?;
        let (mut slices, mut changed) = (BTreeMap::<PoolId, SliceCounters>::new(), BTreeSet::new());
        let mut span = ChangeSpan { source: 1, after: 0, up_to: 0, is_last: true };
        body.waiting_buyers = Some(u64::from(WAITING_BUYERS) * REPORTED_QUEUES_MAX as u64);
        loop {
            let page = std::iter::from_fn(|| changed.pop_first()).take(POOLS_PER_PAGE_MAX);
            let report = |pool| PoolReport {
                pool,
                counters: slices[&pool],
                demand: QueueDemand::default(),
                returning: None,
                taken: None,
            };
            let pools = page.map(report).collect();
            let report = RegionReport { region: self.region, incarnation, epoch, pools };
            (span.after, span.up_to, span.is_last) =
                (span.up_to, span.up_to + 1, changed.is_empty());
            body.sync = SyncRequest::new(self.region, identity, incarnation, Some(report));
            body.report_span = Some(span);
            let reply: SyncReply = self.post("sync", &body).await?;
            body.answer_cursor = Some(reply.answer_span.end());
            (body.concerts_incarnation, body.concerts_version) =
                (incarnation, reply.concerts_version);
            for grant in &reply.sync.slices {
                let counters = slices.entry(grant.pool).or_default();
                let before = *counters;
                counters.granted = counters.granted.max(grant.granted);
                let asked = grant.return_up_to.saturating_sub(counters.returned);
                counters.returned += asked.min(counters.available());
                if *counters != before {
                    changed.insert(grant.pool);
                }
            }
            let has_concerts = reply.concerts.is_some_and(|concerts| !concerts.is_empty());
            if changed.is_empty() && reply.answer_span.is_last && !has_concerts {
                tokio::time::sleep(Duration::from_millis(reply.heartbeat_ms)).await;
                changed.extend(sell(&mut slices));
            }
        }
    }

    async fn send_vitals(&self, queues: Vec<ConcertId>) -> Result<!> {
        let queue = |concert| QueueVitals {
            concert,
            waiting: WAITING_BUYERS,
            typical_wait_ms: Some(60_000),
        };
        let queues = queues.into_iter().take(REPORTED_QUEUES_MAX).map(queue).collect();
        let definition_format = Some(region_api::wire::ConcertDefinition::FORMAT_VERSION);
        let vitals =
            NodeVitals { definition_format, queues, paying: Some(100), ..NodeVitals::default() };
        let mut body = VitalsBody { vitals, ..VitalsBody::default() };
        loop {
            // The arbiter answers after two seconds, or with a question.
            let reply: VitalsReply = self.post("vitals", &body).await?;
            let questions = reply.questions.iter();
            body.answers =
                questions.map(|it| OrderAnswer { id: it.id, orders: Vec::new() }).collect();
        }
    }
}

/// Sells one ticket in each of the first pools that have one, and returns these pools.
fn sell(slices: &mut BTreeMap<PoolId, SliceCounters>) -> Vec<PoolId> {
    let stocked = slices.iter_mut().filter(|(_, counters)| !counters.available().is_zero());
    let sold = stocked.take(REPORTED_QUEUES_MAX).map(|(pool, counters)| {
        counters.held_in += Tickets::from_u32(1);
        counters.sold += Tickets::from_u32(1);
        *pool
    });
    sold.collect()
}
