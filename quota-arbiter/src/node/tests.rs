//! Several nodes in one process, with real stores and a simulated network.

use std::{
    assert_matches,
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::{Duration, Instant},
};

use arbiter_raft::{
    raft::{Message, RaftSettings, StateMachine as _},
    store::{DiskId, DiskStore, LogStore, LogStoreError, StoredRaftState, WriteBatch},
};
use arbiter_state::{
    log_entry::{
        ClusterBootstrap, EntryPayload, MemberAddress, OperatorCommand, OperatorRequest,
        OperatorRequestId,
    },
    state::{EntryOutcome, ReplicatedState},
};
use parking_lot::Mutex;
use quota_protocol::{
    CommandOutcome, DatabaseIdentity, DatabaseRegistration, Epoch, QuotaCommand, RegionReport,
    SliceCounters, Tickets,
    message::{PoolReport, QueueDemand},
    policy::RebalancingPolicy,
};

use super::*;

#[derive(Clone, Default)]
struct Wire {
    handles: Arc<Mutex<BTreeMap<u64, NodeHandle>>>,
    cut: Arc<Mutex<BTreeSet<u64>>>,
}

impl MessageSender for Wire {
    fn send(&mut self, messages: Vec<Message>) {
        for message in messages {
            let cut = self.cut.lock();
            if cut.contains(&message.from) || cut.contains(&message.to) {
                continue;
            }
            let handles = self.handles.lock();
            if let (Some(from), Some(to)) = (handles.get(&message.from), handles.get(&message.to)) {
                let status = from.status();
                to.step(PeerMessages {
                    from_disk: status.disk,
                    to_disk: status.member_disks.get(&message.to).copied(),
                    messages: vec![message],
                });
            }
        }
    }

    fn set_members(&mut self, _: &[(u64, MemberAddress)]) {}
}

fn config(id: u64, voters: &[u64]) -> ArbiterNodeConfig {
    let address = |id: &u64| {
        (
            *id,
            MemberAddress {
                peer_url: format!("https://127.0.0.{id}:7400"),
                operator_url: format!("https://127.0.0.{id}:9080"),
            },
        )
    };
    let mut raft = RaftSettings::new(id);
    if voters.len() > 1 {
        // A leader must stay through a slow write to its disk.
        raft.election_ticks = 250;
    }
    ArbiterNodeConfig {
        raft,
        tick: Duration::from_millis(10),
        policy: RebalancingPolicy::default(),
        provider_calls_per_s: None,
        provider_endpoint_permille: None,
        bootstrap: ClusterBootstrap {
            members: voters.iter().map(address).collect(),
            regions: vec!["east".parse().unwrap()],
        },
    }
}

struct ClusterConfig {
    wire: Wire,
    nodes: BTreeMap<u64, RunningNode>,
    _folder: tempfile::TempDir,
}

impl ClusterConfig {
    fn start(voters: &[u64]) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let wire = Wire::default();
        let mut nodes = BTreeMap::new();
        for id in voters {
            let mut store = DiskStore::open(&folder.path().join(id.to_string())).unwrap();
            assert!(store.load().unwrap().is_none());
            let stored =
                StoredRaftState::first(voters.to_vec(), ReplicatedState::default().snapshot());
            store.persist(&stored.as_batch()).unwrap();
            let node = start(config(*id, voters), Box::new(store), stored, Box::new(wire.clone()))
                .unwrap();
            wire.handles.lock().insert(*id, node.handle.clone());
            nodes.insert(*id, node);
        }
        Self { wire, nodes, _folder: folder }
    }

    /// Waits for a leader that can be reached and has committed an entry.
    async fn leader(&self) -> NodeHandle {
        let end = Instant::now() + Duration::from_secs(40);
        loop {
            for (id, node) in &self.nodes {
                let reachable = !self.wire.cut.lock().contains(id);
                let founded = node
                    .handle
                    .read(ReadConsistency::Linearizable, |view| view.state().is_bootstrapped())
                    .await;
                if reachable && founded == Ok(true) {
                    return node.handle.clone();
                }
            }
            assert!(Instant::now() < end, "no leader");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }
}

fn concert(number: u128) -> OperatorRequest {
    let definition = serde_json::json!({
        "title": "A night", "sale_opens_at": "2030-01-01T00:00:00Z",
        "tiers": [{"tier": "A", "price": {"amount": 100, "currency": "EUR"}, "total": 1000}],
    });
    let definition = Box::new(serde_json::from_value(definition).unwrap());
    let order = OperatorCommand::PutConcert { concert: "demo".parse().unwrap(), definition };
    OperatorRequest { id: OperatorRequestId(number), who: "ann".to_owned(), order }
}

