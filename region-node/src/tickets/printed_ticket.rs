//! The facts of one ticket, for its PDF file and its passes.

use documents::ticket_pdf::TicketPdf;
use inventory::catalog::concert_view::ConcertView;
use orders::notifications::sql::contact::load_guest_name;
use region_api::Money;
use region_api::wire::SoldTicket;
use store::db::DbError;

use crate::app::AppState;

/// `language` is a tag. The concert's texts are not translated yet.
pub(super) async fn load_printed_ticket(
    app: &AppState,
    view: &ConcertView,
    language: &str,
    sold: &SoldTicket,
) -> Result<TicketPdf, DbError> {
    Ok(TicketPdf {
        language: language.to_owned(),
        time_zone: app.pages.time_zone().clone(),
        concert: view.whole_concert(app.catalog.now_ms()),
        seller: app.seller(),
        buyer: load_guest_name(&app.db, view.concert_id(), sold).await?,
        tickets: vec![view.show_ticket(sold)],
        first_number: sold.number.into(),
        quantity: sold.quantity,
        amount: Money { amount: sold.amount, currency: sold.currency },
    })
}
