//! The task that issues the documents of due orders and gives them their numbers.
//!
//! Invariants: a series has no gap and no double, because one transaction takes the due orders,
//! raises the series and stores the documents. A database that may not sell numbers nothing. No row
//! that a sale or a refund needs is locked.

use super::billing_address;
use super::due_order::{self, DueOrder};
use crate::limits::{BILLING_REMOVAL_INTERVAL, INVOICE_BATCH_MAX, INVOICE_INTERVAL};
use deadpool_postgres::Transaction;
use documents::seller::Seller;
use inventory::fencing::batch_loop::{self, BatchTask};
use inventory::fencing::services::RegionServices;
use region_api::Timestamp;
use region_api::wire::{Invoice, InvoiceSeller};
use sale::invoices::DocumentAmounts;
use std::sync::Arc;
use std::time::Duration;
use store::concerts::concert_lock::{self, CommittedBatch, FencingSource};
use store::db::statements::statements;
use store::db::{Db, DbError, db_fail_point, execute, query, query_one, query_opt, to_i64};
use tokio_postgres::types::{Json, ToSql};
use tokio_util::sync::CancellationToken;

/// Key of the advisory lock that lets one node at a time issue documents (an arbitrary number).
const NUMBERING_LOCK: i64 = 0x626f_786f_6666_0016;
/// Without vowels, so that no words form, and without characters that look alike.
const SERIES_ALPHABET: &[u8] = b"23456789bcdfghjkmnpqrstvwxz";
/// Two series of a region get the same name once in 387 million times.
const SERIES_CHARS: usize = 6;

statements! {
    CONCERTS_WITH_DUE_ORDERS finds ["invoice_due_pkey()"] = "
SELECT DISTINCT concert_id FROM invoice_due ORDER BY concert_id";

    TAKE_DUE_ORDERS finds ["invoice_due_pkey(concert_id)"] = "
WITH oldest AS MATERIALIZED (
    SELECT ctid FROM invoice_due WHERE concert_id = $1 ORDER BY due_id LIMIT $2
)
DELETE FROM invoice_due WHERE ctid = ANY (ARRAY(SELECT ctid FROM oldest)) RETURNING entry";

    STORE_DOCUMENTS finds [] = "
INSERT INTO invoice (series, concert_id, position, entry, ordinal, user_hash, document)
SELECT $1::text, $2::integer, *
FROM unnest($3::integer[], $4::bigint[], $5::integer[], $6::uuid[], $7::jsonb[])";
}

/// The seller as invoices name it. `None` without name or address: a document without them would be
/// invalid, and could never be changed.
pub fn invoice_seller(seller: &Seller) -> Option<InvoiceSeller> {
    let Seller { name, address, vat_id, .. } = seller.clone();
    Some(InvoiceSeller { name: name?, address: address?, vat_id })
}

struct Numbering(InvoiceSeller);

impl BatchTask for Numbering {
    const NAME: &'static str = "invoices";
    const INTERVAL: Duration = INVOICE_INTERVAL;
    const BATCH_MAX: u64 = INVOICE_BATCH_MAX;

    async fn concerts_with_work(services: &RegionServices) -> Result<Vec<i32>, DbError> {
        let rows = services.db.query(CONCERTS_WITH_DUE_ORDERS.sql, &[]).await?;
        Ok(rows.iter().map(|row| row.get(0)).collect())
    }
    async fn run_batch(
        &self,
        services: &RegionServices,
        concert_id: i32,
    ) -> Result<CommittedBatch, DbError> {
        let rows = issue_batch(&services.db, concert_id, &self.0, services).await?;
        // No tickets move, so there is no new commit sequence for the rollback guard.
        Ok(CommittedBatch { commit_seq: 0, rows })
    }
    fn note_done(_: &RegionServices, _: u64) {}
}

/// Runs until shutdown. Also removes the billing addresses that are no longer needed.
pub async fn run(
    services: Arc<RegionServices>,
    seller: InvoiceSeller,
    shutdown: CancellationToken,
) {
    let removal = shutdown.run_until_cancelled(async {
        loop {
            if let Err(error) = billing_address::remove_old(&services.db).await {
                tracing::warn!(%error, "billing_addresses.not_removed");
            }
            tokio::time::sleep(BILLING_REMOVAL_INTERVAL).await;
        }
    });
    let task = Numbering(seller);
    tokio::join!(batch_loop::run(&task, &services, &shutdown), removal);
}

