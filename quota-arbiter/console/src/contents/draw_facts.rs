//! The draws of the selected concerts: their definitions, and the regions' reports of them.

use std::collections::BTreeMap;

use arbiter_api::{
    ConcertOrder,
    draws::{DrawFigures, DrawVitals, RegionDrawFigures},
};
use arbiter_state::state::{ReplicatedState, draw_of};
use quota_protocol::{ConcertId, RegionId, issuer::RegionState};
use region_api::{
    Timestamp,
    draw::time_of_round,
    wire::{DrawSettings, DrawState},
};

use super::{layout::duration_text, sale_facts::RegionFacts};
use crate::limits::DRAW_SHOWN_MS;

/// One draw in all regions.
pub(crate) struct DrawFacts {
    pub(crate) draw: ConcertId,
    pub(crate) settings: DrawSettings,
    pub(crate) concerts: Vec<ConcertId>,
    /// The title of the first concert.
    pub(crate) title: String,
    /// Whether the sale of one of its concerts is paused.
    pub(crate) is_paused: bool,
    /// Regions that have started and are not written off.
    pub(crate) regions: Vec<RegionDrawFigures>,
    /// Those for which it no longer waits.
    pub(crate) skipped: Vec<RegionId>,
    /// The earliest step among the other regions that report it; without any, an estimate.
    pub(crate) state: DrawState,
}

/// For each concert with a draw, when that ended; `None` while it holds the queue back.
pub(super) type DrawEnds = BTreeMap<ConcertId, Option<Timestamp>>;

pub(super) fn draw_ends(draws: &[DrawFacts], now: Timestamp) -> DrawEnds {
    let ends = draws.iter().map(|draw| (&draw.concerts, draw.done_at(now)));
    ends.flat_map(|(concerts, at)| concerts.iter().map(move |concert| (*concert, at))).collect()
}

/// The concerts whose entry is open or opens soon, and whose draw is still ahead. Their sale may
/// be so far away that they have no pools.
pub(crate) fn concerts_before_draw(
    state: &ReplicatedState,
    now: Timestamp,
) -> impl Iterator<Item = &ConcertOrder> {
    state.concerts_drawn_from(now).filter(move |order| {
        let draw = order.definition.draw.as_ref();
        !order.has_ended(now)
            && draw.is_some_and(|it| it.entry_opens_at <= now.plus_ms(DRAW_SHOWN_MS))
    })
}

impl DrawFacts {
    /// The draws of these concerts, unless their sales have ended. Unfinished ones come first.
    pub(crate) fn of_concerts<'a>(
        state: &ReplicatedState,
        orders: impl Iterator<Item = &'a ConcertOrder>,
        regions: &[RegionFacts],
        now: Timestamp,
    ) -> Vec<Self> {
        let draws = orders.filter(|order| !order.has_ended(now)).filter_map(draw_of);
        let draws: BTreeMap<_, _> = draws.map(|draw| (draw.name.clone(), draw)).collect();
        let facts = draws.into_values().filter_map(|settings| {
            let concerts: Vec<_> = state.draw_concerts(&settings.name).collect();
            Self::new(settings, &concerts, regions, now)
        });
        let mut facts: Vec<_> = facts.collect();
        facts.sort_by_key(|facts| (facts.is_done(), facts.settings.draw_at));
        facts
    }

    pub(crate) fn new(
        settings: DrawSettings,
        concerts: &[&ConcertOrder],
        regions: &[RegionFacts],
        now: Timestamp,
    ) -> Option<Self> {
        let drawing =
            regions.iter().filter(|it| it.is_registered && it.state != RegionState::WrittenOff);
        let reports = drawing.clone().map(|region| RegionDrawFigures {
            region: region.region,
            reported: region.vitals.draw(&settings).cloned(),
        });
        let reports: Vec<_> = reports.collect();

        let skipped = concerts.first()?.skipped_regions.keys().copied().collect::<Vec<_>>();
        let awaited = reports.iter().filter(|it| !skipped.contains(&it.region));
        let reported = awaited.filter_map(|it| Some(it.reported.as_ref()?.state)).min();
        let state = match reported {
            Some(state) => state,
            None if now < settings.entry_opens_at => DrawState::Announced,
            None if now < settings.entry_closes_at => DrawState::Open,
            None if drawing.clone().any(|it| it.vitals.has_ended_draw(&settings)) => {
                DrawState::Done
            }
            None => DrawState::Closed,
        };
        Some(Self {
            draw: settings.name.as_str().parse().ok()?,
            concerts: concerts.iter().map(|order| order.concert).collect(),
            title: concerts.first()?.definition.title.clone(),
            is_paused: concerts.iter().any(|order| order.paused),
            skipped,
            regions: reports,
            state,
            settings,
        })
    }

    /// Until then, the draw holds the queues of its concerts back.
    pub(crate) fn is_done(&self) -> bool {
        self.state == DrawState::Done
    }

    /// When the beacon publishes the round that decides.
    pub(crate) fn round_time(&self) -> Timestamp {
        time_of_round(self.settings.round())
    }

    /// The regions that report this draw.
    pub(crate) fn reports(&self) -> impl Iterator<Item = (RegionId, &DrawVitals)> {
        self.regions.iter().filter_map(|it| Some((it.region, it.reported.as_ref()?)))
    }

    /// Since when later buyers are served in all regions. `None` until then.
    pub(crate) fn done_at(&self, now: Timestamp) -> Option<Timestamp> {
        let age_ms = self.reports().map(|(_, report)| report.state_age_ms).min();
        let at = age_ms.map(|age_ms| Timestamp::from_ms(now.ms().saturating_sub(age_ms)));
        self.is_done().then(|| at.unwrap_or(self.settings.draw_at))
    }

    /// The step in words.
    pub(crate) fn headline(&self, now: Timestamp) -> String {
        let until = |at: Timestamp| duration_text(at.ms().saturating_sub(now.ms()));
        let DrawSettings { entry_opens_at, entry_closes_at, .. } = self.settings;
        match self.state {
            DrawState::Done => "The draw is over".to_owned(),
            DrawState::Drawn => "The winners get their tickets".to_owned(),
            _ if now < entry_opens_at => format!("The entry opens in {}", until(entry_opens_at)),
            _ if now < entry_closes_at => format!("The entry closes in {}", until(entry_closes_at)),
            _ if now < self.round_time() => format!("The draw is in {}", until(self.round_time())),
            _ if self.reports().next().is_none() => "No region reports the draw".to_owned(),
            _ => "The draw waits for lists or the beacon".to_owned(),
        }
    }

    pub(crate) fn figures(&self, now: Timestamp) -> DrawFigures {
        DrawFigures {
            draw: self.draw,
            concerts: self.concerts.clone(),
            title: self.title.clone(),
            state: self.state,
            headline: self.headline(now),
            entry_opens_at: self.settings.entry_opens_at,
            entry_closes_at: self.settings.entry_closes_at,
            draw_at: self.settings.draw_at,
            round: self.settings.round(),
            entries: self.reports().fold(0, |sum, (_, report)| sum.saturating_add(report.entries)),
            regions: self.regions.clone(),
        }
    }
}
