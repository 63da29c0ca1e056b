//! Drills of replication: failovers by Patroni and Sentinel, and a standby that is asynchronous.
//!
//! Replication stalls before a primary is killed. Otherwise, on one machine, even an asynchronous
//! standby would have every write.

use super::books::superuser_of;
use super::catalogue::Drill;
use super::drill_run::{DrillRun, wait_for};
use super::sabotage::Sabotage;
use super::steps::DrillStep::{Call, Kill, Operator, ProveEastStopped, Wait};
use super::steps::EAST;
use super::timeline::fetch_nodes;
use anyhow::{Result, ensure};
use cluster::RegionAccess;
use cluster::packages;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use operator::failover::postgres_server::PostgresServer;
use operator::failover::redis_server::RedisServer;
use operator::failover::{PairRole, PairedServer, ServerPair};

/// Length of the stall: many sales, but shorter than Patroni and Sentinel need to react to it.
const STALL_S: u64 = 3;

pub(super) fn drills() -> Vec<Drill> {
    let unchecked = |description| Sabotage::SwitchOff {
        servers: "east-node",
        safeguards: "storage.settings_check",
        description,
    };
    vec![
        Drill::new("asynchronous-standby", unchecked("nodes ignore the settings of PostgreSQL"))
            .breaks("the standby of east's PostgreSQL becomes asynchronous by mistake")
            .must_hold("east sells nothing and names the setting; west and south sell")
            .fault(&[
                Call("clear the setting", |run| Box::pin(run.make_standby_asynchronous())),
                ProveEastStopped,
            ])
            .repair(&[
                Call("count sales", |run| Box::pin(run.count_unsafe_sales())),
                Operator("cargo ops region standby east postgres require"),
            ])
            .may_stop(&["east"])
            .shows("east is not ready: unsafe setting synchronous_standby_names"),
        Drill::new("patroni-failover", unchecked("nodes accept Patroni's asynchronous default"))
            .breaks("the PostgreSQL of east is killed, and Patroni promotes a standby")
            .must_hold("east sells again without an operator, and has lost nothing")
            .preparation(&[Call("start Patroni", |run| Box::pin(run.start_patroni()))])
            .fault(&[
                Call("stall the standbys", |run| Box::pin(run.stall_postgres_standbys())),
                Wait { seconds: STALL_S },
                Kill(&["east-postgres"]),
                Call("await Patroni", |run| Box::pin(run.await_failover::<PostgresServer>())),
            ])
            .may_stop(&["east"])
            .without_containers()
            .shows("east is not ready: postgres"),
        Drill::new("sentinel-failover", Sabotage::UnconfirmedJoins)
            .breaks("the Redis of east is killed, and Sentinel promotes a replica")
            .must_hold("east sells again without an operator, and has its whole queue")
            .preparation(&[Call("start Sentinel", |run| Box::pin(run.start_sentinels()))])
            .fault(&[
                Call("stall the replicas", |run| Box::pin(run.stall_redis_replicas())),
                Wait { seconds: STALL_S },
                Kill(&["east-redis"]),
                Call("await Sentinel", |run| Box::pin(run.await_failover::<RedisServer>())),
            ])
            .may_stop(&["east"])
            .without_containers()
            .shows("east is not ready: redis"),
    ]
}

