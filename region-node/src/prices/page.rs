//! The fields for prices and a discount code on the page of a hold. Every button of that form
//! sends them, so that no choice is lost.

use super::action::{apply_code, choose_prices, find_entry};
use crate::app::AppState;
use crate::codes::of_hold::check_code_of_hold;
use crate::pages::frame::{PageRequest, redirect};
use crate::pages::price_form::{PriceForm, PriceNotice};
use crate::requests::handler_helpers::PathParam;
use crate::reservation::home::OwnedReservation;
use crate::reservation::page::{IfLost, answer_form, show_form_again};
use crate::reservation::reservation_lookup;
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::request::Parts;
use orders::prices::choice::{PriceChoice, PriceChoiceError};
use std::sync::Arc;

/// `POST /r/{reservation}/prices`: stores the choice, and shows the new total.
pub(crate) async fn choose(
    State(app): State<Arc<AppState>>,
    PathParam(text): PathParam,
    parts: Parts,
    body: Bytes,
) -> Result<Response, Refusal> {
    answer_form(&app, &parts, &text, &body, IfLost::ShowPage, async |visitor, owned| {
        let notice = apply_form(&app, &parts, &owned, &PriceForm::read(&body)?).await?;
        match show_form_again(&app, &parts, &visitor, &owned, &text, &body, notice).await? {
            Some(page) => Ok(page),
            None => {
                let own_page = PageRequest::of(&app, &parts).link(&format!("/r/{text}"));
                Ok(visitor.remember(redirect(&own_page)?))
            }
        }
    })
    .await
}

/// Stores the choice and the code of a form. Returns what the buyer has to see before paying: a
/// mistake, the effect of a code, or a total that differs from the one on the page.
pub(crate) async fn apply_form(
    app: &AppState,
    parts: &Parts,
    owned: &OwnedReservation,
    form: &PriceForm,
) -> Result<Option<PriceNotice>, Refusal> {
    if form.names.is_empty() {
        return Ok(None);
    }
    let Some(entry) = find_entry(app, owned).await? else { return Ok(None) };
    let language = PageRequest::of(app, parts).about_view(&owned.view).language();
    let mut notice = PriceNotice::default();

    let choice = PriceChoice { names: Some(&form.names), opened: None };
    let problem = match choose_prices(app, owned, entry, choice).await {
        Ok(()) => None,
        // The reservation's page says what has become of it.
        Err(PriceChoiceError::NotHeld) => return Ok(None),
        Err(error) => Some(explain(error)?),
    };
    if let Some(id) = problem {
        (notice.problem, notice.refused) = (Some(language.say(id)), form.names.clone());
    }

    let mut is_code_accepted = false;
    if !form.code.is_empty() {
        match check_code_of_hold(app, parts, &owned.view, &owned.id, &form.code) {
            Err(refusal) => notice.code_problem = Some(refusal.text(language)),
            Ok(access) => match apply_code(app, owned, entry, &access.prices).await {
                Ok(()) => is_code_accepted = true,
                Err(error @ PriceChoiceError::UselessCode) => {
                    notice.code_problem = Some(language.say(explain(error)?));
                }
                Err(error) => notice.problem = Some(language.say(explain(error)?)),
            },
        }
    }
    if is_code_accepted {
        app.used_codes.record(owned.view.concert_id(), entry, owned.id.user, &form.code);
    }
    if notice.has_problem() && !is_code_accepted {
        return Ok(Some(notice));
    }

    let (OwnedReservation { id, view }, text) = (owned, String::new());
    let lookup = reservation_lookup::look_up_uncached(app, view, id).await?;
    let total = reservation_lookup::show(app, view, id, text, &lookup).amount;
    let news = if is_code_accepted { "prices-code-accepted" } else { "prices-new-total" };
    Ok(total.filter(|total| is_code_accepted || Some(total.amount) != form.shown_amount).map(
        |total| {
            let news = language.fill(news, [("price", language.money(total).into())]);
            PriceNotice { news: Some(news), ..notice }
        },
    ))
}

/// Id of the text for a refused choice.
fn explain(error: PriceChoiceError) -> Result<&'static str, Refusal> {
    Ok(match error {
        PriceChoiceError::NotHeld | PriceChoiceError::PaymentBegun => "prices-final",
        PriceChoiceError::WrongCount(_) | PriceChoiceError::NotOffered(_) => "prices-not-offered",
        PriceChoiceError::NeedsFullPrice => "prices-need-full",
        PriceChoiceError::Unchargeable(_) => "prices-unchargeable",
        PriceChoiceError::UselessCode => "prices-code-useless",
        PriceChoiceError::Db(_) => return Err(error.into()),
    })
}
