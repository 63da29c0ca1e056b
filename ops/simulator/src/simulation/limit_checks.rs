//! How regions apply the limits of accounts and identity documents together. Carries out the
//! protocol of [`sale::tickets_elsewhere`] with the functions that region nodes use.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use quota_protocol::{HolderAction, OrderId, Tickets, holder::OrderState};
use sale::{
    allocate::{AllocationCandidate, AllocationDecision, TicketsByTier, allocate},
    limits::{BUSY_BUYER_PAUSE_MAX, HOLD_INTENT_LIFE, PEER_ANSWER_TIMEOUT},
    tickets_elsewhere::{BuyerStatus, PeerContact, RegionAnswers, TicketsElsewhere, registrar},
};

use super::{
    Event, Simulation,
    people::{LIMITS, LimitedBuyer, account_of, buyers_of, document_of, orders_of},
    region::{QueuedBuyer, SimulatedRegion},
};
use crate::{LimitDefect, network::NetworkNode};

/// A region's database tables for the limits.
#[derive(Debug, Default)]
pub(crate) struct LimitTables {
    held_at_ms: BTreeMap<OrderId, u64>,
    /// Buyers for whom the region is about to hold tickets, by the number of the check.
    announced: BTreeMap<u64, Announcement>,
    /// Regions that have asked about buyers whose registrar this one is.
    questions: BTreeSet<(LimitedBuyer, usize)>,
}

#[derive(Debug)]
struct Announcement {
    buyers: BTreeSet<LimitedBuyer>,
    expires_at_ms: u64,
}

impl LimitTables {
    /// Withdraws what the region has announced, as a new allocator does.
    pub(crate) fn clear_announcements(&mut self) {
        self.announced.clear();
    }
}

/// A node's in-memory state of the limit checks.
#[derive(Debug, Default)]
pub(crate) struct LimitMemory {
    pub(crate) check: Option<LimitCheck>,
    contacts: BTreeMap<usize, PeerContact>,
    busy_until_ms: BTreeMap<LimitedBuyer, u64>,
}

impl LimitMemory {
    /// Whether another region was deciding about the buyer of an order a moment ago.
    pub(crate) fn is_busy(&self, order: OrderId, now_ms: u64) -> bool {
        buyers_of(order).any(|buyer| self.busy_until_ms.get(&buyer).is_some_and(|at| *at > now_ms))
    }
}

/// The check of a batch of buyers, until their tickets are on hold.
#[derive(Debug)]
pub(crate) struct LimitCheck {
    number: u64,
    requests: Vec<QueuedBuyer>,
    /// Buyers to ask about.
    buyers: BTreeSet<LimitedBuyer>,
    answers: RegionAnswers,
    stage: CheckStage,
    round: QuestionRound,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum CheckStage {
    FirstRound,
    SecondRound,
    Decided,
}

/// Questions that were sent to all other regions at the same time.
#[derive(Debug, Default)]
struct QuestionRound {
    number: u64,
    asked_at: Duration,
    /// Regions that have not answered yet.
    open: BTreeSet<usize>,
}

/// A question of one region to another one.
#[derive(Clone, Debug)]
pub(crate) struct LimitQuestion {
    from: usize,
    to: usize,
    round: u64,
    buyers: BTreeSet<LimitedBuyer>,
}

/// The answer to a [`LimitQuestion`].
#[derive(Clone, Debug)]
pub(crate) struct LimitAnswer {
    from: usize,
    to: usize,
    round: u64,
    found: Vec<(LimitedBuyer, TicketsElsewhere)>,
    questions: Vec<(LimitedBuyer, usize)>,
}

impl SimulatedRegion {
    /// Tickets of a buyer that are on hold or sold here.
    pub(crate) fn tickets_of(&self, buyer: LimitedBuyer) -> TicketsElsewhere {
        let mut found = TicketsElsewhere::default();
        let Some(database) = &self.database else { return found };
        for account in buyer.accounts() {
            for (id, order) in database.orders().range(orders_of(account)) {
                if !matches!(order.state, OrderState::Held | OrderState::Sold) {
                    continue;
                }
                found.tickets += order.tickets.get() as u32;
                found.on_hold |= order.state == OrderState::Held;
                let held_at_ms = self.limit_tables.held_at_ms.get(id).copied();
                found.last_held_ms = found.last_held_ms.max(held_at_ms);
            }
        }
        found
    }
}

impl Simulation {
    /// Announces the buyers, and asks the other regions about them.
    pub(crate) fn begin_check(&mut self, region: usize, requests: Vec<QueuedBuyer>) {
        if requests.is_empty() {
            return;
        }
        self.last_check += 1;
        let number = self.last_check;
        let buyers: BTreeSet<_> = requests.iter().flat_map(|r| buyers_of(r.order)).collect();
        let expires_at_ms = self.now_ms + HOLD_INTENT_LIFE.as_millis() as u64;
        let announcement = Announcement { buyers: buyers.clone(), expires_at_ms };
        self.regions[region].limit_tables.announced.insert(number, announcement);
        let answers = RegionAnswers::new(self.regions.len());
        let stage = CheckStage::FirstRound;
        let round = QuestionRound::default();
        self.ask_regions(region, LimitCheck { number, requests, buyers, answers, stage, round });
    }

