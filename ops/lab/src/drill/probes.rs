//! Steps that put a safeguard to work, so that a drill does not depend on what its crowd happens to
//! do during the fault.

use super::catalogue::EAST_SERVERS;
use super::drill_run::{DrillRun, STEADY, wait_for};
use super::steps::EAST;
use anyhow::{Result, ensure};
use load::buyer_client::{BuyerClient, JoinParameters, StartedPayment};
use load::crowd_plan::ArrivalCurve;
use load::crowd_tally::BuyerOutcome;
use load::{LoadOptions, LoadTarget, RegionLookup};
use serde_json::json;
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// Time in which the cluster must pass a probe, also on a busy machine.
pub(super) const PROBE_TIME_MAX: Duration = Duration::from_secs(45);
/// Enough for several buyers in each region.
const PROBE_BUYERS: u64 = 20;
/// Just below the rate of polls that voids a reservation.
const POLL_INTERVAL: Duration = Duration::from_millis(700);

impl DrillRun<'_> {
    /// Sends new buyers, each of whom must get tickets on hold while the fault lasts.
    pub(super) async fn prove_all_sell(&mut self, via: Option<RegionLookup>) -> Result<()> {
        let options = LoadOptions {
            via,
            curve: ArrivalCurve::Burst,
            until: PROBE_TIME_MAX,
            poll_every: Some(POLL_INTERVAL),
            ..self.crowd(STEADY, PROBE_BUYERS)
        };
        let tried = load::run(&LoadTarget::of(&self.cluster.description), &options, false).await?;
        let served = [BuyerOutcome::Sold, BuyerOutcome::Expired, BuyerOutcome::Refunded];
        let served: u64 = served.iter().map(|outcome| tried.crowd.tally.count(*outcome)).sum();
        self.count_violations(
            "new buyers who were not served during the fault",
            PROBE_BUYERS - served,
        );
        Ok(())
    }

    /// Sends a buyer of east to west, which must hold tickets without an answer of east.
    pub(super) async fn prove_west_serves_east(&mut self) -> Result<()> {
        let session = wait_for_session(&self.buyer_client(EAST)).await?;
        let (west, join) = (self.buyer_client(EAST + 1), one_ticket());
        let (joined, _) =
            wait_for("west takes the join", async || Ok(Some(west.join(&session, &join).await?)))
                .await?;

        let held = wait_for("west holds tickets", async || {
            sleep(POLL_INTERVAL).await;
            let status = west.poll(&session, &joined.reservation).await?.status;
            Ok(matches!(status.as_str(), "held" | "expired").then_some(()))
        });
        let is_served = matches!(timeout(PROBE_TIME_MAX, held).await, Ok(Ok(())));
        self.count_violations("buyers of east whom west did not serve", u64::from(!is_served));
        Ok(())
    }

    /// Waits until another arbiter than `former` leads.
    pub(super) async fn prove_election(&mut self, former: &str) {
        let elected = wait_for("another arbiter leads", async || {
            Ok((self.leader().await? != former).then_some(()))
        });
        let is_elected = matches!(timeout(PROBE_TIME_MAX, elected).await, Ok(Ok(())));
        self.count_violations("lost leaders without a successor", u64::from(!is_elected));
    }

    /// Kills east but for its standby, between the start of a payment and its confirmation.
    pub(super) async fn kill_east_during_payment(&mut self) -> Result<()> {
        let (client, payment) = self.begin_payment().await?;
        self.kill(&EAST_SERVERS[1..]).await?;
        ensure!(client.confirm(&payment, "pm_card_visa").await?, "the payment was declined");
        self.timeline.act(format!("a buyer has paid {} to the dead region", payment.intent));
        Ok(())
    }

    /// Kills the payment provider after a payment whose webhook it has not sent.
    pub(super) async fn kill_provider_during_payment(&mut self) -> Result<()> {
        let (client, payment) = self.begin_payment().await?;
        self.put_provider_faults(&json!({"webhook_drop": 1.0})).await?;
        ensure!(client.confirm(&payment, "pm_card_visa").await?, "the payment was declined");
        self.wait_for_lost_webhook().await?;
        self.kill(&["sandbox"]).await
    }

    /// Takes a new buyer in east as far as the provider's form.
    async fn begin_payment(&self) -> Result<(BuyerClient, StartedPayment)> {
        let client = self.buyer_client(EAST);
        let session = wait_for_session(&client).await?;
        let join = one_ticket();
        let payment = wait_for("a buyer can pay", async || {
            let (joined, _) = client.join(&session, &join).await?;
            sleep(POLL_INTERVAL).await;
            Ok(Some(client.start_payment(&session, &joined.reservation).await?))
        })
        .await?;
        Ok((client, payment))
    }
}

pub(super) async fn wait_for_session(client: &BuyerClient) -> Result<String> {
    wait_for("a session begins", async || Ok(Some(client.begin_session().await?.session))).await
}

pub(super) fn one_ticket() -> JoinParameters<'static> {
    JoinParameters {
        concert: STEADY,
        request_id: uuid::Uuid::new_v4(),
        quantity: 1,
        tiers: vec!["A"],
        any_quantity: false,
    }
}
