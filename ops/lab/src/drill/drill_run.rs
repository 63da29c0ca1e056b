//! The course of one drill: two concerts, their buyers, the fault and its repair.
//!
//! [`STEADY`] has tickets for everybody and a constant stream of buyers; its sales show how the
//! fault affects each region. [`SCARCE`] is paused, so that a real queue waits when the fault
//! strikes, and has too few tickets, so that it would be oversold if any ticket counted twice.
//!
//! One task owns the cluster and performs the steps. Each crowd and each watcher is another task.
//! Crowds have threads of their own, so that thousands of buyers do not delay steps and watchers.
//!
//! The phases are set-up, warm-up, the fault with its probes, the repair until each region has sold
//! to a new buyer, a calm whose last seconds give the speed after the repair, the last buyers, and
//! the checks of doors, books and metrics.

use super::catalogue::Drill;
use super::door_check::AcceptedLoss;
use super::lone_buyer::LoneBuyer;
use super::machine::{DrillPhase, PhaseClock};
use super::overload_judge::OverloadRecord;
use super::progress::{WaitLimits, WaitProgress, wait_while_progressing};
use super::record::{BuyerAnswers, DrillRecord, DrillSetup, FaultTimes};
use super::sabotage::{Sabotage, SabotageTime};
use super::steps::DrillStep;
use super::timeline::{NodeAccess, Timeline};
use super::{books, overload, shown_figures};
use crate::full_cluster::{FullCluster, RunMode};
use anyhow::{Context as _, Result, anyhow, ensure};
use cluster::{client, read_secret};
use load::crowd_control::CrowdControl;
use load::crowd_plan::ArrivalCurve;
use load::crowd_tally::BuyerOutcome;
use load::ticket_uses::TicketUses;
use load::{LoadOptions, LoadResult, LoadTarget, RegionLookup};
use local::{LinkQuality, StateWait};
use region_api::wire::Concert;
use std::path::PathBuf;
use std::sync::{Arc, LazyLock};
use std::time::Duration;
use tokio::runtime::Runtime;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

pub(super) const STEADY: &str = "steady";
pub(super) const SCARCE: &str = "scarce";
/// Holds of the steady concert. Buyers who do not pay delay the end of the drill by this time.
const STEADY_HOLD: Duration = Duration::from_secs(10);
/// Polls of a buyer during one hold. The interval that regions recommend is made for longer holds.
const POLLS_PER_HOLD: u32 = 5;
/// Share of the steady buyers who do not pay. Half of them cancel, and half let their hold expire.
pub(super) const UNPAID_SHARE: f64 = 0.1;
/// The last buyers leave so many arrival periods after the opening of the scarce concert.
const LAST_BUYERS_PERIODS_MAX: u32 = 8;
/// They leave earlier if none has got a final answer for this time, which covers late webhooks.
const LAST_BUYERS_STALL_MAX: Duration = Duration::from_mins(2);
/// Time over which the buyers of the scarce concert arrive, and later a herd.
const RUSH: Duration = Duration::from_secs(3);
/// Mean patience of buyers who leave. Some then leave before, during and after the fault, and all
/// comebacks are within [`LAST_BUYERS_STALL_MAX`].
const PATIENCE: Duration = Duration::from_mins(1);
/// Undisturbed time after the recovery. The speed is measured at its end, after the backlog.
const CALM: Duration = Duration::from_secs(11);
/// Ends a drill in which a command or a query hangs.
const DRILL_TIME_MAX: Duration = Duration::from_mins(30);
/// Time limit of each wait for a single event, also on a busy machine.
const WAIT_MAX: Duration = Duration::from_secs(90);

static CROWD_THREADS: LazyLock<Runtime> =
    LazyLock::new(|| Runtime::new().expect("the threads of the crowds start"));

/// How much work the buyers cause.
struct CrowdPace {
    /// At the full rate, the steady buyers of `--buyers` arrive within this time.
    arrival_period: Duration,
    /// Holds of the scarce concert. With longer ones, its waiting buyers poll less often.
    scarce_hold: Duration,
}

impl CrowdPace {
    fn of(mode: RunMode) -> Self {
        let seconds = Duration::from_secs;
        match mode {
            RunMode::Processes => Self { arrival_period: seconds(35), scarce_hold: STEADY_HOLD },
            // Each request passes through the containers' networks, which cost processor time.
            RunMode::Containers => Self { arrival_period: seconds(90), scarce_hold: seconds(25) },
        }
    }
}

