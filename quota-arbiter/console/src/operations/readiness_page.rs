//! `/console/concerts/{concert}/readiness`: the list to go through before a sale.

use std::{sync::Arc, time::Instant};

use arbiter_common::body::PathSegments;
use axum::{extract::State, response::Response};
use common::http::Refusal;
use http::{StatusCode, Uri};

use super::overview::read_facts;
use crate::{
    contents::{
        layout::{clock_text, duration_text, page},
        readiness::{CheckOutcome, ReadinessFacts, ReadinessFix},
    },
    context::ConsoleContext,
    parts::concert_head::ConcertHead,
    roles::ConsoleRole,
    sessions::ConsoleOperator,
};

#[derive(askama::Template)]
#[template(path = "readiness.html")]
struct ReadinessPage {
    head: ConcertHead,
    is_updating: bool,
    clock: String,
    heading: String,
    /// Time until the entry or the sale opens, unless both have.
    countdown: Option<String>,
    /// Which of the two opens then.
    opening: &'static str,
    /// Failed checks first, then those without a result.
    open: Vec<(&'static str, ReadinessFix)>,
    passed: Vec<(&'static str, String)>,
}

/// `GET /console/concerts/{concert}/readiness`
pub(crate) async fn show_readiness(
    State(context): State<Arc<ConsoleContext>>,
    _: ConsoleOperator,
    role: ConsoleRole,
    path: PathSegments,
    uri: Uri,
) -> Result<Response, Refusal> {
    let head = ConcertHead::read(&context, path.get(0, "concert")?, role, "readiness").await?;
    let sale = read_facts(&context, Some(head.order.concert)).await?;
    let sale = sale.ok_or_else(|| Refusal::not_found("concert"))?;
    let order = sale.only.as_ref().ok_or_else(|| Refusal::not_found("concert"))?;
    context.memory.checks.characters.watch(order, sale.seat_map.as_ref());
    let entry_opens_at = order.definition.draw.as_ref().map(|draw| draw.entry_opens_at);
    if entry_opens_at.is_some() {
        *context.memory.checks.draw_shown_at.lock() = Some(Instant::now());
    }
    let facts = ReadinessFacts {
        order,
        sale: &sale,
        provider_calls_per_s: context.provider_calls_per_s,
        certificate_expires_at: context.arbiter.certificate_expires_at(),
        reported: context.memory.checks.show(),
        plan: context.memory.plans.get(order.concert),
    };
    let (mut open, mut passed) = (Vec::new(), Vec::new());
    for (name, outcome) in facts.checks() {
        match outcome {
            CheckOutcome::Passed(text) => passed.push((name, text)),
            CheckOutcome::Open(fix) => open.push((name, fix)),
        }
    }
    open.sort_by_key(|(_, fix)| !fix.is_known);
    let now = sale.meta.as_of;
    let (opening, opens_at) = match entry_opens_at {
        Some(at) if now < at => ("entry", at),
        _ => ("sale", order.definition.sale_opens_at),
    };
    let shown = ReadinessPage {
        head,
        is_updating: uri.query() != Some("updates=off"),
        clock: clock_text(now),
        heading: match open.len() {
            0 => "Ready".to_owned(),
            1 => "1 thing to fix".to_owned(),
            count => format!("{count} things to fix"),
        },
        countdown: opens_at.ms().checked_sub(now.ms()).map(duration_text),
        opening,
        open,
        passed,
    };
    Ok(page(StatusCode::OK, &shown))
}
