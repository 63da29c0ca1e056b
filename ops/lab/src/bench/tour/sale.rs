//! The morning of the sale: four waves of presales with two faults, and then the public sale.
//!
//! A wave opens when the last person of the one before has arrived and its fault is over. So the
//! processors set the pace, and no timetable does.

use super::dates::{TourCalendar, now};
use super::figures::{SaleEvent, SaleFigures, SaleSample};
use super::options::{TourOptions, TourSize};
use super::report::TourReport;
use super::watch::SaleWatch;
use crate::bench::BenchOptions;
use crate::bench::crowd_servers::worker_threads;
use anyhow::{Context as _, Result, ensure};
use cluster::output;
use load::tour::{TourCrowd, TourDate, TourMailbox, TourProgress, TourSpec};
use local::TestCluster;
use local::server_start::{check_url, repeat_check};
use std::ops::Range;
use std::sync::LazyLock;
use std::time::Duration;
use tokio::runtime::Runtime;
use tokio::time::sleep;

/// A fault comes when this part of its wave's seats is sold.
const FAULT_AFTER_ONE_IN: u64 = 8;
const CUT_REGION: usize = 2;
const KILLED_REGION: usize = 0;
/// Label of the event after which sales no longer count for the time to sell out.
const LATE_RETURNS: &str = "late returns";
/// A sale has failed if it stands still for this long beyond a hold and the cut.
const STALL_MAX: Duration = Duration::from_secs(90);
const CHECK_EVERY: Duration = Duration::from_millis(100);

/// Thousands of buyers are ready to run at any time. On the same threads, the payment provider and
/// the samples would wait for about a second behind them.
static BUYER_THREADS: LazyLock<Runtime> =
    LazyLock::new(|| Runtime::new().expect("the buyers' threads start"));

/// The input of the day after.
pub(super) struct SoldTour {
    pub(super) dates: Vec<TourDate>,
    /// Sold and not returned.
    pub(super) tickets: u64,
    pub(super) mailbox: TourMailbox,
}

/// When a region did not answer the others, in milliseconds since 1970.
#[derive(Debug, Default)]
pub(super) struct FaultTimes {
    pub(super) cut_ms: Range<u64>,
    pub(super) restart_ms: Range<u64>,
}

/// The course of a sale, also of one that has failed.
pub(super) struct TourSaleRecord {
    pub(super) figures: SaleFigures,
    pub(super) samples: Vec<SaleSample>,
    pub(super) events: Vec<SaleEvent>,
    pub(super) faults: FaultTimes,
}

/// Sells the tour, and adds its figures to the report.
pub(super) async fn run(
    cluster: &mut TestCluster,
    calendar: &mut TourCalendar,
    mailbox: &TourMailbox,
    options: &BenchOptions,
    report: &mut TourReport,
) -> Result<TourSaleRecord> {
    let (size, cut) = (calendar.size, options.tour.cut());
    let spec = describe_crowd(cluster, calendar, &options.tour)?;
    let crowd = with_buyer_threads(async { TourCrowd::new(spec, mailbox.clone()) }).await?;
    let watch = SaleWatch::start(cluster, &crowd, mailbox).await?;
    let (events, faults) = (Vec::new(), FaultTimes::default());
    let mut sale = RunningSale { cluster, watch: &watch, cut, events, faults };

    // A buyer who comes back stays away for up to the mean patience.
    let absence_max = options.tour.crowd.patience.unwrap_or_default();
    let stall_max = STALL_MAX + options.tour.hold + cut + absence_max;
    let mut samples = vec![SaleSample::default()];
    let ended_s = tokio::select! {
        ended_s = sale.sell(calendar) => ended_s,
        Err(error) = watch.record(&mut samples, stall_max) => Err(error),
    };
    sale.cluster.partition_proxy.heal();
    let ended_s = report.check("the sale", ended_s).unwrap_or_else(|| watch.elapsed_s());
    report.check("the buyers' record", crowd.finish().await);
    crowd.error_examples().into_iter().for_each(output::note);

    let (last, progress) = (watch.take_sample().await?, crowd.progress());
    samples.push(last);
    let returns = sale.events.iter().find(|event| event.label == LATE_RETURNS);
    let before = samples.partition_point(|it| returns.is_none_or(|event| it.at_s < event.at_s));
    let last_sale = samples[..before].windows(2).rfind(|pair| pair[1].sold > pair[0].sold);
    let usage = watch.meter.lock().read()?;
    let figures = SaleFigures {
        dates: size.dates as u64,
        seats: size.seats(),
        people: last.arrived,
        joins: last.joined,
        orders: progress.orders,
        tickets: last.sold,
        listed: last.listed,
        mails: last.mails,
        requests: progress.requests,
        processors: worker_threads(options),
        sold_out_s: last_sale.map_or(ended_s, |pair| pair[1].at_s),
        ended_s,
        usage,
    };
    if let Some(sample) = samples.iter().find(|sample| sample.sold * 100 >= size.seats() * 99) {
        report.add("99 % of the seats sold", sample.at_s, "s");
    }
    report.add_sale(&figures);
    report_buyers(&progress, report);
    Ok(TourSaleRecord { figures, samples, events: sale.events, faults: sale.faults })
}

