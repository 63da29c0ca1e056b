//! A small arbiter: the real issuer of the quota protocol behind HTTPS, without raft. Tests can
//! make it drop, repeat and delay messages, be unreachable, and order grants and returns. A second
//! address redirects to the first.

use arbiter_api::{
    ChangeCursor, ChangeLog, ConcertOrder, PoolStock, RegisterReply, ReplyMeta, SpanOrder,
    SyncBody, SyncReply,
};
use axum::extract::{Path, State as Shared};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Json, Router};
use parking_lot::Mutex;
use quota_protocol::command::CommandOutcome;
use quota_protocol::invariant::{invariant_agreement, invariant_conservation};
use quota_protocol::issuer::ReportedChanges;
use quota_protocol::message::{RegionReport, SliceGrant};
use quota_protocol::wire::{RegisterRequest, RegisterResponse, SyncResponse};
use quota_protocol::{Issuer, PoolId, QuotaCommand, RegionId, SeatSet, SliceCounters, Tickets};
use region_api::wire::ConcertDefinition;
use region_api::{SeatMap, SeatMapId, Timestamp};
use reqwest::StatusCode;
use std::assert_matches;
use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};
use store::db::Db;
use store::holder;
use tests::certificates::CertificateAuthority;
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::TlsAcceptor;
use tokio_rustls::server::TlsStream;

use super::certificates::arbiter_config;

#[derive(Default)]
pub(crate) struct ArbiterState {
    pub(crate) issuer: Issuer,
    pub(crate) asks: BTreeMap<PoolId, Tickets>,
    pub(crate) recalls: BTreeMap<PoolId, SeatSet>,
    pub(crate) reports: BTreeMap<RegionId, RegionReport>,
    /// Refuses all requests.
    pub(crate) away: bool,
    /// An operator has drained the region.
    pub(crate) draining: bool,
    /// Percentages of exchanges whose request is lost, whose reply is lost, whose request is
    /// handled twice, and whose reply is delayed.
    pub(crate) faults: [u32; 4],
    /// Delays every report.
    pub(crate) round_trip: Option<Duration>,
    pub(crate) heard: u64,
    /// Reports that waited for changes, which a repetition never does.
    pub(crate) long_polls: u64,
    pub(crate) maps: BTreeMap<SeatMapId, SeatMap>,
    pub(crate) concerts: Vec<ConcertOrder>,
    pub(crate) concerts_version: u64,
    /// While set, each answer has this page, and the changes in `concerts` are still to come.
    pub(crate) earlier_page: Option<Vec<ConcertOrder>>,
    report_cursor: Option<ChangeCursor>,
    answers: AnswerTable,
}

/// The rows of answers. Each change is sent until the region has it, and no longer.
struct AnswerTable {
    rows: BTreeMap<PoolId, (Option<SliceGrant>, PoolStock)>,
    changes: ChangeLog<PoolId>,
}

impl Default for AnswerTable {
    fn default() -> Self {
        Self { rows: BTreeMap::new(), changes: ChangeLog::new(rand::random()) }
    }
}

#[derive(Clone)]
pub(crate) struct TestArbiter {
    pub(crate) state: Arc<Mutex<ArbiterState>>,
    pub(crate) authority: Arc<CertificateAuthority>,
    pub(crate) urls: Vec<String>,
}

struct TlsListener {
    listener: TcpListener,
    acceptor: TlsAcceptor,
}

impl axum::serve::Listener for TlsListener {
    type Io = TlsStream<TcpStream>;
    type Addr = SocketAddr;

    async fn accept(&mut self) -> (Self::Io, Self::Addr) {
        loop {
            let Ok((stream, from)) = self.listener.accept().await else { continue };
            if let Ok(stream) = self.acceptor.accept(stream).await {
                return (stream, from);
            }
        }
    }

    fn local_addr(&self) -> std::io::Result<Self::Addr> {
        self.listener.local_addr()
    }
}

pub(crate) fn pool(tier: &str) -> PoolId {
    format!("demo/{tier}").parse().unwrap()
}

pub(crate) fn east() -> RegionId {
    "east".parse().unwrap()
}

pub(crate) fn tickets(number: u64) -> Tickets {
    Tickets::new(number).unwrap()
}

impl TestArbiter {
    pub(crate) async fn start() -> Self {
        let authority = Arc::new(CertificateAuthority::new("test"));
        let state = Arc::new(Mutex::new(ArbiterState::default()));
        state.lock().issuer.apply(&QuotaCommand::AddRegion { region: east() });
        let mut arbiter = Self { state, authority, urls: Vec::new() };
        let routes = Router::new()
            .route("/v1/regions/{region}/sync", post(sync))
            .route("/v1/regions/{region}/register", post(register))
            .route("/v1/seat-maps/{id}", get(seat_map))
            .with_state(arbiter.clone());
        let leader = arbiter.listen(routes).await;
        let to = leader.clone();
        let elsewhere = Router::new().fallback(move |request: axum::extract::Request| {
            let to = format!("{to}{}", request.uri().path());
            async move { (StatusCode::TEMPORARY_REDIRECT, [("location", to)]).into_response() }
        });
        let follower = arbiter.listen(elsewhere).await;
        // The region first tries an address without a server, then one that is not the leader.
        arbiter.urls =
            vec!["https://127.0.0.1:1/".to_owned(), format!("{follower}/"), format!("{leader}/")];
        arbiter
    }

