//! The leader with numbered seats, and regions whose databases are holders in memory.

mod choice;
mod continuation;

use std::collections::BTreeMap;

use arbiter_api::{ChangeCursor, PoolStock};
use arbiter_raft::raft::StateMachine as _;
use quota_protocol::{
    ActionEffect, CommandOutcome, DatabaseIdentity, Holder, HolderAction, Incarnation, OrderId,
    PoolId, QuotaCommand, RegionId, SeatRun, SeatSet, Tickets,
    holder::SliceSeats,
    message::{PoolReport, QueueDemand},
    policy::{RebalancingPolicy, recalled_seats, seats_to_return},
};
use region_api::{
    SeatMap, Timestamp,
    seat_map::{SeatBlock, SeatPlan},
};

use super::{ChangedPools, QuotaLeader};
use crate::{
    log_entry::{EntryPayload, LogEntry, OperatorCommand, OperatorRequest, OperatorRequestId},
    state::{EntryOutcome, ReplicatedState},
};

const DRAW_AT_MS: u64 = 1_893_456_000_000;
const HALL: &str = "0-19,21-40,42-999";
const EAST: usize = 0;
const WEST: usize = 1;

fn pool() -> PoolId {
    "hall/A".parse().unwrap()
}

fn seats(text: &str) -> SeatSet {
    text.parse().unwrap()
}

/// A leader and two regions. Messages travel only when a test says so.
struct Cluster {
    state: ReplicatedState,
    leader: QuotaLeader,
    holders: Vec<Holder>,
    cursors: [Option<ChangeCursor>; 2],
    demands: [QueueDemand; 2],
    now_ms: u64,
}

impl Cluster {
    fn new() -> Self {
        let mut cluster = Self {
            state: ReplicatedState::default(),
            leader: QuotaLeader::new(RebalancingPolicy::default()),
            holders: Vec::new(),
            cursors: [None; 2],
            demands: Default::default(),
            now_ms: 0,
        };
        for (system, name) in [(1, "east"), (2, "west")] {
            let identity = DatabaseIdentity { system, timeline: 1, copy: 1 };
            let mut holder = Holder::new(name.parse().unwrap(), identity);
            let current = cluster.state.issuer().current_registration(&holder.region());
            let register = QuotaCommand::Register(holder.registration_request(&current));
            let outcome = cluster.apply(vec![register]).remove(0);
            let CommandOutcome::Registered(accepted) = outcome else { panic!("{outcome:?}") };
            holder.apply(accepted.epoch, &HolderAction::Adopt(accepted)).unwrap();
            cluster.holders.push(holder);
        }
        cluster.leader.begin_answers(&cluster.state, 0);
        cluster
    }

    fn with_seats(all: &str) -> Self {
        let mut cluster = Self::new();
        cluster.create(pool(), seats(all));
        cluster
    }

    fn create(&mut self, pool: PoolId, all: SeatSet) {
        let total = Tickets::of_seats(&all);
        self.apply(vec![QuotaCommand::CreatePool { pool, total, seats: Some(all) }]);
    }

    fn commit(&mut self, payload: EntryPayload) -> EntryOutcome {
        let entry = LogEntry::new(DRAW_AT_MS - 3_600_000, payload).encode().unwrap();
        let applied = self.state.apply(&entry).unwrap();
        self.leader.applied(&self.state, self.now_ms, &applied.changes);
        applied.outcome
    }

    fn apply(&mut self, commands: Vec<QuotaCommand>) -> Vec<CommandOutcome> {
        let outcome = self.commit(EntryPayload::Quota(commands));
        let EntryOutcome::Quota(outcomes) = outcome else { panic!("{outcome:?}") };
        outcomes
    }

    fn order(&mut self, id: u128, order: OperatorCommand) {
        let (id, who) = (OperatorRequestId(id), "ann".to_owned());
        self.commit(EntryPayload::Request(OperatorRequest { id, who, order }));
    }

    fn id(&self, region: usize) -> RegionId {
        self.holders[region].region()
    }

