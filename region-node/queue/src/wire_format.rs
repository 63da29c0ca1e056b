//! Binary format of the arguments and results of the Redis functions. All integers are big endian.
//!
//! The head of `functions.lua` describes every record. Data from Redis is not trusted: a malformed
//! record is [`QueueError::Corrupt`], never a panic.

use crate::limits::TIERS_MAX_BYTES;
use crate::types::*;
use region_api::{Entry, IdentityHash, TierPreferences, UserHash};
use uuid::Uuid;

const FLAG_ANY_QUANTITY: u8 = 1;
const FLAG_IDENTITY: u8 = 2;
/// Added to the length of an item's tail if its identity follows the tail.
const LENGTH_HAS_IDENTITY: u8 = 128;
/// Request id, quantity and flags: the tail of an item before its tiers.
const TAIL_FIXED_BYTES: usize = 18;
/// The part of the identity that a tail contains. It tells two documents apart well enough to
/// detect a repeated request with another one.
const IDENTITY_PREFIX_BYTES: usize = 4;
/// Kind, generation, arrival and sequence number of a stored entry.
const ENTRY_HEAD_BYTES: usize = 14;
/// Stored entries of this kind and above are final.
const KIND_FINAL: u8 = 128;
/// Time before which the user of a final entry must not join again, at the end of the entry.
const NOT_BEFORE_BYTES: usize = 6;

/// Length of [`group_head`].
pub(crate) const GROUP_HEAD_BYTES: usize = 9;

/// Writes the head of a group: the highest number known to be assigned, and the number of items.
pub(crate) fn group_head(generation: u16, sequence: u64, items: u16) -> [u8; GROUP_HEAD_BYTES] {
    let mut head = [0; GROUP_HEAD_BYTES];
    head[..7].copy_from_slice(&sequence_number(generation, sequence));
    head[7..].copy_from_slice(&items.to_be_bytes());
    head
}

fn sequence_number(generation: u16, sequence: u64) -> [u8; 7] {
    let [.., a, b, c, d, e] = sequence.to_be_bytes();
    let [high, low] = generation.to_be_bytes();
    [high, low, a, b, c, d, e]
}

/// Appends an item.
///
/// # Panics
/// If the item's tiers exceed [`TIERS_MAX_BYTES`]. `Queue::join` refuses such an item before.
pub(crate) fn write_item(out: &mut Vec<u8>, item: &QueueItem) {
    assert!(item.tiers.len() <= TIERS_MAX_BYTES, "{} bytes of tiers", item.tiers.len());
    let tail_bytes = (TAIL_FIXED_BYTES + item.tiers.len()) as u8;
    let (length, flags) = match item.identity {
        Some(_) => (tail_bytes + IDENTITY_PREFIX_BYTES as u8 + LENGTH_HAS_IDENTITY, FLAG_IDENTITY),
        None => (tail_bytes, 0),
    };
    let mut fixed = [0u8; 35];
    fixed[0] = length;
    fixed[1..17].copy_from_slice(&item.user.0);
    fixed[17..33].copy_from_slice(item.request_id.as_bytes());
    fixed[33] = item.quantity;
    fixed[34] = flags | if item.any_quantity { FLAG_ANY_QUANTITY } else { 0 };
    out.extend_from_slice(&fixed);
    out.extend_from_slice(&item.tiers);
    if let Some(IdentityHash(identity)) = &item.identity {
        out.extend_from_slice(&identity[..IDENTITY_PREFIX_BYTES]);
        out.extend_from_slice(identity);
    }
}

/// Appends an entry for the function that marks entries as final.
pub(crate) fn write_final_entry(out: &mut Vec<u8>, entry: &FinalEntry) {
    out.extend_from_slice(&entry.user.0);
    out.extend_from_slice(&sequence_number(entry.entry.generation(), entry.entry.sequence()));
    out.push(match entry.outcome {
        FinalOutcome::Done => 0,
        FinalOutcome::Lapsed => 1,
        FinalOutcome::Voided => 2,
        FinalOutcome::Unserved => 3,
    });
}

/// Reads fields from the front of a record.
struct RecordReader<'a>(&'a [u8]);

