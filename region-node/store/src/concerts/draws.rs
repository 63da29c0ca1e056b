//! The draw of a concert as its row has it, and the concerts that share a draw.

use super::{ConcertRow, PutConcertError, SELECT, concert_row};
use crate::db::{Db, DbError, to_u64};
use region_api::draw::DrawName;
use region_api::wire::{ConcertDefinition, DrawMember, DrawSettings, DrawState};
use region_api::{ConcertName, Timestamp};
use tokio_postgres::Row;

/// The draw of a concert. A new state raises the concert's version.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConcertDraw {
    /// Times and rules.
    pub settings: DrawSettings,
    /// `None` until the coordinator has noticed the opening of the entry.
    pub stored_state: Option<DrawState>,
    /// Tickets of each tier in all regions.
    pub totals: Vec<u64>,
}

impl ConcertDraw {
    /// The state at a time of the database's clock.
    pub fn state(&self, now: Timestamp) -> DrawState {
        match self.stored_state {
            Some(state) => state,
            None if now < self.settings.entry_opens_at => DrawState::Announced,
            None => DrawState::Open,
        }
    }

    pub(super) fn read(
        row: &Row,
        concert: &ConcertName,
        definition: &ConcertDefinition,
    ) -> Option<Self> {
        Some(Self {
            settings: definition.draw_settings(concert)?,
            stored_state: row.get::<_, Option<&str>>("draw_state").and_then(DrawState::parse),
            totals: row.get::<_, Vec<i64>>("draw_totals").into_iter().map(to_u64).collect(),
        })
    }
}

/// Loads the concerts of a draw, by name. Empty if there is no such draw.
pub async fn load_concerts(db: &Db, draw: &DrawName) -> Result<Vec<ConcertRow>, DbError> {
    let select = format!(
        "SELECT found.* FROM (SELECT concert_id AS id FROM concert WHERE draw_name = $1) asked
         CROSS JOIN LATERAL ({SELECT} WHERE c.concert_id = asked.id OFFSET 0) found"
    );
    let rows = db.query(&select, &[&draw.as_str()]).await?;
    let mut concerts = rows.iter().map(concert_row).collect::<Result<Vec<_>, _>>()?;
    concerts.sort_by(|one, other| one.concert.cmp(&other.concert));
    Ok(concerts)
}

/// In a standalone region, refuses a definition that would change a running draw, or issued codes.
pub(super) async fn check_change(
    db: &Db,
    new: DrawMember<'_>,
    before: Option<&ConcertRow>,
) -> Result<(), PutConcertError> {
    let now = Timestamp::from_ms(crate::clock::now_ms());
    let is_done = before.is_some_and(|row| !row.awaits_draw());
    let old = before.map(|row| &row.definition);
    new.definition.check_draw_change(new.concert, old, now, is_done)?;
    new.definition.check_series_change(old, now)?;
    new.definition.check_ticket_change(old, now)?;

    let Some(draw) = new.definition.draw_name(new.concert) else { return Ok(()) };
    if let Some(before) = before {
        let select = "SELECT held_in > released + refunded FROM quota WHERE concert_id = $1
                      ORDER BY tier";
        let tiers = db.query(select, &[&before.concert_id]).await?;
        let has_sales = |tier: usize| tiers.get(tier).is_some_and(|row| row.get(0));
        new.definition.check_drawn_tiers(new.concert, &before.definition, now, has_sales)?;
    }

    let concerts = load_concerts(db, draw).await?;
    let is_new = concerts.iter().all(|row| row.concert != *new.concert);
    let others = concerts.iter().filter(|row| row.concert != *new.concert).map(|row| DrawMember {
        concert: &row.concert,
        definition: &row.definition,
        hash_key: row.hash_key,
    });
    let new = DrawMember { hash_key: before.map_or(new.hash_key, |row| row.hash_key), ..new };
    Ok(new.check_shares_draw(&Vec::from_iter(others), is_new, now)?)
}
