//! A buyer with limited patience waits in the queue, leaves, and perhaps comes back.
//!
//! A silent buyer sends nothing, reads no mail, and records no final state. `ops verify` therefore
//! requires only that the region still knows the reservation.

use super::Buyer;
use crate::buyer_client::{CallError, PolledReservation};
use crate::crowd_patience::CrowdPatience;
use crate::visit::waiting::{FollowedPlace, ProgressRead, WaitingScript};
use serde_json::Value;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};
use tokio::time::sleep;

impl Buyer<'_> {
    /// Returns the first answer that is not `queued`, or the last one when the crowd stops. `None`
    /// if the buyer has left for good.
    pub(super) async fn wait_impatiently(
        &mut self,
        patience: CrowdPatience,
        reservation: &str,
        poll_after_ms: Option<u64>,
        contact: Value,
    ) -> Result<Option<PolledReservation>, CallError> {
        let (crowd, user) = (self.crowd, self.user);
        let mut plan = patience.plan(user.seed);
        let mut stay_began = self.joined_at;
        if plan.gives_address {
            self.fill_in(reservation, "contact", &contact).await?;
        }
        drop(contact);

        let poll_pause = |asked_ms: Option<u64>| {
            let asked = Duration::from_millis(asked_ms.unwrap_or(1_000));
            crowd.poll_every.unwrap_or(asked.min(patience.pause_max))
        };
        let mut script = WaitingScript::new(rand::random);
        script.restart(Some(poll_pause(poll_after_ms)), None);
        while let Some(pause) = script.next_pause().filter(|it| !self.must_leave_within(*it)) {
            let stays_for = plan.stay.saturating_sub(stay_began.elapsed());
            sleep(pause.min(stays_for)).await;
            if pause < stays_for {
                script.advance(pause);
                if self.is_poll_replaced(&mut script).await {
                    continue;
                }
            } else if let Some(comeback) = plan.comeback.take()
                && !self.must_leave_within(comeback.absence)
            {
                self.control.pause(comeback.absence).await;
                crowd.tally.came_back.fetch_add(1, Relaxed);
                (stay_began, plan.stay) = (Instant::now(), comeback.stay);
            } else {
                if patience.says_goodbye {
                    let cancelled = self.cancel(reservation).await?;
                    self.record_end(cancelled)?;
                }
                return Ok(None);
            }

            let seen = self.poll(reservation).await?;
            if seen.status != "queued" {
                return Ok(Some(seen));
            }
            let tiers = user.tiers.iter().map(|tier| crowd.tiers[*tier].clone());
            let place = plan.reads_progress.then(|| FollowedPlace::of_answer(&seen, tiers));
            script.restart(Some(poll_pause(seen.poll_after_ms)), place.flatten());
        }
        self.poll(reservation).await.map(Some)
    }

    /// Reads the progress document, if the buyer follows it. A failed read replaces no poll.
    async fn is_poll_replaced(&mut self, script: &mut WaitingScript) -> bool {
        let Some(path) = script.progress_path() else { return false };
        self.crowd.tally.progress_reads.fetch_add(1, Relaxed);
        let read = self.client.read_progress(&path).await;
        read.is_ok_and(|progress| !script.apply_progress(&ProgressRead::new(progress, false)))
    }
}
