//! Computes the winners and reserves of a draw, puts them in the deferred queue, and rejects the
//! rest.
//!
//! In the deferred queue, a place is a time just before the close: one millisecond for each place,
//! the same in all regions. So winners and reserves stand before all later buyers, and the waiting
//! times that the arbiters compare follow the order of the draw.
//!
//! An entry keeps its true arrival in `joined_ms`. The deferred queue needs no second index for the
//! places.

use super::entries::is_in_rejected_range;
use super::lists;
use super::stored_draw::{StoredDraw, compute};
use super::transition::{self, LockedConcert};
use crate::allocator::rejected_ranges::{self, ShardRange};
use crate::fencing::services::RegionServices;
use crate::limits;
use deadpool_postgres::Transaction;
use region_api::draw::{
    BeaconSignature, DrawAward, DrawAwards, DrawOrder, DrawReserve, DrawSeed, DrawTerms, SealedList,
};
use region_api::wire::DrawState;
use region_api::{ConcertName, Entry, RegionName};
use std::collections::BTreeSet;
use store::concerts::ConcertRow;
use store::concerts::snapshot::{self, QueueGeneration, RangeReason};
use store::db::statements::statements;
use store::db::{DbError, execute, query, query_one, to_i16, to_i64};
use tokio_postgres::types::ToSql;
use uuid::Uuid;

statements! {
    /// `$3` is the time of place 0. `$4` chooses winners and substitutes, otherwise the reserves.
    ADD_TO_DEFERRED_QUEUE finds [
        "reservation_pkey(concert_id, entry)", "draw_entry_pkey(concert_id, entry)",
        "draw_place_entry(concert_id, region)", "draw_wish_pkey(concert_id, entry, user_hash)",
    ] = concat!("
INSERT INTO waitlist (concert_id, entry, tier, min_quantity, arrival_ms, joined_ms, user_hash,
    request_id, identity_hash, quantity, any_quantity, tiers)
SELECT $1, e.entry, t.tier,
    coalesce(p.tickets, CASE WHEN e.any_quantity THEN 1 ELSE e.quantity END),
    $3::bigint + p.place, e.arrival_ms, e.user_hash, e.request_id, e.identity_hash,
    coalesce(p.tickets, e.quantity), e.any_quantity AND NOT $4, wished.tiers
FROM (
    SELECT concert_id, region, entry, place, coalesce(tier, substitute_tier) AS tier,
        coalesce(tickets, substitute_tickets) AS tickets
    FROM draw_place
) p
CROSS JOIN LATERAL (
    SELECT * FROM draw_entry e WHERE e.concert_id = $1 AND e.entry = p.entry LIMIT 1
) e
LEFT JOIN LATERAL (
    SELECT entry FROM reservation r WHERE r.concert_id = $1 AND r.entry = p.entry LIMIT 1
) ended ON true
LEFT JOIN LATERAL (
    SELECT ranks FROM draw_wish w
    WHERE w.concert_id = $1 AND w.entry = p.entry AND w.user_hash = e.user_hash LIMIT 1
) w ON true
CROSS JOIN LATERAL (
    SELECT CASE WHEN $4 THEN ARRAY[p.tier] ELSE array_agg(u.tier ORDER BY u.rank, u.n) END AS tiers
    FROM unnest(e.tiers, w.ranks) WITH ORDINALITY u (tier, rank, n) WHERE u.tier IS NOT NULL
) wished
CROSS JOIN LATERAL unnest(wished.tiers) t (tier)
WHERE p.concert_id = $1 AND p.region = $2 AND (p.tier IS NOT NULL) = $4 AND ended.entry IS NULL
    AND NOT ", is_in_rejected_range!(), "
ON CONFLICT DO NOTHING");

    /// Entries that were restored from their signed ids lie beyond the cursor of their generation,
    /// so no range covers them.
    REJECT_RESTORED finds [
        "waitlist_pkey(concert_id, entry)", "draw_entry_pkey(concert_id, entry)",
    ] = "
INSERT INTO reservation
    (concert_id, entry, user_hash, identity_hash, arrival_ms, state, reason, quantity)
SELECT $1, e.entry, e.user_hash, e.identity_hash, e.arrival_ms, 'rejected', 'sold_out', e.quantity
FROM draw_entry e
LEFT JOIN LATERAL (
    SELECT entry FROM waitlist w WHERE w.concert_id = $1 AND w.entry = e.entry LIMIT 1
) waiting ON true
WHERE e.concert_id = $1 AND e.entry > $2 AND e.entry <= $3 AND waiting.entry IS NULL
ON CONFLICT DO NOTHING";

    COUNT_PLACES finds ["draw_place_pkey(draw)"] = "
SELECT coalesce(max(place) + 1, 0) FROM draw_place WHERE draw = $1";
}

const INSERT_PLACES: &str = "
INSERT INTO draw_place (draw, person, place, region, concert_id, entry, tier, tickets,
    substitute_tier, substitute_tickets, won_seat)
SELECT $1, p.* FROM unnest($2::uuid[], $3::integer[], $4::text[], $5::integer[], $6::bigint[],
    $7::smallint[], $8::smallint[], $9::smallint[], $10::smallint[], $11::integer[]) p
ON CONFLICT DO NOTHING";

const SET_DRAWN: &str = "
UPDATE draw SET state = 'drawn', changed_at = now(), waiting_since = clock_timestamp(),
    missing = $2, winners = $3, winners_root = $4, persons = $5, last_number = $6,
    number_samples = $7
WHERE draw = $1";

/// `$2`: whether mails are sent. A region that was continued since the close `$4` may have repeated
/// a draw whose tickets are gone.
const SET_DONE: &str = "
UPDATE draw SET state = 'done', changed_at = now(),
    had_contact = $3 AND NOT EXISTS (
        SELECT FROM operator_action WHERE action = 'continue region' AND at >= $4),
    mailed_to = CASE WHEN $2 THEN ARRAY[0, -1]::bigint[] END
WHERE draw = $1";

/// Everything that follows from the lists and the beacon.
struct ComputedDraw {
    awards: DrawAwards,
    /// Wins in these concerts are void.
    ended: Vec<ConcertName>,
    reserves: Vec<DrawReserve>,
    persons: usize,
    last_number: Option<String>,
    number_samples: Vec<u8>,
}

/// A row of `draw_place`.
struct PlaceRow<'a> {
    person: Uuid,
    place: i32,
    region: &'a str,
    concert_id: i32,
    entry: i64,
    /// Set for a winner.
    won: Option<AwardColumns>,
    /// Set for a substitute.
    instead: Option<AwardColumns>,
}

