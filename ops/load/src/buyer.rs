//! Simulates one buyer, from arrival to the final state of the reservation.
//!
//! Each buyer runs in a task of its own. Requests are repeated only where the API allows it, and
//! always with the same request id. A task is as large as its largest step, so steps that few
//! buyers take are boxed.
//!
//! Buyers who find their region by DNS look it up again when a request fails. If nobody can answer
//! for their place in the queue any more, they join again in another region, unless they have paid.

mod same_place;

use crate::buyer_client::{
    BuyerClient, CallError, JoinParameters, JoinResponse, PolledReservation,
};
use crate::concert_answer::ConcertNeeds;
use crate::crowd_codes::CrowdCodes;
use crate::crowd_control::CrowdControl;
use crate::crowd_draw::CrowdDraw;
use crate::crowd_orders::CrowdOrders;
use crate::crowd_patience::CrowdPatience;
use crate::crowd_people::CrowdPeople;
use crate::crowd_plan::{BuyerBehaviour, PlannedBuyer};
use crate::crowd_tally::{BuyerOutcome, CrowdTally};
use crate::dns_routing::DnsRouting;
use crate::limits::SESSION_RENEWED_AFTER;
use crate::ticket_uses::{TicketAction, TicketUse, TicketUses};
use crate::waiting_list::CrowdList;
use cluster::crowd_journal::{CrowdJournal, CrowdRecord};
use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};
use same_place::{is_same_place, require_same_place};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};
use tokio::task::JoinSet;
use tokio::time::sleep;
use uuid::Uuid;

/// State shared by all buyers.
pub struct CrowdState {
    /// Concert name.
    pub concert: String,
    /// Tier names, in the order of the concert definition.
    pub tiers: Vec<String>,
    /// One client per region, in the order of the load target.
    pub clients: Vec<BuyerClient>,
    /// Looks up each buyer's region by DNS; `None` uses the planned region.
    pub dns_routing: Option<DnsRouting>,
    /// Time from which planned arrivals count.
    pub started: Instant,
    /// Time at which all buyers stop.
    pub ends_at: Instant,
    /// Polling interval; `None` follows the server.
    pub poll_every: Option<Duration>,
    /// Whether a region is known to drain during the run.
    pub expects_drain: bool,
    /// The draw that the buyers enter, if there is one.
    pub draw: Option<CrowdDraw>,
    /// `None` for buyers who wait as long as it takes.
    pub(crate) patience: Option<CrowdPatience>,
    /// Mean time from the start of a payment to its confirmation.
    pub(crate) pay_after: Duration,
    pub(crate) codes: CrowdCodes,
    pub(crate) list: Option<CrowdList>,
    pub(crate) needs: ConcertNeeds,
    pub(crate) people: CrowdPeople,
    pub(crate) orders: CrowdOrders,
    /// Records joins, payments and final states.
    pub journal: CrowdJournal,
    /// Counts and latencies.
    pub tally: CrowdTally,
}

/// First delay before a retry, doubled up to the maximum.
const BACKOFF: Duration = Duration::from_millis(200);
const BACKOFF_MAX: Duration = Duration::from_secs(5);
/// A region's nodes learn of a drain one after the other. Until the last one has, it seems ready.
const DRAIN_NOTICED_WITHIN: Duration = Duration::from_secs(3);
/// Time without an answer after which a buyer gives up a place in the queue.
const PLACE_LOST_AFTER: Duration = Duration::from_secs(10);
/// With DNS routing, one buyer in this many continues in another region, as after a changed DNS
/// answer.
const SWITCH_REGION_EVERY: u64 = 5;
/// Time from a purchase to the return or the scan, so that a fault can strike in between.
const TICKET_KEPT_FOR: Duration = Duration::from_secs(2);

struct Buyer<'a> {
    user: &'a PlannedBuyer,
    crowd: &'a CrowdState,
    uses: Option<&'a TicketUses>,
    code: Option<&'a str>,
    control: &'a CrowdControl,
    /// Region that gets the requests, as an index, and its client.
    region: usize,
    client: &'a BuyerClient,
    /// Index of the region that began the session.
    home_region: usize,
    session: String,
    session_renewed_at: Instant,
    joined_at: Instant,
    /// Ids of the joins that this buyer made before the current one.
    earlier_request_ids: Vec<String>,
    /// Ids of the reservations that this buyer has got.
    reservations: Vec<String>,
    /// Has a place in a queue that can be given up: nothing was paid for it.
    may_leave: bool,
    retries: RetryBackoff,
}

