//! `/concerts/{concert}/waiting-list`: the form of the list, and the visitor's entry.
//!
//! The form takes the steps of a join first: a sign-in or a guest's session, and a challenge.

use axum::extract::State;
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use common::http::Refusal;
use documents::texts::{HtmlText, PageLanguage};
use http::StatusCode;
use http::request::Parts;
use inventory::catalog::concert_view::ConcertView;
use orders::waiting_list::stored::StoredListEntry;
use region_api::limits::TIERS_PER_REQUEST_MAX;
use region_api::wire::{Concert, ConcertTier, WaitingListRequest, WaitingListStatus};
use region_api::{Code, EmailAddress, RegionName, ReservationId, TierName};
use sale::early_rejection::min_quantity;
use std::sync::Arc;

use super::action;
use super::entry_view::{ListEntryFacts, ListEntryStage};
use super::position::find_position;
use super::regions::ListEntryCaller;
use crate::app::AppState;
use crate::codes::action::TypedCodes;
use crate::concerts::concert_view::{JoinForm, largest_quantity};
use crate::concerts::lookup::find_public_concert;
use crate::concerts::trip_choice::{TripChoice, choose_trip};
use crate::concerts::waiting_list_form::{WaitingListForm, list_path};
use crate::join::checked_form::opened_concert;
use crate::join::identity_document::{DocumentText, hash_document};
use crate::join::page::{begin_session, choices_in};
use crate::join::requirements::{ChallengeStep, JoinRequirements, ask_to_sign_in};
use crate::pages::contact_form::address_problem;
use crate::pages::frame::{PageRequest, query_value, redirect};
use crate::requests::caller::is_from_peer;
use crate::requests::handler_helpers::PathParam;
use crate::sessions::visitor::{PageVisitor, check_same_site};

/// The value of "Any tickets" in a form where the empty one means "As before". No tier has it.
const ANY_TIER: &str = "*";

/// A form, with the concert as its code shows it.
struct OpenedListForm {
    form: JoinForm,
    concert: Concert,
    problem: Option<HtmlText>,
}

impl OpenedListForm {
    /// Counts a wrong code against the buyer's network.
    fn new(app: &AppState, parts: &Parts, view: &ConcertView, form: JoinForm) -> Self {
        let language = PageRequest::of(app, parts).about_view(view).language();
        let typed = TypedCodes::read(app, parts, view, form.codes());
        let concert = opened_concert(app, view, &typed, language);
        let problem = typed.problem.or(typed.price_problem).map(|refusal| refusal.text(language));
        Self { form, concert, problem }
    }

    /// The request, or the first mistake in the form. `changed` is the entry that it changes.
    fn to_request(
        &self,
        view: &ConcertView,
        changed: Option<&StoredListEntry>,
        language: &PageLanguage,
    ) -> Result<WaitingListRequest, HtmlText> {
        let Self { form, concert, problem } = self;
        if let Some(problem) = problem {
            return Err(problem.clone());
        }
        let quantity = form.quantity.filter(|it| (1..=largest_quantity(concert)).contains(it));
        let quantity = quantity.ok_or_else(|| language.say("choose-quantity"))?;
        let rejected = ReservationId::parse_unverified(&form.reservation).ok();
        let unchanged = changed.filter(|_| form.first.is_empty() && form.from.is_none());
        let is_any = rejected.is_none() && ["", ANY_TIER].contains(&form.first.as_str());
        let kept = rejected.as_ref().map(|id| &id.tiers[..]).or(unchanged.map(|it| &it.tiers[..]));
        let tiers: Vec<TierName> = match kept {
            Some(kept) => view.product_names(kept),
            None => {
                if let Some(id) = TripChoice::mistake(concert, form) {
                    return Err(language.say(id));
                }
                let mut form = form.clone();
                let offered = choose_trip(concert, &mut form);
                let is_meant = |tier: &&ConcertTier| match is_any {
                    true => is_meant_by_any(view, tier, min_quantity(quantity, form.any_quantity)),
                    false => tier.tier.as_str() == form.first,
                };
                let tiers = offered.as_ref().unwrap_or(concert).tiers.iter().filter(is_meant);
                tiers.map(|tier| tier.tier.clone()).collect()
            }
        };
        if tiers.is_empty() || kept.is_none() && tiers.len() > TIERS_PER_REQUEST_MAX {
            return Err(language.say("choose-tickets"));
        }
        form.email.parse::<EmailAddress>().map_err(|error| language.say(address_problem(error)))?;

        let read = |typed: &str, id: &str| DocumentText::new(typed).ok_or_else(|| language.say(id));
        let mut identity = None;
        if concert.max_per_identity.is_some() && rejected.is_none() && changed.is_none() {
            let name = read(&form.identity_name, "enter-identity-name")?;
            let number = read(&form.identity_number, "enter-identity-number")?;
            identity = Some(hash_document(&concert.concert, &name, &number));
        }
        let later_tiers = match rejected {
            Some(_) => form.later_tiers,
            None => unchanged.map_or(is_any, |entry| entry.later_tiers),
        };
        let [code, price_code] = form.codes().map(|typed| typed.map(str::to_owned));
        Ok(WaitingListRequest {
            quantity,
            tiers: tiers.into_iter().collect(),
            later_tiers,
            any_quantity: form.any_quantity,
            identity,
            code,
            price_code,
            name: String::new(),
            email: form.email.clone(),
            reservation: rejected.map(|_| form.reservation.clone()),
        })
    }

