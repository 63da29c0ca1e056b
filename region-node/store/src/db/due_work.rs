//! The kinds of background work, the one statement that finds which are due, and their wake-ups.
//!
//! A condition may report work that its task then leaves, which costs a round. Work that it misses
//! waits for the task's slow round.

use super::clock_watch::ClockNeed;
use super::statements::statements;
use super::{Db, DbError};
use crate::limits::WORK_WATCH_LIFE;
use parking_lot::Mutex;
use std::time::{Duration, Instant};
use tokio::sync::watch;

/// Declares each kind with a query that has a row if such work is due until the time `soon`.
macro_rules! work_kinds {
    ($($(#[$doc:meta])* $kind:ident = $query:literal;)+) => {
        /// Work in the database that a background task does.
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum WorkKind { $($(#[$doc])* $kind,)+ }

        const KINDS: &[WorkKind] = &[$(WorkKind::$kind,)+];
        const SEARCH: &str = concat!(
            "SELECT ", $("(", $query, " LIMIT 1), ",)+
            "soon FROM (SELECT now() + make_interval(secs => $1) AS soon) horizon"
        );
    };
}

work_kinds! {
    /// Holds that have expired before a payment was begun.
    UnpaidHolds = "SELECT true FROM reservation
        WHERE state = 'held' AND hold_expires_at <= soon AND intent IS NULL
        ORDER BY hold_expires_at";
    /// Expired holds with a payment, and payments without a hold.
    PaymentChecks = "
        (SELECT true FROM reservation
         WHERE state IN ('held', 'expiring') AND hold_expires_at <= soon
             AND (state = 'expiring' OR intent IS NOT NULL)
         ORDER BY hold_expires_at LIMIT 1) UNION ALL
        (SELECT true FROM payment WHERE status = 'open' AND check_after <= soon
         ORDER BY check_after LIMIT 1) UNION ALL
        (SELECT true FROM payment
         WHERE status = 'cancelled' AND check_after < 'infinity' AND check_after <= soon
         ORDER BY check_after LIMIT 1)";
    /// Sales that are not rolled up.
    Sales = "SELECT true FROM sale_to_roll_up ORDER BY concert_id";
    /// Final states that Redis lacks.
    Outbox = "SELECT true FROM outbox ORDER BY outbox_id";
    /// Orders that may lack an invoice or a credit note.
    Invoices = "SELECT true FROM invoice_due ORDER BY concert_id, due_id";
    /// Orders that have changed since their summary.
    Summaries = "SELECT true FROM summary_due ORDER BY concert_id, due_id";
    /// Mails to buyers.
    Mails = "SELECT true FROM notification
        WHERE channel = 'mail' AND state = 'waiting' AND try_after <= soon ORDER BY try_after";
    /// Messages to the seller's system.
    SellerWebhooks = "SELECT true FROM notification
        WHERE channel = 'webhook' AND state = 'waiting' AND try_after <= soon ORDER BY try_after";
    /// The provider's events about attempts to pay.
    PaymentEvents = "SELECT true FROM webhook_event WHERE processed_at IS NULL AND try_after <= soon
        AND NOT (kind LIKE 'refund%' OR kind LIKE 'dispute%') ORDER BY try_after";
    /// Its events about refunds and disputes.
    Reversals = "SELECT true FROM webhook_event WHERE processed_at IS NULL AND try_after <= soon
        AND (kind LIKE 'refund%' OR kind LIKE 'dispute%') ORDER BY try_after";
    /// Refunds to send or to look up.
    Refunds = "SELECT true FROM refund WHERE done_at IS NULL AND try_after <= soon
        ORDER BY try_after";
    /// Saved cards to charge, to read or to delete.
    Cards = "
        (SELECT true FROM card_charge WHERE state = 'waiting' ORDER BY try_after LIMIT 1) UNION ALL
        (SELECT true FROM draw_card WHERE session_at IS NOT NULL AND check_after <= soon
         ORDER BY check_after LIMIT 1) UNION ALL
        (SELECT true FROM draw_card WHERE customer IS NOT NULL ORDER BY draw, check_after LIMIT 1)";
    /// The search for the payments that a restored database lacks.
    RestoreSearch = "SELECT true FROM restore_search WHERE try_after <= soon";
    /// The search for the payers of a concert.
    PayerSearch = "SELECT true FROM (SELECT * FROM payer_search ORDER BY begun_at LIMIT 1) oldest
        WHERE try_after <= soon";
    /// Cancelled concerts that still have orders.
    Cancellations = "SELECT true FROM concert WHERE voiding_due_at <= soon ORDER BY voiding_due_at";
    /// Concerts whose buyers do not all know of a new date or venue.
    MovedConcerts = "SELECT true FROM concert WHERE mailed_to_entry IS NOT NULL ORDER BY moved_at";
    /// Messages and reminders whose mails are not all stored.
    Messages = "SELECT true FROM message WHERE mailed_to IS NOT NULL ORDER BY message_id";
    /// Revocations that another region lacks.
    Revocations = "SELECT true FROM revocation_to_send";
    /// Pictures to fetch from another region.
    Pictures = "SELECT true FROM picture WHERE jpeg IS NULL AND fetch_at <= soon ORDER BY fetch_at";
    /// Tiers that are kept for a waiting list.
    WaitingLists = "SELECT true FROM list_due";
    /// Buyers who may be away, and holds that may give way.
    WaitingBuyers = "
        (SELECT true FROM waitlist ORDER BY concert_id, entry LIMIT 1) UNION ALL
        (SELECT true FROM unseen_hold ORDER BY concert_id, entry LIMIT 1)";
    /// Draws from the opening of their entry to their last mail.
    Draws = "SELECT true FROM concert c WHERE draw_name IS NOT NULL AND closed_at IS NULL
        AND (c.draw ->> 'entry_opens_at')::timestamptz <= soon
        AND (SELECT d.state = 'done' AND d.mailed_to IS NULL FROM draw d
             WHERE d.draw = c.draw_name) IS NOT TRUE
        ORDER BY draw_name";
    /// Mails that say that late codes are ready.
    CodesMails = "SELECT true FROM codes_mail_due WHERE due_at <= soon ORDER BY due_at";
}

impl WorkKind {
    /// Most kinds store the time of their next attempt, and so wait while the clock is wrong.
    pub(super) fn clock_need(self) -> Option<ClockNeed> {
        match self {
            Self::Sales | Self::Outbox | Self::Revocations => None,
            Self::PaymentChecks | Self::Cards | Self::WaitingLists | Self::WaitingBuyers => {
                Some(ClockNeed::Checked)
            }
            _ => Some(ClockNeed::Uncontradicted),
        }
    }
}

statements! {
    /// A column for each kind, which is NULL unless that is due within `$1` seconds.
    DUE_WORK finds [
        "reservation_hold_end(hold_expires_at)", "sale_to_roll_up_pkey()", "outbox_pkey()",
        "invoice_due_pkey()", "summary_due_pkey()", "notification_due(channel, try_after)",
        "webhook_event_open(try_after)", "payment_open(check_after)",
        "payment_cancelled(check_after)", "refund_open(try_after)", "card_charge_due()",
        "draw_card_check(check_after)", "draw_card_customer()", "codes_mail_due_at(due_at)",
        "waitlist_pkey()", "unseen_hold_pkey()",
    ] = SEARCH;
}

/// The wake-ups of a node's tasks.
#[derive(Debug, Default)]
pub(super) struct DueWork {
    wake_ups: [watch::Sender<()>; KINDS.len()],
    watched_at: Mutex<Option<Instant>>,
}

impl DueWork {
    pub(super) fn subscribe(&self, kind: WorkKind) -> watch::Receiver<()> {
        self.wake_ups[kind as usize].subscribe()
    }

    /// A node that only takes joins has none.
    pub(super) fn has_tasks(&self) -> bool {
        self.wake_ups.iter().any(|sender| sender.receiver_count() > 0)
    }

    /// Notes that all tasks with due work have just been woken.
    pub(super) fn note_watched(&self) {
        *self.watched_at.lock() = Some(Instant::now());
    }

    pub(super) fn is_watched(&self) -> bool {
        self.watched_at.lock().is_some_and(|at| at.elapsed() < WORK_WATCH_LIFE)
    }
}

impl Db {
    /// Wakes this node's tasks for work that was just committed.
    pub fn wake(&self, kind: WorkKind) {
        if !common::fail_points::is_switched_off("tasks.wake_ups") {
            self.due_work().wake_ups[kind as usize].send_replace(());
        }
    }
}

/// The kinds of work that are due within this time.
pub async fn find(db: &Db, within: Duration) -> Result<Vec<WorkKind>, DbError> {
    let row = db.query_one(DUE_WORK.sql, &[&within.as_secs_f64()]).await?;
    let is_due = |kind: &WorkKind| row.get::<_, Option<bool>>(*kind as usize).is_some();
    Ok(KINDS.iter().copied().filter(is_due).collect())
}
