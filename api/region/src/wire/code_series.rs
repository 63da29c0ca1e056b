//! A series of personal codes, as a definition stores it. No public answer contains one.

use crate::limits::CODES_PER_SERIES_MAX;
use crate::names::TierName;
use common_api::{SeatRun, SeatSet};
use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;
use utoipa::ToSchema;

/// Personal codes that are computed from one secret, and what they open.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct CodeSeries {
    /// Its name in commands and reports.
    pub name: String,
    /// A random text. Anybody who knows it can compute all codes.
    pub secret: String,
    /// The codes have the numbers from 1 to this one.
    pub count: u32,
    /// Whether the codes admit buyers to the presale, before `public_opens_at`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub presale: bool,
    /// The hidden tiers that they open.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tiers: Vec<TierName>,
    /// The numbers of the codes that are no longer accepted.
    #[serde(default, skip_serializing_if = "CodeNumbers::is_empty")]
    #[schema(value_type = String, example = "17,200-299")]
    pub revoked: CodeNumbers,
}

impl CodeSeries {
    /// A series that opens nothing yet. `random` becomes its secret.
    pub fn new(name: &str, count: u32, random: [u8; 32]) -> Self {
        Self {
            name: name.to_owned(),
            secret: hex::encode(random),
            count,
            presale: false,
            tiers: Vec::new(),
            revoked: CodeNumbers::default(),
        }
    }
}

/// Hides the secret.
impl fmt::Debug for CodeSeries {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("CodeSeries")
            .field("name", &self.name)
            .field("count", &self.count)
            .field("presale", &self.presale)
            .field("tiers", &self.tiers)
            .field("revoked", &self.revoked)
            .finish_non_exhaustive()
    }
}

/// Numbers of personal codes, written as `17,200-299`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct CodeNumbers(SeatSet);

/// This part of a text, counted from 1, names no numbers of codes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("part {0} is no number like 17 or run like 200-299, from 1 to {CODES_PER_SERIES_MAX}")]
pub struct CodeNumbersError(usize);

impl CodeNumbers {
    /// Whether there is no number.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether the set has this number.
    pub fn contains(&self, number: u32) -> bool {
        self.0.contains(number)
    }

    /// Whether the set has all numbers of another one.
    pub fn includes(&self, other: &Self) -> bool {
        other.0.difference(&self.0).is_empty()
    }

    /// How many numbers there are.
    pub fn count(&self) -> u64 {
        self.0.count()
    }

    /// How many parts its text has.
    pub fn run_count(&self) -> usize {
        self.0.runs().len()
    }

    /// The highest number.
    pub fn highest(&self) -> Option<u32> {
        self.0.iter().next_back()
    }

    /// Adds the number of a code.
    pub fn insert(&mut self, number: u32) {
        self.0.insert(SeatRun::new(number, 1));
    }

    /// The numbers of both sets.
    #[must_use]
    pub fn union(&self, other: &Self) -> Self {
        Self(self.0.union(&other.0))
    }
}

/// The parts may have any order, and may overlap.
impl FromStr for CodeNumbers {
    type Err = CodeNumbersError;

    fn from_str(text: &str) -> Result<Self, CodeNumbersError> {
        if text.trim().is_empty() {
            return Ok(Self::default());
        }
        let parts = (1..).zip(text.split(','));
        let runs = parts.map(|(position, part)| parse_run(part).ok_or(CodeNumbersError(position)));
        runs.collect::<Result<SeatSet, _>>().map(Self)
    }
}

fn parse_run(part: &str) -> Option<SeatRun> {
    let (first, last) = part.split_once('-').unwrap_or((part, part));
    let (first, last): (u32, u32) = (first.trim().parse().ok()?, last.trim().parse().ok()?);
    let is_valid = (1..=last).contains(&first) && last <= CODES_PER_SERIES_MAX;
    is_valid.then(|| SeatRun::new(first, last - first + 1))
}

impl fmt::Display for CodeNumbers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.0, f)
    }
}

impl TryFrom<String> for CodeNumbers {
    type Error = CodeNumbersError;

    fn try_from(text: String) -> Result<Self, CodeNumbersError> {
        text.parse()
    }
}

impl From<CodeNumbers> for String {
    fn from(numbers: CodeNumbers) -> Self {
        numbers.to_string()
    }
}
