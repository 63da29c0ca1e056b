//! The coordinator's rounds over the concerts with a deferred queue or unseen holds.
//!
//! Every round begins with the state in SQL. What is kept between rounds can only delay a step.

use super::away_buyers::AwayBuyers;
use super::poll_clock;
use crate::allocator::sale_products::SaleProducts;
use crate::fencing::services::{RegionServices, RegionServicesError};
use crate::holds::unseen;
use crate::limits::{DEFERRED_QUEUE_MAX, PRESENCE_INTERVAL, TIME_AFTER_SILENCE};
use crate::peers::peer_tls::PeerClient;
use crate::waiting_list::{self, ListContext};
use foldhash::HashMap;
use sale::presence::{self, AwaitedPools, UNWANTED_AFTER_MS};
use std::time::{Duration, Instant};
use store::concerts::snapshot::{self, ConcertSnapshot, TierStock};
use store::concerts::{self, ConcertRow};
use store::db::DbError;
use store::db::background::{BackgroundTask, NextRound};
use store::db::due_work::WorkKind;
use store::db::statements::statements;
use tokio::sync::OnceCell;
use tokio_util::sync::CancellationToken;

statements! {
    /// `OFFSET 0` keeps PostgreSQL from reading a whole table into a hash table.
    CONCERTS finds ["waitlist_pkey(concert_id)", "unseen_hold_pkey(concert_id)"] = "
SELECT c.concert_id FROM (SELECT concert_id FROM concert WHERE has_queue ORDER BY concert_id) c
WHERE EXISTS (SELECT FROM waitlist w WHERE w.concert_id = c.concert_id OFFSET 0)
    OR EXISTS (SELECT FROM unseen_hold u WHERE u.concert_id = c.concert_id OFFSET 0)";
}

/// Runs until shutdown.
pub async fn run(context: &ListContext, shutdown: CancellationToken) {
    let task = BackgroundTask::on_work("presence", &context.services.db, WorkKind::WaitingBuyers);
    let state = (context, PresenceRounds::default());
    task.run(&shutdown, state, |(context, rounds)| Box::pin(run_round(context, rounds))).await;
}

async fn run_round(
    context: &ListContext,
    rounds: &mut PresenceRounds,
) -> Result<NextRound, DbError> {
    if context.allocator.is_coordinator() && context.services.may_allocate() {
        rounds.round(&context.services, &context.present_peers()).await?;
    } else {
        rounds.concerts.clear();
    }
    Ok(NextRound::WhenDue(PRESENCE_INTERVAL))
}

/// State that is kept between rounds.
#[derive(Debug)]
pub struct PresenceRounds {
    /// Entries of a deferred queue beyond its unsold tickets. Tests lower it.
    pub deferred_queue_max: u64,
    /// Time for which tickets stay free before away buyers get them. Tests shorten it.
    pub unwanted_after: Duration,
    concerts: HashMap<i32, ConcertMemory>,
}

impl Default for PresenceRounds {
    fn default() -> Self {
        let unwanted_after = Duration::from_millis(UNWANTED_AFTER_MS);
        Self {
            deferred_queue_max: DEFERRED_QUEUE_MAX,
            unwanted_after,
            concerts: HashMap::default(),
        }
    }
}

#[derive(Debug, Default)]
struct ConcertMemory {
    /// The latest round that found the sale paused or halted.
    stopped_at: Option<Instant>,
    /// By tier: since when tickets have been free in every round, and the fewest of those rounds.
    free: Vec<Option<(Instant, u64)>>,
}

impl ConcertMemory {
    /// Returns, by tier, the tickets that have been free for this time. It then begins again.
    fn take_unwanted(&mut self, stock: &[TierStock], after: Duration) -> Vec<u64> {
        self.free.resize(stock.len(), None);
        let take = |(known, tier): (&mut Option<(Instant, u64)>, &TierStock)| {
            let now = tier.free_for_a_join();
            let (since, fewest) = known.map_or((Instant::now(), now), |it| (it.0, now.min(it.1)));
            let is_unwanted = since.elapsed() >= after;
            *known = (fewest > 0 && !is_unwanted).then_some((since, fewest));
            if is_unwanted { fewest } else { 0 }
        };
        self.free.iter_mut().zip(stock).map(take).collect()
    }
}

impl PresenceRounds {
    /// Runs one round. A concert that fails does not stop the others.
    pub async fn round(
        &mut self,
        services: &RegionServices,
        peers: &[PeerClient],
    ) -> Result<(), DbError> {
        let db = &services.db;
        let ids = Vec::from_iter(db.query(CONCERTS.sql, &[]).await?.iter().map(|row| row.get(0)));
        self.concerts.retain(|id, _| ids.contains(id));
        let has_listened = !ids.is_empty() && poll_clock::has_listened(db).await?;
        for concert in concerts::load_these(db, &ids).await? {
            if let Err(error) = self.serve(services, peers, &concert, has_listened).await {
                waiting_list::log_failure(&concert, &error);
            }
        }
        Ok(())
    }

