//! The main screen with many regions and concerts.

use std::{collections::BTreeMap, time::Instant};

use arbiter_api::{
    ConcertOrder,
    limits::REPORTED_QUEUES_MAX,
    vitals::{NodeVitals, QueueVitals, RegionFault},
};
use arbiter_common::{node_reports::RegionVitals, sales_history::SalesHistory, view::NodeView};
use arbiter_raft::{
    raft::{RaftDriver, RaftSettings},
    store::StoredRaftState,
};
use arbiter_state::{leader::QuotaLeader, state::ReplicatedState};
use askama::Template as _;
use quota_protocol::{
    Issuer, PoolId, QuotaCommand, RegionId, Tickets, message::DatabaseRegistration,
    policy::RebalancingPolicy,
};

use super::{overview_page::OverviewPage, readiness_tests::order};
use crate::contents::{sale_facts::SaleFacts, sales_overview::describe};

/// An arbiter's knowledge, without its thread.
struct LargeSale {
    driver: RaftDriver<ReplicatedState>,
    vitals: BTreeMap<RegionId, RegionVitals>,
}

impl LargeSale {
    /// Each region has ten tickets of each concert on sale, long queues, and a fault.
    fn new(regions: usize, on_sale: usize, announced: usize) -> Self {
        let named = |order: &ConcertOrder, name: String| ConcertOrder {
            concert: name.parse().unwrap(),
            ..order.clone()
        };
        let (open, later) =
            (order("a", "2020-01-01T00:00:00Z"), order("a", "2999-01-01T00:00:00Z"));
        let open = (0..on_sale).map(|n| named(&open, format!("open-{n}"))).collect::<Vec<_>>();
        let later = (0..announced).map(|n| named(&later, format!("later-{n}")));
        let (mut issuer, mut vitals) = (Issuer::default(), BTreeMap::new());
        let pool =
            |order: &ConcertOrder| PoolId { concert: order.concert, tier: "A".parse().unwrap() };
        for order in &open {
            issuer.apply(&QuotaCommand::CreatePool {
                pool: pool(order),
                total: Tickets::from_u32(8_000),
                seats: None,
            });
        }
        for region in (0..regions).map(|n| format!("region-number-{n}").parse().unwrap()) {
            issuer.apply(&QuotaCommand::AddRegion { region });
            issuer.apply(&QuotaCommand::Register(DatabaseRegistration {
                region,
                identity: "7:1:000102030405060708090a0b0c0d0e0f".parse().unwrap(),
                incarnation: issuer.incarnation(),
                epoch_as_read: issuer.current_registration(&region).epoch,
                database: None,
            }));
            let (epoch, granted) =
                (issuer.current_registration(&region).epoch, Tickets::from_u32(10));
            for order in &open {
                issuer.apply(&QuotaCommand::GrantUpTo {
                    region,
                    epoch,
                    pool: pool(order),
                    granted,
                    seats: None,
                });
            }
            let queues = open.iter().take(REPORTED_QUEUES_MAX).map(|order| QueueVitals {
                concert: order.concert,
                waiting: 100_000,
                typical_wait_ms: Some(60_000),
            });
            let (queues, faults) = (queues.collect(), vec![RegionFault::Redis]);
            let node = NodeVitals { queues, faults, ..super::render_tests::current_node() };
            vitals.insert(region, RegionVitals(vec![node]));
        }
        let state = ReplicatedState::with(issuer, open.iter().cloned().chain(later));
        let driver = RaftDriver::new(RaftSettings::new(1), StoredRaftState::default(), state);
        Self { driver: driver.unwrap(), vitals }
    }

    fn page(&self) -> String {
        let leader = QuotaLeader::new(RebalancingPolicy::default());
        let (sales, heard_at) = (SalesHistory::default(), BTreeMap::new());
        let view =
            NodeView::of(&self.driver, &leader, &sales, &heard_at, std::time::Instant::now());
        let overview = describe(&SaleFacts::of(&view, None, self.vitals.clone()).unwrap(), None);
        OverviewPage::new(&overview, None, true).render().unwrap()
    }
}

#[test]
fn thirty_regions_and_2_000_of_100_000_concerts_give_a_page_below_100_kb() {
    let page = LargeSale::new(30, 2_000, 98_000).page();
    for part in ["2,000 concerts on sale", "16,000,000 tickets", "0 to 20,000", "region-number-29"]
    {
        assert!(page.contains(part), "{part}\n{page}");
    }
    let files = [include_str!("../../web/console.css"), include_str!("../../web/console.js")];
    let bytes = page.len() + files.concat().len();
    assert!(bytes < 100_000, "{bytes} bytes");
}

/// One pass over 100,000 concerts takes many times as long as the whole small page. The quickest of
/// alternating rounds is the same on a busy machine.
#[test]
fn concerts_that_are_not_on_sale_cost_the_page_nothing() {
    let sales = [LargeSale::new(1, 2, 0), LargeSale::new(1, 2, 100_000)];
    let mut quickest = [f64::MAX; 2];
    for _ in 0..100 {
        for (sale, quickest) in sales.iter().zip(&mut quickest) {
            let begun = Instant::now();
            assert!(sale.page().contains("2 concerts on sale"));
            *quickest = quickest.min(begun.elapsed().as_secs_f64());
        }
    }
    assert!(quickest[1] < 3.0 * quickest[0], "{quickest:?}");
}