    /// Asks all other regions about the buyers of a check.
    fn ask_regions(&mut self, region: usize, mut check: LimitCheck) {
        let now = Duration::from_millis(self.now_ms);
        let asks_nobody = self.settings.limit_defect == Some(LimitDefect::AsksNobody);
        let others = (0..self.regions.len()).filter(|other| *other != region && !asks_nobody);
        let Some(node) = &mut self.regions[region].node else { return };
        self.last_round += 1;
        check.round =
            QuestionRound { number: self.last_round, asked_at: now, open: BTreeSet::new() };
        for other in others {
            let contact = node.limits.contacts.entry(other).or_default();
            if contact.is_due(now) {
                check.round.open.insert(other);
            } else {
                check.answers.add_silence(other, contact.may_skip(now));
            }
        }
        let (round, open) = (check.round.number, check.round.open.clone());
        let buyers = check.buyers.clone();
        node.limits.check = Some(check);
        if open.is_empty() {
            self.end_round(region);
            return;
        }
        for to in open {
            let question = LimitQuestion { from: region, to, round, buyers: buyers.clone() };
            let (from, to) = (NetworkNode::Region(region), NetworkNode::Region(to));
            for delay_ms in self.network.delays_ms(from, to, &mut self.random) {
                self.schedule(delay_ms, Event::LimitQuestion(question.clone()));
            }
        }
        let delay_ms = PEER_ANSWER_TIMEOUT.as_millis() as u64;
        self.schedule(delay_ms, Event::LimitTimeout { region, round });
    }

    pub(crate) fn answer_question(&mut self, question: LimitQuestion) {
        let LimitQuestion { from, to, round, buyers } = question;
        let (regions, now_ms) = (self.regions.len(), self.now_ms);
        let here = &mut self.regions[to];
        if here.node.is_none() || here.database.is_none() {
            return;
        }
        let registered = buyers.iter().filter(|buyer| registrar(buyer.hash(), regions) == to);
        let mut questions = Vec::new();
        for buyer in registered {
            if self.settings.limit_defect != Some(LimitDefect::StoresNoQuestions) {
                here.limit_tables.questions.insert((*buyer, from));
            }
            let all = here.limit_tables.questions.range((*buyer, 0)..=(*buyer, usize::MAX));
            questions.extend(all.copied());
        }
        let announced = here.limit_tables.announced.values();
        let announced = announced.filter(|announced| announced.expires_at_ms > now_ms);
        let announced = announced.flat_map(|announced| &announced.buyers).collect::<BTreeSet<_>>();
        let found = |buyer: &LimitedBuyer| {
            let is_deciding = announced.contains(buyer);
            (*buyer, TicketsElsewhere { is_deciding, ..here.tickets_of(*buyer) })
        };
        let found = buyers.iter().map(found).collect();
        let answer = LimitAnswer { from: to, to: from, round, found, questions };
        let (from, to) = (NetworkNode::Region(to), NetworkNode::Region(from));
        for delay_ms in self.network.delays_ms(from, to, &mut self.random) {
            self.schedule(delay_ms, Event::LimitAnswer(answer.clone()));
        }
    }

