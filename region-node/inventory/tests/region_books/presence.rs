//! Tests of a queue whose buyers leave. Time passes by SQL.

use super::sale_region::{SaleRegion, definition, festival};
use super::waiting_list::with_list;
use harness::StateWait;
use inventory::allocator::allocate::QueuedRequest;
use inventory::allocator::{Allocator, deferred_queue};
use inventory::fencing::services::RegionServices;
use inventory::holds::cancel::{CancelReason, cancel_reservation};
use inventory::holds::{mailed_holds, recycler};
use inventory::presence::signs::{self, SignOfLife};
use inventory::presence::{PresenceRounds, poll_clock};
use queue::Queue;
use region_api::Timestamp;
use region_api::wire::{ConcertDefinition, DrawDefinition, GateDefinition};
use std::time::Duration;
use store::concerts::snapshot::load_snapshot;
use store::db::{Db, EnabledChannels};
use tests::region::queue_config;
use tests::seats::{definition_with_seats, hall_with_rows};

const MAKE_HOLDS_LATE: &str = "UPDATE waitlist SET arrival_ms = arrival_ms - 121000";
const LET_HOLDS_WAIT: &str = "UPDATE reservation
    SET held_at = held_at - interval '151 s', pay_opens_at = pay_opens_at - interval '151 s'";
const UNSEEN: &str = "SELECT count(*) FROM unseen_hold";

/// A sale with its requests in the order of arrival. Each has a letter: `w` waits and is there, `a`
/// is away, `q` is still in Redis, and the others are the first of a reservation's state.
struct RushedSale {
    region: SaleRegion,
    joined: Vec<QueuedRequest>,
    rounds: PresenceRounds,
}

impl RushedSale {
    async fn new(mut region: SaleRegion) -> Self {
        let channels = EnabledChannels { mail: true, webhook: false };
        let db = region.services.db.clone().with_notifications(channels);
        let queue = Queue::connect(&queue_config(&region.redis)).await.unwrap();
        let (name, folder) = (region.services.region.clone(), region.folder.path().into());
        region.services = RegionServices::new(db, queue, name, folder).unwrap();

        let mut rounds = PresenceRounds::default();
        rounds.unwanted_after = Duration::MAX;
        Self { region, joined: Vec::new(), rounds }
    }

    /// Has a single buyer of tier 0 for each letter.
    async fn of(concert: &ConcertDefinition, letters: &str) -> Self {
        let mut sale = Self::new(SaleRegion::new(concert).await).await;
        sale.join(letters.len(), 1).await;
        sale.allocate(letters).await;
        sale
    }

    fn db(&self) -> &Db {
        &self.region.services.db
    }

    fn entry(&self, buyer: usize) -> i64 {
        self.joined[buyer].entry.to_i64()
    }

    async fn join(&mut self, buyers: usize, quantity: u8) {
        for _ in 0..buyers {
            let user = self.joined.len() as u64;
            self.joined.push(self.region.join(user, quantity, &[0], false).await);
        }
    }

    async fn cancel(&self, buyer: usize) {
        let (request, reason) = (&self.joined[buyer], CancelReason::BuyerRequest);
        let (id, services) = (self.region.id(), &*self.region.services);
        cancel_reservation(self.db(), id, request, reason, services).await.unwrap();
    }

    /// Gives the tickets of the first buyer to the second, who does not see them in time.
    async fn leave_hold_unseen(&self, letters: &str) {
        self.region.exec(MAKE_HOLDS_LATE).await;
        self.cancel(0).await;
        self.allocate(letters).await;
        self.region.exec(LET_HOLDS_WAIT).await;
    }

    async fn stay_silent(&self, buyers: &[usize], minutes: u32) {
        let update = "UPDATE waitlist SET there_until = there_until - interval";
        for entry in buyers.iter().map(|&buyer| self.entry(buyer)) {
            self.region.exec(&format!("{update} '{minutes} min' WHERE entry = {entry}")).await;
        }
    }

    async fn come_back(&self, buyer: usize) {
        let (concert_id, entry) = (self.region.id(), self.joined[buyer].entry);
        let sign = SignOfLife { concert_id, entry, for_ms: 240_000 };
        assert_eq!(signs::store_signs(self.db(), &[sign]).await.unwrap(), [true]);
    }

    async fn see_hold(&self, buyer: usize) {
        inventory::holds::unseen::note_seen(self.db(), vec![(self.region.id(), self.entry(buyer))])
            .await
            .unwrap();
    }

