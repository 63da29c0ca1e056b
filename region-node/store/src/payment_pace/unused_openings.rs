//! Gives the openings of buyers who have left to those who wait.
//!
//! A hold that ends before its opening leaves a gap, which the buyers behind it close. Other buyers
//! leave without a word. A sample of the recent openings shows how many, and the next few seconds
//! get so many more openings.
//!
//! Invariants: buyers keep their order, and no opening moves back. The end of a hold stays, because
//! its buyer may return only at the time that was shown first.
//!
//! The coordinator closes the gaps of the next 5 s once a second, and all others every 15 s. It
//! samples the openings of one to three minutes ago, and gives the next 5 s as many more as stayed
//! unused, less those that buyers have used late and a margin of a tenth, and at most twice as
//! many.

use crate::db::connection::Values;
use crate::db::statements::statements;
use crate::db::{DbError, execute, query_one, query_opt};
use crate::limits::{
    ALL_OPENINGS_READ_EVERY, LATE_OPENINGS_MARGIN, NEAR_OPENINGS_S, OPENING_SAMPLE_AGES,
    OPENING_SAMPLE_LIFE, OPENING_SAMPLES_PER_PASS, OPENINGS_MOVED_MAX, PAYMENT_WAIT_MIN,
    USED_OPENINGS_SHARE_MIN,
};
use deadpool_postgres::Object;
use std::collections::VecDeque;
use std::time::{Duration, Instant, SystemTime};

/// Part of a buyer's wait that is worth a new version of the row.
const GAIN_MIN: f64 = 0.05;
/// Used openings that are added to the sample, so that a small one changes little.
const SAMPLES_ASSUMED_USED: f64 = 10.0;

statements! {
    NEXT_OPENINGS finds ["reservation_pay_opens(pay_opens_at)"] = "
SELECT now(), coalesce(array_agg(concert_id), '{}') AS concerts,
       coalesce(array_agg(entry), '{}') AS entries,
       coalesce(array_agg(date_part('epoch', pay_opens_at - now())), '{}') AS waits_s,
       (SELECT opened_until FROM provider_limit)
FROM (
    SELECT concert_id, entry, pay_opens_at FROM reservation
    WHERE state = 'held' AND pay_opens_at > now() ORDER BY pay_opens_at LIMIT $1
) waiting";

    /// The waits `$4` count from `$3`. Skips locked rows, like `SCALE_OPENING_TIMES`.
    ADVANCE_OPENINGS finds ["reservation_pkey(concert_id, entry)"] = "
WITH hold AS MATERIALIZED (
    SELECT r.*, $3::timestamptz + make_interval(secs => asked.wait_s) AS opens_at
    FROM unnest($1::integer[], $2::bigint[], $4::double precision[])
        asked (concert_id, entry, wait_s)
    CROSS JOIN LATERAL (
        SELECT ctid, state, pay_opens_at FROM reservation r
        WHERE r.concert_id = asked.concert_id AND r.entry = asked.entry LIMIT 1
        FOR NO KEY UPDATE SKIP LOCKED
    ) r
)
UPDATE reservation r SET pay_opens_at = hold.opens_at
FROM hold WHERE r.ctid = hold.ctid AND hold.state = 'held' AND hold.opens_at < hold.pay_opens_at";

    /// Counts the used openings among the holds `$3` to `$4`, also those that the provider has
    /// failed, and the payments of all holds that were opened in the last `$5` seconds.
    COUNT_USED finds ["reservation_pkey(concert_id, entry)", "payment_pkey(intent)"] = "
SELECT count(*) FILTER (WHERE asked.n BETWEEN $3 AND $4
           AND (r.intent IS NOT NULL OR r.last_payment_at IS NOT NULL)) AS used,
       count(*) FILTER (WHERE (SELECT created_at FROM payment p WHERE p.intent = r.intent)
           > now() - make_interval(secs => $5)) AS opened
FROM unnest($1::integer[], $2::bigint[]) WITH ORDINALITY asked (concert_id, entry, n)
CROSS JOIN LATERAL (
    SELECT intent, last_payment_at FROM reservation r
    WHERE r.concert_id = asked.concert_id AND r.entry = asked.entry LIMIT 1
) r";

    /// Frees the time from `$2` to `$1`, unless more than `$3` seconds were reserved after it.
    RELEASE_OPENINGS finds [] = "
UPDATE provider_limit SET opened_until = opened_until - ($1::timestamptz - $2::timestamptz)
WHERE $1::timestamptz > $2::timestamptz
    AND opened_until BETWEEN $1::timestamptz AND $1::timestamptz + make_interval(secs => $3)
RETURNING opened_until";
}

