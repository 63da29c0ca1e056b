//! The form of the waiting list, for the pages of a concert, a reservation and an entry. Pure.

use askama::Template;
use common::http::Refusal;
use documents::texts::{HtmlText, PageLanguage};
use region_api::TierName;
use region_api::limits::TIERS_PER_REQUEST_MAX;
use region_api::wire::{Concert, ConcertState, ConcertTier, DrawState, TierAvailability};

use super::code_field::presale_end;
use super::concert_view::is_sold_here;
use super::join_form::{IdentityField, JoinForm, JoinFormProblems, largest_quantity};
use super::trip_choice::{TripChoice, choose_trip};
use crate::pages::frame::{PageRequest, render};

struct ListTierOption {
    name: String,
    title: String,
    /// `None` for a train's class, whose price depends on the stops.
    price: Option<HtmlText>,
    is_chosen: bool,
}

#[derive(Template)]
#[template(path = "waiting-list-form.html")]
pub(crate) struct WaitingListForm<'a> {
    /// Has this name for the included templates.
    page: &'static PageLanguage,
    address: String,
    form: &'a JoinForm,
    /// Empty if a rejected reservation names them.
    tiers: Vec<ListTierOption>,
    trip: Option<TripChoice<'a>>,
    offers_any_tier: bool,
    quantity: u16,
    most: u16,
    identity_fields: Vec<IdentityField>,
    asks_for_code: bool,
    asks_for_price_code: bool,
    problem: Option<HtmlText>,
    /// Whether the visitor has an entry already.
    is_change: bool,
}

/// Whether the pages take entries for the concert's waiting list now.
pub(crate) fn takes_list_entries(request: &PageRequest<'_>, concert: &Concert) -> bool {
    concert.waiting_list_hold_ms.is_some()
        && request.sends_mail
        && concert.state == ConcertState::Open
        && (concert.draw.is_none() || concert.draw_state == Some(DrawState::Done))
        && is_sold_here(concert, request.can_sign_in())
}

/// Whether the form for a join of these tiers presets later ones. Few of those suit a wheelchair,
/// and the code of a hidden tier may not open the presale.
pub(crate) fn presets_later_tiers<'a>(
    concert: &Concert,
    wished: impl IntoIterator<Item = &'a TierName>,
) -> bool {
    let is_presale = presale_end(concert, concert.as_of).is_some();
    let mut tiers = wished.into_iter().filter_map(|name| concert.product(name.as_str()));
    tiers.any(|tier| !(tier.wheelchair || is_presale && tier.hidden))
}

pub(crate) fn list_path(concert: &Concert) -> String {
    format!("/concerts/{}/waiting-list", concert.concert)
}

/// The link from a concert's form to its list, if a tier is taken or the buyer was refused.
pub(super) fn link_to_list(
    request: &PageRequest<'_>,
    concert: &Concert,
    form: &JoinForm,
    problems: &JoinFormProblems,
) -> Option<String> {
    let is_short = |tier: &ConcertTier| {
        let is_refused = problems.first.is_some() || problems.quantity.is_some();
        tier.availability == TierAvailability::SoldOut && !tier.is_past(concert.as_of)
            || tier.on_hold_until.is_some()
            || is_refused && tier.tier.as_str() == form.first
    };
    (takes_list_entries(request, concert) && concert.tiers.iter().any(is_short))
        .then(|| request.link_with(&list_path(concert), &form.to_query()))
}

/// A time for which tickets are held, rounded down.
pub(crate) fn hold_time(language: &PageLanguage, hold_ms: u64) -> HtmlText {
    match (hold_ms / 60_000).max(1) {
        minutes @ ..120 => language.fill("draw-minutes", [("minutes", minutes.into())]),
        minutes => language.fill("draw-hours", [("hours", (minutes / 60).into())]),
    }
}

/// The steps from a return to the payment.
pub(super) fn list_steps(language: &PageLanguage, concert: &Concert) -> Vec<HtmlText> {
    let time = hold_time(language, concert.waiting_list_hold_ms.unwrap_or_default());
    let offer = language.fill("list-step-2", [("time", time.into())]);
    vec![language.say("list-step-1"), offer, language.say("list-step-3")]
}

impl<'a> WaitingListForm<'a> {
    /// `None` if this visitor cannot enter.
    pub(crate) fn of(
        request: &PageRequest<'_>,
        concert: &'a Concert,
        form: &'a JoinForm,
    ) -> Option<Self> {
        let (language, is_new) = (request.language().about(concert), form.reservation.is_empty());
        let is_change = !form.entry_region.is_empty();
        if !takes_list_entries(request, concert) || is_new && !is_change && concert.tiers.is_empty()
        {
            return None;
        }
        let mut chosen = form.clone();
        let offered = choose_trip(concert, &mut chosen);
        let offered = &offered.as_ref().unwrap_or(concert).tiers;
        let mut tiers =
            Vec::from_iter(offered.iter().filter(|it| is_new && !it.is_past(concert.as_of)));
        // A browser presets the first option.
        tiers.sort_by_key(|tier| tier.wheelchair);
        let tiers = tiers.into_iter().map(|tier| {
            let class =
                concert.train().trip(tier.tier.as_str()).map(|it| &concert.classes[it.class]);
            ListTierOption {
                name: class.map_or(&tier.tier, |it| &it.class).to_string(),
                title: class.map_or(tier.title.as_str(), |it| it.title()).to_owned(),
                price: class.is_none().then(|| language.money(tier.price)),
                is_chosen: tier.tier.as_str() == chosen.first,
            }
        });
        let documents = IdentityField::all(language, concert, form, &JoinFormProblems::default());
        let is_presale = presale_end(concert, concert.as_of).is_some();
        let asks_for_code = is_new && is_presale || !form.code.is_empty();
        Some(Self {
            page: language,
            address: request.link(&list_path(concert)),
            form,
            tiers: tiers.collect(),
            offers_any_tier: (1..=TIERS_PER_REQUEST_MAX).contains(&offered.len()),
            trip: TripChoice::of(concert, form),
            quantity: form.quantity.unwrap_or(1).max(1),
            most: largest_quantity(concert),
            identity_fields: if is_new && !is_change { documents } else { Vec::new() },
            asks_for_code,
            asks_for_price_code: asks_for_code && concert.takes_price_code
                || !form.price_code.is_empty(),
            problem: None,
            is_change,
        })
    }

    /// Renders the form, with the reason for which it was refused.
    pub(crate) fn render_with(self, problem: Option<HtmlText>) -> Result<String, Refusal> {
        render(&Self { problem, ..self })
    }
}

/// The form as a part of another page.
pub(crate) fn render_list_form(
    request: &PageRequest<'_>,
    concert: &Concert,
    form: &JoinForm,
) -> Result<Option<String>, Refusal> {
    WaitingListForm::of(request, concert, form).map(|form| render(&form)).transpose()
}
