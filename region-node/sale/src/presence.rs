//! A free ticket goes to the earliest buyer who is there. Whoever was away keeps the place.
//!
//! `docs/design/presence.md` has the rules. These are their times, and the choices that need no
//! database.

use crate::early_rejection::min_quantity;
use crate::tickets_by_tier::TicketsByTier;
use crate::waiting_list::{ListSurvey, ListWish, WishStage};
use common_api::product_numbers::{ProductNo, unpack_products};

/// Time after a missed poll from which its buyer is away: three polls of a hidden tab, or a tunnel.
pub(crate) const AWAY_AFTER_MS: u64 = 180_000;
/// Time after which a reader of the progress document polls in any case, as in `queue.js`.
pub const READER_POLLS_AFTER_MS: u64 = 300_000;
/// A sign of life is stored for at least this much longer than needed, so that the next polls
/// write nothing. At the head of the queue, an absence is still known within four minutes.
const SIGN_SLACK_MIN_MS: u64 = 45_000;
/// Time after which an unseen hold gives way: nearly two of the longest pauses between polls.
pub const UNSEEN_HOLD_MS: u64 = 150_000;
/// A hold that is made this soon after the join never gives way: its buyer may lock the phone.
pub(crate) const EARLY_HOLD_MS: u64 = 120_000;
/// Time for which tickets stay free before an away buyer gets them. Other regions and the waiting
/// list take theirs within seconds, also after an election.
pub const UNWANTED_AFTER_MS: u64 = 15_000;
/// Wait after which a request moves to the deferred queue, where its polls are noted. Most requests
/// of a rush are decided sooner, and the move does not compete with the opening.
pub const QUEUE_WAIT_MAX_MS: u64 = 30_000;

/// How long a buyer counts as there after a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TimeThere {
    /// The least that the buyer is owed.
    pub owed_ms: u64,
    /// What is stored if the stored time is less than that.
    pub stored_ms: u64,
}

impl TimeThere {
    /// For an answer that asks for a poll after `pause_ms`. Clients add up to 30 % to that. With a
    /// link to the progress document, reading it replaces the polls for five minutes.
    pub fn after_answer(pause_ms: u64, has_link: bool) -> Self {
        let reading_ms = if has_link { READER_POLLS_AFTER_MS } else { 0 };
        let owed_ms = reading_ms + pause_ms * 13 / 10 + AWAY_AFTER_MS;
        Self { owed_ms, stored_ms: owed_ms + SIGN_SLACK_MIN_MS.max(2 * pause_ms) }
    }
}

/// Whether a hold that is made now gives way unless its buyer sees it.
pub fn is_late_hold(arrival_ms: u64, now_ms: u64) -> bool {
    now_ms.saturating_sub(arrival_ms) > EARLY_HOLD_MS
}

/// The part of the unsold tickets that waiting buyers may hope for: twice the usual unpaid share,
/// as for the chance `unlikely`, and at least one order.
pub fn hoped_for(unsold: u64, order_max: u16) -> u64 {
    (unsold * 2 / 5).max(order_max.into()).min(unsold)
}

/// Takes the tickets for a request from the first of its products that has enough. Returns whether
/// there is one.
pub fn take(stock: &mut TicketsByTier, tiers: &[u8], need: u16) -> bool {
    let found = unpack_products(tiers).find(|&it| stock.in_product(it) >= need.into());
    found.inspect(|&product| stock.subtract(product, need)).is_some()
}

/// The pools that buyers who are there, or the entries of a list, could use.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct AwaitedPools(u64);

impl AwaitedPools {
    /// Counts the wishes of all regions that fit `stock`. Entries count only if the concert still
    /// `has_list`.
    pub fn of(survey: &ListSurvey, stock: &TicketsByTier, has_list: bool) -> Self {
        let waits = |wish: &&ListWish| match wish.stage {
            WishStage::Queued => true,
            WishStage::Called => wish.quantity > 0,
            WishStage::Waiting => has_list,
            WishStage::Skipped => false,
        };
        let lists = std::iter::once(&survey.own).chain(&survey.others);
        let mut awaited = 0;
        for wish in lists.flat_map(|list| &list.wishes).filter(waits) {
            let need = u64::from(min_quantity(wish.quantity, wish.any_quantity));
            let fits = |product: &ProductNo| stock.in_product(*product) >= need;
            for product in unpack_products(&wish.tiers).filter(fits) {
                awaited |= bits(survey.passes.of(product));
            }
        }
        Self(awaited)
    }

    /// Whether one of these pools is awaited.
    pub fn has_any(self, pools: &[u8]) -> bool {
        self.0 & bits(pools) != 0
    }
}

fn bits(pools: &[u8]) -> u64 {
    pools.iter().fold(0, |bits, &pool| bits | 1_u64.unbounded_shl(pool.into()))
}