/// Issues the documents for the oldest changes of a concert's orders. Returns the number of these
/// changes, which is also 0 while another node issues documents.
pub async fn issue_batch(
    db: &Db,
    concert_id: i32,
    seller: &InvoiceSeller,
    fencing: &impl FencingSource,
) -> Result<u64, DbError> {
    fencing.check_may_sell()?;
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let lock = "SELECT pg_try_advisory_xact_lock($1)";
    if !query_one(&tx, lock, &[&NUMBERING_LOCK]).await?.get::<_, bool>(0) {
        return Ok(0);
    }
    concert_lock::check_may_write(&tx, concert_id, fencing.fencing_token(concert_id)).await?;

    // The orders are read afterwards. A change that this reading misses has a row of its own.
    let due = query(&tx, TAKE_DUE_ORDERS.sql, &[&concert_id, &to_i64(INVOICE_BATCH_MAX)]).await?;
    let mut entries: Vec<i64> = due.iter().map(|row| row.get("entry")).collect();
    entries.sort_unstable();
    entries.dedup();
    let orders = due_order::load(&tx, concert_id, &entries).await?;

    let missing: Vec<_> = orders.into_iter().map(|it| (it.missing_documents(), it)).collect();
    let count: usize = missing.iter().map(|(documents, _)| documents.len()).sum();
    if count > 0 {
        let numbers = take_numbers(&tx, count as i32).await?;
        db_fail_point!("invoices.after_numbers");
        store_documents(&tx, concert_id, seller, &numbers, missing).await?;
    }
    db_fail_point!("invoices.before_commit");
    tx.commit().await?;
    db_fail_point!("invoices.after_commit");
    Ok(due.len() as u64)
}

/// Consecutive positions of a series.
struct TakenNumbers {
    series: String,
    first_position: i32,
    taken_at: Timestamp,
}

/// Begins a new series if the current one is from another database or registration.
async fn take_numbers(tx: &Transaction<'_>, count: i32) -> Result<TakenNumbers, DbError> {
    let raise = "
        UPDATE invoice_series SET last_position = last_position + $1
        WHERE ended_at IS NULL AND origin = series_origin()
        RETURNING series, last_position, clock_timestamp() AS taken_at";
    let begin = "
        INSERT INTO invoice_series (series, origin, last_position)
        SELECT region || '-' || $1::text, series_origin(), $2::integer FROM region
        RETURNING series, last_position, clock_timestamp() AS taken_at";
    let row = match query_opt(tx, raise, &[&count]).await? {
        Some(row) => row,
        None => {
            let end = "UPDATE invoice_series SET ended_at = now() WHERE ended_at IS NULL";
            execute(tx, end, &[]).await?;
            let row = query_one(tx, begin, &[&random_name(), &count]).await?;
            tracing::info!(series = row.get::<_, &str>("series"), "invoices.series_begun");
            row
        }
    };
    Ok(TakenNumbers {
        series: row.get("series"),
        first_position: row.get::<_, i32>("last_position") - count + 1,
        taken_at: Timestamp::from_datetime(row.get("taken_at")),
    })
}

fn random_name() -> String {
    let letter = |_| char::from(SERIES_ALPHABET[rand::random_range(0..SERIES_ALPHABET.len())]);
    (0..SERIES_CHARS).map(letter).collect()
}

async fn store_documents(
    tx: &Transaction<'_>,
    concert_id: i32,
    seller: &InvoiceSeller,
    TakenNumbers { series, first_position, taken_at }: &TakenNumbers,
    missing: Vec<(Vec<DocumentAmounts>, DueOrder)>,
) -> Result<(), DbError> {
    let (mut positions, mut entries, mut ordinals) = (Vec::new(), Vec::new(), Vec::new());
    let (mut users, mut documents) = (Vec::new(), Vec::new());
    for (amounts, mut order) in missing {
        let issued_before = order.issued.len();
        for amounts in amounts {
            let position = first_position + positions.len() as i32;
            order.issue(&amounts, Invoice::number_of(series, position), *taken_at, seller);
            positions.push(position);
            entries.push(order.entry);
            ordinals.push(order.issued.len() as i32);
            users.push(order.named_user());
        }
        documents.extend(order.issued.drain(issued_before..).map(Json));
    }

    let values: [&(dyn ToSql + Sync); 7] =
        [series, &concert_id, &positions, &entries, &ordinals, &users, &documents];
    execute(tx, STORE_DOCUMENTS.sql, &values).await.map(drop)
}
