//! The simulation of one run: arbiters, regions and network, driven by events in virtual time on
//! one thread. Nothing depends on the machine, on real time or on the order of a hash map, so the
//! same seed always gives the same run.

mod at_rest;
mod buyers;
mod faults;
mod limit_checks;
mod operator;
mod people;
mod people_auditor;
pub(crate) mod region;
pub(crate) mod seat_wishes;
pub(crate) mod seats;

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BinaryHeap},
};

use arbiter_raft::{
    raft::{Message, MessageType, StateMachine},
    store::StoredRaftState,
};
use arbiter_state::state::ReplicatedState;
use quota_protocol::{
    Holder, HolderAction, OrderId, PoolId, SeatSet, Tickets, policy::RebalancingPolicy,
};

use self::{
    limit_checks::{LimitAnswer, LimitQuestion},
    operator::Operator,
    people_auditor::PeopleAuditor,
    region::{QueuedBuyer, SimulatedRegion},
    seat_wishes::WishOutcomes,
};
use crate::{
    SimulationSettings,
    arbiter::{ArbiterInput, ArbiterOutput, SimulatedArbiter},
    auditor::Auditor,
    messages::{ArbiterReply, RegionRequest},
    network::{Network, NetworkNode},
    random::{SeededRandom, mix},
};

const TICK_MS: u64 = 100;
const HEARTBEAT_MS: u64 = 1_000;
const ALLOCATION_MS: u64 = 50;
const OPERATOR_ROUND_MS: u64 = 500;
/// When an arbiter gives up a snapshot that was lost on its way.
const SNAPSHOT_TIMEOUT_MS: u64 = 1_000;

#[derive(Debug)]
pub(crate) enum Event {
    ArbiterTick {
        arbiter: u64,
    },
    ArbiterWritten {
        arbiter: u64,
        process: u64,
    },
    StartArbiter {
        arbiter: u64,
    },
    RaftMessage(Box<Message>),
    /// An arbiter learns whether a snapshot has reached another one.
    SnapshotSent {
        arbiter: u64,
        to: u64,
        arrived: bool,
    },
    Request {
        arbiter: u64,
        request: RegionRequest,
    },
    Reply {
        region: usize,
        reply: ArbiterReply,
    },
    Heartbeat {
        region: usize,
    },
    Allocation {
        region: usize,
    },
    Commit {
        region: usize,
        node_generation: u64,
    },
    StartRegion {
        region: usize,
    },
    /// A payment, the end of a hold, or a refund. It repeats until the region has handled it.
    OrderAction {
        region: usize,
        action: HolderAction,
    },
    /// Random buyers arrive.
    Buyers,
    /// An account joins in a region.
    Join {
        region: usize,
        account: u64,
    },
    LimitQuestion(LimitQuestion),
    LimitAnswer(LimitAnswer),
    /// The time for the answers about a batch of buyers is over.
    LimitTimeout {
        region: usize,
        round: u64,
    },
    /// All processes of a region stop.
    LoseRegion {
        region: usize,
    },
    ReturnRegion {
        region: usize,
    },
    /// A planned buyer of a skewed sale arrives.
    PlannedBuyer {
        region: usize,
        buyer: QueuedBuyer,
    },
    /// The buyer of a hold chooses other seats, and `later` more times after that.
    Wish {
        region: usize,
        order: OrderId,
        later: u8,
    },
    Fault,
    OperatorRound,
}

struct ScheduledEvent {
    at_ms: u64,
    /// Unique, so that simultaneous events have an order.
    number: u64,
    event: Event,
}

impl PartialEq for ScheduledEvent {
    fn eq(&self, other: &Self) -> bool {
        self.number == other.number
    }
}

impl Eq for ScheduledEvent {}

impl PartialOrd for ScheduledEvent {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}

/// The earliest event is the greatest, because `BinaryHeap` pops the greatest.
impl Ord for ScheduledEvent {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        Reverse((self.at_ms, self.number)).cmp(&Reverse((other.at_ms, other.number)))
    }
}

/// The arbiters and the tickets with which a run begins.
pub(crate) struct SimulationStart {
    pub(crate) policy: RebalancingPolicy,
    pub(crate) state: ReplicatedState,
    pub(crate) pools: Vec<PoolId>,
    /// The seats of the first pool, if they are numbered.
    pub(crate) hall: Option<SeatSet>,
}

