//! Fetches seats from the regions before a command moves them to another tier.
//!
//! The claim is in the leader's memory and ends by itself, so an interrupted command leaves nothing
//! behind. The issuer still moves only seats that are in the pool.

use std::{collections::BTreeSet, time::Instant};

use arbiter_state::log_entry::{OperatorCommand, OperatorRequest};
use quota_protocol::{ConcertId, RegionId, SeatSet, issuer::RegionState};
use region_api::{Code, SeatMap, wire::SeatMove};
use table_files::seats::seat_names::short_names;

use super::{ApiContext, Refusal};
use crate::{
    limits::{SEAT_RECALL_PAUSE, SEAT_RECALL_WAIT, TAKEN_SEATS_WAIT},
    node::{NodeView, ReadConsistency},
};

/// The seats that a move takes from their tiers.
struct LeavingSeats {
    map: SeatMap,
    all: SeatSet,
    /// Those in the slices of `regions`.
    in_regions: SeatSet,
    regions: BTreeSet<RegionId>,
    /// Those that written-off regions have sold.
    lost: SeatSet,
}

impl LeavingSeats {
    /// `None` if the log has the answer: a wrong move, or one during a recovery.
    fn of(view: &NodeView<'_>, concert: ConcertId, moved: &SeatMove) -> Option<Self> {
        let (state, issuer) = (view.state(), view.state().issuer());
        let before = &state.concert(&concert).filter(|_| issuer.recovering().is_none())?.definition;
        let map = state.seat_maps().of(before)?.clone();
        let after = before.with_seats_moved(&map, moved).ok()?;
        let tiers = before.tiers.iter().zip(&after.tiers);
        let parts = tiers
            .filter_map(|(old, new)| Some(old.seats.as_ref()?.difference(new.seats.as_ref()?)));
        let all = parts.fold(SeatSet::EMPTY, |all, part| all.union(&part));

        let (mut in_regions, mut lost) = (SeatSet::EMPTY, SeatSet::EMPTY);
        let mut regions = BTreeSet::new();
        let pools = issuer.pools_of(concert).filter_map(|(_, pool)| pool.seats.as_ref());
        for (region, slice) in pools.flat_map(|pool| &pool.slices) {
            let seats = slice.intersection(&all);
            if issuer.regions().get(region).is_some_and(|it| it.state == RegionState::WrittenOff) {
                lost = lost.union(&seats);
            } else if !seats.is_empty() {
                in_regions = in_regions.union(&seats);
                regions.insert(*region);
            }
        }
        Some(Self { map, all, in_regions, regions, lost })
    }

    /// Asks the regions, and names the seats that cannot come back.
    async fn check_unsold(&self, context: &ApiContext, concert: ConcertId) -> Result<(), Refusal> {
        let questions = &context.console.memory.taken_seats;
        let (mut sold, mut held) = (self.lost.clone(), SeatSet::EMPTY);
        for taken in questions.ask(concert, &self.regions, TAKEN_SEATS_WAIT).await.values() {
            sold = sold.union(&taken.sold.intersection(&self.in_regions));
            held = held.union(&taken.held.intersection(&self.in_regions));
        }
        let parts = [(sold, "Sold"), (held, "On hold")].into_iter();
        let parts = parts.filter(|(seats, _)| !seats.is_empty());
        let text = String::from_iter(
            parts.map(|(seats, state)| format!(". {state}: {}", short_names(&self.map, &seats))),
        );
        if text.is_empty() { Ok(()) } else { Err(refusal(&text)) }
    }
}

fn refusal(why: &str) -> Refusal {
    Refusal::new(Code::Conflict, format!("no seat was moved{why}"))
}

/// Returns when no region has a seat that the request moves.
pub(super) async fn collect_seats(
    context: &ApiContext,
    request: &OperatorRequest,
) -> Result<(), Refusal> {
    let OperatorCommand::MoveSeats { concert, moved } = &request.order else { return Ok(()) };
    let (concert, deadline) = (*concert, Instant::now() + SEAT_RECALL_WAIT);
    let (mut is_claimed, mut is_checked) = (false, false);
    loop {
        let (moved, id) = (moved.clone(), request.id);
        let read = context.node.read(ReadConsistency::Linearizable, move |view| {
            LeavingSeats::of(view, concert, &moved).filter(|_| view.state().answered(&id).is_none())
        });
        let Some(leaving) = read.await? else { return Ok(()) };
        context.node.claim_seats(concert, leaving.all.clone()).await?;
        // A grant may have come between the first read and the claim.
        if !std::mem::replace(&mut is_claimed, true) {
            continue;
        }
        if leaving.in_regions.is_empty() && leaving.lost.is_empty() {
            return Ok(());
        }

        let is_late = Instant::now() >= deadline;
        if !std::mem::replace(&mut is_checked, true) || is_late {
            leaving.check_unsold(context, concert).await?;
        }
        if is_late {
            let seats = short_names(&leaving.map, &leaving.in_regions);
            let regions = Vec::from_iter(leaving.regions.iter().map(RegionId::as_str)).join(", ");
            return Err(refusal(&format!(". No answer from {regions} about {seats}; try again")));
        }
        tokio::time::sleep(SEAT_RECALL_PAUSE).await;
    }
}