/// Delays between retries of one buyer.
struct RetryBackoff {
    backoff: Duration,
    /// When the request was sent first, and when to give it up.
    began_at: Instant,
    ends_at: Instant,
    rng: SmallRng,
}

/// Repeats a request after retryable errors until [`Buyer::gives_up_at`].
macro_rules! retry {
    ($buyer:expr, $call:expr) => {{
        $buyer.retries.begin($buyer.gives_up_at());
        loop {
            match $call.await {
                Ok(answer) => break Ok(answer),
                Err(error) if $buyer.control.is_dismissed() => break Err(error),
                Err(error) => {
                    match $buyer.retries.wait($buyer.crowd, $buyer.control, error).await {
                        Ok(()) => $buyer.look_up_region_again().await,
                        Err(error) => break Err(error),
                    }
                }
            }
        }
    }};
}

// Below the macro, which they use.
mod leaving;
mod payment;
pub(crate) mod tour_visit;
mod waiting_list;

/// Starts the task of one buyer.
pub(crate) fn spawn(
    buyers: &mut JoinSet<()>,
    crowd: Arc<CrowdState>,
    user: PlannedBuyer,
    uses: Option<Arc<TicketUses>>,
    control: Arc<CrowdControl>,
) {
    control.arrived.fetch_add(1, Relaxed);
    buyers.spawn(run_buyer(crowd, user, uses, control));
}

/// Simulates one buyer and counts the outcome.
async fn run_buyer(
    crowd: Arc<CrowdState>,
    user: PlannedBuyer,
    uses: Option<Arc<TicketUses>>,
    control: Arc<CrowdControl>,
) {
    let outcome = match simulate_visit(&crowd, &user, uses.as_deref(), &control).await {
        Ok(outcome) => outcome,
        Err(error) => {
            crowd.tally.count_error(&error);
            if matches!(error, CallError::Refused { .. }) {
                BuyerOutcome::Refused
            } else {
                BuyerOutcome::Error
            }
        }
    };
    crowd.tally.count_outcome(outcome);
    control.left.fetch_add(1, Relaxed);
}

async fn simulate_visit(
    crowd: &CrowdState,
    user: &PlannedBuyer,
    uses: Option<&TicketUses>,
    control: &CrowdControl,
) -> Result<BuyerOutcome, CallError> {
    let mut buyer = Buyer::new(crowd, user, control, &crowd.clients[user.region]);
    buyer.uses = uses;
    if let Some(dns_routing) = &crowd.dns_routing {
        let region = retry!(buyer, dns_routing.route_buyer(user.seed))?;
        buyer.use_region(region);
    }
    let session = if crowd.needs.human_check && !crowd.people.is_tout(user.number) {
        retry!(buyer, Box::pin(buyer.client.begin_checked_session()))?
    } else {
        retry!(buyer, buyer.client.begin_session())?
    };
    (buyer.session, buyer.home_region) = (session.session, buyer.region);
    if let Some(dns_routing) = &crowd.dns_routing {
        dns_routing.check_arrival(buyer.region, &session.home_region)?;
        if user.number.is_multiple_of(SWITCH_REGION_EVERY) && crowd.clients.len() > 1 {
            buyer.use_region((buyer.region + 1) % crowd.clients.len());
            dns_routing.count_region_switch();
        }
    }
    let ended = buyer.join_and_finish(&session.user_id, &session.home_region).await;
    match &crowd.list {
        Some(list) if !crowd.people.is_tout(user.number) => {
            Box::pin(buyer.continue_on_list(list, ended)).await
        }
        _ => ended,
    }
}

impl<'a> Buyer<'a> {
    fn new(
        crowd: &'a CrowdState,
        user: &'a PlannedBuyer,
        control: &'a CrowdControl,
        client: &'a BuyerClient,
    ) -> Self {
        let now = Instant::now();
        let retries = RetryBackoff {
            backoff: BACKOFF,
            began_at: now,
            ends_at: crowd.ends_at,
            rng: SmallRng::seed_from_u64(user.seed),
        };
        Self {
            user,
            crowd,
            uses: None,
            code: crowd.codes.of(user.number),
            control,
            region: user.region,
            client,
            home_region: user.region,
            session: String::new(),
            session_renewed_at: now,
            joined_at: now,
            earlier_request_ids: Vec::new(),
            reservations: Vec::new(),
            may_leave: false,
            retries,
        }
    }

    fn use_region(&mut self, region: usize) {
        (self.region, self.client) = (region, &self.crowd.clients[region]);
    }

