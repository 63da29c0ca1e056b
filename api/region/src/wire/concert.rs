//! `GET /v1/concerts` and `GET /v1/concerts/{concert}`.

use super::session::HumanCheckWidget;
use super::{
    AdmissionWindow, ConcertDefinition, DrawSettings, DrawState, GateDefinition, PriceCategory,
    SeatChoice, TrainClass, Translations, VatRate,
};
use crate::VenueZone;
use crate::names::{ConcertName, RegionName, TierName};
use crate::units::{Money, Timestamp};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// Answer to `GET /v1/concerts`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct ConcertList {
    /// Concerts whose sale is announced or open, or has closed recently.
    pub concerts: Vec<Concert>,
    /// `after` of the request for the next page. Null if there are no more concerts.
    #[serde(default)]
    pub next: Option<String>,
}

/// A concert as buyers see it.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Concert {
    /// Name in URLs.
    pub concert: ConcertName,
    /// Title for people.
    pub title: String,
    /// Venue.
    pub venue: String,
    /// Address of the venue, on one line.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub address: String,
    /// Plain text of up to 2,000 bytes. An empty line begins a paragraph.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub description: String,
    /// The texts in other languages.
    #[serde(default, skip_serializing_if = "Translations::is_empty")]
    pub translations: Translations,
    /// Address of a picture. Pages show it if its host is in `seller.picture_hosts`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub picture_url: Option<String>,
    /// SHA-256 of an uploaded picture, `/pictures/HASH.jpg`. Takes precedence over `picture_url`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub picture: Option<String>,
    /// Whether only operators see the concert. A draft sells nothing.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub draft: bool,
    /// Until this time only operators see the concert; not after the sale or the entry opens.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub announce_at: Option<Timestamp>,
    /// Whether public lists leave the concert out. Its own page sells as usual.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unlisted: bool,
    /// Whether doors may find tickets by a name, in all regions.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub door_search: bool,
    /// How long before `starts_at` buyers get a reminder: 1 s to 30 days. Without it, none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub remind_before_ms: Option<u64>,
    /// When the concert starts; null if not defined.
    pub starts_at: Option<Timestamp>,
    /// The start before the last change, if the concert was moved after its announcement.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub previous_starts_at: Option<Timestamp>,
    /// When the concert ends, if that is defined; after `starts_at`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ends_at: Option<Timestamp>,
    /// When the doors open, if that is defined; not after `starts_at`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub doors_open_at: Option<Timestamp>,
    /// Zone of the venue, in which people see the times. Without it, the zone of the shop.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<VenueZone>,
    /// When the sale opens.
    pub sale_opens_at: Timestamp,
    /// End of the presale: before it, a join needs a code.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub public_opens_at: Option<Timestamp>,
    /// Whether there are codes that open hidden tiers.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_tier_codes: bool,
    /// Whether a join may need `price_code`: there are codes for tickets, and codes for discounts.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub takes_price_code: bool,
    /// When the sale closes; null if only an operator closes it.
    pub sale_closes_at: Option<Timestamp>,
    /// State of the sale.
    pub state: ConcertState,
    /// Whether the sale is paused: buyers can join and keep their places, but nobody gets tickets
    /// on hold.
    #[serde(default)]
    pub paused: bool,
    /// The seller's message to everybody who waits; null if there is none.
    #[serde(default)]
    pub notice: Option<String>,
    /// Whether buyers may return unused tickets.
    #[serde(default)]
    pub refundable: bool,
    /// An earlier end of the returns. They end at the latest at `doors_open_at`, or else two hours
    /// before `starts_at`, or with a ticket's own day or departure.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refundable_until: Option<Timestamp>,
    /// Whether a return needs a sold-out tier, or a buyer in the region who waits for that tier.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub refundable_if_wanted: bool,
    /// Whether buyers may give unused tickets to other people.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub transferable: bool,
    /// Rate of the tax that all prices include, in percent. With a rate, orders get invoices.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub vat_rate: Option<VatRate>,
    /// The seller's VAT number for this concert. Invoices name it instead of `seller.vat_id`.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub vat_id: String,
    /// Why the tickets are exempt from VAT. Invoices with a rate of 0 name it.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub vat_exemption: String,
    /// How long tickets are held for a buyer who has not paid.
    pub hold_ms: u64,
    /// How long tickets are held for a buyer from the waiting list: 1 s to a day. Without it, the
    /// concert has no list.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub waiting_list_hold_ms: Option<u64>,
    /// Who may choose seats on the map. Without it, every order keeps the best free seats.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seat_choice: Option<SeatChoice>,
    /// Most tickets in one order.
    pub max_per_order: u16,
    /// Most tickets of one user over all orders.
    pub max_per_person: u16,
    /// Most tickets of one identity over all users; null if the concert asks for no identity.
    #[serde(default)]
    pub max_per_identity: Option<u16>,
    /// Most tickets for one personal code; missing if the concert has no such codes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_per_code: Option<u16>,
    /// Whether guests may buy.
    pub guests: bool,
    /// Whether a session needs a solved challenge to join.
    pub challenge: bool,
    /// Whether a session needs a passed check for humans to join.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub human_check: bool,
    /// The widget of that check. Only the answer about one concert has it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub human_check_widget: Option<HumanCheckWidget>,
    /// How long before the doors open, or else the start, tickets get their codes: 1 s to 365 days.
    /// Without it, they have them at once.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub codes_before_ms: Option<u64>,
    /// Whether each ticket needs the name of its guest.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub named: bool,
    /// What buyers agree to when they pay, such as an age limit: plain text of up to 2,000 bytes.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub conditions: String,
    /// The concert's draw; missing if it has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub draw: Option<DrawSettings>,
    /// The step of that draw in this region. While `open`, buyers can join an `announced` sale.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub draw_state: Option<DrawState>,
    /// The shop to which the concert admits visitors; missing unless it is a gate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gate: Option<GateDefinition>,
    /// Tiers, then passes, in the order of the definition. Of a train's trips, only the legs.
    pub tiers: Vec<ConcertTier>,
    /// The stops of a train, in the order of travel.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub stops: Vec<String>,
    /// The departure from each stop, and the arrival at the last; missing without a timetable.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub stop_times: Vec<Timestamp>,
    /// The 1 to 3 classes of a train. Each has a tier for each leg.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub classes: Vec<TrainClass>,
    /// Prices of trips such as `second-1-3` that do not cost the sum of their legs.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schema(value_type = BTreeMap<String, Money>)]
    pub trip_prices: BTreeMap<TierName, Money>,
    /// The queue of this region.
    pub queue: QueueSummary,
    /// Time of this answer.
    pub as_of: Timestamp,
    /// Region that answers.
    pub region: RegionName,
}

