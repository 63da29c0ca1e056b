//! Content of `/r/{reservation}` while the buyer waits.
//!
//! A whole crowd loads this page repeatedly, so its texts are prepared: once for all buyers at
//! about the same place, and once for all who ask for the same tickets. The template adds the
//! buyer's own values for each request.

use askama::Template;
use common::http::Refusal;
use documents::texts::{HtmlText, PageLanguage, round_people};
use jiff::tz::TimeZone;
use region_api::wire::{Chance, Concert, ConcertTier, ProgressLink, TierAvailability};
use region_api::{ConcertName, TierName, Timestamp};
use std::rc::Rc;

use super::reservation_view::{
    RequestedTierRow, ReservationFacts, URGENT_POLL_MS, knows_totals, poll_ms, requested_tiers,
};
use crate::concerts::concert_view::{ConcertFacts, JoinForm, tickets_left};
use crate::concerts::trip_choice::TripChoice;
use crate::concerts::waiting_list_form::{list_path, takes_list_entries};
use crate::limits;
use crate::pages::frame::{ContactForm, PageFrame, PageRequest, render};
use crate::pages::name_fields::NameFields;
use crate::pages::prepared_parts::PreparedParts;

/// Positions from the head of the queue that are usually decided within a second.
const HEAD_OF_QUEUE: u64 = 100;
/// A gate with free places admits a visitor within this time. Otherwise the wait may be long.
const FREE_GATE_MS: u64 = 10_000;

thread_local! {
    /// By language and place.
    static PLACES: PreparedParts<(&'static str, ShownPlace), PlaceTexts> = PreparedParts::new();
    static WISHES: PreparedParts<WishKey, WishTexts> = PreparedParts::new();
}

#[derive(Template)]
#[template(path = "queued.html")]
struct QueuedPage<'a> {
    page: PageFrame<'a>,
    concert: &'a ConcertFacts,
    place: &'a PlaceTexts,
    wish: &'a WishTexts,
    reservation: &'a str,
    quantity: u16,
    any_quantity: bool,
    /// Set if the usual pause of a hidden tab is too long for the hold.
    hidden_poll_ms: Option<u64>,
    watch: Option<WatchedPlace<'a>>,
    names: Option<&'a NameFields>,
}

/// The values that `queue.js` compares with the progress document.
struct WatchedPlace<'a> {
    link: &'a ProgressLink,
    ahead: u64,
    /// The tickets that are left may reach this buyer.
    has_chance: bool,
    shows_wait: bool,
    wait_ms: Option<u64>,
    /// The page is outdated from this time on.
    on_hold_until: Option<Timestamp>,
    as_of: Timestamp,
    updated_s: u64,
}

pub(super) fn render_queued(
    request: &PageRequest<'_>,
    facts: &ReservationFacts<'_>,
) -> Result<String, Refusal> {
    let (language, reservation) = (request.language(), facts.reservation);
    let ahead = reservation.position.unwrap_or(1).saturating_sub(1);
    let is_gate = facts.concert.gate.is_some();
    let is_unlikely =
        !is_gate && matches!(reservation.chance, Some(Chance::Unlikely | Chance::Slight));
    let outlook = if facts.concert.paused {
        PlaceOutlook::Paused
    } else if is_unlikely {
        PlaceOutlook::Unlikely
    } else {
        PlaceOutlook::Likely { wait_minutes: reservation.estimated_wait_ms.map(|ms| ms / 60_000) }
    };
    let people = round_people(ahead);
    let shown = ShownPlace { people, is_exact: people == ahead, is_gate, outlook };
    let place = PLACES
        .with(|places| places.get((language.tag.as_str(), shown), || shown.describe(language)));
    let wish = WishTexts::prepared(request, facts, is_unlikely);

    let is_urgent = ahead < HEAD_OF_QUEUE && !facts.concert.paused;
    let poll_ms = if is_urgent { URGENT_POLL_MS } else { poll_ms(reservation) };
    let page =
        PageFrame::new(request, place.heading.clone(), &facts.concert.title, "queued", facts.now);
    // People who wait for unpaid tickets or for a visit to end may be at the head for minutes.
    let is_slow = is_unlikely || is_gate && facts.joined_at.plus_ms(FREE_GATE_MS) < facts.now;
    let watch = facts.progress.as_ref().map(|link| WatchedPlace {
        link,
        ahead,
        has_chance: matches!(reservation.chance, Some(Chance::Likely | Chance::Unlikely)),
        shows_wait: matches!(outlook, PlaceOutlook::Likely { .. }) && wish.on_hold.is_none(),
        wait_ms: reservation.estimated_wait_ms,
        on_hold_until: facts.on_hold_until(),
        as_of: reservation.as_of,
        updated_s: facts.now.ms() / 1_000,
    });
    let hold_third_ms = facts.concert.hold_ms / 3;
    render(&QueuedPage {
        page: page.refreshing(poll_ms, is_urgent && !is_slow),
        concert: &wish.concert,
        place: &place,
        wish: &wish,
        reservation: &reservation.reservation,
        quantity: reservation.quantity,
        any_quantity: facts.any_quantity,
        hidden_poll_ms: (hold_third_ms < limits::HIDDEN_TAB_POLL_MS).then_some(hold_third_ms),
        watch,
        names: facts.names.as_ref(),
    })
}

