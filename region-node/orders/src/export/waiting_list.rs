//! The waiting list for operators: its counts, its search, and the lines of its export.

use super::position::{ExportPart, ExportPosition};
use crate::name_words::unify_spelling;
use deadpool_postgres::Transaction;
use region_api::export::ExportedListEntry;
use region_api::export::waiting_list::{FoundListEntry, ListEntryPage, ListEntrySearch};
use region_api::limits::LIST_ENTRIES_PER_PAGE;
use region_api::search_text::fold;
use region_api::wire::waiting_list::counts::{ListedDemand, WaitingListCounts};
use region_api::{ConcertName, EmailAddress, RegionName, Timestamp};
use store::db::statements::statements;
use store::db::{Db, DbError, query, to_i64, to_u64};
use uuid::Uuid;

statements! {
    /// A row for each tier and each wanted pass, and one without a tier for the whole concert.
    COUNT_ENTRIES finds ["list_entry_pkey(concert_id)"] returns ListCountRow {
        tier: Option<String>, entries: i64, tickets: i64, unconfirmed: i64, offered: i64,
    } = "
WITH named AS MATERIALIZED (SELECT concert_id FROM concert WHERE concert = $1),
wishes AS MATERIALIZED (
    SELECT state, count(*) AS entries, sum(quantity) AS tickets,
           ARRAY(SELECT sold_as(l.concert_id, wished) FROM unnest(l.tiers) wished) AS tiers
    FROM list_entry l
    WHERE concert_id = (SELECT concert_id FROM named) GROUP BY l.concert_id, state, l.tiers
)
SELECT t.name AS tier, sums.* FROM (
    SELECT tier, name FROM tier JOIN named USING (concert_id) UNION ALL SELECT NULL, NULL FROM named
) t CROSS JOIN LATERAL (
    SELECT coalesce(sum(entries) FILTER (WHERE state = 'waiting'), 0)::bigint AS entries,
           coalesce(sum(tickets) FILTER (WHERE state = 'waiting'), 0)::bigint AS tickets,
           coalesce(sum(entries) FILTER (WHERE state = 'unconfirmed'), 0)::bigint AS unconfirmed,
           coalesce(sum(entries) FILTER (WHERE state = 'offered'), 0)::bigint AS offered
    FROM wishes WHERE t.tier IS NULL OR t.tier = ANY (tiers)
) sums
WHERE t.tier IS NULL OR (t.tier < 64 AND t.name NOT LIKE 'code-limit.%') OR sums.entries > 0";

    /// Sorts the list for each page, because exports are too rare for an index. `$5`: also the
    /// unconfirmed entries. `$6` limits the users.
    LIST_LINES finds ["list_entry_pkey(concert_id)", "reservation_pkey(concert_id, entry)"]
    returns ListLineRow {
        place_ms: i64, user_hash: Uuid, state: String, quantity: i16, any_quantity: bool,
        tiers: Vec<String>, name: String, email: String, language: String,
    } = "
SELECT place_ms, user_hash, quantity, any_quantity, name, email, language,
       ARRAY(SELECT (SELECT n.name FROM tier n
                     WHERE n.concert_id = $1 AND n.tier = sold_as($1, wished))
             FROM unnest(l.tiers) wished) AS tiers,
       CASE WHEN (SELECT r.state = 'sold' FROM reservation r
                  WHERE r.concert_id = $1 AND r.entry = l.entry)
            THEN 'bought' ELSE state END AS state
FROM (
    SELECT * FROM (SELECT * FROM list_entry WHERE concert_id = $1 OFFSET 0) l
    WHERE (state <> 'unconfirmed' OR $5) AND (place_ms, user_hash) > ($2, $3)
        AND coalesce(user_hash = ANY ($6::uuid[]), true)
    ORDER BY place_ms, user_hash LIMIT $4
) l ORDER BY place_ms, user_hash";

    LIST_TEXTS finds ["list_entry_pkey(concert_id)"] = "
SELECT place_ms, user_hash, name || ' ' || email
FROM (SELECT * FROM list_entry WHERE concert_id = $1 OFFSET 0) l
WHERE (place_ms, user_hash) > ($2, $3)";
}

