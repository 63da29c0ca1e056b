//! Copies the arbiters' concert definitions into this region's database: creates, changes,
//! pauses, closes, reopens and cancels concerts. New quota rows are empty; tickets arrive through
//! grants. The sync task calls it.
//!
//! A [`ConcertOrder`] is the arbiters' record of one concert: its definition and its state.
//!
//! Invariant: applying a concert order again changes nothing.

use arbiter_api::ConcertOrder;
use arbiter_api::concerts::needs_pools;
use quota_protocol::ConcertId;
use region_api::body::Checked as _;
use region_api::{ConcertName, Timestamp};
use std::time::Instant;
use store::concerts::{self, PutConcertError, draft_tiers, settlement};
use store::db::{Db, DbError};
use store::holder;

use super::limits::{CONCERTS_PER_EXCHANGE_MIN, CONCERTS_TIME_MAX, QUEUES_PER_PAGE_MAX};
use crate::draws;
use crate::fencing::generations;
use crate::fencing::services::RegionServices;

/// Author of the changes in the audit log. An order may result from commands of several operators,
/// which have rows of their own.
const CHANGED_BY: &str = "arbiters";

/// How far a page of orders was applied.
pub(super) struct AppliedOrders {
    pub(super) count: usize,
    /// Concerts among these that were locked. Their orders have to be applied again.
    pub(super) busy: Vec<ConcertId>,
}

/// Applies the first concert orders of a page. Leaves the others for the next exchange, so that
/// grants do not wait long. Logs and skips an order that is refused.
pub(super) async fn apply_orders(
    services: &RegionServices,
    shards: u16,
    orders: &[ConcertOrder],
) -> Result<AppliedOrders, DbError> {
    let (db, began) = (&services.db.reserved(), Instant::now());
    let existing = holder::existing_concerts(db, orders).await?;
    let is_new = |order: &ConcertOrder| {
        !existing.contains(&order.concert)
            && ConcertName::new(order.concert.as_str()).is_ok()
            && order.definition.check().is_ok()
            && has_only_a_definition(order)
    };
    // Consecutive new concerts are stored together.
    let are_new: Vec<bool> = orders.iter().map(is_new).collect();
    let (mut applied, mut busy) = (0, Vec::new());
    for are_new in are_new.chunk_by(|one, next| *one && *next) {
        let run = &orders[applied..][..are_new.len()];
        match are_new[0] {
            true => holder::insert_concerts(db, run, shards, CHANGED_BY).await?,
            false => match apply_or_skip(services, shards, &run[0]).await {
                Err(error) if error.is_busy() => {
                    tracing::warn!(concert.id = %run[0].concert, %error, "quota.concert_postponed");
                    busy.push(run[0].concert);
                }
                other => other?,
            },
        }
        applied += run.len();
        let may_stop = applied >= CONCERTS_PER_EXCHANGE_MIN || !busy.is_empty();
        if may_stop && began.elapsed() > CONCERTS_TIME_MAX {
            break;
        }
    }
    // Otherwise the allocator creates them.
    if orders.len() <= QUEUES_PER_PAGE_MAX && !db.is_pool_full() {
        create_queues(services, &orders[..applied]).await?;
    }
    Ok(AppliedOrders { count: applied, busy })
}

/// Whether no operator has done anything to a concert but define it.
fn has_only_a_definition(order: &ConcertOrder) -> bool {
    let defined = ConcertOrder::new(order.concert, order.definition.clone());
    *order == ConcertOrder { version: order.version, hash_key: order.hash_key, ..defined }
}

/// Creates the queues of sales that are open or near, so that the first buyers need not wait.
async fn create_queues(services: &RegionServices, orders: &[ConcertOrder]) -> Result<(), DbError> {
    let now = Timestamp::from_ms(store::clock::now_ms());
    let near = orders.iter().filter(|order| needs_pools(&order.definition, now));
    for order in near.filter(|order| !order.has_ended(now)) {
        let Ok(concert) = ConcertName::new(order.concert.as_str()) else { continue };
        let Some(row) = concerts::load(&services.db.reserved(), &concert).await? else { continue };
        generations::prepare_if_due(services, &row).await;
    }
    Ok(())
}

async fn apply_or_skip(
    services: &RegionServices,
    shards: u16,
    order: &ConcertOrder,
) -> Result<(), DbError> {
    let Ok(concert) = ConcertName::new(order.concert.as_str()) else {
        tracing::error!(concert.id = %order.concert, "quota.concert_name_invalid");
        return Ok(());
    };
    match apply_order(services, shards, &concert, order).await {
        Ok(()) => {}
        Err(PutConcertError::Db(error)) => return Err(error),
        Err(error) => tracing::error!(concert.id = %concert, %error, "quota.concert_refused"),
    }
    Ok(())
}

