//! The time before the fault: the queue fills, and the steady buyers get a rate that the machine
//! sells with processor time to spare. The rate then stays, however the fault slows the cluster.

use super::books::superuser_of;
use super::drill_run::{DrillRun, SCARCE, STEADY, UNPAID_SHARE, wait_for};
use super::judge::WINDOW_MS;
use super::machine::ProcessorMeter;
use super::progress::{WaitProgress, wait_while_progressing};
use super::timeline::fetch_nodes;
use anyhow::{Context as _, Result};
use futures::future::try_join_all;
use std::time::Duration;
use tokio_postgres::Client;

/// Share of a slow machine's speed that buyers use. The rest is for the repair and its backlog.
const USED_SHARE: f64 = 0.75;
/// Least share of the full rate, so that all buyers arrive within minutes.
const RATE_MIN_SHARE: f64 = 1.0 / 3.0;
/// Sales match the arrivals if they differ by no more than this share.
const RATE_TOLERANCE: f64 = 0.15;
/// The fault strikes after so many further measurements, even if the sales still vary. Enough to
/// sell a backlog, which would otherwise count as the speed before the fault.
const MEASUREMENTS_MAX: usize = 10;

impl DrillRun<'_> {
    /// Returns the number of buyers who wait for the scarce concert at the end.
    pub(super) async fn warm_up(&mut self) -> Result<u64> {
        if self.drill.is_overload() {
            let waiting = self.wait_for_queue().await?;
            return self.find_full_load().await.map(|()| waiting);
        }
        if self.drill.is_short {
            self.steady.set_rate(self.full_rate());
            wait_for("a buyer has tickets", async || Ok((self.steady.sold() > 0).then_some(())))
                .await?;
        } else {
            // Beside the rush, the full rate would leave a backlog on a slow machine.
            self.steady.set_rate(self.full_rate() / 2.0);
            self.wait_for_queue().await?;
            self.fit_rate().await?;
        }
        self.wait_for_queue().await
    }

    /// Waits until the regions count all buyers of the scarce concert. Returns their count.
    pub(super) async fn wait_for_queue(&self) -> Result<u64> {
        wait_while_progressing("buyers wait in the queue", async || {
            let mut queued = 0;
            for nodes in &self.nodes {
                let nodes = fetch_nodes(&self.http, nodes).await;
                let mut concerts = nodes.into_iter().flat_map(|(_, status)| status.concerts);
                let scarce = concerts.find(|status| status.concert.as_str() == SCARCE);
                queued += scarce.context("no node shows the concert")?.queued;
            }
            let is_full = queued >= self.waiting_buyers();
            Ok(if is_full { WaitProgress::Done(queued) } else { WaitProgress::At(queued) })
        })
        .await
    }

    /// Ends with a measurement at the final rate, which is the judge's speed before the fault.
    async fn fit_rate(&mut self) -> Result<()> {
        let (full, ledgers) = (self.full_rate(), self.connect_to_ledgers().await?);
        let (mut served, has_time) = self.try_rate(full / 2.0, &ledgers).await?;
        let mut next = correct_rate(full / 2.0, served, full);
        // Without time to spare, the full rate would only leave a backlog.
        if has_time {
            let (served_at_full, has_time) = self.try_rate(full, &ledgers).await?;
            served = served_at_full;
            next = (!has_time).then(|| rate_for_speed(served, full));
        }

        for _ in 0..MEASUREMENTS_MAX {
            let Some(rate) = next else { break };
            self.steady.set_rate(rate);
            served = self.measure_served(&ledgers).await?;
            next = correct_rate(rate, served, full);
        }

        if is_too_slow(self.steady.rate(), served, full) {
            self.phases.was_slow_before_fault = true;
            self.timeline.act("the machine has no time to spare even before the fault".to_owned());
        }
        Ok(())
    }

    /// Returns the buyers served per second, and whether the machine kept up with time to spare.
    async fn try_rate(&self, rate: f64, ledgers: &[Client]) -> Result<(f64, bool)> {
        let since_ms = self.timeline.start_ms + self.timeline.now_ms();
        self.steady.set_rate(rate);
        wait_for("the first second's buyers have tickets", async || {
            Ok((count_orders(ledgers, since_ms).await? >= rate).then_some(()))
        })
        .await?;

        let meter = ProcessorMeter::start();
        let served = self.measure_served(ledgers).await?;
        Ok((served, served >= rate * (1.0 - RATE_TOLERANCE) && !meter.read().is_full()))
    }

    pub(super) async fn connect_to_ledgers(&self) -> Result<Vec<Client>> {
        let regions = &self.cluster.description.regions;
        let connect = async || try_join_all(regions.iter().map(superuser_of)).await.map(Some);
        wait_for("the databases answer", connect).await
    }

    /// Buyers per second whom the regions serve, including the share that never pays.
    async fn measure_served(&self, ledgers: &[Client]) -> Result<f64> {
        let (before, begun_ms) = (count_orders(ledgers, 0).await?, self.timeline.now_ms());
        tokio::time::sleep(Duration::from_millis(WINDOW_MS.unsigned_abs())).await;
        let orders = count_orders(ledgers, 0).await? - before;
        let seconds = (self.timeline.now_ms() - begun_ms) as f64 / 1e3;

        let (rate, served) = (self.steady.rate(), orders / seconds / (1.0 - UNPAID_SHARE));
        self.timeline.act(format!("{rate:.0} buyers arrive per second, {served:.0} are served"));
        Ok(served)
    }
}

