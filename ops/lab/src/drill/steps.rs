//! The steps of which faults and repairs consist.
//!
//! A step returns only after it has taken effect: killed servers are gone, and a cut has stopped
//! real traffic. It then says so in the timeline.

use super::books::{self, superuser_of};
use super::drill_run::{DrillRun, SCARCE, STEADY, wait_for};
use super::timeline::{decides_steady, fetch_nodes};
use anyhow::{Context as _, Result, ensure};
use arbiter_api::{ClusterView, MemberRole, RegionsView};
use cluster::arbiter_client::ArbiterClient;
use cluster::client::fetch_json;
use cluster::secrets::read_master_keys;
use cluster::{ArbiterAccess, read_secret};
use common::limits::FILE_RELOAD_INTERVAL;
use futures::future::LocalBoxFuture;
use local::LinkQuality;
use nix::sys::signal::Signal;
use operator::keys::parse_ring_version;
use reqwest::{Method, RequestBuilder};
use serde_json::{Value, json};
use std::fs::Permissions;
use std::num::NonZeroU64;
use std::os::unix::fs::PermissionsExt as _;
use std::time::Duration;
use time::OffsetDateTime;
use tokio::time::sleep;

/// Index of the region that faults hit.
pub(super) const EAST: usize = 0;
/// HAProxy wants two good checks of a restarted node. Only then may the other node stop.
const RESTART_PAUSE: Duration = Duration::from_secs(2);
const SLOW_LINK: LinkQuality = LinkQuality {
    delay: Duration::from_millis(200),
    jitter: Duration::from_millis(100),
    loss: 0.05,
    bytes_per_s: NonZeroU64::new(250_000),
};

/// Names of servers or regions.
type NameList = &'static [&'static str];
type StepFunction = for<'a, 'b> fn(&'a mut DrillRun<'b>) -> LocalBoxFuture<'a, Result<()>>;

