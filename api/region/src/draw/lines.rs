//! The terms of a draw and its entries, as lines of text.
//!
//! Each value has one spelling, and parsers refuse all others, because the bytes are hashed.

use super::runs::{parse_runs, spell_runs};
use super::{DrawName, PersonId, SEATED_VERSION_MARK, VERSION_MARK};
use crate::{ConcertName, NameError, TierName, limits};
use smallvec::SmallVec;
use std::fmt;
use std::str::FromStr;

/// Why a line, or a field of it, was refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct LineError(pub(super) String);

impl From<NameError> for LineError {
    fn from(error: NameError) -> Self {
        Self(error.to_string())
    }
}

/// The first line of the public file: which tickets are drawn, and with which round.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DrawTerms {
    pub draw: DrawName,
    /// Round of the beacon.
    pub round: u64,
    /// Concerts by name, and their tiers as defined.
    pub pools: Vec<TermsPool>,
}

/// The tickets of one tier in a draw.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TermsPool {
    pub concert: ConcertName,
    pub tier: TierName,
    /// Tickets in all regions.
    pub total: u64,
    /// Lengths of the runs of adjacent seats, best first. Empty if the draw gives no seats.
    pub runs: Vec<u32>,
}

/// One entry of a region's list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListEntry {
    /// The entrant.
    pub person: PersonId,
    pub concert: ConcertName,
    /// Entry in the region's queue for this concert.
    pub entry: u64,
    /// Tickets asked for.
    pub quantity: u16,
    /// Fewest tickets that the buyer accepts: 1, or `quantity`.
    pub least: u16,
    /// Accepted tiers.
    pub wishes: SmallVec<RankedTier, 2>,
}

/// A wish of an entry.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RankedTier {
    /// 1 is tried first.
    pub rank: u8,
    pub tier: TierName,
}

impl DrawTerms {
    /// Whether a tier has runs of seats, which makes these terms of version 2.
    pub fn has_seats(&self) -> bool {
        self.pools.iter().any(|pool| !pool.runs.is_empty())
    }

    fn version_mark(&self) -> &'static str {
        if self.has_seats() { SEATED_VERSION_MARK } else { VERSION_MARK }
    }

    /// Position of a tier in `pools`.
    pub fn pool_index(&self, concert: &ConcertName, tier: &TierName) -> Option<usize> {
        let first = self.pools.partition_point(|pool| pool.concert < *concert);
        let mut own = self.pools[first..].iter().take_while(|pool| pool.concert == *concert);
        Some(first + own.position(|pool| pool.tier == *tier)?)
    }
}

impl fmt::Display for DrawTerms {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {} {}", self.version_mark(), self.draw, self.round)?;
        for (index, TermsPool { concert, tier, total, runs }) in self.pools.iter().enumerate() {
            write!(f, "{}{concert}/{tier}={total}", if index == 0 { ' ' } else { ',' })?;
            if !runs.is_empty() {
                write!(f, ":{}", spell_runs(runs, &self.pools[..index]))?;
            }
        }
        Ok(())
    }
}

impl FromStr for DrawTerms {
    type Err = LineError;
    fn from_str(line: &str) -> Result<Self, LineError> {
        let form = "boxoffice-draw-1 NAME ROUND CONCERT/TIER=TOTAL,…";
        let [mark @ (VERSION_MARK | SEATED_VERSION_MARK), draw, round, pools] =
            split_fields(line, ' ', form)?
        else {
            return Err(expected(form));
        };
        let round = parse_number("the round", round, 1, u64::MAX)?;
        let mut terms = Self { draw: draw.parse()?, round, pools: Vec::new() };

        let mut runs_left = limits::DRAW_CONCERTS_MAX * limits::SEAT_RUNS_PER_CONCERT_MAX;
        for pool in pools.split(',') {
            let (pool, runs) = match pool.split_once(':') {
                Some((pool, runs)) if mark == SEATED_VERSION_MARK => {
                    (pool, parse_runs(runs, &terms.pools)?)
                }
                _ => (pool, Vec::new()),
            };
            let too_many = || LineError("too many runs of seats".into());
            runs_left = runs_left.checked_sub(runs.len()).ok_or_else(too_many)?;
            let [name, total] = split_fields(pool, '=', form)?;
            let [concert, tier] = split_fields(name, '/', form)?;
            let (concert, tier) = (concert.parse()?, tier.parse()?);
            let total = parse_number("a total", total, 0, limits::TIER_TOTAL_MAX)?;
            if terms.pools.last().is_some_and(|last| last.concert > concert) {
                return Err(LineError(format!("the concert {concert} is out of order")));
            }
            if terms.pool_index(&concert, &tier).is_some() {
                return Err(LineError(format!("{concert}/{tier} is named twice")));
            }
            if terms.pools.len() == limits::DRAW_CONCERTS_MAX * limits::TIERS_PER_CONCERT_MAX {
                return Err(LineError(format!("more than {} tiers", terms.pools.len())));
            }
            terms.pools.push(TermsPool { concert, tier, total, runs });
        }
        if mark == terms.version_mark() { Ok(terms) } else { Err(expected(form)) }
    }
}

