//! The node's thread: takes requests and clock ticks, drives raft, and owns everything that
//! changes.
//!
//! Invariant: raft's output is persisted, then sent, then applied, in [`EventLoop::process_ready`]
//! and nowhere else. If the store fails, the thread ends, and the process with it.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{Arc, mpsc},
    time::Instant,
};

use arbiter_common::{
    sales_history::SalesHistory,
    view::{self, ReadCallback},
};
use arbiter_raft::{
    raft::{
        CommittedEntry, DriverOutput, LogPosition, Message, ProposalId, ProposalRefused, RaftDriver,
    },
    store::{LogStore, StoredRaftState},
};
use arbiter_state::{
    leader::QuotaLeader,
    log_entry::{EntryPayload, LogEntry, MemberAddress},
    state::{AppliedEntry, EntryOutcome, ReplicatedState},
};
use parking_lot::RwLock;
use quota_protocol::RegionId;

use super::{
    ArbiterNodeConfig, ArbiterNodeStatus, KnownLeader, MessageSender, NodeFailure, NodeUnavailable,
    NodeView, ReadConsistency,
    long_polls::LongPolls,
    member_disks::HeardDisks,
    proposals::{PendingProposals, ProposalWaiter},
    reads::PendingReads,
    request::{NodeRequest, ReplySender},
};
use crate::{
    failpoints::fail_point,
    limits::{REQUESTS_PER_TURN_MAX, TICKS_CAUGHT_UP_MAX},
};

pub(super) struct EventLoop {
    pub(super) config: ArbiterNodeConfig,
    pub(super) driver: RaftDriver<ReplicatedState>,
    store: Box<dyn LogStore + Send>,
    sender: Box<dyn MessageSender>,
    pub(super) leader: QuotaLeader,
    sales: SalesHistory,
    /// Whether this node led when it last looked.
    was_leader: bool,
    pub(super) proposals: PendingProposals,
    pub(super) reads: PendingReads,
    pub(super) long_polls: LongPolls,
    pub(super) started: Instant,
    pub(super) last_round_ms: u64,
    /// When to propose the end of a recovery again.
    pub(super) finish_recovery_at_ms: u64,
    status: Arc<RwLock<Arc<ArbiterNodeStatus>>>,
    pub(super) disks: HeardDisks,
    /// Random; distinguishes this process's proposals from those of an earlier one.
    process_id: u64,
    last_proposal: u64,
    stop_reply: Option<ReplySender<()>>,
}

impl EventLoop {
    pub(super) fn new(
        config: ArbiterNodeConfig,
        store: Box<dyn LogStore + Send>,
        stored: StoredRaftState,
        mut sender: Box<dyn MessageSender>,
    ) -> Result<Self, NodeFailure> {
        let disks = HeardDisks::new(store.disk_id()?);
        let driver = RaftDriver::new(config.raft, stored, ReplicatedState::default())?;
        sender.set_members(&member_addresses(&config, driver.machine()));
        let mut event_loop = Self {
            leader: QuotaLeader::new(config.policy.clone()),
            config,
            driver,
            store,
            sender,
            sales: SalesHistory::default(),
            was_leader: false,
            proposals: PendingProposals::default(),
            reads: PendingReads::default(),
            long_polls: LongPolls::default(),
            started: Instant::now(),
            last_round_ms: 0,
            finish_recovery_at_ms: 0,
            status: Arc::default(),
            disks,
            process_id: uuid::Uuid::new_v4().as_u64_pair().0,
            last_proposal: 0,
            stop_reply: None,
        };
        event_loop.publish_status();
        Ok(event_loop)
    }

    pub(super) fn status(&self) -> Arc<RwLock<Arc<ArbiterNodeStatus>>> {
        self.status.clone()
    }