    /// Looks up the region again after a failed request, as a browser does. While the earlier
    /// answer is valid, nothing changes.
    async fn look_up_region_again(&mut self) {
        let Some(dns_routing) = &self.crowd.dns_routing else { return };
        if let Ok(region) = dns_routing.current_region(self.user.seed).await {
            self.use_region(region);
        }
    }

    fn must_leave_within(&self, time: Duration) -> bool {
        self.control.is_dismissed() || Instant::now() + time >= self.crowd.ends_at
    }

    /// When to give up a request that is sent now.
    fn gives_up_at(&self) -> Instant {
        let most = self.crowd.ends_at;
        if self.may_leave { most.min(Instant::now() + PLACE_LOST_AFTER) } else { most }
    }

    /// Joins the queue and continues until a reservation is final.
    async fn join_and_finish(
        &mut self,
        user_id: &str,
        home: &str,
    ) -> Result<BuyerOutcome, CallError> {
        let mut joined = self.join(user_id, self.user.request_id).await?;
        if joined.region != home && !self.may_be_taken_over().await {
            return Err(CallError::Broken(format!(
                "a session of {home} got a reservation in {}",
                joined.region
            )));
        }
        loop {
            let error = match self.finish_reservation(joined).await {
                Err(error) if error.code() == "not_found" => {
                    let detail = format!("an accepted reservation is missing: {error}");
                    return Err(CallError::Broken(detail));
                }
                Err(error) if error.retryable() => error,
                ended => return ended,
            };
            let Some(dns_routing) = &self.crowd.dns_routing else { return Err(error) };
            if !self.may_leave || self.must_leave_within(Duration::ZERO) {
                self.crowd.tally.count_error(&error);
                return Ok(BuyerOutcome::Waiting);
            }
            let lost_at = self.retries.began_at;
            self.may_leave = false;
            let request_id = self.retries.rng.random();
            joined = self.join(user_id, request_id).await?;
            dns_routing.count_lost_place(lost_at.elapsed());
        }
    }

    /// Other regions take a buyer's join while the home is away or drains, and for a moment after
    /// that. Then requests of the crowd have failed, or the home was not ready. The region that was
    /// asked counts too: while it is cut off, the home seems away to it.
    async fn may_be_taken_over(&self) -> bool {
        let begun = Instant::now();
        while !self.crowd.expects_drain
            && self.crowd.tally.repeats.load(Relaxed) == 0
            && !self.is_or_was_unready(self.home_region).await
            && !self.is_or_was_unready(self.region).await
        {
            if begun.elapsed() > DRAIN_NOTICED_WITHIN {
                return false;
            }
            sleep(BACKOFF).await;
        }
        true
    }

    async fn is_or_was_unready(&self, region: usize) -> bool {
        let unready = &self.crowd.tally.unready_regions;
        let was_unready = unready.lock().contains(&region);
        if !was_unready && self.crowd.clients[region].is_ready().await {
            return false;
        }
        unready.lock().insert(region);
        true
    }

    /// Continues from the accepted join until the reservation is final.
    async fn finish_reservation(
        &mut self,
        joined: JoinResponse,
    ) -> Result<BuyerOutcome, CallError> {
        if self.user.behaviour == BuyerBehaviour::Cancels && self.retries.rng.random_bool(0.5) {
            let cancelled = self.cancel(&joined.reservation).await?;
            return self.record_end(cancelled);
        }
        if self.crowd.draw.is_some_and(|draw| draw.saves_card) {
            Box::pin(self.save_card(&joined.reservation)).await?;
        }
        let mut known = None;
        let is_tout = self.crowd.people.is_tout(self.user.number);
        if let Some(patience) = self.crowd.patience.filter(|_| !is_tout) {
            let (id, contact) = (&joined.reservation, self.contact());
            let pause_ms = joined.poll_after_ms;
            let waited = Box::pin(self.wait_impatiently(patience, id, pause_ms, contact));
            let Some(seen) = waited.await? else { return Ok(BuyerOutcome::Left) };
            known = Some(seen);
        }
        let ended = self.poll_until_final(joined, known).await?;
        self.control.sold.fetch_add(u64::from(ended.status == "sold"), Relaxed);
        // Boxed, so that the tasks of crowds without ticket uses stay small.
        if let (Some(uses), "sold") = (self.uses, ended.status.as_str()) {
            Box::pin(self.use_ticket(uses, &ended)).await;
        }
        self.record_end(ended)
    }