    async fn serve(
        &mut self,
        services: &RegionServices,
        peers: &[PeerClient],
        concert: &ConcertRow,
        has_listened: bool,
    ) -> Result<(), RegionServicesError> {
        let (db, id) = (&services.db, concert.concert_id);
        let memory = self.concerts.entry(id).or_default();
        unseen::forget_ended(db, id).await?;
        if concert.sale_paused || concert.halted.is_some() {
            *memory = ConcertMemory { stopped_at: Some(Instant::now()), free: Vec::new() };
            return Ok(());
        }
        let has_ended = concert.closed_at_ms.or(concert.cancelled_at_ms).is_some();
        if has_ended || concert.awaits_draw() {
            return Ok(());
        }

        let products = &SaleProducts::new(&concert.definition);
        let away = AwayBuyers { db, concert, products };
        let sale = ConcertRound { services, peers, away, awaited: OnceCell::new() };
        let has_run = memory.stopped_at.is_none_or(|at| at.elapsed() >= TIME_AFTER_SILENCE);
        if has_run && has_listened {
            services.check_not_rolled_back(concert).await?;
            sale.away.mark().await?;
            sale.release_unseen_holds().await?;
        }

        let now = snapshot::load_snapshot(db, id).await?;
        let unwanted = memory.take_unwanted(&now.stock, self.unwanted_after);
        if now.deferred_queue.away > 0 {
            sale.offer(unwanted).await?;
            sale.remind(&now.stock).await?;
            sale.make_room(&now, self.deferred_queue_max).await?;
        }
        Ok(())
    }
}

/// One concert's part of a round.
struct ConcertRound<'a> {
    services: &'a RegionServices,
    peers: &'a [PeerClient],
    away: AwayBuyers<'a>,
    /// Asked for at most once, and only if a step needs it.
    awaited: OnceCell<AwaitedPools>,
}

impl ConcertRound<'_> {
    /// Asks all regions who could use the unsold tickets. Also free ones are kept from away buyers
    /// for them, or two single tickets would never come together for a pair.
    async fn find_awaited(&self) -> Result<AwaitedPools, RegionServicesError> {
        let AwayBuyers { db, concert, products } = self.away;
        let stock = snapshot::load_stocks(db, &[concert.concert_id]).await?.concat();
        let tickets = stock.iter().map(|it| it.largest_future_order().unwrap_or(it.unsold()));
        let survey = waiting_list::survey(self.services, self.peers, concert).await?;
        let has_list = concert.definition.waiting_list_hold_ms.is_some();
        Ok(AwaitedPools::of(&survey, &products.stock(tickets), has_list))
    }

    async fn release_unseen_holds(&self) -> Result<(), RegionServicesError> {
        let AwayBuyers { db, concert, products } = self.away;
        let overdue = unseen::load_overdue(db, concert.concert_id).await?;
        if overdue.is_empty() {
            return Ok(());
        }

        let awaited = *self.awaited.get_or_try_init(|| self.find_awaited()).await?;
        let is_awaited = |no| products.table.get(no).is_some_and(|it| awaited.has_any(&it.pools));
        let entries = overdue.iter().filter(|(_, product)| is_awaited(*product)).map(|it| it.0);
        let entries = Vec::from_iter(entries);
        Ok(unseen::give_way(self.services, concert.concert_id, &entries).await?)
    }

    /// Gives tickets that have stayed free to away buyers, unless others still wait for them.
    async fn offer(&self, mut unwanted: Vec<u64>) -> Result<(), RegionServicesError> {
        if unwanted.iter().all(|&tickets| tickets == 0) {
            return Ok(());
        }
        let awaited = *self.awaited.get_or_try_init(|| self.find_awaited()).await?;
        for (tickets, tier) in unwanted.iter_mut().zip(0_u8..) {
            *tickets = if awaited.has_any(&[tier]) { 0 } else { *tickets };
        }
        Ok(self.away.readmit(&unwanted).await?)
    }

    async fn remind(&self, stock: &[TierStock]) -> Result<(), DbError> {
        if !self.away.db.enabled_channels().mail {
            return Ok(());
        }
        let order_max = self.away.concert.definition.order_limit();
        let tickets = stock.iter().map(|tier| presence::hoped_for(tier.unsold(), order_max));
        self.away.remind(&Vec::from_iter(tickets)).await
    }

    /// The allocator bounds only those who are there.
    async fn make_room(&self, now: &ConcertSnapshot, extra_max: u64) -> Result<(), DbError> {
        let unsold = |tier: &TierStock| tier.unsold_anywhere().unwrap_or(tier.unsold());
        let bound = now.stock.iter().map(unsold).sum::<u64>() + extra_max;
        match now.deferred_queue.entries().saturating_sub(bound) {
            0 => Ok(()),
            excess => self.away.reject_longest_away(self.services, excess).await,
        }
    }
}
