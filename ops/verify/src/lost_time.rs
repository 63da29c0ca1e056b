//! Compares a restored region with the provider: the payments and refunds that its database lacks.
//! Changes nothing.

use crate::StageSource;
use crate::concert_books::ConcertBooks;
use crate::evidence::region_requests::list_concerts;
use crate::provider::{ProviderApi, ReversalsByPayment};
use anyhow::Result;
use cluster::client::AdminAccess;
use region_api::limits::ADMISSION_AFTER_START_MS;
use region_api::payment_provider::{AmountUnit, ProviderPayment};
use region_api::wire::ledger::{PaymentStatus, ReservationRowState};
use region_api::wire::settlement::SettlementStage;
use region_api::{ConcertName, Timestamp};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::time::SystemTime;
use uuid::Uuid;

/// A payment may be opened this long before the backup, and succeed after it.
const PAYING_TIME_S: u64 = 3600;
/// This many refunds of whole orders within [`BURST_TIME_S`] suggest a cancellation, also one that
/// had only begun or concerned one day. A cancellation sends several refunds a second.
const BURST_ORDERS: usize = 20;
const BURST_TIME_S: i64 = 60;

/// What a continuation does with a payment.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum LaterOutcome {
    /// Its order is lost, and its money goes back unless the order is issued again.
    GoesBack,
    /// Its order was issued again. Known only at the end of the continuation.
    IssuedAgain,
    /// Its money has gone back already.
    WentBack,
    /// The database has its hold, or the backup region its tickets.
    Kept,
    /// Its order is lost, but its concert may have been played and archived, so its money stays.
    Withheld,
}

/// A successful payment that the database lacks.
#[derive(Debug, Serialize)]
pub struct LaterPayment {
    /// The provider's id.
    pub intent: String,
    /// The database may lack it too.
    pub concert: ConcertName,
    /// Minor units that go back; with another outcome, those that were paid.
    pub amount: i64,
    /// ISO 4217.
    pub currency: String,
    /// What becomes of it.
    pub outcome: LaterOutcome,
}

/// Refunds that suggest a cancellation.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct MassRefund {
    /// Orders that the lost database has refunded in full.
    pub refunded: usize,
    /// All paid orders of the concert in this region.
    pub orders: usize,
}

/// What the provider knows of the time after a backup.
#[derive(Debug)]
pub struct LostTime {
    /// Oldest first.
    pub payments: Vec<LaterPayment>,
    /// The concerts that may have been cancelled.
    pub mass_refunds: BTreeMap<ConcertName, MassRefund>,
}

/// A restored region, as far as its books do not describe it.
pub struct RestoredRegionFacts<'a> {
    /// Its operators' port.
    pub access: &'a AdminAccess,
    /// Time of the last movement of tickets in its database.
    pub last_moved_at: Timestamp,
    /// Its heir answers for the payments until then.
    pub written_off_at: Option<Timestamp>,
    /// The payments whose tickets its backup region has.
    pub copied: HashSet<String>,
}

/// The little that is kept of the books, because a region may have thousands.
#[derive(Default)]
struct BookedPayments {
    installation: Option<String>,
    last_opened_at: Option<Timestamp>,
    /// Payments that were received or have a refund.
    intents: HashSet<String>,
    /// By payment.
    orders: HashMap<String, PaidOrder>,
    refunds: HashSet<Uuid>,
    holds: HashSet<(ConcertName, i64)>,
    /// The end of each concert; `None` if it has no time or is cancelled.
    ends: HashMap<ConcertName, Option<Timestamp>>,
}

struct PaidOrder {
    concert: ConcertName,
    /// Minor units without a refund in the books.
    left: i64,
    unit: AmountUnit,
}

impl PaidOrder {
    fn new(concert: &ConcertName, amount: i64, currency: &str) -> Self {
        Self {
            concert: concert.clone(),
            left: amount,
            unit: AmountUnit::of_payment(currency, true),
        }
    }
}