/// Counts this region's entries of a concert's waiting list.
pub async fn count_list_entries(
    db: &Db,
    concert: &ConcertName,
) -> Result<WaitingListCounts, DbError> {
    let rows = db.query(COUNT_ENTRIES.sql, &[&concert.as_str()]).await?;
    let rows = Vec::from_iter(rows.iter().map(ListCountRow::read));
    let all = rows.iter().find(|row| row.tier.is_none()).ok_or(DbError::NoConcert)?;
    let of_tier = |row: &ListCountRow| {
        let demand = ListedDemand { entries: to_u64(row.entries), tickets: to_u64(row.tickets) };
        Some((row.tier.clone()?, demand))
    };
    Ok(WaitingListCounts {
        entries: to_u64(all.entries),
        tickets: to_u64(all.tickets),
        unconfirmed: to_u64(all.unconfirmed),
        offered: to_u64(all.offered),
        tiers: rows.iter().filter_map(of_tier).collect(),
    })
}

/// Loads at most `most` entries after a place and its user.
pub(super) async fn load(
    tx: &Transaction<'_>,
    region: &RegionName,
    concert_id: i32,
    (place_ms, user): (i64, Uuid),
    most: usize,
) -> Result<ExportPart<ExportedListEntry>, DbError> {
    let (limit, all) = (to_i64(most as u64), None::<Vec<Uuid>>);
    let rows =
        query(tx, LIST_LINES.sql, &[&concert_id, &place_ms, &user, &limit, &false, &all]).await?;
    let last = rows.last().filter(|_| rows.len() >= most).map(ListLineRow::read);
    let next = last.map(|row| ExportPosition::ListEntries(row.place_ms, row.user_hash));
    let lines = rows.iter().map(|row| to_line(ListLineRow::read(row), region));
    Ok(ExportPart { lines: lines.collect(), next })
}

/// Finds a page of this region's entries.
pub async fn find_list_entries(
    db: &Db,
    region: &RegionName,
    concert_id: i32,
    ListEntrySearch { search, after }: &ListEntrySearch,
) -> Result<ListEntryPage, DbError> {
    let (place_ms, user) = after.map_or((-1, Uuid::nil()), |(at, id)| (to_i64(at.ms()), id));
    // One more entry shows whether a next page exists.
    let most = LIST_ENTRIES_PER_PAGE + 1;
    let (words, mut users) = (unify_spelling(&fold(&EmailAddress::search_text(search))), None);
    if !words.is_empty() {
        let mut rows = db.query(LIST_TEXTS.sql, &[&concert_id, &place_ms, &user]).await?;
        rows.retain(|row| {
            let text = unify_spelling(&fold(row.get(2)));
            words.split(' ').all(|word| text.contains(word))
        });
        rows.sort_by_cached_key(|row| (row.get::<_, i64>(0), row.get::<_, Uuid>(1)));
        users = Some(Vec::from_iter(rows.iter().take(most).map(|row| row.get::<_, Uuid>(1))));
    }

    let limit = most as i64;
    let rows =
        db.query(LIST_LINES.sql, &[&concert_id, &place_ms, &user, &limit, &true, &users]).await?;
    let found = rows.iter().map(ListLineRow::read);
    let found = found.map(|row| FoundListEntry { id: row.user_hash, line: to_line(row, region) });
    Ok(ListEntryPage::merge(vec![ListEntryPage { entries: found.collect(), next: None }]))
}

fn to_line(row: ListLineRow, region: &RegionName) -> ExportedListEntry {
    ExportedListEntry {
        since: Timestamp::from_ms(to_u64(row.place_ms)),
        state: row.state,
        quantity: row.quantity.unsigned_abs(),
        any_quantity: row.any_quantity,
        tiers: row.tiers,
        name: row.name,
        email: row.email,
        language: row.language,
        region: region.clone(),
    }
}
