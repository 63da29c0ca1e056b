//! The operators' API of one region: status, books and drain. In a standalone region it also
//! defines concerts.
//!
//! Every route but two probes needs the token of an operator whose role may use it, or a member in
//! a call of the console. The read-only token, which edges use, grants status, metrics and
//! readiness. Changes are recorded in the database with the operator's name.

use arbiter_api::RoleSet;
use arbiter_api::team::TeamMember;
use axum::Extension;
use axum::extract::rejection::QueryRejection;
use axum::extract::{MatchedPath, Query, Request, State};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use common::http::Refusal;
use http::header::CONTENT_TYPE;
use http::{Method, StatusCode};
use inventory::catalog::concert_view::ConcertView;
use queue::QueueError;
use region_api::wire::{
    AcceptBooksRequest, ArbiterContactStatus, ConcertStatus, IntakeStatus, LedgerCursor,
    NodeStatus, PoolStatus, QueueDemand, QuotaCounters, ShardStatus, TierDemand,
};
use region_api::{Code, TierNo, Timestamp};
use serde::Deserialize;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use store::holder::RegionHolderState;
use store::{concerts, ledger};

use super::route_roles::FromConsole;
use crate::app::AppState;
use crate::concerts::lookup::{find_concert, parse_concert_name};
use crate::health::readiness_response;
use crate::limits::{QUEUE_DEMAND_PAGE, QUEUE_DEMAND_READ_MAX};
use crate::metrics;
use crate::requests::credentials::{OperatorName, TokenRole};
use crate::requests::handler_helpers::{PathParam, json_response};

/// Largest body of a `PUT` that has no limit of its own, bytes: a page of ticket copies.
const PUT_BODY_MAX_BYTES: usize = 128 * 1024;
/// Routes that the read-only token grants: the state of the region, not its books.
const READER_PATHS: [&str; 3] = ["/v1/status", "/metrics", "/readyz"];
/// Routes that need no token. The public port gives the same answers.
const PROBE_PATHS: [&str; 2] = ["/healthz", "/servingz"];

/// Authenticates a request to the operators' port, then reads its body.
pub(crate) async fn authorize_request(
    State(app): State<Arc<AppState>>,
    mut request: Request,
    next: Next,
) -> Result<Response, Refusal> {
    let is_read = matches!(*request.method(), Method::GET | Method::HEAD);
    if is_read && PROBE_PATHS.contains(&request.uri().path()) {
        return Ok(next.run(request).await);
    }
    let reads = is_read && READER_PATHS.contains(&request.uri().path());
    let member = request.extensions().get::<FromConsole>().and_then(|call| call.member.clone());
    match (member, app.credentials.token_role(request.headers()).cloned()) {
        (Some(named), _) => {
            let member = accept_member(&app, &named).await?;
            super::route_roles::check_member(&member, &request)?;
            request.extensions_mut().insert(member.roles);
            request.extensions_mut().insert(OperatorName(member.name.as_str().into()));
            request.extensions_mut().insert(member);
        }
        (_, Some(TokenRole::Operator(operator, role))) => {
            super::route_roles::check_role(role, &request)?;
            request.extensions_mut().insert(RoleSet::from(role));
            request.extensions_mut().insert(operator);
        }
        // Without the delay for guessers, which the console would report as an outage.
        _ if request.extensions().get::<FromConsole>().is_some() => {
            return Err(Refusal::new(Code::Unauthenticated, "an operator's token is required"));
        }
        (_, Some(TokenRole::Reader)) if reads => {}
        (_, Some(TokenRole::Reader)) => {
            let detail = "this token only grants read access to the status";
            return Err(Refusal::new(Code::Forbidden, detail));
        }
        (_, Some(TokenRole::Door) | None) => {
            return Err(app.credentials.refuse(&request.into_parts().0).await);
        }
    }
    let (parts, body) = request.into_parts();
    let route = parts.extensions.get::<MatchedPath>().map_or("", MatchedPath::as_str);
    let max_bytes = match (&parts.method, route) {
        (&Method::PUT, "/v1/seat-maps/{sha256}" | "/v1/continuation") => {
            region_api::limits::SEAT_MAP_MAX_BYTES
        }
        (&Method::PUT, "/v1/concerts/{concert}") | (_, "/v1/concerts/{concert}/seat-moves") => {
            region_api::limits::SEATED_DEFINITION_MAX_BYTES
        }
        (_, "/v1/pictures") => region_api::limits::PICTURE_UPLOAD_MAX_BYTES,
        (&Method::PUT, _) => PUT_BODY_MAX_BYTES,
        _ => region_api::limits::BODY_MAX_BYTES,
    };
    let body = app.admission.bodies.read_body(body, max_bytes).await?;
    let is_definition = parts.method == Method::PUT && route == "/v1/concerts/{concert}";
    if is_definition
        && body.len() > PUT_BODY_MAX_BYTES
        && !region_api::wire::ConcertDefinition::may_name_seat_map(&body)
    {
        return Err(crate::requests::admission::too_large(PUT_BODY_MAX_BYTES));
    }
    Ok(next.run(Request::from_parts(parts, body.into())).await)
}

