//! The region's side of the quota protocol in SQL: its stored state, and the transactions that only
//! a region with arbiters has.
//!
//! Holds, releases, sales and refunds are ordinary transactions of other modules;
//! [`super::concert_lock::lock`] makes them follow the protocol. `quota_protocol::Holder` decides
//! what follows from a message. It runs without locks first, because most messages change nothing,
//! and again under the locks.
//!
//! Invariants: tickets move only under the concert lock. A quota row without grants does not exist
//! for the protocol.

mod arbiter_messages;
mod new_concerts;
mod operator_actions;
mod return_tickets;
mod write_offs;

pub use arbiter_messages::{
    adopt, confirm_global_stock, deliver, halt, note_contact, observe, store_draining,
    store_global_stock,
};
pub use new_concerts::{ConcertsCursor, existing_concerts, insert_concerts, store_concerts_cursor};
pub use operator_actions::store_operator_actions;
pub use return_tickets::return_tickets;
use write_offs::read_write_offs;
pub use write_offs::{WriteOffs, store_write_offs};

use super::statements::statements;
use super::{Db, DbError, ReadColumns as _, query, query_opt, to_i64, to_u64};
use deadpool_postgres::GenericClient;
use quota_protocol::holder::{HaltReason, HaltRecord, SliceRow, StoredHolder, StoredRegistration};
use quota_protocol::{
    ActionEffect, ActionRefused, ConcertId, DatabaseIdentity, Epoch, Holder, Incarnation, PoolId,
    RegionId, SliceCounters, Tickets, TierId,
};
use region_api::{ConcertName, TierName};
use std::collections::{BTreeMap, BTreeSet};
use tokio_postgres::Row;

/// Why an action of the protocol failed.
#[derive(Debug, thiserror::Error)]
pub enum HolderError {
    /// Refused by the rules of the protocol. Nothing has changed.
    #[error(transparent)]
    Refused(#[from] ActionRefused),
    /// The message contains tickets of a tier that is not in this database. Fetch its concert
    /// first.
    #[error("pool {0} is not in this database")]
    UnknownPool(PoolId),
    /// A database error.
    #[error(transparent)]
    Db(DbError),
}

impl From<DbError> for HolderError {
    fn from(error: DbError) -> Self {
        match error {
            DbError::RegionHalted { .. } => Self::Refused(ActionRefused::Halted),
            DbError::Unregistered => Self::Refused(ActionRefused::NotRegistered),
            DbError::OtherEpoch => Self::Refused(ActionRefused::OtherEpoch),
            other => Self::Db(other),
        }
    }
}

impl From<tokio_postgres::Error> for HolderError {
    fn from(error: tokio_postgres::Error) -> Self {
        Self::Db(error.into())
    }
}

/// Result of a protocol action.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ActionResult {
    /// Effect on the stored state.
    pub effect: ActionEffect,
    /// Concert id and new commit sequence of each changed concert, for the rollback guard.
    pub commits: Vec<(i32, u64)>,
}

impl From<ActionEffect> for ActionResult {
    fn from(effect: ActionEffect) -> Self {
        Self { effect, commits: Vec::new() }
    }
}

