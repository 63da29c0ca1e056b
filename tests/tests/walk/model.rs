//! The model of a walk: the stock of its concerts, and what each person has asked for and owns.

use crate::breach::{Checked, Rule};
use crate::clients::{Caller, REGIONS};
use crate::days::{Day, Timing};
use crate::setup::{PASS, TIERS, pools};
use crate::stock::{Place, TierLayout, TierStock};
use region_api::{OrderNumber, ReservationId, Timestamp};
use std::fmt;
use std::time::Instant;

/// Begins the placeholder for a code that its owner has not seen.
pub(crate) const UNSEEN_CODE: &str = "unseen-";

pub(crate) fn is_seen(code: &str) -> bool {
    !code.starts_with(UNSEEN_CODE)
}

/// Whether owners get the codes of their tickets.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CodeDelivery {
    NeverShown,
    Shown,
    HiddenAgain,
}

/// One concert of a walk.
#[derive(Default)]
pub(crate) struct Night {
    pub(crate) name: String,
    pub(crate) tiers: Vec<TierStock>,
    pub(crate) waitlist_factor: Option<usize>,
    pub(crate) is_cancelled: bool,
    pub(crate) was_paused: bool,
    /// The times of `A` and `B`, if they have any.
    pub(crate) days: Vec<Day>,
    pub(crate) is_train: bool,
    pub(crate) has_new_venue: bool,
    /// Whether `doors_open_at` has passed.
    pub(crate) has_opened_doors: bool,
}

/// The content of a join.
#[derive(Debug, Clone, Default)]
pub(crate) struct Wish {
    pub(crate) night: usize,
    pub(crate) region: usize,
    pub(crate) tiers: Vec<usize>,
    pub(crate) quantity: usize,
    pub(crate) any_quantity: bool,
    /// A code with a limit, for a lower price.
    pub(crate) discount: Option<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum OrderState {
    /// An entry of the draw, or a later join, to which nothing is owed yet.
    AwaitsDraw,
    Queued,
    /// Queued, while its buyer does not poll. Nothing is owed to it.
    Silent,
    /// Refused as sold out, and the model has not judged that yet.
    Refused,
    Held,
    Sold,
    /// Cancelled in the queue, where it may still count for the bound of the deferred queue.
    Left,
    Ended,
}

/// A join, and what became of it.
pub(crate) struct Order {
    pub(crate) person: usize,
    pub(crate) buyer: Caller,
    pub(crate) wish: Wish,
    /// The signed id; empty if the join was refused at once.
    pub(crate) id: String,
    pub(crate) state: OrderState,
    pub(crate) polled_at: Instant,
    /// By tier, the other joins of its region that may be ahead of it.
    pub(crate) ahead: Vec<usize>,
    /// The result in the receipt of the draw, such as `won`.
    pub(crate) draw_result: Option<String>,
    /// From the hold on: its tier, and its positions in that tier's stock.
    pub(crate) tier: usize,
    pub(crate) places: Vec<usize>,
    /// The positions of a pass in its second tier.
    pub(crate) second_places: Vec<usize>,
    pub(crate) email: Option<String>,
    pub(crate) has_names: bool,
    /// The card that has paid it, if others may use that too.
    pub(crate) card: Option<&'static str>,
    /// Whether its day has moved while it was sold to this address.
    pub(crate) is_owed_move_mail: bool,
}

pub(crate) struct Ticket {
    pub(crate) id: String,
    /// Index of its order, and its own index in that order.
    pub(crate) order: usize,
    pub(crate) position: usize,
    pub(crate) price: u64,
    /// What has gone back of the price while the ticket stayed valid.
    pub(crate) refunded_part: u64,
    /// The owner, unless that is the buyer.
    pub(crate) given_to: Option<Caller>,
    pub(crate) owner_email: Option<String>,
    pub(crate) former_codes: Vec<String>,
    pub(crate) record: DoorRecord,
    /// The backup region's record, while the regions are cut off from each other.
    pub(crate) copy: Option<DoorRecord>,
    /// Whether `copy` is from a time when the owner had an address.
    pub(crate) has_copied_link: bool,
    /// The days on which the backup region has admitted the code of `copy`.
    pub(crate) unreported_days: Vec<usize>,
    pub(crate) wrong_admissions: usize,
}

/// A region's knowledge of a ticket.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct DoorRecord {
    pub(crate) code: String,
    pub(crate) name: Option<String>,
    pub(crate) state: TicketState,
    /// The days on which it has admitted, in that order.
    pub(crate) used_days: Vec<usize>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum TicketState {
    Unused,
    Used,
    /// Voided by staff, and still sold.
    Blocked,
    /// Refunded.
    Void,
}

/// The model's judgement of a `sold_out` that breaks no rule.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum RefusalVerdict {
    Fair,
    /// Fair unless the region knew of restocked tickets. A later join must get them.
    Outdated,
}

