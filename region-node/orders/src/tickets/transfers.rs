//! Transfers: the owner of a ticket opens a link, and the first user who accepts it owns the
//! ticket.
//!
//! Every change locks the ticket's row, as check-ins and refunds do, so only one of them succeeds.
//! Only the selling region transfers: a copy never gets another owner on its own.

use super::sql::owner_contacts::{self, OwnerContact};
use super::sql::transfers::{self, OfferRow};
use super::{TicketError, TicketService};
use crate::ticket_names;
use common::http::Refusal;
use deadpool_postgres::Transaction;
use inventory::catalog::{CatalogError, ConcertCatalog};
use region_api::wire::{PaidBy, SoldTicket};
use region_api::{Code, RegionName, TransferKey, UserHash};
use store::concerts::concert_lock::{self, FencingSource};
use store::db::{DbError, write_error};
use store::notifications::event::NotificationEvent;
use uuid::Uuid;

/// Why a ticket cannot be transferred.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum TransferObstacle {
    /// The concert is not `transferable` or is over, or the ticket is bound to an identity or is
    /// on the guest list.
    #[error("tickets of this concert cannot be transferred")]
    NotAllowed,
    /// A door may have admitted it without a connection.
    #[error("the doors are open, so the ticket cannot be transferred any more")]
    DoorsOpen,
    /// Somebody has entered with it.
    #[error("the ticket was used at the door")]
    Used,
    /// It was refunded, or its payment is disputed.
    #[error("the ticket is not valid")]
    Void,
    /// Only copies of it are left.
    #[error("the region that sold the ticket was lost for good; the ticket stays valid")]
    RegionLost,
    /// The caller has no claim to a ticket that was transferred.
    #[error("the ticket was transferred to somebody else")]
    GivenAway,
    /// The key is not that of the open link.
    #[error("this link was withdrawn or used, or it is incomplete")]
    LinkEnded,
}