/// A [`DrawAward`] with the numbers that its tier and seats have in the concert.
#[derive(Clone, Copy)]
struct AwardColumns {
    tier: i16,
    tickets: i16,
    first_seat: Option<i32>,
}

impl AwardColumns {
    fn new(DrawAward { winner, position }: &DrawAward, concert: &ConcertRow) -> Option<Self> {
        let mut tiers = (0..).zip(&concert.definition.tiers);
        let (tier, defined) = tiers.find(|(_, tier)| tier.tier == winner.tier)?;
        let first_seat = position.and_then(|position| {
            let run = defined.seats.as_ref()?.runs().get(position.run)?;
            i32::try_from(run.first + position.offset).ok()
        });
        Some(Self { tier, tickets: to_i16(winner.tickets), first_seat })
    }
}

/// Computes the winners from the stored lists, and ends the state `sealed`. `regions` are all
/// regions, and `used` those whose lists take part.
pub(super) async fn draw_winners(
    services: &RegionServices,
    draw: &StoredDraw,
    beacon: BeaconSignature,
    regions: &[&RegionName],
    used: &BTreeSet<&RegionName>,
) -> Result<(), DbError> {
    let mut lists = lists::load_all(&services.db, &draw.terms).await?;
    let list_count = lists.len() as i64;
    let unused = Vec::from_iter(lists.extract_if(.., |list| !used.contains(list.region())));
    let missing = regions.iter().filter(|region| !used.contains(**region));
    let missing: Vec<&str> = missing.map(|region| region.as_str()).collect();
    let (terms, room, ended) = (draw.terms.clone(), reserve_room(draw), draw.ended_concerts());
    let computed = move || ComputedDraw::new(&terms, lists, unused, beacon, &room, ended);
    let computed = compute(computed).await;

    let mut client = transition::connect(&services.db, draw).await?;
    let tx = client.transaction().await?;
    let count_lists = "SELECT count(*) FROM draw_list WHERE draw = $1";
    if !transition::lock_in_state(&tx, draw.name(), DrawState::Sealed).await?
        || query_one(&tx, count_lists, &[&draw.name()]).await?.get::<_, i64>(0) != list_count
    {
        return Ok(());
    }
    for places in computed.place_rows(draw).chunks(limits::DRAW_ENTRIES_AT_ONCE) {
        insert_places(&tx, draw.name(), places).await?;
    }

    let locked = transition::lock_concerts(services, &tx, draw).await?;
    add_to_deferred_queue(services, &tx, draw, &locked, true).await?;
    let values: [&(dyn ToSql + Sync); 7] = [
        &draw.name(),
        &missing,
        &(computed.awards.winners.len() as i64),
        &computed.awards.root.to_string(),
        &(computed.persons as i64),
        &computed.last_number,
        &computed.number_samples,
    ];
    execute(&tx, SET_DRAWN, &values).await?;
    transition::commit(services, tx, &locked).await
}

