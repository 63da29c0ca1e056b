//! Searches concerts, one page at a time, in the order of an index.

use crate::db::{Db, DbError, to_i64};
use region_api::SearchText;
use region_api::wire::ConcertState;
use region_api::wire::diagnosis::TEST_CONCERT_PREFIX;
use std::fmt;
use std::str::FromStr;
use tokio_postgres::Row;

/// Order of a list. Concerts with the same time are ordered by name.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
#[allow(clippy::manual_non_exhaustive, reason = "the server uses the hidden variant")]
pub enum ListOrder {
    /// All listed concerts, by the opening of their sale.
    Opening,
    /// Concerts that are not over, by date. Those without one are last. Omits test concerts.
    Coming,
    /// Like `Opening`, with drafts and with unannounced and unlisted concerts.
    ForOperators,
}

/// Place of a concert in a list. A page begins after the last place of the previous one, whatever
/// was added or removed since.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
pub struct ListPlace {
    /// Microseconds since 1970.
    time_us: i64,
    concert: String,
}

/// Microseconds since 1970 in the year 10000; PostgreSQL refuses much later times.
const TIME_MAX_US: i64 = 253_402_300_800_000_000;

impl fmt::Display for ListPlace {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.time_us, self.concert)
    }
}

impl FromStr for ListPlace {
    type Err = ();
    fn from_str(text: &str) -> Result<Self, ()> {
        let (time_us, concert) = text.split_once('.').ok_or(())?;
        let time_us = time_us.parse().ok().filter(|us| (0..=TIME_MAX_US).contains(us)).ok_or(())?;
        region_api::ConcertName::new(concert).map_err(drop)?;
        Ok(Self { time_us, concert: concert.to_owned() })
    }
}

/// One page of a list.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct ListQuery {
    pub order: ListOrder,
    /// Parts of the title or the venue, see [`SearchText`]. Empty: all concerts.
    pub search: String,
    /// State of the sale.
    pub state: Option<ConcertState>,
    /// The page begins after this place.
    pub after: ListPlace,
    /// Largest number of concerts.
    pub limit: usize,
}

/// Result of a [`ListQuery`].
#[derive(Debug)]
pub struct ListPage {
    /// Ids of the concerts, in order.
    pub ids: Vec<i32>,
    /// Place of the last one, if more follow.
    pub next: Option<ListPlace>,
}

/// Mirrors `ConcertView::state`.
fn state_condition(state: Option<ConcertState>) -> String {
    const ENDED: &str = "(closed_at IS NOT NULL OR coalesce(sale_closes_at <= now(), false))";
    const OPENED: &str = "(now() >= sale_opens_at AND (settings ? 'draft') IS NOT TRUE)";
    let condition = match state {
        None => return "true".to_owned(),
        Some(ConcertState::Cancelled) => return "cancelled_at IS NOT NULL".to_owned(),
        Some(ConcertState::Closed) => ENDED.to_owned(),
        Some(ConcertState::Announced) => format!("NOT {ENDED} AND NOT {OPENED}"),
        Some(ConcertState::Open) => format!("NOT {ENDED} AND {OPENED}"),
    };
    format!("cancelled_at IS NULL AND {condition}")
}

/// Mirrors `ConcertDefinition::is_public`, and leaves out unlisted concerts. A `CASE`, because
/// PostgreSQL would expect almost no row to pass the plain tests, and give up the index.
const IS_LISTED: &str = "CASE WHEN settings ?| '{draft,unlisted}' THEN false
    ELSE coalesce((settings ->> 'announce_at')::timestamptz <= now(), true) END";
/// A concert is listed for 12 hours after its start, and for as long as it lasts or is on sale.
const IS_COMING: &str = "(starts_at IS NULL
    OR greatest(starts_at + interval '12 hours', ends_at, sale_closes_at) > now())";
/// A time before the start of all such concerts, so that a list does not read the past ones.
const EARLIEST_COMING: &str = "least(now() - interval '12 hours', (
    SELECT min(starts_at) - interval '1 us' FROM concert
    WHERE starts_at < greatest(ends_at, sale_closes_at) AND archived_at IS NULL
        AND tstzrange(starts_at, greatest(starts_at, ends_at, sale_closes_at)) @> now()))";

