//! The state that all handlers of the console share.

use std::sync::Arc;

use arbiter_api::CommandReply;
use arbiter_common::{
    backend::{ConsoleBackend, ConsoleCommand},
    commands::new_id,
    view::{ReadConsistency, wall_ms},
};
use arbiter_state::{
    log_entry::{OperatorCommand, OperatorRequestId},
    team::TeamCommand,
};
use common::http::Refusal;
use region_api::{Timestamp, VenueZone, shop::ShopKey};

use crate::{contents::memory::ConsoleMemory, session_store::ConsoleSessions};

pub struct ConsoleContext {
    pub arbiter: Arc<dyn ConsoleBackend>,
    pub sessions: ConsoleSessions,
    pub memory: Arc<ConsoleMemory>,
    /// Calls per second that the payment provider accepts.
    pub provider_calls_per_s: Option<u32>,
}

impl ConsoleContext {
    /// Executes an operator's command once for each id.
    pub(crate) async fn execute(
        &self,
        operator: String,
        id: OperatorRequestId,
        command: OperatorCommand,
    ) -> Result<CommandReply, Refusal> {
        self.arbiter.clone().propose(operator, ConsoleCommand::Single(id, Box::new(command))).await
    }

    /// The time zone that was saved in the shop's settings, if it can be read.
    pub(crate) async fn shop_zone(&self) -> Option<VenueZone> {
        let read = self.arbiter.read(ReadConsistency::Leader, |view| {
            view.state().shop().settings.get(ShopKey::TIME_ZONE)?.parse().ok()
        });
        read.await.ok()?
    }

    /// Whether a key of the shop has a value at all nodes that report. `None` if none does.
    pub(crate) fn shop_has(&self, key: ShopKey) -> Option<bool> {
        let vitals = self.arbiter.vitals();
        let nodes = vitals.values().flat_map(|region| &region.0);
        let reported = nodes.filter_map(|node| node.shop_keys.as_ref());
        reported.map(|keys| keys.iter().any(|name| name == key.name)).min()
    }

    pub(crate) async fn change_team(&self, who: &str, command: TeamCommand) -> Result<(), Refusal> {
        self.execute(who.to_owned(), new_id(), OperatorCommand::Team(command)).await.map(drop)
    }
}

/// The clock by which sessions of members and invitations end.
pub(crate) fn wall_time() -> Timestamp {
    Timestamp::from_ms(wall_ms())
}
