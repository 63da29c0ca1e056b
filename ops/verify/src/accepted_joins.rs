//! Checks the records of `ops load` against the regions' tables: no accepted join is lost, and
//! buyers saw what the tables say.

use crate::AuditEvidence;
use crate::concert_books::ConcertBooks;
use crate::problems::ProblemList;
use crate::product_pools::ProductPools;
use crate::proof::LostRegions;
use cluster::crowd_journal::CrowdRecord;
use region_api::session::Subject;
use region_api::wire::NodeStatus;
use region_api::wire::ledger::{DrawEntryRow, ReservationRow, ReservationRowState};
use region_api::{
    ConcertName, KeyRing, RegionName, ReservationId, ReservationIdError, SealError, UserId,
    unpack_products, user_matches_hash,
};
use std::collections::{BTreeMap, HashMap, HashSet};
use uuid::Uuid;

const INVARIANT: &str = "invariant_accepted";

/// Where a reservation is according to the region's tables.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum EntryLocation<'a> {
    /// Decided; this is its row, or the row of the reservation that it is an alias of.
    Row(&'a ReservationRow),
    /// In the deferred queue.
    Waiting,
    /// In a rejected range that covers its tiers and quantity.
    Rejected,
    /// In a draw that is not done.
    InDraw(&'a DrawEntryRow),
    /// Between cursor and tail of its queue shard, so not decided yet.
    Queued,
    /// In a queue generation that was lost; restored when its owner polls again.
    Reclaimable,
    /// Nowhere: an accepted join was lost.
    Lost,
}

/// Finds reservations in the tables of one concert.
pub struct EntryLookup<'a> {
    rows: HashMap<i64, &'a ReservationRow>,
    deferred_queue: HashSet<i64>,
    in_draw: HashMap<i64, &'a DrawEntryRow>,
    intents: HashSet<&'a str>,
    /// The entry of each ticket id.
    tickets: HashMap<Uuid, i64>,
    books: &'a ConcertBooks,
    pools: ProductPools,
    tails: HashMap<(u16, u16), u64>,
}

impl<'a> EntryLookup<'a> {
    /// `status` of the region supplies the current tails of its queue shards.
    pub fn new(books: &'a ConcertBooks, status: Option<&NodeStatus>) -> Self {
        let mut tails: HashMap<(u16, u16), u64> = HashMap::new();
        for row in &books.state.generations {
            let reach = row.survived_seq.unwrap_or(row.tail_seq);
            tails.insert((row.shard as u16, row.generation as u16), reach as u64);
        }
        let concert =
            status.and_then(|s| s.concerts.iter().find(|c| c.concert == books.state.concert));
        for shard in concert.map(|c| c.shards.as_slice()).unwrap_or_default() {
            let tail = tails.entry((shard.shard, shard.generation)).or_default();
            *tail = shard.tail_seq.max(*tail);
        }
        Self {
            rows: books.reservations.iter().map(|row| (row.entry, row)).collect(),
            deferred_queue: books.deferred_queue.iter().map(|row| row.entry).collect(),
            in_draw: books.entries_in_draw().iter().map(|row| (row.entry, row)).collect(),
            intents: books.payments.iter().map(|row| row.intent.as_str()).collect(),
            tickets: books.tickets.iter().map(|row| (row.ticket_id, row.entry)).collect(),
            books,
            pools: ProductPools::new(&books.state.definition),
            tails,
        }
    }

