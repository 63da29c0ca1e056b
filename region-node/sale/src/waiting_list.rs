//! Gives the free tickets of a concert to the waiting lists of all regions, by place.
//!
//! Every region plans with the lists of all, and carries out its own calls. A call is an ordinary
//! join, so a plan from outdated figures cannot sell a ticket twice.

use crate::early_rejection::min_quantity;
use crate::limits::SCARCE_SEATS_MAX;
use crate::passes::PassPools;
use common_api::product_numbers::{ProductNo, unpack_products};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// One region's stock and first wishes for a concert. Regions send it to each other.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegionList {
    /// Stock by tier number.
    pub tiers: Vec<ListedStock>,
    /// All calls, the head of the queue, and the first entries of each kind.
    pub wishes: Vec<ListWish>,
    /// The arbiters are in a recovery, and report whole totals.
    pub is_recovering: bool,
    /// The tiers and passes that need no code there. `None` if the region does not tell.
    #[serde(default)]
    pub public_products: Option<BTreeSet<ProductNo>>,
}

/// One region's tickets of a tier.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListedStock {
    /// Tickets that can be held now.
    pub available: u32,
    /// Tickets on hold.
    pub held: u32,
    /// The part of `held` that is offered to entries.
    pub offered: u32,
    /// Sales that the arbiters may still count as unsold.
    pub just_sold: u32,
    /// Tickets of all holds that have ended, with or without a sale.
    pub ended: u32,
    /// Unsold tickets of all regions, if the region has a recent report of the arbiters.
    pub reported: Option<u32>,
    /// Whether an order needs adjacent seats.
    pub has_seats: bool,
}

/// How far a wish has got. Earlier variants are served first.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum WishStage {
    /// An entry whose call has no hold yet. It has the call's tier and quantity.
    Called,
    /// An undecided join that is no call.
    Queued,
    /// An entry that waits.
    #[default]
    Waiting,
    /// An entry whose buyer cannot join at the moment, or may not have these tickets.
    Skipped,
}

/// An entry of a list, or a join that precedes the list.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListWish {
    pub stage: WishStage,
    /// Its place among the wishes of that stage.
    pub place_ms: u64,
    /// Keyed hash of the user; orders equal places.
    pub user: [u8; 16],
    /// Tickets asked for.
    pub quantity: u16,
    /// The buyer also accepts fewer tickets, down to one.
    pub any_quantity: bool,
    /// Packed products in order of preference.
    pub tiers: Vec<u8>,
    /// By tier, the [`PlannedCall::supply`] in which a call found no adjacent seats.
    pub missed_supply: BTreeMap<u8, u64>,
    /// Later entries that need the same tickets may be left out.
    pub has_more: bool,
}

impl ListWish {
    fn need(&self) -> u64 {
        min_quantity(self.quantity, self.any_quantity).into()
    }
}

/// A join to make for an entry.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PlannedCall {
    /// The entry's user.
    pub user: [u8; 16],
    /// Number of the tier or pass.
    pub tier: ProductNo,
    /// Number of tickets.
    pub quantity: u16,
    /// A number that changes whenever tickets of the tier are added, returned or released.
    pub supply: u64,
}

/// The tickets of a tier that new joins may see.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OpenTickets {
    /// All: the list has no use for the tier.
    All,
    /// So many.
    Exactly(u64),
    /// So many, but no more than before: a crowd could take the tickets of calls that have no hold.
    AtMost(u64),
}

/// The result of a round for one region and concert.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RoundPlan {
    /// The region's calls, by place.
    pub calls: Vec<PlannedCall>,
    /// The region's skipped entries that get nothing, although their tickets are free.
    pub passed: Vec<[u8; 16]>,
    /// By tier number.
    pub open: Vec<OpenTickets>,
    /// Tickets are kept, but no region has a call to make or to follow.
    pub is_quiet: bool,
}

/// The lists of all regions that have answered.
#[derive(Debug, Clone, Default)]
pub struct ListSurvey {
    /// The list of the region that plans.
    pub own: RegionList,
    /// Those of the others.
    pub others: Vec<RegionList>,
    /// A region has not answered, so only the available tickets of the others are known to be free.
    pub lacks_region: bool,
    /// The concert's passes.
    pub passes: PassPools,
}

/// A tier in all regions together.
#[derive(Debug, Clone, Copy)]
struct JointStock {
    unsold: u64,
    available: u64,
    held: u64,
    offered: u64,
    supply: u64,
    /// Upper bound of the tickets that are neither held nor given to a wish.
    free: u64,
    /// The part of `free` that is neither sold a moment ago nor counted twice.
    certain: u64,
    /// Larger orders find no adjacent seats.
    largest_order: u64,
    has_seats: bool,
}

impl JointStock {
    /// The most tickets that an order may still get. A hold that ends may join two runs.
    fn largest_future_order(&self) -> u64 {
        if self.held > 0 { self.unsold } else { self.unsold.min(self.largest_order) }
    }

