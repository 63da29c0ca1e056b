//! A crowd of simulated buyers who join, poll, pay, cancel or let holds expire.
//!
//! The load is open-loop. Arrivals follow a plan or a rate, so a slow server does not reduce the
//! load. Each buyer is one task.

use crate::buyer::{self, CrowdState};
use crate::buyer_client::{BuyerClient, RequestPlaces};
use crate::concert_answer::{ConcertAnswer, fetch_concert};
use crate::connection_pool::ConnectionPool;
use crate::crowd_codes::CrowdCodes;
use crate::crowd_control::CrowdControl;
use crate::crowd_draw::CrowdDraw;
use crate::crowd_orders::{CrowdOrders, ToutTally};
use crate::crowd_patience::CrowdPatience;
use crate::crowd_people::CrowdPeople;
use crate::crowd_plan::{ArrivalCurve, CrowdSpec, PlannedBuyer};
use crate::crowd_tally::{BuyerOutcome, CrowdReport, CrowdTally};
use crate::dns_routing::{DnsRouting, DnsTargets};
use crate::limits::{BUYER_REQUEST_TIMEOUT, POOL_IDLE_TIMEOUT};
use crate::ticket_uses::TicketUses;
use crate::waiting_list::{CrowdList, ListTally};
use anyhow::{Context, Result, bail};
use cluster::ClusterFile;
use cluster::crowd_journal::CrowdJournal;
use indicatif::{ProgressBar, ProgressStyle};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};
use tokio::task::JoinSet;

/// Open files assumed if the system's limit cannot be read or is lower.
const OPEN_FILES_MIN: usize = 256;
/// More open files than this are of no use.
const OPEN_FILES_MAX: u64 = 20_000;

/// Where buyers send their requests.
#[derive(Debug, Clone)]
pub struct LoadTarget {
    /// Name and public base URL of every region.
    pub regions: Vec<(String, String)>,
    /// Base URL of the sandbox provider; `None` if payments go elsewhere.
    pub sandbox: Option<String>,
    /// Folder for the records of buyers' joins.
    pub records: PathBuf,
    /// Name servers for `--via dns`.
    pub dns: Option<DnsTargets>,
}

impl LoadTarget {
    /// Returns the regions, the payment provider and the name servers of a running cluster.
    pub fn of(cluster: &ClusterFile) -> Self {
        let regions = cluster.regions.iter();
        Self {
            regions: regions
                .map(|region| (region.region.to_string(), region.public.clone()))
                .collect(),
            sandbox: cluster.sandbox.as_ref().map(|sandbox| sandbox.url.clone()),
            records: cluster.records_folder.clone(),
            dns: DnsTargets::of(cluster),
        }
    }
}

/// How buyers find their region.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub enum RegionLookup {
    /// Ask the edges' name servers, each buyer from a network in some country
    Dns,
}

/// Options of `ops load`. Shares are fractions of 1.
#[derive(Debug, Clone, clap::Args)]
pub struct LoadOptions {
    /// Concert to buy tickets for
    #[arg(long)]
    pub concert: String,
    /// Number of buyers
    #[arg(long, default_value_t = 1000,
        value_parser = clap::value_parser!(u64).range(1..=1_000_000))]
    pub users: u64,
    /// Seed of all random choices
    #[arg(long, default_value_t = 1)]
    pub seed: u64,
    /// Buyers per region as weights, such as east=8,west=1 [default: equal]
    #[arg(long)]
    pub spread: Option<String>,
    /// How buyers find their region, instead of --spread
    #[arg(long, value_enum, conflicts_with = "spread")]
    pub via: Option<RegionLookup>,
    /// Time over which buyers arrive
    #[arg(long, default_value = "10s", value_parser = humantime::parse_duration)]
    pub over: Duration,
    /// Distribution of arrivals over that time
    #[arg(long, value_enum, default_value_t = ArrivalCurve::Spike)]
    pub curve: ArrivalCurve,
    /// Share of buyers who let their hold expire
    #[arg(long, default_value_t = 0.1, value_parser = parse_share)]
    pub lapse: f64,
    /// Share of buyers who cancel
    #[arg(long, default_value_t = 0.05, value_parser = parse_share)]
    pub cancel: f64,
    /// Share of buyers who send every join twice at once with the same request id
    #[arg(long, default_value_t = 0.1, value_parser = parse_share)]
    pub double: f64,
    /// Mean time after which a waiting buyer falls silent. A tenth of them come back once
    /// [default: buyers stay]
    #[arg(long, value_name = "DURATION", value_parser = humantime::parse_duration)]
    pub patience: Option<Duration>,
    /// Buyers whose patience ends cancel their place, instead of falling silent
    #[arg(long, requires = "patience")]
    pub say_goodbye: bool,
    /// Mean time that a buyer needs to pay
    #[arg(long, value_name = "DURATION", default_value = "0s",
        value_parser = humantime::parse_duration)]
    pub pay_after: Duration,
    /// Polling interval, instead of the one that the server asks for (more than 20 polls in 10 s
    /// void a reservation)
    #[arg(long, value_parser = humantime::parse_duration)]
    pub poll_every: Option<Duration>,
    /// Time after which all buyers stop
    #[arg(long, default_value = "15m", value_parser = humantime::parse_duration)]
    pub until: Duration,
    /// Join with the codes in this file, as `codes export` prints it. Buyers use them up
    #[arg(long, value_name = "FILE")]
    pub codes: Option<PathBuf>,
    /// Buyers without tickets enter the waiting list, and wait this long for an offer. Needs a
    /// local cluster
    #[arg(long, value_name = "DURATION", value_parser = humantime::parse_duration)]
    pub waiting_list: Option<Duration>,
    /// Add this many sessions of touts, who come first. Each 60 share a card and a mailbox, and
    /// every sixth never pays. Some other buyers then share a card or an address within the limit
    #[arg(long, value_name = "N", default_value_t = 0,
        value_parser = clap::value_parser!(u64).range(..=1_000_000))]
    pub touts: u64,
    /// Base URL of the viewer in which buyers read their mails
    #[arg(skip)]
    pub mail_viewer: Option<String>,
    /// Whether a region drains during the run, perhaps too briefly for the buyers to notice
    #[arg(skip)]
    pub expects_drain: bool,
}

