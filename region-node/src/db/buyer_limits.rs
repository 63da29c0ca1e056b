//! Ticket limits over all regions: what buyers have in this one, and for whom it is about to hold
//! tickets. See `sale::tickets_elsewhere` for the protocol.

use super::allocator_lease::CONNECTION_LOCK;
use super::connection::Values;
use super::statements::statements;
use super::{Db, DbError, ReadColumns as _};
use futures::future::try_join_all;
use region_api::wire::{BuyerQuestion, BuyerTickets, BuyerTicketsAnswer, BuyerTicketsRequest};
use region_api::{ConcertName, RegionName, Timestamp};
use sale::limits::HOLD_INTENT_LIFE;
use std::collections::BTreeMap;
use tokio_postgres::Row;
use uuid::Uuid;

statements! {
    TICKETS_OF_USERS finds ["reservation_request(concert_id, user_hash)"] = "
SELECT u.buyer, sum(r.quantity - r.refunded_tickets) AS tickets,
       bool_or(r.state <> 'sold') AS on_hold,
       (extract(epoch FROM max(r.held_at)) * 1000)::bigint AS last_held_at_ms
FROM unnest($2::uuid[]) u (buyer)
CROSS JOIN LATERAL (
    SELECT * FROM reservation r
    WHERE r.concert_id = (SELECT concert_id FROM concert WHERE concert = $1)
        AND r.user_hash = u.buyer AND r.state <> 'alias'
    ORDER BY r.request_id
) r
WHERE r.state IN ('held', 'expiring', 'sold') AND r.held_at > $3 GROUP BY 1";

    TICKETS_OF_IDENTITIES finds ["reservation_identity(concert_id, identity_hash)"] = "
SELECT i.buyer, sum(r.quantity - r.refunded_tickets) AS tickets,
       bool_or(r.state <> 'sold') AS on_hold,
       (extract(epoch FROM max(r.held_at)) * 1000)::bigint AS last_held_at_ms
FROM unnest($2::uuid[]) i (buyer)
CROSS JOIN LATERAL (
    SELECT * FROM reservation r
    WHERE r.concert_id = (SELECT concert_id FROM concert WHERE concert = $1)
        AND r.identity_hash = i.buyer AND r.state IN ('held', 'expiring', 'sold')
    ORDER BY r.arrival_ms
) r
WHERE r.held_at > $3 GROUP BY 1";

    COPIES_OF_USERS finds ["ticket_copy_user(user_hash)"] = "
SELECT b.buyer, count(*) AS tickets FROM unnest($2::uuid[]) b (buyer)
CROSS JOIN LATERAL (SELECT * FROM ticket_copy c WHERE c.user_hash = b.buyer OFFSET 0) c
WHERE c.concert = $1 AND c.region = $3 AND c.issued_at <= $4 AND c.status <> 'void' GROUP BY 1";

    COPIES_OF_IDENTITIES finds ["ticket_copy_identity(identity_hash)"] = "
SELECT b.buyer, count(*) AS tickets FROM unnest($2::uuid[]) b (buyer)
CROSS JOIN LATERAL (SELECT * FROM ticket_copy c WHERE c.identity_hash = b.buyer OFFSET 0) c
WHERE c.concert = $1 AND c.region = $3 AND c.issued_at <= $4 AND c.status <> 'void' GROUP BY 1";

    QUESTIONS_ABOUT finds ["buyer_question_pkey(concert, buyer)"] = "
SELECT q.buyer, q.region FROM unnest($2::uuid[]) b (buyer)
CROSS JOIN LATERAL (
    SELECT * FROM buyer_question q WHERE q.concert = $1 AND q.buyer = b.buyer ORDER BY q.region
) q";

    BUYERS_OF_ENTRY finds ["reservation_pkey(concert_id, entry)"] = "
SELECT user_hash, identity_hash FROM reservation WHERE concert_id = $1 AND entry = $2";
}

/// Who announces that tickets will be held.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HoldIntentOrigin {
    /// The allocator, for a batch of requests.
    Allocator {
        /// Id of its lease.
        lease: i32,
    },
    /// A payment that came after its hold had ended.
    LatePayment,
}