fn identity() -> DatabaseIdentity {
    DatabaseIdentity { system: 1, timeline: 1, copy: 1 }
}

async fn register(leader: &NodeHandle) -> Epoch {
    let view = leader
        .read(ReadConsistency::Linearizable, |view| {
            view.state().issuer().current_registration(&east())
        })
        .await
        .unwrap();
    let register = DatabaseRegistration {
        region: east(),
        identity: identity(),
        incarnation: view.incarnation,
        epoch_as_read: view.epoch,
        database: None,
    };
    let (_, applied) =
        leader.propose(EntryPayload::Quota(vec![QuotaCommand::Register(register)])).await.unwrap();
    match applied.outcome {
        EntryOutcome::Quota(outcomes) => match &outcomes[..] {
            [CommandOutcome::Registered(registered)] => registered.epoch,
            other => panic!("{other:?}"),
        },
        other => panic!("{other:?}"),
    }
}

fn east() -> quota_protocol::RegionId {
    "east".parse().unwrap()
}

fn heartbeat(
    epoch: Epoch,
    rows: &[(u32, u32)],
    concerts_version: u64,
    wait_ms: u64,
) -> RegionHeartbeat {
    let pool = "demo/A".parse().unwrap();
    let pools = rows.iter().map(|(granted, queued)| PoolReport {
        pool,
        counters: SliceCounters { granted: Tickets::from_u32(*granted), ..SliceCounters::ZERO },
        demand: QueueDemand {
            queued: Tickets::from_u32(*queued),
            head_quantities: vec![Tickets::from_u32(2)],
            ..QueueDemand::default()
        },
        returning: None,
        taken: None,
    });
    let report = RegionReport {
        region: east(),
        incarnation: Default::default(),
        epoch,
        pools: pools.collect(),
    };
    RegionHeartbeat {
        region: east(),
        report: Some(report),
        knows: RegionKnowledge {
            incarnation: Default::default(),
            epoch: Some(epoch),
            identity: identity(),
            answer_cursor: None,
            concerts_incarnation: Default::default(),
            concerts_version,
        },
        report_span: None,
        provider_calls: 0,
        wait_until: Some(Instant::now() + Duration::from_millis(wait_ms)),
        waiting_buyers: None,
    }
}

#[tokio::test]
async fn a_command_is_applied_once_and_visible_on_every_leader() {
    let cluster = ClusterConfig::start(&[1, 2, 3]);
    let leader = cluster.leader().await;
    let (at, applied) = leader.request(concert(7)).await.unwrap();
    assert_matches!(applied.outcome, EntryOutcome::Request(_), "{applied:?}");
    let (again, applied) = leader.request(concert(7)).await.unwrap();
    assert!(again > at && matches!(applied.outcome, EntryOutcome::Repeated(_)), "{applied:?}");
    let known =
        leader.read(ReadConsistency::Linearizable, |view| view.state().concerts(..).count()).await;
    assert_eq!(known, Ok(1));
    let follower = cluster.nodes.values().find(|node| !node.handle.status().leads).unwrap();
    let refused = follower.handle.request(concert(8)).await.unwrap_err();
    let NodeUnavailable::NotLeader(Some(leads)) = refused else { panic!("{refused:?}") };
    assert_eq!(leads.id, leader.status().id);
    assert_eq!(leads.address.unwrap().peer_url, format!("https://127.0.0.{}:7400", leads.id));
}

#[tokio::test]
async fn an_isolated_leader_answers_no_linearizable_reads() {
    let cluster = ClusterConfig::start(&[1, 2, 3]);
    let old = cluster.leader().await;
    cluster.wire.cut.lock().insert(old.status().id);
    let read = tokio::spawn({
        let old = old.clone();
        async move { old.read(ReadConsistency::Linearizable, |_| ()).await }
    });
    let proposed = tokio::spawn({
        let old = old.clone();
        async move { old.request(concert(1)).await }
    });
    let new = cluster.leader().await;
    assert_ne!(new.status().id, old.status().id);
    new.request(concert(2)).await.unwrap();
    assert!(matches!(read.await.unwrap(), Err(NodeUnavailable::NotLeader(_))));
    // Stale reads return the present state.
    assert_eq!(
        old.read(ReadConsistency::Stale, |view| view.state().concerts(..).count()).await,
        Ok(0)
    );
    cluster.wire.cut.lock().clear();
    let proposed = proposed.await.unwrap().unwrap_err();
    assert_matches!(proposed, NodeUnavailable::Displaced | NodeUnavailable::Unknown);
}

