//! The exchange of changes between a region and the leader, and which pools the leader plans.

use std::assert_matches;
use std::collections::BTreeMap;

use arbiter_api::{
    ChangeCursor, ChangeLog, ChangeSpan, SpanOrder,
    limits::{POOLS_BEFORE_SALE_MS, POOLS_PER_PAGE_MAX},
};
use arbiter_raft::raft::StateMachine as _;
use proptest::prelude::*;
use quota_protocol::{
    DatabaseIdentity, DatabaseRegistration, Epoch, Incarnation, PoolId, QuotaCommand, RegionId,
    RegionReport, SliceCounters, Tickets,
    message::{DatabaseState, PoolReport, QueueDemand},
    policy::RebalancingPolicy,
    registration_exchange::RegistrationExchange,
    wire::RegisterResponse,
};
use region_api::Timestamp;

use super::{ChangedPools, QuotaLeader};
use crate::{
    log_entry::{EntryPayload, LogEntry, OperatorCommand, OperatorRequest, OperatorRequestId},
    state::{EntryOutcome, ReplicatedState},
};

/// When the sales of [`Arbiter::announce`] open: 2030-01-01.
const OPENS_AT_MS: u64 = 1_893_456_000_000;

fn east() -> RegionId {
    "east".parse().unwrap()
}

fn pool(number: usize) -> PoolId {
    format!("c{number}/A").parse().unwrap()
}

fn granted(tickets: u32) -> SliceCounters {
    SliceCounters { granted: Tickets::from_u32(tickets), ..SliceCounters::ZERO }
}

fn report(rows: impl IntoIterator<Item = (PoolId, SliceCounters)>) -> RegionReport {
    let row = |(pool, counters)| PoolReport {
        pool,
        counters,
        demand: QueueDemand::default(),
        returning: None,
        taken: None,
    };
    let (incarnation, epoch) = (Incarnation::default(), Epoch::new(1));
    RegionReport { region: east(), incarnation, epoch, pools: rows.into_iter().map(row).collect() }
}

/// A leader whose proposals are applied at once, and one registered region.
struct Arbiter {
    state: ReplicatedState,
    leader: QuotaLeader,
    now_ms: u64,
}

impl Arbiter {
    fn new() -> Self {
        let leader = QuotaLeader::new(RebalancingPolicy::default());
        let mut arbiter = Self { state: ReplicatedState::default(), leader, now_ms: 0 };
        arbiter.register(0, None);
        arbiter
    }

    fn apply(&mut self, payload: EntryPayload) -> EntryOutcome {
        let applied = self.state.apply(&LogEntry::new(5, payload).encode().unwrap()).unwrap();
        self.leader.applied(&self.state, self.now_ms, &applied.changes);
        applied.outcome
    }

    fn register(&mut self, epoch: u64, database: Option<DatabaseState>) -> RegisterResponse {
        let registration = DatabaseRegistration {
            region: east(),
            identity: DatabaseIdentity { system: 1, timeline: 1, copy: epoch.into() },
            incarnation: self.state.issuer().incarnation(),
            epoch_as_read: Epoch::new(epoch),
            database,
        };
        let mut exchange = RegistrationExchange::new(registration, 1, POOLS_PER_PAGE_MAX);
        loop {
            let command = exchange.request().clone().into_command().unwrap();
            let done = self.apply(EntryPayload::Quota(vec![command]));
            let EntryOutcome::Quota(mut outcomes) = done else { panic!("{done:?}") };
            let response = RegisterResponse::new(outcomes.remove(0), None, usize::MAX);
            if let Some(result) = exchange.receive(response) {
                return result;
            }
        }
    }

    fn order(&mut self, id: u128, order: OperatorCommand) -> EntryOutcome {
        let (id, who) = (OperatorRequestId(id), "ann".to_owned());
        self.apply(EntryPayload::Request(OperatorRequest { id, who, order }))
    }

    fn announce(&mut self, number: usize) {
        let definition = serde_json::json!({"title": "A night",
            "sale_opens_at": Timestamp::from_ms(OPENS_AT_MS),
            "tiers": [{"tier": "A", "price": {"amount": 100, "currency": "EUR"}, "total": 1000}]});
        let definition = Box::new(serde_json::from_value(definition).unwrap());
        let put = OperatorCommand::PutConcert { concert: pool(number).concert, definition };
        self.order(number as u128, put);
    }

    fn elect(&mut self, random: u64) {
        self.leader.resign();
        self.leader.note_election(self.now_ms, random);
        self.leader.begin_answers(&self.state, self.now_ms);
    }

