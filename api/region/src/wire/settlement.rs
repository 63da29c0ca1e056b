//! Settling and archiving concerts: `POST /v1/settlement` and `POST /v1/settlement/status`. The
//! arbiters and standalone regions have the same routes and follow the same rules.

use crate::body::{Checked, InvalidField};
use crate::limits;
use crate::names::{ConcertName, RegionName};
use crate::units::{Money, Timestamp};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// How far a concert is on its way to the archive. From `Settled` on there is no way back.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SettlementStage {
    /// The sale has not ended.
    Selling,
    /// The sale is closed, or the concert is cancelled.
    Ended,
    /// It cannot be changed, unless a reopening ends this stage. Operators can still refund orders.
    Settling,
    /// Its books agree with the payment provider. Tickets stay valid, and cannot be returned.
    Settled,
    /// Its books are in a file, and regions delete their rows.
    Archived,
}

/// Body of `POST /v1/settlement/status`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SettlementQuestion {
    /// The concerts. Unknown ones are left out of the answer.
    pub concerts: Vec<ConcertName>,
}

impl Checked for SettlementQuestion {
    fn check(&self) -> Result<(), InvalidField> {
        check_count(&self.concerts)
    }
}

/// Body of `POST /v1/settlement`: brings all these concerts to a stage, or none.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SettlementRequest {
    /// `settling`, `settled` or `archived`. Concerts that have reached it stay as they are.
    pub stage: SettlementStage,
    pub concerts: Vec<ConcertName>,
    /// For `archived`: SHA-256 of each concert's archive, in hexadecimal.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub archives: BTreeMap<ConcertName, String>,
}

impl Checked for SettlementRequest {
    fn check(&self) -> Result<(), InvalidField> {
        check_count(&self.concerts)?;
        if self.stage < SettlementStage::Settling {
            return Err(InvalidField::new("stage", "must be settling, settled or archived"));
        }
        let has_archive = |concert| self.archives.get(concert).is_some_and(|it| is_sha256(it));
        if self.stage == SettlementStage::Archived && !self.concerts.iter().all(has_archive) {
            let problem = "needs the SHA-256 of each concert's archive, in lower-case \
                           hexadecimal; `ops concert archive` writes the archives and sends it";
            return Err(InvalidField::new("archives", problem));
        }
        Ok(())
    }
}

pub(super) fn is_sha256(text: &str) -> bool {
    text.len() == 64 && text.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f'))
}

fn check_count(concerts: &[ConcertName]) -> Result<(), InvalidField> {
    let most = limits::SETTLEMENT_CONCERTS_MAX;
    if (1..=most).contains(&concerts.len()) {
        return Ok(());
    }
    Err(InvalidField::new("concerts", format!("must have 1 to {most} names")))
}

/// Body of `POST /v1/concerts/{concert}/archive`: a [`SettlementRequest`] for one concert.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ArchiveRequest {
    /// SHA-256 of the archive, in hexadecimal.
    pub sha256: String,
}

impl ArchiveRequest {
    /// The same as a request for several concerts.
    pub fn of(self, concert: ConcertName) -> Result<SettlementRequest, InvalidField> {
        let (stage, concerts) = (SettlementStage::Archived, vec![concert.clone()]);
        let request =
            SettlementRequest { stage, concerts, archives: [(concert, self.sha256)].into() };
        request.check().map(|()| request)
    }
}

impl Checked for ArchiveRequest {
    fn check(&self) -> Result<(), InvalidField> {
        Ok(())
    }
}

/// Answer to `POST /v1/settlement/status`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SettlementAnswer {
    /// The known ones of the concerts.
    pub concerts: Vec<SettlementStatus>,
    /// Time of each region's latest write-off, as far as the server knows. A region that lacks one
    /// may lack the tickets of that region in its books.
    #[serde(default)]
    pub write_offs: BTreeMap<String, Timestamp>,
}

/// A concert's stage, as one region or the arbiters know it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SettlementStatus {
    pub concert: ConcertName,
    pub stage: SettlementStage,
    /// When it takes place.
    pub starts_at: Option<Timestamp>,
    /// When it ends, if that is defined.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ends_at: Option<Timestamp>,
    /// Whether it was cancelled.
    pub cancelled: bool,
    /// Work that has to end before the next stage, in words. After `archived`: the deletion.
    pub waits_for: Vec<String>,
    /// SHA-256 of its archive, in hexadecimal.
    pub archive_sha256: Option<String>,
}

impl SettlementStatus {
    /// Until when its tickets have to admit people, if that is known and later than `now`.
    pub fn admits_until(&self, now: Timestamp) -> Option<Timestamp> {
        let until = self.ends_at.or(self.starts_at)?.plus_ms(limits::ADMISSION_AFTER_START_MS);
        (!self.cancelled && now < until).then_some(until)
    }

    /// Checks that the concert has `stage`, or may get it once [`Self::waits_for`] is empty. The
    /// error says what to do.
    pub fn check_order(&self, stage: SettlementStage, now: Timestamp) -> Result<(), String> {
        use SettlementStage::{Archived, Ended, Selling, Settled, Settling};
        let concert = &self.concert;
        match (self.stage, stage, self.admits_until(now)) {
            (reached, ..) if reached >= stage => Ok(()),
            (Selling, ..) => {
                Err(format!("the sale of {concert} has not ended: close or cancel it first"))
            }
            (Ended, Settled, _) | (Ended | Settling, Archived, _) => {
                Err(format!("{concert} is not settled: run `ops concert settle {concert}` first"))
            }
            (_, Archived, Some(until)) => Err(format!(
                "{concert} has not taken place yet, and doors need its tickets: archive it after \
                 {until}"
            )),
            _ => Ok(()),
        }
    }
}

