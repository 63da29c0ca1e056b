//! Opens the payment of a hold.

use crate::app::AppState;
use crate::reservation::home::OwnedReservation;
use crate::reservation::reservation_lookup;
use common::http::Refusal;
use orders::payments::{PaymentStartError, StartedPayment};
use orders::provider::ReturnUrls;

/// Opens the payment of a hold, or returns the one that is open. With `return_urls`, buyers pay on
/// a page of the provider in `language`, which sends them there afterwards.
pub(crate) async fn open_payment(
    app: &AppState,
    OwnedReservation { id, view }: &OwnedReservation,
    text: &str,
    return_urls: Option<&ReturnUrls>,
    language: Option<&str>,
) -> Result<StartedPayment, Refusal> {
    if !reservation_lookup::has_own_row(app, view, id).await? {
        return Err(PaymentStartError::NotHeld.into());
    }

    let concert_id = view.concert_id();
    let started = app.payments.open(concert_id, id.entry, text, return_urls, language).await?;
    app.status_reader.invalidate(concert_id, id.entry);
    Ok(started)
}
