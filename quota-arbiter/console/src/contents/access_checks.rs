//! The checks before a sale that has a waiting list or personal codes.

use super::{
    layout::{count_text, duration_text},
    readiness::{CheckOutcome, FixPlace, ReadinessFacts, failed},
};

impl ReadinessFacts<'_> {
    /// One check for each of the two that the concert has.
    pub(super) fn access_checks(&self) -> Vec<(&'static str, CheckOutcome)> {
        let definition = &self.order.definition;
        let list = definition.waiting_list_hold_ms.map(|ms| ("Waiting list", self.list(ms)));
        let codes = definition.code_limit().map(|it| ("Personal codes", self.personal_codes(it)));
        list.into_iter().chain(codes).collect()
    }

    fn list(&self, hold_ms: u64) -> CheckOutcome {
        if let Some((region, node)) = self.nodes().find(|(_, node)| !node.sends_mails) {
            let fix = "Nobody can enter the list there. Configure [mail] at all nodes.";
            return failed(format!("{} in {region} has no mail server", node.node), fix, None)
                .stopping_buyers();
        }
        self.lacking("mails", |_| true).unwrap_or_else(|| {
            CheckOutcome::Passed(format!("Offers by mail, with {} to pay", duration_text(hold_ms)))
        })
    }

    fn personal_codes(&self, limit: u16) -> CheckOutcome {
        let definition = &self.order.definition;
        let all: u64 = definition.personal_codes.iter().map(|it| u64::from(it.count)).sum();
        let valid = all.saturating_sub(definition.revoked_code_count());
        if valid == 0 {
            return failed("All are revoked".to_owned(), "Add codes.", None)
                .at(FixPlace::ConcertForm(""));
        }
        let (codes, tickets) = (count_text(valid, "code"), count_text(limit.into(), "ticket"));
        let has_shared = definition.codes.iter().any(|it| it.presale || !it.tiers.is_empty());
        let shared = if has_shared { "; the shared codes have no such limit" } else { "" };
        CheckOutcome::Passed(format!("{codes}, each for up to {tickets}{shared}"))
    }
}
