//! An unlisted concert for one check. Its cancellation refunds every order, and leaves nothing on
//! sale.

use crate::check::{CheckLine, NamedCheck};
use crate::limits::{STEP_TIMEOUT, TEST_SALE_MS, TEST_TICKETS};
use crate::node_visit::VisitedNode;
use crate::requests::{fetch, repeat};
use anyhow::{Result, ensure};
use arbiter_api::advice;
use cluster::ClusterFile;
use cluster::arbiter_client::ArbiterClient;
use futures::future::join_all;
use region_api::wire::CancellationAccount;
use region_api::wire::diagnosis::TEST_CONCERT_PREFIX;
use region_api::{Money, Timestamp};
use reqwest::Method;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::time::Duration;
use uuid::Uuid;

/// The installation in which test concerts are sold.
pub(crate) struct TestedShop<'a> {
    pub(crate) profile: &'a ClusterFile,
    /// One node of each region.
    pub(crate) nodes: Vec<&'a VisitedNode>,
    /// Client for the shop.
    pub(crate) http: &'a reqwest::Client,
    pub(crate) webhook_timeout: Duration,
}

/// Has one tier for each price, named after its currency.
pub(crate) struct TestConcert<'a> {
    pub(crate) shop: &'a TestedShop<'a>,
    pub(crate) name: String,
}

impl TestedShop<'_> {
    /// The regions' public addresses, each once.
    pub(crate) fn addresses(&self) -> BTreeSet<&str> {
        self.profile.regions.iter().map(|region| region.public.as_str()).collect()
    }

    /// Sends a `PUT` or `POST` to the arbiters, or else to each standalone region.
    async fn command(&self, method: Method, path: &str, body: &Value) -> Result<()> {
        if self.profile.arbiters.is_empty() {
            let requests = self.nodes.iter().map(|node| node.port.request(method.clone(), path));
            let answers = join_all(requests.map(|it| fetch::<Value>(it.json(body)))).await;
            return answers.into_iter().try_for_each(|answer| answer.map(drop));
        }
        let arbiters = ArbiterClient::of(self.profile)?;
        let _: Value = match method {
            Method::PUT => arbiters.put(path, body).await?,
            _ => arbiters.post(path, body).await?,
        };
        Ok(())
    }
}

impl<'a> TestConcert<'a> {
    /// Its sale closes after `sale_ms`. The error is a line of `check`.
    pub(crate) async fn create(
        shop: &'a TestedShop<'a>,
        check: &'static str,
        prices: &[Money],
        sale_ms: u64,
    ) -> Result<Self, CheckLine> {
        let name = format!("{TEST_CONCERT_PREFIX}{:08x}", Uuid::new_v4().as_fields().0);
        let concert = Self { shop, name };
        // This machine's clock may be wrong.
        let now = shop.nodes.iter().map(|node| node.diagnosis.received_at).min();
        let now = now.unwrap_or_else(cluster::clock::now);
        let total = TEST_TICKETS * shop.nodes.len();
        let tier = |price: &Money| json!({"tier": price.currency, "price": price, "total": total});
        let definition = json!({
            "title": "Test of the shop, not a concert",
            "sale_opens_at": Timestamp::from_ms(now.ms().saturating_sub(TEST_SALE_MS)),
            "starts_at": now.plus_ms(sale_ms),
            // Returns end when the doors open, which by default is two hours earlier.
            "doors_open_at": now.plus_ms(sale_ms),
            "hold_ms": sale_ms,
            "guests": true,
            "refundable": true,
            "tiers": Vec::from_iter(prices.iter().map(tier)),
        });

        let Err(error) = shop.command(Method::PUT, &concert.path(), &definition).await else {
            return Ok(concert);
        };
        // A failed creation may have had an effect.
        concert.cancel().await.ok();
        let fix = format!("see with `{}` why no concert can be created", advice::STATUS);
        Err(NamedCheck(check, &concert.name).failed(error, &fix))
    }

    pub(crate) fn path(&self) -> String {
        format!("/v1/concerts/{}", self.name)
    }

    pub(crate) async fn cancel(&self) -> Result<(), CheckLine> {
        let path = format!("{}/cancel", self.path());
        self.shop.command(Method::POST, &path, &json!({})).await.map_err(|error| {
            let fix = format!("run `{}`", advice::about(advice::CONCERT_CANCEL, &self.name));
            NamedCheck("refund", &self.name).failed(error, &fix)
        })
    }

    /// Waits until a region has ended all orders of the cancelled concert, and has refunded at
    /// least `owed` minor units.
    pub(crate) async fn await_refunds(
        &self,
        node: &VisitedNode,
        owed: i64,
    ) -> Result<(), CheckLine> {
        repeat(STEP_TIMEOUT, || self.find_refunds(node, owed)).await.map_err(|error| {
            let command = advice::about(advice::CONCERT_CANCEL, &self.name);
            let fix = format!("let the key write refunds, then follow `{command}`");
            NamedCheck("refund", node.diagnosis.region.as_str()).failed(error, &fix)
        })
    }

    async fn find_refunds(&self, node: &VisitedNode, owed: i64) -> Result<()> {
        let path = format!("{}/cancellation", self.path());
        let account: CancellationAccount = fetch(node.port.request(Method::GET, &path)).await?;
        ensure!(account.cancelled_at.is_some(), "the region has not cancelled {}", self.name);
        ensure!(account.tickets_voided && account.open_payments == 0, "an order is still open");
        let refunded: i64 = account.refunds.iter().map(|totals| totals.refunded_amount).sum();
        let is_done = account.refunds.iter().all(|totals| totals.open == totals.disputed);
        ensure!(is_done && refunded >= owed, "the provider has not confirmed the refund");
        Ok(())
    }
}
