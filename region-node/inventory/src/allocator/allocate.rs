//! The allocator's transaction, which decides and writes one batch of requests, or small batches of
//! several concerts.
//!
//! It takes the concert locks, reads a [`BatchSnapshot`] of each, writes the decisions and commits.
//! Independent statements are pipelined. A few holds are written by one `INSERT … ON CONFLICT`.
//! Many are written by `COPY`, which takes more round trips and half the time per row; if one of
//! them conflicts with an existing row, the transaction returns to a savepoint and inserts them.
//! All checks run before the commit is sent: a confirmed commit is complete. After an unconfirmed
//! one, the allocator reads the cursors again.
//!
//! Invariants: no cursor passes an entry that has neither a reservation, a deferred row, a
//! rejected range nor a row in `draw_entry`. No more tickets are held than `quota` has. Nothing is
//! held for an entry that was cancelled or voided first. A batch commits only together with the
//! withdrawal of its hold intent, so other regions see either the intent or the holds.

mod batch;
mod copy_rows;
mod prefetch;
mod statements;
mod write;

pub use batch::HeldPass;
pub(super) use batch::StockPreview;
pub use batch::{
    BatchDecision, BatchSnapshot, BatchToRead, BatchToWrite, CursorMove, Hold, HoldIntent,
    NonHoldOutcome, NonHoldRow, QueuedRequest, UserReservation,
};
pub use prefetch::PrefetchedReservations;
pub(crate) use statements::STATEMENTS;

use super::gate_pace::GatePace;
use super::won_seats::WonSeats;
use foldhash::HashMap;
use futures::future::try_join_all;
use futures::try_join;
use region_api::IdentityHash;
use statements::{AllocatorStatements, PrefetchStatements};
use std::time::Duration;
use store::concerts::snapshot::{QueueGeneration, RejectedRange, TierStock};
use store::concerts::{ConcertRow, concert_lock};
use store::db::EnabledChannels;
use store::db::{DbError, ReadColumns as _, by_concert, db_fail_point, to_u64};
use store::leases::allocator_lease::CONNECTION_LOCK;
use store::payment_pace::sql::PaymentOpenings;
use tokio::sync::Notify;
use tokio_postgres::Row;
use tokio_postgres::types::ToSql;
use uuid::Uuid;

/// Rows about the buyers of some requests, by concert id.
struct BuyerRows {
    reservations: HashMap<i32, Vec<Row>>,
    identities: HashMap<i32, Vec<Row>>,
}

impl BatchSnapshot {
    /// The transaction's time, milliseconds since 1970.
    pub(super) fn now_ms(&self) -> u64 {
        const YEAR_2000_MS: i64 = 946_684_800_000;
        to_u64(YEAR_2000_MS + self.now_us / 1_000)
    }

    fn add(&mut self, concert_id: i32, rows: &BuyerRows) -> Result<(), DbError> {
        for row in rows_of(&rows.reservations, concert_id) {
            self.reservations.push(UserReservation::read(row)?);
        }
        let identity =
            |row: &Row| (IdentityHash::from_uuid(row.get("identity_hash")), row.small("tickets"));
        self.identities.extend(rows_of(&rows.identities, concert_id).map(identity));
        Ok(())
    }
}

/// The allocator's database connection with its prepared statements, and a second connection for
/// statements outside the transaction.
pub struct AllocatorConnection {
    dedicated: store::db::DedicatedConnection,
    statements: AllocatorStatements,
    prefetching: store::db::DedicatedConnection,
    prefetch_statements: PrefetchStatements,
    enabled_channels: EnabledChannels,
}

type Parameter<'a> = &'a (dyn ToSql + Sync);

impl AllocatorConnection {
    /// Opens two connections to the same server and prepares the statements. `lease` is the id of
    /// the allocator's lease.
    pub async fn connect(db: &store::db::Db, lease: i32) -> Result<Self, DbError> {
        let dedicated = db.dedicated("region-node allocator").await?;
        let lock = "SELECT pg_advisory_lock_shared($1, $2)";
        dedicated.client.execute(lock, &[&CONNECTION_LOCK, &lease]).await?;
        let prefetching = db.dedicated("region-node allocator, ahead").await?;
        let server =
            "SELECT pg_postmaster_start_time()::text || system_identifier FROM pg_control_system()";
        let (here, there) = try_join!(
            dedicated.client.query_one(server, &[]),
            prefetching.client.query_one(server, &[])
        )?;
        if here.get::<_, String>(0) != there.get::<_, String>(0) {
            return Err(DbError::ConcurrentWrite);
        }
        let statements = AllocatorStatements::prepare(&dedicated.client).await?;
        let prefetch_statements = PrefetchStatements::prepare(&prefetching.client).await?;
        let enabled_channels = db.enabled_channels();
        Ok(Self { dedicated, statements, prefetching, prefetch_statements, enabled_channels })
    }

