//! The task that checks PostgreSQL at the start and every few seconds, and its latest findings.
//!
//! A check without an answer leaves the findings as they are.

use super::postgres;
use super::standbys::StandbyHistory;
use crate::db::{Db, DbError, server_settings};
use crate::limits::{SETTINGS_CHECK_INTERVAL, SETTINGS_CHECK_TIMEOUT};
use arbiter_api::vitals::SettingFinding;
use parking_lot::Mutex;
use queue::storage_checks::accepted_risks::AcceptedRisks;
use queue::storage_checks::finding::stop;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;

const SHARED_SESSIONS: &str = "a pooler shares sessions of PostgreSQL between connections, which \
                               breaks the node's locks: set its pool_mode to session";

/// The latest findings about PostgreSQL.
#[derive(Debug, Default)]
pub struct DatabaseFindings {
    all: Mutex<Vec<SettingFinding>>,
    /// Spares each join the lock.
    stops_sales: AtomicBool,
}

impl DatabaseFindings {
    /// The findings of the latest check.
    pub fn all(&self) -> Vec<SettingFinding> {
        self.all.lock().clone()
    }

    /// Whether one of them stops sales.
    pub fn stops_sales(&self) -> bool {
        self.stops_sales.load(Ordering::Relaxed)
    }

    fn replace(&self, findings: Vec<SettingFinding>) {
        let mut all = self.all.lock();
        for new in findings.iter().filter(|finding| !all.contains(finding)) {
            tracing::warn!(
                effect = new.effect.as_str(),
                text = new.text,
                "database.unsafe_setting"
            );
        }
        self.stops_sales.store(findings.iter().any(SettingFinding::stops_sales), Ordering::Relaxed);
        *all = findings;
    }
}

/// Fails behind a pooler that shares sessions. Must precede the migrations, which take a lock.
pub async fn refuse_shared_sessions(db: &Db) -> anyhow::Result<()> {
    let settings = server_settings::read(db).await?;
    anyhow::ensure!(!settings.shares_sessions(db).await?, SHARED_SESSIONS);
    Ok(())
}

/// State of the task.
pub struct DatabaseChecker {
    db: Db,
    risks: AcceptedRisks,
    standbys: StandbyHistory,
    findings: Arc<DatabaseFindings>,
    has_pooler: bool,
    /// When the latest check of an idle region began, and the server's state before it.
    idle_check: Option<(Instant, ServerSummary)>,
}

#[derive(PartialEq)]
struct ServerSummary {
    settings: String,
    /// A new connection may lead through a pooler.
    connects: u64,
}

impl DatabaseChecker {
    /// Makes the first check, so that a node never sells on an unchecked database.
    pub async fn start(
        db: Db,
        risks: AcceptedRisks,
        findings: Arc<DatabaseFindings>,
    ) -> Result<Self, DbError> {
        let standbys = StandbyHistory::default();
        let mut checker =
            Self { db, risks, standbys, findings, has_pooler: false, idle_check: None };
        checker.check().await?;
        Ok(checker)
    }

    /// Repeats the check until shutdown.
    pub async fn run(mut self, shutdown: CancellationToken) {
        let checks = async {
            loop {
                sleep(self.db.idle().align(SETTINGS_CHECK_INTERVAL)).await;
                match timeout(SETTINGS_CHECK_TIMEOUT, self.check_if_changed()).await {
                    Ok(Ok(())) => {}
                    Ok(Err(error)) => tracing::warn!(%error, "database.settings_check_failed"),
                    Err(error) => tracing::warn!(%error, "database.settings_check_failed"),
                }
            }
        };
        shutdown.run_until_cancelled(checks).await;
    }

    async fn check_if_changed(&mut self) -> Result<(), DbError> {
        let (began, earlier) = (Instant::now(), self.idle_check.take());
        if self.has_pooler || !self.db.idle().is_idle() {
            return self.check().await;
        }
        let settings = server_settings::read_summary(&self.db).await;
        let summary =
            settings.map(|it| ServerSummary { settings: it, connects: self.db.connects() });

        let current = earlier.filter(|(at, _)| self.db.idle().is_idle_since(Some(*at)));
        if current.is_some_and(|(_, known)| Some(known) == summary) {
            self.standbys.repeat(began);
        } else {
            self.check().await?;
        }
        self.idle_check = summary.map(|summary| (began, summary));
        Ok(())
    }

    async fn check(&mut self) -> Result<(), DbError> {
        let settings = server_settings::read(&self.db).await?;
        self.has_pooler = settings.has_pooler;
        if settings.shares_sessions(&self.db).await? {
            self.findings.replace(vec![stop("pool_mode", SHARED_SESSIONS)]);
            return Ok(());
        }

        let mut findings = postgres::judge(&settings, self.risks);
        let replication = settings.replication(&self.db).await?;
        findings.extend(self.standbys.judge(&replication, self.risks, Instant::now()));
        if let Some(refusal) = server_settings::try_log_functions(&self.db).await? {
            let text = format!(
                "the node's role must be able to call pg_current_wal_lsn, pg_walfile_name, \
                 pg_control_system and pg_postmaster_start_time; PostgreSQL answers: {refusal}"
            );
            findings.push(stop("log functions", &text));
        }
        self.findings.replace(findings);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::db::server_settings::{
        ReplicationState, SESSION_SETTINGS, ServerSettings, StandbyRow,
    };
    use crate::storage_checks::postgres;
    use crate::storage_checks::standbys::StandbyHistory;
    use queue::storage_checks::redis::RedisSettings;
    use std::time::Instant;

    /// The findings about servers that have every risk.
    fn judge_unsafe_servers(risks: AcceptedRisks) -> Vec<SettingFinding> {
        let values = SESSION_SETTINGS.into_iter().chain([("fsync", "off"), ("jit", "on")]);
        let values = values.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
        let mut findings = postgres::judge(&ServerSettings { values, has_pooler: true }, risks);

        let standby = StandbyRow { id: "second".to_owned(), is_connected: true, is_current: true };
        let state = ReplicationState::Asynchronous(vec![standby]);
        findings.extend(StandbyHistory::default().judge(&state, risks, Instant::now()));

        let info = "aof_enabled:0\nmaxmemory_policy:allkeys-lru\nslave0:port=6379,state=online";
        let redis = RedisSettings { info: info.to_owned(), ..RedisSettings::default() };
        findings.extend(redis.judge(0, risks));
        findings
    }

    #[test]
    fn the_key_that_a_finding_names_accepts_that_risk_and_no_other() {
        let stopping = |risks: AcceptedRisks| -> Vec<SettingFinding> {
            judge_unsafe_servers(risks).into_iter().filter(SettingFinding::stops_sales).collect()
        };
        for (key, setting) in [
            ("postgres_asynchronous_standby", "synchronous_standby_names"),
            ("postgres_without_fsync", "fsync"),
            ("postgres_session_settings", "jit"),
            ("redis_without_log", "appendonly"),
            ("redis_eviction", "maxmemory-policy"),
            ("redis_asynchronous_replica", "redis.wait_replicas"),
        ] {
            let mut others = stopping(AcceptedRisks::default());
            let index = others.iter().position(|it| it.setting == setting).unwrap();
            let finding = others.remove(index);
            assert!(finding.text.contains(&format!("accepted_risks.{key})")), "{finding:?}");

            let risks = serde_json::from_value(serde_json::json!({ key: true })).unwrap();
            assert_eq!(stopping(risks), others, "{key}");
        }
    }
}
