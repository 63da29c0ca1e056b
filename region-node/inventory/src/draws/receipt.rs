//! The receipt of one entry: its result, and the proof that its line is in the sealed list.

use super::entries::{person_of, rank_tiers};
use super::stored_draw::corrupt;
use region_api::draw::{DrawHash, DrawSeed, ListEntry, PersonId, merkle};
use region_api::limits::DRAW_BLOCK_LINES;
use region_api::wire::{DrawReceipt, DrawResult, DrawSettings, DrawState, EntryWish, WonTickets};
use region_api::{ReservationId, Timestamp};
use serde_json::Value;
use store::concerts::ConcertRow;
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, to_u64};
use tokio_postgres::Row;
use tokio_postgres::types::ToSql;
use uuid::Uuid;

statements! {
    /// `$4` is the draw and `$5` its close.
    ENTRY finds [
        "reservation_pkey(concert_id, entry)", "draw_card_pkey(draw, user_hash)",
        "draw_entry_pkey(concert_id, entry)", "draw_wish_pkey(concert_id, entry, user_hash)",
    ] = "
SELECT coalesce(d.state, 'open') AS state, d.beacon, d.persons, d.number_samples, e.tiers,
       (SELECT ranks FROM draw_wish WHERE concert_id = $1 AND entry = $2 AND user_hash = $3),
       (SELECT card_hash FROM draw_card WHERE draw = $4 AND user_hash = $3 AND saved_at < $5),
       coalesce((SELECT changed_at < $5 FROM reservation WHERE concert_id = $1 AND entry = $2),
           false) AS is_withdrawn,
       (SELECT tier FROM reservation WHERE concert_id = $1 AND entry = $2) IS NOT NULL AS was_held,
       d.missing, d.skipped
FROM (SELECT) always LEFT JOIN draw d ON d.draw = $4
LEFT JOIN (
    SELECT tiers, user_hash FROM draw_entry WHERE concert_id = $1 AND entry = $2 LIMIT 1
) e ON e.user_hash = $3";

    /// `~` is above all characters of a line.
    BLOCK_OF_LINE finds ["draw_block_pkey(draw, region, first_line)"] = "
SELECT block, lines, (SELECT block_roots FROM draw_list WHERE draw = $1 AND region = $2)
FROM draw_block WHERE draw = $1 AND region = $2 AND first_line <= $3::text || '~'
ORDER BY first_line DESC LIMIT 1";

    /// The place of the entry, or else of its person. A void win is not stored under its person.
    PLACE finds ["draw_place_pkey(draw, person)", "draw_place_entry(concert_id, region, entry)"] = "
SELECT p.region, p.concert_id, p.entry, p.tickets,
       (SELECT concert FROM concert c WHERE c.concert_id = p.concert_id),
       (SELECT name FROM tier t WHERE t.concert_id = p.concert_id AND t.tier = p.tier) AS tier
FROM (
    SELECT 1 AS choice, * FROM draw_place WHERE concert_id = $3 AND region = $4 AND entry = $5
    UNION ALL
    SELECT 2, * FROM draw_place WHERE draw = $1 AND person = $2
    ORDER BY choice LIMIT 1
) p";
}

/// Loads the receipt for a reservation of this region. `None` if its concert has no draw.
pub async fn load(
    db: &Db,
    concert: &ConcertRow,
    id: &ReservationId,
) -> Result<Option<DrawReceipt>, DbError> {
    let Some(settings) = concert.draw.as_ref().map(|draw| &draw.settings) else { return Ok(None) };
    let values: [&(dyn ToSql + Sync); 5] = [
        &concert.concert_id,
        &id.entry.to_i64(),
        &id.user.to_uuid(),
        &settings.name.as_str(),
        &settings.entry_closes_at.to_datetime(),
    ];
    let row = db.query_one(ENTRY.sql, &values).await?;
    let state = DrawState::parse(row.get("state")).ok_or_else(|| corrupt("an unknown state"))?;
    let is_stored = row.get::<_, Option<Vec<i16>>>("tiers").is_some();
    let card: Option<Uuid> = row.get("card_hash");

    // An id that was rebuilt from a hold has only the tier of that hold.
    let tiers = if is_stored { row.tiers() } else { id.tiers.clone() };
    let wishes = rank_tiers(concert, &tiers, row.get("ranks"))?.into_iter();
    let is_in_time = Timestamp::from_ms(id.arrival_ms) < settings.entry_closes_at;
    let result = match state {
        _ if !is_in_time || (state > DrawState::Open && !is_stored) => DrawResult::TooLate,
        _ if row.get("is_withdrawn") => DrawResult::Withdrawn,
        DrawState::Open => DrawResult::Entered,
        _ if settings.save_card && card.is_none() => DrawResult::NoCard,
        _ => DrawResult::Entered,
    };
    let mut receipt = DrawReceipt {
        draw: settings.name.clone(),
        state,
        result,
        wishes: wishes.map(|wish| EntryWish { rank: wish.rank, tier: wish.tier }).collect(),
        has_card: card.is_some(),
        line: None,
        index: None,
        path: Vec::new(),
        number: None,
        place: None,
        won: None,
        region: id.region.clone(),
    };

    let person = person_of(settings, id.user, id.identity, card);
    if let Some(person) = person.filter(|_| is_stored && state >= DrawState::Sealed) {
        add_path(db, id, person, &mut receipt).await?;
        if receipt.line.is_some() && state >= DrawState::Drawn {
            add_result(db, concert, id, person, &mut receipt).await?;
            if row.get::<_, Vec<&str>>("missing").contains(&id.region.as_str()) {
                (receipt.line, receipt.index, receipt.path) = (None, None, Vec::new());
            } else {
                add_number(settings, &row, person, &mut receipt)?;
            }
            // The other regions have not kept tickets for the winners of a skipped one.
            let is_skipped = row.get::<_, Value>("skipped").get(id.region.as_str()).is_some();
            if receipt.result == DrawResult::Won && is_skipped && !row.get::<_, bool>("was_held") {
                (receipt.result, receipt.won) = (DrawResult::Reserve, None);
            }
        }
    }
    Ok(Some(receipt))
}