    /// Reserves the next opening times for so many payments. `None` if the provider has no limit.
    /// Runs outside the transaction, because all concerts share the row.
    pub(crate) async fn reserve_openings(
        &self,
        payments: usize,
    ) -> Result<Option<PaymentOpenings>, DbError> {
        let reserve = &self.prefetch_statements.reserve_openings;
        let row = self.prefetching.client.query_opt(reserve, &[&(payments as f64)]).await?;
        Ok(row.as_ref().map(PaymentOpenings::read))
    }

    /// Reads the existing reservations of these requests' buyers outside any transaction, for a
    /// later [`AllocatorConnection::open`].
    pub async fn prefetch(
        &self,
        concert_id: i32,
        requests: &[QueuedRequest],
    ) -> Result<PrefetchedReservations, DbError> {
        let (client, statements) = (&self.prefetching.client, &self.prefetch_statements);
        let users = users_of(requests);
        let concert_ids = vec![concert_id; users.len()];
        let (by_concert, by_users): ([Parameter<'_>; 1], [Parameter<'_>; 2]) =
            ([&concert_id], [&concert_ids, &users]);
        // Sent in this order: the reservations are those of this commit sequence or a later one.
        let (commit_seq, reservations) = try_join!(
            client.query_opt(&statements.commit_seq, &by_concert),
            client.query(&statements.reservations, &by_users)
        )?;
        let commit_seq = commit_seq.ok_or(DbError::NoConcert)?.get(0);
        let reservations = reservations.iter().map(UserReservation::read);
        let reservations = reservations.collect::<Result<_, _>>()?;
        Ok(PrefetchedReservations::new(commit_seq, requests, reservations))
    }

    /// Reads, outside any transaction, how many tickets each tier has available, and whether the
    /// deferred queue has entries.
    pub async fn preview(&self, concert_id: i32) -> Result<(Vec<u64>, bool), DbError> {
        let StockPreview { available, has_deferred_queue, .. } =
            self.read_preview(concert_id).await?;
        Ok((available, has_deferred_queue))
    }

    async fn read_preview(&self, concert_id: i32) -> Result<StockPreview, DbError> {
        let row = self.dedicated.client.query_one(&self.statements.preview, &[&concert_id]).await?;
        let by_tier = |column| row.get::<_, Vec<i64>>(column).into_iter().map(to_u64).collect();
        Ok(StockPreview {
            available: by_tier("available"),
            largest_orders: by_tier("largest_orders"),
            has_deferred_queue: row.get("has_waitlist"),
        })
    }

    /// Like [`Self::preview`]. Of a gate, counts only the places whose visits may begin now.
    pub(super) async fn preview_of(&self, concert: &ConcertRow) -> Result<StockPreview, DbError> {
        let mut preview = self.read_preview(concert.concert_id).await?;
        if let Some(gate) = self.read_gate(concert).await? {
            preview.available = vec![gate.admissions()];
            preview.largest_orders = vec![gate.admissions()];
        }
        Ok(preview)
    }

    /// `None` unless the concert is a gate. Part of the transaction, if one is open.
    pub(super) async fn read_gate(
        &self,
        concert: &ConcertRow,
    ) -> Result<Option<GatePace>, DbError> {
        if concert.definition.gate.is_none() {
            return Ok(None);
        }
        GatePace::read(&self.dedicated.client, concert.concert_id).await.map(Some)
    }

    /// Part of the open transaction. Only a running draw with seats needs a statement.
    pub(super) async fn read_won_seats(&self, concert: &ConcertRow) -> Result<WonSeats, DbError> {
        if !WonSeats::apply_to(concert) {
            return Ok(WonSeats::default());
        }
        WonSeats::load(&self.dedicated.client, concert.concert_id).await
    }

