//! An arbiter: the real raft driver with the real state, a disk that may be slow, and the leader's
//! work. A crash loses everything that is not on the disk.

use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    fmt,
};

use arbiter_api::PoolStock;
use arbiter_raft::{
    raft::{
        CommittedEntry, DriverOutput, LogPosition, MembershipChange, Message, ProposalId,
        ProposalOutcome, RaftDriver, RaftSettings,
    },
    store::{StoredRaftState, WriteBatch},
};
use arbiter_state::{
    leader::QuotaLeader,
    limits::{BACKGROUND_ENTRIES_MAX, ROUND_MIN_MS},
    log_entry::{EntryPayload, LogEntry, OperatorRequest},
    state::{AppliedEntry, CommandEffect, EntryOutcome, ReplicatedState},
};
use quota_protocol::{
    CommandOutcome, ConcertId, QuotaCommand, RegionId, Tickets, command::CommandRefused,
    holder::HaltReason, policy::RebalancingPolicy, wire::RegisterResponse,
};
use region_api::Timestamp;

use crate::messages::{ArbiterReply, RegionRequest, RequestResult};

/// The time of day at a virtual time. A run begins on 2030-01-01.
pub(crate) fn time_of_day(now_ms: u64) -> Timestamp {
    Timestamp::from_ms(1_893_456_000_000 + now_ms)
}

/// A proposal, with the party that waits for its result.
#[derive(Clone, Debug)]
enum PendingProposal {
    Registration {
        region: usize,
    },
    OperatorRequest {
        number: u64,
    },
    /// A proposal of the leader itself.
    Background,
    Membership,
}

pub(crate) enum ArbiterInput {
    Raft(Box<Message>),
    SnapshotSent { to: u64, arrived: bool },
    Tick,
    Region(RegionRequest),
    Drawn { region: RegionId, draw: ConcertId },
    Operator { number: u64, request: Box<OperatorRequest> },
    ChangeMembers(MembershipChange),
    TransferLeadership { to: u64 },
}

/// Everything that an arbiter sends, and what it applied.
#[derive(Debug, Default)]
pub(crate) struct ArbiterOutput {
    pub(crate) messages: Vec<Message>,
    /// Replies, each with the index of its region.
    pub(crate) replies: Vec<(usize, ArbiterReply)>,
    /// Results, each with the number of the operator's request.
    pub(crate) results: Vec<(u64, RequestResult)>,
    pub(crate) applied: Vec<AppliedDigest>,
    /// The disk has something new to write.
    pub(crate) begins_write: bool,
}

/// Digests of the result of one committed log entry.
#[derive(Debug)]
pub(crate) struct AppliedDigest {
    pub(crate) index: u64,
    /// Compared between arbiters.
    pub(crate) digest: u64,
    /// Part of the run's hash. Leaves out names, so that renaming a type does not change the hash.
    pub(crate) digest_of_numbers: u64,
}

impl AppliedDigest {
    fn new(at: LogPosition, result: &impl fmt::Debug) -> Self {
        let text = format!("{} {result:?}", at.term);
        let numbers = text.bytes().filter(u8::is_ascii_digit);
        Self { index: at.index, digest: fnv1a(text.bytes()), digest_of_numbers: fnv1a(numbers) }
    }
}

fn fnv1a(bytes: impl Iterator<Item = u8>) -> u64 {
    bytes.fold(0xCBF2_9CE4_8422_2325, |hash, byte| {
        (hash ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01B3)
    })
}

pub(crate) struct SimulatedArbiter {
    pub(crate) id: u64,
    disk: StoredRaftState,
    /// `None` while the arbiter is down.
    pub(crate) process: Option<ArbiterProcess>,
}

/// State that a crash loses.
pub(crate) struct ArbiterProcess {
    /// Unique number of the process, so that a write of an earlier one does not end in this one.
    pub(crate) number: u64,
    pub(crate) driver: RaftDriver<ReplicatedState>,
    /// The batch that the disk is writing. The driver waits for it.
    writing: Option<WriteBatch>,
    /// Input that arrived during the write.
    inbox: VecDeque<ArbiterInput>,
    proposals: BTreeMap<ProposalId, PendingProposal>,
    next_proposal: u64,
    leader: QuotaLeader,
    last_round_ms: u64,
    /// Regions whose heartbeat waits for changes, with their index.
    polls: BTreeMap<RegionId, usize>,
}

impl SimulatedArbiter {
    pub(crate) fn new(id: u64, disk: StoredRaftState) -> Self {
        Self { id, disk, process: None }
    }