/// Settings of a run.
#[derive(Debug, Clone)]
pub struct DrillOptions {
    /// Processes or containers.
    pub mode: RunMode,
    /// Least number of buyers. A fifth of them wait in the queue when the fault strikes.
    pub buyers: u64,
    /// Seed of the buyers' random choices.
    pub seed: u64,
    /// Links between regions and arbiters, outside the fault.
    pub links: LinkQuality,
    /// Whether to add the drill's sabotage.
    pub has_sabotage: bool,
    /// Folder with the programs from which `rolling-upgrade` upgrades.
    pub old_programs: Option<PathBuf>,
}

/// A drill in progress.
pub(super) struct DrillRun<'a> {
    pub(super) cluster: &'a mut FullCluster,
    pub(super) options: &'a DrillOptions,
    pub(super) timeline: Timeline,
    pub(super) http: reqwest::Client,
    /// The nodes of each region.
    pub(super) nodes: Vec<Vec<NodeAccess>>,
    pub(super) is_scarce_sale_open: bool,
    pub(super) has_broken_links: bool,
    /// See [`FaultTimes::broken_ms`].
    pub(super) broken_ms: Option<i64>,
    /// Time of the latest kill.
    pub(super) killed_ms: i64,
    /// See [`DrillRecord::sold_while_stopped`].
    pub(super) sold_while_stopped: Option<u64>,
    pub(super) lone_buyer: Option<LoneBuyer>,
    /// See [`DrillRecord::violations`].
    violations: Vec<String>,
    /// Returns and scans of the steady buyers.
    pub(super) ticket_uses: Arc<TicketUses>,
    pub(super) accepted_losses: Vec<AcceptedLoss>,
    pub(super) drill: &'a Drill,
    /// Whether several faults strike in this sale.
    is_chain: bool,
    /// Sets the rate of the steady buyers, and counts their sales.
    pub(super) steady: Arc<CrowdControl>,
    pub(super) overload: Option<OverloadRecord>,
    pub(super) phases: PhaseClock,
    controls: Vec<Arc<CrowdControl>>,
    crowds: JoinSet<Result<LoadResult>>,
}

impl<'a> DrillRun<'a> {
    pub(super) fn new(
        cluster: &'a mut FullCluster,
        drill: &'a Drill,
        options: &'a DrillOptions,
    ) -> Result<Self> {
        let (mut nodes, mut door_tokens) = (Vec::new(), Vec::new());
        for (region, access) in cluster.layout.regions().iter().zip(&cluster.description.regions) {
            door_tokens.push(read_secret(&access.door_token_file)?);
            let token = read_secret(&access.operator_token_file)?;
            nodes.push(Vec::from(region.nodes().map(|node| NodeAccess {
                admin_url: format!("https://{}", region.admin_port(node.address)),
                public_url: format!("http://{}", region.public_port(node.address)),
                name: node.name,
                token: token.clone(),
            })));
        }
        Ok(Self {
            http: cluster.description.http()?,
            cluster,
            options,
            drill,
            is_chain: !drill.earlier.is_empty(),
            nodes,
            timeline: Timeline::begin(),
            is_scarce_sale_open: false,
            has_broken_links: false,
            broken_ms: None,
            killed_ms: 0,
            sold_while_stopped: None,
            lone_buyer: None,
            violations: Vec::new(),
            ticket_uses: Arc::new(TicketUses::new(door_tokens)),
            accepted_losses: Vec::new(),
            steady: Arc::new(CrowdControl::with_rate(0.0)),
            overload: None,
            phases: PhaseClock::start(),
            controls: Vec::new(),
            crowds: JoinSet::new(),
        })
    }

    /// Runs the whole drill on a cluster that is not started yet.
    pub(super) async fn record(&mut self) -> Result<DrillRecord> {
        let recorded = timeout(DRILL_TIME_MAX, Box::pin(self.run_phases())).await;
        let recorded = recorded.unwrap_or_else(|_| Err(anyhow!("it took {DRILL_TIME_MAX:?}")));
        if let Err(error) = &recorded {
            self.timeline.act(format!("the drill stops: {error:#}"));
            // Completes the buyers' records. A crowd that could not start may be the cause.
            if let Ok(Err(error)) = timeout(WAIT_MAX, self.dismiss_buyers()).await {
                self.timeline.act(format!("a crowd has failed: {error:#}"));
            }
        }
        recorded.with_context(|| format!("in the phase \"{}\"", self.phases.phase))
    }

