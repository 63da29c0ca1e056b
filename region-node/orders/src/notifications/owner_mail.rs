//! Texts of the mails to a person who has accepted a ticket. They name nothing of its order. Pure.

use documents::concert_times::VenueClock;
use documents::mail::{BuyerMail, MailLink, MailedConcert};
use documents::order_state::name_cancelled_days;
use documents::price_texts::product_title;
use documents::texts::PageLanguage;
use jiff::tz::TimeZone;
use region_api::wire::{Concert, SoldTicket, TicketStatus};
use store::notifications::event::NotificationEvent;

use crate::tickets::sql::owner_contacts::OwnerContactRow;

/// `None` if the event is not true any more. A former owner never gets the ticket's new code.
pub(super) fn write_mail(
    event: NotificationEvent,
    owner: &OwnerContactRow,
    ticket: &SoldTicket,
    concert: &Concert,
    shop_url: &str,
    shop_zone: &TimeZone,
) -> Option<BuyerMail> {
    use NotificationEvent::{
        OwnerDayCancelled, OwnerGave, OwnerMessage, OwnerMoved, OwnerReceived, OwnerReseated,
        OwnerVoided,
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
    let link = format!("{shop_url}/concerts/{}", concert.concert);
    let trip = concert.is_train().then(|| product_title(concert, &ticket.tier));
    Some(BuyerMail {
        details: trip.unwrap_or_default(),
        explanation,
        button: Some(MailLink::new(language, "mail-open-concert", &link)),
        notes: Vec::from_iter(has_tickets.then(|| say("mail-received-more"))),
        has_tickets,
        ..BuyerMail::new(language, heading, head)
    })
}