    /// Runs until it is stopped, the last handle is dropped, or the store fails.
    pub(super) fn run(mut self, inbox: &mpsc::Receiver<NodeRequest>) -> Result<(), NodeFailure> {
        let mut tick_at = Instant::now() + self.config.tick;
        loop {
            let first = match inbox.recv_timeout(tick_at.saturating_duration_since(Instant::now()))
            {
                Ok(request) => Some(request),
                Err(mpsc::RecvTimeoutError::Timeout) => None,
                Err(mpsc::RecvTimeoutError::Disconnected) => return Ok(()),
            };
            // All waiting requests share one transaction.
            for request in first.into_iter().chain(inbox.try_iter().take(REQUESTS_PER_TURN_MAX)) {
                self.handle(request);
            }
            let now = Instant::now();
            let mut ticks = 0;
            while tick_at <= now {
                tick_at += self.config.tick;
                ticks += 1;
                if ticks <= TICKS_CAUGHT_UP_MAX {
                    self.driver.tick();
                }
            }
            // Skips the remaining ticks of a process that was suspended for long.
            tick_at = tick_at.max(now);
            if ticks > 0 {
                self.on_tick(now);
            }
            self.run_leader_round(ticks > 0);
            self.process_ready()?;
            if let Some(reply) = self.stop_reply.take() {
                drop(reply.send(Ok(())));
                return Ok(());
            }
        }
    }

    /// Persists, then sends, then applies everything that the driver has ready.
    fn process_ready(&mut self) -> Result<(), NodeFailure> {
        let mut regions = BTreeSet::new();
        while let Some(ready) = self.driver.ready() {
            // The only exception: a leader may send new entries while its own disk writes them.
            self.sender.send(ready.messages);
            let compacts = ready.batch.compact.is_some();
            fail_point("node.before_persist");
            if compacts {
                fail_point("node.before_compact");
            }
            let since = Instant::now();
            self.store.persist(&ready.batch)?;
            metrics::histogram!("boxoffice_arbiter_persist_duration_seconds")
                .record(since.elapsed().as_secs_f64());
            fail_point("node.after_persist");
            if compacts {
                fail_point("node.after_compact");
            }
            let mut output = self.driver.persisted()?;
            fail_point("node.after_apply");
            self.sender.send(std::mem::take(&mut output.messages));
            fail_point("node.after_send");
            // Before the replies, so that a browser's next request finds its new session.
            self.publish_status();
            self.process_output(output, &mut regions);
        }
        self.publish_status();
        self.note_leadership();
        for region in regions {
            self.notify_region(&region);
        }
        Ok(())
    }

    fn handle(&mut self, request: NodeRequest) {
        match request {
            NodeRequest::Raft(messages) => self.receive_messages(messages),
            NodeRequest::Unreachable(id) => self.driver.unreachable(id),
            NodeRequest::SnapshotSent { to, arrived } => self.driver.snapshot_sent(to, arrived),
            NodeRequest::Propose { reply, .. } if !self.serves() => {
                drop(reply.send(Err(self.not_leader())));
            }
            NodeRequest::Propose { payload, reply } => {
                let follow_up = ProposalWaiter::follow_up(&payload);
                match self.propose(*payload) {
                    Ok(id) => self.proposals.add(id, ProposalWaiter::Request { reply, follow_up }),
                    Err(unavailable) => drop(reply.send(Err(unavailable))),
                }
            }
            NodeRequest::Heartbeat(request) => {
                let (heartbeat, reply) = *request;
                self.handle_heartbeat(heartbeat, reply);
            }
            NodeRequest::Read { consistency, read } => self.read(consistency, read),
            NodeRequest::Members { change, reply } => {
                let id = self.next_id();
                match self.driver.change_members(id, change) {
                    Ok(_) => self.proposals.add(id, ProposalWaiter::Members(reply)),
                    Err(refused) => drop(reply.send(Ok(Err(refused)))),
                }
            }
            NodeRequest::TransferRequest { to, reply } => drop(reply.send(self.transfer(to))),
            NodeRequest::ClaimTickets { pool, wanted, reply } => {
                let spare = self.serves().then(|| self.claim_tickets(pool, wanted));
                drop(reply.send(spare.ok_or_else(|| self.not_leader())));
            }
            NodeRequest::ClaimSeats { concert, seats, reply } => {
                let now_ms = view::now_ms(self.started);
                self.leader.claim_seats(self.driver.machine(), now_ms, concert, &seats);
                drop(reply.send(Ok(())));
            }
            NodeRequest::Drawn { region, draws } => {
                let now_ms = view::now_ms(self.started);
                self.leader.note_drawn(self.driver.machine(), region, &draws, now_ms);
            }
            NodeRequest::Stop { reply } => self.stop_reply = Some(reply),
        }
    }

