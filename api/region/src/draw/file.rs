//! The public file of a draw: writes it, and verifies it without any other data than the beacon's
//! key.

use super::lines::{expected, parse_number, split_fields};
use super::{
    BeaconError, BeaconKey, BeaconSignature, DrawHash, DrawOrder, DrawOutcome, DrawSeed, DrawTerms,
    LineError, SealedList,
};
use crate::{RegionName, Timestamp};
use std::collections::BTreeMap;
use std::fmt;

/// A line before the terms of a file with a skipped region. The terms keep their own mark, because
/// they were sealed before the decision.
const SKIPPED_VERSION_LINE: &str = "boxoffice-draw-3\n";

/// The contents of a public file. Displayed as the file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DrawFile {
    /// The tickets and the round.
    pub terms: DrawTerms,
    /// The lists that took part.
    pub lists: Vec<SealedList>,
    /// The regions whose lists did not.
    pub missing: Vec<RegionName>,
    /// When an operator decided to draw without a region. Only `missing` regions are written.
    pub skipped: BTreeMap<RegionName, Timestamp>,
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

impl DrawFile {
    /// The line of the terms in the text of a file.
    pub fn terms_in(text: &str) -> Option<&str> {
        text.strip_prefix(SKIPPED_VERSION_LINE).unwrap_or(text).lines().next()
    }
}

impl fmt::Display for DrawFile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut regions: Vec<_> = self.lists.iter().map(|it| (it.region(), Some(it))).collect();
        regions.extend(self.missing.iter().map(|region| (region, None)));
        regions.sort_by_key(|(region, _)| *region);

        if self.missing.iter().any(|region| self.skipped.contains_key(region)) {
            f.write_str(SKIPPED_VERSION_LINE)?;
        }
        writeln!(f, "{}", self.terms)?;
        for (region, list) in regions {
            match (list, self.skipped.get(region)) {
                (Some(it), _) => {
                    write!(f, "seal {region} {} {}\n{}", it.count(), it.root(), it.lines())?
                }
                (None, Some(at)) => writeln!(f, "skipped {region} {at}")?,
                (None, None) => writeln!(f, "missing {region}")?,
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
        let names_skipped = self.rest.starts_with(SKIPPED_VERSION_LINE);
        if names_skipped {
            self.parse_line(Ok)?;
        }
        let terms: DrawTerms = self.parse_line(str::parse)?;
        let (mut lists, mut missing, mut skipped) = (Vec::new(), Vec::new(), BTreeMap::new());
        let mut previous = None;
        while previous.is_none() || !self.rest.starts_with("beacon ") {
            let (region, part) = self.parse_line(|line| parse_region(line, previous.as_ref()))?;
            match part {
                RegionPart::Sealed { count, root } => {
                    lists.push(self.read_list(&terms, &region, count, root)?);
                }
                RegionPart::Missing { skipped_at } => {
                    missing.push(region.clone());
                    skipped.extend(skipped_at.map(|at| (region.clone(), at)));
                }
            }
            previous = Some(region);
        }
        if names_skipped == skipped.is_empty() {
            let cause = "a file has version 3 if, and only if, a region is skipped";
            return Err(DrawFileError::Format { line: 1, cause: LineError(cause.into()) });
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
        Ok(DrawFile { terms, lists, missing, skipped, beacon, winner_count, winners_root })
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

/// What the line of a region says about its list.
enum RegionPart {
    Sealed { count: u64, root: DrawHash },
    Missing { skipped_at: Option<Timestamp> },
}

fn parse_region(
    line: &str,
    previous: Option<&RegionName>,
) -> Result<(RegionName, RegionPart), LineError> {
    let form = "seal REGION COUNT ROOT` or `missing REGION";
    let (region, part) = if let Some(region) = line.strip_prefix("missing ") {
        (region, RegionPart::Missing { skipped_at: None })
    } else if line.starts_with("skipped ") {
        let form = "skipped REGION YYYY-MM-DDThh:mm:ss.sssZ";
        let [_, region, time] = split_fields(line, ' ', form)?;
        let at = time.parse::<Timestamp>().ok().filter(|at| at.to_string() == time);
        (region, RegionPart::Missing { skipped_at: Some(at.ok_or_else(|| expected(form))?) })
    } else {
        let ["seal", region, count, root] = split_fields(line, ' ', form)? else {
            return Err(expected(form));
        };
        let count = parse_number("the count", count, 0, u64::MAX)?;
        (region, RegionPart::Sealed { count, root: root.parse()? })
    };
    let region: RegionName = region.parse()?;
    if previous.is_some_and(|previous| *previous >= region) {
        return Err(LineError(format!("the region {region} is out of order")));
    }
    Ok((region, part))
}
