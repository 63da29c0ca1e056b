//! The rules by which `live.js` and `queue.js` poll, without I/O. Clients of the API follow them
//! too.
//!
//! All durations are unshortened, and only pauses advance them. The number of polls therefore does
//! not depend on the speed of the machine.

use super::html::{HtmlTag, find_tag};
use crate::buyer_client::PolledReservation;
use anyhow::{Context as _, Result};
use region_api::Timestamp;
use region_api::wire::{QueueProgress, TierAvailability};
use std::time::{Duration, UNIX_EPOCH};

// The constants of `queue.js`, which explains them.
const READ_PAUSE: Duration = Duration::from_secs(4);
const FAR_BACK_AHEAD: f64 = 2_000.0;
const PROGRESS_AGE_MAX_MS: u64 = 10_000;
const PAGE_AGE_MAX: Duration = Duration::from_mins(5);
const PAGE_LAG_MS: u64 = 2_000;
const MISSES_MAX: u32 = 3;
const WAIT_MAX_MS: f64 = 86_400_000.0;

/// The values that a page far back gives to `queue.js`.
pub(crate) struct FollowedPlace {
    url: String,
    epoch: u32,
    arrival_ms: u64,
    shard: usize,
    sequence: Option<u64>,
    tiers: Vec<String>,
    /// Only pages show it, and simulated browsers ask for one tier.
    availability: Option<TierAvailability>,
    ahead: f64,
    shown_wait_ms: Option<f64>,
    has_chance: bool,
    as_of: Timestamp,
}

impl FollowedPlace {
    fn read(tag: HtmlTag<'_>) -> Option<Self> {
        Some(Self {
            url: tag.path("data-url")?,
            epoch: tag.parse("data-epoch")?,
            arrival_ms: tag.parse("data-arrival")?,
            shard: tag.parse("data-shard").unwrap_or(0),
            sequence: tag.parse("data-sequence"),
            tiers: vec![tag.parse("data-tiers")?],
            availability: Some(serde_json::from_value(tag.get("data-availability")?.into()).ok()?),
            ahead: tag.parse("data-ahead")?,
            shown_wait_ms: tag.get("data-wait").map(|ms| ms.parse().unwrap_or(f64::INFINITY)),
            has_chance: tag.get("data-soon").is_some(),
            as_of: tag.parse("data-as-of")?,
        })
    }

    /// `None` unless this answer of the API lets the buyer follow the document.
    pub(crate) fn of_answer(
        seen: &PolledReservation,
        tiers: impl Iterator<Item = String>,
    ) -> Option<Self> {
        let link = seen.progress.as_deref()?;
        Some(Self {
            url: link.url.clone(),
            epoch: link.epoch,
            arrival_ms: link.arrival_ms,
            shard: link.shard.into(),
            sequence: link.sequence,
            tiers: tiers.collect(),
            availability: None,
            ahead: seen.position? as f64,
            shown_wait_ms: None,
            has_chance: false,
            as_of: seen.as_of?,
        })
    }

    /// Changes with each hold in a requested tier that has served the buyer's time of arrival.
    fn mark_holds(&self, progress: &QueueProgress) -> Option<u32> {
        let reached = progress.tiers.iter().filter(|it| {
            it.last_served_arrival_ms >= self.arrival_ms
                && self.tiers.iter().any(|name| name == it.tier.as_str())
        });
        reached.map(|tier| tier.holds).reduce(u32::wrapping_add)
    }

    fn estimate_ahead(&self, progress: &QueueProgress) -> f64 {
        let next = progress.ahead.partition_point(|[time_ms, _]| *time_ms <= self.arrival_ms);
        let Some(&[from_ms, from]) = progress.ahead[..next].last() else { return 0.0 };
        let Some(&[to_ms, to]) = progress.ahead.get(next) else { return from as f64 };
        let share = (self.arrival_ms - from_ms) as f64 / (to_ms - from_ms) as f64;
        from as f64 + (to as f64 - from as f64) * share
    }

    fn estimate_wait_ms(&self, progress: &QueueProgress) -> f64 {
        let wait_ms = 1_000.0 * self.estimate_ahead(progress) / progress.decided_per_s;
        if wait_ms <= WAIT_MAX_MS { wait_ms } else { f64::INFINITY }
    }

    fn is_unchanged(&self, progress: &QueueProgress) -> bool {
        let is_undecided = |sequence: u64| {
            let entries = progress.undecided.get(self.shard);
            entries.is_some_and(|it| (it.from..=it.to.unwrap_or(u64::MAX)).contains(&sequence))
        };
        let is_as_shown = |name: &String| {
            let tier = progress.tiers.iter().find(|it| it.tier.as_str() == name.as_str());
            tier.is_some_and(|it| self.availability.is_none_or(|shown| shown == it.availability))
        };
        let wait_ms = self.estimate_wait_ms(progress);
        let shown_ms = self.shown_wait_ms.unwrap_or(wait_ms);
        progress.epoch == self.epoch
            && self.sequence.is_none_or(is_undecided)
            && self.tiers.iter().all(is_as_shown)
            && self.estimate_ahead(progress) >= FAR_BACK_AHEAD.max(self.ahead / 2.0)
            && wait_ms.max(shown_ms) <= wait_ms.min(shown_ms) * 1.2 + 30_000.0
    }
}