impl Concert {
    /// While the concert is all on hold, about when its last hold ends.
    pub fn on_hold_until(&self) -> Option<Timestamp> {
        ConcertTier::all_on_hold_until(&self.tiers)
    }

    /// An announced concert with the public settings of a definition, but no tiers, draw or queue.
    pub fn with_settings(
        concert: ConcertName,
        definition: &ConcertDefinition,
        region: RegionName,
        as_of: Timestamp,
    ) -> Self {
        Self {
            concert,
            title: definition.title.clone(),
            venue: definition.venue.clone(),
            address: definition.address.clone(),
            description: definition.description.clone(),
            translations: definition.translations.clone(),
            picture_url: definition.picture_url.clone(),
            picture: definition.picture.clone(),
            draft: definition.draft,
            announce_at: definition.announce_at,
            unlisted: definition.unlisted,
            door_search: definition.door_search,
            remind_before_ms: definition.remind_before_ms,
            starts_at: definition.starts_at,
            previous_starts_at: None,
            ends_at: definition.end_of_all_days(),
            doors_open_at: definition.doors_open_at,
            time_zone: definition.time_zone.clone(),
            sale_opens_at: definition.sale_opens_at,
            public_opens_at: definition.public_opens_at,
            has_tier_codes: definition.has_join_codes(),
            takes_price_code: definition.takes_price_code(),
            sale_closes_at: definition.sale_closes_at,
            refundable: definition.refundable,
            refundable_until: definition.refundable_until,
            refundable_if_wanted: definition.refundable_if_wanted,
            transferable: definition.transferable,
            vat_rate: definition.vat_rate,
            vat_id: definition.vat_id.clone(),
            vat_exemption: definition.vat_exemption.clone(),
            hold_ms: definition.hold_ms,
            waiting_list_hold_ms: definition.waiting_list_hold_ms,
            seat_choice: definition.seat_choice,
            max_per_order: definition.order_limit(),
            max_per_person: definition.max_per_person,
            max_per_identity: definition.max_per_identity,
            max_per_code: definition.code_limit(),
            guests: definition.guests,
            challenge: definition.challenge,
            human_check: definition.human_check,
            human_check_widget: None,
            codes_before_ms: definition.codes_before_ms,
            named: definition.named,
            conditions: definition.conditions.clone(),
            gate: definition.gate.clone(),
            state: ConcertState::Announced,
            paused: false,
            notice: None,
            draw: None,
            draw_state: None,
            tiers: Vec::new(),
            stops: definition.stops.clone(),
            stop_times: definition.stop_times.clone(),
            classes: definition.classes.clone(),
            trip_prices: definition.trip_prices.clone(),
            queue: QueueSummary { waiting: 0, estimated_wait_ms: None },
            as_of,
            region,
        }
    }
}

