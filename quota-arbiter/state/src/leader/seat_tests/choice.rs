//! Seat choice: wishes, recalls and the free seats of all regions.

use arbiter_api::free_seats::FreeTierSeats;

use super::*;

/// Ten rows of twenty seats.
fn whole_hall() -> SeatSet {
    (0..10).map(|row| SeatRun::new(row * 21, 20)).collect()
}

impl Cluster {
    /// East has the first row as its reserve, and west the second.
    fn with_choice() -> Self {
        let row = |number: u32| {
            let names = (1..=20).map(|name| name.to_string()).collect();
            SeatBlock::new(String::new(), number.to_string(), names, &[])
        };
        let map = SeatMap::new(&SeatPlan::new((1..=10).map(row).collect())).unwrap();
        let definition = serde_json::json!({"title": "A night", "seat_choice": "quiet",
            "sale_opens_at": Timestamp::from_ms(DRAW_AT_MS), "seat_map": map.id(),
            "tiers": [{"tier": "A", "price": {"amount": 100, "currency": "EUR"}, "total": 200,
                "seats": whole_hall()}]});
        let definition = Box::new(serde_json::from_value(definition).unwrap());

        let mut cluster = Self::new();
        cluster.order(1, OperatorCommand::PutSeatMap { map });
        cluster.order(2, OperatorCommand::PutConcert { concert: pool().concert, definition });
        cluster.settle();
        assert_eq!([cluster.free(EAST), cluster.free(WEST)], ["0-19", "21-40"].map(seats));
        cluster
    }

    fn map(&self) -> FreeTierSeats {
        let all = self.leader.free_seats(&self.state, &pool().concert, self.now_ms).unwrap();
        all.tiers.into_values().next().unwrap()
    }

    fn wish(&mut self, region: usize, wished: &str) {
        self.demands[region].wishes = vec![seats(wished)];
    }

    /// A round that is due long before the next heartbeat.
    fn commit_early_round(&mut self) {
        assert!(self.leader.wants_early_round());
        self.now_ms += 20;
        let commands = self.leader.round(&self.state, self.now_ms).entries.concat();
        self.apply(commands);
    }

    fn is_notified(&self, region: usize) -> bool {
        self.leader.has_changes(&self.id(region), self.cursors[region])
    }
}

#[test]
fn seats_of_another_region_arrive_without_a_heartbeat_and_stay_free_on_the_map() {
    let mut cluster = Cluster::with_choice();
    cluster.wish(EAST, "30-31");
    cluster.report(EAST);
    cluster.commit_early_round();
    assert!(cluster.is_notified(WEST));

    cluster.deliver(WEST);
    cluster.report(WEST);
    for step in ["the return is accepted", "the seats are granted"] {
        assert_eq!(cluster.map().free, whole_hall(), "before {step}");
        cluster.commit_early_round();
    }
    assert_eq!(cluster.map().free, whole_hall());
    assert!(cluster.is_notified(EAST));

    cluster.deliver(EAST);
    assert_eq!(cluster.free(EAST), seats("0-19,30-31"));
    assert_eq!(cluster.answer(WEST).answer.slices[0].recall, None);
}

#[test]
fn one_of_two_regions_gets_a_pair_of_which_each_has_a_seat() {
    let mut cluster = Cluster::with_choice();
    cluster.wish(EAST, "30");
    cluster.settle();
    assert!(cluster.free(EAST).contains(30) && cluster.free(WEST).contains(31));

    cluster.wish(EAST, "30-31");
    cluster.wish(WEST, "30-31");
    cluster.settle();
    assert!(cluster.free(EAST).contains_all(&seats("30-31")));
    assert!(cluster.round().is_empty(), "the seats stay there");
}

#[test]
fn a_wished_seat_of_the_pool_goes_to_no_queue_while_its_neighbour_is_recalled() {
    let mut cluster = Cluster::with_choice();
    cluster.wish(WEST, "42");
    cluster.settle();

    cluster.wish(EAST, "42-43");
    cluster.demands[WEST] = QueueDemand { queued: Tickets::from_u32(60), ..QueueDemand::default() };
    let granted = grants(&cluster.round());
    assert!(!granted.is_empty() && granted.iter().all(|it| !seats(it).contains(43)), "{granted:?}");
    assert_eq!(cluster.answer(WEST).answer.slices[0].recall, Some(seats("42")));
}

