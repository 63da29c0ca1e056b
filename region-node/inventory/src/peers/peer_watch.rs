//! Watches whether the other regions answer, and whether they take joins.
//!
//! One task per region and node asks for `GET /readyz` about once a second. The answer's header
//! [`JOINS`] says whether the region takes joins. The answer's status does not: a region with a
//! full queue is still ready. A region is lost while it does not answer or has no database.
//!
//! No vote is needed. Regions that see a peer differently each act on what they see; see
//! the server's `join::takeover` for what follows from that.

use http::{HeaderMap, HeaderName, HeaderValue, StatusCode};
use parking_lot::Mutex;
use region_api::{RegionName, Timestamp};
use sale::limits::PEER_SKIPPED_AFTER;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};
use store::clock;
use tokio_util::sync::CancellationToken;

use super::peer_tls::PeerClient;
use crate::limits;

/// Header of `GET /readyz` and of refused joins: whether the region takes joins.
pub const JOINS: HeaderName = HeaderName::from_static("x-boxoffice-joins");

/// Whether a region takes joins, as it says itself.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum JoinIntake {
    Accepted,
    /// No joins are accepted at the moment: the queue is full or unavailable.
    Refused,
    /// The region drains. Other regions are to take the joins of its buyers at once.
    HandedOver,
    /// The region has lost its database: it decides no joins and checks no tickets.
    NoDatabase,
}

impl JoinIntake {
    /// Value of the header [`JOINS`].
    pub fn to_header(self) -> HeaderValue {
        HeaderValue::from_static(match self {
            Self::Accepted => "accepted",
            Self::Refused => "refused",
            Self::HandedOver => "handed-over",
            Self::NoDatabase => "no-database",
        })
    }

    /// Reads an answer. Without the header, only a successful answer counts.
    fn of_answer(headers: &HeaderMap, is_success: bool) -> Self {
        match headers.get(JOINS).map(HeaderValue::as_bytes) {
            Some(b"accepted") => Self::Accepted,
            Some(b"handed-over") => Self::HandedOver,
            Some(b"no-database") => Self::NoDatabase,
            None if is_success => Self::Accepted,
            _ => Self::Refused,
        }
    }
}

/// Whether the headers of a refused join say that the region drains.
pub fn hands_joins_over(headers: &HeaderMap) -> bool {
    JoinIntake::of_answer(headers, true) == JoinIntake::HandedOver
}

/// Whether the region refused the check itself, as it does with a revoked certificate.
fn is_check_refused(headers: &HeaderMap, status: StatusCode) -> bool {
    status == StatusCode::SERVICE_UNAVAILABLE && !headers.contains_key(JOINS)
}

/// A moment, by the steady clock and by this machine's.
#[derive(Debug, Clone, Copy)]
struct CheckTime {
    at: Instant,
    at_ms: u64,
}

impl CheckTime {
    /// Whether a condition that began at this time has lasted for `at_least`.
    fn lasts(self, at_least: Duration, now: Instant) -> bool {
        now.saturating_duration_since(self.at) >= at_least
    }
}

/// Result of the checks of one region until now.
#[derive(Debug, Clone, Copy, Default)]
struct PeerObservation {
    /// Beginning of the first check without an answer, if the last one had none.
    silent_since: Option<CheckTime>,
    /// Like `silent_since`, but answers without a database count as none.
    lost_since: Option<CheckTime>,
    /// Beginning of the first check that found no joins taken, if the last one did.
    refusing_since: Option<CheckTime>,
    /// The region drains.
    hands_over: bool,
}

impl PeerObservation {
    /// Adds a check that began at `began`. `found` is `None` without an answer.
    fn next(self, began: CheckTime, found: Option<JoinIntake>) -> Self {
        Self {
            silent_since: found.is_none().then(|| self.silent_since.unwrap_or(began)),
            lost_since: matches!(found, None | Some(JoinIntake::NoDatabase))
                .then(|| self.lost_since.unwrap_or(began)),
            refusing_since: (found != Some(JoinIntake::Accepted))
                .then(|| self.refusing_since.unwrap_or(began)),
            hands_over: found == Some(JoinIntake::HandedOver),
        }
    }