    /// Does the buyer's action, if any, with the first ticket of an order, and records the result.
    async fn use_ticket(&mut self, uses: &TicketUses, order: &PolledReservation) {
        let action = TicketAction::of_buyer(self.user.number);
        let Some((action, ticket)) = action.zip(order.tickets.first()) else { return };
        let (reservation, begun_at) = (order.reservation.clone(), Instant::now());
        let code = self.act_on_ticket(uses, action, &reservation, ticket).await;
        uses.add(TicketUse { reservation, ticket: ticket.clone(), action, begun_at, code });
    }

    /// Returns the ticket's code once the action is confirmed.
    async fn act_on_ticket(
        &mut self,
        uses: &TicketUses,
        action: TicketAction,
        reservation: &str,
        ticket: &str,
    ) -> Result<String, CallError> {
        let code = retry!(self, self.client.fetch_ticket_code(&self.session, ticket))?;
        uses.note_code(ticket, &code);
        sleep(TICKET_KEPT_FOR).await;
        match action {
            TicketAction::Keep => {}
            TicketAction::Return => {
                retry!(self, self.client.return_ticket(&self.session, reservation, ticket))?;
            }
            TicketAction::Scan => {
                let door = retry!(self, self.client.scan(uses.door_token(self.region), &code))?;
                // An attempt whose answer was lost may have been the first use.
                let was_repeated = self.retries.backoff > BACKOFF;
                if !(door.valid && (door.first_use || was_repeated)) {
                    return Err(CallError::Broken(format!("a new ticket got {door:?}")));
                }
            }
        }
        Ok(code)
    }

    async fn join(&mut self, user_id: &str, request_id: u128) -> Result<JoinResponse, CallError> {
        let (user, crowd) = (self.user, self.crowd);
        let parameters = JoinParameters {
            concert: &crowd.concert,
            request_id: Uuid::from_u128(request_id),
            quantity: user.quantity,
            tiers: user.tiers.iter().map(|tier| crowd.tiers[*tier].as_str()).collect(),
            any_quantity: user.any_quantity,
        };
        // A `200` counts as well: it repeats a `202` that was lost on the way.
        let joined = retry!(self, self.join_once(&parameters))?;
        self.joined_at = Instant::now();
        self.may_leave = crowd.dns_routing.is_some();
        let earlier_request_ids = self.earlier_request_ids.clone();
        self.earlier_request_ids.push(parameters.request_id.to_string());
        // A lost region that is back answers a new join with the place that the buyer had given up.
        if self.reservations.iter().any(|earlier| is_same_place(earlier, &joined.reservation)) {
            return Ok(joined);
        }
        self.reservations.push(joined.reservation.clone());
        self.record(CrowdRecord::Accepted {
            concert: parameters.concert.into(),
            reservation: joined.reservation.clone(),
            user: user_id.into(),
            request_id: parameters.request_id.to_string(),
            earlier_request_ids,
            quantity: parameters.quantity,
        })?;
        crowd.tally.accepted.fetch_add(1, Relaxed);
        Ok(joined)
    }

    async fn join_once(&self, parameters: &JoinParameters<'_>) -> Result<JoinResponse, CallError> {
        let sent = Instant::now();
        let code = self.code;
        let timer = Some(&self.crowd.tally.join_timer);
        // Only a first join has one right answer. Of two copies of a later one, the first may get
        // an earlier place, and the second a new one because that place has ended meanwhile.
        let joined = if self.user.doubles && self.earlier_request_ids.is_empty() {
            let join = || Box::pin(self.client.join_timed(&self.session, parameters, code, timer));
            let poll = |id: String| async move { self.client.poll(&self.session, &id).await };
            Box::pin(require_same_place(tokio::join!(join(), join()), poll)).await?
        } else {
            self.client.join_timed(&self.session, parameters, code, timer).await?.0
        };
        self.crowd.tally.record_latency(sent.elapsed());
        Ok(joined)
    }

    fn record(&self, record: CrowdRecord) -> Result<(), CallError> {
        self.crowd.journal.append(&record).map_err(|e| CallError::Broken(format!("{e:#}")))
    }

    /// Cancels the reservation. If it is final already, returns its state.
    async fn cancel(&mut self, reservation: &str) -> Result<PolledReservation, CallError> {
        match retry!(self, self.client.cancel(&self.session, reservation)) {
            Err::<_, CallError>(error) if error.code() == "conflict" => {
                self.poll(reservation).await
            }
            answered => answered,
        }
    }