    /// One heartbeat interval, in which the region reports every grant that it has.
    fn heartbeat(&mut self, wall_ms: u64) {
        self.now_ms += 1_000;
        let issuer = self.state.issuer();
        let rows = issuer.pools().keys().map(|pool| {
            (*pool, SliceCounters { granted: issuer.slice(&east(), pool).granted, ..granted(0) })
        });
        self.leader.receive_report(self.now_ms, report(rows));
        self.leader.plan_upcoming_sales(&self.state, Timestamp::from_ms(wall_ms), self.now_ms);
        for commands in self.leader.round(&self.state, self.now_ms).entries {
            self.apply(EntryPayload::Quota(commands));
        }
    }

    fn answer(&self, cursor: Option<ChangeCursor>) -> ChangedPools {
        self.leader.changed_pools(&self.state, &east(), cursor, &[])
    }
}

#[test]
fn an_announced_concert_gets_pools_and_grants_a_day_before_its_sale() {
    let mut arbiter = Arbiter::new();
    arbiter.announce(0);
    for _ in 0..70 {
        arbiter.heartbeat(OPENS_AT_MS - POOLS_BEFORE_SALE_MS - 1);
    }
    assert!(arbiter.state.issuer().pools().is_empty());
    assert_eq!(arbiter.state.pool(&pool(0)).unwrap().unallocated, Tickets::from_u32(1000));
    for _ in 0..70 {
        arbiter.heartbeat(OPENS_AT_MS - POOLS_BEFORE_SALE_MS);
    }
    assert_eq!(arbiter.state.issuer().slice(&east(), &pool(0)).floor, granted(400));
}

#[test]
fn quiet_pools_are_neither_planned_nor_answered_until_a_new_leader_comes() {
    let mut arbiter = Arbiter::new();
    (0..3).for_each(|number| arbiter.announce(number));
    (0..10).for_each(|_| arbiter.heartbeat(OPENS_AT_MS));
    assert!(arbiter.leader.pool_changes.planned.is_empty());
    let first = arbiter.answer(None);
    let cursor = Some(first.span.end());
    assert_eq!((first.answer.slices.len(), first.stock.len()), (3, 3));
    arbiter.heartbeat(OPENS_AT_MS);
    assert!(arbiter.answer(cursor).answer.slices.is_empty());
    assert!(!arbiter.leader.has_changes(&east(), cursor));

    let (epoch, more) = (Epoch::new(1), Tickets::from_u32(450));
    let grant = QuotaCommand::GrantUpTo {
        region: east(),
        epoch,
        pool: pool(1),
        granted: more,
        seats: None,
    };
    arbiter.apply(EntryPayload::Quota(vec![grant]));
    assert!(arbiter.leader.has_changes(&east(), cursor));
    let next = arbiter.answer(cursor);
    let slices: Vec<_> = next.answer.slices.iter().map(|one| (one.pool, one.granted)).collect();
    assert_eq!(slices, [(pool(1), more)]);
    assert_eq!(arbiter.leader.pool_changes.planned.keys().collect::<Vec<_>>(), [&pool(1)]);

    arbiter.elect(2);
    assert_eq!(arbiter.answer(Some(next.span.end())).answer.slices.len(), 3);
}

#[test]
fn a_row_below_its_floor_is_answered_with_the_floor() {
    let mut arbiter = Arbiter::new();
    arbiter.announce(0);
    (0..10).for_each(|_| arbiter.heartbeat(OPENS_AT_MS));
    let cursor = Some(arbiter.answer(None).span.end());
    arbiter.leader.receive_report(arbiter.now_ms, report([(pool(0), granted(0))]));
    arbiter.leader.round(&arbiter.state, arbiter.now_ms);
    assert_eq!(arbiter.answer(cursor).answer.slices[0].floor, granted(400));
}

#[test]
fn restored_arbiters_register_a_database_with_many_pools_that_their_backup_only_announced() {
    const POOLS: usize = 11_000;
    let mut arbiter = Arbiter::new();
    (0..POOLS).for_each(|number| arbiter.announce(number));
    let backup = arbiter.state.snapshot();
    assert!(backup.len() < 200 * POOLS, "{} bytes", backup.len());
    arbiter.state =
        ReplicatedState::restored(&backup, Incarnation::default(), 7, vec![east()]).unwrap();
    assert_eq!(arbiter.state.usable_version(Incarnation::default(), 5), 0);
    let rows = (0..POOLS).map(|number| (pool(number), granted(400))).collect();
    let registered = arbiter
        .register(2, Some(DatabaseState { epoch: Epoch::new(1), rows, owned: Default::default() }));
    assert_matches!(registered, RegisterResponse::Registered(_));
    arbiter.apply(EntryPayload::Quota(vec![QuotaCommand::FinishRecovery]));
    assert_eq!(arbiter.state.pool(&pool(77)).unwrap().unallocated, Tickets::from_u32(600));
}

