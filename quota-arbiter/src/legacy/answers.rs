//! Converted entries in `/v1/log`.

use arbiter_api::CommittedLogItem;
use arbiter_state::log_entry::UnreadableEntry;
use arbiter_state::state::legacy::OriginalEntry;
use raft::eraftpb::Entry;
use region_api::Timestamp;

/// A converted entry, with the content that afaddab showed.
pub(crate) fn log_item(
    entry: &Entry,
    original: &[u8],
) -> Result<CommittedLogItem, UnreadableEntry> {
    let OriginalEntry { proposed_at_ms, work } = serde_json::from_slice(original)?;
    Ok(CommittedLogItem {
        index: entry.index,
        term: entry.term,
        proposed_at: Timestamp::from_ms(proposed_at_ms),
        who: work["request"]["who"].as_str().map(str::to_owned),
        work,
        converted: true,
    })
}