    /// Finds one reservation.
    pub fn find(&self, id: &ReservationId) -> EntryLocation<'a> {
        let entry = id.entry.to_i64();
        if let Some(row) = self.rows.get(&entry) {
            let real = row.alias_of.unwrap_or(entry);
            return match self.rows.get(&real) {
                Some(real) => EntryLocation::Row(real),
                // The hold of an alias gave way. `invariant_one_place` checks that.
                None if self.deferred_queue.contains(&real) => EntryLocation::Waiting,
                None => EntryLocation::Rejected,
            };
        }
        if self.deferred_queue.contains(&entry) {
            return EntryLocation::Waiting;
        }
        if self.is_rejected(id) {
            return EntryLocation::Rejected;
        }
        if let Some(row) = self.in_draw.get(&entry) {
            return EntryLocation::InDraw(row);
        }
        let (shard, generation, sequence) =
            (id.entry.shard(), id.entry.generation(), id.entry.sequence());
        let row = self
            .books
            .state
            .generations
            .iter()
            .find(|row| (row.shard as u16, row.generation as u16) == (shard, generation));
        let cursor = row.map_or(0, |row| row.cursor_seq as u64);
        let tail = self.tails.get(&(shard, generation)).copied().unwrap_or(0);
        if sequence > cursor && sequence <= tail {
            return EntryLocation::Queued;
        }
        if sequence > tail && row.is_some_and(|row| row.lost_at.is_some()) {
            return EntryLocation::Reclaimable;
        }
        EntryLocation::Lost
    }

    fn is_rejected(&self, id: &ReservationId) -> bool {
        let need = if id.any_quantity { 1 } else { i16::from(id.quantity) };
        self.books.rejected_ranges.iter().any(|range| {
            let unserved = |tier: &i16| match &range.unsold {
                None => true,
                Some(unsold) => unsold.get(*tier as usize).is_none_or(|unsold| *unsold < need),
            };
            (range.shard as u16, range.generation as u16)
                == (id.entry.shard(), id.entry.generation())
                && (range.from_seq..=range.to_seq).contains(&(id.entry.sequence() as i64))
                && unpack_products(&id.tiers)
                    .map(u16::cast_signed)
                    .all(|wish| self.pools.of(&wish).iter().any(unserved))
        })
    }
}

/// A join that was answered with `202`.
struct AcceptedJoin<'a> {
    id: ReservationId,
    request_id: &'a str,
    /// Other requests of this buyer to which the reservation may belong.
    earlier_request_ids: &'a [String],
    user: &'a str,
    quantity: u8,
}

/// Checks that every `202` has exactly one reservation with the requested content, and that every
/// final state that a buyer saw is stored. Returns the number of accepted joins.
pub fn invariant_accepted(
    evidence: &AuditEvidence,
    lost_regions: &mut LostRegions,
    problems: &mut ProblemList,
) -> u64 {
    let AuditEvidence { books, status, records, keys, .. } = evidence;
    let rings = keys.rings();
    let entries: HashMap<(&str, &ConcertName), EntryLookup<'_>> = books
        .iter()
        .map(|books| {
            let status = status.iter().find(|status| status.region == books.state.region);
            ((books.state.region.as_str(), &books.state.concert), EntryLookup::new(books, status))
        })
        .collect();
    let mut crowd: HashMap<&str, AcceptedJoin<'_>> = HashMap::new();
    let mut requests: HashMap<(&str, &str), &str> = HashMap::new();
    for record in records {
        let CrowdRecord::Accepted {
            reservation,
            user,
            request_id,
            earlier_request_ids,
            quantity,
            ..
        } = record
        else {
            continue;
        };
        let id = match parse_id(reservation, &rings) {
            Ok(id) => id,
            Err(error) => {
                problems.add(
                    INVARIANT,
                    "crowd",
                    format!(
                        "accepted reservation id has no valid signature ({error}): {reservation}"
                    ),
                );
                continue;
            }
        };
        if let Some(other) =
            requests.insert((user, request_id), reservation).filter(|other| other != reservation)
        {
            problems.add(
                INVARIANT,
                "crowd",
                format!("request {request_id} has two reservations: {other} and {reservation}"),
            );
        }
        let join = AcceptedJoin { id, request_id, earlier_request_ids, user, quantity: *quantity };
        if crowd.insert(reservation, join).is_some() {
            problems.add(INVARIANT, "crowd", format!("reservation accepted twice: {reservation}"));
        }
    }
    let lost_joins: HashSet<String> = crowd
        .iter()
        .filter(|(_, join)| lost_regions.covers(join.id.region.as_str(), join.id.arrival_ms))
        .map(|(reservation, _)| (*reservation).to_owned())
        .collect();
    lost_regions.requests += lost_joins.len() as u64;
    for (_, join) in crowd.iter().filter(|(reservation, _)| !lost_joins.contains(**reservation)) {
        if let Some(entries) = entries.get(&(join.id.region.as_str(), &join.id.concert)) {
            check_join(join, entries, &keys.keys, problems);
        } else {
            problems.add(
                INVARIANT,
                "crowd",
                format!("{:?} belongs to a concert that was not read", join.id),
            );
        }
    }
    for record in records.iter().filter(|record| !lost_joins.contains(record.reservation())) {
        check_final_state(record, &crowd, &entries, lost_regions, problems);
    }
    crowd.len() as u64
}

