//! Every state of every page, in all languages.

mod draws;
mod event_data;
mod gates;
mod no_tickets;
mod opening;
mod passes;
mod prices;
#[path = "../documents/src/sample.rs"]
mod sample;
mod seats;
mod tickets;
mod waiting_list;

use documents::texts::PageLanguage;
use jiff::tz::TimeZone;
use region_api::wire::ticket::TicketStatus;
use region_api::wire::{
    Chance, Concert, ConcertState, ConcertTier, LastPayment, Reservation, ReservationReason,
    ReservationStatus, Ticket, TierAvailability,
};
use region_api::{ConcertName, Entry, RegionName, ReservationId, TierName, Timestamp, UserHash};
use sample::{concert, euros, now};
use uuid::Uuid;

use crate::concerts::concert_view::{JoinForm, JoinFormProblems, concert_row, render_concert};
use crate::pages::frame::PageRequest;
use crate::reservation::receipt_view::{PaidOrder, render_receipt};
use crate::reservation::reservation_view::{ReservationFacts, WishedTier, render_reservation};
use crate::reservation::visit_view::VisitStep;
use crate::tickets::ticket_view::{TicketAccess, TicketOrder, render_tickets};

fn reservation(status: ReservationStatus) -> Reservation {
    let is_queued = status == ReservationStatus::Queued;
    Reservation {
        reservation: "abc".into(),
        concert: ConcertName::new("night-ferries").unwrap(),
        status,
        reason: None,
        position: is_queued.then_some(4_235),
        estimated_wait_ms: is_queued.then_some(600_000),
        chance: is_queued.then_some(Chance::Likely),
        poll_after_ms: Some(14_000),
        tier: (!is_queued).then(|| TierName::new("front").unwrap()),
        quantity: 2,
        amount: (!is_queued).then(|| euros(24_000)),
        lines: Vec::new(),
        prices: Vec::new(),
        pay_opens_at: None,
        hold_expires_at: Some("2027-01-15T09:10:00Z".parse().unwrap()),
        more_time_available: true,
        last_payment: None,
        pass_url: None,
        tickets: Vec::new(),
        refunded_tickets: Vec::new(),
        seats: Vec::new(),
        first_seat: None,
        notice: None,
        region: RegionName::new("east").unwrap(),
        as_of: now(),
    }
}

/// Renders a page in each language and returns the English and Chinese headings. Checks what holds
/// for every page.
fn headings(path: &str, render: impl Fn(&PageRequest<'_>) -> String) -> Vec<String> {
    let zone = TimeZone::get("Europe/Amsterdam").unwrap();
    let heading = |language: &PageLanguage| {
        let html = render(&PageRequest::for_tests(&language.tag, path, &zone));
        assert!(!html.contains('⟦'), "a text is missing: {html}");
        assert!(html.contains(&format!("<html lang=\"{}\">", language.tag)), "{html}");
        assert_eq!(html.matches("<h1").count(), 1, "{html}");
        assert!(!html.contains("style=") && !html.contains("onclick"), "the policy forbids these");
        let is_polling = html.contains("data-poll=");
        let fields =
            ["identity_name", "name=\"n.", "name=\"code\"", "name=\"early\"", "id=\"list\""];
        let has_field = fields.iter().chain(&["id=\"trip\""]).any(|it| html.contains(*it));
        let is_reloading = is_polling && !has_field;
        assert_eq!(html.contains("http-equiv=\"refresh\""), is_reloading, "{html}");
        assert!(!is_polling || html.contains("id=\"offline\""), "{html}");
        check_nesting(&html);
        let (_, rest) = html.split_once("<h1").unwrap();
        let (_, rest) = rest.split_once('>').unwrap();
        without_tags(rest.split_once("</h1>").unwrap().0)
    };
    let all: Vec<String> = PageLanguage::all().iter().map(heading).collect();
    all[..2].to_vec()
}

fn without_tags(html: &str) -> String {
    let parts = html.split('<').enumerate();
    parts
        .map(|(index, part)| if index == 0 { part } else { part.split_once('>').unwrap().1 })
        .collect()
}

/// Checks that every element is closed, in the right order.
fn check_nesting(html: &str) {
    const EMPTY: [&str; 8] = ["!doctype", "img", "meta", "link", "input", "br", "path", "hr"];
    let mut open: Vec<&str> = Vec::new();
    for tag in html.split('<').skip(1) {
        let name = tag.split(|c: char| c.is_whitespace() || c == '>').next().unwrap();
        match name.strip_prefix('/') {
            Some(name) => assert_eq!(open.pop(), Some(name), "{html}"),
            None if EMPTY.contains(&name.trim_end_matches('/')) => {}
            None => open.push(name),
        }
    }
    assert!(open.is_empty(), "{open:?}");
}

fn wished(tier: &ConcertTier) -> WishedTier<'_> {
    WishedTier {
        tier,
        is_limited_by_code: false,
        has_enough: false,
        served_until: Some("2027-01-15T09:00:00.400Z".parse().unwrap()),
    }
}

