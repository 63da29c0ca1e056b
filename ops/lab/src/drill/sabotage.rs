//! Sabotage shows that a drill can fail.
//!
//! A sabotage switches off the safeguard that its drill is about, so that only the drill's fault
//! causes damage. Where nothing can be switched off, it changes the data of one region from
//! outside. That tests only the audit, and the report says so.
//!
//! That is so for slow and flapping links, whose repeated messages are harmless because they carry
//! totals; for wrong clocks, with which a region sells nothing; for operators' procedures; for the
//! limits on requests, which only ask buyers to try again; for a `swizzle` that draws `node-kill`;
//! and in containers, which listen beyond loopback.

use super::books::superuser_of;
use super::drill_run::{DrillRun, SCARCE, STEADY};
use super::steps::{DrillStep, EAST};
use crate::full_cluster::RunMode;
use anyhow::{Context as _, Result, ensure};
use cluster::RegionAccess;
use nix::sys::signal::Signal;
use operator::failover::postgres_server::PostgresServer;
use operator::failover::redis_server::RedisServer;
use operator::failover::{PairRole, PairedServer, ServerPair};
use std::time::Duration;

/// Index of the region whose data is damaged: west, whose books every drill can read.
const DAMAGED: usize = 1;

/// A safeguard that is switched off, or damage to one region.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Sabotage {
    /// Redis answers without writing to disk.
    NoRedisLog,
    /// Redis answers without waiting for its replica.
    UnconfirmedJoins,
    /// Like `UnconfirmedJoins`, and the replica falls behind.
    LaggingReplica,
    /// PostgreSQL commits without waiting for its standby.
    UnconfirmedCommits,
    /// PostgreSQL confirms commits before it has written them.
    AsynchronousCommits,
    /// A rotation does not keep the former keys.
    RetiredKeys,
    /// Redis loses confirmed entries.
    LostQueue,
    /// The cursors pass entries that were not decided.
    SkippedEntries,
    /// The tickets of a confirmed sale disappear.
    LostSale,
    /// The region has more tickets than it was granted.
    DoubleGrant,
    /// Regions stop selling a few seconds after their last contact with the arbiters.
    NoAutonomy,
    /// Only one of the two name servers runs.
    SingleNameServer,
    /// Servers run without safeguards from their first start, see [`common::fail_points`].
    SwitchOff {
        /// Part of the names of these servers.
        servers: &'static str,
        /// Names of the safeguards, separated by commas.
        safeguards: &'static str,
        /// The behaviour without them.
        description: &'static str,
    },
}

impl Sabotage {
    pub(super) const NO_TAKEOVER: Self = Self::SwitchOff {
        servers: "east-node",
        safeguards: "allocator.takeover",
        description: "no node takes over the concerts of a dead one",
    };
    pub(super) const SEPARATE_CURSORS: Self = Self::SwitchOff {
        servers: "east-node",
        safeguards: "allocator.atomic_cursors",
        description: "cursors move outside the transaction of their batch",
    };
    pub(super) const NO_ROLLBACK_GUARD: Self = Self::SwitchOff {
        servers: "east-node",
        safeguards: "fencing.rollback_guard,storage.settings_check",
        description: "nodes work on an older copy of their database",
    };
    pub(super) const NO_ELECTIONS: Self = Self::SwitchOff {
        servers: "arbiter",
        safeguards: "raft.elections",
        description: "arbiters do not replace a silent leader",
    };
    pub(super) const NO_RECOVERY: Self = Self::SwitchOff {
        servers: "arbiter",
        safeguards: "quota.recovery",
        description: "restored arbiters trust the counters of their backup",
    };
    pub(super) const NO_SKIPPING: Self = Self::SwitchOff {
        servers: "node",
        safeguards: "peers.skip_silent",
        description: "regions wait for ever for the answer of a silent one",
    };
    pub(super) const NO_HAND_OVER: Self = Self::SwitchOff {
        servers: "node",
        safeguards: "peers.hand_over",
        description: "a draining region does not hand its joins over",
    };
    pub(super) const NO_LOST_REFUNDS: Self = Self::SwitchOff {
        servers: "node",
        safeguards: "payments.written_off_refunds",
        description: "nobody refunds the payments that a written-off region has lost",
    };
    pub(super) const NO_STATUS_CHECK: Self = Self::SwitchOff {
        servers: "node",
        safeguards: "payments.status_check",
        description: "regions rely on webhooks, and never ask the provider about a payment",
    };
}

/// The times in a drill at which sabotage can act.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum SabotageTime {
    BeforeBuyers,
    /// Buyers wait for the scarce concert.
    BeforeFault,
    AfterFault,
}