impl BookedPayments {
    fn add(&mut self, books: ConcertBooks) {
        use ReservationRowState::{Expiring, Held};
        let concert = books.state.concert;
        self.installation = books.state.installation;
        let end = books.state.definition.ends_at.or(books.state.definition.starts_at);
        self.ends.insert(concert.clone(), end.filter(|_| books.state.cancelled_at.is_none()));
        let held = books.reservations.iter().filter(|row| matches!(row.state, Held | Expiring));
        self.holds.extend(held.map(|row| (concert.clone(), row.entry)));

        for payment in books.payments {
            self.last_opened_at = self.last_opened_at.max(Some(payment.created_at));
            if payment.status == PaymentStatus::Succeeded {
                let order = PaidOrder::new(&concert, payment.amount, &payment.currency);
                self.orders.insert(payment.intent.clone(), order);
            }
            if matches!(payment.status, PaymentStatus::Succeeded | PaymentStatus::Refunded) {
                self.intents.insert(payment.intent);
            }
        }
        for refund in books.refunds {
            if let Some(order) = self.orders.get_mut(&refund.intent) {
                order.left -= refund.amount;
            }
            self.refunds.insert(refund.refund_id);
            self.intents.insert(refund.intent);
        }
    }

    /// The region's rule. Of a lost concert, only the time of the hold is known.
    fn may_be_archived(&self, concert: &ConcertName, held_at_s: u64, now_ms: u64) -> bool {
        let end_ms = match self.ends.get(concert) {
            Some(end) => end.map(|at| at.ms()),
            None => Some(held_at_s.saturating_mul(1_000)),
        };
        end_ms.is_some_and(|end_ms| end_ms <= now_ms.saturating_sub(ADMISSION_AFTER_START_MS))
    }

    /// `None` for a payment that is booked, or another region's.
    fn judge(
        &self,
        payment: &ProviderPayment,
        region: &RestoredRegionFacts<'_>,
        now_ms: u64,
    ) -> Option<LaterPayment> {
        let ProviderPayment { intent, metadata, kept, .. } = payment;
        if self.intents.contains(intent) || metadata.get("region")? != region.access.region.as_str()
        {
            return None;
        }
        let concert = ConcertName::new(metadata.get("concert")?).ok()?;
        let hold = (concert.clone(), metadata.get("entry")?.parse().ok()?);
        let held_at_s = metadata.get("held_at").and_then(|at| at.parse().ok()).unwrap_or(0);
        let (outcome, amount) = if *kept <= 0 {
            (LaterOutcome::WentBack, payment.amount)
        } else if self.holds.contains(&hold) || region.copied.contains(intent) {
            (LaterOutcome::Kept, payment.amount)
        } else if self.may_be_archived(&concert, held_at_s, now_ms) {
            (LaterOutcome::Withheld, payment.amount)
        } else {
            (LaterOutcome::GoesBack, *kept)
        };
        let currency = payment.currency.to_ascii_uppercase();
        Some(LaterPayment { intent: intent.clone(), concert, amount, currency, outcome })
    }

    fn find_mass_refunds(&self, refunds: &ReversalsByPayment) -> BTreeMap<ConcertName, MassRefund> {
        // By concert: the number of its orders, and the times of their refunds.
        let mut concerts: BTreeMap<&ConcertName, (usize, Vec<i64>)> = BTreeMap::new();
        for (intent, order) in self.orders.iter().filter(|(_, order)| order.left > 0) {
            let (orders, times_s) = concerts.entry(&order.concert).or_default();
            let later = refunds.get(intent).into_iter().flatten().filter(|it| {
                it.reversal.refund_id.is_some_and(|id| !self.refunds.contains(&id))
                    && !it.reversal.status.is_unpaid_refund()
            });
            *orders += 1;
            if order.unit.to_minor(later.clone().map(|it| it.reversal.amount).sum()) >= order.left {
                times_s.extend(later.map(|it| it.created_s).max());
            }
        }

        let suspects = concerts.into_iter().filter_map(|(concert, (orders, times_s))| {
            let refund = MassRefund { refunded: times_s.len(), orders };
            suggests_cancellation(orders, times_s).then(|| (concert.clone(), refund))
        });
        suspects.collect()
    }
}

