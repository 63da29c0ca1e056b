//! The checks before a sale that has a waiting list, personal codes or late codes.

use super::{
    layout::{count_text, duration_text},
    readiness::{CheckOutcome, FixPlace, ReadinessFacts, failed},
};

/// The pace of a region whose nodes name none. Mail services begin with about this limit.
const ASSUMED_MAILS_PER_S: f64 = 10.0;

impl ReadinessFacts<'_> {
    /// One check for each of these that the concert has.
    pub(super) fn access_checks(&self) -> Vec<(&'static str, CheckOutcome)> {
        let definition = &self.order.definition;
        let list = definition.waiting_list_hold_ms.map(|ms| ("Waiting list", self.list(ms)));
        let codes = definition.code_limit().map(|it| ("Personal codes", self.personal_codes(it)));
        let late = definition.codes_before_ms.map(|ms| ("Late codes", self.late_codes(ms)));
        list.into_iter().chain(codes).chain(late).collect()
    }

    fn late_codes(&self, before_ms: u64) -> CheckOutcome {
        if self.order.definition.starts_at.is_none() {
            let fix = "Without a date, tickets get their codes at once.";
            return failed("The concert has no date".to_owned(), fix, None)
                .at(FixPlace::ConcertForm("starts_at"));
        }
        if let Some((region, node)) = self.nodes().find(|(_, node)| !node.sends_mails) {
            let fix = "Buyers there get no link to their codes. Configure [mail] at all nodes.";
            return failed(format!("{} in {region} has no mail server", node.node), fix, None)
                .stopping_buyers();
        }
        if let Some(unknown) = self.lacking("mails", |_| true) {
            return unknown;
        }

        // In the worst case, one node sends a mail for each ticket.
        let paces = self.nodes().map(|(_, node)| node.mails_per_s.unwrap_or(ASSUMED_MAILS_PER_S));
        let pace = paces.reduce(f64::min).unwrap_or(ASSUMED_MAILS_PER_S);
        let sending_ms = (self.sale.total as f64 / pace).ceil() as u64 * 1_000;
        let [before, sending] = [before_ms, sending_ms].map(duration_text);
        let finding = format!("{before} before the doors open; the mails may take {sending}");
        if sending_ms <= before_ms / 2 {
            return CheckOutcome::Passed(finding);
        }
        let fix = "Send the codes earlier, or ask your engineer for a higher pace of mails.";
        failed(finding, fix, None).at(FixPlace::ConcertForm("codes_before_ms"))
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
