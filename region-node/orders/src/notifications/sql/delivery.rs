//! Claims notifications for one node, and records each attempt to deliver them.

use crate::limits::{self, DELIVERY_LEASE};
use inventory::is_recipient_blamed;
use region_api::Timestamp;
use std::ops::RangeInclusive;
use std::time::Duration;
use store::db::batcher::DbBatcher;
use store::db::statements::statements;
use store::db::{Db, DbError};
use store::notifications::event::{NotificationChannel, NotificationEvent};
use time::OffsetDateTime;
use tokio_postgres::Row;
use tokio_postgres::types::ToSql;
use uuid::Uuid;

/// Events whose mails ask for a payment before a hold ends.
const HOLD_EVENTS: [&str; 2] =
    [NotificationEvent::TicketsHeld.as_str(), NotificationEvent::CardRefused.as_str()];
/// `delivery_rank` of the mails with tickets. One-time codes and holds have lower ones.
const TICKETS_RANK: i32 = 1;
/// Ends the text of a failure that was a throttling answer.
const THROTTLED_SUFFIX: &str = " (throttled)";
/// The same if the server cannot be reached or refuses the login.
pub(crate) const UNAVAILABLE_SUFFIX: &str = " (server unavailable)";

statements! {
    /// Plans show the rank as `CASE`.
    CLAIM finds ["notification_rank(channel, CASE, try_after)"] = "
WITH due AS MATERIALIZED (
    SELECT ctid FROM notification WHERE channel = $1 AND state = 'waiting' AND try_after <= now()
        AND delivery_rank(channel, event) BETWEEN $4 AND $5
    ORDER BY delivery_rank(channel, event), try_after LIMIT $2 FOR NO KEY UPDATE SKIP LOCKED
)
UPDATE notification
SET attempts = attempts + 1, try_after = now() + make_interval(secs => $3::double precision)
WHERE ctid = ANY (ARRAY(SELECT ctid FROM due))
RETURNING notification_id, event, concert_id, entry, refund_id, ticket_id, created_at, attempts,
    delivery_rank(channel, event)";

    /// An attempt may end meanwhile. Its pause then lasts at least as long as the lease.
    RENEW finds ["notification_pkey(notification_id)"] = "
WITH claimed AS MATERIALIZED (
    SELECT n.ctid, n.state FROM unnest($1::uuid[]) id, LATERAL (
        SELECT ctid, state FROM notification WHERE notification_id = id
        FOR NO KEY UPDATE SKIP LOCKED
    ) n
)
UPDATE notification
SET try_after = greatest(try_after, now() + make_interval(secs => $2::double precision))
WHERE ctid = ANY (ARRAY(SELECT ctid FROM claimed WHERE state = 'waiting'))";

    /// Whether `$2` mails about purchases and entries of the last `$1` seconds are unclaimed.
    IS_RUSH finds ["notification_due(channel, try_after)"] = "
SELECT count(*) = $2 FROM (
    SELECT FROM notification WHERE channel = 'mail' AND state = 'waiting'
        AND try_after BETWEEN now() - make_interval(secs => $1::double precision) AND now()
        AND try_after <= created_at AND event IN ('order.paid', 'list.entered')
    ORDER BY try_after DESC LIMIT $2
) n";

    /// Leaves out mails whose last result blames the recipient, because no operator can mend those.
    MAIL_AGES finds ["notification_due(channel)"]
    returns WaitingMailAges { hold_s: Option<f64>, any_s: Option<f64> } = concat!("
SELECT date_part('epoch', now() - min(created_at) FILTER (WHERE event = ANY ($1::text[])))
           AS hold_s,
       date_part('epoch', now() - min(created_at)) AS any_s
FROM (SELECT * FROM notification WHERE channel = 'mail' AND state = 'waiting' ORDER BY try_after) n
WHERE NOT ", is_recipient_blamed!());

    /// Skips locked rows, because several deliveries may run it at once.
    GIVE_UP_ALL finds ["notification_due(channel)"] = "
WITH waiting AS MATERIALIZED (
    SELECT ctid FROM notification WHERE channel = $1 AND state = 'waiting'
    ORDER BY try_after FOR NO KEY UPDATE SKIP LOCKED
)
UPDATE notification SET state = 'failed', last_result = $2, try_after = now()
WHERE ctid = ANY (ARRAY(SELECT ctid FROM waiting))";

    /// A notification that another node has delivered meanwhile stays delivered. One that was not
    /// tried keeps its last result.
    RECORD_ALL finds ["notification_pkey(notification_id)"] = "
UPDATE notification n SET (state, last_result, attempts, try_after) = (
    SELECT CASE WHEN n.state = 'waiting' THEN ($2::text[])[place] ELSE n.state END,
           coalesce(($3::text[])[place],
                    CASE WHEN NOT ($4::boolean[])[place] THEN n.last_result END),
           greatest(n.attempts - (NOT ($4::boolean[])[place])::integer, 0),
           now() + make_interval(secs => ($5::double precision[])[place])
    FROM array_position($1::uuid[], n.notification_id) place
) WHERE notification_id = ANY ($1::uuid[])";
}

/// A notification to deliver.
#[derive(Debug, Clone)]
pub struct ClaimedNotification {
    /// The receiver recognises repeated deliveries by it.
    pub notification_id: Uuid,
    pub event: NotificationEvent,
    /// Concert of the reservation.
    pub concert_id: i32,
    /// Queue entry of the reservation.
    pub entry: i64,
    /// The refund, if tickets or money go back.
    pub refund_id: Option<Uuid>,
    /// The ticket that was used at the entrance.
    pub ticket_id: Option<Uuid>,
    /// Time of the event.
    pub created_at: Timestamp,
    /// Number of attempts, including this one.
    pub attempts: i32,
}

impl ClaimedNotification {
    /// `None` if only nodes of a newer version know the event. They claim it later.
    fn read(row: &Row) -> Option<Self> {
        Some(Self {
            notification_id: row.get("notification_id"),
            event: NotificationEvent::parse(row.get("event"))?,
            concert_id: row.get("concert_id"),
            entry: row.get("entry"),
            refund_id: row.get("refund_id"),
            ticket_id: row.get("ticket_id"),
            created_at: Timestamp::from_datetime(row.get("created_at")),
            attempts: row.get("attempts"),
        })
    }
}

/// Result of an attempt to deliver a notification. The texts are stored and logged, so they contain
/// neither names nor addresses.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DeliveryResult {
    /// The receiver has it.
    Delivered,
    /// There is nothing to say any more, for instance about a hold that has ended.
    Obsolete,
    /// To be repeated later.
    Failed(String),
    /// The receiver will never accept it.
    Refused(String),
}

