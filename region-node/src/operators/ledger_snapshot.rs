//! `GET /v1/ledger?concert=&snapshot=true`: all pages of a concert's books as of one moment, one
//! per line. An audit can so read a concert that never stops changing.
//!
//! The node keeps only a few pages in memory. An answer is complete if its last page has no `next`.

use crate::app::AppState;
use arbiter_api::RoleSet;
use axum::body::Body;
use axum::response::{IntoResponse, Response};
use common::http::Refusal;
use futures::{StreamExt as _, stream};
use http::header::CONTENT_TYPE;
use region_api::limits::LEDGER_PAGE_ROWS_MAX;
use region_api::wire::LedgerPage;
use region_api::{Code, ConcertName};
use store::ledger;
use tokio::sync::mpsc;

pub(super) async fn stream_pages(
    app: &AppState,
    concert: ConcertName,
    role: RoleSet,
) -> Result<Response, Refusal> {
    let (db, (sender, mut pages)) = (app.db.clone(), mpsc::channel(1));
    let reader = tokio::spawn(async move {
        let sent = ledger::send_snapshot(&db, &concert, LEDGER_PAGE_ROWS_MAX as u16, &sender).await;
        sent.inspect_err(|error| tracing::info!(%concert, %error, "ledger.snapshot_failed"))
    });

    let Some(first) = pages.recv().await else {
        return Err(match reader.await {
            Ok(Err(error)) => error.into(),
            _ => Refusal::new(Code::Unavailable, "the reading of the books was interrupted"),
        });
    };

    let all = stream::iter([first]).chain(stream::poll_fn(move |context| pages.poll_recv(context)));
    let installation = app.keys.load().installation_id();
    let lines = all.map(move |mut page: LedgerPage| {
        page.state.installation.clone_from(&installation);
        role.hide_codes(&mut page.state.definition);
        serde_json::to_string(&page).map(|line| line + "\n")
    });
    let headers = [(CONTENT_TYPE, "application/x-ndjson")];
    Ok((headers, Body::from_stream(lines)).into_response())
}
