//! `PUT /v1/concerts/{concert}`: a concert as an operator defines it, and the table of its plain
//! settings.

use super::setting::ChangePeriod::{Always, InSale, OutsideDraw};
use super::setting::FormSection::{
    Dates, Limits, Returns, Rules, Seats, Series, Texts, Tickets, Translated,
};
use super::setting::SettingKind::{
    Count, Duration, Flag, Languages, Line, Picture, Rate, SeatMode, Text, Time, Url, Zone,
};
use super::setting::{ConcertSetting, latest_format, setting};
use super::{
    AccessCode, CodeSeries, DrawDefinition, GateDefinition, PassDefinition, PriceCategory,
    SeatChoice, TrainClass, Translations, VatRate,
};
use crate::body::{object, objects};
use crate::limits;
use crate::names::{ConcertName, RegionName, TierName};
use crate::units::{Money, Timestamp};
use crate::{SeatMapId, SeatSet, VenueZone};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// Body of `PUT /v1/concerts/{concert}`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ConcertDefinition {
    /// Name of the concert. Optional; must be the one in the URL.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub concert: Option<ConcertName>,
    /// Title for people.
    pub title: String,
    /// Venue.
    #[serde(default)]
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
    #[schema(minimum = 1000, maximum = 2592000000_u64)]
    pub remind_before_ms: Option<u64>,
    /// When the concert starts.
    #[serde(default)]
    pub starts_at: Option<Timestamp>,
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
    /// When the sale closes; by default at `starts_at`. Without both, only an operator closes it.
    #[serde(default)]
    pub sale_closes_at: Option<Timestamp>,
    /// How long tickets are held for a buyer who has not paid: 1 s to a day, by default 10 minutes.
    #[serde(default = "default_hold_ms")]
    #[schema(minimum = 1000, maximum = 86400000)]
    pub hold_ms: u64,
    /// How long tickets are held for a buyer from the waiting list: 1 s to a day. Without it, the
    /// concert has no list.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(minimum = 1000, maximum = 86400000)]
    pub waiting_list_hold_ms: Option<u64>,
    /// Most tickets in one order, 1..=100; 4 by default.
    #[serde(default = "default_max_per_order")]
    #[schema(minimum = 1, maximum = 100)]
    pub max_per_order: u16,
    /// Most tickets of one user over all orders, 1..=1000; 4 by default.
    #[serde(default = "default_max_per_order")]
    #[schema(minimum = 1, maximum = 1000)]
    pub max_per_person: u16,
    /// Most tickets of one identity over all users, 1..=1000. Without it, buyers need no identity.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(minimum = 1, maximum = 1000)]
    pub max_per_identity: Option<u16>,
    /// Whether guests may buy; by default they may.
    #[serde(default = "default_guests")]
    pub guests: bool,
    /// Whether a session needs a solved challenge to join; by default it needs none.
    #[serde(default)]
    pub challenge: bool,
    /// Whether a session needs a passed check for humans to join.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub human_check: bool,
    /// How long before the doors open, or else the start, tickets get their codes: 1 s to 365 days.
    /// Without it, they have them at once.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(minimum = 1000, maximum = 31536000000_u64)]
    pub codes_before_ms: Option<u64>,
    /// Whether each ticket needs the name of its guest.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub named: bool,
    /// What buyers agree to when they pay, such as an age limit: plain text of up to 2,000 bytes.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub conditions: String,
    /// Whether buyers may return unused tickets; by default they may not.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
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
    /// Length of each tier's deferred queue as a multiple of its unsold tickets, at least 1.
    /// Without it, the queue has no bound.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(minimum = 1)]
    pub waitlist_factor: Option<f64>,
    /// Number of queue shards. Fixed when the concert is created; by default the region's setting.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(minimum = 1, maximum = 1024)]
    pub shards: Option<u16>,
    /// With a draw, the first tickets go to buyers in a random order instead of by arrival.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub draw: Option<DrawDefinition>,
    /// With a gate, the concert sells nothing, and admits visitors to another shop.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gate: Option<GateDefinition>,
    /// Up to 50 codes for the presale, hidden tiers and discounts.
    #[serde(default, deserialize_with = "objects", skip_serializing_if = "Vec::is_empty")]
    pub codes: Vec<AccessCode>,
    /// Up to 10 series of codes of which each buyer gets their own.
    #[serde(default, deserialize_with = "objects", skip_serializing_if = "Vec::is_empty")]
    pub personal_codes: Vec<CodeSeries>,
    /// Most tickets for one personal code, 1..=1000; by default `max_per_order`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(minimum = 1, maximum = 1000)]
    pub max_per_code: Option<u16>,
    /// The stored map whose seats the tiers name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seat_map: Option<SeatMapId>,
    /// Who may choose seats on the map. Without it, every order keeps the best free seats.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seat_choice: Option<SeatChoice>,
    /// 1 to 64 tiers. A train gets them from its classes.
    #[serde(default, deserialize_with = "objects")]
    #[schema(min_items = 1, max_items = 64)]
    pub tiers: Vec<TierDefinition>,
    /// Up to 64 passes, each of which takes tickets from several tiers. New ones are appended.
    #[serde(default, deserialize_with = "objects", skip_serializing_if = "Vec::is_empty")]
    pub passes: Vec<PassDefinition>,
    /// The stops of a train, in the order of travel: 2 to 45, with two classes 33, with three 22.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub stops: Vec<String>,
    /// The departure from each stop, and the arrival at the last. The first is `starts_at`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub stop_times: Vec<Timestamp>,
    /// Whether stops may have other names than in the stored definition. Sold tickets get them too.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub stops_corrected: bool,
    /// The 1 to 3 classes of a train. Each has a tier for each leg.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub classes: Vec<TrainClass>,
    /// Prices of trips such as `second-1-3` that do not cost the sum of their legs.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schema(value_type = BTreeMap<String, Money>)]
    pub trip_prices: BTreeMap<TierName, Money>,
    /// Shares in which the tickets are first distributed to the regions; by default equal ones.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<BTreeMap<String, u32>>)]
    pub weights: Option<BTreeMap<RegionName, u32>>,
}

