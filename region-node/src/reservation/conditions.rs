//! Records which conditions of a concert a buyer has accepted by paying, or by saving a card.

use common::http::Refusal;
use inventory::catalog::concert_view::ConcertView;
use orders::history::accepted_conditions;
use store::db::write_error;

use super::home::OwnedReservation;
use super::order_terms::hash_conditions;
use crate::app::AppState;

/// `language` is that of the page. The API has the original text.
fn present_hash(view: &ConcertView, language: Option<&str>) -> String {
    let definition = &view.parts().concert.definition;
    let original = definition.conditions.as_str();
    hash_conditions(match language {
        Some(tag) => definition.translations.of(tag).conditions(original),
        None => original,
    })
}

/// Whether the concert has conditions, and the page of this form showed others or none.
pub(crate) fn have_changed(view: &ConcertView, language: &str, form: &[u8]) -> bool {
    let present = present_hash(view, Some(language));
    let mut fields = url::form_urlencoded::parse(form);
    !present.is_empty() && fields.any(|(name, shown)| name == "conditions" && shown != present)
}

/// Does nothing for a concert without conditions.
pub(crate) async fn record(
    app: &AppState,
    OwnedReservation { id, view }: &OwnedReservation,
    language: Option<&str>,
) -> Result<(), Refusal> {
    let hash = present_hash(view, language);
    if hash.is_empty() {
        return Ok(());
    }
    let stored = accepted_conditions::store(&app.db, view.concert_id(), id.entry, &hash, language);
    stored.await.map_err(write_error)
}
