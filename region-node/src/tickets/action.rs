//! Finds a ticket in this region, among its copies or in another region.

use crate::app::AppState;
use crate::legacy::guests;
use crate::requests::caller;
use crate::requests::handler_helpers::json_response;
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use http::header::CONTENT_TYPE;
use http::request::Parts;
use orders::tickets::draw_ticket;
use orders::tickets::sql::tickets;
use region_api::{Code, RegionName, Session, UserHash};
use store::db::DbError;
use uuid::Uuid;

/// Returns `here`, this region's answer to a request for a ticket. If this region does not have the
/// ticket, asks the other ones. `token` is the caller's session token.
pub(crate) async fn or_elsewhere(
    app: &AppState,
    parts: &Parts,
    token: Option<&str>,
    here: Result<Response, Refusal>,
) -> Result<Response, Refusal> {
    let here = match here {
        // The ticket may be in the newer database.
        Err(refusal) if refusal.code() == Code::NotFound => {
            let complete = app.services.check_has_all_commits(None).await;
            Err(complete.and_then(|()| check_not_halted(app)).err().map_or(refusal, Refusal::from))
        }
        here => here,
    };
    let may_be_elsewhere = matches!(
        &here,
        Err(refusal) if matches!(refusal.code(), Code::NotFound | Code::Unavailable)
    );
    if !may_be_elsewhere || caller::is_from_peer(parts) {
        return here;
    }
    let answers = app.peers.forward_to_all(parts, token, &Bytes::new()).await;
    let mut unreachable = Vec::new();
    for (region, answer) in answers {
        match answer.map(|answer| (answer.status(), answer)) {
            Ok((StatusCode::OK | StatusCode::FORBIDDEN | StatusCode::CONFLICT, answer)) => {
                return Ok(answer);
            }
            // The answers about a pass for a wallet.
            Ok((
                StatusCode::SEE_OTHER | StatusCode::GONE | StatusCode::FAILED_DEPENDENCY,
                answer,
            )) => {
                return Ok(answer);
            }
            Ok((StatusCode::NOT_FOUND, _)) => {}
            Ok(_) | Err(_) if app.backups.is_gone(&region) => {}
            Ok(_) | Err(_) => unreachable.push(region),
        }
    }
    if unreachable.is_empty() { here } else { Err(regions_away(&unreachable)) }
}

/// Fails if the lack of a ticket proves nothing, because the database may be an older copy. Only
/// the arbiters notice that if the nodes were lost too.
pub(crate) fn check_not_halted(app: &AppState) -> Result<(), DbError> {
    match app.services.arbiter_lease.halted_text() {
        Some(why) if !app.backups.is_gone(&app.config.region) => Err(DbError::RegionHalted { why }),
        _ => Ok(()),
    }
}

/// Shows a ticket of this region, or the copy of one of a lost region.
pub(super) async fn show_ticket(
    app: &AppState,
    session: &Session,
    token: &str,
    number: Uuid,
    as_picture: bool,
) -> Result<Response, Refusal> {
    let owner = |hash: UserHash| session.owns(&app.keys.load(), hash);
    let ticket = app.tickets.show(&app.tickets.find_for_holder(number, owner).await?).await?;
    guests::check_concert(&app.keys.load(), token, &ticket.concert)?;

    if as_picture {
        let picture = draw_ticket(&ticket)?;
        let headers = [(CONTENT_TYPE, "image/svg+xml")];
        return Ok((headers, picture).into_response());
    }
    Ok(json_response(StatusCode::OK, &ticket))
}

/// `503`, because these regions may have the ticket.
pub(crate) fn regions_away(regions: &[RegionName]) -> Refusal {
    let names: Vec<&str> = regions.iter().map(RegionName::as_str).collect();
    let names = names.join(", ");
    let detail = format!("the ticket may be in a region that cannot be reached: {names}");
    Refusal::unavailable(detail, "no answer from another region")
}

/// Delays or refuses a change of a ticket of this region that the backup region may have admitted
/// during an outage.
pub(crate) async fn wait_for_backup_report(app: &AppState, ticket: Uuid) -> Result<(), Refusal> {
    let backup = app.backups.backup_of(&app.config.region);
    let must_wait = backup.is_some_and(|backup| !app.backups.is_gone(backup))
        && app.outage_watch.awaits_report()
        && tickets::load(&app.db, ticket).await?.is_some();
    if must_wait && !app.outage_watch.wait_for_report().await {
        let detail = "the region does not know yet which tickets were used while it was away";
        return Err(Refusal::unavailable(detail, "no report of the backup region"));
    }
    Ok(())
}