async fn apply_order(
    services: &RegionServices,
    shards: u16,
    concert: &ConcertName,
    order: &ConcertOrder,
) -> Result<(), PutConcertError> {
    let db = &services.db.reserved();
    // A replaced leader may send an order from before the archiving.
    if !settlement::find_archived(db, &[concert.as_str()]).await?.is_empty() {
        return Ok(());
    }
    let operator = CHANGED_BY;
    if order.archived_at.is_none() {
        // Also if a new settlement has begun since: this region may have missed changes between
        // the two. It gets the order's stage again below.
        if order.reopened_at.is_some() {
            settlement::abandon(db, concert).await?;
        }
        // A refused definition does not hold a message back.
        let applied = apply_sale(db, shards, concert, order, operator).await;
        concerts::messages::follow_arbiters(db, concert, &order.messages).await?;
        if let Some(draw) = order.definition.draw_name(concert) {
            draws::skipped::store(db, draw, &order.skipped_regions).await?;
        }
        applied?;
    }
    if let Some(stage) = order.final_stage() {
        let sha256 = order.archive_sha256.as_deref();
        settlement::follow_arbiters(db, concert, &order.definition, stage, sha256, operator)
            .await?;
        services.concert_archived.notify_one();
    }
    Ok(())
}

async fn apply_sale(
    db: &Db,
    shards: u16,
    concert: &ConcertName,
    order: &ConcertOrder,
    operator: &str,
) -> Result<(), PutConcertError> {
    let mut existing = match concerts::load(db, concert).await? {
        Some(row) => Some(draft_tiers::replace_if_unused(db, row, &order.definition).await?),
        None => None,
    };
    // The concert was defined again after a restore of the arbiters. Its buyers here keep their
    // hashes, which a region that gets the concert only now cannot compare with its own.
    if let Some(here) =
        existing.as_ref().map(|row| row.hash_key).filter(|key| *key != order.hash_key)
    {
        let arbiters = order.hash_key;
        tracing::error!(concert.id = %concert, here, arbiters, "quota.hash_key_differs");
    }
    // Also if the sale is not closed yet, because the allocator may be about to close it.
    if existing.is_some() && order.reopened_at.is_some() && order.closed_at.is_none() {
        let closes_at = order.definition.sale_ends_at();
        existing = Some(concerts::reopen(db, concert, closes_at, operator).await?);
    }
    let is_over = existing
        .as_ref()
        .is_some_and(|row| row.closed_at_ms.is_some() || row.cancelled_at_ms.is_some());
    let is_paused = existing.as_ref().is_some_and(|row| row.sale_paused);
    // A pause comes before the new definition, and its end afterwards: the definition may correct
    // the reason of the pause. A refused definition does not prevent a pause.
    if existing.is_some() && order.paused && !is_paused && !is_over {
        concerts::set_sale_paused(db, concert, true, operator).await?;
    }
    // A closed concert keeps its definition, because an older one could reopen it.
    if existing.is_none() || (order.closed_at.is_none() && !is_over) {
        let mut definition = order.definition.clone();
        definition.concert = Some(concert.clone());
        definition.weights = None;
        let hash_key = order.hash_key;
        let row = concerts::define(db, concert, &definition, shards, hash_key, operator).await?;
        if row.draw.is_none() {
            draws::entries::move_to_deferred_queue(db, row.concert_id).await?;
        }
    } else {
        let row = concerts::set_details(db, concert, &order.definition, operator).await?;
        concerts::set_seats(db, &row, &order.definition, operator).await?;
        if row.definition.tiers.len() < order.definition.tiers.len()
            || row.definition.passes.len() < order.definition.passes.len()
        {
            concerts::add_missing_tiers(db, concert, &order.definition, operator).await?;
        }
    }
    if order.paused != is_paused && !is_over {
        concerts::set_sale_paused(db, concert, order.paused, operator).await?;
    }
    if order.cancelled_at.is_some() {
        concerts::cancel(db, concert, operator).await?;
    } else if order.closed_at.is_some() && !is_over {
        concerts::close(db, concert, operator).await?;
    }
    if order.notice != existing.and_then(|row| row.notice) {
        concerts::set_notice(db, concert, order.notice.as_deref(), operator).await?;
    }
    Ok(())
}
