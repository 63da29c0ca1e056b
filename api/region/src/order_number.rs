//! The number of an order for people, as on its receipt: `EAST-3-1-57-KQXM`.
//!
//! Region and queue entry find the order within a concert. They repeat in other concerts and after
//! a write-off, so the last part checks them together with the concert and the time of the join. It
//! guards against mistakes, and is no signature. Numbers of the release 76d8c98 lack it.

use crate::names::{ConcertName, Entry, RegionName};
use crate::reservation_id::ReservationId;
use sha2::{Digest as _, Sha256};
use std::fmt;
use std::str::FromStr;

/// Without vowels, so that no words form, and without digits, so that old numbers are recognised.
const CHECK_ALPHABET: &[u8; 20] = b"BCDFGHJKLMNPQRSTVWXZ";
/// About one wrong number in 160,000 passes.
const CHECK_LETTERS: usize = 4;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OrderNumber {
    /// Region of the reservation.
    pub region: RegionName,
    /// Its queue entry.
    pub entry: Entry,
    check: Option<String>,
}

/// The text is no order number.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("write the order number as on the receipt, such as EAST-3-1-57-KQXM")]
pub struct OrderNumberError;

impl OrderNumber {
    /// The number of a reservation.
    pub fn of(id: &ReservationId) -> Self {
        Self::of_entry(&id.region, &id.concert, id.entry, Some(id.arrival_ms))
    }

    /// The number of a queue entry. Without the time of the join, it has no check letters.
    pub fn of_entry(
        region: &RegionName,
        concert: &ConcertName,
        entry: Entry,
        arrival_ms: Option<u64>,
    ) -> Self {
        let letter = |byte: &u8| CHECK_ALPHABET[usize::from(*byte) % CHECK_ALPHABET.len()];
        let check = arrival_ms.map(|at_ms| {
            let hash = Sha256::digest(format!("{region} {concert} {} {at_ms}", entry.to_i64()));
            hash.iter().take(CHECK_LETTERS).map(letter).map(char::from).collect()
        });
        Self { region: region.clone(), entry, check }
    }

    /// Without check letters, a number fits an order of nearly every concert.
    pub fn has_check_letters(&self) -> bool {
        self.check.is_some()
    }

    /// Whether this is the reservation's number, with or without its check letters.
    pub fn fits(&self, id: &ReservationId) -> bool {
        let own = Self::of(id);
        *self == own || *self == Self { check: None, ..own }
    }

    /// Reads from the end, because the name of a region may contain hyphens.
    fn parse(text: &str) -> Option<Self> {
        let is_check = |part: &str| {
            part.len() == CHECK_LETTERS && part.bytes().all(|byte| byte.is_ascii_alphabetic())
        };
        let (text, check) = match text.rsplit_once('-')? {
            (rest, last) if is_check(last) => (rest, Some(last.to_ascii_uppercase())),
            _ => (text, None),
        };

        let mut parts = text.rsplitn(4, '-');
        let sequence = parts.next()?.parse().ok()?;
        let (generation, shard) = (parts.next()?.parse().ok()?, parts.next()?.parse().ok()?);
        let region = RegionName::new(&parts.next()?.to_lowercase()).ok()?;
        Some(Self { region, entry: Entry::new(shard, generation, sequence)?, check })
    }
}

impl FromStr for OrderNumber {
    type Err = OrderNumberError;

    fn from_str(text: &str) -> Result<Self, OrderNumberError> {
        Self::parse(text.trim()).ok_or(OrderNumberError)
    }
}

impl fmt::Display for OrderNumber {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (region, entry) = (self.region.as_str().to_uppercase(), self.entry);
        write!(f, "{region}-{}-{}-{}", entry.shard(), entry.generation(), entry.sequence())?;
        self.check.iter().try_for_each(|check| write!(f, "-{check}"))
    }
}
