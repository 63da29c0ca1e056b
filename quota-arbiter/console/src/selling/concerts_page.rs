//! `/console/concerts`, the first page after the login: the concerts with their sales.
//! `/console/box-office` is the same list, and leads to a concert's box office.

use std::{collections::BTreeMap, sync::Arc};

use arbiter_api::{ConcertOrder, limits::TEXT_MAX_CHARS};
use arbiter_common::view::ReadConsistency;
use axum::{extract::State, response::Response};
use common::http::Refusal;
use http::{StatusCode, Uri};
use quota_protocol::ConcertId;
use region_api::{Timestamp, revenue::RevenueGrouping};
use url::form_urlencoded;

use crate::{
    contents::{
        concert_index::{ConcertFilter, ConcertGroup, FoundConcerts},
        concert_state::{ConcertBadge, SoldTickets},
        layout::{day_text, grouped, hour_text, page},
    },
    context::ConsoleContext,
    parts::{
        concert_head::poster_path,
        takings::{ConcertTakings, CurrencySums},
    },
    relay::Relay,
    roles::ConsoleRole,
    sessions::ConsoleOperator,
};

/// The tabs, with their names in the query.
const GROUPS: [(ConcertGroup, &str); 3] = [
    (ConcertGroup::Upcoming, "upcoming"),
    (ConcertGroup::Drafts, "drafts"),
    (ConcertGroup::Past, "past"),
];

#[derive(askama::Template)]
#[template(path = "concerts.html")]
struct ConcertsPage {
    role: ConsoleRole,
    is_box_office: bool,
    /// Whether the form for a concert has led here.
    is_saved: bool,
    filter: ConcertFilter,
    found: FoundConcerts,
    concerts: Vec<ListedConcert>,
    takings: ConcertTakings,
    /// The sums of the listed concerts.
    tickets: SoldTickets,
    all: CurrencySums,
    today: CurrencySums,
}

struct ListedConcert {
    name: ConcertId,
    title: String,
    venue: String,
    poster: String,
    /// Day and time of day.
    start: Option<(String, String)>,
    state: ConcertBadge,
    /// `None` for a gate.
    tickets: Option<SoldTickets>,
    revenue: String,
    sold_today: u64,
}

struct GroupTab {
    name: &'static str,
    link: String,
    count: String,
    is_current: bool,
}

impl ListedConcert {
    fn new(order: &ConcertOrder, tickets: SoldTickets, now: Timestamp) -> Self {
        let (definition, zone) = (&order.definition, order.definition.time_zone.as_ref());
        Self {
            name: order.concert,
            title: definition.title.clone(),
            venue: definition.venue.clone(),
            poster: poster_path(order),
            start: definition.starts_at.map(|at| (day_text(zone, at), hour_text(zone, at))),
            state: ConcertBadge::new(order, tickets, now),
            tickets: definition.gate.is_none().then_some(tickets),
            revenue: String::new(),
            sold_today: 0,
        }
    }
}

impl ConcertsPage {
    fn tabs(&self) -> [GroupTab; 3] {
        GROUPS.map(|(group, name)| GroupTab {
            name,
            link: self.link(Some(group), 0),
            count: grouped(self.found.counts[group as usize]),
            is_current: self.filter.group == Some(group),
        })
    }

    fn previous_page(&self) -> Option<String> {
        self.filter.page.checked_sub(1).map(|page| self.link(self.filter.group, page))
    }

    fn next_page(&self) -> Option<String> {
        self.found.has_more.then(|| self.link(self.filter.group, self.filter.page + 1))
    }

    fn link(&self, group: Option<ConcertGroup>, page: usize) -> String {
        let search: String =
            form_urlencoded::byte_serialize(self.filter.search.as_bytes()).collect();
        let show = group.map_or("", |group| GROUPS[group as usize].1);
        format!("?name={search}&show={show}&page={page}")
    }
}

/// A search looks in all groups, unless a tab is chosen.
fn read_filter(query: &BTreeMap<String, String>, is_box_office: bool) -> ConcertFilter {
    let text = |key: &str| query.get(key).map_or("", |text| text.trim());
    let search: String = text("name").chars().take(TEXT_MAX_CHARS).collect();
    let chosen = GROUPS.iter().find(|(_, name)| *name == text("show")).map(|(group, _)| *group);
    let group = chosen.or((search.is_empty() || is_box_office).then_some(ConcertGroup::Upcoming));
    let page = text("page").parse().unwrap_or_default();
    ConcertFilter { search, group, without_gates: is_box_office, page }
}

async fn search(context: &ConsoleContext, filter: ConcertFilter) -> Result<FoundConcerts, Refusal> {
    let mut index = context.memory.concert_index.clone().lock_owned().await;
    let now = index.update(&*context.arbiter).await?;
    tokio::task::spawn_blocking(move || index.find(&filter, now)).await.map_err(Refusal::internal)
}

/// `GET /console/concerts` and `GET /console/box-office`
pub(crate) async fn show_concerts(
    State(context): State<Arc<ConsoleContext>>,
    _: ConsoleOperator,
    role: ConsoleRole,
    relay: Relay,
    uri: Uri,
) -> Result<Response, Refusal> {
    let query: BTreeMap<String, String> =
        form_urlencoded::parse(uri.query().unwrap_or_default().as_bytes()).into_owned().collect();
    let is_box_office = uri.path() == "/console/box-office";
    let filter = read_filter(&query, is_box_office);
    let found = search(&context, filter.clone()).await?;

    let names = found.names.clone();
    let read = context.arbiter.read(ReadConsistency::Leader, move |view| {
        let (state, now) = (view.state(), view.meta().as_of);
        let orders = names.iter().filter_map(|name| state.concert(name));
        (Vec::from_iter(orders.map(|it| (it.clone(), SoldTickets::of(state, it)))), now)
    });
    let (rows, now) = read.await?;
    let mut concerts =
        Vec::from_iter(rows.into_iter().map(|(order, sold)| ListedConcert::new(&order, sold, now)));

    let names: Vec<&str> = found.names.iter().map(|name| name.as_str()).collect();
    let takings = match is_box_office {
        true => ConcertTakings::default(),
        false => ConcertTakings::ask(&relay, role, RevenueGrouping::Today, &names).await,
    };
    let mut tickets = SoldTickets::default();
    for listed in &mut concerts {
        let name = listed.name.as_str();
        listed.revenue = takings.sum(|row| row.concert == name).revenue();
        listed.sold_today = takings.sum(|row| row.concert == name && row.key == "today").tickets();
        tickets = tickets.plus(listed.tickets.unwrap_or_default());
    }

    let shown = ConcertsPage {
        role,
        is_box_office,
        is_saved: query.contains_key("saved"),
        filter,
        found,
        concerts,
        tickets,
        all: takings.sum(|_| true),
        today: takings.sum(|row| row.key == "today"),
        takings,
    };
    Ok(page(StatusCode::OK, &shown))
}