/// Checks an id with the keys of the region that it names.
fn parse_id(
    text: &str,
    rings: &BTreeMap<RegionName, KeyRing>,
) -> Result<ReservationId, ReservationIdError> {
    let ring = rings.get(&ReservationId::parse_unverified(text)?.region);
    ReservationId::parse(text, ring.ok_or(SealError::UnknownKey)?)
}

fn check_join(
    join: &AcceptedJoin<'_>,
    entries: &EntryLookup<'_>,
    ring: &KeyRing,
    problems: &mut ProblemList,
) {
    let place = entries.books.label();
    let id = &join.id;
    let same_user = user_id(join.user).is_some_and(|user| user_matches_hash(ring, &user, id.user));
    if !same_user || !is_quantity_of_join(id, join.quantity) {
        problems.add(
            INVARIANT,
            &place,
            format!(
                "entry {:?}: the reservation id does not match the request of user {}",
                id.entry, join.user
            ),
        );
    }
    match entries.find(id) {
        EntryLocation::Lost => {
            problems.add(
                INVARIANT,
                &place,
                format!("entry {:?} was accepted and is missing", id.entry),
            );
        }
        EntryLocation::Row(row) if row.user_hash != id.user.to_uuid() => {
            problems.add(
                INVARIANT,
                &place,
                format!("entry {:?} belongs to another user", id.entry),
            );
        }
        EntryLocation::Row(row) if row.entry == id.entry.to_i64() => {
            let stored = row.request_id.map(|id| id.to_string());
            let same = stored
                .is_none_or(|id| id == join.request_id || join.earlier_request_ids.contains(&id));
            if !same
                || row.quantity > i16::from(id.quantity)
                || row.arrival_ms != id.arrival_ms as i64
            {
                problems.add(
                    INVARIANT,
                    &place,
                    format!("entry {:?}: its row belongs to another request", id.entry),
                );
            }
        }
        EntryLocation::InDraw(row) if !is_entry_of(row, id) => {
            let detail = format!("entry {:?}: the draw has another request for it", id.entry);
            problems.add(INVARIANT, &place, detail);
        }
        _ => {}
    }
}

/// A join that accepts fewer tickets is lowered to those that a waiting list leaves open.
fn is_quantity_of_join(id: &ReservationId, asked: u8) -> bool {
    id.quantity == asked || (id.any_quantity && id.quantity < asked)
}

fn is_entry_of(row: &DrawEntryRow, id: &ReservationId) -> bool {
    (row.user_hash, row.arrival_ms) == (id.user.to_uuid(), id.arrival_ms as i64)
        && (row.quantity, row.any_quantity) == (id.quantity.into(), id.any_quantity)
        && row.tiers.iter().copied().eq(unpack_products(&id.tiers).map(u16::cast_signed))
}

/// Parses the `user_id` of a session answer: `guest:<uuid>`, or a subject.
fn user_id(text: &str) -> Option<UserId> {
    match text.strip_prefix("guest:").and_then(|guest| Uuid::parse_str(guest).ok()) {
        Some(guest) => Some(UserId::Guest(guest.into_bytes())),
        None => Subject::new(text).ok().map(UserId::Subject),
    }
}

