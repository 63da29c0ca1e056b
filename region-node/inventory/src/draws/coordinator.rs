//! The task that takes draws through their steps, on the node of the coordinator. Each draw has a
//! task of its own, so that a large one does not delay the others.
//!
//! Every step begins with the state in SQL, so a crash or another coordinator only repeats work.

use super::beacon::{self, BeaconConfig};
use super::exchange::{self, FetchError};
use super::stored_draw::StoredDraw;
use super::{agreement, entries, lists, mails, places, skipped, status};
use crate::allocator::AllocatorState;
use crate::fencing::services::{RegionServices, RegionServicesError, backoff};
use crate::limits;
use crate::peers::backup_regions::BackupRegions;
use crate::peers::peer_tls::PeerClient;
use common::reloaded::Reloaded;
use foldhash::{HashMap, HashSet};
use futures::future::join_all;
use region_api::draw::{BeaconSignature, DrawName, DrawTerms, time_of_round};
use region_api::wire::{BeaconRequest, DrawState, DrawStatus, RegionSeal, SealStatement};
use region_api::{KeyPurpose, RegionName};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};
use store::db::DbError;
use store::db::background::{BackgroundTask, NextRound};
use store::db::due_work::WorkKind;
use store::node_keys::NodeKeys;
use tokio::task::{JoinError, JoinSet};
use tokio_util::sync::CancellationToken;

/// Dependencies and settings of the draws.
pub struct DrawContext {
    /// The region's database and queue.
    pub services: Arc<RegionServices>,
    /// Tells whether this node is the coordinator.
    pub allocator: Arc<AllocatorState>,
    /// Signs this region's seals, and checks those of the others.
    pub keys: Reloaded<NodeKeys>,
    /// The other regions.
    pub peers: Vec<PeerClient>,
    /// Knows which regions were written off.
    pub backups: Arc<BackupRegions>,
    /// `[beacon]`
    pub beacon: BeaconConfig,
    /// Calls the beacon's relays.
    pub http: reqwest::Client,
}

/// Runs until shutdown.
pub async fn run(context: DrawContext, shutdown: CancellationToken) {
    let context = Arc::new(context);
    let task = BackgroundTask::on_work("draws", &context.services.db, WorkKind::Draws);
    let state = (&context, RunningDraws::default());
    task.run(&shutdown, state, |(context, draws)| Box::pin(draws.start_due(context))).await;
}

type PeerAnswer<'a> = (&'a PeerClient, DrawStatus);

/// The draws that this node works on, and their tasks.
#[derive(Default)]
struct RunningDraws {
    names: HashSet<DrawName>,
    tasks: JoinSet<DrawName>,
}

impl RunningDraws {
    async fn start_due(&mut self, context: &Arc<DrawContext>) -> Result<NextRound, DbError> {
        while let Some(ended) = self.tasks.try_join_next() {
            match ended.map_err(JoinError::try_into_panic) {
                Ok(name) => drop(self.names.remove(&name)),
                Err(Ok(panic)) => std::panic::resume_unwind(panic),
                // The runtime is shutting down.
                Err(Err(_)) => {}
            }
        }
        if context.may_coordinate() {
            for name in status::find_running(&context.services.db, true, i64::MAX).await? {
                if self.names.insert(name.clone()) {
                    self.tasks.spawn(DrawRun::new(context.clone(), name).run());
                }
            }
        }
        Ok(NextRound::WhenDue(limits::DRAW_SEARCH_INTERVAL))
    }
}

impl DrawContext {
    fn may_coordinate(&self) -> bool {
        self.allocator.is_coordinator() && self.services.arbiter_lease.is_registered()
    }

    /// A region that was written off after the close may have sealed a list that is lost. A second
    /// one would contradict it.
    fn takes_part(&self, region: &RegionName, draw: &StoredDraw) -> bool {
        !self.backups.is_gone(region)
            && !self.backups.is_written_off(region, draw.settings.entry_closes_at)
    }