impl<'a> RecordReader<'a> {
    fn take(&mut self, len: usize) -> Result<&'a [u8], QueueError> {
        let (taken, rest) = self.0.split_at_checked(len).ok_or(QueueError::Corrupt("too short"))?;
        self.0 = rest;
        Ok(taken)
    }

    fn number(&mut self, len: usize) -> Result<u64, QueueError> {
        Ok(self.take(len)?.iter().fold(0, |number, byte| number << 8 | u64::from(*byte)))
    }

    fn u8(&mut self) -> Result<u8, QueueError> {
        Ok(self.number(1)? as u8)
    }

    fn generation(&mut self) -> Result<u16, QueueError> {
        Ok(self.number(2)? as u16)
    }

    fn sequence(&mut self) -> Result<u64, QueueError> {
        self.number(5)
    }

    fn time_ms(&mut self) -> Result<u64, QueueError> {
        self.number(6)
    }

    fn hash(&mut self) -> Result<[u8; 16], QueueError> {
        self.take(16)?.try_into().map_err(|_| QueueError::Corrupt("too short"))
    }

    fn item(&mut self) -> Result<QueueItem, QueueError> {
        let length = self.u8()?;
        let user = UserHash(self.hash()?);
        let tail = self.take(usize::from(length & !LENGTH_HAS_IDENTITY))?;
        let mut item = read_tail(tail, user)?.item;
        if length & LENGTH_HAS_IDENTITY != 0 {
            item.identity = Some(IdentityHash(self.hash()?));
        }
        Ok(item)
    }
}

/// An item as its tail contains it: without the identity except for the first bytes.
struct TailItem<'a> {
    item: QueueItem,
    identity_prefix: Option<&'a [u8]>,
}

fn read_tail(tail: &[u8], user: UserHash) -> Result<TailItem<'_>, QueueError> {
    let mut reader = RecordReader(tail);
    let request_id = Uuid::from_bytes(reader.hash()?);
    let quantity = reader.u8()?;
    let flags = reader.u8()?;
    let (tiers, identity_prefix) = if flags & FLAG_IDENTITY == 0 {
        (reader.0, None)
    } else {
        let split = reader.0.split_last_chunk::<IDENTITY_PREFIX_BYTES>();
        let (tiers, prefix) = split.ok_or(QueueError::Corrupt("an item without its identity"))?;
        (tiers, Some(&prefix[..]))
    };
    if quantity == 0 || tiers.len() > TIERS_MAX_BYTES {
        return Err(QueueError::Corrupt("quantity or tiers of an item"));
    }
    let tiers = TierPreferences::from(tiers);
    let any_quantity = flags & FLAG_ANY_QUANTITY != 0;
    let item = QueueItem { user, request_id, quantity, tiers, any_quantity, identity: None };
    Ok(TailItem { item, identity_prefix })
}

fn entry(shard: u16, generation: u16, sequence: u64) -> Result<Entry, QueueError> {
    let entry = Entry::new(shard, generation, sequence);
    entry.ok_or(QueueError::Corrupt("a sequence number out of range"))
}

/// The entry that Redis has stored for a user. Decoded by the request that needs it, not by the
/// committer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct StoredEntry(Vec<u8>);

impl StoredEntry {
    /// Answers a later join of the same user, which asks for `asked`.
    pub(crate) fn answer(
        &self,
        shard: u16,
        asked: &QueueItem,
        outcome: JoinOutcome,
    ) -> Result<AcceptedJoin, QueueError> {
        let (mut place, identity_prefix) = self.read(shard, asked.user, outcome)?;
        let is_same = |identity: &IdentityHash| {
            identity_prefix.is_some_and(|prefix| identity.0.starts_with(prefix))
        };
        place.item.identity = asked.identity.filter(is_same);
        Ok(place)
    }

    /// Returns the entry without its identity, and the first bytes of the identity.
    fn read(
        &self,
        shard: u16,
        user: UserHash,
        outcome: JoinOutcome,
    ) -> Result<(AcceptedJoin, Option<&[u8]>), QueueError> {
        let mut reader = RecordReader(&self.0);
        reader.u8()?;
        let generation = reader.generation()?;
        let arrival_ms = reader.time_ms()?;
        let sequence = reader.sequence()?;
        let TailItem { item, identity_prefix } = read_tail(reader.0, user)?;
        let entry = entry(shard, generation, sequence)?;
        Ok((AcceptedJoin { entry, arrival_ms, item, outcome }, identity_prefix))
    }
}

