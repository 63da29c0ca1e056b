//! Runs many walks at once on one cluster. They wait for each other where the network changes, and
//! for the archiving.

use crate::breach::{Checked, WAIT_MAX};
use crate::clients::{ClusterClients, REGIONS};
use crate::plan::{Phase, WalkPlan};
use crate::setup::Feature;
use crate::steps::{days, documents, doors, draws, late_codes, outages, presence, seller};
use crate::walk::{Walk, WalkReport};
use futures::future::join_all;
use harness::local::testing::temporary_folder;
use harness::mail_server::MailServer;
use harness::{TestCluster, TestClusterSpec};
use rand::rngs::SmallRng;
use rand::{RngExt as _, SeedableRng as _};
use std::rc::Rc;
use std::time::{Duration, Instant};

/// Walks at once. Each mostly waits, but the draws of a hundred overload two cores.
pub(crate) const WAVE_SIZE: usize = 34;
/// Length of the entry of the draws. Regions need longer to learn of many.
const ENTRY_MIN_MS: u64 = 5_000;
const ENTRY_PER_DRAW_MS: u64 = 500;
/// The shortest outage for which holds get their time back.
const HOLD_OUTAGE: Duration = Duration::from_secs(5);

pub(crate) struct WalkCluster {
    servers: TestCluster,
    clients: Rc<ClusterClients>,
    has_crashes: bool,
    /// Makes the names of concerts unique when a seed runs again.
    walks_begun: usize,
}

/// Runs a part of all walks that have not failed.
async fn advance(walks: &mut [Walk], part: impl AsyncFn(&mut Walk) -> Checked) {
    let sound = walks.iter_mut().filter(|walk| walk.report.breach.is_none());
    let parts = sound.map(async |walk| {
        let checked = part(walk).await;
        walk.report.breach = checked.inspect_err(|it| eprintln!("{}: {it}", walk.name)).err();
    });
    join_all(parts).await;
}

/// Creates the concerts with a draw last, and lets nothing else happen during their entry.
async fn open_sales(walks: &mut [Walk]) {
    let draws = walks.iter().filter(|walk| walk.setup.has(Feature::Draw)).count() as u64;
    for has_draw in [false, true] {
        let opening = advance(walks, async |walk| {
            if walk.setup.has(Feature::Draw) != has_draw {
                return Ok(());
            }
            seller::create_concerts(walk, ENTRY_MIN_MS + draws * ENTRY_PER_DRAW_MS).await?;
            walk.take_steps(Phase::Entry).await
        });
        opening.await;
    }
}

impl WalkCluster {
    pub(crate) async fn start(has_crashes: bool) -> Self {
        let spec = TestClusterSpec { regions: REGIONS.to_vec(), arbiters: 1, ..Default::default() };
        let folder = temporary_folder("walk").unwrap();
        let mut servers = TestCluster::start_without_nodes(spec, folder).await.unwrap();
        let mail = MailServer::start().await.unwrap();
        let sections = format!(
            "\n[mail]\nsmtp_url = '{}'\nfrom = 'tickets@shop.example'\n\
             [seller]\nname = 'Tide Concerts'\naddress = 'Example Pier 2'\nvat_id = 'XX123'\n",
            mail.url()
        );
        for region in 0..REGIONS.len() {
            let file = servers.regions[region].node.config();
            std::fs::write(file, std::fs::read_to_string(file).unwrap() + &sections).unwrap();
            servers.restart_node(region).unwrap();
        }
        servers.wait_until_ready().await.unwrap();
        // Each walk supplies the beacon of its draw when it is ready for the winners.
        servers.withhold_beacon(true).await.unwrap();

        let clients = Rc::new(ClusterClients::new(&servers, mail).await);
        clients.ops("channel add agency").await.unwrap();
        Self { servers, clients, has_crashes, walks_begun: 0 }
    }

    /// Returns a report for each plan, in their order.
    pub(crate) async fn run(&mut self, plans: Vec<WalkPlan>) -> Vec<WalkReport> {
        let mut walks = Vec::from_iter(plans.into_iter().map(|plan| {
            self.walks_begun += 1;
            let name = format!("seed{}-{}", plan.seed % 1_000_000_000, self.walks_begun);
            Walk::new(self.clients.clone(), name, plan)
        }));

        for wave in walks.chunks_mut(WAVE_SIZE) {
            self.run_wave(wave).await;
        }
        // After all waves, because a mail that a killed node had claimed waits for the claim's end.
        advance(&mut walks, async |walk| documents::check_mails(walk).await).await;
        advance(&mut walks, async |walk| crate::revenue::check(walk).await).await;
        self.run_archiving(&mut walks).await;
        walks.into_iter().map(|walk| walk.report).collect()
    }

