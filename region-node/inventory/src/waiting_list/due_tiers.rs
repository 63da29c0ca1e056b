//! The table `list_due`: the tiers that need rounds, and the stock that their joins see. Triggers
//! add its rows.

use region_api::TierNo;
use sale::waiting_list::OpenTickets;
use std::collections::BTreeMap;
use store::db::{Db, DbError, ReadColumns as _, to_i64};

const KEEP: &str = "SELECT note_list_due($1, ARRAY[$2::smallint], $3)";

/// A row, as it was before the round read any list.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct DueTier {
    open_tickets: Option<u64>,
    version: i64,
    /// The tier is new and kept, and the arbiters have not reported its tickets yet.
    pub(super) awaits_report: bool,
}

/// The rows of one concert.
pub(super) type DueTiers = BTreeMap<TierNo, DueTier>;

/// Loads all rows, by concert id.
pub(super) async fn load(db: &Db) -> Result<BTreeMap<i32, DueTiers>, DbError> {
    let mut due: BTreeMap<i32, DueTiers> = BTreeMap::new();
    let select = "
SELECT concert_id, tier, open_tickets, version,
       (open_tickets = 0 AND (SELECT mode = 'arbiters' FROM region) AND NOT EXISTS (
           SELECT FROM global_stock g WHERE g.concert_id = d.concert_id AND g.tier = d.tier OFFSET 0
       )) IS TRUE AS awaits_report
FROM list_due d";
    for row in db.query(select, &[]).await? {
        let open_tickets = row.number_or_null("open_tickets");
        let (version, awaits_report) = (row.get("version"), row.get("awaits_report"));
        let tier = DueTier { open_tickets, version, awaits_report };
        due.entry(row.get("concert_id")).or_default().insert(row.small("tier") as TierNo, tier);
    }
    Ok(due)
}

/// Stores a round's result. A row that a trigger has changed since it was read stays.
pub(super) async fn store(
    db: &Db,
    concert_id: i32,
    tier: TierNo,
    due: &DueTiers,
    open: OpenTickets,
) -> Result<(), DbError> {
    let (row, tier) = (due.get(&tier), i16::from(tier));
    let before = row.and_then(|row| row.open_tickets).unwrap_or(u64::MAX);
    let (statement, value) = match (open, row) {
        (OpenTickets::All, Some(row)) => (
            "DELETE FROM list_due WHERE concert_id = $1 AND tier = $2 AND version = $3",
            row.version,
        ),
        (OpenTickets::Exactly(open), _) if open > before => (
            "UPDATE list_due SET open_tickets = $3 WHERE concert_id = $1 AND tier = $2",
            to_i64(open),
        ),
        (OpenTickets::Exactly(open) | OpenTickets::AtMost(open), _) if open < before => {
            (KEEP, to_i64(open))
        }
        _ => return Ok(()),
    };
    db.execute(statement, &[&concert_id, &tier, &value]).await.map(drop)
}

/// Makes those of these tiers due that are not, because another region keeps them.
pub(super) async fn adopt(db: &Db, concert_id: i32, tiers: &[TierNo]) -> Result<(), DbError> {
    let adopt = "
SELECT note_list_due($1, ARRAY[t.tier], NULL) FROM tier t
WHERE t.concert_id = $1 AND t.tier = ANY ($2)
    AND NOT EXISTS (SELECT FROM list_due d WHERE d.concert_id = $1 AND d.tier = t.tier)";
    if !tiers.is_empty() {
        let tiers = Vec::from_iter(tiers.iter().copied().map(i16::from));
        db.execute(adopt, &[&concert_id, &tiers]).await?;
    }
    Ok(())
}

/// Deletes the rows of a concert that has no list or no sale any more.
pub(super) async fn release(db: &Db, concert_id: i32, due: &DueTiers) -> Result<(), DbError> {
    for &tier in due.keys() {
        store(db, concert_id, tier, due, OpenTickets::All).await?;
    }
    Ok(())
}
