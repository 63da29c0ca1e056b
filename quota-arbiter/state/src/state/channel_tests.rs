//! Totals of gates and of tiers with channels, and acceptance 9: whatever happens to a channel's
//! calls and to the arbiters, sold and given tickets never exceed the hall.

use arbiter_api::channels::ChannelShare;
use arbiter_raft::raft::StateMachine as _;
use proptest::{prelude::*, test_runner::RngSeed};
use quota_protocol::{Incarnation, PoolId};
use serde_json::{Value, json};

use super::{EntryOutcome, ReplicatedState};
use crate::log_entry::LogEntry;

const HALL: u64 = 100;
const CHANNELS: [&str; 2] = ["agency", "shop"];
const IDENTITY: &str = "1:1:00000000000000000000000000000001";

fn pool() -> PoolId {
    "demo/A".parse().unwrap()
}

fn definition(total: u64) -> Value {
    json!({"concert": "demo", "title": "T", "sale_opens_at": "1970-01-01T00:00:00Z",
        "tiers": [{"tier": "A", "price": {"amount": 0, "currency": "EUR"}, "total": total}]})
}

fn gate(capacity: u64) -> Value {
    let mut gate = definition(capacity);
    gate["gate"] = json!({"shop_url": "https://shop.example/", "admit_per_min": 60});
    gate["hold_ms"] = json!(180_000);
    gate
}

fn put(definition: Value) -> Value {
    json!({"put_concert": {"concert": "demo", "definition": definition}})
}

fn set_total(from: u64, to: u64) -> Value {
    json!({"quota": {"set_total": {"pool": "demo/A", "from": from, "to": to}}})
}

fn call(channel: &str, request: Value) -> Value {
    json!({"pool": "demo/A", "channel": channel, "request": request})
}

fn set(request: Value) -> Value {
    json!({"set_channel": call("shop", request)})
}

/// Arbiters with the concert `demo`, and what the region east has in truth.
struct Arbiters {
    state: ReplicatedState,
    epoch: u64,
    granted: u64,
    returned: u64,
}

impl Arbiters {
    fn with(definition: Value) -> Self {
        let mut new = Self { state: ReplicatedState::default(), epoch: 0, granted: 0, returned: 0 };
        new.register(Value::Null);
        assert_eq!(new.order(put(definition)), "");
        new
    }

    /// Returns the refusal, or an empty text.
    fn apply(&mut self, work: Value) -> String {
        let entry = LogEntry::new(5, serde_json::from_value(work).unwrap());
        match self.state.apply(&entry.encode().unwrap()).unwrap().outcome {
            EntryOutcome::Request(effect) if effect.result().refused.is_some() => {
                effect.result().message
            }
            _ => String::new(),
        }
    }

    fn order(&mut self, order: Value) -> String {
        let id = uuid::Uuid::new_v4().to_string();
        self.apply(json!({"request": {"id": id, "who": "ann", "order": order}}))
    }

    fn register(&mut self, database: Value) {
        let read =
            |state: &ReplicatedState| state.issuer().current_registration(&"east".parse().unwrap());
        let before = read(&self.state);
        self.apply(json!({"quota": [{"register": {"region": "east", "identity": IDENTITY,
            "incarnation": before.incarnation, "epoch_as_read": before.epoch,
            "database": database}}]}));
        assert!(read(&self.state).identity.is_some());
        self.epoch = read(&self.state).epoch.get();
    }

    fn grant(&mut self, more: u64) {
        let (epoch, granted) = (self.epoch, self.granted + more);
        self.apply(json!({"quota": [{"grant_up_to":
            {"region": "east", "epoch": epoch, "pool": "demo/A", "granted": granted}}]}));
        let slice = self.state.issuer().slice(&"east".parse().unwrap(), &pool());
        self.granted = self.granted.max(slice.granted.get());
    }

    /// The totals of the definition and of the pool.
    fn totals(&self) -> [u64; 2] {
        let defined = self.state.concert(&pool().concert).unwrap().definition.tiers[0].total;
        [defined, self.state.pool(&pool()).unwrap().total.get()]
    }

    fn share(&self, channel: &str) -> Option<ChannelShare> {
        self.state.channels().share(&pool(), &channel.parse().unwrap())
    }

    fn is_recovering(&self) -> bool {
        self.state.issuer().recovering().is_some()
    }
}

