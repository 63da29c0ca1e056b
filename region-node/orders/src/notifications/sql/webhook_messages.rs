//! Messages to the seller's own system, and mails: operators list them and have them sent again.

use region_api::limits::WEBHOOK_MESSAGES_MAX;
use region_api::wire::{WebhookMessage, WebhookMessageList, WebhookMessageState};
use region_api::{ConcertName, Timestamp};
use store::concerts::concert_lock;
use store::db::statements::statements;
use store::db::{Db, DbError, query, to_i64};
use store::notifications::event::NotificationChannel;
use time::OffsetDateTime;
use tokio_postgres::Row;
use uuid::Uuid;

statements! {
    /// The ids begin with the time, so the newest messages are first. `$2` selects failed ones.
    LIST finds ["notification_pkey(notification_id)"] = "
SELECT n.notification_id, n.event, n.state, n.created_at, n.attempts, n.try_after, n.last_result,
       (SELECT concert FROM concert c WHERE c.concert_id = n.concert_id) AS concert
FROM notification n
WHERE n.notification_id < $1 AND n.channel = $4 AND n.state <> 'obsolete'
    AND (n.state = 'failed' OR NOT $2::boolean)
ORDER BY n.notification_id DESC LIMIT $3";

    REPLAY finds ["notification_pkey(notification_id)"] = "
UPDATE notification SET state = 'waiting', attempts = 0, try_after = now()
WHERE notification_id = ANY ($1::uuid[]) AND channel = $2
RETURNING notification_id";

    /// `$3` is a refund of tickets or of parts of their prices, or NULL for all tickets.
    TICKETS finds [
        "ticket_concert_id_entry_number_key(concert_id, entry)",
        "reservation_pkey(concert_id, entry)",
    ] = "
SELECT ticket_id FROM ticket
WHERE concert_id = $1 AND entry = $2 AND ($3::uuid IS NULL OR refund_id = $3
    OR (SELECT lines FROM reservation WHERE concert_id = $1 AND entry = $2) -> (number - 1)
        -> 'refunds' @> jsonb_build_array(jsonb_build_object('id', $3::uuid)))
ORDER BY number";
}

fn read(row: &Row) -> Result<WebhookMessage, DbError> {
    let concert = ConcertName::new(row.get("concert"));
    let state = match row.get::<_, &str>("state") {
        "waiting" => WebhookMessageState::Waiting,
        "delivered" => WebhookMessageState::Delivered,
        "failed" => WebhookMessageState::Failed,
        other => return Err(DbError::Corrupt(format!("a webhook message's state {other:?}"))),
    };
    let try_after: OffsetDateTime = row.get("try_after");
    let is_waiting = state == WebhookMessageState::Waiting;
    Ok(WebhookMessage {
        id: row.get("notification_id"),
        event: row.get("event"),
        concert: concert.map_err(|error| DbError::Corrupt(error.to_string()))?,
        created_at: Timestamp::from_datetime(row.get("created_at")),
        state,
        attempts: row.get::<_, i32>("attempts").unsigned_abs(),
        next_attempt_at: is_waiting.then(|| Timestamp::from_datetime(try_after)),
        last_result: row.get("last_result"),
    })
}

/// Lists messages, newest first: those older than `before`, or the newest of all.
pub async fn list(
    db: &Db,
    before: Option<Uuid>,
    only_failed: bool,
) -> Result<WebhookMessageList, DbError> {
    list_channel(db, NotificationChannel::Webhook, before, only_failed).await
}

/// Like [`list`], for any channel.
pub async fn list_channel(
    db: &Db,
    channel: NotificationChannel,
    before: Option<Uuid>,
    only_failed: bool,
) -> Result<WebhookMessageList, DbError> {
    let before = before.unwrap_or(Uuid::from_u128(u128::MAX));
    let most = to_i64(WEBHOOK_MESSAGES_MAX as u64);
    let rows = db.query(LIST.sql, &[&before, &only_failed, &most, &channel.as_str()]).await?;
    let messages = rows.iter().map(read).collect::<Result<Vec<_>, _>>()?;
    let is_full = messages.len() == WEBHOOK_MESSAGES_MAX;
    let next = messages.last().filter(|_| is_full).map(|message| message.id);
    Ok(WebhookMessageList { messages, next })
}

/// Has messages sent again, whatever happened to them, and records the operator's name. Returns
/// those that exist.
pub async fn replay(db: &Db, messages: &[Uuid], operator: &str) -> Result<Vec<Uuid>, DbError> {
    replay_channel(db, NotificationChannel::Webhook, messages, operator).await
}

/// Like [`replay`], for any channel.
pub async fn replay_channel(
    db: &Db,
    channel: NotificationChannel,
    messages: &[Uuid],
    operator: &str,
) -> Result<Vec<Uuid>, DbError> {
    let action = format!("replay {}s", channel.as_str());
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let rows = query(&tx, REPLAY.sql, &[&messages, &channel.as_str()]).await?;
    let replayed: Vec<Uuid> = rows.iter().map(|row| row.get("notification_id")).collect();
    let details = serde_json::json!({ "messages": replayed });
    concert_lock::record_operator_action(&tx, operator, &action, &details).await?;
    tx.commit().await?;
    Ok(replayed)
}

/// Loads the ids of an order's tickets, also if they are void.
pub async fn load_tickets(
    db: &Db,
    concert_id: i32,
    entry: i64,
    refund: Option<Uuid>,
) -> Result<Vec<Uuid>, DbError> {
    let rows = db.query(TICKETS.sql, &[&concert_id, &entry, &refund]).await?;
    Ok(rows.iter().map(|row| row.get("ticket_id")).collect())
}
