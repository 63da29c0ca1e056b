//! Starts the visits of a tour, each in a task and on a connection of its own.
//!
//! The load is closed-loop: a person arrives when another one leaves or only waits. The servers
//! therefore set the pace, and tasks and open files are bounded however many people come.

use super::mailbox::{MailedLinks, TourMailbox};
use super::people::DateAudience;
use super::spec::{TourDate, TourSpec};
use crate::buyer::CrowdState;
use crate::buyer::tour_visit::{PlannedVisit, TourVisit, VisitPurpose};
use crate::buyer_client::{BuyerClient, RequestPlaces};
use crate::buyer_connection::BuyerConnection;
use crate::connection_pool::ConnectionPool;
use crate::crowd::{build_http_client, raise_open_files_limit};
use crate::crowd_codes::CrowdCodes;
use crate::crowd_patience::CrowdPatience;
use crate::crowd_tally::CrowdTally;
use crate::limits::{
    TOUR_BUYERS_PER_REQUEST, TOUR_CONFIRMATIONS_AT_ONCE, TOUR_POLL_PAUSE_MIN, TOUR_TIME_MAX,
};
use crate::opening_client::{GuestTarget, source_address};
use crate::tour_progress::TourProgress;
use anyhow::{Context as _, Result, ensure};
use cluster::crowd_journal::CrowdJournal;
use futures::future::BoxFuture;
use parking_lot::Mutex;
use std::collections::BTreeMap;
use std::ops::Range;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::{Duration, Instant};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, watch};

/// The people of all dates. Dropping it ends their visits.
pub struct TourCrowd {
    state: Arc<TourCrowdState>,
    mailbox: TourMailbox,
    /// One permit for each buyer who joins or pays.
    active: Arc<Semaphore>,
    /// One permit for each connection of a buyer, also of one who waits.
    connections: Arc<Semaphore>,
}

struct TourCrowdState {
    regions: Vec<VisitedRegion>,
    audiences: Vec<DateAudience>,
    /// Record and errors of each date.
    crowds: Vec<CrowdState>,
    pause_max: Duration,
    progress: Mutex<TourProgress>,
    late_returns: Mutex<Vec<PlannedVisit>>,
    requests: Arc<AtomicU64>,
    /// Every task has a receiver.
    is_stopped: watch::Sender<bool>,
}

struct VisitedRegion {
    target: Arc<GuestTarget>,
    client: BuyerClient,
}

impl TourCrowd {
    /// Creates the records, and begins to follow the links in mails.
    pub fn new(spec: TourSpec, mailbox: TourMailbox) -> Result<Self> {
        let (options, records) = (spec.buyers, &spec.records);
        ensure!(
            options.lapse + options.cancel <= 1.0,
            "--lapse and --cancel must not exceed 1 together"
        );
        std::fs::create_dir_all(records)
            .with_context(|| format!("creating {}", records.display()))?;
        let pause_max = (spec.hold / 4).max(TOUR_POLL_PAUSE_MIN);
        let patience = options.patience.map(|mean| CrowdPatience {
            mean,
            says_goodbye: false,
            allows_addresses: true,
            pause_max,
        });
        let (mut audiences, mut crowds) = (Vec::new(), Vec::new());
        for (index, date) in spec.dates.iter().enumerate() {
            audiences.push(DateAudience::new(index, date, spec.regions.len(), options));
            crowds.push(prepare_date(date, records, patience)?);
        }
        let state = Arc::new(TourCrowdState {
            regions: prepare_regions(&spec)?,
            audiences,
            crowds,
            pause_max,
            progress: Mutex::default(),
            late_returns: Mutex::default(),
            requests: Arc::default(),
            is_stopped: watch::Sender::new(false),
        });

        // The remaining files are for the provider and the proxies, which run in this process.
        let files = raise_open_files_limit();
        for (links, at_once) in
            [(&mailbox.confirmations, TOUR_CONFIRMATIONS_AT_ONCE), (&mailbox.offers, files / 10)]
        {
            state.spawn(Box::pin(Arc::clone(&state).follow_links(Arc::clone(links), at_once)));
        }
        let active = Arc::new(Semaphore::new(options.at_once as usize));
        Ok(Self { state, mailbox, active, connections: Arc::new(Semaphore::new(files / 2)) })
    }

