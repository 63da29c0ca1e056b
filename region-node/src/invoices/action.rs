//! Stores the billing address of a hold.

use crate::app::AppState;
use crate::reservation::home::OwnedReservation;
use common::http::Refusal;
use orders::invoices::billing_address;
use region_api::Code;
use region_api::wire::BillingAddress;
use store::db::write_error;

/// Stores a checked address, or removes it. `409` unless tickets with a tax rate are on hold.
pub(crate) async fn set_billing_address(
    app: &AppState,
    OwnedReservation { id, view }: &OwnedReservation,
    address: Option<&BillingAddress>,
) -> Result<(), Refusal> {
    if view.parts().concert.definition.vat_rate.is_none() {
        return Err(Refusal::new(Code::Conflict, "this concert has no tax rate, and no invoices"));
    }
    if billing_address::set(&app.db, view.concert_id(), id, address).await.map_err(write_error)? {
        return Ok(());
    }
    Err(Refusal::new(Code::Conflict, "a billing address can be changed only during the hold"))
}
