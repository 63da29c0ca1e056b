//! Migrates the schema, one node at a time, and assigns a new database to its region.
//!
//! Invariants: a schema newer than this program is never changed, and an existing database never
//! gets a new copy id here.

pub mod legacy;

use crate::concerts::concert_list::fill_search_texts;
use crate::db::{Db, DbError};
use crate::limits::{MIGRATION_LOCK_WAIT_MAX, MIGRATION_RETRY_PAUSE};
use futures::future::BoxFuture;
use refinery_core::{Migration, Report, Runner};
use region_api::RegionName;
use std::error::Error as _;
use tokio_postgres::error::SqlState;
use uuid::Uuid;

/// Every file in `migrations/`, in order. (refinery's macro would find them by itself, but compiles
/// a dozen crates a second time.)
const MIGRATIONS: &[(&str, &str)] = &[
    ("V1__region", include_str!("../../../migrations/V1__region.sql")),
    ("V2__former_limits", include_str!("../../../migrations/V2__former_limits.sql")),
    ("V3__reversals", include_str!("../../../migrations/V3__reversals.sql")),
    ("V4__endpoint_limit", include_str!("../../../migrations/V4__endpoint_limit.sql")),
    ("V5__restore_search", include_str!("../../../migrations/V5__restore_search.sql")),
    ("V6__backup_regions", include_str!("../../../migrations/V6__backup_regions.sql")),
    ("V7__concert_times", include_str!("../../../migrations/V7__concert_times.sql")),
    ("V8__buyer_mails", include_str!("../../../migrations/V8__buyer_mails.sql")),
    ("V9__door_events", include_str!("../../../migrations/V9__door_events.sql")),
    ("V10__copy_changes", include_str!("../../../migrations/V10__copy_changes.sql")),
    ("V11__draws", include_str!("../../../migrations/V11__draws.sql")),
    ("V12__saved_cards", include_str!("../../../migrations/V12__saved_cards.sql")),
    ("V13__gates", include_str!("../../../migrations/V13__gates.sql")),
    (
        "V14__running_draws_compatible",
        include_str!("../../../migrations/V14__running_draws_compatible.sql"),
    ),
    ("V15__catalogue", include_str!("../../../migrations/V15__catalogue.sql")),
    ("V16__invoices", include_str!("../../../migrations/V16__invoices.sql")),
    ("V17__transfers", include_str!("../../../migrations/V17__transfers.sql")),
    ("V18__seats", include_str!("../../../migrations/V18__seats.sql")),
    ("V19__settings_compatible", include_str!("../../../migrations/V19__settings_compatible.sql")),
    ("V20__owed_tickets", include_str!("../../../migrations/V20__owed_tickets.sql")),
    ("V21__invoice_files", include_str!("../../../migrations/V21__invoice_files.sql")),
    ("V22__back_office", include_str!("../../../migrations/V22__back_office.sql")),
    ("V23__shop", include_str!("../../../migrations/V23__shop.sql")),
    ("V24__waiting_list", include_str!("../../../migrations/V24__waiting_list.sql")),
    ("V25__seat_choice", include_str!("../../../migrations/V25__seat_choice.sql")),
    ("V26__passes", include_str!("../../../migrations/V26__passes.sql")),
    ("V27__tour_compatible", include_str!("../../../migrations/V27__tour_compatible.sql")),
    (
        "V28__statistics_compatible",
        include_str!("../../../migrations/V28__statistics_compatible.sql"),
    ),
    (
        "V29__list_batches_compatible",
        include_str!("../../../migrations/V29__list_batches_compatible.sql"),
    ),
    ("V30__part_refunds", include_str!("../../../migrations/V30__part_refunds.sql")),
    ("V31__list_codes", include_str!("../../../migrations/V31__list_codes.sql")),
    ("V32__own_times", include_str!("../../../migrations/V32__own_times.sql")),
    (
        "V33__lost_orders_compatible",
        include_str!("../../../migrations/V33__lost_orders_compatible.sql"),
    ),
    (
        "V34__hall_names_compatible",
        include_str!("../../../migrations/V34__hall_names_compatible.sql"),
    ),
    (
        "V35__shop_settings_compatible",
        include_str!("../../../migrations/V35__shop_settings_compatible.sql"),
    ),
    (
        "V36__staff_tasks_compatible",
        include_str!("../../../migrations/V36__staff_tasks_compatible.sql"),
    ),
    (
        "V37__team_copy_compatible",
        include_str!("../../../migrations/V37__team_copy_compatible.sql"),
    ),
    ("V38__message_audiences", include_str!("../../../migrations/V38__message_audiences.sql")),
    ("V39__other_seats", include_str!("../../../migrations/V39__other_seats.sql")),
    (
        "V40__outside_copies_compatible",
        include_str!("../../../migrations/V40__outside_copies_compatible.sql"),
    ),
    ("V41__review_compatible", include_str!("../../../migrations/V41__review_compatible.sql")),
    (
        "V42__late_codes_compatible",
        include_str!("../../../migrations/V42__late_codes_compatible.sql"),
    ),
    (
        "V43__conditions_compatible",
        include_str!("../../../migrations/V43__conditions_compatible.sql"),
    ),
    (
        "V44__ticket_names_compatible",
        include_str!("../../../migrations/V44__ticket_names_compatible.sql"),
    ),
    (
        "V45__hand_refunds_compatible",
        include_str!("../../../migrations/V45__hand_refunds_compatible.sql"),
    ),
    (
        "V46__test_payments_compatible",
        include_str!("../../../migrations/V46__test_payments_compatible.sql"),
    ),
    (
        "V47__hold_clock_compatible",
        include_str!("../../../migrations/V47__hold_clock_compatible.sql"),
    ),
    (
        "V48__skipped_regions_compatible",
        include_str!("../../../migrations/V48__skipped_regions_compatible.sql"),
    ),
    (
        "V49__account_holders_compatible",
        include_str!("../../../migrations/V49__account_holders_compatible.sql"),
    ),
    (
        "V50__erased_passes_compatible",
        include_str!("../../../migrations/V50__erased_passes_compatible.sql"),
    ),
    (
        "V51__later_tiers_compatible",
        include_str!("../../../migrations/V51__later_tiers_compatible.sql"),
    ),
    ("V52__presence_compatible", include_str!("../../../migrations/V52__presence_compatible.sql")),
    ("V53__gave_way_compatible", include_str!("../../../migrations/V53__gave_way_compatible.sql")),
    ("V54__demand_compatible", include_str!("../../../migrations/V54__demand_compatible.sql")),
    (
        "V55__ended_queues_compatible",
        include_str!("../../../migrations/V55__ended_queues_compatible.sql"),
    ),
    (
        "V56__free_anywhere_compatible",
        include_str!("../../../migrations/V56__free_anywhere_compatible.sql"),
    ),
];