    /// `left` are the free tickets that the list leaves.
    fn open_tickets(&self, left: u64, is_wanted: bool) -> OpenTickets {
        if left < self.free {
            OpenTickets::AtMost(left)
        } else if is_wanted {
            OpenTickets::Exactly(left.min(self.largest_order))
        } else if self.offered > 0 {
            OpenTickets::Exactly(self.unsold.saturating_sub(self.offered))
        } else {
            OpenTickets::All
        }
    }
}

/// The tickets that a wish gets.
struct WishShare<'a> {
    product: ProductNo,
    pools: &'a [u8],
    /// Of each pool.
    tickets: u64,
    is_certain: bool,
}

/// The lowest count among these pools.
fn least_of(stock: &[JointStock], pools: &[u8], count: fn(&JointStock) -> u64) -> u64 {
    let counts = pools.iter().map(|&pool| stock.get(usize::from(pool)).map_or(0, count));
    counts.min().unwrap_or(0)
}

fn fits(stock: &[JointStock], pools: &[u8], wish: &ListWish) -> bool {
    wish.need() <= least_of(stock, pools, |it| it.free.min(it.largest_order))
}

fn is_certainly_free(stock: &[JointStock], pools: &[u8], wish: &ListWish) -> bool {
    fits(stock, pools, wish) && wish.need() <= least_of(stock, pools, |it| it.certain)
}

fn subtract(stock: &mut [JointStock], pools: &[u8], tickets: u64) {
    for &pool in pools {
        let left = &mut stock[usize::from(pool)];
        left.free -= tickets;
        left.certain = left.certain.saturating_sub(tickets);
    }
}

impl ListSurvey {
    /// Plans the own region's calls, and the stock that its joins see.
    pub fn plan(&self) -> RoundPlan {
        let (stock, wishes) = (self.joint_stock(), self.wishes_in_order());
        // The queues must not close a tier that the list alone would leave open.
        let (mut after_all, mut after_list) = (stock.clone(), stock.clone());
        let (mut calls, mut passed, mut last_served) = (Vec::new(), Vec::new(), None);
        for &(wish, is_own) in &wishes {
            // An entry may have a second wish, which follows its first.
            if is_own
                && wish.stage == WishStage::Skipped
                && last_served != Some(wish.user)
                && self.choices(wish).any(|(_, pools)| is_certainly_free(&after_all, pools, wish))
            {
                passed.push(wish.user);
            }
            if wish.stage != WishStage::Queued {
                self.take_in_order(&mut after_list, wish);
            }
            let Some(share) = self.take_in_order(&mut after_all, wish) else { continue };
            last_served = Some(wish.user);
            if is_own && wish.stage == WishStage::Waiting && self.can_call(&share, &stock) {
                let (tier, quantity) = (share.product, share.tickets as u16);
                let supply = least_of(&stock, share.pools, |it| it.supply);
                calls.push(PlannedCall { user: wish.user, tier, quantity, supply });
            }
        }

        let wanted = self.wanted_pools(&stock);
        let open = (stock.iter().zip(&after_list).zip(0_u8..))
            .map(|((joint, left), tier)| joint.open_tickets(left.free, wanted.contains(&tier)));
        let open: Vec<OpenTickets> = open.collect();
        let is_quiet = open.iter().any(|it| matches!(it, OpenTickets::Exactly(_)))
            && !open.iter().any(|it| matches!(it, OpenTickets::AtMost(_)))
            && self.wishes().all(|wish| wish.stage != WishStage::Called);
        RoundPlan { calls, passed, open, is_quiet }
    }

    /// Whether a region with entries lacks a public product of this one. Its entries get that
    /// product with its next definition.
    pub fn has_outdated_entries(&self) -> bool {
        let Some(own) = &self.own.public_products else { return false };
        self.others.iter().any(|list| {
            list.public_products.as_ref().is_some_and(|known| !own.is_subset(known))
                && list.wishes.iter().any(|wish| wish.stage != WishStage::Queued)
        })
    }

    /// Whether the return of `tickets` would serve a wish that the free tickets do not.
    /// `longest_run` is the most adjacent seats that the return makes.
    pub fn wants_return(&self, product: ProductNo, tickets: u64, longest_run: u64) -> bool {
        let wishes = self.wishes_in_order();
        let serve = |mut stock: Vec<JointStock>| -> u64 {
            let shares = wishes.iter().filter_map(|(wish, _)| self.take(&mut stock, wish));
            shares.map(|it| it.tickets * it.pools.len() as u64).sum()
        };
        let mut before = self.joint_stock();
        before.iter_mut().for_each(|joint| joint.free = joint.certain.max(joint.available));

        let mut after = before.clone();
        for &pool in self.passes.of(product) {
            let Some(joint) = after.get_mut(usize::from(pool)) else { return false };
            joint.free += tickets;
            joint.largest_order = longest_run;
        }
        serve(after) > serve(before)
    }

    /// The products of a wish with their pools, as far as this region knows them.
    fn choices(&self, wish: &ListWish) -> impl Iterator<Item = (ProductNo, &[u8])> {
        let is_known = |pool: &u8| usize::from(*pool) < self.own.tiers.len();
        let all = unpack_products(&wish.tiers).map(|product| (product, self.passes.of(product)));
        all.filter(move |(_, pools)| !pools.is_empty() && pools.iter().all(is_known))
    }