/// Announces that this region is about to hold tickets for these buyers. Returns the batch, to be
/// withdrawn after the transaction that holds them.
pub async fn announce(
    db: &Db,
    concert_id: i32,
    buyers: &[Uuid],
    by: HoldIntentOrigin,
) -> Result<Uuid, DbError> {
    let (batch, life_s) = (Uuid::now_v7(), HOLD_INTENT_LIFE.as_secs_f64());
    let insert = "INSERT INTO hold_intent (concert_id, buyer, batch, expires_at, lease)
                  SELECT DISTINCT $1::integer, buyer, $3::uuid, now() + make_interval(secs => $4),
                         $5::integer
                  FROM unnest($2::uuid[]) buyer";
    let lease = match by {
        HoldIntentOrigin::Allocator { lease } => Some(lease),
        HoldIntentOrigin::LatePayment => None,
    };
    db.execute(insert, &[&concert_id, &buyers, &batch, &life_s, &lease]).await?;
    Ok(batch)
}

/// Withdraws what allocators announced before they ended, and deletes what has expired. The end of
/// a lease is not enough: while one of its connections is left, a transaction may still commit.
pub async fn withdraw_of_ended_allocators(client: &tokio_postgres::Client) -> Result<(), DbError> {
    let delete =
        "DELETE FROM hold_intent WHERE expires_at < now() OR pg_try_advisory_xact_lock($1, lease)";
    client.execute(delete, &[&CONNECTION_LOCK]).await?;
    Ok(())
}

/// Withdraws an announcement. Each batch does this, so it must not read the whole table.
pub async fn withdraw(db: &Db, batch: Uuid) -> Result<(), DbError> {
    db.execute("DELETE FROM hold_intent WHERE batch = $1", &[&batch]).await?;
    Ok(())
}

/// In one order, so that two questions about the same buyers do not wait for each other.
const NOTE_QUESTIONS: &str = "
INSERT INTO buyer_question (concert, buyer, region)
SELECT $1::text, buyer, $3::text FROM unnest($2::uuid[]) buyer ORDER BY buyer
ON CONFLICT DO NOTHING";

const ANNOUNCED: &str = "
SELECT DISTINCT buyer FROM hold_intent
WHERE concert_id = (SELECT concert_id FROM concert WHERE concert = $1)
    AND buyer = ANY ($2::uuid[]) AND expires_at > now()";

/// Returns which regions have asked about buyers whose registrar this one is.
pub async fn load_questions(
    db: &Db,
    concert: &ConcertName,
    buyers: Vec<Uuid>,
) -> Result<Vec<BuyerQuestion>, DbError> {
    if buyers.is_empty() {
        return Ok(Vec::new());
    }
    Ok(read_questions(&db.query(QUESTIONS_ABOUT.sql, &[&concert.as_str(), &buyers]).await?))
}

fn read_questions(rows: &[Row]) -> Vec<BuyerQuestion> {
    let question = |row: &Row| {
        let region = RegionName::new(row.get("region")).ok()?;
        Some(BuyerQuestion { buyer: row.get("buyer"), region })
    };
    rows.iter().filter_map(question).collect()
}

