//! Tests of a waiting list's rounds in one region.

use super::sale_region::{SaleRegion, definition, festival};
use crate::allocator_steps::user_hash;
use inventory::holds::release::expire_holds;
use inventory::holds::{outbox, recycler};
use inventory::more_time::extend_until;
use inventory::waiting_list::ListRounds;
use region_api::wire::{ConcertDefinition, PassDefinition};
use region_api::{KeyRing, Timestamp};
use serde_json::{Value, json};
use std::time::Duration;
use store::concerts::snapshot::load_snapshot;
use store::db::EnabledChannels;
use tests::seats::{definition_with_seats, hall_with_rows};

const DUE: &str = "SELECT count(*) FROM list_due";
const CALLS: &str = "SELECT count(request_id) FROM list_entry";

pub(super) fn with_list(definition: ConcertDefinition) -> ConcertDefinition {
    ConcertDefinition { waiting_list_hold_ms: Some(12 * 3_600_000), ..definition }
}

/// A concert whose only ticket is sold to user 0.
async fn sold_out() -> SaleRegion {
    let region = SaleRegion::new(&with_list(definition(&[1]))).await;
    assert_eq!(region.count(DUE).await, 0, "a new concert keeps nothing");
    let bought = region.join(0, 1, &[0], false).await;
    region.allocate(3).await.unwrap();
    assert!(region.sell(bought.entry).await);
    region
}

impl SaleRegion {
    /// Adds a confirmed entry for each user and quantity. Its place is the number of its user.
    pub(super) async fn enter_list(&self, entries: Vec<(u64, u8)>) {
        let insert = |(user, quantity): (u64, u8)| {
            let (id, hash) = (self.id(), user_hash(user).to_uuid());
            format!(
                "INSERT INTO list_entry (concert_id, user_hash, quantity, any_quantity, tiers, name,
                     email, language, place_ms, state)
                 VALUES ({id}, '{hash}', {quantity}, false, '{{0}}', 'Ada', 'fan{user}@example.org',
                     'en', {user}, 'waiting')"
            )
        };
        self.exec(&Vec::from_iter(entries.into_iter().map(insert)).join(";")).await;
    }

    async fn raise_total(&self, total: u64) {
        Self::put(&self.services, &with_list(definition(&[total]))).await;
    }

    /// Runs a round without any memory of the last one, as after a crash.
    async fn list_round(&self) {
        let (keys, now_ms) = (KeyRing::new(&rand::random()).unwrap(), store::clock::now_ms());
        ListRounds::default().round(&self.services, &keys, Vec::new(), now_ms).await.unwrap();
    }

    /// Runs the region's tasks until the entries have these states, by place.
    pub(super) async fn serve_list_until(&self, expected: &str) {
        let select = "SELECT string_agg(state, ' ' ORDER BY place_ms) FROM list_entry";
        let mut states = String::new();
        for _ in 0..10 {
            self.list_round().await;
            states = self.services.db.query_one(select, &[]).await.unwrap().get(0);
            if states == expected {
                return;
            }
            self.allocate(3).await.unwrap();
            outbox::round(&self.services).await.unwrap();
        }
        panic!("the entries are {states}, and not {expected}");
    }

    /// The reasons of the entries by place, and the number of mails about them.
    async fn reasons(&self) -> (String, i64) {
        let select =
            "SELECT string_agg(coalesce(reason, '-'), ' ' ORDER BY place_ms) FROM list_entry";
        let mails =
            self.count("SELECT count(*) FROM notification WHERE event = 'list.passed'").await;
        (self.services.db.query_one(select, &[]).await.unwrap().get(0), mails)
    }

    async fn open_tickets(&self) -> Option<u64> {
        load_snapshot(&self.services.db, self.id()).await.unwrap().stock[0].open_tickets
    }
}