/// Facts about a reservation of somebody who has just joined.
fn new_facts<'a>(concert: &'a Concert, reservation: &'a Reservation) -> ReservationFacts<'a> {
    ReservationFacts {
        concert,
        reservation,
        wished: Vec::new(),
        any_quantity: false,
        hall: None,
        order_number: "EAST-0-1-7".into(),
        state: Default::default(),
        joined_at: now(),
        progress: None,
        is_back_from_payment: false,
        visit_step: VisitStep::Admitted,
        card_charge: None,
        takes_code: false,
        names: None,
        may_change_seats: false,
        has_final_seats: false,
        price_notice: None,
        list_status: None,
        other_concerts: Vec::new(),
        now: now(),
    }
}

fn check_reservation(
    change: impl Fn(&mut Reservation),
    status: ReservationStatus,
    is_back_from_payment: bool,
    expected: [&str; 2],
) {
    let (concert, mut reservation) = (concert(), reservation(status));
    change(&mut reservation);
    let render = |request: &PageRequest<'_>| {
        let facts = ReservationFacts {
            wished: concert.tiers.iter().take(2).map(wished).collect(),
            joined_at: "2027-01-15T09:00:00.712Z".parse().unwrap(),
            is_back_from_payment,
            other_concerts: vec![concert_row(request, &concert)],
            ..new_facts(&concert, &reservation)
        };
        render_reservation(request, facts).unwrap()
    };
    assert_eq!(headings("/r/abc", render), expected);
}

#[test]
fn the_heading_of_a_reservation_names_its_state() {
    use ReservationStatus::{Held, Queued};
    let same = |_: &mut Reservation| {};
    check_reservation(
        same,
        Queued,
        false,
        ["About 4,200 people are ahead of you", "您前面约有 4,200 人在排队"],
    );
    check_reservation(
        |reservation| reservation.position = Some(2),
        Queued,
        false,
        ["1 person is ahead of you", "您前面有 1 人在排队"],
    );
    check_reservation(
        |reservation| reservation.position = Some(1),
        Queued,
        false,
        ["You are next", "下一位就是您"],
    );
    check_reservation(
        |reservation| reservation.chance = Some(Chance::Slight),
        Queued,
        false,
        ["There are probably not enough tickets for your place", "按您的位置，票可能不够"],
    );
    check_reservation(
        same,
        Held,
        false,
        ["2 tickets are yours until 10:10", "2 张票为您保留至 10:10"],
    );
    check_reservation(
        same,
        Held,
        true,
        ["We are checking your payment. Your tickets are safe", "正在确认您的付款，票已保留"],
    );
    check_reservation(
        |reservation| reservation.pay_opens_at = Some(Timestamp::from_ms(now().ms() + 18_000)),
        Held,
        false,
        ["Your tickets are safe. Payment opens in about 20 seconds", "票已保留，约 20 秒后可付款"],
    );
    check_reservation(
        |reservation| reservation.last_payment = Some(LastPayment::Refused),
        Held,
        false,
        ["There is a problem: your bank refused the payment", "出现问题：银行拒绝了这笔付款"],
    );
    check_reservation(
        |reservation| reservation.last_payment = Some(LastPayment::Processing),
        Held,
        true,
        ["Your bank is still working on it. Your tickets are safe", "银行正在处理，票已保留"],
    );
    check_reservation(
        |reservation| reservation.hold_expires_at = Some(now()),
        Held,
        false,
        [
            "Your time to pay is over. We are checking whether you have paid",
            "付款时间已过，正在确认您是否已付款",
        ],
    );
}