/// The coordinator's state between its passes, which are about a second apart.
#[derive(Debug, Default)]
pub(super) struct UnusedOpenings {
    /// Concert and entry of some holds, with the time of their opening. The oldest first.
    samples: VecDeque<(Instant, (i32, i64))>,
    /// The share of them that stays unused.
    unused_share: f64,
    /// When that is measured and all waiting holds are read again. Other passes read the next ones.
    read_all_at: Option<Instant>,
    /// The end of the reserved openings at the last pass.
    opened_until: Option<SystemTime>,
}

impl UnusedOpenings {
    /// Moves waiting buyers forward, for a limit of so many openings a second.
    pub(super) async fn pass_on(&mut self, client: &Object, per_s: f64) -> Result<(), DbError> {
        let reads_all = self.read_all_at.is_none_or(|at| at <= Instant::now());
        if reads_all {
            self.read_all_at = Some(Instant::now() + ALL_OPENINGS_READ_EVERY);
            self.unused_share = 1.0 - self.measure_used_share(client).await?;
        }
        let spacing = OpeningSpacing::new(per_s, 1.0 - self.unused_share);
        let most = if reads_all { i64::MAX } else { (NEAR_OPENINGS_S / spacing.near_s) as i64 + 2 };
        let row = query_one(client, NEXT_OPENINGS.sql, &[&most]).await?;
        let (now, concerts, entries): (SystemTime, Vec<i32>, Vec<i64>) =
            (row.get("now"), row.get("concerts"), row.get("entries"));
        let mut waits_s: Vec<f64> = row.get("waits_s");
        self.add_samples(&concerts, &entries, &waits_s);

        let moved = spacing.advance(&mut waits_s);
        for start in (0..moved).step_by(OPENINGS_MOVED_MAX) {
            let part = start..moved.min(start + OPENINGS_MOVED_MAX);
            let (concerts, entries) = (&concerts[part.clone()], &entries[part.clone()]);
            execute(client, ADVANCE_OPENINGS.sql, &[&concerts, &entries, &now, &&waits_s[part]])
                .await?;
        }

        // A batch reserves its openings before its holds are visible, and later holds may get the
        // same. So only the time until the last pass is freed, and not after a large batch.
        let known_until = std::mem::replace(&mut self.opened_until, row.get("opened_until"));
        if (waits_s.len() as i64) < most {
            let last_s = waits_s.last().copied().unwrap_or(PAYMENT_WAIT_MIN.as_secs_f64());
            let until = now + Duration::from_secs_f64(last_s + spacing.far_s);
            let values: Values<'_> = &[&known_until, &until, &NEAR_OPENINGS_S];
            if let Some(row) = query_opt(client, RELEASE_OPENINGS.sql, values).await? {
                self.opened_until = row.get("opened_until");
            }
        }
        Ok(())
    }

    /// Takes the first holds that open before the next pass.
    fn add_samples(&mut self, concerts: &[i32], entries: &[i64], waits_s: &[f64]) {
        let holds = concerts.iter().copied().zip(entries.iter().copied()).zip(waits_s);
        let opening = holds.take_while(|(_, wait_s)| **wait_s <= PAYMENT_WAIT_MIN.as_secs_f64());
        let opening = opening.take(OPENING_SAMPLES_PER_PASS);
        self.samples.extend(opening.map(|(hold, _)| (Instant::now(), hold)));
    }