/// Runs `work` here, and the tasks that it spawns on [`BUYER_THREADS`].
async fn with_buyer_threads<T>(work: impl Future<Output = T>) -> T {
    let mut work = std::pin::pin!(work);
    let entered = std::future::poll_fn(|context| {
        let _guard = BUYER_THREADS.enter();
        work.as_mut().poll(context)
    });
    entered.await
}

fn describe_crowd(
    cluster: &TestCluster,
    calendar: &TourCalendar,
    options: &TourOptions,
) -> Result<TourSpec> {
    let regions = cluster.regions.iter().map(|region| region.node.tls().map(|tls| tls.address));
    Ok(TourSpec {
        regions: regions.collect::<Result<_>>()?,
        ca_file: cluster.operator_files().ca_file.clone(),
        provider: cluster.sandbox_url.trim_start_matches("http://").parse()?,
        records: cluster.cluster_file().records_folder,
        dates: calendar.dates.clone(),
        hold: options.hold,
        buyers: options.crowd,
    })
}

fn report_buyers(progress: &TourProgress, report: &mut TourReport) {
    report.add("refused without a code", progress.refused as f64, "people");
    report.add("lapsed", progress.lapsed as f64, "holds");
    if progress.left + progress.came_back > 0 {
        report.add("left the queue for good", progress.left as f64, "visits");
        report.add("left the queue and came back", progress.came_back as f64, "visits");
    }
    report.add("returned", progress.returned as f64, "tickets");
    report.add("offers of waiting lists", progress.offers as f64, "offers");
    for (kind, count) in &progress.errors {
        report.add(format!("error: {kind}"), *count as f64, "requests");
    }
    report.check("every buyer gets an answer", check_answered(progress));
}

fn check_answered(progress: &TourProgress) -> Result<()> {
    ensure!(progress.failed == 0, "{} people gave up: {:?}", progress.failed, progress.errors);
    Ok(())
}

struct RunningSale<'a> {
    cluster: &'a mut TestCluster,
    watch: &'a SaleWatch<'a>,
    cut: Duration,
    events: Vec<SaleEvent>,
    faults: FaultTimes,
}