    fn act(&mut self, region: usize, action: HolderAction) -> ActionEffect {
        let holder = &mut self.holders[region];
        holder.apply(holder.epoch().unwrap(), &action).unwrap()
    }

    fn report(&mut self, region: usize) {
        let demand = self.demands[region].clone();
        let mut report = self.holders[region].report(|_| demand.clone()).unwrap();
        if report.pools.is_empty() {
            let counters = Default::default();
            report.pools.push(PoolReport {
                pool: pool(),
                counters,
                demand,
                returning: None,
                taken: None,
            });
        }
        let order = self.state.concert(&pool().concert);
        if order.is_some_and(|order| order.definition.seat_choice.is_some()) {
            report.pools[0].taken = self.holders[region].seats(&pool()).map(SliceSeats::taken);
        }
        self.leader.receive_report(self.now_ms, report);
    }

    /// What a round proposes, a heartbeat interval later.
    fn round(&mut self) -> Vec<QuotaCommand> {
        self.now_ms += 1_000;
        [EAST, WEST].into_iter().for_each(|region| self.report(region));
        self.leader.round(&self.state, self.now_ms).entries.concat()
    }

    fn commit_round(&mut self) {
        let commands = self.round();
        self.apply(commands);
    }

    fn answer(&self, region: usize) -> ChangedPools {
        self.leader.changed_pools(&self.state, &self.id(region), self.cursors[region], &[])
    }

    /// The region takes its answer, and returns what it is asked for.
    fn deliver(&mut self, region: usize) {
        let ChangedPools { answer, span, .. } = self.answer(region);
        self.cursors[region] = Some(span.end());
        let update = answer.into_parts().unwrap().1;
        self.act(region, HolderAction::Deliver(update.clone()));
        for slice in update.slices {
            let holder = &self.holders[region];
            let requested = slice.return_up_to.saturating_sub(holder.counters(&pool()).returned);
            let (free, demand) = (self.free(region), &self.demands[region]);
            let recalled = recalled_seats(&free, &slice.recall.unwrap_or_default(), demand);
            let seats = seats_to_return(&free, requested, demand).union(&recalled);
            if !seats.is_empty() {
                self.act(region, HolderAction::ReturnSeats { pool: pool(), seats });
            }
        }
    }

    fn return_seats(&mut self, region: usize, requested: Tickets) {
        let seats = seats_to_return(&self.free(region), requested, &self.demands[region]);
        if !seats.is_empty() {
            self.act(region, HolderAction::ReturnSeats { pool: pool(), seats });
        }
    }

    fn exchange(&mut self) {
        self.commit_round();
        [EAST, WEST].into_iter().for_each(|region| self.deliver(region));
    }

    fn settle(&mut self) {
        (0..4).for_each(|_| self.exchange());
    }

    fn free(&self, region: usize) -> SeatSet {
        self.holders[region].seats(&pool()).map(|seats| seats.free.clone()).unwrap_or_default()
    }

    /// A party waits until its region has seats for it, and holds them.
    fn hold(&mut self, region: usize, order: OrderId, quantity: u32) -> SeatRun {
        let tickets = Tickets::from_u32(quantity);
        let head_quantities = vec![tickets];
        self.demands[region] =
            QueueDemand { queued: tickets, head_quantities, ..QueueDemand::default() };
        if self.free(region).longest_run() < quantity {
            // As in a node, short runs go back unasked.
            self.return_seats(region, Tickets::ZERO);
        }
        for _ in 0..8 {
            if self.free(region).longest_run() < quantity {
                self.exchange();
            }
        }
        let seats = &self.state.issuer().pools()[&pool()].seats;
        assert!(self.free(region).longest_run() >= quantity, "{quantity} in {region}: {seats:?}");

        self.demands[region] = QueueDemand::default();
        self.act(region, HolderAction::Hold { pool: pool(), order, tickets });
        self.holders[region].order_seats()[&order]
    }

