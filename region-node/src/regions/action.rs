//! Rules for the copies of other regions' tickets.

use crate::app::AppState;
use common::http::Refusal;
use region_api::Code;
use region_api::wire::SoldTicket;

/// An heir takes no further tickets, because it may have refunded their payments.
pub(super) fn check_import(app: &AppState, ticket: &SoldTicket) -> Result<(), Refusal> {
    let SoldTicket { ticket_id, region, .. } = ticket;
    let code = app.tickets.verify_code(&ticket.code);
    if !code.is_some_and(|code| code.ticket == *ticket_id && code.region == *region) {
        return Err(Refusal::invalid("tickets", format!("{region} has not signed {ticket_id}")));
    }

    let owner = match app.backups.is_written_off(region, ticket.issued_at) {
        true => app.backups.heir_of(region),
        false => Some(region.clone()),
    };
    if !owner.is_some_and(|owner| app.backups.must_copy(&owner)) {
        let detail = format!(
            "ticket {ticket_id} of {region}: only the backup region imports tickets, and only \
             before the write-off. After the write-off of another region, wait a few seconds"
        );
        return Err(Refusal::new(Code::Conflict, detail));
    }
    Ok(())
}