    async fn letter(&self, buyer: usize) -> String {
        let select = "SELECT coalesce(
            (SELECT left(state::text, 1) FROM reservation WHERE entry = $1),
            (SELECT string_agg(DISTINCT CASE WHEN is_away THEN 'a' ELSE 'w' END, '')
             FROM waitlist WHERE entry = $1), 'q')";
        let stored: String =
            self.db().query_one(select, &[&self.entry(buyer)]).await.unwrap().get(0);
        if stored != "q" {
            return stored;
        }
        let ranges = load_snapshot(self.db(), self.region.id()).await.unwrap().rejected_ranges;
        let QueuedRequest { entry, quantity, tiers, .. } = &self.joined[buyer];
        if ranges.iter().any(|it| it.rejects(*entry, *quantity, tiers)) {
            "r".into()
        } else {
            stored
        }
    }

    async fn letters(&self) -> String {
        let mut letters = String::new();
        for buyer in 0..self.joined.len() {
            letters.push_str(&self.letter(buyer).await);
        }
        letters
    }

    /// Runs an allocator at least once, and until the requests have these letters.
    async fn allocate(&self, expected: &str) {
        let allocator = Allocator::without_lock(&self.region.services).await.unwrap();
        let (mut allocator, wait) = (allocator.without_queue_wait(), StateWait::seconds(40));
        loop {
            allocator.round().await.unwrap();
            let found = self.letters().await;
            if found == expected {
                return self.region.audit(&self.joined).await;
            }
            assert!(wait.pause().await, "{found}, not {expected}");
        }
    }

    /// Lets the region have answered polls for long enough.
    async fn listen(&self) {
        assert!(poll_clock::advance(self.db(), false).await.unwrap());
        self.region.exec("UPDATE poll_clock SET silent_at = now() - interval '271 s'").await;
    }

    async fn round_as_it_is(&mut self) -> String {
        self.rounds.round(&self.region.services, &[]).await.unwrap();
        self.letters().await
    }

    async fn round(&mut self) -> String {
        self.listen().await;
        self.round_as_it_is().await
    }

    /// Runs a query whose result is one text.
    async fn text(&self, select: &'static str) -> String {
        self.db().query_one(select, &[]).await.unwrap().get(0)
    }
}

#[tokio::test]
async fn an_away_buyer_is_passed_and_not_counted_and_comes_back_ahead_of_later_ones() {
    let mut sale = RushedSale::of(&definition(&[1]), "hwwww").await;
    sale.stay_silent(&[1, 2], 5).await;
    assert_eq!(sale.round().await, "haaww");

    let id = sale.region.id();
    let sample = load_snapshot(sale.db(), id).await.unwrap().deferred_queue;
    assert_eq!((sample.count, sample.away, sample.before(sale.joined[4].arrival_ms)), (2, 2, 1));
    assert_eq!(deferred_queue::load_demand(sale.db(), &[id], 10).await.unwrap()[&id][0].tickets, 2);

    sale.cancel(0).await;
    sale.allocate("caahw").await;
    sale.come_back(2).await;
    sale.cancel(3).await;
    sale.allocate("cahcw").await;
}

#[tokio::test]
async fn the_regions_own_silence_costs_no_place_and_no_hold() {
    let mut sale = RushedSale::of(&definition(&[1]), "hwww").await;
    sale.leave_hold_unseen("chww").await;
    sale.stay_silent(&[2], 5).await;

    sale.listen().await;
    poll_clock::advance(sale.db(), true).await.unwrap();
    assert_eq!(sale.round_as_it_is().await, "chww", "after refused polls");

    sale.listen().await;
    sale.region.exec("UPDATE poll_clock SET running_at = now() - interval '16 s'").await;
    assert_eq!(sale.round_as_it_is().await, "chww", "while no node answers");
    poll_clock::advance(sale.db(), false).await.unwrap();
    assert_eq!(sale.round_as_it_is().await, "chww", "after that gap");

    for is_paused in [true, false] {
        sale.region.exec(&format!("UPDATE concert SET sale_paused = {is_paused}")).await;
        assert_eq!(sale.round().await, "chww", "paused: {is_paused}");
    }

    sale.rounds = PresenceRounds::default();
    let older_node = sale.db().dedicated("region-node").await.unwrap();
    poll_clock::advance(sale.db(), false).await.unwrap();
    assert_eq!(sale.round_as_it_is().await, "chww", "beside a node of 0.1.4");
    drop(older_node);
    assert_eq!(sale.round().await, "chaw", "that node may have shown the hold");
}

