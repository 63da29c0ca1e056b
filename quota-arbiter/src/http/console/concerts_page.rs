//! `/console/concerts`: finds a concert, and pauses and resumes sales, each with one press.

use std::{cmp::Reverse, collections::BTreeMap, sync::Arc};

use arbiter_api::ConcertOrder;
use axum::{extract::State, response::Response};
use http::{StatusCode, Uri};
use quota_protocol::ConcertId;
use region_api::{Timestamp, search_text::fold};

use super::{
    contents::{
        draw_facts::concerts_before_draw,
        layout::page,
        sale_facts::{concerts_with_pools, is_on_sale},
    },
    controls::ConcertControls,
    roles::ConsoleRole,
    sessions::ConsoleOperator,
};
use crate::{
    http::{ApiContext, Refusal},
    node::{NodeView, ReadConsistency},
    state::draw_of,
};

/// Concerts on the page, so that it stays short.
const CONCERTS_MAX: usize = 100;
/// The concerts of this many latest changes are listed long before their sale, so that an editor
/// finds them again. They leave room for those on sale.
const RECENT_CHANGES_MAX: u64 = 50;

#[derive(askama::Template)]
#[template(path = "concerts.html")]
struct ConcertsPage {
    role: ConsoleRole,
    /// The beginning of the names. Empty: concerts around their sale are listed, and
    /// those that were changed last.
    search: String,
    /// Whether the form for a concert has led here.
    is_saved: bool,
    /// Paused ones first, then those on sale, those that opened last first.
    concerts: Vec<ListedConcert>,
    /// Whether there are further ones.
    has_more: bool,
}

struct ListedConcert {
    title: String,
    state: String,
    /// The page that matters most at the moment, below the concert's address.
    page: &'static str,
    controls: ConcertControls,
}

impl ConcertsPage {
    fn of(view: &NodeView<'_>, search: String, role: ConsoleRole) -> Self {
        let now = view.meta().as_of;
        let mut orders: Vec<&ConcertOrder> = match search.parse::<ConcertId>() {
            Ok(first) => {
                let orders = view.state().concerts(first..);
                let found = orders.take_while(|order| order.concert.as_str().starts_with(&search));
                found.take(CONCERTS_MAX + 1).collect()
            }
            Err(_) if search.is_empty() => {
                let state = view.state();
                let recent = state.concerts_version().saturating_sub(RECENT_CHANGES_MAX);
                let changed = state.concerts_after(recent).filter(|order| !order.has_ended(now));
                let announced = concerts_before_draw(state, now).chain(changed);
                let announced = announced.filter(|order| !state.has_pools(&order.concert));
                let announced: BTreeMap<_, _> = announced.map(|it| (it.concert, it)).collect();
                concerts_with_pools(view).chain(announced.into_values()).collect()
            }
            Err(_) => Vec::new(),
        };
        orders.sort_by_key(|order| {
            (!is_on_sale(order, now), !order.paused, Reverse(order.definition.sale_opens_at))
        });
        let listed = orders.iter().take(CONCERTS_MAX).map(|order| ListedConcert::new(order, now));
        let has_more = orders.len() > CONCERTS_MAX;
        Self { role, search, is_saved: false, concerts: listed.collect(), has_more }
    }
}

impl ListedConcert {
    fn new(order: &ConcertOrder, now: Timestamp) -> Self {
        let controls = ConcertControls::new(order, now);
        let (state, page) = if order.has_ended(now) && controls.is_gate {
            ("The gate is closed".to_owned(), "/report")
        } else if order.has_ended(now) {
            ("The sale is over".to_owned(), "/report")
        } else if let Some(draw) = draw_of(order).filter(|it| now < it.entry_closes_at) {
            let time = |at| order.definition.time_text(at);
            match now < draw.entry_opens_at {
                true => (format!("Its draw opens on {}", time(draw.entry_opens_at)), "/readiness"),
                false => {
                    (format!("Its draw takes entries until {}", time(draw.entry_closes_at)), "")
                }
            }
        } else if !is_on_sale(order, now) {
            let opens = order.definition.time_text(order.definition.sale_opens_at);
            let has_presale = order.definition.public_opens_at.is_some();
            let subject = if has_presale { "Its presale opens" } else { "Opens" };
            (format!("{subject} on {opens}"), "/readiness")
        } else if order.paused {
            (format!("The {} is paused", controls.subject()), "")
        } else if controls.is_gate {
            ("Admits visitors".to_owned(), "")
        } else if let Some(at) = order.definition.public_opens_at.filter(|at| now < *at) {
            (format!("In presale until {}", order.definition.time_text(at)), "")
        } else {
            ("On sale".to_owned(), "")
        };
        Self { title: order.definition.title.clone(), state, page, controls }
    }
}

/// `GET /console/concerts`
pub(super) async fn show_concerts(
    State(context): State<Arc<ApiContext>>,
    _: ConsoleOperator,
    role: ConsoleRole,
    uri: Uri,
) -> Result<Response, Refusal> {
    let mut query = url::form_urlencoded::parse(uri.query().unwrap_or_default().as_bytes());
    let search = query.find(|(key, _)| key == "name").map(|(_, name)| fold(&name));
    let search = search.unwrap_or_default();
    let read = context
        .node
        .read(ReadConsistency::Leader, move |view| ConcertsPage::of(view, search, role));
    let is_saved = query.any(|(key, _)| key == "saved");
    Ok(page(StatusCode::OK, &ConcertsPage { is_saved, ..read.await? }))
}
