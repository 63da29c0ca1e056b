//! Ticket limits over all regions: what buyers have in this one, and for whom it is about to hold
//! tickets. See `sale::tickets_elsewhere` for the protocol.

use super::allocator_lease::CONNECTION_LOCK;
use crate::db::connection::Values;
use crate::db::statements::statements;
use crate::db::{Db, DbError, ReadColumns as _};
use futures::future::try_join_all;
use region_api::wire::{BuyerQuestion, BuyerTickets, BuyerTicketsAnswer, BuyerTicketsRequest};
use region_api::{RegionName, Timestamp};
use sale::limits::HOLD_INTENT_LIFE;
use std::collections::BTreeMap;
use tokio_postgres::Row;
use tokio_postgres::types::ToSql;
use uuid::Uuid;

/// SQL table `b` with a row for each buyer of a [`BuyerLists`] in `$1` to `$4`. `list` counts from
/// 0. `concert_id` is looked up once per list, and is NULL if this region lacks the concert.
macro_rules! listed_buyers {
    () => {
        "(SELECT list, concert, concert_id, unnest(($4::uuid[])[first:last]) AS buyer FROM (
    SELECT l.*, l.n - 1 AS list, (SELECT concert_id FROM concert c WHERE c.concert = l.concert)
    FROM unnest($1::text[], $2::integer[], $3::integer[]) WITH ORDINALITY
        l (concert, first, last, n)
    OFFSET 0
) l) b"
    };
}

