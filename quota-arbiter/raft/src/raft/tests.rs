//! The driver without faults: three nodes on one thread, with every message delivered. The
//! simulator tests faults.

use std::collections::BTreeMap;

use raft::eraftpb::{Entry, HardState};

use super::*;
use crate::store::{StoredRaftState, WriteBatch};

/// Collects entries, and refuses the entry `unknown`.
#[derive(Default)]
struct Counter(Vec<u8>);

#[derive(Debug, thiserror::Error)]
#[error("unknown")]
struct Unknown;

impl StateMachine for Counter {
    type Applied = usize;
    type Unknown = Unknown;
    type BadSnapshot = Unknown;

    fn apply(&mut self, entry: &[u8]) -> Result<usize, Unknown> {
        if entry == b"unknown" {
            return Err(Unknown);
        }
        self.0.extend_from_slice(entry);
        Ok(self.0.len())
    }

    fn snapshot(&self) -> Vec<u8> {
        self.0.clone()
    }

    fn restore(&mut self, snapshot: &[u8]) -> Result<(), Unknown> {
        self.0 = snapshot.to_vec();
        Ok(())
    }
}

struct ClusterConfig {
    nodes: BTreeMap<u64, (RaftDriver<Counter>, StoredRaftState)>,
    acknowledged: Vec<ProposalOutcome>,
    reads: Vec<ProposalId>,
    cut: Option<u64>,
    loses_snapshots: bool,
    lost_snapshots: usize,
}

fn settings(id: u64) -> RaftSettings {
    RaftSettings {
        election_ticks_exact: Some(10 + 3 * id as usize),
        log_size_max_bytes: 2_000,
        log_trail_entries: 5,
        ..RaftSettings::new(id)
    }
}

impl ClusterConfig {
    fn new(ids: &[u64]) -> Self {
        let stored = StoredRaftState::first(ids.to_vec(), Vec::new());
        let start = |id: &u64| {
            (
                *id,
                (
                    RaftDriver::new(settings(*id), stored.clone(), Counter::default()).unwrap(),
                    stored.clone(),
                ),
            )
        };
        let nodes = ids.iter().map(start).collect();
        Self {
            nodes,
            acknowledged: Vec::new(),
            reads: Vec::new(),
            cut: None,
            loses_snapshots: false,
            lost_snapshots: 0,
        }
    }

    /// Delivers messages until there are none left.
    fn settle(&mut self) {
        loop {
            let mut messages = Vec::new();
            for (driver, stored) in self.nodes.values_mut() {
                while let Some(work) = driver.ready() {
                    messages.extend(work.messages);
                    stored.apply(&work.batch);
                    let output = driver.persisted().unwrap();
                    messages.extend(output.messages);
                    self.acknowledged.extend(output.acknowledged);
                    self.reads.extend(output.reads);
                }
            }
            if messages.is_empty() {
                return;
            }
            for message in messages {
                if Some(message.to) == self.cut || Some(message.from) == self.cut {
                    continue;
                }
                if self.loses_snapshots && message.get_msg_type() == MessageType::MsgSnapshot {
                    self.lost_snapshots += 1;
                    continue;
                }
                if let Some((driver, _)) = self.nodes.get_mut(&message.to) {
                    driver.step(message);
                }
            }
        }
    }

    fn tick(&mut self, times: usize) {
        for _ in 0..times {
            for (driver, _) in self.nodes.values_mut() {
                driver.tick();
            }
            self.settle();
        }
    }

    fn leader(&mut self) -> &mut RaftDriver<Counter> {
        let cut = self.cut;
        let mut leaders =
            self.nodes.iter_mut().filter(|(id, node)| node.0.leads() && Some(**id) != cut);
        &mut leaders.next().unwrap().1.0
    }

    fn start(&mut self, id: u64, stored: StoredRaftState) {
        let driver = RaftDriver::new(settings(id), stored.clone(), Counter::default()).unwrap();
        self.nodes.insert(id, (driver, stored));
    }

    fn restart(&mut self, id: u64) {
        let stored = self.nodes[&id].1.clone();
        self.start(id, stored);
    }

    /// Commits the numbers below `end`, each in its own entry.
    fn commit_numbers(&mut self, end: u8) {
        for number in 0..end {
            self.leader().propose(ProposalId(u128::from(number)), vec![number]).unwrap();
            self.settle();
        }
    }
}