fn check_final_state(
    record: &CrowdRecord,
    crowd: &HashMap<&str, AcceptedJoin<'_>>,
    entries: &HashMap<(&str, &ConcertName), EntryLookup<'_>>,
    lost_regions: &LostRegions,
    problems: &mut ProblemList,
) {
    let (reservation, saw) = match record {
        CrowdRecord::Accepted { .. } => return,
        CrowdRecord::Ended { reservation, status, .. } => (reservation, status.as_str()),
        CrowdRecord::Paid { reservation, .. } => (reservation, "paid"),
    };
    let Some(join) = crowd.get(reservation.as_str()) else { return };
    let Some(entries) = entries.get(&(join.id.region.as_str(), &join.id.concert)) else { return };
    let location = entries.find(&join.id);
    let state = match &location {
        EntryLocation::Row(row) => Some(row.state),
        _ => None,
    };
    use ReservationRowState::{Cancelled, Expired, Refunded, Rejected, Sold, Voided};
    let agrees = match saw {
        "sold" => matches!(state, Some(Sold | Refunded)),
        "rejected" => {
            location == EntryLocation::Rejected
                || state == Some(Rejected)
                || lost_regions.has_ended_all(join.id.region.as_str(), join.id.arrival_ms)
        }
        // A late payment may still have bought the tickets.
        "expired" => matches!(state, Some(Expired | Sold | Refunded)),
        "cancelled" => matches!(state, Some(Cancelled | Sold | Refunded)),
        "voided" => state == Some(Voided),
        "refunded" => state == Some(Refunded),
        "paid" => is_known_payment(record, entries),
        _ => true,
    };
    if !agrees {
        let place = entries.books.label();
        problems.add(
            INVARIANT,
            &place,
            format!("entry {:?}: the buyer saw {saw}, the region has {location:?}", join.id.entry),
        );
    }
    if let CrowdRecord::Ended { status, tickets, .. } = record
        && status == "sold"
    {
        check_tickets(join, tickets, entries, problems);
    }
}

fn is_known_payment(record: &CrowdRecord, entries: &EntryLookup<'_>) -> bool {
    let CrowdRecord::Paid { intent, .. } = record else { return false };
    entries.intents.contains(intent.as_str())
}

fn check_tickets(
    join: &AcceptedJoin<'_>,
    seen: &[String],
    entries: &EntryLookup<'_>,
    problems: &mut ProblemList,
) {
    // The buyer's entry may be an alias.
    let entry = match entries.find(&join.id) {
        EntryLocation::Row(row) => row.entry,
        _ => join.id.entry.to_i64(),
    };
    let entry_of = |ticket: &str| entries.tickets.get(&Uuid::parse_str(ticket).ok()?).copied();
    for ticket in seen.iter().filter(|ticket| entry_of(ticket.as_str()) != Some(entry)) {
        let detail = format!(
            "entry {:?}: the buyer holds ticket {ticket}, which was never issued",
            join.id.entry
        );
        problems.add(INVARIANT, &entries.books.label(), detail);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use region_api::{Entry, UserHash};

    #[test]
    fn only_a_join_that_accepts_fewer_tickets_may_be_lowered() {
        for (quantity, any_quantity, expected) in
            [(4, false, true), (3, true, true), (3, false, false), (5, true, false)]
        {
            let id = ReservationId {
                region: RegionName::new("east").unwrap(),
                concert: ConcertName::new("demo").unwrap(),
                entry: Entry::new(0, 1, 1).unwrap(),
                arrival_ms: 1,
                user: UserHash([1; 16]),
                quantity,
                tiers: [0_u8].into_iter().collect(),
                any_quantity,
                identity: None,
            };
            assert_eq!(is_quantity_of_join(&id, 4), expected, "{id:?}");
        }
    }
}
