//! The day after the sale: runs the operators' commands, measures them and checks their results.

mod backup;
mod export;

use super::command::{CommandRun, run_ops};
use super::report::TourReport;
use super::sale::SoldTour;
use anyhow::{Context as _, Result, ensure};
use local::TestCluster;
use region_api::revenue::{RevenueReport, RevenueSums};
use region_api::wire::messages::MessageList;
use region_api::wire::{ListedOrder, OrderList};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;
use std::path::Path;
use std::time::{Duration, Instant};
use verify::account::ConcertAccount;

/// Pause between two runs of a command that shows the progress of the regions.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// A step fails if that progress stands still for so long.
const PATIENCE: Duration = Duration::from_mins(2);
/// Time for the credit notes of a stadium, and for the final figures of all dates.
const SETTLEMENT_WAIT: &str = "--wait=30m";

/// The cluster after its sale.
struct DayAfter<'a> {
    cluster: &'a TestCluster,
    home: &'a Path,
    sale: &'a SoldTour,
    /// The date that gets the message, and is cancelled.
    last_date: &'a str,
    /// By date, from the first step.
    revenue: BTreeMap<String, RevenueSums>,
}

/// The output of `concert settle --json`.
#[derive(serde::Deserialize)]
struct SettledDates {
    settled: BTreeMap<String, ConcertAccount>,
}

/// Runs all steps, also those after one that fails.
pub(super) async fn run(cluster: &TestCluster, sale: &SoldTour, report: &mut TourReport) {
    let Some(mut day) = report.check("the day after", DayAfter::new(cluster, sale)) else { return };

    let result = day.sum_revenue(report).await;
    report.check("revenue", result);
    let result = day.search_order(report).await;
    report.check("search for an order", result);
    let result = day.send_message(report).await;
    report.check("message to buyers", result);
    let result = export::run(&day, report).await;
    report.check("export", result);
    let result = backup::run(&day, report).await;
    report.check("backup and restore", result);
    let result = day.cancel_date(report).await;
    report.check("cancellation", result);
    let result = day.settle_date(report).await;
    report.check("settlement", result);
    if sale.dates.len() > 1 {
        let result = day.settle_other_dates(report).await;
        report.check("settlement of the other dates", result);
    }
}

impl<'a> DayAfter<'a> {
    fn new(cluster: &'a TestCluster, sale: &'a SoldTour) -> Result<Self> {
        let last_date = sale.dates.last().context("the tour has no dates")?.concert.as_str();
        let home = cluster.write_cluster_file()?;
        Ok(Self { cluster, home, sale, last_date, revenue: BTreeMap::new() })
    }

    /// Runs `concert ACTION DATE FLAGS`.
    async fn run_on(&self, action: &str, date: &str, flags: &[&str]) -> Result<CommandRun> {
        let mut args = vec!["concert", action, date];
        args.extend_from_slice(flags);
        run_ops(self.home, &args).await
    }

    /// Waits until the revenue of a date is complete. Also returns the time of the last reading.
    async fn read_revenue(&self, date: &str) -> Result<(RevenueSums, Duration)> {
        let mut watch = ProgressWatch::new();
        loop {
            let run = self.run_on("revenue", date, &["--json"]).await?;
            let revenue: RevenueReport = run.json()?;
            let sums = revenue.totals(date).first().map(|row| row.sums).unwrap_or_default();
            if !revenue.is_behind {
                return Ok((sums, run.time));
            }
            watch.pause(sums).await?;
        }
    }

    fn revenue_of(&self, date: &str) -> RevenueSums {
        self.revenue.get(date).copied().unwrap_or_default()
    }

    async fn sum_revenue(&mut self, report: &mut TourReport) -> Result<()> {
        let (mut total, mut slowest) = (RevenueSums::default(), Duration::ZERO);
        for date in &self.sale.dates {
            let (sums, time) = self.read_revenue(&date.concert).await?;
            self.revenue.insert(date.concert.clone(), sums);
            total += sums;
            slowest = slowest.max(time);
        }
        report.add("revenue of a date, slowest", slowest.as_secs_f64() * 1e3, "ms");

        ensure!(total.kept_tax() > 0, "the revenue has no tax");
        require_equal("tickets", total.kept_tickets().unsigned_abs(), self.sale.tickets)?;
        require_equal("money at the provider", total.at_provider, total.kept())
    }

    /// The last orders come from waiting lists, whose entries need no name.
    async fn find_newest_named_order(&self) -> Result<ListedOrder> {
        let mut after = None::<String>;
        loop {
            let mut args = vec!["order", "list", "--json", "--limit=500"];
            args.extend(after.as_deref());
            let page: OrderList = run_ops(self.home, &args).await?.json()?;
            if let Some(order) = page.orders.into_iter().find(|order| order.name.is_some()) {
                return Ok(order);
            }
            after = Some(format!("--after={}", page.next.context("no order has a name")?));
        }
    }

