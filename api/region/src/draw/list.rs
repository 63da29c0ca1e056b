//! The sealed list of one region: its entries, in ascending order, under one Merkle root.

use super::{DrawHash, DrawTerms, LineError, ListEntry, merkle};
use crate::{RegionName, limits};

/// A list whose entries are valid under the terms.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SealedList {
    region: RegionName,
    /// The entries, each with its line feed.
    lines: String,
    count: u64,
    block_roots: Vec<DrawHash>,
}

/// Why a list was refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("entry {number} of the list of {region}: {cause}")]
pub struct ListError {
    pub region: RegionName,
    /// Position of the entry, from 1.
    pub number: u64,
    /// The mistake.
    pub cause: LineError,
}

impl SealedList {
    /// Orders entries and seals them.
    pub fn seal(
        terms: &DrawTerms,
        region: RegionName,
        entries: impl IntoIterator<Item = ListEntry>,
    ) -> Result<Self, ListError> {
        let mut lines: Vec<String> = entries.into_iter().map(|it| format!("{it}\n")).collect();
        lines.sort_unstable();
        Self::check(terms, region, lines.concat())
    }

    /// Checks the lines of a list, each of which ends with a line feed, and computes their root.
    pub fn check(terms: &DrawTerms, region: RegionName, lines: String) -> Result<Self, ListError> {
        let mut leaves = vec![merkle::leaf(&terms.to_string())];
        let mut previous = "";
        for line in lines.split_inclusive('\n') {
            let number = leaves.len() as u64;
            let checked = check_entry(terms, previous, line);
            previous =
                checked.map_err(|cause| ListError { region: region.clone(), number, cause })?;
            leaves.push(merkle::leaf(previous));
        }
        let block_roots = leaves.chunks(limits::DRAW_BLOCK_LINES).map(merkle::root).collect();
        Ok(Self { region, lines, count: leaves.len() as u64 - 1, block_roots })
    }

    /// The region whose buyers these are.
    pub fn region(&self) -> &RegionName {
        &self.region
    }

    /// The entries, each with its line feed.
    pub fn lines(&self) -> &str {
        &self.lines
    }

    /// Number of entries.
    pub fn count(&self) -> u64 {
        self.count
    }

    /// The root of the terms and the entries.
    pub fn root(&self) -> DrawHash {
        merkle::root(&self.block_roots)
    }

    /// The root of each [`limits::DRAW_BLOCK_LINES`] leaves. The first leaf is the terms.
    pub fn block_roots(&self) -> &[DrawHash] {
        &self.block_roots
    }
}

/// Returns the line without its line feed.
fn check_entry<'a>(terms: &DrawTerms, previous: &str, line: &'a str) -> Result<&'a str, LineError> {
    let line = line.strip_suffix('\n').ok_or_else(|| LineError("the line is cut off".into()))?;
    let ListEntry { concert, wishes, .. } = line.parse()?;
    if let Some(wish) = wishes.iter().find(|it| terms.pool_index(&concert, &it.tier).is_none()) {
        return Err(LineError(format!("the terms have no tier {concert}/{}", wish.tier)));
    }
    if line <= previous {
        return Err(LineError("the entries are not in strictly ascending order".into()));
    }
    Ok(line)
}
