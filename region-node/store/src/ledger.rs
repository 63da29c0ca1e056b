//! Pages of a concert's tables with its current state, for auditors. Each page is one consistent
//! snapshot; [`send_snapshot`] takes all pages from the same one.
//!
//! PostgreSQL returns the rows as JSON whose field names are the column names, so that nothing is
//! added or left out in between.
//!
//! Invariants: never returns a payment's client secret, never takes a lock.

use crate::concerts::{self, ConcertRow};
use crate::db::{Db, DbError, ReadColumns as _, query_one, query_opt, to_i64, to_u64};
use crate::limits::{LEDGER_PAGE_SEAT_RUNS_MAX, LEDGER_READER_SILENCE_MAX};
use common::http::Refusal;
use deadpool_postgres::Transaction;
use region_api::wire::ledger::{
    DrawRow, GenerationRow, LedgerCursor, LedgerCursorError, LedgerPage, LedgerRow, LedgerRows,
    LedgerState, LedgerTable, LedgerTableCount, QuotaRow,
};
use region_api::{Code, ConcertName, Timestamp};
use serde::de::DeserializeOwned;
use tokio::sync::mpsc;
use tokio_postgres::IsolationLevel;
use tokio_postgres::types::ToSql;

/// Why a page cannot be returned.
#[derive(Debug, thiserror::Error)]
pub enum LedgerPageError {
    /// `after` is not the `next` value of a page.
    #[error(transparent)]
    Cursor(#[from] LedgerCursorError),
    /// See [`DbError`]; [`DbError::NoConcert`] if there is no such concert.
    #[error(transparent)]
    Db(#[from] DbError),
}

impl From<tokio_postgres::Error> for LedgerPageError {
    fn from(error: tokio_postgres::Error) -> Self {
        Self::Db(error.into())
    }
}

type Parameter = Box<dyn ToSql + Sync + Send>;

/// Loads at most `most` rows after `after`, with the current state of the concert.
pub async fn load_page(
    db: &Db,
    concert: &ConcertName,
    after: &LedgerCursor,
    most: u32,
) -> Result<LedgerPage, LedgerPageError> {
    let (columns, key, keys) = select(after)?;
    let mut client = db.client().await?;
    let tx = begin_snapshot(&mut client).await?;
    let state = load_state(&tx, concert).await?;
    let table = after.table.as_str();
    let condition = if keys.is_empty() {
        String::new()
    } else {
        let numbers: Vec<String> = (0..keys.len()).map(|n| format!("${}", n + 3)).collect();
        format!("AND ({key}) > ({})", numbers.join(", "))
    };
    let query = format!(
        "SELECT coalesce(json_agg(row_to_json(t)), '[]')::text
         FROM (SELECT {columns} FROM {table}
               WHERE concert_id = $1 {condition} ORDER BY {key} LIMIT $2) t"
    );
    let most_rows = i64::from(most);
    let mut values: Vec<&(dyn ToSql + Sync)> = vec![&state.concert_id, &most_rows];
    values.extend(keys.iter().map(|key| &**key as &(dyn ToSql + Sync)));
    let text: String = tx.query_one(&query, &values).await?.get(0);
    tx.commit().await?;
    let rows = parse_rows(after.table, &text)?;
    Ok(split_into_pages(&state, rows, most as usize).swap_remove(0))
}

/// Sends all pages of a concert, with at most `most` rows each, from one snapshot. Leaves out empty
/// tables. Ends early if the receiver is gone or takes no page for too long.
pub async fn send_snapshot(
    db: &Db,
    concert: &ConcertName,
    most: u16,
    pages: &mpsc::Sender<LedgerPage>,
) -> Result<(), LedgerPageError> {
    let mut client = db.client().await?;
    let tx = begin_snapshot(&mut client).await?;
    let state = load_state(&tx, concert).await?;

    // A page of the last table marks the end, so it is sent even without rows.
    for count in state.counts.iter().filter(|it| it.rows > 0 || state.counts.ends_with(&[**it])) {
        let (columns, key, _) = select(&LedgerCursor::first_row(count.kind))?;
        let query = format!(
            "SELECT row_to_json(t)::text
             FROM (SELECT {columns} FROM {} WHERE concert_id = $1 ORDER BY {key}) t",
            count.kind.as_str()
        );
        let portal = tx.bind(query.as_str(), &[&state.concert_id]).await?;
        for _ in 0..=count.rows / u64::from(most) {
            let found = tx.query_portal(&portal, most.into()).await?;
            let texts: Vec<&str> = found.iter().map(|row| row.get(0)).collect();
            let rows = parse_rows(count.kind, &format!("[{}]", texts.join(",")))?;
            for page in split_into_pages(&state, rows, most.into()) {
                if pages.send_timeout(page, LEDGER_READER_SILENCE_MAX).await.is_err() {
                    return Ok(());
                }
            }
        }
    }
    Ok(tx.commit().await?)
}

/// The pages for the result of a query for `most` rows: one, or several if the rows have many
/// seats.
fn split_into_pages(state: &LedgerState, mut rows: LedgerRows, most: usize) -> Vec<LedgerPage> {
    let (last_next, mut pages) = (state.next_after(&rows, most), Vec::new());
    while let LedgerRows::Ledger(movements) = &mut rows {
        let mut runs = 0;
        let fills_page = |row: &LedgerRow| {
            runs += row.seats.as_ref().map_or(0, |seats| seats.runs().len());
            runs >= LEDGER_PAGE_SEAT_RUNS_MAX
        };
        let last = movements.iter().position(fills_page);
        let Some(last) = last.filter(|last| last + 1 < movements.len()) else { break };
        let rows = LedgerRows::Ledger(movements.drain(..=last).collect());
        pages.push(LedgerPage { state: state.clone(), next: rows.next(rows.count()), rows });
    }
    pages.push(LedgerPage { state: state.clone(), next: last_next, rows });
    pages
}

async fn begin_snapshot(
    client: &mut deadpool_postgres::Object,
) -> Result<Transaction<'_>, DbError> {
    let builder = client.build_transaction().isolation_level(IsolationLevel::RepeatableRead);
    let tx = builder.read_only(true).start().await?;
    // Sorting one concert's rows is cheaper than reading those of all concerts in the key's order.
    tx.batch_execute("SET LOCAL enable_sort = on").await?;
    Ok(tx)
}

/// SQL expression that formats a timestamp as in the HTTP API.
macro_rules! at {
    ($column:literal) => {
        concat!(
            "to_char(",
            $column,
            " AT TIME ZONE 'UTC', 'YYYY-MM-DD\"T\"HH24:MI:SS.MS\"Z\"') AS ",
            $column
        )
    };
}

/// SQL expression that formats a set of seats as in the HTTP API.
macro_rules! seats {
    ($column:literal) => {
        concat!(
            "CASE WHEN ",
            $column,
            " IS NOT NULL THEN array_to_string(ARRAY(
                SELECT lower(run) || '-' || upper(run) - 1 FROM unnest(",
            $column,
            ") run), ',') END AS ",
            $column
        )
    };
}

/// The refunds and disputes of a row's payment.
const REVERSALS: &str = "reversals_of(intent) AS reversals";

const RANGE_DECISIONS: &str = "ARRAY(
    SELECT row_to_json(d) FROM range_decision d
    WHERE (d.concert_id, d.shard, d.generation, d.commit_seq, d.from_seq) = (
        rejected_range.concert_id, rejected_range.shard, rejected_range.generation,
        rejected_range.commit_seq, rejected_range.from_seq)
    ORDER BY waitlist_full) AS decisions";

const DRAW_ENTRY_COLUMNS: &str =
    "entry, user_hash, request_id, identity_hash, arrival_ms, quantity, any_quantity, tiers";
const DRAW_PLACE_COLUMNS: &str =
    "place, region, entry, tier, tickets, substitute_tier, substitute_tickets";

/// Leaves out the names and addresses of a document.
const INVOICE_COLUMNS: &str = "
    series, position, position_before(series, position), position_after(series, position), entry,
    ordinal, document -> 'kind' AS kind, document -> 'currency' AS currency,
    document -> 'vat_rate' AS vat_rate, document -> 'lines' AS lines,
    document ? 'is_correction' AS is_correction,
    document -> 'amount' AS amount, document -> 'tax' AS tax, document -> 'issued_at' AS issued_at";
const INVOICE_DUE_COLUMNS: &str = concat!("due_id, entry, ", at!("noted_at"));
const LIST_ENTRY_COLUMNS: &str = concat!(
    "user_hash, state, place_ms, quantity, min_quantity, tiers, entry, ",
    at!("waiting_since"),
    ", ",
    at!("called_at")
);

/// Returns the columns and the key of a table, and the key values after which the page begins.
fn select(after: &LedgerCursor) -> Result<(String, &'static str, Vec<Parameter>), LedgerPageError> {
    let parameters =
        |keys: Vec<i64>| keys.into_iter().map(|key| Box::new(key) as Parameter).collect::<Vec<_>>();
    let number = || after.numbers::<1>().map(|key| parameters(key.map_or(vec![], Vec::from)));
    let pair = || after.numbers::<2>().map(|key| parameters(key.map_or(vec![], Vec::from)));
    let text = || match after.after.as_str() {
        "" => vec![],
        key => vec![Box::new(key.to_owned()) as Parameter],
    };
    let uuid = || match after.after.as_str() {
        "" => Ok::<Vec<Parameter>, LedgerCursorError>(vec![]),
        key => Ok(vec![
            Box::new(key.parse::<uuid::Uuid>().map_err(|_| LedgerCursorError)?) as Parameter
        ]),
    };
    Ok(match after.table {
        LedgerTable::Ledger => {
            let plain = "ledger_id, commit_seq, kind, tier, entry, tickets";
            ([plain, seats!("seats"), at!("at")].join(", "), "ledger_id", number()?)
        }
        LedgerTable::SalesRollup => ("ledger_id, commit_seq".into(), "ledger_id", number()?),
        LedgerTable::SaleToRollUp => ("ledger_id, tier, tickets".into(), "ledger_id", number()?),
        LedgerTable::Reservation => {
            let plain = "entry, user_hash, request_id, identity_hash, arrival_ms, state, reason,
                         tier, quantity, refunded_tickets, amount, extended, revived, intent,
                         paid_by, alias_of, commit_seq, lines, first_seat, exchanges, refusal";
            let columns =
                [plain, at!("held_at"), at!("hold_expires_at"), at!("changed_at")].join(", ");
            (columns, "entry", number()?)
        }
        LedgerTable::Waitlist => {
            let columns =
                "entry, tier, min_quantity, coalesce(joined_ms, arrival_ms) AS arrival_ms,
                           user_hash, request_id, identity_hash, quantity, any_quantity, tiers,
                           is_away";
            (columns.into(), "entry, tier::bigint", pair()?)
        }
        LedgerTable::RejectedRange => {
            let plain = "shard, generation, from_seq, to_seq, reason, unsold, commit_seq";
            let keys = after.numbers::<4>()?.map(Vec::from).unwrap_or_default();
            let key = "shard::bigint, generation::bigint, commit_seq, from_seq";
            ([plain, RANGE_DECISIONS, at!("at")].join(", "), key, parameters(keys))
        }
        LedgerTable::Payment => {
            let plain = "intent, provider, entry, amount, currency, status, disputed";
            ([plain, REVERSALS, at!("created_at"), at!("changed_at")].join(", "), "intent", text())
        }
        LedgerTable::Refund => {
            let plain = "refund_id, intent, entry, amount, is_last, reason, provider_refund,
                         open_amount, pending_amount, paid_otherwise, promised_total";
            ([plain, at!("created_at"), at!("done_at")].join(", "), "refund_id", uuid()?)
        }
        LedgerTable::Ticket => {
            let plain =
                "ticket_id, entry, number, tier, seat, holder_hash, owner_hash, status, refund_id";
            let columns = [plain, at!("issued_at"), at!("used_at"), at!("voided_at")];
            (columns.join(", "), "ticket_id", uuid()?)
        }
        LedgerTable::WrittenOffTicket => {
            let plain =
                "ticket_id, region, entry, number, quantity, tier, seat, user_hash, identity_hash,
                         amount, line, currency, intent, paid_by, owner_hash, status, refunded";
            ([plain, REVERSALS, at!("issued_at"), at!("used_at")].join(", "), "ticket_id", uuid()?)
        }
        LedgerTable::DrawEntry => (DRAW_ENTRY_COLUMNS.into(), "entry", number()?),
        LedgerTable::DrawPlace => (DRAW_PLACE_COLUMNS.into(), "place::bigint", number()?),
        LedgerTable::Invoice => (INVOICE_COLUMNS.into(), "entry, ordinal::bigint", pair()?),
        LedgerTable::InvoiceDue => (INVOICE_DUE_COLUMNS.into(), "due_id", number()?),
        LedgerTable::ListEntry => (LIST_ENTRY_COLUMNS.into(), "user_hash", uuid()?),
    })
}

fn parse_rows(table: LedgerTable, text: &str) -> Result<LedgerRows, DbError> {
    Ok(match table {
        LedgerTable::Ledger => LedgerRows::Ledger(parse(text)?),
        LedgerTable::SalesRollup => LedgerRows::SalesRollup(parse(text)?),
        LedgerTable::SaleToRollUp => LedgerRows::SaleToRollUp(parse(text)?),
        LedgerTable::Reservation => LedgerRows::Reservation(parse(text)?),
        LedgerTable::Waitlist => LedgerRows::Waitlist(parse(text)?),
        LedgerTable::RejectedRange => LedgerRows::RejectedRange(parse(text)?),
        LedgerTable::Payment => LedgerRows::Payment(parse(text)?),
        LedgerTable::Refund => LedgerRows::Refund(parse(text)?),
        LedgerTable::Ticket => LedgerRows::Ticket(parse(text)?),
        LedgerTable::WrittenOffTicket => LedgerRows::WrittenOffTicket(parse(text)?),
        LedgerTable::DrawEntry => LedgerRows::DrawEntry(parse(text)?),
        LedgerTable::DrawPlace => LedgerRows::DrawPlace(parse(text)?),
        LedgerTable::Invoice => LedgerRows::Invoice(parse(text)?),
        LedgerTable::InvoiceDue => LedgerRows::InvoiceDue(parse(text)?),
        LedgerTable::ListEntry => LedgerRows::ListEntry(parse(text)?),
    })
}

fn parse<T: DeserializeOwned>(text: &str) -> Result<T, DbError> {
    serde_json::from_str(text)
        .map_err(|error| DbError::Corrupt(format!("ledger rows as JSON: {error}")))
}

const CONCERT: &str = concat!(
    "SELECT l.commit_seq, ",
    crate::concerts::concert_lock::halt_reason!(),
    " AS halt_reason, (extract(epoch FROM clock_timestamp()) * 1000)::bigint AS now_ms, r.region,
     r.copy_id
     FROM concert_lock l, region r WHERE concert_id = $1"
);

const QUOTA: &str = concat!(
    "
SELECT coalesce(json_agg(row_to_json(q)), '[]')::text FROM (
    SELECT tier, granted, returned, held_in, released, sold, refunded, coalesce(epoch, 0) AS epoch,
           seeded, ",
    seats!("owned_seats"),
    ", ",
    seats!("free_seats"),
    ", ",
    seats!("returning_seats"),
    " FROM quota JOIN concert_lock USING (concert_id) WHERE concert_id = $1 ORDER BY tier) q"
);

const GENERATIONS: &str = concat!(
    "SELECT coalesce(json_agg(row_to_json(g)), '[]')::text FROM (
        SELECT shard, generation, cursor_seq, tail_seq, survived_seq, ",
    at!("lost_at"),
    " FROM queue_generation WHERE concert_id = $1 ORDER BY shard, generation) g"
);

const FORMER_LIMITS: &str = concat!(
    "SELECT coalesce(json_agg(row_to_json(l)), '[]')::text FROM (
        SELECT max_per_order, max_per_person, max_per_identity, ",
    at!("replaced_at"),
    " FROM former_limits WHERE concert_id = $1 ORDER BY former_limits.replaced_at) l"
);

const UNCHECKED_REGIONS: &str = concat!(
    "SELECT coalesce(json_agg(row_to_json(u)), '[]')::text FROM (SELECT region, ",
    at!("began_at"),
    ", ",
    at!("ended_at"),
    " FROM unchecked_region ORDER BY unchecked_region.began_at) u"
);

const DRAW: &str = concat!(
    "SELECT row_to_json(t)::text FROM (
        SELECT draw, state, terms, beacon, missing, winners, winners_root, had_contact, ",
    at!("changed_at"),
    ", ARRAY(SELECT row_to_json(l) FROM (SELECT region, entries, root, ",
    at!("sealed_at"),
    " FROM draw_list WHERE draw = $1 ORDER BY region) l) AS lists FROM draw WHERE draw = $1) t"
);

async fn load_draw(tx: &Transaction<'_>, concert: &ConcertRow) -> Result<Option<DrawRow>, DbError> {
    let Some(draw) = &concert.draw else { return Ok(None) };
    let row = query_opt(tx, DRAW, &[&draw.settings.name.as_str()]).await?;
    row.map(|row| parse(row.get(0))).transpose()
}

/// Leaves out the tables of features that the concert does not use, because older auditors refuse
/// their names.
async fn count_rows(
    tx: &Transaction<'_>,
    concert_id: i32,
    has_draw: bool,
) -> Result<Vec<LedgerTableCount>, DbError> {
    let of_draw = LedgerTable::OF_DRAW.into_iter().filter(|_| has_draw);
    let tables = LedgerTable::ALL.into_iter().chain(of_draw).chain(LedgerTable::OF_INVOICES);
    let tables: Vec<LedgerTable> = tables.chain([LedgerTable::ListEntry]).collect();
    let counts = tables
        .iter()
        .map(|table| format!("(SELECT count(*) FROM {} WHERE concert_id = $1)", table.as_str()));
    let select = format!("SELECT ARRAY[{}]", Vec::from_iter(counts).join(", "));
    let counts: Vec<i64> = query_one(tx, &select, &[&concert_id]).await?.get(0);

    let count = |(kind, rows)| LedgerTableCount { kind, rows: to_u64(rows) };
    let mut counts: Vec<_> = tables.into_iter().zip(counts).map(count).collect();
    let is_of_invoices = |count: &LedgerTableCount| LedgerTable::OF_INVOICES.contains(&count.kind);
    if !counts.iter().any(|count| is_of_invoices(count) && count.rows > 0) {
        counts.retain(|count| !is_of_invoices(count));
    }
    counts.retain(|count| count.kind != LedgerTable::ListEntry || count.rows > 0);
    Ok(counts)
}

async fn load_state(tx: &Transaction<'_>, name: &ConcertName) -> Result<LedgerState, DbError> {
    let by_name = format!("{} WHERE c.concert = $1", concerts::SELECT);
    let found = query_opt(tx, &by_name, &[&name.as_str()]).await?;
    let concert = concerts::concert_row(&found.ok_or(DbError::NoConcert)?)?;
    let id = concert.concert_id;
    let draw = load_draw(tx, &concert).await?;
    let row = query_one(tx, CONCERT, &[&id]).await?;
    let quota: Vec<QuotaRow> = parse(query_one(tx, QUOTA, &[&id]).await?.get(0))?;
    let generations: Vec<GenerationRow> = parse(query_one(tx, GENERATIONS, &[&id]).await?.get(0))?;
    let former_limits = parse(query_one(tx, FORMER_LIMITS, &[&id]).await?.get(0))?;
    let unchecked_regions = parse(query_one(tx, UNCHECKED_REGIONS, &[]).await?.get(0))?;
    let counts = count_rows(tx, id, draw.is_some()).await?;
    let region: &str = row.get("region");
    Ok(LedgerState {
        concert: concert.concert,
        concert_id: id,
        region: region.parse().map_err(|_| DbError::Corrupt(format!("region {region:?}")))?,
        identity: row.get("copy_id"),
        definition: concert.definition,
        former_limits,
        installation: None,
        version: to_i64(concert.version),
        closed_at: concert.closed_at_ms.map(Timestamp::from_ms),
        cancelled_at: concert.cancelled_at_ms.map(Timestamp::from_ms),
        paused: concert.sale_paused,
        commit_seq: row.get("commit_seq"),
        halted: row.get("halt_reason"),
        quota,
        generations,
        unchecked_regions,
        draw,
        counts,
        as_of: Timestamp::from_ms(row.number("now_ms")),
    })
}

impl From<LedgerPageError> for Refusal {
    fn from(error: LedgerPageError) -> Self {
        match error {
            LedgerPageError::Db(error) => error.into(),
            LedgerPageError::Cursor(error) => Self::new(Code::InvalidRequest, error.to_string()),
        }
    }
}
