//! Every event for a queued reservation changes the document, or takes the link away.

use super::*;
use inventory::catalog::concert_view::ConcertViewParts;
use region_api::wire::{ConcertDefinition, TierDefinition, TrainClass};
use region_api::{Entry, Money, UserHash};
use serde_json::json;
use store::concerts::ConcertRow;
use store::concerts::snapshot::{ConcertSnapshot, GlobalStock, RangeReason, TierStock};

pub(crate) type ViewChange = fn(&mut ConcertViewParts);

const ARRIVAL_MS: u64 = 2_000;

/// A sale in which all 100 tickets of the tiers A and B are held, and 60,000 buyers wait.
pub(crate) fn view(change: impl FnOnce(&mut ConcertViewParts)) -> ConcertView {
    let price: Money = serde_json::from_value(json!({ "amount": 900, "currency": "EUR" })).unwrap();
    let tiers = ["A", "B"].map(|name| TierDefinition::new(name.parse().unwrap(), price, 100));
    let opening = Timestamp::from_ms(1_000);
    let concert = ConcertRow {
        former_windows: Vec::new(),
        concert_id: 1,
        concert: "demo".parse().unwrap(),
        shards: 1,
        hash_key: 1,
        definition: ConcertDefinition::new("Demo".to_owned(), opening, tiers.into()),
        version: 1,
        revised_at: opening,
        previous_starts_at: None,
        closed_at_ms: None,
        cancelled_at_ms: None,
        sale_paused: false,
        notice: None,
        commit_seq: 1,
        halted: None,
        draw: None,
    };
    let stock =
        [0, 1].map(|tier| TierStock { tier, granted: 100, held_in: 100, ..TierStock::default() });
    let mut parts = ConcertViewParts {
        region: "east".parse().unwrap(),
        concert,
        snapshot: ConcertSnapshot { now_ms: 5_000, stock: stock.into(), ..Default::default() },
        shards: vec![ShardProgress { generation: 1, cursor_seq: 100, tail_seq: 60_100 }],
        positions: Default::default(),
        cancelled: Default::default(),
        decided_per_s: 0.0,
    };
    change(&mut parts);
    ConcertView::new(parts)
}

/// Frees 100 tickets of tier A, and lets the queue move.
pub(crate) fn sell_fast(parts: &mut ConcertViewParts) {
    (parts.decided_per_s, parts.snapshot.stock[0].granted) = (5_000.0, 200);
}

fn progress(change: ViewChange) -> QueueProgress {
    build(&view(change), Uuid::nil(), OverloadLevel::Normal)
}

/// A join for two tickets of tier A.
pub(crate) fn buyer(sequence: u64) -> ReservationId {
    ReservationId {
        region: "east".parse().unwrap(),
        concert: "demo".parse().unwrap(),
        entry: Entry::new(0, 1, sequence).unwrap(),
        arrival_ms: ARRIVAL_MS,
        user: UserHash([1; 16]),
        quantity: 2,
        tiers: [0].into_iter().collect(),
        any_quantity: false,
        identity: None,
    }
}

fn reject(parts: &mut ConcertViewParts, from_seq: u64, to_seq: u64, unsold: Option<Vec<u16>>) {
    let reason = RangeReason::SoldOut;
    let range = RejectedRange { shard: 0, generation: 1, from_seq, to_seq, reason, unsold };
    parts.snapshot.rejected_ranges.push(range);
}

#[test]
fn events_for_all_change_the_epoch_and_those_that_end_the_wait_remove_the_link() {
    // The event, whether the epoch stays, and whether the link stays.
    let cases: [(&str, ViewChange, bool, bool); 12] = [
        ("joins", |it| it.shards[0].tail_seq += 9, true, true),
        ("decisions", |it| it.shards[0].cursor_seq += 9, true, true),
        ("sales", |it| it.snapshot.stock[0].sold = 50, true, true),
        ("the last are rejected", |it| reject(it, 60_000, 60_100, None), true, true),
        ("a tier is rejected", |it| reject(it, 101, 60_100, Some(vec![9, 0])), false, true),
        ("pause", |it| it.concert.sale_paused = true, false, true),
        ("notice", |it| it.concert.notice = Some("Soon".to_owned()), false, true),
        ("new definition", |it| it.concert.version += 1, false, true),
        ("one ticket is left", |it| it.snapshot.stock[0].sold = 99, false, false),
        ("close", |it| it.concert.closed_at_ms = Some(4_000), false, false),
        ("cancellation", |it| it.concert.cancelled_at_ms = Some(4_000), false, false),
        ("lost entries", |it| it.shards[0].generation = 2, false, false),
    ];
    for (event, change, keeps_epoch, keeps_link) in cases {
        assert_eq!(progress(change).epoch == progress(|_| ()).epoch, keeps_epoch, "{event}");
        assert_eq!(link(&view(change), &buyer(55_000), None).is_some(), keeps_link, "{event}");
    }
}

