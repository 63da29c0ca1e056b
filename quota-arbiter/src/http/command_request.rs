//! The common part of all operators' commands: authentication, path, idempotency key and body.

use std::sync::Arc;

use arbiter_api::{CertificateRole, CommandReply, limits::OPERATOR_BODY_MAX_BYTES};
use arbiter_common::{
    body::{self, PathSegments},
    commands::{new_id, parse_id},
};
use arbiter_state::team::TeamCommand;
use arbiter_state::{
    log_entry::{OperatorCommand, OperatorRequest, OperatorRequestId},
    state::{CommandResult, EntryOutcome},
};
use axum::{
    Extension, Json, RequestPartsExt as _,
    body::Body,
    extract::{FromRequest, Request},
};
use http::{HeaderName, HeaderValue};
use quota_protocol::PoolId;
use region_api::{
    Code, body::Checked, limits::SEATED_DEFINITION_MAX_BYTES, wire::ConcertDefinition,
};
use serde::de::DeserializeOwned;

use super::{
    ApiContext, Refusal, auth::AuthenticatedRole, draw_rules, lowered_limits, region::meta,
    seat_recall, server_support::wait_for_support, team_rules,
};
use crate::limits::LOGGED_SEATS_COMMAND_MAX_CHARS;

const IDEMPOTENCY_KEY: HeaderName = HeaderName::from_static("idempotency-key");

/// The response to a command.
pub(super) type CommandResponse = Result<Json<CommandReply>, Refusal>;

/// A request with an operator's command.
pub(super) struct CommandRequest {
    pub(super) context: Arc<ApiContext>,
    pub(super) path: PathSegments,
    pub(super) operator: String,
    idempotency_key: Option<HeaderValue>,
    body: Body,
}

impl FromRequest<Arc<ApiContext>> for CommandRequest {
    type Rejection = Refusal;

    async fn from_request(request: Request, context: &Arc<ApiContext>) -> Result<Self, Refusal> {
        let (mut parts, body) = request.into_parts();
        let role = parts.extract::<Extension<AuthenticatedRole>>().await;
        let role = role.map_err(|error| Refusal::new(Code::Internal, error.to_string()))?;
        let Extension(AuthenticatedRole(role)) = role;
        Ok(Self {
            context: context.clone(),
            path: parts.extract().await?,
            operator: match role {
                CertificateRole::Operator(name) => name,
                other => other.to_string(),
            },
            idempotency_key: parts.headers.get(IDEMPOTENCY_KEY).cloned(),
            body,
        })
    }
}

impl CommandRequest {
    /// The pool in a path of the form `{concert}/{tier}`.
    pub(super) fn pool(&self) -> Result<PoolId, Refusal> {
        Ok(PoolId { concert: self.path.get(0, "concert")?, tier: self.path.get(1, "tier")? })
    }

    /// Reads and checks the body.
    pub(super) async fn body<T: DeserializeOwned + Checked>(&mut self) -> Result<T, Refusal> {
        self.body_of_size(OPERATOR_BODY_MAX_BYTES).await
    }

    /// Reads and checks a body that may be larger than usual.
    pub(super) async fn body_of_size<T: DeserializeOwned + Checked>(
        &mut self,
        size_max_bytes: usize,
    ) -> Result<T, Refusal> {
        body::parse(std::mem::take(&mut self.body), size_max_bytes).await
    }

    /// Reads and checks a body with room for `count` of the largest definitions. There is more
    /// room if the body names a seat map.
    pub(super) async fn body_with_definitions<T: DeserializeOwned + Checked>(
        &mut self,
        count: usize,
    ) -> Result<T, Refusal> {
        let bytes = self.body_bytes_of_size(count * SEATED_DEFINITION_MAX_BYTES).await?;
        let plain_max_bytes = count * OPERATOR_BODY_MAX_BYTES;
        if bytes.len() > plain_max_bytes && !ConcertDefinition::may_name_seat_map(&bytes) {
            return Err(body::too_large(plain_max_bytes));
        }
        Ok(region_api::body::parse(&bytes)?)
    }

