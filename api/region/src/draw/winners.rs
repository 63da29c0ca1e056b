//! Computes the winners and the reserves of a draw.
//!
//! Invariants: a person's number depends only on the person and the seed, a person wins once, and
//! no tier gives more than its total, or more than fits its runs of seats.

use super::stock::{PoolRest, RunPosition};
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

/// The tickets that a draw sets aside for an entry.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DrawAward {
    /// The entry, its tier and its tickets.
    pub winner: DrawWinner,
    /// Its seats, if the tier has runs.
    pub position: Option<RunPosition>,
}

/// All that a draw sets aside.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DrawAwards {
    /// The winners of the public file, by ascending number.
    pub winners: Vec<DrawAward>,
    /// The root of the terms and the winners.
    pub root: DrawHash,
    /// What the winners of ended concerts get instead, by ascending number.
    pub substitutes: Vec<DrawAward>,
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
        let DrawAwards { winners, root, .. } = self.awards(&[]);
        DrawOutcome { winners: winners.into_iter().map(|award| award.winner).collect(), root }
    }

    /// The winners with their seats. Those of the `ended` concerts then choose again from what all
    /// winners have left, so the public file does not depend on `ended`.
    pub fn awards(&self, ended: &[ConcertName]) -> DrawAwards {
        let mut rests: Vec<_> = self.terms.pools.iter().map(PoolRest::new).collect();
        let mut all_left: u64 = rests.iter().map(|rest| rest.tickets).sum();
        let (mut winners, mut displaced) = (Vec::new(), Vec::new());
        for person in self.persons() {
            if all_left == 0 {
                break;
            }
            let Some(award) = self.award(self.wishes_of(person, &[]), &mut rests) else { continue };
            all_left -= u64::from(award.winner.tickets);
            if ended.contains(&award.winner.concert) {
                displaced.push(self.wishes_of(person, ended));
            }
            winners.push(award);
        }
        let substitutes =
            displaced.into_iter().filter_map(|it| self.award(it, &mut rests)).collect();

        let lines = winners.iter().map(|award| award.winner.to_string());
        let lines = std::iter::once(self.terms.to_string()).chain(lines);
        let leaves: Vec<DrawHash> = lines.map(|line| merkle::leaf(&line)).collect();
        DrawAwards { root: merkle::root(&leaves), winners, substitutes }
    }

    /// Grants the first wish that fits.
    fn award(&self, wishes: Vec<PersonWish<'a>>, rests: &mut [PoolRest<'_>]) -> Option<DrawAward> {
        wishes.into_iter().find_map(|PersonWish { pool, region, entry, .. }| {
            let (tickets, position) = rests[pool].take(&entry)?;
            let ListEntry { person, concert, entry, .. } = entry;
            let (region, tier) = (region.clone(), self.terms.pools[pool].tier.clone());
            let winner = DrawWinner { person, region, concert, entry, tier, tickets };
            Some(DrawAward { winner, position })
        })
    }

    /// The first `most` persons without a win, each with the entry of the first wish that has room.
    /// A tier has none once the reserves before want `room[pool]` of its tickets.
    pub fn reserves(&self, winners: &[DrawWinner], room: &[u64], most: usize) -> Vec<DrawReserve> {
        self.reserves_without(&[], winners.iter(), room, most)
    }

    /// Like [`Self::reserves`], but wins and wishes in the `ended` concerts do not count.
    pub fn reserves_without<'w>(
        &self,
        ended: &[ConcertName],
        winners: impl Iterator<Item = &'w DrawWinner>,
        room: &[u64],
        most: usize,
    ) -> Vec<DrawReserve> {
        let winners = winners.filter(|winner| !ended.contains(&winner.concert));
        let has_won: HashSet<PersonId> = winners.map(|winner| winner.person).collect();
        let (mut room, mut reserves) = (room.to_vec(), Vec::new());
        for person in self.persons() {
            if reserves.len() == most || room.iter().all(|tickets| *tickets == 0) {
                break;
            }
            let open = self.wishes_of(person, ended).into_iter().find(|wish| room[wish.pool] > 0);
            if let Some(wish) = open.filter(|wish| !has_won.contains(&wish.entry.person)) {
                let ListEntry { person, concert, entry, quantity, .. } = wish.entry;
                room[wish.pool] = room[wish.pool].saturating_sub(quantity.into());
                reserves.push(DrawReserve { person, region: wish.region.clone(), concert, entry });
            }
        }
        reserves
    }

    fn persons(&self) -> impl Iterator<Item = &[NumberedEntry<'a>]> {
        self.entries.chunk_by(|one, next| one.number == next.number)
    }

    /// By ascending rank, and equal ranks in the order of the file.
    fn wishes_of(
        &self,
        person: &[NumberedEntry<'a>],
        ended: &[ConcertName],
    ) -> Vec<PersonWish<'a>> {
        let mut wishes = Vec::new();
        for &NumberedEntry { region, line, .. } in person {
            let entry: ListEntry = line.parse().expect("a sealed list has valid entries");
            if ended.contains(&entry.concert) {
                continue;
            }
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
