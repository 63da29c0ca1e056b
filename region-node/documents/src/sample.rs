//! A concert for the tests of documents and pages.

use region_api::wire::{Concert, ConcertState, ConcertTier, QueueSummary, TierAvailability};
use region_api::{ConcertName, Currency, Money, RegionName, TierName, Timestamp};

const NOW: &str = "2027-01-15T09:03:20.000Z";

pub(crate) fn now() -> Timestamp {
    NOW.parse().unwrap()
}

pub(crate) fn euros(cents: i64) -> Money {
    Money { amount: cents, currency: Currency::new("EUR").unwrap() }
}

pub(crate) fn concert() -> Concert {
    let tier = |name, title: &str, cents, availability| ConcertTier {
        tier: TierName::new(name).unwrap(),
        title: title.to_owned(),
        price: euros(cents),
        fee: None,
        prices: Vec::new(),
        hidden: false,
        seated: false,
        wheelchair: false,
        availability,
    };
    Concert {
        concert: ConcertName::new("night-ferries").unwrap(),
        title: "The Night Ferries".into(),
        venue: "Tidal Hall & Garden".into(),
        address: String::new(),
        description: String::new(),
        picture_url: None,
        starts_at: Some("2027-06-12T18:00:00Z".parse().unwrap()),
        ends_at: None,
        doors_open_at: None,
        time_zone: None,
        sale_opens_at: "2027-01-15T09:00:00Z".parse().unwrap(),
        public_opens_at: None,
        has_tier_codes: false,
        sale_closes_at: None,
        state: ConcertState::Open,
        paused: false,
        notice: None,
        refundable: false,
        refundable_until: None,
        refundable_if_wanted: false,
        transferable: false,
        vat_rate: None,
        hold_ms: 600_000,
        max_per_order: 4,
        max_per_person: 4,
        max_per_identity: None,
        guests: true,
        challenge: false,
        draw: None,
        draw_state: None,
        gate: None,
        tiers: vec![
            tier("front", "Front seats", 12_000, TierAvailability::Few),
            tier("standing", "Standing", 6_800, TierAvailability::Plenty),
            tier("balcony", "Balcony", 4_500, TierAvailability::SoldOut),
        ],
        queue: QueueSummary { waiting: 4_000, estimated_wait_ms: Some(600_000) },
        as_of: now(),
        region: RegionName::new("east").unwrap(),
    }
}
