//! Tests on the store, the log and the last backup of a real arbiter of release afaddab.
//!
//! Before and after its snapshot, the log has the commands whose rules have changed: a sale far in
//! the future, a sale that opens after `starts_at`, later closing times, `shards` set afterwards, a
//! move to a draining region, and a write-off. Some requests are repeated or refused.

use std::{fs, os::unix::fs::PermissionsExt as _, path::PathBuf};

use arbiter_api::CommittedLogItem;
use arbiter_raft::{
    raft::{RaftDriver, RaftSettings, StateMachine as _},
    store::{
        DiskStore, LogStore as _, StoredRaftState,
        legacy::{ContentConverters, LogConversionError, convert_store, kept_file},
    },
};
use arbiter_state::{
    log_entry::LogEntry,
    state::{
        ReplicatedState,
        legacy::{convert_entry, convert_snapshot},
    },
};
use flate2::read::GzDecoder;
use quota_protocol::Incarnation;
use raft::eraftpb::Entry;
use serde_json::{Value, json};
use tempfile::TempDir;

use super::{LogUpgradeArgs, log_item, original_entry, upgrade::find_log};
use crate::backup::StateBackup;

const STORE: &[u8] = include_bytes!("../../tests/afaddab/raft.redb.gz");
const LOG: &str = include_str!("../../tests/afaddab/log.json");
const BACKUP: &str = include_str!("../../tests/afaddab/backup.json");

const CONVERT: LogUpgradeArgs = LogUpgradeArgs { dry_run: false, finish: false };
const DRY_RUN: LogUpgradeArgs = LogUpgradeArgs { dry_run: true, finish: false };
const FINISH: LogUpgradeArgs = LogUpgradeArgs { dry_run: false, finish: true };

fn old_store() -> (TempDir, PathBuf) {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("raft.redb");
    std::io::copy(&mut GzDecoder::new(STORE), &mut fs::File::create(&path).unwrap()).unwrap();
    (folder, path)
}

fn state_of(snapshot: &[u8]) -> ReplicatedState {
    let mut state = ReplicatedState::default();
    state.restore(snapshot).unwrap();
    state
}

/// The conversion of the state that afaddab had after its last entry.
fn last_state() -> ReplicatedState {
    let backup: Value = serde_json::from_str(BACKUP).unwrap();
    state_of(&convert_snapshot(backup["snapshot"].as_str().unwrap().as_bytes()).unwrap())
}

fn entries_after(store: &DiskStore, index: u64) -> Vec<Entry> {
    let mut entries = store.history().page(index, u64::MAX, usize::MAX).unwrap().entries;
    entries.retain(|entry| !entry.data.is_empty());
    entries
}

#[test]
fn members_reach_the_state_of_afaddab_from_any_snapshot() {
    let (_folder, path) = old_store();
    CONVERT.execute(&path).unwrap();
    let mut store = DiskStore::open(&path).unwrap();
    let snapshot = store.load().unwrap().unwrap().snapshot;
    let first = store.history().base().unwrap().unwrap();
    let later = (snapshot.get_metadata().index, snapshot.data);
    assert!(first.0 < later.0 && !entries_after(&store, later.0).is_empty());

    for (index, snapshot) in [first, later] {
        let mut state = state_of(&snapshot);
        for entry in entries_after(&store, index) {
            state.apply(&entry.data).unwrap();
        }
        assert_eq!(state, last_state(), "from entry {index}");
    }
}

/// One of three members. It stopped with this many entries, and knew only of early commits.
fn converted_member(id: u64, entry_count: usize) -> RaftDriver<ReplicatedState> {
    let (_folder, path) = old_store();
    let mut old = DiskStore::open(&path).unwrap();
    let (index, base) = old.history().base().unwrap().unwrap();
    let mut stored = StoredRaftState::first(vec![1, 2, 3], base);
    stored.entries = old.history().page(index, u64::MAX, entry_count).unwrap().entries;
    (stored.hard_state.term, stored.hard_state.commit) = (2, 10);
    old.persist(&stored.as_batch()).unwrap();
    drop(old);

    assert!(CONVERT.execute(&path).unwrap().starts_with("converted"));
    let converted = DiskStore::open(&path).unwrap().load().unwrap().unwrap();
    assert_eq!(converted.hard_state, stored.hard_state);
    let election_ticks_exact = Some(10 * id as usize);
    let settings = RaftSettings { election_ticks_exact, ..RaftSettings::new(id) };
    RaftDriver::new(settings, converted, ReplicatedState::default()).unwrap()
}

#[test]
fn uncommitted_entries_of_a_majority_reach_a_member_that_was_behind() {
    let entry_counts = [(1, usize::MAX), (2, usize::MAX), (3, 20)];
    let mut members = entry_counts.map(|(id, count)| converted_member(id, count));
    for _ in 0..100 {
        let mut messages = Vec::new();
        for member in &mut members {
            member.tick();
            while let Some(mut work) = member.ready() {
                messages.append(&mut work.messages);
                messages.extend(member.persisted().unwrap().messages);
            }
        }
        for message in messages {
            members[message.to as usize - 1].step(message);
        }
    }

    for member in &members {
        assert_eq!(*member.machine(), last_state(), "member {}", member.id());
    }
}