/// The plain settings, in the order in which commands list them. Checks, formats, import, form and
/// database follow this table. Tiers, codes, draws, gates, seats and the queue have their own code.
pub static CONCERT_SETTINGS: &[ConcertSetting] = &[
    setting!(title, Line, Always).form(Texts, 1, "Title"),
    setting!(venue, Line, Always).form(Texts, 2, "Venue"),
    setting!(time_zone, Zone, Always).since_format(2).form(Dates, 1, "Time zone of the venue"),
    setting!(starts_at, Time, Always).aliases(&["starts"]).form(Dates, 2, "Concert starts"),
    setting!(ends_at, Time, Always)
        .since_format(2)
        .aliases(&["ends"])
        .form(Dates, 4, "Concert ends")
        .hint("Optional."),
    setting!(doors_open_at, Time, Always)
        .since_format(2)
        .aliases(&["doors_open"])
        .form(Dates, 3, "Doors open")
        .hint("Returns and transfers end then. If empty, two hours before the start."),
    setting!(sale_opens_at, Time, InSale)
        .aliases(&["opens", "sale_opens"])
        .form(Dates, 6, "Sale opens")
        .hint("For everybody."),
    setting!(sale_closes_at, Time, InSale)
        .aliases(&["closes", "sale_closes"])
        .form(Dates, 7, "Sale closes")
        .hint("If empty, when the concert starts."),
    setting!(hold_ms, Duration(limits::HOLD_MS_MIN, limits::HOLD_MS_MAX), InSale)
        .form(Limits, 4, "Time to pay")
        .hint("Such as 10m or 1h 30m."),
    setting!(max_per_order, Count(1, limits::QUANTITY_MAX), OutsideDraw).form(
        Limits,
        1,
        "Most tickets per order",
    ),
    setting!(max_per_person, Count(1, limits::PER_PERSON_MAX), OutsideDraw).form(
        Limits,
        2,
        "Most tickets per buyer",
    ),
    setting!(max_per_identity, Count(1, limits::PER_PERSON_MAX), OutsideDraw)
        .form(Limits, 3, "Most per identity document")
        .hint("Optional. Buyers must then name a document."),
    setting!(guests, Flag, OutsideDraw).form(Limits, 5, "Buyers need no account"),
    setting!(challenge, Flag, OutsideDraw)
        .form(Limits, 6, "Browsers must solve a challenge")
        .hint("It takes a moment, and slows down bots."),
    setting!(refundable, Flag, Always).form(Rules, 2, "Buyers may return tickets for a refund"),
    setting!(address, Line, Always).since_format(5).form(Texts, 3, "Address of the venue"),
    setting!(description, Text, Always)
        .since_format(5)
        .form(Texts, 4, "Description")
        .hint("An empty line begins a paragraph."),
    setting!(picture_url, Url, Always)
        .since_format(5)
        .form(Texts, 5, "Web address of a picture")
        .hint("Optional. The shop shows only pictures from the hosts that it allows."),
    setting!(vat_rate, Rate, InSale)
        .since_format(5)
        .only_with_tickets()
        .form(Tickets, 1, "VAT in %")
        .hint("Optional. Orders then get invoices, if the shop names its seller."),
    // The form asks for the opening of the presale instead of its end.
    setting!(public_opens_at, Time, InSale)
        .since_format(5)
        .aliases(&["public_opens"])
        .form(Dates, 5, "Presale opens")
        .hint("Optional. Buyers need a code for it."),
    setting!(transferable, Flag, Always).since_format(5).only_with_tickets().form(
        Rules,
        1,
        "Buyers may give tickets to other people",
    ),
    setting!(refundable_until, Time, Always)
        .since_format(5)
        .only_with_returns()
        .form(Returns, 1, "Returns end")
        .hint("Optional. They end at the latest when the doors open."),
    setting!(refundable_if_wanted, Flag, Always).since_format(5).only_with_returns().form(
        Returns,
        2,
        "Only while sold out or another buyer waits",
    ),
    setting!(vat_id, Line, Always)
        .since_format(7)
        .only_with_tickets()
        .form(Tickets, 2, "Your VAT number for this concert")
        .hint("Optional. For a concert abroad; invoices otherwise name your usual number."),
    setting!(vat_exemption, Line, Always)
        .since_format(7)
        .only_with_tickets()
        .form(Tickets, 3, "Reason for 0 % VAT")
        .hint("Invoices without VAT must name the exemption."),
    setting!(picture, Picture, Always)
        .since_format(8)
        .form(Texts, 0, "Poster")
        .hint("JPEG, PNG or WebP of up to 10 MB. Square is best."),
    setting!(draft, Flag, Always)
        .since_format(8)
        .form(Rules, 3, "Keep as a draft")
        .hint("Nobody sees or buys it until you publish it."),
    setting!(announce_at, Time, Always)
        .since_format(8)
        .form(Dates, 8, "Announcement")
        .hint("Optional. The shop hides the concert until then."),
    setting!(unlisted, Flag, Always)
        .since_format(8)
        .form(Rules, 4, "Leave out of the shop's lists")
        .hint("Everybody with its link can buy."),
    setting!(door_search, Flag, Always)
        .since_format(8)
        .only_with_tickets()
        .form(Rules, 5, "Door staff may search by name")
        .hint("Names then leave the region in which they were given."),
    setting!(remind_before_ms, Duration(limits::REMINDER_MS_MIN, limits::REMINDER_MS_MAX), Always)
        .since_format(8)
        .only_with_tickets()
        .form(Rules, 6, "Reminder before the start")
        .hint("Optional, such as 24h. Every buyer gets one mail."),
    setting!(translations, Languages, Always).since_format(9).aliases(&["translate"]).form(
        Translated,
        1,
        "Other languages",
    ),
    setting!(waiting_list_hold_ms, Duration(limits::HOLD_MS_MIN, limits::HOLD_MS_MAX), InSale)
        .since_format(10)
        .aliases(&["waiting_list"])
        .only_with_tickets()
        .form(Rules, 7, "Waiting list: time to pay")
        .hint("Optional, such as 12h. Returned tickets then go to those who have waited longest."),
    setting!(max_per_code, Count(1, limits::PER_PERSON_MAX), OutsideDraw)
        .since_format(10)
        .only_with_tickets()
        .form(Series, 1, "Most tickets per personal code")
        .hint("If empty, as many as in one order."),
    setting!(seat_choice, SeatMode, InSale)
        .since_format(10)
        .only_with_tickets()
        .form(Seats, 1, "Who chooses seats")
        .hint("Everybody else gets the best free seats."),
    setting!(human_check, Flag, Always)
        .since_format(14)
        .form(Limits, 7, "Check for bots")
        .hint("Buyers pass a check by Turnstile or hCaptcha. The shop needs the keys of one."),
    setting!(codes_before_ms, Duration(limits::CODES_MS_MIN, limits::CODES_MS_MAX), Always)
        .since_format(14)
        .only_with_tickets()
        .form(Limits, 8, "Send codes before the doors open")
        .hint("Optional, such as 48h. Until then tickets have no code. Set it before the sale."),
    setting!(named, Flag, Always)
        .since_format(14)
        .only_with_tickets()
        .form(Limits, 9, "Each ticket needs a name")
        .hint("The door shows it. Set it before the sale."),
    setting!(conditions, Text, Always)
        .since_format(14)
        .only_with_tickets()
        .form(Rules, 8, "Conditions")
        .hint("Optional, such as an age limit. Buyers read them before they pay."),
];