/// The member of a relayed call, as this node knows it.
async fn accept_member(app: &AppState, named: &TeamMember) -> Result<TeamMember, Refusal> {
    if !app.config.admin.accept_members {
        let detail =
            "a node there accepts no members: its file needs `admin.accept_members = true`";
        return Err(Refusal::new(Code::Forbidden, detail));
    }
    let member = app.team.find(named).await?;
    if app.credentials.has_name(&member.name) {
        let detail = format!("a token there has your name: invite {} under another", member.name);
        return Err(Refusal::new(Code::Forbidden, detail));
    }
    Ok(member)
}

/// `POST /v1/concerts/{concert}/accept-books`
pub(crate) async fn accept_books(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    PathParam(concert): PathParam,
    body: Bytes,
) -> Result<Response, Refusal> {
    let concert = parse_concert_name(&concert)?;
    let request: AcceptBooksRequest = region_api::body::parse(&body)?;
    let row = concerts::load(&app.db, &concert).await?;
    let row = row.ok_or_else(|| Refusal::not_found("concert"))?;
    if !app.services.arbiter_lease.is_standalone() {
        let holder = store::holder::read_registration(&app.db).await?.holder();
        if let Some(why) = holder.halted().filter(|_| !holder.is_continuing()) {
            return Err(Refusal::new(Code::Conflict, format!("the region is halted: {why}")));
        }
    }
    let operator = format!("{operator}: {}", request.reason);
    let commit_seq = app.services.accept_database(&row, &operator).await?;
    app.catalog.refresh_now().await;
    Ok(json_response(
        StatusCode::OK,
        &serde_json::json!({ "concert": concert, "commit_seq": commit_seq }),
    ))
}

/// Query parameters of the ledger.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct LedgerQuery {
    concert: String,
    after: Option<String>,
    #[serde(default)]
    snapshot: bool,
}

/// `GET /v1/ledger?concert=&after=&snapshot=`
pub(crate) async fn get_ledger(
    State(app): State<Arc<AppState>>,
    Extension(role): Extension<RoleSet>,
    page: Result<Query<LedgerQuery>, QueryRejection>,
) -> Result<Response, Refusal> {
    let Query(page) = page.map_err(|error| Refusal::invalid("query", error.body_text()))?;
    let concert = parse_concert_name(&page.concert)?;
    if page.snapshot {
        if page.after.is_some() {
            return Err(Refusal::invalid("after", "cannot be combined with `snapshot`"));
        }
        return super::ledger_snapshot::stream_pages(&app, concert, role).await;
    }
    let after = match page.after.as_deref() {
        None | Some("") => LedgerCursor::start(),
        Some(text) => text
            .parse::<LedgerCursor>()
            .map_err(|error| Refusal::new(Code::InvalidRequest, format!("{error}")))?,
    };
    let most = region_api::limits::LEDGER_PAGE_ROWS_MAX as u32;
    let mut page = ledger::load_page(&app.db, &concert, &after, most).await?;
    page.state.installation = app.keys.load().installation_id();
    role.hide_codes(&mut page.state.definition);
    Ok(json_response(StatusCode::OK, &page))
}