#[tokio::test]
async fn an_unseen_hold_gives_way_and_its_buyer_keeps_place_and_wish() {
    const ROWS: &str = "SELECT string_agg((to_jsonb(w) - 'there_until' - 'is_away'
        - 'arrival_ms')::text, ' ' ORDER BY arrival_ms, tier) FROM waitlist w";
    let map = hall_with_rows(&[2]);
    let seated = definition_with_seats(&map, &[&map.seats().to_string()], 1);
    for (hall, concert, quantity, tiers, any_quantity) in [
        (None, definition(&[2, 0]), 3, vec![1, 0], true),
        (Some(&map), seated, 2, vec![0], false),
        (None, festival(&[2, 2]), 2, vec![64], false),
    ] {
        let mut sale = RushedSale::new(SaleRegion::in_hall(hall, &concert).await).await;
        for user in 0..3 {
            sale.joined.push(sale.region.join(user, quantity, &tiers, any_quantity).await);
        }
        sale.allocate("hww").await;
        let waiting = sale.text(ROWS).await;
        sale.leave_hold_unseen("chw").await;

        assert_eq!(sale.round().await, "caw");
        assert_eq!(sale.text(ROWS).await, waiting);
        let unpaid = format!("SELECT count(*) FROM outbox WHERE entry = {}", sale.entry(1));
        assert_eq!(sale.region.count(&unpaid).await, 0);
        assert_eq!(sale.region.count("SELECT max(gave_way) FROM quota").await, 2);

        sale.allocate("cah").await;
        sale.come_back(1).await;
        sale.cancel(2).await;
        sale.allocate("chc").await;
        assert!(sale.region.sell(sale.joined[1].entry).await);
        sale.allocate("csc").await;
    }
}

#[tokio::test]
async fn a_hold_stays_if_it_is_early_seen_mailed_not_payable_or_not_awaited() {
    let mut sale = RushedSale::of(&definition(&[1]), "hwwww").await;
    sale.region.exec(MAKE_HOLDS_LATE).await;
    SaleRegion::put(&sale.region.services, &definition(&[5])).await;
    sale.allocate("hhhhh").await;
    sale.region.exec(LET_HOLDS_WAIT).await;

    sale.see_hold(1).await;
    mailed_holds::restart(sale.db(), sale.region.id(), sale.entry(2)).await.unwrap();
    let opens = "UPDATE reservation SET pay_opens_at = now() WHERE entry";
    sale.region.exec(&format!("{opens} = {}", sale.entry(3))).await;
    assert_eq!(sale.round().await, "hhhhh");

    sale.join(1, 1).await;
    sale.allocate("hhhhhw").await;
    sale.stay_silent(&[5], 5).await;
    assert_eq!(sale.round().await, "hhhhha");
    sale.come_back(5).await;
    assert_eq!(sale.round().await, "hhhhaw");
}

#[tokio::test]
async fn a_hold_that_an_answer_shows_while_others_give_way_is_kept() {
    let sale = RushedSale::of(&definition(&[1]), &format!("h{}", "w".repeat(41))).await;
    sale.region.exec(MAKE_HOLDS_LATE).await;
    SaleRegion::put(&sale.region.services, &definition(&[41])).await;
    sale.allocate(&format!("{}w", "h".repeat(41))).await;
    sale.region.exec(LET_HOLDS_WAIT).await;
    sale.listen().await;

    let mut rounds = PresenceRounds::default();
    let poll_all = async {
        let mut shown = String::new();
        for buyer in 0..sale.joined.len() {
            sale.see_hold(buyer).await;
            shown.push_str(&sale.letter(buyer).await);
        }
        shown
    };
    let (done, shown) = tokio::join!(rounds.round(&sale.region.services, &[]), poll_all);
    done.unwrap();
    assert_eq!(sale.letters().await, shown);
    assert_eq!(sale.region.count(UNSEEN).await, 0);
    sale.region.audit(&sale.joined).await;
}

