//! Decides whether a batch of holds waits for one other region's answer about its buyers.
//!
//! After a time-out the region counts as silent, so that only the buyers who may have tickets there
//! wait. One task repeats the unanswered question until the region answers. An empty question would
//! not do: a region that cannot commit would answer it, and never be skipped.

use parking_lot::Mutex;
use region_api::RegionName;
use region_api::wire::{BuyerTicketsAnswer, BuyerTicketsRequest};
use reqwest::Client;
use sale::limits::SKIPPED_PEER_ASKED_EVERY;
use sale::tickets_elsewhere::PeerContact;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::time::Instant;
use url::Url;

use super::buyer_messages;
use super::peer_watch::PeerWatch;

/// The questions to one region, and how it has answered lately.
#[derive(Debug)]
pub(super) struct RegionQuestions {
    region: RegionName,
    address: Url,
    watch: Arc<PeerWatch>,
    contact: Mutex<PeerContact>,
    /// Whether [`probe`] runs.
    is_probed: AtomicBool,
    /// Times of contacts count from here.
    started: Instant,
}

impl RegionQuestions {
    pub(super) fn new(region: RegionName, address: Url, watch: Arc<PeerWatch>) -> Arc<Self> {
        let (contact, is_probed) = (Mutex::default(), AtomicBool::new(false));
        Arc::new(Self { region, address, watch, contact, is_probed, started: Instant::now() })
    }

    /// Whether tickets may be held without this region's answer.
    pub(super) fn may_skip(&self) -> bool {
        self.contact.lock().may_skip(self.started.elapsed())
    }

    /// Asks the region, unless it is known to be silent or slow. `None` without an answer. `http`
    /// returns the client with the current certificates.
    pub(super) async fn ask_if_due(
        self: &Arc<Self>,
        http: impl Fn() -> Arc<Client> + Send + 'static,
        requests: &[BuyerTicketsRequest],
    ) -> Option<Vec<BuyerTicketsAnswer>> {
        let now = self.started.elapsed();
        if let Some(silence) = self.watch.silence(&self.region) {
            // Holds would wait for nothing until the question times out.
            self.contact.lock().note(now.saturating_sub(silence), false);
            return None;
        }
        if self.is_probed.load(Ordering::Relaxed) || !self.contact.lock().is_due(now) {
            return None;
        }

        let client = http();
        let answer = self.ask(&client, requests).await;
        let is_slow = self.started.elapsed() - now >= SKIPPED_PEER_ASKED_EVERY;
        if answer.is_none() && is_slow && !self.is_probed.swap(true, Ordering::Relaxed) {
            tokio::spawn(probe(Arc::downgrade(self), http, requests.to_vec()));
        }
        answer
    }

    async fn ask(
        &self,
        http: &Client,
        requests: &[BuyerTicketsRequest],
    ) -> Option<Vec<BuyerTicketsAnswer>> {
        let now = self.started.elapsed();
        let answer = buyer_messages::ask(http, &self.address, requests).await;
        self.contact.lock().note(now, answer.is_ok());
        answer
            .inspect_err(|error| {
                let error = common::errors::root_cause(error);
                tracing::debug!(region = %self.region, error, "limits.region_did_not_answer");
            })
            .ok()
    }
}

/// Repeats a question until it is answered, or the peer watch finds the region silent too. A quick
/// refusal ends it as well: that delays no batch, and may concern only this question.
async fn probe(
    questions: Weak<RegionQuestions>,
    http: impl Fn() -> Arc<Client>,
    requests: Vec<BuyerTicketsRequest>,
) {
    while let Some(questions) = questions.upgrade() {
        let (client, is_silent) = (http(), questions.watch.silence(&questions.region).is_some());
        let began = Instant::now();
        let is_over = is_silent || questions.ask(&client, &requests).await.is_some();
        if is_over || began.elapsed() < SKIPPED_PEER_ASKED_EVERY {
            questions.is_probed.store(false, Ordering::Relaxed);
            return;
        }
        tokio::time::sleep(SKIPPED_PEER_ASKED_EVERY).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::routing::post;
    use axum::{Json, Router};
    use futures::FutureExt as _;
    use tokio_util::sync::CancellationToken;

    #[tokio::test]
    async fn only_one_batch_waits_for_a_slow_region_and_a_probe_finds_it_quick_again() {
        let recovered = CancellationToken::new();
        let awaited = recovered.clone();
        let answer = move |_: bytes::Bytes| {
            awaited.cancelled_owned().map(|()| Json(BuyerTicketsAnswer::default()))
        };
        let router = Router::new().route("/v1/limits/tickets", post(answer));
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = format!("http://{}", listener.local_addr().unwrap()).parse().unwrap();
        tokio::spawn(axum::serve(listener, router).into_future());

        let east = RegionQuestions::new(RegionName::new("east").unwrap(), address, Arc::default());
        let http = || Arc::new(common::http_client::builder().no_proxy().build().unwrap());
        let (concert, users) = ("demo".parse().unwrap(), vec![uuid::Uuid::new_v4()]);
        let requests = [BuyerTicketsRequest { concert, users, identities: Vec::new() }];
        assert_eq!(east.ask_if_due(http, &requests).await, None);
        assert_eq!(east.ask_if_due(http, &requests).now_or_never(), Some(None));

        recovered.cancel();
        ::tests::wait_until("it answers", async || {
            east.ask_if_due(http, &requests).await.is_some()
        })
        .await;
        assert!(!east.may_skip());
    }
}
