//! The ranks that buyers give their wishes, and the demand that follows from them.

use super::entries;
use super::stored_draw::{StoredDraw, compute};
use region_api::draw::{DrawName, ListEntry};
use region_api::wire::{DrawDemand, DrawSettings, WishDemand};
use region_api::{Entry, RegionName, UserHash};
use std::collections::BTreeMap;
use store::db::{Db, DbError, execute, query_one};

/// The shared lock makes the close of the draw wait for this transaction, but not the copying.
const IS_OPEN: &str = "
SELECT coalesce((SELECT state = 'open' FROM draw WHERE draw = $1 FOR KEY SHARE), true)
    AND clock_timestamp() < $2";

const STORE: &str = "
INSERT INTO draw_wish (concert_id, entry, user_hash, ranks) VALUES ($1, $2, $3, $4)
ON CONFLICT (concert_id, entry, user_hash) DO UPDATE SET ranks = excluded.ranks";

/// The ranks of one entry.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RankedEntry {
    pub concert_id: i32,
    /// Its place in the queue.
    pub entry: Entry,
    /// The buyer.
    pub user: UserHash,
    /// One rank from 1 to 99 for each tier of the join, in the order of the join.
    pub ranks: Vec<u8>,
}

/// Stores the ranks of all these entries, or none. `false` after the close.
pub async fn store(
    db: &Db,
    settings: &DrawSettings,
    entries: &[RankedEntry],
) -> Result<bool, DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let closes_at = settings.entry_closes_at.to_datetime();
    if !query_one(&tx, IS_OPEN, &[&settings.name.as_str(), &closes_at]).await?.get::<_, bool>(0) {
        return Ok(false);
    }

    // In one order, so that two requests of a buyer cannot deadlock.
    let mut entries = Vec::from_iter(entries);
    entries.sort_by_key(|ranked| (ranked.concert_id, ranked.entry));
    for RankedEntry { concert_id, entry, user, ranks } in entries {
        let ranks: Vec<i16> = ranks.iter().copied().map(i16::from).collect();
        execute(&tx, STORE, &[concert_id, &entry.to_i64(), &user.to_uuid(), &ranks]).await?;
    }
    tx.commit().await?;
    Ok(true)
}

/// Sums the entries that take part: the stored ones until the seal, then those of the list. Reads
/// them all. `None` if no concert has this draw.
pub async fn load_demand(
    db: &Db,
    region: &RegionName,
    name: &DrawName,
) -> Result<Option<DrawDemand>, DbError> {
    let Some(draw) = StoredDraw::load(db, name).await? else { return Ok(None) };
    let wishes = match super::lists::load_list(db, name, region).await? {
        Some(leaves) => {
            let parse = |line: &str| line.parse().ok();
            compute(move || sum_wishes(leaves.lines().skip(1).filter_map(parse).collect())).await
        }
        None => {
            let entries = entries::load_taking_part(db, &draw).await?;
            compute(move || sum_wishes(entries)).await
        }
    };
    Ok(Some(DrawDemand { draw: name.clone(), region: region.clone(), wishes }))
}

/// A person with several entries for the same wish counts once, because a person wins once.
fn sum_wishes(mut entries: Vec<ListEntry>) -> Vec<WishDemand> {
    entries.sort_by_key(|entry| (entry.person, entry.entry));
    let mut sums = BTreeMap::new();
    for ListEntry { person, concert, quantity, wishes, .. } in entries {
        for wish in wishes {
            let key = (concert.clone(), wish.tier, wish.rank);
            let (last_person, persons, tickets) = sums.entry(key).or_insert((None, 0, 0));
            if last_person.replace(person) != Some(person) {
                *persons += 1;
                *tickets += u64::from(quantity);
            }
        }
    }
    let demand = |((concert, tier, rank), (_, persons, tickets))| WishDemand {
        concert,
        tier,
        rank,
        persons,
        tickets,
    };
    sums.into_iter().map(demand).collect()
}
