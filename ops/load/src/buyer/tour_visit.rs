//! The visits of a person during a tour: to join, to follow a mail, and to return a ticket.
//!
//! A visit ends with the entry in a list, so that millions can wait without a task.

use super::{Buyer, CrowdState};
use crate::buyer_client::{BuyerClient, CallError, JoinResponse, PolledReservation};
use crate::crowd_control::CrowdControl;
use crate::crowd_plan::{BuyerBehaviour, PlannedBuyer};
use crate::crowd_tally::BuyerOutcome;
use crate::tour_progress::TourProgress;
use parking_lot::Mutex;
use rand::RngExt;
use serde_json::{Value, json};
use std::time::Duration;
use tokio::sync::OwnedSemaphorePermit;
use tokio::time::sleep;

/// Pause before the next join for a sale that has not opened in the buyer's region.
const OPENING_PAUSE_MS: u64 = 5_000;
/// One buyer in this many returns a ticket after the sale, when the waiting lists are confirmed.
const LATE_RETURN_EVERY: u64 = 500;
/// The first buyers do so too, so that the smallest tour has offers.
const LATE_RETURNS_MIN: usize = 12;

/// The reason for a visit.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum VisitPurpose {
    /// Joins in the presale, with or without a personal code.
    Presale(Option<String>),
    PublicSale,
    LateReturn {
        session: String,
        reservation: String,
        ticket: String,
    },
    /// Confirms an entry. The path is the part of the link after `/concerts/`.
    Confirmation {
        path: String,
    },
    Offer {
        reservation: String,
        key: String,
    },
}

/// The plan of one visit.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct PlannedVisit {
    /// Index of the date.
    pub(crate) date: usize,
    pub(crate) purpose: VisitPurpose,
    pub(crate) user: PlannedBuyer,
    pub(crate) name: String,
    pub(crate) email: String,
    pub(crate) returns_ticket: bool,
    pub(crate) enters_list: bool,
}

impl PlannedVisit {
    fn contact(&self) -> Value {
        json!({"name": self.name, "email": self.email})
    }
}

/// A visit in progress.
pub(crate) struct TourVisit<'a> {
    pub(crate) plan: &'a PlannedVisit,
    pub(crate) progress: &'a Mutex<TourProgress>,
    /// Collects the visits for after the sale.
    pub(crate) late_returns: &'a Mutex<Vec<PlannedVisit>>,
    /// Shortens the pauses that the server asks for.
    pub(crate) pause_max: Duration,
    /// Released when the person only waits, so that the next one arrives and the servers stay busy.
    pub(crate) active: Option<OwnedSemaphorePermit>,
}