    async fn listen(&self, routes: Router) -> String {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let tls =
            TlsListener { listener, acceptor: TlsAcceptor::from(arbiter_config(&self.authority)) };
        tokio::spawn(async move { axum::serve(tls, routes).await });
        format!("https://{address}")
    }

    /// Defines the concert `demo`.
    pub(crate) fn define(&self, definition: &ConcertDefinition) {
        let mut state = self.state.lock();
        for tier in &definition.tiers {
            let (pool, total) = (pool(tier.tier.as_str()), tickets(tier.total));
            state.issuer.apply(&QuotaCommand::CreatePool {
                pool,
                total,
                seats: tier.seats.clone(),
            });
        }
        state.concerts = vec![ConcertOrder::new("demo".parse().unwrap(), definition.clone())];
        state.concerts_version += 1;
    }

    /// Moves the end of the sale to a later time.
    pub(crate) fn extend(&self, closes_at: Timestamp) {
        let mut state = self.state.lock();
        state.concerts[0].definition.sale_closes_at = Some(closes_at);
        state.concerts[0].reopened_at = Some(Timestamp::from_ms(2_000));
        state.concerts_version += 1;
    }

    pub(crate) fn close(&self) {
        let mut state = self.state.lock();
        state.concerts[0].closed_at = Some(Timestamp::from_ms(2_000));
        state.concerts_version += 1;
    }

    /// Grants `more` tickets of a tier to the region, if the pool has them.
    pub(crate) fn grant(&self, tier: &str, more: u64) {
        let mut state = self.state.lock();
        let granted = state.issuer.slice(&east(), &pool(tier)).granted + tickets(more);
        let epoch = state.issuer.current_registration(&east()).epoch;
        let outcome = state.issuer.apply(&QuotaCommand::GrantUpTo {
            region: east(),
            epoch,
            pool: pool(tier),
            granted,
            seats: None,
        });
        assert_matches!(outcome, CommandOutcome::Granted(_) | CommandOutcome::Ignored(_));
    }

    /// Orders the return of `more` tickets.
    pub(crate) fn request_return(&self, tier: &str, more: u64) {
        let mut state = self.state.lock();
        let returned = state.issuer.slice(&east(), &pool(tier)).accepted;
        state.asks.insert(pool(tier), returned + tickets(more));
    }

    pub(crate) fn away(&self, away: bool) {
        self.state.lock().away = away;
    }

    /// Returns the tickets in the pool, the granted and the returned tickets, and the floor.
    pub(crate) fn pool(&self, tier: &str) -> (u64, u64, u64, SliceCounters) {
        let state = self.state.lock();
        let slice = state.issuer.slice(&east(), &pool(tier));
        (
            state.issuer.pools()[&pool(tier)].unallocated.get(),
            slice.granted.get(),
            slice.accepted.get(),
            slice.floor,
        )
    }

    /// Checks the invariants between the issuer and the region's rows.
    pub(crate) async fn audit(&self, db: &Db) {
        // The region goes on working, so the smaller side of each inequality is read first.
        let accepted: BTreeMap<PoolId, Tickets> = {
            let state = self.state.lock();
            let pools = state.issuer.pools().keys();
            pools.map(|id| (*id, state.issuer.slice(&east(), id).accepted)).collect()
        };
        let rows = holder::read(db).await.unwrap().stored.rows;
        let state = self.state.lock();
        for (id, pool) in state.issuer.pools() {
            assert_eq!(invariant_conservation(&state.issuer, pool), Ok(()));
            let row = rows.get(id).map(|row| row.counters).unwrap_or_default();
            let mut slice = state.issuer.slice(&east(), id);
            slice.accepted = accepted[id];
            assert_eq!(invariant_agreement(&slice, &row), Ok(()));
        }
    }
}

impl ArbiterState {
    fn take(&mut self, body: &SyncBody) {
        self.heard += 1;
        self.long_polls += u64::from(body.wait_ms > 0);
        let Ok(Some(mut report)) = body.sync.clone().into_report() else { return };
        let span = body.report_span.unwrap();
        match span.order(self.report_cursor) {
            SpanOrder::Late | SpanOrder::Gap => return,
            SpanOrder::First => {}
            SpanOrder::Next => {
                let mut rows = self.reports.remove(&report.region).unwrap().pools;
                rows.retain(|row| report.pools.iter().all(|new| new.pool != row.pool));
                report.pools.extend(rows);
            }
        }
        self.report_cursor = Some(span.end());
        let ReportedChanges { returns: mut commands, floors: heard } =
            self.issuer.read_report(&report);
        commands.push(QuotaCommand::RaiseFloors { updates: heard });
        for command in commands {
            self.issuer.apply(&command);
        }
        self.reports.insert(report.region, report);
    }

