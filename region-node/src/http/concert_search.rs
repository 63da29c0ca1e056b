//! Search and pages of the list of concerts, for `GET /v1/concerts` and the page `/`.
//!
//! Pure. A page begins after the last concert of the previous one, whatever was added or removed
//! since.

use common::http::Refusal;
use region_api::wire::{Concert, ConcertList, ConcertState};
use region_api::{ConcertName, Timestamp};
use serde::Deserialize;

use crate::limits;

/// Parameters of a list of concerts.
#[derive(Debug, Clone, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct ConcertSearch {
    /// Part of the title or the venue, in any case. Empty: all concerts.
    pub(crate) search: String,
    /// State of the sale.
    pub(crate) state: Option<ConcertState>,
    /// `next` of the previous page. Empty: the first page.
    pub(crate) after: String,
    /// Largest number of concerts.
    pub(crate) limit: Option<usize>,
}

/// Place of a concert in the list: its time, then its name.
type ListPlace = (Timestamp, ConcertName);

impl ConcertSearch {
    /// Selects concerts and sorts them by a time of theirs.
    pub(crate) fn select(
        &self,
        concerts: Vec<Concert>,
        time: impl Fn(&Concert) -> Timestamp,
    ) -> Result<ConcertList, Refusal> {
        let after = match self.after.as_str() {
            "" => None,
            text => Some(parse_place(text).ok_or_else(|| {
                Refusal::invalid("after", "is not the `next` of an earlier answer")
            })?),
        };
        let limit = self.limit.unwrap_or(limits::CONCERTS_LISTED_MAX);
        if !(1..=limits::CONCERTS_LISTED_MAX).contains(&limit) {
            let range = format!("must be from 1 to {}", limits::CONCERTS_LISTED_MAX);
            return Err(Refusal::invalid("limit", range));
        }
        let wanted = self.search.trim().to_lowercase();
        let is_wanted = |concert: &Concert| {
            let texts = [&concert.title, &concert.venue];
            self.state.is_none_or(|state| concert.state == state)
                && texts.iter().any(|text| text.to_lowercase().contains(&wanted))
        };
        let mut found: Vec<(ListPlace, Concert)> = concerts
            .into_iter()
            .filter(is_wanted)
            .map(|concert| ((time(&concert), concert.concert.clone()), concert))
            .filter(|(place, _)| after.as_ref().is_none_or(|after| place > after))
            .collect();
        found.sort_by(|(one, _), (other, _)| one.cmp(other));
        let has_more = found.len() > limit;
        found.truncate(limit);
        let next = found.last().filter(|_| has_more).map(|(place, _)| print_place(place));
        Ok(ConcertList { concerts: found.into_iter().map(|(_, concert)| concert).collect(), next })
    }
}

fn print_place((time, concert): &ListPlace) -> String {
    format!("{}.{concert}", time.ms())
}

fn parse_place(text: &str) -> Option<ListPlace> {
    let (ms, concert) = text.split_once('.')?;
    Some((Timestamp::from_ms(ms.parse().ok()?), ConcertName::new(concert).ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;
    use region_api::RegionName;
    use region_api::wire::QueueSummary;

    fn concert(name: &str, title: &str, opens_at_ms: u64, state: ConcertState) -> Concert {
        Concert {
            concert: ConcertName::new(name).unwrap(),
            title: title.into(),
            venue: "Tidal Hall".into(),
            starts_at: None,
            sale_opens_at: Timestamp::from_ms(opens_at_ms),
            sale_closes_at: None,
            state,
            paused: false,
            notice: None,
            refundable: false,
            hold_ms: 600_000,
            max_per_order: 4,
            max_per_person: 4,
            max_per_identity: None,
            guests: true,
            challenge: false,
            tiers: Vec::new(),
            queue: QueueSummary { waiting: 0, estimated_wait_ms: None },
            as_of: Timestamp::from_ms(0),
            region: RegionName::new("east").unwrap(),
        }
    }

    fn names(list: &ConcertList) -> Vec<&str> {
        list.concerts.iter().map(|concert| concert.concert.as_str()).collect()
    }

    #[test]
    fn pages_contain_every_matching_concert_once() {
        let all = vec![
            concert("c", "Night Three", 2_000, ConcertState::Open),
            concert("b", "Night Two", 1_000, ConcertState::Open),
            concert("a", "Night One", 1_000, ConcertState::Open),
            concert("d", "Night Four", 3_000, ConcertState::Closed),
            concert("e", "Matinee", 3_000, ConcertState::Open),
        ];
        let opening = |concert: &Concert| concert.sale_opens_at;
        let search = ConcertSearch {
            search: " NIGHT".into(),
            state: Some(ConcertState::Open),
            limit: Some(2),
            ..ConcertSearch::default()
        };
        let first = search.select(all.clone(), opening).unwrap();
        assert_eq!(names(&first), ["a", "b"]);
        let rest = ConcertSearch { after: first.next.unwrap(), ..search };
        let second = rest.select(all.clone(), opening).unwrap();
        assert_eq!((names(&second), &second.next), (vec!["c"], &None));

        let everything = ConcertSearch::default().select(all.clone(), opening).unwrap();
        assert_eq!(names(&everything), ["a", "b", "c", "d", "e"]);
        let hall = ConcertSearch { search: "tidal".into(), ..ConcertSearch::default() };
        assert_eq!(hall.select(all, opening).unwrap().concerts.len(), 5);
    }

    #[test]
    fn wrong_parameters_are_refused() {
        for wrong in [
            ConcertSearch { after: "demo".into(), ..ConcertSearch::default() },
            ConcertSearch { limit: Some(0), ..ConcertSearch::default() },
            ConcertSearch { limit: Some(100_000), ..ConcertSearch::default() },
        ] {
            assert!(wrong.select(Vec::new(), |concert| concert.as_of).is_err(), "{wrong:?}");
        }
    }
}
