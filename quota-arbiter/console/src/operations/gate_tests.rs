//! The console's figures from a leader's real state: gates, channels and unserved buyers.

use std::{collections::BTreeMap, time::Instant};

use arbiter_api::{
    overview::SalesActivity,
    vitals::{NodeVitals, QueueVitals},
};
use arbiter_common::{node_reports::RegionVitals, sales_history::SalesHistory, view::NodeView};
use arbiter_raft::{
    raft::{RaftDriver, RaftSettings, StateMachine as _},
    store::StoredRaftState,
};
use arbiter_state::{leader::QuotaLeader, log_entry::LogEntry, state::ReplicatedState};
use askama::Template as _;
use quota_protocol::{RegionReport, policy::RebalancingPolicy};
use serde_json::{Value, json};

use super::overview_page::OverviewPage;
use crate::{
    contents::{readiness::ReadinessFacts, sale_facts::SaleFacts, sales_overview::describe},
    parts::controls::ConcertControls,
    roles::ConsoleRole,
    selling::report_page::{ReportFigures, ReportPage},
};

/// The gate `door` has 40 visitors and had 60 more. A channel has 30 of the 500 tickets of `demo`.
fn state() -> ReplicatedState {
    let order = |order: Value| {
        let id = uuid::Uuid::new_v4().to_string();
        json!({"request": {"id": id, "who": "ann", "order": order}})
    };
    let put = |concert: &str, total: u64, gate: Value| {
        let tier = json!({"tier": "A", "price": {"amount": 0, "currency": "EUR"}, "total": total});
        order(json!({"put_concert": {"concert": concert, "definition": {"title": concert,
            "sale_opens_at": "1970-01-01T00:00:00Z", "hold_ms": 180_000, "gate": gate,
            "tiers": [tier]}}}))
    };
    let counters = json!({"granted": 50, "returned": 0, "held_in": 100, "released": 60,
        "sold": 0, "refunded": 0});
    let mut state = ReplicatedState::default();
    for work in [
        put("door", 100, json!({"shop_url": "https://shop.example/?a&b", "admit_per_min": 20})),
        put("demo", 500, Value::Null),
        order(json!({"set_channel":
            {"pool": "demo/A", "channel": "agency", "request": {"given": 30, "limit": 50}}})),
        json!({"quota": [
            {"register": {"region": "east", "incarnation": 0, "epoch_as_read": 0,
                "identity": "1:1:00000000000000000000000000000001", "database": null}},
            {"grant_up_to": {"region": "east", "epoch": 1, "pool": "door/A", "granted": 50}},
            {"raise_floors": {"heard":
                [{"region": "east", "epoch": 1, "pool": "door/A", "counters": counters}]}},
        ]}),
    ] {
        let entry = LogEntry::new(5, serde_json::from_value(work).unwrap());
        state.apply(&entry.encode().unwrap()).unwrap();
    }
    state
}