/// Parses a share of the buyers, from 0 to 1.
pub fn parse_share(text: &str) -> Result<f64, String> {
    match text.parse::<f64>() {
        Ok(share) if (0.0..=1.0).contains(&share) => Ok(share),
        _ => Err("a share must be a number from 0 to 1".into()),
    }
}

/// Result of a simulated crowd.
pub struct LoadResult {
    /// Counts and latencies of all buyers.
    pub crowd: Arc<CrowdState>,
    /// File with the buyers' joins, payments and final states.
    pub record: PathBuf,
    /// Time from the first arrival to the last buyer's end.
    pub elapsed: Duration,
    /// `None` for a crowd without touts.
    pub touts: Option<ToutTally>,
}

impl LoadResult {
    /// Creates the report. `books_ok` is the result of the audit.
    pub fn report(&self, users: u64, books_ok: bool) -> CrowdReport {
        let mut report =
            self.crowd.tally.report(users, self.elapsed, if books_ok { "ok" } else { "broken" });
        report.via_dns = self.crowd.dns_routing.as_ref().map(DnsRouting::report);
        report
    }

    /// `None` unless the buyers used the waiting list.
    pub fn list_tally(&self) -> Option<ListTally> {
        self.crowd.list.as_ref().map(|list| *list.tally.lock())
    }
}

/// Runs all buyers to their end. Shows a progress bar on standard error if `progress` is set.
pub async fn run(target: &LoadTarget, options: &LoadOptions, progress: bool) -> Result<LoadResult> {
    run_until(target, options, progress, std::future::pending()).await
}

/// Like [`run`], but no more buyers arrive once `arrivals_end` is ready.
pub async fn run_until(
    target: &LoadTarget,
    options: &LoadOptions,
    progress: bool,
    arrivals_end: impl Future<Output = ()>,
) -> Result<LoadResult> {
    run_crowd(target, options, progress, None, Arc::default(), arrivals_end).await
}

/// Like [`run`], steered by `control`. With `uses`, buyers also return and show tickets.
pub async fn run_controlled(
    target: &LoadTarget,
    options: &LoadOptions,
    uses: Option<Arc<TicketUses>>,
    control: Arc<CrowdControl>,
) -> Result<LoadResult> {
    run_crowd(target, options, false, uses, control, std::future::pending()).await
}