#[test]
fn a_queue_page_from_prepared_parts_equals_one_without_them() {
    struct QueueVisit {
        concert: Concert,
        reservation: Reservation,
        tiers: Vec<usize>,
        tag: &'static str,
        zone: TimeZone,
        now: Timestamp,
    }
    let render = |visit: &QueueVisit| {
        let facts = ReservationFacts {
            wished: visit.tiers.iter().map(|&no| wished(&visit.concert.tiers[no])).collect(),
            now: visit.now,
            ..new_facts(&visit.concert, &visit.reservation)
        };
        let path = format!("/r/{}", visit.reservation.reservation);
        render_reservation(&PageRequest::for_tests(visit.tag, &path, &visit.zone), facts).unwrap()
    };
    let changes: [fn(&mut QueueVisit); 15] = [
        |visit| visit.reservation.position = Some(4_201),
        |visit| visit.reservation.position = Some(4_101),
        |visit| visit.reservation.estimated_wait_ms = Some(599_999),
        |visit| visit.reservation.poll_after_ms = Some(90_000),
        |visit| visit.reservation.quantity = 3,
        |visit| visit.reservation.chance = Some(Chance::Slight),
        |visit| visit.reservation.reservation = "another-buyer".into(),
        |visit| visit.tiers.reverse(),
        |visit| visit.concert.tiers[1].availability = TierAvailability::SoldOut,
        |visit| visit.concert.tiers[0].price = euros(1),
        |visit| visit.concert.notice = Some("<b>{{ reservation }} { $time }".into()),
        |visit| visit.concert.paused = true,
        |visit| visit.now = visit.now.plus_ms(1_000),
        |visit| visit.zone = TimeZone::get("Asia/Tokyo").unwrap(),
        |visit| visit.tag = "zh-Hans",
    ];
    let (concert, reservation) = (concert(), reservation(ReservationStatus::Queued));
    let (tiers, zone) = (vec![0, 2], TimeZone::UTC);
    let mut visit = QueueVisit { concert, reservation, tiers, tag: "en", zone, now: now() };

    for change in changes {
        let before = render(&visit);
        change(&mut visit);
        // A new thread has no prepared parts.
        let direct = std::thread::scope(|scope| scope.spawn(|| render(&visit)).join().unwrap());
        assert_ne!(direct, before);
        assert_eq!(render(&visit), direct);
    }
    let html = render(&visit);
    assert!(html.contains(";{{ reservation }} { $time }") && !html.contains("/r/abc"), "{html}");
}

#[test]
fn while_a_sale_is_paused_pages_say_so_and_that_places_are_kept() {
    let concert = Concert { paused: true, ..concert() };
    let reservation = reservation(ReservationStatus::Queued);
    let render = |request: &PageRequest<'_>| {
        let html = render_reservation(request, new_facts(&concert, &reservation)).unwrap();
        assert!(html.contains(&request.language().number(4_200)), "the place is missing: {html}");
        html
    };
    let expected = ["The sale is paused. You keep your place", "售票暂停，您的位置保留"];
    assert_eq!(headings("/r/abc", render), expected);
    let form = render_in(&concert, "en");
    assert!(form.contains("The sale is paused.") && form.contains("Join the queue"), "{form}");
}