/// One action on a cluster.
#[derive(Debug, Clone, Copy)]
pub(super) enum DrillStep {
    Kill(NameList),
    /// Kills the node of east that decides the queue of the steady concert.
    KillAllocator,
    KillAllocatorMidBatch,
    KillLeader,
    /// Starts servers one after the other, and waits until each is ready.
    Start(NameList),
    /// Restarts the servers with this text in their names one after the other, with the current
    /// programs.
    RestartEach(&'static str),
    /// Copies keys and certificates to the servers, and waits until all nodes use them.
    CopyKeys,
    /// Ends all cuts, and starts all servers that are not running.
    RepairAll,
    Cut {
        from: NameList,
        to: NameList,
    },
    IsolateLeader,
    SlowDown(NameList),
    HealLinks,
    /// Shell commands of an operator.
    Operator(&'static str),
    /// Shell commands in the data folders of stopped servers.
    OnData(NameList, &'static str),
    MoveToServer {
        folder: &'static str,
        server: &'static str,
    },
    /// Starts the arbiter with this number as a new member.
    AddArbiter(usize),
    WriteOffEast,
    ForbidWrites(&'static str),
    /// A step that only few drills need, with its name for error messages.
    Call(&'static str, StepFunction),
    ProviderFaults {
        are_on: bool,
    },
    /// Resumes the paused concert, unless that was done before.
    OpenScarceSale,
    Herd,
    /// Sends buyers to east, none of whom may get tickets during the fault.
    ProveEastStopped,
    Wait {
        seconds: u64,
    },
}

impl DrillRun<'_> {
    /// Carries out steps in order.
    pub(super) async fn perform(&mut self, steps: &[DrillStep]) -> Result<()> {
        for step in steps {
            self.perform_step(*step).await.with_context(|| match step {
                DrillStep::Call(name, _) => format!("step {name:?}"),
                _ => format!("step {step:?}"),
            })?;
        }
        Ok(())
    }

    async fn perform_step(&mut self, step: DrillStep) -> Result<()> {
        match step {
            DrillStep::Kill(servers) => self.kill(servers).await?,
            DrillStep::KillAllocator => self.kill(&[&self.allocator().await?]).await?,
            DrillStep::KillAllocatorMidBatch => self.kill_allocator_mid_batch().await?,
            DrillStep::KillLeader => self.kill_leader().await?,
            DrillStep::Start(servers) => {
                for (at, server) in servers.iter().enumerate() {
                    self.start(server).await?;
                    // If a start is part of the fault, it can be detected once the server answers.
                    if at == 0 {
                        self.broken_ms = Some(self.timeline.now_ms());
                    }
                }
            }
            DrillStep::RestartEach(part) => {
                for server in self.cluster.names_with(part) {
                    self.restart(&server, "").await?;
                }
            }
            DrillStep::CopyKeys => self.copy_keys().await?,
            DrillStep::RepairAll => {
                self.heal_links();
                let started = self.cluster.start_missing().await?;
                if !started.is_empty() {
                    self.timeline.act(format!("started again: {}", started.join(", ")));
                }
            }
            DrillStep::Cut { from, to } => self.cut(from, to).await?,
            DrillStep::IsolateLeader => self.isolate_leader().await?,
            DrillStep::SlowDown(servers) => self.slow_down(servers).await?,
            DrillStep::HealLinks => self.heal_links(),
            DrillStep::Operator(commands) => self.operate(commands).await?,
            DrillStep::OnData(servers, script) => {
                for server in servers {
                    self.cluster.run_on_data(server, script).await?;
                }
                self.timeline.act(format!("in the data of {}: {script}", servers.join(", ")));
            }
            DrillStep::MoveToServer { folder, server } => {
                self.cluster.move_to_server(folder, server).await?;
                self.timeline.act(format!("moved the folder `{folder}` to {server}"));
            }
            DrillStep::AddArbiter(number) => self.add_arbiter(number).await?,
            DrillStep::WriteOffEast => {
                let sales = books::count_sales(&self.cluster.description.regions[EAST]).await?;
                let command = "cargo ops region write-off east --fenced killed --accept-loss --yes";
                if let Err(refusal) = self.operate(&format!("{command} {sales}")).await {
                    // A return of the last second was not copied, so its ticket keeps its place.
                    let sales = books::correct_sales(&sales, &format!("{refusal:#}"));
                    self.operate(&format!("{command} {}", sales.ok_or(refusal)?)).await?;
                }
                self.accept_loss("east", self.killed_ms);
            }
            DrillStep::ForbidWrites(server) => self.forbid_writes(server).await?,
            DrillStep::Call(_, function) => function(self).await?,
            DrillStep::ProviderFaults { are_on } => self.set_provider_faults(are_on).await?,
            DrillStep::OpenScarceSale => {
                if !std::mem::replace(&mut self.is_scarce_sale_open, true) {
                    self.operate(&format!("cargo ops concert resume {SCARCE}")).await?;
                }
            }
            DrillStep::ProveEastStopped => self.prove_east_stopped().await?,
            DrillStep::Herd => self.send_herd(),
            DrillStep::Wait { seconds } => sleep(Duration::from_secs(seconds)).await,
        }
        Ok(())
    }

    pub(super) async fn operate(&self, commands: &str) -> Result<()> {
        self.cluster.run_as_operator(commands).await?;
        self.timeline.act(format!("operator: {commands}"));
        Ok(())
    }

    /// Called before the damage: stopping containers takes seconds, and the cluster may notice the
    /// first one meanwhile.
    pub(super) fn note_first_damage(&mut self) {
        self.broken_ms.get_or_insert(self.timeline.now_ms());
    }

    pub(super) async fn kill(&mut self, servers: &[&str]) -> Result<()> {
        self.note_first_damage();
        self.killed_ms = self.timeline.now_ms();
        self.cluster.end(servers, Signal::SIGKILL).await?;
        self.timeline.act(format!("killed, and gone: {}", servers.join(", ")));
        Ok(())
    }

    pub(super) async fn start(&mut self, server: &str) -> Result<()> {
        self.cluster.start(server).await?;
        self.cluster.wait_until_ready(server).await?;
        self.timeline.act(format!("started again: {server}"));
        Ok(())
    }

    /// Stops a server in order, and starts it with these shell variables.
    pub(super) async fn restart(&mut self, server: &str, environment: &str) -> Result<()> {
        self.cluster.end(&[server], Signal::SIGTERM).await?;
        self.cluster.write_for(server, "environment", environment)?;
        self.start(server).await?;
        if server.contains("node") {
            sleep(RESTART_PAUSE).await;
        }
        Ok(())
    }

    async fn copy_keys(&mut self) -> Result<()> {
        self.cluster.write_configuration()?;
        let version = read_master_keys(&self.cluster.description.master_keys_file)?.version;
        let copied_at = OffsetDateTime::now_utc();
        // No metric shows when the secrets of the payment provider have been read.
        sleep(FILE_RELOAD_INTERVAL * 2).await;
        wait_for("all nodes use the new key rings", async || {
            for node in self.nodes.iter().flatten() {
                let request = self.http.get(format!("{}/metrics", node.admin_url));
                let metrics = request.bearer_auth(&node.token).send().await?.text().await?;
                ensure!(parse_ring_version(&metrics) == Some(version), "{} does not", node.name);
            }
            Ok(Some(()))
        })
        .await?;
        wait_for("all regions report to the arbiters", async || {
            let arbiters = ArbiterClient::of(&self.cluster.description)?;
            let regions = arbiters.get::<RegionsView>("/v1/regions").await?.regions;
            let mut reports = regions.iter().map(|region| region.last_report);
            Ok(reports.all(|at| at.is_some_and(|at| at.to_datetime() > copied_at)).then_some(()))
        })
        .await?;
        self.timeline
            .act(format!("without a restart, all nodes use version {version} of the keys"));
        Ok(())
    }

    async fn allocator(&self) -> Result<String> {
        wait_for("a node decides the queue of east", async || {
            let nodes = fetch_nodes(&self.http, &self.nodes[EAST]).await;
            Ok(nodes.into_iter().find(|(_, status)| decides_steady(status)).map(|(name, _)| name))
        })
        .await
    }

    async fn arbiters(&self) -> Result<ClusterView> {
        ArbiterClient::of(&self.cluster.description)?.get("/v1/cluster").await
    }

    pub(super) async fn leader(&self) -> Result<String> {
        Ok(format!("arbiter-{}", self.arbiters().await?.leader.context("there is no leader")?))
    }

    /// Locks the table of reservations, so that the allocator stops inside its transaction.
    async fn kill_allocator_mid_batch(&mut self) -> Result<()> {
        const BLOCKED: &str = "SELECT FROM pg_stat_activity WHERE wait_event_type = 'Lock' \
             AND application_name = 'region-node allocator' AND backend_xid = ( \
             SELECT l.xmax FROM concert_lock l JOIN concert USING (concert_id) WHERE concert = $1)";
        let east = &self.cluster.description.regions[EAST];
        let (locking, watching) = tokio::try_join!(superuser_of(east), superuser_of(east))?;
        let node = wait_for("the allocator is in the middle of a batch", async || {
            let node = self.allocator().await?;
            locking.batch_execute("ROLLBACK; BEGIN; LOCK reservation IN SHARE MODE").await?;
            sleep(Duration::from_millis(300)).await;
            if !watching.query(BLOCKED, &[&STEADY]).await?.is_empty() {
                return Ok(Some(node));
            }
            // Another task took the concert lock first. Without this pause, the tasks behind it
            // would pile up, and the drill itself would stop the sale.
            locking.batch_execute("ROLLBACK").await?;
            sleep(Duration::from_millis(700)).await;
            Ok(None)
        })
        .await?;
        self.timeline.act(format!("{node} has begun to write a batch, and has not committed"));
        self.kill(&[&node]).await
    }

    async fn wait_for_leader(&self) -> Result<String> {
        wait_for("an arbiter leads", async || self.leader().await.map(Some)).await
    }

    async fn kill_leader(&mut self) -> Result<()> {
        let leader = self.wait_for_leader().await?;
        self.kill(&[&leader]).await?;
        self.prove_election(&leader).await;
        Ok(())
    }

    async fn isolate_leader(&mut self) -> Result<()> {
        let (leader, all) = (self.wait_for_leader().await?, self.cluster.names_with("arbiter"));
        let others: Vec<&str> = all.iter().map(String::as_str).filter(|it| *it != leader).collect();
        others.iter().for_each(|other| self.cluster.network.cut(other, &leader));
        self.cut(&[&leader], &others).await?;
        self.prove_election(&leader).await;
        Ok(())
    }

    async fn cut(&mut self, from: &[&str], to: &[&str]) -> Result<()> {
        self.note_first_damage();
        self.has_broken_links = true;
        let network = &self.cluster.network;
        for caller in from {
            to.iter().for_each(|server| network.cut(caller, server));
        }
        wait_for("the cut stops traffic", async || {
            let mut silenced = network.silenced_pairs().into_iter();
            Ok(silenced
                .find(|(caller, server)| from.contains(&&**caller) && to.contains(&&**server)))
        })
        .await?;
        self.timeline.act(format!(
            "cut: calls from {} to {} get no answer",
            from.join(", "),
            to.join(", ")
        ));
        Ok(())
    }

    async fn slow_down(&mut self, servers: &[&str]) -> Result<()> {
        self.has_broken_links = true;
        let network = &self.cluster.network;
        servers.iter().for_each(|server| network.set_quality(server, SLOW_LINK));
        wait_for("the slow links carry traffic", async || {
            Ok(servers.iter().all(|server| network.carried_bytes(server) > 0).then_some(()))
        })
        .await?;
        self.timeline
            .act(format!("calls to {} now pass slow links: {SLOW_LINK}", servers.join(", ")));
        Ok(())
    }

    fn heal_links(&mut self) {
        if std::mem::take(&mut self.has_broken_links) {
            self.cluster.network.heal();
            self.cluster.set_link_quality(self.options.links);
            self.timeline.act("all links work again".to_owned());
        }
    }

    async fn add_arbiter(&mut self, number: usize) -> Result<()> {
        self.cluster.renumber_arbiter(number)?;
        self.cluster.start(&format!("arbiter-{number}")).await?;
        let ArbiterAccess { id, peer_url, operator_url, .. } =
            &self.cluster.description.arbiters[number - 1];
        self.operate(&format!("cargo ops arbiter add {id} {peer_url} {operator_url}")).await?;
        wait_for("the new arbiter votes", async || {
            let mut members = self.arbiters().await?.members.into_iter();
            Ok(members.find(|member| member.id == *id && member.role != MemberRole::Learner))
        })
        .await?;
        self.timeline.act(format!("arbiter {id} votes"));
        Ok(())
    }

    /// Limits the size of a server's files, because a small file system would need root. Writes
    /// then fail with `EFBIG` instead of `ENOSPC`.
    async fn forbid_writes(&mut self, server: &str) -> Result<()> {
        const LIMIT: &str = r#"
            children=$(grep -ls "^PPid:\s$PID$" /proc/[0-9]*/status | cut -d/ -f3)
            for pid in $PID $children; do prlimit --pid $pid --fsize=16384 2>&1 || true; done"#;
        self.note_first_damage();
        // The script is killed if the server's container ends first.
        let limited = self.cluster.run_beside(server, LIMIT).await;
        let ended = wait_for("the server stops itself", async || {
            Ok((!self.cluster.is_running(server).await?).then_some(()))
        });
        if ended.await.is_err() {
            limited.context("setting the limit")?;
            // The audit then shows what it has confirmed without storing it.
            self.count_violations("servers that went on although they could not write", 1);
            return self.kill(&[server]).await;
        }
        self.timeline.act(format!("{server} could not write, and has stopped itself"));
        Ok(())
    }

    /// Must precede the first start: a node refuses a database that a newer one has migrated.
    pub(super) fn install_old_programs(&self) -> Result<()> {
        let Some(folder) = &self.options.old_programs else {
            cluster::output::note(
                "without --old-programs, the servers restart with the same build",
            );
            return Ok(());
        };
        for (part, program) in
            [("edge", "edge"), ("node", "region-node"), ("arbiter", "quota-arbiter")]
        {
            for server in self.cluster.names_with(part) {
                let (old, copy) =
                    (folder.join(program), self.cluster.folder_of(&server).join(program));
                // A container that may not run the copy would silently start the current program.
                std::fs::copy(&old, &copy)
                    .and_then(|_| std::fs::set_permissions(&copy, Permissions::from_mode(0o750)))
                    .with_context(|| format!("copying {}", old.display()))?;
                self.cluster.write_for(&server, "environment", "PATH=$CONFIGURATION:$PATH")?;
            }
        }
        Ok(())
    }

    async fn set_provider_faults(&self, are_on: bool) -> Result<()> {
        let storm = json!({
            "fail_before": 0.1, "fail_after": 0.1, "slow_ms": 100,
            "webhook_copies": 3, "webhook_drop": 0.1, "webhook_jitter_ms": 2_000,
        });
        self.put_provider_faults(&if are_on { storm } else { json!({}) }).await?;
        if are_on {
            self.wait_for_lost_webhook().await?;
        }
        Ok(())
    }

    pub(super) async fn put_provider_faults(&self, faults: &Value) -> Result<()> {
        let _: Value =
            fetch_json(self.control_sandbox(Method::PUT, "faults")?.json(faults)).await?;
        self.timeline.act(format!("faults of the payment provider: {faults}"));
        Ok(())
    }

    pub(super) async fn wait_for_lost_webhook(&self) -> Result<()> {
        wait_for("the provider loses a webhook", async || {
            let webhooks: Value =
                fetch_json(self.control_sandbox(Method::GET, "webhooks")?).await?;
            Ok(webhooks["dropped"].as_u64().filter(|dropped| *dropped > 0))
        })
        .await?;
        self.timeline.act("the provider has lost a webhook".to_owned());
        Ok(())
    }

    pub(super) fn control_sandbox(&self, method: Method, path: &str) -> Result<RequestBuilder> {
        let sandbox = self.cluster.description.sandbox.as_ref().context("there is no sandbox")?;
        let request = self.http.request(method, format!("{}/control/{path}", sandbox.url));
        Ok(request.bearer_auth(read_secret(&sandbox.control_token_file)?))
    }
}
