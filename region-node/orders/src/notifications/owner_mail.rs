//! Texts of the mails to a person who has accepted a ticket. They name nothing of its order. Pure.

use documents::concert_times::VenueClock;
use documents::mail::{BuyerMail, MailLink, MailedConcert};
use documents::order_state::name_cancelled_days;
use documents::price_texts::product_title;
use documents::texts::PageLanguage;
use jiff::tz::TimeZone;
use region_api::order_link::OrderKey;
use region_api::wire::{Concert, SoldTicket, TicketStatus};
use store::notifications::event::NotificationEvent;

use crate::tickets::sql::owner_contacts::OwnerContactRow;

/// `None` if the event is not true any more. A former owner never gets the ticket's new code,
/// and not its link, which `key` opens.
pub(super) fn write_mail(
    event: NotificationEvent,
    owner: &OwnerContactRow,
    ticket: &SoldTicket,
    concert: &Concert,
    key: Option<OrderKey>,
    shop_url: &str,
    shop_zone: &TimeZone,
) -> Option<BuyerMail> {
    use NotificationEvent::{
        OwnerCodesReady, OwnerDayCancelled, OwnerGave, OwnerMessage, OwnerMoved, OwnerReceived,
        OwnerReseated, OwnerVoided,
    };
    let language = PageLanguage::or_default(&owner.language).about(concert);
    let say = |id: &str| language.say(id).to_plain_text();
    let is_owner = ticket.transfers == Some(owner.transfers.unsigned_abs());
    let is_valid = is_owner && ticket.status == TicketStatus::Valid && !owner.is_cancelled;
    let day_cancelled =
        || name_cancelled_days(language, concert, ticket.tier.as_str()).to_plain_text();
    let (heading, explanation) = match event {
        OwnerReceived if is_valid => {
            let how = language.fill("sold-how", [("quantity", 1_u64.into())]).to_plain_text();
            (say("mail-received"), format!("{how}\n{}", say("mail-attached")))
        }
        // A pass that was used may have further days.
        OwnerMoved if is_owner && ticket.status != TicketStatus::Void && !owner.is_cancelled => {
            (say("mail-moved"), say("mail-moved-sold"))
        }
        OwnerReseated if is_valid => (say("mail-reseated"), say("mail-moved-sold")),
        OwnerCodesReady if is_valid => (say("late-codes-ready"), say("late-codes-ready-how")),
        OwnerGave => (say("mail-given"), say("transfer-given-why")),
        OwnerVoided if owner.is_cancelled => (say("concert-cancelled"), say("mail-received-void")),
        OwnerVoided if owner.is_day_cancelled => (day_cancelled(), say("mail-received-void")),
        OwnerDayCancelled if is_owner && ticket.status != TicketStatus::Void => {
            (day_cancelled(), format!("{}\n{}", say("mail-other-days"), say("mail-attached")))
        }
        OwnerVoided => (say("mail-received-ended"), say("mail-received-void")),
        OwnerMessage if owner.is_due_reminder && is_valid => {
            (say("mail-reminder"), say("mail-reminder-text"))
        }
        OwnerMessage => (owner.subject.clone()?, owner.text.clone()?),
        _ => return None,
    };
    let has_tickets =
        matches!(event, OwnerReceived | OwnerMoved | OwnerDayCancelled | OwnerReseated);

    let clock = VenueClock { language, zone: concert.time_zone.as_ref(), shop_zone };
    let head = MailedConcert::new(concert.concert.as_str(), &concert.title);
    let head = head.on(&concert.ticket_schedule(ticket.tier.as_str()), clock);
    let key = key.filter(|_| is_owner && ticket.status != TicketStatus::Void);
    let (label, path) = match key {
        Some(key) => {
            ("mail-open-ticket", format!("/tickets/{}?{}", ticket.ticket_id, key.to_parameter()))
        }
        None => ("mail-open-concert", format!("/concerts/{}", concert.concert)),
    };
    let notes = [key.map(|_| "mail-ticket-link"), has_tickets.then_some("mail-received-more")];
    let trip = concert.is_train().then(|| product_title(concert, &ticket.tier));
    let name = ticket.name.clone().filter(|_| is_owner);
    Some(BuyerMail {
        details: Vec::from_iter(trip.into_iter().chain(name)).join("\n"),
        explanation,
        button: Some(MailLink::new(language, label, &format!("{shop_url}{path}"))),
        notes: notes.into_iter().flatten().map(say).collect(),
        has_tickets,
        ..BuyerMail::new(language, heading, head)
    })
}
