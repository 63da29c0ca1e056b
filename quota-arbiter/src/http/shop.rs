//! The routes that show and change the shop's settings.

use std::sync::Arc;

use arbiter_state::log_entry::OperatorCommand;
use axum::{Json, extract::State};
use region_api::{limits::SHOP_CHANGE_MAX_BYTES, shop::ShopDocument};

use super::{
    ApiContext, Refusal,
    command_request::{CommandRequest, CommandResponse},
    views::{ReadQueryResult, consistency},
};

/// `GET /v1/shop`
pub(super) async fn show(
    State(context): State<Arc<ApiContext>>,
    query: ReadQueryResult,
) -> Result<Json<Arc<ShopDocument>>, Refusal> {
    Ok(Json(context.node.read(consistency(query)?, |view| view.state().shop().clone()).await?))
}

/// `POST /v1/shop`
pub(super) async fn change(mut request: CommandRequest) -> CommandResponse {
    let change = request.body_of_size(SHOP_CHANGE_MAX_BYTES).await?;
    request.execute(OperatorCommand::ChangeShop(change)).await
}
