//! Writes the rows of the allocator's batches, one kind at a time.
//!
//! Invariant: in each of its pools, a held reservation has a ledger row and is counted in
//! `quota.held_in`, and vice versa. The same statement takes its seats out of `quota.free_seats`.

use super::copy_rows::CopyRows;
use super::{
    AllocatorConnection, BatchSnapshot, BatchToWrite, Hold, NonHoldOutcome, NonHoldRow, Parameter,
    QueuedRequest,
};
use crate::limits::HOT_BATCH_MIN;
use bytes::Bytes;
use futures::{SinkExt as _, try_join};
use region_api::wire::ledger::RefusalRecord;
use region_api::{Entry, IdentityHash, SeatSet, unpack_products};
use sale::limits::HOLD_INTENT_LIFE;
use std::collections::BTreeMap;
use std::pin::pin;
use store::db::{Db, DbError, SeatColumn, db_fail_point, to_i16, to_i64};
use store::notifications::event::NotificationEvent;
use store::notifications::store::{NewNotifications, NotificationSubject};
use tokio::sync::Notify;
use tokio_postgres::Statement;
use tokio_postgres::error::SqlState;
use tokio_postgres::types::Json;
use uuid::Uuid;

impl AllocatorConnection {
    /// Returns `false` if an intent is gone or about to expire, for example after a failover or a
    /// long wait. Another region may then hold tickets for the same buyers.
    pub(super) async fn withdraw_intents(
        &self,
        batches: &[BatchToWrite<'_>],
    ) -> Result<bool, DbError> {
        let intents = batches.iter().filter_map(|batch| batch.decided.hold_intent);
        let (ids, buyers): (Vec<Uuid>, Vec<u64>) = intents.map(|it| (it.batch, it.buyers)).unzip();
        if ids.is_empty() {
            return Ok(true);
        }
        let (client, rest_s) = (&self.dedicated.client, HOLD_INTENT_LIFE.as_secs_f64() / 2.0);
        let withdrawn = client.execute(&self.statements.withdraw_intent, &[&ids, &rest_s]).await?;
        Ok(withdrawn == buyers.iter().sum::<u64>())
    }

    /// Returns `false` if another transaction has moved a cursor.
    pub(super) async fn write_cursors(
        &self,
        batches: &[BatchToWrite<'_>],
    ) -> Result<bool, DbError> {
        let cursors = || batches.iter().flat_map(|batch| &batch.decided.cursors);
        let concerts = for_each_row(batches, |it| (it.concert_id, it.decided.cursors.len()));
        if concerts.is_empty() || common::fail_points::is_switched_off("allocator.atomic_cursors") {
            return Ok(true);
        }
        let shards: Vec<i16> = cursors().map(|c| to_i16(c.shard)).collect();
        let generations: Vec<i16> = cursors().map(|c| to_i16(c.generation)).collect();
        let from: Vec<i64> = cursors().map(|c| to_i64(c.from_seq)).collect();
        let to: Vec<i64> = cursors().map(|c| to_i64(c.to_seq)).collect();
        let tails: Vec<i64> = cursors().map(|c| to_i64(c.tail_seq)).collect();
        let values: [Parameter<'_>; 7] =
            [&concert_ids(batches), &concerts, &shards, &generations, &from, &to, &tails];
        let moved = self.dedicated.client.execute(&self.statements.move_cursors, &values).await?;
        Ok(moved == concerts.len() as u64)
    }

    /// Commits the cursors outside the batch's transaction. Only the sabotage of a drill does that.
    pub(crate) async fn write_cursors_apart(
        db: &Db,
        batches: &[BatchToWrite<'_>],
    ) -> Result<(), DbError> {
        let update =
            "UPDATE queue_generation SET cursor_seq = $4, tail_seq = greatest(tail_seq, $4)
                      WHERE concert_id = $1 AND shard = $2 AND generation = $3";
        for batch in batches {
            for cursor in &batch.decided.cursors {
                let (shard, generation) = (to_i16(cursor.shard), to_i16(cursor.generation));
                let to_seq = to_i64(cursor.to_seq);
                db.execute(update, &[&batch.concert_id, &shard, &generation, &to_seq]).await?;
            }
        }
        Ok(())
    }

    pub(super) async fn delete_deferred(
        &self,
        batches: &[BatchToWrite<'_>],
    ) -> Result<(), DbError> {
        let leaving = batches.iter().flat_map(|batch| &batch.decided.leaving_deferred_queue);
        let entries: Vec<i64> = leaving.map(|entry| entry.to_i64()).collect();
        if !entries.is_empty() {
            let concerts = for_each_row(batches, |it| {
                (it.concert_id, it.decided.leaving_deferred_queue.len())
            });
            let (client, statements) = (&self.dedicated.client, &self.statements);
            let values: [Parameter<'_>; 2] = [&concerts, &entries];
            try_join!(
                client.execute(&statements.lock_deferred, &values),
                client.execute(&statements.delete_deferred, &values),
            )?;
        }
        Ok(())
    }

    /// Writes holds, ledger rows and counters for all requests without a conflict. Returns `false`
    /// if there was one. Notifies `writing` when only rows are left to write.
    pub(super) async fn write_holds(
        &self,
        batches: &[BatchToWrite<'_>],
        writing: &Notify,
    ) -> Result<bool, DbError> {
        let holds: usize = batches.iter().map(|batch| batch.decided.holds.len()).sum();
        if holds == 0 {
            return Ok(true);
        }
        if let &[BatchToWrite { concert_id, snapshot, requests, decided }] = batches
            && holds >= HOT_BATCH_MIN
        {
            if self.copy_holds(concert_id, snapshot, requests, &decided.holds, writing).await? {
                return Ok(true);
            }
            self.dedicated.client.batch_execute("ROLLBACK TO SAVEPOINT held").await?;
        }
        let written = self.insert_holds(batches).await?;
        writing.notify_one();
        db_fail_point!("allocator.after_ledger");
        Ok(written == holds)
    }

    /// Copies all holds behind a savepoint, pipelined. Returns `false` if a reservation already
    /// existed: the caller then has to return to the savepoint.
    async fn copy_holds(
        &self,
        concert_id: i32,
        snapshot: &BatchSnapshot,
        all: &[QueuedRequest],
        holds: &[Hold],
        writing: &Notify,
    ) -> Result<bool, DbError> {
        let (client, statements) = (&self.dedicated.client, &self.statements);
        let HeldTickets { tiers, tickets, last_arrivals_ms, seats } =
            HeldTickets::by_tier(all, holds);
        let counters: [Parameter<'_>; 5] =
            [&concert_id, &tiers, &tickets, &last_arrivals_ms, &seats];
        let ((), counted_tiers, ledger_rows, held) = try_join!(
            async { Ok::<_, DbError>(client.batch_execute("SAVEPOINT held").await?) },
            async {
                Ok::<_, DbError>(client.execute(&statements.count_held_tickets, &counters).await?)
            },
            async {
                let rows = encode_ledger_rows(concert_id, snapshot, all, holds);
                let copied = self.copy(&statements.copy_ledger, rows).await;
                writing.notify_one();
                db_fail_point!("allocator.after_ledger");
                Ok::<_, DbError>(copied?)
            },
            async {
                let rows = encode_reservations(concert_id, snapshot, all, holds);
                match self.copy(&statements.copy_reservations, rows).await {
                    Ok(_) => Ok(true),
                    Err(error) if error.code() == Some(&SqlState::UNIQUE_VIOLATION) => Ok(false),
                    Err(error) => Err(error.into()),
                }
            },
        )?;
        // Every hold must be in the ledger and in the counters exactly once for each pool.
        let pools: usize = holds.iter().map(|hold| hold.pools().len()).sum();
        if ledger_rows != pools as u64 || counted_tiers != tiers.len() as u64 {
            let found = format!(
                "{} holds made {ledger_rows} rows in the ledger, {counted_tiers} tiers changed",
                holds.len()
            );
            return Err(DbError::Corrupt(found));
        }
        Ok(held)
    }

    /// Runs a `COPY` and returns the number of rows.
    async fn copy(&self, statement: &Statement, rows: Bytes) -> Result<u64, tokio_postgres::Error> {
        let mut sink = pin!(self.dedicated.client.copy_in(statement).await?);
        // A failure to send is reported by `finish`, with its cause.
        let _ = sink.send(rows).await;
        sink.finish().await
    }

    /// Like [`Self::write_holds`], with one statement. Returns the number of holds.
    async fn insert_holds(&self, batches: &[BatchToWrite<'_>]) -> Result<usize, DbError> {
        let holds = || batches.iter().flat_map(|batch| &batch.decided.holds);
        let concerts = for_each_row(batches, |it| (it.concert_id, it.decided.holds.len()));
        let commit_seqs =
            for_each_row(batches, |it| (it.snapshot.locked.commit_seq, it.decided.holds.len()));
        let columns = RequestColumns::of(batches.iter().flat_map(|batch| batch.holders()));
        let tiers: Vec<i16> = holds().map(Hold::product).collect();
        let pools: Vec<Option<String>> =
            holds().map(|hold| hold.pass.map(|_| array_text(hold.pools()))).collect();
        let quantities: Vec<i16> = holds().map(|hold| to_i16(hold.quantity)).collect();
        let amounts: Vec<i64> = holds().map(|hold| hold.amount).collect();
        let hold_ms: Vec<i64> = holds().map(|hold| hold.hold_ms).collect();
        let opens_after_ms: Vec<i64> = holds().map(|hold| hold.opens_after_ms).collect();
        let first_seats: Vec<Option<i32>> =
            holds().map(|hold| hold.first_seat.map(u32::cast_signed)).collect();
        let values: [Parameter<'_>; 15] = [
            &concert_ids(batches),
            &concerts,
            &commit_seqs,
            &columns.entries,
            &columns.users,
            &columns.request_ids,
            &columns.identities,
            &columns.arrivals,
            &tiers,
            &quantities,
            &amounts,
            &hold_ms,
            &opens_after_ms,
            &first_seats,
            &pools,
        ];
        let row = self.dedicated.client.query_one(&self.statements.insert_holds, &values).await?;
        Ok(row.get::<_, i64>(0) as usize)
    }

    /// Some holds conflicted with rows that appeared after `open`. Their requests become aliases of
    /// the conflicting reservations.
    pub(super) async fn write_aliases_of_conflicts(
        &self,
        batch: BatchToWrite<'_>,
    ) -> Result<(), DbError> {
        let BatchToWrite { concert_id, decided, .. } = batch;
        let columns = RequestColumns::of(batch.holders());
        let values: [Parameter<'_>; 4] =
            [&concert_id, &columns.entries, &columns.users, &columns.request_ids];
        let missing = self.dedicated.client.query(&self.statements.find_conflicts, &values).await?;
        let mut aliases = Vec::with_capacity(missing.len());
        for row in missing {
            let request = decided.holds[row.get::<_, i64>("n") as usize - 1].request_index;
            let other = row
                .get::<_, Option<i64>>("entry")
                .and_then(Entry::from_i64)
                .ok_or(DbError::ConcurrentWrite)?;
            aliases.push(NonHoldRow {
                request_index: request,
                outcome: NonHoldOutcome::AliasOf(other),
            });
        }
        self.write_non_holds(batch, &aliases).await
    }

    /// Writes the rows of the requests that get no hold. Most small batches have none.
    pub(super) async fn write_other_rows(&self, batch: BatchToWrite<'_>) -> Result<(), DbError> {
        let BatchToWrite { concert_id, requests, decided, .. } = batch;
        // Sent in this order, because an alias deletes a row of the first statement.
        try_join!(
            self.write_unseen(batch),
            self.write_non_holds(batch, &decided.non_holds),
            self.write_deferred(concert_id, requests, &decided.deferred),
            self.send_range_rejections(concert_id, requests, &decided.rejected_by_range),
        )?;
        Ok(())
    }

    async fn write_unseen(&self, batch: BatchToWrite<'_>) -> Result<(), DbError> {
        let unseen = || batch.decided.unseen.iter().map(|&n| &batch.requests[n]);
        let entries = Vec::from_iter(unseen().map(|request| request.entry.to_i64()));
        if !entries.is_empty() {
            let WishColumns { quantities, any, tiers } = WishColumns::of(unseen());
            let values: [Parameter<'_>; 5] =
                [&batch.concert_id, &entries, &quantities, &any, &tiers];
            self.dedicated.client.execute(&self.statements.insert_unseen, &values).await?;
        }
        Ok(())
    }

    async fn send_range_rejections(
        &self,
        concert_id: i32,
        requests: &[QueuedRequest],
        rejected: &[usize],
    ) -> Result<(), DbError> {
        if !rejected.is_empty() {
            let columns = RequestColumns::of(rejected.iter().map(|&n| &requests[n]));
            let values: [Parameter<'_>; 3] = [&concert_id, &columns.entries, &columns.users];
            self.dedicated.client.execute(&self.statements.send_range_rejections, &values).await?;
        }
        Ok(())
    }

    async fn write_non_holds(
        &self,
        BatchToWrite { concert_id, requests, snapshot, .. }: BatchToWrite<'_>,
        non_holds: &[NonHoldRow],
    ) -> Result<(), DbError> {
        if non_holds.is_empty() {
            return Ok(());
        }
        let columns =
            RequestColumns::of(non_holds.iter().map(|other| &requests[other.request_index]));
        let quantities: Vec<i16> =
            non_holds.iter().map(|other| to_i16(requests[other.request_index].quantity)).collect();
        let (mut states, mut reasons, mut aliases) = (Vec::new(), Vec::new(), Vec::new());
        let mut refusals = Vec::new();
        for other in non_holds {
            let (state, reason, alias) = match other.outcome {
                NonHoldOutcome::RejectedLimit => ("rejected", Some("limit"), None),
                NonHoldOutcome::RejectedSoldOut | NonHoldOutcome::RejectedDeferredQueueFull => {
                    ("rejected", Some("sold_out"), None)
                }
                NonHoldOutcome::RejectedPastDay => ("rejected", Some("sale_closed"), None),
                NonHoldOutcome::AliasOf(entry) => ("alias", None, Some(entry.to_i64())),
                NonHoldOutcome::HeldElsewhere => ("cancelled", Some("held_elsewhere"), None),
            };
            states.push(state);
            reasons.push(reason);
            aliases.push(alias);

            let request = &requests[other.request_index];
            refusals.push((reason == Some("sold_out")).then(|| {
                Json(RefusalRecord {
                    commit_seq: snapshot.locked.commit_seq,
                    tiers: unpack_products(&request.tiers).map(to_i16).collect(),
                    min_quantity: to_i16(request.min_quantity()),
                    waitlist_full: other.outcome == NonHoldOutcome::RejectedDeferredQueueFull,
                })
            }));
        }
        let values: [Parameter<'_>; 11] = [
            &concert_id,
            &columns.entries,
            &columns.users,
            &columns.request_ids,
            &columns.identities,
            &columns.arrivals,
            &states,
            &reasons,
            &quantities,
            &aliases,
            &refusals,
        ];
        self.dedicated.client.execute(&self.statements.insert_non_holds, &values).await?;
        Ok(())
    }

    async fn write_deferred(
        &self,
        concert_id: i32,
        requests: &[QueuedRequest],
        deferred: &[usize],
    ) -> Result<(), DbError> {
        if deferred.is_empty() {
            return Ok(());
        }
        let deferred_queue = || deferred.iter().map(|&n| &requests[n]);
        let columns = RequestColumns::of(deferred_queue());
        let min_quantities: Vec<i16> =
            deferred_queue().map(|request| to_i16(request.min_quantity())).collect();
        let WishColumns { quantities, any, tiers } = WishColumns::of(deferred_queue());
        let values: [Parameter<'_>; 10] = [
            &concert_id,
            &columns.entries,
            &min_quantities,
            &columns.arrivals,
            &columns.users,
            &columns.request_ids,
            &columns.identities,
            &quantities,
            &any,
            &tiers,
        ];
        self.dedicated.client.execute(&self.statements.insert_deferred, &values).await?;
        Ok(())
    }

    /// Stores mails to the buyers whose tickets are on hold now. A buyer who gives an address at
    /// the same moment may get none, but is looking at the page.
    pub(super) async fn notify_holders(&self, batches: &[BatchToWrite<'_>]) -> Result<(), DbError> {
        let mut held = Vec::new();
        for batch in batches {
            let orders = batch.holders().map(|request| request.entry.to_i64());
            held.extend(orders.map(|entry| NotificationSubject::order(batch.concert_id, entry)));
        }
        let event = NotificationEvent::TicketsHeld;
        if let Some(new) = NewNotifications::new(self.enabled_channels, event, held.into_iter()) {
            let statement = &self.statements.store_notifications;
            self.dedicated.client.execute(statement, &new.values()).await?;
        }
        Ok(())
    }
}

fn concert_ids(batches: &[BatchToWrite<'_>]) -> Vec<i32> {
    batches.iter().map(|batch| batch.concert_id).collect()
}

/// A column that has one value in all rows of a batch. `rows` gives that value and their number.
fn for_each_row<T: Clone>(
    batches: &[BatchToWrite<'_>],
    rows: impl Fn(&BatchToWrite<'_>) -> (T, usize),
) -> Vec<T> {
    batches.iter().map(rows).flat_map(|(value, count)| std::iter::repeat_n(value, count)).collect()
}

/// The columns that all kinds of rows have in common.
#[derive(Default)]
struct RequestColumns {
    entries: Vec<i64>,
    users: Vec<Uuid>,
    request_ids: Vec<Option<Uuid>>,
    identities: Vec<Option<Uuid>>,
    arrivals: Vec<i64>,
}

impl RequestColumns {
    fn of<'a>(requests: impl Iterator<Item = &'a QueuedRequest>) -> Self {
        let mut columns = Self::default();
        for request in requests {
            columns.entries.push(request.entry.to_i64());
            columns.users.push(request.user.to_uuid());
            columns.request_ids.push(request.request_id);
            columns.identities.push(request.identity.map(IdentityHash::to_uuid));
            columns.arrivals.push(to_i64(request.arrival_ms));
        }
        columns
    }
}

/// The columns for what buyers have asked for.
#[derive(Default)]
struct WishColumns {
    quantities: Vec<i16>,
    any: Vec<bool>,
    tiers: Vec<String>,
}

impl WishColumns {
    fn of<'a>(requests: impl Iterator<Item = &'a QueuedRequest>) -> Self {
        let mut columns = Self::default();
        for request in requests {
            columns.quantities.push(to_i16(request.quantity));
            columns.any.push(request.any_quantity);
            columns.tiers.push(array_text(unpack_products(&request.tiers).map(to_i16)));
        }
        columns
    }
}

/// Parameters of the statement `COUNT_HELD_TICKETS`: one element per tier.
#[derive(Default)]
struct HeldTickets {
    tiers: Vec<i16>,
    tickets: Vec<i64>,
    last_arrivals_ms: Vec<i64>,
    seats: Vec<SeatColumn>,
}

impl HeldTickets {
    fn by_tier(all: &[QueuedRequest], holds: &[Hold]) -> Self {
        let mut by_tier = BTreeMap::<i16, (i64, u64, SeatSet)>::new();
        for (hold, pool) in by_pool(holds) {
            let (tickets, last_ms, seats) = by_tier.entry(pool).or_default();
            *tickets += i64::from(hold.quantity);
            *last_ms = all[hold.request_index].arrival_ms.max(*last_ms);
            if let Some(run) = hold.seats() {
                seats.insert(run);
            }
        }
        let mut held = Self::default();
        for (tier, (tickets, last_ms, seats)) in by_tier {
            held.tiers.push(tier);
            held.tickets.push(tickets);
            held.last_arrivals_ms.push(to_i64(last_ms));
            held.seats.push(SeatColumn(seats));
        }
        held
    }
}

/// Each hold with each of its pools.
fn by_pool(holds: &[Hold]) -> impl Iterator<Item = (&Hold, i16)> {
    holds.iter().flat_map(|hold| hold.pools().map(move |pool| (hold, pool)))
}

/// The ledger rows of the holds, with the columns of the statement `COPY_LEDGER`.
fn encode_ledger_rows(
    concert_id: i32,
    snapshot: &BatchSnapshot,
    all: &[QueuedRequest],
    holds: &[Hold],
) -> Bytes {
    const COLUMNS: i16 = 7;
    let mut rows = CopyRows::new(holds.len(), COLUMNS);
    for (hold, pool) in by_pool(holds) {
        rows.row()
            .integer(concert_id)
            .big(snapshot.locked.commit_seq)
            .text("hold")
            .small(pool)
            .big(all[hold.request_index].entry.to_i64())
            .integer(hold.quantity.into())
            .seats(hold.seats());
    }
    rows.finish()
}

/// The held reservations, with the columns of the statement `COPY_RESERVATIONS`.
fn encode_reservations(
    concert_id: i32,
    snapshot: &BatchSnapshot,
    all: &[QueuedRequest],
    holds: &[Hold],
) -> Bytes {
    const COLUMNS: i16 = 16;
    let mut by_user: Vec<&Hold> = holds.iter().collect();
    // Two indexes begin with the user: sorted rows find their index pages in the cache.
    by_user.sort_unstable_by_key(|hold| all[hold.request_index].user.0);
    let mut rows = CopyRows::new(holds.len(), COLUMNS);
    for hold in by_user {
        let request = &all[hold.request_index];
        rows.row()
            .integer(concert_id)
            .big(request.entry.to_i64())
            .uuid(Some(request.user.to_uuid()))
            .uuid(request.request_id)
            .uuid(request.identity.map(IdentityHash::to_uuid))
            .big(to_i64(request.arrival_ms))
            .text("held")
            .small(hold.product())
            .small(to_i16(hold.quantity))
            .big(hold.amount)
            .big(snapshot.now_us)
            .big(snapshot.now_us + (hold.opens_after_ms + hold.hold_ms) * 1_000)
            .big(snapshot.locked.commit_seq);
        match hold.opens_after_ms {
            0 => rows.null(),
            opens_after_ms => rows.big(snapshot.now_us + opens_after_ms * 1_000),
        };
        rows.seat(hold.first_seat).smalls(hold.pass.map(|_| hold.pools()));
    }
    rows.finish()
}

/// Formats an array as text (`{0,3}`), because SQL arrays of arrays must be rectangular.
fn array_text(numbers: impl Iterator<Item = i16>) -> String {
    let numbers: Vec<String> = numbers.map(|number| number.to_string()).collect();
    format!("{{{}}}", numbers.join(","))
}
