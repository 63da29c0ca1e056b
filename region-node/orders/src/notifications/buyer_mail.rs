//! Texts of the mails to buyers. Pure.

use documents::concert_times::VenueClock;
use documents::mail::{BuyerMail, MailLink, MailedConcert};
use documents::order_state::{OrderNotice, OrderState, count_tickets, list_numbers, name_order};
use documents::seat_texts::SeatTexts;
use documents::texts::{HtmlText, PageLanguage};
use inventory::catalog::status::CardChargeState;
use jiff::tz::TimeZone;
use sale::reservation_state::ReservationState;
use store::notifications::event::NotificationEvent;

use super::order_prices::list_prices;
use super::sql::order::ReservedOrder;

/// Writes a mail about an order. `link` leads to the reservation's page. `None` if the event is not
/// true any more, for instance because a hold was paid meanwhile.
pub(crate) fn write_mail(
    event: NotificationEvent,
    order: &ReservedOrder,
    state: &OrderState,
    link: &str,
    time_zone: &TimeZone,
) -> Option<BuyerMail> {
    let language = order.texts();
    let clock = VenueClock { language, zone: order.time_zone.as_ref(), shop_zone: time_zone };
    let (heading, explanation) = explain(event, order, state, clock)?;
    let facts = state.list_tickets(language).into_iter();
    let explanation = join_lines(explanation, facts.chain(name_order(language, &order.signed_id)));
    let seats = list_seats(event, order, language).unwrap_or_default();

    let awaits_buyer = order.state == ReservationState::Held
        && order.card_charge != Some(CardChargeState::Waiting);
    let notes = ["mail-link"].into_iter().chain(awaits_buyer.then_some("mail-other-browser"));
    Some(BuyerMail {
        details: list_prices(language, order) + &seats + &order.describe_names(),
        explanation: explanation.to_plain_text(),
        button: Some(order_button(language, state, link)),
        notes: notes.map(|id| language.say(id).to_plain_text()).collect(),
        has_tickets: !state.kept.is_empty()
            && (matches!(event, NotificationEvent::OrderPaid | NotificationEvent::ConcertMoved)
                || event == NotificationEvent::TicketsReseated
                || event == NotificationEvent::AmountRefunded && has_lost_a_day(state)),
        ..BuyerMail::new(language, heading.to_plain_text(), describe_concert(order, clock))
    })
}

pub(super) fn describe_concert(order: &ReservedOrder, clock: VenueClock<'_>) -> MailedConcert {
    MailedConcert::new(&order.concert, &order.concert_title).on(&order.schedule(), clock)
}

pub(super) fn order_button(language: &PageLanguage, state: &OrderState, link: &str) -> MailLink {
    let label = if state.kept.is_empty() { "mail-open-order" } else { "mail-open-tickets" };
    MailLink::new(language, label, link)
}

fn join_lines(first: HtmlText, others: impl IntoIterator<Item = HtmlText>) -> HtmlText {
    others.into_iter().fold(first, |text, line| HtmlText::joined(&text, "\n", &line))
}

/// The lines below the prices: the seats that go back, and those that the buyer has. Money that
/// bought nothing has no seats.
fn list_seats(
    event: NotificationEvent,
    order: &ReservedOrder,
    language: &PageLanguage,
) -> Option<String> {
    let texts = |is_listed: &dyn Fn(&i16) -> bool| {
        let seats = (1..).zip(&order.seats).filter(|(number, _)| is_listed(number));
        SeatTexts::new(language, seats.map(|(_, seat)| seat))
    };
    let returned = match event {
        NotificationEvent::PaymentReturned | NotificationEvent::RefundFailed => return None,
        NotificationEvent::TicketsVoided => return None,
        _ => texts(&|number| order.refunded_numbers.contains(number)),
    };
    let returned = returned.map(|it| language.fill("seats-returned", [("seats", it.names.into())]));
    let kept = texts(&|number| !order.seats_gone.contains(number));
    let kept = kept.into_iter().flat_map(|it| [it.names].into_iter().chain(it.spaces));
    Some(kept.chain(returned).flat_map(|line| ["\n".to_owned(), line.to_plain_text()]).collect())
}

