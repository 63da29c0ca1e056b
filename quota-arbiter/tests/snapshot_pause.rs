//! A node makes snapshots on its own thread. For the largest planned cluster (1,000 regions with
//! 100 pools) that must take less time than the election timeout of its followers, even in a test
//! on a slow machine.

use arbiter_raft::{
    raft::{RaftSettings, StateMachine as _},
    store::{DiskStore, LogStore as _, StoredRaftState, WriteBatch},
};
use arbiter_state::{
    log_entry::{EntryPayload, LogEntry},
    state::ReplicatedState,
};
use quota_protocol::{
    DatabaseIdentity, DatabaseRegistration, Epoch, PoolId, QuotaCommand, RegionId, SliceCounters,
    Tickets, command::FloorUpdate,
};
use raft::eraftpb::{Snapshot, SnapshotMetadata};
use std::time::{Duration, Instant};

const REGIONS: usize = 1_000;
const POOLS: usize = 100;
/// The arbiters' default.
const TICK: Duration = Duration::from_millis(100);

fn apply(state: &mut ReplicatedState, commands: Vec<QuotaCommand>) {
    for commands in commands.chunks(500) {
        let entry = LogEntry::new(1, EntryPayload::Quota(commands.to_vec())).encode().unwrap();
        state.apply(&entry).unwrap();
    }
}

/// Every region holds tickets of every pool, and all counters have realistic lengths.
fn largest() -> ReplicatedState {
    let mut state = ReplicatedState::default();
    let pools: Vec<PoolId> =
        (0..POOLS).map(|number| format!("concert-{number}/A").parse().unwrap()).collect();
    let regions: Vec<RegionId> =
        (0..REGIONS).map(|number| format!("region-{number}").parse().unwrap()).collect();
    let total = Tickets::from_u32(10_000_000);
    apply(
        &mut state,
        pools
            .iter()
            .map(|pool| QuotaCommand::CreatePool { pool: *pool, total, seats: None })
            .collect(),
    );
    let register = |(number, region): (usize, &RegionId)| {
        let identity = DatabaseIdentity {
            system: 7_312_345_678_901_234_567,
            timeline: 1,
            copy: number as u128,
        };
        let (incarnation, epoch_as_read) = Default::default();
        QuotaCommand::Register(DatabaseRegistration {
            region: *region,
            identity,
            incarnation,
            epoch_as_read,
            database: None,
        })
    };
    apply(&mut state, regions.iter().enumerate().map(register).collect());
    let (epoch, granted) = (Epoch::new(1), Tickets::from_u32(9_876));
    let column = Tickets::from_u32(4_321);
    let counters = SliceCounters {
        granted,
        held_in: column,
        sold: Tickets::from_u32(3_210),
        ..SliceCounters::ZERO
    };
    for pool in &pools {
        let grant = |region: &RegionId| QuotaCommand::GrantUpTo {
            region: *region,
            epoch,
            pool: *pool,
            granted,
            seats: None,
        };
        apply(&mut state, regions.iter().map(grant).collect());
        let heard = regions.iter().map(|region| FloorUpdate {
            region: *region,
            epoch,
            pool: *pool,
            counters,
        });
        apply(&mut state, vec![QuotaCommand::RaiseFloors { updates: heard.collect() }]);
    }
    state
}

#[test]
fn the_largest_snapshot_takes_less_time_than_an_election_timeout() {
    let state = largest();
    let folder = tempfile::tempdir().unwrap();
    let mut store = DiskStore::open(&folder.path().join("raft.redb")).unwrap();
    let mut stored = StoredRaftState::first(vec![1, 2, 3], ReplicatedState::default().snapshot());
    store.persist(&stored.as_batch()).unwrap();
    let election = TICK * RaftSettings::new(1).election_ticks as u32;
    let mut best = Duration::MAX;
    // The fastest of several: the others measure how busy this machine is.
    for index in 2..22 {
        let begun = Instant::now();
        let metadata =
            SnapshotMetadata { index, term: 1, ..stored.snapshot.metadata.clone().unwrap() };
        let snapshot = Snapshot { data: state.snapshot(), metadata: Some(metadata) };
        let made = begun.elapsed();
        let entries = vec![raft::eraftpb::Entry { index, term: 1, ..Default::default() }];
        stored.hard_state.commit = index;
        let hard_state = stored.hard_state.clone();
        let bytes = snapshot.data.len();
        let compact = Some((snapshot, index));
        store
            .persist(&WriteBatch {
                entries,
                hard_state,
                compact,
                sync: true,
                ..WriteBatch::default()
            })
            .unwrap();
        let took = begun.elapsed();
        println!("a snapshot of {bytes} bytes was made in {made:?} and on disk after {took:?}");
        best = best.min(took);
        if best < election {
            return;
        }
    }
    panic!("{best:?}, and followers wait for {election:?}");
}
