//! The routes for regions: registration, heartbeats and free seats. A region may use them only for
//! itself.

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use arbiter_api::{
    CertificateRole, RegisterReply, ReplyMeta, SyncBody, SyncReply,
    free_seats::FreeSeats,
    limits::{POOLS_PER_PAGE_MAX, REGION_BODY_MAX_BYTES},
};
use arbiter_common::{
    body::{self, PathSegments},
    seat_reads::read_free_seats,
};
use arbiter_raft::raft::LogPosition;
use arbiter_state::{
    log_entry::EntryPayload,
    state::{EntryOutcome, POOL},
};
use axum::{Extension, Json, body::Body, extract::State};
use quota_protocol::{
    ConcertId, RegionId, SeatSet,
    wire::{RegisterRequest, RegisterResponse},
};
use region_api::{Code, InvalidField, Timestamp, body::Checked};
use serde::Deserialize;

use super::{ApiContext, Refusal, auth::AuthenticatedRole};
use crate::{
    limits::HELD_SEATS_WAIT,
    node::{ReadConsistency, RegionHeartbeat, RegionKnowledge},
};

#[derive(Deserialize)]
#[serde(transparent)]
struct RegisterBody(RegisterRequest);

impl Checked for RegisterBody {
    /// `RegisterRequest::into_command` does the other checks.
    fn check(&self) -> Result<(), InvalidField> {
        if self.0.register.database.iter().any(|own| own.rows.len() > POOLS_PER_PAGE_MAX) {
            let message = format!("at most {POOLS_PER_PAGE_MAX} in one page");
            return Err(InvalidField::new("register.database.rows", message));
        }
        Ok(())
    }
}

/// The region in the path, if the client's certificate is of the same region.
pub(super) fn authorized_region(
    role: &CertificateRole,
    path: &PathSegments,
) -> Result<RegionId, Refusal> {
    let region: RegionId = path.get(0, "region")?;
    if *role != CertificateRole::Region(region) {
        let detail = format!("your certificate says {role}; this is for region {region}");
        return Err(Refusal::new(Code::Forbidden, detail));
    }
    if region.as_str() == POOL {
        return Err(Refusal::invalid("region", "no region can be called `pool`"));
    }
    Ok(region)
}

/// `POST /v1/regions/{region}/register`
pub(super) async fn register(
    State(context): State<Arc<ApiContext>>,
    Extension(AuthenticatedRole(role)): Extension<AuthenticatedRole>,
    path: PathSegments,
    body: Body,
) -> Result<Json<RegisterReply>, Refusal> {
    let region = authorized_region(&role, &path)?;
    let RegisterBody(request) = body::parse(body, REGION_BODY_MAX_BYTES).await?;
    if request.register.region != region {
        return Err(Refusal::invalid("register.region", format!("is not {region}")));
    }
    let (seeds_after, is_new) = (request.seeds_after, request.register.database.is_none());
    let command = request.into_command().map_err(|error| Refusal::invalid("register", error))?;
    if is_new {
        let must_keep = context.node.read(ReadConsistency::Linearizable, move |view| {
            view.state().must_keep_backup_plan(&region)
        });
        if must_keep.await? {
            context.node.propose(EntryPayload::KeepBackupRegions {}).await?;
        }
    }
    let (at, applied) = context.node.propose(EntryPayload::Quota(vec![command])).await?;
    let EntryOutcome::Quota(mut outcomes) = applied.outcome else {
        return Err(Refusal::new(Code::Internal, "no outcome"));
    };
    let answer = outcomes.pop().map_or(RegisterResponse::ReadAgain, |outcome| {
        RegisterResponse::new(outcome, seeds_after, POOLS_PER_PAGE_MAX)
    });
    Ok(Json(RegisterReply { meta: meta(&context, at), answer }))
}

/// This arbiter and the position of an entry that it has applied.
pub(super) fn meta(context: &ApiContext, at: LogPosition) -> ReplyMeta {
    let now = std::time::SystemTime::now().into();
    ReplyMeta {
        node: context.node.status().id,
        term: at.term,
        index: at.index,
        as_of: Timestamp::from_datetime(now),
    }
}

/// `POST /v1/regions/{region}/sync`
pub(super) async fn sync(
    State(context): State<Arc<ApiContext>>,
    Extension(AuthenticatedRole(role)): Extension<AuthenticatedRole>,
    path: PathSegments,
    body: Body,
) -> Result<Json<SyncReply>, Refusal> {
    let region = authorized_region(&role, &path)?;
    let body: SyncBody = body::parse(body, REGION_BODY_MAX_BYTES).await?;
    let SyncBody { sync, report_span, wait_ms, provider_calls, waiting_buyers, .. } = body;
    if sync.region != region {
        return Err(Refusal::invalid("sync.region", format!("is not {region}")));
    }
    let knows = RegionKnowledge {
        incarnation: sync.incarnation,
        epoch: sync.epoch,
        identity: sync.identity,
        answer_cursor: body.answer_cursor,
        concerts_incarnation: body.concerts_incarnation,
        concerts_version: body.concerts_version,
    };
    let report = sync.into_report().map_err(|error| Refusal::invalid("sync", error))?;
    let wait = Duration::from_millis(wait_ms.min(context.heartbeat_ms));
    let wait_until = (wait_ms > 0).then(|| Instant::now() + wait);
    let heartbeat = RegionHeartbeat {
        region,
        report,
        knows,
        report_span,
        provider_calls,
        waiting_buyers,
        wait_until,
    };
    let reply = context.node.heartbeat(heartbeat).await?;
    Ok(Json(SyncReply {
        meta: reply.meta,
        sync: reply.pools.answer,
        answer_span: reply.pools.span,
        report_cursor: reply.report_cursor,
        heartbeat_ms: context.heartbeat_ms,
        draining: reply.draining,
        stock: reply.pools.stock,
        write_offs: reply.write_offs,
        backup_regions: reply.backup_regions,
        concerts_version: reply.concerts_version,
        concerts: reply.concerts,
        operator_actions: reply.operator_actions,
        provider_calls: reply.provider_calls,
    }))
}

/// `GET /v1/regions/{region}/free-seats/{concert}`
pub(super) async fn show_free_seats(
    State(context): State<Arc<ApiContext>>,
    Extension(AuthenticatedRole(role)): Extension<AuthenticatedRole>,
    path: PathSegments,
) -> Result<Json<FreeSeats>, Refusal> {
    authorized_region(&role, &path)?;
    let concert = path.get(1, "concert")?;
    let mut seats = read_free_seats(&*context, concert).await?;
    let needs_holds = seats.tiers.values().any(|it| it.awaited_run.is_some());
    if needs_holds && let Some(held) = ask_for_held_seats(&context, concert).await {
        seats.tiers.values_mut().for_each(|tier| tier.judge_wait(&held));
    }
    Ok(Json(seats))
}

/// Reports do not tell held seats from sold ones. `None` if a region does not answer in time.
async fn ask_for_held_seats(context: &ApiContext, concert: ConcertId) -> Option<SeatSet> {
    let regions = context.console.nodes.recent().into_keys().collect();
    let answers = context.console.memory.taken_seats.ask(concert, &regions, HELD_SEATS_WAIT).await;
    let is_complete = !regions.is_empty() && regions.iter().all(|it| answers.contains_key(it));
    is_complete.then(|| answers.values().fold(SeatSet::EMPTY, |all, it| all.union(&it.held)))
}
