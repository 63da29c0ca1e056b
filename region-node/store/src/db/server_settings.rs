//! Reads the settings and standbys of the server, for the node's checks. Needs no privileges.

use super::{Db, DbError};
use crate::limits::STANDBY_CURRENT_LAG_MAX_BYTES;
use region_api::postgres_replication::STANDBY_RELEASED_SETTING;
use std::collections::BTreeMap;
use tokio_postgres::Row;
use tokio_postgres::error::SqlState;
use tokio_postgres::types::Type;

/// Commits wait for a standby unless this setting is empty.
pub(crate) const REQUIRED_STANDBYS: &str = "synchronous_standby_names";

/// Settings that each connection asks for, with their values as `pg_settings` shows them.
pub(crate) const SESSION_SETTINGS: [(&str, &str); 8] = [
    // A confirmed commit has to be durable.
    ("synchronous_commit", "on"),
    ("default_transaction_isolation", "read committed"),
    // Milliseconds, so that no lock is kept for ever. This does not end a `COPY` whose client
    // stopped sending: keepalives and `allocator_lease::terminate_stuck_connections` handle that.
    ("statement_timeout", "30000"),
    // Milliseconds for which the client of a transaction may be silent.
    ("idle_in_transaction_session_timeout", "10000"),
    // The planner's settings are explained in the parent module.
    ("enable_seqscan", "off"),
    ("enable_sort", "off"),
    ("plan_cache_mode", "force_generic_plan"),
    ("jit", "off"),
];

const SETTINGS: &str = "
SELECT name, setting, source FROM pg_settings WHERE name = ANY ($1)
UNION ALL SELECT $2, coalesce(current_setting($2, true), ''), ''";

/// Backups, archivers of the log and logical replication (which has a database) are no standbys.
/// `state` and `replay_lsn` are null for a role without `pg_read_all_stats`. A slot then shows the
/// lag, and a standby without a slot counts as current.
const STANDBYS: &str = "
SELECT coalesce(s.slot_name::text, r.pid::text) AS id, true AS is_connected,
       CASE WHEN r.state IS NOT NULL THEN r.state = 'streaming' AND r.replay_lsn IS NOT NULL
            WHEN s.slot_name IS NULL THEN true
            ELSE coalesce(pg_current_wal_lsn() - s.restart_lsn <= $1::bigint, false)
       END AS is_current
FROM pg_stat_replication r JOIN pg_stat_activity a USING (pid)
LEFT JOIN pg_replication_slots s ON s.active_pid = r.pid
WHERE a.datid IS NULL AND r.application_name !~ '^(pg_basebackup|pg_receivewal|barman_.*)$'
  AND r.pid NOT IN (SELECT pid FROM pg_stat_progress_basebackup)
  AND coalesce(s.slot_name::text, '') !~ '^pg_basebackup_'
UNION ALL
SELECT slot_name::text, false, false FROM pg_replication_slots
WHERE slot_type = 'physical' AND NOT active";

/// NULL while there are standbys for which commits do not wait, because their progress matters.
const SUMMARY: &str = "
SELECT CASE WHEN current_setting($1) <> ''
        OR NOT EXISTS (SELECT FROM pg_stat_get_wal_senders())
        AND NOT EXISTS (SELECT FROM pg_get_replication_slots())
    THEN concat_ws('|', current_setting('fsync'), current_setting('full_page_writes'),
        current_setting($1), current_setting($2, true)) END";

/// The settings that one pooled connection sees.
#[derive(Debug)]
pub(crate) struct ServerSettings {
    pub(crate) values: BTreeMap<String, String>,
    /// The server did not get the options with which the node opened the connection.
    pub(crate) has_pooler: bool,
}

/// Whether commits wait for a standby.
#[derive(Debug)]
pub(crate) enum ReplicationState {
    Synchronous,
    /// Commits do not wait, by an operator's decision.
    Released,
    /// Commits wait for none of these standbys, if there are any.
    Asynchronous(Vec<StandbyRow>),
    /// Commits do not wait, and the server refuses to list its standbys.
    Hidden,
}