    fn note_changes(&mut self) {
        let asked = |pool: &PoolId| self.asks.get(pool).copied().unwrap_or_default();
        let slices = self.issuer.grant_update(&east(), asked).map(|update| update.slices);
        for (id, pool) in self.issuer.pools() {
            let slice = slices.iter().flatten().find(|slice| slice.pool == *id).cloned();
            let slice = slice.map(|it| SliceGrant { recall: self.recalls.get(id).cloned(), ..it });
            let row = (slice, PoolStock::of(&self.issuer, pool));
            if self.answers.rows.insert(*id, row.clone()) != Some(row) {
                self.answers.changes.note(*id);
            }
        }
    }

    fn reply(&mut self, body: &SyncBody) -> SyncReply {
        self.note_changes();
        let (known, rows) = (body.concerts_version, &self.answers.rows);
        // Pages of one pool, so that a concert with two tiers needs several.
        let (answer_span, mut pools) = self.answers.changes.page(body.answer_cursor, 1);
        let mut sync = SyncResponse::new(&self.issuer.current_registration(&east()), None);
        sync.slices = pools.iter().filter_map(|pool| rows[pool].0.clone()).collect();
        if known != self.concerts_version {
            pools = rows.keys().copied().collect();
        }
        let changed = (known != self.concerts_version).then(|| self.concerts.clone());
        SyncReply {
            meta: meta(),
            sync,
            answer_span,
            report_cursor: self.report_cursor,
            heartbeat_ms: 100,
            draining: self.draining,
            stock: pools.iter().map(|pool| (*pool, rows[pool].1)).collect(),
            write_offs: BTreeMap::new(),
            backup_regions: BTreeMap::new(),
            concerts_version: if self.earlier_page.is_some() {
                known
            } else {
                self.concerts_version
            },
            concerts: self.earlier_page.clone().or(changed),
            operator_actions: Vec::new(),
            provider_calls: None,
        }
    }

    fn has_changes(&self, body: &SyncBody) -> bool {
        let reported = |pool: &PoolId| {
            self.reports
                .get(&east())?
                .pools
                .iter()
                .find(|row| row.pool == *pool)
                .map(|row| row.counters)
        };
        let higher = self.issuer.pools().keys().any(|pool| {
            let row = reported(pool).unwrap_or_default();
            self.issuer.slice(&east(), pool).granted > row.granted
                || self
                    .asks
                    .get(pool)
                    .is_some_and(|asked| *asked > row.returned && !row.available().is_zero())
        });
        higher || self.concerts_version != body.concerts_version
    }
}

fn meta() -> ReplyMeta {
    ReplyMeta { node: 1, term: 1, index: 1, as_of: Timestamp::from_ms(1_000) }
}

fn lost_message() -> Response {
    (StatusCode::SERVICE_UNAVAILABLE, "lost").into_response()
}

fn happens_randomly(percent: u32) -> bool {
    rand::random::<u32>() % 100 < percent
}

async fn sync(Shared(arbiter): Shared<TestArbiter>, Json(body): Json<SyncBody>) -> Response {
    let [lost_in, lost_out, twice, late] = arbiter.state.lock().faults;
    if arbiter.state.lock().away || happens_randomly(lost_in) {
        return lost_message();
    }
    if happens_randomly(late) {
        tokio::time::sleep(Duration::from_millis(rand::random::<u64>() % 60)).await;
    }
    let round_trip = arbiter.state.lock().round_trip;
    if let Some(round_trip) = round_trip {
        tokio::time::sleep(round_trip).await;
    }
    // A reply that was made before the report was handled arrives like one that was overtaken.
    let early = arbiter.state.lock().reply(&body);
    for _ in 0..=u32::from(happens_randomly(twice)) {
        arbiter.state.lock().take(&body);
    }
    let until = Instant::now() + Duration::from_millis(body.wait_ms);
    while Instant::now() < until && !arbiter.state.lock().has_changes(&body) {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    if arbiter.state.lock().away || happens_randomly(lost_out) {
        return lost_message();
    }
    let reply = if happens_randomly(late) { early } else { arbiter.state.lock().reply(&body) };
    Json(reply).into_response()
}

async fn register(
    Shared(arbiter): Shared<TestArbiter>,
    Json(body): Json<RegisterRequest>,
) -> Response {
    let [lost_in, lost_out, ..] = arbiter.state.lock().faults;
    if arbiter.state.lock().away || happens_randomly(lost_in) {
        return lost_message();
    }
    let seeds_after = body.seeds_after;
    let outcome = arbiter.state.lock().issuer.apply(&body.into_command().unwrap());
    // Pages of one seed, so that a concert with two tiers needs several.
    let answer = RegisterResponse::new(outcome, seeds_after, 1);
    if happens_randomly(lost_out) {
        return lost_message();
    }
    Json(RegisterReply { meta: meta(), answer }).into_response()
}

async fn seat_map(Shared(arbiter): Shared<TestArbiter>, Path(id): Path<SeatMapId>) -> Response {
    let json = arbiter.state.lock().maps.get(&id).map(|map| map.json().to_owned());
    json.map_or_else(lost_message, IntoResponse::into_response)
}