#[test]
fn a_write_off_during_a_recovery_needs_the_sales_of_concerts_that_opened_after_the_backup() {
    let mut arbiter = Arbiter::new();
    arbiter.announce(0);
    let backup = arbiter.state.snapshot();
    let mut state =
        ReplicatedState::restored(&backup, Incarnation::default(), 7, vec![east()]).unwrap();
    let write_off =
        QuotaCommand::WriteOff { region: east(), fenced: "burnt".to_owned(), sales: Vec::new() };
    let (id, who) = (OperatorRequestId(9), "ann".to_owned());
    let request = OperatorRequest { id, who, order: OperatorCommand::Quota(write_off) };
    let entry = LogEntry::new(OPENS_AT_MS, EntryPayload::Request(request));
    let outcome = state.apply(&entry.encode().unwrap()).unwrap().outcome;
    assert!(format!("{outcome:?}").contains("SalesMissing(c0/A)"), "{outcome:?}");
}

/// An event between a region and the leader. Messages stay in the network, so each may arrive
/// late, twice or never.
#[derive(Clone, Debug)]
enum ExchangeEvent {
    Change(usize),
    Send,
    ReportArrives(prop::sample::Index),
    AnswerArrives(prop::sample::Index),
    NewLeader,
    NewSession,
}

fn exchange_event() -> impl Strategy<Value = ExchangeEvent> {
    prop_oneof![
        8 => (0..8_usize).prop_map(ExchangeEvent::Change),
        8 => Just(ExchangeEvent::Send),
        8 => any::<prop::sample::Index>().prop_map(ExchangeEvent::ReportArrives),
        8 => any::<prop::sample::Index>().prop_map(ExchangeEvent::AnswerArrives),
        1 => Just(ExchangeEvent::NewLeader),
        1 => Just(ExchangeEvent::NewSession),
    ]
}

/// A region that reports in pages of three rows.
struct Reporter {
    rows: BTreeMap<PoolId, u32>,
    changes: ChangeLog<PoolId>,
    acknowledged: Option<ChangeCursor>,
}

impl Reporter {
    fn next_page(&self) -> (ChangeSpan, RegionReport) {
        let (span, pools) = self.changes.page(self.acknowledged, 3);
        (span, report(pools.into_iter().map(|pool| (pool, granted(self.rows[&pool])))))
    }
}

impl Arbiter {
    /// Takes a report, and checks that no row goes back unless a new table begins.
    fn receive(&mut self, (span, report): (ChangeSpan, RegionReport)) -> Option<ChangeCursor> {
        let before: Vec<_> = (0..8).map(|number| self.reported(&pool(number))).collect();
        if self.leader.receive_changes(0, report, Some(span)) != SpanOrder::First {
            assert!((0..8).all(|number| self.reported(&pool(number)) >= before[number]));
        }
        self.leader.report_cursor(self.state.issuer(), &east())
    }

    fn reported(&self, pool: &PoolId) -> u64 {
        self.leader.row(&east(), pool).map_or(0, |row| row.counters.granted.get())
    }
}

proptest! {
    #[test]
    fn the_leader_gets_every_row_whatever_happens_to_the_messages(
        events in prop::collection::vec(exchange_event(), 0..150),
    ) {
        let mut arbiter = Arbiter::new();
        let mut region =
            Reporter { rows: BTreeMap::new(), changes: ChangeLog::new(0), acknowledged: None };
        let (mut reports, mut answers) = (vec![region.next_page()], vec![None]);
        for (event, random) in events.into_iter().zip(1..) {
            match event {
                ExchangeEvent::Change(number) => {
                    *region.rows.entry(pool(number)).or_default() += 1;
                    region.changes.note(pool(number));
                }
                ExchangeEvent::Send => reports.push(region.next_page()),
                ExchangeEvent::ReportArrives(which) => {
                    answers.push(arbiter.receive(which.get(&reports).clone()));
                }
                ExchangeEvent::AnswerArrives(which) => region.acknowledged = *which.get(&answers),
                ExchangeEvent::NewLeader => arbiter.elect(random),
                ExchangeEvent::NewSession => {
                    region.changes = ChangeLog::new(random);
                    for pool in region.rows.keys() {
                        region.changes.note(*pool);
                    }
                }
            }
        }
        // One exchange finds a gap, and three carry eight rows.
        for _ in 0..4 {
            region.acknowledged = arbiter.receive(region.next_page());
        }
        for (pool, tickets) in &region.rows {
            prop_assert_eq!(arbiter.reported(pool), u64::from(*tickets), "{}", pool);
        }
        prop_assert!(region.next_page().1.pools.is_empty());
    }
}
