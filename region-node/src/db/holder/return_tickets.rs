//! Returns tickets to the arbiters. The return is committed before it is reported. Held tickets are
//! never returned: the available stock is checked under the concert lock.

use super::{ActionResult, HolderError, find_tier};
use crate::db::concert_lock::{self, FencingSource};
use crate::db::{Db, DbError, db_fail_point, execute, query_one, to_i64, to_u64};
use quota_protocol::{ActionEffect, ActionRefused, PoolId, Tickets};

const AVAILABLE: &str = "
SELECT granted, granted - returned - held_in + released + refunded AS available FROM quota
WHERE concert_id = $1 AND tier = $2 FOR NO KEY UPDATE";

const RETURN_TICKETS: &str = "
WITH counter AS (UPDATE quota SET returned = returned + $3 WHERE concert_id = $1 AND tier = $2)
INSERT INTO ledger (concert_id, commit_seq, kind, tier, tickets) VALUES ($1, $4, 'return', $2, $5)";

/// Returns exactly `tickets` tickets of a pool, or fails.
pub async fn return_tickets(
    db: &Db,
    pool: &PoolId,
    tickets: Tickets,
    fencing: &impl FencingSource,
) -> Result<ActionResult, HolderError> {
    let mut client = db.client().await?;
    let (concert_id, tier) = find_tier(&client, pool).await?.ok_or(ActionRefused::NoRow)?;
    let tx = client.transaction().await?;
    let locked = concert_lock::lock(&tx, concert_id, fencing.fencing_token(concert_id)).await?;
    let row = query_one(&tx, AVAILABLE, &[&concert_id, &tier]).await?;
    let (granted, available): (i64, i64) = (row.get("granted"), row.get("available"));
    let requested = to_i64(tickets.get());
    if granted == 0 {
        return Err(ActionRefused::NoRow.into());
    }
    if requested == 0 {
        return Err(ActionRefused::NothingAsked.into());
    }
    if available < requested {
        return Err(ActionRefused::TooFew(super::tickets(available)?).into());
    }
    let ledger_tickets = i32::try_from(requested)
        .map_err(|_| DbError::Corrupt("a return of more than 2^31 tickets".into()))?;
    execute(
        &tx,
        RETURN_TICKETS,
        &[&concert_id, &tier, &requested, &locked.commit_seq, &ledger_tickets],
    )
    .await?;
    db_fail_point!("quota.return.before_commit");
    tx.commit().await?;
    db_fail_point!("quota.return.after_commit");
    Ok(ActionResult {
        effect: ActionEffect::Changed,
        commits: vec![(concert_id, to_u64(locked.commit_seq))],
    })
}