#[test]
fn the_capacity_of_a_full_gate_can_be_lowered_and_only_the_leader_lowers_its_pool() {
    let mut arbiters = Arbiters::with(gate(10));
    arbiters.grant(10);
    for (order, refusal, totals) in [
        (put(gate(4)), "", [4, 10]),
        (set_total(4, 6), "", [6, 10]),
        (set_total(10, 2), "", [2, 10]),
        (set_total(7, 3), "the total is now 10", [2, 10]),
        (set_total(2, 0), "at least 1", [2, 10]),
        (set_total(2, 12), "", [12, 12]),
        (put(gate(5)), "", [5, 12]),
        (set(json!({"limit": 1})), "a gate sells nothing", [5, 12]),
    ] {
        let answer = arbiters.order(order.clone());
        assert!(answer.contains(refusal) && answer.is_empty() == refusal.is_empty(), "{answer}");
        assert_eq!(arbiters.totals(), totals, "{order}");
    }

    arbiters.apply(json!({"quota": [set_total(12, 10)["quota"]]}));
    assert_eq!(arbiters.totals(), [5, 10]);
}

#[test]
fn a_channel_gets_unallocated_tickets_up_to_its_limit_and_no_total_brings_them_back() {
    let mut arbiters = Arbiters::with(definition(HALL));
    arbiters.grant(50);
    let import = json!({"import_concerts":
        {"definitions": [definition(HALL)], "replaces": [definition(70)]}});
    let settle = |stage| json!({"advance_settlement": {"stage": stage, "concerts": ["demo"]}});
    for (order, refusal, total) in [
        (set(json!({"given": 1})), "its limit is 0", 100),
        (set(json!({"limit": 60, "given": 51})), "only 50 are unallocated", 100),
        (set(json!({"limit": 30, "given": 30})), "", 70),
        (set(json!({"given": 31})), "its limit is 30", 70),
        (set(json!({"given": 20})), "", 70),
        (set(json!({"returned": 31})), "must not exceed the 30", 70),
        (put(definition(HALL)), "must stay 70", 70),
        (import, "must stay 70", 70),
        (set_total(70, HALL), "the tier has 100 tickets", 70),
        (set_total(HALL, 29), "channels have 30", 70),
        (set_total(HALL, 110), "", 80),
        // A lower limit takes nothing away, and prevents no return.
        (set(json!({"limit": 5, "returned": 10})), "", 90),
        (settle("settling"), "", 90),
        (set(json!({"returned": 11})), "its settlement has begun", 90),
    ] {
        let answer = arbiters.order(order.clone());
        assert!(answer.contains(refusal) && answer.is_empty() == refusal.is_empty(), "{answer}");
        assert_eq!(arbiters.totals(), [total; 2], "{order}");
    }

    arbiters.order(settle("archived"));
    let archived = arbiters.state.concert(&pool().concert).unwrap().archived_tickets.unwrap();
    assert_eq!((archived.total, archived.in_channels), (90, Some(20)));
    assert!(arbiters.state.channels().is_empty());
}

#[test]
fn a_recovery_takes_counters_only_from_operators_and_a_frozen_hall_can_be_lowered_after_it() {
    let mut sale = SharedSale::new();
    sale.arbiters.grant(20);
    sale.take(0, Step::Backup);
    sale.restore();
    let arbiters = &mut sale.arbiters;
    let own_call = json!({"channel": call("shop", json!({"given": 1}))});
    assert!(arbiters.apply(own_call).contains("after"));
    assert_eq!(arbiters.order(set(json!({"limit": 5, "given": 30}))), "");
    assert_ne!(arbiters.order(set_total(HALL, 60)), "");

    let freeze = |frozen| json!({"freeze_concert": {"concert": "demo", "frozen": frozen}});
    assert_eq!(arbiters.order(freeze(true)), "");
    for name in CHANNELS {
        arbiters.order(json!({"confirm_channel": {"channel": name}}));
        assert!(arbiters.state.channels().knows(&name.parse().unwrap()), "for a repetition");
    }
    arbiters.apply(json!({"quota": ["finish_recovery"]}));
    arbiters.grant(1);
    assert_eq!((arbiters.is_recovering(), arbiters.granted), (false, 20));

    assert_eq!([arbiters.order(set_total(HALL, 60)), arbiters.order(freeze(false))], ["", ""]);
    arbiters.grant(10);
    arbiters.grant(1);
    assert_eq!((arbiters.granted, arbiters.totals()), (30, [30; 2]));
}

/// A channel by its own records. It may have sold all that is confirmed and not returned.
#[derive(Default)]
struct Partner {
    confirmed: u64,
    returned: u64,
    /// Every call that it ever sent. Each may arrive at any time, and again.
    calls: Vec<Value>,
}

#[derive(Clone, Debug)]
enum Step {
    Take(u64),
    Return(u64),
    /// A call, counted from the latest one, and whether its answer arrives.
    Deliver(usize, bool),
    Grant(u64),
    RegionReturns(u64),
    DefineOldTotal,
    Backup,
    Restore,
    EnterCounters,
    FinishRecovery,
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        4 => (1..40_u64).prop_map(Step::Take),
        2 => (1..30_u64).prop_map(Step::Return),
        8 => (0..3_usize, any::<bool>()).prop_map(|(age, answered)| Step::Deliver(age, answered)),
        2 => (0..50_usize).prop_map(|age| Step::Deliver(age, true)),
        3 => (1..40_u64).prop_map(Step::Grant),
        2 => (1..40_u64).prop_map(Step::RegionReturns),
        1 => Just(Step::DefineOldTotal),
        1 => Just(Step::Backup),
        1 => Just(Step::Restore),
        6 => Just(Step::EnterCounters),
        4 => Just(Step::FinishRecovery),
    ]
}

