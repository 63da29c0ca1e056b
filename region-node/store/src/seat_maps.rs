//! The seat maps of a region. A map never changes, so the process keeps the last ones it has read.

use crate::db::{Db, DbError};
use crate::limits::CACHED_SEAT_MAPS_MAX_BYTES;
use parking_lot::Mutex;
use region_api::{SeatMap, SeatMapId};

/// The most recently used map is the last.
static CACHE: Mutex<Vec<SeatMap>> = Mutex::new(Vec::new());
/// Many buyers ask for the same map at once, and reading a stadium takes a tenth of a second.
static READING: tokio::sync::Mutex<()> = tokio::sync::Mutex::const_new(());

/// Stores a map. Idempotent.
pub async fn store(db: &Db, map: &SeatMap) -> Result<(), DbError> {
    let insert = "INSERT INTO seat_map (seat_map, json) VALUES ($1, $2)
        ON CONFLICT (seat_map) DO UPDATE SET stored_at = now()";
    db.execute(insert, &[&map.id().to_string(), &map.json()]).await.map(drop)
}

/// Whether this database has a map. A concert can name only such a map.
pub async fn is_stored(db: &Db, id: SeatMapId) -> Result<bool, DbError> {
    let select = "SELECT FROM seat_map WHERE seat_map = $1";
    Ok(db.query_opt(select, &[&id.to_string()]).await?.is_some())
}

/// The map that a stored concert names.
pub async fn load(db: &Db, id: SeatMapId) -> Result<SeatMap, DbError> {
    find(db, id).await?.ok_or_else(|| DbError::Corrupt(format!("seat map {id} is missing")))
}

/// A map, from memory if possible.
pub async fn find(db: &Db, id: SeatMapId) -> Result<Option<SeatMap>, DbError> {
    if let Some(map) = cached(id) {
        return Ok(Some(map));
    }
    let _reading = READING.lock().await;
    if let Some(map) = cached(id) {
        return Ok(Some(map));
    }

    let select = "SELECT json FROM seat_map WHERE seat_map = $1";
    let Some(row) = db.query_opt(select, &[&id.to_string()]).await? else { return Ok(None) };
    let json: String = row.get("json");
    let corrupt = |error: String| DbError::Corrupt(format!("seat map {id}: {error}"));
    let read = tokio::task::spawn_blocking(move || SeatMap::with_id(id, json.as_bytes())).await;
    let map = read.map_err(|error| corrupt(error.to_string()))?;
    let map = map.map_err(|error| corrupt(error.to_string()))?;
    remember(map.clone());
    Ok(Some(map))
}

/// A map that is in memory.
pub fn cached(id: SeatMapId) -> Option<SeatMap> {
    let mut cache = CACHE.lock();
    let position = cache.iter().rposition(|map| map.id() == id)?;
    cache[position..].rotate_left(1);
    cache.last().cloned()
}

fn remember(map: SeatMap) {
    let mut cache = CACHE.lock();
    cache.push(map);
    while cache.iter().map(|map| map.json().len()).sum::<usize>() > CACHED_SEAT_MAPS_MAX_BYTES {
        cache.remove(0);
    }
}
