//! All operations of the queue except joining. Each can be repeated safely, and follows a queue
//! shard that moves to another server.

use crate::client::{Queue, shard_of};
use crate::join_group::ShardIntake;
use crate::limits::{
    FINAL_ENTRIES_MAX, LAPSE_COOL_DOWN, LAPSES_MAX, READ_SHARDS_MAX, VOID_COOL_DOWN,
};
use crate::redis_names::*;
use crate::redis_server::RedisCallError;
use crate::types::*;
use crate::wire_format;
use foldhash::HashMap;
use futures::future::{BoxFuture, try_join_all};
use redis::{Cmd, Pipeline, Value};
use region_api::UserHash;
use std::sync::Arc;
use std::time::Duration;

impl Queue {
    /// Returns what a join of `item` would find, without joining: the user's undecided or held
    /// entry, or the ended one of the same request. Works while new joins are refused.
    pub async fn find_entry(
        &self,
        concert: ConcertQueue,
        item: QueueItem,
    ) -> Result<Option<AcceptedJoin>, JoinError> {
        let intake = self.intake(concert, shard_of(&item.user, concert.shards));
        let mut query = redis::cmd("HGET");
        query.arg(&intake.keys.users).arg(&item.user.0[..]);
        match self.call(intake.keys.slot, query).await? {
            Value::Nil => Ok(None),
            stored => wire_format::find_stored(into_bytes(stored)?, intake.shard, &item),
        }
    }

    /// Returns the user's undecided or held entry. Its identity is contained only while the entry
    /// is in the queue.
    pub async fn find_place(
        &self,
        concert: ConcertQueue,
        user: UserHash,
    ) -> Result<Option<AcceptedJoin>, QueueError> {
        let intake = self.intake(concert, shard_of(&user, concert.shards));
        let mut query = redis::cmd("HGET");
        query.arg(&intake.keys.users).arg(&user.0[..]);
        let Value::BulkString(stored) = self.call(intake.keys.slot, query).await? else {
            return Ok(None);
        };
        let Some(mut place) = wire_format::read_place(stored, intake.shard, user)? else {
            return Ok(None);
        };
        let (generation, sequence) = (place.entry.generation(), place.entry.sequence());
        let before = sequence.saturating_sub(1);
        let queued = self.read_entries(concert, intake.shard, generation, before, 1).await?;
        if let Some(queued) = queued.into_iter().find(|queued| queued.entry == place.entry) {
            place.item = queued.item;
        }
        Ok(Some(place))
    }

    /// Whether the user would get a cool-down if the present hold ended unpaid.
    pub async fn is_lapse_penalised(
        &self,
        concert: ConcertQueue,
        user: UserHash,
    ) -> Result<bool, QueueError> {
        let intake = self.intake(concert, shard_of(&user, concert.shards));
        let mut query = redis::cmd("HGET");
        query.arg(&intake.keys.users).arg(&user.0[..]);
        let Value::BulkString(stored) = self.call(intake.keys.slot, query).await? else {
            return Ok(false);
        };
        Ok(wire_format::read_lapses(&stored) + 1 >= LAPSES_MAX)
    }

    /// Returns the state of every shard that has a generation, ordered by shard. If shards are
    /// missing, Redis is new or was emptied: see [`Queue::begin_generation`].
    pub async fn shards(&self, concert: ConcertQueue) -> Result<Vec<ShardState>, QueueError> {
        let intakes = self.intakes(concert);
        // A call may only use keys of one slot. A server without cluster has all of them.
        let per_call = if self.router().is_cluster() { 1 } else { intakes.len() };
        let calls = intakes.chunks(per_call).map(|intakes| self.shard_states(intakes));
        Ok(try_join_all(calls).await?.concat())
    }