    pub(crate) fn receive_limit_answer(&mut self, answer: LimitAnswer) {
        let Some(node) = &mut self.regions[answer.to].node else { return };
        let Some(check) = &mut node.limits.check else { return };
        if check.round.number != answer.round || !check.round.open.remove(&answer.from) {
            return;
        }
        for (buyer, found) in answer.found {
            check.answers.add_tickets(buyer.hash(), found);
        }
        for (buyer, asked_by) in answer.questions {
            if asked_by != answer.to {
                check.answers.add_question(asked_by, buyer.hash());
            }
        }
        let contact = node.limits.contacts.entry(answer.from).or_default();
        contact.note(check.round.asked_at, true);
        if check.round.open.is_empty() {
            self.end_round(answer.to);
        }
    }

    /// The time for answers is over.
    pub(crate) fn end_questions(&mut self, region: usize, round: u64) {
        let now = Duration::from_millis(self.now_ms);
        let Some(node) = &mut self.regions[region].node else { return };
        let Some(check) = &mut node.limits.check else { return };
        if check.round.number != round || check.round.open.is_empty() {
            return;
        }
        for silent in std::mem::take(&mut check.round.open) {
            let contact = node.limits.contacts.entry(silent).or_default();
            contact.note(check.round.asked_at, false);
            check.answers.add_silence(silent, contact.may_skip(now));
        }
        self.end_round(region);
    }

    /// Begins the second round of questions if it is needed, or decides.
    fn end_round(&mut self, region: usize) {
        let Some(node) = &mut self.regions[region].node else { return };
        let Some(check) = &mut node.limits.check else { return };
        if check.stage == CheckStage::FirstRound {
            check.stage = CheckStage::SecondRound;
            let repeated = check.answers.begin_second_round();
            if !repeated.is_empty()
                && let Some(mut check) = node.limits.check.take()
            {
                check.buyers.retain(|buyer| repeated.contains(&buyer.hash()));
                self.ask_regions(region, check);
                return;
            }
        }
        self.decide_check(region);
    }

    /// Decides about the buyers of a check, and begins the transactions that hold their tickets.
    fn decide_check(&mut self, region: usize) {
        let here = &mut self.regions[region];
        let Some(node) = &mut here.node else { return };
        let Some(mut check) = node.limits.check.take() else { return };
        if check.answers.needs_own_questions() {
            let own = here.limit_tables.questions.iter();
            for (buyer, asked_by) in own {
                check.answers.add_question(*asked_by, buyer.hash());
            }
        }
        let mut candidates = Vec::new();
        let requests = std::mem::take(&mut check.requests);
        for request in &requests {
            self.check_request(region, &check.answers, request, &mut candidates);
        }
        self.hold_for_candidates(region, &check, &candidates);
        check.stage = CheckStage::Decided;
        if let Some(node) = &mut self.regions[region].node {
            node.limits.check = Some(check);
        }
        self.end_check(region);
        self.begin_commit(region);
    }

    /// Ends a request whose buyer has tickets already, or adds it to the candidates for tickets.
    fn check_request(
        &mut self,
        region: usize,
        answers: &RegionAnswers,
        request: &QueuedBuyer,
        candidates: &mut Vec<Candidate>,
    ) {
        let (account, document) = (account_of(request.order), document_of(request.order));
        let own = self.regions[region].tickets_of(account);
        if own.on_hold {
            self.end_request(region, request.order);
            return;
        }
        let found = |buyer: LimitedBuyer| answers.of(buyer.hash());
        match BuyerStatus::new(found(account), document.map(found), request.joined_ms) {
            BuyerStatus::Free { of_user, of_identity } => {
                let own_of_document = document
                    .map_or(0, |document| self.regions[region].tickets_of(document).tickets);
                candidates.push(Candidate {
                    request: *request,
                    owned_by_user: of_user + own.tickets as u16,
                    owned_by_identity: of_identity + own_of_document as u16,
                });
            }
            BuyerStatus::HasTickets => self.end_request(region, request.order),
            BuyerStatus::Undecided => {
                let pause_ms = self.random.below(BUSY_BUYER_PAUSE_MAX.as_millis() as u64);
                let until_ms = self.now_ms + pause_ms;
                if let Some(node) = &mut self.regions[region].node {
                    let busy = buyers_of(request.order).map(|buyer| (buyer, until_ms));
                    node.limits.busy_until_ms.extend(busy);
                }
            }
        }
    }

