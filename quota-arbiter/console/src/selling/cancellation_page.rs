//! `/console/concerts/{concert}/cancellation`: the orders and the money that a cancellation
//! concerns, before and after it. With `?tier=`, that of one tier.

use std::sync::Arc;

use arbiter_common::body::PathSegments;
use axum::{
    extract::{Query, State, rejection::QueryRejection},
    response::Response,
};
use common::http::Refusal;
use http::StatusCode;
use quota_protocol::ConcertId;
use region_api::{
    Money, TierName, Timestamp,
    revenue::{RevenueGrouping, RevenueSums},
    wire::{CancelTierRefused, ConcertDefinition, TierDefinition, messages::MailedChange},
};
use serde::Deserialize;

use crate::{
    contents::layout::{count_text, page},
    context::ConsoleContext,
    parts::{
        concert_head::ConcertHead,
        mail_notice::MailNotice,
        takings::{ConcertTakings, CurrencySums},
    },
    relay::Relay,
    roles::ConsoleRole,
    sessions::ConsoleOperator,
};

#[derive(askama::Template)]
#[template(path = "cancellation.html")]
struct CancellationPage {
    head: ConcertHead,
    /// `None` if no region has answered.
    account: Option<String>,
    /// The money that goes back, if all of it is counted.
    sum: Option<String>,
    /// The part that the box office took, if there is one.
    by_hand: Option<String>,
    mails: MailNotice,
    missing: Vec<String>,
    /// The tiers that are cancelled, or can be cancelled alone.
    days: Vec<TierDefinition>,
}

#[derive(askama::Template)]
#[template(path = "day_cancellation.html")]
struct DayCancellationPage {
    head: ConcertHead,
    day: TierDefinition,
    /// A sentence for the tier, and for each pass that takes it. Empty if no region has answered.
    accounts: Vec<String>,
    mails: MailNotice,
    missing: Vec<String>,
}

#[derive(Deserialize)]
pub(crate) struct CancellationQuery {
    tier: Option<TierName>,
}

/// Says what the cancellation of a day gives back. `after` has that day as cancelled.
fn day_accounts(
    after: &ConcertDefinition,
    day: &TierName,
    takings: &ConcertTakings,
) -> Vec<String> {
    let mut accounts = Vec::new();
    for product in after.listed_products().filter(|it| !it.body.is_code_limit()) {
        let Some(day) = after.cancelled_pools(&product.pools).find(|it| it.tier == *day) else {
            continue;
        };
        let (title, price) = (product.body.title(), product.body.price);
        let sums = takings.sum(|row| row.key == product.body.tier.as_str());
        accounts.push(if product.body.cancelled_at.is_some() {
            format!("{title}: {}", account_text(&sums))
        } else if after.days_to_refund(&product).contains(&day) {
            let share = Money { amount: after.share_of_day(&product, day, price), ..price };
            // Each ticket's share is rounded by itself, and earlier refunds of parts count less.
            let kept = Money { amount: sums.count(|it| it.kept()).cast_signed(), ..price };
            let all = Money { amount: after.share_of_day(&product, day, kept), ..price };
            format!(
                "{title}: {}, valid for the other days. One for {price} gets {share} back, and \
                 all together about {all}.",
                count_text(sums.tickets(), "ticket")
            )
        } else {
            format!("{title}: its sale ends, and sold passes stay as they are.")
        });
    }
    accounts
}

/// The definition after a tier's cancellation.
fn with_cancelled(
    definition: &ConcertDefinition,
    tier: &TierName,
) -> Result<ConcertDefinition, CancelTierRefused> {
    let mut after = definition.clone();
    // The command checks the time.
    after.cancel_tier(tier, Timestamp::MAX)?;
    Ok(after)
}

