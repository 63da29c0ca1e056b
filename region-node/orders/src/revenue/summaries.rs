//! The transaction that replaces the summaries of changed orders, and corrects the revenue.

use crate::export::tickets::{OrderLines, TicketReader, read_personal_codes};
use crate::limits::SUMMARY_BATCH_MAX;
use deadpool_postgres::Transaction;
use futures::future::BoxFuture;
use region_api::revenue::{RevenueSums, day_key};
use region_api::{CodeTable, ConcertName, Currency, NameError, RegionName, Timestamp, VenueZone};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use store::db::statements::statements;
use store::db::{Db, DbError, execute, query, query_one};
use tokio_postgres::types::Json;
use uuid::Uuid;

/// With a concert's id, the key of the advisory lock on its summaries (an arbitrary number).
const SUMMARY_LOCK: i32 = 0x626f_7822;

/// Adds `changed.shares` to the revenue of the concert `$1`, multiplied by `changed.sign`.
macro_rules! add_to_revenue {
    () => {
        "
INSERT INTO revenue AS r
SELECT $1, day, tier, category, changed.code, currency, sum(sign * orders), sum(sign * tickets),
       sum(sign * refunded_tickets), sum(sign * paid), sum(sign * refunded), sum(sign * tax),
       sum(sign * tax_refunded), sum(sign * fees), sum(sign * owed), sum(sign * disputed),
       sum(sign * at_provider)
FROM changed, jsonb_populate_recordset(NULL::revenue, shares) GROUP BY 2, 3, 4, 5, 6
ON CONFLICT ON CONSTRAINT revenue_pkey DO UPDATE SET orders = r.orders + excluded.orders,
    tickets = r.tickets + excluded.tickets, paid = r.paid + excluded.paid,
    refunded_tickets = r.refunded_tickets + excluded.refunded_tickets,
    refunded = r.refunded + excluded.refunded, tax = r.tax + excluded.tax,
    tax_refunded = r.tax_refunded + excluded.tax_refunded, fees = r.fees + excluded.fees,
    owed = r.owed + excluded.owed, disputed = r.disputed + excluded.disputed,
    at_provider = r.at_provider + excluded.at_provider"
    };
}

