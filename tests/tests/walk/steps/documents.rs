//! The invariant `document_kept`: buyers get their mails, and can read what these refer to.

use super::tickets::{choose_ticket, staff_path};
use crate::breach::{Checked, Rule, eventually};
use crate::model::{Order, Ticket, TicketState};
use crate::setup::{Feature, pools};
use crate::walk::Walk;
use rand::RngExt as _;
use serde_json::{Value, json};

fn is_invoiced(walk: &Walk, ticket: &Ticket) -> bool {
    walk.setup.has(Feature::Invoices) && ticket.price > 0
}

/// Whether the mails of its order have the ticket.
fn is_attached(ticket: &Ticket) -> bool {
    matches!(ticket.record.state, TicketState::Unused | TicketState::Used)
        && ticket.former_codes.is_empty()
}

/// An operator gives an invoice a new recipient, and perhaps another rate.
pub(super) async fn correct(walk: &mut Walk) -> Checked {
    let has_invoices = walk.setup.has(Feature::Invoices);
    let is_billed = |it: &Ticket| has_invoices && it.kept() > 0;
    let Some(at) = choose_ticket(walk, "gets a new invoice", is_billed) else { return Ok(()) };
    let name = format!("Firm {}", walk.dice.random::<u64>());
    let rate = if walk.dice.random_bool(0.5) { 7 } else { 19 };

    let of = walk.tickets[at].order;
    let order = &walk.orders[of];
    let before = order.buyer.get(&order.path("/invoices")).await?;
    let path = staff_path(walk, of, "correct-invoice");
    let body = json!({"name": name, "address": "Quay 2", "vat_rate": rate, "reason": "walk"});
    walk.clients.operator(order.wish.region).ask("POST", &path, body).await?;

    let billed = walk.tickets.iter().filter(|it| it.order == of && is_billed(it));
    let kept: u64 = billed.map(Ticket::kept).sum();
    let listed = order.buyer.get(&order.path("/invoices")).await?;
    let is_pair = |[note, invoice]: &[Value; 2]| {
        note["kind"] == "credit_note"
            && invoice["kind"] == "invoice"
            && invoice["vat_rate"] == rate
            && note["amount"] == kept
            && invoice["amount"] == kept
            && note["buyer"]["name"] != name
            && invoice["buyer"]["name"] == name
    };
    let all = listed["invoices"].as_array().map_or(&[][..], Vec::as_slice);
    let is_right = if all.iter().any(|it| it["is_correction"] == true) {
        all.last_chunk().is_some_and(is_pair)
    } else {
        // The correction came before the first invoice, which then has the changes at once.
        before["invoices"] == json!([])
            && all.iter().all(|it| it["buyer"]["name"] == name && it["vat_rate"] == rate)
            && sum_amounts(all, "invoice") == kept + sum_amounts(all, "credit_note")
    };
    Rule::CORRECTION.require(is_right, format_args!("{kept} are kept: {listed}"))
}

/// The sum of the documents of one kind, without corrections.
fn sum_amounts(documents: &[Value], kind: &str) -> u64 {
    let summed = documents.iter().filter(|it| it["is_correction"] != true && it["kind"] == kind);
    summed.filter_map(|it| it["amount"].as_u64()).sum()
}

/// The texts that the mails about these tickets of one order must contain. A refund may overtake
/// the mail of the sale.
fn owed_texts(walk: &Walk, tickets: &[Ticket]) -> Vec<&'static str> {
    let texts = [
        ("tickets.pdf", tickets.iter().any(is_attached) && !walk.setup.has_late_codes()),
        ("Your invoice:", tickets.iter().any(|it| is_invoiced(walk, it) && !it.is_void())),
        (
            "Your credit note:",
            tickets.iter().any(|it| is_invoiced(walk, it) && it.kept() < it.price),
        ),
    ];
    texts.into_iter().filter_map(|(text, is_owed)| is_owed.then_some(text)).collect()
}

/// Waits for the mails that are owed, and opens all links in them without a session.
pub(crate) async fn check_mails(walk: &Walk) -> Checked {
    for tickets in walk.tickets_by_order() {
        let order = &walk.orders[tickets[0].order];
        let Some(email) = &order.email else { continue };
        for text in owed_texts(walk, tickets) {
            eventually(async || {
                let mails = walk.clients.mail.mails_to(email);
                let has_come = mails.iter().any(|mail| mail.content.contains(text));
                Rule::MAIL.require(has_come, format_args!("p{} lacks {text:?}", order.person))
            })
            .await?;
        }
        check_move_mail(walk, order, tickets, email).await?;
        open_links(walk, order).await?;
    }
    Ok(())
}

pub(super) fn has_move_mail(walk: &Walk, email: &str) -> bool {
    walk.clients.mail.mails_to(email).iter().any(|it| it.header("Subject").contains("New date"))
}

/// A refund or a transfer may overtake the mail about a moved day.
async fn check_move_mail(walk: &Walk, order: &Order, tickets: &[Ticket], email: &str) -> Checked {
    let (night, person) = (&walk.nights[order.wish.night], order.person);
    if order.is_owed_move_mail && tickets.iter().any(is_attached) {
        let detail = format!("p{person} has none");
        return eventually(async || Rule::MOVE_MAIL.require(has_move_mail(walk, email), &detail))
            .await;
    }
    // A trip also changes with its arrival.
    let may_have_one = night.has_new_venue
        || night.days_of(order.tier).any(|day| day.has_moved)
        || (night.is_train
            && night.days.iter().skip(pools(order.tier).end).any(|day| day.has_moved));
    let is_right = may_have_one || !has_move_mail(walk, email);
    Rule::MOVE_MAIL.require(is_right, format_args!("p{person} has one"))
}

/// The archiving deletes the orders with their pages. Invoices and credit notes must stay.
pub(crate) async fn check_after_archiving(walk: &Walk) -> Checked {
    for tickets in walk.tickets_by_order().filter(|all| all.iter().any(|it| is_invoiced(walk, it)))
    {
        let order = &walk.orders[tickets[0].order];
        open_links(walk, order).await?;

        let buyer = order.buyer.with_new_session().await?;
        let listed = buyer.send("GET", &order.path("/invoices"), Value::Null).await?;
        let documents = listed.body["invoices"].as_array().map_or(&[][..], Vec::as_slice);
        let paid: u64 = tickets.iter().map(|it| it.price).sum();
        let refunded: u64 = tickets.iter().map(|it| it.price - it.kept()).sum();
        Rule::INVOICES.require(
            ["invoice", "credit_note"].map(|kind| sum_amounts(documents, kind)) == [paid, refunded],
            format_args!("p{} paid {paid}, and got back {refunded}: {listed}", order.person),
        )?;
    }
    Ok(())
}

async fn open_links(walk: &Walk, order: &Order) -> Checked {
    let visitor = walk.clients.visitor(order.wish.region);
    for mail in order.email.iter().flat_map(|email| walk.clients.mail.mails_to(email)) {
        let links =
            Vec::from_iter(mail.content.lines().filter_map(|it| it.split_once(&visitor.url)));
        let subject = mail.header("Subject");
        Rule::LINK.require(!links.is_empty(), format_args!("{subject:?} has none"))?;
        for (_, path) in links {
            let page = visitor.send("GET", &path.replacen("=3D", "=", 1), Value::Null).await?;
            Rule::LINK.require(page.status == 200, format_args!("{subject:?}: {page}"))?;
        }
    }
    Ok(())
}
