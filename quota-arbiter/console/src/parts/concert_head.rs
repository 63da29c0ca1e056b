//! The top of each page of a concert: poster, title, state and tabs.

use arbiter_api::ConcertOrder;
use arbiter_common::view::{NodeView, ReadConsistency};
use common::http::Refusal;
use quota_protocol::ConcertId;
use region_api::Timestamp;

use crate::{
    contents::{
        concert_state::{ConcertBadge, SoldTickets},
        layout::moment_text,
        sale_facts::all_pools_of,
    },
    context::ConsoleContext,
    roles::ConsoleRole,
};

/// Each tab's path below the concert, and its name.
const TABS: [(&str, &str); 13] = [
    ("/overview", "Overview"),
    ("/orders", "Orders"),
    ("/review", "Review"),
    ("/box-office", "Box office"),
    ("/revenue", "Revenue"),
    ("/seats", "Seats"),
    ("/codes", "Codes"),
    ("/waiting-list", "Waiting list"),
    ("/messages", "Messages"),
    ("/door", "Door"),
    ("/report", "Report"),
    ("/readiness", "Readiness"),
    ("", "Live"),
];

/// A concert, as the heading of a page.
#[derive(askama::Template)]
#[template(path = "concert_head.html")]
pub(crate) struct ConcertHead {
    pub(crate) order: ConcertOrder,
    pub(crate) now: Timestamp,
    pub(crate) role: ConsoleRole,
    pub(crate) tickets: SoldTickets,
    /// The last segment of the page's path; empty for "Live".
    tab: &'static str,
}

impl ConcertHead {
    /// A heading whose tickets are not counted.
    pub(crate) fn new(
        order: ConcertOrder,
        now: Timestamp,
        role: ConsoleRole,
        tab: &'static str,
    ) -> Self {
        Self { order, now, role, tickets: SoldTickets::default(), tab }
    }

    pub(crate) fn of(
        view: &NodeView<'_>,
        order: &ConcertOrder,
        role: ConsoleRole,
        tab: &'static str,
    ) -> Self {
        let tickets = SoldTickets::of(view.state(), order);
        Self { tickets, ..Self::new(order.clone(), view.meta().as_of, role, tab) }
    }

    /// Reads a concert at the leader.
    pub(crate) async fn read(
        context: &ConsoleContext,
        concert: ConcertId,
        role: ConsoleRole,
        tab: &'static str,
    ) -> Result<Self, Refusal> {
        let read = context.arbiter.read(ReadConsistency::Leader, move |view| {
            let order = view.state().concert(&concert).filter(|order| !order.is_deleted())?;
            Some(Self::of(view, order, role, tab))
        });
        read.await?.ok_or_else(|| Refusal::not_found("concert"))
    }

    /// The same with the tickets of each tier, in one read. Raft's thread only copies them.
    pub(crate) async fn read_with_tiers(
        context: &ConsoleContext,
        concert: ConcertId,
        role: ConsoleRole,
        tab: &'static str,
    ) -> Result<(Self, Vec<SoldTickets>), Refusal> {
        let read = context.arbiter.read(ReadConsistency::Leader, move |view| {
            let order = view.state().concert(&concert).filter(|order| !order.is_deleted())?;
            let sold = all_pools_of(view.state(), order).map(|(_, it)| SoldTickets::in_pool(&it));
            Some((Self::of(view, order, role, tab), Vec::from_iter(sold)))
        });
        read.await?.ok_or_else(|| Refusal::not_found("concert"))
    }

    fn state(&self) -> ConcertBadge {
        ConcertBadge::new(&self.order, self.tickets, self.now)
    }

    /// The time of the announcement, while it is ahead.
    pub(crate) fn announcement(&self) -> Option<String> {
        let definition = &self.order.definition;
        definition.announce_at.filter(|at| *at > self.now).map(|at| definition.time_text(at))
    }

    fn poster(&self) -> String {
        poster_path(&self.order)
    }

    pub(crate) fn date_and_venue(&self) -> String {
        let definition = &self.order.definition;
        let zone = definition.time_zone.as_ref();
        let date = |at| moment_text(zone, at);
        let venue = Some(definition.venue.clone()).filter(|venue| !venue.is_empty());
        definition.starts_at.map(date).into_iter().chain(venue).collect::<Vec<_>>().join(" · ")
    }

    fn tabs(&self) -> Vec<(&'static str, &'static str)> {
        TABS.into_iter().filter(|(path, _)| self.offers(path)).collect()
    }

    /// Whether the concert has this tab, and the role may open it.
    pub(crate) fn offers(&self, path: &str) -> bool {
        let definition = &self.order.definition;
        let exists = match path {
            "/overview" | "/report" | "" => true,
            "/readiness" => !self.order.has_ended(self.now),
            "/revenue" => definition.gate.is_none(),
            _ if self.order.archived_at.is_some() => false,
            "/box-office" if definition.draft || self.order.cancelled_at.is_some() => false,
            "/review" if definition.draft || self.order.cancelled_at.is_some() => false,
            "/waiting-list" => definition.waiting_list_hold_ms.is_some(),
            "/codes" => !definition.personal_codes.is_empty(),
            "/seats" => definition.seat_map.is_some(),
            _ => definition.gate.is_none(),
        };
        exists && self.role.may(&format!("GET /console/concerts/{{concert}}{path}"))
    }

    fn is_current(&self, path: &str) -> bool {
        path.trim_start_matches('/') == self.tab
    }
}

/// The address of a concert's small picture in the console.
pub(crate) fn poster_path(order: &ConcertOrder) -> String {
    match &order.definition.picture {
        Some(hash) => format!("/console/pictures/{hash}-small.jpg"),
        None => "/console/cover.svg".to_owned(),
    }
}