/// Compares `asked` with the stored entry of its user. Returns the entry that a join would find, or
/// `None` if the join would get a new entry or a cool-down.
///
/// Same rules as `compare_with_stored` in `functions.lua`.
pub(crate) fn find_stored(
    mut stored: Vec<u8>,
    shard: u16,
    asked: &QueueItem,
) -> Result<Option<AcceptedJoin>, JoinError> {
    let is_final = stored.first().is_some_and(|&kind| kind >= KIND_FINAL);
    if is_final {
        stored.truncate(stored.len().saturating_sub(NOT_BEFORE_BYTES));
    }
    let mut asked_bytes = Vec::with_capacity(80);
    write_item(&mut asked_bytes, asked);
    let tail_bytes = usize::from(asked_bytes[0] & !LENGTH_HAS_IDENTITY);
    let same_content = stored.get(ENTRY_HEAD_BYTES..) == asked_bytes.get(17..17 + tail_bytes);
    let outcome = if is_final { JoinOutcome::Final } else { JoinOutcome::Repeat };
    let found = StoredEntry(stored).answer(shard, asked, outcome)?;
    match found.item.request_id == asked.request_id {
        true if !same_content => Err(JoinError::Conflict),
        false if is_final => Ok(None),
        _ => Ok(Some(found)),
    }
}

/// The number of lapsed holds in the stored entry of a user.
pub(crate) fn read_lapses(stored: &[u8]) -> u32 {
    stored.first().map_or(0, |kind| u32::from(kind % 16))
}

/// Reads the stored entry of a user. `None` if it is final.
pub(crate) fn read_place(
    stored: Vec<u8>,
    shard: u16,
    user: UserHash,
) -> Result<Option<AcceptedJoin>, QueueError> {
    if stored.first().is_none_or(|&kind| kind >= KIND_FINAL) {
        return Ok(None);
    }
    StoredEntry(stored).read(shard, user, JoinOutcome::Repeat).map(|(place, _)| Some(place))
}

/// An item of a group that got no new entry.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct JoinException {
    /// Index of the item in its group.
    pub(crate) index: u32,
    pub(crate) reason: NoNewEntry,
}

/// Why an item got no new entry.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum NoNewEntry {
    /// The user has an undecided or held entry.
    Repeat(StoredEntry),
    /// The same request has joined before, and its reservation has ended.
    Final(StoredEntry),
    /// The request id was used with other content.
    Conflict,
    /// The user must wait.
    CoolDown { wait_ms: u64 },
}

/// The function's answer for one group.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum GroupAnswer {
    /// The shard has no generation.
    NoGeneration,
    /// The shard does not know a number that was assigned: Redis has lost entries.
    EntriesLost,
    /// The items were processed.
    Stored {
        generation: u16,
        arrival_ms: u64,
        /// Sequence number of the first new entry.
        first_seq: u64,
        /// Ordered by index.
        exceptions: Vec<JoinException>,
    },
}

pub(crate) fn read_group_answer(bytes: &[u8]) -> Result<GroupAnswer, QueueError> {
    let mut reader = RecordReader(bytes);
    match reader.u8()? {
        0 => {}
        1 => return Ok(GroupAnswer::NoGeneration),
        2 => return Ok(GroupAnswer::EntriesLost),
        _ => return Err(QueueError::Corrupt("kind of an answer")),
    }
    let generation = reader.generation()?;
    let arrival_ms = reader.time_ms()?;
    let first_seq = reader.sequence()?;
    let count = reader.number(2)?;
    let mut exceptions = Vec::with_capacity(count as usize);
    for _ in 0..count {
        let index = reader.number(2)? as u32;
        let code = reader.u8()?;
        let length = reader.u8()?;
        let payload = reader.take(usize::from(length))?;
        let is_entry = payload.len() >= ENTRY_HEAD_BYTES;
        let reason = match code {
            1 if is_entry => NoNewEntry::Repeat(StoredEntry(payload.to_vec())),
            2 if is_entry => NoNewEntry::Final(StoredEntry(payload.to_vec())),
            3 => NoNewEntry::Conflict,
            4 => NoNewEntry::CoolDown { wait_ms: RecordReader(payload).time_ms()? },
            _ => return Err(QueueError::Corrupt("code of an answer")),
        };
        exceptions.push(JoinException { index, reason });
    }
    Ok(GroupAnswer::Stored { generation, arrival_ms, first_seq, exceptions })
}

