//! When a ticket with windows admits.
//!
//! A *day* is a window together with its former times, and has one admission. It lasts from its
//! start until another day starts, so where two windows overlap, an admission counts for the later
//! one. The day of an admission follows from its time and the windows that were in force then.

use super::{AdmissionWindow, ConcertDefinition, Product, SoldTicket, TicketStatus};
use crate::{TierNo, Timestamp};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A window that a tier had until it was changed. Stored in `tier.former_windows`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
pub struct FormerWindow {
    /// The tier.
    pub tier: TierNo,
    /// Its times.
    #[serde(flatten)]
    pub window: AdmissionWindow,
    /// When this region stored the change.
    pub replaced_at: Timestamp,
}

/// The time from which admissions count for a day.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct DayStart {
    /// Its first instant. The first day also has all earlier times.
    pub from: Timestamp,
    /// Number of a tier with that day's window.
    pub day: u8,
}

/// The days of a tier or pass. Without a window, it has a single day, and is always open.
#[derive(Debug, Clone, Default)]
pub struct AdmissionDays {
    windows: Vec<AdmissionWindow>,
    /// Ascending. A day occurs again if its window was moved behind another day.
    starts: Vec<DayStart>,
    /// Time of the last change of a window.
    changed_at: Option<Timestamp>,
}

/// The window that a tier has now or had earlier, with the time until which it was in force.
#[derive(Clone, Copy)]
struct WindowVersion(TierNo, AdmissionWindow, Timestamp);

/// The day for which doors admit at a time.
fn open_day(versions: &[WindowVersion], at: Timestamp) -> Option<TierNo> {
    let in_force = || {
        versions.iter().filter(|WindowVersion(tier, _, until)| {
            let of_tier = versions.iter().filter(|it| it.0 == *tier && at < it.2);
            of_tier.map(|it| it.2).min() == Some(*until)
        })
    };
    let is_open = |it: &&WindowVersion| (it.1.from..it.1.until).contains(&at);
    let latest = |it: &&WindowVersion| (it.1.from, std::cmp::Reverse(it.0));
    let found = match in_force().any(|it| is_open(&it)) {
        true => in_force().filter(|it| it.1.from <= at).max_by_key(latest),
        // A door without a connection admits by former windows. A region that has heard of a change
        // before this one admits by later ones.
        false => versions.iter().filter(is_open).max_by_key(|it| (it.2 <= at, latest(it))),
    };
    found.map(|it| it.0)
}

impl AdmissionDays {
    /// The days of a product. `former` may have the windows of other tiers too.
    pub fn new(definition: &ConcertDefinition, product: &Product, former: &[FormerWindow]) -> Self {
        if product.windows.is_empty() {
            return Self::default();
        }
        // A cancelled day keeps the admissions that it has had.
        let present = product.pools.iter().filter_map(|&number| {
            let tier = definition.tiers.get(usize::from(number))?;
            Some(WindowVersion(number, tier.window()?, tier.cancelled_at.unwrap_or(Timestamp::MAX)))
        });
        let former = former.iter().filter(|it| product.pools.contains(&it.tier));
        let former = former.map(|it| WindowVersion(it.tier, it.window, it.replaced_at));
        let versions = Vec::from_iter(present.chain(former));

        let changes = versions.iter().map(|it| it.2).filter(|at| *at < Timestamp::MAX);
        let mut times = Vec::from_iter(versions.iter().map(|it| it.1.from).chain(changes.clone()));
        times.sort_unstable();
        times.dedup();
        let day_start = |from| Some(DayStart { from, day: open_day(&versions, from)? });
        let mut starts = Vec::from_iter(times.into_iter().filter_map(day_start));
        starts.dedup_by_key(|it| it.day);
        Self { windows: product.windows.clone(), starts, changed_at: changes.max() }
    }

    /// For doors without a connection; `None` if the present windows tell the same.
    pub fn starts_after_changes(&self) -> Option<&[DayStart]> {
        self.changed_at.map(|_| self.starts.as_slice())
    }

    /// `now`, unless a clock that is behind would fall before a change that is already known.
    pub fn present(&self, now: Timestamp) -> Timestamp {
        self.changed_at.map_or(now, |at| at.max(now))
    }

    /// Whether doors admit at this time.
    pub fn is_open(&self, at: Timestamp) -> bool {
        self.windows.is_empty() || self.windows.iter().any(|it| (it.from..it.until).contains(&at))
    }

