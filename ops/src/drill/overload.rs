//! The drill `overload`: buyers arrive at three times the rate that the machine sells, while
//! webhooks are a minute late. [`super::overload_judge`] has its limits.
//!
//! The rate first rises in steps until the sales stay behind twice; the highest sales are the full
//! load. Regions find a late payment only when its hold ends, so the first half of the overload
//! does not count. Then the load falls below the full load, and in rounds one new buyer pays in
//! each region. The buyers share the processors with the servers, which lowers the ratios on a
//! small machine.

use super::catalogue::Drill;
use super::drill_run::{DrillRun, STEADY, UNPAID_SHARE, wait_for};
use super::overload_judge::{OverloadRecord, PaymentRound, QUICK_PAYMENT};
use super::restore_payments::open_payment;
use super::sabotage::Sabotage;
use super::steps::DrillStep::Call;
use super::warm_up::count_orders;
use anyhow::{Context as _, Result};
use cluster::layout::REGIONS;
use futures::future::try_join_all;
use serde_json::json;
use std::time::Duration;
use tokio::time::{Instant, sleep, sleep_until, timeout};
use tokio_postgres::Client;

pub(super) const NAME: &str = "overload";
/// Long enough for buyers who poll as the regions ask. Shorter than [`WEBHOOK_DELAY_MS`], so that
/// the regions must ask the provider, and get each webhook after its sale.
pub(super) const HOLD: Duration = Duration::from_secs(30);
/// More than the buyers of the highest rate want.
pub(super) const TICKETS_PER_TIER: u64 = 1_000_000;

/// Buyers per second in the search for the full load. Three times the last rate stays within the
/// number of payments that the sandbox stores.
const RATES: [f64; 10] = [50.0, 70.0, 100.0, 140.0, 200.0, 280.0, 400.0, 560.0, 800.0, 1_100.0];
/// Time until a new rate shows in the sales: buyers pay after their first poll.
const RATE_SHOWS_AFTER: Duration = Duration::from_secs(7);
const RATE_MEASURED_FOR: Duration = Duration::from_secs(7);
/// The load is full if a smaller share of the paying buyers gets tickets.
const SERVED_SHARE_MIN: f64 = 0.85;

const OVERLOAD_FACTOR: f64 = 3.0;
const WEBHOOK_DELAY_MS: u64 = 60_000;
/// The first late webhooks arrive during the overload, and the others during the recovery.
const OVERLOAD_TIME: Duration = Duration::from_secs(70);
/// Share of the full load that goes on afterwards. At full load, no backlog could shrink.
const LOAD_SHARE_AFTER: f64 = 0.7;
/// Time after which the drill stops trying payments: four times their limit.
const ROUNDS_TIME_MAX: Duration = Duration::from_secs(120);
/// Time in which the buyers of a round must get their holds and open their payments.
const OPENED_WITHIN: Duration = Duration::from_secs(15);

pub(super) fn drills() -> Vec<Drill> {
    let drill = Drill::new(NAME, Sabotage::NO_STATUS_CHECK)
        .breaks("three times as many buyers arrive as the machine serves, and webhooks are late")
        .must_hold("sales keep their speed, no region counts as lost, and payments recover")
        .fault(&[Call("begin the overload", |run| Box::pin(run.begin_overload()))])
        .repair(&[Call("end the overload", |run| Box::pin(run.end_overload()))])
        // Without webhooks, sales pause for one hold. The drill's own checks cover the time after.
        .may_stop(&REGIONS);
    vec![Drill { outage: OVERLOAD_TIME, ..drill }]
}