    /// The other regions without which the draw does not go on. One that has never started has no
    /// entries and no tickets.
    fn awaited(&self, draw: &StoredDraw, answers: &[PeerAnswer<'_>]) -> Vec<&RegionName> {
        let has_started = |region| {
            self.backups.is_living(region)
                || !self.backups.is_living(&self.services.region)
                || answers.iter().any(|(peer, _)| peer.region == *region)
        };
        let peers = self.peers.iter().map(|peer| &peer.region);
        peers
            .filter(|it| !draw.skipped.contains_key(*it) && !draw.missing.contains(it))
            .filter(|it| self.takes_part(it, draw) && has_started(*it))
            .collect()
    }

    /// Lists count only under equal terms, and release 0.1.2 knows no runs of seats. So a region
    /// follows any other that shows the terms of that release.
    async fn terms_to_seal(&self, draw: &StoredDraw) -> DrawTerms {
        if draw.terms.has_seats() {
            let older = draw.terms_with_margin();
            let answers = self.ask_peers(&older.draw, |_| true).await;
            let line = older.to_string();
            if answers.iter().any(|(_, status)| status.terms == line) {
                tracing::warn!(draw = %older.draw, "draw.sealing_without_runs");
                return older;
            }
        }
        draw.terms.clone()
    }

    fn check_seal(
        &self,
        draw: &StoredDraw,
        seal: &RegionSeal,
    ) -> Result<SealStatement, FetchError> {
        let keys = self.keys.load().ticket_keys.get(&seal.region).cloned();
        exchange::check_seal(&draw.terms, seal, &keys.unwrap_or_default())
    }

    /// The answers of the chosen other regions that can be reached.
    async fn ask_peers(
        &self,
        draw: &DrawName,
        is_chosen: impl Fn(&RegionName) -> bool,
    ) -> Vec<PeerAnswer<'_>> {
        let mut peers = Vec::from_iter(&self.peers);
        peers.retain(|it| is_chosen(&it.region) && !self.backups.is_gone(&it.region));
        let asked: Vec<_> = peers.iter().map(|peer| exchange::fetch_status(peer, draw)).collect();
        let mut answers = Vec::new();
        for (peer, answer) in peers.into_iter().zip(join_all(asked).await) {
            match answer {
                Ok(status) => answers.push((peer, status)),
                Err(error) => {
                    tracing::debug!(%draw, region = %peer.region, %error, "draw.no_answer")
                }
            }
        }
        answers
    }
}

/// The work on one draw. Another coordinator can go on without its fields.
struct DrawRun {
    context: Arc<DrawContext>,
    name: DrawName,
    /// Winners who waited at the last look, in each region that has drawn.
    waiting: HashMap<RegionName, u64>,
    /// When each failing source of a list or of the beacon was last reported.
    failed_at: HashMap<String, Instant>,
}

impl DrawRun {
    fn new(context: Arc<DrawContext>, name: DrawName) -> Self {
        let (waiting, failed_at) = Default::default();
        Self { context, name, waiting, failed_at }
    }

    /// Runs until the draw needs no more work, or another node is the coordinator.
    async fn run(mut self) -> DrawName {
        let (mut failures, mut reported) = (0, None);
        while self.context.may_coordinate() {
            let pause = match self.step(&mut reported).await {
                Ok(None) => break,
                Ok(Some(pause)) => {
                    failures = 0;
                    pause
                }
                Err(error) => {
                    failures += 1;
                    tracing::warn!(draw = %self.name, %error, failures, "draw.retrying");
                    backoff(failures)
                }
            };
            tokio::time::sleep(pause).await;
        }
        self.name
    }

    /// Returns the pause until the next step, if there is one.
    async fn step(
        &mut self,
        reported: &mut Option<DrawState>,
    ) -> Result<Option<Duration>, RegionServicesError> {
        let context = self.context.clone();
        let services = &*context.services;
        let asked = Instant::now();
        let draw = StoredDraw::load(&services.db, &self.name).await?;
        if draw.as_ref().is_some_and(|it| !services.db.clock().accepts(asked, it.now.ms())) {
            return Ok(Some(limits::DRAW_STEP_INTERVAL));
        }
        let Some(draw) = draw.filter(|draw| draw.unclosed_concerts().next().is_some()) else {
            return Ok(None);
        };
        for concert in draw.unclosed_concerts() {
            services.check_not_rolled_back(concert).await?;
        }
        if let Some(state) = draw.state.filter(|state| reported.replace(*state) != Some(*state)) {
            tracing::info!(draw = %self.name, state = state.as_str(), "draw.state_reached");
        }

        let has_advanced = match (draw.state, &draw.mailed_to) {
            (None, _) if draw.now < draw.settings.entry_opens_at => return Ok(None),
            (None | Some(DrawState::Announced), _) => {
                let open = "INSERT INTO draw (draw) VALUES ($1) ON CONFLICT DO NOTHING";
                services.db.execute(open, &[&draw.name()]).await? > 0
            }
            (Some(DrawState::Open), _) => return collect_entries(services, &draw).await.map(Some),
            (Some(DrawState::Closed), _) => {
                let draw = StoredDraw { terms: context.terms_to_seal(&draw).await, ..draw.clone() };
                let keys = context.keys.load();
                let signer = keys.private_key(KeyPurpose::Ticket);
                let takes_part = context.takes_part(&services.region, &draw);
                lists::seal(services, &draw, takes_part.then_some(signer)).await?;
                true
            }
            (Some(DrawState::Sealed), _) => self.draw_when_ready(&draw).await?,
            (Some(DrawState::Drawn), _) => self.finish_when_served(&draw).await?,
            (Some(DrawState::Done), Some(to)) => mails::store_next(services, &draw, to).await?,
            (Some(DrawState::Done), None) => return Ok(None),
        };
        Ok(Some(if has_advanced { Duration::ZERO } else { limits::DRAW_STEP_INTERVAL }))
    }