#[tokio::test]
async fn the_list_comes_before_away_buyers_also_for_an_entry_whose_join_is_away() {
    let mut sale = RushedSale::of(&with_list(definition(&[1])), "hww").await;
    sale.leave_hold_unseen("chw").await;
    sale.stay_silent(&[2], 5).await;
    sale.region.enter_list(vec![(2, 1)]).await;

    sale.rounds.unwanted_after = Duration::ZERO;
    assert_eq!(sale.round().await, "caa");
    sale.region.serve_list_until("offered").await;
    sale.allocate("cac").await;
}

#[tokio::test]
async fn an_entry_whose_join_has_bought_gets_no_offer() {
    let sale = RushedSale::of(&with_list(definition(&[1])), "h").await;
    sale.region.enter_list(vec![(0, 1)]).await;
    sale.region.exec("UPDATE list_entry SET place_ms = (SELECT arrival_ms FROM reservation)").await;
    assert!(sale.region.sell(sale.joined[0].entry).await);

    SaleRegion::put(&sale.region.services, &with_list(definition(&[2]))).await;
    sale.region.serve_list_until("ended").await;
    assert_eq!(sale.region.count("SELECT count(*) FROM reservation").await, 1);
}

#[tokio::test]
async fn the_earliest_away_buyer_who_fits_gets_tickets_that_have_stayed_free() {
    let mut sale = RushedSale::of(&definition(&[2]), "hh").await;
    sale.join(1, 2).await;
    sale.join(2, 1).await;
    sale.allocate("hhwww").await;
    sale.stay_silent(&[2, 3, 4], 5).await;
    sale.cancel(0).await;
    assert_eq!(sale.round().await, "chaaa");
    sale.allocate("chaaa").await;

    sale.rounds.unwanted_after = Duration::ZERO;
    assert_eq!(sale.round().await, "chawa");
    sale.allocate("chaha").await;
}

#[tokio::test]
async fn single_tickets_that_give_way_in_turn_are_kept_for_a_pair_who_is_there() {
    let mut sale = RushedSale::of(&definition(&[2]), "hhww").await;
    sale.join(1, 2).await;
    sale.allocate("hhwww").await;
    sale.region.exec(MAKE_HOLDS_LATE).await;
    sale.cancel(0).await;
    sale.allocate("chhww").await;
    sale.stay_silent(&[3], 5).await;
    sale.cancel(1).await;

    sale.rounds.unwanted_after = Duration::ZERO;
    assert_eq!(sale.round().await, "cchaw");
    sale.region.exec(LET_HOLDS_WAIT).await;
    assert_eq!(sale.round().await, "ccaaw");
    sale.allocate("ccaah").await;
}

#[tokio::test]
async fn the_reserves_of_a_draw_are_never_away_and_their_holds_stay() {
    let (concert, closes_at) = (definition(&[1]), store::clock::now_ms() + 3_600_000);
    let entry_closes_at = Some(Timestamp::from_ms(closes_at));
    let draw =
        DrawDefinition { entry_closes_at, ..DrawDefinition::opening_at(concert.sale_opens_at) };
    let region = SaleRegion::new(&ConcertDefinition { draw: Some(draw), ..concert }).await;
    let end_draw = "INSERT INTO draw (draw, state, terms, beacon, winners, winners_root, persons)
        SELECT draw_name, 'done', '', '', 0, '', 0 FROM concert";
    region.exec(end_draw).await;
    let mut sale = RushedSale::new(region).await;
    sale.join(3, 1).await;
    sale.allocate("hww").await;

    sale.region.exec("UPDATE waitlist SET joined_ms = arrival_ms - 121000").await;
    sale.stay_silent(&[1, 2], 5).await;
    assert_eq!(sale.round().await, "hww");
    sale.leave_hold_unseen("chw").await;
    assert_eq!(sale.round().await, "chw");
}

#[tokio::test]
async fn a_gate_passes_away_visitors_for_an_hour_and_no_visit_gives_way() {
    let gate = GateDefinition { shop_url: "https://shop.example/".into(), admit_per_min: 60_000 };
    let mut concert = ConcertDefinition { gate: Some(gate), ..definition(&[1]) };
    concert.tiers[0].price.amount = 0;
    let mut sale = RushedSale::of(&concert, "hwww").await;
    let end_visit = async |region: &SaleRegion| {
        region.exec("UPDATE reservation SET hold_expires_at = now() - interval '1 s'").await;
        assert_eq!(recycler::round(&region.services).await.unwrap(), 1);
    };
    sale.rounds.unwanted_after = Duration::ZERO;
    sale.region.exec(MAKE_HOLDS_LATE).await;
    sale.stay_silent(&[1], 5).await;
    assert_eq!(sale.round().await, "haww");

    end_visit(&sale.region).await;
    sale.allocate("eahw").await;
    sale.region.exec(LET_HOLDS_WAIT).await;
    assert_eq!(sale.round().await, "eahw");

    sale.stay_silent(&[3], 5).await;
    end_visit(&sale.region).await;
    assert_eq!(sale.round().await, "eaea");
    sale.stay_silent(&[3], 60).await;
    assert_eq!(sale.round().await, "eaew");
}