/// A tier as an operator defines it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct TierDefinition {
    /// Name in requests.
    pub tier: TierName,
    /// Title for people; the name by default.
    #[serde(default)]
    pub title: String,
    /// Price of one ticket.
    #[serde(deserialize_with = "object")]
    pub price: Money,
    /// Number of tickets that exist. Under arbiters they distribute them; a standalone region sells
    /// them all.
    #[schema(maximum = 10000000)]
    pub total: u64,
    /// The part of `price` that is a fee, in minor units.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fee: Option<i64>,
    /// Up to 10 other prices, from which buyers choose while they hold tickets.
    #[serde(default, deserialize_with = "objects", skip_serializing_if = "Vec::is_empty")]
    pub prices: Vec<PriceCategory>,
    /// Whether only the box office, and buyers with a code that names it, get this tier.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub hidden: bool,
    /// The tier's seats in `seat_map`, as many as `total`. Without them, tickets have no seat.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seats: Option<SeatSet>,
    /// Whether the seats are wheelchair spaces. One ticket is a space with its companion seats.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub wheelchair: bool,
    /// Start of the window in which its tickets admit. Without one, they admit at any time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub admits_from: Option<Timestamp>,
    /// End of that window.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub admits_until: Option<Timestamp>,
    /// When the tier was cancelled. Only its cancellation sets this; other changes ignore it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cancelled_at: Option<Timestamp>,
}