    /// Index in `starts`.
    fn position(&self, at: Timestamp) -> usize {
        self.starts.partition_point(|it| it.from <= at).saturating_sub(1)
    }

    /// When the day that contains this time has followed another one. The first day starts at 0.
    pub fn start_of(&self, at: Timestamp) -> Timestamp {
        match self.position(at) {
            0 => Timestamp::from_ms(0),
            position => self.starts[position].from,
        }
    }

    /// Whether admissions at these times count for the same day.
    pub fn is_same_day(&self, one: Timestamp, other: Timestamp) -> bool {
        let day = |at| self.starts.get(self.position(at)).map(|it| it.day);
        day(one) == day(other)
    }

    /// Whether the day that contains this time was interrupted by another one.
    pub fn is_resumed(&self, at: Timestamp) -> bool {
        self.starts[..self.position(at)].iter().any(|it| self.is_same_day(it.from, at))
    }

    /// Whether a window is open or still to come.
    pub fn admits_after(&self, at: Timestamp) -> bool {
        self.windows.iter().any(|it| at < it.until)
    }

    /// The start of the last window; any time without one.
    pub fn last_day(&self) -> Timestamp {
        self.windows.last().map_or(Timestamp::MAX, |it| self.present(it.from))
    }

    /// The status that [`SoldTicket::show`] gives, but `valid` if another day has begun by `at`.
    pub fn status_at(&self, sold: &SoldTicket, at: Timestamp) -> TicketStatus {
        match (sold.show().status, sold.used_at) {
            (TicketStatus::Used, Some(used_at)) if !self.is_same_day(used_at, at) => {
                TicketStatus::Valid
            }
            (status, _) => status,
        }
    }
}

impl ConcertDefinition {
    /// The days of the tier, pass or trip with this name.
    #[doc(hidden)]
    pub fn admission_days(&self, name: &str, former: &[FormerWindow]) -> AdmissionDays {
        let product = self.last_window_end().and_then(|_| self.product_named(name));
        product.map(|it| AdmissionDays::new(self, &it, former)).unwrap_or_default()
    }

    /// `now` if a window is open. Otherwise the last time at which one was, or else the first.
    #[doc(hidden)]
    pub fn nearest_open_time(&self, now: Timestamp) -> Timestamp {
        let windows = || self.tiers.iter().filter_map(|tier| tier.window());
        let begun = windows().filter(|it| it.from <= now);
        let last = begun.map(|it| now.ms().min(it.until.ms().saturating_sub(1))).max();
        last.map(Timestamp::from_ms).or(windows().map(|it| it.from).min()).unwrap_or(now)
    }

    /// `None` if no tier has a window.
    #[doc(hidden)]
    pub fn last_window_end(&self) -> Option<Timestamp> {
        self.tiers.iter().filter_map(|tier| tier.admits_until).max()
    }

    /// `ends_at`, or the end of the last window if one starts after the concert's own dates. A
    /// train ends when it arrives, unless `ends_at` is later.
    #[doc(hidden)]
    pub fn end_of_all_days(&self) -> Option<Timestamp> {
        let own = self.ends_at.or(self.starts_at)?;
        let has_later_day = self.tiers.iter().any(|tier| tier.admits_from > Some(own));
        let end = if has_later_day { self.last_window_end() } else { self.ends_at };
        end.max(self.stop_times.last().copied().filter(|arrival| *arrival > own))
    }