statements! {
    /// A lost commit only leaves its orders due, so it need not wait for the disk.
    LOCK_SUMMARIES finds [] returns SummarisedConcert {
        is_locked: bool, region: String, concert: String, time_zone: Option<String>,
        is_deleted: bool,
    } = "
SELECT pg_try_advisory_xact_lock($2, $1) AS is_locked, (SELECT region FROM region), concert,
       time_zone, deleted_at IS NOT NULL AS is_deleted,
       settings -> 'personal_codes' AS personal_codes,
       set_config('synchronous_commit', 'off', true)
FROM concert WHERE concert_id = $1";

    TAKE_DUE finds ["summary_due_pkey(concert_id)"] returns DueSummary {
        scope: String, entry: i64, copied_user: Option<Uuid>,
    } = "
WITH oldest AS MATERIALIZED (
    SELECT ctid FROM summary_due WHERE concert_id = $1 AND coalesce(retry_at <= now(), true)
    ORDER BY due_id LIMIT $2
)
DELETE FROM summary_due WHERE ctid = ANY (ARRAY(SELECT ctid FROM oldest))
RETURNING scope, entry, copied_user";

    /// Notes the orders of `$3` tickets after the entry `$2`, and where to go on.
    NOTE_LATER finds ["ticket_concert_id_entry_number_key(concert_id, entry)"] = "
WITH page AS MATERIALIZED (
    SELECT entry FROM ticket WHERE concert_id = $1 AND entry > $2 ORDER BY entry LIMIT $3
)
INSERT INTO summary_due (concert_id, scope, entry)
SELECT $1, 'later', max(entry) FROM page HAVING count(*) = $3
UNION ALL SELECT $1, 'order', entry FROM page GROUP BY entry";

    /// Also notes the orders that have another heir by now.
    NOTE_INHERITED finds [
        "ticket_copy_not_cancelled(concert)", "ticket_copy_ended(concert)",
        "order_summary_concert(concert_id)",
    ] = "
INSERT INTO summary_due (concert_id, entry, copied_user)
SELECT concert_id, entry, user_hash FROM written_off_ticket WHERE concert_id = $1
UNION (
    SELECT concert_id, entry, copied_user FROM order_summary
    WHERE concert_id = $1 AND copied_user IS NOT NULL ORDER BY sold_at
)";

    /// At the full minute, so that several rows of one order are taken together and become one.
    NOTE_AGAIN finds [] = "
INSERT INTO summary_due (concert_id, entry, copied_user, retry_at)
VALUES ($1, $2, $3, date_trunc('minute', now()) + interval '1 minute')";

    REMOVE_SUMMARIES finds ["order_summary_pkey(entry, concert_id)"] = concat!("
WITH outdated AS MATERIALIZED (
    SELECT s.ctid FROM unnest($2::bigint[], $3::uuid[]) due (entry, copied_user)
    CROSS JOIN LATERAL (
        SELECT ctid, copied_user FROM order_summary s
        WHERE s.entry = due.entry AND s.concert_id = $1 ORDER BY region OFFSET 0
    ) s WHERE s.copied_user IS NOT DISTINCT FROM due.copied_user
), changed AS (
    DELETE FROM order_summary WHERE ctid = ANY (ARRAY(SELECT ctid FROM outdated))
    RETURNING code, shares, -1 AS sign
)", add_to_revenue!());

    ADD_SUMMARIES finds ["order_code_pkey(concert_id, entry, user_hash)"] = concat!("
WITH changed AS (
    INSERT INTO order_summary (concert_id, entry, region, sold_at, copied_user, number, tier,
        currency, paid_by, tickets, refunded_tickets, paid, refunded, owed, disputed, shares,
        has_words, code)
    SELECT $1::integer, entry, region, sold_at, copied_user, number, tier, currency, paid_by,
        tickets, refunded_tickets, paid, refunded, owed, disputed, shares, true, concat_ws('+', (
            SELECT c.code FROM order_code c WHERE s.copied_user IS NULL AND c.concert_id = $1
                AND c.entry = s.entry AND c.user_hash = (given ->> 'user_hash')::uuid),
            nullif(s.code, ''))
    FROM jsonb_array_elements($2) given, jsonb_populate_record(NULL::order_summary, given) s
    ON CONFLICT DO NOTHING RETURNING code, shares, 1 AS sign
)", add_to_revenue!());
}

/// The outcome of one transaction.
pub(super) enum SummaryBatch {
    /// Another transaction works on the concert.
    Busy,
    Done,
}

/// Entry and `copied_user` of orders.
type SummaryKeys = BTreeSet<(i64, Option<Uuid>)>;

/// A row for `order_summary`.
#[derive(Debug, Serialize)]
struct NewOrderSummary {
    entry: i64,
    region: RegionName,
    sold_at: Timestamp,
    user_hash: Uuid,
    copied_user: Option<Uuid>,
    number: String,
    tier: String,
    currency: Currency,
    paid_by: String,
    #[serde(flatten)]
    total: RevenueSums,
    shares: Vec<RevenueShare>,
    /// The series of its personal code, or empty. A shared code, for a discount, replaces it.
    code: String,
}

/// An order's tickets of one category.
#[derive(Debug, Serialize)]
struct RevenueShare {
    day: String,
    tier: String,
    category: String,
    currency: Currency,
    #[serde(flatten)]
    sums: RevenueSums,
}

impl NewOrderSummary {
    fn of(order: &OrderLines, copied_user: Option<Uuid>, zone: &VenueZone) -> Self {
        let first = &order.lines[0];
        let mut total = RevenueSums { orders: 1, ..RevenueSums::default() };
        let mut by_category = BTreeMap::from([(first.category.clone(), total)]);
        for line in &order.lines {
            *by_category.entry(line.category.clone()).or_default() += RevenueSums::of_ticket(line);
            total += RevenueSums::of_ticket(line);
        }

        let shares = by_category.into_iter().map(|(category, sums)| RevenueShare {
            day: day_key(Some(zone), first.time),
            tier: first.tier.clone().unwrap_or_default(),
            category: category.unwrap_or_default(),
            currency: first.currency,
            sums,
        });
        Self {
            entry: order.entry,
            region: first.region.clone(),
            sold_at: first.time,
            user_hash: order.user,
            copied_user,
            number: first.order.clone().unwrap_or_default(),
            tier: first.tier.clone().unwrap_or_default(),
            currency: first.currency,
            paid_by: first.paid_by.clone(),
            total,
            shares: shares.collect(),
            code: first.code_series.as_ref().map(|it| format!("series:{it}")).unwrap_or_default(),
        }
    }
}

/// Applies the oldest changes of a concert's orders.
pub(super) fn summarise_batch<'a>(
    db: &'a Db,
    concert_id: i32,
    shop_zone: &'a VenueZone,
) -> BoxFuture<'a, Result<SummaryBatch, DbError>> {
    Box::pin(async move {
        let mut client = db.client().await?;
        let tx = client.transaction().await?;
        let row = query_one(&tx, LOCK_SUMMARIES.sql, &[&concert_id, &SUMMARY_LOCK]).await?;
        let concert = SummarisedConcert::read(&row);
        if !concert.is_locked {
            return Ok(SummaryBatch::Busy);
        }

        // The orders are read afterwards. A change that this reading misses has a row of its own.
        let mut keys = SummaryKeys::new();
        for row in query(&tx, TAKE_DUE.sql, &[&concert_id, &SUMMARY_BATCH_MAX]).await? {
            let DueSummary { scope, entry, copied_user } = DueSummary::read(&row);
            if scope == "later" {
                execute(&tx, NOTE_LATER.sql, &[&concert_id, &entry, &SUMMARY_BATCH_MAX]).await?;
            } else if scope == "inherited" {
                execute(&tx, NOTE_INHERITED.sql, &[&concert_id]).await?;
            } else {
                keys.insert((entry, copied_user));
            }
        }
        if !keys.is_empty() && !concert.is_deleted {
            let codes = read_personal_codes(&row)?;
            replace_readable(&tx, concert_id, &concert, &codes, keys, shop_zone).await?;
        }
        tx.commit().await?;
        Ok(SummaryBatch::Done)
    })
}

