//! Reads the open wishes for seats into a report, so that the arbiters move these seats here.

use quota_protocol::limits::SEAT_WISHES_MAX;
use quota_protocol::message::QueueDemand;
use quota_protocol::{PoolId, SeatSet};
use std::collections::BTreeMap;
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _};

statements! {
    /// Oldest first. A hold that moves within its row needs only the seats that it lacks. A sold
    /// order wishes for the seats that staff have chosen.
    OPEN_WISHES finds ["reservation_wish(wish_until)"] = "
WITH wishing AS MATERIALIZED (
    SELECT concert_id, tier, state, quantity, first_seat, wished_seat, wished_seats, wish_until
    FROM reservation WHERE wish_until > now() ORDER BY wish_until
)
SELECT coalesce(wished_seats, multirange(seat_run(wished_seat, quantity))
                              - multirange(seat_run(first_seat, quantity))) AS seats,
       (SELECT concert FROM concert c WHERE c.concert_id = w.concert_id) || '/'
           || (SELECT name FROM tier t WHERE t.concert_id = w.concert_id AND t.tier = w.tier)
           AS pool
FROM wishing w WHERE state = 'held' OR wished_seats IS NOT NULL ORDER BY wish_until";
}

/// Adds the open wishes to the demand of the queues.
pub(super) async fn add_to(
    db: &Db,
    demands: &mut BTreeMap<PoolId, QueueDemand>,
) -> Result<(), DbError> {
    for row in db.query(OPEN_WISHES.sql, &[]).await? {
        let name: Option<&str> = row.get("pool");
        let Some(pool) = name.and_then(|name| name.parse::<PoolId>().ok()) else { continue };
        for run in row.seats("seats")?.unwrap_or_default().runs() {
            add_wish(&mut demands.entry(pool).or_default().wishes, SeatSet::from(*run));
        }
    }
    Ok(())
}

/// Equal wishes count once, so that a crowd for one seat leaves room for the others.
fn add_wish(wishes: &mut Vec<SeatSet>, wish: SeatSet) {
    if wishes.len() < SEAT_WISHES_MAX && wish.runs().len() == 1 && !wishes.contains(&wish) {
        wishes.push(wish);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_report_has_the_oldest_different_wishes() {
        let (mut wishes, single) = (Vec::new(), |seat: u32| SeatSet::from_iter([seat]));
        add_wish(&mut wishes, SeatSet::EMPTY);
        for seat in [0; 50].into_iter().chain(1..50) {
            add_wish(&mut wishes, single(seat));
        }
        assert_eq!(wishes, Vec::from_iter((0..).map(single).take(SEAT_WISHES_MAX)));
    }
}
