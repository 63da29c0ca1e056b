//! Loads the names for the page of a reservation that waits or has a hold.
//!
//! The queue of a crowd must not depend on the database. So its page reads the names only after a
//! form, and never for a refresh by its script, which leaves the fields alone.

use common::http::Refusal;
use http::request::Parts;
use orders::ticket_names::{self, GivenNames};
use region_api::wire::{Reservation, ReservationStatus};

use super::card_view::find_card_entry;
use super::home::OwnedReservation;
use crate::app::AppState;
use crate::pages::contact_form::ContactDraft;
use crate::pages::frame::{PageRequest, query_value};
use crate::pages::name_fields::{NameFields, TypedNames};

/// `None` if the page has no fields for names.
pub(super) async fn load(
    app: &AppState,
    parts: &Parts,
    owned: &OwnedReservation,
    status: ReservationStatus,
) -> Result<Option<GivenNames>, Refusal> {
    let OwnedReservation { id, view } = owned;
    let needs_stored = match status {
        _ if !view.is_named() => return Ok(None),
        ReservationStatus::Held => true,
        ReservationStatus::Queued => {
            find_card_entry(app, owned).is_ok() || may_have_names(parts, owned)
        }
        _ => return Ok(None),
    };
    Ok(Some(match needs_stored {
        true => Box::pin(ticket_names::load(&app.db, view.concert_id(), id)).await?,
        false => GivenNames::default(),
    }))
}

/// The entrant of a draw comes back days later, with any link.
fn may_have_names(parts: &Parts, owned: &OwnedReservation) -> bool {
    let is_refresh = parts.headers.get("sec-fetch-dest").is_some_and(|value| value == "empty");
    let is_after_form = parts.extensions.get::<ContactDraft>().is_some()
        || ["names", "contact"].iter().any(|name| query_value(parts, name).is_some());
    !is_refresh && (is_after_form || owned.view.parts().concert.draw.is_some())
}

/// The fields for the reservation's tickets. Only its buyer has the form for the address.
pub(super) fn fields(
    parts: &Parts,
    page: &PageRequest<'_>,
    given: &GivenNames,
    reservation: &Reservation,
    is_buyer: bool,
) -> NameFields {
    let (draft, nothing) = (parts.extensions.get::<ContactDraft>(), TypedNames::default());
    let typed = draft.map_or(&nothing, |it| &it.names);
    NameFields {
        shares_form: is_buyer && page.sends_mail && reservation.status == ReservationStatus::Queued,
        ..NameFields::new(page.language(), reservation.quantity, &given.names, typed)
    }
}