    async fn run_phases(&mut self) -> Result<DrillRecord> {
        self.prepare().await?;

        self.phases.begin(DrillPhase::WarmUp);
        self.timeline = Timeline::begin();
        self.sabotage_at(SabotageTime::BeforeBuyers).await?;
        let watchers =
            self.timeline.watch(&self.http, &self.cluster.description, &self.nodes[0])?;
        self.send_crowds();
        let waiting_at_fault = self.warm_up().await?;
        self.survive_earlier_faults().await?;
        self.sabotage_at(SabotageTime::BeforeFault).await?;
        let fault = self.break_and_repair().await?;
        self.finish_arrivals().await?;
        drop(watchers);
        let arrivals_end_ms = self.timeline.now_ms();
        let buyers = self.serve_last_buyers().await?;

        let overload = self.finish_overload_record().await?;

        self.phases.begin(DrillPhase::Doors);
        let door = Some(self.check_tickets().await?);
        self.phases.begin(DrillPhase::Audit);
        let (cluster, claims) = (&self.cluster.description, self.drill.claims.clone());
        let written_off = &self.drill.claims.written_off_regions();
        let (books, tiers) = books::audit(cluster, written_off).await?;
        self.timeline.act("the books are audited".to_owned());
        self.phases.begin(DrillPhase::Metrics);
        let wrong_figures = match books.problems.is_empty() {
            true => {
                shown_figures::find_differences(cluster, &self.nodes, written_off, &[], tiers)
                    .await?
            }
            // Broken books are nothing to compare with, and fail the drill anyway.
            false => Vec::new(),
        };
        Ok(DrillRecord {
            setup: DrillSetup {
                mode: self.options.mode,
                seed: self.options.seed,
                links: self.options.links.to_string(),
                waiting: self.waiting_buyers(),
            },
            books,
            door,
            sabotage: self.sabotage().map(Sabotage::summary),
            wrong_figures,
            regions: books::read_sales(cluster, self.timeline.start_ms).await?,
            timeline: self.timeline.events(),
            overload,
            machine: self.phases.record(),
            claims,
            fault,
            waiting_at_fault,
            sold_while_stopped: self.sold_while_stopped,
            lone_buyer_ms: self.lone_buyer.as_ref().and_then(|buyer| buyer.joined_after_ms),
            violations: self.violations.clone(),
            arrivals_end_ms,
            buyers,
        })
    }

    /// Ends the arrivals once the speed after the recovery is measured and enough buyers have come.
    async fn finish_arrivals(&mut self) -> Result<()> {
        // The judge reports a region that does not recover. An overload has waited already.
        if !self.drill.is_overload()
            && let Err(error) = self.wait_for_recovery().await
        {
            self.timeline.act(format!("{error:#}"));
        }

        self.phases.begin(DrillPhase::Calm);
        if !self.drill.is_short {
            sleep(CALM).await;
            wait_while_progressing("all buyers have arrived", async || {
                Ok(match self.steady_buyers().saturating_sub(self.steady.arrived()) {
                    0 => WaitProgress::Done(()),
                    missing => WaitProgress::At(missing),
                })
            })
            .await?;
        }
        self.steady.end_arrivals();
        self.timeline.act("no more buyers arrive".to_owned());
        Ok(())
    }

    /// Opens the scarce concert, and waits while buyers get their final answers.
    async fn serve_last_buyers(&mut self) -> Result<BuyerAnswers> {
        self.phases.begin(DrillPhase::LastBuyers);
        self.perform(&[DrillStep::OpenScarceSale]).await?;

        let total = self.arrival_period() * LAST_BUYERS_PERIODS_MAX;
        let limits = WaitLimits { stall: LAST_BUYERS_STALL_MAX, total };
        let served = limits.wait("no buyer is left", async || {
            Ok(match self.controls.iter().map(|crowd| crowd.present()).sum::<u64>() {
                0 => WaitProgress::Done(()),
                present => WaitProgress::At(present),
            })
        });
        // The judge counts the buyers who leave without an answer.
        let gave_up = served.await.err().map(|error| format!("{error:#}"));

        let mut buyers = self.dismiss_buyers().await?;
        buyers.messages.extend(gave_up);
        self.timeline.act("all buyers have left; the audit of the books begins".to_owned());
        Ok(buyers)
    }

