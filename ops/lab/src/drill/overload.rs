//! The drill `overload`: buyers arrive at three times the rate that the machine sells, while
//! webhooks are a minute late. [`super::overload_judge`] has its limits.
//!
//! The rate first rises in steps until the sales stay behind for 30 s; these sales are the full
//! load. Regions find a late payment only when its hold ends, so the first half of the overload
//! does not count. Then the load falls below the full load, and the crowd's orders are timed from
//! payment to ticket. A new buyer would show nothing: the fair queue puts all others first. The
//! buyers share the processors with the servers, which lowers the ratios on a small machine.

use super::catalogue::Drill;
use super::drill_run::{DrillRun, UNPAID_SHARE, wait_for};
use super::overload_judge::{OverloadRecord, TimedPayment};
use super::sabotage::Sabotage;
use super::steps::DrillStep::Call;
use super::warm_up::count_orders;
use anyhow::{Context as _, Result};
use cluster::layout::REGIONS;
use serde_json::json;
use std::collections::HashMap;
use std::time::{Duration, UNIX_EPOCH};
use tokio::time::{Instant, sleep};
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
/// Sales come in waves, because buyers poll. A few seconds of them can be far off the mean.
const FULL_LOAD_MEASURED_FOR: Duration = Duration::from_secs(30);
/// The load is full if a smaller share of the paying buyers gets tickets.
const SERVED_SHARE_MIN: f64 = 0.85;

const OVERLOAD_FACTOR: f64 = 3.0;
const WEBHOOK_DELAY_MS: u64 = 60_000;
/// The first late webhooks arrive during the overload, and the others during the recovery.
const OVERLOAD_TIME: Duration = Duration::from_secs(70);
/// Share of the full load that goes on afterwards. At full load, no backlog could shrink.
const LOAD_SHARE_AFTER: f64 = 0.7;
/// Duration of that load: until the last late webhook, and twice the limit for quick payments.
const RECOVERY_TIME: Duration = Duration::from_millis(WEBHOOK_DELAY_MS);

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
    /// Raises the rate of buyers until the sales stay behind, and records these sales.
    pub(super) async fn find_full_load(&mut self) -> Result<()> {
        let (ledgers, mut record) = (self.connect_to_ledgers().await?, OverloadRecord::default());
        for (step, rate) in (1..).zip(RATES) {
            self.steady.set_rate(rate);
            sleep(RATE_SHOWS_AFTER).await;
            let served_min = rate * (1.0 - UNPAID_SHARE) * SERVED_SHARE_MIN;
            let keeps_up = self.measure_sales(&ledgers, RATE_MEASURED_FOR).await? >= served_min;
            if keeps_up && step < RATES.len() {
                continue;
            }

            let sales = self.measure_sales(&ledgers, FULL_LOAD_MEASURED_FOR).await?;
            record.full_sales_per_s = record.full_sales_per_s.max(sales);
            record.has_found_limit = sales < served_min;
            if record.has_found_limit {
                break;
            }
        }
        self.overload = Some(record);
        Ok(())
    }

    async fn measure_sales(&self, ledgers: &[Client], time: Duration) -> Result<f64> {
        let (begun, before) = (Instant::now(), count_orders(ledgers, 0).await?);
        sleep(time).await;
        let seconds = begun.elapsed().as_secs_f64();
        let (rate, sales) =
            (self.steady.rate(), (count_orders(ledgers, 0).await? - before) / seconds);
        self.timeline.act(format!("{rate:.0} buyers and {sales:.0} sales per second for {time:?}"));
        Ok(sales)
    }

    async fn begin_overload(&mut self) -> Result<()> {
        self.delay_webhooks(WEBHOOK_DELAY_MS).await?;
        self.send_times_full_sales(OVERLOAD_FACTOR)
    }

    /// Ends the fault, and records the payments from then on. Webhooks on their way stay late.
    async fn end_overload(&mut self) -> Result<()> {
        self.send_times_full_sales(LOAD_SHARE_AFTER / (1.0 - UNPAID_SHARE))?;
        self.delay_webhooks(0).await?;
        self.steady.keep_payments();
        sleep(RECOVERY_TIME).await;
        Ok(())
    }

    /// Completes the record of an overload with the sale of each recorded payment.
    pub(super) async fn finish_overload_record(&mut self) -> Result<Option<OverloadRecord>> {
        const SALES: &str = "SELECT p.intent, (extract(epoch FROM l.at) * 1000)::bigint \
             FROM ledger l JOIN payment p USING (concert_id, entry) WHERE l.kind = 'sell'";
        let Some(mut record) = self.overload.take() else { return Ok(None) };
        let (start_ms, mut sales) = (self.timeline.start_ms, HashMap::<String, i64>::new());
        for sql in self.connect_to_ledgers().await? {
            for row in sql.query(SALES, &[]).await? {
                sales.insert(row.get(0), row.get::<_, i64>(1) - start_ms);
            }
        }

        for payment in self.steady.take_payments() {
            record.payments.push(TimedPayment {
                region: payment.region,
                paid_ms: payment.paid_at.duration_since(UNIX_EPOCH)?.as_millis() as i64 - start_ms,
                sold_ms: sales.get(&payment.intent).copied(),
            });
        }
        Ok(Some(record))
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
