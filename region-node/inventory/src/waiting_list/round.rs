//! The coordinator's rounds over the concerts with due tiers. A round advances the calls, reads the
//! lists of all regions, and carries out this region's part of the plan.
//!
//! Every round begins with the state in SQL, so a crash or another coordinator only repeats work.
//!
//! The other regions answer with their stock, their calls, the heads of their queues and their
//! first 200 entries. These include the first of each quantity and choice of tiers. A sold-out
//! concert without calls asks nobody.
//!
//! The arbiters may still report a ticket as unsold that was sold a moment ago. So a round
//! subtracts the sales of the last 4 s from their figure before it calls anybody.

use super::calls::ConcertCalls;
use super::due_tiers::{self, DueTiers};
use super::own_list::{self, OwnList};
use super::questions::{self, ListQuestion};
use crate::allocator::AllocatorState;
use crate::allocator::sale_products::pass_pools;
use crate::catalog::ConcertCatalog;
use crate::fencing::services::{RegionServices, RegionServicesError};
use crate::limits::{LIST_ROUND_PAUSE, LISTS_PER_QUESTION_MAX, QUIET_LIST_PAUSE};
use crate::peers::backup_regions::BackupRegions;
use crate::peers::peer_tls::PeerClient;
use common::reloaded::Reloaded;
use foldhash::HashMap;
use metrics::gauge;
use region_api::wire::{Products, WaitingListReason};
use region_api::{KeyRing, RegionName, TierNo};
use sale::limits::PEER_SKIPPED_AFTER;
use sale::waiting_list::{ListSurvey, OpenTickets, RegionList};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Instant;
use store::concerts::{self, ConcertRow, snapshot};
use store::db::DbError;
use store::db::background::{BackgroundTask, NextRound};
use store::db::due_work::WorkKind;
use store::node_keys::NodeKeys;
use tokio_util::sync::CancellationToken;

/// Dependencies of the rounds.
pub struct ListContext {
    /// The region's database and queue.
    pub services: Arc<RegionServices>,
    /// Tells whether this node is the coordinator.
    pub allocator: Arc<AllocatorState>,
    /// Has the database's clock, and knows whether any tier is due.
    pub catalog: Arc<ConcertCatalog>,
    /// Signs the reservation ids of calls.
    pub keys: Reloaded<NodeKeys>,
    /// The other regions.
    pub peers: Vec<PeerClient>,
    /// Knows which regions were written off.
    pub backups: Arc<BackupRegions>,
}

impl ListContext {
    /// The other regions, without those that were written off.
    pub(crate) fn present_peers(&self) -> Vec<PeerClient> {
        self.peers.iter().filter(|peer| !self.backups.is_gone(&peer.region)).cloned().collect()
    }
}

/// Runs until shutdown.
pub async fn run(context: &ListContext, shutdown: CancellationToken) {
    let task = BackgroundTask::on_work("lists", &context.services.db, WorkKind::WaitingLists);
    let state = (context, ListRounds::default());
    task.run(&shutdown, state, |(context, rounds)| Box::pin(run_round(context, rounds))).await;
}

async fn run_round(context: &ListContext, rounds: &mut ListRounds) -> Result<NextRound, DbError> {
    let is_due = context.catalog.has_due_lists.load(Ordering::Relaxed);
    if !is_due || !context.allocator.is_coordinator() || !context.services.may_allocate() {
        gauge!("boxoffice_list_due_concerts").set(0.0);
        *rounds = ListRounds::default();
        return Ok(NextRound::WHEN_DUE);
    }

    let (keys, peers) = (context.keys.load_full(), context.present_peers());
    rounds.round(&context.services, &keys, peers, context.catalog.now_ms()).await?;
    Ok(NextRound::After(LIST_ROUND_PAUSE))
}

/// State that is kept between rounds.
#[derive(Debug, Default)]
pub struct ListRounds {
    /// The first unanswered question of each region that has not answered since.
    silent_since: HashMap<RegionName, Instant>,
    /// The tiers that the latest plan of each concert has kept.
    kept_tiers: HashMap<i32, Vec<TierNo>>,
    /// Concerts that only wait for holds to end, with the time and the rows of their latest plan.
    quiet: HashMap<i32, (Instant, DueTiers)>,
    /// Since when another region has lacked a tier or pass of each concert.
    outdated_since: HashMap<i32, Instant>,
}