/// The link to the invoice or the credit note, if the event has one.
pub(crate) fn write_invoice_link(
    event: NotificationEvent,
    order: &ReservedOrder,
    link: impl FnOnce() -> String,
) -> Option<MailLink> {
    let lines = (1_i16..).zip(&order.lines);
    let refunded = lines.filter(|(number, _)| order.refunded_numbers.contains(number));
    let were_free = refunded.map(|(_, line)| line.amount).max() == Some(0);
    let id = match event {
        _ if !order.has_invoice => return None,
        NotificationEvent::OrderPaid | NotificationEvent::LinkRequested => "mail-invoice",
        _ if were_free => return None,
        NotificationEvent::OrderRefunded | NotificationEvent::TicketsRefunded => "mail-credit-note",
        NotificationEvent::AmountRefunded => "mail-credit-note",
        _ => return None,
    };
    let language = order.texts();
    Some(MailLink::new(language, id, &link()))
}

/// Heading and explanation of a mail.
fn explain(
    event: NotificationEvent,
    order: &ReservedOrder,
    state: &OrderState,
    clock: VenueClock<'_>,
) -> Option<(HtmlText, HtmlText)> {
    let language = clock.language;
    let quantity = || ("quantity", order.quantity.into());
    Some(match (event, order.state) {
        (
            NotificationEvent::TicketsHeld | NotificationEvent::CardRefused,
            ReservationState::Held,
        ) if order.is_draw_win => explain_win(event, order, clock)?,
        (NotificationEvent::TicketsHeld, ReservationState::Held) => match order.hold_expires_at {
            Some(expires_at) => {
                let time = clock.sale_clock(expires_at);
                let heading = language.fill("held", [quantity(), ("time", (&time).into())]);
                let why = if order.amount.amount == 0 { "mail-won-take" } else { "unpaid-why" };
                (heading, language.fill(why, [("time", (&time).into())]))
            }
            None => (language.say("mine-pay-opens"), language.say("pay-opens-why")),
        },
        (NotificationEvent::OrderPaid, ReservationState::Sold) if !order.is_cancelled => {
            let (heading, how) = count_tickets(language, state.kept.len(), state.given.len());
            let attached = (!state.kept.is_empty()).then(|| language.say("mail-attached"));
            let reissued = order.is_reissued.then(|| language.say("mail-order-reissued"));
            (heading, join_lines(how, attached.into_iter().chain(reissued)))
        }
        (NotificationEvent::OrderRefunded, ReservationState::Refunded)
        | (NotificationEvent::TicketsRefunded, _) => explain_refund(order, state, language)?,
        (NotificationEvent::AmountRefunded, _) => explain_part(state, language)?,
        (NotificationEvent::PaymentReturned, _) => {
            let id = if order.is_cancelled { "ended-cancelled" } else { "mail-returned" };
            let heading = language.fill(id, [("price", language.money(order.returned?).into())]);
            (heading, language.say("refund-when"))
        }
        (NotificationEvent::RefundFailed, _) => {
            (language.say("refund-failed"), language.say("refund-failed-why"))
        }
        (NotificationEvent::TicketGiven, ReservationState::Sold) if !state.given.is_empty() => {
            (language.say("mail-given"), language.say("transfer-given-why"))
        }
        (NotificationEvent::TicketsVoided, _) => explain_void(order, state, language)?,
        (NotificationEvent::TicketsReseated, _)
            if !order.is_cancelled && !state.kept.is_empty() =>
        {
            (language.say("mail-reseated"), language.say("mail-moved-sold"))
        }
        (NotificationEvent::CodesReady, ReservationState::Sold)
            if !order.is_cancelled && !state.kept.is_empty() =>
        {
            (language.say("late-codes-ready"), language.say("late-codes-ready-how"))
        }
        (NotificationEvent::LinkRequested, ReservationState::Sold) => {
            (language.say("mail-found"), language.say("mail-found-why"))
        }
        (
            NotificationEvent::ConcertMoved,
            ReservationState::Held | ReservationState::Expiring | ReservationState::Sold,
        ) if !order.is_cancelled => (language.say("mail-moved"), explain_move(order, state, clock)),
        _ => return None,
    })
}