    /// When a sale without `sale_closes_at` closes: at the start, or with its last tier.
    #[doc(hidden)]
    pub fn default_sale_end(&self) -> Option<Timestamp> {
        let last_departure = self.stop_times.iter().nth_back(1).copied();
        Some(self.starts_at?).max(self.last_window_end()).max(last_departure)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn at(ms: u64) -> Timestamp {
        Timestamp::from_ms(ms)
    }

    /// A pass over tiers with these windows. A former one has its tier and the time of its change.
    fn pass(windows: &[(u64, u64)], former: &[(TierNo, u64, u64, u64)]) -> AdmissionDays {
        let price = json!({"amount": 0, "currency": "EUR"});
        let tiers = Vec::from_iter(windows.iter().zip(0..).map(|(&(from, until), number)| {
            json!({"tier": format!("day{number}"), "total": 1, "price": price,
                "admits_from": at(from), "admits_until": at(until)})
        }));
        let takes = Vec::from_iter(tiers.iter().map(|tier| &tier["tier"]));
        let festival = json!({"title": "T", "sale_opens_at": at(1), "tiers": tiers,
            "passes": [{"tier": "all", "price": price, "takes": takes}]});
        let festival: ConcertDefinition = serde_json::from_value(festival).unwrap();
        let former = Vec::from_iter(former.iter().map(|&(tier, from, until, replaced_at)| {
            let window = AdmissionWindow { from: at(from), until: at(until) };
            FormerWindow { tier, window, replaced_at: at(replaced_at) }
        }));
        festival.admission_days("all", &former)
    }

    fn starts(days: &AdmissionDays) -> Vec<(u64, u8)> {
        days.starts.iter().map(|it| (it.from.ms(), it.day)).collect()
    }

    #[test]
    fn a_day_lasts_until_the_next_window_starts() {
        let days = pass(&[(10, 20), (30, 45), (40, 50), (10, 50)], &[]);
        assert_eq!(starts(&days), [(10, 0), (30, 1), (40, 2)]);
        for (now, is_open, start) in [(9, false, 0), (10, true, 0), (39, true, 30), (99, false, 40)]
        {
            assert_eq!((days.is_open(at(now)), days.start_of(at(now))), (is_open, at(start)));
        }
        let always = AdmissionDays::default();
        assert!(always.is_open(at(5)) && always.is_same_day(at(0), Timestamp::MAX));
    }

    #[test]
    fn an_admission_stays_with_its_day_when_the_window_moves() {
        let same = vec![(10, 0), (30, 1)];
        for (case, windows, former, expected) in [
            ("a delay", [(15, 25), (30, 40)], vec![(0, 10, 20, 12)], same.clone()),
            ("two", [(17, 25), (30, 40)], vec![(0, 10, 20, 12), (0, 15, 25, 16)], same.clone()),
            ("a longer night", [(19, 28), (30, 40)], vec![(0, 10, 20, 19)], same.clone()),
            ("the second day", [(10, 20), (35, 45)], vec![(1, 30, 40, 32)], same.clone()),
            ("an uninformed door", [(10, 20), (35, 45)], vec![(1, 30, 40, 25)], same),
            ("backdated", [(10, 20), (12, 40)], vec![(1, 30, 40, 18)], vec![(10, 0), (18, 1)]),
        ] {
            let days = pass(&windows, &former);
            assert_eq!(starts(&days), expected, "{case}");
            assert!(!days.is_resumed(at(99)), "{case}");
        }

        let repeated_on_sunday = pass(&[(50, 60), (30, 40)], &[(0, 10, 20, 12)]);
        assert_eq!(starts(&repeated_on_sunday), [(10, 0), (30, 1), (50, 0)]);
        assert!(repeated_on_sunday.is_same_day(at(11), at(55)));
        assert!(repeated_on_sunday.is_resumed(at(55)) && !repeated_on_sunday.is_resumed(at(35)));
        assert!(pass(&[(50, 60)], &[(0, 10, 20, 12)]).is_same_day(at(0), Timestamp::MAX));
    }

    #[test]
    fn a_festival_sells_until_its_last_window_ends_and_moves_with_its_windows() {
        let tier = json!({"tier": "sat", "total": 1, "price": {"amount": 0, "currency": "EUR"},
            "admits_from": at(30), "admits_until": at(40)});
        let festival = json!({"title": "T", "sale_opens_at": at(1), "starts_at": at(10),
            "ends_at": at(20), "tiers": [tier]});
        let mut festival: ConcertDefinition = serde_json::from_value(festival).unwrap();
        assert_eq!(festival.sale_ends_at(), Some(at(40)));
        assert!(festival.doubtful_dates(None)[0].to_string().starts_with("ends_at"));
        for (ends_at, end) in [(None, 40), (Some(20), 40), (Some(35), 35)] {
            festival.ends_at = ends_at.map(at);
            assert_eq!(festival.end_of_all_days(), Some(at(end)));
        }

        for (now, nearest) in [(9, 30), (35, 35), (99, 39)] {
            assert_eq!(festival.nearest_open_time(at(now)), at(nearest));
        }

        // The second start is a delay after the doors have opened.
        for (start, now) in [(110, 29), (135, 130)] {
            festival.move_start(at(start), true, at(now));
            let moved = AdmissionWindow { from: at(130), until: at(140) };
            assert_eq!(festival.tiers[0].window(), Some(moved));
        }
    }
}
