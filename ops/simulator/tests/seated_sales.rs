//! Sales of 12,000 numbered seats, with 90 % of the buyers in one region. The buyers of ten sales
//! are counted together: in one sale a small region has only 25 buyers in each tenth.

use quota_simulator::{SeatDemand, SeatedSale, SeatedSaleResults, run_single_seats};

/// Checks what holds for every kind of demand.
fn run_sales(sale: &SeatedSale, count: u64) -> SeatedSaleResults {
    let results = sale.run(0..count);
    assert_eq!((&results.problems, results.passed_over, results.undecided), (&Vec::new(), 0, 0));
    let ranks = &results.ranks;
    assert!(ranks.gap() <= 10.0 && ranks.mean_difference() <= 4.0, "{:.1?}", ranks.by_tenth());
    results
}

#[test]
fn a_rush_leaves_no_seat_and_gives_all_regions_equally_good_ones() {
    assert_eq!(run_sales(&SeatedSale::new(SeatDemand::Rush), 10).seats_left, [0; 10]);
}

#[test]
fn a_tight_sale_leaves_few_seats_and_gives_all_regions_equally_good_ones() {
    let left = run_sales(&SeatedSale::new(SeatDemand::Tight), 10).seats_left;
    assert!(left.iter().sum::<u64>() <= 20 * 10 && left.iter().all(|left| *left <= 50), "{left:?}");
}

#[test]
fn a_rush_leaves_no_seat_if_blocks_are_filled_from_their_middle() {
    let sale = SeatedSale { from_middle: true, seats: 2_000, ..SeatedSale::new(SeatDemand::Rush) };
    let results = sale.run(0..3);
    assert_eq!((results.problems, results.seats_left), (Vec::new(), vec![0; 3]));
}

#[test]
fn the_winners_of_a_draw_get_adjacent_seats_even_if_most_are_parties_of_four() {
    let usual = SeatedSale::new(SeatDemand::Draw);
    for sale in [SeatedSale { orders: vec![5, 15, 5, 70, 3, 2], ..usual.clone() }, usual] {
        assert_eq!(run_sales(&sale, 3).without_seats, [0; 3], "{:?}", sale.orders);
    }
}

/// The measurement can fail.
#[test]
fn large_reserves_give_small_regions_the_better_seats() {
    let sale = SeatedSale { seat_batch: Some(200), ..SeatedSale::new(SeatDemand::Rush) };
    let gap = sale.run(0..1).ranks.gap();
    assert!(gap > 20.0, "{gap}");
}

#[test]
fn single_seats_find_their_buyers_while_pairs_wait_until_the_last_hold_is_sold() {
    for seed in 0..6 {
        let result = run_single_seats(seed % 2 == 0, seed).unwrap();
        assert_eq!((&result.problems, result.pairs_rejected_early), (&Vec::new(), 0));
        assert!(result.single_wait_max_ms <= 2_000, "seed {seed}: {result:?}");
        assert!(result.pairs_rejected_after_ms <= 3_000, "seed {seed}: {result:?}");
    }
}