#[tokio::test]
async fn added_tickets_are_kept_at_once_and_offered_by_place() {
    let region = sold_out().await;
    region.enter_list(vec![(3, 1), (1, 2), (2, 1)]).await;
    region.list_round().await;
    assert_eq!(region.count(DUE).await, 0, "a list without tickets costs no work");

    region.raise_total(2).await;
    assert_eq!(region.open_tickets().await, Some(0));
    region.serve_list_until("waiting offered waiting").await;
    let offers = "SELECT count(*) FROM reservation JOIN contact USING (entry)
        JOIN notification USING (entry) WHERE hold_expires_at > now() + interval '11 h'";
    region.list_round().await;
    assert_eq!((region.count(offers).await, region.open_tickets().await), (1, Some(0)));

    region.exec("UPDATE reservation SET hold_expires_at = now() - interval '1 s'").await;
    assert_eq!(recycler::round(&region.services).await.unwrap(), 1);
    region.serve_list_until("waiting ended offered").await;

    region.raise_total(10).await;
    region.list_round().await;
    assert_eq!(region.open_tickets().await, Some(0), "the pair has no hold yet");
    region.serve_list_until("offered ended offered").await;
    assert_eq!(region.open_tickets().await, Some(6));
    region.audit(&[]).await;
}

#[tokio::test]
async fn entries_for_any_tickets_get_what_goes_on_sale_later_before_any_join() {
    let region = sold_out().await;
    let put = async |concert: &ConcertDefinition| {
        SaleRegion::put(&region.services, concert).await;
        let wishes = "SELECT string_agg(tiers::text, ' ' ORDER BY place_ms) FROM list_entry";
        let wishes: String = region.services.db.query_one(wishes, &[]).await.unwrap().get(0);
        let stock = load_snapshot(&region.services.db, region.id()).await.unwrap().stock;
        (wishes, stock.last().unwrap().open_tickets)
    };
    region.enter_list(vec![(1, 1), (2, 1), (3, 1), (4, 1)]).await;
    region.exec("UPDATE list_entry SET later_tiers = place_ms > 1").await;

    let mut concert = with_list(definition(&[1, 1]));
    assert_eq!(put(&concert).await, ("{0} {0,1} {0,1} {0,1}".to_owned(), Some(0)));
    region.serve_list_until("waiting offered waiting waiting").await;

    // Neither a hidden tier nor a pass of known tiers has tickets for everybody.
    concert = with_list(festival(&[1, 1, 2]));
    concert.tiers[2].hidden = true;
    assert_eq!(put(&concert).await.0, "{0} {0,1} {0,1} {0,1}");
    region.list_round().await;
    assert_eq!(region.count(&format!("{DUE} WHERE tier = 2")).await, 0);

    let (price, takes) = (concert.tiers[2].price, vec![concert.tiers[2].tier.clone()]);
    concert.passes.push(PassDefinition::new("lounge".parse().unwrap(), price, takes));
    assert_eq!(put(&concert).await, ("{0} {0,1} {0,1,65} {0,1,65}".to_owned(), Some(0)));
    concert.tiers[2].hidden = false;
    assert_eq!(put(&concert).await.0, "{0} {0,1} {0,1,65,2} {0,1,65,2}");
    region.serve_list_until("waiting offered offered offered").await;
    region.audit(&[]).await;
}

#[tokio::test]
async fn an_interrupted_or_late_call_keeps_its_place_and_a_limit_ends_its_entry() {
    let region = sold_out().await;
    region.enter_list(vec![(0, 1), (1, 1), (2, 1)]).await;
    let limited = ConcertDefinition { max_per_person: 1, max_per_order: 1, ..definition(&[2]) };
    SaleRegion::put(&region.services, &with_list(limited)).await;
    region.serve_list_until("ended waiting waiting").await;

    let open_call = "WHERE state = 'waiting' AND request_id IS NOT NULL";
    let late = format!("UPDATE list_entry SET called_at = now() - interval '1 h' {open_call}");
    region.exec(&late).await;
    region.list_round().await;
    assert_eq!(region.count("SELECT count(*) FROM reservation WHERE state = 'cancelled'").await, 1);

    region.exec(&format!("UPDATE list_entry SET entry = NULL {open_call}")).await;
    region.serve_list_until("ended offered waiting").await;
    assert_eq!(region.reasons().await, ("limit - -".to_owned(), 1));
    region.audit(&[]).await;
}

#[tokio::test]
async fn a_list_makes_no_call_while_its_sale_is_paused_or_it_is_removed() {
    let region = sold_out().await;
    region.enter_list(vec![(1, 1)]).await;
    SaleRegion::put(&region.services, &definition(&[2])).await;
    region.list_round().await;
    assert_eq!((region.count(CALLS).await, region.count(DUE).await), (0, 0));

    region.raise_total(2).await;
    region.exec("UPDATE concert SET sale_paused = true").await;
    region.list_round().await;
    assert_eq!((region.count(CALLS).await, region.open_tickets().await), (0, Some(0)));

    region.exec("UPDATE concert SET sale_paused = false").await;
    region.serve_list_until("offered").await;

    region.exec("UPDATE concert SET sale_closes_at = now()").await;
    region.list_round().await;
    let long = "SELECT count(*) FROM reservation WHERE hold_expires_at > now() + interval '11 h'";
    assert_eq!(region.count(long).await, 0, "an early close shortens the offer");
}

