//! One walk: takes the steps of a plan, and after each waits for all that the model says is owed.
//!
//! Invariant: between two steps, no waiting request fits the free tickets. So the servers have no
//! hold that the model lacks, and nothing changes the stock but the next step.

use crate::breach::{Breach, Checked, POLL_PAUSE, Rule, WAIT_MAX};
use crate::clients::{Caller, ClusterClients, region_index, text};
use crate::days::{Day, Timing, now};
use crate::model::{CodeDelivery, Night, Order, OrderState, RefusalVerdict, Ticket, Wish};
use crate::plan::{Phase, PlannedStep, WalkPlan};
use crate::setup::{CODE, ConcertSetup, TIERS, pools};
use crate::steps::outages::ExposedHolds;
use crate::stock::{Place, TierStock};
use futures::future::try_join_all;
use rand::SeedableRng as _;
use rand::rngs::SmallRng;
use serde_json::{Value, json};
use std::fmt;
use std::rc::Rc;
use std::time::{Duration, Instant};
use uuid::Uuid;

/// Pause between the polls of a request to which nothing is owed. They find unfair refusals.
const WAITING_POLL_PAUSE: Duration = Duration::from_secs(3);

pub(crate) struct Walk {
    pub(crate) clients: Rc<ClusterClients>,
    /// Name of its draw, and the beginning of the names of its concerts.
    pub(crate) name: String,
    /// With the changes that steps have made.
    pub(crate) setup: ConcertSetup,
    pub(crate) nights: Vec<Night>,
    pub(crate) orders: Vec<Order>,
    pub(crate) tickets: Vec<Ticket>,
    pub(crate) phase: Phase,
    pub(crate) delivery: CodeDelivery,
    pub(crate) wants_archive: bool,
    /// During an outage: the holds and the offer that it concerns.
    pub(crate) exposed: ExposedHolds,
    /// The random numbers of the present step.
    pub(crate) dice: SmallRng,
    pub(crate) report: WalkReport,
    steps: Vec<PlannedStep>,
    persons: usize,
}

pub(crate) struct WalkReport {
    /// The plan without the steps that were skipped or not reached.
    pub(crate) taken: WalkPlan,
    pub(crate) breach: Option<Breach>,
    /// Whether a waiting buyer has fallen silent.
    pub(crate) has_leaver: bool,
    notes: Vec<String>,
}

impl Walk {
    pub(crate) fn new(clients: Rc<ClusterClients>, name: String, mut plan: WalkPlan) -> Self {
        let new_day = |(index, timing): (usize, &Timing)| Day::new(index, *timing, now());
        let nights = (0..plan.setup.nights).map(|night| Night {
            name: format!("{name}-{night}"),
            tiers: plan.setup.tiers.iter().map(TierStock::new).collect(),
            waitlist_factor: plan.setup.waitlist_factor,
            days: plan.setup.first_stage.iter().flatten().enumerate().map(new_day).collect(),
            is_train: plan.setup.is_train(),
            ..Night::default()
        });
        Self {
            clients,
            nights: nights.collect(),
            name,
            setup: plan.setup.clone(),
            orders: Vec::new(),
            tickets: Vec::new(),
            phase: Phase::Entry,
            delivery: match plan.setup.has_late_codes() {
                true => CodeDelivery::NeverShown,
                false => CodeDelivery::Shown,
            },
            wants_archive: false,
            exposed: ExposedHolds::default(),
            dice: SmallRng::seed_from_u64(plan.seed),
            steps: std::mem::take(&mut plan.steps),
            report: WalkReport { taken: plan, breach: None, has_leaver: false, notes: Vec::new() },
            persons: 0,
        }
    }

    /// Adds a line to the report. A step that adds none counts as skipped.
    pub(crate) fn note(&mut self, line: impl fmt::Display) {
        self.report.notes.push(format!("{:?}: {line}", self.phase));
    }

    pub(crate) fn steps_in(&self, phase: Phase) -> Vec<PlannedStep> {
        self.steps.iter().filter(|step| step.phase == phase).copied().collect()
    }

    pub(crate) async fn take_steps(&mut self, phase: Phase) -> Checked {
        self.phase = phase;
        // Buyers may have become away while the wave waited for other walks.
        self.wait_for_owed().await?;
        for step in self.steps_in(phase) {
            let notes = self.report.notes.len();
            self.dice = SmallRng::seed_from_u64(step.dice_seed);
            self.report.taken.steps.push(step);
            (step.kind.take)(self).await?;
            if self.report.notes.len() == notes {
                self.report.taken.steps.pop();
            }
            self.wait_for_owed().await?;
        }
        Ok(())
    }

    /// The indexes of the orders that fulfil a condition.
    pub(crate) fn orders_where(&self, is: impl Fn(&Order) -> bool) -> Vec<usize> {
        (0..self.orders.len()).filter(|at| is(&self.orders[*at])).collect()
    }