    fn freeze(&mut self) {
        self.apply(vec![QuotaCommand::Freeze { pool: pool() }]);
    }

    fn longest_run(&self) -> Option<u32> {
        let issuer = self.state.issuer();
        PoolStock::of(issuer, &issuer.pools()[&pool()]).longest_run
    }
}

fn grants(commands: &[QuotaCommand]) -> Vec<String> {
    let seats = commands.iter().filter_map(|command| match command {
        QuotaCommand::GrantUpTo { seats, .. } => Some(seats.as_ref().unwrap().to_string()),
        _ => None,
    });
    seats.collect()
}

#[test]
fn seats_are_not_proposed_again_until_their_grants_are_applied_or_seem_lost() {
    let mut cluster = Cluster::with_seats(HALL);
    assert_eq!(grants(&cluster.round()), ["0-19", "21-40"]);
    cluster.leader.rebalance([pool()]);
    let soon = cluster.leader.round(&cluster.state, cluster.now_ms + 100).entries.concat();
    assert!(grants(&soon).is_empty(), "{soon:?}");

    cluster.commit_round();
    cluster.deliver(WEST);
    assert_eq!(cluster.free(WEST), seats("21-40"));
}

#[test]
fn the_whole_set_travels_only_until_the_grant_is_reported() {
    let mut cluster = Cluster::with_seats(HALL);
    cluster.commit_round();
    assert_eq!(cluster.answer(EAST).answer.slices[0].seats, Some(seats("0-19")));
    cluster.deliver(EAST);
    cluster.commit_round();
    let slice = cluster.answer(EAST).answer.slices.remove(0);
    assert_eq!((slice.seats, slice.accepted), (None, Some(Tickets::ZERO)));
}

#[test]
fn an_operator_pulls_the_seats_of_a_frozen_pool_back_and_the_region_hears_of_it_at_once() {
    let mut cluster = Cluster::with_seats(HALL);
    cluster.settle();
    cluster.freeze();
    let (east, all) = (cluster.id(EAST), Tickets::from_u32(20));
    cluster.leader.begin_manual_transfer(&cluster.state, cluster.now_ms, pool(), (east, None), all);
    cluster.deliver(EAST);
    assert!(!cluster.leader.has_changes(&east, cluster.cursors[EAST]));

    cluster.commit_round();
    assert!(cluster.leader.has_changes(&east, cluster.cursors[EAST]));
    cluster.settle();
    let pool_seats = cluster.state.issuer().pools()[&pool()].seats.clone().unwrap();
    assert!(pool_seats.unallocated.contains_all(&seats("0-19")), "{pool_seats:?}");
}

#[test]
fn an_operator_moves_seats_from_one_region_to_another() {
    let mut cluster = Cluster::with_seats(HALL);
    cluster.settle();
    let (places, five) = ((cluster.id(EAST), Some(cluster.id(WEST))), Tickets::from_u32(5));
    cluster.leader.begin_manual_transfer(&cluster.state, cluster.now_ms, pool(), places, five);
    cluster.settle();
    assert_eq!((cluster.free(EAST), cluster.free(WEST)), (seats("5-19"), seats("0-4,21-40")));
}

#[test]
fn a_move_to_a_region_without_a_database_holds_up_no_other_grant() {
    let mut cluster = Cluster::with_seats(HALL);
    cluster.settle();
    let north = "north".parse().unwrap();
    cluster.apply(vec![QuotaCommand::AddRegion { region: north }]);
    let (places, five) = ((cluster.id(EAST), Some(north)), Tickets::from_u32(5));
    cluster.leader.begin_manual_transfer(&cluster.state, cluster.now_ms, pool(), places, five);
    cluster.settle();

    let (queued, head_quantities) = (Tickets::from_u32(50), vec![Tickets::from_u32(2)]);
    cluster.demands[WEST] = QueueDemand { queued, head_quantities, ..QueueDemand::default() };
    cluster.settle();
    assert!(cluster.free(WEST).count() >= 50, "{:?}", cluster.free(WEST));
}

