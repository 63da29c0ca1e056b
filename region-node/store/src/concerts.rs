//! Reads, creates and changes concerts.
//!
//! In a standalone region, `granted - returned` of a tier follows the total in the definition, and
//! every change of it gets a ledger row. The quota of a gate only grows. Under arbiters the quota
//! is what they grant (see `holder`).
//!
//! Invariants: held or sold tickets are never taken back, a tier's number is never reused, and the
//! number of shards never changes.

pub mod concert_activity;
pub(crate) mod concert_columns;
pub mod concert_list;
pub mod concert_lock;
pub mod draft_tiers;
pub mod draws;
pub(crate) mod later_tiers;
pub mod messages;
mod pass_stock;
mod revoked_codes;
mod sale_changes;
pub(crate) mod seated_quota;
mod seating;
pub mod settlement;
pub mod snapshot;
mod tier_rows;
pub mod usage;

pub use sale_changes::cancel_tier;
pub use sale_changes::{cancel, close, reopen, set_details, set_notice, set_sale_paused};
pub use seating::{move_seats, set_seats};

use crate::db::{Db, DbError, ReadColumns as _, to_i64, to_u64};
use crate::limits::DEFINITION_LOCK_WAIT;
use common::http::Refusal;
use concert_columns::{ChangingColumns, FIXED_COLUMNS, of_table};
use concert_lock::FencingSource;
use draws::ConcertDraw;
use queue::ConcertQueue;
use region_api::body::Checked as _;
use region_api::keys::KeyId;
use region_api::wire::admission_days::{AdmissionDays, FormerWindow};
use region_api::wire::{ConcertDefinition, DrawMember, DrawState, PassDefinition, TierDefinition};
use region_api::{Code, ConcertName, InvalidField, TierName, Timestamp, VenueZone};
use seated_quota::SeatedQuota;
use serde::de::DeserializeOwned;
use serde_json::json;
use std::fmt::Display;
use std::str::FromStr;
use tier_rows::{store_passes, tier_definitions, tiers_of, upsert_passes, upsert_tier};
use tokio_postgres::{Row, Transaction};

/// A concert as stored in the database.
#[derive(Debug, Clone, PartialEq)]
pub struct ConcertRow {
    /// The concert's number in this database.
    pub concert_id: i32,
    pub concert: ConcertName,
    /// Number of queue shards; never changes.
    pub shards: u16,
    /// Number of the keys that hash its buyers; never changes.
    pub hash_key: KeyId,
    /// The complete definition: `tiers[n]` is tier number n.
    pub definition: ConcertDefinition,
    /// Increases with every change of the definition or the state.
    pub version: u64,
    /// When title, venue, start or end last changed, or the concert was cancelled.
    pub revised_at: Timestamp,
    /// The start that the public knew before the present one.
    pub previous_starts_at: Option<Timestamp>,
    /// When the sale closed and every request had its answer, milliseconds since 1970.
    pub closed_at_ms: Option<u64>,
    /// When the concert was cancelled, milliseconds since 1970.
    pub cancelled_at_ms: Option<u64>,
    /// Whether an operator has paused the sale: nobody gets tickets on hold, everybody keeps their
    /// place.
    pub sale_paused: bool,
    /// Message to everybody who waits.
    pub notice: Option<String>,
    /// Commit sequence.
    pub commit_seq: u64,
    /// Why nothing may be held, if the concert is halted.
    pub halted: Option<String>,
    /// The concert's draw, if it has one.
    pub draw: Option<Box<ConcertDraw>>,
    /// The windows that its tiers had earlier in this region.
    pub former_windows: Vec<FormerWindow>,
}

impl ConcertRow {
    pub fn queue(&self) -> ConcertQueue {
        ConcertQueue { concert_id: self.concert_id, shards: self.shards }
    }

    /// The days of the tier, pass or trip with this name.
    pub fn admission_days(&self, name: &str) -> AdmissionDays {
        self.definition.admission_days(name, &self.former_windows)
    }

    /// Whether the concert has a draw that is not done. Until then nobody in the queue is served or
    /// rejected.
    pub fn awaits_draw(&self) -> bool {
        self.draw.as_ref().is_some_and(|draw| draw.stored_state != Some(DrawState::Done))
    }
}