/// A standby, or the replication slot of an absent one.
#[derive(Debug)]
pub(crate) struct StandbyRow {
    /// Name of its slot, or else the id of the process that serves it.
    pub(crate) id: String,
    pub(crate) is_connected: bool,
    /// Whether it has caught up with the primary.
    pub(crate) is_current: bool,
}

/// Reads the settings. Prepares no statement, because that fails behind some poolers.
pub(crate) async fn read(db: &Db) -> Result<ServerSettings, DbError> {
    let mut names = vec!["fsync", "full_page_writes", REQUIRED_STANDBYS];
    names.extend(SESSION_SETTINGS.map(|(name, _)| name));
    let (client, released) = (db.client().await?, STANDBY_RELEASED_SETTING);
    let rows = client
        .query_typed(SETTINGS, &[(&names, Type::TEXT_ARRAY), (&released, Type::TEXT)])
        .await?;
    Ok(ServerSettings {
        values: rows.iter().map(|row| (row.get("name"), row.get("setting"))).collect(),
        has_pooler: rows.iter().all(|row| row.get::<_, &str>("source") != "client"),
    })
}

/// Everything that the checks read and that can change without a commit or a pooler. Much cheaper
/// than `pg_settings`, which formats hundreds of settings. `None` if only a whole check can tell.
pub(crate) async fn read_summary(db: &Db) -> Option<String> {
    db.query_one(SUMMARY, &[&REQUIRED_STANDBYS, &STANDBY_RELEASED_SETTING]).await.ok()?.get(0)
}

impl ServerSettings {
    /// Empty if the server has no such setting.
    pub(crate) fn value(&self, name: &str) -> &str {
        self.values.get(name).map_or("", String::as_str)
    }

    /// Whether a pooler gives one connection several sessions, or two connections the same one.
    pub(crate) async fn shares_sessions(&self, db: &Db) -> Result<bool, DbError> {
        if !self.has_pooler {
            return Ok(false);
        }
        let first = db.dedicated("region-node checks").await?;
        let second = db.dedicated("region-node checks").await?;
        let mut sessions: Vec<Option<i32>> = Vec::new();
        for connection in [&first, &first, &second, &second] {
            let rows = connection.client.query_typed("SELECT pg_backend_pid()", &[]).await?;
            sessions.push(rows.first().map(|row| row.get(0)));
        }
        Ok(sessions[0] != sessions[1] || sessions[1] == sessions[2] || sessions[2] != sessions[3])
    }

    /// Lists the standbys only if the settings leave the answer open.
    pub(crate) async fn replication(&self, db: &Db) -> Result<ReplicationState, DbError> {
        if !self.value(REQUIRED_STANDBYS).is_empty() {
            return Ok(ReplicationState::Synchronous);
        }
        if self.value(STANDBY_RELEASED_SETTING) == "on" {
            return Ok(ReplicationState::Released);
        }

        let standby = |row: &Row| StandbyRow {
            id: row.get("id"),
            is_connected: row.get("is_connected"),
            is_current: row.get("is_current"),
        };
        match db.query(STANDBYS, &[&STANDBY_CURRENT_LAG_MAX_BYTES]).await {
            Ok(rows) => Ok(ReplicationState::Asynchronous(rows.iter().map(standby).collect())),
            Err(error) if refusal_text(&error).is_some() => Ok(ReplicationState::Hidden),
            Err(error) => Err(error),
        }
    }
}

/// Calls the functions that identify the database. Returns the server's message if it refuses.
pub(crate) async fn try_log_functions(db: &Db) -> Result<Option<String>, DbError> {
    let call = "SELECT database_identity(), pg_postmaster_start_time()";
    match db.query(call, &[]).await {
        Ok(_) => Ok(None),
        Err(error) => refusal_text(&error).map(Some).ok_or(error),
    }
}

/// The message of a working server that refuses a statement, because of privileges or settings.
fn refusal_text(error: &DbError) -> Option<String> {
    let DbError::Postgres(cause) = error else { return None };
    let refusal = cause.as_db_error()?;
    let lacks_setting = *refusal.code() == SqlState::OBJECT_NOT_IN_PREREQUISITE_STATE;
    (lacks_setting || !error.is_transient()).then(|| refusal.message().to_owned())
}