statements! {
    TICKETS_OF_USERS finds ["reservation_request(concert_id, user_hash)"] = concat!("
SELECT b.list, b.buyer, sum(r.quantity - r.refunded_tickets) AS tickets,
       bool_or(r.state <> 'sold') AS on_hold,
       (extract(epoch FROM max(r.held_at)) * 1000)::bigint AS last_held_at_ms
FROM ", listed_buyers!(), "
CROSS JOIN LATERAL (
    SELECT * FROM reservation r
    WHERE r.concert_id = b.concert_id AND r.user_hash = b.buyer AND r.state <> 'alias'
    ORDER BY r.request_id
) r
WHERE r.state IN ('held', 'expiring', 'sold') AND r.held_at > $5 GROUP BY 1, 2");

    TICKETS_OF_IDENTITIES finds ["reservation_identity(concert_id, identity_hash)"] = concat!("
SELECT b.list, b.buyer, sum(r.quantity - r.refunded_tickets) AS tickets,
       bool_or(r.state <> 'sold') AS on_hold,
       (extract(epoch FROM max(r.held_at)) * 1000)::bigint AS last_held_at_ms
FROM ", listed_buyers!(), "
CROSS JOIN LATERAL (
    SELECT * FROM reservation r
    WHERE r.concert_id = b.concert_id AND r.identity_hash = b.buyer
        AND r.state IN ('held', 'expiring', 'sold')
    ORDER BY r.arrival_ms
) r
WHERE r.held_at > $5 GROUP BY 1, 2");

    ANNOUNCED finds ["hold_intent_pkey(concert_id, buyer)"] = concat!("
SELECT b.list, b.buyer FROM ", listed_buyers!(), "
CROSS JOIN LATERAL (
    SELECT FROM hold_intent h
    WHERE h.concert_id = b.concert_id AND h.buyer = b.buyer AND h.expires_at > now() LIMIT 1
) h");

    /// In one order, so that two questions about the same buyers do not wait for each other.
    NOTE_QUESTIONS finds [] = concat!("
INSERT INTO buyer_question (concert, buyer, region)
SELECT concert, buyer, $5::text FROM ", listed_buyers!(), " ORDER BY concert, buyer
ON CONFLICT DO NOTHING");

    ANNOUNCE finds [] = concat!("
INSERT INTO hold_intent (concert_id, buyer, batch, expires_at, lease)
SELECT DISTINCT concert_id, buyer, ($5::uuid[])[list + 1], now() + make_interval(secs => $6),
       $7::integer
FROM ", listed_buyers!(), " WHERE concert_id IS NOT NULL");

    WITHDRAW finds ["hold_intent_batch(batch)"] = "DELETE FROM hold_intent WHERE batch = $1";

    /// Skips locked rows, because a commit may wait long for the standby.
    WITHDRAW_ABANDONED finds ["hold_intent"] = "
DELETE FROM hold_intent WHERE ctid = ANY (ARRAY(
    SELECT ctid FROM hold_intent WHERE expires_at < now() OR pg_try_advisory_xact_lock($1, lease)
    FOR UPDATE SKIP LOCKED))";

    /// After a skip during this statement, its snapshot may lack the announcement.
    END_UNCHECKED finds ["hold_intent"] = "
UPDATE unchecked_region SET ended_at = clock_timestamp()
WHERE region = $1 AND ended_at IS NULL AND skipped_at <= now() AND NOT EXISTS (
    SELECT FROM hold_intent
    WHERE expires_at BETWEEN now() AND skipped_at + make_interval(secs => $2))";

    COPIES_OF_USERS finds ["ticket_copy_user(user_hash)"] = concat!("
SELECT b.list, b.buyer, count(*) AS tickets FROM ", listed_buyers!(), "
CROSS JOIN LATERAL (SELECT * FROM ticket_copy c WHERE c.user_hash = b.buyer OFFSET 0) c
WHERE c.concert = b.concert AND c.region = $5 AND c.issued_at <= $6 AND c.status <> 'void'
GROUP BY 1, 2");

    COPIES_OF_IDENTITIES finds ["ticket_copy_identity(identity_hash)"] = concat!("
SELECT b.list, b.buyer, count(*) AS tickets FROM ", listed_buyers!(), "
CROSS JOIN LATERAL (SELECT * FROM ticket_copy c WHERE c.identity_hash = b.buyer OFFSET 0) c
WHERE c.concert = b.concert AND c.region = $5 AND c.issued_at <= $6 AND c.status <> 'void'
GROUP BY 1, 2");

    QUESTIONS_ABOUT finds ["buyer_question_pkey(concert, buyer)"] = concat!("
SELECT b.list, q.buyer, q.region FROM ", listed_buyers!(), "
CROSS JOIN LATERAL (
    SELECT * FROM buyer_question q WHERE q.concert = b.concert AND q.buyer = b.buyer
    ORDER BY q.region
) q");

    BUYERS_OF_ENTRY finds ["reservation_pkey(concert_id, entry)"] = "
SELECT user_hash, identity_hash FROM reservation WHERE concert_id = $1 AND entry = $2";
}

/// One list of buyers for each request. SQL has no arrays of arrays with different lengths, so the
/// lists are ranges of one array.
#[derive(Default)]
struct BuyerLists<'a> {
    concerts: Vec<&'a str>,
    /// Positions of each list's first and last buyer, counted from 1.
    firsts: Vec<i32>,
    lasts: Vec<i32>,
    buyers: Vec<Uuid>,
}

impl<'a> BuyerLists<'a> {
    fn new<I: Iterator<Item = Uuid>>(
        requests: &'a [BuyerTicketsRequest],
        select: impl Fn(&'a BuyerTicketsRequest) -> I,
    ) -> Self {
        let mut lists = Self::default();
        for request in requests {
            lists.concerts.push(request.concert.as_str());
            lists.firsts.push(lists.buyers.len() as i32 + 1);
            lists.buyers.extend(select(request));
            lists.lasts.push(lists.buyers.len() as i32);
        }
        lists
    }

    fn of_users(requests: &'a [BuyerTicketsRequest]) -> Self {
        Self::new(requests, |request| request.users.iter().copied())
    }

    fn of_identities(requests: &'a [BuyerTicketsRequest]) -> Self {
        Self::new(requests, |request| request.identities.iter().copied())
    }

    /// The parameters of [`listed_buyers`], followed by `more`.
    fn values<'v>(&'v self, more: Values<'v>) -> Vec<&'v (dyn ToSql + Sync)> {
        let lists: [&(dyn ToSql + Sync); 4] =
            [&self.concerts, &self.firsts, &self.lasts, &self.buyers];
        [&lists, more].concat()
    }
}

/// The task that announces that tickets will be held.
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

/// Announces that this region is about to hold tickets for these buyers. Returns a batch for each
/// request, to be withdrawn in or after the transaction that holds them.
pub async fn announce(
    db: &Db,
    requests: &[BuyerTicketsRequest],
    by: HoldIntentOrigin,
) -> Result<Vec<Uuid>, DbError> {
    let batches: Vec<Uuid> = requests.iter().map(|_| Uuid::now_v7()).collect();
    let buyers = BuyerLists::new(requests, BuyerTicketsRequest::buyers);
    let life_s = HOLD_INTENT_LIFE.as_secs_f64();
    let lease = match by {
        HoldIntentOrigin::Allocator { lease } => Some(lease),
        HoldIntentOrigin::LatePayment => None,
    };
    db.execute(ANNOUNCE.sql, &buyers.values(&[&batches, &life_s, &lease])).await?;
    Ok(batches)
}

/// Withdraws what allocators announced before they ended, and deletes what has expired. The end of
/// a lease is not enough: while one of its connections is left, a transaction may still commit.
/// A living allocator without any connection loses its intents too, and repeats these batches.
pub async fn withdraw_of_ended_allocators(client: &tokio_postgres::Client) -> Result<(), DbError> {
    client.execute(WITHDRAW_ABANDONED.sql, &[&CONNECTION_LOCK]).await?;
    Ok(())
}

/// Withdraws an announcement.
pub async fn withdraw(db: &Db, batch: Uuid) -> Result<(), DbError> {
    db.execute(WITHDRAW.sql, &[&batch]).await?;
    Ok(())
}

/// Returns, for each request, which regions have asked about the buyers of this registrar.
pub async fn load_questions(
    db: &Db,
    requests: &[BuyerTicketsRequest],
    is_registrar_of: impl Fn(Uuid) -> bool,
) -> Result<Vec<Vec<BuyerQuestion>>, DbError> {
    let registered = registered_buyers(requests, is_registrar_of);
    let mut questions = vec![Vec::new(); requests.len()];
    for row in db.query(QUESTIONS_ABOUT.sql, &registered.values(&[])).await? {
        questions[row.number("list") as usize].extend(read_question(&row));
    }
    Ok(questions)
}

fn registered_buyers(
    requests: &[BuyerTicketsRequest],
    is_registrar_of: impl Fn(Uuid) -> bool,
) -> BuyerLists<'_> {
    BuyerLists::new(requests, |request| request.buyers().filter(|buyer| is_registrar_of(*buyer)))
}

fn read_question(row: &Row) -> Option<BuyerQuestion> {
    let region = RegionName::new(row.get("region")).ok()?;
    Some(BuyerQuestion { buyer: row.get("buyer"), region })
}

/// Answers each request of another region with the buyers' tickets in this one, and records its
/// questions as their registrar. Leaves out tickets from before this region's write-off, which its
/// backup region counts.
///
/// The statements are pipelined, and each commits before the next begins. Their order matters:
/// - The question is stored before anything is read: of two regions that ask at once, one sees the
///   other.
/// - Announcements are read before holds: if one was withdrawn by then, its holds are committed.
pub async fn answer(
    db: &Db,
    requests: &[BuyerTicketsRequest],
    asked_by: &RegionName,
    is_registrar_of: impl Fn(Uuid) -> bool,
    written_off_at: Option<Timestamp>,
) -> Result<Vec<BuyerTicketsAnswer>, DbError> {
    let registered = registered_buyers(requests, is_registrar_of);
    let all = BuyerLists::new(requests, BuyerTicketsRequest::buyers);
    let (users, identities) = (BuyerLists::of_users(requests), BuyerLists::of_identities(requests));
    let held_after = written_off_at.unwrap_or(Timestamp::from_ms(0)).to_datetime();
    let steps: [(&str, &BuyerLists<'_>, Values<'_>); 5] = [
        (NOTE_QUESTIONS.sql, &registered, &[&asked_by.as_str()]),
        (QUESTIONS_ABOUT.sql, &registered, &[]),
        (ANNOUNCED.sql, &all, &[]),
        (TICKETS_OF_USERS.sql, &users, &[&held_after]),
        (TICKETS_OF_IDENTITIES.sql, &identities, &[&held_after]),
    ];
    let client = &db.client().await?;
    let mut queries = Vec::new();
    for (sql, lists, more) in steps {
        // Prepared first, because a query that had to wait for that would be overtaken.
        let statement =
            if lists.buyers.is_empty() { None } else { Some(client.prepare_cached(sql).await?) };
        queries.push(async move {
            let Some(statement) = statement else { return Ok(Vec::new()) };
            client.query(&statement, &lists.values(more)).await
        });
    }
    let mut rows: Vec<[Vec<Row>; 5]> = requests.iter().map(|_| Default::default()).collect();
    for (step, found) in try_join_all(queries).await?.into_iter().enumerate() {
        for row in found {
            rows[row.number("list") as usize][step].push(row);
        }
    }
    let answer =
        |[_, questions, announced, users, identities]: &[Vec<Row>; 5]| BuyerTicketsAnswer {
            questions: questions.iter().filter_map(read_question).collect(),
            buyers: read_tickets(announced.iter(), users.iter().chain(identities)),
        };
    Ok(rows.iter().map(answer).collect())
}

fn read_tickets<'a>(
    announced: impl Iterator<Item = &'a Row>,
    tickets: impl Iterator<Item = &'a Row>,
) -> Vec<BuyerTickets> {
    let mut found: BTreeMap<Uuid, BuyerTickets> = BTreeMap::new();
    for buyer in announced.map(|row| row.get("buyer")) {
        found.insert(buyer, BuyerTickets { is_deciding: true, ..nothing(buyer) });
    }
    for row in tickets {
        let buyer = row.get("buyer");
        let buyer = found.entry(buyer).or_insert_with(|| nothing(buyer));
        buyer.tickets += u32::try_from(row.number("tickets")).unwrap_or(u32::MAX);
        buyer.on_hold |= row.get::<_, bool>("on_hold");
        let last_held_at = row.number_or_null("last_held_at_ms").map(Timestamp::from_ms);
        buyer.last_held_at = buyer.last_held_at.max(last_held_at);
    }
    found.into_values().collect()
}

/// Counts the copied tickets that buyers bought in these regions before their write-off. A buyer
/// has one result for each region. Returns a list for each request.
pub async fn load_copied(
    db: &Db,
    requests: &[BuyerTicketsRequest],
    write_offs: &[(RegionName, Timestamp)],
) -> Result<Vec<Vec<BuyerTickets>>, DbError> {
    let lookups = [
        (COPIES_OF_USERS, BuyerLists::of_users(requests)),
        (COPIES_OF_IDENTITIES, BuyerLists::of_identities(requests)),
    ];
    let mut found = vec![Vec::new(); requests.len()];
    for (region, written_off_at) in write_offs {
        let (region, sold_until) = (region.as_str(), written_off_at.to_datetime());
        for (statement, lists) in lookups.iter().filter(|(_, lists)| !lists.buyers.is_empty()) {
            for row in db.query(statement.sql, &lists.values(&[&region, &sold_until])).await? {
                let tickets = u32::try_from(row.number("tickets")).unwrap_or(u32::MAX);
                let copied = BuyerTickets { tickets, ..nothing(row.get("buyer")) };
                found[row.number("list") as usize].push(copied);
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

/// Records that tickets are held without asking a region from now on, unless it is gone. Each batch
/// that skips the region calls this, after its announcement.
pub async fn begin_unchecked(db: &Db, region: &RegionName) -> Result<(), DbError> {
    let insert = "
WITH continued AS (
    UPDATE unchecked_region SET skipped_at = greatest(skipped_at, now())
    WHERE region = $1 AND ended_at IS NULL RETURNING 1)
INSERT INTO unchecked_region (region) SELECT $1
WHERE NOT EXISTS (SELECT FROM continued)
    AND NOT EXISTS (SELECT FROM region WHERE write_offs -> $1::text ->> 'has_restarted' = 'false')
ON CONFLICT DO NOTHING";
    db.execute(insert, &[&region.as_str()]).await?;
    Ok(())
}

/// Records that the region is asked again. Does nothing while a batch that may have skipped it can
/// still commit, because the period must include that batch's holds.
pub async fn end_unchecked(db: &Db, region: &RegionName) -> Result<(), DbError> {
    db.execute(END_UNCHECKED.sql, &[&region.as_str(), &HOLD_INTENT_LIFE.as_secs_f64()]).await?;
    Ok(())
}

/// Whether a period without the region's answers has not ended yet.
pub async fn is_unchecked(db: &Db, region: &RegionName) -> Result<bool, DbError> {
    let open = "SELECT FROM unchecked_region WHERE region = $1 AND ended_at IS NULL LIMIT 1";
    Ok(db.query_opt(open, &[&region.as_str()]).await?.is_some())
}
