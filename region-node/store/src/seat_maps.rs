//! The seat maps of a region. A map never changes, so the process keeps the last ones it has read.

use crate::db::{Db, DbError, ReadColumns as _};
use crate::limits::{CACHED_SEAT_MAPS_MAX_BYTES, UNUSED_SEAT_MAP_DAYS};
use parking_lot::Mutex;
use region_api::seat_map::{ListedSeatMap, SeatMapList};
use region_api::{SeatMap, SeatMapId, SeatSet, TicketSeat};
use std::collections::BTreeSet;
use tokio_postgres::Row;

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

/// Stores the map of an operator, and records that in the audit log.
pub async fn put(db: &Db, map: &SeatMap, operator: &str) -> Result<(), DbError> {
    store(db, map).await?;
    let record = "INSERT INTO operator_action (operator, action, details)
                  VALUES ($1, 'put seat map', $2)";
    db.execute(record, &[&operator, &serde_json::json!(map.summary())]).await.map(drop)
}

/// Names a map in a standalone region, and records that in the audit log.
pub async fn rename(db: &Db, id: SeatMapId, name: &str, operator: &str) -> Result<(), DbError> {
    let rename = "
        WITH named AS (UPDATE seat_map SET name = $2 WHERE seat_map = $1 RETURNING seat_map, name)
        INSERT INTO operator_action (operator, action, details)
        SELECT $3, 'name seat map', to_jsonb(named) FROM named";
    db.execute(rename, &[&id.to_string(), &name, &operator]).await.map(drop)
}

/// Deletes the maps without a name that no concert has used for a long time. A concert whose rows
/// are deleted gives up its map, and that time begins.
pub async fn delete_unused(db: &Db) -> Result<u64, DbError> {
    let release = "
        WITH deleted AS MATERIALIZED (
            SELECT concert_id, seat_map FROM concert
            WHERE seat_map IS NOT NULL AND deleted_at IS NOT NULL
        ), released AS (
            UPDATE concert SET seat_map = NULL
            WHERE concert_id = ANY (ARRAY(SELECT concert_id FROM deleted))
        )
        UPDATE seat_map SET stored_at = now()
        WHERE seat_map = ANY (ARRAY(SELECT seat_map FROM deleted))";
    db.execute(release, &[]).await?;
    let delete = "DELETE FROM seat_map m WHERE stored_at < now() - make_interval(days => $1)
                  AND NOT EXISTS (SELECT FROM concert c WHERE c.seat_map = m.seat_map)
                  AND name = ''";
    db.execute(delete, &[&UNUSED_SEAT_MAP_DAYS]).await
}

/// All maps of this database.
pub async fn list(db: &Db) -> Result<SeatMapList, DbError> {
    let select = "
        SELECT seat_map, m.name, count(concert_id) AS concerts, coalesce(max(venue), '') AS venue
        FROM seat_map m LEFT JOIN concert USING (seat_map) GROUP BY seat_map, m.name";
    let mut listed = Vec::new();
    for row in db.query(select, &[]).await? {
        if let Some(map) = load_named(db, &row).await? {
            let concerts = row.get::<_, i64>("concerts").unsigned_abs();
            let unnamed = ListedSeatMap::new(&map, concerts, row.get("venue"));
            listed.push(ListedSeatMap { name: row.get("name"), ..unnamed });
        }
    }
    Ok(SeatMapList::new(listed))
}

/// Whether this database has a map. A concert can name only such a map.
pub async fn is_stored(db: &Db, id: SeatMapId) -> Result<bool, DbError> {
    let select = "SELECT FROM seat_map WHERE seat_map = $1";
    Ok(db.query_opt(select, &[&id.to_string()]).await?.is_some())
}

/// Whether the buyers of a concert choose their seats on this map.
pub async fn is_public(db: &Db, id: SeatMapId) -> Result<bool, DbError> {
    let select = "SELECT FROM concert WHERE seat_map = $1
                  AND settings ->> 'seat_choice' IN ('quiet', 'always') LIMIT 1";
    Ok(db.query_opt(select, &[&id.to_string()]).await?.is_some())
}

/// Those of these maps that this database does not have.
pub async fn missing(
    db: &Db,
    mut ids: BTreeSet<SeatMapId>,
) -> Result<BTreeSet<SeatMapId>, DbError> {
    if !ids.is_empty() {
        let names: Vec<String> = ids.iter().map(SeatMapId::to_string).collect();
        let select = "SELECT seat_map FROM seat_map WHERE seat_map = ANY ($1)";
        let rows = db.query(select, &[&names]).await?;
        let stored: BTreeSet<&str> = rows.iter().map(|row| row.get(0)).collect();
        ids.retain(|id| !stored.contains(id.to_string().as_str()));
    }
    Ok(ids)
}

/// The map that a stored concert names.
pub async fn load(db: &Db, id: SeatMapId) -> Result<SeatMap, DbError> {
    find(db, id).await?.ok_or_else(|| DbError::Corrupt(format!("seat map {id} is missing")))
}

/// The blocks of a concert's map that are filled from their middle. It may read the map, so call it
/// before taking a lock.
pub async fn filled_from_middle(db: &Db, id: Option<SeatMapId>) -> Result<SeatSet, DbError> {
    let Some(id) = id else { return Ok(SeatSet::EMPTY) };
    Ok(find(db, id).await?.map_or(SeatSet::EMPTY, |map| map.plan().from_middle.clone()))
}

/// The map in the column `seat_map` of a row, which is NULL for a concert without seats.
pub async fn load_named(db: &Db, row: &Row) -> Result<Option<SeatMap>, DbError> {
    let Some(id) = row.get::<_, Option<&str>>("seat_map") else { return Ok(None) };
    let id = id.parse().map_err(|error| DbError::Corrupt(format!("seat_map: {error}")))?;
    load(db, id).await.map(Some)
}

/// The seats of a reservation; none in a tier without seats. Reads the columns `seat_map`,
/// `first_seat`, `changed_seats`, `quantity` and `wheelchair`.
pub async fn load_order_seats(db: &Db, row: &Row) -> Result<Vec<TicketSeat>, DbError> {
    let seats = read_order_seats(row);
    if seats.is_empty() {
        return Ok(Vec::new());
    }
    let Some(map) = load_named(db, row).await? else { return Ok(Vec::new()) };
    Ok(seats.into_iter().map_while(|seat| map.ticket_seat(seat, row.get("wheelchair"))).collect())
}

/// The seat of each ticket of a reservation. Reads `first_seat`, `changed_seats` and `quantity`.
pub fn read_order_seats(row: &Row) -> Vec<u32> {
    let Some(first) = row.seat("first_seat") else { return Vec::new() };
    match row.get::<_, Option<Vec<i32>>>("changed_seats") {
        Some(seats) => seats.into_iter().map(i32::cast_unsigned).collect(),
        None => (first..).take(row.small("quantity").into()).collect(),
    }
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