/// Returns the buyers' tickets in this region for another one, and records its question about the
/// `registered` buyers. Leaves out tickets from before this region's write-off, which its backup
/// region counts.
///
/// The statements are pipelined, and each commits before the next begins. Their order matters:
/// - The question is stored before anything is read: of two regions that ask at once, one sees the
///   other.
/// - Announcements are read before holds: if one was withdrawn by then, its holds are committed.
pub async fn answer(
    db: &Db,
    asked: &BuyerTicketsRequest,
    asked_by: &RegionName,
    registered: &[Uuid],
    written_off_at: Option<Timestamp>,
) -> Result<BuyerTicketsAnswer, DbError> {
    let (concert, asked_by) = (asked.concert.as_str(), asked_by.as_str());
    let (users, identities) = (&asked.users, &asked.identities);
    let both: Vec<Uuid> = users.iter().chain(identities).copied().collect();
    let held_after = written_off_at.unwrap_or(Timestamp::from_ms(0)).to_datetime();
    let steps: [(&str, &[Uuid], Values<'_>); 5] = [
        (NOTE_QUESTIONS, registered, &[&concert, &registered, &asked_by]),
        (QUESTIONS_ABOUT.sql, registered, &[&concert, &registered]),
        (ANNOUNCED, &both, &[&concert, &both]),
        (TICKETS_OF_USERS.sql, users, &[&concert, users, &held_after]),
        (TICKETS_OF_IDENTITIES.sql, identities, &[&concert, identities, &held_after]),
    ];
    let client = &db.client().await?;
    let mut queries = Vec::new();
    for (sql, buyers, values) in steps {
        // Prepared first, because a query that had to wait for that would be overtaken.
        let statement = client.prepare_cached(sql).await?;
        queries.push(async move {
            if buyers.is_empty() { Ok(Vec::new()) } else { client.query(&statement, values).await }
        });
    }
    let rows = try_join_all(queries).await?;
    let (questions, announced, tickets) = (&rows[1], &rows[2], rows[3..].iter().flatten());
    let mut found: BTreeMap<Uuid, BuyerTickets> = BTreeMap::new();
    for row in announced {
        found.insert(row.get(0), BuyerTickets { is_deciding: true, ..nothing(row.get(0)) });
    }
    for row in tickets {
        let buyer = row.get("buyer");
        let buyer = found.entry(buyer).or_insert_with(|| nothing(buyer));
        buyer.tickets += u32::try_from(row.number("tickets")).unwrap_or(u32::MAX);
        buyer.on_hold |= row.get::<_, bool>("on_hold");
        let last_held_at = row.number_or_null("last_held_at_ms").map(Timestamp::from_ms);
        buyer.last_held_at = buyer.last_held_at.max(last_held_at);
    }
    let buyers = found.into_values().collect();
    Ok(BuyerTicketsAnswer { buyers, questions: read_questions(questions) })
}

/// Counts the copied tickets that buyers bought in these regions before their write-off. A buyer
/// has one result for each region.
pub async fn load_copied(
    db: &Db,
    asked: &BuyerTicketsRequest,
    write_offs: &[(RegionName, Timestamp)],
) -> Result<Vec<BuyerTickets>, DbError> {
    let lookups = [(COPIES_OF_USERS, &asked.users), (COPIES_OF_IDENTITIES, &asked.identities)];
    let (concert, mut found) = (asked.concert.as_str(), Vec::new());
    for (region, written_off_at) in write_offs {
        let (region, sold_until) = (region.as_str(), written_off_at.to_datetime());
        for (statement, buyers) in lookups.iter().filter(|(_, buyers)| !buyers.is_empty()) {
            for row in db.query(statement.sql, &[&concert, buyers, &region, &sold_until]).await? {
                let tickets = u32::try_from(row.number("tickets")).unwrap_or(u32::MAX);
                found.push(BuyerTickets { tickets, ..nothing(row.get("buyer")) });
            }
        }
    }
    Ok(found)
}

fn nothing(buyer: Uuid) -> BuyerTickets {
    BuyerTickets { buyer, tickets: 0, on_hold: false, last_held_at: None, is_deciding: false }
}

/// The user and the identity document of a reservation.
pub async fn buyers_of_entry(
    db: &Db,
    concert_id: i32,
    entry: i64,
) -> Result<(Vec<Uuid>, Vec<Uuid>), DbError> {
    let row = db.query_opt(BUYERS_OF_ENTRY.sql, &[&concert_id, &entry]).await?;
    Ok(row.map_or_else(Default::default, |row| {
        let identity: Option<Uuid> = row.get("identity_hash");
        (vec![row.get("user_hash")], identity.into_iter().collect())
    }))
}

/// Records that tickets are held without asking a region from now on.
pub async fn begin_unchecked(db: &Db, region: &RegionName) -> Result<(), DbError> {
    let insert = "INSERT INTO unchecked_region (region) SELECT $1
                  WHERE NOT EXISTS (
                      SELECT FROM unchecked_region WHERE region = $1 AND ended_at IS NULL)
                  ON CONFLICT DO NOTHING";
    db.execute(insert, &[&region.as_str()]).await?;
    Ok(())
}

/// Records that the region is asked again.
pub async fn end_unchecked(db: &Db, region: &RegionName) -> Result<(), DbError> {
    let end = "UPDATE unchecked_region SET ended_at = now() WHERE region = $1 AND ended_at IS NULL";
    db.execute(end, &[&region.as_str()]).await?;
    Ok(())
}
