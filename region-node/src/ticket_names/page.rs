//! Takes the names from the form of a buyer who waits, and from the form that pays.

use super::action::give_names;
use crate::app::AppState;
use crate::pages::contact_form::ContactDraft;
use crate::reservation::home::OwnedReservation;
use common::http::Refusal;
use region_api::Code;

/// Stores the names of a form, if it has any. Returns `false` if the page must show the draft
/// again, with its problems.
pub(crate) async fn store_typed(
    app: &AppState,
    owned: &OwnedReservation,
    text: &str,
    draft: &mut ContactDraft,
    language: &str,
) -> Result<bool, Refusal> {
    if !owned.view.is_named() || draft.names.is_empty() {
        return Ok(true);
    }
    let Some(names) = draft.names.check() else { return Ok(false) };
    match Box::pin(give_names(app, owned, text, &names, language)).await {
        Err(refusal) if refusal.code() == Code::InvalidRequest => Ok(false),
        // It was paid or has ended in the meantime: the reservation's page says which.
        Err(refusal) if refusal.code() == Code::Conflict => Ok(true),
        stored => stored.map(|()| true),
    }
}
