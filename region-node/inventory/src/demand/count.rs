//! Counts the demand of one concert in this region, from its recorded joins and its books.

use region_api::wire::concert_demand::{DemandWish, RegionDemand, RequestOutcome};
use region_api::{Entry, ProductNo, unpack_products};
use std::sync::Arc;
use store::concerts::snapshot::QueueGeneration;
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _};
use tokio_postgres::Row;

use super::join_log::{JoinRecord, person_key};
use crate::catalog::concert_view::ConcertView;
use crate::limits::JOIN_LOG_READ_MAX_BYTES;

statements! {
    RECORDED_JOINS finds [] = "
SELECT joins FROM (
    SELECT joins, sum(length(joins)) OVER (ORDER BY batch_id) AS bytes
    FROM join_batch WHERE concert_id = $1
) b WHERE bytes <= $2::bigint";

    WAITING_REQUESTS finds ["waitlist_arrival(concert_id)"] = "
SELECT entry, user_hash, tier, quantity, CASE WHEN is_away THEN 'away' ELSE 'waiting' END AS state
FROM waitlist WHERE concert_id = $1 AND tier = tiers[1] ORDER BY arrival_ms";

    DECIDED_REQUESTS finds ["reservation_pkey(concert_id)"] = "
SELECT entry, user_hash, tier, quantity, state::text
FROM reservation WHERE concert_id = $1 ORDER BY entry";
}

/// Counts on a blocking thread, because a rush can have a million joins.
pub async fn count_demand(db: &Db, view: Arc<ConcertView>) -> Result<RegionDemand, DbError> {
    // After the view, and in the order in which an entry moves, so that no read misses it.
    let id = view.concert_id();
    let batches = db.query(RECORDED_JOINS.sql, &[&id, &JOIN_LOG_READ_MAX_BYTES]).await?;
    let mut rows = db.query(WAITING_REQUESTS.sql, &[&id]).await?;
    rows.extend(db.query(DECIDED_REQUESTS.sql, &[&id]).await?);

    let counted = tokio::task::spawn_blocking(move || count_rows(&view, &batches, &rows)).await;
    counted.map_err(|error| DbError::Corrupt(format!("count of the demand: {error}")))?
}

fn count_rows(view: &ConcertView, batches: &[Row], rows: &[Row]) -> Result<RegionDemand, DbError> {
    let mut wishes = Vec::from_iter(rows.iter().map(read_wish));
    let mut entries = rows.iter().map(|row| row.entry()).collect::<Result<Vec<_>, _>>()?;
    entries.sort_unstable_by_key(|entry| entry.to_i64());
    let has_row = |entry: Entry| entries.binary_search_by_key(&entry.to_i64(), |it| it.to_i64());

    let mut recorded = Vec::new();
    for join in batches.iter().flat_map(|row| JoinRecord::read_all(row.get("joins"))) {
        let without_row = join.entry.filter(|entry| has_row(*entry).is_err());
        let waits = without_row.is_some_and(|entry| is_undecided(view, entry, &join));
        recorded.extend(without_row);
        wishes.push(DemandWish {
            person: u64::from_be_bytes(join.person),
            outcome: if waits { RequestOutcome::Waiting } else { RequestOutcome::Nothing },
            product: unpack_products(&join.tiers).next(),
            tickets: join.quantity.into(),
        });
    }

    entries.append(&mut recorded);
    entries.sort_unstable_by_key(|entry| entry.to_i64());
    entries.dedup();
    let assigned: u64 = view.parts().snapshot.generations.iter().map(|it| it.tail_seq).sum();
    let is_assigned = |entry: &&Entry| {
        generation_of(view, **entry).is_some_and(|it| entry.sequence() <= it.tail_seq)
    };
    let known = entries.iter().filter(is_assigned).count() as u64;

    for wish in &mut wishes {
        wish.product = wish.product.map(|it| view.parts().concert.definition.sold_as(it));
    }
    let name = |number: ProductNo| Some(view.products().get(number)?.body.tier.to_string());
    let mut demand = RegionDemand::count(wishes, name);
    demand.counts.unrecorded_joins = assigned.saturating_sub(known);
    Ok(demand)
}

fn read_wish(row: &Row) -> DemandWish<ProductNo> {
    let product = row.get::<_, Option<i16>>("tier").map(i16::unsigned_abs);
    let outcome = match row.get::<_, &str>("state") {
        "sold" | "refunded" => RequestOutcome::Bought,
        "held" | "expiring" => RequestOutcome::OnHold,
        "waiting" => RequestOutcome::Waiting,
        "away" => RequestOutcome::Away,
        _ if product.is_some() => RequestOutcome::Unpaid,
        _ => RequestOutcome::Nothing,
    };
    let person = u64::from_be_bytes(person_key(row.user()));
    DemandWish { person, outcome, product, tickets: row.small("quantity") }
}

fn generation_of(view: &ConcertView, entry: Entry) -> Option<&QueueGeneration> {
    let mut generations = view.parts().snapshot.generations.iter();
    generations.find(|it| (it.shard, it.generation) == (entry.shard(), entry.generation()))
}

/// Whether an entry without a row waits in Redis, or for its draw.
fn is_undecided(view: &ConcertView, entry: Entry, join: &JoinRecord) -> bool {
    let is_queued = generation_of(view, entry).is_none_or(|it| entry.sequence() > it.cursor_seq);
    (is_queued || view.parts().concert.awaits_draw())
        && !view.is_lost(entry)
        && view.range_rejection_for(entry, join.min_quantity.into(), &join.tiers).is_none()
}