    /// Takes the tickets for a wish from the first product that fits it.
    fn take(&self, stock: &mut [JointStock], wish: &ListWish) -> Option<WishShare<'_>> {
        let (product, pools) = self.choices(wish).find(|(_, pools)| match wish.stage {
            WishStage::Called => true,
            WishStage::Queued | WishStage::Waiting => fits(stock, pools, wish),
            WishStage::Skipped => false,
        })?;

        let tickets = least_of(stock, pools, |it| it.free).min(wish.quantity.into());
        let is_certain = tickets <= least_of(stock, pools, |it| it.certain);
        subtract(stock, pools, tickets);
        Some(WishShare { product, pools, tickets, is_certain })
    }

    /// Like [`Self::take`], and leaves to a later round those tickets with which the next wish
    /// could overtake.
    fn take_in_order(&self, stock: &mut [JointStock], wish: &ListWish) -> Option<WishShare<'_>> {
        let share = self.take(stock, wish);
        if let Some(share) = share.as_ref().filter(|_| wish.stage != WishStage::Queued) {
            // A later call could take or break the only run that is long enough.
            let left = &mut stock[usize::from(share.pools[0])];
            if left.has_seats && share.tickets > 1 && left.free <= SCARCE_SEATS_MAX {
                left.certain = 0;
            }
        }

        for (_, pools) in self.choices(wish).filter(|_| wish.has_more) {
            if fits(stock, pools, wish) {
                subtract(stock, pools, least_of(stock, pools, |it| it.free));
            }
        }
        share
    }

    fn lists(&self) -> impl Iterator<Item = &RegionList> {
        std::iter::once(&self.own).chain(&self.others)
    }

    fn wishes(&self) -> impl Iterator<Item = &ListWish> {
        self.lists().flat_map(|list| &list.wishes)
    }

    /// Each wish, and whether it is one of the own region.
    fn wishes_in_order(&self) -> Vec<(&ListWish, bool)> {
        let numbered = self.wishes().enumerate();
        let mut all = Vec::from_iter(numbered.map(|(n, wish)| (wish, n < self.own.wishes.len())));
        all.sort_by_key(|(wish, _)| (wish.stage.min(WishStage::Waiting), wish.place_ms, wish.user));
        all
    }

    fn joint_stock(&self) -> Vec<JointStock> {
        let is_pool_known = !self.lacks_region && self.lists().all(|list| !list.is_recovering);
        let mut stock = Vec::new();
        for (own, tier) in self.own.tiers.iter().zip(0_u8..) {
            let parts =
                Vec::from_iter(self.lists().filter_map(|it| it.tiers.get(usize::from(tier))));
            let sum = |count: fn(&ListedStock) -> u32| -> u64 {
                parts.iter().map(|part| u64::from(count(part))).sum()
            };
            let (available, held) = (sum(|it| it.available), sum(|it| it.held));
            let reported = parts.iter().filter_map(|part| part.reported).max();
            let unsold = reported.map_or(0, u64::from).max(available + held);
            let free = if is_pool_known { unsold - held } else { available };
            let mut certain = free.saturating_sub(sum(|it| it.just_sold)).max(available);
            if parts.iter().all(|part| part.reported.is_some()) {
                // A ticket that moves while the regions answer is in two of their lists.
                certain = certain.min(reported.map_or(0, u64::from).saturating_sub(held));
            }

            let supply = unsold + sum(|it| it.ended);
            let missed = self.wishes().filter(|it| it.missed_supply.get(&tier) == Some(&supply));
            let largest_order = missed.map(|wish| wish.need().saturating_sub(1)).min();
            stock.push(JointStock {
                unsold,
                available,
                held,
                offered: sum(|it| it.offered),
                supply,
                free,
                certain,
                largest_order: largest_order.unwrap_or(u64::MAX),
                has_seats: own.has_seats,
            });
        }
        stock
    }

    /// The allocator would reject a call while the region's report lacks the tickets. Without a
    /// report, no tickets arrive.
    fn can_call(&self, share: &WishShare<'_>, stock: &[JointStock]) -> bool {
        let has_tickets = |&pool: &u8| {
            let (own, joint) = (&self.own.tiers[usize::from(pool)], &stock[usize::from(pool)]);
            match own.reported.map(u64::from) {
                Some(known) if joint.has_seats => known >= joint.unsold,
                Some(known) => known >= share.tickets,
                None => u64::from(own.available) >= share.tickets,
            }
        };
        share.is_certain && share.pools.iter().all(has_tickets)
    }

    /// The pools of all calls, and of the entries that the unsold tickets could serve.
    fn wanted_pools(&self, stock: &[JointStock]) -> BTreeSet<u8> {
        let mut wanted = BTreeSet::new();
        for wish in self.wishes().filter(|it| it.stage != WishStage::Queued) {
            for (_, pools) in self.choices(wish) {
                let most = least_of(stock, pools, JointStock::largest_future_order);
                if wish.stage == WishStage::Called || wish.need() <= most {
                    wanted.extend(pools);
                }
            }
        }
        wanted
    }
}