impl DrillRun<'_> {
    fn east_access(&self) -> &RegionAccess {
        &self.cluster.description.regions[EAST]
    }

    async fn make_standby_asynchronous(&mut self) -> Result<()> {
        let sql = superuser_of(self.east_access()).await?;
        sql.batch_execute("ALTER SYSTEM SET synchronous_standby_names = ''").await?;
        self.note_first_damage();
        sql.batch_execute("SELECT pg_reload_conf()").await?;
        self.timeline.act("synchronous_standby_names of east is empty".to_owned());

        // A sabotaged node reads the setting too, but only warns.
        wait_for("both nodes have read the setting", async || {
            let nodes = fetch_nodes(&self.http, &self.nodes[EAST]).await;
            let texts = nodes.iter().flat_map(|(_, it)| it.missing.iter().chain(&it.warnings));
            let reports = texts.filter(|text| text.contains("synchronous_standby_names")).count();
            Ok((reports == self.nodes[EAST].len()).then_some(()))
        })
        .await
    }

    /// Reads the ledger at the end of the outage. On a busy machine, single buyers may get no
    /// tickets in time even from a region that sells.
    async fn count_unsafe_sales(&mut self) -> Result<()> {
        const SALES: &str =
            "SELECT FROM ledger WHERE kind = 'sell' AND at > now() - make_interval(secs => $1)";
        let sql = superuser_of(self.east_access()).await?;
        let sales = sql.execute(SALES, &[&self.drill.outage.as_secs_f64()]).await?;
        self.count_violations("sales of east beside an asynchronous standby", sales);
        Ok(())
    }

    async fn start_patroni(&mut self) -> Result<()> {
        const FOLLOW: &str = "SELECT FROM pg_stat_replication WHERE state = 'streaming' \
             HAVING count(*) = 2 AND $1 = \
                 bool_or(sync_state = 'sync' AND application_name = 'east-postgres-standby')";
        packages::ensure(&packages::FOR_PATRONI)?;
        let is_synchronous = !self.options.has_sabotage;
        self.cluster.start_patroni(EAST, is_synchronous).await?;
        wait_for("both standbys follow the primary", async || {
            let sql = superuser_of(self.east_access()).await?;
            Ok(sql.query_opt(FOLLOW, &[&is_synchronous]).await?)
        })
        .await?;
        self.cluster.start_missing().await.map(drop)
    }

    async fn start_sentinels(&mut self) -> Result<()> {
        for sentinel in self.cluster.start_sentinels(EAST).await? {
            let ask = format!(
                "REDISCLI_AUTH=$(cat secrets/east-redis-password) \
                 $(command -v redis-cli || echo valkey-cli) \
                 --tls --cacert secrets/tls/ca.pem -u redis://{sentinel} info sentinel"
            );
            wait_for("each Sentinel knows the replicas and the other Sentinels", async || {
                let info = self.cluster.run_as_operator(&ask).await?;
                Ok(info.contains("slaves=2,sentinels=3").then_some(()))
            })
            .await?;
        }
        Ok(())
    }

    /// Freezes the primary's processes that send the log. They are killed with the primary.
    async fn stall_postgres_standbys(&mut self) -> Result<()> {
        let sql = superuser_of(self.east_access()).await?;
        let senders = sql.query("SELECT pid FROM pg_stat_replication", &[]).await?;
        ensure!(!senders.is_empty(), "no standby is connected");
        for sender in senders {
            kill(Pid::from_raw(sender.get("pid")), Signal::SIGSTOP)?;
        }
        self.timeline.act("the PostgreSQL of east sends nothing to its standbys".to_owned());
        Ok(())
    }

    /// Disconnects the replicas, and refuses them until the primary restarts.
    async fn stall_redis_replicas(&mut self) -> Result<()> {
        let pair = ServerPair::<RedisServer>::read(self.east_access()).await?;
        self.note_first_damage();
        for command in ["ACL SETUSER default -psync -sync", "CLIENT KILL TYPE replica"] {
            pair.primary()?.call::<()>(command).await?;
        }
        self.timeline.act("the Redis of east sends nothing to its replicas".to_owned());
        Ok(())
    }

    /// Waits for the promotion, and for a sale in east while the old primary is still away.
    async fn await_failover<S: PairedServer>(&mut self) -> Result<()> {
        const SOLD: &str = "SELECT FROM reservation WHERE state = 'sold' AND arrival_ms >= $1";
        wait_for("a standby is promoted", async || {
            let pair = ServerPair::<S>::read(self.east_access()).await?;
            Ok(pair.find(|role| matches!(role, PairRole::Primary { .. })).map(|_| ()))
        })
        .await?;
        self.timeline.act(format!("without an operator, a standby of {} was promoted", S::NAME));

        let now_ms = self.timeline.start_ms + self.timeline.now_ms();
        let sql = superuser_of(self.east_access()).await?;
        wait_for("east sells again", async || Ok(sql.query(SOLD, &[&now_ms]).await?.pop())).await?;
        self.timeline.act("east has sold tickets to a new buyer".to_owned());
        Ok(())
    }
}
