//! This region's part of the search and the count at the entrance.

use inventory::catalog::concert_view::ConcertView;
use region_api::wire::SoldTicket;
use region_api::wire::door::{DoorCount, DoorTicket};
use region_api::{OrderNumber, ReservationId, Timestamp};
use store::db::DbError;

use super::TicketService;
use super::days::timed_products;
use super::sql::days::DayStarts;
use super::sql::guest_search::{self, GuestTicketRow};
use crate::name_words;
use region_api::wire::admission_days::AdmissionDays;

impl TicketService {
    /// Finds the tickets that this region answers for, by order number or by a name.
    pub async fn search_guests(
        &self,
        view: &ConcertView,
        search: &str,
    ) -> Result<Vec<DoorTicket>, DbError> {
        let order = search.parse::<OrderNumber>().ok();
        let rows = match &order {
            Some(order) => self.find_order_rows(view, order).await?,
            None => {
                let words = name_words::split(search);
                guest_search::find_by_name(&self.db, view.concert_id(), &words).await?
            }
        };

        let loads: Vec<_> = rows.iter().map(|row| self.load(row.ticket_id)).collect();
        let loaded = futures::future::try_join_all(loads).await?;
        let tickets = rows.into_iter().zip(loaded).filter_map(|(row, sold)| {
            let sold = sold?;
            let id = ReservationId::parse_unverified(&sold.reservation).ok()?;
            let days = view.parts().concert.admission_days(sold.tier.as_str());
            // A ticket with the name of its new owner admits that person.
            let admitted =
                if sold.name.is_some() { sold.clone().without_order() } else { sold.clone() };
            order.as_ref().is_none_or(|order| order.fits(&id)).then(|| DoorTicket {
                ticket: sold.ticket_id,
                region: self.region.clone(),
                name: sold.name.clone().or(row.name).unwrap_or_default(),
                order: OrderNumber::of(&id).to_string(),
                number: sold.number,
                title: ticket_title(view, &sold),
                seat: view.seat_of(&sold),
                status: days.status_at(&admitted, days.present(self.now())),
                transferred: admitted.is_given_away(),
            })
        });
        Ok(tickets.collect())
    }

    async fn find_order_rows(
        &self,
        view: &ConcertView,
        order: &OrderNumber,
    ) -> Result<Vec<GuestTicketRow>, DbError> {
        let mut rows = Vec::new();
        if order.region == self.region {
            rows = guest_search::find_by_order(&self.db, view.concert_id(), order).await?;
        }
        if self.backups.as_ref().is_some_and(|it| it.answers_until(&order.region).is_some()) {
            let concert = &view.parts().concert.concert;
            rows.extend(guest_search::find_copies(&self.db, concert, order).await?);
        }
        Ok(rows)
    }

    /// Counts this region's tickets, and those that it has inherited. A region that is only lost is
    /// left out, because others may still reach it and would count its tickets twice.
    pub async fn count_guests(&self, view: &ConcertView) -> Result<DoorCount, DbError> {
        let (backups, concert) = (self.backups.as_ref(), &view.parts().concert.concert);
        let written_off_at = backups.and_then(|backups| backups.written_off_at(&self.region));
        let after = written_off_at.unwrap_or(Timestamp::from_ms(0));
        let inherited = backups.map(|backups| backups.written_off()).unwrap_or_default();

        let at = view.parts().concert.definition.nearest_open_time(self.now());
        let start = |days: &AdmissionDays| days.is_open(at).then(|| days.start_of(at));
        let days = &DayStarts::new(&timed_products(view), start);

        let mut counts = vec![guest_search::count(&self.db, view.concert_id(), after, days).await?];
        for (region, until) in inherited {
            counts.push(guest_search::count_copies(&self.db, concert, &region, until, days).await?);
        }
        Ok(DoorCount {
            inside: counts.iter().map(|count| count.inside.unsigned_abs()).sum(),
            tickets: counts.iter().map(|count| count.tickets.unsigned_abs()).sum(),
            missing_regions: Vec::new(),
        })
    }
}

/// Such as `Front stalls, Child`.
fn ticket_title(view: &ConcertView, sold: &SoldTicket) -> String {
    let product = view.products().named(sold.tier.as_str());
    let tier = product.map_or(sold.tier.as_str(), |it| it.body.title());
    match sold.line.as_ref().and_then(|line| line.title.as_ref()) {
        Some(category) => format!("{tier}, {category}"),
        None => tier.to_owned(),
    }
}
