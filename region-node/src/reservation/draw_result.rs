//! The result of an entry in two sentences, and the values with which the browser checks it.

use documents::texts::{HtmlText, PageLanguage, round_people};
use region_api::ReservationId;
use region_api::limits::DRAW_BLOCK_LINES;
use region_api::wire::{Concert, DrawReceipt, DrawResult, DrawStatus, RegionSeal};

/// Explains a receipt. `is_punctual`: the join came before the close.
pub(crate) fn explain_result(
    language: &PageLanguage,
    receipt: &DrawReceipt,
    status: Option<&DrawStatus>,
    is_punctual: bool,
) -> Vec<HtmlText> {
    let only = |id: &str| vec![language.say(id)];
    let winners = status.and_then(|status| status.winners.as_ref());
    let is_missing = status.is_some_and(|it| it.missing.contains(&receipt.region));
    let is_skipped = status.is_some_and(|it| it.skipped.contains_key(&receipt.region));
    let drawn = winners.zip(receipt.place).zip(receipt.number.as_ref());
    let ((winners, place), number) = match (receipt.result, drawn) {
        (DrawResult::TooLate, _) if is_punctual => return only("draw-why-fault"),
        (DrawResult::TooLate, _) => return only("draw-why-too-late"),
        (DrawResult::Withdrawn, _) => return only("draw-why-withdrawn"),
        (DrawResult::NoCard, _) => return only("draw-why-no-card"),
        _ if is_missing => return only("draw-why-skipped"),
        (DrawResult::Entered, _) | (_, None) => return only("draw-why-entered"),
        (_, Some(drawn)) => drawn,
    };

    let is_exact = winners.persons <= DRAW_BLOCK_LINES as u64;
    let place = if is_exact { place } else { round_people(place) };
    let values = [
        ("place", (&language.number(place)).into()),
        ("count", winners.persons.into()),
        ("people", (&language.number(winners.persons)).into()),
    ];
    let first = language.fill(if is_exact { "draw-place" } else { "draw-place-about" }, values);
    // Numbers in hexadecimal have one length, so their texts have their order.
    let is_after_all_winners = winners.last_number.as_ref().is_some_and(|last| number > last);
    let second = match receipt.result {
        DrawResult::Won => language.say("draw-turn-won"),
        _ if receipt.won.is_some() => language.say("draw-turn-other"),
        _ if is_after_all_winners => {
            let people = language.number(winners.count);
            let values = [("count", winners.count.into()), ("people", (&people).into())];
            language.fill("draw-turn-ran-out", values)
        }
        DrawResult::Reserve if is_skipped => language.say("draw-why-skipped"),
        _ => language.say("draw-turn-too-few"),
    };
    vec![first, second]
}

/// A seal as the public file spells it.
pub(crate) fn seal_line(RegionSeal { region, count, root, .. }: &RegionSeal) -> String {
    format!("seal {region} {count} {root}")
}

/// The values that `draw.js` saves and checks, for `draw-values.html`.
pub(crate) struct DrawValues {
    /// Names the draw in the browser's storage. A name alone may be used again.
    pub(crate) key: String,
    pub(crate) terms: String,
    /// The lines of the seals, separated by commas.
    pub(crate) seals: String,
    /// Empty until the region has it.
    pub(crate) beacon: String,
    /// `REGION CONCERT ENTRY QUANTITY LEAST TIER,…` of the buyer's join, or empty.
    pub(crate) request: String,
}

impl DrawValues {
    pub(crate) fn new(status: &DrawStatus) -> Self {
        Self {
            key: format!("{} {}", status.draw, status.settings.entry_opens_at),
            terms: status.terms.clone(),
            seals: status.seals.iter().map(seal_line).collect::<Vec<_>>().join(","),
            beacon: status.beacon.clone().unwrap_or_default(),
            request: String::new(),
        }
    }

    #[must_use]
    pub(crate) fn with_request(mut self, id: &ReservationId, concert: &Concert) -> Self {
        let tiers = id.tiers.iter().filter_map(|&no| concert.tiers.get(usize::from(no)));
        let tiers: Vec<&str> = tiers.map(|tier| tier.tier.as_str()).collect();
        let ReservationId { region, concert, entry, quantity, .. } = id;
        let (entry, least) = (entry.to_i64(), if id.any_quantity { 1 } else { *quantity });
        self.request = format!("{region} {concert} {entry} {quantity} {least} {}", tiers.join(","));
        self
    }
}
