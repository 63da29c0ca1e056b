//! Copies the arbiters' concert definitions into this region's database: creates, changes,
//! pauses, closes, reopens and cancels concerts. New quota rows are empty; tickets arrive through
//! grants. Idempotent.

use crate::db::DbError;
use crate::db::concerts::{self, PutConcertError};
use crate::fencing::generations;
use crate::fencing::services::RegionServices;
use arbiter_api::ConcertOrder;
use region_api::ConcertName;
use std::collections::HashMap;

/// Author of the changes in the database.
const CHANGED_BY: &str = "arbiters";

/// Orders that this session has applied. The arbiters send all of them after every change of one.
pub(super) type AppliedOrders = HashMap<ConcertName, ConcertOrder>;

/// Applies the orders that are new or have changed. An order that fails is logged and skipped.
pub(super) async fn apply_orders(
    services: &RegionServices,
    shards: u16,
    orders: &[ConcertOrder],
    applied: &mut AppliedOrders,
) -> Result<(), DbError> {
    for order in orders {
        let Ok(concert) = ConcertName::new(order.concert.as_str()) else {
            tracing::error!(concert.id = %order.concert, "quota.concert_name_invalid");
            continue;
        };
        if applied.get(&concert) == Some(order) {
            continue;
        }
        match apply_order(services, shards, &concert, order).await {
            Ok(()) => {
                applied.insert(concert, order.clone());
            }
            Err(PutConcertError::Db(error)) => return Err(error),
            Err(error) => {
                tracing::error!(concert.id = %concert, %error, "quota.concert_refused")
            }
        }
    }
    Ok(())
}

async fn apply_order(
    services: &RegionServices,
    shards: u16,
    concert: &ConcertName,
    order: &ConcertOrder,
) -> Result<(), PutConcertError> {
    let mut existing = concerts::load(&services.db, concert).await?;
    // Also if the sale is not closed yet, because the allocator may be about to close it.
    if existing.is_some() && order.reopened_at.is_some() && order.closed_at.is_none() {
        let closes_at = order.definition.sale_ends_at();
        existing = Some(concerts::reopen(&services.db, concert, closes_at, CHANGED_BY).await?);
    }
    let is_over = existing
        .as_ref()
        .is_some_and(|row| row.closed_at_ms.is_some() || row.cancelled_at_ms.is_some());
    let is_paused = existing.as_ref().is_some_and(|row| row.sale_paused);
    // A pause comes before the new definition, and its end afterwards: the definition may correct
    // the reason of the pause. A refused definition does not prevent a pause.
    if existing.is_some() && order.paused && !is_paused && !is_over {
        concerts::set_sale_paused(&services.db, concert, true, CHANGED_BY).await?;
    }
    // A closed concert keeps its definition, because an older one could reopen it.
    if existing.is_none() || (order.closed_at.is_none() && !is_over) {
        let mut definition = order.definition.clone();
        definition.concert = Some(concert.clone());
        definition.weights = None;
        let row = concerts::define(&services.db, concert, &definition, shards, CHANGED_BY).await?;
        // Redis may be unavailable. The allocator creates the queue later.
        if let Err(error) = generations::ensure(services, &row).await {
            tracing::warn!(%error, concert.id = %concert, "quota.queue_not_ready");
        }
    }
    if order.paused != is_paused && !is_over {
        concerts::set_sale_paused(&services.db, concert, order.paused, CHANGED_BY).await?;
    }
    if order.cancelled_at.is_some() {
        concerts::cancel(&services.db, concert, CHANGED_BY).await?;
    } else if order.closed_at.is_some() && !is_over {
        concerts::close(&services.db, concert, CHANGED_BY).await?;
    }
    if order.notice != existing.and_then(|row| row.notice) {
        concerts::set_notice(&services.db, concert, order.notice.as_deref(), CHANGED_BY).await?;
    }
    Ok(())
}