impl Night {
    pub(crate) fn can_serve(&self, wish: &Wish) -> bool {
        let fits = |tier: usize| self.is_on_sale(tier) && self.largest_order(tier) >= wish.least();
        wish.tiers.iter().copied().any(fits)
    }

    /// The days or legs of a tier or of the pass; none if it has no times.
    pub(crate) fn days_of(&self, tier: usize) -> impl Iterator<Item = &Day> {
        pools(tier).filter_map(|day| self.days.get(day))
    }

    pub(crate) fn is_on_sale(&self, tier: usize) -> bool {
        !self.is_cancelled && self.days_of(tier).all(Day::is_on_sale)
    }

    /// Whether a door may admit a ticket without a connection. A pass has lost its cancelled days.
    pub(crate) fn are_doors_open(&self, tier: usize) -> bool {
        let has_begun = |day: &Day| day.timing != Timing::Ahead && !day.is_cancelled;
        self.has_opened_doors || self.days_of(tier).any(has_begun)
    }

    /// The departure of a trip, or the end of a ticket's first window.
    pub(crate) fn sale_end(&self, tier: usize) -> Option<Timestamp> {
        self.days_of(tier).next().map(|day| if self.is_train { day.from } else { day.until })
    }

    /// The day for which a ticket admits now. One without windows has a single, endless day.
    pub(crate) fn open_day(&self, tier: usize) -> Option<usize> {
        if self.is_train || self.days_of(tier).next().is_none() {
            return Some(0);
        }
        let is_open = |day: &Day| day.timing == Timing::Open && !day.is_cancelled;
        pools(tier).find(|day| is_open(&self.days[*day]))
    }

    /// The stock of a tier, or those of the pass.
    pub(crate) fn stocks(&self, tier: usize) -> impl Iterator<Item = &TierStock> {
        self.tiers[pools(tier)].iter()
    }

    /// The most free tickets that one order can get.
    pub(crate) fn largest_order(&self, tier: usize) -> usize {
        self.stocks(tier).map(|stock| stock.largest_order(&stock.free())).min().unwrap()
    }

    pub(crate) fn set(&mut self, order: &Order, state: Place) {
        for (pool, places) in order.places_by_pool() {
            self.tiers[pool].set(places, state);
        }
    }

    /// Each wished tier must have too few unsold tickets, or a full deferred queue of its own. For
    /// the pass, one of its tiers is enough.
    pub(crate) fn judge_refusal(&self, wish: &Wish, ahead: &[usize]) -> Checked<RefusalVerdict> {
        let is_fair = |unsold: fn(&TierStock) -> Vec<usize>| {
            let is_short = |tier: usize| {
                let unsold = unsold(&self.tiers[tier]);
                self.tiers[tier].largest_order(&unsold) < wish.least()
                    || self.waitlist_factor.is_some_and(|it| ahead[tier] >= it * unsold.len())
            };
            wish.tiers.iter().all(|&tier| pools(tier).any(is_short))
        };
        if is_fair(TierStock::unsold) {
            return Ok(RefusalVerdict::Fair);
        }
        Rule::SOLD_OUT.require(
            is_fair(TierStock::unsold_without_restocked),
            format_args!("{wish}, behind {ahead:?} joins for the tiers of {self}"),
        )?;
        Ok(RefusalVerdict::Outdated)
    }
}

impl Wish {
    pub(crate) fn least(&self) -> usize {
        if self.any_quantity { 1 } else { self.quantity }
    }

    /// Whether it competes for the stock of this tier, or of the pass.
    pub(crate) fn competes_for(&self, tier: usize) -> bool {
        self.tiers.iter().copied().flat_map(pools).any(|pool| pools(tier).contains(&pool))
    }
}

impl Order {
    pub(crate) fn path(&self, below: &str) -> String {
        format!("/v1/reservations/{}{below}", self.id)
    }

    pub(crate) fn number(&self) -> OrderNumber {
        OrderNumber::of(&ReservationId::parse_unverified(&self.id).unwrap())
    }

    pub(crate) fn entry(&self) -> i64 {
        ReservationId::parse_unverified(&self.id).unwrap().entry.to_i64()
    }