    pub(crate) fn start(&mut self, number: u64, election_ticks: usize, policy: &RebalancingPolicy) {
        let settings = RaftSettings {
            election_ticks_exact: Some(election_ticks),
            log_size_max_bytes: 30_000,
            log_trail_entries: 20,
            ..RaftSettings::new(self.id)
        };
        let driver = match RaftDriver::new(settings, self.disk.clone(), ReplicatedState::default())
        {
            Ok(driver) => driver,
            Err(error) => panic!("arbiter {} cannot start: {error}", self.id),
        };
        self.process = Some(ArbiterProcess {
            number,
            driver,
            writing: None,
            inbox: VecDeque::new(),
            proposals: BTreeMap::new(),
            next_proposal: 0,
            leader: QuotaLeader::new(policy.clone()),
            last_round_ms: 0,
            polls: BTreeMap::new(),
        });
    }

    /// Loses power. The batch that was being written is on the disk as a whole if `written` is set,
    /// or not at all.
    pub(crate) fn crash(&mut self, written: bool) {
        let batch = self.process.take().and_then(|process| process.writing);
        if let Some(batch) = batch.filter(|_| written) {
            self.disk.apply(&batch);
        }
    }

    pub(crate) fn is_leader(&self) -> bool {
        self.process.as_ref().is_some_and(|process| process.driver.leads())
    }

    /// Handles an input, or keeps it until the disk has finished its write.
    pub(crate) fn receive(&mut self, input: ArbiterInput, now_ms: u64) -> ArbiterOutput {
        let mut output = ArbiterOutput::default();
        let Some(process) = &mut self.process else { return output };
        if process.writing.is_some() {
            process.inbox.push_back(input);
        } else {
            process.handle(input, now_ms, &mut output);
            process.begin_write(now_ms, &mut output);
        }
        output
    }

    /// Continues after the disk has finished its write.
    pub(crate) fn finish_write(&mut self, now_ms: u64) -> ArbiterOutput {
        let mut output = ArbiterOutput::default();
        let Some(process) = &mut self.process else { return output };
        let Some(batch) = process.writing.take() else { return output };
        self.disk.apply(&batch);
        match process.driver.persisted() {
            Ok(persisted) => process.follow(persisted, now_ms, &mut output),
            Err(error) => panic!("arbiter {} stops: {error}", self.id),
        }
        process.begin_write(now_ms, &mut output);
        while !output.begins_write
            && let Some(input) = process.inbox.pop_front()
        {
            process.handle(input, now_ms, &mut output);
            process.begin_write(now_ms, &mut output);
        }
        output
    }
}

impl ArbiterProcess {
    fn begin_write(&mut self, now_ms: u64, output: &mut ArbiterOutput) {
        // As in the server, a round does not wait for the tick if a region is short of tickets.
        if self.driver.leads()
            && self.leader.wants_early_round()
            && now_ms >= self.last_round_ms + ROUND_MIN_MS
        {
            self.run_round(now_ms, output);
        }
        if let Some(work) = self.driver.ready() {
            output.messages.extend(work.messages);
            output.begins_write = true;
            self.writing = Some(work.batch);
        }
    }

    fn new_proposal_id(&mut self) -> ProposalId {
        self.next_proposal += 1;
        let (arbiter, process) = (u128::from(self.driver.id()), u128::from(self.number));
        ProposalId(arbiter << 96 | process << 64 | u128::from(self.next_proposal))
    }

    fn handle(&mut self, input: ArbiterInput, now_ms: u64, output: &mut ArbiterOutput) {
        match input {
            ArbiterInput::Raft(message) => self.driver.step(*message),
            ArbiterInput::SnapshotSent { to, arrived } => self.driver.snapshot_sent(to, arrived),
            ArbiterInput::Tick => {
                self.driver.tick();
                if self.driver.leads() {
                    self.run_round(now_ms, output);
                } else {
                    self.leader.resign();
                    self.polls.clear();
                }
            }
            ArbiterInput::Region(request) => {
                if self.driver.leads() {
                    self.handle_region(request, now_ms, output);
                }
            }
            ArbiterInput::Drawn { region, draw } => {
                self.leader.note_drawn(self.driver.machine(), region, &[draw], now_ms);
            }
            ArbiterInput::Operator { number, request } => {
                let pending = PendingProposal::OperatorRequest { number };
                if !self.propose(now_ms, EntryPayload::Request(*request), pending) {
                    output.results.push((number, RequestResult::Unknown));
                }
            }
            ArbiterInput::ChangeMembers(change) => {
                let id = self.new_proposal_id();
                if self.driver.change_members(id, change).is_ok() {
                    self.proposals.insert(id, PendingProposal::Membership);
                }
            }
            ArbiterInput::TransferLeadership { to } => self.driver.transfer(to),
        }
    }

    fn propose(&mut self, now_ms: u64, payload: EntryPayload, pending: PendingProposal) -> bool {
        let id = self.new_proposal_id();
        let Ok(bytes) = LogEntry::new(now_ms, payload).encode() else { return false };
        let is_proposed = self.driver.propose(id, bytes).is_ok();
        if is_proposed {
            self.proposals.insert(id, pending);
        }
        is_proposed
    }

