//! Checks the form of a concert: its code first, because that decides which tiers there are.

use documents::texts::PageLanguage;
use http::request::Parts;
use inventory::catalog::concert_view::ConcertView;
use inventory::permits::PermitRefusal;
use region_api::TierName;
use region_api::wire::{Concert, JoinRequest, TierAvailability};
use sale::prices::lacks_full_price;
use smallvec::SmallVec;

use super::adjacent_seats::largest_order_below;
use super::draw_size::exceeded_total;
use super::identity_document::{DocumentText, hash_document};
use crate::app::AppState;
use crate::codes::action::{CodeRefusal, TypedCodes};
use crate::codes::join_terms::{JoinTerms, is_opened};
use crate::concerts::concert_view::{JoinForm, JoinFormProblems, is_sold_out, largest_quantity};
use crate::concerts::price_counts::PriceCounts;
use crate::concerts::trip_choice::{TripChoice, choose_trip};

/// A form, and what follows from it.
pub(super) struct CheckedForm {
    /// The concert as this buyer sees it.
    pub(super) concert: Concert,
    /// The choices to show again.
    pub(super) form: JoinForm,
    /// The join, or the errors of the form. There are none if a code has only opened tiers.
    pub(super) request: Result<JoinRequest, JoinFormProblems>,
}

impl CheckedForm {
    /// Counts a wrong code against the buyer's network.
    pub(super) fn new(
        app: &AppState,
        parts: &Parts,
        view: &ConcertView,
        form: &JoinForm,
        language: &PageLanguage,
    ) -> Self {
        let typed = TypedCodes::read(app, parts, view, form.codes());
        let [code, price_code] = form.codes().map(|it| it.unwrap_or_default().to_owned());
        let mut form = JoinForm { code, price_code, ..form.clone() };
        let mut concert = opened_concert(app, view, &typed, language);
        let terms = |tiers: &[TierName]| JoinTerms::check(app, view, &typed, tiers);
        let on_sale = concert.tiers.iter().flat_map(|it| terms(std::slice::from_ref(&it.tier)));
        let largest = on_sale.map(|it| it.personal_limit(view).unwrap_or(u16::MAX)).max();
        concert.max_per_order = concert.max_per_order.min(largest.unwrap_or(u16::MAX));

        let trip_mistake = TripChoice::mistake(&concert, &form).map(|id| language.say(id));
        let trip = choose_trip(&concert, &mut form);
        let offered = trip.as_ref().unwrap_or(&concert);

        let price_code = typed.price_problem.as_ref().map(|refusal| refusal.text(language));
        // The field of the tier has the error for a day that is over.
        let check = |form: &JoinForm, need: u16| {
            let left =
                terms(&named_tiers(offered, form)).and_then(|it| it.check_tickets_left(need));
            left.err().filter(|refusal| *refusal != PermitRefusal::Over.into())
        };

        // Buyers see what their code opens before they join, also after the Enter key.
        let opens_tiers = typed.valid.iter().any(|code| !code.access.tiers.is_empty());
        if opens_tiers && (form.use_code || !form.code_seen) {
            choose_opened_tier(offered, &mut form);
            let used_up = check(&form, 1).filter(|refusal| *refusal == CodeRefusal::UsedUp);
            let code = typed.problem.clone().or(used_up).map(|refusal| refusal.text(language));
            let problems = JoinFormProblems { code, price_code, ..Default::default() };
            return Self { concert, form, request: Err(problems) };
        }

        // The form shows the prices of a discount code, if it has any tickets to show.
        let is_only_discount = typed.valid.iter().next().is_some()
            && typed.valid.iter().all(|code| code.identity.is_none() && !code.access.presale);
        let code = match &typed.problem {
            Some(refusal) => Some(refusal.text(language)),
            None if form.use_code && form.codes() == [None; 2] => Some(language.say("code-enter")),
            None if form.use_code && is_only_discount && is_sold_out(&concert) => {
                Some(language.say("code-no-tickets"))
            }
            None if form.show_trip => None,
            None => {
                let need = form.quantity.filter(|_| !form.any_quantity).unwrap_or(1).max(1);
                check(&form, need).map(|refusal| refusal.text(language))
            }
        };
        let limit = |tiers: &[TierName]| terms(tiers).ok()?.personal_limit(view);
        let request = to_join_request(offered, &form, language)
            .and_then(|it| require_possible_quantity(view, limit(&it.tiers), it, language))
            .map_err(|problems| *problems);
        let request = if form.use_code || form.show_trip || trip_mistake.is_some() {
            Err(JoinFormProblems { code, price_code, first: trip_mistake, ..Default::default() })
        } else if code.is_some() || price_code.is_some() {
            Err(JoinFormProblems { code, price_code, ..request.err().unwrap_or_default() })
        } else {
            request
        };
        Self { concert, form, request }
    }
}

/// The concert as a buyer with these codes sees it.
pub(crate) fn opened_concert(
    app: &AppState,
    view: &ConcertView,
    typed: &TypedCodes<'_>,
    language: &PageLanguage,
) -> Concert {
    let access = typed.valid.joint_access();
    let mut concert = view.concert_for(&access, app.catalog.now_ms()).translated(&language.tag);
    if !access.tiers.is_empty() {
        concert.tiers.retain(|it| is_opened(app, view, typed.valid, &it.tier));
    }
    concert
}