/// `POST /v1/drain`
pub(crate) async fn start_draining(State(app): State<Arc<AppState>>) -> Response {
    set_draining(&app, true)
}

/// `POST /v1/resume`
pub(crate) async fn stop_draining(State(app): State<Arc<AppState>>) -> Response {
    set_draining(&app, false)
}

fn set_draining(app: &AppState, draining: bool) -> Response {
    if app.draining.swap(draining, Ordering::Relaxed) != draining {
        tracing::info!(draining, "node.drain_changed");
    }
    json_response(StatusCode::OK, &serde_json::json!({ "draining": draining }))
}

/// `GET /metrics`
pub(crate) async fn get_metrics(State(app): State<Arc<AppState>>) -> Response {
    app.admission.metrics.inflight.set(app.admission.inflight() as f64);
    let overload = app.admission.overload_level() as u8;
    ::metrics::gauge!("boxoffice_overload_level").set(f64::from(overload));
    let draws = running_draws(&app).await;
    let concerts = metrics::render_once(|| {
        draws.iter().for_each(metrics::record_draw);
        app.services.setting_findings().into_iter().for_each(metrics::record_finding);
        app.findings().iter().for_each(metrics::record_urgent);
        app.backups.record_metrics();
        for view in app.catalog.reported() {
            metrics::record_concert(&view.parts().concert.concert, &view);
        }
    });
    let text = metrics::render() + &app.admission.metrics.render_routes() + &concerts;
    ([(CONTENT_TYPE, "text/plain; version=0.0.4")], text).into_response()
}

/// Empty while the database is away.
async fn running_draws(app: &AppState) -> Vec<region_api::wire::DrawStatus> {
    if app.outage_watch.is_database_lost() {
        return Vec::new();
    }
    let draws = inventory::draws::status::load_running(&app.db, &app.config.region);
    let draws = tokio::time::timeout(crate::limits::DRAW_METRICS_TIMEOUT, draws).await;
    draws.ok().and_then(Result::ok).unwrap_or_default()
}

/// `GET /readyz`, with server addresses and errors, which the public route leaves out.
pub(crate) async fn get_readiness(State(app): State<Arc<AppState>>) -> Response {
    readiness_response(readiness_problems(&app))
}

fn readiness_problems(app: &AppState) -> Vec<String> {
    app.readiness_problems().iter().map(ToString::to_string).collect()
}

/// Query parameters of the status.
#[derive(Deserialize)]
pub(crate) struct StatusQuery {
    concert: Option<String>,
}

/// `GET /v1/status?concert=`
pub(crate) async fn get_status(
    State(app): State<Arc<AppState>>,
    query: Result<Query<StatusQuery>, QueryRejection>,
) -> Result<Response, Refusal> {
    let Query(query) = query.map_err(|error| Refusal::invalid("query", error.body_text()))?;
    let views = match query.concert {
        Some(concert) => Vec::from_iter(app.catalog.find(&concert).await?),
        None => app.catalog.reported(),
    };
    let mut concerts: Vec<_> = views.iter().map(|view| concert_status(&app, view)).collect();
    concerts.sort_by(|a, b| a.concert.cmp(&b.concert));
    let missing = readiness_problems(&app);
    let own = app.services.arbiter_lease.holder_state();
    let roles = app.config.roles.iter().map(|role| format!("{role:?}").to_lowercase()).collect();
    Ok(json_response(
        StatusCode::OK,
        &NodeStatus {
            region: app.config.region.clone(),
            node: format!("{} pid {}", app.config.public.listen, std::process::id()),
            version: env!("CARGO_PKG_VERSION").to_owned(),
            roles,
            allocating: app.allocator.is_active(),
            draining: app.is_draining(),
            ready: missing.is_empty(),
            missing,
            warnings: app.warnings(),
            findings: app.findings(),
            identity: Some(app.database_identity),
            last_arbiter_contact: own
                .as_ref()
                .and_then(|own| own.last_contact_ms)
                .map(Timestamp::from_ms),
            arbiter: arbiter_contact_status(&app, own.as_ref()),
            backup: app.backups.status(),
            intake: intake_status(&app),
            concerts,
            other_concerts: app.catalog.tickets_on_sale_except(&views),
            as_of: Timestamp::from_ms(app.catalog.now_ms()),
        },
    ))
}

