//! Invariants of draws: until a draw is done only its winners get tickets, each exactly those that
//! were won.
//!
//! Lists that were missing or late, and regions that computed different winners, are no defect of
//! the books: an operator may skip a region. They are reported as not proven.

use crate::box_office::is_of_staff;
use crate::concert_books::ConcertBooks;
use crate::problems::ProblemList;
use region_api::draw::{DrawHash, DrawName, DrawTerms, merkle, time_of_round};
use region_api::wire::DrawState;
use region_api::wire::ledger::{DrawEntryRow, DrawPlaceRow, DrawRow, LedgerKind, LedgerRow};
use region_api::{ConcertName, RegionName, TierName, Timestamp};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

const INVARIANT: &str = "invariant_draw";
/// Winners without a hold that a sentence names. The JSON of the verdict has all.
const NAMED_MAX: usize = 5;

/// A winner who has not got the tickets on hold.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct UnservedWinner {
    /// Region of the entry.
    pub region: RegionName,
    pub concert: ConcertName,
    /// Entry in the region's queue.
    pub entry: i64,
    /// The tier that was won.
    pub tier: String,
    /// The tickets that were won.
    pub tickets: i16,
    /// Whether the entry is in the deferred queue. Otherwise it was cancelled or rejected.
    pub is_waiting: bool,
}

/// What an audit has to say about draws, besides their problems.
#[derive(Debug, Default)]
pub struct DrawFindings {
    /// Statements that hold if there is no problem.
    pub proven: Vec<String>,
    /// Statements that do not hold or could not be checked, each with the reason.
    pub not_proven: Vec<String>,
    /// By concert, region and place.
    pub unserved: Vec<UnservedWinner>,
}

/// The books that one region has of the concerts of one draw.
pub(crate) struct RegionDraw<'a> {
    pub(crate) row: &'a DrawRow,
    pub(crate) concerts: Vec<&'a ConcertBooks>,
}

/// The transaction that ended a draw.
struct DrawEnd {
    began_at: Timestamp,
    /// Known from its rejected ranges. A region without entries has none, and no reserves.
    commit_seq: Option<i64>,
}

impl DrawEnd {
    fn of(books: &ConcertBooks) -> Option<Self> {
        let began_at = books.state.draw.as_ref().filter(|_| !books.awaits_draw())?.changed_at;
        let ranges = books.rejected_ranges.iter().filter(|range| range.at == began_at);
        Some(Self { began_at, commit_seq: ranges.map(|range| range.commit_seq).min() })
    }

    /// The time alone does not tell: a reserve's batch may begin earlier and get the lock later.
    fn is_after(&self, hold: &LedgerRow) -> bool {
        match self.commit_seq {
            Some(commit_seq) => hold.commit_seq < Some(commit_seq),
            None => hold.at < self.began_at,
        }
    }
}

impl ConcertBooks {
    /// Whether the concert has a draw that is not done. Its entries and its queue wait until then.
    pub fn awaits_draw(&self) -> bool {
        let state = self.state.draw.as_ref().map(|draw| draw.state);
        self.state.definition.draw.is_some() && state != Some(DrawState::Done)
    }

    /// The entries of a draw that is not done. Afterwards each must have its answer elsewhere.
    pub(crate) fn entries_in_draw(&self) -> &[DrawEntryRow] {
        if self.awaits_draw() { &self.draw_entries } else { &[] }
    }

    fn winners(&self) -> impl Iterator<Item = &DrawPlaceRow> {
        self.draw_places.iter().filter(|place| place.tier.is_some())
    }

    /// Includes the substitutes.
    pub(crate) fn own_winners(&self) -> impl Iterator<Item = &DrawPlaceRow> {
        let own = self.draw_places.iter().filter(|place| place.region == self.state.region);
        own.filter(|place| award_of(place).is_some())
    }

    pub(crate) fn holds(&self) -> impl Iterator<Item = (i64, &LedgerRow)> {
        let holds = self.ledger.iter().filter(|row| row.kind == LedgerKind::Hold);
        holds.filter_map(|row| Some((row.entry?, row)))
    }

    fn won_tier(&self, place: &DrawPlaceRow) -> &str {
        let tiers = &self.state.definition.tiers;
        let tier = award_of(place).and_then(|(number, _)| tiers.get(usize::try_from(number).ok()?));
        tier.map(|tier| &tier.tier).map_or("?", TierName::as_str)
    }
}