    /// Shows the form, with the visitor's entry if there is one.
    fn respond(
        self,
        app: &AppState,
        parts: &Parts,
        view: &ConcertView,
        entry: Option<&StoredListEntry>,
        position: Option<u64>,
    ) -> Result<Response, Refusal> {
        let request = PageRequest::of(app, parts);
        let stage = entry.map_or(ListEntryStage::Form, |it| ListEntryStage::of(app, view, it));
        let status =
            if self.problem.is_some() { StatusCode::UNPROCESSABLE_ENTITY } else { StatusCode::OK };
        let form = WaitingListForm::of(&request, &self.concert, &self.form);
        if form.is_none() && entry.is_none() {
            // The concert's page says why it takes no entries.
            return redirect(&request.link(&format!("/concerts/{}", self.concert.concert)));
        }

        let form = form.filter(|_| stage != ListEntryStage::Offered);
        let form = form.map(|form| form.render_with(self.problem)).transpose()?;
        ListEntryFacts { stage, entry, link: None, position, form }
            .respond(app, parts, view, status)
    }
}

/// Whether "Any tickets" includes a tier. Nobody means a wheelchair space by it, or something that
/// is on sale, which would be the entry's one offer at once.
fn is_meant_by_any(view: &ConcertView, tier: &ConcertTier, need: u16) -> bool {
    let Some(product) = view.product_no(&tier.tier) else { return false };
    !tier.wheelchair && !tier.is_past(view.as_of()) && view.free_tickets(product) < need.into()
}

/// `GET /concerts/{concert}/waiting-list`
pub(crate) async fn show_entry(
    State(app): State<Arc<AppState>>,
    PathParam(name): PathParam,
    parts: Parts,
) -> Result<Response, Refusal> {
    let view = find_public_concert(&app, &name).await?;
    let show = |form: JoinForm, entry: Option<&StoredListEntry>, position: Option<u64>| {
        OpenedListForm::new(&app, &parts, &view, form).respond(&app, &parts, &view, entry, position)
    };
    let mut form = choices_in(&parts);
    // The link on the queue's page names the place that the entry gets.
    let place = query_value(&parts, "reservation");
    form.reservation =
        place.filter(|text| ReservationId::parse_unverified(text).is_ok()).unwrap_or_default();
    form.later_tiers = query_value(&parts, "later_tiers").as_deref() == Some("true");
    let Some(visitor) = PageVisitor::of(&app, &parts.headers) else {
        return show(form, None, None);
    };

    let (session, token) = (&visitor.session, &visitor.token);
    let caller = ListEntryCaller { app: &app, parts: &parts, session, token };
    let entry = action::find_own(caller, &view).await?;
    let mut position = None;
    if let Some(entry) = &entry {
        position = find_position(&app, &view, entry).await;
        (form.quantity, form.any_quantity) = (Some(entry.quantity), entry.any_quantity);
        form.email.clone_from(&entry.email);
        let (train, wished) =
            (view.parts().concert.definition.train(), view.product_names(&entry.tiers));
        if let Some(trip) = wished.first().and_then(|name| train.trip(name.as_str())) {
            (form.from, form.to) = (Some(trip.from + 1), Some(trip.to + 1));
            let is_named = wished.len() == 1 && !entry.later_tiers;
            form.first = if is_named { wished[0].to_string() } else { String::new() };
        }
        if entry.status != WaitingListStatus::Ended {
            form.entry_region = app.config.region.to_string();
        }
    } else if is_from_peer(&parts) {
        return Err(Refusal::not_found("entry"));
    } else if let Ok(Some(answer)) = caller.ask_others().await {
        return Ok(visitor.remember(answer));
    }
    Ok(visitor.remember(show(form, entry.as_ref(), position)?))
}

