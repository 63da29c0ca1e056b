//! The routes that read: quota, regions, members and a backup. Reads are linearizable;
//! with `?stale=true` any arbiter answers from its present state.

use std::{collections::BTreeMap, sync::Arc};

use arbiter_api::{
    AppliedMove, ClusterMember, ClusterView, MemberRole, QuotaView, RegionOverview, RegionQuota,
    RegionsView, ReplyMeta, TicketPlace, TierQuota,
    continuation::RegionRooms,
    server_findings::{CertificateReserve, judge_disk},
};
use arbiter_common::{body::PathSegments, view::unsold};
use arbiter_state::log_entry::MemberAddress;
use axum::{
    Json,
    extract::{Query, State, rejection::QueryRejection},
};
use quota_protocol::{
    ConcertId, PoolId, RegionId, Tickets,
    issuer::{Pool, RegionRecord, RegionState},
    sold_out,
};
use region_api::{Code, ConcertName};
use serde::Deserialize;

use super::{ApiContext, Refusal};
use crate::{
    backup::StateBackup,
    node::{KnownLeader, NodeView, ReadConsistency},
};

/// The query of all reads.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ReadQuery {
    #[serde(default)]
    stale: bool,
}

pub(super) type ReadQueryResult = Result<Query<ReadQuery>, QueryRejection>;

pub(super) fn consistency(query: ReadQueryResult) -> Result<ReadConsistency, Refusal> {
    let Query(ReadQuery { stale }) =
        query.map_err(|error| Refusal::invalid("query", error.body_text()))?;
    Ok(if stale { ReadConsistency::Stale } else { ReadConsistency::Linearizable })
}

/// `GET /v1/quota/{concert}`
pub(super) async fn quota(
    State(context): State<Arc<ApiContext>>,
    path: PathSegments,
    query: ReadQueryResult,
) -> Result<Json<QuotaView>, Refusal> {
    let concert: ConcertId = path.get(0, "concert")?;
    let read = context.node.read(consistency(query)?, move |view| quota_view(view, &concert));
    let not_found = || Refusal::new(Code::NotFound, format!("there is no concert {concert}"));
    Ok(Json(read.await?.ok_or_else(not_found)?))
}

fn quota_view(view: &NodeView<'_>, concert: &ConcertId) -> Option<QuotaView> {
    let order = view.state().concert(concert)?;
    let tiers =
        order.totals().filter_map(|(id, _)| Some(tier_quota(view, &id, &*view.state().pool(&id)?)));
    let place = |region: Option<RegionId>| region.map_or(TicketPlace::Pool, TicketPlace::Region);
    let moves = view.leader().moves().filter(|made| made.pool.concert == *concert);
    let moves = moves.map(|made| AppliedMove {
        at: view.timestamp(made.at_ms),
        tier: made.pool.tier,
        from: place(made.from),
        to: place(made.to),
        tickets: made.tickets,
        who: made.operator.clone().unwrap_or_else(|| "policy".to_owned()),
    });
    Some(QuotaView {
        meta: view.meta(),
        concert: ConcertName::new(concert.as_str()).ok()?,
        tiers: tiers.collect(),
        moves: moves.collect(),
    })
}

fn tier_quota(view: &NodeView<'_>, id: &PoolId, pool: &Pool) -> TierQuota {
    let issuer = view.state().issuer();
    let mut quarantined = Tickets::ZERO;
    let mut regions = BTreeMap::new();
    for (region, known) in issuer.regions() {
        let slice = pool.slices.get(region).copied().unwrap_or_default();
        let report = view.leader().row(region, id);
        let row = report.map_or(slice.floor, |report| report.counters);
        let silent = view.is_silent(region) && known.identity.is_some();
        if silent && known.state != RegionState::WrittenOff {
            quarantined += unsold(&slice);
        }
        let quota = RegionQuota {
            granted: slice.granted,
            returned: slice.accepted,
            held: row.held(),
            sold: row.sold,
            refunded: row.refunded,
            available: row.available(),
            queue: report.map(|report| report.demand.queued).unwrap_or_default(),
            last_report: view.last_report(region),
            silent,
            state: known.state,
        };
        regions.insert(*region, quota);
    }
    TierQuota {
        tier: id.tier,
        total: pool.total,
        pool: pool.unallocated,
        frozen: pool.frozen,
        forgotten: pool.forgotten.as_ref().map(ToString::to_string),
        quarantined,
        sold_out: sold_out::availability_of(issuer, pool) == sold_out::PoolAvailability::SoldOut,
        regions,
        channels: view.state().channels().tiers.get(id).cloned().unwrap_or_default(),
        gate_capacity: view
            .state()
            .concert(&id.concert)
            .and_then(|it| it.definition.gate_capacity()),
        seats: pool.seats.clone(),
    }
}

/// `GET /v1/regions`
pub(super) async fn regions(
    State(context): State<Arc<ApiContext>>,
    query: ReadQueryResult,
) -> Result<Json<RegionsView>, Refusal> {
    let read = context.node.read(consistency(query)?, |view| {
        let regions = view.state().issuer().regions().iter();
        let regions = regions.map(|(region, known)| region_status(view, region, known));
        RegionsView { meta: view.meta(), regions: regions.collect() }
    });
    Ok(Json(read.await?))
}

