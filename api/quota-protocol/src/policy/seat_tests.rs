//! Which seats the regions get.

use proptest::{prelude::*, test_runner::RngSeed};

use super::*;
use crate::{
    SeatRun, SeatSet, counters::SliceCounters, ids::RegionId, message::QueueDemand,
    tickets::Tickets,
};

fn region(index: usize) -> RegionId {
    RegionId::new(["a", "b", "c"][index]).unwrap()
}

/// Blocks of these lengths.
fn hall(lengths: &[u32]) -> SeatSet {
    let runs = lengths.iter().scan(0, |first, length| {
        *first += length + 1;
        Some(SeatRun::new(*first - length - 1, *length))
    });
    runs.collect()
}

/// A region with `free` seats, whose queue repeats `head` so many `times`.
fn stock(free: u32, head: &[u32], times: u32, waited_ms: u64) -> RegionStock {
    let granted = Tickets::from_u32(free);
    let demand = QueueDemand {
        queued: Tickets::from_u32(head.iter().sum::<u32>() * times),
        head_quantities: head.iter().copied().map(Tickets::from_u32).collect(),
        waited_ms,
        rate_per_min: Tickets::ZERO,
        won_seats: None,
        wishes: Vec::new(),
    };
    let counters = SliceCounters { granted, ..SliceCounters::ZERO };
    RegionStock { granted, counters, demand, weight: 1, ..RegionStock::default() }
}

fn idle(free: u32) -> RegionStock {
    stock(free, &[], 0, 0)
}

fn plan(grantable: &SeatSet, stocks: Vec<RegionStock>, is_drawn: bool) -> SeatMoves {
    let total = Tickets::of_seats(grantable);
    let regions = stocks.into_iter().enumerate().map(|(index, stock)| (region(index), stock));
    let view = PoolView { grantable: total, regions: regions.collect(), ..PoolView::default() };
    let supply = SeatSupply { grantable, total, is_drawn };
    plan_seat_moves(&view, supply, &PlannerMemory::default(), &RebalancingPolicy::default()).0
}

fn seats_of(planned: &SeatMoves) -> [SeatSet; 3] {
    [0, 1, 2].map(|index| planned.seats.get(&region(index)).cloned().unwrap_or_default())
}

#[test]
fn quiet_regions_take_turns_at_the_best_runs_for_a_small_reserve() {
    let planned = plan(&hall(&[10; 100]), vec![idle(0), idle(0), idle(0)], false);
    let seats = seats_of(&planned).map(|seats| seats.to_string());
    assert_eq!(seats, ["0-9,33-42", "11-20,44-53", "22-31,55-64"]);
}

#[test]
fn a_rush_gets_one_portion_for_those_who_have_waited_longest() {
    let queues = vec![stock(0, &[2], 4_500, 999), stock(0, &[2], 500, 999), stock(0, &[2], 50, 99)];
    let planned = plan(&hall(&[10; 1_000]), queues, false);
    assert_eq!(seats_of(&planned).map(|seats| seats.count()), [450, 50, 0]);
    assert_eq!(planned.pause_ms, RebalancingPolicy::default().round_trip_ms);
}

#[test]
fn the_winners_of_a_draw_get_their_seats_at_once_and_from_the_whole_hall() {
    let queues = vec![stock(0, &[2], 450, 999), stock(0, &[2], 50, 999), idle(20)];
    let planned = plan(&hall(&[10; 100]), queues, true);
    let [many, few, _] = seats_of(&planned);
    assert_eq!((many.count(), few.count(), planned.pause_ms), (900, 100, 0));
    for (tenth, run) in (0..).zip(few.runs()) {
        assert_eq!(run.first / 110, tenth, "{few}");
    }
}

#[test]
fn a_high_rate_does_not_give_one_region_more_than_a_portion() {
    let mut busy = idle(0);
    busy.demand.rate_per_min = Tickets::from_u32(10_000_000);
    let planned = plan(&hall(&[10; 1_000]), vec![busy, idle(20), idle(20)], false);
    let count = seats_of(&planned)[0].count();
    assert!((100..=520).contains(&count), "{count}");
}

#[test]
fn a_region_that_sells_little_leaves_the_best_runs_to_the_others() {
    let with_sales = |free, sold| {
        let (mut stock, sold) = (idle(free), Tickets::from_u32(sold));
        stock.granted += sold;
        stock.counters =
            SliceCounters { granted: stock.granted, held_in: sold, sold, ..stock.counters };
        stock
    };
    let regions = vec![with_sales(20, 900), with_sales(0, 50), with_sales(20, 50)];
    // Until it has sold half of its grant, the others have sold 150 seats beyond their reserves.
    assert_eq!(
        seats_of(&plan(&hall(&[10; 1_000]), regions, false))[1].to_string(),
        "165-174,176-185"
    );
}