/// The same for a hold that was won in a draw. Such a hold may last a day, so its end has a date.
fn explain_win(
    event: NotificationEvent,
    order: &ReservedOrder,
    clock: VenueClock<'_>,
) -> Option<(HtmlText, HtmlText)> {
    let language = clock.language;
    let deadline = order.hold_expires_at.map_or(language.say("mail-won-soon"), |at| {
        let id = if order.amount.amount == 0 { "mail-won-take" } else { "mail-won-pay" };
        language.fill(id, [("time", clock.sale_moment("day-and-time", at).into())])
    });
    let before_deadline = |id| HtmlText::joined(&language.say(id), "\n", &deadline);
    let won = language.fill("mail-won", [("quantity", order.quantity.into())]);
    Some(match (event, order.card_charge) {
        (NotificationEvent::CardRefused, _) => {
            (language.say("mail-card-refused"), before_deadline("mail-card-refused-why"))
        }
        // The mail about the refusal also announces the win.
        (_, Some(CardChargeState::Refused)) => return None,
        (_, Some(CardChargeState::Waiting)) => (won, language.say("mail-won-card")),
        (_, Some(CardChargeState::AboveConsent)) => (won, before_deadline("card-above-consent")),
        (_, None) => (won, deadline),
    })
}

/// Says what the date and the venue were before, and what follows for the buyer.
fn explain_move(order: &ReservedOrder, state: &OrderState, clock: VenueClock<'_>) -> HtmlText {
    let (language, former) = (clock.language, &order.former);
    let former_clock = VenueClock { zone: former.time_zone.as_ref(), ..clock };
    let date = former.starts_at.filter(|at| Some(*at) != order.schedule().starts_at).map(|at| {
        let date = language.day_and_time(&former_clock.local(at));
        language.fill("mail-former-date", [("date", date.into())])
    });
    // With the same start and place, the doors, the end or the zone have changed.
    let date = date.or_else(|| former.venue.is_none().then(|| language.say("mail-new-times")));
    let venue = former.venue.as_ref().filter(|venue| !venue.is_empty() && **venue != order.venue);
    let venue = venue.map(|venue| language.fill("mail-former-venue", [("venue", venue.into())]));
    let is_sold = order.state == ReservationState::Sold;
    let tell_owners = (!state.given.is_empty()).then(|| language.say("mail-tell-owners"));
    let last = match (is_sold, state.kept.is_empty()) {
        (false, _) => language.say("mail-moved-held"),
        (true, false) => join_lines(language.say("mail-moved-sold"), tell_owners),
        (true, true) => tell_owners.unwrap_or_else(|| language.say("order-void")),
    };
    [date, venue].iter().flatten().rfold(last, |rest, line| HtmlText::joined(line, "\n", &rest))
}

/// Heading and explanation of a mail about tickets that staff voided without a refund.
fn explain_void(
    order: &ReservedOrder,
    state: &OrderState,
    language: &PageLanguage,
) -> Option<(HtmlText, HtmlText)> {
    let numbers = Vec::from_iter(order.refunded_numbers.iter().map(|it| it.unsigned_abs()));
    let had_owners = numbers.iter().any(|number| state.given.contains(number));
    let why = if order.amount.amount == 0 { "order-void-why" } else { "mail-voided-why" };
    let ids = [why].into_iter().chain(had_owners.then_some("mail-tell-owners"));
    let voided = list_numbers(language, "order-voided", &numbers)?;
    let heading = language.fill("refund-by-seller", [("quantity", numbers.len().into())]);
    Some((heading, join_lines(voided, ids.map(|id| language.say(id)))))
}

