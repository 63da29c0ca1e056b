//! Deletes the rows of archived concerts, but keeps their invoices, revenue and payment ids.
//!
//! Every batch is a transaction of its own and can be repeated, also by several nodes at once. The
//! concert's own row stays as its summary, and `deleted_at` there says that nothing else is left,
//! except for the ids of passes that Google Wallet still has to empty.

use crate::limits::{ARCHIVED_PAYMENT_MONTHS, DELETION_BATCH_ROWS, DELETION_CONCERTS_MAX};
use crate::notifications::sql::contact::keep_invoice_recipients;
use queue::ConcertQueue;
use region_api::wire::settlement::ArchivedPayment;
use region_api::{ConcertName, Timestamp};
use store::db::statements::{SaleStatement, statements};
use store::db::{Db, DbError, ReadColumns as _, db_fail_point};
use time::OffsetDateTime;
use tokio_postgres::Row;

/// Deletes at most `$2` rows of the concerts `$1`. Returns how many it found: another node may have
/// deleted them first.
macro_rules! delete_batch {
    ($table:literal, $condition:expr) => {
        concat!(
            "WITH batch AS MATERIALIZED (SELECT ctid FROM ",
            $table,
            " WHERE ",
            $condition,
            " LIMIT $2), deleted AS (DELETE FROM ",
            $table,
            " WHERE ctid = ANY (ARRAY(SELECT ctid FROM batch))) SELECT count(*) FROM batch"
        )
    };
    ($table:literal) => {
        delete_batch!($table, "concert_id = ANY ($1)")
    };
}

/// For tables that have the names of concerts.
macro_rules! by_name {
    () => {
        "concert = ANY (ARRAY(SELECT c.concert FROM concert c WHERE c.concert_id = ANY ($1)))"
    };
}