/// Why a definition was refused.
#[derive(Debug, thiserror::Error)]
pub enum PutConcertError {
    /// Tickets that are held or sold cannot be taken back.
    #[error("tier {tier}: {in_use} tickets are held or sold, the total cannot become {wanted}")]
    TotalTooLow {
        tier: TierName,
        /// The requested total.
        wanted: u64,
        /// The lowest possible total.
        in_use: u64,
    },
    /// Seats that are held or sold cannot move. Contains their description.
    #[error("{0}: held or sold; only free seats can move")]
    SeatsInUse(String),
    /// The definition, or the change, is not allowed.
    #[error("{0}")]
    Invalid(#[from] InvalidField),
    /// The concert was closed or cancelled.
    #[error("the concert's sale is over; unless the concert is cancelled, reopen it first")]
    Over,
    /// Its settlement has begun.
    #[error(
        "the concert is being settled, is settled or is archived: it cannot be changed, and its \
         name stays taken"
    )]
    Final,
    /// See [`DbError`].
    #[error(transparent)]
    Db(#[from] DbError),
}

impl From<tokio_postgres::Error> for PutConcertError {
    fn from(error: tokio_postgres::Error) -> Self {
        Self::Db(error.into())
    }
}

pub(crate) const SELECT: &str = concat!(
    "
SELECT c.concert_id, c.concert, c.title, c.venue, c.time_zone, c.revised_at,
       (extract(epoch FROM c.previous_starts_at) * 1000)::bigint AS previous_starts_at,
       (extract(epoch FROM c.ends_at) * 1000)::bigint AS ends_at,
       (extract(epoch FROM c.doors_open_at) * 1000)::bigint AS doors_open_at,
       (extract(epoch FROM c.starts_at) * 1000)::bigint AS starts_at,
       (extract(epoch FROM c.sale_opens_at) * 1000)::bigint AS sale_opens_at,
       (extract(epoch FROM c.sale_closes_at) * 1000)::bigint AS sale_closes_at,
       (extract(epoch FROM c.closed_at) * 1000)::bigint AS closed_at,
       (extract(epoch FROM c.cancelled_at) * 1000)::bigint AS cancelled_at,
       c.hold_ms, c.max_per_order, c.max_per_person, c.max_per_identity, c.guests, c.challenge,
       c.waitlist_factor, c.shards, c.version, c.sale_paused, l.commit_seq,
       c.notice, c.refundable, c.hash_key, c.draw, c.draw_totals, c.gate,
       c.address, c.description, c.picture_url, c.codes, to_jsonb(c.vat_rate) AS vat_rate,
       c.transferable, c.refundable_if_wanted, c.seat_map, c.settings, t.seats, t.wheelchair,
       (extract(epoch FROM c.public_opens_at) * 1000)::bigint AS public_opens_at,
       (extract(epoch FROM c.refundable_until) * 1000)::bigint AS refundable_until,
       CASE WHEN c.draw_name IS NOT NULL
           THEN (SELECT state FROM draw d WHERE d.draw = c.draw_name) END AS draw_state,
       t.admits_from, t.admits_until, t.tiers_cancelled_at, t.former_windows,
       t.names, t.titles, t.amounts, t.currencies, t.totals, t.fees, t.prices, t.hidden, ",
    concert_lock::halt_reason!(),
    " AS halt_reason
FROM concert c JOIN concert_lock l USING (concert_id)
JOIN LATERAL (
    SELECT array_agg(t.name ORDER BY t.tier) AS names, array_agg(t.title ORDER BY t.tier) AS titles,
           array_agg(t.price_amount ORDER BY t.tier) AS amounts,
           array_agg(t.price_currency ORDER BY t.tier) AS currencies,
           array_agg(t.fee ORDER BY t.tier) AS fees,
           array_agg(coalesce(t.prices, '[]') ORDER BY t.tier) AS prices,
           array_agg(t.hidden IS TRUE ORDER BY t.tier) AS hidden,
           array_agg(t.seats ORDER BY t.tier) AS seats,
           array_agg(t.wheelchair IS TRUE ORDER BY t.tier) AS wheelchair,
           array_agg(t.admits_from ORDER BY t.tier) AS admits_from,
           array_agg(t.admits_until ORDER BY t.tier) AS admits_until,
           array_agg(t.cancelled_at ORDER BY t.tier) AS tiers_cancelled_at,
           jsonb_agg(t.former_windows) FILTER (WHERE t.former_windows IS NOT NULL)
               AS former_windows,
           array_agg(coalesce(c.gate_capacity, q.granted - q.returned) ORDER BY t.tier) AS totals
    FROM tier t JOIN quota q USING (concert_id, tier) WHERE t.concert_id = c.concert_id
) t ON true"
);

