//! The route at which nodes wait for changes of the team and of the shop's settings.

use std::{sync::Arc, time::Duration};

use arbiter_api::{
    limits::{OFFICE_WAIT_MS, OPERATOR_BODY_MAX_BYTES},
    team::{OfficeChanges, OfficeDigests},
};
use arbiter_common::body::{self, PathSegments};
use arbiter_state::team::Team;
use axum::{Extension, Json, body::Body, extract::State};
use region_api::shop::ShopDocument;
use tokio::time::timeout;

use super::{ApiContext, Refusal, auth::AuthenticatedRole, region::authorized_region};
use crate::node::ReadConsistency;

/// `POST /v1/regions/{region}/office`
pub(super) async fn wait_for_changes(
    State(context): State<Arc<ApiContext>>,
    Extension(AuthenticatedRole(role)): Extension<AuthenticatedRole>,
    path: PathSegments,
    body: Body,
) -> Result<Json<OfficeChanges>, Refusal> {
    authorized_region(&role, &path)?;
    let known: OfficeDigests = body::parse(body, OPERATOR_BODY_MAX_BYTES).await?;

    let changed = context.console.office_changed.notified();
    let status = context.node.status();
    let changes = find_changes(&context, &known, &status.team, &status.shop);
    let must_wait = status.leads && changes.team.is_none() && changes.shop.is_none();
    if must_wait && timeout(Duration::from_millis(OFFICE_WAIT_MS), changed).await.is_err() {
        return Ok(Json(changes));
    }

    // A new or a replaced leader may know less than the node, and must not bring a member back.
    let read = context.node.read(ReadConsistency::Linearizable, |view| {
        (view.state().team().clone(), view.state().shop().clone())
    });
    let (team, shop) = read.await?;
    Ok(Json(find_changes(&context, &known, &team, &shop)))
}

fn find_changes(
    context: &ApiContext,
    known: &OfficeDigests,
    team: &Team,
    shop: &ShopDocument,
) -> OfficeChanges {
    let team = Some(team.copy()).filter(|copy| copy.digest != known.team);
    let mut cached = context.console.shop_digest.lock();
    cached.take_if(|(revision, _)| *revision != shop.revision);
    let (_, digest) = cached.get_or_insert_with(|| (shop.revision, shop.settings.digest()));
    OfficeChanges { team, shop: (*digest != known.shop).then(|| shop.settings.clone()) }
}