impl RunningSale<'_> {
    /// Returns the time until all work was done, in seconds.
    async fn sell(&mut self, calendar: &mut TourCalendar) -> Result<f64> {
        let (size, crowd) = (calendar.size, self.watch.crowd);
        for wave in 0..size.waves() {
            let dates = size.wave(wave);
            calendar.open_presale(self.cluster, dates.clone()).await?;
            self.add_event(&format!("wave {}", wave + 1), None);
            let arrivals = with_buyer_threads(crowd.send_presale(dates));
            tokio::try_join!(arrivals, self.cause_faults(size, wave))?;
        }

        calendar.open_public_sale(self.cluster).await?;
        self.add_event("public sale", None);
        with_buyer_threads(crowd.send_public(0..size.dates)).await?;
        let at_rest_s = self.watch.wait_until_at_rest(size.seats()).await?;
        if crowd.progress().confirmed == 0 {
            return Ok(at_rest_s);
        }

        self.sell_late_returns().await?;
        self.watch.wait_until_at_rest(size.seats()).await
    }

    /// Only the waiting lists can sell these tickets. Without a paid offer, the sale stalls.
    async fn sell_late_returns(&mut self) -> Result<()> {
        let crowd = self.watch.crowd;
        let orders = crowd.progress().orders;
        self.add_event(LATE_RETURNS, None);
        with_buyer_threads(crowd.send_late_returns()).await?;
        while crowd.progress().orders == orders {
            sleep(CHECK_EVERY).await;
        }
        Ok(())
    }

    fn add_event(&mut self, label: &str, length: Option<Duration>) {
        let at_s = self.watch.elapsed_s();
        output::note(format_args!("{at_s:6.0} s  {label}"));
        let until_s = length.map(|length| at_s + length.as_secs_f64());
        self.events.push(SaleEvent { at_s, until_s, label: label.to_owned() });
    }

    /// The cut comes in the second of four waves, and the kill in the third. One wave has both.
    async fn cause_faults(&mut self, size: TourSize, wave: usize) -> Result<()> {
        let seats = size.wave(wave).len() as u64 * u64::from(size.seats_per_date);
        if wave == size.waves() / 2 {
            self.wait_for_sales(seats / FAULT_AFTER_ONE_IN).await;
            self.kill_node().await?;
        }
        if wave == size.waves() / 4 && !self.cut.is_zero() {
            self.wait_for_sales(seats / FAULT_AFTER_ONE_IN).await;
            self.cut_region().await;
        }
        Ok(())
    }

    /// Waits until buyers have this many further tickets, or all have left.
    async fn wait_for_sales(&self, tickets: u64) {
        let wanted = self.watch.crowd.progress().tickets + tickets;
        loop {
            sleep(CHECK_EVERY).await;
            let progress = self.watch.crowd.progress();
            if progress.tickets >= wanted || progress.present == 0 {
                return;
            }
        }
    }

    /// Separates a region from the arbiters and the other regions. Its buyers still reach it.
    async fn cut_region(&mut self) {
        self.add_event("region cut off", Some(self.cut));
        let begun_ms = now().ms();
        self.cluster.cut_region(CUT_REGION);
        for other in (0..self.cluster.regions.len()).filter(|at| *at != CUT_REGION) {
            self.cluster.cut_one_way(CUT_REGION, other);
            self.cluster.cut_one_way(other, CUT_REGION);
        }

        sleep(self.cut).await;
        // A short cut must not pass between two messages.
        while self.cluster.partition_proxy.silenced_pairs().is_empty() {
            sleep(CHECK_EVERY).await;
        }
        self.cluster.partition_proxy.heal();
        self.faults.cut_ms = begun_ms..now().ms();
    }

    /// Kills a region's only node and starts it again at once, as systemd does.
    async fn kill_node(&mut self) -> Result<()> {
        let pid = |cluster: &TestCluster| {
            cluster.regions[KILLED_REGION].node.pid().context("the node is not started")
        };
        self.watch.meter.lock().read()?;
        self.add_event("node killed", None);
        let (begun_ms, killed) = (now().ms(), pid(self.cluster)?);
        self.cluster.regions[KILLED_REGION].node.kill();

        self.cluster.restart_node(KILLED_REGION)?;
        self.watch.meter.lock().replace(killed, pid(self.cluster)?)?;
        let (http, node) =
            (self.cluster.http().clone(), &mut self.cluster.regions[KILLED_REGION].node);
        let url = format!("http://{}/readyz", node.public);
        // A node that never gets ready stalls the sale, which has its own time limit.
        let ready =
            repeat_check(Duration::MAX, CHECK_EVERY, || check_url(&http, &url), || node.ended());
        ready.await.context("restarting the node")?;
        self.faults.restart_ms = begun_ms..now().ms();
        Ok(())
    }
}