/// A place in the queue, as precisely as the page shows it.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct ShownPlace {
    people: u64,
    is_exact: bool,
    is_gate: bool,
    outlook: PlaceOutlook,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum PlaceOutlook {
    Paused,
    Unlikely,
    Likely { wait_minutes: Option<u64> },
}

struct PlaceTexts {
    heading: HtmlText,
    paragraphs: Vec<HtmlText>,
    /// The number of people ahead, as these texts have it.
    people: String,
}

impl ShownPlace {
    fn describe(self, language: &PageLanguage) -> PlaceTexts {
        let id = if self.is_exact { "ahead" } else { "ahead-about" };
        let people = language.number(self.people);
        let place =
            language.fill(id, [("ahead", self.people.into()), ("people", (&people).into())]);
        let warn = |heading: &str, why: &str| PlaceTexts {
            heading: language.say(heading),
            paragraphs: vec![language.say(why), place.without_tags()],
            people: people.clone(),
        };
        let turn = match self.outlook {
            PlaceOutlook::Paused => return warn("paused", "paused-why"),
            PlaceOutlook::Unlikely => return warn("chance-unlikely", "chance-unlikely-why"),
            PlaceOutlook::Likely { wait_minutes: None } if self.people == 0 => None,
            PlaceOutlook::Likely { wait_minutes: None } => Some(language.say("turn-unknown")),
            PlaceOutlook::Likely { wait_minutes: Some(minutes) } => {
                Some(language.fill("turn-in", [("wait", language.wait(minutes * 60_000).into())]))
            }
        };
        let paragraphs = turn.into_iter().chain([language.say("chance-likely")]).collect();
        PlaceTexts { heading: place, paragraphs, people }
    }
}

/// The values of a request and its reservation that [`WishTexts`] may depend on.
#[derive(PartialEq, Eq, Hash)]
struct WishKey {
    concert: ConcertName,
    language: &'static str,
    has_chosen_language: bool,
    tiers: Vec<TierName>,
    quantity: u16,
    any_quantity: bool,
    is_unlikely: bool,
}

/// Texts about the concert and the requested tickets.
struct WishTexts {
    /// The texts are valid while the concert equals this one.
    source: Concert,
    shop_zone: TimeZone,
    concert: ConcertFacts,
    asked_for: HtmlText,
    adjacent_seats: Option<HtmlText>,
    requested_tiers: Vec<RequestedTierRow>,
    prices_are_for: HtmlText,
    hold_promise: HtmlText,
    on_hold: Option<HtmlText>,
    /// Offered to those who will probably get nothing.
    other_tiers: Vec<OtherTier>,
    /// The form of the waiting list, for the same buyers. Lacks the reservation.
    list_address: Option<String>,
    join_address: String,
    /// Names of the requested tiers, and their availability as in the API, separated by spaces.
    tier_names: String,
    availability: String,
}

impl WishTexts {
    fn prepared(
        request: &PageRequest<'_>,
        facts: &ReservationFacts<'_>,
        is_unlikely: bool,
    ) -> Rc<Self> {
        let key = WishKey {
            concert: facts.concert.concert.clone(),
            language: request.language().tag.as_str(),
            has_chosen_language: request.chosen_language().is_some(),
            tiers: facts.wished.iter().map(|wished| wished.tier.tier.clone()).collect(),
            quantity: facts.reservation.quantity,
            any_quantity: facts.any_quantity,
            is_unlikely,
        };
        let zone = request.venue_clock(facts.concert).shop_zone;
        let is_current = |texts: &Self| texts.source == *facts.concert && texts.shop_zone == *zone;
        let prepare = || Self::new(request, facts, is_unlikely);
        WISHES.with(|wishes| wishes.get_current(key, is_current, prepare))
    }

