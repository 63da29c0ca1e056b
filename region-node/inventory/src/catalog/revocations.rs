//! Revoked sessions: signed out by the user, or revoked by an operator.
//!
//! Every node keeps the region's revocations in memory, so that no request needs the database for
//! them. The catalog's task reads new ones about once a second; the node that stored one applies it
//! at once. They are indexed by the time of the sign-in, so a user's hash is only computed if a
//! revocation may concern that user. [`send`] passes them on to other regions and retries for as
//! long as a revocation is valid.
//!
//! Concurrency: requests read a snapshot without a lock. Writers replace it, one at a time.

pub mod sql;

use anyhow::Context as _;
use arc_swap::ArcSwap;
use common::reloaded::Reloaded;
use foldhash::fast::RandomState;
use futures::TryFutureExt as _;
use parking_lot::Mutex;
use region_api::wire::RevocationMessage;
use region_api::{KeyRing, Revocation, SignIns, UserHash, UserId, user_hashes, user_matches_hash};
use smallvec::SmallVec;
use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};
use store::db::background::{BackgroundTask, NextRound};
use store::db::clock_watch::ClockNeed;
use store::db::due_work::WorkKind;
use store::db::{Db, DbError};
use store::node_keys::NodeKeys;
use tokio_util::sync::CancellationToken;

use super::concert_catalog::ConcertCatalog;
use crate::limits;
use crate::peers::peer_tls::PeerClient;

/// How long after its own timestamp a revocation may become visible (the timestamp is the start of
/// its transaction), milliseconds.
const LATE_ROWS_MS: u64 = 30_000;
/// Pause of [`send`] after it has sent all waiting revocations.
const SEND_EVERY: Duration = Duration::from_secs(1);
/// A new revocation copies only the recent ones. Beyond this number they are merged into the rest,
/// which copies everything.
const RECENT_MAX: usize = 4_096;

/// Revoked sign-ins.
#[derive(Clone, Default)]
struct RevokedSignIns {
    /// Users who signed out, by the time of the sign-in that was revoked.
    signed_out: HashMap<u64, SmallVec<UserHash, 1>, RandomState>,
    /// Users whose sign-ins up to a certain time were all revoked.
    until_ms: HashMap<UserHash, u64, RandomState>,
    /// The latest of these times.
    latest_until_ms: u64,
    /// Number of revocations.
    count: usize,
}

impl RevokedSignIns {
    fn has(&self, revocation: &Revocation) -> bool {
        match revocation.sign_ins {
            SignIns::At(at_ms) => {
                self.signed_out.get(&at_ms).is_some_and(|users| users.contains(&revocation.user))
            }
            SignIns::Until(until_ms) => {
                self.until_ms.get(&revocation.user).is_some_and(|known_ms| until_ms <= *known_ms)
            }
        }
    }

    fn add(&mut self, revocation: &Revocation) {
        if self.has(revocation) {
            return;
        }
        self.count += 1;
        match revocation.sign_ins {
            SignIns::At(at_ms) => self.signed_out.entry(at_ms).or_default().push(revocation.user),
            SignIns::Until(until_ms) => {
                self.until_ms.insert(revocation.user, until_ms);
                self.latest_until_ms = until_ms.max(self.latest_until_ms);
            }
        }
    }

    fn contains(&self, ring: &KeyRing, user: &UserId, signed_in_at_ms: u64) -> bool {
        let signed_out = self.signed_out.get(&signed_in_at_ms);
        if signed_out
            .is_some_and(|users| users.iter().any(|hash| user_matches_hash(ring, user, *hash)))
        {
            return true;
        }
        let until_ms = |hash| self.until_ms.get(&hash).copied();
        signed_in_at_ms <= self.latest_until_ms
            && user_hashes(ring, user)
                .filter_map(until_ms)
                .any(|until_ms| signed_in_at_ms <= until_ms)
    }
}

/// Immutable state that requests read.
#[derive(Clone, Default)]
struct RevocationSnapshot {
    merged: Arc<RevokedSignIns>,
    recent: RevokedSignIns,
}

/// Progress of reading from the database.
#[derive(Default)]
struct RefreshProgress {
    /// Time of the newest row, by the database's clock.
    newest_ms: u64,
    /// When all rows were last read.
    loaded_at: Option<Instant>,
    /// Revocations stored by this node since the last refresh began.
    own: Vec<Revocation>,
}