#[test]
fn buyers_who_wait_for_holds_get_no_estimate() {
    // The change, and whether the concert and a buyer of tier A have an estimate.
    let cases: [(&str, ViewChange, bool, bool); 5] = [
        ("free tickets", |it| it.snapshot.stock[0].granted = 200, true, true),
        ("all on hold", |_| (), false, false),
        ("one free ticket", |it| it.snapshot.stock[0].granted = 101, false, false),
        ("another tier is free", |it| it.snapshot.stock[1].granted = 200, true, false),
        (
            "most are in the deferred queue",
            |it| (it.snapshot.stock[1].granted, it.snapshot.deferred_queue.count) = (200, 70_000),
            false,
            false,
        ),
    ];
    for (case, change, of_concert, of_buyer) in cases {
        let view = view(|it| {
            it.decided_per_s = 10.0;
            change(it);
        });
        let speed = build(&view, Uuid::nil(), OverloadLevel::Normal).decided_per_s;
        assert_eq!(speed > 0.0, of_concert, "{case}");
        assert_eq!(view.concert(5_000).queue.estimated_wait_ms.is_some(), of_concert, "{case}");
        assert_eq!(view.wait_ms_of(&buyer(55_000), 100).is_some(), of_buyer, "{case}");
    }
}

#[test]
fn a_tier_is_all_on_hold_only_if_no_region_has_a_free_ticket() {
    let reported = GlobalStock::Reported { unsold_at_most: 300, sold_out: false };
    // The minute after a whole hold from now.
    let until = Some(Timestamp::from_ms(660_000));
    for (global, reported_free, expected) in [
        (GlobalStock::Standalone, None, until),
        (reported, Some(0), until),
        (reported, Some(1), None),
        (reported, None, None),
        (GlobalStock::Unknown, Some(0), None),
    ] {
        let view = view(|it| {
            it.snapshot.stock[0] = TierStock { global, reported_free, ..it.snapshot.stock[0] };
            it.snapshot.stock[1].sold = 100;
        });
        let tiers = build(&view, Uuid::nil(), OverloadLevel::Normal).tiers;
        assert_eq!([tiers[0].on_hold_until, tiers[1].on_hold_until], [expected, None]);
        assert_eq!(view.concert(5_000).on_hold_until(), expected, "{global:?} {reported_free:?}");
    }

    let kept_for_list = view(|it| {
        it.concert.definition.waiting_list_hold_ms = Some(3_600_000);
        it.snapshot.stock[0].open_tickets = Some(0);
    });
    let tier = &kept_for_list.concert(5_000).tiers[0];
    let sold_out = region_api::wire::TierAvailability::SoldOut;
    assert_eq!((tier.availability, tier.on_hold_until), (sold_out, until));
}

#[test]
fn undecided_entries_end_before_the_next_rejected_range() {
    let shown = progress(|it| {
        reject(it, 50, 100, None);
        reject(it, 40_000, 60_100, None);
    });
    assert_eq!(shown.undecided, [UndecidedEntries { from: 101, to: Some(39_999) }]);
}

#[test]
fn a_hold_for_an_earlier_buyer_shows_in_its_own_tier() {
    let before = progress(|_| ());
    let after = progress(|it| {
        it.snapshot.stock[0].released += 2;
        it.snapshot.stock[0].held_in += 2;
    });
    assert_ne!(before.tiers[0].holds, after.tiers[0].holds);
    assert_eq!((before.epoch, &before.tiers[1]), (after.epoch, &after.tiers[1]));
}

#[test]
fn a_hidden_tier_is_left_out_and_its_buyers_poll() {
    let hide: ViewChange = |it| it.concert.definition.tiers[0].hidden = true;
    assert_eq!(progress(hide).tiers, progress(|_| ()).tiers[1..]);
    assert_eq!(link(&view(hide), &buyer(55_000), None), None);
}

#[test]
fn in_the_deferred_queue_only_the_arrival_counts() {
    let (view, id) = (view(|_| ()), buyer(7));
    assert_eq!(link(&view, &id, Some(ARRIVAL_MS)).unwrap().sequence, None);
    assert_eq!(link(&view, &id, Some(ARRIVAL_MS - 1)), None, "the place of an earlier join");
}

#[test]
fn a_leg_whose_last_place_is_in_the_pool_is_not_shown_as_taken() {
    use region_api::wire::TierAvailability::{Few, NoneHere};
    let train = view(|it| {
        let train = &mut it.concert.definition;
        let price = std::mem::take(&mut train.tiers)[0].price;
        train.stops = ["Berlin", "Halle", "Erfurt"].map(str::to_owned).into();
        train.classes = vec![TrainClass::new("second".parse().unwrap(), price, 101)];
        train.make_legs();
        for (leg, unsold_at_most) in it.snapshot.stock.iter_mut().zip([101, 100]) {
            leg.global = GlobalStock::Reported { unsold_at_most, sold_out: false };
        }
    });
    let shown = [0, 1, region_api::FIRST_TRIP].map(|no| train.concert_tier(no).unwrap());
    assert_eq!(shown.map(|trip| trip.availability), [Few, NoneHere, NoneHere]);
}