/// Reads from a leader to which east has just reported 9,000 people at the gate.
fn with_view(read: impl FnOnce(&NodeView<'_>, &dyn Fn(Option<&str>) -> SaleFacts)) {
    let stored = StoredRaftState::first(vec![1], state().snapshot());
    let driver = RaftDriver::new(RaftSettings::new(1), stored, ReplicatedState::default()).unwrap();
    let (region, mut leader) =
        ("east".parse().unwrap(), QuotaLeader::new(RebalancingPolicy::default()));
    let current = driver.machine().issuer().current_registration(&region);
    let (incarnation, epoch) = (current.incarnation, current.epoch);
    leader.receive_report(0, RegionReport { region, incarnation, epoch, pools: Vec::new() });
    // The heartbeat is a little newer than the vitals.
    leader.note_waiting_buyers(region, 9_005);
    let queue =
        QueueVitals { concert: "door".parse().unwrap(), waiting: 9_000, typical_wait_ms: None };
    let vitals = RegionVitals(vec![NodeVitals {
        queues: vec![queue],
        ..super::render_tests::current_node()
    }]);

    let (sales, heard_at) = (SalesHistory::default(), BTreeMap::<u64, Instant>::new());
    let view = NodeView::of(&driver, &leader, &sales, &heard_at, std::time::Instant::now());
    read(&view, &|concert| {
        let (concert, vitals) = (concert.map(|it| it.parse().unwrap()), [(region, vitals.clone())]);
        let facts = SaleFacts::of(&view, concert, vitals.into()).unwrap();
        SaleFacts { elected_age_ms: 3_600_000, ..facts }
    });
}

/// Whether the console finds unserved buyers of `demo` after these reports of east. Each has the
/// smallest request, the time that the first has waited, and the released tickets.
fn finds_unserved_buyers(reports: &[(u64, u64, u64)]) -> bool {
    let stored = StoredRaftState::first(vec![1], state().snapshot());
    let driver = RaftDriver::new(RaftSettings::new(1), stored, ReplicatedState::default()).unwrap();
    let (region, mut leader) =
        ("east".parse().unwrap(), QuotaLeader::new(RebalancingPolicy::default()));
    let current = driver.machine().issuer().current_registration(&region);
    let (incarnation, epoch) = (current.incarnation, current.epoch);
    for (quantity, waited_ms, released) in reports {
        let row = json!({"pool": "demo/A",
            "counters": {"granted": 2, "returned": 0, "held_in": 2, "released": released,
                "sold": 0, "refunded": 0},
            "demand": {"queued": quantity, "head_quantities": [quantity], "waited_ms": waited_ms,
                "rate_per_min": 0}});
        let pools = vec![serde_json::from_value(row).unwrap()];
        leader.receive_report(0, RegionReport { region, incarnation, epoch, pools });
    }
    let queue = QueueVitals { concert: "demo".parse().unwrap(), waiting: 1, typical_wait_ms: None };
    let vitals = RegionVitals(vec![NodeVitals {
        queues: vec![queue],
        ..super::render_tests::current_node()
    }]);

    let (sales, heard_at) = (SalesHistory::default(), BTreeMap::<u64, Instant>::new());
    let view = NodeView::of(&driver, &leader, &sales, &heard_at, Instant::now());
    SaleFacts::of(&view, None, [(region, vitals)].into()).unwrap().has_unserved_buyers
}

#[test]
fn a_buyer_is_unserved_only_if_free_tickets_fit_and_have_had_time_to_arrive() {
    assert!(finds_unserved_buyers(&[(470, 60_000, 0)]));
    assert!(!finds_unserved_buyers(&[(471, 60_000, 0)]), "too few are free");
    assert!(!finds_unserved_buyers(&[(2, 1_000, 0)]), "the buyer has just joined");
    assert!(!finds_unserved_buyers(&[(2, 60_000, 0), (2, 61_000, 2)]), "a hold has just ended");
}

#[test]
fn a_gate_has_visitors_instead_of_sales_and_its_queue_raises_no_alarm() {
    with_view(|view, facts| {
        let all = describe(&facts(None), None);
        assert_eq!((all.stock.total, all.stock.held, all.in_channels), (470, 0, Some(30)));
        assert_eq!((all.alarms.len(), all.concerts.len(), all.gates[0].visitors), (0, 1, 40));
        let page = OverviewPage::new(&all, None, true).render().unwrap();
        assert!(page.contains("470 tickets on sale, and 30 more in channels"), "{page}");

        let sale = facts(Some("door"));
        let (gate, order) = (describe(&sale, None), sale.only.as_ref().unwrap());
        assert_eq!((gate.activity, &gate.alarms[..]), (SalesActivity::Selling, &[][..]));
        let controls = Some(ConcertControls::new(order, sale.meta.as_of));
        let page = OverviewPage::new(&gate, controls, true).render().unwrap();
        for words in ["40 visitors are admitted", "40 of at most 100", "at most 20", "/?a&#38;b"] {
            assert!(page.contains(words), "{words}: {page}");
        }
        assert!(["> sold", "paid", "provider"].iter().all(|word| !page.contains(word)), "{page}");

        let readiness = ReadinessFacts {
            order,
            sale: &sale,
            provider_calls_per_s: None,
            certificate_expires_at: None,
            reported: BTreeMap::new(),
            plan: None,
        };
        let checks: Vec<_> = readiness.checks().into_iter().map(|(name, _)| name).collect();
        assert_eq!(checks[..3], ["Times", "Gate", "Regions"]);

        for (concert, words) in [("door", "100 <span>visits"), ("demo", "these</dt><dd>500")] {
            let order = view.state().concert(&concert.parse().unwrap()).unwrap();
            let report = ReportPage::new(ReportFigures::of(
                view,
                order,
                ConsoleRole::of(Default::default()),
            ))
            .render()
            .unwrap();
            assert!(report.contains(words), "{report}");
        }
    });
}
