//! Watches a running sale: takes samples, prints the progress, and notices its end or a stall.
//!
//! Reads the databases, which also answer while a node is down.

use super::figures::SaleSample;
use super::usage::UsageMeter;
use anyhow::{Result, ensure};
use cluster::output;
use load::tour::{TourCrowd, TourMailbox, TourProgress};
use local::TestCluster;
use parking_lot::Mutex;
use std::collections::BTreeMap;
use std::time::{Duration, Instant};
use tokio::time::sleep;
use tokio_postgres::{Client, Row};

const SAMPLE_EVERY: Duration = Duration::from_secs(1);
const SAMPLES_PER_LINE: usize = 5;
/// Reading the memory of all servers takes processor time from them.
const SAMPLES_PER_USAGE: usize = 60;
/// Rows of one backlog and region that are counted while the sale moves. More would slow it.
const BACKLOG_COUNTED_MAX: i64 = 10_000;
/// A waiting list offers a free seat within this time, if any entry fits.
const OFFERED_WITHIN: Duration = Duration::from_secs(6);

const TICKETS: &str = "
SELECT (coalesce(sum(held_in - released - sold), 0) - coalesce(min(recent), 0))::bigint AS held,
       (coalesce(sum(sold - refunded), 0) + coalesce(min(recent), 0))::bigint AS sold
FROM quota, (SELECT sum(tickets) AS recent FROM sale_to_roll_up) r";

/// The kinds of pending work, and their rows.
const BACKLOGS: [(&str, &str); 9] = [
    ("holds", "reservation WHERE state IN ('held', 'expiring')"),
    ("webhooks", "webhook_event WHERE processed_at IS NULL"),
    ("sales", "sale_to_roll_up"),
    ("outbox", "outbox"),
    ("refunds", "refund WHERE done_at IS NULL"),
    ("invoices", "invoice_due"),
    ("summaries", "summary_due"),
    ("mails", "notification WHERE state = 'waiting'"),
    (
        "calls",
        "list_entry WHERE state = 'waiting' AND request_id IS NOT NULL AND call_quantity > 0",
    ),
];

pub(super) struct SaleWatch<'a> {
    pub(super) crowd: &'a TourCrowd,
    pub(super) meter: Mutex<UsageMeter>,
    mailbox: &'a TourMailbox,
    databases: Vec<Client>,
    begun: Instant,
}

impl<'a> SaleWatch<'a> {
    pub(super) async fn start(
        cluster: &TestCluster,
        crowd: &'a TourCrowd,
        mailbox: &'a TourMailbox,
    ) -> Result<Self> {
        let mut databases = Vec::new();
        for at in 0..cluster.regions.len() {
            let database = cluster.sql(at).await?;
            // The tables grow faster than their statistics.
            database.batch_execute("SET enable_seqscan = off; SET enable_bitmapscan = off").await?;
            databases.push(database);
        }
        let meter = Mutex::new(UsageMeter::start(cluster)?);
        Ok(Self { crowd, meter, mailbox, databases, begun: Instant::now() })
    }

    pub(super) fn elapsed_s(&self) -> f64 {
        self.begun.elapsed().as_secs_f64()
    }

    /// One row from each region.
    async fn query_regions(&self, query: &str) -> Result<Vec<Row>> {
        let rows = self.databases.iter().map(|database| database.query_one(query, &[]));
        Ok(futures::future::try_join_all(rows).await?)
    }

    pub(super) async fn take_sample(&self) -> Result<SaleSample> {
        let (mut held, mut sold) = (0, 0);
        for row in self.query_regions(TICKETS).await? {
            held += u64::try_from(row.get::<_, i64>("held"))?;
            sold += u64::try_from(row.get::<_, i64>("sold"))?;
        }
        let TourProgress { arrived, joined, listed, .. } = self.crowd.progress();
        let (at_s, mails) = (self.elapsed_s(), self.mailbox.received());
        Ok(SaleSample { at_s, arrived, joined, held, sold, listed, mails })
    }

