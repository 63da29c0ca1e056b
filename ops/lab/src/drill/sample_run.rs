//! A recorded run for unit tests.

use super::catalogue::Drill;
use super::record::{
    BooksResult, BuyerAnswers, DoorResult, DrillRecord, DrillSetup, FaultTimes, RecordedSale,
    RegionSales,
};
use super::timeline::TimelineEvent;
use crate::full_cluster::RunMode;

/// Region east stops at 5 s; its repair begins at 9 s and takes a second. Every region sells two
/// tickets each 100 ms, to buyers who joined a second before.
pub(super) fn recorded_run() -> DrillRecord {
    let sale = |sold_ms| RecordedSale {
        joined_ms: sold_ms - 1_000,
        held_ms: sold_ms - 500,
        sold_ms,
        tickets: 2,
    };
    let steady = |region: &str| RegionSales {
        region: region.to_owned(),
        sales: (0..200).map(|at| sale(at * 100)).collect(),
    };
    let mut east = steady("east");
    east.sales.retain(|sale| !(5_000..10_000).contains(&sale.sold_ms));
    DrillRecord {
        claims: Drill::find("redis-kill", 1).unwrap().claims,
        setup: DrillSetup { mode: RunMode::Processes, seed: 1, links: String::new(), waiting: 100 },
        waiting_at_fault: 100,
        sold_while_stopped: None,
        lone_buyer_ms: None,
        violations: Vec::new(),
        arrivals_end_ms: 19_000,
        timeline: vec![TimelineEvent {
            at_ms: 5_700,
            is_report: true,
            text: "east is not ready: redis".to_owned(),
        }],
        fault: FaultTimes {
            begun_ms: 5_000,
            broken_ms: None,
            struck_ms: 5_000,
            repair_ms: 9_000,
            ready_ms: 10_000,
        },
        regions: vec![east, steady("west"), steady("south")],
        buyers: BuyerAnswers { arrived: 570, sold: 520, ..BuyerAnswers::default() },
        door: Some(DoorResult { returned: 70, scanned: 70, kept: 70, ..DoorResult::default() }),
        sabotage: None,
        books: BooksResult::default(),
        wrong_figures: Vec::new(),
        overload: None,
        machine: Default::default(),
    }
}
