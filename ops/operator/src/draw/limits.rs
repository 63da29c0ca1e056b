//! Limits of the commands for draws, each with its reason.

use std::time::Duration;

/// A public file: about 16 million entries. Verifying takes three times its size in memory.
pub(super) const FILE_MAX_BYTES: u64 = 1024 * 1024 * 1024;
/// A file of seals, or a status: each signed seal repeats the terms, which have up to 200 kB.
pub(super) const STATUS_MAX_BYTES: u64 = 32 * 1024 * 1024;
/// The beginning of a file that shows its kind, so that any other file is refused unread.
pub(super) const HEAD_BYTES: u64 = 4_096;
/// Characters of a message that quotes a file or a server: a few lines on a screen.
pub(super) const QUOTED_MAX_CHARS: usize = 400;
/// Time for the download of a public file: its largest size at 2 MB/s.
pub(super) const DOWNLOAD_WITHIN: Duration = Duration::from_mins(10);
/// Time for one status while watching, so that a silent region does not delay the others' seals.
pub(super) const WATCHED_STATUS_WITHIN: Duration = Duration::from_secs(3);
/// Pause between two looks once the entry has closed: a sixth of a round of the beacon.
pub(super) const WATCH_PAUSE_MIN_MS: u64 = 500;
/// That pause before the close, when a ballot may stay open for days.
pub(super) const WATCH_PAUSE_MAX_MS: u64 = 30_000;
