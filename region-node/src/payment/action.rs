//! Opens the payment of a hold, and takes the provider's webhooks.

use crate::app::AppState;
use crate::reservation::home::OwnedReservation;
use crate::reservation::{conditions, reservation_lookup, visit_pass};
use crate::ticket_names;
use common::http::Refusal;
use orders::payments::{PaymentStartError, StartedPayment, WebhookError};
use orders::provider::ReturnUrls;
use orders::provider::provider_event::SoldTicketChange;
use orders::provider::stripe::signature;
use region_api::{RegionName, unpack_products};

/// Opens the payment of a hold, or returns the one that is open. With `return_urls`, buyers pay on
/// a page of the provider in `language`, which sends them there afterwards. With `shown_amount`,
/// refuses a hold that costs anything else.
pub(crate) async fn open_payment(
    app: &AppState,
    owned @ OwnedReservation { id, view }: &OwnedReservation,
    text: &str,
    return_urls: Option<&ReturnUrls>,
    language: Option<&str>,
    shown_amount: Option<i64>,
) -> Result<StartedPayment, Refusal> {
    visit_pass::refuse_at_gate(view, "paid")?;
    if !reservation_lookup::has_own_row(app, view, id).await? {
        return Err(PaymentStartError::NotHeld.into());
    }

    // A hold outlasts the sale of its tickets if their day was moved, or its payment opened late.
    let now_ms = app.catalog.now_ms();
    if unpack_products(&id.tiers).any(|product| view.products().is_past(product, now_ms)) {
        let sale_end = reservation_lookup::find_sale_end(app, view, id).await?;
        if sale_end.is_some_and(|end| end.ms() <= now_ms) {
            return Err(PaymentStartError::NotHeld.into());
        }
    }

    crate::contact::action::require_address(app, owned).await?;
    ticket_names::action::check_hold(app, owned).await?;
    conditions::record(app, owned, language).await?;

    let concert_id = view.concert_id();
    let started =
        app.payments.open(concert_id, id.entry, text, return_urls, language, shown_amount).await?;
    app.status_reader.invalidate(concert_id, id.entry);
    Ok(started)
}

/// What is left to do for a valid webhook.
pub(super) enum WebhookOutcome {
    /// Nothing: it is stored, applied or irrelevant.
    Received,
    /// Another region has the payment or the copies of its tickets.
    ForwardTo(RegionName),
}

/// Takes a webhook, or names the region that must. A forwarded one needs no `signature`.
pub(super) async fn receive_webhook(
    app: &AppState,
    body: &[u8],
    signature: &str,
    is_forwarded: bool,
) -> Result<WebhookOutcome, Refusal> {
    let received = if is_forwarded {
        app.payments.receive_forwarded_webhook(body).await
    } else {
        app.payments.receive_webhook(body, signature, app.catalog.now_ms()).await
    };
    match received {
        Ok(()) => Ok(WebhookOutcome::Received),
        Err(WebhookError::Signature(error)) => Err(Refusal::invalid(signature::HEADER, error)),
        Err(WebhookError::Malformed(error)) => Err(Refusal::invalid("body", error)),
        Err(WebhookError::Db(error)) => Err(error.into()),
        Err(WebhookError::Provider(error)) => {
            Err(Refusal::unavailable("the payment provider cannot be reached", error))
        }
        Err(WebhookError::CopiedTickets { region, intent, change, kind }) => {
            match &app.backups.heir_of(&region) {
                Some(backup) if app.backups.is_gone(backup) => Ok(WebhookOutcome::Received),
                Some(backup) if !app.backups.is_heir_of(&region) => {
                    Ok(WebhookOutcome::ForwardTo(backup.clone()))
                }
                _ => {
                    let name = match change {
                        SoldTicketChange::Suspend | SoldTicketChange::Refund => {
                            "money_taken_back".into()
                        }
                        SoldTicketChange::Reinstate | SoldTicketChange::Unchanged => kind.name(),
                    };
                    app.payments.follow_reversal(&intent, kind, &name).await?;
                    Ok(WebhookOutcome::Received)
                }
            }
        }
        Err(WebhookError::Foreign(_)) if app.config.payments.webhooks_to_all_regions => {
            Ok(WebhookOutcome::Received)
        }
        Err(WebhookError::Foreign(region)) => {
            let region =
                RegionName::new(&region).map_err(|error| Refusal::invalid("body", error))?;
            if app.backups.is_gone(&region) {
                return Ok(WebhookOutcome::Received);
            }
            Ok(WebhookOutcome::ForwardTo(region))
        }
    }
}
