//! What a database knows of an order that was lost in a restore or with a region.

use crate::provider::provider_event::PaymentMetadata;
use region_api::limits::ADMISSION_AFTER_START_MS;
use region_api::{ReservationId, Timestamp};
use store::db::statements::statements;
use store::db::{Db, DbError};
use time::OffsetDateTime;

statements! {
    /// An older refund is another buyer's: a new database or concert assigns the entry again.
    REFUNDS finds ["refund_lost_order(lost_order)"] = "
SELECT count(*) > 0 AS is_known, count(*) = count(done_at) AS is_sent,
       count(*) FILTER (WHERE done_at IS NULL AND status = 'failed') > 0 AS has_failed
FROM (SELECT * FROM refund WHERE lost_order = $1 OFFSET 0) f WHERE created_at >= $2";

    RESTORE finds [] = "
SELECT (SELECT halt_reason FROM region) IS NOT NULL OR l.halt_reason IS NOT NULL AS is_halted,
       c.concert_id IS NOT NULL AS has_concert, c.archived_at IS NOT NULL AS is_archived,
       (SELECT max(at) FROM operator_action
        WHERE action IN ('accept database', 'continue region')) AS accepted_at
FROM (SELECT) one LEFT JOIN concert c ON c.concert = $1
LEFT JOIN concert_lock l USING (concert_id)";
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LostOrderRefund {
    /// The provider has not confirmed it yet.
    Owed,
    /// The money has gone back.
    Sent,
    /// It waits for an operator.
    Failed,
}

impl LostOrderRefund {
    /// `None` if no payment of the order is known that had to go back.
    pub async fn load(db: &Db, id: &ReservationId) -> Result<Option<Self>, DbError> {
        let order = name_order(id.region.as_str(), id.concert.as_str(), id.entry.to_i64());
        let joined_at = Timestamp::from_ms(id.arrival_ms).to_datetime();
        let row = db.query_one(REFUNDS.sql, &[&order, &joined_at]).await?;
        Ok(row.get::<_, bool>("is_known").then(|| match row.get("has_failed") {
            true => Self::Failed,
            false if row.get("is_sent") => Self::Sent,
            false => Self::Owed,
        }))
    }
}

/// The value of `refund.lost_order`.
pub(crate) fn name_order(region: &str, concert: &str, entry: i64) -> String {
    format!("{region}/{concert}/{entry}")
}

/// The state of a concert in a database that may be restored.
#[derive(Debug, Clone, Copy)]
pub struct RestoreFacts {
    /// Whether the region or the concert waits for an operator.
    pub is_halted: bool,
    /// Whether the concert is archived or deleted.
    pub is_archived: bool,
    /// When an operator last confirmed that a newer database is lost for good.
    pub accepted_at: Option<Timestamp>,
    has_concert: bool,
}

impl RestoreFacts {
    /// Reads them for the concert with this name, which need not exist.
    pub async fn load(db: &Db, concert: &str) -> Result<Self, DbError> {
        let row = db.query_one(RESTORE.sql, &[&concert]).await?;
        let accepted_at: Option<OffsetDateTime> = row.get("accepted_at");
        Ok(Self {
            is_halted: row.get("is_halted"),
            is_archived: row.get("is_archived"),
            accepted_at: accepted_at.map(Timestamp::from_datetime),
            has_concert: row.get("has_concert"),
        })
    }

    /// Whether the concert is missing, and this hold of it is lost for good. During a halt, copies
    /// may still bring it back. The concert of an older hold may have been played and archived.
    pub(crate) fn has_lost_concert_of(self, hold: &PaymentMetadata) -> bool {
        self.accepted_at.filter(|_| !self.has_concert && !self.is_halted).is_some_and(|at| {
            let archivable = Timestamp::from_ms(at.ms().saturating_sub(ADMISSION_AFTER_START_MS));
            hold.is_held_until(at) && !hold.is_held_until(archivable)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_last_day_of_a_lost_concert_goes_back_by_itself() {
        let accepted_at = Some(Timestamp::from_ms(100_000_000));
        let facts =
            RestoreFacts { is_halted: false, is_archived: false, accepted_at, has_concert: false };
        for (age_s, expected) in [(-1, false), (0, true), (86_399, true), (86_400, false)] {
            let hold = serde_json::json!({
                "region": "east", "concert": "tonight", "entry": 7, "held_at_s": 100_000 - age_s,
            });
            let hold = serde_json::from_value(hold).unwrap();
            assert_eq!(facts.has_lost_concert_of(&hold), expected, "{age_s}");
        }
    }
}
