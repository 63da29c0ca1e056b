//! Tickets that admit once on each of several [days](AdmissionDays).
//!
//! `used_at` has the latest admission. One of an earlier day becomes an `exit`, so copies and
//! reports need nothing else, and a partly used pass can be neither returned nor transferred.

use inventory::catalog::concert_view::ConcertView;
use region_api::wire::admission_days::AdmissionDays;
use region_api::wire::undo_check::{UndoCause, UndoneCheckIn};
use region_api::wire::{DoorTicketList, Product, SoldTicket, TicketStatus, TicketUse};
use region_api::{ConcertName, TicketCode, TierName, Timestamp};
use store::db::DbError;
use time::OffsetDateTime;
use uuid::Uuid;

use super::TicketService;
use super::sql::days::{self, DayStarts};
use super::sql::{door_events, tickets};

impl TicketService {
    /// By the database's clock, which also sets `used_at`.
    pub(super) fn now(&self) -> Timestamp {
        let catalog = self.catalog.as_ref().filter(|it| it.age_ms().is_some());
        Timestamp::from_ms(catalog.map_or_else(store::clock::now_ms, |it| it.now_ms()))
    }

    /// Does not wait for the catalog, because doors also work without Redis. The tickets of an
    /// unknown or damaged concert admit once.
    pub(super) async fn find_days(
        &self,
        concert: &ConcertName,
        tier: &TierName,
    ) -> Result<AdmissionDays, DbError> {
        if let Some(view) = self.catalog.as_ref().and_then(|it| it.view(concert.as_str())) {
            return Ok(view.parts().concert.admission_days(tier.as_str()));
        }
        if !days::has_windows(&self.db, concert).await? {
            return Ok(AdmissionDays::default());
        }
        match store::concerts::load(&self.db, concert).await {
            Ok(Some(row)) => Ok(row.admission_days(tier.as_str())),
            Ok(None) | Err(DbError::Corrupt(_)) => Ok(AdmissionDays::default()),
            Err(error) => Err(error),
        }
    }

    /// Makes a ticket valid again whose admission is from a day before the present one.
    pub(super) async fn end_earlier_day(
        &self,
        code: &TicketCode,
        sold: Option<&SoldTicket>,
        days: &AdmissionDays,
    ) -> Result<(), DbError> {
        let now = days.present(self.now());
        let is_of_other_day =
            |sold: &SoldTicket| sold.used_at.is_some_and(|at| !days.is_same_day(at, now));
        if sold.is_none_or(is_of_other_day) {
            let start = days.start_of(now);
            let is_copy = self.has_copy(code).await?;
            door_events::exit_if_used_before(&self.db, code, is_copy, start).await?;
        }
        Ok(())
    }

    /// Another admission of the day of `at` that was in force until that day ended.
    async fn find_ended_use(
        &self,
        ticket: Uuid,
        days: &AdmissionDays,
        at: Timestamp,
    ) -> Result<Option<OffsetDateTime>, DbError> {
        let exits = days::load_exits(&self.db, ticket).await?.into_iter();
        let mut uses = exits.filter(|it| uses_up_day(days, at, it.admitted_at, Some(it.at)));
        Ok(uses.find(|it| it.admitted_at != at.to_datetime()).map(|it| it.admitted_at))
    }

    /// Such an admission of the present day, if that day was moved behind another one.
    pub(super) async fn find_use_of_resumed_day(
        &self,
        ticket: Uuid,
        days: &AdmissionDays,
    ) -> Result<Option<OffsetDateTime>, DbError> {
        let now = days.present(self.now());
        if days.is_resumed(now) { self.find_ended_use(ticket, days, now).await } else { Ok(None) }
    }

    /// Records a door's admission on a day that is over, and leaves the present day unused.
    /// Returns whether it was the first of its day.
    pub(super) async fn record_earlier_day(
        &self,
        code: &TicketCode,
        sold: &SoldTicket,
        days: &AdmissionDays,
        scan: Uuid,
        at: Timestamp,
    ) -> Result<bool, DbError> {
        if sold.used_at.is_some_and(|used_at| days.is_same_day(used_at, at))
            || self.find_ended_use(code.ticket, days, at).await?.is_some()
        {
            return Ok(false);
        }
        days::record_visit(&self.db, code, self.has_copy(code).await?, scan, at).await?;
        Ok(true)
    }

