//! The allocator's transaction, which decides and writes one batch of requests.
//!
//! It takes the concert lock, reads a [`BatchSnapshot`], writes the decisions and commits.
//! Independent statements are pipelined. A few holds are written by one `INSERT … ON CONFLICT`.
//! Many are written by `COPY`, which takes more round trips and half the time per row; if one of
//! them conflicts with an existing row, the transaction returns to a savepoint and inserts them.
//! All checks run before the commit is sent: a confirmed commit is complete. After an unconfirmed
//! one, the allocator reads the cursors again.
//!
//! Invariants: no cursor passes an entry that has neither a reservation, a waitlist row nor a
//! rejected range. No more tickets are held than `quota` has. Nothing is held for an entry that was
//! cancelled or voided first. A batch commits only together with the withdrawal of its hold intent,
//! so other regions see either the intent or the holds.

mod batch;
mod copy_rows;
mod prefetch;
mod statements;
mod write;

pub use self::batch::{
    BatchDecision, BatchSnapshot, CursorMove, Hold, HoldIntent, NonHoldOutcome, NonHoldRow,
    QueuedRequest, UserReservation,
};
pub use self::prefetch::PrefetchedReservations;
pub(in crate::db) use self::statements::STATEMENTS;
use self::statements::{AllocatorStatements, PrefetchStatements};
use super::allocator_lease::CONNECTION_LOCK;
use super::concert_lock::{self, FencingToken};
use super::notifications::EnabledChannels;
use super::payments::pace::PaymentOpenings;
use super::snapshot::{QueueGeneration, RejectedRange, TierStock};
use super::{DbError, ReadColumns as _, db_fail_point, to_u64};
use futures::try_join;
use region_api::IdentityHash;
use tokio::sync::Notify;
use tokio_postgres::Row;
use tokio_postgres::types::ToSql;
use uuid::Uuid;

/// Rows about the buyers of some requests.
#[derive(Default)]
struct BuyerRows {
    reservations: Vec<Row>,
    identities: Vec<Row>,
}

impl BatchSnapshot {
    fn add(&mut self, rows: &BuyerRows) -> Result<(), DbError> {
        for row in &rows.reservations {
            self.reservations.push(UserReservation::read(row)?);
        }
        let identity =
            |row: &Row| (IdentityHash::from_uuid(row.get("identity_hash")), row.small("tickets"));
        self.identities.extend(rows.identities.iter().map(identity));
        Ok(())
    }
}

/// The allocator's database connection with its prepared statements, and a second connection for
/// statements outside the transaction.
pub struct AllocatorConnection {
    dedicated: super::DedicatedConnection,
    statements: AllocatorStatements,
    prefetching: super::DedicatedConnection,
    prefetch_statements: PrefetchStatements,
    enabled_channels: EnabledChannels,
}

type Parameter<'a> = &'a (dyn ToSql + Sync);

