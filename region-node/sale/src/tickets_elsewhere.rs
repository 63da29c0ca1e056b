//! Ticket limits of buyers who use several regions: what a region may decide with the answers of
//! the others. Region nodes and the simulator carry out the same protocol with it.
//!
//! **Asking.** Before a region holds tickets, it announces the buyers in its own database and asks
//! all other regions what these buyers have there. It withdraws the announcement with the commit of
//! its holds or later; a batch whose announcement is gone does not commit. Of two regions that
//! decide about the same buyer at the same time, at least one sees the other's announcement or its
//! holds, whatever the order of the messages. It leaves the buyer waiting and tries again after a
//! random time, because both may have seen each other.
//!
//! **Silence.** Every buyer has a registrar: one of the regions. It stores which regions have asked
//! about the buyer, before it answers, and no region holds tickets for a buyer without its
//! registrar's answer. So a buyer about whom a silent region never asked has nothing there, and is
//! served at once. The others wait for that region, for at most [`limits::PEER_SKIPPED_AFTER`].
//! Then the region is skipped: tickets are held without its answer. Only this can give a buyer more
//! than the limit: at most one full limit per region that was cut off.
//!
//! **Second round.** Another region may announce a buyer after it has answered this one, and find
//! this one silent. It then relies on the registrar. So if the registrar names another region, this
//! one asks again about the buyer: only answers that are younger than the stored question count.
//!
//! No region keeps what others have. So messages can be repeated, and a region that returns knows
//! at once which of its buyers got tickets meanwhile.

use crate::limits;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Position of the buyer's registrar among the names of all regions, in alphabetical order.
///
/// `buyer` is the hash of the user or of the identity document. If the number of regions changes,
/// most buyers get another registrar, which does not know earlier questions.
pub fn registrar(buyer: u128, regions: usize) -> usize {
    (buyer % regions.max(1) as u128) as usize
}

/// Tickets of a buyer in another region, or in several together.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct TicketsElsewhere {
    /// Tickets on hold or sold.
    pub tickets: u32,
    /// Whether some of them are on hold.
    pub on_hold: bool,
    /// When the last of them were put on hold, milliseconds since 1970.
    pub last_held_ms: Option<u64>,
    /// Whether a region is deciding about the buyer now, or may have done so and does not answer.
    pub is_deciding: bool,
}

impl TicketsElsewhere {
    fn add(&mut self, other: Self) {
        self.tickets = self.tickets.saturating_add(other.tickets);
        self.on_hold |= other.on_hold;
        self.last_held_ms = self.last_held_ms.max(other.last_held_ms);
        self.is_deciding |= other.is_deciding;
    }
}

/// Whether a buyer may get tickets, considering the other regions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BuyerStatus {
    /// The buyer may get tickets, within the limits.
    Free {
        /// Tickets of the user in other regions.
        of_user: u16,
        /// Tickets for the identity document in other regions.
        of_identity: u16,
    },
    /// The buyer holds tickets elsewhere, or got some after this request: the request ends.
    HasTickets,
    /// Another region is deciding about the buyer, or may have done so and does not answer.
    Undecided,
}

impl BuyerStatus {
    /// Status of a request that arrived at `arrival_ms`, milliseconds since 1970.
    pub fn new(
        user: TicketsElsewhere,
        identity: Option<TicketsElsewhere>,
        arrival_ms: u64,
    ) -> Self {
        if user.is_deciding || identity.is_some_and(|identity| identity.is_deciding) {
            return Self::Undecided;
        }
        if user.on_hold || user.last_held_ms.is_some_and(|at_ms| at_ms >= arrival_ms) {
            return Self::HasTickets;
        }
        let count = |found: TicketsElsewhere| u16::try_from(found.tickets).unwrap_or(u16::MAX);
        Self::Free { of_user: count(user), of_identity: identity.map_or(0, count) }
    }
}