#[test]
fn vote_members_and_history_stay() {
    let (_folder, path) = old_store();
    CONVERT.execute(&path).unwrap();
    let mut store = DiskStore::open(&path).unwrap();
    store.disk_id().unwrap();
    let stored = store.load().unwrap().unwrap();
    assert_eq!((stored.hard_state.term, stored.hard_state.vote), (2, 1));
    assert_eq!(stored.snapshot.get_metadata().get_conf_state().voters, [1]);

    let shown: Vec<CommittedLogItem> = serde_json::from_str(LOG).unwrap();
    let entries = entries_after(&store, 0);
    assert_eq!(entries.len(), shown.len());
    for (entry, shown) in entries.iter().zip(shown) {
        let item = log_item(entry, original_entry(&entry.data).unwrap()).unwrap();
        assert_eq!(item, CommittedLogItem { converted: true, ..shown });
        assert!(LogEntry::decode(&entry.data).is_err(), "the present rules must not apply");
    }
}

#[test]
fn only_a_converted_grant_to_a_draining_region_is_ignored() {
    let grant = json!({"region": "west", "epoch": 1, "pool": "far-b/A", "granted": 700});
    let entry =
        json!({"version": 1, "proposed_at_ms": 1, "work": {"quota": [{"grant_up_to": grant}]}});
    let entry = serde_json::to_vec(&entry).unwrap();
    let mut state = last_state();
    state.apply(&convert_entry(&entry).unwrap()).unwrap();
    assert_eq!(state, last_state());
    state.apply(&entry).unwrap();
    assert_ne!(state, last_state());
}

#[test]
fn the_old_file_stays_until_the_end_and_every_step_can_be_repeated() {
    let (folder, path) = old_store();
    fs::set_permissions(&path, fs::Permissions::from_mode(0o600)).unwrap();
    assert!(matches!(FINISH.execute(&path), Err(LogConversionError::NotConverted)));
    // Left by a crash just before the switch.
    fs::write(path.with_added_extension("converting"), "half").unwrap();
    fs::hard_link(&path, kept_file(&path)).unwrap();

    assert!(CONVERT.execute(&path).unwrap().starts_with("converted"));
    assert_eq!(CONVERT.execute(&path).unwrap(), "needs no conversion");
    assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);
    let refusal = DiskStore::open(&kept_file(&path)).unwrap().load().unwrap_err();
    assert!(refusal.to_string().contains("`ops upgrade`"), "{refusal}");

    let _running = DiskStore::open(&path).unwrap();
    assert_eq!(FINISH.execute(&path).unwrap(), "old file removed");
    assert_eq!(FINISH.execute(&path).unwrap(), "no old file is left");
    assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 1);
}

#[test]
fn a_failed_conversion_and_a_dry_run_leave_only_the_old_store() {
    let (folder, path) = old_store();
    let failing = ContentConverters { entry: |_| convert_entry(b"{}"), snapshot: convert_snapshot };
    let refusal = convert_store(&path, failing, false).unwrap_err().to_string();
    assert!(refusal.contains("entry 3") && !refusal.contains("wipe"), "{refusal}");

    let before = fs::read(&path).unwrap();
    assert_eq!(DRY_RUN.execute(&path).unwrap(), "can be converted");
    assert_eq!(fs::read(&path).unwrap(), before);
    assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 1);
}

#[test]
fn a_running_arbiter_and_a_missing_log_are_refused() {
    let (folder, path) = old_store();
    let _running = DiskStore::open(&path).unwrap();
    for step in [CONVERT, DRY_RUN] {
        assert!(matches!(step.execute(&path), Err(LogConversionError::InUse)));
        let missing = step.execute(&folder.path().join("other.redb"));
        assert!(matches!(missing, Err(LogConversionError::Missing)));
    }
}

#[test]
fn a_backup_of_afaddab_is_restored() {
    let (backup, before) = (StateBackup::read(BACKUP.as_bytes()).unwrap(), last_state());
    let member = (4, before.members()[&1].clone());
    let stored = backup.restore(member, (Incarnation::default(), 7), &[], &[]).unwrap();
    let restored = state_of(&stored.snapshot.data);
    assert_eq!(restored.issuer().pools(), before.issuer().pools());
    assert_eq!(Vec::from_iter(restored.concerts(..)), Vec::from_iter(before.concerts(..)));
}

#[test]
fn only_the_data_folder_of_an_old_configuration_is_read() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("arbiter.toml");
    fs::write(&file, "data_dir = 'data'\nmachines = '127.0.0.1:7400'").unwrap();
    let find = |variable: Option<&str>| find_log(&file, variable.map(PathBuf::from));
    assert_eq!(find(None).unwrap(), PathBuf::from("data/raft.redb"));
    assert_eq!(find(Some("/other")).unwrap(), PathBuf::from("/other/raft.redb"));

    fs::create_dir(folder.path().join("data")).unwrap();
    assert_eq!(find(None).unwrap(), folder.path().join("data/raft.redb"));

    fs::write(&file, "id = 1").unwrap();
    assert!(find(None).unwrap_err().to_string().contains("`data_dir`"));
}
