//! Computes the winners and the reserves of a draw.
//!
//! Invariants: a person's number depends only on the person and the seed, a person wins once, and
//! no tier gives more than its total.

use super::{DrawHash, DrawSeed, DrawTerms, ListEntry, PersonId, SealedList, merkle};
use crate::{ConcertName, RegionName, TierName};
use std::collections::HashSet;
use std::fmt;

/// All entries of a draw, by the numbers of their persons.
pub struct DrawOrder<'a> {
    terms: &'a DrawTerms,
    entries: Vec<NumberedEntry<'a>>,
}

struct NumberedEntry<'a> {
    number: DrawHash,
    region: &'a RegionName,
    line: &'a str,
}

/// A wish of a person, with the entry that has it.
struct PersonWish<'a> {
    rank: u8,
    pool: usize,
    region: &'a RegionName,
    entry: ListEntry,
}

/// An entry that has won. Displayed as its leaf under the winners' root.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DrawWinner {
    /// The entrant.
    pub person: PersonId,
    /// The region of the entry.
    pub region: RegionName,
    /// Concert.
    pub concert: ConcertName,
    /// Entry in the region's queue.
    pub entry: u64,
    /// The tier that was won.
    pub tier: TierName,
    /// Tickets that were won.
    pub tickets: u16,
}

/// An entry without a win that waits for tickets which winners do not pay for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DrawReserve {
    /// The entrant.
    pub person: PersonId,
    /// The region of the entry.
    pub region: RegionName,
    /// Concert.
    pub concert: ConcertName,
    /// Entry in the region's queue.
    pub entry: u64,
}

/// The winners of a draw.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DrawOutcome {
    /// By ascending number.
    pub winners: Vec<DrawWinner>,
    /// The root of the terms and the winners.
    pub root: DrawHash,
}

impl fmt::Display for DrawWinner {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { region, concert, entry, tier, tickets, .. } = self;
        write!(f, "{region} {concert} {entry} {tier} {tickets}")
    }
}

impl<'a> DrawOrder<'a> {
    /// Numbers the persons. The lists must have been checked under these terms.
    pub fn new(terms: &'a DrawTerms, lists: &'a [SealedList], seed: DrawSeed) -> Self {
        let mut entries = Vec::new();
        for list in lists {
            entries.extend(list.lines().lines().map(|line| {
                let person = line.split(' ').next().and_then(|person| person.parse().ok());
                let number = seed.number(person.expect("a sealed list has valid entries"));
                NumberedEntry { number, region: list.region(), line }
            }));
        }
        // Region and line give the order of the file.
        entries.sort_unstable_by_key(|entry| (entry.number, entry.region, entry.line));
        Self { terms, entries }
    }

    /// The number of each person, ascending.
    pub fn numbers(&self) -> impl Iterator<Item = DrawHash> {
        self.persons().map(|entries| entries[0].number)
    }

    /// Gives each person the first wish that enough tickets are left for.
    pub fn outcome(&self) -> DrawOutcome {
        let mut left: Vec<u64> = self.terms.pools.iter().map(|pool| pool.total).collect();
        let mut all_left: u64 = left.iter().sum();
        let mut winners = Vec::new();
        for person in self.persons() {
            if all_left == 0 {
                break;
            }
            let mut wishes = self.wishes_of(person).into_iter();
            let granted = wishes.find(|wish| left[wish.pool] >= u64::from(wish.entry.least));
            let Some(PersonWish { pool, region, entry, .. }) = granted else { continue };
            let tickets = u16::try_from(left[pool]).unwrap_or(u16::MAX).min(entry.quantity);
            left[pool] -= u64::from(tickets);
            all_left -= u64::from(tickets);

            let ListEntry { person, concert, entry, .. } = entry;
            let (region, tier) = (region.clone(), self.terms.pools[pool].tier.clone());
            winners.push(DrawWinner { person, region, concert, entry, tier, tickets });
        }

        let lines = winners.iter().map(DrawWinner::to_string);
        let lines = std::iter::once(self.terms.to_string()).chain(lines);
        let leaves: Vec<DrawHash> = lines.map(|line| merkle::leaf(&line)).collect();
        DrawOutcome { root: merkle::root(&leaves), winners }
    }

    /// The first `most` persons without a win, each with the entry of the first wish. A person is
    /// left out once the reserves before want `room[pool]` tickets of each tier of that entry.
    pub fn reserves(&self, winners: &[DrawWinner], room: &[u64], most: usize) -> Vec<DrawReserve> {
        let has_won: HashSet<PersonId> = winners.iter().map(|winner| winner.person).collect();
        let (mut room, mut reserves) = (room.to_vec(), Vec::new());
        for person in self.persons() {
            if reserves.len() == most || room.iter().all(|tickets| *tickets == 0) {
                break;
            }
            let wishes = self.wishes_of(person);
            let PersonWish { region, entry: first, .. } = &wishes[0];
            let mut of_entry =
                wishes.iter().filter(|it| it.region == *region && it.entry == *first);
            let open = of_entry.find(|wish| room[wish.pool] > 0);
            if let Some(wish) = open.filter(|_| !has_won.contains(&first.person)) {
                room[wish.pool] = room[wish.pool].saturating_sub(first.quantity.into());
                let ListEntry { person, concert, entry, .. } = first.clone();
                reserves.push(DrawReserve { person, region: (*region).clone(), concert, entry });
            }
        }
        reserves
    }

    fn persons(&self) -> impl Iterator<Item = &[NumberedEntry<'a>]> {
        self.entries.chunk_by(|one, next| one.number == next.number)
    }

    /// By ascending rank, and equal ranks in the order of the file.
    fn wishes_of(&self, person: &[NumberedEntry<'a>]) -> Vec<PersonWish<'a>> {
        let mut wishes = Vec::new();
        for &NumberedEntry { region, line, .. } in person {
            let entry: ListEntry = line.parse().expect("a sealed list has valid entries");
            for wish in &entry.wishes {
                let pool = self.terms.pool_index(&entry.concert, &wish.tier);
                let pool = pool.expect("the list was checked under these terms");
                wishes.push(PersonWish { rank: wish.rank, pool, region, entry: entry.clone() });
            }
        }
        wishes.sort_by_key(|wish| wish.rank);
        wishes
    }
}