/// The stored state of the protocol, with its times.
#[derive(Debug, Clone)]
pub struct RegionHolderState {
    /// Input of `quota_protocol::Holder`. Has only the rows that were asked for.
    pub stored: StoredHolder,
    /// Why this database was halted, as an instruction for the operator.
    pub halted_text: Option<String>,
    /// An operator has drained the region: it serves its queue and takes no joins.
    pub draining: bool,
    /// Last contact with the arbiters, by the database's clock, in milliseconds since 1970.
    pub last_contact_ms: Option<u64>,
    /// The latest write-off of each region that had one, this one included.
    pub write_offs: WriteOffs,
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

statements! {
    /// One row per quota row with a grant, each with the columns of the region. Without such rows,
    /// one row without a concert. The parameter names the concerts; `NULL` means all.
    STORED finds ["sale_to_roll_up_pkey(concert_id)"] = "
SELECT r.region, (SELECT database_identity()) AS identity, r.incarnation, r.registered_incarnation,
       r.epoch, r.registered_identity, r.halt_reason::text, r.halted_identity, r.halt_text,
       r.draining, r.concerts_incarnation, r.concerts_version,
       (extract(epoch FROM r.last_contact_at) * 1000)::bigint AS last_contact_ms,
       (extract(epoch FROM clock_timestamp()) * 1000)::bigint AS now_ms, r.write_offs::text,
       q.concert, q.tier, q.granted, q.returned, q.held_in, q.released, q.sold, q.refunded,
       q.seeded,
       q.epoch AS quota_epoch, q.registered_identity AS quota_identity
FROM region r LEFT JOIN (
  SELECT found.* FROM unnest(coalesce($1::text[], ARRAY(
      SELECT concert FROM concert
      WHERE concert_id = ANY (ARRAY(SELECT concert_id FROM quota WHERE granted > 0))
  ))) wanted (concert) CROSS JOIN LATERAL (
    SELECT c.concert, t.name AS tier, q.granted, q.returned, q.held_in, q.released,
           q.sold + coalesce(s.tickets, 0)::bigint AS sold, q.refunded, q.seeded, l.epoch,
           l.registered_identity
    FROM quota q JOIN concert c USING (concert_id) JOIN tier t USING (concert_id, tier)
    JOIN concert_lock l USING (concert_id)
    CROSS JOIN LATERAL (
        SELECT sum(tickets) AS tickets FROM sale_to_roll_up s
        WHERE s.concert_id = q.concert_id AND s.tier = q.tier
    ) s
    WHERE q.granted > 0 AND c.concert = wanted.concert OFFSET 0) found) q ON true";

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

/// Like [`read`], with the rows of some concerts only.
pub async fn read_concerts(
    db: &Db,
    concerts: &BTreeSet<ConcertId>,
) -> Result<RegionHolderState, DbError> {
    let names: Vec<&str> = concerts.iter().map(ConcertId::as_str).collect();
    holder_state(&db.query(STORED.sql, &[&names]).await?)
}

/// Like [`read`], without any rows.
pub async fn read_registration(db: &Db) -> Result<RegionHolderState, DbError> {
    read_concerts(db, &BTreeSet::new()).await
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
    holder_state(&query(client, STORED.sql, &[&None::<Vec<&str>>]).await?)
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
    let is_halted = halted.as_ref().is_some_and(|halted| halted.identity == identity);
    Ok(RegionHolderState {
        halted_text: if is_halted { region.get("halt_text") } else { None },
        stored: StoredHolder {
            region: parse::<RegionId>(region.get("region"))?,
            identity,
            incarnation: Incarnation::new(region.number("incarnation")),
            registration,
            halted,
            rows: slices.map(read_slice).collect::<Result<_, _>>()?,
        },
        draining: region.get("draining"),
        last_contact_ms: region.number_or_null("last_contact_ms"),
        write_offs: read_write_offs(region)?,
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
    Ok((PoolId { concert: parse(row.get("concert"))?, tier: parse(row.get("tier"))? }, slice))
}

fn parse_halt_reason(text: &str) -> Result<HaltReason, DbError> {
    serde_json::from_str(text)
        .map_err(|error| DbError::Corrupt(format!("region.halt_reason: {error}")))
}

fn parse<T: std::str::FromStr<Err: std::fmt::Display>>(text: &str) -> Result<T, DbError> {
    text.parse().map_err(|error| DbError::Corrupt(format!("{text:?}: {error}")))
}

fn tickets(count: i64) -> Result<Tickets, DbError> {
    Tickets::new(to_u64(count)).map_err(|error| DbError::Corrupt(error.to_string()))
}

/// Returns the id of a tier in the quota protocol.
pub fn pool_id(concert: &ConcertName, tier: &TierName) -> Result<PoolId, DbError> {
    Ok(PoolId {
        concert: parse::<ConcertId>(concert.as_str())?,
        tier: parse::<TierId>(tier.as_str())?,
    })
}

/// Returns the concert id and the tier number of a pool, if it exists here.
async fn find_tier(
    client: &impl GenericClient,
    pool: &PoolId,
) -> Result<Option<(i32, i16)>, DbError> {
    let find = "SELECT concert_id, tier FROM tier JOIN concert USING (concert_id)
                WHERE concert = $1 AND name = $2";
    let row = query_opt(client, find, &[&pool.concert.as_str(), &pool.tier.as_str()]).await?;
    Ok(row.map(|row| (row.get("concert_id"), row.get("tier"))))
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