#[test]
fn the_heading_of_an_ended_reservation_says_why() {
    use ReservationStatus::{Cancelled, Expired, Refunded, Rejected, Voided};
    let same = |_: &mut Reservation| {};
    let because = |reason| move |reservation: &mut Reservation| reservation.reason = Some(reason);
    check_reservation(
        because(ReservationReason::SoldOut),
        Rejected,
        false,
        ["Sorry, you did not get tickets", "很抱歉，您没有买到票"],
    );
    check_reservation(
        because(ReservationReason::Limit),
        Rejected,
        false,
        ["This is more than one person can buy", "超过了每人限购张数"],
    );
    check_reservation(
        because(ReservationReason::SaleClosed),
        Rejected,
        false,
        ["The sale ended before your turn", "轮到您之前售票已结束"],
    );
    check_reservation(same, Expired, false, ["Your time to pay is over", "付款时间已过"]);
    check_reservation(
        because(ReservationReason::LatePayment),
        Expired,
        false,
        ["Your payment came too late. You get €240.00 back", "付款到达过晚，退款金额 €240.00"],
    );
    check_reservation(
        same,
        Refunded,
        false,
        ["Your tickets were returned. You get €240.00 back", "票已退回，退款金额 €240.00"],
    );
    check_reservation(
        because(ReservationReason::HeldElsewhere),
        Cancelled,
        false,
        ["You got tickets at your other place in the queue", "您在另一个排队位置已得到票"],
    );
    check_reservation(
        because(ReservationReason::RegionLost),
        Rejected,
        false,
        ["Your place was lost, and there are no tickets for it", "您的排队位置已丢失，没有得到票"],
    );
    check_reservation(same, Cancelled, false, ["You gave the tickets back", "您已放弃这些票"]);
    check_reservation(
        |reservation| reservation.amount = None,
        Cancelled,
        false,
        ["You left the queue", "您已退出排队"],
    );
    check_reservation(
        because(ReservationReason::TooManyPolls),
        Voided,
        false,
        ["You are no longer in the queue", "您已不在队列中"],
    );
}

fn render_held(change: impl Fn(&mut Reservation), is_back_from_payment: bool) -> String {
    let (zone, concert) = (TimeZone::UTC, concert());
    let mut reservation = reservation(ReservationStatus::Held);
    change(&mut reservation);
    let facts = ReservationFacts { is_back_from_payment, ..new_facts(&concert, &reservation) };
    render_reservation(&PageRequest::for_tests("en", "/r/abc", &zone), facts).unwrap()
}

#[test]
fn a_hold_has_a_button_to_pay_unless_the_buyer_may_have_paid() {
    const BUTTON: &str = "Pay €240.00";
    let last = |payment| move |reservation: &mut Reservation| reservation.last_payment = payment;
    let refused = render_held(last(Some(LastPayment::Refused)), false);
    assert!(refused.contains(BUTTON) && refused.contains("<title>Error: "), "{refused}");
    assert!(refused.contains("You have not been charged. You have 6 minutes."), "{refused}");
    assert!(render_held(last(None), false).contains(BUTTON));
    for payment in [None, Some(LastPayment::Refused)] {
        let returned = render_held(last(payment), true);
        assert!(!returned.contains(BUTTON) && !returned.contains("not been charged"), "{returned}");
    }
    let slow = render_held(last(Some(LastPayment::Processing)), false);
    assert!(!slow.contains(BUTTON) && !slow.contains("Continue to the payment"), "{slow}");
}

#[test]
fn a_winner_has_a_button_to_pay_unless_the_saved_card_is_being_charged() {
    use inventory::catalog::status::CardChargeState::{AboveConsent, Refused, Waiting};
    let (zone, concert, hold) = (TimeZone::UTC, concert(), reservation(ReservationStatus::Held));
    for (state, text, can_pay) in [
        (Waiting, "We are charging your saved card", false),
        (Refused, "You have not been charged. Pay by 09:10", true),
        (AboveConsent, "cost more than you agreed to", true),
    ] {
        let facts = ReservationFacts { card_charge: Some(state), ..new_facts(&concert, &hold) };
        let request = PageRequest::for_tests("en", "/r/abc", &zone);
        let page = render_reservation(&request, facts).unwrap();
        assert!(page.contains(text) && page.contains("Pay €240.00") == can_pay, "{page}");
    }
}