/// Loads all concerts, oldest first. For tools and tests: a node has too many for that.
pub async fn load_all(db: &Db) -> Result<Vec<ConcertRow>, DbError> {
    let select = format!("{SELECT} ORDER BY c.concert_id");
    db.query(&select, &[]).await?.iter().map(concert_row).collect()
}

/// Loads the concerts with these ids, oldest first.
pub async fn load_these(db: &Db, concert_ids: &[i32]) -> Result<Vec<ConcertRow>, DbError> {
    if concert_ids.is_empty() {
        return Ok(Vec::new());
    }
    // `OFFSET 0` keeps PostgreSQL from merging whole indexes to find a few concerts.
    let select = format!(
        "SELECT found.* FROM (SELECT DISTINCT unnest($1::integer[]) AS id ORDER BY 1) asked
         CROSS JOIN LATERAL ({SELECT} WHERE c.concert_id = asked.id OFFSET 0) found"
    );
    db.query(&select, &[&concert_ids]).await?.iter().map(concert_row).collect()
}

/// Loads a concert by name.
pub async fn load(db: &Db, concert: &ConcertName) -> Result<Option<ConcertRow>, DbError> {
    let select = format!("{SELECT} WHERE c.concert = $1");
    db.query_opt(&select, &[&concert.as_str()]).await?.as_ref().map(concert_row).transpose()
}

/// Loads a concert's definition as a transaction sees it.
pub async fn load_definition(
    tx: &Transaction<'_>,
    concert_id: i32,
) -> Result<ConcertDefinition, DbError> {
    let select = format!("{SELECT} WHERE c.concert_id = $1");
    let row = tx.query_opt(&select, &[&concert_id]).await?.ok_or(DbError::NoConcert)?;
    Ok(concert_row(&row)?.definition)
}

pub(crate) fn concert_row(row: &Row) -> Result<ConcertRow, DbError> {
    let at = |column: &str| row.number_or_null(column).map(Timestamp::from_ms);
    let text = |column: &str| row.get::<_, Option<String>>(column).unwrap_or_default();
    let flag = |column: &str| row.get::<_, Option<bool>>(column).unwrap_or_default();
    let concert = ConcertName::new(row.get("concert")).map_err(corrupt)?;
    let shards = row.small("shards");
    let sale_opens_at = Timestamp::from_ms(row.number("sale_opens_at"));
    let mut definition = ConcertDefinition {
        concert: Some(concert.clone()),
        venue: row.get("venue"),
        address: text("address"),
        description: text("description"),
        picture_url: row.get("picture_url"),
        starts_at: at("starts_at"),
        ends_at: at("ends_at"),
        doors_open_at: at("doors_open_at"),
        time_zone: row.get::<_, Option<_>>("time_zone").map(VenueZone::from_stored),
        public_opens_at: at("public_opens_at"),
        sale_closes_at: at("sale_closes_at"),
        hold_ms: row.number("hold_ms"),
        max_per_order: row.small("max_per_order"),
        max_per_person: row.small("max_per_person"),
        max_per_identity: row.get::<_, Option<i16>>("max_per_identity").map(i16::unsigned_abs),
        guests: row.get("guests"),
        challenge: row.get("challenge"),
        refundable: row.get("refundable"),
        refundable_until: at("refundable_until"),
        refundable_if_wanted: flag("refundable_if_wanted"),
        transferable: flag("transferable"),
        vat_rate: read_json(row, "vat_rate")?,
        waitlist_factor: row.get("waitlist_factor"),
        shards: Some(shards),
        draw: read_json(row, "draw")?,
        gate: read_json(row, "gate")?,
        codes: read_json(row, "codes")?.unwrap_or_default(),
        seat_map: parse(row.get("seat_map"))?,
        ..ConcertDefinition::new(row.get("title"), sale_opens_at, tier_definitions(row)?)
    };
    concert_columns::read_settings(&mut definition, row.get("settings")).map_err(corrupt)?;
    let former_windows: Option<Vec<Vec<FormerWindow>>> = read_json(row, "former_windows")?;
    Ok(ConcertRow {
        former_windows: former_windows.unwrap_or_default().concat(),
        concert_id: row.get("concert_id"),
        draw: ConcertDraw::read(row, &concert, &definition).map(Box::new),
        concert,
        shards,
        hash_key: row.small("hash_key").try_into().map_err(corrupt)?,
        definition,
        version: row.number("version"),
        revised_at: Timestamp::from_datetime(row.get("revised_at")),
        previous_starts_at: at("previous_starts_at"),
        closed_at_ms: row.number_or_null("closed_at"),
        cancelled_at_ms: row.number_or_null("cancelled_at"),
        sale_paused: row.get("sale_paused"),
        notice: row.get("notice"),
        commit_seq: row.number("commit_seq"),
        halted: row.get("halt_reason"),
    })
}