    pub(crate) fn places_by_pool(&self) -> impl Iterator<Item = (usize, &Vec<usize>)> {
        pools(self.tier).zip([&self.places, &self.second_places])
    }

    pub(crate) fn is_open(&self) -> bool {
        matches!(self.state, OrderState::AwaitsDraw | OrderState::Queued | OrderState::Held)
    }

    pub(crate) fn is_queued(&self) -> bool {
        self.state == OrderState::Queued
    }

    pub(crate) fn has_draw_result(&self, results: &[&str]) -> bool {
        self.draw_result.as_deref().is_some_and(|result| results.contains(&result))
    }
}

impl Ticket {
    pub(crate) fn is_void(&self) -> bool {
        self.record.state == TicketState::Void
    }

    pub(crate) fn replace_code(&mut self, code: String) -> Checked {
        Rule::ANSWER.require(code != self.record.code, "the former code is still the ticket's")?;
        self.former_codes.push(std::mem::replace(&mut self.record.code, code));
        Ok(())
    }

    /// Enters the code after a new name or address. Returns the former one if it was replaced.
    pub(crate) fn renew_code(
        &mut self,
        code: String,
        are_doors_open: bool,
    ) -> Checked<Option<String>> {
        if are_doors_open {
            Rule::DOORS_OPEN.require(code == self.record.code, "the code has changed")?;
            return Ok(None);
        }
        self.replace_code(code)?;
        Ok(self.former_codes.last().cloned())
    }

    /// The owner sees the present code, perhaps not for the first time.
    pub(crate) fn learn_code(&mut self, code: String) -> Checked {
        let known = std::mem::replace(&mut self.record.code, code.clone());
        Rule::CODE_COMES.require(!is_seen(&known) || known == code, "the code has changed")?;
        if let Some(copy) = self.copy.as_mut().filter(|copy| copy.code == known) {
            copy.code = code;
        }
        Ok(())
    }

    /// What the seller keeps of its price.
    pub(crate) fn kept(&self) -> u64 {
        if self.is_void() { 0 } else { self.price - self.refunded_part }
    }
}

impl DoorRecord {
    /// The record of the backup region, which gets no names.
    pub(crate) fn copied(&self) -> Self {
        Self { name: None, ..self.clone() }
    }

    /// Returns whether the code admits its holder. Without a day, all its doors are closed.
    pub(crate) fn scan(&mut self, code: &str, day: Option<usize>) -> bool {
        let admits = matches!(self.state, TicketState::Unused | TicketState::Used)
            && self.code == code
            && day.is_some_and(|day| !self.used_days.contains(&day));
        if admits {
            self.state = TicketState::Used;
            self.used_days.extend(day);
        }
        admits
    }
}

impl fmt::Display for Night {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.name)?;
        TIERS.iter().zip(&self.tiers).try_for_each(|(name, stock)| write!(f, " {name}{stock}"))
    }
}

impl fmt::Display for Wish {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { quantity, night, .. } = self;
        let tiers = Vec::from_iter(self.tiers.iter().map(|tier| TIERS[*tier])).join(" or ");
        let region = REGIONS[self.region];
        let up_to = if self.any_quantity { "up to " } else { "" };
        write!(f, "{up_to}{quantity} of {tiers} on night {night} in {region}")?;
        self.discount.iter().try_for_each(|code| write!(f, " with {code}"))
    }
}

#[test]
fn only_the_stock_and_the_deferred_queue_of_the_wished_tiers_justify_a_refusal() {
    use RefusalVerdict::{Fair, Outdated};
    let layouts = [TierLayout::Standing(3), TierLayout::Rows(vec![2, 2])];
    let mut tiers = Vec::from_iter(layouts.iter().map(TierStock::new));
    tiers[0].restock(&[0]);
    let night = Night { tiers, waitlist_factor: Some(1), ..Night::default() };
    for (tiers, quantity, ahead, expected) in [
        (vec![0], 2, [0, 9], None),
        (vec![0], 2, [3, 0], Some(Fair)),
        (vec![0], 3, [0, 0], Some(Outdated)),
        (vec![0, 1], 2, [3, 3], None),
        (vec![1], 3, [0, 0], Some(Fair)),
        (vec![PASS], 2, [0, 0], None),
        (vec![PASS], 3, [0, 0], Some(Fair)),
    ] {
        let wish = Wish { tiers, quantity, ..Wish::default() };
        assert_eq!(night.judge_refusal(&wish, &ahead).ok(), expected, "{wish}");
    }
}
