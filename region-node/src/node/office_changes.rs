//! The task that waits at the leader for changes of the team and of the shop's settings.

use arbiter_api::team::{OfficeChanges, OfficeDigests};
use inventory::quota::arbiter_client::ArbiterClientConfig;
use inventory::quota::{ArbiterClient, ArbiterClientError};
use std::sync::Arc;
use tokio::time::{sleep, timeout};

use crate::app::AppState;
use crate::limits::{VITALS_QUERY_TIMEOUT, VITALS_RETRY_PAUSE};

/// Runs until shutdown.
pub(crate) async fn follow_office(app: Arc<AppState>, config: ArbiterClientConfig) {
    let work = async {
        loop {
            let Err(error) = receive_changes(&app, &config).await;
            tracing::debug!(%error, "quota.office_changes_failed");
            sleep(VITALS_RETRY_PAUSE).await;
        }
    };
    app.shutdown.run_until_cancelled(work).await;
}

/// Ends only if the certificates cannot be read.
async fn receive_changes(
    app: &Arc<AppState>,
    config: &ArbiterClientConfig,
) -> Result<!, ArbiterClientError> {
    let mut client = ArbiterClient::open(config.clone(), app.config.region.clone())?;
    // Only what is stored has a digest here, so the leader sends again what could not be stored.
    let mut stored = OfficeDigests { team: String::new(), shop: app.shop.digest() };
    loop {
        client.refresh();
        match client.wait_for_office_changes(&stored).await {
            Ok(changes) => {
                stored = apply(app, changes, stored.team).await;
                if !stored.team.is_empty() && !stored.shop.is_empty() {
                    continue;
                }
            }
            // The sync task warns of the same problems.
            Err(error) => tracing::debug!(%error, "quota.office_changes_failed"),
        }
        sleep(VITALS_RETRY_PAUSE).await;
    }
}

/// A digest in the result is empty if the database has not taken that part.
async fn apply(app: &Arc<AppState>, changes: OfficeChanges, team_digest: String) -> OfficeDigests {
    let team = async {
        let Some(team) = changes.team else { return team_digest };
        match timeout(VITALS_QUERY_TIMEOUT, app.team.replace(&app.db, &team)).await {
            Ok(Ok(())) => team.digest,
            Ok(Err(_)) | Err(_) => {
                tracing::warn!("team.copy_not_stored");
                String::new()
            }
        }
    };
    let shop = async {
        if let Some(settings) = changes.shop {
            app.receive_shop(settings).await;
        }
        app.shop.digest()
    };
    let (team, shop) = tokio::join!(team, shop);
    OfficeDigests { team, shop }
}