/// `POST /concerts/{concert}/waiting-list`
pub(crate) async fn enter(
    State(app): State<Arc<AppState>>,
    PathParam(name): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    check_same_site(&app, &parts.headers)?;
    let (form, visitor) = (JoinForm::read(&body), PageVisitor::of(&app, &parts.headers));
    let required = JoinRequirements::of(&app, &parts, &name).await;
    if required.needs_sign_in(&app, visitor.as_ref()) {
        return ask_to_sign_in(&app, &parts, &form);
    }
    let Some(visitor) = visitor else { return begin_session(&app, &parts) };
    let visitor = match required.pass_proofs(&app, &parts, visitor, &form).await? {
        ChallengeStep::Passed(visitor) => visitor,
        ChallengeStep::Asked(page) => return Ok(page),
    };

    let (session, token) = (&visitor.session, &visitor.token);
    let caller = ListEntryCaller { app: &app, parts: &parts, session, token };
    let answer = Box::pin(forward_or_enter(caller, &name, form, body)).await;
    // A refusal also sets the cookie, because a challenge is accepted only once.
    Ok(visitor.remember(answer.into_response()))
}

async fn forward_or_enter(
    caller: ListEntryCaller<'_>,
    name: &str,
    form: JoinForm,
    body: Bytes,
) -> Result<Response, Refusal> {
    let ListEntryCaller { app, parts, .. } = caller;
    let reservation = Some(form.reservation.as_str()).filter(|text| !text.is_empty());
    let region = RegionName::new(&form.entry_region).ok();
    if let Some(answer) = caller.forward(reservation, region, body).await? {
        return Ok(answer);
    }

    let (view, page) = (find_public_concert(app, name).await?, PageRequest::of(app, parts));
    let (mut opened, language) = (OpenedListForm::new(app, parts, &view, form), page.language());
    let mut changed = None;
    if !opened.form.entry_region.is_empty() {
        changed = action::find_own(caller, &view).await?;
        if changed.as_ref().is_none_or(|it| it.status == WaitingListStatus::Ended) {
            return redirect(&page.link(&list_path(&opened.concert)));
        }
    }

    let problem = match opened.to_request(&view, changed.as_ref(), language) {
        Ok(request) => match action::enter(caller, &view, &request, &language.tag).await {
            Ok(_) => return redirect(&page.link(&list_path(&opened.concert))),
            // The wait has ended since the form was shown, and the reservation's page says how.
            Err(refusal)
                if refusal.code() == Code::InvalidRequest && request.reservation.is_some() =>
            {
                return redirect(&page.link(&format!("/r/{}", opened.form.reservation)));
            }
            Err(refusal) => language.say(explain(refusal)?),
        },
        Err(problem) => problem,
    };
    opened.problem = Some(problem);
    opened.respond(app, parts, &view, None, None)
}

/// Id of the text for a refused entry.
pub(super) fn explain(refusal: Refusal) -> Result<&'static str, Refusal> {
    Ok(match refusal.code() {
        Code::CodeRequired => "list-needs-code",
        Code::LimitExceeded => "list-too-many",
        Code::RateLimited => "list-too-often",
        Code::Conflict => "list-full",
        Code::SaleClosed => "concert-closed",
        _ => return Err(refusal),
    })
}