impl SimulationStart {
    /// Empty arbiters, and two pools without seats.
    pub(crate) fn new(batch: u32) -> Self {
        let batch = Tickets::from_u32(batch);
        let (seat_batch, heartbeat_ms) = (batch, HEARTBEAT_MS);
        Self {
            policy: RebalancingPolicy { batch, seat_batch, heartbeat_ms, ..Default::default() },
            state: ReplicatedState::default(),
            pools: ["demo/A", "demo/B"].iter().filter_map(|pool| pool.parse().ok()).collect(),
            hall: None,
        }
    }
}

pub(crate) struct Simulation {
    pub(crate) settings: SimulationSettings,
    pub(crate) seed: u64,
    pub(crate) random: SeededRandom,
    /// Whether to print what happens.
    trace: bool,
    pub(crate) now_ms: u64,
    events: BinaryHeap<ScheduledEvent>,
    last_event: u64,
    /// Number of events that have happened.
    pub(crate) steps: u64,
    /// Digest of everything that has happened.
    pub(crate) hash: u64,
    pub(crate) network: Network,
    pub(crate) disk_delay_max_ms: u64,
    pub(crate) arbiters: BTreeMap<u64, SimulatedArbiter>,
    pub(crate) next_arbiter: u64,
    arbiter_processes: u64,
    pub(crate) regions: Vec<SimulatedRegion>,
    /// The last backup of each region's database.
    pub(crate) backups: BTreeMap<usize, Holder>,
    policy: RebalancingPolicy,
    pub(crate) auditor: Auditor,
    pub(crate) people_auditor: PeopleAuditor,
    pub(crate) operator: Operator,
    pub(crate) pools: Vec<PoolId>,
    /// Initial seats of the first pool, if they are numbered.
    pub(crate) hall: Option<SeatSet>,
    /// Initial number of tickets in each pool.
    pub(crate) total: Tickets,
    /// No more faults happen.
    pub(crate) is_calm: bool,
    pub(crate) has_refunds: bool,
    /// Regions reject the buyers of seats whom the arbiters' stock can no longer serve.
    pub(crate) rejects_early: bool,
    pub(crate) pays_per_mille: u64,
    pub(crate) added_hold_ms: u64,
    pub(crate) buyers_to_come: u64,
    pub(crate) last_order: u64,
    pub(crate) last_account: u64,
    /// Number of the last check of limits.
    pub(crate) last_check: u64,
    /// Number of the last round of questions about limits.
    pub(crate) last_round: u64,
    pub(crate) last_sale_ms: u64,
    pub(crate) wish_outcomes: WishOutcomes,
}

impl Simulation {
    pub(crate) fn start(
        settings: SimulationSettings,
        SimulationStart { policy, state, pools, hall }: SimulationStart,
        seed: u64,
        trace: bool,
    ) -> Self {
        let regions = (0..settings.regions).filter_map(|index| {
            let id = format!("region-{index}").parse().ok()?;
            Some(SimulatedRegion::new(index, id))
        });
        let mut simulation = Self {
            settings,
            seed,
            random: SeededRandom::new(seed),
            trace,
            now_ms: 0,
            events: BinaryHeap::new(),
            last_event: 0,
            steps: 0,
            hash: 0,
            network: Network::default(),
            disk_delay_max_ms: 5,
            arbiters: BTreeMap::new(),
            next_arbiter: 1,
            arbiter_processes: 0,
            regions: regions.collect(),
            backups: BTreeMap::new(),
            policy,
            auditor: Auditor::default(),
            people_auditor: PeopleAuditor::default(),
            operator: Operator::default(),
            pools,
            hall,
            total: Tickets::from_u32(settings.tickets),
            is_calm: false,
            has_refunds: true,
            rejects_early: false,
            pays_per_mille: 750,
            added_hold_ms: 0,
            buyers_to_come: u64::from(settings.tickets) * 2,
            last_order: 0,
            last_account: 0,
            last_check: 0,
            last_round: 0,
            last_sale_ms: 0,
            wish_outcomes: WishOutcomes::default(),
        };
        simulation.auditor.seated_pool = simulation.seated_pool();
        simulation.add_arbiters(&state);
        for region in 0..settings.regions {
            let delay_ms = simulation.random.below(HEARTBEAT_MS);
            simulation.schedule(delay_ms, Event::Heartbeat { region });
            simulation.schedule(delay_ms, Event::Allocation { region });
        }
        simulation.create_pools();
        simulation.schedule(OPERATOR_ROUND_MS, Event::OperatorRound);
        simulation.schedule(2_000, Event::Buyers);
        simulation.schedule(3_000, Event::Fault);
        if settings.people > 0 && settings.regions > 1 && seed.is_multiple_of(3) {
            let region = simulation.random_region();
            let delay_ms = simulation.random.between(3_000, 12_000);
            simulation.schedule(delay_ms, Event::LoseRegion { region });
        }
        simulation
    }

