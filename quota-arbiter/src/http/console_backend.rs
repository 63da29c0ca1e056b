//! The arbiter as the backend of its console.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use arbiter_api::{CommandReply, calls::RelayedCall};
use arbiter_common::{
    backend::{CallAnswer, CallFailure, ConsoleBackend, ConsoleCommand},
    node_reports::RegionVitals,
    route_roles::TokenOwner,
    view::ReadCallback,
};
use arbiter_state::team::Team;
use bytes::Bytes;
use futures::future::BoxFuture;
use quota_protocol::RegionId;
use region_api::{RegionName, Timestamp};

use super::{ApiContext, Refusal, command_request::execute, deletion::delete_concert};
use crate::node::{KnownLeader, NodeUnavailable, ReadConsistency};

impl ConsoleBackend for ApiContext {
    fn begin_read(
        &self,
        consistency: ReadConsistency,
        read: ReadCallback,
    ) -> Result<(), NodeUnavailable> {
        self.node.begin_read(consistency, read)
    }

    fn propose(
        self: Arc<Self>,
        operator: String,
        command: ConsoleCommand,
    ) -> BoxFuture<'static, Result<CommandReply, Refusal>> {
        Box::pin(async move {
            match command {
                ConsoleCommand::Single(id, command) => execute(&self, operator, id, *command).await,
                ConsoleCommand::DeleteConcert(name) => delete_concert(self, operator, name).await,
            }
        })
    }

    fn call_region<'a>(
        &'a self,
        region: &'a RegionName,
        call: RelayedCall,
        upload: Bytes,
        patience: Duration,
    ) -> BoxFuture<'a, Result<CallAnswer, CallFailure>> {
        Box::pin(self.console.calls.send(region, call, upload, patience))
    }

    fn vitals(&self) -> BTreeMap<RegionId, RegionVitals> {
        self.console.nodes.recent()
    }

    fn team(&self) -> Arc<Team> {
        self.node.status().team.clone()
    }

    fn token_owner(&self, token: &str) -> Option<&TokenOwner> {
        self.operator_tokens.operator(token.as_bytes())
    }

    fn other_leader(&self) -> Option<KnownLeader> {
        let status = self.node.status();
        status.leader.clone().filter(|leader| leader.id != status.id && leader.address.is_some())
    }

    fn console_url(&self) -> Option<&str> {
        self.console_origin.as_deref()
    }

    fn certificate_expires_at(&self) -> Option<Timestamp> {
        let identity = self.certificates.load_full();
        let expiries = identity.key.cert.iter().filter_map(common::certificates::expires_at);
        expiries.min().map(|at| Timestamp::from_datetime(at.into()))
    }
}