/// Answers of the other regions about a batch of buyers. Regions are numbered as for [`registrar`].
#[derive(Debug, Clone, Default)]
pub struct RegionAnswers {
    regions: usize,
    found: BTreeMap<u128, TicketsElsewhere>,
    /// Other regions and the buyers about whom they have asked, as the registrars know it.
    asked: BTreeSet<(usize, u128)>,
    /// Regions without an answer that may not be skipped yet.
    silent: BTreeSet<usize>,
    skipped: BTreeSet<usize>,
}

impl RegionAnswers {
    /// No answers yet. `regions` includes this one.
    pub fn new(regions: usize) -> Self {
        Self { regions, ..Self::default() }
    }

    /// Adds what one region has of a buyer.
    pub fn add_tickets(&mut self, buyer: u128, found: TicketsElsewhere) {
        self.found.entry(buyer).or_default().add(found);
    }

    /// Adds that another region has asked about a buyer, as the buyer's registrar knows it.
    pub fn add_question(&mut self, asked_by: usize, buyer: u128) {
        self.asked.insert((asked_by, buyer));
    }

    /// Notes that a region did not answer.
    pub fn add_silence(&mut self, region: usize, may_skip: bool) {
        if may_skip { &mut self.skipped } else { &mut self.silent }.insert(region);
    }

    /// Returns the buyers about whom other regions have asked. All regions are to be asked about
    /// them once more; their first answers are dropped.
    pub fn begin_second_round(&mut self) -> BTreeSet<u128> {
        let buyers: BTreeSet<u128> = self.asked.iter().map(|(_, buyer)| *buyer).collect();
        self.found.retain(|buyer, _| !buyers.contains(buyer));
        buyers
    }

    /// Whether the questions that this region has stored as registrar are needed.
    pub fn needs_own_questions(&self) -> bool {
        !self.silent.is_empty()
    }

    /// The regions without whose answer tickets are held.
    pub fn skipped(&self) -> impl Iterator<Item = usize> {
        self.skipped.iter().copied()
    }

    /// A buyer's tickets in the other regions.
    pub fn of(&self, buyer: u128) -> TicketsElsewhere {
        let mut found = self.found.get(&buyer).copied().unwrap_or_default();
        let registrar = registrar(buyer, self.regions);
        let is_unknown = self.silent.contains(&registrar) || self.skipped.contains(&registrar);
        let may_have_tickets =
            |silent: &usize| is_unknown || self.asked.contains(&(*silent, buyer));
        found.is_deciding |= self.silent.iter().any(may_have_tickets);
        found
    }
}

/// How a region has answered lately. Times count from any fixed moment, by a steady clock.
#[derive(Debug, Clone, Copy, Default)]
pub struct PeerContact {
    /// Beginning of the first question without an answer, if the last one had none.
    failing_since: Option<Duration>,
    asked_at: Option<Duration>,
}

impl PeerContact {
    /// Whether tickets may be held without this region's answer.
    pub fn may_skip(&self, now: Duration) -> bool {
        let is_long = |since| now.saturating_sub(since) >= limits::PEER_SKIPPED_AFTER;
        self.failing_since.is_some_and(is_long)
    }

    /// Whether to ask the region now: one that may be skipped is asked only now and then.
    pub fn is_due(&self, now: Duration) -> bool {
        let is_long = |at| now.saturating_sub(at) >= limits::SKIPPED_PEER_ASKED_EVERY;
        !self.may_skip(now) || self.asked_at.is_none_or(is_long)
    }

    /// Notes the result of a question. Two failures far apart do not prove silence in between.
    pub fn note(&mut self, asked_at: Duration, has_answered: bool) {
        let is_continuous = |at| asked_at.saturating_sub(at) <= limits::PEER_SILENCE_GAP_MAX;
        let earlier = self.failing_since.filter(|_| self.asked_at.is_some_and(is_continuous));
        self.failing_since = (!has_answered).then_some(earlier.unwrap_or(asked_at));
        self.asked_at = Some(asked_at);
    }
}
