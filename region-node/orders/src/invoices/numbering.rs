//! The task that issues the documents of due orders and gives them their numbers.
//!
//! Invariants: a series has no gap and no double, because one transaction takes the due orders,
//! raises the series and stores the documents. A database that may not sell numbers nothing. No row
//! that a sale or a refund needs is locked.

use super::billing_address;
use super::due_order::{self, DueOrder};
use super::tax_terms::ConcertTaxTerms;
use crate::limits::{BILLING_REMOVAL_INTERVAL, INVOICE_BATCH_MAX, INVOICE_INTERVAL};
use deadpool_postgres::Transaction;
use documents::seller::Seller;
use futures::TryFutureExt as _;
use inventory::fencing::batch_loop::{self, BatchTask};
use inventory::fencing::services::RegionServices;
use region_api::Timestamp;
use region_api::wire::{Invoice, InvoiceSeller};
use std::collections::BTreeSet;
use std::sync::{Arc, Once};
use std::time::Duration;
use store::concerts::concert_lock::{self, CommittedBatch, FencingSource};
use store::db::background::BackgroundTask;
use store::db::clock_watch::ClockNeed;
use store::db::due_work::WorkKind;
use store::db::statements::statements;
use store::db::{Db, DbError, db_fail_point, execute, query, query_one, query_opt, to_i64};
use store::notifications::event::NotificationEvent;
use store::notifications::store::{self as notifications, NotificationSubject};
use tokio_postgres::types::{Json, ToSql};
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// Key of the advisory lock that lets one node at a time issue documents (an arbitrary number).
pub(super) const NUMBERING_LOCK: i64 = 0x626f_786f_6666_0016;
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
DELETE FROM invoice_due WHERE ctid = ANY (ARRAY(SELECT ctid FROM oldest))
RETURNING entry, mailed_documents";

    NOTE_MAILED finds [] = "
INSERT INTO invoice_due (concert_id, entry, mailed_documents) VALUES ($1, $2, $3)";

    STORE_DOCUMENTS finds [] = "
INSERT INTO invoice (series, concert_id, position, entry, ordinal, user_hash, document)
SELECT $1::text, $2::integer, *
FROM unnest($3::integer[], $4::bigint[], $5::integer[], $6::uuid[], $7::jsonb[])";
}

/// The seller as invoices name it. `None` without name or address: a document without them would be
/// invalid. The caller adds the zone.
pub fn invoice_seller(seller: &Seller) -> Option<InvoiceSeller> {
    let Seller { name, address, vat_id, country, e_invoices, .. } = seller.clone();
    let country = country.filter(|_| e_invoices);
    Some(InvoiceSeller { name: name?, address: address?, vat_id, time_zone: None, country })
}

struct Numbering(InvoiceSeller);

impl BatchTask for Numbering {
    const NAME: &'static str = "invoices";
    const WORK: Option<WorkKind> = Some(WorkKind::Invoices);
    const INTERVAL: Duration = INVOICE_INTERVAL;
    const INTERVALS_MAX: u32 = 4;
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
    let removal = BackgroundTask::periodic("old_billing_addresses", BILLING_REMOVAL_INTERVAL);
    let removal = removal.needing_clock(&services.db, ClockNeed::Confirmed).run(
        &shutdown,
        &services.db,
        |db| Box::pin(billing_address::remove_old(db).map_ok(drop)),
    );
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
    let mut orders = due_order::load(&tx, concert_id, &entries).await?;
    let terms = ConcertTaxTerms::load(&tx, concert_id, seller).await?;
    let mut to_mail = issue_missing(&tx, concert_id, &terms, &mut orders).await?;

    for row in &due {
        let Some(mailed) = row.get::<_, Option<i32>>("mailed_documents") else { continue };
        let order = orders.iter().find(|order| order.entry == row.get::<_, i64>("entry"));
        to_mail.extend(order.filter(|it| it.issued.len() as i32 > mailed).map(|it| it.entry));
    }
    store_mails(&tx, db, concert_id, &to_mail).await?;
    db_fail_point!("invoices.before_commit");
    tx.commit().await?;
    db_fail_point!("invoices.after_commit");
    Ok(due.len() as u64)
}

/// Notes that a mail has only the first documents of an order, so that another brings the rest.
pub(crate) async fn mail_rest_later(
    db: &Db,
    concert_id: i32,
    entry: i64,
    mailed: usize,
) -> Result<(), DbError> {
    db.execute(NOTE_MAILED.sql, &[&concert_id, &entry, &(mailed as i32)]).await.map(drop)
}