/// One read of the progress document.
pub(crate) struct ProgressRead {
    progress: QueueProgress,
    is_from_cache: bool,
    /// By the real clock, because the lifetimes in caches are not shortened.
    age_ms: u64,
}

impl ProgressRead {
    /// A document that has just arrived.
    pub(crate) fn new(progress: QueueProgress, is_from_cache: bool) -> Self {
        let now_ms = UNIX_EPOCH.elapsed().unwrap_or_default().as_millis() as u64;
        Self { age_ms: now_ms.saturating_sub(progress.as_of.ms()), progress, is_from_cache }
    }
}

/// The timers and the memory of the scripts on a reservation's page.
pub(crate) struct WaitingScript {
    random: fn() -> f64,
    /// `None` if the page can no longer change.
    poll_pause: Option<Duration>,
    place: Option<FollowedPlace>,
    /// Time since the page was loaded. The two timers count from then too.
    page_age: Duration,
    poll_at: Duration,
    read_at: Duration,
    /// Reads in a row that no cache answered.
    misses: u32,
    /// Pause between reads without a cache, if a hold can come soon.
    soon_pause: Option<Duration>,
    holds_mark: Option<u32>,
    holds_since_ms: u64,
}

impl WaitingScript {
    pub(crate) fn new(random: fn() -> f64) -> Self {
        Self {
            random,
            poll_pause: None,
            place: None,
            page_age: Duration::ZERO,
            poll_at: Duration::MAX,
            read_at: Duration::MAX,
            misses: MISSES_MAX - 1,
            soon_pause: None,
            holds_mark: None,
            holds_since_ms: 0,
        }
    }

    /// Restarts the timers for a page that was just loaded.
    pub(super) fn show_page(&mut self, html: &str) -> Result<()> {
        let main = find_tag(html, "main", "data-state").context("the page has no state")?;
        let place = find_tag(html, "div", "data-epoch").map(FollowedPlace::read);
        let place = place.map(|it| it.context("the page's place is incomplete")).transpose()?;
        self.restart(main.parse("data-poll").map(Duration::from_millis), place);
        Ok(())
    }

    /// Restarts the timers after a poll.
    pub(crate) fn restart(&mut self, poll_pause: Option<Duration>, place: Option<FollowedPlace>) {
        (self.poll_pause, self.place) = (poll_pause, place);
        self.page_age = Duration::ZERO;
        self.poll_at = self.schedule(self.poll_pause);
        self.read_at = self.schedule(self.read_pause());
    }

    /// Leaves out the early read, unless a hold can come soon.
    pub(super) fn expect_no_cache(&mut self) {
        let (Some(place), Some(poll_pause)) = (&self.place, self.poll_pause) else { return };
        let soon_ms = 2.0 * poll_pause.as_millis() as f64;
        if !place.has_chance && place.shown_wait_ms.is_none_or(|wait_ms| wait_ms >= soon_ms) {
            (self.misses, self.read_at) = (MISSES_MAX, Duration::MAX);
        }
    }

    /// Time until the next request, if there is one.
    pub(crate) fn next_pause(&self) -> Option<Duration> {
        self.poll_pause.map(|_| self.poll_at.min(self.read_at).saturating_sub(self.page_age))
    }

    pub(crate) fn advance(&mut self, pause: Duration) {
        self.page_age += pause;
    }

    /// Path of the progress document. `None`: the request that is due loads the page.
    pub(crate) fn progress_path(&self) -> Option<String> {
        let is_page_due = self.page_age >= self.poll_at.max(PAGE_AGE_MAX);
        self.place.as_ref().filter(|_| !is_page_due).map(|place| place.url.clone())
    }

    /// Restarts the timers after a read. Returns whether the page has to be loaded now.
    pub(crate) fn apply_progress(&mut self, read: &ProgressRead) -> bool {
        let (Some(place), Some(poll_pause)) = (&self.place, self.poll_pause) else { return true };
        let (progress, is_fresh) = (&read.progress, read.age_ms <= PROGRESS_AGE_MAX_MS);
        self.misses = if is_fresh && read.is_from_cache { 0 } else { self.misses + 1 };
        let is_soon = place.has_chance
            || place.estimate_wait_ms(progress) < 2.0 * poll_pause.as_millis() as f64;
        self.soon_pause =
            (is_fresh && is_soon).then_some(Duration::from_millis(progress.poll_after_ms));

        if let Some(mark) = place.mark_holds(progress).filter(|_| is_fresh) {
            if self.holds_mark.replace(mark) != Some(mark) {
                self.holds_since_ms = progress.as_of.ms();
            }
            if place.as_of.ms() < self.holds_since_ms + PAGE_LAG_MS {
                return true;
            }
        }

        if self.page_age >= self.poll_at {
            if !is_fresh || !place.is_unchanged(progress) {
                return true;
            }
            self.poll_at = self.schedule(self.poll_pause);
        }
        self.read_at = self.schedule(self.read_pause());
        false
    }

