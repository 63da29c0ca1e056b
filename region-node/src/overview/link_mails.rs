//! Asks the regions to mail the links to the orders of an address.

use crate::app::AppState;
use crate::limits::FIND_DURATION_MIN;
use bytes::Bytes;
use common::http::Refusal;
use http::request::Parts;
use orders::notifications::sql::order_links;
use region_api::EmailAddress;

/// Returns whether all regions have looked for the address.
pub(super) async fn ask_everywhere(
    app: &AppState,
    parts: &Parts,
    form: &Bytes,
    address: &EmailAddress,
) -> bool {
    let (here, elsewhere) =
        tokio::join!(ask_here(app, address), app.peers.forward_to_all(parts, None, form));
    here.is_ok()
        && elsewhere.into_iter().all(|(region, answer)| {
            answer.is_ok_and(|answer| answer.status().is_success()) || app.backups.is_gone(&region)
        })
}

pub(super) async fn ask_here(app: &AppState, address: &EmailAddress) -> Result<(), Refusal> {
    let (stored, ()) =
        tokio::join!(order_links::request(&app.db, address), tokio::time::sleep(FIND_DURATION_MIN));
    Ok(stored.inspect_err(|error| tracing::warn!(%error, "order_links.not_requested"))?)
}
