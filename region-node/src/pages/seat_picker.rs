//! The map on which a buyer chooses seats, for `seat-picker.html`. A script draws it.

use documents::texts::{HtmlText, PageLanguage};
use region_api::wire::{Concert, ConcertState, ConcertTier, TierAvailability};
use region_api::{SeatMapId, SeatSet, Timestamp};

use super::frame::PageRequest;
use crate::limits::SEAT_PICKER_QUEUE_MAX;

/// The style sheet has the classes `tier-1` to `tier-6`.
pub(crate) const TIER_COLOURS: usize = 6;
/// The script puts a name or a number in its place.
const PLACEHOLDER: &str = "%";

/// The content of `seat-picker.html`.
pub(crate) struct SeatPicker {
    pub(crate) map: SeatMapId,
    /// Address of the free seats.
    pub(crate) free: String,
    pub(crate) tiers: Vec<PickerTier>,
    /// The script's texts, by the names of their attributes.
    pub(crate) texts: Vec<(&'static str, HtmlText)>,
    /// The seats of the hold. `None` on a concert's page.
    pub(crate) own: Option<SeatSet>,
    /// The seat that the map shows first.
    pub(crate) near: Option<u32>,
}

/// A tier whose seats can be chosen.
pub(crate) struct PickerTier {
    pub(crate) name: String,
    pub(crate) title: String,
    pub(crate) colour: usize,
    pub(crate) price: HtmlText,
    pub(crate) is_wheelchair: bool,
}

impl SeatPicker {
    /// The map of a concert's page. `None` in a rush, and if a code has opened hidden seats: the
    /// buyer then chooses on the page of the hold.
    pub(crate) fn of(request: &PageRequest<'_>, concert: &Concert, now: Timestamp) -> Option<Self> {
        let is_calm = concert.queue.waiting <= SEAT_PICKER_QUEUE_MAX && !concert.paused;
        let has_hidden_seats = concert.tiers.iter().any(|tier| tier.hidden && tier.seated);
        if concert.seat_choice.is_none() || !is_calm || has_hidden_seats {
            return None;
        }
        let view = request.catalog?.view(concert.concert.as_str())?;
        // The sale of a draft is open only in its preview.
        let is_open_in_preview = request.preview_key().is_some()
            && concert.state == ConcertState::Open
            && concert.seat_choice.is_some_and(|mode| mode.is_for_buyers())
            && !view.parts().concert.awaits_draw();
        let map = view.seat_map();
        let map = map.filter(|_| is_open_in_preview || view.offers_seat_choice(now.ms()))?;
        let mut picker = Self::new(request.language(), concert, map.id(), |tier| {
            tier.seated && tier.availability != TierAvailability::SoldOut
        });
        picker.free.extend(request.preview_key().map(|key| format!("&preview={key}")));
        (!picker.tiers.is_empty()).then_some(picker)
    }

    pub(crate) fn new(
        language: &PageLanguage,
        concert: &Concert,
        map: SeatMapId,
        is_offered: impl Fn(&ConcertTier) -> bool,
    ) -> Self {
        let offered = concert.tiers.iter().enumerate().filter(|(_, tier)| is_offered(tier));
        let tiers = offered.map(|(index, tier)| PickerTier {
            name: tier.tier.to_string(),
            title: tier.title.clone(),
            colour: index % TIER_COLOURS + 1,
            price: language.money(tier.price),
            is_wheelchair: tier.wheelchair,
        });
        Self {
            map,
            free: format!("/v1/concerts/{}/seats?format=bits", concert.concert),
            tiers: tiers.collect(),
            texts: script_texts(language),
            own: None,
            near: None,
        }
    }
}

fn script_texts(language: &PageLanguage) -> Vec<(&'static str, HtmlText)> {
    let seats = |count: u64| {
        language.fill("seat-names", [("count", count.into()), ("seats", PLACEHOLDER.into())])
    };
    vec![
        ("section", language.fill("seat-in-section", [("section", PLACEHOLDER.into())])),
        ("row", language.fill("seat-in-row", [("row", PLACEHOLDER.into())])),
        ("seat", seats(1)),
        ("seats", seats(2)),
        ("count", language.fill("pick-count", [("seats", PLACEHOLDER.into())])),
        ("hint", language.say("pick-hint")),
        ("single", language.say("pick-single")),
        ("narrow", language.say("pick-narrow")),
        ("most", language.say("pick-most")),
        ("gone", language.say("pick-gone")),
        ("closed", language.say("pick-closed")),
    ]
}