/// How full the region's queue is.
fn intake_status(app: &AppState) -> IntakeStatus {
    IntakeStatus {
        queue: app.catalog.waiting(),
        queue_max: app.config.intake.queue_max,
        capacity_per_s: app.config.intake.capacity_per_s,
        refused: app.refused_joins.load(Ordering::Relaxed),
    }
}

/// The region's connection to its arbiters. `None` in a standalone region.
fn arbiter_contact_status(
    app: &AppState,
    own: Option<&RegionHolderState>,
) -> Option<ArbiterContactStatus> {
    let lease = &app.services.arbiter_lease;
    if lease.is_standalone() {
        return None;
    }
    let link = lease.link_status();
    let registration = own.and_then(|own| own.stored.registration);
    Some(ArbiterContactStatus {
        connected: link.connected,
        leader_url: link.leader_url,
        last_contact: own.and_then(|own| own.last_contact_ms).map(Timestamp::from_ms),
        incarnation: own.map_or(0, |own| own.stored.incarnation.get()),
        epoch: registration.map_or(0, |registration| registration.epoch.get()),
        identity: own.map(|own| own.stored.identity.to_string()),
        registered: lease.is_registered(),
        autonomy_left_ms: lease.autonomy_left_ms(),
        holding: app.services.may_allocate(),
        halted: own.and_then(|own| own.halted_text.clone()),
    })
}

fn concert_status(app: &AppState, view: &ConcertView) -> ConcertStatus {
    let parts = view.parts();
    let (row, snapshot) = (&parts.concert, &parts.snapshot);
    let lost = |shard: u16| {
        let of_shard = snapshot
            .generations
            .iter()
            .filter(move |g| g.shard == shard && g.survived_seq.is_some());
        of_shard.map(|generation| generation.generation).collect()
    };
    let shards = parts.shards.iter().enumerate().map(|(no, shard)| ShardStatus {
        shard: no as u16,
        generation: shard.generation,
        cursor_seq: shard.cursor_seq,
        tail_seq: shard.tail_seq,
        lost_generations: lost(no as u16),
    });
    let signed = |number: u64| i64::try_from(number).unwrap_or(i64::MAX);
    let mut pools = Vec::new();
    for stock in &snapshot.stock {
        let Some((tier, _)) = view.tier(stock.tier) else { continue };
        pools.push(PoolStatus {
            tier: tier.clone(),
            columns: QuotaCounters {
                granted: signed(stock.granted),
                returned: signed(stock.returned),
                held_in: signed(stock.held_in),
                released: signed(stock.released),
                sold: signed(stock.sold),
                refunded: signed(stock.refunded),
            },
            sales_to_roll_up: signed(stock.sales_to_roll_up),
            held: signed(stock.held()),
            available: signed(stock.available()),
        });
    }
    ConcertStatus {
        concert: row.concert.clone(),
        state: view.state(app.catalog.now_ms()),
        version: signed(row.version),
        commit_seq: signed(snapshot.commit_seq),
        halted: snapshot.halted.clone(),
        allocating: app.allocator.decides(row.concert_id),
        queued: view.waiting(),
        deferred_queue: snapshot.deferred_queue.count,
        shards: shards.collect(),
        pools,
    }
}