/// The tickets that the reserves of each pool of the terms may ask for.
fn reserve_room(draw: &StoredDraw) -> Vec<u64> {
    let room = draw.terms.pools.iter().map(|pool| {
        let concert = draw.concerts.iter().find(|row| row.concert == pool.concert);
        let factor = concert.and_then(|row| row.definition.waitlist_factor);
        // The places of a gate are used again and again, so every entrant gets a turn.
        if factor.is_none() && concert.is_some_and(|row| row.definition.gate.is_some()) {
            return u64::MAX;
        }
        (factor.unwrap_or(limits::RESERVE_FACTOR_DEFAULT) * pool.total as f64).ceil() as u64
    });
    room.collect()
}

impl ComputedDraw {
    /// The entries of `unused` lists cannot win. They can be reserves, so that none is rejected
    /// while tickets stay unsold.
    fn new(
        terms: &DrawTerms,
        mut lists: Vec<SealedList>,
        unused: Vec<SealedList>,
        beacon: BeaconSignature,
        room: &[u64],
        ended: Vec<ConcertName>,
    ) -> Self {
        let (seed, used) = (DrawSeed::new(&terms.draw, &beacon), lists.len());
        lists.extend(unused);
        let order = DrawOrder::new(terms, &lists[..used], seed);
        let with_unused = (used < lists.len()).then(|| DrawOrder::new(terms, &lists, seed));
        let awards = order.awards(&ended);
        let served = awards.winners.iter().chain(&awards.substitutes).map(|award| &award.winner);
        let (all, most) =
            (with_unused.as_ref().unwrap_or(&order), limits::DEFERRED_QUEUE_MAX as usize);
        let reserves = all.reserves_without(&ended, served, room, most);

        let numbers: Vec<_> = order.numbers().collect();
        let samples = numbers.len().min(limits::DRAW_NUMBER_SAMPLES);
        let sample = |index: usize| &numbers[index * numbers.len() / samples].0[..size_of::<u64>()];
        Self {
            reserves,
            persons: numbers.len(),
            last_number: awards.winners.last().map(|it| seed.number(it.winner.person).to_string()),
            number_samples: (0..samples).flat_map(sample).copied().collect(),
            awards,
            ended,
        }
    }

    fn place_rows(&self, draw: &StoredDraw) -> Vec<PlaceRow<'_>> {
        let winners = self.awards.winners.iter().chain(&self.awards.substitutes).map(|award| {
            let it = &award.winner;
            (it.person, &it.region, &it.concert, it.entry, Some(award))
        });
        let reserves =
            self.reserves.iter().map(|it| (it.person, &it.region, &it.concert, it.entry, None));
        let mut rows = Vec::new();
        for (place, (person, region, concert, entry, won)) in (0..).zip(winners.chain(reserves)) {
            // A cancelled concert may have been archived since the seal.
            let Some(row) = draw.concerts.iter().find(|row| row.concert == *concert) else {
                continue;
            };
            let award = won.and_then(|award| AwardColumns::new(award, row));
            let is_winner = place < self.awards.winners.len() as i32;
            // A person has one row, and a void win must leave it to the place that counts.
            let is_void = self.ended.contains(concert);
            rows.push(PlaceRow {
                person: Uuid::from_bytes(if is_void { rand::random() } else { person.0 }),
                place,
                region: region.as_str(),
                concert_id: row.concert_id,
                entry: to_i64(entry),
                won: award.filter(|_| is_winner),
                instead: award.filter(|_| !is_winner),
            });
        }
        rows
    }
}

