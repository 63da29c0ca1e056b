//! Measures what the protocol costs: commits by three arbiters, compared with raft and an empty
//! state machine, and the leader's work for heartbeats.
//!
//! Each arbiter is one thread with its own driver and its log on disk. They exchange messages
//! through channels, without network and TLS. The leader keeps a fixed number of proposals under
//! way.

use std::{
    convert::Infallible,
    path::Path,
    sync::{
        atomic::{AtomicBool, AtomicU64, Ordering::Relaxed},
        mpsc::{Receiver, Sender, channel},
    },
    time::{Duration, Instant},
};

use anyhow::{Context as _, ensure};
use arbiter_raft::{
    raft::{Message, ProposalId, ProposalOutcome, RaftDriver, RaftSettings, StateMachine},
    store::{DiskStore, LogStore, StoredRaftState},
};
use arbiter_state::{
    leader::QuotaLeader,
    log_entry::{EntryPayload, LogEntry},
    state::ReplicatedState,
};
use quota_protocol::{
    DatabaseIdentity, DatabaseRegistration, Epoch, Incarnation, PoolId, QuotaCommand, RegionId,
    RegionReport, SliceCounters, Tickets,
    message::{PoolReport, QueueDemand},
    policy::RebalancingPolicy,
    wire::SyncRequest,
};

const ARBITERS: u64 = 3;
/// Proposals that the leader keeps under way.
const PROPOSALS_UNDER_WAY: u64 = 256;
const TICK: Duration = Duration::from_millis(100);
/// The leader's rounds in a second.
const ROUNDS_PER_S: u64 = 10;
/// Time of the first proposal. Only its number of digits matters.
const PROPOSED_AT_MS: u64 = 1_900_000_000_000;
const FIRST_EPOCH: Epoch = Epoch::new(1);
const IDENTITY: DatabaseIdentity = DatabaseIdentity { system: 1, timeline: 1, copy: 1 };

/// A state machine without state: the baseline.
#[derive(Debug, Default)]
pub struct EmptyMachine;

impl StateMachine for EmptyMachine {
    type Applied = ();
    type Unknown = Infallible;
    type BadSnapshot = Infallible;

    fn apply(&mut self, _: &[u8]) -> Result<(), Infallible> {
        Ok(())
    }

    fn snapshot(&self) -> Vec<u8> {
        Vec::new()
    }

    fn restore(&mut self, _: &[u8]) -> Result<(), Infallible> {
        Ok(())
    }
}

/// State shared by the threads of a cluster.
#[derive(Default)]
struct ClusterProgress {
    stop: AtomicBool,
    proposed: AtomicU64,
    committed: AtomicU64,
}

/// Log entries that three arbiters commit per second. Each entry is one grant. `folder` must be
/// empty.
///
/// # Errors
/// If a disk fails, or no arbiter becomes leader.
pub fn commits_per_s<M: StateMachine + Default + Send>(
    folder: &Path,
    time: Duration,
) -> anyhow::Result<f64> {
    let progress = ClusterProgress::default();
    let (senders, inboxes): (Vec<_>, Vec<_>) = (0..ARBITERS).map(|_| channel()).unzip();
    std::thread::scope(|scope| {
        let mut arbiters = Vec::new();
        for (id, inbox) in (1..=ARBITERS).zip(inboxes) {
            let (senders, progress) = (senders.clone(), &progress);
            let path = folder.join(format!("{id}.redb"));
            arbiters.push(scope.spawn(move || {
                let result = run_arbiter::<M>(id, &path, &inbox, &senders, progress);
                progress.stop.store(true, Relaxed);
                result
            }));
        }
        let began = Instant::now();
        while progress.committed.load(Relaxed) == 0
            && !progress.stop.load(Relaxed)
            && began.elapsed() < 10 * time
        {
            std::thread::sleep(Duration::from_millis(10));
        }
        let (before, began) = (progress.committed.load(Relaxed), Instant::now());
        std::thread::sleep(time);
        let (after, elapsed) = (progress.committed.load(Relaxed), began.elapsed());
        progress.stop.store(true, Relaxed);
        for arbiter in arbiters {
            arbiter.join().map_err(|_| anyhow::anyhow!("an arbiter panicked"))??;
        }
        ensure!(before > 0, "nothing was committed: no arbiter became leader");
        Ok((after - before) as f64 / elapsed.as_secs_f64())
    })
}

