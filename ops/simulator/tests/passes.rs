//! Passes whose parts are in several regions.

use quota_simulator::{PassBuyer, PassRush, PassSale};

fn buyer(region: usize, pools: impl IntoIterator<Item = u8>) -> PassBuyer {
    let wishes = vec![pools.into_iter().collect()];
    PassBuyer { region, joined_ms: 0, wishes, quantity: 1, hold_ms: 1_000, pays: true }
}

/// One ticket of each pool, which the regions have in turn.
fn last_tickets(regions: u8, pools: u8) -> Vec<Vec<u32>> {
    let slice = |region| (0..pools).map(|pool| u32::from(pool % regions == region)).collect();
    (0..regions).map(slice).collect()
}

#[test]
fn of_regions_that_each_have_a_part_of_the_last_pass_one_holds_it_within_ten_seconds() {
    for (regions, pools) in [(2, 2), (2, 20), (3, 20)] {
        let buyers = (0..regions).map(|region| buyer(region.into(), 0..pools)).collect();
        let sale = PassSale { slices: last_tickets(regions, pools), buyers, cut_ms: 0..0 };
        for seed in 0..20 {
            let result = sale.run(seed);
            let held_at_ms = Vec::from_iter(result.held_at_ms.iter().flatten().copied());
            assert!(matches!(held_at_ms[..], [..10_000]), "{pools} pools, seed {seed}: {result:?}");
            assert_eq!((result.legs, result.stuck_buyers), (pools.into(), 0));
        }
    }
}

#[test]
fn a_pass_without_a_rival_gets_all_its_parts_at_once() {
    let buyers = vec![buyer(2, 0..20)];
    let result = PassSale { slices: last_tickets(3, 20), buyers, cut_ms: 0..0 }.run(0);
    assert!(matches!(result.held_at_ms[..], [Some(..2_000)]), "{result:?}");
}

#[test]
fn a_pass_that_cannot_get_its_saturday_leaves_its_friday_to_another_region() {
    let slices = vec![vec![0, 1], vec![1, 0], vec![0, 0]];
    let waiting = vec![buyer(2, [0]), buyer(1, [0, 1])];
    let cut_off = PassSale { slices, buyers: waiting, cut_ms: 0..600_000 };
    let mut on_hold = PassSale { cut_ms: 0..0, ..cut_off.clone() };
    on_hold.buyers.push(PassBuyer { hold_ms: 600_000, ..buyer(0, [1]) });

    for result in [cut_off.run(0), on_hold.run(0)] {
        assert!(matches!(result.held_at_ms[..], [Some(..15_000), None, ..]), "{result:?}");
    }
}

#[test]
fn passes_that_gave_up_their_parts_collect_them_again_when_a_long_hold_ends() {
    let unpaid = PassBuyer { hold_ms: 60_000, pays: false, ..buyer(0, [18]) };
    let buyers = vec![unpaid, buyer(0, 0..20), buyer(1, 0..20), buyer(2, 5..20)];
    let sale = PassSale { slices: last_tickets(3, 20), buyers, cut_ms: 0..0 };
    for seed in 0..20 {
        let result = sale.run(seed);
        assert_eq!((result.tickets, result.stuck_buyers), (1, 0), "seed {seed}");
        assert!(result.stalled_max_ms < 15_000, "seed {seed}: {result:?}");
    }
}

#[test]
fn no_buyer_of_mixed_trips_waits_for_ever_for_the_last_places_even_after_a_cut() {
    for (pools, places) in [(2, 1), (2, 7), (20, 1), (20, 7)] {
        for cut_ms in [0..0, 8_000..50_000] {
            let rush = PassRush { pools, places, cut_ms };
            let results = rush.measure(0..15);
            assert_eq!(results.stuck_buyers, 0, "{rush:?}");
            assert!(results.stalled_max_ms < 45_000, "{rush:?}: {results:?}");
        }
    }
}

#[test]
fn three_regions_sell_99_percent_of_what_one_region_sells_to_the_same_buyers() {
    for pools in [2, 20] {
        let sold = PassRush { pools, places: 300, cut_ms: 0..0 }.measure(0..5);
        assert_eq!(sold.stuck_buyers, 0);
        assert!(sold.legs * 100 >= sold.legs_of_one_region * 99, "{sold:?}");
        assert!(sold.tickets * 100 >= sold.tickets_of_one_region * 99, "{sold:?}");
    }
}