fn parse<T: FromStr<Err: Display>>(stored: Option<&str>) -> Result<Option<T>, DbError> {
    stored.map(str::parse).transpose().map_err(corrupt)
}

fn read_json<T: DeserializeOwned>(row: &Row, column: &str) -> Result<Option<T>, DbError> {
    let stored: Option<serde_json::Value> = row.get(column);
    stored.map(serde_json::from_value).transpose().map_err(corrupt)
}

fn corrupt(error: impl Display) -> DbError {
    DbError::Corrupt(format!("concert: {error}"))
}

/// Creates or changes a concert in a standalone region. Idempotent. `shards` applies to a new
/// concert whose definition does not contain a number, and `hash_key` to every new concert.
pub async fn put(
    db: &Db,
    concert: &ConcertName,
    definition: &ConcertDefinition,
    shards: u16,
    hash_key: KeyId,
    operator: &str,
    fencing: &impl FencingSource,
) -> Result<ConcertRow, PutConcertError> {
    write(db, concert, definition, shards, hash_key, operator, Some(fencing)).await
}

/// Creates or changes a concert in a region under arbiters. Totals do not change the quota here,
/// because the arbiters grant it. New ticket limits need the concert lock, and fail with
/// [`DbError::is_busy`] if that stays taken.
pub async fn define(
    db: &Db,
    concert: &ConcertName,
    definition: &ConcertDefinition,
    shards: u16,
    hash_key: KeyId,
    operator: &str,
) -> Result<ConcertRow, PutConcertError> {
    write(db, concert, definition, shards, hash_key, operator, None::<&concert_lock::NoFencing>)
        .await
}

/// With `fencing`, the totals in the definition become quota.
async fn write(
    db: &Db,
    concert: &ConcertName,
    definition: &ConcertDefinition,
    shards: u16,
    hash_key: KeyId,
    operator: &str,
    fencing: Option<&impl FencingSource>,
) -> Result<ConcertRow, PutConcertError> {
    let new = DrawMember { concert, definition, hash_key };
    let before = check_definition(db, new, fencing.is_some()).await?;
    let to_lock = before.filter(|it| fencing.is_some() && it.definition.tiers != definition.tiers);
    let mut client = db.client_for(to_lock.map(|row| row.concert_id)).await?;
    let tx = client.transaction().await?;
    if fencing.is_none() {
        concert_lock::limit_waits(&tx, DEFINITION_LOCK_WAIT).await?;
    } else if settlement::has_begun(&tx, concert).await? {
        return Err(PutConcertError::Final);
    } else {
        revoked_codes::check_kept(&tx, concert, definition).await?;
    }
    let (concert_id, mut changed) = upsert(&tx, concert, definition, shards, hash_key).await?;
    let existing_tiers = tiers_of(&tx, concert_id).await?;
    let kept = later_tiers::add_to_entries(&tx, concert_id, definition, fencing.is_none()).await?;
    let mut moves = Vec::new();
    for (index, tier) in definition.tiers.iter().enumerate() {
        // Checked again under the row's lock, because another change may have come in between.
        let total = match existing_tiers.get(index) {
            Some(old)
                if old.name != tier.tier || (fencing.is_some() && old.seats != tier.seats) =>
            {
                return Err(PutConcertError::Db(DbError::ConcurrentWrite));
            }
            Some(old) => old.total,
            None => 0,
        };
        let number =
            i16::try_from(index).map_err(|_| DbError::Corrupt("more than 64 tiers".into()))?;
        changed |= upsert_tier(&tx, concert_id, number, definition).await?;
        let change = to_i64(tier.total) - total;
        // A gate admits no more than its capacity, so its quota need not wait for visits to end.
        if change > 0 || (change < 0 && definition.gate.is_none()) {
            moves.push((number, change, tier));
        }
    }
    if existing_tiers.len() > definition.tiers.len() {
        return Err(PutConcertError::Db(DbError::ConcurrentWrite));
    }
    upsert_passes(&tx, concert_id, definition).await?;
    if let Some(fencing) = fencing.filter(|_| !moves.is_empty()) {
        changed = true;
        let locked = concert_lock::lock(&tx, concert_id, fencing.fencing_token(concert_id)).await?;
        for (number, change, tier) in moves {
            move_total(&tx, concert_id, locked.commit_seq, number, change, tier).await?;
        }
    }
    later_tiers::keep(&tx, concert_id, kept).await?;
    if changed {
        note_new_definition(&tx, concert_id, concert, operator).await?;
    }
    tx.commit().await?;
    drop(client);
    Ok(load(db, concert).await?.ok_or(DbError::NoConcert)?)
}

