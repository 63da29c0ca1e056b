//! A buyer without tickets enters the waiting list, confirms the entry by its mail, and treats an
//! offer like any other hold. Without an offer the entry stays on the list.

use super::Buyer;
use crate::buyer_client::{CallError, JoinResponse};
use crate::crowd_tally::BuyerOutcome;
use crate::limits::{LIST_MAIL_WAIT, LIST_READ_INTERVAL};
use crate::waiting_list::CrowdList;
use serde_json::json;
use std::time::Instant;
use uuid::Uuid;

impl Buyer<'_> {
    /// Takes the outcome of the join, which stays unless the buyer gets an offer.
    pub(super) async fn continue_on_list(
        &mut self,
        list: &CrowdList,
        ended: Result<BuyerOutcome, CallError>,
    ) -> Result<BuyerOutcome, CallError> {
        match &ended {
            Ok(BuyerOutcome::Rejected) => {}
            Err(error) if error.code() == "sold_out" => {}
            _ => return ended,
        }
        let reservation = match self.wait_for_offer(list).await {
            Ok(Some(reservation)) => reservation,
            Ok(None) => return ended,
            Err(error @ CallError::Refused { .. }) => {
                self.crowd.tally.count_error(&error);
                return ended;
            }
            Err(error) => return Err(error),
        };

        list.tally.lock().offered += 1;
        self.joined_at = Instant::now();
        let (status, region) = ("held".to_owned(), String::new());
        let offer = JoinResponse { reservation, status, poll_after_ms: Some(0), region };
        let seen = self.poll_until_final(offer, None).await?;
        BuyerOutcome::of(&seen)
    }

    pub(super) async fn enter_list(&mut self, email: &str) -> Result<(), CallError> {
        let (user, crowd) = (self.user, self.crowd);
        let tiers = Vec::from_iter(user.tiers.iter().map(|tier| &crowd.tiers[*tier]));
        let entry = json!({
            "quantity": user.quantity, "tiers": tiers, "any_quantity": user.any_quantity,
            "code": self.code, "email": email,
            "reservation": self.reservations.last(),
        });
        retry!(self, self.client.enter_list(&self.session, &crowd.concert, &entry))
    }

    /// Returns the reservation of the offer.
    async fn wait_for_offer(&mut self, list: &CrowdList) -> Result<Option<String>, CallError> {
        let crowd = self.crowd;
        // Not from the seed: an address has one entry, and may be on the list from an earlier run.
        let email = format!("{}@load.example", Uuid::from_u128(rand::random()).simple());
        self.enter_list(&email).await?;
        list.tally.lock().entered += 1;

        let mail_due = Instant::now() + LIST_MAIL_WAIT;
        while !retry!(self, self.client.confirm_entry(&list.mail_viewer, &email))? {
            if !self.pause_before(mail_due).await {
                return Ok(None);
            }
        }
        list.tally.lock().confirmed += 1;

        let leaves_at = Instant::now().checked_add(list.stay).unwrap_or(crowd.ends_at);
        let mut offer = None;
        while offer.is_none() && self.pause_before(leaves_at).await {
            self.keep_session().await?;
            offer = retry!(self, self.client.read_offer(&self.session, &crowd.concert))?;
        }
        Ok(offer)
    }

    /// Waits for the next look. Returns `false` if the time is over.
    async fn pause_before(&self, end: Instant) -> bool {
        let goes_on = Instant::now() < end && !self.must_leave_within(LIST_READ_INTERVAL);
        if goes_on {
            tokio::time::sleep(LIST_READ_INTERVAL).await;
        }
        goes_on
    }
}