    /// Sends all people of these dates, with and without a code. Returns when the last has arrived.
    pub fn send_presale(&self, dates: Range<usize>) -> BoxFuture<'_, Result<()>> {
        let audiences = &self.state.audiences[dates];
        let people = audiences.iter().map(|it| it.holders.max(it.others)).max().unwrap_or(0);
        Box::pin(async move {
            for index in 0..people {
                for audience in audiences {
                    for visit in audience.plan_presale(index) {
                        self.admit(visit).await?;
                        self.state.progress.lock().arrived += 1;
                    }
                }
            }
            Ok(())
        })
    }

    /// Sends the people without a code again. Returns when the last has arrived.
    pub fn send_public(&self, dates: Range<usize>) -> BoxFuture<'_, Result<()>> {
        let audiences = &self.state.audiences[dates];
        let people = audiences.iter().map(|it| it.others).max().unwrap_or(0);
        Box::pin(async move {
            for index in 0..people {
                for audience in audiences {
                    if let Some(visit) = audience.plan_public_sale(index) {
                        self.admit(visit).await?;
                    }
                }
            }
            Ok(())
        })
    }

    /// Sends a few buyers again, who each return a ticket. Returns when the last has arrived.
    pub fn send_late_returns(&self) -> BoxFuture<'_, Result<()>> {
        let visits = std::mem::take(&mut *self.state.late_returns.lock());
        Box::pin(async move {
            for visit in visits {
                self.admit(visit).await?;
            }
            Ok(())
        })
    }

    async fn admit(&self, visit: PlannedVisit) -> Result<()> {
        let connection = Arc::clone(&self.connections).acquire_owned().await?;
        let active = Arc::clone(&self.active).acquire_owned().await?;
        self.state.start_visit(visit, connection, Some(active));
        Ok(())
    }

    /// The counters at this moment.
    pub fn progress(&self) -> TourProgress {
        // Read first, so that a link whose visit begins meanwhile is not missed.
        let links = self.mailbox.confirmations.count() + self.mailbox.offers.count();
        let mut progress = self.state.progress.lock().clone();
        progress.present += links;
        progress.requests = self.state.requests.load(Relaxed);
        progress.came_back =
            self.state.crowds.iter().map(|crowd| crowd.tally.came_back.load(Relaxed)).sum();
        progress.errors =
            self.errors().into_iter().map(|(kind, (count, _))| (kind, count)).collect();
        progress
    }

    /// One line for each kind of error, with its count and one of its messages.
    pub fn error_examples(&self) -> Vec<String> {
        let errors = self.errors().into_iter();
        errors.map(|(kind, (count, message))| format!("{count} × {kind}: {message}")).collect()
    }

    fn errors(&self) -> BTreeMap<String, (u64, String)> {
        let mut errors = BTreeMap::<String, (u64, String)>::new();
        for CrowdState { tally, .. } in &self.state.crowds {
            for (code, count, message) in tally.problems() {
                errors.entry(code).or_insert((0, message)).0 += count;
            }
            let causes = tally.repeat_causes.lock().clone();
            for (code, (count, message)) in causes {
                errors.entry(format!("repeated {code}")).or_insert((0, message)).0 += count;
            }
        }
        errors
    }

    /// Ends all visits, and completes the records.
    pub async fn finish(&self) -> Result<()> {
        self.state.is_stopped.send_replace(true);
        self.state.is_stopped.closed().await;
        self.state.crowds.iter().try_for_each(|crowd| crowd.journal.flush())
    }
}

impl Drop for TourCrowd {
    fn drop(&mut self) {
        self.state.is_stopped.send_replace(true);
    }
}

