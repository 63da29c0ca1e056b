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
    let row = db.query_one(AUDIENCE.sql, &[&concert.concert_id, &states, &is_message]).await?;
    let MailAudienceRow { orders, addresses, entry } = MailAudienceRow::read(&row);
    let mails = if is_message { addresses } else { orders };

    let order = match entry {
        Some(entry) => order::load_in(db, concert.concert_id, entry, None, Some("en")).await?,
        None => None,
    };
    let sample = order.and_then(|order| write_sample(order, change, shop_zone));
    let sample = sample.map(|mail| MailText { text: mail.text(), subject: mail.subject });
    Ok(MailPreview { sends_mails, mails: mails.unsigned_abs(), sample })
}

fn write_sample(
    order: ReservedOrder,
    change: MailedChange,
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
            order = moved(order, details, None);
            NotificationEvent::ConcertMoved
        }
        MailedChange::NewPlace(details) => {
            let place = format!("{}, {}", order.venue, order.address);
            order = moved(order, details, Some(place.trim_matches([',', ' ']).to_owned()));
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
    let (starts_at, time_zone) = (order.starts_at, order.time_zone.clone());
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
