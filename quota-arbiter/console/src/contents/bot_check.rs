//! The check before a sale of what a place in the queue costs a program.

use arbiter_api::advice;
use region_api::wire::{ConcertDefinition, DrawPer, ServerFindingKind};

use super::readiness::{CheckOutcome, FixPlace, ReadinessFacts, failed};

impl ReadinessFacts<'_> {
    pub(super) fn bots(&self) -> CheckOutcome {
        let definition = &self.order.definition;
        let passed = |text: &str| CheckOutcome::Passed(text.to_owned());
        if definition.human_check {
            return self.human_check();
        }
        if !definition.guests {
            return passed("Buyers need an account");
        }
        if needs_personal_code(definition) {
            return passed("Buyers need a personal code");
        }

        // This matters only if the sale may sell out, so it is not among the things to fix.
        let fix = "If this may sell out, tick \"Check for bots\", which needs [human_check] at all \
                   nodes:";
        let command = advice::about(advice::HUMAN_CHECK_ON, self.order.concert);
        failed("A program can join as any number of guests".to_owned(), fix, Some(&command))
    }

    fn human_check(&self) -> CheckOutcome {
        if let Some((region, node)) = self.nodes().find(|(_, node)| !node.checks_humans) {
            let fix = "Nobody can join there. Ask your engineer to add [human_check] to the \
                       installation, or turn the check off.";
            return failed(
                format!("{} in {region} has no keys for the check", node.node),
                fix,
                None,
            )
            .at(FixPlace::ConcertForm("human_check"));
        }
        for (region, node) in self.nodes() {
            if node.findings.iter().any(|it| it.kind == ServerFindingKind::HumanCheck) {
                let (finding, fix) = (format!("The check fails in {region}"), "See why:");
                return failed(finding, fix, Some(advice::DOCTOR)).stopping_buyers();
            }
        }
        self.lacking("the check", |_| true)
            .unwrap_or_else(|| CheckOutcome::Passed("Buyers pass a check for humans".to_owned()))
    }
}

/// A presale alone does not count: guests can join after it.
fn needs_personal_code(definition: &ConcertDefinition) -> bool {
    let is_drawn_by_code = definition.draw.as_ref().is_some_and(|it| it.per == DrawPer::Code);
    let times = definition.public_opens_at.zip(definition.sale_ends_at());
    let is_never_public = times.is_some_and(|(public, end)| public >= end)
        || definition.tiers.iter().all(|tier| tier.hidden);
    !definition.personal_codes.is_empty() && (is_drawn_by_code || is_never_public)
}
