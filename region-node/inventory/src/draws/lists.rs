//! The sealed lists of a draw: seals this region's, stores those of all regions in blocks, and
//! reads them back as lists and as the public file.
//!
//! Invariants: a stored list never changes, and none is added after `drawn`.
//!
//! A block has 1,024 lines, so a buyer's Merkle path needs one block and the roots of the others.

use super::stored_draw::{StoredDraw, compute, corrupt};
use super::{entries, transition};
use crate::fencing::services::RegionServices;
use crate::limits;
use deadpool_postgres::Transaction;
use region_api::draw::{DrawFile, DrawName, DrawTerms, SealedList, time_of_round};
use region_api::limits::DRAW_BLOCK_LINES;
use region_api::wire::{DrawState, RegionSeal, SealStatement};
use region_api::{PrivateKey, RegionName, Timestamp, sign_json};
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, execute, query_one, query_opt, to_i64};
use tokio_postgres::Row;

const INSERT_BLOCK: &str = "
INSERT INTO draw_block (draw, region, first_line, block, lines) VALUES ($1, $2, $3, $4, $5)";

const INSERT_LIST: &str = "
INSERT INTO draw_list (draw, region, entries, root, sealed_at, signed, block_roots)
VALUES ($1, $2, $3, $4, $5, $6, $7)";

const SET_SEALED: &str =
    "UPDATE draw SET state = 'sealed', terms = $2, changed_at = now() WHERE draw = $1";

statements! {
    BLOCKS_FROM finds ["draw_block_pkey(draw, region, first_line)"] = "
SELECT first_line, lines FROM draw_block WHERE draw = $1 AND region = $2 AND first_line >= $3
ORDER BY first_line LIMIT $4";
}

/// Seals this region's list, and ends the state `closed`. Without a `signer`, the region takes part
/// without a list.
pub(super) async fn seal(
    services: &RegionServices,
    draw: &StoredDraw,
    signer: Option<&PrivateKey>,
) -> Result<(), DbError> {
    let entries = entries::load_taking_part(&services.db, draw).await?;
    let (terms, region) = (draw.terms.clone(), services.region.clone());
    let list = compute(move || SealedList::seal(&terms, region, entries)).await.map_err(corrupt)?;

    let mut client = transition::connect(&services.db, draw).await?;
    let tx = client.transaction().await?;
    if !transition::lock_in_state(&tx, draw.name(), DrawState::Closed).await? {
        return Ok(());
    }
    let draw_terms = draw.terms.to_string();
    if let Some(signer) = signer {
        insert_blocks(&tx, &draw.terms, &list).await?;
        // Read after the long writing, because the seal is public only from the commit on.
        let now = query_one(&tx, "SELECT clock_timestamp()", &[]).await?.get(0);
        let statement = SealStatement {
            draw_terms: draw_terms.clone(),
            region: services.region.clone(),
            count: list.count(),
            root: list.root().to_string(),
            sealed_at: Timestamp::from_datetime(now),
        };
        let signed = sign_json(&statement, signer).map_err(corrupt)?;
        insert_seal(&tx, draw.name(), &list, &statement, &signed).await?;
    }

    let locked = transition::lock_concerts(services, &tx, draw).await?;
    execute(&tx, SET_SEALED, &[&draw.name(), &draw_terms]).await?;
    transition::commit(services, tx, &locked).await
}

/// Stores the checked list of another region, unless the winners are computed, it is stored, or
/// the region from which it came has been skipped meanwhile.
pub(super) async fn store_fetched(
    db: &Db,
    draw: &StoredDraw,
    source: &RegionName,
    list: &SealedList,
    statement: &SealStatement,
    signed: &str,
) -> Result<(), DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let exists = "SELECT FROM draw_list WHERE draw = $1 AND region = $2";
    let is_skipped = "SELECT FROM draw WHERE draw = $1 AND skipped ? $2";
    if !transition::lock_in_state(&tx, draw.name(), DrawState::Sealed).await?
        || query_opt(&tx, is_skipped, &[&draw.name(), &source.as_str()]).await?.is_some()
        || query_opt(&tx, exists, &[&draw.name(), &list.region().as_str()]).await?.is_some()
    {
        return Ok(());
    }
    insert_blocks(&tx, &draw.terms, list).await?;
    insert_seal(&tx, draw.name(), list, statement, signed).await?;
    Ok(tx.commit().await?)
}

async fn insert_blocks(
    tx: &Transaction<'_>,
    terms: &DrawTerms,
    list: &SealedList,
) -> Result<(), DbError> {
    let (draw, region, terms) = (terms.draw.as_str(), list.region().as_str(), format!("{terms}\n"));
    let mut leaves = std::iter::once(terms.as_str()).chain(list.lines().split_inclusive('\n'));
    for block in (0_i32..).take(list.block_roots().len()) {
        let lines: String = leaves.by_ref().take(DRAW_BLOCK_LINES).collect();
        let first_line = lines.lines().next().filter(|_| block > 0).unwrap_or_default();
        execute(tx, INSERT_BLOCK, &[&draw, &region, &first_line, &block, &lines]).await?;
    }
    Ok(())
}