    /// Prepares a sale to planned buyers, without faults and refunds.
    pub(crate) fn avoid_faults(&mut self) {
        (self.is_calm, self.has_refunds, self.buyers_to_come) = (true, false, 0);
        for region in &mut self.regions {
            region.batch_orders = 500;
        }
    }

    /// Starts three arbiters that found a cluster with the given state.
    pub(crate) fn add_arbiters(&mut self, state: &ReplicatedState) {
        let ids = (self.next_arbiter..self.next_arbiter + 3).collect();
        let disk = StoredRaftState::first(ids, state.snapshot());
        for _ in 0..3 {
            self.add_arbiter(disk.clone());
        }
    }

    pub(crate) fn add_arbiter(&mut self, disk: StoredRaftState) -> u64 {
        let id = self.next_arbiter;
        self.next_arbiter += 1;
        self.arbiters.insert(id, SimulatedArbiter::new(id, disk));
        self.start_arbiter(id);
        let delay_ms = self.random.below(TICK_MS);
        self.schedule(delay_ms, Event::ArbiterTick { arbiter: id });
        id
    }

    pub(crate) fn start_arbiter(&mut self, id: u64) {
        let election_ticks = self.random.between(10, 20) as usize;
        self.arbiter_processes += 1;
        let number = self.arbiter_processes;
        if let Some(arbiter) = self.arbiters.get_mut(&id).filter(|a| a.process.is_none()) {
            arbiter.start(number, election_ticks, &self.policy);
        }
    }

    pub(crate) fn schedule(&mut self, delay_ms: u64, event: Event) {
        self.last_event += 1;
        let (at_ms, number) = (self.now_ms + delay_ms, self.last_event);
        self.events.push(ScheduledEvent { at_ms, number, event });
    }

    pub(crate) fn trace(&self, text: impl FnOnce() -> String) {
        if self.trace {
            eprintln!("{:>7} {}", self.now_ms, text());
        }
    }

    pub(crate) fn add_to_hash(&mut self, value: u64) {
        self.hash = mix(self.hash ^ value);
    }

    /// Handles all events until the given time, or until the first problem.
    pub(crate) fn run_until(&mut self, until_ms: u64) {
        while self.events.peek().is_some_and(|next| next.at_ms <= until_ms) {
            let Some(ScheduledEvent { at_ms, number, event }) = self.events.pop() else { break };
            self.now_ms = at_ms;
            self.steps += 1;
            self.add_to_hash(mix(at_ms) ^ number);
            self.handle(event);
            if !self.auditor.problems.is_empty() {
                return;
            }
        }
        self.now_ms = until_ms;
    }