async fn run_crowd(
    target: &LoadTarget,
    options: &LoadOptions,
    progress: bool,
    uses: Option<Arc<TicketUses>>,
    control: Arc<CrowdControl>,
    arrivals_end: impl Future<Output = ()>,
) -> Result<LoadResult> {
    if options.lapse + options.cancel > 1.0 {
        bail!("--lapse and --cancel must not exceed 1 together");
    }
    let dns_routing = choose_routing(target, options)?;
    let files = raise_open_files_limit();
    let idle_max = files / 4 / (target.regions.len() + 1);
    let http = build_http_client(idle_max)?;
    let pools = build_pools(target, idle_max);
    let places = RequestPlaces::new(files / 4);
    let spread = parse_spread(target, options.spread.as_deref())?;
    let codes = CrowdCodes::read(options.codes.as_deref())?;
    let concert = fetch_concert(&http, &target.regions, &spread, &options.concert, &codes).await?;
    let draw = concert.plan_draw(options.until)?;
    let (viewer, has_list) =
        (options.mail_viewer.as_deref(), concert.waiting_list_hold_ms.is_some());
    let list = options.waiting_list.map(|it| CrowdList::new(it, viewer, has_list)).transpose()?;
    let spec = describe_crowd(options, spread, &concert, draw);
    let people = describe_people(options, &concert);
    let record = new_record_path(&target.records, &options.concert)?;
    let client = |url: &String| {
        BuyerClient::new(http.clone(), places.clone(), url.clone(), target.sandbox.clone())
            .with_pools(Arc::clone(&pools))
    };
    let clients = target.regions.iter().map(|(_, url)| client(url)).collect();
    let started = Instant::now() + draw.map_or(Duration::ZERO, |draw| draw.starts_after);
    let crowd = Arc::new(CrowdState {
        concert: options.concert.clone(),
        tiers: concert.tiers.into_iter().map(|tier| tier.tier).collect(),
        clients,
        dns_routing,
        started,
        ends_at: started + options.until,
        poll_every: options.poll_every,
        expects_drain: options.expects_drain,
        draw,
        // Entrants of a draw may leave, and do so anyway.
        patience: describe_patience(options).filter(|_| draw.is_none()),
        pay_after: options.pay_after,
        codes,
        list,
        needs: concert.needs,
        people,
        orders: CrowdOrders::default(),
        journal: CrowdJournal::create(&record)?,
        tally: CrowdTally::default(),
    });
    tokio::select! {
        ended = run_buyers(&crowd, &spec, uses, control, arrivals_end) => ended?,
        () = show_progress(&crowd, options.users + options.touts), if progress => {}
    }
    crowd.journal.flush()?;

    let elapsed = started.elapsed();
    let kept = crowd.orders.count_kept(&crowd.clients, &crowd.tally).await;
    Ok(LoadResult { crowd, record, elapsed, touts: (options.touts > 0).then_some(kept) })
}

fn choose_routing(target: &LoadTarget, options: &LoadOptions) -> Result<Option<DnsRouting>> {
    Ok(match (options.via, &target.dns) {
        (None, _) => None,
        (Some(RegionLookup::Dns), Some(via)) => Some(DnsRouting::new(via.clone())?),
        (Some(RegionLookup::Dns), None) => {
            bail!("--via dns needs a cluster with an edge, and a position for every region")
        }
    })
}

/// The buyers that [`run`] sends with these options.
pub async fn fetch_plan(target: &LoadTarget, options: &LoadOptions) -> Result<Vec<PlannedBuyer>> {
    let spread = parse_spread(target, options.spread.as_deref())?;
    let (http, codes) = (build_http_client(0)?, CrowdCodes::read(options.codes.as_deref())?);
    let concert = fetch_concert(&http, &target.regions, &spread, &options.concert, &codes).await?;
    let spec = describe_crowd(options, spread, &concert, concert.plan_draw(options.until)?);
    Ok(describe_people(options, &concert).plan(&spec))
}

fn describe_patience(options: &LoadOptions) -> Option<CrowdPatience> {
    Some(CrowdPatience {
        mean: options.patience?,
        says_goodbye: options.say_goodbye,
        allows_addresses: options.mail_viewer.is_some(),
        pause_max: Duration::MAX,
    })
}

fn describe_people(options: &LoadOptions, concert: &ConcertAnswer) -> CrowdPeople {
    CrowdPeople {
        fans: options.users,
        tout_sessions: options.touts,
        max_per_person: concert.max_per_person,
        run: rand::random(),
    }
}

fn describe_crowd(
    options: &LoadOptions,
    spread: Vec<f64>,
    concert: &ConcertAnswer,
    draw: Option<CrowdDraw>,
) -> CrowdSpec {
    CrowdSpec {
        users: options.users,
        seed: options.seed,
        spread,
        tiers: concert.tiers.len(),
        quantity_max: concert.max_per_order.min(concert.max_per_person),
        over: draw.map_or(options.over, |draw| options.over.min(draw.over_max)),
        curve: options.curve,
        lapse: options.lapse,
        cancel: options.cancel,
        double: options.double,
    }
}

