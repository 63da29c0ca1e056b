//! A buyer who leaves the queue, and what the region knows of that.
//!
//! Half of the buyers give an address, so their holds are mailed and last whole. No mail brings
//! anybody back: an address only costs time here. A tenth of the leavers come back once by
//! themselves, as in `load --patience`. A tenth of those who see a hold do not pay.

use std::ops::Range;

use sale::{
    overload::OverloadLevel,
    presence::{QUEUE_WAIT_MAX_MS, READER_POLLS_AFTER_MS, TimeThere, UNSEEN_HOLD_MS, is_late_hold},
    waiting::{ChanceLevel, TierOutlook, best_chance},
};

use crate::random::SeededRandom;

const HOLD_MS: u64 = 600_000;
/// Time from the opening of a payment to the sale.
const PAYING_MS: u64 = 120_000;
/// As in a node: the buyers ahead from which a place is far back.
const FAR_BACK_AHEAD: u64 = 2_000;
/// As in a node: the time for which a new row of the deferred queue counts as there.
const NEW_ROW_THERE_MS: u64 = 270_000;

pub(super) struct LeavingBuyer {
    pub(super) joined_ms: u64,
    pub(super) leaves_ms: u64,
    /// Empty for most buyers.
    pub(super) comeback_ms: Range<u64>,
    /// The column `there_until` of the deferred queue.
    pub(super) there_until_ms: u64,
    has_address: bool,
    pays: bool,
    /// A node extends each hold by up to 5 %.
    hold_ms: u64,
    pause_ms: u64,
    poll_due_ms: u64,
    /// From the latest answer.
    link: Option<DocumentLink>,
}

/// The progress document replaces polls for some time, unless the buyer moves far ahead.
#[derive(Clone, Copy)]
struct DocumentLink {
    until_ms: u64,
    ahead_min: u64,
}

/// The course of a hold, unless it gives way.
pub(super) struct PlannedHold {
    pub(super) ends_ms: u64,
    pub(super) is_paid: bool,
    /// While it may give way.
    pub(super) unseen_ms: Range<u64>,
}

impl LeavingBuyer {
    pub(super) fn new(joined_ms: u64, patience_ms: u64, random: &mut SeededRandom) -> Self {
        let leaves_ms = joined_ms + random.exponential(patience_ms);
        let returns_ms = leaves_ms + random.between(patience_ms / 3, patience_ms);
        let comeback_ms = returns_ms..returns_ms + random.exponential(patience_ms);
        Self {
            joined_ms,
            leaves_ms,
            comeback_ms: if random.per_mille(100) { comeback_ms } else { 0..0 },
            there_until_ms: joined_ms + QUEUE_WAIT_MAX_MS + NEW_ROW_THERE_MS,
            has_address: random.per_mille(500),
            pays: random.per_mille(900),
            hold_ms: HOLD_MS + random.below(HOLD_MS / 20),
            pause_ms: 0,
            // Earlier polls leave no sign of life.
            poll_due_ms: joined_ms + QUEUE_WAIT_MAX_MS,
            link: None,
        }
    }

    pub(super) fn is_present(&self, now_ms: u64) -> bool {
        now_ms < self.leaves_ms || self.comeback_ms.contains(&now_ms)
    }

    /// Polls as late as a client may, or reads the document as `queue.js` does.
    pub(super) fn poll(&mut self, now_ms: u64, outlook: &TierOutlook) {
        if now_ms < self.poll_due_ms || !self.is_present(now_ms) {
            return;
        }
        let ahead = outlook.wanted_before;
        if self.link.is_none_or(|link| now_ms >= link.until_ms || ahead < link.ahead_min) {
            let is_far_back =
                ahead >= FAR_BACK_AHEAD && best_chance(1, [*outlook]) == ChanceLevel::Slight;
            let pace = if is_far_back { OverloadLevel::High } else { OverloadLevel::Normal };
            self.pause_ms = pace.poll_after_ms(Some(ahead), HOLD_MS);
            self.link = is_far_back.then_some(DocumentLink {
                until_ms: now_ms + READER_POLLS_AFTER_MS,
                ahead_min: FAR_BACK_AHEAD.max(ahead / 2),
            });

            let time = TimeThere::after_answer(self.pause_ms, is_far_back);
            if self.there_until_ms < now_ms + time.owed_ms {
                self.there_until_ms = now_ms + time.stored_ms;
            }
        }
        self.poll_due_ms = now_ms + self.pause_ms * 13 / 10;
    }

    /// For a hold that is made now, and can be paid from `opens_ms` on. A buyer who is on the page
    /// sees it at once.
    pub(super) fn plan_hold(&self, now_ms: u64, opens_ms: u64) -> PlannedHold {
        let seen_ms = match self.comeback_ms.start {
            _ if self.is_present(now_ms) => now_ms,
            returns_ms if returns_ms > now_ms => returns_ms,
            _ => u64::MAX,
        };
        let paid_ms = seen_ms.max(opens_ms).saturating_add(PAYING_MS);
        let expires_ms = opens_ms + self.hold_ms;
        let is_paid = self.pays && paid_ms <= expires_ms;
        let may_give_way = !self.has_address && is_late_hold(self.joined_ms, now_ms);
        PlannedHold {
            ends_ms: if is_paid { paid_ms } else { expires_ms },
            is_paid,
            unseen_ms: if may_give_way { opens_ms + UNSEEN_HOLD_MS..seen_ms } else { 0..0 },
        }
    }
}
