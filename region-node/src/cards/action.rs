//! Stores a buyer's consent to a charge, and opens the provider's page for the card.

use crate::app::AppState;
use crate::reservation::card_view::find_card_entry;
use crate::reservation::home::OwnedReservation;
use crate::reservation::{conditions, reservation_lookup};
use crate::ticket_names;
use common::http::Refusal;
use orders::payments::cards::{self, CardPageRequest};
use orders::provider::ReturnUrls;
use region_api::wire::{CardAnswer, ReservationStatus};
use region_api::{Code, Money};

/// Where the buyer enters the card.
pub(super) struct CardPageOptions<'a> {
    pub(super) return_urls: ReturnUrls,
    /// Tag of the page's language.
    pub(super) language: Option<&'a str>,
    /// The amount on the form that the buyer has sent. The consent is never higher.
    pub(super) shown_amount: Option<i64>,
}

/// Stores or renews the consent. Opens the provider's page unless a card is saved.
pub(super) async fn save_card(
    app: &AppState,
    owned: &OwnedReservation,
    options: CardPageOptions<'_>,
) -> Result<CardAnswer, Refusal> {
    let entry = find_card_entry(app, owned)?;
    let lookup = reservation_lookup::look_up(app, &owned.view, &owned.id).await?;
    if lookup.status() != ReservationStatus::Queued {
        return Err(Refusal::new(Code::Conflict, "this entry has ended, so it needs no card"));
    }

    crate::contact::action::require_address(app, owned).await?;
    ticket_names::action::check_entry(app, owned).await?;
    conditions::record(app, owned, options.language).await?;

    let highest = cards::load_terms(&app.db, entry).await?.highest_charge;
    let amount = options.shown_amount.map_or(highest.amount, |shown| shown.min(highest.amount));
    let request = CardPageRequest {
        draw: entry.draw,
        user: entry.user,
        consent: Money { amount, ..highest },
        return_urls: &options.return_urls,
        language: options.language,
    };
    let checkout_url = Box::pin(app.payments.save_card(request)).await?;
    Ok(CardAnswer { checkout_url, highest_charge: request.consent })
}