impl TierDefinition {
    /// A tier with one price and without a title.
    pub fn new(tier: TierName, price: Money, total: u64) -> Self {
        Self {
            tier,
            title: String::new(),
            price,
            total,
            fee: None,
            prices: Vec::new(),
            hidden: false,
            seats: None,
            wheelchair: false,
            admits_from: None,
            admits_until: None,
            cancelled_at: None,
        }
    }

    /// The title, or the name if there is none.
    pub fn title(&self) -> &str {
        if self.title.is_empty() { self.tier.as_str() } else { &self.title }
    }
}

fn default_hold_ms() -> u64 {
    limits::HOLD_MS_DEFAULT
}

fn default_max_per_order() -> u16 {
    limits::PER_ORDER_DEFAULT
}

fn default_guests() -> bool {
    true
}

impl ConcertDefinition {
    /// A concert in which everything else has its default.
    pub fn new(title: String, sale_opens_at: Timestamp, tiers: Vec<TierDefinition>) -> Self {
        Self {
            concert: None,
            title,
            venue: String::new(),
            address: String::new(),
            description: String::new(),
            translations: Translations::default(),
            picture_url: None,
            picture: None,
            draft: false,
            announce_at: None,
            unlisted: false,
            door_search: false,
            remind_before_ms: None,
            starts_at: None,
            ends_at: None,
            doors_open_at: None,
            time_zone: None,
            sale_opens_at,
            public_opens_at: None,
            sale_closes_at: None,
            hold_ms: default_hold_ms(),
            waiting_list_hold_ms: None,
            max_per_order: default_max_per_order(),
            max_per_person: default_max_per_order(),
            max_per_identity: None,
            guests: default_guests(),
            challenge: false,
            human_check: false,
            codes_before_ms: None,
            named: false,
            conditions: String::new(),
            refundable: false,
            refundable_until: None,
            refundable_if_wanted: false,
            transferable: false,
            vat_rate: None,
            vat_id: String::new(),
            vat_exemption: String::new(),
            waitlist_factor: None,
            shards: None,
            draw: None,
            gate: None,
            codes: Vec::new(),
            personal_codes: Vec::new(),
            max_per_code: None,
            seat_map: None,
            seat_choice: None,
            tiers,
            passes: Vec::new(),
            stops: Vec::new(),
            stop_times: Vec::new(),
            stops_corrected: false,
            classes: Vec::new(),
            trip_prices: BTreeMap::new(),
            weights: None,
        }
    }

    /// When the sale closes by itself.
    pub fn sale_ends_at(&self) -> Option<Timestamp> {
        self.sale_closes_at.or_else(|| self.default_sale_end())
    }

    /// Whether buyers can see the concert: it is no draft, and its announcement is not ahead.
    pub fn is_public(&self, now: Timestamp) -> bool {
        !self.draft && self.announce_at.is_none_or(|at| at <= now)
    }

    /// When the first buyers can join: at the opening of the draw's entry, or of the sale.
    pub fn joins_open_at(&self) -> Timestamp {
        let entry = self.draw.as_ref().map(|draw| draw.entry_opens_at);
        entry.map_or(self.sale_opens_at, |entry| entry.min(self.sale_opens_at))
    }

    /// The latest format that this program reads.
    pub const FORMAT_VERSION: u32 = latest_format(15);

    /// The earliest format that this program writes. The previous release reads it.
    pub const BASE_FORMAT: u32 = 14;

    /// The earliest format that holds this definition, but at least [`Self::BASE_FORMAT`].
    pub fn format_version(&self) -> u32 {
        let later = CONCERT_SETTINGS.iter().filter(|it| it.format > Self::BASE_FORMAT);
        later.filter(|it| it.is_used(self)).map(|it| it.format).fold(Self::BASE_FORMAT, u32::max)
    }

    /// A time for operators, in the zone of the venue.
    pub fn time_text(&self, at: Timestamp) -> String {
        crate::venue_zone::venue_time_text(self.time_zone.as_ref(), at)
    }
}