/// `refunded_s`: the times at which whole orders were refunded.
fn suggests_cancellation(orders: usize, mut refunded_s: Vec<i64>) -> bool {
    refunded_s.sort_unstable();
    refunded_s.len() * 2 > orders
        || refunded_s.windows(BURST_ORDERS).any(|it| it[BURST_ORDERS - 1] - it[0] <= BURST_TIME_S)
}

/// Reads the region's books, and then the provider's payments and refunds since their end.
pub async fn read(
    http: &reqwest::Client,
    provider: &ProviderApi,
    region: &RestoredRegionFacts<'_>,
) -> Result<LostTime> {
    let mut booked = BookedPayments::default();
    for concert in list_concerts(http, region.access, &BTreeSet::new()).await? {
        booked.add(ConcertBooks::read(http, region.access, &concert).await?);
    }

    // An interrupted continuation has moved tickets, but has opened no payment.
    let end = booked.last_opened_at.unwrap_or(Timestamp::MAX).min(region.last_moved_at);
    let from_s = (end.ms() / 1_000).saturating_sub(PAYING_TIME_S);
    let from_s = from_s.max(region.written_off_at.map_or(0, |at| at.ms() / 1_000 + 1));
    let own = provider.installation(booked.installation.as_deref());
    let refunds = provider.read_refunds(http, from_s).await?;
    let paid =
        provider.list_payments(http, from_s, None, &refunds, |it| it.is_paid_to(own)).await?;

    let now_ms = u64::try_from(SystemTime::UNIX_EPOCH.elapsed()?.as_millis())?;
    let mut payments = Vec::new();
    for payment in &paid {
        let Some(later) = booked.judge(payment, region, now_ms) else { continue };
        let order = PaidOrder::new(&later.concert, payment.amount, &later.currency);
        booked.orders.insert(later.intent.clone(), order);
        payments.push(later);
    }

    let named: BTreeSet<ConcertName> = payments.iter().map(|it| it.concert.clone()).collect();
    let stages = StageSource::Region(http, region.access).status(&Vec::from_iter(named)).await?;
    for archived in stages.iter().filter(|status| status.stage == SettlementStage::Archived) {
        payments.retain(|payment| payment.concert != archived.concert);
    }
    Ok(LostTime { payments, mass_refunds: booked.find_mass_refunds(&refunds) })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_concert_may_be_archived_a_day_after_its_end_or_if_it_is_lost_after_the_hold() {
        let name = |name: &str| ConcertName::new(name).unwrap();
        let ends = [(name("played"), Some(Timestamp::from_ms(5_000))), (name("cancelled"), None)];
        let booked = BookedPayments { ends: ends.into(), ..Default::default() };
        for (concert, after_ms, expected) in [
            ("played", 4_999, false),
            ("played", 5_000, true),
            ("cancelled", 5_000, false),
            ("lost", 999, false),
            ("lost", 1_000, true),
        ] {
            let found = booked.may_be_archived(&name(concert), 1, 86_400_000 + after_ms);
            assert_eq!(found, expected, "{concert} {after_ms}");
        }
    }

    #[test]
    fn most_orders_or_a_burst_suggest_a_cancellation_and_steady_returns_do_not() {
        for (orders, refunded, gap_s, expected) in [
            (3, 2, 600, true),
            (4, 2, 0, false),
            (50_000, 20, 3, true),
            (50_000, 19, 0, false),
            (50_000, 2_000, 30, false),
        ] {
            let times_s = (0..refunded).rev().map(|number| number * gap_s).collect();
            assert_eq!(suggests_cancellation(orders, times_s), expected, "{refunded} of {orders}");
        }
    }
}