    fn is_taken_over(&self, now: Instant) -> bool {
        let lasts = |since: CheckTime| since.lasts(limits::TAKEOVER_AFTER, now);
        self.hands_over || self.refusing_since.is_some_and(lasts)
    }
}

/// Latest observations of all other regions. Cheap to read.
#[derive(Debug, Default)]
pub struct PeerWatch {
    peers: BTreeMap<RegionName, Mutex<PeerObservation>>,
}

impl PeerWatch {
    /// Knows nothing yet, and assumes that all regions take joins.
    pub fn new<'a>(regions: impl Iterator<Item = &'a RegionName>) -> Self {
        Self { peers: regions.map(|region| (region.clone(), Mutex::default())).collect() }
    }

    /// Whether this region takes the joins of another one's buyers, because that one drains or has
    /// taken none for [`limits::TAKEOVER_AFTER`]. Always for a region that is not configured: it
    /// was removed.
    pub fn is_taken_over(&self, region: &RegionName) -> bool {
        self.peers.get(region).is_none_or(|observed| observed.lock().is_taken_over(Instant::now()))
    }

    /// Whether a region drains, and still knows the places that its buyers have there.
    pub fn hands_joins_over(&self, region: &RegionName) -> bool {
        self.peers.get(region).is_some_and(|observed| observed.lock().hands_over)
    }

    /// Since when a region has been lost, if that is longer than `at_least`.
    pub fn lost_since(&self, region: &RegionName, at_least: Duration) -> Option<Timestamp> {
        let since = self.peers.get(region)?.lock().lost_since?;
        since.lasts(at_least, Instant::now()).then(|| Timestamp::from_ms(since.at_ms))
    }

    /// How long a region has been unable to answer questions about buyers. A lost database counts
    /// only once the region may be skipped: checks notice its return late, and ticket limits must
    /// stay exact after a shorter outage.
    pub(crate) fn silence(&self, region: &RegionName) -> Option<Duration> {
        let observed = *self.peers.get(region)?.lock();
        let is_long = |since: &CheckTime| since.lasts(PEER_SKIPPED_AFTER, Instant::now());
        let since = observed.lost_since.filter(is_long).or(observed.silent_since);
        since.map(|since| since.at.elapsed())
    }

    /// Whether a region has been lost for `at_least`. Always for a region that is not configured:
    /// it was removed.
    pub fn is_lost(&self, region: &RegionName, at_least: Duration) -> bool {
        !self.peers.contains_key(region) || self.lost_since(region, at_least).is_some()
    }

    /// The regions that take joins.
    pub fn taking_joins(&self) -> Vec<RegionName> {
        let takes = |observed: &Mutex<PeerObservation>| observed.lock().refusing_since.is_none();
        self.peers
            .iter()
            .filter(|(_, observed)| takes(observed))
            .map(|(region, _)| region.clone())
            .collect()
    }

    fn note(&self, region: &RegionName, began: CheckTime, found: Option<JoinIntake>) {
        let Some(observed) = self.peers.get(region) else { return };
        let mut observed = observed.lock();
        let before = *observed;
        *observed = before.next(began, found);
        let (was, is) = (before.refusing_since.is_some(), observed.refusing_since.is_some());
        if was != is {
            let answers = found.is_some();
            tracing::info!(%region, takes_joins = !is, answers, "peers.intake_changed");
        }
    }
}