statements! {
    PAYMENTS finds ["payment_reservation(concert_id)", "webhook_event_intent(payload)"] = "
WITH batch AS MATERIALIZED (SELECT ctid FROM payment WHERE concert_id = ANY ($1) LIMIT $2),
deleted AS (DELETE FROM payment WHERE ctid = ANY (ARRAY(SELECT ctid FROM batch)) RETURNING *),
kept AS (
    INSERT INTO archived_payment (intent, concert_id, region, entry, amount, currency, status)
    SELECT intent, concert_id, (SELECT region FROM region), entry, amount, currency, status
    FROM deleted ON CONFLICT DO NOTHING
), events AS (
    DELETE FROM webhook_event
    WHERE payload ->> 'intent' = ANY (ARRAY(SELECT intent FROM deleted))
        AND processed_at IS NOT NULL
)
SELECT count(*) FROM batch";

    /// Money that arrives after the archive was written still has to go back. A refund that was
    /// paid without the provider stays, because the provider keeps listing it as failed.
    REFUNDS finds ["refund_concert(concert_id)"] = delete_batch!(
        "refund", "concert_id = ANY ($1) AND done_at IS NOT NULL AND paid_otherwise = 0"
    );
    HAND_REFUNDS finds [] = delete_batch!("hand_refund");
    REVERSALS finds ["reversal_concert(concert_id)"] = delete_batch!("reversal");
    TICKETS finds ["ticket_concert_id_entry_number_key(concert_id)"] = delete_batch!("ticket");
    CONTACTS finds ["contact_pkey(concert_id)"] = concat!("
WITH batch AS MATERIALIZED (SELECT ctid FROM contact WHERE concert_id = ANY ($1) LIMIT $2),
deleted AS (DELETE FROM contact WHERE ctid = ANY (ARRAY(SELECT ctid FROM batch)) RETURNING *),
kept AS (", keep_invoice_recipients!(), ")
SELECT count(*) FROM batch");
    BILLING_ADDRESSES finds ["billing_address_pkey(concert_id)"] = delete_batch!("billing_address");
    JOIN_DISCOUNTS finds ["join_discount_pkey(concert_id)"] = delete_batch!("join_discount");
    JOIN_BATCHES finds [] = delete_batch!("join_batch");
    JOIN_PRICES finds ["join_prices_pkey(concert_id)"] = delete_batch!("join_prices");
    CONDITIONS finds ["accepted_conditions_pkey(concert_id)"] =
        delete_batch!("accepted_conditions");
    INVOICES_DUE finds ["invoice_due_pkey(concert_id)"] = delete_batch!("invoice_due");
    ORDER_CODES finds ["order_code_pkey(concert_id)"] = delete_batch!("order_code");
    SUMMARIES finds ["order_summary_concert(concert_id)"] = "
WITH batch AS MATERIALIZED (
    SELECT ctid FROM order_summary WHERE concert_id = ANY ($1) ORDER BY concert_id, sold_at LIMIT $2
), deleted AS (
    DELETE FROM order_summary WHERE ctid = ANY (ARRAY(SELECT ctid FROM batch)) RETURNING *
), kept AS (
    INSERT INTO box_office_revenue SELECT concert_id, paid_by, shares FROM deleted
    WHERE paid_by IN ('guest', 'cash', 'terminal')
)
SELECT count(*) FROM batch";
    DUE_SUMMARY finds ["summary_due_pkey(concert_id)"] =
        "SELECT FROM summary_due WHERE concert_id = ANY ($1) LIMIT 1";
    NOTIFICATIONS finds ["notification_reservation(concert_id)"] = delete_batch!("notification");
    TRACES finds [] = delete_batch!("trace", by_name!());
    /// The outbox has only the rows of the last seconds.
    OUTBOX finds ["outbox"] = delete_batch!("outbox");
    DEFERRED_QUEUE finds ["waitlist_pkey(concert_id)"] = delete_batch!("waitlist");
    UNSEEN_HOLDS finds ["unseen_hold_pkey(concert_id)"] = delete_batch!("unseen_hold");
    RESERVATIONS finds ["reservation_pkey(concert_id)"] = delete_batch!("reservation");
    SALES_TO_ROLL_UP finds ["sale_to_roll_up_pkey(concert_id)"] = delete_batch!("sale_to_roll_up");
    SALES_ROLLUP finds ["sales_rollup_pkey(concert_id)"] = delete_batch!("sales_rollup");
    LEDGER finds ["ledger_concert(concert_id)"] = delete_batch!("ledger");
    /// Payment ids of copied tickets are kept too, because the region that sold them may be lost.
    /// The copies of a cancelled concert are void.
    COPIES finds ["ticket_copy_not_cancelled(concert)", "ticket_copy_ended(concert)"] = concat!("
WITH batch AS MATERIALIZED (
    SELECT ctid FROM ticket_copy WHERE ", by_name!(), " AND refund_owed IS NULL
    UNION ALL SELECT ctid FROM ticket_copy WHERE ", by_name!(), " AND status <> 'valid'
    LIMIT $2
), deleted AS (
    DELETE FROM ticket_copy WHERE ctid = ANY (ARRAY(SELECT ctid FROM batch)) RETURNING *
), kept AS (
    INSERT INTO archived_payment (intent, concert_id, region, entry, amount, currency, status)
    SELECT intent, (SELECT concert_id FROM concert c WHERE c.concert = d.concert), region, entry,
           amount, currency, 'copied'
    FROM deleted d WHERE intent IS NOT NULL ON CONFLICT DO NOTHING
)
SELECT count(*) FROM batch");
    BUYER_QUESTIONS finds ["buyer_question_pkey(concert)"] =
        delete_batch!("buyer_question", by_name!());
    DOOR_EVENTS finds ["door_event_concert(concert)"] = delete_batch!("door_event", by_name!());
    /// Such a row loses its ticket here, and is deleted when Google has emptied its pass.
    GOOGLE_PASSES finds ["google_pass_concert(concert_id)"] = "
WITH batch AS MATERIALIZED (
    SELECT ctid FROM google_pass
    WHERE concert_id = ANY ($1) AND ticket_id <> '00000000-0000-0000-0000-000000000000' LIMIT $2
), due AS (
    UPDATE google_pass
    SET ticket_id = '00000000-0000-0000-0000-000000000000', holder_hash = NULL, due_at = now()
    WHERE ctid = ANY (ARRAY(SELECT ctid FROM batch))
)
SELECT count(*) FROM batch";
    HOLD_INTENTS finds ["hold_intent_pkey(concert_id)"] = delete_batch!("hold_intent");
    CARD_CHARGES finds ["card_charge_pkey(concert_id)"] = delete_batch!("card_charge");
    DRAW_ENTRIES finds ["draw_entry_pkey(concert_id)"] = delete_batch!("draw_entry");
    DRAW_WISHES finds ["draw_wish_pkey(concert_id)"] = delete_batch!("draw_wish");
    DRAW_PLACES finds ["draw_place_entry(concert_id)"] = delete_batch!("draw_place");
    LIST_ENTRIES finds ["list_entry_pkey(concert_id)"] = delete_batch!("list_entry");
    LIST_DUE finds [] = delete_batch!("list_due");
    REJECTED_RANGES finds [] = delete_batch!("rejected_range");
    MESSAGES finds [] = delete_batch!("message");
    GENERATIONS finds [] = delete_batch!("queue_generation");
    GLOBAL_STOCK finds [] = delete_batch!("global_stock");
    FORMER_LIMITS finds [] = delete_batch!("former_limits");
    QUOTA finds [] = delete_batch!("quota");
    TIERS finds [] = delete_batch!("tier");

    /// A repeated webhook was recognised when it was stored.
    RECORD_EVENT finds ["payment_pkey(intent)"] = "
WITH recorded AS (
    UPDATE archived_payment
    SET late_events = late_events || jsonb_build_object('kind', $2::text, 'at', $3::text)
    WHERE intent = $1 RETURNING concert_id, status
)
SELECT c.concert, found.status FROM (
    SELECT concert_id, status FROM recorded
    UNION ALL SELECT concert_id, NULL FROM payment WHERE intent = $1
) found
CROSS JOIN LATERAL (SELECT * FROM concert c WHERE c.concert_id = found.concert_id LIMIT 1) c
WHERE c.archived_at IS NOT NULL LIMIT 1";
}

/// In the order that the foreign keys require.
const DELETIONS: &[SaleStatement] = &[
    SUMMARIES,
    ORDER_CODES,
    LIST_ENTRIES,
    PAYMENTS,
    REFUNDS,
    HAND_REFUNDS,
    REVERSALS,
    TICKETS,
    CONTACTS,
    BILLING_ADDRESSES,
    JOIN_DISCOUNTS,
    JOIN_BATCHES,
    JOIN_PRICES,
    CONDITIONS,
    TRACES,
    NOTIFICATIONS,
    MESSAGES,
    OUTBOX,
    DEFERRED_QUEUE,
    UNSEEN_HOLDS,
    RESERVATIONS,
    INVOICES_DUE,
    SALES_TO_ROLL_UP,
    SALES_ROLLUP,
    LEDGER,
    COPIES,
    BUYER_QUESTIONS,
    DOOR_EVENTS,
    GOOGLE_PASSES,
    HOLD_INTENTS,
    CARD_CHARGES,
    DRAW_ENTRIES,
    DRAW_WISHES,
    DRAW_PLACES,
    REJECTED_RANGES,
    GENERATIONS,
    GLOBAL_STOCK,
    FORMER_LIMITS,
    QUOTA,
    LIST_DUE,
    TIERS,
];

/// An archived concert that still has rows or keys.
#[derive(Debug, Clone)]
pub struct ConcertToDelete {
    pub queue: ConcertQueue,
    /// The highest generation of its shards.
    pub last_generation: u16,
    /// Milliseconds since it was archived here.
    pub archived_for_ms: u64,
}

/// Loads the next concerts to delete, in the order of their archiving.
pub async fn load_due(db: &Db) -> Result<Vec<ConcertToDelete>, DbError> {
    let select = "
        SELECT concert_id, shards,
               (extract(epoch FROM now() - archived_at) * 1000)::bigint AS archived_for_ms,
               (SELECT coalesce(max(generation), 0::smallint) FROM queue_generation g
                WHERE g.concert_id = c.concert_id) AS last_generation
        FROM concert c WHERE archived_at IS NOT NULL AND deleted_at IS NULL
        ORDER BY archived_at LIMIT $1";
    let read = |row: &Row| ConcertToDelete {
        queue: ConcertQueue { concert_id: row.get("concert_id"), shards: row.small("shards") },
        last_generation: row.small("last_generation"),
        archived_for_ms: row.number("archived_for_ms"),
    };
    Ok(db.query(select, &[&DELETION_CONCERTS_MAX]).await?.iter().map(read).collect())
}

/// Deletes all rows of these concerts, which [`load_due`] returned. Their keys in Redis have to be
/// deleted before, because the rows tell which ones there are.
pub async fn delete_rows(db: &Db, concert_ids: &[i32]) -> Result<u64, DbError> {
    let mut rows = 0;
    for deletion in DELETIONS {
        while let found @ 1.. =
            db.query_one(deletion.sql, &[&concert_ids, &DELETION_BATCH_ROWS]).await?.number("count")
        {
            rows += found;
            db_fail_point!("archive.after_batch");
        }
    }
    let done = "UPDATE concert SET deleted_at = coalesce(deleted_at, now()), has_queue = false
                WHERE concert_id = ANY ($1)";
    db.execute(done, &[&concert_ids]).await?;
    Ok(rows)
}

/// Concerts whose rows were deleted, and the time to continue from.
#[derive(Debug)]
pub struct DeletedConcerts {
    /// Id and name of each.
    pub concerts: Vec<(i32, ConcertName)>,
    /// The latest deletion.
    pub until: OffsetDateTime,
}

/// Loads the concerts whose rows were deleted after `after`. Includes the last minute again,
/// because transactions do not commit in the order of their times.
pub(crate) async fn load_deleted(
    db: &Db,
    after: OffsetDateTime,
) -> Result<DeletedConcerts, DbError> {
    let select = "SELECT concert_id, concert, least(deleted_at, now() - interval '1 minute') AS at
                  FROM concert WHERE deleted_at > $1 ORDER BY deleted_at";
    let rows = db.query(select, &[&after]).await?;
    let read =
        |row: &Row| Some((row.get("concert_id"), ConcertName::new(row.get("concert")).ok()?));
    let until = rows.last().map_or(after, |row| row.get("at"));
    Ok(DeletedConcerts { concerts: rows.iter().filter_map(read).collect(), until })
}

/// Deletes one batch of the payment ids that were kept long enough. Returns their number.
pub(crate) async fn delete_expired_payments(db: &Db) -> Result<u64, DbError> {
    let delete = "
        DELETE FROM archived_payment WHERE ctid = ANY (ARRAY(
            SELECT ctid FROM archived_payment
            WHERE archived_at < now() - make_interval(months => $1)
            ORDER BY archived_at LIMIT $2))";
    db.execute(delete, &[&ARCHIVED_PAYMENT_MONTHS, &DELETION_BATCH_ROWS]).await
}

/// Finds a payment for an archived concert.
pub async fn find_payment(db: &Db, intent: &str) -> Result<Option<ArchivedPayment>, DbError> {
    let select = "
        SELECT json_build_object('intent', intent, 'concert', c.concert,
            'archive_sha256', coalesce(c.archive_sha256, ''), 'region', region, 'entry', entry,
            'price', json_build_object('amount', amount, 'currency', currency), 'status', status,
            'kept_until', to_char((p.archived_at + make_interval(months => $2)) AT TIME ZONE 'UTC',
                'YYYY-MM-DD\"T\"HH24:MI:SS.MS\"Z\"'),
            'late_events', late_events)::text
        FROM archived_payment p JOIN concert c USING (concert_id) WHERE intent = $1";
    let row = db.query_opt(select, &[&intent, &ARCHIVED_PAYMENT_MONTHS]).await?;
    let payment = row.map(|row| serde_json::from_str(row.get(0))).transpose();
    payment.map_err(|error| DbError::Corrupt(format!("archived payment: {error}")))
}

/// Whether a webhook is about an archived concert.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LateEventRecord {
    /// No: it has to be applied.
    NotArchived,
    /// Yes, and it is recorded with the payment id.
    Recorded {
        /// Whether the payment was cancelled, so that money for it has to go back.
        was_cancelled: bool,
    },
}

/// Records and logs a webhook if its payment is for an archived concert. Fails while the payment is
/// not yet among the archived ones, so that the webhook is tried again.
pub(crate) async fn record_late_event(
    db: &Db,
    intent: &str,
    kind: &str,
) -> Result<LateEventRecord, DbError> {
    let at = Timestamp::from_ms(store::clock::now_ms()).to_string();
    let Some(row) = db.query_opt(RECORD_EVENT.sql, &[&intent, &kind, &at]).await? else {
        return Ok(LateEventRecord::NotArchived);
    };
    let status = row.get::<_, Option<&str>>("status").ok_or(DbError::ConcurrentWrite)?;
    let concert: &str = row.get("concert");
    tracing::warn!(concert, payment.intent = intent, kind, "payments.event_after_archive");
    Ok(LateEventRecord::Recorded { was_cancelled: status == "cancelled" })
}
