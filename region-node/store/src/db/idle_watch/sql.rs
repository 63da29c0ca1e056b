//! The two questions of the idle watch: whether anything was committed, and whether work is due.

use crate::db::statements::statements;
use crate::db::{Db, DbError, ReadColumns as _};
use crate::limits::IDLE_LOOK_AHEAD;
use std::time::SystemTime;

/// Only a transaction that writes gets an id. All ids below `xmax` have ended, except those listed.
const SAMPLE: &str = "
SELECT pg_snapshot_xmax(pg_current_snapshot())::text::bigint
           - cardinality(ARRAY(SELECT pg_snapshot_xip(pg_current_snapshot()))) AS transactions,
       (date_part('epoch', pg_postmaster_start_time()) * 1000)::bigint AS started_ms,
       (date_part('epoch', now()) * 1000)::bigint AS now_ms,
       CASE WHEN stock_confirmed_at > now() - interval '10 seconds' THEN stock_confirmed_at END
           AS heartbeat_at
FROM region";

statements! {
    /// Whether any task that rests in an idle region has work within `$1` seconds. In doubt, yes.
    HAS_WORK finds [
        "reservation_hold_end()", "sale_to_roll_up_pkey()", "outbox_pkey()", "invoice_due_pkey()",
        "summary_due_pkey()", "notification_rank(try_after)", "webhook_event_open(try_after)",
        "payment_open(check_after)", "payment_cancelled(check_after)", "refund_open(try_after)",
        "card_charge_due()", "draw_card_check(check_after)", "draw_card_customer()",
    ] = "
SELECT coalesce(
    (SELECT true FROM reservation WHERE state IN ('held', 'expiring')
     ORDER BY hold_expires_at LIMIT 1),
    (SELECT true FROM sale_to_roll_up ORDER BY concert_id LIMIT 1),
    (SELECT true FROM outbox ORDER BY outbox_id LIMIT 1),
    (SELECT true FROM invoice_due ORDER BY concert_id, due_id LIMIT 1),
    (SELECT true FROM summary_due ORDER BY concert_id, due_id LIMIT 1),
    (SELECT true FROM notification WHERE state = 'waiting' AND try_after <= soon
     ORDER BY channel, delivery_rank(channel, event), try_after LIMIT 1),
    (SELECT true FROM webhook_event WHERE processed_at IS NULL AND try_after <= soon
     ORDER BY try_after LIMIT 1),
    (SELECT true FROM payment WHERE status = 'open' AND check_after <= soon
     ORDER BY check_after LIMIT 1),
    (SELECT true FROM payment
     WHERE status = 'cancelled' AND check_after < 'infinity' AND check_after <= soon
     ORDER BY check_after LIMIT 1),
    (SELECT true FROM refund WHERE done_at IS NULL AND try_after <= soon
     ORDER BY try_after LIMIT 1),
    (SELECT true FROM card_charge WHERE state = 'waiting' ORDER BY try_after LIMIT 1),
    (SELECT true FROM draw_card WHERE session_at IS NOT NULL AND check_after <= soon
     ORDER BY check_after LIMIT 1),
    (SELECT true FROM draw_card WHERE customer IS NOT NULL ORDER BY draw, check_after LIMIT 1),
    (SELECT true FROM restore_search WHERE try_after <= soon LIMIT 1),
    (SELECT true FROM revocation_to_send LIMIT 1),
    (SELECT true FROM list_due LIMIT 1),
    (SELECT true FROM staff_demand WHERE expires_at > now() LIMIT 1),
    (SELECT true FROM picture WHERE jpeg IS NULL AND fetch_at <= soon ORDER BY fetch_at LIMIT 1),
    (SELECT true FROM concert WHERE voiding_due_at <= soon ORDER BY voiding_due_at LIMIT 1),
    (SELECT true FROM concert WHERE mailed_to_entry IS NOT NULL ORDER BY moved_at LIMIT 1),
    (SELECT true FROM concert WHERE closed_at IS NULL AND sale_closes_at <= soon
     ORDER BY sale_closes_at LIMIT 1),
    (SELECT true FROM concert WHERE closed_at IS NULL AND NOT has_queue AND sale_opens_at <= soon
     ORDER BY sale_opens_at LIMIT 1),
    (SELECT true FROM concert WHERE sale_opens_at > now() AND sale_opens_at <= soon
     ORDER BY sale_opens_at LIMIT 1),
    (SELECT true FROM concert c WHERE draw_name IS NOT NULL AND closed_at IS NULL
         AND (c.draw ->> 'entry_opens_at')::timestamptz <= soon
         AND (SELECT d.state = 'done' AND d.mailed_to IS NULL FROM draw d
              WHERE d.draw = c.draw_name) IS NOT TRUE
     ORDER BY draw_name LIMIT 1),
    false) AS has_work
FROM (SELECT now() + make_interval(secs => $1) AS soon) horizon";
}

/// The transactions of the database's server until one moment.
#[derive(Debug, Clone, Copy)]
pub(super) struct CommitSample {
    /// Those that have written and ended, also in the server's other databases.
    transactions: u64,
    /// Identifies the server.
    started_ms: u64,
    /// The latest confirmation of the other regions' stock, while that counts as fresh.
    heartbeat_at: Option<SystemTime>,
    pub(super) now_ms: u64,
}

impl CommitSample {
    pub(super) async fn read(db: &Db) -> Result<Self, DbError> {
        let _turn = db.idle().sample_turn.lock().await;
        let row = db.query_one(SAMPLE, &[]).await?;
        Ok(Self {
            transactions: row.number("transactions"),
            started_ms: row.number("started_ms"),
            heartbeat_at: row.get("heartbeat_at"),
            now_ms: row.number("now_ms"),
        })
    }

    /// Whether nothing was committed but one heartbeat, which stores only its time.
    pub(super) fn is_unchanged_since(&self, earlier: &Self) -> bool {
        let heartbeats = u64::from(self.heartbeat_at != earlier.heartbeat_at);
        self.started_ms == earlier.started_ms
            && self.heartbeat_at.is_some() == earlier.heartbeat_at.is_some()
            && self.transactions == earlier.transactions + heartbeats
    }

    /// In the form of HTTP's `ETag`.
    pub(super) fn tag(&self) -> String {
        format!("\"{}-{}\"", self.started_ms, self.transactions)
    }
}

pub(super) async fn has_work(db: &Db) -> Result<bool, DbError> {
    Ok(db.query_one(HAS_WORK.sql, &[&IDLE_LOOK_AHEAD.as_secs_f64()]).await?.get("has_work"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    fn sample(started_ms: u64, transactions: u64, heartbeat_s: Option<u64>) -> CommitSample {
        let heartbeat_at = heartbeat_s.map(|s| SystemTime::UNIX_EPOCH + Duration::from_secs(s));
        CommitSample { transactions, started_ms, heartbeat_at, now_ms: 0 }
    }

    #[test]
    fn everything_but_a_heartbeat_is_a_change() {
        for (case, later, is_unchanged) in [
            ("nothing", sample(1, 70, Some(5)), true),
            ("a heartbeat", sample(1, 71, Some(7)), true),
            ("a commit", sample(1, 71, Some(5)), false),
            ("both", sample(1, 72, Some(7)), false),
            ("the stock is no longer fresh", sample(1, 70, None), false),
            ("a registration", sample(1, 71, None), false),
            ("another server", sample(2, 70, Some(5)), false),
        ] {
            assert_eq!(later.is_unchanged_since(&sample(1, 70, Some(5))), is_unchanged, "{case}");
        }
    }
}
