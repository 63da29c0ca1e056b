//! The part of a node's vitals that is about draws and their beacon.
//!
//! Both are read in the background, so each report has the result of an earlier reading.

use crate::app::AppState;
use crate::limits::{BEACON_CHECK_AGE_MS, BEACON_CHECK_INTERVAL, DRAW_VITALS_TIMEOUT};
use arbiter_api::draws::{BeaconVitals, DrawVitals, SealVitals, WinnersVitals};
use arbiter_api::limits::REPORTED_DRAWS_MAX;
use inventory::draws::{BeaconConfig, status};
use inventory::limits::DRAWS_REPORTED_MAX;
use region_api::draw::{DrawName, round_at};
use region_api::wire::{DrawState, DrawStatus};
use region_api::{RegionName, Timestamp};
use std::collections::BTreeMap;
use std::time::Instant;
use tokio::task::JoinSet;
use tokio::time::timeout;

const _: () = assert!(DRAWS_REPORTED_MAX as usize <= REPORTED_DRAWS_MAX);

/// The latest readings of the draws and the beacon.
pub(super) struct DrawReadings {
    draws: Vec<DrawStatus>,
    /// When each draw was first seen in its present state.
    since: BTreeMap<(DrawName, DrawState), Instant>,
    draw_reading: JoinSet<Option<Vec<DrawStatus>>>,
    /// When the latest reading began, unless it failed or found draws.
    read_at: Option<Instant>,
    beacon: BeaconVitals,
    /// When the beacon was last asked, and whether it gave a valid round.
    beacon_answer: Option<(Instant, bool)>,
    beacon_check: JoinSet<bool>,
}

impl DrawReadings {
    pub(super) fn new(config: &BeaconConfig) -> Self {
        // A node with an invalid key does not start.
        let key = config.key().unwrap_or_default();
        let (key, is_quicknet) = (key.to_string(), key.is_quicknet());
        Self {
            draws: Vec::new(),
            since: BTreeMap::new(),
            draw_reading: JoinSet::new(),
            read_at: None,
            beacon: BeaconVitals { key, is_quicknet, answers: None },
            beacon_answer: None,
            beacon_check: JoinSet::new(),
        }
    }

    /// Takes the readings that have ended, and begins the next one of the draws.
    pub(super) fn refresh(&mut self, app: &AppState) {
        if let Some(Ok(answers)) = self.beacon_check.try_join_next() {
            self.beacon_answer = Some((Instant::now(), answers));
        }
        if let Some(Ok(draws)) = self.draw_reading.try_join_next() {
            self.read_at = self.read_at.filter(|_| draws.as_ref().is_some_and(Vec::is_empty));
            self.note(draws);
        }

        if !app.allocator.is_coordinator() {
            self.note(Some(Vec::new()));
        } else if self.draw_reading.is_empty() && !app.db.idle().is_idle_since(self.read_at) {
            self.read_at = Some(Instant::now());
            let (db, region) = (app.db.clone(), app.config.region.clone());
            self.draw_reading.spawn(async move {
                timeout(DRAW_VITALS_TIMEOUT, status::load_running(&db, &region)).await.ok()?.ok()
            });
        }
    }

    /// After a failed reading, the former one stays: a draw never goes back.
    fn note(&mut self, draws: Option<Vec<DrawStatus>>) {
        let Some(draws) = draws else { return };
        let since = draws.iter().map(|draw| {
            let step = (draw.draw.clone(), draw.state);
            let since = self.since.get(&step).copied().unwrap_or_else(Instant::now);
            (step, since)
        });
        self.since = since.collect();
        self.draws = draws;
    }

    /// Asks the beacon for a recent round, unless that was done lately.
    pub(super) fn check_beacon(&mut self, config: &BeaconConfig) {
        let is_due = self.beacon_answer.is_none_or(|(at, _)| at.elapsed() > BEACON_CHECK_INTERVAL);
        if !is_due || !self.beacon_check.is_empty() {
            return;
        }
        let published = store::clock::now_ms().saturating_sub(BEACON_CHECK_AGE_MS);
        let (config, round) = (config.clone(), round_at(Timestamp::from_ms(published)));
        self.beacon_check.spawn(async move {
            let Ok(http) = common::http_client::builder().build() else { return false };
            let fetched = config.fetch_round(&http, round).await;
            fetched.inspect_err(|error| tracing::warn!(error, "draws.beacon_check_failed")).is_ok()
        });
    }

    pub(super) fn beacon(&self) -> BeaconVitals {
        let recent = self.beacon_answer.filter(|(at, _)| at.elapsed() < 2 * BEACON_CHECK_INTERVAL);
        BeaconVitals { answers: recent.map(|(_, answers)| answers), ..self.beacon.clone() }
    }

    pub(super) fn draws(&self) -> Vec<DrawVitals> {
        let draws = self.draws.iter().filter_map(|draw| {
            let since = self.since.get(&(draw.draw.clone(), draw.state))?;
            draw_vitals(draw, since.elapsed().as_millis() as u64)
        });
        draws.collect()
    }

    /// Set if the list is full and ends with a draw that is done, so it has all unfinished ones.
    pub(super) fn done_before(&self) -> Option<Timestamp> {
        let is_full = self.draws.len() >= DRAWS_REPORTED_MAX as usize;
        let last = self.draws.last().filter(|last| is_full && last.state == DrawState::Done)?;
        let unfinished = self.draws.iter().filter(|draw| draw.state != DrawState::Done);
        Some(unfinished.map(|draw| draw.settings.draw_at).fold(last.as_of, Timestamp::min))
    }
}

fn draw_vitals(draw: &DrawStatus, state_age_ms: u64) -> Option<DrawVitals> {
    let region_id = |region: &RegionName| region.as_str().parse().ok();
    let seal = draw.seals.iter().find(|seal| seal.region == draw.region);
    Some(DrawVitals {
        draw: draw.draw.as_str().parse().ok()?,
        state: draw.state,
        state_age_ms,
        entries: draw.entries,
        seal: seal.map(|it| SealVitals { count: it.count, sealed_at: it.sealed_at, late: it.late }),
        lists: draw.seals.len() as u32,
        missing: draw.missing.iter().filter_map(region_id).collect(),
        has_beacon: draw.beacon.is_some(),
        winners: (draw.winners.as_ref())
            .map(|winners| WinnersVitals { count: winners.count, root: winners.root.clone() }),
        winners_waiting: draw.winners_waiting,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::metrics::sample_draw;

    #[test]
    fn a_full_list_says_before_when_all_other_draws_are_done() {
        let mut readings = DrawReadings::new(&BeaconConfig::default());
        assert!(readings.beacon().is_quicknet);
        let (open, done) = (sample_draw("open", 10), sample_draw("done", 900));
        let full = |first: &DrawStatus, others: &DrawStatus| {
            let mut draws = vec![others.clone(); DRAWS_REPORTED_MAX as usize];
            draws[0] = first.clone();
            draws
        };
        for (draws, expected) in [
            (vec![done.clone()], None),
            (full(&open, &open), None),
            (full(&done, &done), Some(done.as_of)),
            (full(&open, &done), Some(open.settings.draw_at)),
        ] {
            readings.note(Some(draws.clone()));
            readings.note(None);
            assert_eq!((readings.done_before(), readings.draws().len()), (expected, draws.len()));
        }
    }
}