    async fn run_wave(&mut self, walks: &mut [Walk]) {
        let (first_seed, begun) = (walks[0].report.taken.seed, Instant::now());
        let mut dice = SmallRng::seed_from_u64(first_seed);
        open_sales(walks).await;
        self.close_draws_in_outage(walks, dice.random_range(0..REGIONS.len())).await;
        let sale = advance(walks, async |walk| {
            if walk.setup.has(Feature::Draw) {
                draws::run_draw(walk).await?;
            }
            walk.take_steps(Phase::Sale).await
        });
        tokio::join!(sale, self.crash_servers(&mut dice));
        self.hold_through_outage(walks, dice.random_range(0..REGIONS.len())).await;
        self.run_partition(walks).await;
        let evening = advance(walks, async |walk| {
            walk.take_steps(Phase::Evening).await?;
            days::visit_both_days(walk).await?;
            late_codes::deliver_codes(walk).await?;
            presence::leave_and_come_back(walk).await?;
            seller::end_sales(walk).await?;
            doors::check_owners(walk).await
        });
        evening.await;

        // The queues of failed walks would slow down later waves. Their sales may have ended.
        for walk in walks.iter().filter(|walk| walk.report.breach.is_some()) {
            join_all(walk.nights.iter().map(|it| self.clients.command(&it.name, "close"))).await;
        }
        eprintln!("{} walks took {:.0?}", walks.len(), begun.elapsed());
    }

    /// Kills a region's node, and starts it again when `work` is done.
    async fn during_outage(&mut self, region: usize, work: impl Future<Output = ()>) {
        self.servers.regions[region].node.kill();
        work.await;
        self.servers.restart_node(region).unwrap();
        self.servers.wait_until_ready().await.unwrap();
    }

    async fn close_draws_in_outage(&mut self, walks: &mut [Walk], region: usize) {
        if !walks.iter().any(|walk| walk.setup.has(Feature::Draw)) {
            return;
        }
        let closing = advance(walks, async |walk| match walk.setup.has(Feature::Draw) {
            true => draws::close_without(walk, region).await,
            false => Ok(()),
        });
        self.during_outage(region, closing).await;
    }

    async fn hold_through_outage(&mut self, walks: &mut [Walk], region: usize) {
        advance(walks, async |walk| outages::expose_holds(walk, region).await).await;
        self.during_outage(region, async { tokio::time::sleep(HOLD_OUTAGE).await }).await;
        advance(walks, async |walk| outages::check_holds(walk, HOLD_OUTAGE).await).await;
    }

    /// Kills a node, the arbiter and another node, at random moments of the draws and sales.
    async fn crash_servers(&mut self, dice: &mut SmallRng) {
        if !self.has_crashes {
            return;
        }
        for is_node in [true, false, true] {
            tokio::time::sleep(Duration::from_millis(dice.random_range(1_000..10_000))).await;
            if is_node {
                let region = dice.random_range(0..REGIONS.len());
                self.during_outage(region, async {}).await;
            } else {
                self.servers.arbiters[0].kill();
                self.servers.restart_arbiter(1).unwrap();
                self.servers.wait_until_arbiters_ready().await.unwrap();
            }
        }
    }

    async fn run_partition(&self, walks: &mut [Walk]) {
        if walks.iter().all(|walk| walk.steps_in(Phase::Partition).is_empty()) {
            return;
        }
        self.wait_for_copies().await;
        walks.iter_mut().for_each(doors::freeze_copies);
        for from in 0..REGIONS.len() {
            (0..REGIONS.len()).for_each(|to| self.servers.cut_one_way(from, to));
        }

        advance(walks, async |walk| walk.take_steps(Phase::Partition).await).await;

        self.servers.partition_proxy.heal();
        self.wait_for_copies().await;
        walks.iter_mut().for_each(doors::merge_copies);
    }

    /// Waits until each backup region has reported its admissions and copied all changes so far.
    async fn wait_for_copies(&self) {
        let begun = Instant::now();
        for region in 0..REGIONS.len() {
            tests::wait_within(WAIT_MAX, "the copies are complete", async || {
                let waited_ms = begun.elapsed().as_millis() as u64;
                let status = self.clients.operator(region).get("/v1/status").await.unwrap();
                status["backup"]["copies"][0]["age_ms"].as_u64().is_some_and(|age| age < waited_ms)
            })
            .await;
        }
    }

    async fn run_archiving(&self, walks: &mut [Walk]) {
        let chosen = walks.iter().filter(|walk| walk.wants_archive && walk.report.breach.is_none());
        let names = Vec::from_iter(chosen.flat_map(|walk| &walk.nights).map(|it| it.name.as_str()));
        if names.is_empty() {
            return;
        }
        let arguments = format!("{} --yes --wait {}s", names.join(" "), WAIT_MAX.as_secs());
        let archiving = async {
            let open = self.clients.ops("refund list --json").await?;
            let open: serde_json::Value = serde_json::from_str(&open).unwrap();
            for refund in open["refunds"].as_array().unwrap() {
                if let (Some("by_hand"), Some(id)) =
                    (refund["status"].as_str(), refund["id"].as_str())
                {
                    self.clients.ops(&format!("refund paid {id} --reason cash --yes")).await?;
                }
            }
            self.clients.ops(&format!("concert settle {arguments}")).await?;
            self.clients.ops(&format!("concert archive {arguments} --into archives")).await
        };
        let archived = archiving.await;

        let check = advance(walks, async |walk| {
            if !walk.wants_archive {
                return Ok(());
            }
            archived.clone()?;
            documents::check_after_archiving(walk).await
        });
        check.await;
    }

    /// Checks the books of all concerts. The archiving has checked those that it deleted.
    pub(crate) async fn verify(&self) -> Checked {
        self.clients.ops("verify").await.map(drop)
    }
}
