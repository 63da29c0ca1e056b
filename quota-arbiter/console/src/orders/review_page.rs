//! `/console/concerts/{concert}/review`: the orders of one payer or mailbox that together are above
//! the limit, and the cancellation of those that a person ticks.
//!
//! Each page carries the ticked orders in its form, so the arbiter keeps nothing in between.
//! Sending it again cancels only what is left.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Instant,
};

use arbiter_common::body::PathSegments;
use axum::{extract::State, response::Response};
use common::http::Refusal;
use futures::future::join_all;
use http::{StatusCode, Uri};
use region_api::{
    Code, OrderNumber, RegionName,
    limits::PER_PERSON_MAX,
    review::{GroupBy, OrderGroup, PayerSearch, Review, ReviewPage, ReviewedOrder},
    wire::RefundOrderAnswer,
};

use crate::{
    contents::layout::{count_text, grouped, moment_text, page},
    context::ConsoleContext,
    limits::{REVIEW_REFUND_TIME, REVIEW_REFUNDS_AT_ONCE},
    parts::concert_head::ConcertHead,
    relay::{MissingRegion, RegionCall, Relay},
    roles::ConsoleRole,
    sessions::ConsoleForm,
};

/// The name of an order's box is this and its number.
const BOX_PREFIX: &str = "order-";
/// The value of the box if the page showed the order's tickets as used or transferred.
const SEEN_AS_USED: &str = "used";

enum ReviewStep {
    /// With the number of payments that are left.
    Searching(u64),
    Choosing,
    Confirming,
    /// With the number of orders that were confirmed.
    Cancelling(usize),
}

#[derive(askama::Template)]
#[template(path = "review.html")]
struct OrderReviewPage {
    head: ConcertHead,
    step: ReviewStep,
    /// The limit that the person has typed, or empty.
    limit: String,
    review: Review,
    missing: Vec<MissingRegion>,
    /// The numbers of the ticked orders that are not cancelled yet, with the values of their boxes.
    ticked: BTreeMap<String, String>,
    problems: Vec<String>,
}

/// `GET /console/concerts/{concert}/review`. Begins the search for payers, unless the page waits
/// for one: during a sale, there are always new payments.
pub(crate) async fn show_review(
    State(context): State<Arc<ConsoleContext>>,
    role: ConsoleRole,
    relay: Relay,
    path: PathSegments,
    uri: Uri,
) -> Result<Response, Refusal> {
    let head = ConcertHead::read(&context, path.get(0, "concert")?, role, "review").await?;
    let query: BTreeMap<String, String> =
        url::form_urlencoded::parse(uri.query().unwrap_or_default().as_bytes())
            .into_owned()
            .collect();
    let mut shown = OrderReviewPage::new(head, query.get("limit").map_or("", |it| it.trim()));
    let call = match query.contains_key("waiting") {
        true => RegionCall::get(format!("{}?orders=false", shown.route())),
        false => RegionCall::post(shown.route(), &()),
    };

    let asked = relay.ask_all::<ReviewPage>(&call).await;
    shown.missing = asked.missing;
    for (region, answer) in asked.answers {
        match (answer.search, &mut shown.step) {
            (Some(PayerSearch { failure: Some(why), .. }), _) => {
                shown.problems.push(format!("{region} cannot look up who paid: {why}."));
            }
            (Some(search), ReviewStep::Searching(left)) => *left += search.left,
            (Some(search), step) => *step = ReviewStep::Searching(search.left),
            (None, _) => {}
        }
    }
    if matches!(shown.step, ReviewStep::Choosing) {
        shown.load(&relay).await;
    }
    Ok(page(StatusCode::OK, &shown))
}

/// `POST` to the same address: asks for a confirmation, or cancels the ticked orders.
pub(crate) async fn submit_review(
    State(context): State<Arc<ConsoleContext>>,
    role: ConsoleRole,
    relay: Relay,
    path: PathSegments,
    form: ConsoleForm,
) -> Result<Response, Refusal> {
    let head = ConcertHead::read(&context, path.get(0, "concert")?, role, "review").await?;
    let mut shown = OrderReviewPage::new(head, form.text("limit"));
    shown.load(&relay).await;
    let boxes = form.names().filter_map(|name| Some((name.strip_prefix(BOX_PREFIX)?, name)));
    shown.ticked = boxes.map(|(order, name)| (order.into(), form.text(name).into())).collect();
    let total = form.text("total").parse().unwrap_or(0).max(shown.ticked.len());
    shown.drop_cancelled(&relay);

    if form.text("do") == "refund" {
        shown.step = ReviewStep::Cancelling(total);
        shown.cancel_ticked(&relay).await;
    } else if shown.ticked.is_empty() {
        shown.problems.push("Nothing was done: no order with tickets is ticked.".to_owned());
        return Ok(page(StatusCode::BAD_REQUEST, &shown));
    } else {
        shown.step = ReviewStep::Confirming;
    }
    Ok(page(StatusCode::OK, &shown))
}

impl OrderReviewPage {
    fn new(head: ConcertHead, typed_limit: &str) -> Self {
        let limit = typed_limit.parse().ok().filter(|it| (1..=PER_PERSON_MAX).contains(it));
        let mistake = (limit.is_none() && !typed_limit.is_empty()).then(|| {
            let rule = format!("a limit is a number from 1 to {PER_PERSON_MAX}");
            format!("The concert’s own limit is used instead of “{typed_limit}”: {rule}.")
        });
        Self {
            head,
            step: ReviewStep::Choosing,
            limit: limit.map(|it: u16| it.to_string()).unwrap_or_default(),
            review: Review::new(Vec::new(), None, None),
            missing: Vec::new(),
            ticked: BTreeMap::new(),
            problems: Vec::from_iter(mistake),
        }
    }