/// State of a concert's sale.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ConcertState {
    /// The sale has not opened yet.
    Announced,
    /// The sale is open.
    Open,
    /// The sale has closed.
    Closed,
    /// The concert was cancelled.
    Cancelled,
}

/// A tier or a pass as buyers see it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ConcertTier {
    /// Name in requests.
    pub tier: TierName,
    /// Title for people.
    pub title: String,
    /// Price of one ticket.
    pub price: Money,
    /// The part of `price` that is a fee, in minor units.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fee: Option<i64>,
    /// Other prices, from which buyers choose while they hold tickets.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub prices: Vec<PriceCategory>,
    /// Whether it needs a code. Only buyers who sent that code see such a tier.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub hidden: bool,
    /// Whether its tickets have numbered seats. An order gets the best adjacent ones.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub seated: bool,
    /// Whether one ticket is a wheelchair space with the seats of its companions.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub wheelchair: bool,
    /// Start of the window in which its tickets admit. Without one, they admit at any time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub admits_from: Option<Timestamp>,
    /// End of that window.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub admits_until: Option<Timestamp>,
    /// The tiers from each of which a pass takes one ticket, except hidden ones.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub takes: Vec<TierName>,
    /// The windows in each of which a pass admits once.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub windows: Vec<AdmissionWindow>,
    /// When its own sale ends, if it has a day or a departure. The concert's sale may end earlier.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sale_closes_at: Option<Timestamp>,
    /// The tier itself if it is cancelled, or the cancelled tiers of a pass. With one, it is not
    /// sold.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub cancelled: Vec<TierName>,
    /// How many tickets are left.
    pub availability: TierAvailability,
    /// Set while no ticket is free in any region, but some are on hold: about when the last of
    /// these holds ends.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub on_hold_until: Option<Timestamp>,
}

impl ConcertTier {
    /// If these tiers have tickets on hold and no free one: about when the last hold ends.
    pub(crate) fn all_on_hold_until<'a>(
        tiers: impl IntoIterator<Item = &'a Self>,
    ) -> Option<Timestamp> {
        let unsold = tiers.into_iter().filter(|it| it.availability != TierAvailability::SoldOut);
        unsold.map(|tier| tier.on_hold_until).collect::<Option<Vec<_>>>()?.into_iter().max()
    }
}

/// How many tickets of a tier are left, from most to fewest.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, ToSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum TierAvailability {
    /// Many tickets are available.
    Plenty,
    /// Few tickets are available in this region.
    Few,
    /// No ticket is available in this region now. Some may come from unpaid holds or other regions.
    NoneHere,
    /// All tickets are sold. Only refunds can make one available again.
    SoldOut,
}

/// The queue for a concert in one region.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct QueueSummary {
    /// Number of undecided reservations.
    pub waiting: u64,
    /// Estimated wait of a buyer who joins now; null if unknown, as while no tickets are free.
    pub estimated_wait_ms: Option<u64>,
}