#[tokio::test]
async fn a_single_buyer_passes_pairs_whose_seats_are_apart() {
    let map = hall_with_rows(&[1, 1]);
    let definition = with_list(definition_with_seats(&map, &[&map.seats().to_string()], 1));
    let region = SaleRegion::in_hall(Some(&map), &definition).await;
    // More pairs than a round reads.
    region.enter_list(Vec::from_iter((1..=250).map(|user| (user, 2)))).await;
    region.enter_list(vec![(251, 1)]).await;

    region.serve_list_until(&format!("{}offered", "waiting ".repeat(250))).await;
    assert_eq!(region.count("SELECT count(called_at) FROM list_entry").await, 2);
}

#[tokio::test]
async fn a_call_that_the_end_of_the_queue_rejects_is_made_again() {
    let map = hall_with_rows(&[2]);
    let definition = with_list(definition_with_seats(&map, &[&map.seats().to_string()], 1));
    let region = SaleRegion::in_hall(Some(&map), &definition).await;
    region.enter_list(vec![(1, 2), (2, 1)]).await;
    region.list_round().await;
    assert_eq!(region.count("SELECT count(entry) FROM list_entry").await, 1);

    region.end_queue(uuid::Uuid::new_v4()).await;
    region.list_round().await;
    region.exec("UPDATE list_entry SET called_at = called_at - interval '3 s'").await;
    region.serve_list_until("offered waiting").await;
}

#[tokio::test]
async fn an_entry_for_a_pass_keeps_nothing_until_each_of_its_tiers_has_a_ticket() {
    let festival = |saturdays| {
        let days = with_list(definition(&[5, saturdays]));
        let takes = days.tiers.iter().map(|day| day.tier.clone()).collect();
        let pass = PassDefinition::new("weekend".parse().unwrap(), days.tiers[0].price, takes);
        ConcertDefinition { passes: vec![pass], ..days }
    };
    let region = SaleRegion::new(&festival(1)).await;
    let bought = region.join(0, 1, &[1], false).await;
    region.allocate(3).await.unwrap();
    assert!(region.sell(bought.entry).await);

    region.enter_list(vec![(1, 1), (2, 1)]).await;
    region.exec("UPDATE list_entry SET tiers = '{64}'").await;
    assert_eq!(region.count(&format!("{DUE} WHERE tier < 2")).await, 2);
    region.list_round().await;
    assert_eq!((region.count(CALLS).await, region.count(DUE).await), (0, 0));

    SaleRegion::put(&region.services, &festival(2)).await;
    region.serve_list_until("offered waiting").await;
    let stock = load_snapshot(&region.services.db, region.id()).await.unwrap().stock;
    let held_and_open = Vec::from_iter(stock.iter().map(|day| (day.held(), day.open_tickets)));
    assert_eq!(held_and_open, [(1, Some(4)), (1, Some(0))]);
}

/// A concert with a list and a price `member`. `more` replaces fields of its definition.
fn with_codes(total: u64, more: &Value) -> ConcertDefinition {
    let mut concert = json!(with_list(definition(&[total])));
    concert["tiers"][0]["prices"] = json!([{"name": "member", "amount": 100, "needs_code": true}]);
    concert.as_object_mut().unwrap().extend(more.as_object().cloned().unwrap());
    serde_json::from_value::<ConcertDefinition>(concert).unwrap().with_limit_stock(None)
}

#[tokio::test]
async fn entries_of_0_1_3_get_a_limited_discount_while_it_lasts_and_then_the_tier_itself() {
    let codes = json!({"codes": [{"code": "RADIO", "prices": ["member"], "limit": 1}]});
    let region = SaleRegion::new(&with_codes(2, &codes)).await;
    region.enter_list(vec![(1, 1), (2, 1), (3, 1)]).await;
    region.exec("UPDATE list_entry SET tiers = '{64}' WHERE place_ms < 3").await;

    region.serve_list_until("offered offered waiting").await;
    assert_eq!(region.reasons().await, ("- discount_gone -".to_owned(), 0));
    let counted = "SELECT count(*) FROM reservation JOIN order_code USING (entry)
        WHERE code = 'radio' AND pools = '{0,1}'";
    assert_eq!(region.count(counted).await, 1);
    assert_eq!(region.count("SELECT count(*) FROM order_code").await, 1);
}