/// The tier and the tickets of a winner or substitute.
pub(crate) fn award_of(place: &DrawPlaceRow) -> Option<(i16, i16)> {
    place.tier.zip(place.tickets).or(place.substitute_tier.zip(place.substitute_tickets))
}

/// Checks that every winner of the region has entered there, that a winner's hold has the tier and
/// the tickets that were won, and that nobody else got a hold before the draw was done.
pub fn invariant_draw(books: &ConcertBooks, problems: &mut ProblemList) {
    if books.state.definition.draw.is_none() {
        return;
    }
    let place = books.label();
    let entered: HashSet<i64> = books.draw_entries.iter().map(|row| row.entry).collect();
    for winner in books.own_winners().filter(|winner| !entered.contains(&winner.entry)) {
        let detail = format!("entry {} has won, but is no entry of the draw", winner.entry);
        problems.add(INVARIANT, &place, detail);
    }

    let winners: HashMap<i64, &DrawPlaceRow> =
        books.own_winners().map(|winner| (winner.entry, winner)).collect();
    let end = DrawEnd::of(books);
    // A continuation books each copied sale with a grant, also if its backup is older than `done`.
    let grants = books.ledger.iter().filter(|row| row.kind == LedgerKind::Grant);
    let granted: HashSet<Option<i64>> = grants.map(|row| row.commit_seq).collect();
    for (entry, hold) in books.holds().filter(|(_, hold)| !granted.contains(&hold.commit_seq)) {
        let (tier, tickets) = (hold.tier, hold.tickets);
        let won = winners.get(&entry).and_then(|winner| award_of(winner));
        let detail = match won {
            Some((won_tier, won)) if (won_tier, i32::from(won)) != (tier, tickets) => format!(
                "entry {entry} has won {won} tickets of tier {won_tier}, but got {tickets} of \
                 tier {tier}"
            ),
            None if !is_of_staff(entry) && end.as_ref().is_none_or(|end| end.is_after(hold)) => {
                format!("entry {entry} has not won, but got tickets before the draw was done")
            }
            _ => continue,
        };
        problems.add(INVARIANT, &place, detail);
    }
}

/// The draws that have winners, each with the regions that have computed them.
pub(crate) fn by_draw(
    books: &[ConcertBooks],
) -> BTreeMap<&DrawName, BTreeMap<&RegionName, RegionDraw<'_>>> {
    let mut draws: BTreeMap<&DrawName, BTreeMap<&RegionName, RegionDraw<'_>>> = BTreeMap::new();
    for books in books {
        if let Some(row) = books.state.draw.as_ref().filter(|row| row.state >= DrawState::Drawn) {
            let regions = draws.entry(&row.draw).or_default();
            let new = RegionDraw { row, concerts: Vec::new() };
            regions.entry(&books.state.region).or_insert(new).concerts.push(books);
        }
    }
    draws
}

/// Checks that the winners of each region give the root that it has published, and compares the
/// regions.
pub fn audit_draws(books: &[ConcertBooks], problems: &mut ProblemList) -> DrawFindings {
    let mut findings = DrawFindings::default();
    for (draw, regions) in &by_draw(books) {
        for (region, of_region) in regions {
            if let Some(detail) = of_region.find_wrong_root() {
                problems.add(INVARIANT, &format!("{region}/{draw}"), detail);
            }
        }
        findings.proven.push(format!(
            "until the draw {draw} was done, {} held tickets only for winners, as they were won",
            join(regions.keys())
        ));
        findings.not_proven.extend(describe_disagreement(draw, regions));
        findings.not_proven.extend(describe_lists(draw, regions));

        let concerts = regions.values().flat_map(|of_region| &of_region.concerts);
        let unserved: Vec<_> = concerts.flat_map(|books| find_unserved(books)).collect();
        findings.not_proven.extend(describe_unserved(draw, &unserved));
        findings.unserved.extend(unserved);
    }
    findings
}