    pub(super) fn step(&mut self, message: Message) {
        if self.driver.is_plausible(&message) {
            self.driver.step(message);
        } else {
            let (from, kind) = (message.from, message.msg_type);
            tracing::warn!(from, kind, "raft.implausible_message_dropped");
        }
    }

    pub(super) fn next_id(&mut self) -> ProposalId {
        self.last_proposal += 1;
        ProposalId(u128::from(self.process_id) << 64 | u128::from(self.last_proposal))
    }

    fn known_leader(&self) -> Option<KnownLeader> {
        let id = self.driver.leader();
        let configured = self.config.bootstrap.members.get(&id);
        let address = self.driver.machine().members().get(&id).or(configured);
        (id != 0).then(|| KnownLeader { id, address: address.cloned() })
    }

    /// Whether this node leads, and the cluster is founded: the log records its members' disks.
    pub(super) fn serves(&self) -> bool {
        self.driver.leads() && self.driver.machine().is_bootstrapped()
    }

    pub(super) fn not_leader(&self) -> NodeUnavailable {
        let other = self.known_leader().filter(|leader| leader.id != self.driver.id());
        NodeUnavailable::NotLeader(other)
    }

    pub(super) fn propose(&mut self, payload: EntryPayload) -> Result<ProposalId, NodeUnavailable> {
        let entry = LogEntry::new(view::wall_ms(), payload).encode();
        let bytes = entry.map_err(|_| NodeUnavailable::Busy)?;
        let id = self.next_id();
        match self.driver.propose(id, bytes) {
            Ok(LogPosition { .. }) => Ok(id),
            Err(ProposalRefused::NotLeader(_)) => Err(self.not_leader()),
            Err(ProposalRefused::Busy) => Err(NodeUnavailable::Busy),
        }
    }

    fn transfer(&mut self, to: Option<u64>) -> Result<Option<u64>, NodeUnavailable> {
        if !self.driver.leads() {
            return Err(self.not_leader());
        }
        let own = self.driver.id();
        let voters = self.driver.members().voters;
        let others = voters.into_iter().filter(|voter| *voter != own);
        let target = match to {
            Some(to) => others.into_iter().find(|voter| *voter == to),
            None => others.max_by_key(|voter| self.driver.matched(*voter)),
        };
        if let Some(target) = target {
            self.driver.transfer(target);
        }
        Ok(target)
    }

    fn read(&mut self, consistency: ReadConsistency, read: ReadCallback) {
        match consistency {
            ReadConsistency::Stale => read(Ok(&self.view())),
            _ if !self.serves() => read(Err(self.not_leader())),
            ReadConsistency::Leader => read(Ok(&self.view())),
            ReadConsistency::Linearizable => self.read_linearizably(read),
        }
    }

    fn read_linearizably(&mut self, read: ReadCallback) {
        let id = self.next_id();
        self.driver.read(id);
        self.reads.add(id, read);
    }