    fn read_pause(&self) -> Option<Duration> {
        let pause = if self.misses < MISSES_MAX { Some(READ_PAUSE) } else { self.soon_pause };
        pause.filter(|_| self.place.is_some())
    }

    /// The end of a pause that is up to 30 % longer than asked.
    fn schedule(&self, pause: Option<Duration>) -> Duration {
        pause.map_or(Duration::MAX, |it| self.page_age + it.mul_f64(1.0 + 0.3 * (self.random)()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    const PLAIN: &str = r#"<main data-state="queued" data-poll="30000">"#;
    const FAR_BACK: &str = r#"<main data-state="queued" data-poll="60000">
        <div data-url="/progress" data-epoch="7" data-arrival="150"
        data-tiers="A" data-availability="none_here" data-ahead="50000" data-shard="0"
        data-sequence="9" data-as-of="2027-01-01T00:00:00Z">"#;

    /// Loads of the page and reads of the document in ten minutes.
    fn count_polls(html: &str, change: fn(&mut ProgressRead)) -> [u32; 2] {
        count_requests(|script| script.show_page(html).unwrap(), change)
    }

    fn count_requests(
        poll: impl Fn(&mut WaitingScript),
        change: fn(&mut ProgressRead),
    ) -> [u32; 2] {
        let progress = serde_json::from_value(json!({
            "epoch": 7, "ahead": [[100, 0], [200, 100_000]], "decided_per_s": 0.0,
            "tiers": [{
                "tier": "A", "availability": "none_here", "last_served_arrival_ms": 0, "holds": 1,
            }],
            "undecided": [{"from": 1}], "poll_after_ms": 4_000, "as_of": "2027-01-01T00:00:00Z",
        }));
        let mut read =
            ProgressRead { progress: progress.unwrap(), is_from_cache: false, age_ms: 0 };
        change(&mut read);

        let mut script = WaitingScript::new(|| 0.0);
        poll(&mut script);
        let (mut left, mut pages, mut reads) = (Duration::from_mins(10), 0, 0);
        while let Some(pause) = script.next_pause().filter(|pause| *pause <= left) {
            left -= pause;
            script.advance(pause);
            reads += u32::from(script.progress_path().is_some());
            if script.progress_path().is_none() || script.apply_progress(&read) {
                pages += 1;
                poll(&mut script);
            }
        }
        [pages, reads]
    }

    #[test]
    fn an_unchanged_document_replaces_most_polls_of_a_page_that_names_it() {
        assert_eq!(count_polls(PLAIN, |_| {}), [20, 0]);
        assert_eq!(count_polls(FAR_BACK, |_| {}), [2, 9]);
        assert_eq!(count_polls(FAR_BACK, |read| read.is_from_cache = true), [2, 148]);
    }

    #[test]
    fn a_client_of_the_api_follows_the_document_like_a_page() {
        let seen = serde_json::from_value(json!({
            "reservation": "r", "status": "queued", "quantity": 1, "position": 50_000,
            "as_of": "2027-01-01T00:00:00Z",
            "progress": {"url": "/p", "epoch": 7, "arrival_ms": 150, "shard": 0, "sequence": 9},
        }));
        let seen: PolledReservation = seen.unwrap();
        let poll = |script: &mut WaitingScript| {
            let place = FollowedPlace::of_answer(&seen, std::iter::once("A".to_owned()));
            script.restart(Some(Duration::from_mins(1)), place);
        };
        assert_eq!(count_requests(poll, |_| {}), [2, 9]);
        let served = |read: &mut ProgressRead| read.progress.tiers[0].last_served_arrival_ms = 150;
        assert_eq!(count_requests(poll, served), [10, 10]);
    }

    #[test]
    fn a_stale_or_changed_document_replaces_no_poll() {
        let changes: [fn(&mut ProgressRead); 5] = [
            |read| read.age_ms = 10_001,
            |read| read.progress.epoch = 8,
            |read| read.progress.ahead[1][1] = 49_000,
            |read| read.progress.undecided[0].to = Some(8),
            |read| read.progress.tiers[0].availability = TierAvailability::Few,
        ];
        assert_eq!(changes.map(|change| count_polls(FAR_BACK, change)), [[10, 11]; 5]);

        let served = |read: &mut ProgressRead| read.progress.tiers[0].last_served_arrival_ms = 150;
        assert_eq!(count_polls(FAR_BACK, served), [10, 10], "the first read loads the page too");
    }
}