#[test]
fn a_proposal_is_committed_everywhere_and_acknowledged_once() {
    let mut cluster = ClusterConfig::new(&[1, 2, 3]);
    cluster.tick(30);
    cluster.leader().propose(ProposalId(7), b"a".to_vec()).unwrap();
    cluster.settle();
    cluster.tick(5);
    assert_eq!(cluster.committed(), [ProposalId(7)]);
    assert_eq!(cluster.acknowledged.len(), 1);
    for (driver, _) in cluster.nodes.values() {
        assert_eq!(driver.machine().0, b"a");
    }
    let follower = cluster.nodes.values_mut().find(|node| !node.0.leads()).unwrap();
    let refused = follower.0.propose(ProposalId(8), b"b".to_vec());
    assert!(matches!(refused, Err(ProposalRefused::NotLeader(leader)) if leader > 0));
}

#[test]
fn a_proposal_of_an_isolated_leader_is_displaced_and_reported() {
    let mut cluster = ClusterConfig::new(&[1, 2, 3]);
    cluster.tick(30);
    let old = cluster.leader().id();
    cluster.cut = Some(old);
    cluster.leader_of(old).propose(ProposalId(1), b"lost".to_vec()).unwrap();
    cluster.tick(40);
    cluster.leader().propose(ProposalId(2), b"kept".to_vec()).unwrap();
    cluster.settle();
    cluster.cut = None;
    cluster.tick(20);
    assert_eq!(cluster.committed(), [ProposalId(2)]);
    assert!(
        cluster.acknowledged.contains(&ProposalOutcome::Displaced(ProposalId(1))),
        "{:?}",
        cluster.acknowledged
    );
    for (driver, _) in cluster.nodes.values() {
        assert_eq!(driver.machine().0, b"kept");
    }
}

#[test]
fn a_restarted_node_continues_from_its_store() {
    let mut cluster = ClusterConfig::new(&[1, 2, 3]);
    cluster.tick(30);
    cluster.commit_numbers(200);
    cluster.tick(3);
    let all = (0..200).collect::<Vec<u8>>();
    for id in [1, 2, 3] {
        let stored = &cluster.nodes[&id].1;
        assert!(stored.entries.len() < 100, "compacted to {} entries", stored.entries.len());
        cluster.restart(id);
    }
    cluster.tick(40);
    for (driver, _) in cluster.nodes.values() {
        assert_eq!(driver.machine().0, all);
    }
}

#[test]
fn a_new_member_learns_by_snapshot_and_is_promoted() {
    let mut cluster = ClusterConfig::new(&[1, 2, 3]);
    cluster.tick(30);
    cluster.commit_numbers(100);
    assert_eq!(
        cluster.leader().change_members(ProposalId(900), MembershipChange::Promote(4)),
        Err(MembershipRefused::WrongState(4))
    );
    cluster.leader().change_members(ProposalId(901), MembershipChange::AddLearner(4)).unwrap();
    assert_eq!(
        cluster.leader().change_members(ProposalId(902), MembershipChange::Remove(2)),
        Err(MembershipRefused::AnotherUnderWay)
    );
    cluster.settle();
    assert_eq!(
        cluster.leader().change_members(ProposalId(903), MembershipChange::Promote(4)),
        Err(MembershipRefused::Behind(4))
    );
    cluster.start(4, StoredRaftState::default());
    cluster.tick(20);
    assert_eq!(cluster.nodes[&4].0.machine().0, (0..100).collect::<Vec<u8>>());
    cluster.leader().change_members(ProposalId(904), MembershipChange::Promote(4)).unwrap();
    cluster.settle();
    cluster.tick(5);
    assert_eq!(cluster.nodes[&4].0.members().voters.len(), 4);
    assert!(cluster.committed().contains(&ProposalId(904)));
    cluster.restart(4);
    cluster.tick(10);
    assert_eq!(
        cluster.nodes[&4].0.members().voters.len(),
        4,
        "a member is not forgotten in a restart"
    );
    let gone = if cluster.leader().id() == 1 { 2 } else { 1 };
    cluster.leader().change_members(ProposalId(905), MembershipChange::Remove(gone)).unwrap();
    cluster.tick(5);
    assert!(!cluster.leader().members().voters.contains(&gone));
}