async fn insert_places(
    tx: &Transaction<'_>,
    draw: &str,
    places: &[PlaceRow<'_>],
) -> Result<(), DbError> {
    let values: [&(dyn ToSql + Sync); 11] = [
        &draw,
        &Vec::from_iter(places.iter().map(|row| row.person)),
        &Vec::from_iter(places.iter().map(|row| row.place)),
        &Vec::from_iter(places.iter().map(|row| row.region)),
        &Vec::from_iter(places.iter().map(|row| row.concert_id)),
        &Vec::from_iter(places.iter().map(|row| row.entry)),
        &Vec::from_iter(places.iter().map(|row| row.won.map(|it| it.tier))),
        &Vec::from_iter(places.iter().map(|row| row.won.map(|it| it.tickets))),
        &Vec::from_iter(places.iter().map(|row| row.instead.map(|it| it.tier))),
        &Vec::from_iter(places.iter().map(|row| row.instead.map(|it| it.tickets))),
        &Vec::from_iter(places.iter().map(|row| row.won.or(row.instead)?.first_seat)),
    ];
    execute(tx, INSERT_PLACES, &values).await.map(drop)
}

/// Adds this region's winners and substitutes, or else its reserves, unless they have cancelled.
async fn add_to_deferred_queue(
    services: &RegionServices,
    tx: &Transaction<'_>,
    draw: &StoredDraw,
    locked: &[LockedConcert],
    winners: bool,
) -> Result<(), DbError> {
    let places: i32 = query_one(tx, COUNT_PLACES.sql, &[&draw.name()]).await?.get(0);
    let first_ms = to_i64(draw.settings.entry_closes_at.ms()) - i64::from(places);
    let region = services.region.as_str();
    for LockedConcert { concert_id, .. } in locked {
        execute(tx, ADD_TO_DEFERRED_QUEUE.sql, &[concert_id, &region, &first_ms, &winners]).await?;
    }
    Ok(())
}

/// Puts the reserves in the deferred queue, rejects all other entries, and ends the state `drawn`.
pub(super) async fn finish(
    services: &RegionServices,
    draw: &StoredDraw,
    had_contact: bool,
) -> Result<(), DbError> {
    let mut client = transition::connect(&services.db, draw).await?;
    let tx = client.transaction().await?;
    if !transition::lock_in_state(&tx, draw.name(), DrawState::Drawn).await? {
        return Ok(());
    }
    let locked = transition::lock_concerts(services, &tx, draw).await?;
    add_to_deferred_queue(services, &tx, draw, &locked, false).await?;
    for concert in &locked {
        reject_others(&tx, concert).await?;
    }
    let closes_at = draw.settings.entry_closes_at.to_datetime();
    let has_mail = services.db.enabled_channels().mail;
    execute(&tx, SET_DONE, &[&draw.name(), &has_mail, &had_contact, &closes_at]).await?;
    transition::commit(services, tx, &locked).await
}

/// Rejects all entries up to the cursors. A range does not apply to those in the deferred queue.
async fn reject_others(
    tx: &Transaction<'_>,
    &LockedConcert { concert_id, commit_seq }: &LockedConcert,
) -> Result<(), DbError> {
    let mut ranges = Vec::new();
    for row in query(tx, snapshot::GENERATIONS, &[&concert_id]).await? {
        let QueueGeneration { shard, generation, cursor_seq, survived_seq, .. } =
            QueueGeneration::read(&row);
        if cursor_seq > 0 {
            ranges.push(ShardRange { shard, generation, from_seq: 1, to_seq: cursor_seq });
        }
        if survived_seq.is_some() {
            let [after, last] = [cursor_seq, Entry::SEQUENCE_MAX]
                .map(|sequence| Entry::new(shard, generation, sequence).map(Entry::to_i64));
            execute(tx, REJECT_RESTORED.sql, &[&concert_id, &after, &last]).await?;
        }
    }
    rejected_ranges::store(tx, concert_id, commit_seq, &ranges, RangeReason::SoldOut, None).await?;
    Ok(())
}
