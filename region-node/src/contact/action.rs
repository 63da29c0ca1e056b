//! Stores the contact of a reservation.

use crate::app::AppState;
use crate::reservation::home::OwnedReservation;
use common::http::Refusal;
use inventory::catalog::concert_view::ConcertView;
use orders::back_office::address_correction::correct_address;
use orders::notifications::sql::contact::{self, GivenContact};
use orders::notifications::sql::order_links::load_address;
use region_api::wire::Contact;
use region_api::{Code, ReservationId};
use store::concerts::concert_lock::FencingSource as _;
use store::db::write_error;

/// Stores a checked contact for a reservation. Mails are in `language`. A region that sends no
/// mails does not store it. A gate refuses it, so that it never sends a mail about tickets.
pub(crate) async fn give_contact(
    app: &AppState,
    OwnedReservation { id, view }: &OwnedReservation,
    text: &str,
    contact: &Contact,
    language: &str,
) -> Result<(), Refusal> {
    if view.is_gate() {
        return Err(Refusal::new(Code::Conflict, "a gate sends no mails, and takes no address"));
    }
    if app.mailer.is_none() {
        return Ok(());
    }
    let email = contact.address()?.as_str().to_owned();
    let contact = &Contact { name: contact.name.clone(), email };
    let given = GivenContact {
        concert_id: view.concert_id(),
        entry: id.entry,
        user: id.user,
        signed_id: text,
        contact,
        language,
    };
    if app.contacts.give(&given).await? || Box::pin(correct(app, view, &given)).await? {
        app.status_reader.invalidate(view.concert_id(), id.entry);
        return Ok(());
    }
    Err(Refusal::new(Code::Conflict, "name and address were changed too often"))
}

async fn correct(
    app: &AppState,
    view: &ConcertView,
    given: &GivenContact<'_>,
) -> Result<bool, Refusal> {
    let are_doors_open = |product: &str| view.are_doors_open(product, app.catalog.now_ms());
    let fencing = app.services.fencing_token(view.concert_id());
    correct_address(&app.db, given, fencing, are_doors_open).await.map_err(write_error)
}

/// Whether the reservation still needs the address to which the link to its late codes goes.
pub(crate) async fn lacks_address(
    app: &AppState,
    OwnedReservation { id, view }: &OwnedReservation,
) -> Result<bool, Refusal> {
    if app.mailer.is_none() || view.parts().concert.definition.codes_before_ms.is_none() {
        return Ok(false);
    }
    let address = Box::pin(load_address(&app.db, view.concert_id(), id)).await?;
    Ok(address.is_none_or(|address| address.is_empty()))
}

/// Refuses a payment or a card while [`lacks_address`].
pub(crate) async fn require_address(
    app: &AppState,
    owned: &OwnedReservation,
) -> Result<(), Refusal> {
    let detail = "the codes come later, so give an e-mail address with `contact` first";
    match lacks_address(app, owned).await? {
        true => Err(Refusal::new(Code::Conflict, detail)),
        false => Ok(()),
    }
}

/// Keeps the contact of a buyer who has given up the place `former` for the reservation `new`.
/// Returns whether there is one. Without it, the new page asks again, so a failure is only logged.
pub(crate) async fn keep_contact(
    app: &AppState,
    view: &ConcertView,
    former: &str,
    new: &str,
) -> bool {
    let parse = |text: &str| ReservationId::parse(text, &app.keys.load()).ok();
    let Some(former_id) = parse(former) else { return false };
    let Some(new_id) = parse(new) else { return false };
    if app.mailer.is_none() && !view.is_named() || former_id.concert != new_id.concert {
        return false;
    }
    match Box::pin(contact::copy(&app.db, view.concert_id(), &former_id, &new_id, new)).await {
        Ok(is_copied) => is_copied,
        Err(error) => {
            tracing::warn!(%error, "contact.not_copied");
            false
        }
    }
}
