//! Extends the caller's hold.

use crate::app::AppState;
use crate::limits;
use crate::reservation::home::OwnedReservation;
use crate::reservation::{reservation_lookup, visit_pass};
use common::http::Refusal;
use inventory::more_time;
use region_api::Code;
use region_api::wire::Reservation;
use store::db::write_error;

/// Extends a hold because its buyer asks for it. Refuses with `409` if it was done before, or if
/// there is no hold.
pub(crate) async fn extend_owned(
    app: &AppState,
    OwnedReservation { id, view }: &OwnedReservation,
    text: String,
) -> Result<Reservation, Refusal> {
    visit_pass::refuse_at_gate(view, "extended")?;
    let concert_id = view.concert_id();
    let extended = match reservation_lookup::has_own_row(app, view, id).await? {
        true => {
            let latest = reservation_lookup::find_sale_end(app, view, id).await?;
            more_time::extend_until(&app.db, concert_id, id.entry, limits::MORE_TIME, latest).await
        }
        false => Ok(false),
    };
    app.status_reader.invalidate(concert_id, id.entry);
    if !extended.map_err(write_error)? {
        let detail = "only a held reservation gets more time, only once, and not beyond its day";
        return Err(Refusal::new(Code::Conflict, detail));
    }
    let lookup = reservation_lookup::look_up_uncached(app, view, id).await?;
    Ok(reservation_lookup::show(app, view, id, text, &lookup))
}
