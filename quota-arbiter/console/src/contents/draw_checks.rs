//! The checks that the readiness list adds for a concert with a draw.

use arbiter_api::advice;
use arbiter_state::state::draw_of;
use region_api::wire::{DrawPer, DrawSettings};

use super::{
    layout::duration_text,
    readiness::{CheckOutcome, FixPlace, ReadinessFacts, failed},
};
use crate::limits::{BALLOT_ENTRY_MS, BALLOT_HOLD_MS_MIN, DRAW_STEP_MS_MIN};

const CHANGE: Option<&str> = Some(advice::CONCERT_CHANGE);
const FORM: FixPlace = FixPlace::ConcertForm("");

impl ReadinessFacts<'_> {
    /// None for a concert without a draw.
    pub(super) fn draw_checks(&self) -> Vec<(&'static str, CheckOutcome)> {
        let Some(draw) = draw_of(self.order) else { return Vec::new() };
        vec![
            ("Draw", self.draw_times(&draw)),
            ("Entrants", self.entrants(&draw)),
            ("Beacon", self.beacon()),
        ]
    }

    fn draw_times(&self, draw: &DrawSettings) -> CheckOutcome {
        let definition = &self.order.definition;
        let entry_ms = draw.entry_closes_at.ms().saturating_sub(draw.entry_opens_at.ms());
        let seal_ms = draw.draw_at.ms().saturating_sub(draw.entry_closes_at.ms());
        let pays_by_hand = !draw.save_card && !definition.is_free();

        let (finding, fix) = if entry_ms < DRAW_STEP_MS_MIN {
            (
                format!("The entry lasts only {}", duration_text(entry_ms)),
                "That is a race again, which slow connections lose. Open it earlier.",
            )
        } else if seal_ms < DRAW_STEP_MS_MIN {
            (
                format!("Regions have only {} to seal their lists", duration_text(seal_ms)),
                "A list that is sealed after the draw proves nothing. Leave a minute or more.",
            )
        } else if draw.wait_ms < DRAW_STEP_MS_MIN && self.sale.regions.len() > 1 {
            (
                format!("Reserves wait only {} for winners", duration_text(draw.wait_ms)),
                "They could get tickets that are on their way to a winner. Wait a minute or more.",
            )
        } else if entry_ms >= BALLOT_ENTRY_MS
            && definition.hold_ms < BALLOT_HOLD_MS_MIN
            && pays_by_hand
        {
            (
                format!("Winners have only {} to pay", duration_text(definition.hold_ms)),
                "After so long an entry, most learn of their win by mail. Hold their tickets for \
                 hours, or save their cards.",
            )
        } else {
            let [opens, closes, at] = [draw.entry_opens_at, draw.entry_closes_at, draw.draw_at]
                .map(|at| definition.time_text(at));
            return CheckOutcome::Passed(format!("Entry from {opens} to {closes}, draw {at}"));
        };
        failed(finding, fix, CHANGE).at(FORM)
    }

    fn entrants(&self, draw: &DrawSettings) -> CheckOutcome {
        let unit = match draw.per {
            DrawPer::User if self.order.definition.guests => {
                let fix = "Every new guest gets a number of their own, at no cost. Before the \
                           entry opens, demand accounts, or draw one number per card.";
                return failed("One person can enter many times".to_owned(), fix, CHANGE).at(FORM);
            }
            DrawPer::User => "account",
            DrawPer::Card => "card",
            DrawPer::Code => "personal code",
            DrawPer::Identity => "identity document; only a check at the door exposes false ones",
        };
        CheckOutcome::Passed(format!("One number per {unit}"))
    }

    fn beacon(&self) -> CheckOutcome {
        if let Some((region, node)) = self.nodes().find(|(_, node)| node.beacon.is_none()) {
            let fix = "It understands no answer of the arbiters. Upgrade it.";
            return failed(format!("{} in {region} knows no draws", node.node), fix, None)
                .stopping_buyers();
        }
        let beacons = || {
            self.nodes().filter_map(|(region, node)| Some((region, node, node.beacon.as_ref()?)))
        };
        if let Some((first, _, expected)) = beacons().next()
            && let Some((region, node, _)) = beacons().find(|(.., it)| it.key != expected.key)
        {
            let fix = "Regions would draw different winners. Give all nodes the same \
                       beacon.public_key, or none for quicknet.";
            let finding =
                format!("{} in {region} has another key than a node in {first}", node.node);
            return failed(finding, fix, None).stopping_buyers();
        }

        let is_quicknet = beacons().all(|(.., beacon)| beacon.is_quicknet);
        let is_rehearsal =
            self.nodes().all(|(_, node)| !node.provider.is_live && !node.provider.is_absent);
        if !is_quicknet && !is_rehearsal {
            let fix = "Its owner could know the winners beforehand, and verifiers refuse it. \
                       Remove [beacon] from the configuration of all nodes.";
            return failed("The beacon is not drand's quicknet".to_owned(), fix, None);
        }
        if let Some((region, node, _)) = beacons().find(|(.., it)| it.answers == Some(false)) {
            let fix = "The draw waits for it. Check beacon.urls, and whether nodes may call them.";
            return failed(format!("{} in {region} gets no valid round", node.node), fix, None)
                .stopping_buyers();
        }

        let lacking = self.lacking("the beacon", |node| {
            node.beacon.as_ref().is_some_and(|beacon| beacon.answers.is_some())
        });
        let name =
            if is_quicknet { "drand's quicknet" } else { "A test beacon, for test payments," };
        lacking.unwrap_or_else(|| CheckOutcome::Passed(format!("{name} answers in all regions")))
    }
}