/// Why a step of a transfer failed.
#[derive(Debug, thiserror::Error)]
pub enum TransferError {
    /// The ticket does not exist, or is another user's (404, 403).
    #[error(transparent)]
    Ticket(#[from] TicketError),
    /// The state of the ticket forbids it (409).
    #[error(transparent)]
    Refused(#[from] TransferObstacle),
    /// This region has only a copy of the ticket (503).
    #[error("the region {0} cannot be reached; the ticket can be transferred when it is back")]
    RegionAway(RegionName),
    /// See [`CatalogError`].
    #[error(transparent)]
    Catalog(#[from] CatalogError),
    /// See [`DbError`].
    #[error(transparent)]
    Db(#[from] DbError),
}

/// The owner and the link of a ticket.
pub struct TransferState {
    owner: UserHash,
    was_transferred: bool,
    /// The key of the open link.
    pub key: Option<TransferKey>,
    /// Why the ticket cannot change its owner now.
    pub obstacle: Option<TransferObstacle>,
}

impl TransferState {
    fn new(ticket: &TransferableTicket<'_>, row: &OfferRow) -> Self {
        let sold = &ticket.sold;
        let obstacle = match row {
            OfferRow { is_void: true, .. } => Some(TransferObstacle::Void),
            OfferRow { is_used: true, .. } => Some(TransferObstacle::Used),
            _ if sold.paid_by == Some(PaidBy::Guest) => Some(TransferObstacle::NotAllowed),
            _ if !row.is_allowed || sold.document_hash().is_some() => {
                Some(TransferObstacle::NotAllowed)
            }
            _ if ticket.are_doors_open => Some(TransferObstacle::DoorsOpen),
            _ => None,
        };
        let owner = row.owner.unwrap_or(UserHash::from_uuid(sold.user_hash));
        Self { owner, was_transferred: row.owner.is_some(), key: row.key, obstacle }
    }

    /// Refuses everybody but the present owner.
    pub fn check_owner(&self, is_caller: impl Fn(UserHash) -> bool) -> Result<(), TransferError> {
        match is_caller(self.owner) {
            true => Ok(()),
            false if self.was_transferred => Err(TransferObstacle::GivenAway.into()),
            false => Err(TicketError::NotOwner.into()),
        }
    }

    /// Whether this key gets the ticket now. Without the right key, nobody learns its state.
    pub fn check_key(&self, key: Option<TransferKey>) -> Result<(), TransferObstacle> {
        if !self.key.zip(key).is_some_and(|(open, sent)| open.matches(sent)) {
            return Err(TransferObstacle::LinkEnded);
        }
        self.obstacle.map_or(Ok(()), Err)
    }
}

/// A ticket as the subject of a transfer, for any caller.
pub struct TransferableTicket<'a> {
    service: &'a TicketService,
    /// The ticket as it was when it was found. Not to be shown: it has the owner's code.
    pub sold: SoldTicket,
    is_written_off: bool,
    are_doors_open: bool,
    /// The name that it gets when it is accepted.
    new_name: Option<String>,
}

impl TicketService {
    /// Finds a ticket of this region, or an inherited one, which cannot be transferred.
    pub async fn find_to_transfer(
        &self,
        ticket: Uuid,
        catalog: &ConcertCatalog,
    ) -> Result<TransferableTicket<'_>, TransferError> {
        let sold = self.load(ticket).await?.ok_or(TicketError::NotFound)?;
        let is_written_off = (self.backups.as_ref())
            .is_some_and(|backups| backups.is_written_off(&sold.region, sold.issued_at));
        if sold.region != self.region && !is_written_off {
            return Err(TransferError::RegionAway(sold.region));
        }

        let view = catalog.find(sold.concert.as_str()).await?.ok_or(TicketError::NotFound)?;
        let are_doors_open = view.are_doors_open(sold.tier.as_str(), catalog.now_ms());
        Ok(TransferableTicket {
            service: self,
            sold,
            is_written_off,
            are_doors_open,
            new_name: None,
        })
    }

    /// Like [`Self::find`], but also for the user to whom the ticket was transferred.
    pub async fn find_for_holder(
        &self,
        ticket: Uuid,
        is_caller: impl Fn(UserHash) -> bool,
    ) -> Result<SoldTicket, TicketError> {
        let sold = self.load(ticket).await?.ok_or(TicketError::NotFound)?;
        let is_callers = |hash| is_caller(UserHash::from_uuid(hash));
        if sold.is_given_away() && sold.owner_hash.is_some_and(is_callers) {
            return Ok(sold.without_order());
        }
        if is_callers(sold.user_hash) { Ok(sold) } else { Err(TicketError::NotOwner) }
    }

    /// The tickets of other people's orders that were transferred to one of these users.
    pub async fn list_received(
        &self,
        users: &[UserHash],
        most: usize,
    ) -> Result<Vec<SoldTicket>, DbError> {
        let ids = transfers::list_of_owner(&self.db, users, most).await?;
        let found = futures::future::try_join_all(ids.into_iter().map(|id| self.load(id))).await?;
        let is_received = |sold: &SoldTicket| {
            let owner = sold.owner_hash.map(UserHash::from_uuid);
            sold.is_given_away() && owner.is_some_and(|owner| users.contains(&owner))
        };
        Ok(found.into_iter().flatten().filter(is_received).map(SoldTicket::without_order).collect())
    }
}

impl TransferableTicket<'_> {
    /// Lets an acceptance put this checked name on the ticket.
    #[must_use]
    pub fn with_new_name(self, new_name: Option<String>) -> Self {
        Self { new_name, ..self }
    }

    /// Reads owner and link.
    pub async fn state(&self) -> Result<TransferState, TransferError> {
        if self.is_written_off {
            return Ok(TransferState {
                owner: UserHash::from_uuid(self.sold.owner_hash.unwrap_or(self.sold.user_hash)),
                was_transferred: self.sold.owner_hash.is_some(),
                key: None,
                obstacle: Some(TransferObstacle::RegionLost),
            });
        }
        let row =
            transfers::load_offer(&self.service.db.client().await?, self.sold.ticket_id).await;
        Ok(TransferState::new(self, &row?.ok_or(TicketError::NotFound)?))
    }

    /// Locks the ticket, and reads it after any change that the lock has waited for.
    async fn lock(
        &self,
        tx: &Transaction<'_>,
        fencing: &impl FencingSource,
    ) -> Result<TransferState, TransferError> {
        if self.is_written_off {
            return Err(TransferObstacle::RegionLost.into());
        }
        let ticket = self.sold.ticket_id;
        let concert_id = transfers::lock(tx, ticket).await?.ok_or(TicketError::NotFound)?;
        // An older copy of the database may lack a transfer or a refund.
        concert_lock::check_may_write(tx, concert_id, fencing.fencing_token(concert_id)).await?;
        let row = transfers::load_offer(tx, ticket).await?.ok_or(TicketError::NotFound)?;
        Ok(TransferState::new(self, &row))
    }

    /// Opens a link for the owner. Idempotent: returns the key of the open one, if there is one.
    pub async fn offer(
        &self,
        is_caller: impl Fn(UserHash) -> bool,
        fencing: &impl FencingSource,
    ) -> Result<TransferKey, TransferError> {
        let mut client = self.service.db.client().await?;
        let tx = client.transaction().await.map_err(DbError::from)?;
        let state = self.lock(&tx, fencing).await?;
        state.check_owner(is_caller)?;
        state.obstacle.map_or(Ok(()), Err)?;
        if let Some(key) = state.key {
            return Ok(key);
        }

        let key = TransferKey::from_uuid(Uuid::from_bytes(rand::random()));
        transfers::set_offer(&tx, self.sold.ticket_id, Some(key)).await?;
        tx.commit().await.map_err(DbError::from)?;
        Ok(key)
    }

    /// Ends the owner's link, if there is one.
    pub async fn withdraw(
        &self,
        is_caller: impl Fn(UserHash) -> bool,
        fencing: &impl FencingSource,
    ) -> Result<(), TransferError> {
        let mut client = self.service.db.client().await?;
        let tx = client.transaction().await.map_err(DbError::from)?;
        let state = self.lock(&tx, fencing).await?;
        state.check_owner(is_caller)?;
        if state.key.is_some() {
            transfers::set_offer(&tx, self.sold.ticket_id, None).await?;
        }
        Ok(tx.commit().await.map_err(DbError::from)?)
    }

    /// Makes `user` the owner. Changes nothing if the caller is the owner already, so a request can
    /// be repeated.
    pub async fn accept(
        &self,
        key: Option<TransferKey>,
        user: UserHash,
        is_caller: impl Fn(UserHash) -> bool,
        fencing: &impl FencingSource,
    ) -> Result<(), TransferError> {
        self.accept_with(None, key, user, is_caller, fencing).await
    }

    /// Like [`Self::accept`], and mails the ticket to the new owner's address.
    pub async fn accept_with(
        &self,
        contact: Option<&OwnerContact>,
        key: Option<TransferKey>,
        user: UserHash,
        is_caller: impl Fn(UserHash) -> bool,
        fencing: &impl FencingSource,
    ) -> Result<(), TransferError> {
        let mut client = self.service.db.client().await?;
        let tx = client.transaction().await.map_err(DbError::from)?;
        let state = self.lock(&tx, fencing).await?;
        if is_caller(state.owner) {
            return Ok(());
        }
        state.check_key(key)?;

        // The buyer may have signed in since. Under the former hash, the ticket is the order's
        // again.
        let (ticket, buyer) = (self.sold.ticket_id, UserHash::from_uuid(self.sold.user_hash));
        let owner = if is_caller(buyer) { buyer } else { user };
        transfers::set_owner(&tx, ticket, owner).await?;
        if let Some(name) = &self.new_name {
            let concert_id = transfers::lock(&tx, ticket).await?.ok_or(TicketError::NotFound)?;
            ticket_names::set(&tx, concert_id, &self.sold, name, None).await?;
        }
        if self.service.db.enabled_channels().mail {
            let given = (state.owner == buyer).then_some(NotificationEvent::TicketGiven);
            let for_buyer = given.or((owner == buyer).then_some(NotificationEvent::OrderPaid));
            owner_contacts::mail_transfer(&tx, ticket, contact, for_buyer).await?;
        }
        tx.commit().await.map_err(DbError::from)?;
        tracing::info!(%ticket, "tickets.transferred");
        Ok(())
    }
}

impl From<TransferError> for Refusal {
    fn from(error: TransferError) -> Self {
        match error {
            TransferError::Ticket(error) => error.into(),
            TransferError::Refused(obstacle) => Self::new(Code::Conflict, obstacle.to_string()),
            TransferError::RegionAway(_) => {
                Self::unavailable(error.to_string(), "only a copy of the ticket is here")
            }
            TransferError::Catalog(error) => error.into(),
            TransferError::Db(error) => write_error(error),
        }
    }
}