struct SharedSale {
    arbiters: Arbiters,
    partners: [Partner; 2],
    backup: Vec<u8>,
}

impl SharedSale {
    /// The first backup is older than both channels.
    fn new() -> Self {
        let mut arbiters = Arbiters::with(definition(HALL));
        let backup = arbiters.state.to_json();
        for name in CHANNELS {
            arbiters.order(json!({"set_channel": call(name, json!({"limit": 70}))}));
        }
        Self { arbiters, partners: Default::default(), backup }
    }

    fn take(&mut self, index: usize, step: Step) {
        let (arbiters, partner) = (&mut self.arbiters, &mut self.partners[index]);
        let name = CHANNELS[index];
        let counters = |given, returned| call(name, json!({"given": given, "returned": returned}));
        match step {
            Step::Take(more) => {
                partner.calls.push(counters(partner.confirmed + more, partner.returned));
            }
            Step::Return(more) => {
                partner.returned = partner.confirmed.min(partner.returned + more);
                partner.calls.push(counters(partner.confirmed, partner.returned));
            }
            Step::Deliver(age, is_answered) => {
                let Some(call) = partner.calls.iter().rev().nth(age) else { return };
                if arbiters.apply(json!({"channel": call})).is_empty() && is_answered {
                    partner.confirmed = arbiters.share(name).unwrap().given.get();
                }
            }
            Step::Grant(more) => arbiters.grant(more),
            Step::RegionReturns(_) if arbiters.is_recovering() => {}
            Step::RegionReturns(more) => {
                arbiters.returned = arbiters.granted.min(arbiters.returned + more);
                arbiters.apply(json!({"quota": [{"accept_return": {"region": "east",
                    "epoch": arbiters.epoch, "pool": "demo/A", "returned": arbiters.returned}}]}));
            }
            Step::DefineOldTotal => {
                arbiters.order(put(definition(HALL)));
                arbiters.order(set_total(arbiters.totals()[1], HALL));
            }
            Step::Backup => self.backup = arbiters.state.to_json(),
            Step::Restore => self.restore(),
            Step::EnterCounters => {
                let mut entered = counters(partner.confirmed, partner.returned);
                entered["request"]["limit"] = json!(70);
                if arbiters.order(json!({"set_channel": entered})).is_empty() {
                    arbiters.order(json!({"confirm_channel": {"channel": name}}));
                }
            }
            Step::FinishRecovery => drop(arbiters.apply(json!({"quota": ["finish_recovery"]}))),
        }
    }

    fn restore(&mut self) {
        let arbiters = &mut self.arbiters;
        let (last, east): (Incarnation, _) =
            (arbiters.state.issuer().incarnation(), "east".parse().unwrap());
        arbiters.state = ReplicatedState::restored(&self.backup, last, 7, vec![east]).unwrap();
        arbiters.state.await_channels(CHANNELS.map(|name| name.parse().unwrap()));

        let row = json!({"granted": arbiters.granted, "returned": arbiters.returned,
            "held_in": 0, "released": 0, "sold": 0, "refunded": 0});
        arbiters.register(json!({"epoch": arbiters.epoch, "rows": {"demo/A": row}}));
    }

    fn check(&self) {
        let (arbiters, state) = (&self.arbiters, &self.arbiters.state);
        let of_partners: u64 = self.partners.iter().map(|it| it.confirmed - it.returned).sum();
        let grantable = match arbiters.is_recovering() {
            true => 0,
            false => state.pool(&pool()).unwrap().unallocated.get(),
        };
        assert!(arbiters.granted - arbiters.returned + of_partners + grantable <= HALL);
        assert_eq!(arbiters.totals(), [HALL - state.channels().kept(&pool()).get(); 2]);
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 100,
        rng_seed: RngSeed::Fixed(9),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn sold_and_given_tickets_never_exceed_the_hall(
        steps in prop::collection::vec((0..CHANNELS.len(), step()), 150),
    ) {
        let mut sale = SharedSale::new();
        for (index, step) in steps {
            sale.take(index, step);
            sale.check();
        }

        // Every recovery can end. A channel may have to return what the other has taken since.
        for index in [0, 1, 0] {
            sale.take(index, Step::EnterCounters);
        }
        sale.take(0, Step::FinishRecovery);
        sale.check();
        prop_assert!(!sale.arbiters.is_recovering());
    }
}