/// Sales of the steady concert to buyers who joined from `since_ms` on, counted from 1970.
pub(super) async fn count_orders(ledgers: &[Client], since_ms: i64) -> Result<f64> {
    const ORDERS: &str = "SELECT count(*) \
         FROM ledger l JOIN reservation r USING (concert_id, entry) \
         JOIN concert USING (concert_id) \
         WHERE l.kind = 'sell' AND concert = $1 AND r.arrival_ms >= $2";
    let mut orders = 0;
    for sql in ledgers {
        orders += sql.query_one(ORDERS, &[&STEADY, &since_ms]).await?.get::<_, i64>(0);
    }
    Ok(orders as f64)
}

/// The rate for a machine that serves at most `served` buyers per second.
fn rate_for_speed(served: f64, full: f64) -> f64 {
    (served * USED_SHARE).clamp(full * RATE_MIN_SHARE, full)
}

/// The rate of the next measurement; `None` if the sales match the arrivals.
fn correct_rate(rate: f64, served: f64, full: f64) -> Option<f64> {
    // Sales above the arrivals come from a backlog. Most of their work was done earlier, so they
    // say nothing about the machine's speed.
    let next = if served > rate { rate } else { rate_for_speed(served, full) };
    ((served - rate).abs() > rate * RATE_TOLERANCE).then_some(next)
}

/// Whether the warm-up has ended at the least rate, or with sales that stay behind.
fn is_too_slow(rate: f64, served: f64, full: f64) -> bool {
    rate <= full * RATE_MIN_SHARE || served < rate * (1.0 - RATE_TOLERANCE)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_machine_that_serves_a_lowered_rate_is_not_too_slow() {
        assert!(!is_too_slow(60.0, 58.0, 120.0));
        assert!(is_too_slow(60.0, 45.0, 120.0));
        assert!(is_too_slow(rate_for_speed(45.0, 120.0), 40.0, 120.0));
    }

    #[test]
    fn the_rate_follows_the_sales_between_a_third_and_all_of_the_full_rate() {
        for (served, expected) in [
            (76.0, None),
            (60.0, Some(45.0)),
            (0.0, Some(40.0)),
            (96.0, Some(80.0)),
            (400.0, Some(80.0)),
        ] {
            assert_eq!(correct_rate(80.0, served, 120.0).map(f64::round), expected, "{served}");
        }
    }
}
