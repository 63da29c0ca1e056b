//! Reads the region's stored state of the quota protocol: registration, halt and counters. Also
//! keeps the region's mode and the time of its last contact with the arbiters.
//!
//! Every node reads the registration; the sync task also reads the counters.
//!
//! Invariant: a [`RegionHolderState`] comes from one statement, and so from one snapshot.

use super::copied_data::{ConcertsCursor, WriteOffs};
use crate::db::statements::statements;
use crate::db::{Db, DbError, ReadColumns as _, query, to_i64, to_u64};
use arbiter_api::sync::BackupAssignments;
use deadpool_postgres::GenericClient;
use quota_protocol::holder::{
    HaltReason, HaltRecord, SliceRow, SliceSeats, StoredHolder, StoredRegistration,
};
use quota_protocol::{
    ConcertId, DatabaseIdentity, Epoch, Holder, Incarnation, PoolId, RegionId, SeatSet,
    SliceCounters, Tickets, TierId,
};
use region_api::{ConcertName, TierName};
use std::collections::{BTreeMap, BTreeSet};
use tokio_postgres::Row;

/// The stored state of the protocol, with its times.
#[derive(Debug, Clone)]
pub struct RegionHolderState {
    /// Input of `quota_protocol::Holder`. Has only the rows that were asked for, and their seats
    /// only from [`read`].
    pub stored: StoredHolder,
    /// For each row with seats, those of its open return; empty if none is open.
    pub returning: BTreeMap<PoolId, SeatSet>,
    /// For each row with seat choice, the seats that are held or sold.
    pub taken: BTreeMap<PoolId, SeatSet>,
    /// Why this database was halted, as an instruction for the operator.
    pub halted_text: Option<String>,
    /// An operator has drained the region: it serves its queue and takes no joins.
    pub draining: bool,
    /// Last contact with the arbiters, by the database's clock, in milliseconds since 1970.
    pub last_contact_ms: Option<u64>,
    /// The latest write-off of each region that had one, this one included.
    pub write_offs: WriteOffs,
    /// The backup region of each region; empty until the arbiters have sent them.
    pub backup_regions: BackupAssignments,
    /// The changes of concerts that this database has.
    pub concerts_cursor: ConcertsCursor,
    /// The database's clock, in milliseconds since 1970.
    pub now_ms: u64,
}

impl RegionHolderState {
    /// Creates the protocol state machine with this state.
    pub fn holder(&self) -> Holder {
        Holder::from_stored(self.stored.clone())
    }
}

/// Selects the columns of `region r` that [`holder_state`] reads.
macro_rules! select_region {
    () => {
        "
SELECT r.region, (SELECT database_identity()) AS identity, r.incarnation, r.registered_incarnation,
       r.epoch, r.registered_identity, r.halt_reason::text, r.halted_identity, r.halt_text,
       r.draining, r.concerts_incarnation, r.concerts_version, r.backup_regions::text,
       (extract(epoch FROM r.last_contact_at) * 1000)::bigint AS last_contact_ms,
       (extract(epoch FROM clock_timestamp()) * 1000)::bigint AS now_ms, r.write_offs::text"
    };
}

/// Like [`STORED`] for no concerts. It runs with every heartbeat, where the joins
/// would cost time although they find nothing.
const REGISTRATION: &str = concat!(select_region!(), ", NULL::text AS concert FROM region r");

const HEARTBEAT: &str = concat!(
    "WITH r AS (UPDATE region SET last_contact_at = clock_timestamp(), stock_confirmed_at = now()
                RETURNING *)",
    select_region!(),
    ", NULL::text AS concert FROM r"
);