    pub(crate) fn tickets_by_order(&self) -> impl Iterator<Item = &[Ticket]> {
        self.tickets.chunk_by(|left, right| left.order == right.order)
    }

    pub(crate) fn owner_address<'a>(&'a self, ticket: &'a Ticket) -> Option<&'a String> {
        match ticket.given_to {
            Some(_) => ticket.owner_email.as_ref(),
            None => self.orders[ticket.order].email.as_ref(),
        }
    }

    pub(crate) fn are_doors_open(&self, ticket: usize) -> bool {
        let order = &self.orders[self.tickets[ticket].order];
        self.nights[order.wish.night].are_doors_open(order.tier)
    }

    pub(crate) fn live_nights(&self) -> Vec<usize> {
        (0..self.nights.len()).filter(|night| !self.nights[*night].is_cancelled).collect()
    }

    /// By tier, the joins that may be waiting in the queue of a wish.
    pub(crate) fn count_waiting(&self, wish: &Wish) -> Vec<usize> {
        use OrderState::{AwaitsDraw, Left, Queued, Silent};
        let waits_for = |order: &Order, tier| {
            matches!(order.state, AwaitsDraw | Queued | Silent | Left)
                && (order.wish.night, order.wish.region) == (wish.night, wish.region)
                && order.wish.competes_for(tier)
        };
        let tiers = 0..self.setup.tiers.len();
        tiers.map(|tier| self.orders_where(|order| waits_for(order, tier)).len()).collect()
    }

    /// Lets new persons join at the same moment, each with all of their wishes. Returns the indexes
    /// of the orders.
    pub(crate) async fn join(&mut self, persons: Vec<Vec<Wish>>) -> Checked<Vec<usize>> {
        let guests = persons.iter().map(|wishes| self.clients.new_guest(wishes[0].region));
        let (guests, first) = (try_join_all(guests).await?, self.orders.len());
        for (buyer, wishes) in guests.iter().zip(persons) {
            let person = self.new_person();
            for wish in wishes {
                self.add_order(person, buyer.clone(), wish);
            }
        }
        let new = first..self.orders.len();
        for at in new.clone() {
            let waiting = self.count_waiting(&self.orders[at].wish).into_iter().enumerate();
            let order = &mut self.orders[at];
            let own = |tier| usize::from(order.wish.competes_for(tier));
            order.ahead = waiting.map(|(tier, count)| count - own(tier)).collect();
        }

        let (nights, setup) = (&self.nights, &self.setup);
        let joins = self.orders[first..].iter_mut().map(|order| send_join(order, nights, setup));
        try_join_all(joins).await?;
        Ok(new.collect())
    }

    /// The number of a new person, and of that person's code.
    pub(crate) fn new_person(&mut self) -> usize {
        self.persons += 1;
        self.persons
    }

    fn add_order(&mut self, person: usize, buyer: Caller, wish: Wish) {
        self.note(format_args!("p{person} asks for {wish}"));
        self.orders.push(Order {
            person,
            buyer,
            wish,
            id: String::new(),
            state: if self.phase < Phase::Sale {
                OrderState::AwaitsDraw
            } else {
                OrderState::Queued
            },
            polled_at: Instant::now(),
            ahead: Vec::new(),
            draw_result: None,
            tier: 0,
            places: Vec::new(),
            second_places: Vec::new(),
            email: None,
            has_names: false,
            card: None,
            is_owed_move_mail: false,
        });
    }

    /// Waits until every request that fits the free tickets is decided, and judges the decisions.
    pub(crate) async fn wait_for_owed(&mut self) -> Checked {
        let begun = Instant::now();
        loop {
            let is_owed = |order: &Order| self.nights[order.wish.night].can_serve(&order.wish);
            let is_due = |order: &Order| order.polled_at.elapsed() > WAITING_POLL_PAUSE;
            let due = self.orders_where(|it| is_owed(it) || is_due(it));
            self.poll(due).await?;
            self.judge_refusals().await?;

            let owed = self.orders.iter().find(|order| match order.state {
                OrderState::Queued => self.nights[order.wish.night].can_serve(&order.wish),
                state => state == OrderState::Refused,
            });
            let Some(Order { person, wish, .. }) = owed else { return Ok(()) };
            Rule::SERVED.require(
                begun.elapsed() < WAIT_MAX,
                format_args!("p{person} waits for {wish}: {}", self.nights[wish.night]),
            )?;
        }
    }