#[test]
fn tickets_can_be_given_back_also_before_payment_opens() {
    const FORM: &str = "action=\"/r/abc/cancel\"";
    const UNPAID: &str = "If you do not pay by";
    let opening = |reservation: &mut Reservation| {
        reservation.pay_opens_at = Some(Timestamp::from_ms(now().ms() + 18_000));
        reservation.hold_expires_at = None;
    };
    let early = render_held(opening, false);
    assert!(early.contains(FORM) && !early.contains(UNPAID), "{early}");
    let open = render_held(|_| {}, false);
    assert!(open.contains(FORM) && open.contains(UNPAID), "{open}");
    let maybe_paid = render_held(|_| {}, true);
    assert!(!maybe_paid.contains(FORM), "{maybe_paid}");
}

#[test]
fn more_time_is_offered_once_and_when_little_is_left() {
    const OFFER: &str = "data-from=\"120\" data-to=\"0\"";
    const FORM: &str = "action=\"/r/abc/more-time\"";
    let soon = |reservation: &mut Reservation| {
        reservation.hold_expires_at = Some("2027-01-15T09:05:00Z".parse().unwrap());
    };
    let early = render_held(|_| {}, false);
    assert!(early.contains(&format!("{FORM} {OFFER} hidden>")), "{early}");
    assert!(render_held(soon, false).contains(&format!("{FORM} {OFFER}>")));
    assert!(early.contains("\"refresh\" content=\"280\""), "reloads empty the fields: {early}");
    let used = render_held(|reservation| reservation.more_time_available = false, false);
    assert!(!used.contains(FORM), "{used}");
}

/// Renders a reservation for front seats in English.
fn render_front_seats(change: impl Fn(&mut Reservation), status: ReservationStatus) -> String {
    let (concert, mut reservation) = (concert(), reservation(status));
    change(&mut reservation);
    let zone = TimeZone::get("Europe/Amsterdam").unwrap();
    let facts = ReservationFacts {
        wished: vec![wished(&concert.tiers[0])],
        any_quantity: true,
        joined_at: "2027-01-15T09:00:00.712Z".parse().unwrap(),
        ..new_facts(&concert, &reservation)
    };
    render_reservation(&PageRequest::for_tests("en", "/r/abc", &zone), facts).unwrap()
}

#[test]
fn somebody_with_a_bad_place_is_offered_other_tickets() {
    let unlikely = |reservation: &mut Reservation| reservation.chance = Some(Chance::Unlikely);
    let html = render_front_seats(unlikely, ReservationStatus::Queued);
    assert_eq!(html.matches("name=\"instead_of\"").count(), 1, "{html}");
    assert!(html.contains("name=\"any_quantity\" value=\"true\""), "{html}");
    assert!(html.contains("2 × Standing, €136.00</button>"), "{html}");
    let html = render_front_seats(|_| {}, ReservationStatus::Queued);
    assert!(!html.contains("instead_of"), "{html}");
}

#[test]
fn a_receipt_names_order_tickets_and_price() {
    let (concert, reservation) = (concert(), reservation(ReservationStatus::Sold));
    let id = ReservationId {
        region: RegionName::new("east").unwrap(),
        concert: concert.concert.clone(),
        entry: Entry::new(3, 1, 42).unwrap(),
        arrival_ms: now().ms(),
        user: UserHash([7; 16]),
        quantity: 2,
        tiers: [0].into_iter().collect(),
        any_quantity: false,
        identity: None,
    };
    let (concert, reservation, state) = (&concert, &reservation, Default::default());
    let order = PaidOrder { id: &id, concert, reservation, state, changed_at: now() };
    let render = |request: &PageRequest<'_>| {
        let html = render_receipt(request, &order, &Default::default(), now()).unwrap();
        let money = |cents| request.language().money(euros(cents)).to_string();
        let (line, total) = (format!("2 × {}", money(12_000)), money(24_000));
        for text in ["EAST-3-1-42", line.as_str(), total.as_str(), "Front seats"] {
            assert!(html.contains(text), "{text}: {html}");
        }
        html
    };
    assert_eq!(headings("/r/abc/receipt", render), ["Receipt", "收据"]);
}