    /// Reads the body without parsing it.
    pub(super) async fn body_bytes(&mut self) -> Result<bytes::Bytes, Refusal> {
        self.body_bytes_of_size(OPERATOR_BODY_MAX_BYTES).await
    }

    /// The same for a body that may be larger than usual.
    pub(super) async fn body_bytes_of_size(
        &mut self,
        size_max_bytes: usize,
    ) -> Result<bytes::Bytes, Refusal> {
        body::read(std::mem::take(&mut self.body), size_max_bytes).await
    }

    /// Executes a command once for each `idempotency-key`; without one, for each request.
    pub(super) async fn execute(self, command: OperatorCommand) -> CommandResponse {
        let id = match &self.idempotency_key {
            None => new_id(),
            Some(key) => parse_id("idempotency-key", key.to_str().unwrap_or_default())?,
        };
        execute(&self.context, self.operator, id, command).await.map(Json)
    }

    /// Executes a command once for each `request_id` in a body.
    pub(super) async fn execute_once(
        self,
        request_id: &str,
        command: OperatorCommand,
    ) -> CommandResponse {
        let id = parse_id("request_id", request_id)?;
        execute(&self.context, self.operator, id, command).await.map(Json)
    }

    /// Executes a command as one step of a larger request.
    pub(super) async fn execute_step(
        &mut self,
        command: OperatorCommand,
    ) -> Result<CommandReply, Refusal> {
        execute(&self.context, self.operator.clone(), new_id(), command).await
    }
}

/// Executes an operator's command once for each id.
pub(super) async fn execute(
    context: &ApiContext,
    operator: String,
    id: OperatorRequestId,
    command: OperatorCommand,
) -> Result<CommandReply, Refusal> {
    let request = OperatorRequest { id, who: operator, order: command };
    team_rules::check_request(context, &request).await?;
    log_request(&request);
    context.console.nodes.check_nodes_charge(&request.order)?;
    if let Some(feature) = request.feature() {
        wait_for_support(context, feature).await?;
    }
    lowered_limits::collect_tickets(context, &request).await?;
    seat_recall::collect_seats(context, &request).await?;
    let draw_guard = draw_rules::check_request(context, &request).await?;
    let is_office =
        matches!(request.order, OperatorCommand::Team(_) | OperatorCommand::ChangeShop(_));
    let (at, applied) = context.node.request(request).await?;
    drop(draw_guard);
    if is_office {
        context.console.office_changed.notify_waiters();
    }

    let (result, repeated) = match applied.outcome {
        EntryOutcome::Request(effect) => (effect.result(), false),
        EntryOutcome::Repeated(answered) => (answered.result, true),
        EntryOutcome::OtherContent => {
            let detail = "request_id: was used before with other content";
            return Err(Refusal::new(Code::Conflict, detail));
        }
        EntryOutcome::Quota(_) | EntryOutcome::Noted => {
            return Err(Refusal::new(Code::Internal, "no answer to a request"));
        }
    };
    let CommandResult { changed, refused, message } = result;
    if let Some(code) = refused {
        return Err(Refusal::new(code, message));
    }
    let meta = meta(context, at);
    Ok(match repeated {
        false => CommandReply { meta, changed, said: message },
        true => CommandReply { meta, changed: false, said: format!("done before: {message}") },
    })
}

fn log_request(request: &OperatorRequest) {
    let operator = &request.who;
    match &request.order {
        OperatorCommand::ImportConcerts { definitions, .. } => {
            tracing::info!(operator, concerts = definitions.len(), "operator.import_received")
        }
        // The console logs these, with the client's address.
        OperatorCommand::Team(TeamCommand::SignIn { .. } | TeamCommand::SignOut { .. }) => {}
        OperatorCommand::ChangeShop(change) => {
            let keys = change.settings.keys();
            tracing::info!(operator, ?keys, "operator.shop_change_received")
        }
        command if request.has_seats() => {
            let command = format!("{command:?}");
            let command: String = command.chars().take(LOGGED_SEATS_COMMAND_MAX_CHARS).collect();
            tracing::info!(operator, %command, "operator.command_received")
        }
        command => tracing::info!(operator, command = ?command, "operator.command_received"),
    }
}