/// Checks one region until shutdown.
pub async fn run(watch: Arc<PeerWatch>, peer: PeerClient, shutdown: CancellationToken) {
    let mut url = peer.address.clone();
    url.set_path("/readyz");
    let mut last_error = None;
    loop {
        let began = CheckTime { at: Instant::now(), at_ms: clock::now_ms() };
        let request = peer.http().get(url.clone()).timeout(limits::PEER_CHECK_TIMEOUT).send();
        let Some(answer) = shutdown.run_until_cancelled(request).await else { return };
        let error = answer.as_ref().err().map(|error| common::errors::root_cause(error));
        if error.is_some() && error != last_error {
            tracing::warn!(region = %peer.region, error, "peers.check_failed");
        }
        last_error = error;
        let found = (answer.ok())
            .filter(|answer| !is_check_refused(answer.headers(), answer.status()))
            .map(|answer| JoinIntake::of_answer(answer.headers(), answer.status().is_success()));
        watch.note(&peer.region, began, found);
        tokio::select! {
            () = tokio::time::sleep(clock::until_next(limits::PEER_CHECK_INTERVAL)) => {}
            () = shutdown.cancelled() => return,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn region(name: &str) -> RegionName {
        RegionName::new(name).unwrap()
    }

    /// A watch of east after checks with these results, the first of them `ago`.
    fn watch(ago: Duration, found: &[Option<JoinIntake>]) -> PeerWatch {
        let watch = PeerWatch::new([region("east")].iter());
        for found in found {
            let began = CheckTime { at: Instant::now().checked_sub(ago).unwrap(), at_ms: 7 };
            watch.note(&region("east"), began, *found);
        }
        watch
    }

    #[test]
    fn joins_are_taken_over_after_five_seconds_without_intake() {
        use JoinIntake::{Accepted, Refused};
        let (now, late) = (Duration::ZERO, limits::TAKEOVER_AFTER);
        let taken = |ago, found: &[_]| watch(ago, found).is_taken_over(&region("east"));
        assert!(!taken(late, &[]), "nothing is known yet");
        assert!(!taken(now, &[None]) && !taken(now, &[Some(Refused)]));
        assert!(taken(late, &[None]) && taken(late, &[Some(Refused), None]));
        assert!(!taken(late, &[None, Some(Accepted)]), "the region has returned");
    }

    #[test]
    fn a_draining_or_removed_region_is_taken_over_at_once() {
        let watch = watch(Duration::ZERO, &[Some(JoinIntake::HandedOver)]);
        assert!(watch.is_taken_over(&region("east")) && watch.is_taken_over(&region("removed")));
        assert!(watch.hands_joins_over(&region("east")));
        assert!(!watch.hands_joins_over(&region("removed")), "it cannot be asked");
        assert_eq!(watch.taking_joins(), []);
        assert_eq!(watch.lost_since(&region("east"), Duration::ZERO), None, "it answers");
    }

    #[test]
    fn a_silent_region_is_known_since_the_first_failed_check() {
        let watch = watch(limits::TAKEOVER_AFTER, &[None, None]);
        let since = watch.lost_since(&region("east"), limits::TAKEOVER_AFTER);
        assert_eq!(since, Some(Timestamp::from_ms(7)));
        assert_eq!(watch.lost_since(&region("east"), limits::TAKEOVER_AFTER * 2), None);
    }

    #[test]
    fn a_region_without_a_database_is_lost_but_still_asked_about_buyers_for_a_while() {
        let (east, found) = (region("east"), [Some(JoinIntake::NoDatabase)]);
        let early = watch(limits::TAKEOVER_AFTER, &found);
        assert!(early.is_lost(&east, limits::TAKEOVER_AFTER) && early.is_taken_over(&east));
        assert_eq!(early.silence(&east), None);
        assert!(watch(PEER_SKIPPED_AFTER, &found).silence(&east).is_some());
    }

    #[test]
    fn an_answer_without_the_header_counts_by_its_status() {
        let none = HeaderMap::new();
        assert_eq!(JoinIntake::of_answer(&none, true), JoinIntake::Accepted);
        assert_eq!(JoinIntake::of_answer(&none, false), JoinIntake::Refused);
        for intake in [
            JoinIntake::Accepted,
            JoinIntake::Refused,
            JoinIntake::HandedOver,
            JoinIntake::NoDatabase,
        ] {
            let headers = HeaderMap::from_iter([(JOINS, intake.to_header())]);
            assert_eq!(JoinIntake::of_answer(&headers, false), intake);
            assert!(!is_check_refused(&headers, StatusCode::SERVICE_UNAVAILABLE));
        }
    }

    #[test]
    fn a_refused_check_is_no_answer() {
        let none = HeaderMap::new();
        assert!(is_check_refused(&none, StatusCode::SERVICE_UNAVAILABLE));
        assert!(!is_check_refused(&none, StatusCode::OK));
    }
}
