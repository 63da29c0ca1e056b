//! Ticket limits per person over all regions: asks the other regions before tickets are held, and
//! is the registrar of some buyers. [`sale::tickets_elsewhere`] explains the protocol.
//!
//! A region asks about the buyers of a whole batch at once, and only about those who may get
//! tickets, never about a join. The ids of guests are chosen so that their home region is their
//! registrar: while another region is silent, buyers at home do not wait for it.
//!
//! The tickets of a region that was written off count through the copies in its backup region.
//!
//! The table `unchecked_region` has the times in which tickets were held without a region's answer.

use common::reloaded::Reloaded;
use parking_lot::Mutex;
use region_api::wire::{BuyerQuestion, BuyerTicketsAnswer, BuyerTicketsRequest};
use region_api::{ConcertName, RegionName, UserId, user_hash};
use sale::limits::PEER_ANSWER_TIMEOUT;
use sale::tickets_elsewhere::{PeerContact, RegionAnswers, TicketsElsewhere, registrar};
use std::sync::Arc;
use std::time::Instant;
use url::Url;
use uuid::Uuid;

use crate::db::buyer_limits::{self, HoldIntentOrigin};
use crate::db::{Db, DbError};
use crate::node_keys::NodeKeys;
use crate::peers::backup_regions::BackupRegions;
use crate::peers::peer_tls::PeerClient;
use crate::peers::peer_watch::PeerWatch;

/// Asks the other regions about buyers.
#[derive(Debug)]
pub struct BuyerLimits {
    region: RegionName,
    /// Names of all regions, in alphabetical order.
    regions: Vec<RegionName>,
    peers: Vec<AskedRegion>,
    keys: Reloaded<NodeKeys>,
    watch: Arc<PeerWatch>,
    backups: Arc<BackupRegions>,
    /// Times of contacts count from here.
    started: Instant,
}

#[derive(Debug)]
struct AskedRegion {
    region: RegionName,
    /// Position among all regions.
    number: usize,
    url: Url,
    client: PeerClient,
    contact: Mutex<PeerContact>,
    /// Whether `unchecked_region` says that the region is skipped; `None` since the start.
    recorded_as_skipped: Mutex<Option<bool>>,
}

/// Buyers that this region has announced.
#[derive(Debug)]
pub(crate) struct AnnouncedBuyers {
    /// To be withdrawn after the transaction.
    pub(crate) batch: Uuid,
    /// What the other regions have of them.
    pub(crate) answers: RegionAnswers,
}

impl BuyerLimits {
    /// `None` without other regions.
    pub fn new(
        region: RegionName,
        clients: &[PeerClient],
        keys: Reloaded<NodeKeys>,
        watch: Arc<PeerWatch>,
        backups: Arc<BackupRegions>,
    ) -> Option<Self> {
        let mut regions: Vec<RegionName> = clients.iter().map(|it| it.region.clone()).collect();
        regions.push(region.clone());
        regions.sort();
        regions.dedup();
        let peer = |client: &PeerClient| {
            let (region, mut url) = (&client.region, client.address.clone());
            url.set_path("/v1/limits/tickets");
            AskedRegion {
                region: region.clone(),
                number: number_of(&regions, region).unwrap_or_default(),
                url,
                client: client.clone(),
                contact: Mutex::default(),
                recorded_as_skipped: Mutex::default(),
            }
        };
        let peers: Vec<AskedRegion> = clients.iter().map(peer).collect();
        let started = Instant::now();
        (!peers.is_empty()).then_some(Self {
            region,
            regions,
            peers,
            keys,
            watch,
            backups,
            started,
        })
    }

    /// Whether this region is the registrar of a user or of an identity document.
    pub(crate) fn is_registrar_of(&self, buyer: Uuid) -> bool {
        let number = registrar(buyer.as_u128(), self.regions.len());
        self.regions.get(number) == Some(&self.region)
    }

    /// A new guest whose registrar is this region.
    pub(crate) fn new_guest(&self) -> UserId {
        loop {
            let guest = UserId::Guest(rand::random());
            if self.is_registrar_of(user_hash(&self.keys.load(), &guest).to_uuid()) {
                return guest;
            }
        }
    }

    /// Announces buyers for whom tickets may be held next, and asks the other regions about them.
    pub(crate) async fn announce(
        &self,
        db: &Db,
        (concert_id, concert): (i32, &ConcertName),
        (users, identities): (Vec<Uuid>, Vec<Uuid>),
        by: HoldIntentOrigin,
    ) -> Result<AnnouncedBuyers, DbError> {
        let both: Vec<Uuid> = users.iter().chain(&identities).copied().collect();
        let batch = buyer_limits::announce(db, concert_id, &both, by).await?;
        let mut request = BuyerTicketsRequest { concert: concert.clone(), users, identities };
        let mut answers = RegionAnswers::new(self.regions.len());
        self.ask_all(db, &request, &mut answers).await?;
        let repeated = answers.begin_second_round();
        if !repeated.is_empty() {
            request.users.retain(|buyer| repeated.contains(&buyer.as_u128()));
            request.identities.retain(|buyer| repeated.contains(&buyer.as_u128()));
            self.ask_all(db, &request, &mut answers).await?;
        }
        if answers.needs_own_questions() {
            // Read after the announcement: a region that asks from now on sees that.
            let own = both.into_iter().filter(|buyer| self.is_registrar_of(*buyer)).collect();
            let questions = buyer_limits::load_questions(db, concert, own).await?;
            self.add_questions(&mut answers, &questions);
        }
        Ok(AnnouncedBuyers { batch, answers })
    }

