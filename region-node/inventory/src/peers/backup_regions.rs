//! Which region answers for the tickets of a lost one.
//!
//! The arbiters assign each region one backup region, which copies its tickets. Without an
//! assignment it is the next configured region by name, and for the last one the first.
//!
//! The copies count while the other region is lost. Once an operator has written it off, its backup
//! region is its heir: what it accepted before counts only as far as the heir has it, for good. The
//! region may start again on an empty database; times then tell what is from before.

use parking_lot::Mutex;
use region_api::wire::ticket_copies::{BackupStatus, TicketCopyAge};
use region_api::{RegionName, Timestamp};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};
use store::db::{Db, DbError};
use store::holder;
use store::holder::arbiter_lease::ArbiterLease;
use tokio::sync::{Semaphore, SemaphorePermit};

use super::copied_regions;
use super::peer_watch::PeerWatch;
use crate::limits;

/// Polls that read copies at the same time. All buyers of a lost region poll its backup region,
/// also those without tickets, and payments here need most of the database connections.
const COPY_READS_MAX: usize = 2;
/// How long a poll waits for that. Pages ask again after a few seconds.
const COPY_READ_WAIT_MAX: Duration = Duration::from_millis(200);

#[derive(Debug)]
pub struct BackupRegions {
    region: RegionName,
    /// All configured regions, in order.
    regions: Vec<RegionName>,
    watch: Arc<PeerWatch>,
    /// Knows the assignments and the write-offs.
    arbiter_lease: Arc<ArbiterLease>,
    copy_reads: Semaphore,
    /// For each copied region: a time, and the age of its copies then.
    copy_ages: Mutex<BTreeMap<RegionName, (Instant, Duration)>>,
}

