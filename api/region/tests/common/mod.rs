//! Fixed keys and generators of valid values for the tests of this crate.

use proptest::prelude::*;
use region_api::session::Subject;
use region_api::*;

/// A ring with key 1 for every purpose. Its secrets are the bytes 1, 2, 3, 4 and 6, each 32 times.
pub(crate) fn key_ring() -> KeyRing {
    KeyRing::new(&[[1; 32], [2; 32], [3; 32], [4; 32], [6; 32]]).unwrap()
}

/// A small reservation id that tests change as they need.
pub(crate) fn reservation_id() -> ReservationId {
    ReservationId {
        region: "east".parse().unwrap(),
        concert: "demo".parse().unwrap(),
        entry: Entry::new(3, 1, 57).unwrap(),
        arrival_ms: 1_700_000_000_123,
        user: UserHash([0xa5; 16]),
        quantity: 2,
        tiers: [0, 1].into_iter().collect(),
        any_quantity: false,
        identity: None,
    }
}

pub(crate) fn ticket_code() -> TicketCode {
    TicketCode {
        region: "east".parse().unwrap(),
        ticket: uuid::Uuid::from_u128(0x0190_0000_0000_7000_8000_0000_0000_0001),
        concert: "demo".parse().unwrap(),
        tier: "A".parse().unwrap(),
        holder: [0xa5; 16],
    }
}

pub(crate) fn any_region() -> impl Strategy<Value = RegionName> {
    "[a-z0-9][a-z0-9-]{0,15}".prop_map(|name| RegionName::new(&name).unwrap())
}

pub(crate) fn any_concert() -> impl Strategy<Value = ConcertName> {
    "[a-z0-9][a-z0-9-]{0,31}".prop_map(|name| ConcertName::new(&name).unwrap())
}

pub(crate) fn any_tier() -> impl Strategy<Value = TierName> {
    "[A-Za-z0-9][A-Za-z0-9_-]{0,15}".prop_map(|name| TierName::new(&name).unwrap())
}

pub(crate) fn any_entry() -> impl Strategy<Value = Entry> {
    (0..=Entry::SHARD_MAX, 0..=Entry::GENERATION_MAX, 0..=Entry::SEQUENCE_MAX)
        .prop_map(|(shard, generation, sequence)| Entry::new(shard, generation, sequence).unwrap())
}

pub(crate) fn any_user() -> impl Strategy<Value = UserId> {
    let subject = "[^\\p{Cc}]{1,60}".prop_map(|text| UserId::Subject(Subject::new(&text).unwrap()));
    prop_oneof![any::<[u8; 16]>().prop_map(UserId::Guest), subject]
}

fn any_tier_preferences() -> impl Strategy<Value = TierPreferences> {
    prop::sample::subsequence((0..=640).step_by(4).collect::<Vec<ProductNo>>(), 1..=8)
        .prop_shuffle()
        .prop_map(|numbers: Vec<ProductNo>| pack_products::<TierPreferences>(numbers))
}

prop_compose! {
    pub(crate) fn any_reservation_id()(
        region in any_region(),
        concert in any_concert(),
        entry in any_entry(),
        arrival_ms in 0..=ReservationId::ARRIVAL_MS_MAX,
        user: [u8; 16],
        quantity in 1u8..=100,
        tiers in any_tier_preferences(),
        any_quantity: bool,
        identity: Option<[u8; 16]>,
    ) -> ReservationId {
        ReservationId {
            region,
            concert,
            entry,
            arrival_ms,
            user: UserHash(user),
            quantity,
            tiers,
            any_quantity,
            identity: identity.map(IdentityHash),
        }
    }
}
