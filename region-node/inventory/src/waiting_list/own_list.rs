//! Reads this region's part of a round: its stock, its calls, the head of its queue, and its first
//! entries. The cost does not grow with the length of the list.
//!
//! Invariant: stock and calls are from one snapshot, so a call is either a wish or a hold.

use super::call_sql::OPEN_CALLS;
use super::calls::ListCall;
use super::own_entries::{HinderedEntry, OwnEntries};
use crate::allocator::allocate::QueuedRequest;
use crate::catalog::status::{StoredReservation, load_statuses};
use crate::fencing::services::{RegionServices, RegionServicesError};
use crate::limits::{LIST_WISHES_MAX, LIST_WISHES_OF_KIND_MIN, SALE_REPORTED_AFTER};
use crate::permits::PermitCheck;
use deadpool_postgres::Transaction;
use foldhash::HashSet;
use queue::ReadPosition;
use region_api::wire::Products;
use region_api::{CodeTable, pack_products};
use sale::waiting_list::{ListWish, ListedStock, RegionList, WishStage};
use store::concerts::ConcertRow;
use store::concerts::snapshot::{self, GlobalStock, QueueGeneration, RejectedRange, TierStock};
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, query, query_one};
use tokio_postgres::IsolationLevel;

statements! {
    /// The first entries of each kind, so that no crowd of pairs hides a single buyer. The kinds
    /// share `$2` entries, and each gets at least `$3`.
    FIRST_ENTRIES finds [
        "list_entry_order(concert_id)", "list_entry_order(concert_id, ROW(tiers,)",
        "list_entry_order(concert_id, tiers, min_quantity)",
    ] = "
WITH RECURSIVE kinds AS (
    (SELECT tiers, min_quantity FROM list_entry
     WHERE concert_id = $1 AND state = 'waiting' AND min_quantity > 0
     ORDER BY tiers, min_quantity LIMIT 1)
    UNION ALL
    SELECT later.* FROM kinds k CROSS JOIN LATERAL (
        SELECT tiers, min_quantity FROM list_entry
        WHERE concert_id = $1 AND state = 'waiting' AND min_quantity > 0
            AND (tiers, min_quantity) >= (k.tiers, k.min_quantity + 1::smallint)
        ORDER BY tiers, min_quantity LIMIT 1
    ) later
), share AS MATERIALIZED (
    SELECT greatest($2::bigint / nullif(count(*), 0), $3::bigint) AS entries FROM kinds
)
SELECT e.* FROM share, kinds k CROSS JOIN LATERAL (
    SELECT user_hash, place_ms, quantity, any_quantity, tiers, missed_supply, identity_hash, codes,
           reason, waiting_since,
           coalesce(skipped_until > now(), false) AS is_skipped,
           row_number() OVER (ORDER BY place_ms, user_hash) = share.entries AS has_more
    FROM list_entry
    WHERE concert_id = $1 AND state = 'waiting' AND min_quantity > 0 AND tiers = k.tiers
        AND min_quantity = k.min_quantity AND request_id IS NULL
    ORDER BY place_ms, user_hash LIMIT share.entries
) e";

    /// The first buyers who are there, and the smallest order of each tier, which they may hide.
    FIRST_DEFERRED finds ["waitlist_arrival(concert_id)", "waitlist_there(concert_id, tier)"] = "
SELECT DISTINCT entry, arrival_ms, user_hash, request_id, identity_hash, quantity, any_quantity,
       tiers
FROM (
    (SELECT * FROM waitlist WHERE concert_id = $1 AND tier = tiers[1] AND is_away IS NOT TRUE
     ORDER BY arrival_ms LIMIT $2)
    UNION ALL
    SELECT w.* FROM tier t CROSS JOIN LATERAL (
        SELECT * FROM waitlist w WHERE w.concert_id = $1 AND w.tier = t.tier AND NOT w.is_away
        ORDER BY w.min_quantity, w.arrival_ms, w.entry LIMIT 1
    ) w WHERE t.concert_id = $1
) w";

    /// The range keeps PostgreSQL from reading the primary key backwards.
    RECENT_SALES finds ["ledger_concert(concert_id)"] = "
SELECT tier, sum(tickets) AS tickets FROM (
    SELECT * FROM ledger WHERE concert_id BETWEEN $1 AND $1
    ORDER BY concert_id DESC, ledger_id DESC LIMIT $2
) l WHERE kind = 'sell' AND at > now() - make_interval(secs => $3) GROUP BY tier";
}