    /// Reads shards of one server. Leaves out those without a generation.
    async fn shard_states(
        &self,
        intakes: &[Arc<ShardIntake>],
    ) -> Result<Vec<ShardState>, QueueError> {
        let keys = intakes.iter().flat_map(|intake| [&intake.keys.meta, &intake.keys.stream]);
        let call = function_call(SHARD_STATES, &Vec::from_iter(keys));
        let Value::Array(states) = self.call(intakes[0].keys.slot, call).await? else {
            return Err(QueueError::Corrupt("malformed answer"));
        };
        let read = |(intake, state): (&Arc<ShardIntake>, Value)| {
            wire_format::read_shard_state(intake.shard, &into_bytes(state)?)
        };
        intakes.iter().zip(states).map(read).filter_map(Result::transpose).collect()
    }

    /// Begins a generation of a shard, with sequence numbers from 1. Does nothing if the shard has
    /// this generation or a later one. Entries of the generation before can still be read.
    pub async fn begin_generation(
        &self,
        concert: ConcertQueue,
        shard: u16,
        generation: u16,
    ) -> Result<ShardState, QueueError> {
        let intake = self.intake(concert, shard);
        let keys = &intake.keys;
        loop {
            let states = self.shard_states(std::slice::from_ref(&intake)).await?;
            let current = states.first().map_or(0, |state| state.generation);
            let older_stream = keys.older_stream(current);
            let mut call =
                function_call(BEGIN_GENERATION, &[&keys.meta, &keys.stream, &older_stream]);
            call.arg(generation).arg(current);
            match self.call(keys.slot, call).await {
                Err(RedisCallError::GenerationChanged) => {}
                Err(error) => return Err(error.into()),
                Ok(state) => {
                    let state = wire_format::read_shard_state(intake.shard, &into_bytes(state)?)?;
                    return state.ok_or(QueueError::Corrupt("a generation without state"));
                }
            }
        }
    }

    /// Notes that the region's database knows this sequence number. While Redis does not know it,
    /// joins fail with [`JoinError::NoGeneration`].
    pub fn note_assigned(&self, concert: ConcertQueue, shard: u16, generation: u16, sequence: u64) {
        self.intake(concert, shard).note_assigned(generation, sequence);
    }

    /// Reads at most `entries_max` entries of a generation after `after_seq`, in order.
    pub async fn read_entries(
        &self,
        concert: ConcertQueue,
        shard: u16,
        generation: u16,
        after_seq: u64,
        entries_max: usize,
    ) -> Result<Vec<QueueEntry>, QueueError> {
        let position = [ReadPosition { shard, generation, after_seq }];
        Ok(self.read_in_one_call(concert, &position, entries_max).await?.pop().unwrap_or_default())
    }

    /// Like [`Self::read_entries`] for each position, in as few calls as possible.
    pub async fn read_shards(
        &self,
        concert: ConcertQueue,
        positions: &[ReadPosition],
        entries_max: usize,
    ) -> Result<Vec<Vec<QueueEntry>>, QueueError> {
        let calls = (positions.chunks(self.shards_per_read_call()))
            .map(|positions| self.read_in_one_call(concert, positions, entries_max));
        Ok(try_join_all(calls).await?.into_iter().flatten().collect())
    }

    /// How many shards [`Self::read_shards`] reads in one atomic call.
    pub fn shards_per_read_call(&self) -> usize {
        if self.router().is_cluster() { 1 } else { READ_SHARDS_MAX }
    }

    async fn read_in_one_call(
        &self,
        concert: ConcertQueue,
        positions: &[ReadPosition],
        entries_max: usize,
    ) -> Result<Vec<Vec<QueueEntry>>, QueueError> {
        let mut call = redis::cmd("FCALL");
        call.arg(READ_ENTRIES).arg(positions.len() * 3);
        let mut slot = 0;
        for position in positions {
            let keys = &self.intake(concert, position.shard).keys;
            call.arg(&keys.meta).arg(&keys.stream).arg(keys.older_stream(position.generation));
            slot = keys.slot;
        }
        call.arg(entries_max);
        for position in positions {
            call.arg(position.generation).arg(position.after_seq);
        }
        match self.call(slot, call).await? {
            Value::Array(shards) if shards.len() == positions.len() => {
                (positions.iter().zip(shards))
                    .map(|(position, records)| parse_entries(*position, records, entries_max))
                    .collect()
            }
            _ => Err(QueueError::Corrupt("malformed answer")),
        }
    }

