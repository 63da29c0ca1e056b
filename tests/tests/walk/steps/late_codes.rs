//! Codes that come late, and the links in mails by which owners get them.
//!
//! Invariant: the model has a placeholder for each code that its owner has not seen yet.

use super::doors::backup_region;
use super::seller::change_definition;
use super::tickets::choose_ticket;
use crate::breach::{Checked, Rule, eventually};
use crate::clients::text;
use crate::model::{CodeDelivery, Ticket, TicketState, UNSEEN_CODE};
use crate::setup::{CODES_HIDDEN_MS, CODES_SHOWN_MS};
use crate::walk::Walk;
use serde_json::{Value, json};
use uuid::Uuid;

/// Marks the picture of a code on a page.
pub(super) const QR_CODE: &str = "class=\"qr\"";

/// The code of a valid ticket as its owner gets it, or a new placeholder.
pub(super) fn read_code(delivery: CodeDelivery, shown: &Value) -> Checked<String> {
    let is_hidden = shown["code"] == "" && shown["code_from"].is_string();
    if delivery == CodeDelivery::Shown {
        Rule::CODE_COMES.require(shown["code"] != "" && shown["code_from"].is_null(), shown)?;
        return Ok(text(&shown["code"]));
    }
    Rule::NO_EARLY_CODE.require(is_hidden, shown)?;
    Ok(format!("{UNSEEN_CODE}{}", Uuid::new_v4()))
}

/// The seller brings the time of the codes forward, or puts it off again.
pub(super) async fn switch_codes(walk: &mut Walk) -> Checked {
    if walk.delivery == CodeDelivery::NeverShown {
        let addresses = walk.tickets.iter().filter_map(|ticket| walk.owner_address(ticket));
        for mail in addresses.flat_map(|address| walk.clients.mail.mails_to(address)) {
            Rule::NO_EARLY_CODE.require(!mail.content.contains("tickets.pdf"), &mail.text)?;
        }
    }
    let (delivery, before_ms) = match walk.delivery {
        CodeDelivery::Shown => (CodeDelivery::HiddenAgain, CODES_HIDDEN_MS),
        _ => (CodeDelivery::Shown, CODES_SHOWN_MS),
    };
    walk.note(format_args!("the codes become {delivery:?}"));
    walk.delivery = delivery;
    for night in walk.live_nights() {
        change_definition(walk, night, |it| it["codes_before_ms"] = json!(before_ms)).await?;
    }

    for ticket in walk.tickets.iter_mut().filter(|it| it.record.state == TicketState::Unused) {
        let owner = ticket.given_to.as_ref().unwrap_or(&walk.orders[ticket.order].buyer);
        let path = format!("/v1/tickets/{}", ticket.id);
        let code = read_code(delivery, &owner.get(&path).await?)?;
        if delivery == CodeDelivery::Shown {
            ticket.learn_code(code)?;
        } else {
            let file = owner.send("GET", &format!("{path}.svg"), Value::Null).await?;
            Rule::NO_EARLY_CODE.require(file.status == 409, &file)?;
        }
    }
    Ok(())
}

/// Before the owners come to the door, each gets a mail that leads to the code.
pub(crate) async fn deliver_codes(walk: &mut Walk) -> Checked {
    if !walk.setup.has_late_codes() {
        return Ok(());
    }
    if walk.delivery != CodeDelivery::Shown {
        switch_codes(walk).await?;
    }
    for ticket in walk.tickets.iter().filter(|it| it.record.state == TicketState::Unused) {
        let address = walk.owner_address(ticket).unwrap();
        eventually(async || {
            let mails = walk.clients.mail.mails_to(address);
            let marks = ["tickets.pdf", "Your codes are ready"];
            let is_told = mails.iter().any(|it| marks.iter().any(|mark| it.content.contains(mark)));
            Rule::CODE_COMES.require(is_told, format_args!("{address} has no mail about it"))
        })
        .await?;
        open_link(walk, ticket, walk.orders[ticket.order].wish.region).await?;
    }
    Ok(())
}

/// An owner opens the link of a mail in the backup region, which cannot reach the selling one.
pub(super) async fn open_link_at_backup(walk: &mut Walk) -> Checked {
    let is_copied = |ticket: &Ticket| {
        let is_unchanged = ticket.copy.as_ref().is_some_and(|copy| *copy == ticket.record.copied());
        is_unchanged && ticket.record.state == TicketState::Unused && ticket.has_copied_link
    };
    let Some(at) = choose_ticket(walk, "is opened in the backup region", is_copied) else {
        return Ok(());
    };
    open_link(walk, &walk.tickets[at], backup_region(walk, at).await?).await
}

/// Opens the newest link to a ticket without a session. The page has a code once the time has come.
async fn open_link(walk: &Walk, ticket: &Ticket, region: usize) -> Checked {
    let address = walk.owner_address(ticket).unwrap();
    let part = if ticket.given_to.is_some() { "/tickets/" } else { "/r/" };
    let page = eventually(async || {
        let mut links = walk.clients.mail.linked_paths(address, part).into_iter();
        // Only the selling region has the receipt.
        let is_other = |link: &str| link.contains("key=hold") || link.contains("/receipt");
        let link = links.rfind(|link| link.contains("key=") && !is_other(link));
        let link = link.ok_or_else(|| Rule::MAIL.broken(format_args!("{address} has no link")))?;
        let page = walk.clients.visitor(region).send("GET", &link, Value::Null).await?;
        Rule::LINK.require(page.status == 200, &page)?;
        Ok(page)
    })
    .await?;
    match walk.delivery {
        CodeDelivery::Shown => Rule::CODE_COMES.require(page.text.contains(QR_CODE), &page.text),
        _ => Rule::NO_EARLY_CODE.require(!page.text.contains(QR_CODE), &page.text),
    }
}