impl Sabotage {
    /// The missing safeguard, or the damage and the defect that would cause it.
    pub fn description(self) -> &'static str {
        match self {
            Self::NoRedisLog => "Redis confirms joins without writing them (appendonly no)",
            Self::UnconfirmedJoins => "joins are confirmed without the replica of Redis",
            Self::LaggingReplica => "joins are confirmed without the replica, which falls behind",
            Self::UnconfirmedCommits => "commits do not wait for the standby of PostgreSQL",
            Self::AsynchronousCommits => {
                "commits are confirmed before they are written (synchronous_commit=off)"
            }
            Self::RetiredKeys => "the former keys are retired as soon as the new ones sign",
            Self::LostQueue => "the queue is erased, as if joins were answered before the write",
            Self::SkippedEntries => {
                "requests are skipped, as if the cursor moved outside the transaction"
            }
            Self::LostSale => "the tickets of a confirmed sale are erased",
            Self::DoubleGrant => "a grant counts twice, as if it were applied as a difference",
            Self::NoAutonomy => "regions sell for only 5 s without arbiters (arbiter.autonomy_ms)",
            Self::SingleNameServer => "there is no second name server",
            Self::SwitchOff { description, .. } => description,
        }
    }

    /// The sabotage and what it tests, for the report.
    pub(super) fn summary(self) -> String {
        let meaning = match self.is_damage() {
            true => "This run has no safeguard to switch off, so it tests only the audit",
            false => "This switches off the safeguard that the drill is about",
        };
        format!("Sabotage: {}. {meaning}.", self.description())
    }

    /// Part of the names of the servers that need fail points, and the safeguards to switch off.
    fn fail_points(self) -> Option<(&'static str, &'static str)> {
        match self {
            Self::SwitchOff { servers, safeguards, .. } => Some((servers, safeguards)),
            // Otherwise the nodes would notice the setting and stop selling.
            Self::NoRedisLog
            | Self::UnconfirmedJoins
            | Self::LaggingReplica
            | Self::UnconfirmedCommits
            | Self::AsynchronousCommits => Some(("east-node", "storage.settings_check")),
            _ => None,
        }
    }

    fn is_damage(self) -> bool {
        matches!(self, Self::LostQueue | Self::SkippedEntries | Self::LostSale | Self::DoubleGrant)
    }

    fn time(self) -> SabotageTime {
        match self {
            _ if self.is_damage() => SabotageTime::BeforeFault,
            Self::AsynchronousCommits => SabotageTime::BeforeFault,
            Self::RetiredKeys => SabotageTime::AfterFault,
            _ => SabotageTime::BeforeBuyers,
        }
    }
}

