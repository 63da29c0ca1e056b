//! Tickets: showing them to their owner, QR codes, and their check at the entrance.
//!
//! The selling region signs codes on request, because Ed25519 signatures are deterministic. A
//! ticket is only shown to its owner, and admits only once, or once in each of its windows.
//!
//! While another region is lost, its backup region answers for its tickets, from copies. After a
//! write-off it always does, also if the old database of the region returns.

mod days;
mod door;
mod door_reports;
mod guests;
pub mod inherited_tickets;
mod legacy;
pub mod order_links;
pub mod sql;
pub mod ticket_copier;
mod ticket_seats;
pub mod transfers;

use common::http::Refusal;
use common::reloaded::Reloaded;
use inventory::catalog::{CatalogError, ConcertCatalog};
use inventory::peers::backup_regions::BackupRegions;
use inventory::peers::copied_regions;
use qrcode::QrCode;
use qrcode::render::svg;
use region_api::wire::admission_days::AdmissionDays;
use region_api::wire::ticket::{
    DoorTicketList, Ticket, TicketCheckAnswer, TicketRefusal, TicketStatus,
};
use region_api::wire::{CopyPosition, SoldTicket, TicketChangesAnswer, TicketUse};
use region_api::{
    Code, ConcertName, Currency, IdentityHash, KeyPurpose, PublicKey, RegionName, ReservationId,
    ScannedCode, SignedJsonError, TicketCode, TierName, Timestamp, UserHash, identity_matches_hash,
    pack_products, sign_json, verify_json,
};
use std::collections::BTreeMap;
use std::sync::Arc;
use store::db::batcher::DbBatcher;
use store::db::{Db, DbError};
use store::node_keys::NodeKeys;
use uuid::Uuid;

use crate::limits;
use sql::ticket_copies;
use sql::tickets::{self, CheckInResult, EndedTickets, TicketRow};

/// Size of a QR module in pixels: large enough for a phone's camera and a printed page.
const MODULE_PIXELS: u32 = 6;
/// Tickets read by one query: a few milliseconds of database time.
const READ_MAX: usize = 256;

