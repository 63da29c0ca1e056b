//! The operators' actions: a short record of every command. It is part of the replicated state, so
//! it outlasts the compaction of the log, replaced arbiters and archived concerts, and is in
//! backups.

use std::collections::{BTreeMap, VecDeque};

use arbiter_api::audit::OperatorAction;
use quota_protocol::ConcertId;
use region_api::{Timestamp, shop::ShopKey};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::CommandResult;
use crate::{
    limits::{ACTION_TEXT_MAX_BYTES, ACTIONS_KEPT_MIN, ACTIONS_KEPT_MS},
    log_entry::{OperatorCommand, OperatorRequest},
    team::TeamCommand,
};

/// The actions, oldest first and numbered without gaps. No number of later actions removes one
/// before [`ACTIONS_KEPT_MS`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct OperatorActions(VecDeque<OperatorAction>);

impl OperatorActions {
    /// `concerts` are those that the request changed, which led to `concerts_version`.
    pub(super) fn record(
        &mut self,
        at: Timestamp,
        request: &OperatorRequest,
        result: &CommandResult,
        concerts: &[ConcertId],
        concerts_version: u64,
    ) {
        let mut order = match &request.order {
            OperatorCommand::ImportConcerts { definitions, .. } => {
                let names: Vec<_> = definitions.iter().map(|it| &it.concert).collect();
                json!({"import_concerts": {"definitions": names}})
            }
            OperatorCommand::PutSeatMap { map } => json!({"put_seat_map": {"map": map.id()}}),
            // They would bury the changes. The team has each member's last sign-in.
            OperatorCommand::Team(TeamCommand::SignIn { .. } | TeamCommand::SignOut { .. }) => {
                return;
            }
            OperatorCommand::Team(command) => serde_json::to_value(command).unwrap_or_default(),
            OperatorCommand::ChangeShop(change) => {
                let describe = |key: &ShopKey| {
                    let value = change.settings.get(key.name)?.as_deref();
                    Some((key.name, value.map(|value| key.describe(value))))
                };
                let described = BTreeMap::from_iter(ShopKey::ALL.iter().filter_map(describe));
                json!({"change_shop": described})
            }
            other => serde_json::to_value(other).unwrap_or_default(),
        };
        for arguments in order.as_object_mut().into_iter().flat_map(|order| order.values_mut()) {
            // Large, and kept with the concert.
            if let Value::Object(arguments) = arguments {
                let large = ["definition", "replaces", "archives"];
                arguments.retain(|name, _| !large.contains(&name.as_str()));
                // Digests and keys tell a reader nothing.
                let opaque = ["invitation", "session", "passkey", "passkey_id", "keeps_admin"];
                arguments.retain(|name, _| !opaque.contains(&name.as_str()));
            }
        }
        self.0.push_back(OperatorAction {
            number: self.0.back().map_or(1, |last| last.number + 1),
            at,
            who: request.who.clone(),
            order: shortened(&order.to_string()),
            refused: result.refused.is_some(),
            said: shortened(&result.message),
            concerts: concerts.iter().map(ConcertId::as_str).collect::<Vec<_>>().join(" "),
            concerts_version,
        });
        self.remove_expired(at, ACTIONS_KEPT_MIN);
    }

    fn remove_expired(&mut self, now: Timestamp, kept_min: usize) {
        let is_expired =
            |old: &OperatorAction| now.ms().saturating_sub(old.at.ms()) > ACTIONS_KEPT_MS;
        while self.0.len() > kept_min && self.0.front().is_some_and(is_expired) {
            self.0.pop_front();
        }
    }

    /// The actions that changed concerts after a version, oldest first.
    pub(super) fn changes_after(&self, version: u64) -> impl Iterator<Item = &OperatorAction> {
        let first = self.0.partition_point(|action| action.concerts_version <= version);
        self.0.range(first..).filter(|action| !action.concerts.is_empty())
    }

    /// Number of the oldest action that is kept.
    pub fn first_number(&self) -> u64 {
        self.0.front().map_or(1, |first| first.number)
    }

    /// The actions with a number below `before`, newest first.
    pub fn before(&self, before: u64) -> impl Iterator<Item = &OperatorAction> {
        self.0.range(..self.0.partition_point(|action| action.number < before)).rev()
    }
}

fn shortened(text: &str) -> String {
    let mut characters = text.char_indices().map(|(at, _)| at);
    match characters.find(|at| *at >= ACTION_TEXT_MAX_BYTES) {
        Some(end) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::log_entry::OperatorRequestId;

    #[test]
    fn only_age_removes_actions_and_never_the_latest_ones() {
        let mut actions = OperatorActions::default();
        let (id, order) = (OperatorRequestId(1), OperatorCommand::Transfer { to: None });
        let request = OperatorRequest { id, who: "ann".to_owned(), order };
        let result = CommandResult { changed: true, refused: None, message: String::new() };
        for at_ms in 1..=5 {
            actions.record(Timestamp::from_ms(at_ms), &request, &result, &[], 0);
        }
        for (later_ms, first_number) in [(0, 1), (2, 2), (1_000, 4)] {
            actions.remove_expired(Timestamp::from_ms(ACTIONS_KEPT_MS + later_ms), 2);
            assert_eq!(actions.first_number(), first_number);
        }
    }
}