const RECOVERY_AND_TIME: &str = "
SELECT EXISTS (SELECT FROM global_stock WHERE concert_id = $1 AND is_recovering) AS is_recovering,
       (extract(epoch FROM now()) * 1000)::bigint AS now_ms";

/// The part of a region's list that is in the database.
struct StoredList {
    list: RegionList,
    hindered: Vec<HinderedEntry>,
    deferred: Vec<QueuedRequest>,
    generations: Vec<QueueGeneration>,
}

/// This region's list.
pub(super) struct OwnList {
    /// What the plan and the other regions get.
    pub(super) list: RegionList,
    pub(super) hindered: Vec<HinderedEntry>,
}

pub(super) fn code_table(concert: &ConcertRow) -> CodeTable {
    CodeTable::new(&concert.definition.codes).with_series(&concert.definition.personal_codes)
}

/// Reads the list of one concert.
pub(super) async fn load(
    services: &RegionServices,
    concert: &ConcertRow,
    products: &Products,
) -> Result<OwnList, RegionServicesError> {
    let StoredList { mut list, hindered, deferred, generations } =
        load_stored(&services.db, concert, products).await?;
    if concert.halted.is_some() {
        // Its tickets cannot move, and its entries must not keep those of other regions.
        for tier in &mut list.tiers {
            tier.held += std::mem::take(&mut tier.available);
        }
        list.wishes.clear();
        return Ok(OwnList { list, hindered });
    }

    let queued = load_queued(services, concert, products, &generations).await?;
    let calls = list.wishes.iter().filter(|wish| wish.stage == WishStage::Called);
    let called: HashSet<[u8; 16]> = calls.map(|wish| wish.user).collect();
    let joins = deferred.into_iter().chain(queued).filter(|it| !called.contains(&it.user.0));
    list.wishes.extend(joins.map(|request| ListWish {
        stage: WishStage::Queued,
        place_ms: request.arrival_ms,
        user: request.user.0,
        quantity: request.quantity,
        any_quantity: request.any_quantity,
        tiers: request.tiers.to_vec(),
        ..ListWish::default()
    }));
    Ok(OwnList { list, hindered })
}

async fn load_stored(
    db: &Db,
    concert: &ConcertRow,
    products: &Products,
) -> Result<StoredList, DbError> {
    let id = concert.concert_id;
    let mut client = db.client().await?;
    let builder = client.build_transaction().isolation_level(IsolationLevel::RepeatableRead);
    let tx = builder.read_only(true).start().await?;
    let state = query_one(&tx, RECOVERY_AND_TIME, &[&id]).await?;
    let tiers = load_stock(&tx, id).await?;
    let (of_all, of_kind) = (LIST_WISHES_MAX, LIST_WISHES_OF_KIND_MIN);
    let rows = query(&tx, FIRST_ENTRIES.sql, &[&id, &of_all, &of_kind]).await?;
    let calls = query(&tx, OPEN_CALLS.sql, &[&id]).await?;
    let deferred = query(&tx, FIRST_DEFERRED.sql, &[&id, &LIST_WISHES_MAX]).await?;
    let generations = query(&tx, snapshot::GENERATIONS, &[&id]).await?;
    tx.commit().await?;

    let check = PermitCheck::new(concert, products, state.number("now_ms"));
    let (mut entries, table) = (OwnEntries::default(), code_table(concert));
    for row in &rows {
        entries.add(row, &check, &table)?;
    }
    let OwnEntries { wishes, hindered } = entries;
    let public = products.listed().filter(|it| !it.body.hidden).map(|it| it.number);
    let (is_recovering, public_products) = (state.get("is_recovering"), Some(public.collect()));
    let mut list = RegionList { tiers, wishes, is_recovering, public_products };
    for call in calls.iter().map(ListCall::read) {
        let is_held = call.is_held();
        for &pool in products.get(call.tier).into_iter().flat_map(|it| &it.pools) {
            if is_held && let Some(tier) = list.tiers.get_mut(usize::from(pool)) {
                tier.offered += u32::from(call.quantity);
            }
        }
        if !(is_held && call.is_offered) {
            // An offer that is about to begin or end takes nothing, but needs another round.
            let quantity = if is_held || call.is_offered { 0 } else { call.quantity };
            let (stage, user, tiers) = (WishStage::Called, call.user.0, pack_products([call.tier]));
            list.wishes.push(ListWish { stage, user, quantity, tiers, ..ListWish::default() });
        }
    }
    Ok(StoredList {
        list,
        hindered,
        deferred: deferred.iter().map(QueuedRequest::read).collect::<Result<_, _>>()?,
        generations: generations.iter().map(QueueGeneration::read).collect(),
    })
}

