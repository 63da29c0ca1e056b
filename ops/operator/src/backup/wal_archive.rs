//! Adds the archived log of PostgreSQL (WAL) to a restored copy, which replays it when it starts.
//!
//! `ops/archive-wal.sh` writes the archive. The files are decrypted here, so the private key never
//! reaches a database's machine.

use crate::backup::{decrypt_command, run_pipeline};
use crate::output::{self, ProgressStep};
use anyhow::{Context as _, Result, ensure};
use std::collections::BTreeSet;
use std::fs::File;
use std::io::Write as _;
use std::path::Path;
use std::process::Command;

/// Ending of the archived files. Before it are PostgreSQL's name, a dot and a digest.
const ENDING: &str = ".gz.age";
/// Recovery needs a command. PostgreSQL looks into `pg_wal` when it fails.
const RECOVERY_SETTING: &str = "restore_command = 'false'";

/// Position of a segment in the log. The timeline is left out: a promotion continues the numbers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct SegmentPosition {
    /// Counts steps of 4 GiB.
    high: u64,
    /// Counts segments within such a step.
    low: u64,
}

impl SegmentPosition {
    /// `None` for other files of the log.
    fn of(name: &str) -> Option<Self> {
        let number = |at: usize| u64::from_str_radix(name.get(at..at + 8)?, 16).ok();
        (name.len() == 24).then_some(Self { high: number(8)?, low: number(16)? })
    }

    fn number(self, segment_bytes: u64) -> u64 {
        self.high * ((1 << 32) / segment_bytes) + self.low
    }
}

/// Decrypts the log from the beginning of the copy in `data` on, and prepares its replay.
pub(crate) fn restore(archive: &Path, key: &Path, data: &Path) -> Result<()> {
    let label = std::fs::read_to_string(data.join("backup_label"))?;
    let first_name = label.split_once("(file ").and_then(|(_, rest)| rest.get(..24));
    let first_name = first_name.context("backup_label names no segment")?;
    let first = SegmentPosition::of(first_name).context("backup_label names no segment")?;
    let log = data.join("pg_wal");
    let segment_bytes = log.join(first_name).metadata()?.len();

    let step = ProgressStep::begin("decrypting the log");
    let mut segments = BTreeSet::new();
    let files = std::fs::read_dir(archive);
    for file in files.with_context(|| format!("reading {}", archive.display()))? {
        let file = file?;
        let file_name = file.file_name().to_string_lossy().into_owned();
        let Some((name, _digest)) =
            file_name.strip_suffix(ENDING).and_then(|it| it.rsplit_once('.'))
        else {
            continue;
        };
        let position = SegmentPosition::of(name).filter(|position| *position >= first);
        if position.is_some() || name.ends_with(".history") {
            let mut unpack = Command::new("sh");
            unpack.args(["-c", "gzip --decompress > \"$0\""]).arg(log.join(name));
            run_pipeline(decrypt_command(&file.path(), key)?, unpack).context(file_name.clone())?;
            segments.extend(position.map(|position| position.number(segment_bytes)));
        }
    }
    let first = first.number(segment_bytes);
    ensure!(
        segments.contains(&first),
        "{} lacks the segment {first_name}, where this backup begins: it is the archive of \
         another database, or was begun later",
        archive.display()
    );
    let usable = count_without_gap(&segments, first);
    step.done(format_args!("{usable} segments"));
    if usable < segments.len() {
        output::note(format_args!(
            "! a segment is missing, so the {} after it cannot be used: prefer a later backup",
            segments.len() - usable
        ));
    }
    add_setting(data, RECOVERY_SETTING)?;
    Ok(std::fs::write(data.join("recovery.signal"), "")?)
}

/// Keeps a restored copy from writing into the archive of its original. A later restore would
/// follow the copy's timeline, and miss the original's sales.
pub(crate) fn turn_off(data: &Path) -> Result<()> {
    add_setting(data, "archive_mode = 'off'")
}

fn add_setting(data: &Path, setting: &str) -> Result<()> {
    let mut settings = File::options().append(true).open(data.join("postgresql.auto.conf"))?;
    Ok(writeln!(settings, "{setting}")?)
}

fn count_without_gap(segments: &BTreeSet<u64>, first: u64) -> usize {
    segments.iter().zip(first..).take_while(|(found, expected)| *found == expected).count()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_gap_is_found_but_a_promotion_or_the_end_of_4_gib_is_none() {
        let names = [
            "0000000100000000000000FF",
            "000000010000000100000000",
            "000000020000000100000000",
            "000000020000000100000001",
            "000000020000000100000002.partial",
            "000000020000000100000003",
        ];
        let positions = names.into_iter().filter_map(SegmentPosition::of);
        let segments: BTreeSet<u64> = positions.map(|it| it.number(16 << 20)).collect();
        assert_eq!((segments.len(), count_without_gap(&segments, 0xff)), (4, 3));
    }
}