/// Reads the state of a shard; `None` if it has no generation.
pub(crate) fn read_shard_state(shard: u16, bytes: &[u8]) -> Result<Option<ShardState>, QueueError> {
    if bytes.is_empty() {
        return Ok(None);
    }
    let mut reader = RecordReader(bytes);
    Ok(Some(ShardState {
        shard,
        generation: reader.generation()?,
        head_seq: reader.sequence()?,
        tail_seq: reader.sequence()?,
        tail_arrival_ms: reader.time_ms()?,
    }))
}

/// Reads the entries of one stream record, which contains a whole group. `last_seq`: sequence
/// number of its last entry.
pub(crate) fn read_stream_record(
    shard: u16,
    generation: u16,
    last_seq: u64,
    record: &[u8],
) -> Result<Vec<QueueEntry>, QueueError> {
    let mut reader = RecordReader(record);
    let arrival_ms = reader.time_ms()?;
    let count = reader.number(2)?;
    let before_first = last_seq.checked_sub(count);
    let before_first = before_first.ok_or(QueueError::Corrupt("length of a stream record"))?;
    (before_first + 1..=last_seq)
        .map(|sequence| {
            let item = reader.item()?;
            Ok(QueueEntry { entry: entry(shard, generation, sequence)?, arrival_ms, item })
        })
        .collect()
}

pub(crate) fn read_sample(bytes: &[u8]) -> Result<ArrivalSample, QueueError> {
    let mut reader = RecordReader(bytes);
    let arrival_ms = reader.time_ms()?;
    let generation = reader.generation()?;
    Ok(ArrivalSample { arrival_ms, generation, sequence: reader.sequence()? })
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    prop_compose! {
        fn any_item()(
            user: [u8; 16],
            request_id: [u8; 16],
            quantity in 1u8..=100,
            tiers in prop::collection::vec(0u16..=640, 1..=8),
            any_quantity: bool,
            identity: Option<[u8; 16]>,
        ) -> QueueItem {
            QueueItem {
                user: UserHash(user),
                request_id: Uuid::from_bytes(request_id),
                quantity,
                tiers: region_api::pack_products(tiers),
                any_quantity,
                identity: identity.map(IdentityHash),
            }
        }
    }

    proptest! {
        #[test]
        fn items_are_read_back(items in prop::collection::vec(any_item(), 1..20)) {
            // Arrival 258, then the number of items.
            let mut record = vec![0, 0, 0, 0, 1, 2, 0, items.len() as u8];
            items.iter().for_each(|item| write_item(&mut record, item));
            let read = read_stream_record(3, 2, 100 + items.len() as u64, &record).unwrap();
            let expected: Vec<QueueEntry> = (101..)
                .zip(items)
                .map(|(sequence, item)| {
                    let entry = Entry::new(3, 2, sequence).unwrap();
                    QueueEntry { entry, arrival_ms: 258, item }
                })
                .collect();
            prop_assert_eq!(read, expected);
        }

        #[test]
        fn arbitrary_bytes_cause_no_panic(
            bytes in prop::collection::vec(any::<u8>(), 0..200),
            item in any_item(),
        ) {
            let _ = read_group_answer(&bytes);
            let _ = read_shard_state(1, &bytes);
            let _ = read_sample(&bytes);
            let _ = read_stream_record(1, 1, 1 << 30, &bytes);
            let _ = StoredEntry(bytes.clone()).answer(1, &item, JoinOutcome::Repeat);
            let _ = find_stored(bytes, 1, &item);
        }
    }
}