#[test]
fn the_map_lacks_taken_seats_and_those_that_cannot_move() {
    let mut cluster = Cluster::with_choice();
    let held = SeatSet::from(cluster.hold(EAST, OrderId::new(1), 2));
    cluster.report(EAST);
    let free = whole_hall().difference(&held);
    assert_eq!(cluster.map(), FreeTierSeats { free: free.clone(), ..FreeTierSeats::default() });

    cluster.now_ms += 10_000;
    cluster.report(EAST);
    let silent = cluster.free(WEST);
    assert_eq!((cluster.map().free, cluster.map().unknown), (free.difference(&silent), silent));

    cluster.freeze();
    cluster.wish(EAST, "30");
    cluster.settle();
    assert_eq!((cluster.map().free, cluster.map().unknown), (SeatSet::EMPTY, free));
    assert!(cluster.free(WEST).contains(30), "a seat that cannot be granted is not recalled");
}

#[test]
fn a_tier_is_quiet_until_a_buyer_has_waited_for_three_seconds() {
    let mut cluster = Cluster::with_choice();
    for (queued, waited_ms, has_long_wait) in [(2, 3_000, false), (2, 3_001, true), (0, 0, false)] {
        let queued = Tickets::from_u32(queued);
        cluster.demands[WEST] = QueueDemand { queued, waited_ms, ..QueueDemand::default() };
        cluster.report(WEST);
        assert_eq!(cluster.map().has_long_wait, has_long_wait, "{waited_ms} ms");
    }
}

#[test]
fn a_long_wait_counts_only_if_the_unsold_seats_could_serve_it() {
    // Each row has three free seats, and the first one also a hold beside them.
    let mut cluster = Cluster::with_choice();
    cluster.hold(EAST, OrderId::new(0), 15);
    cluster.act(EAST, HolderAction::Sell { order: OrderId::new(0) });
    let held = SeatSet::from(cluster.hold(EAST, OrderId::new(1), 2));
    for order in (2..11).map(OrderId::new) {
        cluster.hold(WEST, order, 17);
        cluster.act(WEST, HolderAction::Sell { order });
    }
    let map_with = |cluster: &mut Cluster, head: &[u32]| {
        let head_quantities = Vec::from_iter(head.iter().copied().map(Tickets::from_u32));
        let queued = head_quantities.iter().copied().sum();
        cluster.demands[WEST] =
            QueueDemand { queued, head_quantities, waited_ms: 9_000, ..QueueDemand::default() };
        [EAST, WEST].into_iter().for_each(|region| cluster.report(region));
        cluster.map()
    };
    let rush = [[6].as_slice(), &[2; 31]].concat();
    for (head, counts) in [
        (&[3][..], true),
        (&[5], true),
        (&[6], false),
        (&[6, 2], false),
        (&[6, 4], true),
        (&rush, true),
    ] {
        let mut map = map_with(&mut cluster, head);
        assert!(map.has_long_wait, "{head:?}, while the held seats are unknown");
        map.judge_wait(&held);
        assert_eq!(map.has_long_wait, counts, "{head:?}: {held} is held, {} free", map.free);
    }

    cluster.act(EAST, HolderAction::Sell { order: OrderId::new(1) });
    assert!(!map_with(&mut cluster, &[5]).has_long_wait, "no hold can end");
}

#[test]
fn no_wish_is_served_before_the_winners_of_a_draw() {
    let mut cluster = cluster_with_draw();
    cluster.wish(WEST, "5");
    cluster.settle();
    let map = cluster.leader.free_tier_seats(&cluster.state, &pool(), cluster.now_ms).unwrap();
    assert!(map.awaits_winners && cluster.free(WEST).is_empty());
}

#[test]
fn an_answer_without_a_recall_has_only_the_fields_of_earlier_releases() {
    let mut cluster = Cluster::with_seats(HALL);
    cluster.commit_round();
    let slice = serde_json::to_value(&cluster.answer(EAST).answer.slices[0]).unwrap();
    let mut fields = Vec::from_iter(slice.as_object().unwrap().keys().map(String::as_str));
    fields.sort_unstable();
    assert_eq!(fields, ["accepted", "floor", "granted", "pool", "return_up_to", "seats"]);
}