impl TourCrowdState {
    /// Runs `work` until it ends or the crowd stops.
    fn spawn(&self, work: BoxFuture<'static, ()>) {
        let mut is_stopped = self.is_stopped.subscribe();
        if *is_stopped.borrow() {
            return;
        }
        tokio::spawn(async move {
            tokio::select! {
                () = work => {}
                _ = is_stopped.changed() => {}
            }
        });
    }

    async fn follow_links(self: Arc<Self>, links: Arc<MailedLinks>, at_once: usize) {
        let connections = Arc::new(Semaphore::new(at_once));
        while let Ok(connection) = Arc::clone(&connections).acquire_owned().await {
            let (person, purpose) = links.wait_for_first().await;
            if person.region < self.regions.len()
                && let Some(audience) = self.audiences.get(person.date)
            {
                self.start_visit(audience.plan_visit(person, purpose), connection, None);
            }
            links.remove_first();
        }
    }

    fn start_visit(
        self: &Arc<Self>,
        plan: PlannedVisit,
        connection: OwnedSemaphorePermit,
        active: Option<OwnedSemaphorePermit>,
    ) {
        let number = {
            let mut progress = self.progress.lock();
            progress.present += 1;
            progress.visits += 1;
            progress.visits
        };
        let region = &self.regions[plan.user.region];
        let client = region.client.with_connection(BuyerConnection {
            target: Arc::clone(&region.target),
            source: source_address(number),
            hold_key: match &plan.purpose {
                VisitPurpose::Offer { key, .. } => Some(key.clone()),
                _ => None,
            },
            requests: Arc::clone(&self.requests),
            stream: tokio::sync::Mutex::new(None),
        });

        let state = Arc::clone(self);
        self.spawn(Box::pin(async move {
            let (progress, pause_max) = (&state.progress, state.pause_max);
            let late_returns = &state.late_returns;
            let visit = TourVisit { plan: &plan, progress, late_returns, pause_max, active };
            visit.run(&state.crowds[plan.date], &client).await;
            progress.lock().present -= 1;
            drop(connection);
        }));
    }
}

/// Each region has its own places for requests, so that one that hangs does not block the others.
fn prepare_regions(spec: &TourSpec) -> Result<Vec<VisitedRegion>> {
    common::server::install_crypto_provider();
    let (http, provider) = (build_http_client(0)?, format!("http://{}", spec.provider));
    let requests = spec.buyers.at_once as usize / TOUR_BUYERS_PER_REQUEST;
    let pool = ConnectionPool::for_url(&provider, requests);
    let pools: Arc<[ConnectionPool]> = pool.into_iter().collect();

    let mut regions = Vec::new();
    for address in &spec.regions {
        let target = Arc::new(GuestTarget::new(*address, Some(spec.ca_file.as_path()))?);
        let (places, url) =
            (RequestPlaces::new(requests / spec.regions.len()), target.origin.clone());
        let client = BuyerClient::new(http.clone(), places, url, Some(provider.clone()));
        regions.push(VisitedRegion { target, client: client.with_pools(Arc::clone(&pools)) });
    }
    Ok(regions)
}

fn prepare_date(
    date: &TourDate,
    records: &Path,
    patience: Option<CrowdPatience>,
) -> Result<CrowdState> {
    let started = Instant::now();
    Ok(CrowdState {
        concert: date.concert.clone(),
        tiers: date.tiers.iter().map(|(name, _)| name.clone()).collect(),
        clients: Vec::new(),
        dns_routing: None,
        started,
        ends_at: started + TOUR_TIME_MAX,
        poll_every: None,
        expects_drain: false,
        draw: None,
        patience,
        pay_after: Duration::ZERO,
        codes: CrowdCodes::default(),
        list: None,
        needs: Default::default(),
        people: Default::default(),
        orders: Default::default(),
        journal: CrowdJournal::create(&records.join(format!("{}.jsonl", date.concert)))?,
        tally: CrowdTally::default(),
    })
}