/// Query parameters of the queue's demand.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct QueueQuery {
    concert: String,
}

/// Demand counted so far, with the number of entries that were read for it.
#[derive(Default)]
struct DemandCount {
    read: usize,
    requests: u64,
    cut_short: bool,
    /// By tiers: the number of requests, and the smallest quantity that one of them accepts.
    demand: BTreeMap<Vec<TierNo>, (u64, u64)>,
}

impl DemandCount {
    fn add(&mut self, tiers: &[u8], need: u16, added: u64) {
        let (requests, least) = self.demand.entry(tiers.to_vec()).or_insert((0, need.into()));
        (*requests, *least) = (*requests + added, u64::from(need).min(*least));
        self.requests += added;
    }
}

/// `GET /v1/queue?concert=`: the demand of all undecided queue entries, per set of tiers. Lets
/// `ops verify` detect unsold tickets that are stranded in a region without demand. Reads the
/// entries from Redis, and those of the deferred queue whose buyers are there.
pub(crate) async fn get_queue_demand(
    State(app): State<Arc<AppState>>,
    query: Result<Query<QueueQuery>, QueryRejection>,
) -> Result<Response, Refusal> {
    let Query(QueueQuery { concert }) =
        query.map_err(|error| Refusal::invalid("query", error.body_text()))?;
    let concert = parse_concert_name(&concert)?;
    let view = find_concert(&app, concert.as_str()).await?;
    let mut count = DemandCount::default();
    for generation in inventory::fencing::generations::sql::load(&app.db, view.concert_id()).await?
    {
        let to = generation.survived_seq.unwrap_or(u64::MAX);
        let of = (generation.shard, generation.generation);
        let counted =
            count_generation(&app, &view, of, (generation.cursor_seq, to), &mut count).await;
        counted.map_err(|error| Refusal::new(Code::Unavailable, error.to_string()))?;
    }
    let deferred_queue =
        inventory::allocator::deferred_queue::load_groups(&app.db, view.concert_id()).await?;
    for group in deferred_queue.iter().filter(|group| group.requests > 0) {
        count.add(&group.tiers, group.min_quantity, group.requests);
    }

    let demand = |(tiers, (requests, least))| TierDemand { tiers, requests, least };
    let answer = QueueDemand {
        concert,
        region: app.config.region.clone(),
        requests: count.requests,
        complete: !count.cut_short,
        by_tiers: count.demand.into_iter().map(demand).collect(),
    };
    Ok(json_response(StatusCode::OK, &answer))
}

async fn count_generation(
    app: &AppState,
    view: &ConcertView,
    (shard, generation): (u16, u16),
    (mut after, to): (u64, u64),
    count: &mut DemandCount,
) -> Result<(), QueueError> {
    loop {
        let entries = app
            .services
            .queue
            .read_entries(view.queue(), shard, generation, after, QUEUE_DEMAND_PAGE)
            .await?;
        // A page may reach beyond `to`, so the end of the page decides whether to go on.
        let Some(end) = entries.last().map(|entry| entry.entry.sequence()) else { return Ok(()) };
        let last = entries.len() < QUEUE_DEMAND_PAGE || end >= to;
        for entry in entries.into_iter().filter(|entry| entry.entry.sequence() <= to) {
            let need = sale::early_rejection::min_quantity(
                entry.item.quantity.into(),
                entry.item.any_quantity,
            );
            // Rejected and cancelled entries stay in the queue until the cursor passes them.
            let rejected = view.range_rejection_for(entry.entry, need, &entry.item.tiers).is_some();
            if rejected || view.parts().cancelled.contains(&entry.entry) {
                continue;
            }
            count.add(&entry.item.tiers, need, 1);
        }
        if last {
            return Ok(());
        }
        after = end;
        count.read += QUEUE_DEMAND_PAGE;
        if count.read >= QUEUE_DEMAND_READ_MAX {
            count.cut_short = true;
            return Ok(());
        }
    }
}