/// The region's revocations.
#[derive(Default)]
pub struct Revocations {
    snapshot: ArcSwap<RevocationSnapshot>,
    /// Locked while the snapshot is replaced.
    progress: Mutex<RefreshProgress>,
}

impl Revocations {
    /// Whether this sign-in was revoked.
    pub fn contains(&self, ring: &KeyRing, user: &UserId, signed_in_at_ms: u64) -> bool {
        let known = self.snapshot.load();
        [&*known.merged, &known.recent]
            .iter()
            .any(|revoked| revoked.contains(ring, user, signed_in_at_ms))
    }

    /// Applies revocations that this node has stored.
    pub fn note(&self, revocations: &[Revocation]) {
        let mut progress = self.progress.lock();
        progress.own.extend(revocations);
        self.add(revocations.iter());
    }

    /// The caller has locked `progress`.
    fn add<'a>(&self, revocations: impl Iterator<Item = &'a Revocation>) {
        let snapshot = self.snapshot.load();
        let mut new =
            revocations.filter(|r| !snapshot.merged.has(r) && !snapshot.recent.has(r)).peekable();
        if new.peek().is_none() {
            return;
        }
        let mut next = RevocationSnapshot::clone(&snapshot);
        new.for_each(|revocation| next.recent.add(revocation));
        if next.recent.count > RECENT_MAX {
            next.merge();
        }
        self.snapshot.store(Arc::new(next));
    }

    /// Reads new revocations. From time to time it reads all of them, which drops expired ones.
    pub async fn refresh(&self, db: &Db) -> Result<(), DbError> {
        let (load_all, since_ms) = {
            let mut progress = self.progress.lock();
            // These were stored earlier, so the following query returns them.
            progress.own.clear();
            let fresh =
                progress.loaded_at.is_some_and(|at| at.elapsed() < limits::REVOCATIONS_RELOAD);
            let too_many = self.snapshot.load().merged.count >= 2 * limits::REVOCATIONS_MAX;
            (!fresh || too_many, progress.newest_ms.saturating_sub(LATE_ROWS_MS))
        };
        let rows =
            sql::since(db, if load_all { 0 } else { since_ms }, limits::REVOCATIONS_MAX).await?;
        let mut progress = self.progress.lock();
        progress.newest_ms =
            rows.iter().map(|(_, at_ms)| *at_ms).fold(progress.newest_ms, u64::max);
        if !load_all {
            self.add(rows.iter().map(|(revocation, _)| revocation));
            return Ok(());
        }
        if rows.len() >= limits::REVOCATIONS_MAX {
            tracing::warn!(kept = rows.len(), "revocations.too_many: older ones are ignored");
        }
        let mut all = RevokedSignIns::default();
        rows.iter()
            .map(|(revocation, _)| revocation)
            .chain(&progress.own)
            .for_each(|revocation| all.add(revocation));
        self.snapshot.store(Arc::new(RevocationSnapshot {
            merged: Arc::new(all),
            recent: RevokedSignIns::default(),
        }));
        progress.loaded_at = Some(Instant::now());
        Ok(())
    }
}

impl RevocationSnapshot {
    fn merge(&mut self) {
        let recent = std::mem::take(&mut self.recent);
        let merged = Arc::make_mut(&mut self.merged);
        for (at_ms, users) in recent.signed_out {
            merged.signed_out.entry(at_ms).or_default().extend(users);
        }
        for (user, until_ms) in recent.until_ms {
            let known_ms = merged.until_ms.entry(user).or_default();
            *known_ms = until_ms.max(*known_ms);
        }
        merged.latest_until_ms = merged.latest_until_ms.max(recent.latest_until_ms);
        merged.count += recent.count;
    }
}

/// Sends revocations to one other region until shutdown. Several nodes may do so at once, because
/// repetitions have no effect.
pub async fn send(
    db: Db,
    _catalog: Arc<ConcertCatalog>,
    keys: Reloaded<NodeKeys>,
    to: PeerClient,
    shutdown: CancellationToken,
) {
    let task = BackgroundTask::on_work("revocations", &db, WorkKind::Revocations);
    let task = task.polling_every(limits::REVOCATIONS_SEARCH);
    task.run(&shutdown, (&db, keys, to), |(db, keys, to)| {
        Box::pin(async move {
            let sent = send_batch(db, &keys.load_full(), to).await;
            let sent = sent.with_context(|| format!("sending to {}", to.region))?;
            let most = region_api::limits::REVOCATIONS_PER_MESSAGE_MAX;
            anyhow::Ok(NextRound::after_batch(sent as u64, most as u64, SEND_EVERY))
        })
    })
    .await;
}