/// Adds the entry's line and its Merkle path. The sealed list decides whether it takes part.
async fn add_path(
    db: &Db,
    id: &ReservationId,
    person: PersonId,
    receipt: &mut DrawReceipt,
) -> Result<(), DbError> {
    let start = ListEntry::line_start(person, &id.concert, to_u64(id.entry.to_i64()));
    let values: [&(dyn ToSql + Sync); 3] = [&receipt.draw.as_str(), &id.region.as_str(), &start];
    let row = db.query_opt(BLOCK_OF_LINE.sql, &values).await?;
    let lines: Vec<&str> = row.iter().flat_map(|row| row.get::<_, &str>("lines").lines()).collect();
    let (Some(row), Some(index)) = (&row, lines.iter().position(|it| it.starts_with(&start)))
    else {
        receipt.result = DrawResult::Withdrawn;
        return Ok(());
    };

    let block = row.get::<_, i32>("block") as usize;
    let leaves: Vec<_> = lines.iter().copied().map(merkle::leaf).collect();
    let (roots, _) = row.get::<_, &[u8]>("block_roots").as_chunks();
    let roots: Vec<_> = roots.iter().copied().map(DrawHash).collect();
    let path = merkle::path(&leaves, index).into_iter().chain(merkle::path(&roots, block));
    receipt.path = path.map(|hash| hash.to_string()).collect();
    receipt.index = Some((block * DRAW_BLOCK_LINES + index) as u64);
    receipt.line = Some(lines[index].to_owned());
    receipt.result = DrawResult::Entered;
    Ok(())
}

fn add_number(
    settings: &DrawSettings,
    row: &Row,
    person: PersonId,
    receipt: &mut DrawReceipt,
) -> Result<(), DbError> {
    let beacon = row.get::<_, &str>("beacon").parse().map_err(corrupt)?;
    let number = DrawSeed::new(&settings.name, &beacon).number(person);
    let (samples, _) = row.get::<_, &[u8]>("number_samples").as_chunks::<{ size_of::<u64>() }>();
    let below = samples.partition_point(|sample| sample[..] <= number.0[..]).saturating_sub(1);
    receipt.place = Some(below as u64 * row.number("persons") / samples.len().max(1) as u64 + 1);
    receipt.number = Some(number.to_string());
    Ok(())
}

async fn add_result(
    db: &Db,
    concert: &ConcertRow,
    id: &ReservationId,
    person: PersonId,
    receipt: &mut DrawReceipt,
) -> Result<(), DbError> {
    let person = Uuid::from_bytes(person.0);
    let values: [&(dyn ToSql + Sync); 5] = [
        &receipt.draw.as_str(),
        &person,
        &concert.concert_id,
        &id.region.as_str(),
        &id.entry.to_i64(),
    ];
    let Some(row) = db.query_opt(PLACE.sql, &values).await? else {
        receipt.result = DrawResult::Lost;
        return Ok(());
    };
    if let Some(tier) = row.get::<_, Option<&str>>("tier") {
        receipt.won = Some(WonTickets {
            concert: row.get::<_, &str>("concert").parse().map_err(corrupt)?,
            tier: tier.parse().map_err(corrupt)?,
            tickets: row.small("tickets"),
        });
    }
    let placed = (row.get::<_, &str>("region"), row.get::<_, i32>("concert_id"), row.entry()?);
    receipt.result = match receipt.won {
        _ if placed != (id.region.as_str(), concert.concert_id, id.entry) => DrawResult::OtherEntry,
        Some(_) => DrawResult::Won,
        None => DrawResult::Reserve,
    };
    Ok(())
}