/// Halves a failing batch until the unreadable orders are alone. These keep their former summaries
/// and are tried once a minute, so the figures count as incomplete until they are repaired.
async fn replace_readable(
    tx: &Transaction<'_>,
    concert_id: i32,
    concert: &SummarisedConcert,
    codes: &CodeTable,
    keys: SummaryKeys,
    shop_zone: &VenueZone,
) -> Result<(), DbError> {
    let (mut parts, mut unreadable) = (vec![keys], Vec::new());
    while let Some(mut part) = parts.pop() {
        let Some(middle) = part.iter().nth(part.len() / 2).copied() else { continue };
        tx.batch_execute("SAVEPOINT part").await?;
        let error = match replace_summaries(tx, concert_id, concert, codes, &part, shop_zone).await
        {
            Ok(()) => continue,
            Err(error) if error.is_transient() => return Err(error),
            Err(error) => error,
        };
        tx.batch_execute("ROLLBACK TO part; RELEASE part").await?;

        if part.len() > 1 {
            parts.push(part.split_off(&middle));
            parts.push(part);
        } else {
            let (entry, copied_user) = middle;
            unreadable.push((entry, error));
            execute(tx, NOTE_AGAIN.sql, &[&concert_id, &entry, &copied_user]).await?;
        }
    }
    if let Some((entry, error)) = unreadable.first() {
        let orders = unreadable.len();
        tracing::warn!(%error, concert_id, entry, orders, "revenue.order_unreadable");
    }
    Ok(())
}

async fn replace_summaries(
    tx: &Transaction<'_>,
    concert_id: i32,
    concert: &SummarisedConcert,
    codes: &CodeTable,
    keys: &SummaryKeys,
    shop_zone: &VenueZone,
) -> Result<(), DbError> {
    let corrupt = |error: NameError| DbError::Corrupt(error.to_string());
    let zone = concert.time_zone.clone();
    let zone = zone.map_or_else(|| shop_zone.clone(), VenueZone::from_stored);
    let region = &RegionName::new(&concert.region).map_err(corrupt)?;
    let concert = &ConcertName::new(&concert.concert).map_err(corrupt)?;
    let (seat_map, wheelchair_tiers) = (None, Vec::new());
    let reader =
        TicketReader { tx, region, concert, concert_id, seat_map, wheelchair_tiers, codes };

    let mut summaries = Vec::new();
    let own: Vec<i64> = keys.iter().filter(|key| key.1.is_none()).map(|key| key.0).collect();
    for order in reader.own_orders(&own).await? {
        summaries.push(NewOrderSummary::of(&order, None, &zone));
    }
    let buyers: BTreeSet<Uuid> = keys.iter().filter_map(|key| key.1).collect();
    if !buyers.is_empty() {
        for order in reader.inherited_orders(&Vec::from_iter(buyers)).await? {
            if keys.contains(&(order.entry, Some(order.user))) {
                summaries.push(NewOrderSummary::of(&order, Some(order.user), &zone));
            }
        }
    }

    let (entries, copied_users): (Vec<i64>, Vec<Option<Uuid>>) = keys.iter().copied().unzip();
    execute(tx, REMOVE_SUMMARIES.sql, &[&concert_id, &entries, &copied_users]).await?;
    execute(tx, ADD_SUMMARIES.sql, &[&concert_id, &Json(summaries)]).await?;
    crate::name_words::index(tx, concert_id, &own).await
}