#[tokio::test]
async fn an_entry_whose_presale_code_is_used_up_is_told_once_and_served_after_the_presale() {
    let presale = |until: &str| {
        let codes = json!([{"code": "CLUB", "presale": true, "limit": 0}]);
        with_codes(1, &json!({"codes": codes, "public_opens_at": until}))
    };
    let region = SaleRegion::new(&presale("2047-01-01T00:00:00Z")).await;
    region.enter_list(vec![(1, 1), (2, 1)]).await;
    region.exec("UPDATE list_entry SET codes[1] = (ARRAY['club', 'removed'])[place_ms]").await;
    for _ in 0..2 {
        region.serve_list_until("waiting ended").await;
        assert_eq!(region.reasons().await, ("code_used_up withdrawn".to_owned(), 2));
    }

    SaleRegion::put(&region.services, &presale("2026-01-01T00:00:00Z")).await;
    region.serve_list_until("offered ended").await;
}

#[tokio::test]
async fn entries_for_a_hidden_tier_are_told_at_their_turn_and_keep_their_other_tiers() {
    let hidden = |total| {
        let mut concert = with_list(definition(&[total, 0]));
        concert.tiers[0].hidden = true;
        concert
    };
    let region = SaleRegion::new(&hidden(0)).await;
    region.enter_list(vec![(1, 1), (2, 1)]).await;
    region.exec("UPDATE list_entry SET tiers = '{0,1}' WHERE place_ms = 2").await;
    region.serve_list_until("waiting waiting").await;

    SaleRegion::put(&region.services, &hidden(1)).await;
    region.serve_list_until("ended waiting").await;
    assert_eq!(region.reasons().await, ("withdrawn withdrawn".to_owned(), 2));
    region.list_round().await;
    assert_eq!(region.count("SELECT count(*) FROM list_entry WHERE tiers = '{1}'").await, 1);
    assert_eq!((region.count(CALLS).await, region.count(DUE).await), (0, 0));
}

#[tokio::test]
async fn offers_holds_and_more_time_end_with_the_day_of_their_tickets() {
    let now = Timestamp::from_ms(store::clock::now_ms());
    let day_until = |end: Timestamp| {
        let mut concert = ConcertDefinition { hold_ms: 7_200_000, ..with_list(definition(&[9])) };
        concert.sale_closes_at = Some(now.plus_ms(86_400_000));
        concert.tiers[0].admits_from = Some(Timestamp::from_ms(now.ms() - 7_200_000));
        concert.tiers[0].admits_until = Some(end);
        concert
    };
    let ending_within = |minutes: u32| {
        let end = format!("now() + interval '{minutes} min'");
        format!("SELECT count(*) FROM reservation WHERE hold_expires_at < {end}")
    };
    let end = now.plus_ms(3_600_000);
    let region = SaleRegion::new(&day_until(end)).await;
    let hold = region.join(0, 1, &[0], false).await.entry;
    region.enter_list(vec![(1, 1)]).await;
    region.serve_list_until("offered").await;
    assert_eq!(
        (region.count(&ending_within(61)).await, region.count(&ending_within(30)).await),
        (2, 0)
    );

    let (db, day) = (&region.services.db, Duration::from_hours(24));
    for (latest, is_extended) in [(now, false), (end.plus_ms(600_000), true)] {
        let extended = extend_until(db, region.id(), hold, day, Some(latest)).await.unwrap();
        assert_eq!(extended, is_extended);
    }
    assert_eq!(region.count(&ending_within(71)).await, 2);

    region.exec("UPDATE reservation SET hold_expires_at = now() + interval '1 h'").await;
    SaleRegion::put(&region.services, &day_until(now)).await;
    region.enter_list(vec![(2, 1)]).await;
    region.serve_list_until("offered ended").await;
    assert_eq!(region.count(&ending_within(0)).await, 1, "an earlier end shortens the offer");
    assert_eq!(region.reasons().await, ("- sale_closed".to_owned(), 1));
}