/// End of the name of a migration after which the programs from before it may still start.
const COMPATIBLE_SUFFIX: &str = "_compatible";

/// Key of the advisory lock that keeps nodes from migrating at the same time (an arbitrary number).
const MIGRATION_LOCK: i64 = 0x626f_786f_6666_0001;

fn runner() -> Runner {
    let parse = |(name, sql)| Migration::unapplied(name, sql).expect("a valid migration name");
    Runner::new(&Vec::from_iter(MIGRATIONS.iter().copied().map(parse)))
}

/// The newest schema version that this program contains.
pub fn newest_version() -> i64 {
    runner().get_migrations().iter().map(|m| i64::from(m.version())).max().unwrap_or(0)
}

/// Changes whenever a migration changes. Tests use it to cache migrated databases.
pub fn fingerprint() -> u64 {
    let runner = runner();
    let sums = runner.get_migrations().iter().map(Migration::checksum);
    sums.fold(0, |all, sum| all.rotate_left(7) ^ sum)
}

impl Db {
    /// Migrates the schema under an advisory lock and returns the database's copy id. A new
    /// database gets a random one, and is assigned to the region.
    pub fn migrate<'a>(&'a self, region: &'a RegionName) -> BoxFuture<'a, Result<Uuid, DbError>> {
        Box::pin(async move {
            // A separate connection, because a session lock must not return to the pool.
            let mut connection = self.dedicated("region-node migrate").await?;
            let client = &mut connection.client;
            // Migrations may read whole tables and take long.
            let settings =
                "SET statement_timeout = 0; SET enable_seqscan = on; SET enable_sort = on";
            client.batch_execute(settings).await?;
            client.execute("SELECT pg_advisory_lock($1)", &[&MIGRATION_LOCK]).await?;
            let version = check_history(client).await?;
            if version > newest_version() {
                tracing::warn!(version, "database.newer_schema_accepted");
                return assign_region(client, region).await;
            }

            apply_migrations(client).await?;
            fill_search_texts(client).await?;
            assign_region(client, region).await
            // Closing the connection releases the lock.
        })
    }
}