impl DrillRun<'_> {
    /// The sabotage of this run. Servers in containers listen beyond loopback, where they refuse
    /// fail points.
    pub(super) fn sabotage(&self) -> Option<Sabotage> {
        let sabotage = self.options.has_sabotage.then_some(self.drill.sabotage)?;
        let is_refused =
            self.options.mode == RunMode::Containers && sabotage.fail_points().is_some();
        Some(if is_refused { Sabotage::LostSale } else { sabotage })
    }

    /// Sets the fail points of the sabotage. Must precede the first start of the servers.
    pub(super) fn switch_off_safeguards(&self) -> Result<()> {
        if self.sabotage() == Some(Sabotage::NoAutonomy) {
            for node in self.cluster.names_with("node") {
                self.cluster.write_for(
                    &node,
                    "sabotage",
                    "BOXOFFICE_NODE_ARBITER__AUTONOMY_MS=5000",
                )?;
            }
        }
        let Some((servers, safeguards)) = self.sabotage().and_then(Sabotage::fail_points) else {
            return Ok(());
        };
        for server in self.cluster.names_with(servers) {
            let program = ["node", "arbiter", "edge"].into_iter().find(|it| server.contains(it));
            let program = program.with_context(|| format!("{server} has no fail points"))?;
            let variable = format!("BOXOFFICE_{}_SWITCH_OFF={safeguards}", program.to_uppercase());
            self.cluster.write_for(&server, "sabotage", variable)?;
        }
        Ok(())
    }

    /// Carries out the drill's sabotage, if the run has one and this is its time.
    pub(super) async fn sabotage_at(&mut self, time: SabotageTime) -> Result<()> {
        let Some(sabotage) = self.sabotage().filter(|it| it.time() == time) else { return Ok(()) };
        let at = if sabotage.is_damage() { DAMAGED } else { EAST };
        let region = self.cluster.description.regions[at].clone();
        self.apply_sabotage(sabotage, &region).await.context("sabotage")?;
        self.timeline.act(sabotage.summary());
        Ok(())
    }

    async fn apply_sabotage(&mut self, sabotage: Sabotage, region: &RegionAccess) -> Result<()> {
        let [scarce, steady] = [SCARCE, STEADY].map(|name| {
            format!("concert_id = (SELECT concert_id FROM concert WHERE concert = '{name}')")
        });
        match sabotage {
            Sabotage::SwitchOff { .. } | Sabotage::NoAutonomy => Ok(()),
            Sabotage::SingleNameServer => self.cluster.end(&["edge-2"], Signal::SIGTERM).await,
            Sabotage::NoRedisLog => call_redis(region, "CONFIG SET appendonly no").await,
            Sabotage::UnconfirmedJoins => release_standby::<RedisServer>(region).await.map(drop),
            Sabotage::LaggingReplica => {
                let pair = release_standby::<RedisServer>(region).await?;
                let replica = pair.find(|role| *role == PairRole::Standby);
                replica.context("there is no replica")?.call("REPLICAOF 127.0.0.1 1").await
            }
            Sabotage::UnconfirmedCommits => {
                release_standby::<PostgresServer>(region).await.map(drop)
            }
            Sabotage::AsynchronousCommits => commit_asynchronously(region).await,
            Sabotage::RetiredKeys => {
                let retire = "cargo ops keys retire session 1 --yes; \
                              cargo ops keys retire reservation 1 --yes";
                self.perform(&[DrillStep::Operator(retire), DrillStep::CopyKeys]).await
            }
            Sabotage::LostQueue => call_redis(region, "FLUSHALL").await,
            // In a concert that sells out, skipped entries would end as rejected, like others.
            Sabotage::SkippedEntries => {
                let skip = "UPDATE queue_generation SET cursor_seq = cursor_seq + 1, \
                            tail_seq = greatest(tail_seq, cursor_seq + 1)";
                damage(region, &format!("{skip} WHERE {steady}")).await
            }
            Sabotage::LostSale => {
                let delete = "DELETE FROM ticket WHERE (concert_id, entry) = \
                              (SELECT concert_id, entry FROM ticket ORDER BY issued_at LIMIT 1)";
                damage(region, delete).await
            }
            Sabotage::DoubleGrant => {
                damage(region, &format!("UPDATE quota SET granted = 2 * granted WHERE {scarce}"))
                    .await
            }
        }
    }
}

async fn call_redis(region: &RegionAccess, command: &str) -> Result<()> {
    ServerPair::<RedisServer>::read(region).await?.primary()?.call(command).await
}

async fn release_standby<S: PairedServer>(region: &RegionAccess) -> Result<ServerPair<S>> {
    let pair = ServerPair::<S>::read(region).await?;
    pair.primary()?.require_standby(false).await?;
    Ok(pair)
}

/// Nodes set `synchronous_commit` when they connect, so a trigger changes it at each write. The
/// process that writes such commits later is stopped, as by a slow disk. Returns after some sales.
async fn commit_asynchronously(region: &RegionAccess) -> Result<()> {
    const FUNCTION: &str = "
        CREATE FUNCTION sabotage() RETURNS trigger LANGUAGE plpgsql AS
            'BEGIN SET synchronous_commit = off; RETURN NULL; END'";
    // One transaction per table, which cannot deadlock with those of the sale.
    const TRIGGERS: &str = "
        DO $$ DECLARE name text; BEGIN
            FOR name IN SELECT tablename FROM pg_tables WHERE schemaname = 'public' LOOP
                EXECUTE format('CREATE TRIGGER sabotage BEFORE INSERT OR UPDATE OR DELETE ON %I
                    EXECUTE FUNCTION sabotage()', name);
                COMMIT;
            END LOOP;
        END $$";
    const STOP_WRITER: &str = "
        DO $$ BEGIN
            EXECUTE format('COPY (SELECT WHERE false) TO PROGRAM ''kill -STOP %s''',
                (SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter'));
        END $$";
    let sql = superuser_of(region).await?;
    for statement in [FUNCTION, TRIGGERS, STOP_WRITER] {
        sql.batch_execute(statement).await?;
    }
    tokio::time::sleep(Duration::from_secs(3)).await;
    Ok(())
}

async fn damage(region: &RegionAccess, statement: &str) -> Result<()> {
    let changed = superuser_of(region).await?.execute(statement, &[]).await?;
    ensure!(changed > 0, "found nothing to damage");
    Ok(())
}
