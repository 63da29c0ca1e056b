//! The state that all handlers of the console share.

use std::sync::Arc;

use arbiter_api::CommandReply;

use super::{contents::inbox::ConsoleMemory, sessions::ConsoleSessions};
use crate::{
    http::{
        Refusal,
        backend::{ConsoleBackend, ConsoleCommand},
    },
    log_entry::{OperatorCommand, OperatorRequestId},
};

pub(in crate::http) struct ConsoleContext {
    pub(in crate::http) arbiter: Arc<dyn ConsoleBackend>,
    pub(in crate::http) sessions: ConsoleSessions,
    pub(in crate::http) memory: Arc<ConsoleMemory>,
    /// Calls per second that the payment provider accepts.
    pub(in crate::http) provider_calls_per_s: Option<u32>,
}

impl ConsoleContext {
    /// Executes an operator's command once for each id.
    pub(super) async fn execute(
        &self,
        operator: String,
        id: OperatorRequestId,
        command: OperatorCommand,
    ) -> Result<CommandReply, Refusal> {
        self.arbiter.clone().propose(operator, ConsoleCommand::Single(id, Box::new(command))).await
    }
}