/// Running nodes lock tables in any order, and all of them wait behind a migration that waits for a
/// table. So a migration gives way after a deadlock or a long wait, and is tried again.
async fn apply_migrations(client: &mut tokio_postgres::Client) -> Result<(), DbError> {
    let limit = format!("SET lock_timeout = {}", MIGRATION_LOCK_WAIT_MAX.as_millis());
    client.batch_execute(&limit).await?;
    loop {
        let result = runner().run_async(client).await;
        let report = result.as_ref().map_or_else(refinery_core::Error::report, Some);
        for migration in report.into_iter().flat_map(Report::applied_migrations) {
            tracing::info!(%migration, "database.migrated");
        }
        match result {
            Ok(_) => return Ok(client.batch_execute("RESET lock_timeout").await?),
            Err(error) if lacked_a_lock(&error) => tracing::warn!("database.migration_blocked"),
            Err(error) => return Err(DbError::Migration(error.to_string())),
        }
        tokio::time::sleep(MIGRATION_RETRY_PAUSE).await;
    }
}

fn lacked_a_lock(error: &refinery_core::Error) -> bool {
    let cause = error.source().and_then(|cause| cause.downcast_ref::<tokio_postgres::Error>());
    let codes = [SqlState::LOCK_NOT_AVAILABLE, SqlState::T_R_DEADLOCK_DETECTED];
    cause.and_then(tokio_postgres::Error::code).is_some_and(|code| codes.contains(code))
}

/// Checks that this program can continue with the migrations that the database has had. Returns
/// the version of its schema, 0 if it is empty.
async fn check_history(client: &tokio_postgres::Client) -> Result<i64, DbError> {
    let exists = "SELECT to_regclass('refinery_schema_history') IS NOT NULL";
    if !client.query_one(exists, &[]).await?.get::<_, bool>(0) {
        return Ok(0);
    }
    let history = "SELECT version, name, checksum FROM refinery_schema_history ORDER BY version";
    let applied = client.query(history, &[]).await?;
    let (Some(oldest), Some(newest)) = (applied.first(), applied.last()) else { return Ok(0) };
    let migrations = runner();
    let first = migrations.get_migrations().first().map(|first| first.checksum().to_string());
    if first.as_deref() != Some(oldest.get("checksum")) {
        return Err(legacy::refuse_history(&applied));
    }
    let database = i64::from(newest.get::<_, i32>("version"));
    let program = newest_version();
    let is_usable = |row: &tokio_postgres::Row| {
        i64::from(row.get::<_, i32>("version")) <= program
            || row.get::<_, &str>("name").ends_with(COMPATIBLE_SUFFIX)
    };
    if !applied.iter().all(is_usable) {
        return Err(DbError::NewerSchema { database, program });
    }
    Ok(database)
}

/// Assigns a new database to the region. Fails if it belongs to another one.
async fn assign_region(
    client: &tokio_postgres::Client,
    region: &RegionName,
) -> Result<Uuid, DbError> {
    let insert = "INSERT INTO region (region, copy_id) VALUES ($1, $2) ON CONFLICT DO NOTHING";
    client.execute(insert, &[&region.as_str(), &Uuid::new_v4()]).await?;
    let row = client.query_one("SELECT region, copy_id FROM region", &[]).await?;
    let found: String = row.get("region");
    if found != region.as_str() {
        return Err(DbError::OtherRegion { found, expected: region.to_string() });
    }
    Ok(row.get("copy_id"))
}

#[cfg(test)]
mod tests {
    use super::MIGRATIONS;
    use std::path::Path;

    #[test]
    fn every_migration_file_is_embedded() {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../migrations");
        let files = folder.read_dir().expect("the folder of migrations");
        let files = files.map(|file| file.expect("a file").file_name());
        let mut files: Vec<_> = files.filter_map(|name| name.into_string().ok()).collect();
        files.sort_by_key(|name| (name.find("__"), name.clone()));
        assert_eq!(files, Vec::from_iter(MIGRATIONS.iter().map(|(name, _)| format!("{name}.sql"))));
    }
}