impl TourVisit<'_> {
    /// Simulates the visit, and counts its outcome.
    pub(crate) async fn run(mut self, crowd: &CrowdState, client: &BuyerClient) {
        let (plan, control) = (self.plan, CrowdControl::default());
        let mut buyer = Buyer::new(crowd, &plan.user, &control, client);
        let ended = match &plan.purpose {
            VisitPurpose::Presale(code) => {
                buyer.code = code.as_deref();
                self.buy(&mut buyer).await
            }
            VisitPurpose::PublicSale => self.buy(&mut buyer).await,
            VisitPurpose::LateReturn { session, reservation, ticket } => {
                self.return_late(&mut buyer, session, reservation, ticket).await
            }
            VisitPurpose::Confirmation { path } => self.confirm(&mut buyer, path).await,
            VisitPurpose::Offer { reservation, .. } => {
                self.progress.lock().offers += 1;
                self.follow(&mut buyer, reservation).await.map(drop)
            }
        };

        match ended {
            Ok(()) => {}
            Err(error) if error.code() == "code_required" && buyer.code.is_none() => {
                self.progress.lock().refused += 1;
            }
            // The other user of a shared code was faster.
            Err(error) if error.code() == "limit_exceeded" && buyer.code.is_some() => {}
            Err(error) => {
                crowd.tally.count_error(&error);
                self.progress.lock().failed += 1;
            }
        }
    }

    async fn buy(&mut self, buyer: &mut Buyer<'_>) -> Result<(), CallError> {
        let joined = match self.join_when_open(buyer).await {
            Ok(joined) => joined,
            Err(error) if error.code() == "sold_out" => return self.enter_list(buyer).await,
            Err(error) => return Err(error),
        };
        self.progress.lock().joined += 1;

        self.pause(buyer, joined.poll_after_ms.unwrap_or(0)).await;
        let ended = self.follow(buyer, &joined.reservation).await?;
        if ended.reason.as_deref() == Some("sold_out") {
            return self.enter_list(buyer).await;
        }

        let Some(ticket) = ended.tickets.first().filter(|_| ended.status == "sold") else {
            return Ok(());
        };
        if self.plan.returns_ticket {
            return self.return_ticket(buyer, &ended.reservation, ticket).await;
        }
        self.plan_late_return(&buyer.session, &ended.reservation, ticket);
        Ok(())
    }

    fn plan_late_return(&self, session: &str, reservation: &str, ticket: &str) {
        let mut visits = self.late_returns.lock();
        if visits.len() < LATE_RETURNS_MIN || self.plan.user.seed.is_multiple_of(LATE_RETURN_EVERY)
        {
            let [session, reservation, ticket] = [session, reservation, ticket].map(str::to_owned);
            let purpose = VisitPurpose::LateReturn { session, reservation, ticket };
            visits.push(PlannedVisit { purpose, ..self.plan.clone() });
        }
    }

    /// Renews the session first, because a sale may outlast it.
    async fn return_late(
        &self,
        buyer: &mut Buyer<'_>,
        session: &str,
        reservation: &str,
        ticket: &str,
    ) -> Result<(), CallError> {
        let renewed = retry!(buyer, buyer.client.renew_session(session))?;
        buyer.session = renewed.session;
        self.return_ticket(buyer, reservation, ticket).await
    }

    async fn return_ticket(
        &self,
        buyer: &mut Buyer<'_>,
        reservation: &str,
        ticket: &str,
    ) -> Result<(), CallError> {
        retry!(buyer, buyer.client.return_ticket(&buyer.session, reservation, ticket))?;
        self.progress.lock().returned += 1;
        Ok(())
    }

    /// A region that is cut off opens a sale late, and its buyers try again until then.
    async fn join_when_open(&mut self, buyer: &mut Buyer<'_>) -> Result<JoinResponse, CallError> {
        let session = retry!(buyer, buyer.client.begin_session())?;
        buyer.session = session.session;
        let is_public = self.plan.purpose == VisitPurpose::PublicSale;
        loop {
            let error = match buyer.join(&session.user_id, self.plan.user.request_id).await {
                Err(error) if error.code() == "sale_not_open" => error,
                Err(error) if error.code() == "code_required" && is_public => error,
                answered => return answered,
            };
            buyer.crowd.tally.count_repeat(&error);
            self.pause(buyer, OPENING_PAUSE_MS).await;
        }
    }

    /// Polls until the state is final, and records it. Acts once, when the tickets are on hold.
    /// Returns the state `queued` if the buyer has left for good.
    async fn follow(
        &mut self,
        buyer: &mut Buyer<'_>,
        reservation: &str,
    ) -> Result<PolledReservation, CallError> {
        let mut has_acted = false;
        let mut seen = buyer.poll(reservation).await?;
        if let Some(patience) = buyer.crowd.patience.filter(|_| seen.status == "queued") {
            drop(self.active.take());
            let (pause_ms, contact) = (seen.poll_after_ms, self.plan.contact());
            let waited = Box::pin(buyer.wait_impatiently(patience, reservation, pause_ms, contact));
            let Some(after) = waited.await? else {
                self.progress.lock().left += 1;
                return Ok(seen);
            };
            seen = after;
        }
        while !seen.is_final() {
            if seen.status == "queued" {
                drop(self.active.take());
            } else if !has_acted {
                has_acted = true;
                if let Some(after) = Box::pin(self.act_on_hold(buyer, reservation)).await? {
                    seen = after;
                    continue;
                }
            }
            self.pause(buyer, seen.poll_after_ms.unwrap_or(1_000)).await;
            seen = buyer.poll(reservation).await?;
        }

        match buyer.record_end(seen.clone())? {
            // After a crash, a node may repeat the mail of an offer that is paid already.
            BuyerOutcome::Sold if has_acted => {
                let mut progress = self.progress.lock();
                progress.orders += 1;
                progress.tickets += u64::from(seen.quantity);
            }
            BuyerOutcome::Expired | BuyerOutcome::Cancelled => self.progress.lock().lapsed += 1,
            _ => {}
        }
        Ok(seen)
    }

    async fn act_on_hold(
        &mut self,
        buyer: &mut Buyer<'_>,
        reservation: &str,
    ) -> Result<Option<PolledReservation>, CallError> {
        self.progress.lock().held += 1;
        let plan = self.plan;
        // An offer has the contact of its entry.
        let is_offer = matches!(plan.purpose, VisitPurpose::Offer { .. });
        match plan.user.behaviour {
            BuyerBehaviour::Lapses | BuyerBehaviour::StartsAndLapses => drop(self.active.take()),
            BuyerBehaviour::Cancels => {}
            _ if is_offer => {}
            _ => buyer.fill_in(reservation, "contact", &plan.contact()).await?,
        }
        buyer.act_on_hold(reservation).await
    }

    async fn enter_list(&self, buyer: &mut Buyer<'_>) -> Result<(), CallError> {
        if self.plan.enters_list {
            buyer.enter_list(&self.plan.email).await?;
            self.progress.lock().listed += 1;
        }
        Ok(())
    }

    async fn confirm(&self, buyer: &mut Buyer<'_>, path: &str) -> Result<(), CallError> {
        retry!(buyer, buyer.client.follow_confirmation(path))?;
        self.progress.lock().confirmed += 1;
        Ok(())
    }

    async fn pause(&self, buyer: &mut Buyer<'_>, asked_ms: u64) {
        let pause = Duration::from_millis(asked_ms).min(self.pause_max);
        sleep(pause.mul_f64(buyer.retries.rng.random_range(1.0..1.2))).await;
    }
}