    fn hold_for_candidates(&mut self, region: usize, check: &LimitCheck, candidates: &[Candidate]) {
        let pools = self.pools.clone();
        let available = pools.iter().map(|pool| self.regions[region].available(pool).get());
        let available = TicketsByTier::new(available);
        let tiers = |candidate: &Candidate| {
            pools.iter().position(|pool| *pool == candidate.request.pool).map(|tier| [tier as u8])
        };
        let tiers = candidates.iter().map(|c| tiers(c).unwrap_or_default()).collect::<Vec<_>>();
        let hash = |buyer: LimitedBuyer| buyer.hash().to_be_bytes();
        let input = candidates.iter().zip(&tiers).map(|(candidate, tiers)| AllocationCandidate {
            user: hash(account_of(candidate.request.order)),
            identity: document_of(candidate.request.order).map(hash),
            quantity: candidate.request.quantity.get() as u16,
            tiers,
            any_quantity: false,
            owned_by_user: candidate.owned_by_user,
            owned_by_identity: candidate.owned_by_identity,
        });
        let allocation = allocate(&LIMITS, &available, None, &input.collect::<Vec<_>>());
        for (candidate, decision) in candidates.iter().zip(allocation.decisions) {
            let QueuedBuyer { order, pool, .. } = candidate.request;
            match decision {
                AllocationDecision::Hold { quantity, .. } => {
                    let tickets = Tickets::from_u32(quantity.into());
                    self.people_auditor.note_skipped(order, check.answers.skipped());
                    self.regions[region].begin_transaction(HolderAction::Hold {
                        pool,
                        order,
                        tickets,
                    });
                }
                AllocationDecision::RejectLimit => self.end_request(region, order),
                AllocationDecision::HoldPass { .. } => unreachable!("the stock has no passes"),
                AllocationDecision::Wait | AllocationDecision::RejectSoldOut => {}
            }
        }
    }

    /// Ends a queued request with a final answer: the buyer has tickets.
    fn end_request(&mut self, region: usize, order: OrderId) {
        self.regions[region].queue.retain(|buyer| buyer.order != order);
        self.people_auditor.note_end(order);
    }

    /// Withdraws the announcement of a decided check once its tickets are on hold.
    pub(crate) fn end_check(&mut self, region: usize) {
        let here = &mut self.regions[region];
        let Some(node) = &mut here.node else { return };
        let is_holding =
            node.transactions.iter().any(|(_, action)| matches!(action, HolderAction::Hold { .. }));
        if !is_holding
            && let Some(check) =
                node.limits.check.take_if(|check| check.stage == CheckStage::Decided)
        {
            let now_ms = self.now_ms;
            here.limit_tables
                .announced
                .retain(|number, other| *number != check.number && other.expires_at_ms > now_ms);
        }
    }

    /// Records the time of a hold, and checks the buyer's limits over all regions.
    pub(crate) fn note_hold(&mut self, region: usize, order: OrderId) {
        self.regions[region].limit_tables.held_at_ms.insert(order, self.now_ms);
        for buyer in buyers_of(order) {
            if let Err(problem) = self.people_auditor.invariant_limits(&self.regions, region, buyer)
            {
                self.auditor.problem(problem);
            }
        }
    }
}

/// A request whose buyer may get tickets, within the limits.
struct Candidate {
    request: QueuedBuyer,
    owned_by_user: u16,
    owned_by_identity: u16,
}