impl RegionDraw<'_> {
    pub(crate) fn terms(&self) -> Option<DrawTerms> {
        self.row.terms.as_deref()?.parse().ok()
    }

    /// Needs all concerts of the draw, so it finds nothing if one is archived or was not selected.
    fn find_wrong_root(&self) -> Option<String> {
        let Some(terms) = self.terms() else { return Some("its terms cannot be read".to_owned()) };
        let is_read =
            |name: &ConcertName| self.concerts.iter().any(|books| books.state.concert == *name);
        if !terms.pools.iter().all(|pool| is_read(&pool.concert)) {
            return None;
        }

        let mut lines = BTreeMap::new();
        for books in &self.concerts {
            for won in books.winners() {
                let (concert, tier) = (&books.state.concert, books.won_tier(won));
                let tickets = won.tickets.unwrap_or_default();
                let line = format!("{} {concert} {} {tier} {tickets}", won.region, won.entry);
                lines.insert(won.place, line);
            }
        }
        let count = lines.len() as i64;
        let lines = std::iter::once(terms.to_string()).chain(lines.into_values());
        let leaves: Vec<DrawHash> = lines.map(|line| merkle::leaf(&line)).collect();
        let root = merkle::root(&leaves).to_string();
        let is_right =
            (Some(count), Some(&root)) == (self.row.winners, self.row.winners_root.as_ref());
        (!is_right).then(|| format!("its {count} winners do not give the root that is published"))
    }
}

fn describe_disagreement(
    draw: &DrawName,
    regions: &BTreeMap<&RegionName, RegionDraw<'_>>,
) -> Option<String> {
    let mut sides: BTreeMap<Option<&str>, Vec<&RegionName>> = BTreeMap::new();
    for (region, of_region) in regions {
        sides.entry(of_region.row.winners_root.as_deref()).or_default().push(region);
    }
    let mut sides: Vec<String> = sides.into_values().map(join).collect();
    sides.sort();
    (sides.len() > 1).then(|| {
        let sides = sides.join("; ");
        format!("equal odds in the draw {draw}: these regions computed different winners: {sides}")
    })
}

fn describe_lists(draw: &DrawName, regions: &BTreeMap<&RegionName, RegionDraw<'_>>) -> Vec<String> {
    let (mut sentences, mut late) = (Vec::new(), BTreeSet::new());
    for (region, of_region) in regions {
        let DrawRow { missing, lists, .. } = of_region.row;
        if !missing.is_empty() {
            sentences.push(format!(
                "that all entries took part in the draw {draw}: {region} drew without the lists \
                 of {}",
                join(missing)
            ));
        }
        let Some(terms) = of_region.terms() else { continue };
        let used = lists.iter().filter(|list| !missing.contains(&list.region));
        let after_round = used.filter(|list| list.sealed_at >= time_of_round(terms.round));
        late.extend(after_round.map(|list| &list.region));
    }
    if !late.is_empty() {
        sentences.push(format!(
            "that nobody knew the numbers of the draw {draw} when entering: {} sealed after the \
             round of the beacon",
            join(late)
        ));
    }
    sentences
}

fn find_unserved(books: &ConcertBooks) -> Vec<UnservedWinner> {
    let held: HashSet<i64> = books.holds().map(|(entry, _)| entry).collect();
    let waiting: HashSet<i64> = books.deferred_queue.iter().map(|row| row.entry).collect();
    let unserved = books.own_winners().filter(|winner| !held.contains(&winner.entry));
    let describe = |winner: &DrawPlaceRow| UnservedWinner {
        region: winner.region.clone(),
        concert: books.state.concert.clone(),
        entry: winner.entry,
        tier: books.won_tier(winner).to_owned(),
        tickets: award_of(winner).map_or(0, |(_, tickets)| tickets),
        is_waiting: waiting.contains(&winner.entry),
    };
    unserved.map(describe).collect()
}

fn describe_unserved(draw: &DrawName, unserved: &[UnservedWinner]) -> Option<String> {
    let waiting = unserved.iter().filter(|winner| winner.is_waiting).count();
    let name = |it: &UnservedWinner| format!("{}/{} entry {}", it.region, it.concert, it.entry);
    let more = if unserved.len() > NAMED_MAX { "; --json lists all" } else { "" };
    (!unserved.is_empty()).then(|| {
        format!(
            "that every winner of the draw {draw} got tickets: {} have had no hold, of whom \
             {waiting} still wait ({}{more})",
            unserved.len(),
            join(unserved.iter().take(NAMED_MAX).map(name))
        )
    })
}

fn join(names: impl IntoIterator<Item = impl ToString>) -> String {
    Vec::from_iter(names.into_iter().map(|name| name.to_string())).join(", ")
}