#[tokio::test]
async fn away_buyers_take_no_place_of_the_factor_and_find_theirs_again() {
    let concert = ConcertDefinition { waitlist_factor: Some(1.0), ..definition(&[1]) };
    let mut sale = RushedSale::of(&concert, "h").await;
    sale.join(1, 1).await;
    sale.allocate("hw").await;
    sale.stay_silent(&[1], 5).await;
    assert_eq!(sale.round().await, "ha");

    sale.join(2, 1).await;
    sale.allocate("hawr").await;
    sale.come_back(1).await;
    sale.allocate("hwwr").await;
}

#[tokio::test]
async fn a_full_table_rejects_those_who_are_away_longest() {
    let mut sale = RushedSale::of(&definition(&[1]), "hwwwww").await;
    sale.stay_silent(&[1, 2, 3], 5).await;
    sale.stay_silent(&[2], 5).await;
    sale.rounds.deferred_queue_max = 3;
    assert_eq!(sale.round().await, "haraww");
    sale.rounds.deferred_queue_max = 0;
    assert_eq!(sale.round().await, "hrrrww");

    let explained = "SELECT count(*) FROM reservation JOIN outbox USING (entry)
        WHERE reason = 'sold_out' AND refusal -> 'waitlist_full' = 'true'";
    assert_eq!(sale.region.count(explained).await, 3);
    sale.region.audit(&sale.joined).await;
}

#[tokio::test]
async fn an_away_buyer_with_an_address_and_a_fair_chance_gets_one_reminder() {
    let mut sale = RushedSale::of(&definition(&[1]), "hwww").await;
    let give_addresses = format!(
        "INSERT INTO contact (concert_id, entry, user_hash, signed_id, name, email, language)
         SELECT concert_id, entry, user_hash, 'id', 'Ada', 'ada@example.org', 'en' FROM waitlist
         WHERE entry <> {}",
        sale.entry(1)
    );
    sale.region.exec(&give_addresses).await;
    let mails = "SELECT string_agg((SELECT count(*)::text FROM notification n
        WHERE n.entry = w.entry AND event = 'place.kept'), '' ORDER BY arrival_ms) FROM waitlist w";

    sale.stay_silent(&[2, 3], 5).await;
    assert_eq!(sale.round().await, "hwaa");
    assert_eq!(sale.text(mails).await, "000", "a buyer who is there gets the only ticket");

    sale.stay_silent(&[1], 5).await;
    for _ in 0..2 {
        assert_eq!(sale.round().await, "haaa");
        assert_eq!(sale.text(mails).await, "010");
        sale.come_back(2).await;
        sale.stay_silent(&[2], 5).await;
    }

    sale.region.exec("UPDATE waitlist SET reminded_at = reminded_at - interval '11 min'").await;
    assert_eq!(sale.round().await, "haaa");
    assert_eq!(sale.text(mails).await, "011", "the first mail had no effect");
}

#[tokio::test]
async fn positions_are_exact_near_the_head_and_within_two_percent_far_back() {
    let region = SaleRegion::new(&definition(&[1])).await;
    let insert = "INSERT INTO waitlist (concert_id, entry, tier, min_quantity, arrival_ms,
            user_hash, quantity, any_quantity, tiers, is_away)
        SELECT concert_id, n, 0, 1, n, gen_random_uuid(), 1, false, '{0}', n % 2 = 1
        FROM concert, generate_series(0, 19999) n";
    region.exec(insert).await;

    let sample = load_snapshot(&region.services.db, region.id()).await.unwrap().deferred_queue;
    assert_eq!((sample.count, sample.away), (10_000, 10_000));
    for ahead in 0..=10_000 {
        let most = if ahead <= 512 { ahead } else { ahead * 102 / 100 };
        let found = sample.before(2 * ahead);
        assert!((ahead..=most).contains(&found), "{found}, not {ahead}");
    }
}