    pub(super) fn view(&self) -> NodeView<'_> {
        NodeView::of(&self.driver, &self.leader, &self.sales, &self.disks.heard_at, self.started)
    }

    fn on_tick(&mut self, now: Instant) {
        self.proposals.expire(now);
        let unanswered = self.reads.expire(now);
        let ids = (0..unanswered).map(|_| self.next_id()).collect::<Vec<_>>();
        for id in &ids {
            self.driver.read(*id);
        }
        self.reads.retry(now, ids);
        self.answer_expired_polls(now);
        if self.driver.leads() {
            self.promote_learner();
        }
    }

    /// Handles what was committed; adds the regions that have to be notified to `regions`.
    fn process_output(
        &mut self,
        output: DriverOutput<AppliedEntry>,
        regions: &mut BTreeSet<RegionId>,
    ) {
        let mut applied_here = BTreeMap::new();
        let now_ms = view::now_ms(self.started);
        let members = self.driver.machine().members().clone();
        let mut members_changed = false;
        for committed in output.committed {
            match committed {
                CommittedEntry::Applied { at, applied } => {
                    metrics::counter!("boxoffice_arbiter_entries_applied_total").increment(1);
                    self.sales.record(&applied.changes.sold);
                    self.leader.applied(self.driver.machine(), now_ms, &applied.changes);
                    if applied.changes.all_regions {
                        regions.extend(self.long_polls.regions());
                    }
                    regions.extend(applied.changes.regions_to_notify());
                    if let EntryOutcome::Quota(outcomes) = &applied.outcome {
                        Self::warn_of_totals(outcomes);
                    }
                    applied_here.insert(at.index, applied);
                }
                CommittedEntry::Members { .. } | CommittedEntry::Installed { .. } => {
                    members_changed = true;
                }
            }
        }
        for outcome in &output.acknowledged {
            let finished = self.proposals.finish(outcome, &mut applied_here);
            if let Some((command, applied)) = finished {
                self.follow_up(&command, &applied, now_ms);
            }
        }
        for read in self.reads.take_answered(&output.reads) {
            read(Ok(&self.view()));
        }
        let machine = self.driver.machine();
        if members_changed || !applied_here.is_empty() || members != *machine.members() {
            self.sender.set_members(&member_addresses(&self.config, machine));
        }
    }

    /// Forgets what this node learned as leader, and refers waiting regions to the new one.
    fn note_leadership(&mut self) {
        let leads = self.driver.leads();
        if leads == self.was_leader {
            return;
        }
        self.was_leader = leads;
        tracing::info!(
            node = self.driver.id(),
            term = self.driver.term(),
            leads,
            "raft.leadership_changed"
        );
        self.leader.resign();
        self.leader.note_election(view::now_ms(self.started), uuid::Uuid::new_v4().as_u64_pair().1);
        for poll in self.long_polls.clear() {
            drop(poll.reply.send(Err(self.not_leader())));
        }
    }

    fn publish_status(&mut self) {
        let status = ArbiterNodeStatus {
            id: self.driver.id(),
            term: self.driver.term(),
            applied: self.driver.applied().index,
            leads: self.driver.leads(),
            leader: self.known_leader(),
            recovering: self.driver.machine().issuer().recovering().is_some(),
            disk: self.disks.own,
            member_disks: self.driver.machine().member_disks().clone(),
            revoked_keys: self.driver.machine().revoked_keys().keys().copied().collect(),
            has_caught_up: self.driver.applied().term == self.driver.term(),
            team: self.driver.machine().team().clone(),
            shop: self.driver.machine().shop().clone(),
        };
        if **self.status.read() != status {
            *self.status.write() = Arc::new(status);
        }
    }
}

/// The members' addresses in the log; of members that it does not know, those in the configuration.
fn member_addresses(
    config: &ArbiterNodeConfig,
    state: &ReplicatedState,
) -> Vec<(u64, MemberAddress)> {
    let mut members = config.bootstrap.members.clone();
    members.extend(state.members().iter().map(|(id, address)| (*id, address.clone())));
    members.into_iter().collect()
}
