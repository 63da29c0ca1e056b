//! The page of a checkout session, where a buyer pays with a test card or saves one.
//!
//! Works without scripts. A paid session redirects to the seller's `success_url`.

use super::api::{finish_if_processing, parse_card, take_payer};
use super::bank_page;
use super::errors::ApiError;
use super::objects::{CheckoutSession, IntentStatus, PaymentIntent, SessionStatus, TestCard};
use super::page::{BuyerPage, Escaped, format_amount, not_found};
use super::saved_cards::EnteredCard;
use super::state::{SandboxState, new_payment_ids, now_s, random_id};
use super::stripe_form::StripeForm;
use super::stripe_format::page_path;
use axum::Router;
use axum::body::Bytes;
use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::response::{IntoResponse, Redirect, Response};
use common::routing::{get, post};
use std::sync::Arc;

/// Pause before a page that waits for the bank is loaded again.
const REFRESH_S: u32 = 2;

const CARD_TITLE: &str = "Save a card for later";
const CARD_FORM: &str = "<p>Nothing is charged now.</p><form method=post>\
    <p><label>Card number (optional)<input name=number inputmode=numeric autocomplete=off></label>\
    </p><p class=quiet>Invent one, never a real one. Without it, you get a card of your own.</p>\
    <button class=primary name=card value=good>Save a card</button>\
    <button name=card value=declined>Save a card that will be refused</button>\
    <button name=card value=authentication>Save a card that will ask you to confirm</button>\
    </form>";
const NUMBER_FIELD: &str = "<p><label>Card number (optional)<input name=number \
    inputmode=numeric autocomplete=off pattern=\"( *[0-9]){8,19} *\" title=\"8 to 19 digits\">\
    </label></p><p class=quiet>Invent one, never a real one. Payments with the same number have \
    one payer.</p>";

/// Routes of the page.
pub(super) fn router() -> Router<Arc<SandboxState>> {
    Router::new().route("/pay/{session}", get(show).merge(post(pay)))
}

async fn show(State(sandbox): State<Arc<SandboxState>>, Path(id): Path<String>) -> Response {
    let found = sandbox.read(|account| {
        let session = account.session(&id).ok()?.clone();
        let intent = session.intent.as_deref().and_then(|id| account.intent(id).ok()).cloned();
        Some((session, intent))
    });
    match found {
        Some((session, intent)) => render(&session, intent.as_ref(), &sandbox.config.base_url),
        None => not_found(),
    }
}

async fn pay(
    State(sandbox): State<Arc<SandboxState>>,
    Path(id): Path<String>,
    body: Bytes,
) -> Response {
    if sandbox.read(|account| account.session(&id).is_ok_and(|it| it.setup.is_some())) {
        return match StripeForm::parse(&body).and_then(|form| save_card(&sandbox, &id, form)) {
            Err(ApiError { param: Some(_), message, .. }) => {
                let content = format!("<p role=alert>{}</p>{CARD_FORM}", Escaped(&message));
                let status = StatusCode::BAD_REQUEST;
                BuyerPage { status, title: CARD_TITLE, content: &content, refresh_s: None }
                    .into_response()
            }
            Ok(_) | Err(ApiError { status: 400, .. }) => {
                Redirect::to(&page_path(&id)).into_response()
            }
            Err(error) => error.into_response(),
        };
    }
    match try_pay(&sandbox, &id, &body) {
        Ok(intent) if intent.status == IntentStatus::RequiresAction => {
            Redirect::to(&bank_page::url(&sandbox.config.base_url, &intent)).into_response()
        }
        Err(error) if error.param == Some("number") => error.into_response(),
        // Shows what became of the payment, also if the session was paid or expired meanwhile.
        Ok(_) | Err(ApiError { status: 400, .. }) => Redirect::to(&page_path(&id)).into_response(),
        Err(error) => error.into_response(),
    }
}

/// Saves the card that the fields `card` and `number` describe.
pub(super) fn save_card(
    sandbox: &SandboxState,
    id: &str,
    mut form: StripeForm,
) -> Result<CheckoutSession, ApiError> {
    let number = form.take("number").unwrap_or_default();
    let card = EnteredCard::parse(&form.need("card")?, &number, rand::random())?;
    sandbox.change(|account| account.save_card(now_s(), id, random_id("pm_"), &card))
}