/// Starts each buyer at the planned time or at the rate, and waits for all of them.
async fn run_buyers(
    crowd: &Arc<CrowdState>,
    spec: &CrowdSpec,
    uses: Option<Arc<TicketUses>>,
    control: Arc<CrowdControl>,
    arrivals_end: impl Future<Output = ()>,
) -> Result<()> {
    let mut buyers = JoinSet::new();
    let mut arrive = |user: PlannedBuyer| {
        buyer::spawn(&mut buyers, Arc::clone(crowd), user, uses.clone(), Arc::clone(&control));
    };
    let arrivals = async {
        if control.has_rate() {
            let mut plan = spec.endless_plan();
            return control.pace_arrivals(|| plan.by_ref().take(1).for_each(&mut arrive)).await;
        }
        for user in crowd.people.plan(spec) {
            let arrival = crowd.started + user.arrives_after;
            if arrival > Instant::now() {
                tokio::time::sleep_until(arrival.into()).await;
            }
            arrive(user);
        }
    };
    tokio::select! {
        () = arrivals => {}
        () = arrivals_end => {}
    }
    while let Some(ended) = buyers.join_next().await {
        ended.context("a buyer's task panicked")?;
    }
    Ok(())
}

/// Raises the limit of open files as far as the system allows, and returns it. Every request in
/// flight and every idle connection needs a file; without enough files, buyers would wait for each
/// other and not for the servers.
pub(crate) fn raise_open_files_limit() -> usize {
    let files = common::open_files::raise_open_files_limit().unwrap_or(0);
    usize::try_from(files.min(OPEN_FILES_MAX)).unwrap_or(OPEN_FILES_MIN).max(OPEN_FILES_MIN)
}

fn build_pools(target: &LoadTarget, idle_max: usize) -> Arc<[ConnectionPool]> {
    let urls = target.regions.iter().map(|(_, url)| url).chain(&target.sandbox);
    urls.filter_map(|url| ConnectionPool::for_url(url, idle_max)).collect()
}

pub(crate) fn build_http_client(idle_max: usize) -> Result<reqwest::Client> {
    common::http_client::builder()
        .redirect(reqwest::redirect::Policy::default())
        .timeout(BUYER_REQUEST_TIMEOUT)
        .pool_max_idle_per_host(idle_max)
        .pool_idle_timeout(POOL_IDLE_TIMEOUT)
        .no_proxy()
        .build()
        .context("building the HTTP client")
}

fn parse_spread(target: &LoadTarget, spread: Option<&str>) -> Result<Vec<f64>> {
    let Some(spread) = spread else { return Ok(vec![1.0; target.regions.len()]) };
    let mut weights = vec![0.0; target.regions.len()];
    for part in spread.split(',') {
        let weight = part
            .split_once('=')
            .and_then(|(name, weight)| Some((name, weight.parse::<f64>().ok()?)));
        let Some((name, weight)) =
            weight.filter(|(_, weight)| weight.is_finite() && *weight >= 0.0)
        else {
            bail!("--spread must be REGION=WEIGHT,…, not {part:?}");
        };
        let Some(index) = target.regions.iter().position(|(region, _)| region == name) else {
            let names: Vec<&str> =
                target.regions.iter().map(|(region, _)| region.as_str()).collect();
            bail!(
                "--spread contains the unknown region {name:?}; the regions are {}",
                names.join(", ")
            );
        };
        weights[index] = weight;
    }
    if weights.iter().sum::<f64>() <= 0.0 {
        bail!("--spread needs a weight above 0");
    }
    Ok(weights)
}

fn new_record_path(records: &Path, concert: &str) -> Result<PathBuf> {
    std::fs::create_dir_all(records).with_context(|| format!("creating {}", records.display()))?;
    let since = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH)?.as_millis();
    Ok(records.join(format!("{concert}-{since}.jsonl")))
}

/// Never ends. The bar disappears when this future is dropped.
async fn show_progress(crowd: &CrowdState, users: u64) {
    let bar = ProgressBar::new(users);
    if let Ok(style) =
        ProgressStyle::with_template("{elapsed_precise} {bar:30} {pos}/{len} answered  {msg}")
    {
        bar.set_style(style);
    }
    loop {
        bar.set_position(crowd.tally.ended_total());
        bar.set_message(format!(
            "{} accepted, {} sold, {} rejected, {} left, {} errors",
            crowd.tally.accepted.load(Relaxed),
            crowd.tally.count(BuyerOutcome::Sold),
            crowd.tally.count(BuyerOutcome::Rejected),
            crowd.tally.count(BuyerOutcome::Left),
            crowd.tally.count(BuyerOutcome::Error),
        ));
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
}