fn render_in(concert: &Concert, tag: &str) -> String {
    let zone = TimeZone::get("Europe/Amsterdam").unwrap();
    let request = PageRequest::for_tests(tag, "/concerts/night-ferries", &zone);
    let (form, problems) = (JoinForm::default(), JoinFormProblems::default());
    render_concert(&request, concert, &form, problems, now()).unwrap()
}

fn check_concert(change: impl Fn(&mut Concert), expected: [&str; 2]) {
    let mut concert = concert();
    change(&mut concert);
    let render = |request: &PageRequest<'_>| {
        let (form, problems) = (JoinForm::default(), JoinFormProblems::default());
        render_concert(request, &concert, &form, problems, now()).unwrap()
    };
    assert_eq!(headings("/concerts/night-ferries", render), expected);
}

#[test]
fn the_page_of_a_concert_says_whether_it_is_on_sale() {
    check_concert(|_| {}, ["The Night Ferries"; 2]);
    for (has_codes, expected) in [
        (true, ["These tickets need a code", "这些票需要专属码"]),
        (false, ["These tickets are not sold online", "这些票不在网上销售"]),
    ] {
        check_concert(|it| (it.tiers, it.has_tier_codes) = (Vec::new(), has_codes), expected);
    }
    let announced = |opens: &'static str| {
        move |concert: &mut Concert| {
            concert.state = ConcertState::Announced;
            concert.sale_opens_at = opens.parse().unwrap();
        }
    };
    check_concert(
        announced("2027-01-15T11:00:00Z"),
        ["Tickets go on sale today at 12:00", "今天 12:00 开售"],
    );
    check_concert(
        announced("2027-01-22T09:00:00Z"),
        [
            "Tickets go on sale on Friday 22 January 2027 at 10:00",
            "2027 年 1 月 22 日（周五）10:00 开售",
        ],
    );
    check_concert(
        |concert| concert.state = ConcertState::Closed,
        ["The sale is over", "售票已结束"],
    );
    check_concert(
        |concert| concert.state = ConcertState::Cancelled,
        ["This concert is cancelled", "这场演出已取消"],
    );
    check_concert(
        |concert| {
            concert.tiers.iter_mut().for_each(|tier| tier.availability = TierAvailability::SoldOut);
        },
        ["Sorry, no tickets are left", "很抱歉，票已售完"],
    );
    check_concert(
        |concert| concert.guests = false,
        ["These tickets are not sold on this page", "这些票不在此页面出售"],
    );
}

#[test]
fn the_form_names_the_prices_and_what_is_left() {
    let html = render_in(&concert(), "en");
    for text in [
        "<b>€120.00</b>",
        "Few left",
        "<title>The Night Ferries, 12 June 2027 – Boxoffice</title>",
        "<b>Saturday 12 June 2027, 20:00</b>",
        "<b>Tidal Hall &#38; Garden</b>",
        "The wait is now <b>10 to 15 minutes</b>",
    ] {
        assert!(html.contains(text), "{text}\n{html}");
    }
}

#[test]
fn a_refused_form_says_what_is_wrong_and_keeps_the_answers() {
    let zone = TimeZone::get("Europe/Amsterdam").unwrap();
    let form = JoinForm {
        first: "standing".into(),
        quantity: Some(3),
        any_quantity: true,
        ..JoinForm::default()
    };
    for language in PageLanguage::all() {
        let request = PageRequest::for_tests(&language.tag, "/concerts/night-ferries/join", &zone);
        let text = language.fill("limit-left", [("left", 2_u64.into())]);
        let problems = JoinFormProblems { quantity: Some(text), ..JoinFormProblems::default() };
        let html = render_concert(&request, &concert(), &form, problems, now()).unwrap();
        assert!(html.contains("error-summary") && html.contains("#n-standing-full"), "{html}");
        assert!(!html.contains("data-poll") && !html.contains('⟦'), "{html}");
        assert!(html.contains(r#"full" value="3""#) && html.contains(" checked"), "{html}");
        check_nesting(&html);
    }
}