    /// Collects lists and the beacon. Returns whether the draw has advanced.
    async fn draw_when_ready(&mut self, draw: &StoredDraw) -> Result<bool, DbError> {
        let context = self.context.clone();
        let services = &*context.services;
        let answers = context.ask_peers(&self.name, |it| !draw.skipped.contains_key(it)).await;
        if self.adopt_skipped(draw, &answers).await? {
            return Ok(true);
        }
        let seals = lists::load_seals(&services.db, &draw.terms).await?;
        let mut listed: HashSet<RegionName> = seals.into_iter().map(|seal| seal.region).collect();
        let peers = Vec::from_iter(context.peers.iter().map(|peer| &peer.region));
        let regions = [&peers[..], &[&services.region]].concat();

        for (peer, status) in &answers {
            for seal in status.seals.iter().filter(|seal| regions.contains(&&seal.region)) {
                if !listed.contains(&seal.region) && self.copy_list(draw, peer, seal).await? {
                    listed.insert(seal.region.clone());
                }
            }
        }
        let Some(beacon) = self.find_beacon(draw, &answers).await? else { return Ok(false) };

        // A concert may have been cancelled, or a region skipped, while the lists were fetched.
        let own = status::load(&services.db, &services.region, &self.name).await?;
        let (Some(own), Some(draw)) = (own, StoredDraw::load(&services.db, &self.name).await?)
        else {
            return Ok(false);
        };
        let awaited = context.awaited(&draw, &answers);
        let answers = answers.iter().map(|(_, status)| status);
        let answers = Vec::from_iter(answers.filter(|it| !draw.skipped.contains_key(&it.region)));
        let is_refused = |seal: &RegionSeal| context.check_seal(&draw, seal).is_err();
        let used = agreement::final_lists(&own, &peers, &awaited, &answers, is_refused);
        let Some(used) = used.filter(|_| own.skipped == draw.skipped) else { return Ok(false) };
        places::draw_winners(services, &draw, beacon, &regions, &used).await?;
        Ok(true)
    }