    fn handle(&mut self, event: Event) {
        match event {
            Event::ArbiterTick { arbiter } => {
                self.send_to_arbiter(arbiter, ArbiterInput::Tick);
                if self.arbiters.contains_key(&arbiter) {
                    self.schedule(TICK_MS, Event::ArbiterTick { arbiter });
                }
            }
            Event::ArbiterWritten { arbiter: id, process: number } => {
                let now_ms = self.now_ms;
                if let Some(arbiter) = self.arbiters.get_mut(&id)
                    && arbiter.process.as_ref().is_some_and(|process| process.number == number)
                {
                    let output = arbiter.finish_write(now_ms);
                    self.handle_output(id, output);
                }
            }
            Event::StartArbiter { arbiter } => self.start_arbiter(arbiter),
            Event::RaftMessage(message) => {
                self.send_to_arbiter(message.to, ArbiterInput::Raft(message));
            }
            Event::SnapshotSent { arbiter, to, arrived } => {
                self.send_to_arbiter(arbiter, ArbiterInput::SnapshotSent { to, arrived });
            }
            Event::Request { arbiter, request } => {
                self.send_to_arbiter(arbiter, ArbiterInput::Region(request));
            }
            Event::Reply { region, reply } => {
                if let ArbiterReply::Sync { largest_order: Some(most), .. } = &reply
                    && self.rejects_early
                {
                    self.regions[region].queue.retain(|buyer| buyer.quantity <= *most);
                }
                self.regions[region].receive(reply);
                self.begin_commit(region);
            }
            Event::Heartbeat { region } => {
                self.regions[region].measure_demand();
                self.send_heartbeat(region);
                self.schedule(HEARTBEAT_MS, Event::Heartbeat { region });
            }
            Event::Allocation { region } => {
                self.allocate(region);
                self.schedule(ALLOCATION_MS, Event::Allocation { region });
            }
            Event::Commit { region, node_generation } => {
                if self.regions[region].node_generation == node_generation {
                    self.commit(region);
                }
            }
            Event::StartRegion { region } => {
                if self.regions[region].node.is_none() {
                    self.regions[region].start_node();
                }
            }
            Event::OrderAction { region, action } => self.handle_order_event(region, action),
            Event::Buyers if self.settings.people > 0 => self.add_random_people(),
            Event::Buyers => self.add_random_buyers(),
            Event::Join { region, account } => self.join(region, account),
            Event::LimitQuestion(question) => self.answer_question(question),
            Event::LimitAnswer(answer) => self.receive_limit_answer(answer),
            Event::LimitTimeout { region, round } => self.end_questions(region, round),
            Event::LoseRegion { region } => self.lose_region(region),
            Event::ReturnRegion { region } => self.return_region(region),
            Event::PlannedBuyer { region, buyer } => self.regions[region].join_queue(buyer),
            Event::Wish { region, order, later } => self.make_wish(region, order, later),
            Event::Fault => {
                if !self.is_calm {
                    let delay_ms = self.cause_fault();
                    self.schedule(delay_ms, Event::Fault);
                }
            }
            Event::OperatorRound => {
                self.run_operator_round();
                self.schedule(OPERATOR_ROUND_MS, Event::OperatorRound);
            }
        }
    }

    /// Delivers an input at once, without the network.
    pub(crate) fn send_to_arbiter(&mut self, id: u64, input: ArbiterInput) {
        let now_ms = self.now_ms;
        if let Some(arbiter) = self.arbiters.get_mut(&id) {
            let output = arbiter.receive(input, now_ms);
            self.handle_output(id, output);
        }
    }

    fn handle_output(&mut self, id: u64, output: ArbiterOutput) {
        let from = NetworkNode::Arbiter(id);
        for message in output.messages {
            let to = NetworkNode::Arbiter(message.to);
            let delays_ms = self.network.delays_ms(from, to, &mut self.random);
            if message.get_msg_type() == MessageType::MsgSnapshot {
                let (to, arrived) = (message.to, !delays_ms.is_empty());
                let delay_ms = delays_ms.first().copied().unwrap_or(SNAPSHOT_TIMEOUT_MS);
                self.schedule(delay_ms, Event::SnapshotSent { arbiter: id, to, arrived });
            }
            for delay_ms in delays_ms {
                self.schedule(delay_ms, Event::RaftMessage(Box::new(message.clone())));
            }
        }
        for (region, reply) in output.replies {
            let to = NetworkNode::Region(region);
            for delay_ms in self.network.delays_ms(from, to, &mut self.random) {
                self.schedule(delay_ms, Event::Reply { region, reply: reply.clone() });
            }
        }
        for entry in &output.applied {
            self.add_to_hash(mix(entry.index) ^ entry.digest_of_numbers);
            self.auditor.check_applied(id, entry);
        }
        let process = self.arbiters.get(&id).and_then(|arbiter| arbiter.process.as_ref());
        let Some(process) = process else { return };
        if !output.applied.is_empty() {
            self.auditor.check_state(process.driver.machine());
        }
        let process = process.number;
        for (number, result) in output.results {
            self.handle_result(number, result);
        }
        if output.begins_write {
            let delay_ms = self.random.between(1, self.disk_delay_max_ms);
            self.schedule(delay_ms, Event::ArbiterWritten { arbiter: id, process });
        }
    }

    pub(crate) fn send_heartbeat(&mut self, region: usize) {
        if let Some(pool) = self.seated_pool() {
            self.regions[region].return_seats(pool, self.now_ms);
        }
        let Some(request) = self.regions[region].heartbeat(self.now_ms) else { return };
        // Only the leader replies.
        let arbiters = self.arbiters.keys().copied().collect::<Vec<_>>();
        for arbiter in arbiters {
            let (from, to) = (NetworkNode::Region(region), NetworkNode::Arbiter(arbiter));
            for delay_ms in self.network.delays_ms(from, to, &mut self.random) {
                self.schedule(delay_ms, Event::Request { arbiter, request: request.clone() });
            }
        }
    }
}
