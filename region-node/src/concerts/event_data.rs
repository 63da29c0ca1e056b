//! A concert as a schema.org `Event`, for search engines. Pure.
//!
//! Source: <https://developers.google.com/search/docs/appearance/structured-data/event>
//!
//! Unlisted concerts, gates, trains and concerts without a start have none, and hidden tiers are
//! left out.

use documents::sparse_json::without_blanks;
use region_api::Timestamp;
use region_api::wire::{Concert, ConcertState, ConcertTier, TierAvailability};
use serde_json::{Value, json};

use crate::pages::frame::PageRequest;

/// JSON that is safe inside a `script` element. `None` for what search engines should not list.
pub(super) fn describe_event(
    request: &PageRequest<'_>,
    concert: &Concert,
    description: Option<&str>,
) -> Option<String> {
    let is_event = concert.gate.is_none() && !concert.is_train();
    if concert.unlisted || !is_event || concert.starts_at.is_none() {
        return None;
    }
    let (brand, clock) = (request.brand(), request.venue_clock(concert));
    let time = |at: Option<Timestamp>| at.map(|at| clock.iso_time(at));
    let url = format!("{}/concerts/{}", request.site, concert.concert);
    // Google takes a previous start only together with `EventRescheduled`.
    let previous = concert.previous_starts_at.filter(|_| concert.state != ConcertState::Cancelled);
    let status = match concert.state {
        ConcertState::Cancelled => "https://schema.org/EventCancelled",
        _ if previous.is_some() => "https://schema.org/EventRescheduled",
        _ => "https://schema.org/EventScheduled",
    };

    let sells = matches!(concert.state, ConcertState::Announced | ConcertState::Open);
    let opens = clock.iso_time(concert.public_opens_at.unwrap_or(concert.sale_opens_at));
    let tiers = concert.tiers.iter().filter(|tier| sells && !tier.hidden);
    let offers = Vec::from_iter(tiers.map(|tier| describe_offer(tier, &url, &opens)));
    let organizer = json!({ "@type": "Organization", "name": brand.name(), "url": request.site });
    let event = without_blanks(json!({
        "@context": "https://schema.org",
        "@type": "Event",
        "name": concert.title,
        "description": description,
        "url": url,
        "image": brand.picture_of(concert, request.site),
        "startDate": time(concert.starts_at),
        "previousStartDate": time(previous),
        "endDate": time(concert.ends_at),
        "doorTime": time(concert.doors_open_at),
        "eventStatus": status,
        "location": describe_place(concert),
        "organizer": brand.has_name().then_some(organizer),
        "offers": offers,
    }));
    Some(event.to_string().replace('<', "\\u003c").replace('&', "\\u0026"))
}

fn describe_place(concert: &Concert) -> Option<Value> {
    let address = (!concert.address.is_empty())
        .then(|| json!({ "@type": "PostalAddress", "name": concert.address }));
    (address.is_some() || !concert.venue.is_empty())
        .then(|| json!({ "@type": "Place", "name": concert.venue, "address": address }))
}

fn describe_offer(tier: &ConcertTier, url: &str, opens: &str) -> Value {
    let availability = match tier.availability {
        TierAvailability::SoldOut => "https://schema.org/SoldOut",
        _ => "https://schema.org/InStock",
    };
    json!({
        "@type": "Offer",
        "name": tier.title,
        "price": tier.price.number_text("", "."),
        "priceCurrency": tier.price.currency.as_str(),
        "availability": availability,
        "validFrom": opens,
        "url": url,
    })
}