#[tokio::test]
async fn a_heartbeat_is_answered_as_soon_as_something_changes() {
    let cluster = ClusterConfig::start(&[1]);
    let leader = cluster.leader().await;
    let epoch = register(&leader).await;
    let since = Instant::now();
    let nothing = leader.heartbeat(heartbeat(epoch, &[], 0, 200)).await.unwrap();
    assert!(since.elapsed() >= Duration::from_millis(150), "answered after {:?}", since.elapsed());
    assert_eq!((nothing.concerts_version, nothing.concerts), (0, None));
    // A new concert is a change, and then the grant to a region with a queue.
    let waiting = tokio::spawn({
        let leader = leader.clone();
        async move { leader.heartbeat(heartbeat(epoch, &[], 0, 10_000)).await }
    });
    leader.request(concert(1)).await.unwrap();
    let changes =
        tokio::time::timeout(Duration::from_secs(5), waiting).await.unwrap().unwrap().unwrap();
    assert_eq!(changes.concerts.unwrap().len(), 1);
    let since = Instant::now();
    let granted = leader.heartbeat(heartbeat(epoch, &[(0, 50)], 1, 10_000)).await.unwrap().pools;
    assert!(since.elapsed() < Duration::from_secs(5));
    let (cursor, granted) = (granted.span.end(), granted.answer.slices[0].granted);
    assert!(granted >= Tickets::from_u32(2), "{granted}");
    // A repeated answer does not count as a change, even if the region has not stored its grant.
    let since = Instant::now();
    let mut next = heartbeat(epoch, &[(0, 0)], 1, 300);
    next.knows.answer_cursor = Some(cursor);
    leader.heartbeat(next).await.unwrap();
    assert!(since.elapsed() >= Duration::from_millis(250), "asked for ever");
}

struct Broken(DiskStore, bool);

impl LogStore for Broken {
    fn disk_id(&self) -> Result<DiskId, LogStoreError> {
        self.0.disk_id()
    }

    fn load(&mut self) -> Result<Option<StoredRaftState>, LogStoreError> {
        self.0.load()
    }

    fn persist(&mut self, batch: &WriteBatch) -> Result<(), LogStoreError> {
        if self.1 && !batch.entries.is_empty() {
            return Err(LogStoreError::Disk(Box::new(std::io::Error::other(
                "no space left on device",
            ))));
        }
        self.0.persist(batch)
    }
}

#[tokio::test]
async fn a_failing_store_ends_the_node_with_instructions() {
    let folder = tempfile::tempdir().unwrap();
    let mut store = DiskStore::open(&folder.path().join("log")).unwrap();
    let stored = StoredRaftState::first(vec![1], ReplicatedState::default().snapshot());
    store.persist(&stored.as_batch()).unwrap();
    let store = Box::new(Broken(store, true));
    let node = start(config(1, &[1]), store, stored, Box::new(Wire::default())).unwrap();
    let ended = tokio::time::timeout(Duration::from_secs(20), node.ended)
        .await
        .unwrap()
        .unwrap()
        .unwrap_err();
    assert!(
        ended.to_string().contains("no space left") && ended.to_string().contains("make room"),
        "{ended}"
    );
    assert_eq!(node.handle.request(concert(1)).await.unwrap_err(), NodeUnavailable::ShuttingDown);
}

#[tokio::test]
async fn leadership_is_handed_over_and_a_node_stops_in_order() {
    let mut cluster = ClusterConfig::start(&[1, 2, 3]);
    let old = cluster.leader().await;
    assert_eq!(old.transfer(Some(9)).await, Ok(None), "a stranger takes over nothing");
    let end = Instant::now() + Duration::from_secs(20);
    // A slow disk may let a transfer time out without an effect, so it is repeated.
    while cluster.leader().await.status().id == old.status().id {
        assert!(Instant::now() < end, "nobody took over");
        drop(old.transfer(None).await);
    }
    let node = cluster.nodes.remove(&old.status().id).unwrap();
    node.handle.stop().await;
    assert!(node.ended.await.unwrap().is_ok());
}
