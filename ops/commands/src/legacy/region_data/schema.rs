//! Moves the tables of release afaddab to the schema `afaddab`, copies their rows to new tables,
//! and later removes them.
//!
//! Objects are moved one by one, because the node's role need not own their schema, and the seller
//! may have other tables in it.

use anyhow::{Result, ensure};
use region_api::keys::KeyId;
use store::db::{DbError, to_u64};
use store::migrate::legacy::create_schema;
use tokio_postgres::{Client, GenericClient};

/// Old and new name of each table.
pub(super) const TABLES: [(&str, &str); 19] = [
    ("book", "concert_lock"),
    ("concert", "concert"),
    ("elsewhere", "global_stock"),
    ("fold", "sales_rollup"),
    ("ledger", "ledger"),
    ("operator_act", "operator_action"),
    ("outbox", "outbox"),
    ("payment", "payment"),
    ("queue_generation", "queue_generation"),
    ("quota", "quota"),
    ("refund", "refund"),
    ("region", "region"),
    ("rejected_range", "rejected_range"),
    ("reservation", "reservation"),
    ("ticket", "ticket"),
    ("tier", "tier"),
    ("unfolded", "sale_to_roll_up"),
    ("waiting", "waitlist"),
    ("webhook_event", "webhook_event"),
];

/// Kind and name of the other objects.
const OTHER_OBJECTS: [(&str, &str); 8] = [
    ("TABLE", "refinery_schema_history"),
    ("FUNCTION", "append_only()"),
    ("FUNCTION", "cursor_only_grows()"),
    ("FUNCTION", "database_identity()"),
    ("FUNCTION", "payment_check_now()"),
    ("FUNCTION", "quota_only_grows()"),
    ("TYPE", "ledger_kind"),
    ("TYPE", "reservation_state"),
];

pub(super) async fn count_rows(client: &impl GenericClient, table: &str) -> Result<u64> {
    let count = format!("SELECT count(*) FROM {table}");
    Ok(to_u64(client.query_one(count.as_str(), &[]).await?.get(0)))
}

/// Converts the database in one transaction.
pub(super) async fn convert(client: &mut Client, hash_key: KeyId) -> Result<()> {
    let tx = client.transaction().await?;
    tx.batch_execute("CREATE SCHEMA afaddab").await?;
    let tables = TABLES.map(|(old, _)| ("TABLE", old));
    for (kind, name) in tables.into_iter().chain(OTHER_OBJECTS) {
        tx.batch_execute(&format!("ALTER {kind} {name} SET SCHEMA afaddab")).await?;
    }

    create_schema(&tx).await?;
    tx.batch_execute(&format!("SET LOCAL boxoffice.hash_key = {hash_key}")).await?;
    // Only the text of `DbError`: the server's detail may quote a row with a client secret.
    let copied = tx.batch_execute(include_str!("copy.sql")).await;
    copied.map_err(|error| anyhow::Error::msg(DbError::from(error).to_string()))?;

    for (old, new) in TABLES {
        let before = count_rows(&tx, &format!("afaddab.{old}")).await?;
        let after = count_rows(&tx, new).await?;
        ensure!(before == after, "table {old} has {before} rows, but {new} would have {after}");
    }
    Ok(tx.commit().await?)
}

/// Drops the old objects in one transaction. Fails if an object of the seller depends on them.
pub(super) async fn drop_old(client: &mut Client) -> Result<()> {
    let tx = client.transaction().await?;
    let tables = TABLES.map(|(old, _)| format!("afaddab.{old}")).join(", ");
    tx.batch_execute(&format!("DROP TABLE {tables}")).await?;
    for (kind, name) in OTHER_OBJECTS {
        tx.batch_execute(&format!("DROP {kind} afaddab.{name}")).await?;
    }
    tx.batch_execute("DROP SCHEMA afaddab").await?;
    Ok(tx.commit().await?)
}