    /// Where the backup region and this one have admitted a ticket on different days, turns the
    /// earlier admission into an exit. The report would otherwise count as a second admission.
    pub(super) async fn separate_days(&self, uses: &[TicketUse]) -> Result<(), DbError> {
        let ids: Vec<Uuid> = uses.iter().map(|used| used.ticket).collect();
        let rows = tickets::load_each(&self.db, &ids).await?;
        for (&TicketUse { ticket, used_at }, row) in uses.iter().zip(rows) {
            let Ok(Some(row)) = row else { continue };
            let Some(used_here_at) = row.used_at.filter(|at| *at != used_at) else { continue };
            let Ok(sold) = self.to_sold_ticket(row) else { continue };

            let days = self.find_days(&sold.concert, &sold.tier).await?;
            if !days.is_same_day(used_at, used_here_at)
                && self.find_ended_use(ticket, &days, used_at).await?.is_none()
            {
                let exit = UndoneCheckIn {
                    ticket,
                    cause: UndoCause::Exit,
                    admitted_at: used_at.min(used_here_at),
                    undone_at: used_at.max(used_here_at),
                };
                door_events::record_undone(&self.db, &exit).await?;
            }
        }
        Ok(())
    }

    /// Like [`Self::list_ended`], with the windows, and without admissions of earlier days.
    pub async fn list_for_doors(&self, view: &ConcertView) -> Result<DoorTicketList, DbError> {
        let (concert, now) = (&view.parts().concert.concert, self.now());
        let mut list = self.list_ended(view.concert_id(), concert.clone(), now).await?;
        let mut timed = timed_products(view);
        if timed.is_empty() {
            return Ok(list);
        }
        for (product, days) in &timed {
            let name = product.body.tier.to_string();
            list.days.extend(days.starts_after_changes().map(|it| (name.clone(), it.to_vec())));
            list.windows.insert(name, product.windows.clone());
        }

        // Also while the doors are closed: after a delay they open for the same day again.
        let start =
            |days: &AdmissionDays| days.admits_after(now).then(|| days.start_of(days.present(now)));
        let starts = DayStarts::new(&timed, start);
        let today = days::list_used(&self.db, view.concert_id(), concert, &starts).await?;
        list.used.retain(|ticket| today.contains(ticket));

        timed.retain(|(_, days)| days.admits_after(now) && days.is_resumed(days.present(now)));
        if !timed.is_empty() {
            let resumed = DayStarts::new(&timed, |_| None);
            let visits = days::list_visits(&self.db, view.concert_id(), concert, &resumed).await?;
            let earlier = visits.into_iter().filter(|visit| {
                let (_, days) = &timed[visit.place.unsigned_abs() as usize - 1];
                uses_up_day(days, days.present(now), visit.admitted_at, visit.left_at)
            });
            list.used.extend(earlier.map(|it| it.ticket_id).filter(|it| !today.contains(it)));
        }
        Ok(list)
    }
}

/// The products with windows, each with its days.
pub(super) fn timed_products(view: &ConcertView) -> Vec<(&Product, AdmissionDays)> {
    let row = &view.parts().concert;
    let timed = view.products().iter().filter(|it| !it.windows.is_empty());
    timed.map(|it| (it, AdmissionDays::new(&row.definition, it, &row.former_windows))).collect()
}

/// Whether a visit began on the day of `at`, and its guest was not checked out on that day.
fn uses_up_day(
    days: &AdmissionDays,
    at: Timestamp,
    admitted_at: OffsetDateTime,
    left_at: Option<OffsetDateTime>,
) -> bool {
    let is_its_day = |time| days.is_same_day(Timestamp::from_datetime(admitted_at), time);
    is_its_day(at) && !left_at.map(Timestamp::from_datetime).is_some_and(is_its_day)
}

/// Whether the ticket is not void, and this is its present code.
pub(super) fn is_in_force(sold: &SoldTicket, code: &TicketCode) -> bool {
    sold.region == code.region
        && sold.status != TicketStatus::Void
        && !sold.has_replaced(code.holder)
}
