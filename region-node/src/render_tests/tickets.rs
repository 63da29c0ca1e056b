//! The page with the tickets of an order.

use orders::notifications::sql::ticket_mail::{TicketMail, TicketMailState};
use serde_json::json;

use super::*;
use crate::tickets::return_rules::UnrefundedTickets;

#[test]
fn tickets_have_codes_as_long_as_they_are_valid_and_show_the_price_that_was_paid() {
    let mut concert = concert();
    concert.tiers[0].price = euros(8_000);
    let ticket = |status| Ticket {
        ticket: Uuid::nil(),
        concert: concert.concert.clone(),
        tier: TierName::new("front").unwrap(),
        line: None,
        reservation: "abc".into(),
        status,
        code: "CODE".into(),
        code_from: None,
        transfer: None,
        name: None,
        seat: None,
    };
    let order = |statuses: &[TicketStatus]| TicketOrder {
        concert: &concert,
        reservation: "abc",
        tickets: statuses.iter().map(|status| ticket(*status)).collect(),
        state: Default::default(),
        hall: None,
        first_number: 1,
        quantity: 2,
        amount: Some(euros(24_000)),
        guest: Some("Zoë".into()),
        sold_at: now(),
        mail: None,
        access: TicketAccess::Changeable,
    };
    let both = order(&[TicketStatus::Valid, TicketStatus::Used]);
    let render = |request: &PageRequest<'_>| {
        let html = render_tickets(request, &both, now()).unwrap();
        assert_eq!(html.matches("class=\"qr\"").count(), 1, "{html}");
        assert_eq!(html.matches("<bdi>Zoë</bdi>").count(), 2, "{html}");
        let [paid, present] = [12_000, 8_000].map(|it| request.language().money(euros(it)));
        assert!(html.contains(&format!("<bdi>{paid}")), "{html}");
        assert!(!html.contains(&present.to_string()), "{html}");
        html
    };
    assert_eq!(headings("/r/abc", render), ["You have 2 tickets", "购票成功，共 2 张"]);
    let disputed = order(&[TicketStatus::Void; 2]);
    let render = |request: &PageRequest<'_>| render_tickets(request, &disputed, now()).unwrap();
    assert_eq!(headings("/r/abc", render), ["Your tickets are not valid", "您的票目前无效"]);
    let one = order(&[TicketStatus::Valid]);
    let render = |request: &PageRequest<'_>| render_tickets(request, &one, now()).unwrap();
    assert_eq!(headings("/tickets/1", render), ["Ticket 1 of 2", "第 1 张，共 2 张"]);
}

/// One ticket for each letter: `A` for an adult, `C` for a child. Small letters are used tickets.
pub(super) fn family_order<'a>(concert: &'a Concert, letters: &str) -> TicketOrder<'a> {
    let ticket = |letter: char| {
        let line = json!({ "amount": 100, "needs_full_price": "Cc".contains(letter) });
        Ticket {
            ticket: Uuid::now_v7(),
            concert: concert.concert.clone(),
            tier: concert.tiers[0].tier.clone(),
            line: serde_json::from_value(line).unwrap(),
            reservation: "abc".into(),
            status: if letter.is_uppercase() { TicketStatus::Valid } else { TicketStatus::Used },
            code: "CODE".into(),
            code_from: None,
            transfer: None,
            name: None,
            seat: None,
        }
    };
    TicketOrder {
        concert,
        reservation: "abc",
        tickets: letters.chars().map(ticket).collect(),
        state: Default::default(),
        hall: None,
        first_number: 1,
        quantity: letters.len() as u16,
        amount: Some(euros(200)),
        guest: None,
        sold_at: now(),
        mail: None,
        access: TicketAccess::Changeable,
    }
}

/// Checks the page in all languages, and returns the English one.
fn english_page(order: &TicketOrder<'_>) -> String {
    let render = |request: &PageRequest<'_>| render_tickets(request, order, now()).unwrap();
    headings("/r/abc", render);
    render(&PageRequest::for_tests("en", "/r/abc", &TimeZone::UTC))
}

#[test]
fn a_return_is_offered_only_for_tickets_that_can_be_returned() {
    let concert = Concert { refundable: true, ..concert() };
    for (letters, returnable) in
        [("AC", "AC"), ("Ac", ""), ("ACc", "C"), ("AAc", "AA"), ("Aac", "A"), ("Cc", "C")]
    {
        let order = family_order(&concert, letters);
        let rules = UnrefundedTickets(order.tickets.iter().collect());
        let offered = letters.chars().zip(&order.tickets).filter(|(_, it)| rules.can_return(it));
        assert_eq!(String::from_iter(offered.map(|(letter, _)| letter)), returnable, "{letters}");

        let html = english_page(&order);
        assert_eq!(html.contains("/r/abc/refund"), !returnable.is_empty(), "{html}");
        assert_eq!(html.contains("You have to keep one"), returnable.is_empty(), "{html}");
    }
}

#[test]
fn tickets_that_still_admit_come_first() {
    let html = english_page(&family_order(&concert(), "aA"));
    assert!(html.find("Ticket 2 of 2").unwrap() < html.find("Ticket 1 of 2").unwrap(), "{html}");
}

#[test]
fn an_order_shows_its_address_with_the_state_of_the_mail_and_a_form_to_correct_it() {
    let concert = concert();
    for (state, text) in [
        (TicketMailState::Waiting, "We are sending your tickets to"),
        (TicketMailState::Sent, "Sent to"),
        (TicketMailState::Failed, "We could not send your tickets to"),
        (TicketMailState::Absent, "E-mails about this order go to"),
    ] {
        let mail = Some(TicketMail { name: "Ann".into(), email: "a&b@example.org".into(), state });
        let html = english_page(&TicketOrder { mail, ..family_order(&concert, "A") });
        assert!(html.contains(&format!("{text} <b>a&amp;b@example.org</b>")), "{html}");
        assert!(html.matches("<form").count() == 1 && html.contains("value=\"Ann\""), "{html}");
    }
}