/// Refuses a definition that is invalid, or may not follow the stored one. Returns that one.
async fn check_definition(
    db: &Db,
    new: DrawMember<'_>,
    is_standalone: bool,
) -> Result<Option<ConcertRow>, PutConcertError> {
    let (concert, definition) = (new.concert, new.definition);
    definition.check_name(concert)?;
    definition.check()?;
    let before = load(db, concert).await?;
    // Otherwise the arbiters have accepted the definition, earlier and perhaps under other rules.
    if is_standalone {
        definition.check_prices(before.as_ref().map(|row| &row.definition))?;
        draws::check_change(db, new, before.as_ref()).await?;
    }
    if let Some(ConcertRow { definition: before, .. }) = &before {
        let mut before = before.with_corrected_currencies(definition).unwrap_or(before.clone());
        // This region may have missed the definition that has corrected a stop.
        if !is_standalone && before.stops.len() == definition.stops.len() {
            before.stops.clone_from(&definition.stops);
        }
        definition.check_change(&before)?;
    }
    if is_standalone {
        seating::check_change(db, definition, before.as_ref()).await?;
    }
    Ok(before)
}

/// Raises a concert's version, and records who has changed its definition.
async fn note_new_definition(
    tx: &deadpool_postgres::Transaction<'_>,
    concert_id: i32,
    concert: &ConcertName,
    operator: &str,
) -> Result<(), DbError> {
    raise_version(tx, concert_id).await?;
    let details = json!({ "concert": concert });
    concert_lock::record_operator_action(tx, operator, "put concert", &details).await
}

async fn raise_version(tx: &Transaction<'_>, concert_id: i32) -> Result<(), DbError> {
    let update = "UPDATE concert SET version = version + 1 WHERE concert_id = $1";
    tx.execute(update, &[&concert_id]).await?;
    Ok(())
}

/// Inserts or updates the concert's row and locks it. Returns its id and whether it changed.
async fn upsert(
    tx: &Transaction<'_>,
    concert: &ConcertName,
    definition: &ConcertDefinition,
    shards: u16,
    hash_key: KeyId,
) -> Result<(i32, bool), PutConcertError> {
    let changing = ChangingColumns::during_sale();
    let columns = changing.names();
    let (old, new) = (of_table("c", &columns), changing.updated("c", "excluded"));
    let upsert = format!(
        "INSERT INTO concert AS c ({FIXED_COLUMNS}, search_text, {columns})
         SELECT {FIXED_COLUMNS}, search_text, {columns}
         FROM jsonb_populate_record(NULL::concert, $1)
         ON CONFLICT (concert) DO UPDATE
         SET (search_text, {columns}) = (excluded.search_text, {new})
         WHERE ({old}) IS DISTINCT FROM ({new})
         RETURNING concert_id, closed_at IS NOT NULL OR cancelled_at IS NOT NULL AS is_over"
    );
    let values = concert_columns::new_values(concert.as_str(), definition, shards, hash_key);
    let row = tx.query_opt(&upsert, &[&values]).await?;
    let Some(row) = row else {
        // Nothing changed: only the id is needed, and the lock against other changes.
        let find = "SELECT concert_id FROM concert WHERE concert = $1 FOR NO KEY UPDATE";
        return Ok((tx.query_one(find, &[&concert.as_str()]).await?.get(0), false));
    };
    if row.get("is_over") {
        return Err(PutConcertError::Over);
    }
    let concert_id: i32 = row.get("concert_id");
    // The insert below would wait for the concert lock, and keep the region's row meanwhile.
    let has_lock_row = "SELECT FROM concert_lock WHERE concert_id = $1";
    if tx.query_opt(has_lock_row, &[&concert_id]).await?.is_some() {
        return Ok((concert_id, true));
    }
    // A new concert takes the region's registration. The shared lock keeps the region from being
    // registered in between.
    tx.execute("SELECT FROM region FOR SHARE", &[]).await?;
    tx.execute(
        "INSERT INTO concert_lock (concert_id, epoch, registered_identity, halted_identity)
         SELECT $1, epoch, registered_identity, halted_identity FROM region ON CONFLICT DO NOTHING",
        &[&concert_id],
    )
    .await?;
    Ok((concert_id, true))
}