    fn new(request: &PageRequest<'_>, facts: &ReservationFacts<'_>, is_unlikely: bool) -> Self {
        let (language, quantity) = (request.language(), facts.reservation.quantity);
        // Several wishes may be for different days.
        let only_wish = facts.wished.first().filter(|_| facts.wished.len() == 1);
        let concert =
            ConcertFacts::of_ticket(request, facts.concert, only_wish.map(|it| &it.tier.tier));
        let hold_minutes = (facts.concert.hold_ms / 60_000).max(1);
        let hold = [("quantity", quantity.into()), ("minutes", hold_minutes.into())];
        let waiting = if facts.any_quantity { "seats-waiting-any" } else { "seats-waiting" };
        let seated_tier = facts.tiers_for_a_group().next();
        let tiers = || facts.wished.iter().map(|wished| wished.tier);
        let names: Vec<_> = tiers().map(|tier| tier.tier.as_str()).collect();
        let left: Vec<_> = tiers().map(|tier| serde_json::json!(tier.availability)).collect();
        let left: Vec<_> = left.iter().filter_map(|value| value.as_str()).collect();
        let list_address = (is_unlikely && takes_list_entries(request, facts.concert)).then(|| {
            let (any, later) = (facts.any_quantity, facts.presets_later_tiers());
            let wish = format!("quantity={quantity}&any_quantity={any}&later_tiers={later}");
            request.link_with(&list_path(facts.concert), &wish)
        });
        Self {
            list_address,
            on_hold: facts.describe_holds(request),
            tier_names: names.join(" "),
            availability: left.join(" "),
            source: facts.concert.clone(),
            shop_zone: request.venue_clock(facts.concert).shop_zone.clone(),
            asked_for: language.fill("asked-for", [("quantity", quantity.into())]),
            adjacent_seats: seated_tier
                .map(|_| language.fill(waiting, [("quantity", quantity.into())])),
            requested_tiers: requested_tiers(request, facts),
            prices_are_for: match knows_totals(facts) {
                true => language.fill("price-of-all", [("quantity", quantity.into())]),
                false => language.say("total-later"),
            },
            hold_promise: language.fill("next-step-2", hold),
            other_tiers: if is_unlikely { other_tiers(request, facts) } else { Vec::new() },
            join_address: request.link(&format!("{}/join", concert.path)),
            concert,
        }
    }
}

/// Another tier, which the buyer can have with one tap.
struct OtherTier {
    name: String,
    button: HtmlText,
    left: HtmlText,
}

/// Tiers with tickets that the buyer has not asked for. Of a train, the same trip's classes.
fn other_tiers(request: &PageRequest<'_>, facts: &ReservationFacts<'_>) -> Vec<OtherTier> {
    let (language, quantity) = (request.language(), facts.reservation.quantity);
    let is_other = |tier: &&ConcertTier| {
        matches!(tier.availability, TierAvailability::Plenty | TierAvailability::Few)
            && !tier.hidden
            && !tier.is_past(facts.now)
            && facts.wished.iter().all(|wished| wished.tier.tier != tier.tier)
    };
    let offer = |tier: &ConcertTier| {
        let price = tier.price.times(quantity).unwrap_or(tier.price);
        let values = [
            ("quantity", quantity.into()),
            ("tier", tier.title.as_str().into()),
            ("price", language.money(price).into()),
        ];
        let id = if tier.prices.is_empty() { "other-tier" } else { "other-tier-without-total" };
        OtherTier {
            name: tier.tier.to_string(),
            button: language.fill(id, values),
            left: tickets_left(language, tier, facts.now),
        }
    };
    let first = facts.wished.first().map(|it| it.tier.tier.to_string()).unwrap_or_default();
    let trip = TripChoice::of(facts.concert, &JoinForm { first, ..JoinForm::default() });
    let classes = trip.map(|trip| trip.classes());
    classes.as_ref().unwrap_or(&facts.concert.tiers).iter().filter(is_other).map(offer).collect()
}