fn run_arbiter<M: StateMachine + Default>(
    id: u64,
    path: &Path,
    inbox: &Receiver<Message>,
    senders: &[Sender<Message>],
    progress: &ClusterProgress,
) -> anyhow::Result<()> {
    let mut store = DiskStore::open(path)?;
    let first = StoredRaftState::first((1..=ARBITERS).collect(), M::default().snapshot());
    store.persist(&first.as_batch())?;
    let mut driver = RaftDriver::new(RaftSettings::new(id), first, M::default())?;
    let send = |messages: Vec<Message>| {
        for message in messages {
            // Fails only if the receiver has already stopped.
            let _ = senders[message.to as usize - 1].send(message);
        }
    };
    let (mut tick_at, mut under_way) = (Instant::now() + TICK, 0);
    while !progress.stop.load(Relaxed) {
        while let Ok(message) = inbox.try_recv() {
            driver.step(message);
        }
        if Instant::now() >= tick_at {
            tick_at += TICK;
            driver.tick();
        }
        while driver.leads() && under_way < PROPOSALS_UNDER_WAY {
            let number = progress.proposed.load(Relaxed);
            if driver.propose(ProposalId(u128::from(number)), log_entry(number)?).is_err() {
                break;
            }
            progress.proposed.store(number + 1, Relaxed);
            under_way += 1;
        }
        let Some(work) = driver.ready() else {
            if let Ok(message) = inbox.recv_timeout(Duration::from_millis(1)) {
                driver.step(message);
            }
            continue;
        };
        send(work.messages);
        store.persist(&work.batch)?;
        let output = driver.persisted()?;
        send(output.messages);
        for acknowledged in output.acknowledged {
            under_way -= 1;
            if matches!(acknowledged, ProposalOutcome::Committed { .. }) {
                progress.committed.fetch_add(1, Relaxed);
            }
        }
    }
    Ok(())
}

/// The first entry creates a pool and a region. Every later one grants one more ticket.
fn log_entry(number: u64) -> anyhow::Result<Vec<u8>> {
    let (pool, region) = ("demo/A".parse()?, "east".parse()?);
    let commands = if number == 0 {
        let total = Tickets::from_u32(u32::MAX);
        vec![QuotaCommand::CreatePool { pool, total, seats: None }, register(region)]
    } else {
        vec![grant(region, pool, Tickets::new(number)?)]
    };
    Ok(LogEntry::new(PROPOSED_AT_MS + number, EntryPayload::Quota(commands)).encode()?)
}

fn register(region: RegionId) -> QuotaCommand {
    QuotaCommand::Register(DatabaseRegistration {
        region,
        identity: IDENTITY,
        incarnation: Incarnation::default(),
        epoch_as_read: Epoch::default(),
        database: None,
    })
}

fn grant(region: RegionId, pool: PoolId, granted: Tickets) -> QuotaCommand {
    QuotaCommand::GrantUpTo { region, epoch: FIRST_EPOCH, pool, granted, seats: None }
}