impl DrillRun<'_> {
    /// Raises the rate of buyers until the sales stay behind, and records the highest sales.
    pub(super) async fn find_full_load(&mut self) -> Result<()> {
        let (ledgers, mut record) = (self.connect_to_ledgers().await?, OverloadRecord::default());
        for rate in RATES {
            self.steady.set_rate(rate);
            sleep(RATE_SHOWS_AFTER).await;
            let served_min = rate * (1.0 - UNPAID_SHARE) * SERVED_SHARE_MIN;
            let mut sales = self.measure_sales(&ledgers).await?;
            if sales < served_min {
                // A passing delay would understate the full load, and make the drill too easy.
                sales = sales.max(self.measure_sales(&ledgers).await?);
            }

            record.full_sales_per_s = record.full_sales_per_s.max(sales);
            record.has_found_limit = sales < served_min;
            if record.has_found_limit {
                break;
            }
        }
        self.overload = Some(record);
        Ok(())
    }

    async fn measure_sales(&self, ledgers: &[Client]) -> Result<f64> {
        let (begun, before) = (Instant::now(), count_orders(ledgers, 0).await?);
        sleep(RATE_MEASURED_FOR).await;
        let seconds = begun.elapsed().as_secs_f64();
        let (rate, sales) =
            (self.steady.rate(), (count_orders(ledgers, 0).await? - before) / seconds);
        self.timeline.act(format!("{rate:.0} buyers and {sales:.0} sales per second"));
        Ok(sales)
    }

    async fn begin_overload(&mut self) -> Result<()> {
        self.delay_webhooks(WEBHOOK_DELAY_MS).await?;
        self.send_times_full_sales(OVERLOAD_FACTOR)
    }

    /// Ends the fault, and tries payments until they are quick. Webhooks on their way stay late.
    async fn end_overload(&mut self) -> Result<()> {
        self.send_times_full_sales(LOAD_SHARE_AFTER / (1.0 - UNPAID_SHARE))?;
        self.delay_webhooks(0).await?;

        let (ledgers, begun) = (self.connect_to_ledgers().await?, Instant::now());
        while self.overload_record()?.quick_since_ms().is_none()
            && begun.elapsed() < ROUNDS_TIME_MAX
        {
            let next_round = Instant::now() + QUICK_PAYMENT;
            let paid = self.pay_in_each_region(&ledgers).await;
            self.timeline.act(match &paid {
                Ok(_) => format!("in each region, a payment was a ticket within {QUICK_PAYMENT:?}"),
                Err(error) => format!("payments are still slow: {error}"),
            });
            let is_quick = paid.is_ok();
            let paid_ms = paid.unwrap_or(self.timeline.now_ms());
            self.overload_record()?.rounds.push(PaymentRound { paid_ms, is_quick });
            sleep_until(next_round).await;
        }
        Ok(())
    }

    /// Lets a new buyer pay in each region. Returns the time of the payments if all were quick.
    async fn pay_in_each_region(&self, ledgers: &[Client]) -> Result<i64> {
        const SOLD: &str = "SELECT FROM payment p JOIN reservation r USING (concert_id, entry) \
                            WHERE p.intent = $1 AND r.state = 'sold'";
        let clients: Vec<_> = (0..ledgers.len()).map(|region| self.buyer_client(region)).collect();
        let opened = try_join_all(clients.iter().map(|client| open_payment(client, STEADY)));
        let buyers = timeout(OPENED_WITHIN, opened).await.context("a buyer could not pay")??;
        try_join_all(buyers.iter().zip(&clients).map(|(buyer, client)| buyer.pay(client))).await?;

        let paid_ms = self.timeline.now_ms();
        let sales =
            buyers.iter().zip(ledgers).zip(REGIONS).map(|((buyer, sql), region)| async move {
                let look = async || Ok(sql.query_opt(SOLD, &[&buyer.intent]).await?);
                let sold = timeout(QUICK_PAYMENT, wait_for("the payment is a ticket", look)).await;
                sold.with_context(|| format!("no ticket in {region} after {QUICK_PAYMENT:?}"))?
            });
        try_join_all(sales).await?;
        Ok(paid_ms)
    }

    fn send_times_full_sales(&mut self, factor: f64) -> Result<()> {
        let rate = self.overload_record()?.full_sales_per_s * factor;
        self.steady.set_rate(rate);
        self.timeline.act(format!("{rate:.0} buyers arrive per second"));
        Ok(())
    }

    async fn delay_webhooks(&self, delay_ms: u64) -> Result<()> {
        let faults = json!({"webhook_delay_ms": delay_ms});
        wait_for("the provider answers", async || self.put_provider_faults(&faults).await.map(Some))
            .await
    }

    fn overload_record(&mut self) -> Result<&mut OverloadRecord> {
        self.overload.as_mut().context("the full load was not measured")
    }
}
