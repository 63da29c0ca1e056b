//! Refunds that have not arrived: their list and figures, and the operators' decisions about those
//! that failed.

use super::hand_refunds::{self, HandPayment, PaidByHand};
use crate::limits::OPEN_REFUNDS_PAGE;
use crate::payments::sql::settle::FIND;
use region_api::wire::reversal::{OpenRefund, OpenRefundList};
use serde_json::json;
use store::concerts::concert_lock::record_operator_action;
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _, query_opt};
use tokio_postgres::types::Json;
use uuid::Uuid;

statements! {
    /// Nodes of release 76d8c98 set only `disputed`.
    LIST finds ["refund_open(try_after)"] = "
SELECT json_build_object('id', refund_id, 'intent', intent, 'entry', entry, 'status', state,
    'concert', (SELECT concert FROM concert c WHERE c.concert_id = r.concert_id),
    'owed', json_build_object('currency', currency, 'amount',
        coalesce(open_amount, amount) - CASE state WHEN 'failed' THEN pending_amount ELSE 0 END),
    'reason', reason, 'failure', failure,
    'created_at', to_char(created_at AT TIME ZONE 'UTC', 'YYYY-MM-DD\"T\"HH24:MI:SS.MS\"Z\"'))
FROM (
    SELECT *, CASE WHEN disputed THEN 'disputed' ELSE status END AS state FROM refund
    WHERE done_at IS NULL AND try_after <= 'infinity' ORDER BY try_after OFFSET 0
) r
WHERE (state = 'failed' OR NOT $1) AND refund_id > $2 ORDER BY refund_id LIMIT $3";

    COUNT finds ["refund_open(try_after)"] = "
SELECT state, count(*), extract(epoch FROM now() - min(created_at))::double precision AS age_s
FROM (
    SELECT *, CASE WHEN disputed THEN 'disputed' ELSE status END AS state FROM refund
    WHERE done_at IS NULL AND try_after <= 'infinity' ORDER BY try_after OFFSET 0
) r GROUP BY state";

    LOCK finds ["refund_pkey(refund_id)"] = "
SELECT intent, currency, coalesce(open_amount, amount) - pending_amount AS missing,
       done_at IS NULL AND status = 'failed' AS has_failed
FROM refund WHERE refund_id = $1 FOR NO KEY UPDATE";

    RETRY finds ["refund_pkey(refund_id)"] = "
UPDATE refund SET status = 'unsent', failure = NULL, attempts = 0, try_after = now()
WHERE refund_id = $1";

    RECORD_PAID finds ["refund_pkey(refund_id)"] = "
UPDATE refund SET paid_otherwise = paid_otherwise + coalesce(open_amount, amount) - pending_amount,
    open_amount = pending_amount, status = 'pending', try_after = now(),
    done_at = CASE WHEN pending_amount = 0 THEN now() END
WHERE refund_id = $1";
}

/// Loads the page of open refunds after the id `after`.
pub async fn list(db: &Db, only_failed: bool, after: Uuid) -> Result<OpenRefundList, DbError> {
    let mut refunds = Vec::new();
    for row in db.query(LIST.sql, &[&only_failed, &after, &OPEN_REFUNDS_PAGE]).await? {
        refunds.push(row.try_get::<_, Json<OpenRefund>>(0)?.0);
    }
    if !only_failed {
        refunds.extend(hand_refunds::list(db, after, OPEN_REFUNDS_PAGE).await?);
        refunds.sort_by_key(|refund| refund.id);
        refunds.truncate(OPEN_REFUNDS_PAGE as usize);
    }
    let is_full = refunds.len() as i64 == OPEN_REFUNDS_PAGE;
    let next = refunds.last().filter(|_| is_full).map(|refund| refund.id);
    Ok(OpenRefundList { refunds, next })
}

/// The open refunds with one status.
pub(crate) struct OpenRefundCount {
    pub(crate) status: String,
    pub(crate) refunds: u64,
    pub(crate) oldest_age_s: f64,
}

pub(crate) async fn count(db: &Db) -> Result<Vec<OpenRefundCount>, DbError> {
    let counts = db.query(COUNT.sql, &[]).await?.into_iter().map(|row| OpenRefundCount {
        status: row.get("state"),
        refunds: row.number("count"),
        oldest_age_s: row.get("age_s"),
    });
    Ok(counts.collect())
}

/// The number of refunds that wait for an operator.
pub async fn count_failed(db: &Db) -> Result<u64, DbError> {
    Ok(count(db).await?.iter().find(|it| it.status == "failed").map_or(0, |it| it.refunds))
}

/// An operator's decision about a failed refund.
#[derive(Debug, Clone, Copy)]
pub enum FailedRefundDecision<'a> {
    /// Request it from the provider again.
    Retry,
    /// The buyer got the money without the provider, in the way that the text describes.
    PaidOtherwise(&'a str),
}

/// Applies a decision and records it in the audit log. Returns `false` if no such refund waits
/// for it, so a request can be repeated.
pub async fn decide(
    db: &Db,
    refund_id: Uuid,
    decision: FailedRefundDecision<'_>,
    operator: &str,
) -> Result<bool, DbError> {
    if let FailedRefundDecision::PaidOtherwise(how) = decision {
        let paid =
            hand_refunds::record_paid(db, PaidByHand::Refund(refund_id), operator, Some(how));
        if paid.await? == HandPayment::Recorded {
            return Ok(true);
        }
    }

    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let refund = query_opt(&tx, LOCK.sql, &[&refund_id]).await?;
    let Some(refund) = refund.filter(|row| row.get("has_failed")) else { return Ok(false) };

    let (update, action, reason) = match decision {
        FailedRefundDecision::Retry => (RETRY, "retry refund", None),
        FailedRefundDecision::PaidOtherwise(how) => (RECORD_PAID, "record paid refund", Some(how)),
    };
    tx.execute(update.sql, &[&refund_id]).await?;
    let intent: &str = refund.get("intent");
    let mut details = json!({
        "refund": refund_id, "intent": intent, "reason": reason,
        "amount": refund.get::<_, i64>("missing"), "currency": refund.get::<_, &str>("currency"),
    });
    // Without a row of the payment, the refund's entry may be another buyer's.
    if let Some(payment) = query_opt(&tx, FIND.sql, &[&intent]).await? {
        details["concert_id"] = payment.get::<_, i32>("concert_id").into();
        details["entry"] = payment.get::<_, i64>("entry").into();
    }
    record_operator_action(&tx, operator, action, &details).await?;
    tx.commit().await?;
    Ok(true)
}
