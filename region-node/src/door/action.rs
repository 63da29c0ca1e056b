//! Decides a check in the region that answers for the ticket, and reads the lists for doors.

use super::api::DoorAnswer;
use crate::app::AppState;
use crate::requests::handler_helpers::json_response;
use crate::requests::{caller, peer_regions};
use crate::tickets::action::{check_not_halted, regions_away, wait_for_backup_report};
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use http::request::Parts;
use region_api::wire::DoorTicketList;
use region_api::wire::ticket::TicketRefusal;
use region_api::{RegionName, TicketCode};
use store::db::DbError;

/// Reads another region's list. `None` if it did not answer with one.
pub(super) async fn read_door_list(
    app: &AppState,
    region: &RegionName,
    answer: Result<Response, Refusal>,
) -> Option<DoorTicketList> {
    let text = peer_regions::read_text(answer).await?;
    app.tickets.read_list(region, &text).ok()
}

/// Answers a door with `decide_here` if this region answers for the ticket. Otherwise forwards the
/// request.
pub(super) async fn decide_where_sold<A: DoorAnswer>(
    app: &AppState,
    parts: &Parts,
    body: Bytes,
    code: TicketCode,
    decide_here: impl Future<Output = Result<A, DbError>>,
) -> Result<Response, Refusal> {
    let is_from_peer = caller::is_from_peer(parts);
    let sold_by = code.region.clone();
    if !is_from_peer && app.outage_watch.is_database_lost() {
        let answer = check_elsewhere::<A>(app, parts, &body, &sold_by).await?;
        return answer.ok_or_else(|| regions_away(std::slice::from_ref(&app.config.region)));
    }
    let may_be_here = sold_by == app.config.region || app.tickets.has_copy(&code).await?;
    let here = if may_be_here {
        wait_for_backup_report(app, code.ticket).await?;
        // An older database would refuse new tickets, and admit used and returned ones.
        if !app.backups.is_gone(&app.config.region) {
            app.services.check_has_all_commits(Some(&code.concert)).await?;
        }
        decide_here.await?
    } else {
        A::refused(TicketRefusal::Unknown, Some(code))
    };
    if !is_from_peer
        && here.is_unknown()
        && let Some(answer) = check_elsewhere::<A>(app, parts, &body, &sold_by).await?
    {
        return Ok(answer);
    }
    if here.is_unknown() && sold_by == app.config.region {
        check_not_halted(app)?;
    }
    Ok(json_response(StatusCode::OK, &here))
}

/// Asks the region that sold a ticket, then its backup region.
async fn check_elsewhere<A: DoorAnswer>(
    app: &AppState,
    parts: &Parts,
    body: &Bytes,
    sold_by: &RegionName,
) -> Result<Option<Response>, Refusal> {
    let regions = [sold_by].into_iter().chain(app.backups.backup_of(sold_by)).collect();
    ask_in_turn::<A>(app, parts, body, regions).await
}

/// Asks one region after the other, because two could admit the same ticket. Returns `None` if they
/// answer that they do not have the ticket.
pub(super) async fn ask_in_turn<A: DoorAnswer>(
    app: &AppState,
    parts: &Parts,
    body: &Bytes,
    mut regions: Vec<&RegionName>,
) -> Result<Option<Response>, Refusal> {
    regions.retain(|region| **region != app.config.region && !app.backups.is_gone(region));
    let mut unavailable = None;
    for region in regions {
        let answer = app.peers.forward(region, parts, None, body.clone()).await;
        let problem = match answer {
            Err(refusal) => refusal,
            answer => match peer_regions::read_json::<A>(answer).await {
                Some(answer) if answer.is_unknown() => continue,
                Some(answer) => {
                    let home = [(peer_regions::HOME, region.to_string())];
                    return Ok(Some(
                        (home, json_response(StatusCode::OK, &answer)).into_response(),
                    ));
                }
                None => regions_away(std::slice::from_ref(region)),
            },
        };
        unavailable.get_or_insert(problem);
    }
    unavailable.map_or(Ok(None), Err)
}