/// Changes a tier's total and writes the ledger row. Requires the concert lock.
async fn move_total(
    tx: &deadpool_postgres::Transaction<'_>,
    concert_id: i32,
    commit_seq: i64,
    number: i16,
    change: i64,
    tier: &TierDefinition,
) -> Result<(), PutConcertError> {
    // Only a new tier: the seats of the others change with `move_seats`.
    if let Some(seats) = &tier.seats {
        let quota = SeatedQuota { tx, concert_id, tier: number, commit_seq };
        return Ok(quota.grant(seats.clone(), None).await.map(drop)?);
    }
    let select = "SELECT granted - returned AS total,
                         granted - returned - held_in + released + refunded AS available
                  FROM quota WHERE concert_id = $1 AND tier = $2 FOR NO KEY UPDATE";
    let row = tx.query_one(select, &[&concert_id, &number]).await?;
    let (total, available): (i64, i64) = (row.get("total"), row.get("available"));
    if available + change < 0 {
        let in_use = to_u64(total - available);
        return Err(PutConcertError::TotalTooLow {
            tier: tier.tier.clone(),
            wanted: tier.total,
            in_use,
        });
    }
    let (column, kind) = if change > 0 { ("granted", "grant") } else { ("returned", "return") };
    let update =
        format!("UPDATE quota SET {column} = {column} + $3 WHERE concert_id = $1 AND tier = $2");
    tx.execute(&update, &[&concert_id, &number, &change.abs()]).await?;
    let tickets =
        i32::try_from(change.abs()).map_err(|_| DbError::Corrupt("a total beyond 2^31".into()))?;
    let insert = "INSERT INTO ledger (concert_id, commit_seq, kind, tier, tickets)
                  VALUES ($1, $2, $3::text::ledger_kind, $4, $5)";
    tx.execute(insert, &[&concert_id, &commit_seq, &kind, &number, &tickets]).await?;
    Ok(())
}

/// Appends the tiers that a concert lacks, also after its sale. The arbiters may have granted
/// tickets of them, and the settlement waits until the region has returned those. Without effect if
/// the definition does not begin with the stored tiers. Also appends passes, because the region may
/// take over tickets of them. Idempotent.
pub async fn add_missing_tiers(
    db: &Db,
    concert: &ConcertName,
    definition: &ConcertDefinition,
    operator: &str,
) -> Result<(), PutConcertError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let lock = "SELECT concert_id, settings -> 'passes' AS passes
                FROM concert WHERE concert = $1 FOR NO KEY UPDATE";
    let row = tx.query_one(lock, &[&concert.as_str()]).await?;
    let concert_id: i32 = row.get("concert_id");
    let passes: Vec<PassDefinition> = read_json(&row, "passes")?.unwrap_or_default();
    let lacks_passes = passes.len() < definition.passes.len()
        && passes
            .iter()
            .zip(&definition.passes)
            .all(|(old, new)| old.tier == new.tier && old.takes == new.takes);
    let stored = tiers_of(&tx, concert_id).await?;
    let names_agree = stored.iter().zip(&definition.tiers).all(|(old, new)| old.name == new.tier);
    if names_agree && (lacks_passes || stored.len() < definition.tiers.len()) {
        for number in (0_i16..).take(definition.tiers.len()).skip(stored.len()) {
            upsert_tier(&tx, concert_id, number, definition).await?;
        }
        if lacks_passes {
            store_passes(&tx, concert_id, definition).await?;
        }
        note_new_definition(&tx, concert_id, concert, operator).await?;
    }
    tx.commit().await?;
    Ok(())
}

impl From<PutConcertError> for Refusal {
    fn from(error: PutConcertError) -> Self {
        match error {
            PutConcertError::Invalid(field) => field.into(),
            PutConcertError::TotalTooLow { .. }
            | PutConcertError::SeatsInUse(_)
            | PutConcertError::Over
            | PutConcertError::Final => Self::new(Code::Conflict, error.to_string()),
            PutConcertError::Db(error) => error.into(),
        }
    }
}
