//! `/console/concerts/{concert}/readiness`: the list to go through before a sale.

use std::{sync::Arc, time::Instant};

use arbiter_common::body::PathSegments;
use axum::{extract::State, response::Response};
use common::http::Refusal;
use http::{StatusCode, Uri};

use super::overview::read_facts;
use crate::{
    contents::{
        layout::{clock_text, count_text, duration_text, page},
        readiness::{CheckOutcome, FixOwner, FixPlace, ReadinessFacts, ReadinessFix},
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
    /// Time until the entry or the sale opens, unless both have.
    countdown: Option<String>,
    /// Which of the two opens then.
    opening: &'static str,
    list: ReadinessList,
}

/// The checks, by who has to act.
#[derive(Default)]
pub(super) struct ReadinessList {
    /// Faults that stop buyers, then what the promoter can mend.
    pub(super) shown: Vec<(&'static str, ReadinessFix)>,
    /// The operator's other checks: failed ones first, then those without a result.
    pub(super) folded: Vec<(&'static str, ReadinessFix)>,
    passed: Vec<(&'static str, String)>,
}

impl ReadinessList {
    pub(super) fn of(facts: &ReadinessFacts<'_>) -> Self {
        let mut list = Self::default();
        for (name, outcome) in facts.promoter_checks().into_iter().chain(facts.checks()) {
            match outcome {
                CheckOutcome::Passed(text) => list.passed.push((name, text)),
                CheckOutcome::Open(fix) if fix.owner == FixOwner::Operator => {
                    list.folded.push((name, fix));
                }
                CheckOutcome::Open(fix) => list.shown.push((name, fix)),
            }
        }
        list.shown.sort_by_key(|(_, fix)| fix.owner != FixOwner::OperatorAtOnce);
        list.folded.sort_by_key(|(_, fix)| !fix.is_known);
        list
    }

    pub(super) fn heading(&self) -> String {
        match self.shown.len() {
            0 if self.folded.is_empty() => "Ready".to_owned(),
            0 => "Nothing for you to fix".to_owned(),
            count => format!("{} to fix", count_text(count as u64, "thing")),
        }
    }

    fn folded_summary(&self) -> String {
        let failed = self.folded.iter().filter(|(_, fix)| fix.is_known).count();
        let counts = [(failed, "failed"), (self.folded.len() - failed, "without a result")];
        let counts = counts.into_iter().filter(|(count, _)| *count > 0);
        let texts = counts.map(|(count, state)| format!("{count} {state}"));
        format!("Checks for your engineer: {}", Vec::from_iter(texts).join(", "))
    }
}

impl ReadinessPage {
    /// Address and words of the link to a fix, if the role may follow it.
    fn link(&self, fix: &ReadinessFix) -> Option<(String, &'static str)> {
        let FixOwner::Promoter(place) = fix.owner else { return None };
        let (route, id, words) = match place {
            FixPlace::ConcertForm(id) => {
                ("/console/concerts/{concert}/edit", id, "Edit the concert")
            }
            FixPlace::ConcertOverview => ("/console/concerts/{concert}/overview", "", "Overview"),
            FixPlace::Shop(id) => ("/console/shop", id, "Open the shop's settings"),
        };
        let path = route.replace("{concert}", self.head.order.concert.as_str());
        self.head.role.may(&format!("GET {route}")).then(|| (format!("{path}#{id}"), words))
    }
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
    let now = sale.meta.as_of;
    let (opening, opens_at) = match entry_opens_at {
        Some(at) if now < at => ("entry", at),
        _ => ("sale", order.definition.sale_opens_at),
    };
    let shown = ReadinessPage {
        head,
        is_updating: uri.query() != Some("updates=off"),
        clock: clock_text(now),
        countdown: opens_at.ms().checked_sub(now.ms()).map(duration_text),
        opening,
        list: ReadinessList::of(&facts),
    };
    Ok(page(StatusCode::OK, &shown))
}
