//! The arbiters' log stays small on disk.

#![allow(clippy::print_stdout, reason = "the test also reports the sizes")]

use arbiter_raft::limits::LOG_SIZE_MAX_BYTES;

#[test]
fn the_log_is_compacted_into_small_snapshots() {
    let folder = tempfile::tempdir().unwrap();
    let sizes = quota_simulator::log_sizes(folder.path(), 100_000).unwrap();
    println!("{sizes:#?}");
    assert!(sizes.log_bytes > LOG_SIZE_MAX_BYTES, "too few commands to need a compaction");
    assert!(sizes.snapshots > 0 && sizes.snapshot_bytes < 100_000);
    // redb keeps the pages of a transaction until the next one, and doubles the file to grow.
    assert!(sizes.file_max_bytes < 6 * LOG_SIZE_MAX_BYTES);
}
