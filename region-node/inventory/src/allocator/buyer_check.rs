//! Checks which buyers of a batch may get tickets, considering their tickets in other regions.
//!
//! `sale::tickets_elsewhere` decides. A region without others checks nobody: all its buyers are
//! free.

use super::BATCH_MAX;
use super::allocate::{HoldIntent, QueuedRequest, StockPreview};
use super::announcer::BuyerAnnouncer;
use super::lanes::TurnSlot;
use super::sale_products::SaleProducts;
use crate::fencing::services::RegionServices;
use crate::limits;
use crate::peers::buyer_limits::AnnouncedBuyers;
use foldhash::{HashMap, HashSet};
use region_api::unpack_products;
use region_api::wire::BuyerTicketsRequest;
use sale::limits::BUSY_BUYER_PAUSE_MAX;
use sale::tickets_elsewhere::{BuyerStatus, RegionAnswers};
use std::time::Instant;
use store::concerts::ConcertRow;
use store::db::DbError;
use store::leases::buyer_limits;
use uuid::Uuid;

/// Answers of the other regions about the buyers of a batch.
#[derive(Debug, Default)]
pub(crate) struct BuyerCheck {
    /// The buyers about whom the other regions were asked; `None` without other regions.
    asked: Option<HashSet<Uuid>>,
    answers: RegionAnswers,
    /// The announcement to withdraw.
    batch: Option<Uuid>,
}

impl BuyerCheck {
    /// No other region was asked, so no buyer may get a hold.
    pub(super) fn of_nobody() -> Self {
        Self { asked: Some(HashSet::default()), ..Self::default() }
    }

    pub(super) fn hold_intent(&self) -> Option<HoldIntent> {
        Some(HoldIntent { batch: self.batch?, buyers: self.asked.as_ref()?.len() as u64 })
    }

    pub(super) fn status(&self, request: &QueuedRequest) -> BuyerStatus {
        let Some(asked) = &self.asked else {
            return BuyerStatus::Free { of_user: 0, of_identity: 0 };
        };
        let (user, identity) = (request.user.to_uuid(), request.identity.map(|id| id.to_uuid()));
        if std::iter::once(user).chain(identity).any(|buyer| !asked.contains(&buyer)) {
            return BuyerStatus::Undecided;
        }
        let found = |buyer: Uuid| self.answers.of(buyer.as_u128());
        BuyerStatus::new(found(user), identity.map(found), request.arrival_ms)
    }
}

/// Buyers about whom another region was deciding, and when to consider them again.
#[derive(Debug, Default)]
pub(super) struct BusyBuyers(HashMap<Uuid, Instant>);

impl BusyBuyers {
    /// Whether there were some at the last check.
    pub(super) fn any(&self) -> bool {
        self.0.values().any(|until| until.elapsed() < BUSY_BUYER_PAUSE_MAX)
    }

    fn contains(&self, request: &QueuedRequest) -> bool {
        let is_busy = |buyer: Uuid| self.0.get(&buyer).is_some_and(|until| *until > Instant::now());
        is_busy(request.user.to_uuid()) || request.identity.is_some_and(|id| is_busy(id.to_uuid()))
    }

    /// Both regions may have seen each other. After random pauses one of them is alone.
    fn note(&mut self, asked: &HashSet<Uuid>, answers: &RegionAnswers) {
        self.0.retain(|_, until| *until > Instant::now());
        let busy = asked.iter().filter(|buyer| answers.of(buyer.as_u128()).is_deciding);
        let until = || Instant::now() + BUSY_BUYER_PAUSE_MAX.mul_f64(rand::random());
        self.0.extend(busy.map(|buyer| (*buyer, until())));
    }
}

/// The entries of the deferred queue that a batch reads. Each takes at least one ticket, so a few
/// returned tickets need only the head of a long deferred queue, unless busy buyers have to be
/// passed.
pub(super) fn deferred_queue_entries_needed(stock: &StockPreview, busy: &BusyBuyers) -> usize {
    let tickets = if busy.any() { u64::MAX } else { stock.available.iter().sum() };
    tickets.clamp(limits::DEFERRED_QUEUE_READ_MIN, BATCH_MAX as u64) as usize
}

/// The part of a batch that the available tickets can serve.
#[derive(Debug, Default)]
pub(super) struct ServableRequests<'a> {
    /// Requests of buyers who may get tickets.
    asked: Vec<&'a QueuedRequest>,
    /// Number of queued requests to decide now. Includes those that no available ticket can serve.
    pub(super) queued: usize,
}