/// Ends all holds, whose mails are of this age and have this state and result. Returns how many
/// expire, and how many get more than this time.
async fn end_holds(region: &SaleRegion, mail: (&str, &str, &str), time: &str) -> (u64, i64) {
    let (age, state, result) = mail;
    region
        .exec(&format!(
            "UPDATE notification SET created_at = now() - interval '{age}', state = '{state}',
                 last_result = nullif('{result}', '');
             UPDATE reservation SET hold_expires_at = now() WHERE state = 'held'"
        ))
        .await;
    let channels = EnabledChannels { mail: true, webhook: false };
    let db = region.services.db.clone().with_notifications(channels);
    let expired = expire_holds(&db, region.id(), 10, &*region.services).await.unwrap().rows;
    let kept = format!(
        "SELECT count(*) FROM reservation
         WHERE state = 'held' AND hold_expires_at > now() + interval '{time}'"
    );
    (expired, region.count(&kept).await)
}

#[tokio::test]
async fn an_offer_outlasts_a_fault_of_the_mail_server_but_not_a_dead_mailbox() {
    let region = sold_out().await;
    region.enter_list(Vec::from_iter((1..=9).map(|user| (user, 1)))).await;
    region.raise_total(2).await;
    let states =
        |ended| format!("{}offered{}", "ended ".repeat(ended), " waiting".repeat(8 - ended));
    region.serve_list_until(&states(0)).await;
    for mail in [
        ("12 h", "waiting", ""),
        ("12 h", "waiting", "the mail server answered 554"),
        ("2 days", "waiting", "Connection refused (server unavailable)"),
        ("2 days", "waiting", "the mail server answered 550 5.4.5 (throttled)"),
    ] {
        assert_eq!(end_holds(&region, mail, "11 h").await, (0, 1), "{mail:?}");
        region.serve_list_until(&states(0)).await;
    }

    for (ended, mail) in (1..).zip([
        ("12 h", "delivered", ""),
        ("12 h", "failed", "the mail server answered 550 5.1.1"),
        ("12 h", "waiting", "the mail server answered 452 4.2.2"),
        ("12 h", "waiting", "the mail server answered 550 (only this mail)"),
        ("4 days", "waiting", "the mail server answered 550"),
        ("4 days", "waiting", "no answer in time (server unavailable)"),
        ("4 days", "waiting", ""),
    ]) {
        assert_eq!(end_holds(&region, mail, "0 s").await, (1, 0), "{mail:?}");
        region.serve_list_until(&states(ended)).await;
    }

    let unsent = ("12 h", "waiting", "");
    assert_eq!(end_holds(&region, unsent, "11 h").await, (0, 1));
    region.exec("UPDATE reservation SET hold_expires_at = now() WHERE state = 'held'").await;
    assert_eq!(recycler::round(&region.services).await.unwrap(), 1, "a region without mails");
    region.serve_list_until(&states(8)).await;

    region.exec("UPDATE tier SET admits_from = now(), admits_until = now() + interval '1 h'").await;
    assert_eq!(end_holds(&region, unsent, "2 h").await, (0, 0), "it ends with its day");
    region.exec("UPDATE concert SET sale_closes_at = now()").await;
    assert_eq!(end_holds(&region, unsent, "0 s").await, (1, 0), "and with the sale");
}

#[tokio::test]
async fn holds_of_a_draw_and_after_a_long_wait_outlast_a_mail_outage_and_others_do_not() {
    let region = SaleRegion::new(&ConcertDefinition { hold_ms: 600_000, ..definition(&[3]) }).await;
    let mut entries = Vec::new();
    for user in 0..3 {
        entries.push(region.join(user, 1, &[0], false).await.entry.to_i64());
    }
    region.allocate(3).await.unwrap();
    let (winner, patient) = (entries[0], entries[1]);
    region
        .exec(&format!(
            "INSERT INTO notification (notification_id, channel, event, concert_id, entry)
             SELECT gen_random_uuid(), 'mail', 'tickets.held', concert_id, entry FROM reservation;
             INSERT INTO draw_place SELECT 'demo', user_hash, 1, 'east', concert_id, entry, 0, 1
             FROM reservation WHERE entry = {winner};
             UPDATE reservation SET arrival_ms = arrival_ms - 3600000 WHERE entry = {patient}"
        ))
        .await;

    assert_eq!(end_holds(&region, ("10 min", "waiting", ""), "5 min").await, (1, 2));
    assert_eq!(end_holds(&region, ("10 min", "delivered", ""), "0 s").await, (2, 0));
}