    /// Searches all dates for that order, which is on the first page even of a common name.
    async fn search_order(&self, report: &mut TourReport) -> Result<()> {
        let wanted = self.find_newest_named_order().await?;
        for (key, text) in [
            ("number", Some(wanted.order.as_str())),
            ("address", wanted.email.as_deref()),
            ("name", wanted.name.as_deref()),
        ] {
            let text = text.with_context(|| format!("{} has no {key}", wanted.order))?;
            let run = run_ops(self.home, &["order", "list", "--json", "--search", text]).await?;
            report.add(format!("search for an order by {key}"), run.time.as_secs_f64() * 1e3, "ms");

            let found: OrderList = run.json()?;
            let is_found = found.orders.iter().any(|order| order.order == wanted.order);
            ensure!(is_found, "the search for {text:?} misses {}", wanted.order);
        }
        Ok(())
    }

    async fn send_message(&self, report: &mut TourReport) -> Result<()> {
        let buyers = self.count_buyers().await?;
        let (began, mails_before) = (Instant::now(), self.sale.mailbox.received());
        let flags = ["--subject", "Rain", "--text", "Please bring a coat.", "--yes"];
        self.run_on("message", self.last_date, &flags).await?;

        let mut watch = ProgressWatch::new();
        let sent = loop {
            let run = self.run_on("messages", self.last_date, &["--json"]).await?;
            let message = run.json::<MessageList>()?.messages.pop().context("none is listed")?;
            if message.done {
                break message.sent;
            }
            // The mails of the sale go first.
            watch.pause((message, self.sale.mailbox.received())).await?;
        };
        report.add("message to a date's buyers", began.elapsed().as_secs_f64(), "s");
        report.add("message to a date's buyers: sent", sent as f64, "mails");

        let arrived = self.sale.mailbox.received() - mails_before;
        ensure!(arrived >= sent, "only {arrived} of {sent} mails have arrived");
        require_equal("mails", sent, buyers)
    }

    /// Counts the addresses that have a ticket for the last date in any region.
    async fn count_buyers(&self) -> Result<u64> {
        const ADDRESSES: &str = "
            SELECT lower(k.email) FROM contact k JOIN reservation r USING (concert_id, entry)
            WHERE concert_id = (SELECT c.concert_id FROM concert c WHERE c.concert = $1)
                AND r.user_hash = k.user_hash AND r.state = 'sold' AND k.email <> ''";
        let mut addresses = BTreeSet::new();
        for at in 0..self.cluster.regions.len() {
            let rows = self.cluster.sql(at).await?.query(ADDRESSES, &[&self.last_date]).await?;
            addresses.extend(rows.iter().map(|row| row.get::<_, String>(0)));
        }
        Ok(addresses.len() as u64)
    }

    async fn cancel_date(&self, report: &mut TourReport) -> Result<()> {
        let before = self.revenue_of(self.last_date);
        let run = self.run_on("cancel", self.last_date, &["--yes", "--json"]).await?;
        report.add_command("cancellation of a date", &run, before.kept_tickets().unsigned_abs());

        let refunded = run.json::<Value>()?["totals"][0]["refunded_amount"].as_i64();
        require_equal("refunded money", refunded, Some(before.kept()))
    }

    /// The command audits the books, and compares them with the provider's.
    async fn settle_date(&self, report: &mut TourReport) -> Result<()> {
        let run = self.run_on("settle", self.last_date, &["--json", SETTLEMENT_WAIT]).await?;
        let accounts = run.json::<SettledDates>()?.settled;
        let account = accounts.get(self.last_date).context("the date has no account")?;
        report.add_command("settlement of that date", &run, account.tickets_sold.unsigned_abs());

        let money = account.money.values().next().context("the account has no money")?;
        require_equal("refunded tickets", account.tickets_refunded, account.tickets_sold)?;
        require_equal("refunded money", money.refunded, money.received)?;
        require_equal("money at the provider", money.at_provider, Some(0))
    }

    async fn settle_other_dates(&self, report: &mut TourReport) -> Result<()> {
        let mut args = vec!["concert", "settle", "--yes", "--json", SETTLEMENT_WAIT];
        let mut revenue = RevenueSums::default();
        for date in self.sale.dates.iter().filter(|date| date.concert != self.last_date) {
            self.run_on("close", &date.concert, &[]).await?;
            revenue += self.revenue_of(&date.concert);
            args.push(date.concert.as_str());
        }
        let run = run_ops(self.home, &args).await?;
        report.add_command("settlement of the other dates", &run, revenue.tickets.unsigned_abs());

        let accounts = run.json::<SettledDates>()?.settled;
        let money = accounts.values().flat_map(|account| account.money.values());
        let kept: Option<i64> = money.map(|money| money.at_provider).sum();
        require_equal("money at the provider", kept, Some(revenue.kept()))
    }
}

fn require_equal<T: PartialEq + Debug>(what: &str, found: T, expected: T) -> Result<()> {
    ensure!(found == expected, "{what}: found {found:?}, expected {expected:?}");
    Ok(())
}

/// Paces the readings of a state, and fails when it no longer changes.
struct ProgressWatch<T> {
    last: Option<T>,
    changed_at: Instant,
}

impl<T: PartialEq + Debug> ProgressWatch<T> {
    fn new() -> Self {
        Self { last: None, changed_at: Instant::now() }
    }

    async fn pause(&mut self, state: T) -> Result<()> {
        if self.last.as_ref() != Some(&state) {
            self.changed_at = Instant::now();
        }
        ensure!(self.changed_at.elapsed() < PATIENCE, "no progress for {PATIENCE:?}: {state:?}");
        self.last = Some(state);
        tokio::time::sleep(POLL_INTERVAL).await;
        Ok(())
    }
}