impl ListEntry {
    /// The beginning of an entry's line, which no other line of its list shares.
    pub fn line_start(person: PersonId, concert: &ConcertName, entry: u64) -> String {
        format!("{person} {concert} {entry} ")
    }
}

impl fmt::Display for ListEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { person, concert, entry, quantity, least, wishes } = self;
        write!(f, "{person} {concert} {entry} {quantity} {least}")?;
        for (index, RankedTier { rank, tier }) in wishes.iter().enumerate() {
            write!(f, "{}{rank}:{tier}", if index == 0 { ' ' } else { ',' })?;
        }
        Ok(())
    }
}

impl FromStr for ListEntry {
    type Err = LineError;
    fn from_str(line: &str) -> Result<Self, LineError> {
        let form = "PERSON CONCERT ENTRY QUANTITY LEAST RANK:TIER,…";
        let [person, concert, entry, quantity, least, ranked] = split_fields(line, ' ', form)?;
        let quantity = parse_number("the quantity", quantity, 1, limits::QUANTITY_MAX)?;
        let least = parse_number("the least quantity", least, 1, quantity)?;
        if least != 1 && least != quantity {
            return Err(LineError(format!("the least quantity must be 1 or {quantity}")));
        }

        let mut wishes = SmallVec::new();
        for wish in ranked.split(',') {
            let [rank, tier] = split_fields(wish, ':', form)?;
            let rank = parse_number("a rank", rank, 1, limits::WISH_RANK_MAX)?;
            if wishes.len() == limits::TIERS_PER_REQUEST_MAX {
                return Err(LineError(format!("more than {} wishes", wishes.len())));
            }
            wishes.push(RankedTier { rank, tier: tier.parse()? });
        }
        let entry = parse_number("the entry", entry, 0, u64::MAX)?;
        let (person, concert) = (person.parse()?, concert.parse()?);
        Ok(Self { person, concert, entry, quantity, least, wishes })
    }
}

pub(super) fn expected(form: &str) -> LineError {
    LineError(format!("expected `{form}`"))
}

/// Splits a text into exactly `N` fields. `form` describes it in the error.
pub(super) fn split_fields<'a, const N: usize>(
    text: &'a str,
    separator: char,
    form: &str,
) -> Result<[&'a str; N], LineError> {
    let mut fields = text.split(separator);
    let found: [&str; N] = std::array::from_fn(|_| fields.next().unwrap_or_default());
    let is_whole = fields.next().is_none() && found.iter().all(|field| !field.is_empty());
    if is_whole { Ok(found) } else { Err(expected(form)) }
}

/// Parses a decimal number without a sign or leading zeros.
pub(super) fn parse_number<T: FromStr + PartialOrd + fmt::Display>(
    what: &str,
    text: &str,
    least: T,
    most: T,
) -> Result<T, LineError> {
    let is_plain = text == "0" || text.starts_with(|first| matches!(first, '1'..='9'));
    let number = text.parse().ok().filter(|number| is_plain && least <= *number && *number <= most);
    let error = || format!("{what} must be a number from {least} to {most} without leading zeros");
    number.ok_or_else(|| LineError(error()))
}

/// Parses exactly `N` bytes in lower-case hexadecimal.
pub(super) fn parse_hex<const N: usize>(what: &str, text: &str) -> Result<[u8; N], LineError> {
    let mut bytes = [0; N];
    if hex::decode_to_slice(text, &mut bytes).is_err() || text.contains(char::is_uppercase) {
        return Err(LineError(format!("{what} must be {} lower-case hexadecimal digits", 2 * N)));
    }
    Ok(bytes)
}