    /// Counts the pending work by kind, up to `most` rows of each kind and region.
    async fn count_backlogs(&self, most: i64) -> Result<BTreeMap<&'static str, i64>> {
        let counts = BACKLOGS
            .map(|(_, rows)| format!("(SELECT count(*) FROM (SELECT FROM {rows} LIMIT {most}) r)"));
        let query = format!("SELECT {}", counts.join(", "));
        let mut backlogs = BTreeMap::<&'static str, i64>::new();
        for row in self.query_regions(&query).await? {
            for (column, (kind, _)) in BACKLOGS.into_iter().enumerate() {
                *backlogs.entry(kind).or_default() += row.get::<_, i64>(column);
            }
        }
        backlogs.retain(|_, count| *count > 0);
        Ok(backlogs)
    }

    /// Adds to `samples` until it is dropped. Fails if the sale stands still for `stall_max`.
    pub(super) async fn record(
        &self,
        samples: &mut Vec<SaleSample>,
        stall_max: Duration,
    ) -> Result<()> {
        let (mut position, mut moved_at) = (String::new(), Instant::now());
        let mut least_backlog = i64::MAX;
        loop {
            sleep(SAMPLE_EVERY).await;
            let sample = self.take_sample().await?;
            samples.push(sample);
            if samples.len().is_multiple_of(SAMPLES_PER_USAGE) {
                self.print_usage()?;
            }
            if !samples.len().is_multiple_of(SAMPLES_PER_LINE) {
                continue;
            }

            let SaleSample { at_s, arrived, joined, held, sold, listed, mails } = sample;
            let TourProgress { present, errors, .. } = self.crowd.progress();
            let counts = format!(
                "{arrived} came, {present} present, {joined} joined, {held} held, {sold} sold, \
                 {listed} listed, {mails} mails"
            );
            let most = if counts == position { i64::MAX } else { BACKLOG_COUNTED_MAX };
            let backlogs = self.count_backlogs(most).await?;
            let state = format!("{counts}; pending {backlogs:?}; errors {errors:?}");
            output::note(format_args!("{at_s:6.0} s  {state}"));

            let backlog: i64 = backlogs.values().sum();
            if counts != position {
                (position, least_backlog, moved_at) = (counts, i64::MAX, Instant::now());
            } else if backlog < least_backlog {
                (least_backlog, moved_at) = (backlog, Instant::now());
            }
            ensure!(moved_at.elapsed() < stall_max, "no progress for {stall_max:?}: {state}");
        }
    }

    fn print_usage(&self) -> Result<()> {
        let usage = self.meter.lock().read()?;
        let kinds = usage.iter().map(|it| {
            format!("{} {} s, {} MB", it.kind, it.time.as_secs(), it.memory_bytes / 1_000_000)
        });
        let kinds = kinds.collect::<Vec<_>>().join("; ");
        output::note(format_args!("{:6.0} s  {kinds}", self.elapsed_s()));
        Ok(())
    }

    /// Waits until all buyers have left, no work is pending, and the lists make no more offers.
    /// Returns the time at which that began, in seconds.
    pub(super) async fn wait_until_at_rest(&self, seats: u64) -> Result<f64> {
        let mut last_busy = self.take_sample().await?;
        loop {
            sleep(SAMPLE_EVERY).await;
            let is_busy =
                self.crowd.progress().present > 0 || !self.count_backlogs(1).await?.is_empty();
            let sample = self.take_sample().await?;
            let rest_s = sample.at_s - last_busy.at_s;
            if is_busy || sample.sold != last_busy.sold {
                last_busy = sample;
            } else if sample.sold == seats || rest_s > OFFERED_WITHIN.as_secs_f64() {
                return Ok(last_busy.at_s + SAMPLE_EVERY.as_secs_f64());
            }
        }
    }
}
