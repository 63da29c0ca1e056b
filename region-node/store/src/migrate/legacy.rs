//! Recognises a database of release afaddab, and creates the schema that `ops upgrade` copies its
//! rows to.

use super::{MIGRATION_LOCK, check_history, runner};
use crate::db::DbError;
use tokio_postgres::{Client, Row, Transaction};

/// Checksums of the migrations of release afaddab.
const CHECKSUMS: [&str; 4] =
    ["1928271061514151905", "5735669381833457791", "6286048684066563381", "8633417555122667348"];

/// Rows are copied to the schema of release 76d8c98, which never changes. The first node that
/// starts runs the later migrations over them.
const CONVERTED_VERSION: usize = 2;

/// As refinery creates it. Its runner cannot be used, because it commits.
const CREATE_HISTORY: &str = "
CREATE TABLE refinery_schema_history (
    version integer PRIMARY KEY, name varchar(255), applied_on varchar(255), checksum varchar(255)
)";
const RECORD_MIGRATION: &str = r#"
INSERT INTO refinery_schema_history
VALUES ($1, $2, to_char(now() AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"'), $3)"#;

/// The error for a history that begins with another migration than this program's.
pub(super) fn refuse_history(applied: &[Row]) -> DbError {
    match applied.iter().map(|row| row.get::<_, &str>("checksum")).eq(CHECKSUMS) {
        true => DbError::UnconvertedSchema,
        false => DbError::UnreleasedSchema,
    }
}

/// Whether the database has the schema of release afaddab. Fails for other schemas that a node
/// would refuse.
pub async fn needs_conversion(client: &Client) -> Result<bool, DbError> {
    match check_history(client).await {
        Err(DbError::UnconvertedSchema) => Ok(true),
        version => version.map(|_| false),
    }
}

/// Makes starting nodes of all releases wait until this connection closes.
pub async fn lock_schema(client: &Client) -> Result<(), DbError> {
    client.execute("SELECT pg_advisory_lock($1)", &[&MIGRATION_LOCK]).await?;
    Ok(())
}

/// Creates the empty tables and their history. The old ones must have been moved away.
pub async fn create_schema(tx: &Transaction<'_>) -> Result<(), DbError> {
    tx.batch_execute(CREATE_HISTORY).await?;
    let runner = runner();
    for migration in &runner.get_migrations()[..CONVERTED_VERSION] {
        tx.batch_execute(migration.sql().unwrap_or_default()).await?;
        let checksum = migration.checksum().to_string();
        tx.execute(RECORD_MIGRATION, &[&migration.version(), &migration.name(), &checksum]).await?;
    }
    Ok(())
}