    async fn poll(&mut self, reservation: &str) -> Result<PolledReservation, CallError> {
        self.keep_session().await?;
        self.crowd.tally.polls.fetch_add(1, Relaxed);
        retry!(self, self.client.poll(&self.session, reservation))
    }

    /// Renews the session in time. A buyer who came with the key of a hold has none.
    async fn keep_session(&mut self) -> Result<(), CallError> {
        if self.session_renewed_at.elapsed() > SESSION_RENEWED_AFTER && !self.session.is_empty() {
            let renewed = retry!(self, Box::pin(self.client.renew_session(&self.session)))?;
            (self.session, self.session_renewed_at) = (renewed.session, Instant::now());
        }
        Ok(())
    }

    /// Polls until the state is final. Acts once, when the tickets are on hold. `known` is an
    /// answer that has just arrived.
    async fn poll_until_final(
        &mut self,
        joined: JoinResponse,
        mut known: Option<PolledReservation>,
    ) -> Result<PolledReservation, CallError> {
        let mut wait_ms = joined.poll_after_ms.unwrap_or(1_000);
        let mut acted = false;
        loop {
            let wait = self
                .crowd
                .poll_every
                .unwrap_or(Duration::from_millis(wait_ms))
                .mul_f64(self.retries.rng.random_range(1.0..1.2));
            let wait = wait.max(self.time_until_result(wait));
            if self.must_leave_within(wait) {
                return self.poll(&joined.reservation).await.inspect(|it| self.note_if_paid(it));
            }
            let mut seen = match known.take() {
                Some(seen) => seen,
                None => {
                    sleep(wait).await;
                    self.poll(&joined.reservation).await?
                }
            };
            if seen.status == "held" && !acted {
                acted = true;
                Box::pin(self.fill_in_forms(&joined.reservation, seen.quantity)).await?;
                if let Some(after) = Box::pin(self.act_on_hold(&joined.reservation)).await? {
                    seen = after;
                }
            }
            if seen.is_final() {
                self.note_if_paid(&seen);
                return Ok(seen);
            }
            wait_ms = seen.poll_after_ms.unwrap_or(1_000);
        }
    }

    /// Entrants stay away until the draw, and return within one polling interval after it.
    fn time_until_result(&mut self, interval: Duration) -> Duration {
        let drawn_at = self.crowd.draw.map(|draw| self.crowd.started + draw.drawn_after);
        let left = drawn_at.and_then(|at| at.checked_duration_since(Instant::now()));
        left.map_or(Duration::ZERO, |left| left + interval.mul_f64(self.retries.rng.random()))
    }

    async fn act_on_hold(
        &mut self,
        reservation: &str,
    ) -> Result<Option<PolledReservation>, CallError> {
        match self.user.behaviour {
            BuyerBehaviour::Lapses => {}
            BuyerBehaviour::Cancels => return self.cancel(reservation).await.map(Some),
            BuyerBehaviour::StartsAndLapses => {
                self.start_payment(reservation).await?;
            }
            BuyerBehaviour::Pays => self.pay(reservation, &["pm_card_visa"]).await?,
            BuyerBehaviour::PaysSlowly => self.pay(reservation, &["pm_card_processing"]).await?,
            BuyerBehaviour::DeclinedThenPays => {
                self.pay(reservation, &["pm_card_visa_chargeDeclined", "pm_card_visa"]).await?;
            }
        }
        Ok(None)
    }

    fn record_end(&self, seen: PolledReservation) -> Result<BuyerOutcome, CallError> {
        self.record(CrowdRecord::Ended {
            reservation: seen.reservation.clone(),
            status: seen.status.clone(),
            tickets: seen.tickets.clone(),
        })?;
        BuyerOutcome::of(&seen)
    }
}

impl RetryBackoff {
    /// Begins a request that is given up at `ends_at`.
    fn begin(&mut self, ends_at: Instant) {
        (self.backoff, self.began_at, self.ends_at) = (BACKOFF, Instant::now(), ends_at);
    }

    /// Waits before a retry. Returns the error if a retry is not allowed or would come after the
    /// end.
    async fn wait(
        &mut self,
        crowd: &CrowdState,
        control: &CrowdControl,
        error: CallError,
    ) -> Result<(), CallError> {
        let wait =
            error.retry_after().unwrap_or(self.backoff).mul_f64(self.rng.random_range(1.0..1.5));
        if !error.retryable() || Instant::now() + wait > self.ends_at {
            return Err(error);
        }
        crowd.tally.count_repeat(&error);
        control.pause(wait).await;
        self.backoff = (self.backoff * 2).min(BACKOFF_MAX);
        Ok(())
    }
}
