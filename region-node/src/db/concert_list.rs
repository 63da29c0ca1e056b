//! Searches concerts, one page at a time, in the order of an index.

use super::{Db, DbError, to_i64};
use region_api::wire::ConcertState;
use std::fmt;
use std::str::FromStr;

/// Order of a list. Concerts with the same time are ordered by name.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum ListOrder {
    /// All concerts, by the opening of their sale.
    Opening,
    /// Concerts that are not over, by date. Those without one are last.
    Coming,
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
    /// Order.
    pub order: ListOrder,
    /// Part of the title or the venue, in lower case. Empty: all concerts.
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
    let condition = match state {
        None => return "true".to_owned(),
        Some(ConcertState::Cancelled) => return "cancelled_at IS NOT NULL".to_owned(),
        Some(ConcertState::Closed) => ENDED.to_owned(),
        Some(ConcertState::Announced) => format!("NOT {ENDED} AND now() < sale_opens_at"),
        Some(ConcertState::Open) => format!("NOT {ENDED} AND now() >= sale_opens_at"),
    };
    format!("cancelled_at IS NULL AND {condition}")
}

/// A pattern for `~` that finds `search` in any case. `ILIKE` would know the cases of letters
/// beyond ASCII only in some locales of the database.
fn search_pattern(search: &str) -> String {
    let either_case = |letter: char| {
        let cases = std::iter::once(letter).chain(letter.to_uppercase().take(1));
        format!("[{}]", cases.map(|case| format!("\\U{:08x}", u32::from(case))).collect::<String>())
    };
    search.chars().map(either_case).collect()
}

/// Finds the concerts of a page.
pub async fn find(db: &Db, query: &ListQuery) -> Result<ListPage, DbError> {
    let (time, earliest) = match query.order {
        ListOrder::Opening => ("sale_opens_at", "'epoch'"),
        // A concert leaves the list 12 hours after it began.
        ListOrder::Coming => {
            ("coalesce(starts_at, '9999-01-01 00:00+00')", "now() - interval '12 hours'")
        }
    };
    let select = format!(
        "SELECT concert_id, concert, (extract(epoch FROM {time}) * 1000000)::bigint AS time_us
         FROM concert
         WHERE ({time}, concert) > (greatest({earliest}, to_timestamp($1::bigint / 1000000)
                                        + $1 % 1000000 * interval '1 us'), $2)
             AND archived_at IS NULL AND ($3 = '' OR title ~ $3 OR venue ~ $3) AND {}
         ORDER BY {time}, concert LIMIT $4",
        state_condition(query.state)
    );
    let (after, most) = (&query.after, to_i64(query.limit as u64 + 1));
    let pattern = search_pattern(&query.search);
    let mut rows = db.query(&select, &[&after.time_us, &after.concert, &pattern, &most]).await?;
    let has_more = rows.len() > query.limit;
    rows.truncate(query.limit);
    let last = rows.last().filter(|_| has_more);
    let next =
        last.map(|row| ListPlace { time_us: row.get("time_us"), concert: row.get("concert") });
    Ok(ListPage { ids: rows.iter().map(|row| row.get("concert_id")).collect(), next })
}