#[test]
fn a_member_is_removed_only_if_a_majority_of_the_others_answers() {
    let mut cluster = ClusterConfig::new(&[1, 2, 3]);
    cluster.tick(30);
    let leader = cluster.leader().id();
    let others = [1, 2, 3].into_iter().filter(|id| *id != leader).collect::<Vec<_>>();
    cluster.cut = Some(others[0]);
    cluster.tick(30);
    let mut remove =
        |id, node| cluster.leader().change_members(ProposalId(id), MembershipChange::Remove(node));
    let refused = MembershipRefused::NoActiveMajority { active: 1, voters: 2 };
    assert_eq!(remove(1, others[1]), Err(refused));
    assert!(remove(2, others[0]).is_ok(), "the one that is down can leave");
}

#[test]
fn a_lost_snapshot_is_sent_again_once_it_is_reported() {
    let mut cluster = ClusterConfig::new(&[1, 2, 3]);
    cluster.tick(30);
    cluster.commit_numbers(100);
    cluster.leader().change_members(ProposalId(901), MembershipChange::AddLearner(4)).unwrap();
    cluster.start(4, StoredRaftState::default());
    cluster.loses_snapshots = true;
    cluster.tick(50);
    assert_eq!(cluster.lost_snapshots, 1, "one at a time");
    cluster.loses_snapshots = false;
    cluster.leader().snapshot_sent(4, false);
    cluster.tick(10);
    assert_eq!(cluster.nodes[&4].0.machine().0, (0..100).collect::<Vec<u8>>());
}

#[test]
fn a_read_is_answered_once_a_majority_confirmed_the_leader() {
    let mut cluster = ClusterConfig::new(&[1, 2, 3]);
    cluster.tick(30);
    cluster.leader().propose(ProposalId(1), b"x".to_vec()).unwrap();
    cluster.leader().read(ProposalId(50));
    cluster.settle();
    assert_eq!(cluster.reads, [ProposalId(50)]);
    // A leader that was cut off does not answer.
    let old = cluster.leader().id();
    cluster.cut = Some(old);
    cluster.leader_of(old).read(ProposalId(51));
    cluster.tick(5);
    assert_eq!(cluster.reads, [ProposalId(50)]);
}

#[test]
fn leadership_is_handed_over() {
    let mut cluster = ClusterConfig::new(&[1, 2, 3]);
    cluster.tick(30);
    let to = if cluster.leader().id() == 3 { 1 } else { 3 };
    cluster.leader().transfer(to);
    cluster.settle();
    assert_eq!(cluster.leader().id(), to);
}

#[test]
fn an_unknown_entry_stops_the_node() {
    let mut stored = StoredRaftState::first(vec![1], Vec::new());
    let entry = Entry { term: 1, index: 2, data: b"unknown".to_vec(), ..Entry::default() };
    let hard_state = HardState { term: 1, vote: 1, commit: 2 };
    stored.apply(&WriteBatch { entries: vec![entry], hard_state, ..WriteBatch::default() });
    let mut driver = RaftDriver::new(settings(1), stored, Counter::default()).unwrap();
    driver.ready().unwrap();
    assert!(matches!(driver.persisted(), Err(DriverFailure::NotUnderstood(_))));
}

#[test]
#[should_panic(expected = "nothing may be called between ready and persisted")]
fn the_driver_waits_until_a_batch_is_persisted() {
    let mut cluster = ClusterConfig::new(&[1, 2, 3]);
    for _ in 0..30 {
        let (driver, _) = cluster.nodes.get_mut(&1).unwrap();
        driver.tick();
        if driver.ready().is_some() {
            driver.tick();
        }
    }
}

impl ClusterConfig {
    fn committed(&self) -> Vec<ProposalId> {
        let known = self.acknowledged.iter();
        known
            .filter_map(|known| {
                if let ProposalOutcome::Committed { id, .. } = known { Some(*id) } else { None }
            })
            .collect()
    }

    fn leader_of(&mut self, id: u64) -> &mut RaftDriver<Counter> {
        &mut self.nodes.get_mut(&id).unwrap().0
    }
}