fn list_days(definition: &ConcertDefinition) -> Vec<TierDefinition> {
    let days = definition.tiers.iter().filter(|it| with_cancelled(definition, &it.tier).is_ok());
    let days: Vec<_> = days.cloned().collect();
    if days.len() > 1 { days } else { Vec::new() }
}

fn list_missing(takings: &ConcertTakings) -> Vec<String> {
    let behind = takings.is_behind().then_some("The latest sales and refunds are not counted yet.");
    takings.missing.iter().cloned().chain(behind.map(str::to_owned)).collect()
}

fn show_day(
    head: ConcertHead,
    tier: &TierName,
    takings: &ConcertTakings,
    mails: MailNotice,
) -> Result<Response, Refusal> {
    let definition = &head.order.definition;
    let after = with_cancelled(definition, tier);
    let after = after.map_err(|refused| Refusal::new(refused.code(), refused.to_string()))?;
    let day = definition.tiers.iter().find(|it| it.tier == *tier).cloned();
    let day = day.ok_or_else(|| Refusal::not_found("tier"))?;
    let accounts = takings.report.as_ref().map(|_| day_accounts(&after, tier, takings));
    let (accounts, missing) = (accounts.unwrap_or_default(), list_missing(takings));
    Ok(page(StatusCode::OK, &DayCancellationPage { head, day, accounts, mails, missing }))
}

/// The money that a cancellation gives back.
fn open_amount(sums: &RevenueSums) -> i64 {
    sums.paid - sums.refunded - sums.disputed
}

fn account_text(sums: &CurrencySums) -> String {
    let orders = sums.count(|it| it.orders);
    if orders == 0 {
        return "No orders, so no money goes back.".to_owned();
    }
    let open = sums.money(open_amount);
    let mut text = format!("{}, {open} goes back.", count_text(orders, "order"));
    if sums.count(|it| it.refunded) > 0 {
        text += &format!(" Refunded so far: {}.", sums.money(|it| it.refunded));
    }
    if sums.count(|it| it.disputed) > 0 {
        text += &format!(" In disputes: {}.", sums.money(|it| it.disputed));
    }
    text
}

/// `GET /console/concerts/{concert}/cancellation`
pub(crate) async fn show_cancellation(
    State(context): State<Arc<ConsoleContext>>,
    _: ConsoleOperator,
    role: ConsoleRole,
    relay: Relay,
    path: PathSegments,
    query: Result<Query<CancellationQuery>, QueryRejection>,
) -> Result<Response, Refusal> {
    let concert: ConcertId = path.get(0, "concert")?;
    let Query(CancellationQuery { tier }) =
        query.map_err(|error| Refusal::invalid("tier", error))?;
    let head = ConcertHead::read(&context, concert, role, "cancellation").await?;
    let tier = tier.filter(|_| head.order.cancelled_at.is_none());
    let change = tier.clone().map_or(MailedChange::Cancellation, MailedChange::DayCancellation);
    let mails = async { MailNotice::ask(&relay, concert, change).await.linked_for(role) };
    let names = [concert.as_str()];
    let takings = ConcertTakings::ask(&relay, role, RevenueGrouping::Tier, &names);
    let by_payment = ConcertTakings::ask(&relay, role, RevenueGrouping::Payment, &names);
    let (mails, takings, by_payment) = tokio::join!(mails, takings, by_payment);
    if let Some(tier) = tier {
        return show_day(head, &tier, &takings, mails);
    }

    let account = takings.report.is_some().then(|| account_text(&takings.sum(|_| true)));
    let (missing, days) = (list_missing(&takings), list_days(&head.order.definition));
    let open = |sums: CurrencySums| (sums.count(open_amount) > 0).then(|| sums.money(open_amount));
    let sum = open(takings.sum(|_| true)).filter(|_| missing.is_empty());
    let by_hand = open(by_payment.sum(|row| row.key != "online"));
    Ok(page(
        StatusCode::OK,
        &CancellationPage { head, account, sum, by_hand, mails, missing, days },
    ))
}
