//! Reads the documents of one order, for its buyer, and one by its number, for an operator.

use region_api::ReservationId;
use region_api::wire::{Invoice, InvoiceList};
use serde_json::json;
use store::concerts::concert_lock::record_operator_action;
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, query_opt};
use tokio_postgres::Row;

statements! {
    /// Compares the buyer, because a restored database may have given the entry to another one.
    /// `invoice_due` has only the changes of the last moments, so it needs no index of entries.
    DOCUMENTS_OF_ORDER finds [
        "reservation_pkey(concert_id, entry)", "invoice_order(concert_id, entry)",
        "invoice_due_pkey(concert_id)",
    ] = "
WITH own AS MATERIALIZED (
    SELECT coalesce(alias_of, entry) AS entry, user_hash FROM reservation
    WHERE concert_id = $1 AND entry = $2
)
SELECT (SELECT jsonb_agg(document) FROM (
            SELECT document FROM invoice i WHERE i.concert_id = $1 AND i.entry = own.entry
            ORDER BY i.ordinal) i) AS invoices,
       EXISTS (SELECT FROM invoice_due d WHERE d.concert_id = $1 AND d.entry = own.entry OFFSET 0)
           AS pending
FROM own WHERE user_hash = $3";

    DOCUMENT finds ["invoice_pkey(series, \"position\")"] = "
SELECT document FROM invoice WHERE series = $1 AND position = $2";
}

/// Loads the documents of a reservation. One that was never sold has none.
pub async fn load(db: &Db, concert_id: i32, id: &ReservationId) -> Result<InvoiceList, DbError> {
    let (entry, user) = (id.entry.to_i64(), id.user.to_uuid());
    read(db.query_opt(DOCUMENTS_OF_ORDER.sql, &[&concert_id, &entry, &user]).await?)
}

/// Reads a row of [`DOCUMENTS_OF_ORDER`].
pub(crate) fn read(row: Option<Row>) -> Result<InvoiceList, DbError> {
    let Some(row) = row else { return Ok(InvoiceList::default()) };
    let invoices = row.json_or_null("invoices")?.unwrap_or_default();
    Ok(InvoiceList { invoices, pending: row.get("pending") })
}

/// Loads a document by its number, and records that in the audit log.
pub async fn load_for_operator(
    db: &Db,
    number: &str,
    operator: &str,
) -> Result<Option<Invoice>, DbError> {
    let parts = number.rsplit_once('-').filter(|_| !number.contains('\0'));
    let Some((series, position)) = parts else { return Ok(None) };
    let Ok(position) = position.parse::<i32>() else { return Ok(None) };

    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let row = query_opt(&tx, DOCUMENT.sql, &[&series, &position]).await?;
    let Some(row) = row else { return Ok(None) };
    record_operator_action(&tx, operator, "print invoice", &json!({ "number": number })).await?;
    tx.commit().await?;
    row.json_or_null("document")
}