async fn insert_seal(
    tx: &Transaction<'_>,
    draw: &str,
    list: &SealedList,
    SealStatement { region, count, root, sealed_at, .. }: &SealStatement,
    signed: &str,
) -> Result<(), DbError> {
    let roots: Vec<u8> = list.block_roots().iter().flat_map(|root| root.0).collect();
    let (region, count, at) = (region.as_str(), to_i64(*count), sealed_at.to_datetime());
    execute(tx, INSERT_LIST, &[&draw, &region, &count, root, &at, &signed, &roots]).await.map(drop)
}

/// Loads the seals of the stored lists, by region. From `drawn`, only those that took part.
pub(super) async fn load_seals(db: &Db, terms: &DrawTerms) -> Result<Vec<RegionSeal>, DbError> {
    let select = "SELECT region, l.entries, root, sealed_at, signed FROM draw_list l
                  JOIN draw USING (draw) WHERE draw = $1 AND region <> ALL (missing)";
    let read = |row: &Row| {
        let sealed_at = Timestamp::from_datetime(row.get("sealed_at"));
        Ok(RegionSeal {
            region: row.get::<_, &str>("region").parse().map_err(corrupt)?,
            count: row.number("entries"),
            root: row.get("root"),
            sealed_at,
            late: sealed_at >= time_of_round(terms.round),
            signed: row.get("signed"),
        })
    };
    let rows = db.query(select, &[&terms.draw.as_str()]).await?;
    let mut seals = rows.iter().map(read).collect::<Result<Vec<_>, DbError>>()?;
    seals.sort_by(|one, other| one.region.cmp(&other.region));
    Ok(seals)
}

/// Loads the leaves of a region's list: the terms, then its entries. `None` if it is not stored.
pub async fn load_list(
    db: &Db,
    draw: &DrawName,
    region: &RegionName,
) -> Result<Option<String>, DbError> {
    let (draw, region, most) = (draw.as_str(), region.as_str(), limits::DRAW_BLOCKS_AT_ONCE);
    let (mut text, mut from) = (String::new(), String::new());
    loop {
        let rows = db.query(BLOCKS_FROM.sql, &[&draw, &region, &from, &most]).await?;
        let Some(last) = rows.last() else { return Ok(Some(text).filter(|it| !it.is_empty())) };
        // A space is the lowest character of any line.
        from = format!("{} ", last.get::<_, &str>("first_line"));
        text.extend(rows.iter().map(|row| row.get::<_, &str>("lines")));
    }
}

/// Checks the leaves of a list against the terms and against the count and root of its seal.
pub(super) async fn check_leaves(
    terms: &DrawTerms,
    region: &RegionName,
    (count, root): (u64, &str),
    mut leaves: String,
) -> Result<SealedList, String> {
    let first_line = format!("{terms}\n");
    if !leaves.starts_with(&first_line) {
        return Err(format!("the list of {region} does not begin with the terms"));
    }
    leaves.drain(..first_line.len());
    let (terms, name) = (terms.clone(), region.clone());
    let list = compute(move || SealedList::check(&terms, name, leaves)).await;
    let list = list.map_err(|error| error.to_string())?;
    if list.count() != count || list.root().to_string() != root {
        return Err(format!("the list of {region} does not match its seal"));
    }
    Ok(list)
}

/// Loads all stored lists, and checks them again.
pub(super) async fn load_all(db: &Db, terms: &DrawTerms) -> Result<Vec<SealedList>, DbError> {
    let mut lists = Vec::new();
    for RegionSeal { region, count, root, .. } in load_seals(db, terms).await? {
        let leaves = load_list(db, &terms.draw, &region).await?.unwrap_or_default();
        lists.push(check_leaves(terms, &region, (count, &root), leaves).await.map_err(corrupt)?);
    }
    Ok(lists)
}

/// Loads the public file. `None` before the winners are computed.
pub async fn load_file(db: &Db, draw: &DrawName) -> Result<Option<String>, DbError> {
    let Some(StoredDraw {
        terms,
        missing,
        skipped,
        beacon: Some(beacon),
        winners: Some(winners),
        ..
    }) = StoredDraw::load(db, draw).await?
    else {
        return Ok(None);
    };
    let lists = load_all(db, &terms).await?;
    let (winner_count, winners_root) = (winners.count, winners.root.parse().map_err(corrupt)?);
    let file = DrawFile { terms, lists, missing, skipped, beacon, winner_count, winners_root };
    Ok(Some(compute(move || file.to_string()).await))
}
