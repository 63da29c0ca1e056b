//! Identifiers of users, identity documents and queue entries in all interfaces. Pure.

use std::fmt;
use uuid::Uuid;

pub use common_api::names::{ConcertName, NameError, RegionName, TierName};

/// 16 bytes that stand for a user inside ids, queues and databases: a keyed hash of the user's id.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct UserHash(pub [u8; 16]);

/// Keyed hash of a buyer's identity document: the client's hash, hashed again with the server's
/// secret. A personal code has one too, under which its tickets are counted.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct IdentityHash(pub [u8; 16]);

macro_rules! hash_as_uuid {
    ($type:ident) => {
        impl $type {
            /// As the 16-byte type of the database.
            pub fn to_uuid(self) -> Uuid {
                Uuid::from_bytes(self.0)
            }
            /// From the database's 16-byte type.
            pub fn from_uuid(uuid: Uuid) -> Self {
                Self(uuid.into_bytes())
            }
        }
        impl fmt::Debug for $type {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, concat!(stringify!($type), "({:02x}{:02x}…)"), self.0[0], self.0[1])
            }
        }
    };
}
hash_as_uuid!(UserHash);
hash_as_uuid!(IdentityHash);

/// A tier's position in its concert's definition, 0..=63; never reused.
pub type TierNo = u8;

/// Number of an entry in a concert's queue: shard (11 bits), generation (12 bits) and sequence (40
/// bits), packed as `shard << 52 | generation << 40 | sequence`. Order by `(arrival, entry)`, not
/// by this number alone.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Entry(u64);

impl Entry {
    /// Highest shard number.
    pub const SHARD_MAX: u16 = (1 << 11) - 1;
    /// Highest generation.
    pub const GENERATION_MAX: u16 = (1 << 12) - 1;
    /// Highest sequence number.
    pub const SEQUENCE_MAX: u64 = (1 << 40) - 1;

    /// Packs the three numbers; `None` when one is out of range.
    pub fn new(shard: u16, generation: u16, sequence: u64) -> Option<Self> {
        let fits = shard <= Self::SHARD_MAX
            && generation <= Self::GENERATION_MAX
            && sequence <= Self::SEQUENCE_MAX;
        fits.then(|| Self(u64::from(shard) << 52 | u64::from(generation) << 40 | sequence))
    }
    /// The entry of an order that staff have issued without the queue. No queue has its shard.
    pub fn of_staff(sequence: u64) -> Option<Self> {
        Self::new(Self::SHARD_MAX, 0, sequence)
    }
    /// Whether it comes from [`Self::of_staff`].
    pub fn is_of_staff(self) -> bool {
        self.shard() == Self::SHARD_MAX
    }
    /// From the database's number; `None` when negative.
    pub fn from_i64(number: i64) -> Option<Self> {
        u64::try_from(number).ok().map(Self)
    }
    /// As the database's number.
    pub fn to_i64(self) -> i64 {
        // 63 bits by construction.
        self.0 as i64
    }
    /// Logical shard of the queue.
    pub fn shard(self) -> u16 {
        (self.0 >> 52) as u16
    }
    /// Generation of the shard's queue, from 1.
    pub fn generation(self) -> u16 {
        (self.0 >> 40) as u16 & Self::GENERATION_MAX
    }
    /// Sequence number within shard and generation, from 1.
    pub fn sequence(self) -> u64 {
        self.0 & Self::SEQUENCE_MAX
    }
}

impl fmt::Debug for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}.{}", self.shard(), self.generation(), self.sequence())
    }
}
