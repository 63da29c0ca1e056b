//! The actions of simulated buyers after their purchase: they return a ticket, show it at the door,
//! or keep it. A drill scans all these tickets at its end.

use crate::buyer_client::{CallError, DoorResponse};
use parking_lot::Mutex;
use std::collections::HashMap;
use std::time::Instant;

/// A buyer's action with one ticket.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TicketAction {
    /// Gives it back for a refund.
    Return,
    /// Is admitted with it.
    Scan,
    /// Only reads its code.
    Keep,
}

impl TicketAction {
    /// One buyer in seven has each action.
    pub(crate) fn of_buyer(number: u64) -> Option<Self> {
        [Self::Return, Self::Scan, Self::Keep].get((number % 7) as usize).copied()
    }

    /// Whether this is the right answer to a scan after the action.
    pub fn leads_to(self, door: &DoorResponse) -> bool {
        match self {
            Self::Return => !door.valid && door.reason.as_deref() == Some("void"),
            Self::Scan => door.valid && !door.first_use,
            Self::Keep => door.valid && door.first_use,
        }
    }
}

/// One action and its result.
#[derive(Debug, Clone)]
pub struct TicketUse {
    /// Signed id of the order.
    pub reservation: String,
    /// Id of the ticket.
    pub ticket: String,
    /// The buyer's action.
    pub action: TicketAction,
    /// Time at which the buyer saw the ticket first.
    pub begun_at: Instant,
    /// The ticket's code, or why the action failed.
    pub code: Result<String, CallError>,
}

/// The actions of all buyers of a crowd.
pub struct TicketUses {
    door_tokens: Vec<String>,
    uses: Mutex<Vec<TicketUse>>,
    /// Codes by ticket id, also of tickets whose action failed.
    codes: Mutex<HashMap<String, String>>,
    /// Times of the answers to successful returns and scans, by ticket id.
    changes: Mutex<HashMap<String, Instant>>,
}

impl TicketUses {
    /// `door_tokens`: one for each region, in the order of the load target.
    pub fn new(door_tokens: Vec<String>) -> Self {
        let (uses, codes, changes) = Default::default();
        Self { door_tokens, uses, codes, changes }
    }

    /// The door staff's token in the region with this index.
    pub fn door_token(&self, region: usize) -> &str {
        &self.door_tokens[region]
    }

    pub(crate) fn add(&self, ticket_use: TicketUse) {
        if ticket_use.code.is_ok() && ticket_use.action != TicketAction::Keep {
            self.changes.lock().insert(ticket_use.ticket.clone(), Instant::now());
        }
        self.uses.lock().push(ticket_use);
    }

    /// Time at which a region confirmed the return or the scan of a ticket.
    pub fn changed_at(&self, ticket: &str) -> Option<Instant> {
        self.changes.lock().get(ticket).copied()
    }

    pub(crate) fn note_code(&self, ticket: &str, code: &str) {
        self.codes.lock().insert(ticket.to_owned(), code.to_owned());
    }

    /// The code of a ticket, if its buyer could read it.
    pub fn code_of(&self, ticket: &str) -> Option<String> {
        self.codes.lock().get(ticket).cloned()
    }

    /// Removes and returns the actions so far.
    pub fn take(&self) -> Vec<TicketUse> {
        std::mem::take(&mut *self.uses.lock())
    }
}

#[cfg(test)]
mod tests {
    use super::TicketAction::*;
    use super::*;

    #[test]
    fn each_action_has_one_right_answer_at_the_door() {
        for (valid, first_use, reason, right_after) in [
            (true, true, None, Some(Keep)),
            (true, false, None, Some(Scan)),
            (false, false, Some("void"), Some(Return)),
            (false, false, Some("unknown"), None),
        ] {
            let door = DoorResponse { valid, first_use, reason: reason.map(str::to_owned) };
            for action in [Return, Scan, Keep] {
                assert_eq!(action.leads_to(&door), right_after == Some(action), "{door:?}");
            }
        }
    }
}