impl DeliveryResult {
    /// The failure after an answer that asks for fewer mails.
    pub(crate) fn throttled(text: &str) -> Self {
        Self::Failed(format!("{text}{THROTTLED_SUFFIX}"))
    }

    /// The failure to reach the mail server, or to log in.
    pub(crate) fn unavailable(text: &str) -> Self {
        Self::Failed(format!("{text}{UNAVAILABLE_SUFFIX}"))
    }

    /// Nothing was tried, because an attachment is not ready. Other mails pass meanwhile.
    pub(crate) fn postponed() -> Self {
        Self::Failed("postponed".to_owned())
    }

    pub(crate) fn is_throttled(&self) -> bool {
        matches!(self, Self::Failed(text) if text.ends_with(THROTTLED_SUFFIX))
    }

    pub(crate) fn is_unavailable(&self) -> bool {
        matches!(self, Self::Failed(text) if text.ends_with(UNAVAILABLE_SUFFIX))
    }

    /// The cause of a failure.
    pub(crate) fn text(&self) -> Option<&str> {
        match self {
            Self::Delivered | Self::Obsolete => None,
            Self::Failed(text) | Self::Refused(text) => Some(text),
        }
    }
}

/// State of a notification after an attempt.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NotificationState {
    /// Another attempt follows after this pause.
    Waiting(Duration),
    /// Accepted by the receiver.
    Delivered,
    /// Dropped, because there was nothing left to report.
    Obsolete,
    /// Given up.
    Failed,
}

impl NotificationState {
    /// Decides what follows after this number of attempts.
    fn after(result: &DeliveryResult, attempts: i32) -> Self {
        match result {
            DeliveryResult::Delivered => Self::Delivered,
            DeliveryResult::Obsolete => Self::Obsolete,
            DeliveryResult::Refused(_) => Self::Failed,
            DeliveryResult::Failed(_) => {
                let number = usize::try_from(attempts - 1).unwrap_or(0);
                limits::DELIVERY_PAUSES
                    .get(number)
                    .map_or(Self::Failed, |&pause| Self::Waiting(pause))
            }
        }
    }