fn region_status(view: &NodeView<'_>, region: &RegionId, known: &RegionRecord) -> RegionOverview {
    let issuer = view.state().issuer();
    let unsold = issuer.pools().iter().filter_map(|(id, pool)| {
        let unsold = unsold(pool.slices.get(region)?);
        (!unsold.is_zero() && known.state != RegionState::WrittenOff).then_some((*id, unsold))
    });
    let plan = view.state().backup_plan();
    RegionOverview {
        region: *region,
        state: known.state,
        epoch: known.epoch,
        identity: known.identity,
        last_report: view.last_report(region),
        silent: view.is_silent(region),
        awaited: issuer.recovering().is_some_and(|awaited| awaited.contains(region)),
        behind: view.leader().behind(issuer, region).map(|behind| behind.to_string()),
        unsold: unsold.collect(),
        fenced: known.fenced.clone(),
        written_off_at: view.state().write_offs().get(region).map(|write_off| write_off.at),
        backup_region: plan.backup_of(region),
        heir: plan.heir_of(region),
        released_standbys: view.state().released_standbys(region),
    }
}

/// `GET /v1/regions/{region}/continuation`
pub(super) async fn rooms(
    State(context): State<Arc<ApiContext>>,
    path: PathSegments,
) -> Result<Json<RegionRooms>, Refusal> {
    let region: RegionId = path.get(0, "region")?;
    let read = context.node.read(ReadConsistency::Linearizable, move |view| {
        let issuer = view.state().issuer();
        let (incarnation, epoch) = (issuer.incarnation(), issuer.regions().get(&region)?.epoch);
        let mut rooms = RegionRooms { incarnation, epoch, concerts: BTreeMap::new() };
        for (id, pool) in issuer.pools() {
            let room = issuer.room(&region, id, pool);
            rooms.concerts.entry(id.concert).or_default().insert(id.tier, room);
        }
        Some(rooms)
    });
    let not_found = || Refusal::new(Code::NotFound, format!("there is no region {region}"));
    Ok(Json(read.await?.ok_or_else(not_found)?))
}

/// `GET /v1/cluster`
pub(super) async fn cluster(
    State(context): State<Arc<ApiContext>>,
    query: ReadQueryResult,
) -> Result<Json<ClusterView>, Refusal> {
    let leader = context.node.status().leader.clone();
    let read = context.node.read(consistency(query)?, move |view| cluster_view(view, &leader));
    let mut view = read.await?;

    let disk = common::disks::DiskSpace::measure(&context.data_dir);
    view.findings.extend(disk.and_then(|disk| judge_disk(disk.free_ratio, disk.text)));
    for (name, remaining_s) in common::certificates::expiring() {
        let is_public = context.console_certificate.as_deref() == Some(name.as_ref());
        let reserve =
            if is_public { CertificateReserve::PUBLIC } else { CertificateReserve::INTERNAL };
        view.findings.extend(reserve.judge(&name, remaining_s));
    }
    Ok(Json(view))
}

fn cluster_view(view: &NodeView<'_>, known_leader: &Option<KnownLeader>) -> ClusterView {
    let (driver, state) = (view.driver(), view.state());
    let members = driver.members();
    let leader = Some(driver.leader()).filter(|leader| *leader != 0);
    let role = |id: u64| match leader == Some(id) {
        true => MemberRole::Leader,
        false => MemberRole::Follower,
    };
    let address = |id: u64| {
        let leader = known_leader.as_ref().filter(|leader| leader.id == id);
        let recorded = state.members().get(&id).cloned();
        recorded.or_else(|| leader.and_then(|leader| leader.address.clone()))
    };
    let member = |(id, role): (u64, MemberRole)| {
        let (address, operator_url) = match address(id) {
            Some(MemberAddress { peer_url, operator_url }) => (peer_url, operator_url),
            None => (String::new(), String::new()),
        };
        let seen = state.member_disks().contains_key(&id);
        ClusterMember { id, address, operator_url, role, matched: driver.matched(id), seen }
    };
    let voters = members.voters.iter().map(|id| (*id, role(*id)));
    let learners = members.learners.iter().map(|id| (*id, MemberRole::Learner));
    let issuer = state.issuer();
    let behind = issuer.regions().keys().filter_map(|region| {
        view.leader().behind(issuer, region).map(|behind| (*region, behind.to_string()))
    });
    ClusterView {
        meta: view.meta(),
        leader,
        incarnation: issuer.incarnation(),
        awaited: issuer.recovering().map(|awaited| awaited.iter().copied().collect()),
        awaited_channels: state.channels().awaited.iter().copied().collect(),
        forgotten: issuer.forgotten().map(ToString::to_string),
        behind: behind.collect(),
        findings: Vec::new(),
        members: voters.chain(learners).map(member).collect(),
    }
}

/// `GET /v1/backup`
pub(super) async fn backup(
    State(context): State<Arc<ApiContext>>,
) -> Result<Json<StateBackup>, Refusal> {
    let (meta, snapshot) = read_snapshot(&context).await?;
    sign_backup(&context, meta, &snapshot)
}

pub(super) async fn read_snapshot(context: &ApiContext) -> Result<(ReplyMeta, Vec<u8>), Refusal> {
    // Raft waits while the closure runs, so the snapshot is hashed afterwards.
    let read = context
        .node
        .read(ReadConsistency::Linearizable, |view| (view.meta(), view.state().to_json()));
    Ok(read.await?)
}

pub(super) fn sign_backup(
    context: &ApiContext,
    meta: ReplyMeta,
    snapshot: &[u8],
) -> Result<Json<StateBackup>, Refusal> {
    let signed = StateBackup::of(meta, snapshot).signed(&context.certificates.load_full().key);
    let signed = signed.map_err(|error| Refusal::new(Code::Internal, error.to_string()))?;
    Ok(Json(signed))
}