async fn load_stock(tx: &Transaction<'_>, id: i32) -> Result<Vec<ListedStock>, DbError> {
    let recent_s = SALE_REPORTED_AFTER.as_secs_f64();
    let sales = query(tx, RECENT_SALES.sql, &[&id, &LIST_WISHES_MAX, &recent_s]).await?;
    let rows = query(tx, snapshot::STOCK, &[&id]).await?;

    let count = |tickets: u64| u32::try_from(tickets).unwrap_or(u32::MAX);
    let listed = |stock: TierStock| {
        let sold = sales.iter().find(|row| row.small("tier") == u16::from(stock.tier));
        ListedStock {
            available: count(stock.available()),
            held: count(stock.held()),
            offered: 0,
            just_sold: sold.map_or(0, |row| count(row.number("tickets"))),
            ended: count(stock.held_in - stock.held()),
            reported: match stock.global {
                GlobalStock::Reported { .. } => stock.unsold_anywhere().map(count),
                GlobalStock::Standalone | GlobalStock::Unknown => None,
            },
            has_seats: stock.longest_free_run.is_some(),
        }
    };
    Ok(rows.iter().map(TierStock::read).map(listed).collect())
}

/// The first undecided joins. Rejected and cancelled ones stay in Redis until the cursor passes.
async fn load_queued(
    services: &RegionServices,
    concert: &ConcertRow,
    products: &Products,
    generations: &[QueueGeneration],
) -> Result<Vec<QueuedRequest>, RegionServicesError> {
    let (db, id) = (&services.db, concert.concert_id);
    let mut heads = Vec::new();
    for it in generations.iter().filter(|it| it.survived_seq.is_none()) {
        let (shard, generation) = (it.shard, it.generation);
        heads.push(ReadPosition { shard, generation, after_seq: it.cursor_seq });
    }
    let of_shard = (LIST_WISHES_MAX as usize).div_ceil(heads.len().max(1));
    let shards = services.queue.read_shards(concert.queue(), &heads, of_shard).await?;
    let requests = Vec::from_iter(shards.into_iter().flatten().map(QueuedRequest::from));
    if requests.is_empty() {
        return Ok(requests);
    }

    let entries = Vec::from_iter(requests.iter().map(|request| (id, request.entry)));
    let statuses = load_statuses(db, &entries).await?;
    let ranges = db.query(snapshot::REJECTED_RANGES, &[&id]).await?;
    let ranges = ranges.iter().map(RejectedRange::read).collect::<Result<Vec<_>, _>>()?;
    let waiting = requests.into_iter().zip(statuses).filter(|(request, status)| {
        let (entry, need) = (request.entry, request.min_quantity());
        *status == StoredReservation::NotStored
            && !ranges
                .iter()
                .any(|range| range.rejects_products(entry, need, &request.tiers, products))
    });
    Ok(waiting.map(|(request, _)| request).collect())
}