    fn handle_region(&mut self, request: RegionRequest, now_ms: u64, output: &mut ArbiterOutput) {
        match request {
            RegionRequest::Sync { region, id, report } => {
                // As in the server: a new leader does not know all grants before that.
                if self.driver.applied().term < self.driver.term() {
                    return;
                }
                if let Some(report) = report {
                    self.leader.receive_report(now_ms, *report);
                    self.polls.insert(id, region);
                }
                output.replies.push((region, self.sync_reply(&id)));
            }
            RegionRequest::Register { region, registration } => {
                let payload = EntryPayload::Quota(vec![QuotaCommand::Register(*registration)]);
                self.propose(now_ms, payload, PendingProposal::Registration { region });
            }
        }
    }

    fn sync_reply(&self, region: &RegionId) -> ArbiterReply {
        let issuer = self.driver.machine().issuer();
        let seated = issuer.pools().values().find(|pool| pool.seats.is_some());
        let largest_order = seated.map(|pool| {
            let PoolStock { unsold_at_most, longest_run, .. } = PoolStock::of(issuer, pool);
            longest_run.map_or(unsold_at_most, Tickets::from_u32)
        });
        ArbiterReply::Sync { response: Box::new(self.leader.answer(issuer, region)), largest_order }
    }

    /// One round of the leader: proposes what the reports and the policy call for.
    fn run_round(&mut self, now_ms: u64, output: &mut ArbiterOutput) {
        // Without a majority, proposals would only pile up.
        let is_background =
            |pending: &&PendingProposal| matches!(pending, PendingProposal::Background);
        if self.proposals.values().filter(is_background).count() > BACKGROUND_ENTRIES_MAX {
            return;
        }
        self.last_round_ms = now_ms;
        self.leader.plan_upcoming_sales(self.driver.machine(), time_of_day(now_ms), now_ms);
        let round = self.leader.round(self.driver.machine(), now_ms);
        self.reply_to_polls(round.asked, output);
        for commands in round.entries {
            self.propose(now_ms, EntryPayload::Quota(commands), PendingProposal::Background);
        }
    }

    fn reply_to_polls(
        &self,
        regions: impl IntoIterator<Item = RegionId>,
        output: &mut ArbiterOutput,
    ) {
        for id in regions {
            if let Some(region) = self.polls.get(&id) {
                output.replies.push((*region, self.sync_reply(&id)));
            }
        }
    }

    /// Follows up on what raft has committed.
    fn follow(
        &mut self,
        persisted: DriverOutput<AppliedEntry>,
        now_ms: u64,
        output: &mut ArbiterOutput,
    ) {
        output.messages.extend(persisted.messages);
        let mut results = BTreeMap::new();
        let mut regions_with_changes = BTreeSet::new();
        for committed in persisted.committed {
            match committed {
                CommittedEntry::Applied { at, applied } => {
                    self.leader.applied(self.driver.machine(), now_ms, &applied.changes);
                    regions_with_changes.extend(applied.changes.regions_to_notify());
                    output.applied.push(AppliedDigest::new(at, &applied));
                    results.insert(at.index, applied.outcome);
                }
                CommittedEntry::Members { at, members } => {
                    output.applied.push(AppliedDigest::new(at, &members));
                }
                CommittedEntry::Installed { .. } => {}
            }
        }
        for acknowledged in persisted.acknowledged {
            let (id, result) = match acknowledged {
                ProposalOutcome::Committed { id, at } => (id, results.remove(&at.index)),
                ProposalOutcome::Displaced(id) | ProposalOutcome::Unknown(id) => (id, None),
            };
            if let Some(pending) = self.proposals.remove(&id) {
                acknowledge(pending, result, output);
            }
        }
        if self.driver.leads() {
            self.reply_to_polls(regions_with_changes, output);
        }
    }
}

/// Sends the result of a proposal to the party that waits for it. `None` if it is unknown.
fn acknowledge(pending: PendingProposal, result: Option<EntryOutcome>, output: &mut ArbiterOutput) {
    match pending {
        PendingProposal::Registration { region } => {
            let Some(EntryOutcome::Quota(outcomes)) = result else { return };
            let response = match outcomes.into_iter().next() {
                Some(CommandOutcome::Registered(accepted)) => {
                    RegisterResponse::Registered(accepted)
                }
                Some(CommandOutcome::Refused(CommandRefused::Register(reason))) => {
                    RegisterResponse::Refused(HaltReason::Refused(reason))
                }
                _ => RegisterResponse::ReadAgain,
            };
            output.replies.push((region, ArbiterReply::Register(Box::new(response))));
        }
        PendingProposal::OperatorRequest { number } => {
            let result = match result {
                Some(EntryOutcome::Request(CommandEffect::Quota(outcome))) => {
                    RequestResult::Outcome(outcome)
                }
                Some(EntryOutcome::Repeated(_)) => RequestResult::AppliedBefore,
                _ => RequestResult::Unknown,
            };
            output.results.push((number, result));
        }
        PendingProposal::Background | PendingProposal::Membership => {}
    }
}