    /// Reads those of these orders that are queued, and enters their decisions into the model.
    pub(crate) async fn poll(&mut self, mut orders: Vec<usize>) -> Checked {
        orders.retain(|at| self.orders[*at].state == OrderState::Queued);
        let polls = orders.iter().map(|at| &self.orders[*at]).map(async |order| {
            tokio::time::sleep_until((order.polled_at + POLL_PAUSE).into()).await;
            order.buyer.get(&order.path("")).await
        });
        for (shown, at) in try_join_all(polls).await?.iter().zip(orders) {
            self.orders[at].polled_at = Instant::now();
            match (shown["status"].as_str(), shown["reason"].as_str()) {
                (Some("queued"), _) => {}
                (Some("held"), _) => self.enter_hold(at, shown)?,
                (Some("rejected"), Some("sold_out")) => self.orders[at].state = OrderState::Refused,
                _ => return Err(Rule::ANSWER.broken(format_args!("a request became {shown}"))),
            }
        }
        Ok(())
    }

    fn enter_hold(&mut self, at: usize, shown: &Value) -> Checked {
        let Order { person, wish, .. } = &self.orders[at];
        let tier = (0..TIERS.len()).find(|tier| shown["tier"] == self.setup.name(*tier)).unwrap();
        let quantity = shown["quantity"].as_u64().unwrap() as usize;
        Rule::ANSWER.require(
            wish.tiers.contains(&tier) && (wish.least()..=wish.quantity).contains(&quantity),
            format_args!("p{person} asked for {wish}, and got {shown}"),
        )?;

        let seats = shown["seats"].as_array().into_iter().flatten();
        let seats =
            seats.map(|it| self.setup.place_of(tier, &text(&it["row"]), &text(&it["seat"])));
        let night = &mut self.nights[wish.night];
        let stocks = &mut night.tiers[pools(tier)];
        let places = stocks[0].hold(quantity, seats.collect())?;
        let second = stocks.get_mut(1).map(|it| it.hold(quantity, Vec::new())).transpose()?;
        let line = format!("  p{person} holds {quantity} of {}: {night}", TIERS[tier]);
        self.note(line);
        let order = &mut self.orders[at];
        (order.state, order.tier, order.places) = (OrderState::Held, tier, places);
        order.second_places = second.unwrap_or_default();
        Ok(())
    }

    async fn judge_refusals(&mut self) -> Checked {
        let mut again = Vec::new();
        for at in self.orders_where(|order| order.state == OrderState::Refused) {
            self.orders[at].state = OrderState::Ended;
            let person = self.orders[at].person;
            self.note(format_args!("  p{person} is refused"));
            let order @ Order { wish, ahead, .. } = &self.orders[at];
            // The rules of the draw judge these.
            if order.has_draw_result(&["won", "lost", "other_entry"]) {
                continue;
            }
            if self.nights[wish.night].judge_refusal(wish, ahead)? == RefusalVerdict::Outdated {
                again.push(vec![wish.clone()]);
            }
        }
        if !again.is_empty() {
            tokio::time::sleep(POLL_PAUSE).await;
            self.join(again).await?;
        }
        Ok(())
    }
}

async fn send_join(order: &mut Order, nights: &[Night], setup: &ConcertSetup) -> Checked {
    let code = setup.personal_code(order.person).unwrap_or_else(|| CODE.to_owned());
    let (wish, night) = (&order.wish, &nights[order.wish.night]);
    let mut body = setup.request(wish, &code);
    body["request_id"] = json!(Uuid::new_v4());
    let path = format!("/v1/concerts/{}/reservations", night.name);
    let answer = order.buyer.send("POST", &path, body).await?;

    let has_no_row = |tier: usize, quantity| {
        let stock = &night.tiers[pools(tier).start];
        let seats = stock.find(&[Place::Free, Place::Held, Place::Sold]);
        stock.has_seats && stock.largest_order(&seats) < quantity
    };
    let is_too_small = |tier: &usize| {
        night.tiers[*tier].find(&[Place::Free, Place::Held, Place::Sold]).len() < wish.least()
    };
    let is_too_large = match order.state {
        OrderState::AwaitsDraw if wish.tiers.iter().all(is_too_small) => true,
        OrderState::AwaitsDraw => wish.tiers.iter().any(|tier| has_no_row(*tier, wish.quantity)),
        _ => wish.tiers.iter().all(|tier| has_no_row(*tier, wish.least())),
    };
    match answer.body["code"].as_str() {
        Some("sold_out") => order.state = OrderState::Refused,
        Some("limit_exceeded") if is_too_large => order.state = OrderState::Ended,
        _ => {
            let joined = answer.success()?;
            order.id = text(&joined["reservation"]);
            order.wish.region = region_index(&joined["region"]);
        }
    }
    Ok(())
}

impl fmt::Display for WalkReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let WalkPlan { seed, setup, steps } = &self.taken;
        let breach = self.breach.as_ref().map_or("passed".to_owned(), Breach::to_string);
        let steps = Vec::from_iter(steps.iter().map(|step| step.kind.name)).join(", ");
        writeln!(f, "seed {seed}: {breach}\n  {setup:?}\n  steps: {steps}")?;
        self.notes.iter().try_for_each(|line| writeln!(f, "    {line}"))
    }
}