/// Why a ticket could not be shown.
#[derive(Debug, thiserror::Error)]
pub enum TicketError {
    /// The ticket does not exist (404).
    #[error("no such ticket")]
    NotFound,
    /// The ticket belongs to another user (403).
    #[error("not the owner of this ticket")]
    NotOwner,
    /// The ticket gets its code only at this time (409).
    #[error("the ticket has no code until {0}")]
    CodeWithheld(Timestamp),
    /// The database query failed (503 or 500).
    #[error(transparent)]
    Db(#[from] DbError),
    /// The concert with the names of the seats could not be read (503).
    #[error(transparent)]
    Catalog(#[from] CatalogError),
    /// The QR code could not be drawn (500).
    #[error("no QR code: {0}")]
    Qr(#[from] qrcode::types::QrError),
}

/// Shows and checks the tickets of a region, and of a lost one whose copies it has. Cheap to clone.
#[derive(Clone)]
pub struct TicketService {
    db: Db,
    reader: DbBatcher<Uuid, tickets::TicketLookup>,
    region: RegionName,
    keys: Reloaded<NodeKeys>,
    /// `None` without other regions.
    backups: Option<Arc<BackupRegions>>,
    /// Without it, tickets are shown without their seats.
    catalog: Option<Arc<ConcertCatalog>>,
}

impl TicketService {
    /// Creates the service and starts the task that reads tickets.
    pub fn new(db: Db, region: RegionName, keys: Reloaded<NodeKeys>) -> Self {
        door::register_counters();
        let shared = db.clone();
        let reader = DbBatcher::spawn(READ_MAX, move |asked: Vec<Uuid>| {
            let db = shared.clone();
            async move { tickets::load_each(&db, &asked).await }
        });
        Self { db, reader, region, keys, backups: None, catalog: None }
    }

    /// Also answers for lost regions whose tickets are copied here.
    pub fn with_backups(self, backups: Arc<BackupRegions>) -> Self {
        Self { backups: Some(backups), ..self }
    }

    /// Returns a ticket to its buyer, without its code if it was given away. See [`Self::find`].
    pub async fn get(
        &self,
        ticket: Uuid,
        is_owner: impl Fn(UserHash) -> bool,
    ) -> Result<Ticket, TicketError> {
        self.show(&self.find(ticket, is_owner).await?).await
    }

    /// Finds a ticket for its buyer. `is_owner` compares the stored user hash with the caller,
    /// because a key rotation may have changed the caller's current hash.
    pub async fn find(
        &self,
        ticket: Uuid,
        is_owner: impl Fn(UserHash) -> bool,
    ) -> Result<SoldTicket, TicketError> {
        let sold = self.load(ticket).await?.ok_or(TicketError::NotFound)?;
        let is_owners = is_owner(UserHash::from_uuid(sold.user_hash));
        if is_owners { Ok(sold) } else { Err(TicketError::NotOwner) }
    }

    /// Loads a ticket of this region, or the copy of one of a lost region.
    async fn load(&self, ticket: Uuid) -> Result<Option<SoldTicket>, DbError> {
        match self.reader.run(ticket).await?? {
            Some(row) if !self.is_written_off(&row) => Ok(Some(self.to_sold_ticket(row)?)),
            _ => self.load_copy(ticket).await,
        }
    }

    /// Whether this region was written off after it had sold the ticket. Its backup region decides.
    fn is_written_off(&self, sold: &TicketRow) -> bool {
        let backups = self.backups.as_ref();
        backups.is_some_and(|backups| backups.is_written_off(&self.region, sold.issued_at))
    }

    /// Marks a ticket of this region as used.
    async fn check_in_own(
        &self,
        code: &TicketCode,
        scan: Option<Uuid>,
    ) -> Result<CheckInResult, DbError> {
        if code.region != self.region {
            return Ok(CheckInResult::Unknown);
        }
        let (ticket, backups) = (code.ticket, self.backups.as_ref());
        if backups.is_some_and(|backups| backups.written_off_at(&self.region).is_some())
            && tickets::load(&self.db, ticket).await?.is_some_and(|sold| self.is_written_off(&sold))
        {
            return Ok(CheckInResult::Unknown);
        }
        tickets::check_in_holder(&self.db, ticket, Uuid::from_bytes(code.holder), scan).await
    }

    /// Whether this region answers for a ticket that another one sold.
    pub async fn has_copy(&self, code: &TicketCode) -> Result<bool, DbError> {
        Ok(self.load_copy(code.ticket).await?.is_some_and(|copy| copy.region == code.region))
    }

    /// Loads the copy of a ticket, if this region answers for the one that sold it.
    async fn load_copy(&self, ticket: Uuid) -> Result<Option<SoldTicket>, DbError> {
        let Some(backups) = &self.backups else { return Ok(None) };
        let copy = ticket_copies::load(&self.db, ticket).await?;
        Ok(copy.filter(|copy| backups.answers_for(&copy.region, copy.issued_at)))
    }

    /// The tickets of this region that changed after `copied`, for the backup region.
    pub async fn changes(
        &self,
        copied: Option<&CopyPosition>,
    ) -> Result<TicketChangesAnswer, DbError> {
        let most = limits::TICKET_COPIES_PER_MESSAGE;
        let changes = ticket_copies::changes(&self.db, copied, most).await?;
        let mut tickets = Vec::with_capacity(changes.tickets.len());
        // Read after the tickets, so that no former link opens a code that has replaced another.
        let ids = Vec::from_iter(changes.tickets.iter().map(|row| row.ticket));
        for (row, digest) in changes.tickets.into_iter().zip(self.link_digests(&ids).await?) {
            let ticket = row.ticket;
            match self.to_sold_ticket(row) {
                Ok(sold) => tickets.push(SoldTicket { link_digest: Some(digest), ..sold }),
                Err(error) => tickets::note_unreadable(ticket, &error),
            }
            // Thousands of signatures must not delay the other requests of this thread.
            tokio::task::coop::consume_budget().await;
        }
        Ok(TicketChangesAnswer {
            position: changes.position,
            more: changes.more,
            is_blocked: changes.is_blocked,
            tickets,
        })
    }

    /// Records what the backup region admitted while this region was lost.
    pub async fn record_uses(&self, uses: &[TicketUse]) -> Result<(), DbError> {
        self.separate_days(uses).await?;
        for (ticket, wrong) in ticket_copies::record_admissions(&self.db, uses).await? {
            door::report_wrong_admission(ticket, wrong);
        }
        tracing::info!(tickets = uses.len(), "tickets.used_elsewhere");
        Ok(())
    }

    /// Returns the ticket's QR code as an SVG image to its owner.
    pub async fn svg(
        &self,
        ticket: Uuid,
        is_owner: impl Fn(UserHash) -> bool,
    ) -> Result<String, TicketError> {
        draw_ticket(&self.get(ticket, is_owner).await?)
    }

    /// Public keys of ticket codes and of [`Self::sign_list`], by region.
    pub fn public_keys(&self) -> BTreeMap<RegionName, Vec<PublicKey>> {
        self.keys.load().ticket_keys.clone()
    }

    /// Lists the tickets of a concert that admit nobody any more or have another code: those of
    /// this region, and copied ones of a lost region.
    pub async fn list_ended(
        &self,
        concert_id: i32,
        concert: ConcertName,
        as_of: Timestamp,
    ) -> Result<DoorTicketList, DbError> {
        let EndedTickets { mut void, mut used } = tickets::list_ended(&self.db, concert_id).await?;
        let mut holders = sql::transfers::list_holders(&self.db, concert_id).await?;
        if let Some(backups) = &self.backups {
            for region in copied_regions::copied_regions(&self.db).await? {
                let Some(until) = backups.answers_until(&region) else { continue };
                let copied = ticket_copies::list_ended(&self.db, &concert, &region, until).await?;
                void.extend(copied.void);
                used.extend(copied.used);
                let copied =
                    sql::transfers::list_copied_holders(&self.db, &concert, &region, until);
                holders.extend(copied.await?);
            }
        }
        let mut list = DoorTicketList {
            concert,
            as_of,
            void,
            used,
            windows: BTreeMap::new(),
            days: BTreeMap::new(),
            transferred: BTreeMap::new(),
            unreachable: Vec::new(),
            legacy_digests: Vec::new(),
            about: None,
        };
        list.add_transferred(holders);
        Ok(list)
    }

    /// Signs a list for doors without a connection.
    pub fn sign_list(&self, list: &DoorTicketList) -> serde_json::Result<String> {
        sign_json(list, self.keys.load().private_key(KeyPurpose::Ticket))
    }

    /// Reads the list of another region.
    pub fn read_list(
        &self,
        region: &RegionName,
        signed: &str,
    ) -> Result<DoorTicketList, SignedJsonError> {
        verify_json(
            signed,
            self.keys.load().ticket_keys.get(region).ok_or(SignedJsonError::Forged)?,
        )
    }

    /// Verifies a code. `None` if the region that it names has not signed it, and it is no
    /// listed code of release afaddab.
    pub fn verify_code(&self, code: &str) -> Option<TicketCode> {
        let (code, keys) = (ScannedCode::new(code), self.keys.load());
        let current = TicketCode::verify_issuer(code.as_str(), &keys.ticket_keys).ok();
        current.or_else(|| legacy::find_ticket(&keys, code.as_str()))
    }

    /// Whether a copy has its own current code, signed by its region.
    pub fn is_signed(&self, copy: &SoldTicket) -> bool {
        self.verify_code(&copy.code).is_some_and(|code| {
            code.ticket == copy.ticket_id
                && code.region == copy.region
                && !copy.has_replaced(code.holder)
        })
    }

    /// Checks a ticket of this region, or of a lost one, at the entrance: whether it is valid, and
    /// whether it is used for the first time. A ticket that another person shows stays unused.
    pub async fn check(
        &self,
        code: TicketCode,
        identity: Option<&str>,
    ) -> Result<TicketCheckAnswer, DbError> {
        self.check_scan(code, identity, None).await
    }

    /// Like [`Self::check`], and records which scan admitted the ticket.
    pub async fn check_scan(
        &self,
        code: TicketCode,
        identity: Option<&str>,
        scan: Option<Uuid>,
    ) -> Result<TicketCheckAnswer, DbError> {
        let days = self.find_days(&code.concert, &code.tier).await?;
        if !days.is_open(self.now())
            && self.load(code.ticket).await?.is_some_and(|sold| days::is_in_force(&sold, &code))
        {
            metrics::counter!("boxoffice_ticket_checks_total", "outcome" => "other_day")
                .increment(1);
            return Ok(refusal(Some(TicketRefusal::OtherDay), Some(code)));
        }
        let holder = match identity {
            Some(identity) => self.is_holder(&code, identity).await?,
            None => None,
        };
        if holder == Some(false) {
            return Ok(TicketCheckAnswer { valid: true, holder, ..refusal(None, Some(code)) });
        }
        let answer = self.check_in(code, &days, scan).await?;
        Ok(TicketCheckAnswer { holder: holder.filter(|_| answer.valid), ..answer })
    }

    /// Uses the present day of a ticket, also outside its window.
    async fn check_in(
        &self,
        code: TicketCode,
        days: &AdmissionDays,
        scan: Option<Uuid>,
    ) -> Result<TicketCheckAnswer, DbError> {
        // The check-in decides, also about a ticket whose order cannot be read.
        let sold = self.load(code.ticket).await.ok().flatten();
        let mut used_before = None;
        if sold.as_ref().is_none_or(|it| days::is_in_force(it, &code)) {
            used_before = self.find_use_of_resumed_day(code.ticket, days).await?;
            if used_before.is_none() {
                self.end_earlier_day(&code, sold.as_ref(), days).await?;
            }
        }
        let seat = self.seat_for_door(sold.as_ref()).await;
        let name = sold.as_ref().and_then(|sold| sold.name.clone());
        let line = sold.and_then(|sold| sold.line).unwrap_or_default();
        let own = match used_before {
            Some(at) => CheckInResult::AlreadyUsed(at),
            None => self.check_in_own(&code, scan).await?,
        };
        let used = match own {
            CheckInResult::Unknown if self.has_copy(&code).await? => {
                let holder = Uuid::from_bytes(code.holder);
                ticket_copies::check_in_holder(&self.db, code.ticket, holder, scan).await?
            }
            used => used,
        };
        metrics::counter!("boxoffice_ticket_checks_total", "outcome" => outcome(used)).increment(1);
        let (first_use, at) = match used {
            CheckInResult::Admitted(at) => (true, at),
            CheckInResult::AlreadyUsed(at) => (false, at),
            CheckInResult::Void => return Ok(refusal(Some(TicketRefusal::Void), Some(code))),
            CheckInResult::Replaced => return Ok(replaced_code(code)),
            CheckInResult::Unknown => {
                return Ok(refusal(Some(TicketRefusal::Unknown), Some(code)));
            }
        };
        Ok(TicketCheckAnswer {
            valid: true,
            first_use,
            first_used_at: Some(Timestamp::from_datetime(at)),
            seat,
            category: line.category,
            category_title: line.title,
            proof: line.proof,
            name,
            ..refusal(None, Some(code))
        })
    }

    /// Whether the ticket was sold to the person with this identity. `None` if it is void or was
    /// sold without an identity.
    async fn is_holder(&self, code: &TicketCode, identity: &str) -> Result<Option<bool>, DbError> {
        let sold = self.load(code.ticket).await?;
        let sold_to = sold
            .filter(|sold| sold.status != TicketStatus::Void)
            .and_then(|sold| sold.document_hash());
        Ok(sold_to
            .map(|hash| identity_matches_hash(&self.keys.load(), &code.concert, identity, hash)))
    }

    fn to_sold_ticket(&self, row: TicketRow) -> Result<SoldTicket, DbError> {
        let corrupt = |error: &dyn std::fmt::Display| DbError::Corrupt(error.to_string());
        let concert = ConcertName::new(&row.concert).map_err(|error| corrupt(&error))?;
        let buyer = row.identity.map_or(row.user.to_uuid(), IdentityHash::to_uuid);
        let code = TicketCode {
            region: self.region.clone(),
            ticket: row.ticket,
            concert: concert.clone(),
            tier: TierName::new(&row.tier).map_err(|error| corrupt(&error))?,
            holder: row.holder_hash.unwrap_or(buyer).into_bytes(),
        };
        Ok(SoldTicket {
            ticket_id: row.ticket,
            code: code.sign(self.keys.load().private_key(KeyPurpose::Ticket)),
            region: code.region,
            tier: code.tier,
            entry: row.entry.to_i64(),
            number: row.number,
            quantity: row.quantity,
            seat: row.seat,
            user_hash: row.user.to_uuid(),
            identity_hash: row.identity.map(IdentityHash::to_uuid),
            owner_hash: row.owner_hash,
            holder_hash: row.holder_hash,
            transfers: row.transfers,
            reservation: match &row.signed_id {
                Some(text) => text.clone(),
                None => self.sign_reservation(&row, &concert)?,
            },
            link_digest: None,
            amount: row.amount,
            line: row.line,
            currency: Currency::new(&row.currency).map_err(|error| corrupt(&error))?,
            intent: row.intent,
            paid_by: row.paid_by,
            paid_refunds: row.paid_refunds,
            is_test: row.is_test,
            status: row.status,
            refunded: row.refund_id.is_some(),
            refund_id: row.refund_id,
            issued_at: row.issued_at,
            used_at: row.used_at,
            name: row.name,
            voided_at: row.voided_at,
            former_seats: row.former_seats,
            concert,
        })
    }

    /// Signs a new id for the ticket's reservation, with what was sold. Only for sales whose
    /// original id was not stored: those of earlier versions, and payments that only the provider
    /// had recorded.
    fn sign_reservation(&self, row: &TicketRow, concert: &ConcertName) -> Result<String, DbError> {
        let corrupt = |_| DbError::Corrupt(format!("reservation {:?} of a ticket", row.entry));
        let id = ReservationId {
            region: self.region.clone(),
            concert: concert.clone(),
            entry: row.entry,
            arrival_ms: row.arrival_ms,
            user: row.user,
            quantity: u8::try_from(row.quantity).map_err(corrupt)?,
            tiers: pack_products([row.tier_no.unsigned_abs()]),
            any_quantity: false,
            identity: row.identity,
        };
        Ok(id.sign(&self.keys.load()))
    }
}

/// Draws the code of a ticket in SVG, if the ticket has one for this viewer.
pub fn draw_ticket(ticket: &Ticket) -> Result<String, TicketError> {
    match ticket.code_from {
        Some(at) => Err(TicketError::CodeWithheld(at)),
        None if ticket.is_given_away() => Err(TicketError::NotOwner),
        None if ticket.code.is_empty() => Err(TicketError::NotFound),
        None => draw_qr_code(&ticket.code),
    }
}

/// Draws a ticket code as a QR code in SVG.
pub(crate) fn draw_qr_code(code: &str) -> Result<String, TicketError> {
    let image = QrCode::new(code)?
        .render::<svg::Color<'_>>()
        .module_dimensions(MODULE_PIXELS, MODULE_PIXELS)
        .build();
    Ok(image)
}

fn outcome(used: CheckInResult) -> &'static str {
    match used {
        CheckInResult::Admitted(_) => "first",
        CheckInResult::AlreadyUsed(_) => "again",
        CheckInResult::Void => "void",
        CheckInResult::Replaced => "transferred",
        CheckInResult::Unknown => "unknown",
    }
}

/// The answer for a code from before a transfer. Its reason is one that every door knows.
fn replaced_code(code: TicketCode) -> TicketCheckAnswer {
    TicketCheckAnswer { transferred: true, ..refusal(Some(TicketRefusal::Void), Some(code)) }
}

/// The answer for a ticket that does not admit its holder.
pub fn refusal(reason: Option<TicketRefusal>, code: Option<TicketCode>) -> TicketCheckAnswer {
    let (ticket, concert, tier) = match code {
        Some(code) => (Some(code.ticket), Some(code.concert), Some(code.tier)),
        None => (None, None, None),
    };
    TicketCheckAnswer {
        valid: false,
        first_use: false,
        first_used_at: None,
        reason,
        transferred: false,
        ticket,
        concert,
        tier,
        category: None,
        category_title: None,
        seat: None,
        proof: None,
        holder: None,
        name: None,
    }
}

impl From<TicketError> for Refusal {
    fn from(error: TicketError) -> Self {
        match error {
            TicketError::NotFound => Self::not_found("ticket"),
            TicketError::NotOwner => {
                Self::new(Code::Forbidden, "this ticket belongs to another user")
            }
            TicketError::CodeWithheld(_) => Self::new(Code::Conflict, error.to_string()),
            TicketError::Db(error) => error.into(),
            TicketError::Catalog(error) => error.into(),
            TicketError::Qr(_) => Self::internal(error),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_longest_code_can_be_drawn() {
        let image = draw_qr_code(&"A".repeat(TicketCode::TEXT_MAX)).unwrap();
        assert!(image.starts_with("<?xml") && image.contains("<svg"));
    }
}