impl ListRounds {
    /// Runs one round. A concert that fails does not stop the others.
    pub async fn round(
        &mut self,
        services: &RegionServices,
        keys: &KeyRing,
        mut peers: Vec<PeerClient>,
        now_ms: u64,
    ) -> Result<(), DbError> {
        let due = due_tiers::load(&services.db).await?;
        gauge!("boxoffice_list_due_concerts").set(due.len() as f64);
        self.kept_tiers.retain(|id, _| due.contains_key(id));
        self.outdated_since.retain(|id, _| due.contains_key(id));
        self.silent_since
            .retain(|region, _| !due.is_empty() && peers.iter().any(|it| it.region == *region));
        let lease = &services.arbiter_lease;
        let is_connected = lease.is_standalone() || lease.link_status().connected;

        self.quiet.retain(|id, (at, rows)| {
            at.elapsed() < QUIET_LIST_PAUSE && due.get(id) == Some(&*rows)
        });
        let ids = Vec::from_iter(due.keys().copied().filter(|id| !self.quiet.contains_key(id)));
        for ids in ids.chunks(LISTS_PER_QUESTION_MAX) {
            let concerts = concerts::load_these(&services.db, ids).await?;
            let stocks = snapshot::load_stocks(&services.db, ids).await?;
            let mut listed = Vec::new();
            for (id, stock) in ids.iter().zip(&stocks) {
                let Some(concert) = concerts.iter().find(|row| row.concert_id == *id) else {
                    due_tiers::release(&services.db, *id, &due[id]).await?;
                    continue;
                };
                if concert.halted.is_some() {
                    continue;
                }
                let is_selling = has_list(concert, now_ms) && is_selling(concert, now_ms);
                let calls = ConcertCalls {
                    services,
                    keys,
                    concert,
                    products: Products::new(&concert.definition),
                    codes: own_list::code_table(concert),
                    now_ms,
                    is_selling,
                    is_connected,
                };
                let open_calls = calls.advance().await;
                // Each new entry makes its tiers due. Without tickets, no list has to be read.
                let is_sold_out = stock.iter().all(|tier| tier.unsold_anywhere() == Some(0));
                match open_calls {
                    Ok(0) if is_sold_out => {
                        self.kept_tiers.remove(id);
                        due_tiers::release(&services.db, *id, &due[id]).await?;
                    }
                    Ok(_) if has_list(concert, now_ms) => listed.push((calls, &due[id])),
                    Ok(0) => due_tiers::release(&services.db, *id, &due[id]).await?,
                    Ok(_) => {}
                    Err(error) => log_failure(concert, &error),
                }
            }
            self.serve_all(&listed, &mut peers).await;
        }
        Ok(())
    }

    /// Removes silent regions from `peers`, so that each delays a round only once.
    async fn serve_all(
        &mut self,
        listed: &[(ConcertCalls<'_>, &DueTiers)],
        peers: &mut Vec<PeerClient>,
    ) {
        if listed.is_empty() {
            return;
        }
        let mut asked = Vec::new();
        for (ConcertCalls { concert, .. }, _) in listed {
            let kept_tiers = self.kept_tiers.remove(&concert.concert_id).unwrap_or_default();
            asked.push(ListQuestion { concert: concert.concert.clone(), kept_tiers });
        }

        let asked_at = Instant::now();
        let answers = questions::ask_all(peers, &asked).await;
        let mut others: Vec<Vec<RegionList>> = vec![Vec::new(); listed.len()];
        for (peer, answer) in std::mem::take(peers).into_iter().zip(answers) {
            let Some(lists) = answer else {
                self.silent_since.entry(peer.region.clone()).or_insert(asked_at);
                continue;
            };
            others.iter_mut().zip(lists).for_each(|(of_concert, list)| of_concert.push(list));
            self.silent_since.remove(&peer.region);
            peers.push(peer);
        }
        // Measured between two questions, so that a stall of this node skips no region.
        if self.silent_since.values().any(|since| asked_at - *since < PEER_SKIPPED_AFTER) {
            return;
        }

        for ((calls, due), others) in listed.iter().zip(others) {
            if let Err(error) = self.serve(calls, due, others).await {
                log_failure(calls.concert, &error);
            }
        }
    }

    async fn serve(
        &mut self,
        calls: &ConcertCalls<'_>,
        due: &DueTiers,
        others: Vec<RegionList>,
    ) -> Result<(), RegionServicesError> {
        let (services, id) = (calls.services, calls.concert.concert_id);
        let OwnList { list: own, hindered } =
            own_list::load(services, calls.concert, &calls.products).await?;
        let (lacks_region, passes) = (!self.silent_since.is_empty(), pass_pools(&calls.products));
        let survey = ListSurvey { own, others, lacks_region, passes };
        // The first entry for a new tier may be in a region that has not stored that tier yet.
        if !survey.has_outdated_entries() {
            self.outdated_since.remove(&id);
        } else if self.outdated_since.entry(id).or_insert_with(Instant::now).elapsed()
            < PEER_SKIPPED_AFTER
        {
            return Ok(());
        }

        let plan = survey.plan();
        if plan.is_quiet {
            self.quiet.insert(id, (Instant::now(), due.clone()));
        }

        for (&open, tier) in plan.open.iter().zip(0_u8..) {
            if due.get(&tier).is_some_and(|row| row.awaits_report) {
                continue;
            }
            due_tiers::store(&services.db, id, tier, due, open).await?;
            if open != OpenTickets::All {
                self.kept_tiers.entry(id).or_default().push(tier);
            }
        }
        for entry in hindered.iter().filter(|_| calls.is_selling) {
            // An entry for a day that is over or cancelled need not wait for its turn to hear that.
            if entry.reason == WaitingListReason::SaleClosed || plan.passed.contains(&entry.user.0)
            {
                calls.pass(entry).await?;
            }
        }
        calls.begin(&plan.calls).await
    }
}

/// Whether the concert has a list, and a sale that has not ended.
fn has_list(concert: &ConcertRow, now_ms: u64) -> bool {
    concert.definition.waiting_list_hold_ms.is_some()
        && concert.cancelled_at_ms.is_none()
        && concert.closed_at_ms.is_none()
        && concert.definition.sale_closes_at.is_none_or(|at| now_ms < at.ms())
}

fn is_selling(concert: &ConcertRow, now_ms: u64) -> bool {
    let has_opened = !concert.definition.draft && concert.definition.sale_opens_at.ms() <= now_ms;
    has_opened && !concert.sale_paused && !concert.awaits_draw()
}

pub(crate) fn log_failure(concert: &ConcertRow, error: &RegionServicesError) {
    if error.is_transient() {
        tracing::debug!(concert = %concert.concert, %error, "waiting_list.concert_delayed");
    } else {
        tracing::warn!(concert = %concert.concert, %error, "waiting_list.concert_failed");
    }
}