/// Chooses the first hidden tier on sale, unless the form has one.
fn choose_opened_tier(concert: &Concert, form: &mut JoinForm) {
    let on_sale = concert.tiers.iter().filter(|it| it.availability != TierAvailability::SoldOut);
    let mut opened = on_sale.filter(|it| it.hidden);
    let is_chosen = opened.clone().any(|it| it.tier.as_str() == form.first);
    if !is_chosen && let Some(first) = opened.next() {
        (form.first, form.counts) = (first.tier.to_string(), PriceCounts::default());
    }
}

/// The tiers that the form names. Without any, such as at a gate, the first that the buyer sees.
fn named_tiers(concert: &Concert, form: &JoinForm) -> Vec<TierName> {
    let names = [&form.first, &form.second].into_iter().filter_map(|it| TierName::new(it).ok());
    let mut tiers: Vec<TierName> = names.collect();
    if tiers.is_empty() {
        tiers.extend(concert.tiers.first().map(|tier| tier.tier.clone()));
    }
    tiers
}

fn require_possible_quantity(
    view: &ConcertView,
    code_limit: Option<u16>,
    request: JoinRequest,
    language: &PageLanguage,
) -> Result<JoinRequest, Box<JoinFormProblems>> {
    let (id, most) = match (largest_order_below(view, &request), exceeded_total(view, &request)) {
        (Some(most), _) => ("choose-adjacent", most),
        (None, Some(most)) => ("choose-in-draw", most),
        (None, None) => match code_limit.filter(|most| request.quantity > *most) {
            Some(most) => ("choose-at-most", most.into()),
            None => return Ok(request),
        },
    };
    let text = language.fill(id, [("most", most.into())]);
    Err(Box::new(JoinFormProblems { quantity: Some(text), ..JoinFormProblems::default() }))
}

/// Id of the text for a form that names no tier on sale.
fn missing_tier(form: &JoinForm) -> &'static str {
    match (form.counts.is_empty(), form.first.is_empty()) {
        (true, _) => "choose-tickets",
        (false, true) => "choose-one-tier",
        (false, false) => "tickets-unavailable",
    }
}

/// Id of the text for prices that no hold in this tier can have.
fn price_mistake(concert: &Concert, tier: &TierName, form: &JoinForm) -> Option<&'static str> {
    if !form.counts.has_category() {
        return None;
    }
    let tickets = form.counts.tickets_in(concert.tiers.iter().find(|it| it.tier == *tier)?);
    if form.quantity.map(usize::from) != Some(tickets.len()) {
        return Some("prices-not-offered");
    }
    lacks_full_price(tickets.iter().map(|it| it.needs_full_price)).then_some("prices-need-full")
}

fn to_join_request(
    concert: &Concert,
    form: &JoinForm,
    language: &PageLanguage,
) -> Result<JoinRequest, Box<JoinFormProblems>> {
    let on_sale = |name: &str| -> Option<TierName> {
        let tier = concert.tiers.iter().find(|tier| tier.tier.as_str() == name)?;
        (tier.availability != TierAvailability::SoldOut).then(|| tier.tier.clone())
    };
    // The form of a gate asks for no tier and no quantity.
    let only_tier = concert.gate.as_ref().and(concert.tiers.first());
    let first = only_tier.map(|tier| tier.tier.clone()).or_else(|| on_sale(&form.first));
    let needs_identity = concert.max_per_identity.is_some();
    let most = if needs_identity { largest_quantity(concert) } else { concert.max_per_order };
    let quantity = if only_tier.is_some() { Some(1) } else { form.quantity };
    let quantity = quantity.filter(|quantity| (1..=most).contains(quantity));
    let read = |typed: &String| DocumentText::new(typed).filter(|_| needs_identity);
    let (name, number) = (read(&form.identity_name), read(&form.identity_number));

    let ask_if = |is_missing: bool, id: &str| is_missing.then(|| language.say(id));
    let problems = JoinFormProblems {
        first: ask_if(first.is_none(), missing_tier(form)),
        quantity: match (&first, quantity) {
            (None, _) => None,
            (Some(tier), Some(_)) => price_mistake(concert, tier, form).map(|id| language.say(id)),
            (Some(_), None) if form.quantity > Some(most) => {
                Some(language.fill("choose-at-most", [("most", largest_quantity(concert).into())]))
            }
            (Some(_), None) => Some(language.say("choose-quantity")),
        },
        identity_name: ask_if(needs_identity && name.is_none(), "enter-identity-name"),
        identity_number: ask_if(needs_identity && number.is_none(), "enter-identity-number"),
        ..JoinFormProblems::default()
    };
    let (Some(first), Some(quantity), true) = (first, quantity, problems.is_empty()) else {
        return Err(Box::new(problems));
    };

    let hash = |(name, number)| hash_document(&concert.concert, &name, &number);
    let second = on_sale(&form.second).filter(|second| *second != first);
    let [code, price_code] = form.codes().map(|typed| typed.map(str::to_owned));
    Ok(JoinRequest {
        // Buyers who wait or hold tickets keep their reservation, whatever the id is.
        request_id: uuid::Builder::from_random_bytes(rand::random()).into_uuid(),
        quantity,
        tiers: SmallVec::from_iter(std::iter::once(first).chain(second)),
        any_quantity: form.any_quantity,
        identity: name.zip(number).map(hash),
        code,
        price_code,
    })
}