    /// Removes the entries up to `upto_seq` from the stream.
    ///
    /// With `forget_users` their users may join again at once: their entries were rejected as part
    /// of a range. Otherwise repeated joins find the entries until [`Queue::mark_final`].
    pub async fn trim(
        &self,
        concert: ConcertQueue,
        shard: u16,
        generation: u16,
        upto_seq: u64,
        forget_users: bool,
    ) -> Result<(), QueueError> {
        let intake = self.intake(concert, shard);
        let keys = &intake.keys;
        let older_stream = keys.older_stream(generation);
        loop {
            let names = [&keys.meta, &keys.stream, &older_stream, &keys.users, &keys.samples];
            let mut call = function_call(TRIM, &names);
            call.arg(generation).arg(upto_seq).arg(u8::from(forget_users));
            // Each call removes a bounded part, so that joins are not blocked for long.
            match self.call(keys.slot, call).await? {
                Value::Int(0) => return Ok(()),
                Value::Int(_) => {}
                _ => return Err(QueueError::Corrupt("malformed answer")),
            }
        }
    }

    /// Marks entries as final: their users may join again, after a cool-down if there is one.
    /// Ignores an entry that is final already, or whose user has a newer one.
    pub async fn mark_final(
        &self,
        concert: ConcertQueue,
        entries: &[FinalEntry],
    ) -> Result<(), QueueError> {
        let mut by_shard: HashMap<u16, Vec<&FinalEntry>> = HashMap::default();
        for entry in entries {
            by_shard.entry(entry.entry.shard()).or_default().push(entry);
        }
        let ms = |duration: Duration| duration.as_millis() as u64;
        let mut calls = Vec::with_capacity(by_shard.len());
        for (shard, entries) in by_shard {
            let intake = self.intake(concert, shard);
            for entries in entries.chunks(FINAL_ENTRIES_MAX) {
                let mut packed = Vec::with_capacity(entries.len() * 24);
                entries.iter().for_each(|entry| wire_format::write_final_entry(&mut packed, entry));
                let mut call = function_call(MARK_FINAL, &[&intake.keys.users]);
                call.arg(packed).arg(LAPSES_MAX).arg(ms(LAPSE_COOL_DOWN)).arg(ms(VOID_COOL_DOWN));
                calls.push(self.call(intake.keys.slot, call));
            }
        }
        // Calls that reach a server together share one write to disk.
        try_join_all(calls).await?;
        Ok(())
    }

    /// Returns how the shard's sequence numbers grew, oldest first: about one sample a second,
    /// fewer in a long queue.
    pub async fn arrival_samples(
        &self,
        concert: ConcertQueue,
        shard: u16,
    ) -> Result<Vec<ArrivalSample>, QueueError> {
        let intake = self.intake(concert, shard);
        let mut query = redis::cmd("LRANGE");
        query.arg(&intake.keys.samples).arg(0).arg(-1);
        match self.call(intake.keys.slot, query).await? {
            Value::Array(samples) => samples
                .into_iter()
                .map(|sample| wire_format::read_sample(&into_bytes(sample)?))
                .collect(),
            _ => Err(QueueError::Corrupt("malformed answer")),
        }
    }

    /// Notes the commit sequence of a concert, to detect an older copy of the database. Ignores a
    /// lower number than the last.
    pub async fn note_commit_seq(
        &self,
        concert: ConcertQueue,
        commit_seq: u64,
    ) -> Result<(), QueueError> {
        let key = commit_seq_key(concert.concert_id);
        let mut call = function_call(NOTE_COMMIT_SEQ, &[&key]);
        call.arg(commit_seq);
        self.call(slot_of(&key), call).await?;
        Ok(())
    }