async fn send_batch(db: &Db, ring: &KeyRing, to: &PeerClient) -> anyhow::Result<usize> {
    let batch =
        sql::to_send(db, &to.region, region_api::limits::REVOCATIONS_PER_MESSAGE_MAX).await?;
    if batch.is_empty() {
        return Ok(0);
    }
    let message = RevocationMessage {
        revocations: batch.iter().map(|(_, revocation)| revocation.sign(ring)).collect(),
    };
    let request = to
        .http()
        .post(to.address.join("/v1/revocations")?)
        .timeout(limits::FORWARD_TIMEOUT)
        .json(&message);
    request
        .send()
        .await
        .and_then(reqwest::Response::error_for_status)
        .map_err(reqwest::Error::without_url)?;
    let sent: Vec<i64> = batch.iter().map(|(revocation_id, _)| *revocation_id).collect();
    sql::sent(db, &to.region, &sent).await?;
    Ok(sent.len())
}

/// Deletes expired revocations periodically until shutdown.
pub async fn delete_expired(db: Db, shutdown: CancellationToken) {
    let task = BackgroundTask::periodic("expired_revocations", limits::REVOCATIONS_RELOAD);
    let task = task.needing_clock(&db, ClockNeed::Confirmed);
    task.run(&shutdown, db, |db| Box::pin(sql::delete_expired(db).map_ok(drop))).await;
}

#[cfg(test)]
mod tests {
    use super::*;
    use region_api::KeyPurpose;
    use region_api::session::Subject;

    const NOW_MS: u64 = 1_700_000_000_000;

    fn user(name: &str) -> UserId {
        UserId::Subject(Subject::new(name).unwrap())
    }

    fn ring() -> KeyRing {
        KeyRing::new(&[[1; 32], [2; 32], [3; 32], [4; 32], [6; 32]]).unwrap()
    }

    #[test]
    fn a_sign_out_ends_one_sign_in_of_one_user() {
        let (ring, revocations) = (ring(), Revocations::default());
        let sign_out = Revocation::new(&ring, &user("ann"), SignIns::At(NOW_MS), NOW_MS + 5);
        revocations.note(&[sign_out, sign_out]);
        assert!(revocations.contains(&ring, &user("ann"), NOW_MS));
        assert!(!revocations.contains(&ring, &user("ann"), NOW_MS + 1), "another device");
        assert!(!revocations.contains(&ring, &user("bea"), NOW_MS), "signed in at the same time");
        assert_eq!(revocations.snapshot.load().recent.count, 1);
    }

    #[test]
    fn all_sign_ins_until_a_time_end_whichever_key_hashed_the_user() {
        let (mut ring, revocations) = (ring(), Revocations::default());
        for until_ms in [NOW_MS, NOW_MS - 10] {
            revocations.note(&[Revocation::new(
                &ring,
                &user("ann"),
                SignIns::Until(until_ms),
                until_ms,
            )]);
        }
        ring.rotate(KeyPurpose::User, &[9; 32], true).unwrap();
        assert!(
            revocations.contains(&ring, &user("ann"), NOW_MS)
                && revocations.contains(&ring, &user("ann"), 1)
        );
        assert!(
            !revocations.contains(&ring, &user("ann"), NOW_MS + 1)
                && !revocations.contains(&ring, &user("bea"), 1)
        );
    }

    #[test]
    fn revocations_stay_when_the_recent_ones_are_merged() {
        let (ring, revocations) = (ring(), Revocations::default());
        let sign_out = |at_ms| Revocation::new(&ring, &user("ann"), SignIns::At(at_ms), NOW_MS);
        let until = Revocation::new(&ring, &user("bea"), SignIns::Until(NOW_MS), NOW_MS);
        let many: Vec<_> = (0..=RECENT_MAX as u64).map(sign_out).chain([until]).collect();
        for half in many.chunks(many.len() / 2) {
            revocations.note(half);
        }
        let snapshot = revocations.snapshot.load();
        assert_eq!((snapshot.merged.count, snapshot.recent.count), (many.len(), 0));
        assert!((0..=RECENT_MAX as u64).all(|at_ms| revocations.contains(
            &ring,
            &user("ann"),
            at_ms
        )));
        assert!(
            revocations.contains(&ring, &user("bea"), 7)
                && !revocations.contains(&ring, &user("cleo"), 7)
        );
    }
}
