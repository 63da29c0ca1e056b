//! Counts the mails that a change would send, and writes one with the code that writes them all.

use super::mail::MessageMail;
use super::sql::{AUDIENCE, MailAudienceRow};
use crate::notifications::buyer_mail::write_mail;
use crate::notifications::sql::order::{self, FormerDateAndVenue, ReservedOrder};
use documents::mail::BuyerMail;
use documents::order_state::{OrderRefund, OrderState, RefundOrigin, RefundPayout};
use jiff::tz::TimeZone;
use region_api::ConcertName;
use region_api::wire::messages::{ConcertDetails, MailPreview, MailText, MailedChange};
use region_api::wire::ticket_schedule::OwnTimes;
use sale::reservation_state::ReservationState;
use store::db::{Db, DbError};
use store::notifications::event::NotificationEvent;

const LINK: &str = "[link to the order]";

/// The mails of this region. A concert that has not arrived here yet has none.
pub async fn preview_mails(
    db: &Db,
    concert: &ConcertName,
    change: MailedChange,
    shop_zone: &TimeZone,
) -> Result<MailPreview, DbError> {
    let sends_mails = db.enabled_channels().mail;
    let Some(concert) = store::concerts::load(db, concert).await?.filter(|_| sends_mails) else {
        return Ok(MailPreview { sends_mails, ..MailPreview::default() });
    };
    let is_message = matches!(change, MailedChange::Message(_) | MailedChange::Reminder);
    let states = match change {
        MailedChange::NewTime(_) | MailedChange::NewPlace(_) => vec!["held", "expiring", "sold"],
        _ => vec!["sold"],
    };
    let (id, before) = (concert.concert_id, &concert.definition);
    let after = match &change {
        MailedChange::NewTime(new) | MailedChange::NewPlace(new) => new.move_times(before),
        _ => before.clone(),
    };
    // A new zone alone moves no instant, and concerns everybody.
    let products = Vec::from_iter(after.moved_products(before).into_iter().map(u16::cast_signed));
    let products =
        Some(products).filter(|it| matches!(change, MailedChange::NewTime(_)) && !it.is_empty());
    let row = db.query_one(AUDIENCE.sql, &[&id, &states, &is_message, &products]).await?;
    let MailAudienceRow { orders, addresses, entry, tier } = MailAudienceRow::read(&row);
    let mails = if is_message { addresses } else { orders };

    let order = match entry {
        Some(entry) => order::load_in(db, concert.concert_id, entry, None, Some("en")).await?,
        None => None,
    };
    let own_times = tier.and_then(|tier| after.own_times(&after.product(tier.unsigned_abs())?));
    let sample = order.and_then(|order| write_sample(order, change, own_times, shop_zone));
    let sample = sample.map(|mail| MailText { text: mail.text(), subject: mail.subject });
    Ok(MailPreview { sends_mails, mails: mails.unsigned_abs(), sample })
}

fn write_sample(
    order: ReservedOrder,
    change: MailedChange,
    own_times: Option<OwnTimes>,
    shop_zone: &TimeZone,
) -> Option<BuyerMail> {
    let (signed_id, language) = (String::new(), "en".to_owned());
    let mut order = ReservedOrder { signed_id, language, seats: Vec::new(), ..order };
    let mut state = OrderState { kept: (1..=order.quantity).collect(), ..OrderState::default() };
    let message = MessageMail { order: &order, state: &state, link: LINK, shop_zone };

    let event = match change {
        MailedChange::Message(mail) => return Some(message.write(mail)),
        MailedChange::Reminder => return Some(message.write_reminder()),
        MailedChange::NewTime(details) => {
            order = ReservedOrder { own_times, ..moved(order, details, None) };
            NotificationEvent::ConcertMoved
        }
        MailedChange::NewPlace(details) => {
            let place = format!("{}, {}", order.venue, order.address);
            let place = Some(place.trim_matches([',', ' ']).to_owned());
            order = ReservedOrder { own_times, ..moved(order, details, place) };
            NotificationEvent::ConcertMoved
        }
        MailedChange::Cancellation => {
            let (numbers, price) = (std::mem::take(&mut state.kept), order.amount);
            let payout = match order.is_of_box_office {
                true => RefundPayout::AtBoxOffice,
                false => RefundPayout::Sent(price.amount),
            };
            let origin = RefundOrigin::Cancellation;
            state.refunds.push(OrderRefund { numbers, origin, price, payout, day: None });
            order.state = ReservationState::Refunded;
            NotificationEvent::OrderRefunded
        }
    };
    write_mail(event, &order, &state, LINK, shop_zone)
}

fn moved(order: ReservedOrder, new: ConcertDetails, former_venue: Option<String>) -> ReservedOrder {
    let (starts_at, time_zone) = (order.schedule().starts_at, order.time_zone.clone());
    ReservedOrder {
        former: FormerDateAndVenue { starts_at, time_zone, venue: former_venue },
        concert_title: new.title,
        venue: new.venue,
        address: new.address,
        time_zone: new.time_zone,
        starts_at: new.starts_at,
        ends_at: new.ends_at,
        doors_open_at: new.doors_open_at,
        ..order
    }
}