    async fn dismiss_buyers(&mut self) -> Result<BuyerAnswers> {
        self.controls.iter().for_each(|crowd| crowd.dismiss());
        let mut buyers = BuyerAnswers::default();
        while let Some(crowd) = self.crowds.join_next().await {
            buyers.add(&crowd??.crowd);
        }
        Ok(buyers)
    }

    /// Records the result of a step's own check. Any count above zero fails the drill.
    pub(super) fn count_violations(&mut self, what: &str, count: u64) {
        let line = format!("{what}: {count}");
        self.violations.extend((count > 0).then(|| line.clone()));
        self.timeline.act(line);
    }

    pub(super) fn waiting_buyers(&self) -> u64 {
        self.options.buyers / 5
    }

    fn steady_buyers(&self) -> u64 {
        self.options.buyers - self.waiting_buyers()
    }

    /// Steady buyers per second on a machine that keeps up with them.
    pub(super) fn full_rate(&self) -> f64 {
        self.steady_buyers() as f64 / self.arrival_period().as_secs_f64()
    }

    fn arrival_period(&self) -> Duration {
        // A chain does not fit its rate to the machine, and gives a backlog minutes to grow.
        CrowdPace::of(self.options.mode).arrival_period * if self.is_chain { 2 } else { 1 }
    }

    fn hold_time(&self, concert: &str) -> Duration {
        if self.drill.is_overload() {
            return overload::HOLD;
        }
        if concert == SCARCE { CrowdPace::of(self.options.mode).scarce_hold } else { STEADY_HOLD }
    }

    async fn prepare(&mut self) -> Result<()> {
        self.cluster.set_link_quality(self.options.links);
        if self.drill.is_upgrade() {
            self.install_old_programs()?;
        }
        self.switch_off_safeguards()?;
        self.cluster.start_missing().await?;
        let steady_total = match self.drill.is_overload() {
            true => overload::TICKETS_PER_TIER,
            // An average buyer wants more than two tickets.
            false => self.options.buyers * 20,
        };
        for (concert, total) in [(STEADY, steady_total), (SCARCE, self.waiting_buyers() / 2)] {
            let tiers = format!("--tier A={total}@10.00EUR --tier B={total}@10.00EUR");
            let hold_s = self.hold_time(concert).as_secs();
            let create =
                format!("cargo ops concert create {concert} {tiers} --hold {hold_s}s --refundable");
            self.cluster.run_as_operator(&create).await?;
        }
        self.cluster.run_as_operator(&format!("cargo ops concert pause {SCARCE}")).await?;
        wait_for("every node knows of the pause", async || {
            for url in self.nodes.iter().flatten().map(|node| &node.public_url) {
                let request = self.http.get(format!("{url}/v1/concerts/{SCARCE}"));
                ensure!(client::fetch_json::<Concert>(request).await?.paused, "{url} does not");
            }
            Ok(Some(()))
        })
        .await?;
        self.perform(&self.drill.preparation).await
    }

    /// Starts the buyers of both concerts. The warm-up sets the rate of the steady ones.
    fn send_crowds(&mut self) {
        self.send_rush(self.waiting_buyers());
        let (lapse, cancel) = (UNPAID_SHARE / 2.0, UNPAID_SHARE / 2.0);
        let options = LoadOptions { lapse, cancel, ..self.crowd(STEADY, self.steady_buyers()) };
        self.spawn_crowd(options, Some(self.ticket_uses.clone()), self.steady.clone());
    }

    /// Sends further buyers to the scarce concert, most of whom fall silent before it opens.
    pub(super) async fn send_leavers(&mut self) -> Result<()> {
        let crowd = self.crowd(SCARCE, self.waiting_buyers() / 5);
        self.send_crowd(LoadOptions { patience: Some(PATIENCE), ..crowd });
        Ok(())
    }

    /// Sends buyers at 20 times the steady rate.
    pub(super) fn send_herd(&mut self) {
        let buyers = (20.0 * self.steady.rate() * RUSH.as_secs_f64()) as u64;
        self.send_rush(buyers);
        self.timeline.act(format!("{buyers} more buyers arrive within {RUSH:?}"));
    }

