//! The routes at which nodes take and answer the console's [calls](arbiter_api::calls).

use std::{sync::Arc, time::Duration};

use arbiter_api::{
    calls::RelayedCall,
    limits::{CALLS_WAIT_MS, REGION_BODY_MAX_BYTES},
};
use arbiter_common::{
    backend::CallAnswer,
    body::{self, PathSegments},
};
use axum::{Extension, Json, body::Body, extract::State};
use bytes::Bytes;
use http::StatusCode;
use region_api::RegionName;

use super::{ApiContext, Refusal, auth::AuthenticatedRole, region::authorized_region};
use crate::node::NodeUnavailable;

/// `POST /v1/regions/{region}/calls`
pub(super) async fn take_calls(
    State(context): State<Arc<ApiContext>>,
    Extension(role): Extension<AuthenticatedRole>,
    path: PathSegments,
) -> Result<Json<Vec<RelayedCall>>, Refusal> {
    let region = own_region(&role, &path)?;
    let status = context.node.status();
    if !status.leads {
        let leader = status.leader.clone().filter(|leader| leader.id != status.id);
        return Err(NodeUnavailable::NotLeader(leader).into());
    }
    let wait = Duration::from_millis(CALLS_WAIT_MS);
    let calls = tokio::time::timeout(wait, context.console.calls.take(&region)).await;
    Ok(Json(calls.unwrap_or_default()))
}

/// `GET /v1/regions/{region}/calls/{id}`
pub(super) async fn get_upload(
    State(context): State<Arc<ApiContext>>,
    Extension(role): Extension<AuthenticatedRole>,
    path: PathSegments,
) -> Result<Bytes, Refusal> {
    let upload = context.console.calls.upload(&own_region(&role, &path)?, path.get(1, "call")?);
    upload.ok_or_else(|| Refusal::not_found("call"))
}

/// `PUT /v1/regions/{region}/calls/{id}/{status}`
pub(super) async fn put_answer(
    State(context): State<Arc<ApiContext>>,
    Extension(role): Extension<AuthenticatedRole>,
    path: PathSegments,
    body: Body,
) -> Result<StatusCode, Refusal> {
    let region = own_region(&role, &path)?;
    let (id, status) = (path.get(1, "call")?, path.get(2, "status")?);
    let body = body::read(body, REGION_BODY_MAX_BYTES).await?;
    context.console.calls.note_answer(&region, id, CallAnswer { status, body });
    Ok(StatusCode::NO_CONTENT)
}

fn own_region(role: &AuthenticatedRole, path: &PathSegments) -> Result<RegionName, Refusal> {
    authorized_region(&role.0, path)?;
    path.get(0, "region")
}