    /// An upper estimate of the calls to the provider for each opening. Two figures bound it: the
    /// use of openings whose buyers have had time, and the recent payments, which include those of
    /// buyers who come much later.
    async fn measure_used_share(&mut self, client: &Object) -> Result<f64, DbError> {
        self.samples.retain(|(at, _)| at.elapsed() <= OPENING_SAMPLE_LIFE);
        let (youngest, oldest) = OPENING_SAMPLE_AGES.into_inner();
        let older_than = |age| self.samples.partition_point(|(at, _)| at.elapsed() > age);
        let (first, end) = (older_than(oldest), older_than(youngest));
        if first >= end {
            return Ok(1.0);
        }

        let (concerts, entries): (Vec<i32>, Vec<i64>) = self.samples.iter().map(|it| it.1).unzip();
        let values: Values<'_> =
            &[&concerts, &entries, &(first as i64 + 1), &(end as i64), &oldest.as_secs_f64()];
        let row = query_one(client, COUNT_USED.sql, values).await?;
        let recent = used_share(row.get("opened"), entries.len() - first);
        Ok(used_share(row.get("used"), end - first).max(recent))
    }
}

fn used_share(used: i64, samples: usize) -> f64 {
    let share = (used as f64 + SAMPLES_ASSUMED_USED) / (samples as f64 + SAMPLES_ASSUMED_USED);
    (share * LATE_OPENINGS_MARGIN).clamp(USED_OPENINGS_SHARE_MIN, 1.0)
}

/// Seconds between two openings.
struct OpeningSpacing {
    /// Within [`NEAR_OPENINGS_S`].
    near_s: f64,
    /// Later ones assume that every buyer pays, because they can never move back.
    far_s: f64,
}

impl OpeningSpacing {
    fn new(per_s: f64, used_share: f64) -> Self {
        Self { near_s: used_share / per_s, far_s: 1.0 / per_s }
    }

    /// Shortens ascending waits, up to the last one that gains enough. Returns how many that are.
    fn advance(&self, waits_s: &mut [f64]) -> usize {
        let (mut advanced, mut moved, mut last_s) = (Vec::with_capacity(waits_s.len()), 0, 0.0);
        for &wait_s in waits_s.iter() {
            let gap_s = if last_s < NEAR_OPENINGS_S { self.near_s } else { self.far_s };
            // New holds with a shorter wait have no opening time, but they do use openings.
            last_s = wait_s.min((last_s + gap_s).max(PAYMENT_WAIT_MIN.as_secs_f64()));
            advanced.push(last_s);
            if wait_s - last_s > GAIN_MIN * wait_s {
                moved = advanced.len();
            }
        }
        waits_s[..moved].copy_from_slice(&advanced[..moved]);
        moved
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Payments opened in five minutes, as a share of the limit of 25 a second. Of each ten buyers,
    /// the first `cancelling` have cancelled, and the last `silent` never ask.
    fn opened_share(cancelling: usize, silent: usize) -> f64 {
        let numbers = (0..100_000).filter(|number| number % 10 >= cancelling);
        let (mut pays, mut waits_s): (Vec<bool>, Vec<f64>) =
            numbers.map(|number| (number % 10 < 10 - silent, number as f64 / 25.0)).unzip();
        let samples = 480;
        let used = samples * (10 - cancelling - silent) / (10 - cancelling);
        let spacing = OpeningSpacing::new(25.0, used_share(used as i64, samples));

        let mut opened = 0;
        for _ in 0..300 {
            spacing.advance(&mut waits_s[..(NEAR_OPENINGS_S / spacing.near_s) as usize + 2]);
            assert!(waits_s[..1_000].is_sorted());
            let due = waits_s.partition_point(|wait_s| *wait_s < 1.0);
            opened += pays.drain(..due).filter(|pays| *pays).count();
            waits_s = waits_s[due..].iter().map(|wait_s| wait_s - 1.0).collect();
        }
        opened as f64 / (300.0 * 25.0)
    }

    #[test]
    fn payments_open_near_the_limit_and_not_above_it_however_buyers_leave() {
        for (cancelling, silent) in [(0, 0), (5, 0), (9, 0), (0, 5), (3, 2)] {
            let share = opened_share(cancelling, silent);
            assert!((0.85..=1.01).contains(&share), "{cancelling}, {silent}: {share}");
        }
    }

    #[test]
    fn a_full_schedule_is_not_written_and_a_small_sample_changes_little() {
        let mut waits_s = Vec::from_iter((1..1_000).map(|number| f64::from(number) / 4.0));
        assert_eq!(OpeningSpacing::new(4.0, 1.0).advance(&mut waits_s), 0);
        assert!(used_share(0, 2) > 0.9);
        assert_eq!(used_share(0, 480), USED_OPENINGS_SHARE_MIN);
    }
}