impl BackupRegions {
    /// `region`: this one. `peers`: all others.
    pub fn new<'a>(
        region: RegionName,
        peers: impl Iterator<Item = &'a RegionName>,
        watch: Arc<PeerWatch>,
        arbiter_lease: Arc<ArbiterLease>,
    ) -> Self {
        let mut regions: Vec<RegionName> = peers.cloned().chain([region.clone()]).collect();
        regions.sort();
        let copy_reads = Semaphore::new(COPY_READS_MAX);
        Self { region, regions, watch, arbiter_lease, copy_reads, copy_ages: Mutex::default() }
    }

    /// Loads the stored assignments and write-offs, before the node serves requests.
    pub async fn load(&self, db: &Db) -> Result<(), DbError> {
        if !self.arbiter_lease.is_standalone() {
            let stored = holder::read_registration(db).await?;
            self.arbiter_lease.set_write_offs(stored.write_offs);
            self.arbiter_lease.set_backup_regions(stored.backup_regions);
        }
        if self.arbiter_lease.backup_regions().is_empty() {
            copied_regions::mark_replaced(db, |of| self.is_backup_of(of)).await?;
        }
        Ok(())
    }

    /// The region with the copies of a region's tickets; for one that is gone, its heir. `None` if
    /// there is none, or if it is missing in the configuration.
    pub fn backup_of(&self, region: &RegionName) -> Option<&RegionName> {
        let assigned = self.arbiter_lease.backup_regions();
        let backup = match assigned.iter().find(|(of, _)| of.as_str() == region.as_str()) {
            Some((_, backup)) => Some((*backup)?),
            None => self.arbiter_lease.write_off(region).and_then(|write_off| write_off.heir),
        };
        let found = match backup {
            Some(backup) => self.regions.iter().find(|other| other.as_str() == backup.as_str()),
            None => self.regions.iter().find(|other| *other > region).or(self.regions.first()),
        };
        found.filter(|other| *other != region)
    }

    /// The region that answers for what another one sold before its write-off. May be the same
    /// region, on a new database.
    pub fn heir_of(&self, region: &RegionName) -> Option<RegionName> {
        match self.arbiter_lease.write_off(region)?.heir {
            Some(heir) => RegionName::new(heir.as_str()).ok(),
            None => self.backup_of(region).cloned(),
        }
    }

    /// Whether this region is the heir of a region.
    pub fn is_heir_of(&self, region: &RegionName) -> bool {
        self.heir_of(region).as_ref() == Some(&self.region)
    }

    /// The regions that the arbiters have assigned to this heir, with the times of the write-offs.
    pub fn inherited_by(&self, heir: &RegionName) -> Vec<(RegionName, Timestamp)> {
        let mut written_off = self.arbiter_lease.written_off_regions();
        written_off.retain(|(region, _)| {
            let assigned = self.arbiter_lease.write_off(region).and_then(|it| it.heir);
            assigned.is_some_and(|assigned| assigned.as_str() == heir.as_str())
        });
        written_off
    }

    /// Whether a region has registered a database with the arbiters, and is not written off.
    pub fn is_living(&self, region: &RegionName) -> bool {
        self.arbiter_lease.backup_regions().keys().any(|it| it.as_str() == region.as_str())
    }

    /// Whether this region copies the tickets of another one.
    pub(crate) fn is_backup_of(&self, region: &RegionName) -> bool {
        self.backup_of(region) == Some(&self.region)
    }

    /// Whether another region has been lost for so long that its copies count.
    pub fn is_lost(&self, region: &RegionName) -> bool {
        self.watch.is_lost(region, limits::TAKEOVER_AFTER)
    }

    /// Until which time of sale this region decides about the tickets of another one: all while
    /// that one is lost, otherwise those from before its write-off.
    pub fn answers_until(&self, region: &RegionName) -> Option<Timestamp> {
        if self.is_backup_of(region) && self.is_lost(region) {
            return Some(Timestamp::MAX);
        }
        self.written_off_at(region).filter(|_| self.is_heir_of(region))
    }

    /// Whether this region decides about what another one accepted at this time.
    pub fn answers_for(&self, region: &RegionName, accepted_at: Timestamp) -> bool {
        if self.is_written_off(region, accepted_at) {
            return self.is_heir_of(region);
        }
        self.is_backup_of(region) && self.is_lost(region)
    }

    /// When a region, which may be this one, was written off last.
    pub fn written_off_at(&self, region: &RegionName) -> Option<Timestamp> {
        self.arbiter_lease.write_off(region).map(|write_off| write_off.at)
    }

    /// Whether a region was written off after it had accepted something at this time.
    pub fn is_written_off(&self, region: &RegionName, accepted_at: Timestamp) -> bool {
        self.written_off_at(region).is_some_and(|written_off_at| accepted_at <= written_off_at)
    }

    /// Whether a region was written off and has not started again: nobody needs its answers.
    pub fn is_gone(&self, region: &RegionName) -> bool {
        self.arbiter_lease.write_off(region).is_some_and(|write_off| !write_off.has_restarted)
    }

    /// The regions that were written off and whose heir this one is, with the time.
    pub fn written_off(&self) -> Vec<(RegionName, Timestamp)> {
        let mut written_off = self.arbiter_lease.written_off_regions();
        written_off.retain(|(region, _)| self.is_heir_of(region));
        written_off
    }

    /// Whether this region has to copy the tickets of another one now.
    pub fn must_copy(&self, region: &RegionName) -> bool {
        self.is_backup_of(region) && !self.is_gone(region)
    }

    /// Notes how long ago the copies of a region were complete. `None`: it is no longer copied.
    pub fn set_copy_age(&self, region: &RegionName, age: Option<Duration>) {
        match age {
            Some(age) => self.copy_ages.lock().insert(region.clone(), (Instant::now(), age)),
            None => self.copy_ages.lock().remove(region),
        };
    }

    /// This region's backup region, and the age of the copies here.
    pub fn status(&self) -> BackupStatus {
        let ages = self.copy_ages.lock();
        let copies = ages.iter().map(|(region, (noted, age))| TicketCopyAge {
            region: region.clone(),
            age_ms: (*age + noted.elapsed()).as_millis() as u64,
        });
        BackupStatus { region: self.backup_of(&self.region).cloned(), copies: copies.collect() }
    }

    /// Whether neither the configuration nor the arbiters name another region.
    fn is_only_region(&self) -> bool {
        self.regions.len() == 1 && self.arbiter_lease.backup_regions().len() <= 1
    }

    /// Reasons why the loss of a region would lose tickets, for operators.
    pub fn warnings(&self) -> Vec<String> {
        let BackupStatus { region, mut copies } = self.status();
        let own = match region {
            None if self.is_only_region() => None,
            None => Some("no backup region: no other region copies its tickets".to_owned()),
            Some(backup) => {
                self.is_lost(&backup).then(|| format!("its backup region {backup} does not answer"))
            }
        };
        copies.retain(|it| Duration::from_millis(it.age_ms) > limits::TICKET_COPY_AGE_MAX);
        let old = copies.iter().map(|it| {
            format!("its copies of the tickets of {} are {} s old", it.region, it.age_ms / 1_000)
        });
        own.into_iter().chain(old).collect()
    }

    /// Sets the metrics of [`Self::status`].
    pub fn record_metrics(&self) {
        let BackupStatus { region, copies } = self.status();
        let is_reachable = region.is_some_and(|backup| !self.is_lost(&backup));
        if !self.is_only_region() {
            metrics::gauge!("boxoffice_backup_region_reachable")
                .set(f64::from(u8::from(is_reachable)));
        }
        for TicketCopyAge { region, age_ms } in copies {
            metrics::gauge!("boxoffice_ticket_copies_age_seconds", "of" => region.to_string())
                .set(age_ms as f64 / 1_000.0);
        }
    }

    /// Waits until a poll may read copies. `None` if too many others wait.
    pub async fn permit_copy_read(&self) -> Option<SemaphorePermit<'_>> {
        tokio::time::timeout(COPY_READ_WAIT_MAX, self.copy_reads.acquire()).await.ok()?.ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use arbiter_api::sync::RegionWriteOff;
    use quota_protocol::RegionId;

    fn name(region: &str) -> RegionName {
        RegionName::new(region).unwrap()
    }

    fn backups(region: &str, peers: &[&str]) -> BackupRegions {
        let peers: Vec<RegionName> = peers.iter().map(|region| name(region)).collect();
        let watch = Arc::new(PeerWatch::new(peers.iter()));
        let arbiter_lease = Arc::new(ArbiterLease::under_arbiters(None));
        BackupRegions::new(name(region), peers.iter(), watch, arbiter_lease)
    }

    #[test]
    fn all_regions_agree_on_the_backup_region_and_each_is_the_backup_of_one_other() {
        let of = |region: &str| {
            let agreed = [("east", ["south", "west"]), ("south", ["west", "east"])]
                .map(|(own, peers)| backups(own, &peers).backup_of(&name(region)).cloned());
            assert_eq!(agreed[0], agreed[1]);
            agreed[0].clone().unwrap()
        };
        assert_eq!(
            ["east", "south", "west", "removed"].map(of),
            ["south", "west", "east", "south"].map(name)
        );
        assert_eq!(backups("east", &[]).backup_of(&name("east")), None);
    }

    #[test]
    fn the_heir_answers_for_a_written_off_region_whatever_the_configured_names() {
        let id = |name: &str| name.parse::<RegionId>().unwrap();
        let at = Timestamp::from_ms(7);
        for (own, other) in [("north", "south"), ("south", "north")] {
            let here = backups(own, &["east", other, "west"]);
            let write_off = RegionWriteOff { at, has_restarted: false, heir: Some(id("south")) };
            here.arbiter_lease.set_write_offs([(id("east"), write_off)].into());
            here.arbiter_lease.set_backup_regions([(id("west"), Some(id("south")))].into());
            assert_eq!(here.backup_of(&name("east")), Some(&name("south")));
            assert_eq!(here.answers_for(&name("east"), at), own == "south");
            assert_eq!(here.must_copy(&name("west")), own == "south");
            assert!(!here.must_copy(&name("east")));
        }
    }

    #[test]
    fn old_copies_and_a_missing_backup_region_are_warnings() {
        let without_peers = backups("east", &[]);
        assert!(without_peers.warnings().is_empty(), "the only region");
        let [east, west] = ["east", "west"].map(|name| name.parse::<RegionId>().unwrap());
        without_peers
            .arbiter_lease
            .set_backup_regions([(east, Some(west)), (west, Some(east))].into());
        assert!(without_peers.warnings()[0].starts_with("no backup region"));
        let here = backups("east", &["west"]);
        here.set_copy_age(&name("west"), Some(Duration::ZERO));
        assert!(here.warnings().is_empty());
        here.set_copy_age(&name("west"), Some(limits::TICKET_COPY_AGE_MAX * 2));
        assert!(here.warnings()[0].starts_with("its copies of the tickets of west are"));
    }

    #[test]
    fn copies_count_while_their_region_is_lost_and_after_its_write_off() {
        let here = backups("south", &["east", "west"]);
        let answers_for = |region, at| here.answers_for(&name(region), Timestamp::from_ms(at));
        assert!(!answers_for("east", 7), "it has answered so far");
        assert!(answers_for("removed", 7));
        assert!(!answers_for("south", 7) && !answers_for("west", 7));
        let write_off =
            RegionWriteOff { at: Timestamp::from_ms(7), has_restarted: false, heir: None };
        let written_off =
            ["east", "west"].map(|name| (name.parse::<RegionId>().unwrap(), write_off));
        here.arbiter_lease.set_write_offs(written_off.into());
        assert!(answers_for("east", 7) && !answers_for("east", 8), "sold on its new database");
        assert!(!answers_for("west", 7), "another region has the copies");
        assert_eq!(here.written_off(), [(name("east"), Timestamp::from_ms(7))]);
        assert!(here.is_written_off(&name("west"), Timestamp::from_ms(7)));
        assert!(here.is_gone(&name("west")) && !here.is_gone(&name("south")));
    }
}