/// Value of the column `search_text`. PostgreSQL's own folding depends on the database's locale.
pub(super) fn search_text(title: &str, venue: &str) -> String {
    region_api::search_text::fold(&format!("{title} {venue}"))
}

/// Computes `search_text` for the concerts that an earlier release has written. Searches find them
/// without it too, but more slowly.
pub(crate) async fn fill_search_texts(client: &tokio_postgres::Client) -> Result<(), DbError> {
    let select = "SELECT concert_id, title, venue FROM concert WHERE search_text IS NULL";
    let update = "
        UPDATE concert SET search_text = free.folded FROM (
            SELECT concert_id, folded FROM concert
            JOIN unnest($1::integer[], $2::text[], $3::text[], $4::text[])
                AS given (concert_id, title, venue, folded) USING (concert_id, title, venue)
            FOR NO KEY UPDATE OF concert SKIP LOCKED
        ) free WHERE concert.concert_id = free.concert_id";
    for rows in client.query(select, &[]).await?.chunks(crate::limits::CONCERTS_LISTED_MAX) {
        let ids: Vec<i32> = rows.iter().map(|row| row.get("concert_id")).collect();
        let texts = |column: &str| rows.iter().map(|row| row.get(column)).collect::<Vec<&str>>();
        let folded: Vec<_> =
            rows.iter().map(|row| search_text(row.get("title"), row.get("venue"))).collect();
        client.execute(update, &[&ids, &texts("title"), &texts("venue"), &folded]).await?;
    }
    Ok(())
}

/// Finds the concerts of a page.
pub async fn find(db: &Db, query: &ListQuery) -> Result<ListPage, DbError> {
    let (time, earliest, is_listed) = match query.order {
        ListOrder::Opening => ("sale_opens_at", "'epoch'", IS_LISTED.to_owned()),
        ListOrder::ForOperators => ("sale_opens_at", "'epoch'", "true".to_owned()),
        ListOrder::Coming => {
            let is_listed = format!(
                "{IS_LISTED} AND {IS_COMING} AND concert NOT LIKE '{TEST_CONCERT_PREFIX}%'"
            );
            ("coalesce(starts_at, '9999-01-01 00:00+00')", EARLIEST_COMING, is_listed)
        }
    };
    let select = format!(
        "SELECT concert_id, concert, title, venue, coalesce(search_text, '') AS folded,
                (extract(epoch FROM {time}) * 1000000)::bigint AS time_us
         FROM concert
         WHERE ({time}, concert) > (greatest({earliest}, to_timestamp($1::bigint / 1000000)
                                        + $1 % 1000000 * interval '1 us'), $2)
             AND {is_listed} AND archived_at IS NULL AND {}
             AND (search_text IS NULL OR search_text LIKE ALL ($3))
         ORDER BY {time}, concert LIMIT $4",
        state_condition(query.state)
    );
    let search = SearchText::new(&query.search);
    let patterns: Vec<String> = search.words().map(like_pattern).collect();
    let place = |row: &Row| ListPlace { time_us: row.get("time_us"), concert: row.get("concert") };
    let is_found =
        |row: &Row| search.finds(&[row.get("title"), row.get("venue"), row.get("folded")]);

    // Only rows without `search_text` can make a second round necessary.
    let (mut rows, mut rest) = (Vec::new(), Some(query.after.clone()));
    let most = to_i64(query.limit as u64 + 1);
    while let Some(after) = rest.filter(|_| rows.len() <= query.limit) {
        let read = db.query(&select, &[&after.time_us, &after.concert, &patterns, &most]).await?;
        rest = read.get(query.limit).map(place);
        rows.extend(read.into_iter().filter(is_found));
    }

    let has_more = rows.len() > query.limit;
    rows.truncate(query.limit);
    let next = rows.last().filter(|_| has_more).map(place);
    Ok(ListPage { ids: rows.iter().map(|row| row.get("concert_id")).collect(), next })
}

fn like_pattern(word: &str) -> String {
    format!("%{}%", word.replace('\\', r"\\").replace('%', r"\%").replace('_', r"\_"))
}