/// Stores a mail with the documents for each of these orders.
pub(super) async fn store_mails(
    tx: &Transaction<'_>,
    db: &Db,
    concert_id: i32,
    entries: &BTreeSet<i64>,
) -> Result<(), DbError> {
    let orders: Vec<_> =
        entries.iter().map(|entry| NotificationSubject::order(concert_id, *entry)).collect();
    let event = NotificationEvent::InvoiceIssued;
    notifications::store(tx, db.enabled_channels(), event, orders.into_iter()).await
}

/// Issues the documents that these orders lack; needs the numbering's lock. Returns the orders that
/// got one which no mail about a sale or a refund brings.
pub(super) async fn issue_missing(
    tx: &Transaction<'_>,
    concert_id: i32,
    terms: &ConcertTaxTerms,
    orders: &mut [DueOrder],
) -> Result<BTreeSet<i64>, DbError> {
    let missing: Vec<_> = orders.iter().map(DueOrder::missing_documents).collect();
    let count: usize = missing.iter().map(Vec::len).sum();
    let mut to_mail = BTreeSet::new();
    if count == 0 {
        return Ok(to_mail);
    }
    if terms.seller.vat_id.is_none() {
        static WARNING: Once = Once::new();
        WARNING.call_once(|| tracing::warn!(concert_id, "invoices.vat_id_missing"));
    }

    let mut batch = take_numbers(tx, count as i32).await?;
    db_fail_point!("invoices.after_numbers");
    for (order, documents) in orders.iter_mut().zip(missing) {
        for amounts in documents {
            order.issue(&amounts, batch.next_number(), batch.taken_at, terms);
            batch.add_newest(order.entry, Some(order.user.to_uuid()), &order.issued);
            if !order.has_own_mail(&amounts) {
                to_mail.insert(order.entry);
            }
        }
    }
    batch.store(tx, concert_id).await?;
    Ok(to_mail)
}

/// Consecutive positions of a series, and the columns of the documents that fill them.
pub(super) struct NumberedBatch {
    series: String,
    next_position: i32,
    pub(super) taken_at: Timestamp,
    positions: Vec<i32>,
    entries: Vec<i64>,
    ordinals: Vec<i32>,
    users: Vec<Option<Uuid>>,
    documents: Vec<Json<Invoice>>,
}

impl NumberedBatch {
    pub(super) fn next_number(&self) -> String {
        Invoice::number_of(&self.series, self.next_position)
    }

    /// Adds the last of an order's documents, which has [`Self::next_number`].
    pub(super) fn add_newest(&mut self, entry: i64, user: Option<Uuid>, issued: &[Invoice]) {
        let Some(document) = issued.last() else { return };
        self.positions.push(self.next_position);
        self.next_position += 1;
        self.entries.push(entry);
        self.ordinals.push(issued.len() as i32);
        // A document without a name must not lead to a person: it stays when they are forgotten.
        self.users.push(user.filter(|_| document.buyer.is_some()));
        self.documents.push(Json(document.clone()));
    }

    pub(super) async fn store(&self, tx: &Transaction<'_>, concert_id: i32) -> Result<(), DbError> {
        let Self { series, positions, entries, ordinals, users, documents, .. } = self;
        let values: [&(dyn ToSql + Sync); 7] =
            [series, &concert_id, positions, entries, ordinals, users, documents];
        execute(tx, STORE_DOCUMENTS.sql, &values).await.map(drop)
    }
}

/// Begins a new series if the current one is from another database or registration.
pub(super) async fn take_numbers(
    tx: &Transaction<'_>,
    count: i32,
) -> Result<NumberedBatch, DbError> {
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
    Ok(NumberedBatch {
        series: row.get("series"),
        next_position: row.get::<_, i32>("last_position") - count + 1,
        taken_at: Timestamp::from_datetime(row.get("taken_at")),
        positions: Vec::new(),
        entries: Vec::new(),
        ordinals: Vec::new(),
        users: Vec::new(),
        documents: Vec::new(),
    })
}

fn random_name() -> String {
    let letter = |_| char::from(SERIES_ALPHABET[rand::random_range(0..SERIES_ALPHABET.len())]);
    (0..SERIES_CHARS).map(letter).collect()
}