    /// Asks all regions at the same time, and adds the copies that count in this one.
    async fn ask_all(
        &self,
        db: &Db,
        request: &BuyerTicketsRequest,
        answers: &mut RegionAnswers,
    ) -> Result<(), DbError> {
        let buyers = buyer_limits::load_copied(db, request, &self.backups.written_off()).await?;
        self.add_answer(answers, BuyerTicketsAnswer { buyers, questions: Vec::new() });
        let asked = self.peers.iter().map(|peer| self.ask_if_due(peer, request));
        for (peer, answer) in self.peers.iter().zip(futures::future::join_all(asked).await) {
            if let Some(answer) = answer {
                self.add_answer(answers, answer);
                Self::record_skipped(db, peer, false).await?;
                continue;
            }
            let may_skip = peer.contact.lock().may_skip(self.started.elapsed());
            answers.add_silence(peer.number, may_skip);
            // Without an answer, the region may still be skipped by another node.
            if may_skip {
                Self::record_skipped(db, peer, true).await?;
            }
        }
        Ok(())
    }

    fn add_answer(&self, answers: &mut RegionAnswers, answer: BuyerTicketsAnswer) {
        for found in &answer.buyers {
            let tickets = TicketsElsewhere {
                tickets: found.tickets,
                on_hold: found.on_hold,
                last_held_ms: found.last_held_at.map(|at| at.ms()),
                is_deciding: found.is_deciding,
            };
            answers.add_tickets(found.buyer.as_u128(), tickets);
        }
        self.add_questions(answers, &answer.questions);
    }

    fn add_questions(&self, answers: &mut RegionAnswers, questions: &[BuyerQuestion]) {
        for question in questions.iter().filter(|question| question.region != self.region) {
            if let Some(number) = number_of(&self.regions, &question.region) {
                answers.add_question(number, question.buyer.as_u128());
            }
        }
    }

    /// Announces the buyer of a late payment. Returns the batch, to be withdrawn after the
    /// transaction; `None` if the buyer may have tickets in other regions.
    pub(crate) async fn announce_late_payment(
        &self,
        db: &Db,
        concert: (i32, &ConcertName),
        entry: i64,
    ) -> Result<Option<Uuid>, DbError> {
        let asked = buyer_limits::buyers_of_entry(db, concert.0, entry).await?;
        let buyers: Vec<Uuid> = asked.0.iter().chain(&asked.1).copied().collect();
        let announced = self.announce(db, concert, asked, HoldIntentOrigin::LatePayment).await?;
        let has_nothing =
            |buyer: &Uuid| announced.answers.of(buyer.as_u128()) == TicketsElsewhere::default();
        if buyers.iter().all(has_nothing) {
            return Ok(Some(announced.batch));
        }
        buyer_limits::withdraw(db, announced.batch).await?;
        Ok(None)
    }

    /// Asks a region, unless it is known to be silent. `None` without an answer.
    async fn ask_if_due(
        &self,
        peer: &AskedRegion,
        request: &BuyerTicketsRequest,
    ) -> Option<BuyerTicketsAnswer> {
        let now = self.started.elapsed();
        if let Some(silence) = self.watch.silence(&peer.region) {
            // Holds would wait for nothing until the question times out.
            peer.contact.lock().note(now.saturating_sub(silence), false);
            return None;
        }
        if !peer.contact.lock().is_due(now) {
            return None;
        }
        let answer = Self::ask(peer, request).await;
        peer.contact.lock().note(now, answer.is_ok());
        answer
            .inspect_err(|error| {
                let error = common::errors::root_cause(error);
                tracing::debug!(region = %peer.region, error, "limits.region_did_not_answer");
            })
            .ok()
    }

    /// Records from when to when holds are made without a region's answer, before they are made.
    async fn record_skipped(db: &Db, peer: &AskedRegion, is_skipped: bool) -> Result<(), DbError> {
        let recorded = *peer.recorded_as_skipped.lock();
        if is_skipped {
            // Every time, because another node that reaches the region ends the record.
            buyer_limits::begin_unchecked(db, &peer.region).await?;
            if recorded != Some(true) {
                tracing::warn!(region = %peer.region, "limits.region_skipped");
            }
        } else if recorded != Some(false) {
            buyer_limits::end_unchecked(db, &peer.region).await?;
        }
        *peer.recorded_as_skipped.lock() = Some(is_skipped);
        Ok(())
    }

    /// Asks one region, in messages of limited size.
    async fn ask(
        peer: &AskedRegion,
        request: &BuyerTicketsRequest,
    ) -> Result<BuyerTicketsAnswer, reqwest::Error> {
        let most = region_api::limits::BUYERS_PER_MESSAGE_MAX;
        let message = |users: &[Uuid], identities: &[Uuid]| BuyerTicketsRequest {
            concert: request.concert.clone(),
            users: users.to_vec(),
            identities: identities.to_vec(),
        };
        let users = request.users.chunks(most).map(|users| message(users, &[]));
        let identities = request.identities.chunks(most).map(|all| message(&[], all));
        let answers = users.chain(identities).map(|message| async move {
            let request = peer.client.http().post(peer.url.clone()).json(&message);
            let answer = request.timeout(PEER_ANSWER_TIMEOUT).send().await?;
            answer.error_for_status()?.json::<BuyerTicketsAnswer>().await
        });
        let mut all = BuyerTicketsAnswer::default();
        for mut answer in futures::future::try_join_all(answers).await? {
            all.buyers.append(&mut answer.buyers);
            all.questions.append(&mut answer.questions);
        }
        Ok(all)
    }
}

fn number_of(regions: &[RegionName], region: &RegionName) -> Option<usize> {
    regions.iter().position(|other| other == region)
}
