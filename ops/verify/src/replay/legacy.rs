//! The rules of release afaddab where they differ: a draining region got no grants, a definition
//! created its pools at once, and a dispute ended its order.

use super::LogReplay;
use crate::arbiter_log::{LoggedEntry, LoggedOrder, LoggedRequest};
use arbiter_api::TicketPlace;
use arbiter_api::concerts::legacy::{check_change, is_ignored_grant};
use quota_protocol::ConcertId;
use region_api::wire::ConcertDefinition;
use region_api::wire::reversal::{PaymentReversal, ReversalStatus};

/// Applies a converted entry. Returns false, and does nothing, if the present rules hold for it.
pub(super) fn apply_entry(replay: &mut LogReplay, entry: &LoggedEntry) -> bool {
    match entry {
        LoggedEntry::Quota(commands) => {
            for command in commands {
                if !is_ignored_grant(&replay.issuer, command) {
                    replay.apply(command);
                }
            }
        }
        LoggedEntry::Request(LoggedRequest { id, order, .. }) => match order {
            LoggedOrder::PutConcert { concert, definition }
                if replay.handled_requests.insert(id.to_string()) =>
            {
                put_concert(replay, *concert, definition);
            }
            LoggedOrder::Move { to: TicketPlace::Region(region), .. }
                if replay.issuer.is_draining(region) =>
            {
                replay.handled_requests.insert(id.to_string());
            }
            _ => return false,
        },
        _ => return false,
    }
    true
}

fn put_concert(replay: &mut LogReplay, concert: ConcertId, definition: &ConcertDefinition) {
    let before = replay.concerts.get(&concert);
    if before.is_none_or(|before| check_change(definition, before).is_ok()) {
        replay.store_definition(concert, definition.clone(), definition.sale_opens_at);
    }
}

/// The money that the seller keeps of an order that was undone at the provider. Release afaddab
/// undid an order when a dispute began, whoever won it. A refund that did not arrive is still owed.
pub(crate) fn won_in_disputes(reversals: &[PaymentReversal]) -> i64 {
    if reversals.iter().any(|it| it.status.is_unpaid_refund()) {
        return 0;
    }
    reversals.iter().filter(|it| it.status == ReversalStatus::DisputeWon).map(|it| it.amount).sum()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::arbiter_log::{ArbiterLog, ReplayBase};
    use arbiter_api::CommittedLogItem;
    use serde_json::{Value, json};

    #[test]
    fn a_won_dispute_is_the_sellers_money_unless_a_refund_failed() {
        for (other, expected) in [("succeeded", 400), ("dispute_lost", 400), ("failed", 0)] {
            let reversals = json!([
                {"id": "1", "amount": 400, "status": "dispute_won"},
                {"id": "2", "amount": 100, "status": other},
            ]);
            let reversals: Vec<PaymentReversal> = serde_json::from_value(reversals).unwrap();
            assert_eq!(won_in_disputes(&reversals), expected, "{other}");
        }
    }

    #[test]
    fn the_log_of_afaddab_leads_to_the_state_in_its_backup() {
        let log = include_str!("../../../../quota-arbiter/tests/afaddab/log.json");
        let mut entries: Vec<CommittedLogItem> = serde_json::from_str(log).unwrap();
        for item in &mut entries {
            item.converted = true;
        }
        let base = ReplayBase::default();
        let log = ArbiterLog { id: 1, base, first_index: 2, entries, read_to: u64::MAX };
        let mut replay = LogReplay::from(&log.base);
        replay.advance(&log, u64::MAX).unwrap();

        let backup = include_str!("../../../../quota-arbiter/tests/afaddab/backup.json");
        let backup: Value = serde_json::from_str(backup).unwrap();
        let snapshot: Value = serde_json::from_str(backup["snapshot"].as_str().unwrap()).unwrap();
        assert_eq!(json!(replay.issuer), snapshot["state"]["issuer"]);
        let definitions = json!(replay.concerts);
        for (name, order) in snapshot["state"]["concerts"].as_object().unwrap() {
            assert_eq!(definitions[name], order["definition"]);
        }
    }
}