    /// Returns the highest commit sequence that was noted.
    pub async fn noted_commit_seq(&self, concert: ConcertQueue) -> Result<Option<u64>, QueueError> {
        let key = commit_seq_key(concert.concert_id);
        let mut query = redis::cmd("GET");
        query.arg(&key);
        match self.call(slot_of(&key), query).await? {
            Value::Nil => Ok(None),
            noted => {
                let commit_seq = parse_number(&into_bytes(noted)?);
                commit_seq.map(Some).ok_or(QueueError::Corrupt("malformed commit sequence"))
            }
        }
    }

    /// Deletes all keys of an archived concert, whose shards had generations up to
    /// `last_generation`. Redis frees their memory in the background.
    pub async fn delete_concert(
        &self,
        concert: ConcertQueue,
        last_generation: u16,
    ) -> Result<(), QueueError> {
        let of_shard = |shard| {
            let keys = ShardKeys::new(concert.concert_id, shard);
            let older = (0..=last_generation).map(|generation| keys.older_stream(generation));
            let older: Vec<String> = older.collect();
            [vec![keys.meta, keys.stream, keys.users, keys.samples], older].concat()
        };
        let groups = (0..concert.shards).map(of_shard);
        let calls = groups.chain([vec![commit_seq_key(concert.concert_id)]]).map(|keys| {
            let mut command = redis::cmd("UNLINK");
            command.arg(&keys);
            self.call(slot_of(&keys[0]), command)
        });
        try_join_all(calls).await?;
        Ok(())
    }

    /// Claims a name for `ttl`. Returns whether it was free; a repetition after a lost answer
    /// returns `false`.
    pub async fn claim_once(&self, name: &str, ttl: Duration) -> Result<bool, QueueError> {
        let key = claim_key(name);
        let ttl_ms = (ttl.as_millis() as u64).max(1);
        let mut command = redis::cmd("SET");
        command.arg(&key).arg(1).arg("NX").arg("PX").arg(ttl_ms);
        Ok(self.call(slot_of(&key), command).await? != Value::Nil)
    }

    pub(crate) fn call(
        &self,
        slot: u16,
        command: Cmd,
    ) -> BoxFuture<'_, Result<Value, RedisCallError>> {
        Box::pin(async move {
            let mut pipeline = Pipeline::with_capacity(1);
            pipeline.add_command(command);
            let mut answers = self.router().call(slot, &pipeline).await?;
            answers.pop().ok_or_else(|| RedisCallError::Unknown("no answer".to_owned()))
        })
    }
}

fn function_call(name: &str, keys: &[&String]) -> Cmd {
    let mut command = redis::cmd("FCALL");
    command.arg(name).arg(keys.len()).arg(keys);
    command
}

/// Returns the entries of one shard's stream records that come after `position`.
fn parse_entries(
    ReadPosition { shard, generation, after_seq }: ReadPosition,
    records: Value,
    entries_max: usize,
) -> Result<Vec<QueueEntry>, QueueError> {
    let malformed = QueueError::Corrupt("malformed stream");
    let Value::Array(records) = records else { return Err(malformed) };
    let mut entries = Vec::new();
    for record in records.chunks(2) {
        let [Value::BulkString(last_seq), Value::BulkString(record)] = record else {
            return Err(malformed);
        };
        let last_seq = parse_number(last_seq).ok_or(malformed.clone())?;
        let read = wire_format::read_stream_record(shard, generation, last_seq, record)?;
        let read = read.into_iter().filter(|entry| entry.entry.sequence() > after_seq);
        entries.extend(read.take(entries_max - entries.len()));
    }
    Ok(entries)
}

fn into_bytes(value: Value) -> Result<Vec<u8>, QueueError> {
    match value {
        Value::BulkString(bytes) => Ok(bytes),
        _ => Err(QueueError::Corrupt("malformed answer")),
    }
}

fn parse_number(text: &[u8]) -> Option<u64> {
    std::str::from_utf8(text).ok()?.parse().ok()
}
