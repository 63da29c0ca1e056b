//! The routes that revoke certificates and list them. [`crate::https_port`] refuses their clients.

use std::sync::Arc;

use arbiter_api::{RevokeKeyRequest, RevokedKeysView};
use arbiter_state::log_entry::OperatorCommand;
use axum::{Json, extract::State};

use super::{
    ApiContext, Refusal,
    command_request::{CommandRequest, CommandResponse},
    views::{ReadQueryResult, consistency},
};

/// `PUT /v1/revoked-keys/{fingerprint}`
pub(super) async fn revoke(mut request: CommandRequest) -> CommandResponse {
    let key = request.path.get(0, "fingerprint")?;
    let RevokeKeyRequest { name } = request.body().await?;
    request.execute(OperatorCommand::RevokeKey { key, name }).await
}

/// `GET /v1/revoked-keys`
pub(super) async fn list(
    State(context): State<Arc<ApiContext>>,
    query: ReadQueryResult,
) -> Result<Json<RevokedKeysView>, Refusal> {
    let read = context.node.read(consistency(query)?, |view| RevokedKeysView {
        meta: view.meta(),
        keys: view.state().revoked_keys().clone(),
    });
    Ok(Json(read.await?))
}
