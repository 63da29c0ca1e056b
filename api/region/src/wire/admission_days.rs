//! When a ticket with windows admits.
//!
//! A *day* is a tier's window together with its former times, and has one admission. An admission
//! uses up every day that is open then, and a ticket admits while one of the open days is unused.
//! So the days of an admission follow from its time and the windows that were in force then.

use super::{AdmissionWindow, ConcertDefinition, Product, SoldTicket, TicketStatus};
use crate::{TierNo, Timestamp};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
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

/// A door without a connection may admit by a list that is this old.
const STALE_LIST_MAX_MS: u64 = 24 * 3_600_000;

/// The time from which admissions use up these days.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct DayStart {
    /// Its first instant. The first entry also has all earlier times.
    pub from: Timestamp,
    /// The numbers of the tiers whose windows are open, or were open last.
    pub tiers: Vec<u16>,
}

impl DayStart {
    fn uses_up(&self, later: &Self) -> bool {
        later.tiers.iter().all(|tier| self.tiers.contains(tier))
    }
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

/// The tiers for which doors admit at a time, ascending.
fn open_tiers(versions: &[WindowVersion], at: Timestamp) -> Option<Vec<u16>> {
    let is_in_force = |WindowVersion(tier, _, until): &WindowVersion| {
        let of_tier = versions.iter().filter(|it| it.0 == *tier && at < it.2);
        of_tier.map(|it| it.2).min() == Some(*until)
    };
    // While none is open, a door without a connection may admit by a former window, and a region
    // that has heard of a change before this one by a later window.
    let is_recent = |it: &WindowVersion| it.2 <= at && it.1.from < it.2.plus_ms(STALE_LIST_MAX_MS);
    let is_later = |it: &WindowVersion| at < it.2;

    let open = || versions.iter().filter(|it| (it.1.from..it.1.until).contains(&at));
    let kinds: [&dyn Fn(&WindowVersion) -> bool; 3] = [&is_in_force, &is_recent, &is_later];
    let tiers = kinds.map(|kind| BTreeSet::from_iter(open().filter(|it| kind(it)).map(|it| it.0)));
    tiers.into_iter().find(|it| !it.is_empty()).map(|it| it.into_iter().map(u16::from).collect())
}

/// A day that opens again beside another one gives no admission until it is open alone. Otherwise a
/// guest who has used both days could enter once more.
fn without_resumed(open: Vec<u16>, starts: &[DayStart]) -> Vec<u16> {
    let Some((last, earlier)) = starts.split_last() else { return open };
    let is_resumed =
        |tier: &u16| !last.tiers.contains(tier) && earlier.iter().any(|it| it.tiers.contains(tier));
    let others = Vec::from_iter(open.iter().copied().filter(|tier| !is_resumed(tier)));
    if others.is_empty() { open } else { others }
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
        let bounds = versions.iter().flat_map(|it| [it.1.from, it.1.until]);
        let times = BTreeSet::from_iter(bounds.chain(changes.clone()));
        let mut starts: Vec<DayStart> = Vec::new();
        for from in times {
            let tiers = open_tiers(&versions, from).map(|open| without_resumed(open, &starts));
            let is_new = |tiers: &Vec<u16>| starts.last().is_none_or(|last| last.tiers != *tiers);
            if let Some(tiers) = tiers.filter(is_new) {
                starts.push(DayStart { from, tiers });
            }
        }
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

    /// The entries before the present one, without the last ones that use up its days.
    fn before_day(&self, at: Timestamp) -> &[DayStart] {
        let (position, starts) = (self.position(at), &self.starts);
        let last = starts[..position].iter().rposition(|it| !it.uses_up(&starts[position]));
        &starts[..last.map_or(0, |index| index + 1)]
    }

    /// Since when every admission uses up the days of this time. The first day starts at 0.
    pub fn start_of(&self, at: Timestamp) -> Timestamp {
        match self.before_day(at).len() {
            0 => Timestamp::from_ms(0),
            first => self.starts[first].from,
        }
    }

    /// Whether an admission at the earlier time leaves none for the later one.
    pub fn is_same_day(&self, one: Timestamp, other: Timestamp) -> bool {
        let [earlier, later] = [one.min(other), one.max(other)].map(|at| self.position(at));
        earlier == later || self.starts[earlier].uses_up(&self.starts[later])
    }

    /// Whether the day that contains this time was interrupted by another one.
    pub fn is_resumed(&self, at: Timestamp) -> bool {
        self.before_day(at).iter().any(|it| self.is_same_day(it.from, at))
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
    pub fn admission_days(&self, name: &str, former: &[FormerWindow]) -> AdmissionDays {
        let product = self.last_window_end().and_then(|_| self.product_named(name));
        product.map(|it| AdmissionDays::new(self, &it, former)).unwrap_or_default()
    }

    /// `now` if a window is open. Otherwise the last time at which one was, or else the first.
    pub fn nearest_open_time(&self, now: Timestamp) -> Timestamp {
        let windows = || self.tiers.iter().filter_map(|tier| tier.window());
        let begun = windows().filter(|it| it.from <= now);
        let last = begun.map(|it| now.ms().min(it.until.ms().saturating_sub(1))).max();
        last.map(Timestamp::from_ms).or(windows().map(|it| it.from).min()).unwrap_or(now)
    }

    /// `None` if no tier has a window.
    pub fn last_window_end(&self) -> Option<Timestamp> {
        self.tiers.iter().filter_map(|tier| tier.admits_until).max()
    }

    /// `ends_at`, or the end of the last window if one starts after the concert's own dates. A
    /// train ends when it arrives, unless `ends_at` is later.
    pub fn end_of_all_days(&self) -> Option<Timestamp> {
        let own = self.ends_at.or(self.starts_at)?;
        let has_later_day = self.tiers.iter().any(|tier| tier.admits_from > Some(own));
        let end = if has_later_day { self.last_window_end() } else { self.ends_at };
        end.max(self.stop_times.last().copied().filter(|arrival| *arrival > own))
    }

    /// When a sale without `sale_closes_at` closes: at the start, or with its last tier.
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

    /// The times at which a pass admits, if its guest tries at each of them.
    fn admissions(days: &AdmissionDays, tries: &[u64]) -> Vec<u64> {
        let mut admitted: Vec<u64> = Vec::new();
        for &now in tries {
            if !admitted.iter().any(|&earlier| days.is_same_day(at(earlier), at(now))) {
                admitted.push(now);
            }
        }
        admitted
    }

    #[test]
    fn each_window_that_opens_gives_one_more_admission() {
        let days = pass(&[(10, 20), (30, 45), (40, 50), (10, 50)], &[]);
        assert_eq!(admissions(&days, &Vec::from_iter(9..60)), [9, 30, 40]);
        for (now, is_open, start) in [(9, false, 0), (25, true, 0), (39, true, 30), (99, false, 40)]
        {
            assert_eq!((days.is_open(at(now)), days.start_of(at(now))), (is_open, at(start)));
        }
        let always = AdmissionDays::default();
        assert!(always.is_open(at(5)) && always.is_same_day(at(0), Timestamp::MAX));
        assert!(!always.is_resumed(at(5)) && always.start_of(at(5)) == at(0));
    }

    #[test]
    fn an_admission_stays_with_its_day_when_the_window_moves() {
        let (friday, saturday) = ((0, 10, 20, 12), (30, 40));
        for (case, windows, former, second) in [
            ("a delay", vec![(15, 25), saturday], vec![friday], 30),
            ("two", vec![(17, 25), saturday], vec![friday, (0, 15, 25, 16)], 30),
            ("a longer night", vec![(19, 28), saturday], vec![(0, 10, 20, 19)], 30),
            ("the second day", vec![(10, 20), (35, 45)], vec![(1, 30, 40, 32)], 30),
            ("an uninformed door", vec![(10, 20), (35, 45)], vec![(1, 30, 40, 25)], 30),
            ("backdated", vec![(10, 20), (12, 40)], vec![(1, 30, 40, 18)], 18),
            ("into the next day", vec![(32, 38), saturday], vec![friday], 30),
            ("behind the next day", vec![(50, 60), saturday], vec![friday], 30),
            ("one of two equal windows", vec![(15, 25), saturday, (10, 20)], vec![friday], 30),
        ] {
            let days = pass(&windows, &former);
            assert_eq!(admissions(&days, &Vec::from_iter(11..70)), [11, second], "{case}");
            assert_eq!(days.is_resumed(at(55)), case == "behind the next day", "{case}");
        }
        assert_eq!(admissions(&pass(&[(30, 40), saturday], &[friday]), &[11, 35, 36]), [11, 35]);
        assert!(pass(&[(50, 60)], &[friday]).is_same_day(at(0), Timestamp::MAX));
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