impl AllocatorConnection {
    /// Opens two connections to the same server and prepares the statements. `lease` is the id of
    /// the allocator's lease.
    pub async fn connect(db: &super::Db, lease: i32) -> Result<Self, DbError> {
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
        let (by_concert, by_users): ([Parameter<'_>; 1], [Parameter<'_>; 2]) =
            ([&concert_id], [&concert_id, &users]);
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

    /// Reads, outside any transaction, how many tickets each tier has available and which waitlist
    /// entries they may serve.
    pub async fn preview(
        &self,
        concert_id: i32,
        waitlist_max: i64,
    ) -> Result<(Vec<u64>, Vec<QueuedRequest>), DbError> {
        let (client, statements) = (&self.dedicated.client, &self.statements);
        let row = client.query_one(&statements.preview, &[&concert_id]).await?;
        let available = row.get::<_, Vec<i64>>("available").into_iter().map(to_u64).collect();
        let waitlist = match row.get("has_waitlist") {
            true => client.query(&statements.waitlist, &[&concert_id, &waitlist_max]).await?,
            false => Vec::new(),
        };
        Ok((available, waitlist.iter().map(QueuedRequest::read).collect::<Result<_, _>>()?))
    }

    /// Opens the transaction, takes the concert lock and reads the snapshot for deciding
    /// `requests`. Reservations are read only where `prefetched` is not valid. Includes up to
    /// `waitlist_max` waitlist entries that may be served now. After an error, or to give up, call
    /// [`AllocatorConnection::roll_back`].
    pub async fn open(
        &self,
        concert_id: i32,
        token: FencingToken,
        requests: &[QueuedRequest],
        prefetched: Option<&PrefetchedReservations>,
        waitlist_max: i64,
    ) -> Result<BatchSnapshot, DbError> {
        let (client, statements) = (&self.dedicated.client, &self.statements);
        let id: Parameter<'_> = &concert_id;
        let by_concert = [id];
        let waitlist: [Parameter<'_>; 2] = [id, &waitlist_max];
        db_fail_point!("allocator.before_open");
        // Sent in this order: everything after the lock is read while no other transaction can move
        // tickets.
        let ((), lock, concert, stock, generations, rejected_ranges, buyers, waitlist) = try_join!(
            client.batch_execute("BEGIN"),
            client.query_opt(&statements.lock, &by_concert),
            client.query_opt(&statements.concert, &by_concert),
            client.query(&statements.stock, &by_concert),
            client.query(&statements.generations, &by_concert),
            client.query(&statements.rejected_ranges, &by_concert),
            async {
                match prefetched {
                    Some(_) => Ok(None),
                    None => self.look_up(concert_id, requests).await.map(Some),
                }
            },
            client.query(&statements.waitlist, &waitlist),
        )?;
        let (lock, concert) = (lock.ok_or(DbError::NoConcert)?, concert.ok_or(DbError::NoConcert)?);
        let rejected_ranges = rejected_ranges.iter().map(RejectedRange::read);
        let mut snapshot = BatchSnapshot {
            locked: concert_lock::check_lock_row(concert_id, &lock, token)?,
            version: concert.number("version"),
            sale_ended: concert.get("sale_ended"),
            has_provider_limit: concert.get("has_provider_limit"),
            now_us: concert.get("now_us"),
            stock: stock.iter().map(TierStock::read).collect(),
            generations: generations.iter().map(QueueGeneration::read).collect(),
            rejected_ranges: rejected_ranges.collect::<Result<_, _>>()?,
            reservations: Vec::new(),
            identities: Vec::new(),
            waitlist: waitlist.iter().map(QueuedRequest::read).collect::<Result<_, _>>()?,
        };
        let commit_seq = snapshot.locked.commit_seq;
        let valid = prefetched.and_then(|rows| rows.reservations_for(commit_seq, requests));
        match (buyers, valid) {
            (Some(buyers), _) => snapshot.add(&buyers)?,
            (None, Some(reservations)) => snapshot.reservations.extend_from_slice(reservations),
            (None, None) => snapshot.add(&self.look_up(concert_id, requests).await?)?,
        }
        if !snapshot.waitlist.is_empty() {
            let buyers = self.look_up(concert_id, &snapshot.waitlist).await?;
            snapshot.add(&buyers)?;
        }
        db_fail_point!("allocator.after_open");
        Ok(snapshot)
    }

    /// Reads the reservations of the requests' buyers and the tickets of their identities.
    async fn look_up(
        &self,
        concert_id: i32,
        requests: &[QueuedRequest],
    ) -> Result<BuyerRows, tokio_postgres::Error> {
        let (client, statements) = (&self.dedicated.client, &self.statements);
        let (users, identities) = (users_of(requests), identities_of(requests));
        let (by_users, ids): ([Parameter<'_>; 2], [Parameter<'_>; 2]) =
            ([&concert_id, &users], [&concert_id, &identities]);
        let identities = async {
            if identities.is_empty() {
                Ok(Vec::new())
            } else {
                client.query(&statements.identities, &ids).await
            }
        };
        let (reservations, identities) =
            try_join!(client.query(&statements.reservations, &by_users), identities)?;
        Ok(BuyerRows { reservations, identities })
    }

    /// Writes the decisions and commits. Notifies `writing` when only rows are left to write.
    /// Returns `false` if a hold conflicted with an existing row, so that not everything was
    /// written as decided. Fails with `ConcurrentWrite`, storing nothing, if another transaction
    /// moved a cursor or the hold intent is gone.
    pub async fn commit(
        &self,
        concert_id: i32,
        snapshot: &BatchSnapshot,
        requests: &[QueuedRequest],
        decided: &BatchDecision,
        writing: &Notify,
    ) -> Result<bool, DbError> {
        let statements = &self.statements;
        let (client, id): (_, Parameter<'_>) = (&self.dedicated.client, &concert_id);
        let done: Vec<i64> = decided.leaving_waitlist.iter().map(|entry| entry.to_i64()).collect();
        // Locks rows of `waitlist` before those of `reservation`, in the same order as a
        // cancellation: otherwise the two can deadlock.
        let leaving_waitlist = async {
            if !done.is_empty() {
                client.execute(&statements.delete_waitlisted, &[id, &done]).await?;
            }
            Ok::<_, DbError>(())
        };
        // The intent is withdrawn first, so that a return to the holds' savepoint does not undo it.
        let (was_announced, cursors, (), written) = try_join!(
            self.withdraw_intent(decided.hold_intent),
            self.write_cursors(concert_id, &decided.cursors),
            leaving_waitlist,
            self.write_holds(concert_id, snapshot, requests, &decided.holds, writing),
        )?;
        if !was_announced || cursors != decided.cursors.len() as u64 {
            return Err(DbError::ConcurrentWrite);
        }
        let whole = written == decided.holds.len();
        if !whole {
            self.write_aliases_of_conflicts(concert_id, requests, &decided.holds).await?;
        }
        db_fail_point!("allocator.after_holds");
        let rejected_by_range: (Vec<i64>, Vec<Uuid>) = decided
            .rejected_by_range
            .iter()
            .map(|&n| (requests[n].entry.to_i64(), requests[n].user.to_uuid()))
            .unzip();
        let rejected_by_range = async {
            if !rejected_by_range.0.is_empty() {
                client
                    .execute(
                        &statements.send_range_rejections,
                        &[id, &rejected_by_range.0, &rejected_by_range.1],
                    )
                    .await?;
            }
            Ok::<_, DbError>(())
        };
        try_join!(
            self.write_non_holds(concert_id, requests, &decided.non_holds),
            self.write_waitlisted(concert_id, requests, &decided.waitlisted),
            self.notify_holders(concert_id, requests, &decided.holds),
            rejected_by_range,
        )?;
        db_fail_point!("allocator.before_commit");
        client.batch_execute("COMMIT").await?;
        db_fail_point!("allocator.after_commit");
        Ok(whole)
    }

    /// Rolls back the open transaction. After an error of [`AllocatorConnection::commit`], drop the
    /// connection: if a `COPY` could not begin, responses no longer match their requests.
    pub async fn roll_back(&self) -> Result<(), DbError> {
        Ok(self.dedicated.client.batch_execute("ROLLBACK").await?)
    }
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