statements! {
    /// One row per quota row with a grant, each with the columns of the region. Without such rows,
    /// one row without a concert. `$1` names the concerts, and `$2` the pools whose owned and
    /// free seats are read; `NULL` means all.
    STORED finds ["sale_to_roll_up_pkey(concert_id)"] = concat!(select_region!(), ",
       q.concert, q.tier, q.granted, q.returned, q.held_in, q.released, q.sold, q.refunded,
       q.seeded, q.has_seats, q.returning_seats,
       CASE WHEN q.reads_seats THEN packed_seats(q.owned_seats) END AS owned_seats,
       CASE WHEN q.reads_seats THEN packed_seats(q.free_seats) END AS free_seats,
       CASE WHEN q.has_seats AND q.settings ? 'seat_choice'
           THEN packed_seats(q.owned_seats - q.free_seats) END AS taken_seats,
       q.epoch AS quota_epoch, q.registered_identity AS quota_identity
FROM region r LEFT JOIN (
  SELECT found.* FROM unnest(coalesce($1::text[], ARRAY(
      SELECT concert FROM concert
      WHERE concert_id = ANY (ARRAY(SELECT concert_id FROM quota WHERE granted > 0))
  ))) wanted (concert) CROSS JOIN LATERAL (
    SELECT c.concert, t.name AS tier, q.granted, q.returned, q.held_in, q.released,
           q.sold + coalesce(s.tickets, 0)::bigint AS sold, q.refunded, q.seeded, l.epoch,
           l.registered_identity, q.owned_seats IS NOT NULL AS has_seats, q.owned_seats,
           q.free_seats, q.returning_seats, c.settings,
           $2::text[] IS NULL OR c.concert || '/' || t.name = ANY ($2) AS reads_seats
    FROM quota q JOIN concert c USING (concert_id) JOIN tier t USING (concert_id, tier)
    JOIN concert_lock l USING (concert_id)
    CROSS JOIN LATERAL (
        SELECT sum(tickets) AS tickets FROM sale_to_roll_up s
        WHERE s.concert_id = q.concert_id AND s.tier = q.tier
    ) s
    WHERE q.granted > 0 AND c.concert = wanted.concert OFFSET 0) found) q ON true");

    LAST_LEDGER_ID finds ["ledger_pkey()"] =
        "SELECT ledger_id FROM ledger ORDER BY ledger_id DESC LIMIT 1";

    MOVED_CONCERTS finds ["ledger_pkey(ledger_id)"] = "
WITH later AS MATERIALIZED (
    SELECT ledger_id, concert_id FROM ledger WHERE ledger_id > $1 ORDER BY ledger_id
)
SELECT (SELECT concert FROM concert c WHERE c.concert_id = later.concert_id),
       max(ledger_id) AS ledger_id
FROM later GROUP BY concert_id";
}

/// Reads the state with all rows in one snapshot. Includes sales that are not yet added to
/// `quota.sold`.
pub async fn read(db: &Db) -> Result<RegionHolderState, DbError> {
    read_in(&db.client().await?).await
}

/// Like [`read`], with the rows of some concerts only, and without their owned and free seats.
pub async fn read_concerts(
    db: &Db,
    concerts: &BTreeSet<ConcertId>,
) -> Result<RegionHolderState, DbError> {
    let names: Vec<&str> = concerts.iter().map(ConcertId::as_str).collect();
    holder_state(&db.query(STORED.sql, &[&names, &Vec::<&str>::new()]).await?)
}

/// Like [`read`], without any rows.
pub async fn read_registration(db: &Db) -> Result<RegionHolderState, DbError> {
    holder_state(&db.query(REGISTRATION, &[]).await?)
}

/// The id of the latest row in the ledger; 0 if there is none.
pub async fn last_ledger_id(db: &Db) -> Result<u64, DbError> {
    Ok(db.query_opt(LAST_LEDGER_ID.sql, &[]).await?.map_or(0, |row| row.number("ledger_id")))
}

/// The concerts with ledger rows after an id, each with the id of its latest row.
pub async fn moved_concerts(db: &Db, after: u64) -> Result<BTreeMap<ConcertId, u64>, DbError> {
    let rows = db.query(MOVED_CONCERTS.sql, &[&to_i64(after)]).await?;
    let named = rows.iter().filter_map(|row| Some((row.get::<_, Option<&str>>("concert")?, row)));
    named.map(|(concert, row)| Ok((parse(concert)?, row.number("ledger_id")))).collect()
}

pub(super) async fn read_in(client: &impl GenericClient) -> Result<RegionHolderState, DbError> {
    let all = None::<Vec<&str>>;
    holder_state(&query(client, STORED.sql, &[&all, &all]).await?)
}

/// Reads the rows of these pools' concerts, with all seats of these pools.
pub(super) async fn read_pools_in(
    client: &impl GenericClient,
    pools: &[PoolId],
) -> Result<RegionHolderState, DbError> {
    let mut concerts: Vec<&str> = pools.iter().map(|pool| pool.concert.as_str()).collect();
    concerts.dedup();
    let pools: Vec<String> = pools.iter().map(PoolId::to_string).collect();
    holder_state(&query(client, STORED.sql, &[&concerts, &pools]).await?)
}

fn holder_state(rows: &[Row]) -> Result<RegionHolderState, DbError> {
    let region =
        rows.first().ok_or_else(|| DbError::Corrupt("the table `region` is empty".into()))?;
    let slices = rows.iter().filter(|row| row.get::<_, Option<&str>>("concert").is_some());
    let identity: DatabaseIdentity = parse(region.get("identity"))?;
    let registration = match region.number_or_null("epoch") {
        None => None,
        Some(epoch) => Some(StoredRegistration {
            incarnation: Incarnation::new(region.number("registered_incarnation")),
            epoch: Epoch::new(epoch),
            registered_as: parse(region.get("registered_identity"))?,
        }),
    };
    let halted = match region.get::<_, Option<&str>>("halt_reason") {
        None => None,
        Some(reason) => Some(HaltRecord {
            identity: parse(region.get("halted_identity"))?,
            reason: parse_halt_reason(reason)?,
        }),
    };
    let is_halted = halted.as_ref().is_some_and(|halted| {
        halted.identity == identity || halted.reason == HaltReason::Continuing
    });
    let (mut returning, mut seats, mut taken) = (BTreeMap::new(), BTreeMap::new(), BTreeMap::new());
    for row in slices.clone().filter(|row| row.get("has_seats")) {
        let (pool, open) = (read_pool(row)?, row.seats("returning_seats")?.unwrap_or_default());
        if let Some((owned, free)) = row.seats("owned_seats")?.zip(row.seats("free_seats")?) {
            seats.insert(pool, SliceSeats { owned, free, returning: open.clone() });
        }
        returning.insert(pool, open);
        if let Some(held_or_sold) = row.seats("taken_seats")? {
            taken.insert(pool, held_or_sold);
        }
    }
    Ok(RegionHolderState {
        returning,
        taken,
        halted_text: if is_halted { region.get("halt_text") } else { None },
        stored: StoredHolder {
            region: parse::<RegionId>(region.get("region"))?,
            identity,
            incarnation: Incarnation::new(region.number("incarnation")),
            registration,
            halted,
            rows: slices.map(read_slice).collect::<Result<_, _>>()?,
            seats,
        },
        draining: region.get("draining"),
        last_contact_ms: region.number_or_null("last_contact_ms"),
        write_offs: read_json(region, "write_offs")?,
        backup_regions: read_json(region, "backup_regions")?,
        concerts_cursor: ConcertsCursor {
            incarnation: Incarnation::new(region.number("concerts_incarnation")),
            version: region.number("concerts_version"),
        },
        now_ms: region.number("now_ms"),
    })
}

fn read_slice(row: &Row) -> Result<(PoolId, SliceRow), DbError> {
    let count = |column: &str| tickets(row.get(column));
    let counters = SliceCounters {
        granted: count("granted")?,
        returned: count("returned")?,
        held_in: count("held_in")?,
        released: count("released")?,
        sold: count("sold")?,
        refunded: count("refunded")?,
    };
    let registered = row.get::<_, Option<&str>>("quota_identity").ok_or_else(|| {
        DbError::Corrupt(
            "the database of a region with arbiters contains tickets without a grant".into(),
        )
    })?;
    let slice = SliceRow {
        counters,
        epoch: Epoch::new(row.number("quota_epoch")),
        registered_as: parse(registered)?,
        seeded: count("seeded")?,
    };
    Ok((read_pool(row)?, slice))
}

fn read_pool(row: &Row) -> Result<PoolId, DbError> {
    Ok(PoolId { concert: parse(row.get("concert"))?, tier: parse(row.get("tier"))? })
}

/// Reads a column of JSON, as text.
fn read_json<T: serde::de::DeserializeOwned>(region: &Row, column: &str) -> Result<T, DbError> {
    serde_json::from_str(region.get(column))
        .map_err(|error| DbError::Corrupt(format!("region.{column}: {error}")))
}

fn parse_halt_reason(text: &str) -> Result<HaltReason, DbError> {
    serde_json::from_str(text)
        .map_err(|error| DbError::Corrupt(format!("region.halt_reason: {error}")))
}

pub(super) fn parse<T: std::str::FromStr<Err: std::fmt::Display>>(
    text: &str,
) -> Result<T, DbError> {
    text.parse().map_err(|error| DbError::Corrupt(format!("{text:?}: {error}")))
}

pub(super) fn tickets(count: i64) -> Result<Tickets, DbError> {
    Tickets::new(to_u64(count)).map_err(|error| DbError::Corrupt(error.to_string()))
}

/// Returns the id of a tier in the quota protocol.
pub fn pool_id(concert: &ConcertName, tier: &TierName) -> Result<PoolId, DbError> {
    Ok(PoolId {
        concert: parse::<ConcertId>(concert.as_str())?,
        tier: parse::<TierId>(tier.as_str())?,
    })
}

/// Stores the time of a successful contact with the arbiters.
pub async fn note_contact(db: &Db) -> Result<RegionHolderState, DbError> {
    db.execute("UPDATE region SET last_contact_at = clock_timestamp()", &[]).await?;
    read_registration(db).await
}

/// Like [`note_contact`], and confirms the stock of all regions. The idle watch ignores this one
/// transaction, so it must change nothing else.
pub async fn note_heartbeat(db: &Db) -> Result<RegionHolderState, DbError> {
    holder_state(&db.query(HEARTBEAT, &[]).await?)
}

/// Checks that the configuration fits the database: with or without arbiters. Stores the mode in a
/// new database. A standalone region owns its whole quota, a region with arbiters only what they
/// granted. The mode can change only while there are no concerts.
pub async fn check_region_mode(db: &Db, arbiters: bool) -> Result<(), DbError> {
    if arbiters {
        let set = "UPDATE region SET mode = 'arbiters'
                   WHERE mode = 'standalone' AND NOT EXISTS (SELECT FROM concert)";
        db.execute(set, &[]).await?;
    }
    let mode: String = db.query_one("SELECT mode FROM region", &[]).await?.get(0);
    match (arbiters, mode.as_str()) {
        (true, "arbiters") | (false, "standalone") => Ok(()),
        (true, _) => Err(DbError::OtherMode(
            "this is the database of a standalone region; a region with arbiters ([arbiter] in the \
             configuration) needs an empty database",
        )),
        (false, _) => Err(DbError::OtherMode(
            "this is the database of a region with arbiters, but the configuration has no \
             [arbiter]",
        )),
    }
}