    fn route(&self) -> String {
        format!("/v1/concerts/{}/review", self.head.order.concert)
    }

    fn is_missing(&self, region: &RegionName) -> bool {
        self.missing.iter().any(|it| it.region == *region)
    }

    /// Reads and groups the orders of the regions that are not missing yet.
    async fn load(&mut self, relay: &Relay) {
        let route = self.route();
        let regions = Vec::from_iter(relay.regions().iter().filter(|it| !self.is_missing(it)));
        let read = join_all(regions.iter().map(|it| read_pages(relay, it, &route))).await;
        let mut pages = Vec::new();
        for (region, result) in regions.into_iter().cloned().zip(read) {
            match result {
                Ok(of_region) => pages.extend(of_region),
                Err(refusal) => self.missing.push(MissingRegion { region, refusal }),
            }
        }
        self.review = Review::new(pages, self.limit.parse().ok(), None);
    }

    /// Unticks the orders that have no tickets any more. Those of a missing region may have some.
    fn drop_cancelled(&mut self, relay: &Relay) {
        let numbers = self.ticked.keys().filter_map(|it| it.parse::<OrderNumber>().ok());
        let regions = BTreeSet::from_iter(numbers.map(|number| number.region));
        for region in regions.into_iter().filter(|it| !relay.regions().contains(it)) {
            let refusal = Refusal::new(Code::Conflict, format!("{region} was written off"));
            self.missing.push(MissingRegion { region, refusal });
        }

        let mut ticked = std::mem::take(&mut self.ticked);
        ticked.retain(|number, _| {
            self.review.orders.contains_key(number)
                || number.parse::<OrderNumber>().is_ok_and(|it| self.is_missing(&it.region))
        });
        self.ticked = ticked;
    }

    fn ticked_orders(&self) -> impl Iterator<Item = &ReviewedOrder> {
        self.ticked.keys().filter_map(|number| self.review.orders.get(number))
    }

    async fn cancel_ticked(&mut self, relay: &Relay) {
        let route = format!("/v1/concerts/{}/refund-order", self.head.order.concert);
        let (mut left, began) = (Vec::from_iter(self.ticked_orders().cloned()), Instant::now());
        while !left.is_empty() && began.elapsed() < REVIEW_REFUND_TIME {
            let orders = left.split_off(left.len().saturating_sub(REVIEW_REFUNDS_AT_ONCE));
            let calls = Vec::from_iter(orders.iter().map(|order| {
                let request = order.refund_request(self.ticked[&order.order] == SEEN_AS_USED);
                (&order.region, RegionCall::post(&route, &request))
            }));
            let asked = calls.iter().map(|(to, call)| relay.ask::<RefundOrderAnswer>(to, call));
            let results = join_all(asked).await;

            for (order, result) in orders.iter().zip(results) {
                let Err(refusal) = result else {
                    self.ticked.remove(&order.order);
                    continue;
                };
                self.problems.push(format!("{} is left: {}.", order.order, refusal.detail()));
                if refusal.code().status() >= 500 {
                    left.retain(|other| other.region != order.region);
                }
            }
        }
    }

    fn question(&self) -> String {
        let tickets = self.ticked_orders().map(|order| u64::from(order.tickets)).sum();
        let orders = count_text(self.ticked.len() as u64, "order");
        let is_counted = self.ticked_orders().count() == self.ticked.len();
        let at_least = if is_counted { "" } else { "at least " };
        format!("Cancel {orders} with {at_least}{}?", count_text(tickets, "ticket"))
    }

    fn progress(&self, total: &usize) -> String {
        let done = grouped((total - self.ticked.len()) as u64);
        let verb = if *total == 1 { "is" } else { "are" };
        format!("{done} of {} {verb} cancelled.", count_text(*total as u64, "order"))
    }

    fn heading(&self, group: &OrderGroup) -> String {
        let common = match group.by {
            GroupBy::Payer => "One card or account",
            GroupBy::AccountHolder => "One name at one bank",
            GroupBy::Mailbox => "One e-mail address",
        };
        let orders = count_text(group.orders.len() as u64, "order");
        format!("{common}: {orders}, {}", count_text(group.tickets, "ticket"))
    }

    fn box_value(&self, order: &ReviewedOrder) -> &'static str {
        if order.is_untouched() { "on" } else { SEEN_AS_USED }
    }

    fn facts(&self, order: &ReviewedOrder) -> String {
        let held_at = moment_text(self.head.order.definition.time_zone.as_ref(), order.held_at);
        format!("{} · {held_at}", count_text(order.tickets.into(), "ticket"))
    }

    fn limit_text(&self) -> String {
        count_text(self.review.limit.into(), "ticket")
    }
}

async fn read_pages(
    relay: &Relay,
    region: &RegionName,
    route: &str,
) -> Result<Vec<ReviewPage>, Refusal> {
    let mut pages = vec![relay.ask::<ReviewPage>(region, &RegionCall::get(route)).await?];
    while let Some(after) = pages.last().and_then(|page| page.next) {
        pages.push(relay.ask(region, &RegionCall::get(format!("{route}?after={after}"))).await?);
    }
    Ok(pages)
}