/// Why a [`SettlementRequest`] is refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SettlementRefused {
    /// A concert does not exist.
    #[error("there is no concert {0}")]
    NoSuchConcert(ConcertName),
    /// A concert may not get the stage now, as explained.
    #[error("{0}")]
    Conflict(String),
}

impl SettlementRequest {
    /// Checks the request against the status of its concerts. Returns the part that changes
    /// something.
    pub fn changes(
        &self,
        known: &[SettlementStatus],
        now: Timestamp,
    ) -> Result<SettlementRequest, SettlementRefused> {
        let mut changes = Self { concerts: Vec::new(), ..self.clone() };
        for concert in &self.concerts {
            let status = known.iter().find(|status| status.concert == *concert);
            let status = status.ok_or_else(|| SettlementRefused::NoSuchConcert(concert.clone()))?;
            status.check_order(self.stage, now).map_err(SettlementRefused::Conflict)?;
            if status.stage >= self.stage {
                continue;
            }
            if !status.waits_for.is_empty() {
                let work = status.waits_for.join(", ");
                return Err(SettlementRefused::Conflict(format!("{concert} waits for {work}")));
            }
            changes.concerts.push(concert.clone());
        }
        changes.archives.retain(|concert, _| changes.concerts.contains(concert));
        Ok(changes)
    }
}

/// Answer to `GET /v1/archived-payments/{payment}`: what a region keeps of a payment for an
/// archived concert.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ArchivedPaymentAnswer {
    /// Null if the region does not know it.
    pub payment: Option<ArchivedPayment>,
}

/// A payment for an archived concert.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ArchivedPayment {
    /// Id at the payment provider.
    pub intent: String,
    pub concert: ConcertName,
    /// SHA-256 of the archive that has the order.
    pub archive_sha256: String,
    /// The region that sold the order.
    pub region: RegionName,
    /// Queue entry of the order in that region.
    pub entry: i64,
    /// The amount.
    pub price: Money,
    /// Its status when the concert was archived.
    pub status: String,
    /// When the region deletes this record.
    pub kept_until: Timestamp,
    /// The provider's later reports, oldest first.
    pub late_events: Vec<LatePaymentEvent>,
}

/// A webhook about a payment for an archived concert.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LatePaymentEvent {
    /// Such as `disputed` or `dispute_lost`.
    pub kind: String,
    /// When the region recorded it.
    pub at: Timestamp,
}

#[cfg(test)]
mod tests {
    use super::SettlementStage::*;
    use super::*;

    const DAY_MS: u64 = 86_400_000;

    fn advance(status: &SettlementStatus, stage: SettlementStage, now_ms: u64) -> String {
        let concerts = vec![status.concert.clone()];
        let request = SettlementRequest { stage, concerts, archives: BTreeMap::new() };
        match request.changes(std::slice::from_ref(status), Timestamp::from_ms(now_ms)) {
            Ok(changes) => format!("{} changed", changes.concerts.len()),
            Err(refused) => refused.to_string(),
        }
    }

    #[test]
    fn a_festival_admits_guests_until_a_day_after_its_end() {
        let day = |number: u64| Timestamp::from_ms(number * DAY_MS);
        let festival = SettlementStatus { ends_at: Some(day(4)), ..status(Settled) };
        assert_eq!(festival.admits_until(day(3)), Some(day(5)));
    }

    fn status(stage: SettlementStage) -> SettlementStatus {
        SettlementStatus {
            concert: ConcertName::new("demo").unwrap(),
            stage,
            starts_at: Some(Timestamp::from_ms(DAY_MS)),
            ends_at: None,
            cancelled: false,
            waits_for: Vec::new(),
            archive_sha256: None,
        }
    }

    #[test]
    fn no_stage_is_skipped_and_a_repetition_changes_nothing() {
        for (from, to, expected) in [
            (Selling, Settling, "has not ended"),
            (Ended, Settling, "1 changed"),
            (Ended, Settled, "is not settled"),
            (Settling, Settled, "1 changed"),
            (Settling, Archived, "is not settled"),
            (Settled, Archived, "1 changed"),
            (Archived, Settling, "0 changed"),
        ] {
            let said = advance(&status(from), to, 2 * DAY_MS);
            assert!(said.contains(expected), "{from:?} to {to:?}: {said}");
        }
        let waiting = SettlementStatus { waits_for: vec!["west".to_owned()], ..status(Settling) };
        assert_eq!(advance(&waiting, Settled, 0), "demo waits for west");
    }

    #[test]
    fn only_a_cancelled_concert_is_archived_before_it_has_taken_place() {
        assert!(advance(&status(Settled), Archived, 2 * DAY_MS - 1).contains("not taken place"));
        let cancelled = SettlementStatus { cancelled: true, ..status(Settled) };
        assert_eq!(advance(&cancelled, Archived, 0), "1 changed");
    }
}