    /// Reads, outside any transaction, the deferred entries that the available tickets may serve.
    pub async fn preview_deferred_queue(
        &self,
        concert_id: i32,
        most: i64,
    ) -> Result<Vec<QueuedRequest>, DbError> {
        let values: [Parameter<'_>; 2] = [&vec![concert_id], &most];
        let rows = self.dedicated.client.query(&self.statements.deferred_queue, &values).await?;
        rows.iter().map(QueuedRequest::read).collect()
    }

    /// Opens the transaction, takes the concert locks and reads a snapshot for each batch. No two
    /// batches may have the same concert. A snapshot includes up to `deferred_queue_max` deferred
    /// entries that may be served now. With `lock_wait_max`, the transaction fails if it waits
    /// longer for any lock. After an error, or to give up, call [`AllocatorConnection::roll_back`].
    pub async fn open(
        &self,
        batches: &[BatchToRead<'_>],
        deferred_queue_max: i64,
        lock_wait_max: Option<Duration>,
    ) -> Result<Vec<BatchSnapshot>, DbError> {
        let (client, statements) = (&self.dedicated.client, &self.statements);
        let ids: Vec<i32> = batches.iter().map(|batch| batch.concert_id).collect();
        let (by_ids, deferred_queue): ([Parameter<'_>; 1], [Parameter<'_>; 2]) =
            ([&ids], [&ids, &deferred_queue_max]);
        let not_prefetched = batches.iter().filter(|batch| batch.prefetched.is_none());
        let unknown: Vec<_> = not_prefetched.map(|it| (it.concert_id, it.requests)).collect();
        let begin = match lock_wait_max {
            Some(most) => format!("BEGIN; SET LOCAL lock_timeout = {}", most.as_millis()),
            None => "BEGIN".to_owned(),
        };
        db_fail_point!("allocator.before_open");
        // Sent in this order: everything after the locks is read while no other transaction can
        // move tickets.
        let ((), locks, concerts, stock, generations, ranges, buyers, deferred_queue) = try_join!(
            client.batch_execute(&begin),
            client.query(&statements.lock, &by_ids),
            client.query(&statements.concerts, &by_ids),
            client.query(&statements.stock, &by_ids),
            client.query(&statements.generations, &by_ids),
            client.query(&statements.rejected_ranges, &by_ids),
            self.look_up(&unknown),
            client.query(&statements.deferred_queue, &deferred_queue),
        )?;
        let [locks, concerts, stock, generations, ranges, deferred_queue] =
            [locks, concerts, stock, generations, ranges, deferred_queue].map(by_concert);
        let mut snapshots = Vec::with_capacity(batches.len());
        for batch in batches {
            let id = batch.concert_id;
            let lock = rows_of(&locks, id).next().ok_or(DbError::NoConcert)?;
            let concert = rows_of(&concerts, id).next().ok_or(DbError::NoConcert)?;
            let rejected_ranges = rows_of(&ranges, id).map(RejectedRange::read);
            let deferred_queue = rows_of(&deferred_queue, id).map(QueuedRequest::read);
            let mut snapshot = BatchSnapshot {
                locked: concert_lock::check_lock_row(id, lock, batch.token)?,
                version: concert.number("version"),
                sale_ended: concert.get("sale_ended"),
                has_provider_limit: concert.get("has_provider_limit"),
                now_us: concert.get("now_us"),
                stock: rows_of(&stock, id).map(TierStock::read).collect(),
                free_seats: Vec::new(),
                generations: rows_of(&generations, id).map(QueueGeneration::read).collect(),
                rejected_ranges: rejected_ranges.collect::<Result<_, _>>()?,
                reservations: Vec::new(),
                identities: Vec::new(),
                deferred_queue: deferred_queue.collect::<Result<_, _>>()?,
                gate: None,
                won_seats: WonSeats::default(),
                from_middle: Default::default(),
            };
            snapshot.add(id, &buyers)?;
            self.add_other_buyers(batch, &mut snapshot).await?;
            self.add_free_seats(id, &mut snapshot).await?;
            snapshots.push(snapshot);
        }
        db_fail_point!("allocator.after_open");
        Ok(snapshots)
    }

    /// A concert without seats needs no statement.
    async fn add_free_seats(
        &self,
        concert_id: i32,
        snapshot: &mut BatchSnapshot,
    ) -> Result<(), DbError> {
        if snapshot.stock.iter().any(|tier| tier.longest_free_run.is_some()) {
            let select = &self.statements.free_seats;
            for row in self.dedicated.client.query(select, &[&concert_id]).await? {
                snapshot.free_seats.push(row.seats("free_seats")?);
            }
        }
        Ok(())
    }

    /// Adds the reservations of prefetched buyers, and of those in the deferred queue.
    async fn add_other_buyers(
        &self,
        &BatchToRead { concert_id, requests, prefetched, .. }: &BatchToRead<'_>,
        snapshot: &mut BatchSnapshot,
    ) -> Result<(), DbError> {
        if let Some(prefetched) = prefetched {
            match prefetched.reservations_for(snapshot.locked.commit_seq, requests) {
                Some(reservations) => snapshot.reservations.extend_from_slice(reservations),
                None => {
                    snapshot.add(concert_id, &self.look_up(&[(concert_id, requests)]).await?)?
                }
            }
        }
        let waiting = self.look_up(&[(concert_id, &snapshot.deferred_queue)]).await?;
        snapshot.add(concert_id, &waiting)
    }

    /// Reads the reservations of the requests' buyers and the tickets of their identities. Each
    /// list of requests comes with the id of its concert.
    async fn look_up(
        &self,
        lists: &[(i32, &[QueuedRequest])],
    ) -> Result<BuyerRows, tokio_postgres::Error> {
        let find = async |statement, buyers_of: fn(&[QueuedRequest]) -> Vec<Uuid>| {
            let (mut concert_ids, mut buyers) = (Vec::new(), Vec::new());
            for (concert_id, requests) in lists {
                buyers.extend(buyers_of(requests));
                concert_ids.resize(buyers.len(), *concert_id);
            }
            if buyers.is_empty() {
                return Ok(HashMap::default());
            }
            self.dedicated.client.query(statement, &[&concert_ids, &buyers]).await.map(by_concert)
        };
        let (reservations, identities) = try_join!(
            find(&self.statements.reservations, users_of),
            find(&self.statements.identities, identities_of)
        )?;
        Ok(BuyerRows { reservations, identities })
    }

    /// Writes the decisions and commits. Notifies `writing` when only rows are left to write.
    /// Returns `false` if a hold conflicted with an existing row, so that not everything was
    /// written as decided. Fails with `ConcurrentWrite`, storing nothing, if another transaction
    /// moved a cursor or a hold intent is gone.
    pub async fn commit(
        &self,
        batches: &[BatchToWrite<'_>],
        writing: &Notify,
    ) -> Result<bool, DbError> {
        for BatchToWrite { snapshot, decided, .. } in batches {
            if let Some(gate) = &snapshot.gate {
                gate.store(&self.dedicated.client, decided.holds.len()).await?;
            }
        }

        // The intents are withdrawn first, so that a return to the holds' savepoint does not undo
        // it. Rows of `waitlist` are locked before those of `reservation`, in the same order as by
        // a cancellation: otherwise the two can deadlock.
        let (were_announced, have_moved, (), is_whole) = try_join!(
            self.withdraw_intents(batches),
            self.write_cursors(batches),
            self.delete_deferred(batches),
            self.write_holds(batches, writing),
        )?;
        if !were_announced || !have_moved {
            return Err(DbError::ConcurrentWrite);
        }
        if !is_whole {
            for batch in batches {
                self.write_aliases_of_conflicts(*batch).await?;
            }
        }
        db_fail_point!("allocator.after_holds");
        let others: Vec<_> = batches.iter().map(|batch| self.write_other_rows(*batch)).collect();
        try_join!(try_join_all(others), self.notify_holders(batches))?;
        db_fail_point!("allocator.before_commit");
        self.dedicated.client.batch_execute("COMMIT").await?;
        db_fail_point!("allocator.after_commit");
        Ok(is_whole)
    }

    /// Rolls back the open transaction. After an error of [`AllocatorConnection::commit`], drop the
    /// connection: if a `COPY` could not begin, responses no longer match their requests.
    pub async fn roll_back(&self) -> Result<(), DbError> {
        Ok(self.dedicated.client.batch_execute("ROLLBACK").await?)
    }
}

fn rows_of(rows: &HashMap<i32, Vec<Row>>, concert_id: i32) -> std::slice::Iter<'_, Row> {
    rows.get(&concert_id).map_or_else(Default::default, |rows| rows.iter())
}

fn users_of(requests: &[QueuedRequest]) -> Vec<Uuid> {
    let mut users: Vec<Uuid> = requests.iter().map(|request| request.user.to_uuid()).collect();
    users.sort_unstable();
    users.dedup();
    users
}

fn identities_of(requests: &[QueuedRequest]) -> Vec<Uuid> {
    let mut identities: Vec<Uuid> =
        requests.iter().filter_map(|request| Some(request.identity?.to_uuid())).collect();
    identities.sort_unstable();
    identities.dedup();
    identities
}