/// Heading and explanation of a mail about refunded tickets.
fn explain_refund(
    order: &ReservedOrder,
    state: &OrderState,
    language: &PageLanguage,
) -> Option<(HtmlText, HtmlText)> {
    let named = order.refunded_numbers.first();
    let named = named.and_then(|number| state.refund_of(usize::from(number.unsigned_abs())));
    let refund = named.or(state.refunds.last())?;
    let had_owners = refund.numbers.iter().any(|it| state.given_and_refunded.contains(it));

    let OrderNotice { heading, lines } = refund.describe(language);
    let mut lines = lines.into_iter().chain(had_owners.then(|| language.say("mail-tell-owners")));
    let first = lines.next()?;
    Some((heading, join_lines(first, lines)))
}

/// Whether the latest refund of a part is for a cancelled day, so that the tickets have changed.
fn has_lost_a_day(state: &OrderState) -> bool {
    state.parts.last().is_some_and(|part| part.refund.day.is_some())
}

/// Heading and explanation of a mail about the latest refund of a part.
fn explain_part(state: &OrderState, language: &PageLanguage) -> Option<(HtmlText, HtmlText)> {
    let OrderNotice { heading, mut lines } = state.parts.last()?.describe(language);
    if has_lost_a_day(state) {
        lines.extend((!state.kept.is_empty()).then(|| language.say("mail-attached")));
        lines.extend((!state.given.is_empty()).then(|| language.say("mail-tell-owners")));
    }
    let mut lines = lines.into_iter();
    Some((heading, join_lines(lines.next()?, lines)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use documents::order_state::{OrderRefund, RefundOrigin, RefundPayout};
    use expect_test::{Expect, expect};
    use region_api::wire::{Contact, OrderLine};
    use region_api::{Currency, Money, Seat, TicketSeat, Timestamp};

    #[test]
    fn a_mail_of_a_train_names_the_trip_and_no_door() {
        let tier_title = "Berlin – Halle, second".to_owned();
        let trip =
            ReservedOrder { tier_title, is_train: true, ..order(ReservationState::Sold, "en") };
        let text = write(NotificationEvent::OrderPaid, &trip).unwrap().text();
        assert!(text.contains("Berlin – Halle") && text.contains("on the train"), "{text}");
        assert!(!text.contains("door"), "{text}");
    }

    fn euros(cents: i64) -> Money {
        Money { amount: cents, currency: Currency::new("EUR").unwrap() }
    }

    fn at(text: &str) -> Option<Timestamp> {
        Some(text.parse().unwrap())
    }

    fn order(state: ReservationState, language: &str) -> ReservedOrder {
        ReservedOrder {
            concert: "rock".into(),
            concert_version: 1,
            concert_title: "Rock & Roll".into(),
            venue: "Tidal Hall".into(),
            address: String::new(),
            starts_at: at("2027-06-12T18:00:00Z"),
            time_zone: None,
            ends_at: None,
            doors_open_at: None,
            own_times: None,
            former: Default::default(),
            tier_title: "Front seats".into(),
            is_train: false,
            state,
            quantity: 2,
            tickets: Vec::new(),
            names: Vec::new(),
            lacks_names: false,
            seats: Vec::new(),
            seats_gone: Vec::new(),
            amount: euros(24_000),
            hold_expires_at: at("2027-01-15T09:10:00Z"),
            returned: Some(euros(12_000)),
            refunded_numbers: vec![1, 2],
            lines: Vec::new(),
            is_cancelled: false,
            has_invoice: false,
            is_draw_win: false,
            has_queued_long: false,
            is_reissued: false,
            is_of_box_office: false,
            card_charge: None,
            signed_id: "abc".into(),
            contact: Contact { name: "Ann".into(), email: "ann@example.org".into() },
            language: language.into(),
        }
    }

    fn refund(number: u16, origin: RefundOrigin, sent: i64) -> OrderRefund {
        let payout = RefundPayout::Sent(sent);
        OrderRefund { numbers: vec![number], origin, price: euros(12_000), payout, day: None }
    }

    fn write(event: NotificationEvent, order: &ReservedOrder) -> Option<BuyerMail> {
        let (kept, refunds) = match event {
            NotificationEvent::TicketsRefunded => {
                (vec![1], vec![refund(2, RefundOrigin::Buyer, 12_000)])
            }
            _ if order.state == ReservationState::Sold => (vec![1, 2], Vec::new()),
            _ => (Vec::new(), Vec::new()),
        };
        write_in(event, order, &OrderState { kept, refunds, ..OrderState::default() })
    }

    fn write_in(
        event: NotificationEvent,
        order: &ReservedOrder,
        state: &OrderState,
    ) -> Option<BuyerMail> {
        let zone = TimeZone::get("Europe/Amsterdam").unwrap();
        write_mail(event, order, state, "https://tickets.example/r/abc", &zone)
    }

    fn check(event: NotificationEvent, order: &ReservedOrder, expected: Expect) {
        let mail = write(event, order).unwrap();
        expected.assert_eq(&format!("{}\n\n{}", mail.subject, mail.text()));
    }

    #[test]
    fn a_mail_has_the_facts_of_the_order_in_the_buyer_s_language() {
        use NotificationEvent::{OrderPaid, TicketsHeld};
        let held = expect![[r#"
            2 tickets are yours until 10:10 – Rock & Roll

            2 tickets are yours until 10:10

            Rock & Roll
            Saturday 12 June 2027, 20:00
            Tidal Hall
            2 × Front seats, €240.00

            If you do not pay by 10:10, the next person gets the tickets and you are not charged.

            https://tickets.example/r/abc
            This link shows your order on any device, so keep it to yourself.
            If you continue in another browser, we first send you a code.
        "#]];
        let sold = expect![[r#"
            购票成功，共 2 张 – Rock & Roll

            购票成功，共 2 张

            Rock & Roll
            2027 年 6 月 12 日（周六）20:00
            Tidal Hall
            2 × Front seats, €240.00

            入场时每人出示一个二维码。
            您的票在附件中。

            https://tickets.example/r/abc
            此链接可在任何设备上查看您的订单，请勿转发。
        "#]];
        check(TicketsHeld, &order(ReservationState::Held, "en"), held);
        check(OrderPaid, &order(ReservationState::Sold, "zh-Hans"), sold);
    }

    #[test]
    fn the_subject_names_the_cause_and_the_money_of_the_mail_s_own_refund() {
        use NotificationEvent::{OrderRefunded, PaymentReturned, TicketsRefunded};
        let by_seller = refund(1, RefundOrigin::Seller, 11_000);
        let refunds = vec![by_seller, refund(2, RefundOrigin::Cancellation, 12_000)];
        let state = OrderState { refunds, given_and_refunded: vec![1], ..OrderState::default() };
        for (event, number, tag, heading) in [
            (TicketsRefunded, 1, "en", "The organiser cancelled 1 ticket. You get €110.00 back"),
            (OrderRefunded, 2, "zh-Hans", "这场演出已取消，退款金额 €120.00"),
            (PaymentReturned, 0, "en", "This payment bought no tickets. You get €120.00 back"),
        ] {
            let refunded = order(ReservationState::Refunded, tag);
            let order = ReservedOrder { refunded_numbers: vec![number], ..refunded };
            let mail = write_in(event, &order, &state).unwrap();
            let (text, subject) = (mail.text(), mail.subject);
            assert_eq!(text.contains("Please tell") || text.contains("请转告"), number == 1);
            assert_eq!(subject, format!("{heading} – Rock & Roll"));
        }
    }

    #[test]
    fn tickets_that_were_given_away_are_not_called_the_buyer_s() {
        use NotificationEvent::{ConcertMoved, OrderPaid};
        for (event, kept, given, text) in [
            (OrderPaid, vec![2], vec![1], "You have 1 ticket\n"),
            (OrderPaid, vec![2], vec![1], "Still yours: ticket 2\nGiven away: ticket 1\n"),
            (OrderPaid, vec![], vec![1, 2], "You gave your tickets away\n"),
            (ConcertMoved, vec![1, 2], vec![], "The times have changed"),
            (ConcertMoved, vec![2], vec![1], "Please tell the people"),
            (ConcertMoved, vec![], vec![1, 2], "Please tell the people"),
        ] {
            let state = OrderState { kept, given, ..OrderState::default() };
            let mail = write_in(event, &order(ReservationState::Sold, "en"), &state).unwrap();
            assert!(mail.text().contains(text), "{}", mail.text());
            let has_tickets = !state.kept.is_empty();
            assert_eq!([mail.has_tickets, mail.text().contains("attached")], [has_tickets; 2]);
        }
    }

    #[test]
    fn a_free_hold_asks_for_no_payment() {
        let free = ReservedOrder { amount: euros(0), ..order(ReservationState::Held, "en") };
        let text = write(NotificationEvent::TicketsHeld, &free).unwrap().text();
        assert!(text.contains("Confirm them by 10:10") && !text.contains("pay"), "{text}");
    }

    #[test]
    fn the_return_of_a_free_ticket_names_no_credit_note() {
        let lines = [24_000, 0].map(|amount| OrderLine { amount, ..OrderLine::default() }).to_vec();
        let sold =
            ReservedOrder { lines, has_invoice: true, ..order(ReservationState::Sold, "en") };
        for (refunded_numbers, has_note) in [(vec![2], false), (vec![1, 2], true)] {
            let order = ReservedOrder { refunded_numbers, ..sold.clone() };
            let link = write_invoice_link(NotificationEvent::TicketsRefunded, &order, String::new);
            assert_eq!(link.is_some(), has_note);
        }
    }

    #[test]
    fn a_mail_lists_the_categories() {
        let full = OrderLine { amount: 21_000, fee: Some(200), ..OrderLine::default() };
        let (title, proof) = (Some("<Child>".into()), Some("ID & card".into()));
        let lines = vec![full.clone(), OrderLine { title, proof, amount: 3_000, ..full }];
        let sold = order(ReservationState::Sold, "en");
        let mail = write(NotificationEvent::OrderPaid, &ReservedOrder { lines, ..sold }).unwrap();
        let list = "1 × Front seats, €210.00\n1 × Front seats, <Child>, €30.00\n\
                    Show at the door: ID & card\nTotal: €240.00\nIncludes a fee of €4.00\n";
        assert!(mail.text().contains(list), "{}", mail.text());
    }

    #[test]
    fn a_mail_names_the_seats_that_the_buyer_has_and_those_that_go_back() {
        use NotificationEvent::{ConcertMoved, OrderPaid, PaymentReturned, TicketsRefunded};
        let seat = |name: &str| {
            let place = Seat { section: "<Box>".into(), row: "A".into(), seat: name.into() };
            TicketSeat { place, admits: None, companions: Vec::new() }
        };
        for (event, refunded_numbers, seats_gone, lines) in [
            (OrderPaid, vec![], vec![], "<Box>, Row A, Seats 7, 8\n"),
            (ConcertMoved, vec![], vec![1], "<Box>, Row A, Seat 8\n"),
            (PaymentReturned, vec![], vec![], ""),
            (
                TicketsRefunded,
                vec![2],
                vec![2],
                "<Box>, Row A, Seat 7\nReturned: <Box>, Row A, Seat 8\n",
            ),
        ] {
            let (seats, sold) = (vec![seat("7"), seat("8")], order(ReservationState::Sold, "en"));
            let order = ReservedOrder { seats, refunded_numbers, seats_gone, ..sold };
            let text = write(event, &order).unwrap().text();
            assert!(text.contains(&format!("Front seats, €240.00\n{lines}\n")), "{text}");
        }
    }

    #[test]
    fn before_the_payment_opens_a_mail_names_no_end_of_the_hold() {
        let held = ReservedOrder { hold_expires_at: None, ..order(ReservationState::Held, "en") };
        let mail = write(NotificationEvent::TicketsHeld, &held).unwrap();
        assert_eq!(mail.subject, "Your tickets are safe. Payment opens soon – Rock & Roll");
    }

    #[test]
    fn nothing_is_said_that_is_not_true_any_more() {
        use NotificationEvent::{OrderPaid, TicketsHeld};
        assert_eq!(write(TicketsHeld, &order(ReservationState::Sold, "en")), None);
        assert_eq!(write(TicketsHeld, &order(ReservationState::Expired, "en")), None);
        assert_eq!(write(OrderPaid, &order(ReservationState::Refunded, "en")), None);
        let sold =
            ReservedOrder { refunded_numbers: Vec::new(), ..order(ReservationState::Sold, "en") };
        assert_eq!(write(NotificationEvent::TicketGiven, &sold), None);
        assert_eq!(write(NotificationEvent::TicketsVoided, &sold), None);
    }

    #[test]
    fn a_winner_is_asked_to_pay_unless_the_saved_card_is_being_charged() {
        use NotificationEvent::{CardRefused, TicketsHeld};
        let win = |card_charge, language| ReservedOrder {
            is_draw_win: true,
            card_charge,
            ..order(ReservationState::Held, language)
        };
        check(
            TicketsHeld,
            &win(None, "en"),
            expect![[r#"
            You have won 2 tickets in the draw – Rock & Roll

            You have won 2 tickets in the draw

            Rock & Roll
            Saturday 12 June 2027, 20:00
            Tidal Hall
            2 × Front seats, €240.00

            Pay by Friday 15 January 2027, 10:10.
            After that, the next person gets the tickets and you are not charged.

            https://tickets.example/r/abc
            This link shows your order on any device, so keep it to yourself.
            If you continue in another browser, we first send you a code.
        "#]],
        );
        check(
            TicketsHeld,
            &win(Some(CardChargeState::Waiting), "zh-Hans"),
            expect![[r#"
            您已中签，获得 2 张票 – Rock & Roll

            您已中签，获得 2 张票

            Rock & Roll
            2027 年 6 月 12 日（周六）20:00
            Tidal Hall
            2 × Front seats, €240.00

            我们正在从您保存的银行卡扣款，随后会把票发给您。如果银行拒绝，您会收到另一封邮件，届时仍可自行付款。

            https://tickets.example/r/abc
            此链接可在任何设备上查看您的订单，请勿转发。
        "#]],
        );

        let refused = win(Some(CardChargeState::Refused), "en");
        check(
            CardRefused,
            &refused,
            expect![[r#"
            Pay now: your saved card was refused – Rock & Roll

            Pay now: your saved card was refused

            Rock & Roll
            Saturday 12 June 2027, 20:00
            Tidal Hall
            2 × Front seats, €240.00

            You have won in the draw, but the payment failed or needs your confirmation.
            You can use the same card or another one.
            Pay by Friday 15 January 2027, 10:10.
            After that, the next person gets the tickets and you are not charged.

            https://tickets.example/r/abc
            This link shows your order on any device, so keep it to yourself.
            If you continue in another browser, we first send you a code.
        "#]],
        );
        assert_eq!(write(TicketsHeld, &refused), None);
        let paid = ReservedOrder { state: ReservationState::Sold, ..refused };
        assert_eq!(write(CardRefused, &paid), None);
    }
}
