//! Titles and dates of all concerts, for lists and searches away from the node's thread. That
//! thread only hands over the concerts that changed since the last search.

use std::collections::BTreeMap;

use arbiter_api::ConcertOrder;
use arbiter_common::{backend::ConsoleBackend, problem::NodeUnavailable, view::ReadConsistency};
use quota_protocol::ConcertId;
use region_api::{
    Timestamp,
    search_text::{SearchText, fold},
};

use crate::limits::{CONCERT_LENGTH_ASSUMED_MS, CONCERTS_PER_CONSOLE_PAGE, INDEXED_PER_READ_MAX};

/// A tab of the list of concerts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ConcertGroup {
    Upcoming,
    Drafts,
    Past,
}

struct IndexedConcert {
    /// Name, title, venue and address. Folded when it enters the index.
    text: String,
    date: Timestamp,
    /// When it moves to the past, if that is known.
    over_at: Option<Timestamp>,
    is_draft: bool,
    is_gate: bool,
}

impl IndexedConcert {
    /// `None` for a deleted concert.
    fn of(order: &ConcertOrder) -> Option<Self> {
        let it = &order.definition;
        let ends_at =
            it.end_of_all_days().or(it.starts_at.map(|at| at.plus_ms(CONCERT_LENGTH_ASSUMED_MS)));
        let over_at = ends_at.max(order.closed_at.or(it.sale_ends_at()));
        (!order.is_deleted()).then(|| Self {
            text: format!("{} {} {} {}", order.concert, it.title, it.venue, it.address),
            date: it.starts_at.unwrap_or(it.sale_opens_at),
            over_at: order.cancelled_at.or(order.archived_at).or(over_at),
            is_draft: it.draft,
            is_gate: it.gate.is_some(),
        })
    }

    fn group(&self, now: Timestamp) -> ConcertGroup {
        match self.over_at {
            _ if self.is_draft => ConcertGroup::Drafts,
            Some(at) if at <= now => ConcertGroup::Past,
            _ => ConcertGroup::Upcoming,
        }
    }
}

/// The concerts that a list asks for.
#[derive(Clone, Default)]
pub(crate) struct ConcertFilter {
    pub(crate) search: String,
    /// `None` for all groups.
    pub(crate) group: Option<ConcertGroup>,
    pub(crate) without_gates: bool,
    /// Pages to skip.
    pub(crate) page: usize,
}

/// One page of a list.
pub(crate) struct FoundConcerts {
    pub(crate) names: Vec<ConcertId>,
    /// Matches of the search in each [`ConcertGroup`].
    pub(crate) counts: [u64; 3],
    pub(crate) has_more: bool,
}

/// All concerts up to a version.
#[derive(Default)]
pub(crate) struct ConcertIndex {
    version: u64,
    concerts: BTreeMap<ConcertId, IndexedConcert>,
}

impl ConcertIndex {
    /// Reads the latest changes, and returns the leader's time.
    pub(crate) async fn update(
        &mut self,
        arbiter: &dyn ConsoleBackend,
    ) -> Result<Timestamp, NodeUnavailable> {
        loop {
            let known = self.version;
            let read = arbiter.read(ReadConsistency::Leader, move |view| {
                let changed = view.state().concerts_after(known).take(INDEXED_PER_READ_MAX);
                let changed = changed.map(|it| (it.version, it.concert, IndexedConcert::of(it)));
                (changed.collect::<Vec<_>>(), view.meta().as_of)
            });
            let (changed, now) = read.await?;

            let is_complete = changed.len() < INDEXED_PER_READ_MAX;
            for (version, name, concert) in changed {
                self.version = version;
                self.set(name, concert);
            }
            if is_complete {
                return Ok(now);
            }
        }
    }

    fn set(&mut self, name: ConcertId, concert: Option<IndexedConcert>) {
        match concert {
            Some(it) => self.concerts.insert(name, IndexedConcert { text: fold(&it.text), ..it }),
            None => self.concerts.remove(&name),
        };
    }

    /// A concert with exactly the typed name is first. Then come the groups, each beginning with
    /// the date that is nearest to today.
    pub(crate) fn find(&self, filter: &ConcertFilter, now: Timestamp) -> FoundConcerts {
        let search = SearchText::new(&filter.search);
        let (mut found, mut counts) = (Vec::new(), [0; 3]);
        for (name, concert) in &self.concerts {
            let is_match = search.words().all(|word| concert.text.contains(word));
            if !is_match || (filter.without_gates && concert.is_gate) {
                continue;
            }
            let group = concert.group(now);
            counts[group as usize] += 1;
            if filter.group.is_none_or(|wanted| wanted == group) {
                let date_ms = concert.date.ms();
                let rank = if group == ConcertGroup::Past { u64::MAX - date_ms } else { date_ms };
                found.push((name.as_str() != filter.search, group, rank, name));
            }
        }

        found.sort_unstable();
        let skipped = filter.page.saturating_mul(CONCERTS_PER_CONSOLE_PAGE);
        let mut rest = found.into_iter().skip(skipped).map(|(.., name)| *name);
        let names = rest.by_ref().take(CONCERTS_PER_CONSOLE_PAGE).collect();
        FoundConcerts { names, counts, has_more: rest.next().is_some() }
    }
}

#[cfg(test)]
mod tests {
    use region_api::wire::ConcertDefinition;

    use super::*;

    fn day(number: u64) -> Timestamp {
        Timestamp::from_ms(number * 86_400_000)
    }

    fn add(index: &mut ConcertIndex, name: &str, title: &str, starts_day: u64) {
        let mut definition = ConcertDefinition::new(title.to_owned(), day(0), Vec::new());
        (definition.starts_at, definition.draft) = (Some(day(starts_day)), name == "draft");
        let order = ConcertOrder::new(name.parse().unwrap(), definition);
        index.set(order.concert, IndexedConcert::of(&order));
    }

    #[test]
    fn words_of_a_title_find_a_concert_and_tonights_is_still_upcoming() {
        let mut index = ConcertIndex::default();
        add(&mut index, "night", "The Night Ferries", 1);
        add(&mut index, "recent", "A Winter’s Comedy", 9);
        add(&mut index, "running", "Café Nights", 10);
        add(&mut index, "later", "The Night Ferries", 30);
        add(&mut index, "draft", "Paper Comets", 20);
        for (search, group, expected) in [
            ("", Some(ConcertGroup::Upcoming), "running later"),
            ("", Some(ConcertGroup::Drafts), "draft"),
            ("", Some(ConcertGroup::Past), "recent night"),
            ("Night Ferries", None, "later night"),
            ("night", None, "night running later"),
            ("a winter's", None, "recent"),
            ("CAFE", None, "running"),
            ("ferries comets", None, ""),
        ] {
            let filter = ConcertFilter { search: search.to_owned(), group, ..Default::default() };
            let found = index.find(&filter, day(10).plus_ms(3_600_000));
            let names: Vec<_> = found.names.iter().map(|name| name.as_str()).collect();
            assert_eq!(names.join(" "), expected, "{search}");
        }
    }

    #[test]
    fn a_long_list_has_pages() {
        let mut index = ConcertIndex::default();
        for number in 0..=CONCERTS_PER_CONSOLE_PAGE {
            add(&mut index, &format!("c{number}"), "Tour", 5);
        }
        let pages = [0, 1, usize::MAX].map(|page| {
            let found = index.find(&ConcertFilter { page, ..Default::default() }, day(1));
            (found.names.len(), found.has_more)
        });
        assert_eq!(pages, [(CONCERTS_PER_CONSOLE_PAGE, true), (1, false), (0, false)]);
    }
}