    /// Name in the database, in logs and in metrics.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Waiting(_) => "waiting",
            Self::Delivered => "delivered",
            Self::Obsolete => "obsolete",
            Self::Failed => "failed",
        }
    }
}

/// Claims notifications that are due. They can be claimed again after `lease`. Mails about holds
/// come first, then those with tickets, then the rest.
pub async fn claim(
    db: &Db,
    channel: NotificationChannel,
    most: i64,
    lease: Duration,
) -> Result<Vec<ClaimedNotification>, DbError> {
    let rows = claim_ranks(db, channel, most, lease, i32::MIN..=i32::MAX).await?;
    Ok(rows.iter().filter_map(ClaimedNotification::read).collect())
}

/// Like [`claim`], only for the mails with a deadline: one-time codes and holds.
pub(crate) async fn claim_urgent(
    db: &Db,
    channel: NotificationChannel,
    most: i64,
) -> Result<Vec<ClaimedNotification>, DbError> {
    let rows = claim_ranks(db, channel, most, DELIVERY_LEASE, i32::MIN..=TICKETS_RANK - 1).await?;
    Ok(rows.iter().filter_map(ClaimedNotification::read).collect())
}

/// Like [`claim`]. If tickets fill the claim, adds a quarter as many of the mails behind them, so
/// that a long queue of tickets does not stop the confirmations of waiting lists.
pub(crate) async fn claim_fairly(
    db: &Db,
    channel: NotificationChannel,
    most: i64,
) -> Result<Vec<ClaimedNotification>, DbError> {
    let mut rows = claim_ranks(db, channel, most, DELIVERY_LEASE, i32::MIN..=i32::MAX).await?;
    if rows.len() as i64 == most && rows.last().map(read_rank) == Some(TICKETS_RANK) {
        let others =
            claim_ranks(db, channel, most / 4, DELIVERY_LEASE, TICKETS_RANK + 1..=i32::MAX).await;
        // An error must not make the claimed mails wait for the end of their lease.
        rows.extend(others.unwrap_or_default());
    }
    Ok(rows.iter().filter_map(ClaimedNotification::read).collect())
}

async fn claim_ranks(
    db: &Db,
    channel: NotificationChannel,
    most: i64,
    lease: Duration,
    ranks: RangeInclusive<i32>,
) -> Result<Vec<Row>, DbError> {
    let values: [&(dyn ToSql + Sync); 5] =
        [&channel.as_str(), &most, &lease.as_secs_f64(), ranks.start(), ranks.end()];
    let mut rows = db.query(CLAIM.sql, &values).await?;
    rows.sort_by_key(read_rank);
    Ok(rows)
}

fn read_rank(row: &Row) -> i32 {
    row.get("delivery_rank")
}

/// Lets the claims of these notifications last for another lease.
pub(crate) async fn renew(db: &Db, notifications: &[Uuid]) -> Result<(), DbError> {
    db.execute(RENEW.sql, &[&notifications, &DELIVERY_LEASE.as_secs_f64()]).await.map(drop)
}

/// Whether buyers cause mails faster than the region sends them.
pub(crate) async fn is_rush(db: &Db) -> Result<bool, DbError> {
    let window_s = limits::RUSH_WINDOW.as_secs_f64();
    Ok(db.query_one(IS_RUSH.sql, &[&window_s, &limits::RUSH_MAILS_MIN]).await?.get(0))
}

/// Loads the ages of the oldest waiting mails.
pub(crate) async fn load_mail_ages(db: &Db) -> Result<WaitingMailAges, DbError> {
    let events = HOLD_EVENTS.to_vec();
    Ok(WaitingMailAges::read(&db.query_one(MAIL_AGES.sql, &[&events]).await?))
}

/// Gives up all waiting notifications of a channel.
pub(crate) async fn give_up_all(
    db: &Db,
    channel: NotificationChannel,
    reason: &str,
) -> Result<(), DbError> {
    db.execute(GIVE_UP_ALL.sql, &[&channel.as_str(), &reason]).await.map(drop)
}

/// Varies a pause by a tenth, so that notifications that failed together do not return together.
fn with_jitter(pause: Duration) -> Duration {
    pause.mul_f64(rand::random_range(0.9..1.1))
}

/// The end of a claim.
pub(crate) struct AttemptRecord {
    notification_id: Uuid,
    pub(crate) state: NotificationState,
    text: Option<String>,
    /// Whether it uses up one of the attempts.
    counts: bool,
    pause: Duration,
}

