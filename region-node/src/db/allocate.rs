//! The allocator's transaction, which decides and writes one batch of requests.
//!
//! It takes the concert lock, reads a [`BatchSnapshot`], writes the decisions and commits.
//! Independent statements are pipelined. Holds are written by `COPY`. If one of them conflicts with
//! an existing row, the transaction returns to a savepoint and repeats them by `INSERT … ON
//! CONFLICT`, which costs twice as much and reports the conflicts. All checks run before the commit
//! is sent: a confirmed commit is complete. After an unconfirmed one, the allocator reads the
//! cursors again.
//!
//! Invariants: no cursor passes an entry that has neither a reservation, a waitlist row nor a
//! rejected range. No more tickets are held than `quota` has. Nothing is held for an entry that was
//! cancelled or voided first.

mod batch;
mod copy_rows;
mod prefetch;
mod statements;
mod write;

pub use self::batch::{
    BatchDecision, BatchSnapshot, CursorMove, Hold, NonHoldOutcome, NonHoldRow, QueuedRequest,
    UserReservation,
};
pub use self::prefetch::PrefetchedReservations;
pub(in crate::db) use self::statements::STATEMENTS;
use self::statements::{AllocatorStatements, PrefetchStatements};
use super::concert_lock::{self, FencingToken};
use super::snapshot::{QueueGeneration, RejectedRange, TierStock};
use super::{Db, DbError, DedicatedConnection, ReadColumns as _, db_fail_point};
use futures::try_join;
use region_api::IdentityHash;
use tokio::sync::{Notify, OnceCell};
use tokio_postgres::Row;
use tokio_postgres::types::ToSql;
use uuid::Uuid;

/// Key of the advisory lock that every [`AllocatorConnection`] holds in shared mode, so that other
/// nodes can find them (an arbitrary number).
pub(crate) const CONNECTION_LOCK: i64 = 0x626f_786f_6666_0010;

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

/// The allocator's database connection with its prepared statements.
pub struct AllocatorConnection {
    dedicated: DedicatedConnection,
    statements: AllocatorStatements,
    /// A second connection to the same server. Only hot sales need it, so the first one opens it.
    prefetching: OnceCell<(DedicatedConnection, PrefetchStatements)>,
    /// Tells this server from others.
    server: String,
    db: Db,
}

type Parameter<'a> = &'a (dyn ToSql + Sync);

async fn identify_server(connection: &DedicatedConnection) -> Result<String, DbError> {
    let select =
        "SELECT pg_postmaster_start_time()::text || system_identifier FROM pg_control_system()";
    Ok(connection.client.query_one(select, &[]).await?.get(0))
}

impl AllocatorConnection {
    /// Opens the connection and prepares the statements.
    pub async fn connect(db: &Db) -> Result<Self, DbError> {
        let dedicated = db.dedicated("region-node allocator").await?;
        dedicated.client.execute("SELECT pg_advisory_lock_shared($1)", &[&CONNECTION_LOCK]).await?;
        let server = identify_server(&dedicated).await?;
        let statements = AllocatorStatements::prepare(&dedicated.client).await?;
        Ok(Self { dedicated, statements, prefetching: OnceCell::new(), server, db: db.clone() })
    }

    async fn connect_for_prefetching(
        &self,
    ) -> Result<(DedicatedConnection, PrefetchStatements), DbError> {
        let connection = self.db.dedicated("region-node allocator, ahead").await?;
        if identify_server(&connection).await? != self.server {
            return Err(DbError::ConcurrentWrite);
        }
        let statements = PrefetchStatements::prepare(&connection.client).await?;
        Ok((connection, statements))
    }

    /// Reads the existing reservations of these requests' buyers outside any transaction, for a
    /// later [`AllocatorConnection::open`].
    pub async fn prefetch(
        &self,
        concert_id: i32,
        requests: &[QueuedRequest],
    ) -> Result<PrefetchedReservations, DbError> {
        let (DedicatedConnection { client, .. }, statements) =
            self.prefetching.get_or_try_init(|| self.connect_for_prefetching()).await?;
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
        let id: Parameter<'_> = &concert_id;
        let (by_concert, waitlist): ([Parameter<'_>; 1], [Parameter<'_>; 2]) =
            ([id], [id, &waitlist_max]);
        let (stock, waitlist) = try_join!(
            client.query(&statements.stock, &by_concert),
            client.query(&statements.waitlist, &waitlist),
        )?;
        let available = stock.iter().map(|row| TierStock::read(row).available()).collect();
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
    /// moved a cursor.
    pub async fn commit(
        &self,
        concert_id: i32,
        snapshot: &BatchSnapshot,
        requests: &[QueuedRequest],
        decided: &BatchDecision,
        writing: &Notify,
    ) -> Result<bool, DbError> {
        let (statements, commit_seq) = (&self.statements, snapshot.locked.commit_seq);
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
        let (cursors, (), whole) = try_join!(
            self.write_cursors(concert_id, &decided.cursors),
            leaving_waitlist,
            self.copy_holds(concert_id, snapshot, requests, &decided.holds, writing),
        )?;
        if cursors != decided.cursors.len() as u64 {
            return Err(DbError::ConcurrentWrite);
        }
        if !whole {
            self.dedicated.client.batch_execute("ROLLBACK TO SAVEPOINT held").await?;
            let holds = self.insert_holds(concert_id, commit_seq, requests, &decided.holds).await?;
            if holds != decided.holds.len() {
                self.write_aliases_of_conflicts(concert_id, requests, &decided.holds).await?;
            }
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
