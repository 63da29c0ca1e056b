//! Names of the keys and functions in Redis.

/// Source of the function library, which is loaded with every new connection.
pub(crate) const FUNCTION_LIBRARY: &str = include_str!("functions.lua");

/// The name contains the version of the library, so that nodes of two versions can share a server.
macro_rules! function_name {
    ($name:literal) => {
        concat!("boxoffice_queue_3_", $name)
    };
}

pub(crate) const JOIN: &str = function_name!("join");
pub(crate) const SHARD_STATES: &str = function_name!("states");
pub(crate) const BEGIN_GENERATION: &str = function_name!("begin");
pub(crate) const READ_ENTRIES: &str = function_name!("peek");
pub(crate) const TRIM: &str = function_name!("trim");
pub(crate) const MARK_FINAL: &str = function_name!("settle");
pub(crate) const NOTE_COMMIT_SEQ: &str = function_name!("note_commit_seq");
pub(crate) const ACTIVE_CONCERTS: &str = function_name!("active");
pub(crate) const MARK_ACTIVE: &str = function_name!("mark");
pub(crate) const REMOVE_MARKS: &str = function_name!("unmark");

/// Key of the marks of active concerts.
pub(crate) const ACTIVE_CONCERTS_KEY: &str = "bq:active";

/// The keys of one queue shard. They have a common hash tag, so a Redis Cluster keeps them
/// together.
#[derive(Debug)]
pub(crate) struct ShardKeys {
    /// Current generation and its last sequence number.
    pub(crate) meta: String,
    /// Stream of the current generation.
    pub(crate) stream: String,
    /// Last entry of each user.
    pub(crate) users: String,
    /// Arrival samples.
    pub(crate) samples: String,
    /// Cluster slot of all these keys.
    pub(crate) slot: u16,
}

impl ShardKeys {
    pub(crate) fn new(concert_id: i32, shard: u16) -> Self {
        let key = |suffix: char| format!("bq{{{concert_id}.{shard}}}{suffix}");
        let meta = key('m');
        let slot = slot_of(&meta);
        Self { meta, stream: key('q'), users: key('u'), samples: key('s'), slot }
    }

    /// Stream with the surviving entries of an older generation.
    pub(crate) fn older_stream(&self, generation: u16) -> String {
        format!("{}:{generation}", self.stream)
    }
}

/// Key of a concert's commit sequence, noted to detect an older copy of the database.
pub(crate) fn commit_seq_key(concert_id: i32) -> String {
    format!("bq{{{concert_id}}}commit_seq")
}

/// Key of something that may be claimed once.
pub(crate) fn claim_key(name: &str) -> String {
    format!("bq:once:{name}")
}

/// The cluster slot of a key: CRC16 (XMODEM) of its hash tag, modulo 16384, as the Redis Cluster
/// specification defines it.
pub(crate) fn slot_of(key: &str) -> u16 {
    let tag = key.split_once('{').and_then(|(_, rest)| rest.split_once('}')).map(|(tag, _)| tag);
    let hashed = tag.filter(|tag| !tag.is_empty()).unwrap_or(key);
    let crc = hashed.bytes().fold(0u16, |crc, byte| {
        (0..8).fold(crc ^ u16::from(byte) << 8, |crc, _| {
            if crc & 0x8000 == 0 { crc << 1 } else { crc << 1 ^ 0x1021 }
        })
    });
    crc % 16_384
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_library_registers_every_function() {
        let names = [
            JOIN,
            SHARD_STATES,
            BEGIN_GENERATION,
            READ_ENTRIES,
            TRIM,
            MARK_FINAL,
            NOTE_COMMIT_SEQ,
            ACTIVE_CONCERTS,
            MARK_ACTIVE,
            REMOVE_MARKS,
        ];
        for name in names {
            assert!(FUNCTION_LIBRARY.contains(&format!("'{name}'")), "{name}");
        }
        assert!(FUNCTION_LIBRARY.starts_with("#!lua name=boxoffice_queue_3\n"));
    }

    #[test]
    fn all_keys_of_a_shard_have_one_slot() {
        for (concert_id, shard) in [(1, 0), (77, 1023), (i32::MAX, 5)] {
            let keys = ShardKeys::new(concert_id, shard);
            let older = [keys.older_stream(1), keys.older_stream(4095)];
            for key in [&keys.stream, &keys.users, &keys.samples].into_iter().chain(&older) {
                assert_eq!(slot_of(key), keys.slot, "{key}");
            }
        }
    }

    /// 0x31C3 is the reference value of the Redis Cluster specification.
    #[test]
    fn slots_are_computed_as_specified() {
        assert_eq!(slot_of("123456789"), 0x31C3);
        assert_eq!(slot_of("foo{123456789}bar"), 0x31C3);
    }
}