#[test]
fn a_draw_keeps_up_to_two_seats_of_a_run_from_its_winners() {
    let margins = [1, 2, 3, 4, 5, 6, 7, 20].map(|length| draw_margin(&hall(&[length])));
    assert_eq!(margins, [0, 0, 1, 1, 1, 2, 2, 1]);
}

#[test]
fn single_seats_go_only_to_a_buyer_of_one_ticket() {
    let (singles, pairs) = (hall(&[1; 40]), || stock(0, &[2; 30], 10, 9_000));
    assert_eq!(plan(&singles, vec![pairs(), idle(0), idle(0)], false).moves, []);

    let planned = plan(&singles, vec![pairs(), stock(0, &[1], 1, 5), idle(0)], false);
    assert_eq!(seats_of(&planned).map(|seats| seats.to_string()), ["", "0", ""]);
}

#[test]
fn spare_seats_are_collected_if_no_run_of_the_pool_fits() {
    let planned = plan(&hall(&[3, 3]), vec![stock(0, &[4], 1, 50), idle(1), idle(20)], false);
    let request = |index, up_to| PlannedMove::RequestReturn {
        region: region(index),
        return_up_to: Tickets::from_u32(up_to),
    };
    assert_eq!(planned.moves, [request(1, 1), request(2, 20)]);
}

#[test]
fn a_grant_is_never_shorter_than_the_smallest_request() {
    let planned = plan(&hall(&[2, 6]), vec![stock(3, &[4], 1, 50)], false);
    assert_eq!(seats_of(&planned)[0].to_string(), "3-6");
}

#[test]
fn no_run_is_cut_for_a_reserve() {
    for (rows, reserves) in [
        (&[6][..], ["", "", ""]),
        (&[8, 2], ["9-10", "", ""]),
        (&[25; 3], ["0-24", "26-50", "52-76"]),
        (&[60; 9], ["0-59", "61-120", "122-181"]),
    ] {
        let planned = plan(&hall(rows), vec![idle(0), idle(0), idle(0)], false);
        assert_eq!(seats_of(&planned).map(|seats| seats.to_string()), reserves, "{rows:?}");
    }
    assert_eq!(seats_of(&plan(&hall(&[50]), vec![idle(0)], false))[0], hall(&[50]));
}

#[test]
fn a_waiting_pair_gets_the_end_of_a_run_and_leaves_no_single_seat() {
    for (rows, pair) in [(&[6][..], "0-1"), (&[100], "0-1"), (&[3, 6], "4-5"), (&[3, 3], "0-1")] {
        let planned = plan(&hall(rows), vec![idle(0), stock(0, &[2], 1, 5), idle(0)], false);
        assert_eq!(seats_of(&planned).map(|seats| seats.to_string()), ["", pair, ""], "{rows:?}");
    }
}

#[test]
fn a_region_is_asked_for_all_its_spare_seats_and_only_if_buyers_need_some() {
    let moves = |other| plan(&SeatSet::EMPTY, vec![idle(12), other], false).moves;
    let all = PlannedMove::RequestReturn { region: region(0), return_up_to: Tickets::from_u32(12) };
    assert_eq!(moves(idle(0)), []);
    assert_eq!(moves(stock(0, &[2], 1, 5)), [all]);
}

#[test]
fn a_region_is_asked_for_no_seats_while_a_grant_is_on_its_way() {
    let awaiting = RegionStock { granted: Tickets::from_u32(11), ..idle(4) };
    assert_eq!(plan(&hall(&[1]), vec![awaiting, stock(0, &[2], 1, 5)], false).moves, []);
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn grants_name_as_many_seats_as_they_add_and_share_none(
        lengths in prop::collection::vec(1..30_u32, 0..40),
        queues in prop::collection::vec(
            (0..40_u32, prop::collection::vec(1..8_u32, 0..4), 1..50_u32, 0..3_000_u64),
            3,
        ),
        is_drawn: bool,
    ) {
        let stocks: Vec<_> = queues.iter().map(|it| stock(it.0, &it.1, it.2, it.3)).collect();
        let mut left = hall(&lengths);
        let planned = plan(&left, stocks.clone(), is_drawn);
        for (index, seats) in seats_of(&planned).iter().enumerate() {
            prop_assert!(left.contains_all(seats));
            left = left.difference(seats);
            let granted = stocks[index].granted + Tickets::of_seats(seats);
            let grant = PlannedMove::Grant { region: region(index), granted };
            prop_assert_eq!(planned.moves.contains(&grant), !seats.is_empty());
        }
    }
}