impl<'a> ServableRequests<'a> {
    pub(super) fn find(
        StockPreview { available, largest_orders, .. }: &StockPreview,
        products: &SaleProducts,
        deferred_queue: &'a [QueuedRequest],
        queued: &'a [QueuedRequest],
        busy: &BusyBuyers,
    ) -> Self {
        let total: u64 = available.iter().sum();
        let largest_orders = products.stock(largest_orders.iter().copied());
        let (mut found, mut wanted) = (Self::default(), 0);
        for (n, request) in deferred_queue.iter().chain(queued).enumerate() {
            if wanted >= total && total > 0 {
                break;
            }
            found.queued = (n + 1).saturating_sub(deferred_queue.len());
            let need = u64::from(request.min_quantity());
            let has_tickets = |product| largest_orders.in_product(product) >= need;
            if unpack_products(&request.tiers).any(has_tickets) && !busy.contains(request) {
                wanted += need;
                found.asked.push(request);
            }
        }
        found
    }
}

/// Asks the other regions about the buyers of these requests.
pub(super) async fn check_buyers(
    announcer: &BuyerAnnouncer,
    slot: &mut TurnSlot<'_>,
    busy: &mut BusyBuyers,
    concert: &ConcertRow,
    requests: &ServableRequests<'_>,
) -> Result<BuyerCheck, DbError> {
    let users: HashSet<Uuid> = requests.asked.iter().map(|r| r.user.to_uuid()).collect();
    let identities = requests.asked.iter().filter_map(|request| request.identity);
    let identities: HashSet<Uuid> = identities.map(|identity| identity.to_uuid()).collect();
    let asked: HashSet<Uuid> = users.iter().chain(&identities).copied().collect();
    if asked.is_empty() {
        return Ok(BuyerCheck::of_nobody());
    }
    let request = BuyerTicketsRequest {
        concert: concert.concert.clone(),
        users: users.into_iter().collect(),
        identities: identities.into_iter().collect(),
    };
    let joins_group = slot.is_lane_crowded() && requests.asked.len() < limits::HOT_BATCH_MIN;
    let AnnouncedBuyers { batch, answers } = match joins_group {
        true => slot.release_during(announcer.announce_in_group(request)).await?,
        false => announcer.announce_alone(request).await?,
    };
    busy.note(&asked, &answers);
    Ok(BuyerCheck { asked: Some(asked), answers, batch: Some(batch) })
}