#[test]
fn the_longest_run_is_named_only_while_no_region_can_have_an_unsold_seat() {
    let mut cluster = Cluster::with_seats("0-2,4");
    cluster.demands[WEST] = QueueDemand {
        queued: Tickets::from_u32(3),
        head_quantities: vec![Tickets::from_u32(3)],
        ..QueueDemand::default()
    };
    assert_eq!(cluster.longest_run(), Some(3));
    cluster.commit_round();
    assert_eq!(cluster.longest_run(), None, "a grant is on its way");

    cluster.freeze();
    cluster.deliver(WEST);
    let (order, tickets) = (OrderId::new(1), Tickets::from_u32(3));
    cluster.act(WEST, HolderAction::Hold { pool: pool(), order, tickets });
    cluster.settle();
    assert_eq!(cluster.longest_run(), None, "the hold may end");
    cluster.act(WEST, HolderAction::Sell { order });
    cluster.commit_round();
    assert_eq!(cluster.answer(EAST).stock[&pool()].longest_run, Some(1));

    cluster.deliver(EAST);
    cluster.act(WEST, HolderAction::Refund { order });
    cluster.commit_round();
    assert_eq!(cluster.answer(EAST).stock[&pool()].longest_run, None, "refunded seats are free");
    cluster.act(WEST, HolderAction::ReturnSeats { pool: pool(), seats: seats("0-2") });
    let (floors, returns): (Vec<_>, Vec<_>) =
        cluster.round().into_iter().partition(|it| matches!(it, QuotaCommand::RaiseFloors { .. }));
    cluster.apply(floors);
    assert_eq!(cluster.longest_run(), None, "a return is open");
    cluster.apply(returns);
    assert_eq!(cluster.longest_run(), Some(3));

    let incarnation = Incarnation::default().following(5);
    cluster.apply(vec![QuotaCommand::BeginRecovery { incarnation, regions: Vec::new() }]);
    assert_eq!(cluster.longest_run(), None, "a backup does not know the latest returns");
}

#[test]
fn in_a_small_hall_every_party_that_fits_is_seated_at_the_end_of_a_free_run() {
    for hall in ["0-5", "0-7", "0-3,5-11", "0-4,6-10,12-14", "0-11,13-24"] {
        // Four orders, each with three bits for its region and size. Then a bit for a release.
        for choices in (0..1_u32 << 13).step_by(37) {
            let (mut cluster, mut free) = (Cluster::with_seats(hall), seats(hall));
            let mut holds = Vec::new();
            for step in 0..4_u32 {
                let bits = choices >> (3 * step);
                let (region, quantity) = (bits as usize % 2, bits / 2 % 4 + 1);
                if step == 2 && choices >> 12 == 1 {
                    let (region, order, run) = holds.remove(0);
                    cluster.act(region, HolderAction::Release { order });
                    free.insert(run);
                }
                if quantity > free.longest_run() {
                    continue;
                }

                cluster.settle();
                let order = OrderId::new(u128::from(step) + 1);
                let run = cluster.hold(region, order, quantity);
                let is_at_end = free.runs().iter().any(|it| it.first == run.first);
                assert!(is_at_end, "{hall}, choices {choices}: {run:?} of {free}");
                free.remove(run);
                holds.push((region, order, run));
            }
        }
    }
}

#[test]
fn large_sets_of_seats_end_a_page_early() {
    let mut cluster = Cluster::new();
    let all: SeatSet = (0..60_000).map(|block| SeatRun::new(3 * block, 2)).collect();
    let (region, granted) = (cluster.id(EAST), Tickets::of_seats(&all));
    let epoch = cluster.holders[EAST].epoch().unwrap();
    for name in ["a/A", "b/A", "c/A"] {
        let (pool, seats) = (name.parse().unwrap(), Some(all.clone()));
        cluster.create(pool, all.clone());
        cluster.apply(vec![QuotaCommand::GrantUpTo { region, epoch, pool, granted, seats }]);
    }

    let (mut received, mut pages) = (BTreeMap::new(), Vec::new());
    for _ in 0..2 {
        let ChangedPools { answer, span, .. } = cluster.answer(EAST);
        assert!(serde_json::to_vec(&answer).unwrap().len() < 2_000_000);
        pages.push((answer.slices.len(), span.is_last));
        received.extend(answer.slices.into_iter().map(|slice| (slice.pool, slice.seats)));
        cluster.cursors[EAST] = Some(span.end());
    }
    assert_eq!(pages, [(2, false), (1, true)]);
    assert_eq!(received.into_values().collect::<Vec<_>>(), vec![Some(all); 3]);
}

