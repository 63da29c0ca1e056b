//! Counts the mails that a change would send, and writes one with the code that writes them all.

use super::mail::MessageMail;
use super::sql::{LIST_AUDIENCE, MailAudienceRow, OrderAudience};
use crate::notifications::buyer_mail::write_mail;
use crate::notifications::sql::order::{self, FormerDateAndVenue, ReservedOrder};
use documents::mail::BuyerMail;
use documents::order_state::{OrderRefund, OrderState, RefundOrigin, RefundPayout};
use jiff::tz::TimeZone;
use region_api::wire::ConcertDefinition;
use region_api::wire::messages::{
    ConcertDetails, MailPreview, MailText, MailedChange, MessageAudience, OtherRecipients,
};
use region_api::wire::ticket_schedule::OwnTimes;
use region_api::{ConcertName, TierName, Timestamp};
use sale::reservation_state::ReservationState;
use store::db::{Db, DbError, to_u64};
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
    let (id, before) = (concert.concert_id, &concert.definition);
    let after = match &change {
        MailedChange::NewTime(new) | MailedChange::NewPlace(new) => new.move_times(before),
        _ => before.clone(),
    };
    let audience = find_audience(db, id, &change, [before, &after]).await?;
    let listed = count_listed(db, id, &change, &audience).await?;
    if matches!(&change, MailedChange::Message(mail) if mail.to == MessageAudience::WaitingList) {
        return Ok(MailPreview { sends_mails, mails: listed, ..MailPreview::default() });
    }

    let counted = audience.count(db, id).await?;
    let MailAudienceRow { orders, addresses, entry, tier, .. } = counted;
    let is_message = matches!(change, MailedChange::Message(_) | MailedChange::Reminder);
    let mails = to_u64(if is_message { addresses } else { orders });
    let others = OtherRecipients {
        without_address: to_u64(counted.without_address),
        given_away: to_u64(counted.given_with_address),
        given_without_address: to_u64(counted.given - counted.given_with_address),
        listed,
    };

    let order = match entry {
        Some(entry) => order::load_in(db, concert.concert_id, entry, None, Some("en")).await?,
        None => None,
    };
    let own_times = tier.and_then(|tier| after.own_times(&after.product(tier.unsigned_abs())?));
    let sample = order.and_then(|order| write_sample(order, change, own_times, shop_zone));
    let sample = sample.map(|mail| MailText::new(mail.subject.clone(), mail.text()));
    Ok(MailPreview { sends_mails, mails, others, sample })
}

async fn find_audience(
    db: &Db,
    concert_id: i32,
    change: &MailedChange,
    [before, after]: [&ConcertDefinition; 2],
) -> Result<OrderAudience, DbError> {
    let (all, holds) = (OrderAudience::default(), &["held", "expiring"]);
    Ok(match change {
        MailedChange::Message(MailText { to: MessageAudience::Tier(tier), .. }) => {
            let select = "SELECT tier_products($1, $2)";
            let products = db.query_one(select, &[&concert_id, &tier.as_str()]).await?.get(0);
            OrderAudience { products, has_cancelled_days: true, ..all }
        }
        MailedChange::NewTime(_) => {
            let moved = after.moved_products(before).into_iter().map(u16::cast_signed);
            // A new zone alone moves no instant, and concerns everybody.
            let products = Some(Vec::from_iter(moved)).filter(|it| !it.is_empty());
            OrderAudience { holds, products, ..all }
        }
        MailedChange::NewPlace(_) => OrderAudience { holds, ..all },
        MailedChange::DayCancellation(day) => {
            let products = Some(list_refunded_products(before, day));
            OrderAudience { products, has_cancelled_days: true, ..all }
        }
        MailedChange::Message(_) | MailedChange::Reminder | MailedChange::Cancellation => all,
    })
}

/// The products for which the cancellation of a day gives money back, in full or in part.
fn list_refunded_products(before: &ConcertDefinition, day: &TierName) -> Vec<i16> {
    let mut after = before.clone();
    if after.cancel_tier(day, Timestamp::MAX).is_err() {
        return Vec::new();
    }
    let refunded = after.listed_products().filter(|product| {
        let days = match product.body.cancelled_at {
            Some(_) => after.cancelled_pools(&product.pools).collect(),
            None => after.days_to_refund(product),
        };
        days.iter().any(|it| it.tier == *day)
    });
    refunded.map(|product| product.number.cast_signed()).collect()
}

/// The entries of the waiting list that get a mail. An offer is also a hold, which a move mails.
async fn count_listed(
    db: &Db,
    concert_id: i32,
    change: &MailedChange,
    audience: &OrderAudience,
) -> Result<u64, DbError> {
    let states: &[&str] = match change {
        MailedChange::NewTime(_) | MailedChange::NewPlace(_) => &["waiting"],
        MailedChange::Message(MailText { to: MessageAudience::WaitingList, .. })
        | MailedChange::Cancellation => &["waiting", "offered"],
        _ => return Ok(0),
    };
    let row = db.query_one(LIST_AUDIENCE.sql, &[&concert_id, &states, &audience.products]).await?;
    Ok(to_u64(row.get(0)))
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
        // Tickets and passes get different mails.
        MailedChange::DayCancellation(_) => return None,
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