/// Withdraws the announcement of a batch that was not committed. If that fails, it expires.
pub(super) async fn end_check(services: &RegionServices, check: &BuyerCheck) {
    let Some(batch) = check.batch else { return };
    if let Err(error) = buyer_limits::withdraw(&services.db, batch).await {
        tracing::debug!(%error, "allocator.announcement_not_withdrawn");
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::allocator::allocate::BatchSnapshot;
    use crate::allocator::decide::{HoldTerms, decide};
    use crate::allocator::deferred_queue_places::DeferredPlaces;
    use region_api::{Entry, IdentityHash, Timestamp, UserHash};
    use std::time::Duration;
    use store::concerts::concert_lock::ConcertLock;
    use store::concerts::snapshot::TierStock;

    const USER: UserHash = UserHash([1; 16]);

    fn request(identity: Option<IdentityHash>) -> QueuedRequest {
        QueuedRequest {
            entry: Entry::new(0, 1, 1).unwrap(),
            arrival_ms: 1_000,
            user: USER,
            request_id: None,
            identity,
            quantity: 2,
            tiers: [0].into_iter().collect(),
            any_quantity: false,
        }
    }

    #[test]
    fn other_regions_are_asked_only_about_buyers_whom_the_tickets_may_serve() {
        let of_tier =
            |tier: u8| QueuedRequest { tiers: [tier].into_iter().collect(), ..request(None) };
        let queued = [of_tier(1), of_tier(0), of_tier(0), of_tier(0)];
        let stock = |available: &[u64]| StockPreview {
            available: available.to_vec(),
            largest_orders: available.to_vec(),
            has_deferred_queue: false,
        };
        let products = &SaleProducts::default();
        let find = |available: &[u64], deferred_queue: &[QueuedRequest]| {
            let found = ServableRequests::find(
                &stock(available),
                products,
                deferred_queue,
                &queued,
                &BusyBuyers::default(),
            );
            (found.asked.len(), found.queued)
        };
        assert_eq!(find(&[3, 0], &[]), (2, 3), "tier 1 has no tickets: its request only waits");
        assert_eq!(find(&[3, 0], &[of_tier(0)]), (2, 2));
        assert_eq!(find(&[2, 0], &[of_tier(0)]), (1, 0));
        assert_eq!(find(&[0, 0], &[]), (0, 4), "the transaction finds that there is no stock");
        let mut busy = BusyBuyers::default();
        busy.0.insert(USER.to_uuid(), Instant::now() + Duration::from_secs(9));
        let found = ServableRequests::find(&stock(&[3]), products, &[], &queued, &busy);
        assert_eq!(found.asked.len(), 0);

        let single_seats = StockPreview { largest_orders: vec![1], ..stock(&[3]) };
        let found =
            ServableRequests::find(&single_seats, products, &[], &queued, &BusyBuyers::default());
        assert_eq!((found.asked.len(), found.queued), (0, 4), "no pair fits");
    }

    #[test]
    fn a_batch_reads_only_as_many_waiting_buyers_as_its_tickets_can_serve() {
        let stock = |available: &[u64]| StockPreview {
            available: available.to_vec(),
            largest_orders: available.to_vec(),
            has_deferred_queue: true,
        };
        let mut busy = BusyBuyers::default();
        assert_eq!(deferred_queue_entries_needed(&stock(&[30, 40]), &busy), 70);
        assert_eq!(deferred_queue_entries_needed(&stock(&[u64::MAX]), &busy), BATCH_MAX);
        busy.0.insert(USER.to_uuid(), Instant::now() + Duration::from_secs(9));
        assert_eq!(deferred_queue_entries_needed(&stock(&[30, 40]), &busy), BATCH_MAX);
    }

    #[test]
    fn nothing_is_decided_about_a_buyer_about_whom_the_other_regions_were_not_asked() {
        let check = BuyerCheck {
            asked: Some([USER.to_uuid()].into_iter().collect()),
            answers: RegionAnswers::new(3),
            ..BuyerCheck::default()
        };
        let free = BuyerStatus::Free { of_user: 0, of_identity: 0 };
        assert_eq!(check.status(&request(None)), free);
        assert_eq!(check.status(&request(Some(IdentityHash([2; 16])))), BuyerStatus::Undecided);
        assert_eq!(BuyerCheck::default().status(&request(None)), free, "there are no others");
    }

    #[test]
    fn a_buyer_who_may_get_nothing_yet_does_not_keep_the_last_tickets_from_the_next_one() {
        let next = QueuedRequest {
            entry: Entry::new(0, 1, 2).unwrap(),
            user: UserHash([3; 16]),
            ..request(None)
        };
        let check = BuyerCheck {
            asked: Some([next.user.to_uuid()].into_iter().collect()),
            answers: RegionAnswers::new(3),
            ..BuyerCheck::default()
        };
        let opens_at = Timestamp::from_ms(1_000);
        let definition = serde_json::json!({ "title": "", "sale_opens_at": opens_at, "tiers": [] });
        let definition = serde_json::from_value(definition).unwrap();
        let snapshot = BatchSnapshot {
            locked: ConcertLock { commit_seq: 1 },
            version: 1,
            sale_ended: false,
            has_provider_limit: false,
            now_us: 0,
            stock: vec![TierStock { granted: 2, ..TierStock::default() }],
            free_seats: vec![],
            generations: vec![],
            rejected_ranges: vec![],
            reservations: vec![],
            identities: vec![],
            deferred_queue: vec![],
            gate: None,
            won_seats: Default::default(),
            from_middle: Default::default(),
        };
        let requests = [request(None), next];
        let products = &SaleProducts::new(&definition);
        let terms = HoldTerms { definition: &definition, products, jitter: 0.0 };
        for from_deferred_queue in [0, 2] {
            let places = &mut DeferredPlaces::new(&definition, &products.table, &snapshot.stock, 9);
            let batch =
                decide(terms, &snapshot, &check, &requests, from_deferred_queue, false, places);
            let held = batch.decided.holds.iter().map(|hold| hold.request_index);
            assert_eq!(
                held.collect::<Vec<_>>(),
                [1],
                "{from_deferred_queue} from the deferred queue"
            );
        }
    }
}