impl AttemptRecord {
    /// The notification is due again after `pause`.
    pub(crate) fn untried(notification_id: Uuid, pause: Duration) -> Self {
        let state = NotificationState::Waiting(pause);
        Self { notification_id, state, text: None, counts: false, pause }
    }

    /// Neither a throttling answer nor an unavailable server counts, until the mail is old. The
    /// mail of a hold is repeated until the end of the hold makes it obsolete.
    pub(crate) fn of(notification: &ClaimedNotification, result: &DeliveryResult) -> Self {
        let age = OffsetDateTime::now_utc() - notification.created_at.to_datetime();
        let age = Duration::try_from(age).unwrap_or_default();
        let by_age = |least: Duration| (age / 10).clamp(least, limits::MAIL_PAUSE_MAX);
        let is_hold = HOLD_EVENTS.contains(&notification.event.as_str());
        let blames_server = result.is_throttled() || result.is_unavailable();
        let is_excused = blames_server && age < limits::THROTTLED_MAIL_AGE_MAX;
        let state = match result {
            _ if is_excused => {
                let least = limits::THROTTLED_MAIL_PAUSE_MIN;
                NotificationState::Waiting(if is_hold { least } else { by_age(least) })
            }
            DeliveryResult::Failed(_) if is_hold && notification.attempts > 1 => {
                NotificationState::Waiting(by_age(limits::HOLD_MAIL_PAUSE_MIN))
            }
            _ => NotificationState::after(result, notification.attempts),
        };

        // PostgreSQL would refuse the whole batch for this character.
        let text = result.text().map(|text| text.replace('\0', ""));
        let pause = match state {
            NotificationState::Waiting(pause) => with_jitter(pause),
            _ => Duration::ZERO,
        };
        let notification_id = notification.notification_id;
        Self { notification_id, state, text, counts: !is_excused, pause }
    }
}

/// Starts the task that records the attempts of one channel. Its pauses make deliveries end
/// together, so the next ones begin together and share their reads.
pub(crate) fn start_recording(db: &Db) -> DbBatcher<AttemptRecord, ()> {
    let (db, most) = (db.clone(), limits::MAIL_CONNECTIONS_MAX);
    DbBatcher::spawn_paced(most, limits::DELIVERY_RECORD_PAUSE, move |all: Vec<AttemptRecord>| {
        let db = db.clone();
        async move { record_all(&db, &all).await.map(|()| vec![(); all.len()]) }
    })
}

pub(crate) async fn record_all(db: &Db, all: &[AttemptRecord]) -> Result<(), DbError> {
    let ids: Vec<Uuid> = all.iter().map(|it| it.notification_id).collect();
    let states: Vec<&str> = all.iter().map(|it| it.state.as_str()).collect();
    let texts: Vec<Option<&str>> = all.iter().map(|it| it.text.as_deref()).collect();
    let counts: Vec<bool> = all.iter().map(|it| it.counts).collect();
    let pauses_s: Vec<f64> = all.iter().map(|it| it.pause.as_secs_f64()).collect();
    db.execute(RECORD_ALL.sql, &[&ids, &states, &texts, &counts, &pauses_s]).await.map(drop)
}

/// Records an attempt, and returns what follows.
pub async fn record_attempt(
    db: &Db,
    notification: &ClaimedNotification,
    result: &DeliveryResult,
) -> Result<NotificationState, DbError> {
    let record = AttemptRecord::of(notification, result);
    record_all(db, std::slice::from_ref(&record)).await?;
    Ok(record.state)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pauses_differ_a_little() {
        let pauses = [Duration::from_secs(100); 20].map(with_jitter);
        assert!(pauses.iter().all(|pause| (90..=110).contains(&pause.as_secs())), "{pauses:?}");
        assert!(pauses.iter().any(|pause| *pause != pauses[0]));
    }

    #[test]
    fn failures_are_repeated_for_three_days_and_refusals_are_final() {
        let after =
            |attempts| NotificationState::after(&DeliveryResult::Failed(String::new()), attempts);
        let (mut attempts, mut total) = (1, Duration::ZERO);
        while let NotificationState::Waiting(pause) = after(attempts) {
            assert!(attempts < 20);
            total += pause;
            attempts += 1;
        }
        assert_eq!((after(attempts), total.as_secs() / 3_600), (NotificationState::Failed, 72));
        let refused = DeliveryResult::Refused(String::new());
        assert_eq!(NotificationState::after(&refused, 1), NotificationState::Failed);
    }
}
