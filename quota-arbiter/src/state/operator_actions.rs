//! The operators' actions: a short record of every command. It is part of the replicated state, so
//! it outlasts the compaction of the log, replaced arbiters and archived concerts, and is in
//! backups.

use std::collections::VecDeque;

use arbiter_api::audit::OperatorAction;
use region_api::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::CommandResult;
use crate::{
    limits::{ACTION_TEXT_MAX_BYTES, OPERATOR_ACTIONS_MAX},
    log_entry::{OperatorCommand, OperatorRequest},
};

/// The latest [`OPERATOR_ACTIONS_MAX`] actions, oldest first and numbered without gaps.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct OperatorActions(VecDeque<OperatorAction>);

impl OperatorActions {
    pub(super) fn record(
        &mut self,
        at: Timestamp,
        request: &OperatorRequest,
        result: &CommandResult,
    ) {
        let mut order = match &request.order {
            OperatorCommand::ImportConcerts { definitions } => {
                let names: Vec<_> = definitions.iter().map(|it| &it.concert).collect();
                json!({"import_concerts": {"definitions": names}})
            }
            other => serde_json::to_value(other).unwrap_or_default(),
        };
        for arguments in order.as_object_mut().into_iter().flat_map(|order| order.values_mut()) {
            // Large, and kept with the concert.
            if let Value::Object(arguments) = arguments {
                let large = ["definition", "replaces", "archives"];
                arguments.retain(|name, _| !large.contains(&name.as_str()));
            }
        }
        self.0.push_back(OperatorAction {
            number: self.0.back().map_or(1, |last| last.number + 1),
            at,
            who: request.who.clone(),
            order: shortened(&order.to_string()),
            refused: result.refused.is_some(),
            said: shortened(&result.message),
        });
        if self.0.len() > OPERATOR_ACTIONS_MAX {
            self.0.pop_front();
        }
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
