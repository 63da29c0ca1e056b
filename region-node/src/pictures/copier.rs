//! Fetches the pictures that concerts name and this region lacks.

use bytes::Bytes;
use common::http::Refusal;
use documents::picture::JPEG_MAX_BYTES;
use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use inventory::peers::peer_tls::PeerClient;
use region_api::{PictureId, PictureSize};
use std::sync::Arc;
use store::db::DbError;
use store::db::background::BackgroundTask;
use store::db::due_work::WorkKind;

use super::action::store_both_sizes;
use crate::app::AppState;
use crate::limits;

/// Runs until shutdown. Ends at once without other regions.
pub(crate) async fn run(app: Arc<AppState>) {
    let peers: Vec<PeerClient> = app.peers.clients().cloned().collect();
    if peers.is_empty() {
        return;
    }
    let task = BackgroundTask::on_work("pictures", &app.db, WorkKind::Pictures);
    task.run(&app.shutdown, (&*app, peers), |(app, peers)| Box::pin(copy_missing(app, peers)))
        .await;
}

async fn copy_missing(app: &AppState, peers: &[PeerClient]) -> Result<(), DbError> {
    while let Some(id) = inventory::pictures::claim_missing(&app.db).await? {
        if let Err(refusal) = copy(app, peers, id).await {
            tracing::warn!(picture = %id, cause = refusal.detail(), "picture.not_copied");
        }
    }
    Ok(())
}

/// Asks all regions at once, so that a silent one delays nothing.
async fn copy(app: &AppState, peers: &[PeerClient], id: PictureId) -> Result<(), Refusal> {
    let mut fetches = FuturesUnordered::new();
    for peer in peers {
        fetches.push(fetch(peer, id));
    }
    while let Some(fetched) = fetches.next().await {
        if let Some(full) = fetched {
            return store_both_sizes(&app.db, full).await;
        }
    }
    Err(Refusal::not_found("picture in the regions that answer"))
}

/// The file in full size, if the region sends one with this hash.
async fn fetch(peer: &PeerClient, id: PictureId) -> Option<Bytes> {
    let url = peer.address.join(&id.path(PictureSize::Full)).ok()?;
    let request = peer.http().get(url).timeout(limits::PICTURE_TIMEOUT);
    let answer = request.send().await.ok()?;
    if answer.content_length()? > JPEG_MAX_BYTES as u64 {
        return None;
    }
    let file = answer.bytes().await.ok()?;
    (PictureId::of(&file) == id).then_some(file)
}