    /// Stores the decisions that only other regions have got from the arbiters. Returns whether
    /// there were any.
    async fn adopt_skipped(
        &self,
        draw: &StoredDraw,
        answers: &[PeerAnswer<'_>],
    ) -> Result<bool, DbError> {
        let mut news = BTreeMap::from_iter(answers.iter().flat_map(|(_, it)| it.skipped.clone()));
        news.retain(|it, _| !draw.skipped.contains_key(it) && !draw.missing.contains(it));
        skipped::store(&self.context.services.db, &self.name, &news).await?;
        Ok(!news.is_empty())
    }

    /// Fetches and stores a list. `false` if that has failed, now or a moment ago.
    async fn copy_list(
        &mut self,
        draw: &StoredDraw,
        peer: &PeerClient,
        seal: &RegionSeal,
    ) -> Result<bool, DbError> {
        let source = format!("the list of {} from {}", seal.region, peer.region);
        if self.has_just_failed(&source) {
            return Ok(false);
        }
        let checked = self.context.check_seal(draw, seal);
        let fetched = async {
            let signed = checked?;
            let list =
                exchange::fetch_list(&peer.http(), &peer.address, &draw.terms, &signed).await;
            Ok::<_, FetchError>((list?, signed))
        };
        match fetched.await {
            Ok((list, signed)) => {
                let db = &self.context.services.db;
                lists::store_fetched(db, draw, &peer.region, &list, &signed, &seal.signed).await?;
                Ok(true)
            }
            Err(error) => {
                self.report_failure(source, &error.to_string());
                Ok(false)
            }
        }
    }

    /// The signature of the round: stored, from another region, or from a relay.
    async fn find_beacon(
        &mut self,
        draw: &StoredDraw,
        answers: &[PeerAnswer<'_>],
    ) -> Result<Option<BeaconSignature>, DbError> {
        let (context, round) = (self.context.clone(), draw.terms.round);
        if draw.beacon.is_some() || draw.now < time_of_round(round) {
            return Ok(draw.beacon);
        }
        let mut found = None;
        for (peer, status) in answers {
            let Some(signature) = status.beacon.clone().filter(|_| found.is_none()) else {
                continue;
            };
            match context.beacon.verify(round, &BeaconRequest { signature }).await {
                Ok(signature) => found = Some(signature),
                Err(error) => {
                    self.report_failure(
                        format!("the beacon from {}", peer.region),
                        &error.to_string(),
                    );
                }
            }
        }
        if found.is_none() {
            match context.beacon.fetch_round(&context.http, round).await {
                Ok(signature) => found = Some(signature),
                Err(error) => self.report_failure("the beacon from its relays".to_owned(), &error),
            }
        }
        if let Some(signature) = &found {
            beacon::store(&context.services.db, &self.name, signature).await?;
        }
        Ok(found)
    }

    /// Ends the draw when no winner waits in any region, or none was served for a long time
    /// although all servers answer. Returns whether the draw has advanced.
    async fn finish_when_served(&mut self, draw: &StoredDraw) -> Result<bool, RegionServicesError> {
        let context = self.context.clone();
        let services = &*context.services;
        // The allocator and the reports to the arbiters look only at marked concerts.
        for concert in draw.unclosed_concerts() {
            services.queue.mark_active(concert.concert_id).await?;
        }

        let answers = context.ask_peers(&self.name, |it| !draw.missing.contains(it)).await;
        if self.adopt_skipped(draw, &answers).await? {
            return Ok(true);
        }
        let drawn = answers.iter().filter(|(_, status)| status.state >= DrawState::Drawn);
        let mut counts: Vec<_> =
            drawn.map(|(peer, it)| (&peer.region, it.winners_waiting)).collect();
        let (awaited, lease) = (context.awaited(draw, &answers), &services.arbiter_lease);
        let has_contact = awaited.iter().all(|it| counts.iter().any(|(region, _)| region == it))
            && (lease.is_standalone() || lease.link_status().connected);
        counts.push((&services.region, status::count_waiting_winners(&services.db, draw).await?));
        let mut has_progress = false;
        for (region, waiting) in counts {
            let before = self.waiting.insert(region.clone(), waiting);
            has_progress |= before.is_none_or(|before| waiting < before);
        }

        // A skipped region counts again while it answers.
        let answering = answers.iter().map(|(peer, _)| &peer.region);
        let answering = answering.filter(|it| draw.skipped.contains_key(*it));
        let is_served = |region: &RegionName| self.waiting.get(region) == Some(&0);
        let is_own_served = is_served(&services.region);
        let are_served = is_own_served && awaited.into_iter().chain(answering).all(is_served);
        // A region that is done sells the won seats to others, so winners must take any.
        let is_overtaken = draw.terms.has_seats()
            && !is_own_served
            && answers.iter().any(|(_, status)| status.state == DrawState::Done);
        if !are_served {
            if has_progress || draw.is_paused() || !(has_contact || is_overtaken) {
                restart_wait(services, draw).await?;
                return Ok(false);
            }
            if !draw.has_waited() && !is_overtaken {
                return Ok(false);
            }
        }

        let had_contact = (are_served || has_contact && draw.has_waited())
            && draw.skipped.is_empty()
            && context.peers.iter().all(|peer| context.takes_part(&peer.region, draw));
        places::finish(services, draw, had_contact).await?;
        Ok(true)
    }

    fn has_just_failed(&self, source: &str) -> bool {
        self.failed_at.get(source).is_some_and(|at| at.elapsed() < limits::DRAW_FAILURE_PAUSE)
    }

    fn report_failure(&mut self, source: String, error: &str) {
        if !self.has_just_failed(&source) {
            tracing::warn!(draw = %self.name, source, error, "draw.input_refused");
            self.failed_at.insert(source, Instant::now());
        }
    }
}

/// Copies the next entries, and closes the draw after the last one. Returns the pause until the
/// next step.
async fn collect_entries(
    services: &RegionServices,
    draw: &StoredDraw,
) -> Result<Duration, RegionServicesError> {
    let mut copied = 0;
    for concert in draw.unclosed_concerts() {
        copied += entries::copy_next(services, draw, concert).await?;
    }
    // `draw.now` was read before the queue.
    let complete_at_ms = draw.settings.entry_closes_at.ms() + limits::DRAW_CLOSE_MARGIN_MS;
    let left = Duration::from_millis(complete_at_ms.saturating_sub(draw.now.ms()));
    if copied == 0 && left.is_zero() {
        entries::close(services, draw).await?;
    }
    let is_behind = copied >= limits::HOT_BATCH_MIN;
    Ok(if is_behind { Duration::ZERO } else { left.min(limits::DRAW_STEP_INTERVAL) })
}

async fn restart_wait(services: &RegionServices, draw: &StoredDraw) -> Result<(), DbError> {
    let update = "UPDATE draw SET waiting_since = greatest(waiting_since, now()) WHERE draw = $1";
    services.db.execute(update, &[&draw.name()]).await.map(drop)
}
