//! The public file of a draw: writes it, and verifies it without any other data than the beacon's
//! key.

use super::lines::{expected, parse_number, split_fields};
use super::{
    BeaconError, BeaconKey, BeaconSignature, DrawHash, DrawOrder, DrawOutcome, DrawSeed, DrawTerms,
    LineError, SealedList,
};
use crate::RegionName;
use std::fmt;

/// The contents of a public file. Displayed as the file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DrawFile {
    /// The first line.
    pub terms: DrawTerms,
    /// The lists that took part.
    pub lists: Vec<SealedList>,
    /// The regions whose lists did not.
    pub missing: Vec<RegionName>,
    /// The signature of the terms' round.
    pub beacon: BeaconSignature,
    /// Number of winners.
    pub winner_count: u64,
    /// Root of the terms and the winners.
    pub winners_root: DrawHash,
}

/// A file whose roots, beacon and winners are right.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VerifiedDraw {
    /// The file.
    pub file: DrawFile,
    /// The winners, computed again.
    pub outcome: DrawOutcome,
    /// Number of persons in all lists.
    pub persons: u64,
}

/// Why a file was refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DrawFileError {
    /// A line breaks the format.
    #[error("line {line}: {cause}")]
    Format {
        /// From 1.
        line: u64,
        /// The mistake.
        cause: LineError,
    },
    /// The terms or the entries are not those that were sealed.
    #[error("the terms and the entries of {0} do not give the root of its seal")]
    Root(RegionName),
    /// The signature is not the beacon's.
    #[error(transparent)]
    Beacon(#[from] BeaconError),
    /// Other entries have won than the file says.
    #[error("the last line does not match the {0} winners that the lists and the beacon give")]
    Winners(u64),
}

impl fmt::Display for DrawFile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut regions: Vec<_> = self.lists.iter().map(|it| (it.region(), Some(it))).collect();
        regions.extend(self.missing.iter().map(|region| (region, None)));
        regions.sort_by_key(|(region, _)| *region);

        writeln!(f, "{}", self.terms)?;
        for (region, list) in regions {
            match list {
                Some(it) => {
                    write!(f, "seal {region} {} {}\n{}", it.count(), it.root(), it.lines())?
                }
                None => writeln!(f, "missing {region}")?,
            }
        }
        writeln!(f, "beacon {}\nwinners {} {}", self.beacon, self.winner_count, self.winners_root)
    }
}

/// Reads a file, checks its seals and its beacon, and computes its winners again.
pub fn verify_file(text: &str, key: &BeaconKey) -> Result<VerifiedDraw, DrawFileError> {
    let file = FileReader { rest: text, line: 0 }.read()?;
    key.verify(file.terms.round, &file.beacon)?;

    let seed = DrawSeed::new(&file.terms.draw, &file.beacon);
    let order = DrawOrder::new(&file.terms, &file.lists, seed);
    let (outcome, persons) = (order.outcome(), order.numbers().count() as u64);
    let count = outcome.winners.len() as u64;
    if (count, outcome.root) != (file.winner_count, file.winners_root) {
        return Err(DrawFileError::Winners(count));
    }
    Ok(VerifiedDraw { file, outcome, persons })
}

struct FileReader<'a> {
    rest: &'a str,
    /// Number of the line that was read last.
    line: u64,
}

impl<'a> FileReader<'a> {
    fn read(mut self) -> Result<DrawFile, DrawFileError> {
        let terms: DrawTerms = self.parse_line(str::parse)?;
        let (mut lists, mut missing, mut previous) = (Vec::new(), Vec::new(), None);
        while previous.is_none() || !self.rest.starts_with("beacon ") {
            let (region, seal) = self.parse_line(|line| parse_region(line, previous.as_ref()))?;
            match seal {
                Some((count, root)) => lists.push(self.read_list(&terms, &region, count, root)?),
                None => missing.push(region.clone()),
            }
            previous = Some(region);
        }

        let beacon =
            self.parse_line(|line| split_fields::<2>(line, ' ', "beacon SIGNATURE")?[1].parse())?;
        let (winner_count, winners_root) = self.parse_line(|line| {
            let form = "winners COUNT ROOT";
            let ["winners", count, root] = split_fields(line, ' ', form)? else {
                return Err(expected(form));
            };
            Ok((parse_number("the count", count, 0, u64::MAX)?, root.parse()?))
        })?;
        if !self.rest.is_empty() {
            let cause = LineError("the file goes on after its winners".into());
            return Err(DrawFileError::Format { line: self.line + 1, cause });
        }
        Ok(DrawFile { terms, lists, missing, beacon, winner_count, winners_root })
    }

    fn read_list(
        &mut self,
        terms: &DrawTerms,
        region: &RegionName,
        count: u64,
        root: DrawHash,
    ) -> Result<SealedList, DrawFileError> {
        let (start, seal_line) = (self.rest, self.line);
        for _ in 0..count {
            self.parse_line(Ok)?;
        }
        let lines = start[..start.len() - self.rest.len()].to_owned();
        let list = SealedList::check(terms, region.clone(), lines).map_err(|error| {
            DrawFileError::Format { line: seal_line + error.number, cause: error.cause }
        })?;
        if list.root() == root { Ok(list) } else { Err(DrawFileError::Root(region.clone())) }
    }

    fn parse_line<T>(
        &mut self,
        parse: impl FnOnce(&'a str) -> Result<T, LineError>,
    ) -> Result<T, DrawFileError> {
        self.line += 1;
        let parsed = match self.rest.split_once('\n') {
            Some((line, rest)) => {
                self.rest = rest;
                parse(line)
            }
            None => Err(LineError("the file is cut off".into())),
        };
        parsed.map_err(|cause| DrawFileError::Format { line: self.line, cause })
    }
}

/// Parses the line of a region: its name, and the count and root of its list unless it is missing.
fn parse_region(
    line: &str,
    previous: Option<&RegionName>,
) -> Result<(RegionName, Option<(u64, DrawHash)>), LineError> {
    let form = "seal REGION COUNT ROOT` or `missing REGION";
    let (region, seal) = match line.strip_prefix("missing ") {
        Some(region) => (region, None),
        None => match split_fields(line, ' ', form)? {
            ["seal", region, count, root] => {
                (region, Some((parse_number("the count", count, 0, u64::MAX)?, root.parse()?)))
            }
            _ => return Err(expected(form)),
        },
    };
    let region: RegionName = region.parse()?;
    if previous.is_some_and(|previous| *previous >= region) {
        return Err(LineError(format!("the region {region} is out of order")));
    }
    Ok((region, seal))
}
