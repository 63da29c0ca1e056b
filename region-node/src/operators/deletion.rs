//! Whether a concert has buyers in this region, and its deletion in a standalone one.

use arbiter_api::deletion::ConcertUsage;
use axum::Extension;
use axum::extract::State;
use axum::response::Response;
use common::http::Refusal;
use http::StatusCode;
use region_api::wire::settlement::SettlementStage::{Archived, Settling};
use region_api::{Code, ConcertName};
use serde_json::json;
use std::sync::Arc;
use store::concerts::{self, ConcertRow, settlement, usage};
use tokio::time::{Instant, sleep};

use super::sale_changes::require_standalone;
use crate::app::AppState;
use crate::concerts::lookup::parse_concert_name;
use crate::limits::{DELETION_CLOSE_POLL, DELETION_CLOSE_TIMEOUT};
use crate::requests::credentials::OperatorName;
use crate::requests::handler_helpers::{PathParam, json_response};

/// The traces of buyers in the database and in the queue.
pub(crate) async fn find_usage(app: &AppState, concert: &str) -> Result<ConcertUsage, Refusal> {
    let is_awaited = app.catalog.find(concert).await?.is_some_and(|view| view.has_undecided());
    let mut found = usage::load(&app.db, concert).await?;
    found.obstacle = found.obstacle.or_else(|| is_awaited.then(|| "waiting buyers".to_owned()));
    Ok(found)
}

/// Refuses an action if the concert has buyers. `outcome` follows its name in the refusal.
pub(super) async fn require_unused(
    app: &AppState,
    concert: &ConcertName,
    outcome: &str,
) -> Result<(), Refusal> {
    let Some(obstacle) = find_usage(app, concert.as_str()).await?.obstacle else { return Ok(()) };
    Err(Refusal::new(Code::Conflict, format!("{concert} {outcome}: it has {obstacle}")))
}

/// Operators' `DELETE /v1/concerts/{concert}`
pub(crate) async fn delete_concert(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(concert): PathParam,
) -> Result<Response, Refusal> {
    let (db, concert) = (&app.db, parse_concert_name(&concert)?);
    require_standalone(&app)?;
    let row = concerts::load(db, &concert).await?.ok_or_else(|| Refusal::not_found("concert"))?;
    require_unused(&app, &concert, "was not deleted").await?;
    require_own_draw(&app, &row).await?;

    concerts::close(db, &concert, &operator).await?;
    wait_until_closed(&app, &concert).await?;
    for stage in [Settling, Archived] {
        require_unused(&app, &concert, "is closed, but was not deleted").await?;
        settlement::follow_arbiters(db, &concert, &row.definition, stage, None, &operator).await?;
    }

    app.services.concert_archived.notify_one();
    app.catalog.refresh_now().await;
    let said = format!("{concert} is deleted");
    Ok(json_response(StatusCode::OK, &json!({ "changed": true, "said": said })))
}

/// The terms of a running draw name the tiers of all its concerts.
async fn require_own_draw(app: &AppState, row: &ConcertRow) -> Result<(), Refusal> {
    let is_running =
        row.awaits_draw() && row.definition.joins_open_at().ms() <= app.catalog.now_ms();
    let Some(draw) = row.draw.as_ref().filter(|_| is_running) else { return Ok(()) };
    let status = app.draws.status(&app.db, &app.config.region, &draw.settings.name).await?;
    if status.concerts.len() <= 1 {
        return Ok(());
    }
    let detail = format!("{} was not deleted: other concerts rely on its draw", row.concert);
    Err(Refusal::new(Code::Conflict, detail))
}

/// Waits until the allocator has made its last hold.
async fn wait_until_closed(app: &AppState, concert: &ConcertName) -> Result<(), Refusal> {
    let deadline = Instant::now() + DELETION_CLOSE_TIMEOUT;
    while concerts::load(&app.db, concert).await?.is_some_and(|row| row.closed_at_ms.is_none()) {
        if Instant::now() > deadline {
            let detail = format!("the sale of {concert} is still closing; repeat the deletion");
            return Err(Refusal::unavailable(detail, "allocator"));
        }
        sleep(DELETION_CLOSE_POLL).await;
    }
    Ok(())
}