    /// Sends new buyers to east, and records how many of them get tickets.
    pub(super) async fn prove_east_stopped(&mut self) -> Result<()> {
        let options = LoadOptions {
            spread: Some("east=1".to_owned()),
            curve: ArrivalCurve::Burst,
            until: Duration::from_secs(6),
            // With the usual pauses, a purchase on a busy machine takes longer than that.
            poll_every: Some(Duration::from_millis(700)),
            ..self.crowd(STEADY, 5)
        };
        let tried = load::run(&LoadTarget::of(&self.cluster.description), &options, false).await?;
        let sold = tried.crowd.tally.count(BuyerOutcome::Sold);
        self.sold_while_stopped = Some(sold);
        self.timeline.act(format!("{sold} of {} new buyers got tickets in east", options.users));
        Ok(())
    }

    fn send_rush(&mut self, buyers: u64) {
        self.send_crowd(self.crowd(SCARCE, buyers));
    }

    /// Starts buyers whose answers count in the drill's result.
    pub(super) fn send_crowd(&mut self, options: LoadOptions) {
        self.spawn_crowd(options, None, Arc::default());
    }

    fn spawn_crowd(
        &mut self,
        options: LoadOptions,
        uses: Option<Arc<TicketUses>>,
        control: Arc<CrowdControl>,
    ) {
        self.controls.push(control.clone());
        let target = LoadTarget::of(&self.cluster.description);
        let crowd = async move { load::run_controlled(&target, &options, uses, control).await };
        self.crowds.spawn_on(crowd, CROWD_THREADS.handle());
    }

    pub(super) fn crowd(&self, concert: &str, users: u64) -> LoadOptions {
        LoadOptions {
            concert: concert.to_owned(),
            users,
            seed: self.options.seed.wrapping_add(self.crowds.len() as u64),
            spread: None,
            via: self.drill.uses_dns.then_some(RegionLookup::Dns),
            over: RUSH,
            curve: ArrivalCurve::Flat,
            lapse: 0.0,
            cancel: 0.0,
            double: 0.1,
            poll_every: (!self.drill.is_overload())
                .then(|| self.hold_time(concert) / POLLS_PER_HOLD),
            patience: None,
            say_goodbye: false,
            pay_after: Duration::ZERO,
            codes: None,
            waiting_list: None,
            touts: 0,
            mail_viewer: None,
            expects_drain: false,
            until: DRILL_TIME_MAX,
        }
    }

    pub(super) async fn break_and_repair(&mut self) -> Result<FaultTimes> {
        self.phases.begin(DrillPhase::Fault);
        let begun_ms = self.timeline.now_ms();
        self.perform(&self.drill.fault).await?;
        self.sabotage_at(SabotageTime::AfterFault).await?;
        let (broken_ms, struck_ms) = (self.broken_ms, self.timeline.now_ms());
        sleep(self.drill.outage).await;
        self.perform(&self.drill.probes).await?;

        self.phases.begin(DrillPhase::Repair);
        let repair_ms = self.timeline.now_ms();
        self.timeline.act("the repair begins".to_owned());
        self.perform(&self.drill.repair).await?;
        Ok(FaultTimes {
            begun_ms,
            broken_ms,
            struck_ms,
            repair_ms,
            ready_ms: self.timeline.now_ms(),
        })
    }

    /// Waits until each region has sold tickets to a buyer who arrives from now on.
    pub(super) async fn wait_for_recovery(&self) -> Result<()> {
        let now_ms = self.timeline.start_ms + self.timeline.now_ms();
        let sold = "SELECT FROM reservation WHERE state = 'sold' AND arrival_ms >= $1 LIMIT 1";
        for region in &self.cluster.description.regions {
            if !self.drill.claims.written_off_regions().contains(&region.region.as_str()) {
                let what = format!("{} sells", region.region);
                let connect = async || books::superuser_of(region).await.map(Some);
                let sql = wait_for(&what, connect).await?;
                wait_for(&what, async || Ok(sql.query_opt(sold, &[&now_ms]).await?)).await?;
            }
        }
        Ok(())
    }
}

/// Repeats `look` until it finds something. Its errors count as "not yet".
pub(super) async fn wait_for<T>(
    what: &str,
    mut look: impl AsyncFnMut() -> Result<Option<T>>,
) -> Result<T> {
    let wait = StateWait::at_most(WAIT_MAX).every_ms(200);
    loop {
        let error = match look().await {
            Ok(Some(found)) => return Ok(found),
            Ok(None) => anyhow!("it has not happened"),
            Err(error) => error,
        };
        ensure!(wait.pause().await, error.context(format!("waited {WAIT_MAX:?} until {what}")));
    }
}