/// A concert whose entry is open, and whose regions wait a minute for each other.
fn cluster_with_draw() -> Cluster {
    let names = (1..=100).map(|name| name.to_string()).collect();
    let block = SeatBlock::new(String::new(), "A".to_owned(), names, &[]);
    let map = SeatMap::new(&SeatPlan::new(vec![block])).unwrap();
    let before = |ms| Timestamp::from_ms(DRAW_AT_MS - ms);
    let definition = serde_json::json!({"title": "A night", "sale_opens_at": before(60_000),
        "seat_map": map.id(),
        "draw": {"entry_opens_at": before(600_000), "draw_at": before(0), "wait_ms": 60_000},
        "tiers": [{"tier": "A", "price": {"amount": 100, "currency": "EUR"}, "total": 100,
            "seats": "0-99"}]});
    let definition = Box::new(serde_json::from_value(definition).unwrap());

    let mut cluster = Cluster::new();
    cluster.order(1, OperatorCommand::PutSeatMap { map });
    cluster.order(2, OperatorCommand::PutConcert { concert: pool().concert, definition });
    cluster.leader.plan_upcoming_sales(&cluster.state, before(0), 0);
    cluster.demands[EAST] = QueueDemand { queued: Tickets::from_u32(30), ..QueueDemand::default() };
    let east = cluster.id(EAST);
    cluster.leader.note_drawn(&cluster.state, east, &[pool().concert], 0);
    cluster.settle();
    assert_eq!((cluster.free(EAST), cluster.free(WEST)), (SeatSet::EMPTY, SeatSet::EMPTY));
    cluster
}

#[test]
fn a_draw_gets_no_seat_until_all_regions_have_drawn() {
    let mut cluster = cluster_with_draw();
    let west = cluster.id(WEST);
    cluster.leader.note_drawn(&cluster.state, west, &[pool().concert], cluster.now_ms);
    cluster.settle();
    assert!(cluster.free(EAST).count() >= 30, "{:?}", cluster.free(EAST));
}

#[test]
fn a_draw_gets_its_seats_once_the_time_for_a_missing_region_is_over() {
    let mut cluster = cluster_with_draw();
    let later = Timestamp::from_ms(DRAW_AT_MS + 60_000);
    cluster.leader.plan_upcoming_sales(&cluster.state, later, cluster.now_ms);
    cluster.settle();
    assert!(cluster.free(EAST).count() >= 30, "{:?}", cluster.free(EAST));
}

#[test]
fn regions_get_exactly_the_seats_of_their_winners_wherever_these_are() {
    for won in [["0-3,12-14", "4-6,8-11"], ["0-6,8-14,16-22,24-30", ""]] {
        let mut cluster = Cluster::with_seats("0-6,8-14,16-22,24-30");
        cluster.settle();
        assert!(!cluster.free(WEST).is_empty());

        let won = won.map(seats);
        cluster.demands = won.clone().map(|seats| QueueDemand {
            queued: Tickets::of_seats(&seats),
            won_seats: Some(seats).filter(|seats| !seats.is_empty()),
            ..QueueDemand::default()
        });
        for _ in 0..2 {
            // These regions return seats only with an answer that names the pool.
            cluster.cursors = [None; 2];
            cluster.settle();
        }
        assert_eq!([EAST, WEST].map(|region| cluster.free(region)), won);
    }
}