fn try_pay(sandbox: &SandboxState, id: &str, body: &[u8]) -> Result<PaymentIntent, ApiError> {
    let mut form = StripeForm::parse(body)?;
    let (card, payer) = (parse_card(&form.need("payment_method")?)?, take_payer(&mut form)?);
    let return_url = format!("{}{}", sandbox.config.base_url, page_path(id));
    let intent = sandbox.change(|account| {
        account.pay_session(now_s(), id, new_payment_ids(), return_url, card, payer)
    })?;
    finish_if_processing(sandbox, &intent, card);
    Ok(intent)
}

fn render(session: &CheckoutSession, intent: Option<&PaymentIntent>, base_url: &str) -> Response {
    let back = session.cancel_url.as_ref().map(|url| Escaped(url));
    let back = back.map(|url| format!("<p><a href=\"{url}\">Back to the seller</a></p>"));
    let back = back.unwrap_or_default();
    let status = intent.map(|intent| intent.status);
    let mut refresh_s = None;
    let (title, content) = match (session.status, status) {
        (SessionStatus::Complete, _) => {
            let url = session.success_url.replace("{CHECKOUT_SESSION_ID}", &session.id);
            return Redirect::to(&url).into_response();
        }
        (SessionStatus::Expired, _) => (
            "This payment page has expired".to_owned(),
            format!("<p>You have not been charged.</p>{back}"),
        ),
        (SessionStatus::Open, _) if session.setup.is_some() => {
            (CARD_TITLE.to_owned(), format!("{CARD_FORM}{back}"))
        }
        (SessionStatus::Open, Some(IntentStatus::Processing)) => {
            refresh_s = Some(REFRESH_S);
            let text = "<p role=status>This page shows the result as soon as it is there.</p>";
            ("Your bank is still working on it".to_owned(), format!("{text}{back}"))
        }
        (SessionStatus::Open, Some(IntentStatus::RequiresAction)) => {
            let url = intent.map(|intent| bank_page::url(base_url, intent)).unwrap_or_default();
            let link = format!("<p><a href=\"{}\">Continue at your bank</a></p>", Escaped(&url));
            ("Your bank waits for your confirmation".to_owned(), format!("{link}{back}"))
        }
        (SessionStatus::Open, _) => {
            let amount = format_amount(session.amount, &session.currency);
            let declined = intent.is_some_and(|intent| intent.declined);
            let form = payment_form(&amount, session, declined);
            (format!("Pay {}", Escaped(&amount)), format!("{form}{back}"))
        }
    };
    BuyerPage { status: StatusCode::OK, title: &title, content: &content, refresh_s }
        .into_response()
}

fn payment_form(amount: &str, session: &CheckoutSession, declined: bool) -> String {
    let problem = if declined {
        "<div role=alert><h2>There is a problem</h2><p>Your bank refused the payment. You have not \
         been charged. Try again or use another card.</p></div>"
    } else {
        ""
    };
    let button = |card: TestCard| {
        let (class, label) = match card {
            TestCard::Visa => (" class=primary", format!("Pay {}", Escaped(amount))),
            TestCard::Declined => ("", "Use a card that is refused".to_owned()),
            TestCard::NeedsConfirmation => ("", "Use a card that asks you to confirm".to_owned()),
            TestCard::Slow => ("", "Use a card of a slow bank".to_owned()),
            TestCard::Disputed | TestCard::RefundFails => ("", card.as_str().to_owned()),
        };
        format!("<button{class} name=payment_method value={}>{label}</button>", card.as_str())
    };
    let buttons_of = |method: &String| -> String {
        if method == "card" {
            return TestCard::ON_PAGE.into_iter().map(&button).collect();
        }
        // Other methods succeed at once, like this card.
        let (value, name) = (TestCard::Visa.as_str(), Escaped(method));
        format!("<button name=payment_method value={value}>Pay with {name}</button>")
    };
    let buttons: String = session.methods.iter().map(buttons_of).collect();
    format!(
        "{problem}<p>{}</p><form method=post><fieldset><legend>Choose a test card</legend>\
         {buttons}</fieldset>{NUMBER_FIELD}</form>",
        Escaped(&session.description)
    )
}
