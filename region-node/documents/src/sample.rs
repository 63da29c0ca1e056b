//! A concert for the tests of documents and pages.

use region_api::wire::{
    Concert, ConcertDefinition, ConcertState, ConcertTier, QueueSummary, TierAvailability,
};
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
        admits_from: None,
        admits_until: None,
        takes: Vec::new(),
        windows: Vec::new(),
        sale_closes_at: None,
        cancelled: Vec::new(),
        availability,
        on_hold_until: None,
    };
    let opens = "2027-01-15T09:00:00Z".parse().unwrap();
    let definition = ConcertDefinition::new("The Night Ferries".into(), opens, Vec::new());
    let name = ConcertName::new("night-ferries").unwrap();
    Concert {
        venue: "Tidal Hall & Garden".into(),
        starts_at: Some("2027-06-12T18:00:00Z".parse().unwrap()),
        state: ConcertState::Open,
        tiers: vec![
            tier("front", "Front seats", 12_000, TierAvailability::Few),
            tier("standing", "Standing", 6_800, TierAvailability::Plenty),
            tier("balcony", "Balcony", 4_500, TierAvailability::SoldOut),
        ],
        queue: QueueSummary { waiting: 4_000, estimated_wait_ms: Some(600_000) },
        ..Concert::with_settings(name, &definition, RegionName::new("east").unwrap(), now())
    }
}
