//! Measures the size of the arbiters' log and snapshots on disk, with the real driver, store and
//! settings, and with the commands of a busy sale.

use std::{path::Path, time::Instant};

use anyhow::{Context as _, ensure};
use arbiter_raft::{
    raft::{ProposalId, RaftDriver, RaftSettings, StateMachine},
    store::{DiskStore, LogStore, StoredRaftState},
};
use arbiter_state::{
    log_entry::{EntryPayload, LogEntry},
    state::ReplicatedState,
};
use quota_protocol::{
    DatabaseIdentity, DatabaseRegistration, Epoch, Incarnation, Issuer, PoolId, QuotaCommand,
    RegionId, SliceCounters, Tickets, command::FloorUpdate,
};

const REGIONS: [&str; 3] = ["east", "west", "south"];
const POOLS: u64 = 10;
/// Entries that are proposed before the disk writes them.
const ENTRIES_PER_WRITE: usize = 64;

/// Result of a measurement.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct LogSizes {
    /// Number of commands.
    pub commands: u64,
    /// Number of log entries with these commands.
    pub entries: u64,
    /// Size of all log entries, including those that were compacted away.
    pub log_bytes: u64,
    /// Size of the last snapshot.
    pub snapshot_bytes: u64,
    /// Number of snapshots.
    pub snapshots: u64,
    /// Largest size of the log file.
    pub file_max_bytes: u64,
    /// Duration of the measurement.
    pub took_s: f64,
}

/// Applies `commands` commands on one arbiter with its log in `folder`, which must be empty. Then
/// starts the arbiter again, and checks that it reads the same state back.
///
/// # Errors
/// If the disk fails, or the state that is read back differs.
pub fn log_sizes(folder: &Path, commands: u64) -> anyhow::Result<LogSizes> {
    let path = folder.join("log.redb");
    ensure!(!path.exists(), "{} already exists; choose an empty folder", path.display());
    let began = Instant::now();
    let mut store = DiskStore::open(&path)?;
    let first = StoredRaftState::first(vec![1], ReplicatedState::default().snapshot());
    store.persist(&first.as_batch())?;
    let mut driver = RaftDriver::new(RaftSettings::new(1), first, ReplicatedState::default())?;
    let mut sizes = LogSizes::default();
    while !driver.leads() {
        driver.tick();
        write_and_measure(&mut driver, &mut store, &mut sizes)?;
    }
    let mut round = 0;
    while sizes.commands < commands {
        // The first entry creates what the others need, so it is written alone.
        let entries = if round == 0 { 1 } else { ENTRIES_PER_WRITE };
        for _ in 0..entries {
            let issuer = driver.machine().issuer();
            let commands = if round == 0 { setup()? } else { commands_of_round(issuer, round)? };
            sizes.commands += commands.len() as u64;
            sizes.entries += 1;
            let entry =
                LogEntry::new(1_900_000_000_000 + round, EntryPayload::Quota(commands)).encode()?;
            let proposed = driver.propose(ProposalId(u128::from(round)), entry);
            proposed.context("a single arbiter accepts every proposal")?;
            round += 1;
        }
        write_and_measure(&mut driver, &mut store, &mut sizes)?;
        sizes.file_max_bytes = sizes.file_max_bytes.max(std::fs::metadata(&path)?.len());
    }
    sizes.took_s = began.elapsed().as_secs_f64();
    drop(store);
    let stored = DiskStore::open(&path)?.load()?.context("the log is empty")?;
    let mut restarted = RaftDriver::new(RaftSettings::new(1), stored, ReplicatedState::default())?;
    while restarted.applied().index < driver.applied().index {
        restarted.tick();
        while restarted.ready().is_some() {
            restarted.persisted()?;
        }
    }
    let is_same = restarted.machine() == driver.machine();
    ensure!(is_same, "the arbiter has another state after a restart");
    Ok(sizes)
}

fn write_and_measure(
    driver: &mut RaftDriver<ReplicatedState>,
    store: &mut DiskStore,
    sizes: &mut LogSizes,
) -> anyhow::Result<()> {
    while let Some(work) = driver.ready() {
        for entry in &work.batch.entries {
            sizes.log_bytes += (entry.data.len() + entry.context.len()) as u64;
        }
        if let Some((snapshot, _)) = &work.batch.compact {
            sizes.snapshots += 1;
            sizes.snapshot_bytes = snapshot.data.len() as u64;
        }
        store.persist(&work.batch)?;
        driver.persisted()?;
    }
    Ok(())
}

fn pool(number: u64) -> anyhow::Result<PoolId> {
    Ok(format!("concert-{number}/A").parse()?)
}

fn region(number: u64) -> anyhow::Result<RegionId> {
    Ok(REGIONS[number as usize % REGIONS.len()].parse()?)
}

/// Creates the pools and registers the regions.
fn setup() -> anyhow::Result<Vec<QuotaCommand>> {
    let mut commands = Vec::new();
    for number in 0..POOLS {
        let total = Tickets::from_u32(1_000_000_000);
        commands.push(QuotaCommand::CreatePool { pool: pool(number)?, total, seats: None });
    }
    for number in 0..REGIONS.len() as u64 {
        let (system, copy) = (7_312_345_678_901_234_567, u128::from(number));
        commands.push(QuotaCommand::Register(DatabaseRegistration {
            region: region(number)?,
            identity: DatabaseIdentity { system, timeline: 1, copy },
            incarnation: Incarnation::default(),
            epoch_as_read: Epoch::default(),
            database: None,
        }));
    }
    Ok(commands)
}

/// The commands of a leader's round in a busy sale: all floors of one pool, a grant, and sometimes
/// a return.
fn commands_of_round(issuer: &Issuer, round: u64) -> anyhow::Result<Vec<QuotaCommand>> {
    let pool = pool(round % POOLS)?;
    let epoch = Epoch::new(1);
    let mut updates = Vec::new();
    for number in 0..REGIONS.len() as u64 {
        let region = region(number)?;
        let slice = issuer.slice(&region, &pool);
        let sold = (slice.granted - slice.accepted).half();
        let released = Tickets::new(sold.get() / 3)?;
        let counters = SliceCounters {
            granted: slice.granted,
            returned: slice.accepted,
            held_in: sold + released,
            released,
            sold,
            refunded: Tickets::ZERO,
        };
        updates.push(FloorUpdate { region, epoch, pool, counters });
    }
    let region = region(round / POOLS)?;
    let slice = issuer.slice(&region, &pool);
    let granted = slice.granted + Tickets::from_u32(20);
    let mut commands = vec![
        QuotaCommand::RaiseFloors { updates },
        QuotaCommand::GrantUpTo { region, epoch, pool, granted, seats: None },
    ];
    if round.is_multiple_of(3) && slice.granted > slice.accepted + Tickets::from_u32(40) {
        let returned = slice.accepted + Tickets::from_u32(5);
        commands.push(QuotaCommand::AcceptReturn { region, epoch, pool, returned, seats: None });
    }
    Ok(commands)
}