/// Processor seconds that the leader spends on one second of heartbeats: it reads and answers each
/// region's report in JSON, and plans and applies ten rounds. Disk, network and TLS are not
/// included. With `busy`, all counters change between two heartbeats; otherwise none does.
///
/// # Errors
/// If a message is refused.
pub fn heartbeat_cost(
    regions: usize,
    pools: usize,
    busy: bool,
    seconds: u64,
) -> anyhow::Result<f64> {
    let pools = (0..pools).map(|index| format!("concert-{index}/A").parse());
    let pools = pools.collect::<Result<Vec<PoolId>, _>>()?;
    let regions = (0..regions).map(|index| format!("region-{index}").parse());
    let regions = regions.collect::<Result<Vec<RegionId>, _>>()?;
    let mut state = state_with_grants(&pools, &regions)?;
    let mut leader = QuotaLeader::new(RebalancingPolicy::default());
    let regions_per_round = regions.len().div_ceil(ROUNDS_PER_S as usize);
    let mut cost = Duration::ZERO;
    // The first second fills the leader's memory and does not count.
    for second in 0..=seconds {
        let held = if busy { second + 1 } else { 1 };
        let heartbeats = regions.iter().map(|region| heartbeat(*region, &pools, held));
        let heartbeats = heartbeats.collect::<anyhow::Result<Vec<_>>>()?;
        let began = Instant::now();
        for (round, heartbeats) in heartbeats.chunks(regions_per_round).enumerate() {
            let now_ms = second * 1_000 + round as u64 * 1_000 / ROUNDS_PER_S;
            for heartbeat in heartbeats {
                let request: SyncRequest = serde_json::from_slice(heartbeat)?;
                let report = request.into_report()?.context("every region is registered")?;
                let region = report.region;
                leader.receive_report(now_ms, report);
                let response = leader.answer(state.issuer(), &region);
                std::hint::black_box(serde_json::to_vec(&response)?);
            }
            for commands in leader.round(&state, now_ms).entries {
                state.apply(&LogEntry::new(now_ms, EntryPayload::Quota(commands)).encode()?)?;
            }
        }
        if second > 0 {
            cost += began.elapsed();
        }
    }
    Ok(cost.as_secs_f64() / seconds as f64)
}

const GRANTED_PER_SLICE: Tickets = Tickets::from_u32(1_000);

/// A state in which every region has tickets of every pool.
fn state_with_grants(pools: &[PoolId], regions: &[RegionId]) -> anyhow::Result<ReplicatedState> {
    let total = Tickets::new(GRANTED_PER_SLICE.get() * regions.len() as u64)?;
    let mut commands = Vec::new();
    commands.extend(pools.iter().map(|pool| QuotaCommand::CreatePool {
        pool: *pool,
        total,
        seats: None,
    }));
    for region in regions {
        commands.push(register(*region));
        commands.extend(pools.iter().map(|pool| grant(*region, *pool, GRANTED_PER_SLICE)));
    }
    let mut state = ReplicatedState::default();
    for commands in commands.chunks(500) {
        state.apply(&LogEntry::new(1, EntryPayload::Quota(commands.to_vec())).encode()?)?;
    }
    Ok(state)
}

/// A region's heartbeat in JSON.
fn heartbeat(region: RegionId, pools: &[PoolId], held: u64) -> anyhow::Result<Vec<u8>> {
    let counters = SliceCounters {
        granted: GRANTED_PER_SLICE,
        held_in: Tickets::new(held)?,
        ..SliceCounters::ZERO
    };
    let demand = QueueDemand {
        queued: Tickets::from_u32(3),
        head_quantities: vec![Tickets::from_u32(2)],
        ..QueueDemand::default()
    };
    let pools = pools.iter().map(|pool| PoolReport {
        pool: *pool,
        counters,
        demand: demand.clone(),
        returning: None,
        taken: None,
    });
    let (incarnation, pools) = (Incarnation::default(), pools.collect());
    let report = RegionReport { region, incarnation, epoch: FIRST_EPOCH, pools };
    let request = SyncRequest::new(region, IDENTITY, incarnation, Some(report));
    Ok(serde_json::to_vec(&request)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_measurements_do_real_work() {
        let folder = tempfile::tempdir().unwrap();
        let time = Duration::from_millis(300);
        assert!(commits_per_s::<ReplicatedState>(folder.path(), time).unwrap() > 0.0);
        assert!(heartbeat_cost(3, 2, true, 1).unwrap() > 0.0);
    }
}
