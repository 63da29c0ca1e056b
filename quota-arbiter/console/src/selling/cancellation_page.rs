//! `/console/concerts/{concert}/cancellation`: the orders and the money that a cancellation
//! concerns, before and after it.

use std::sync::Arc;

use arbiter_common::body::PathSegments;
use axum::{extract::State, response::Response};
use common::http::Refusal;
use http::StatusCode;
use quota_protocol::ConcertId;
use region_api::{revenue::RevenueGrouping, wire::messages::MailedChange};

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
    /// `None` once it is cancelled.
    mails: Option<MailNotice>,
    missing: Vec<String>,
}

fn account_text(sums: &CurrencySums) -> String {
    let orders = sums.count(|it| it.orders);
    if orders == 0 {
        return "No orders, so no money goes back.".to_owned();
    }
    let open = sums.money(|it| it.paid - it.refunded - it.disputed);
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
) -> Result<Response, Refusal> {
    let concert: ConcertId = path.get(0, "concert")?;
    let head = ConcertHead::read(&context, concert, role, "cancellation").await?;
    let mails = async {
        match head.order.cancelled_at {
            Some(_) => None,
            None => Some(MailNotice::ask(&relay, concert, MailedChange::Cancellation).await),
        }
    };
    let names = [concert.as_str()];
    let takings = ConcertTakings::ask(&relay, role, RevenueGrouping::Tier, &names);
    let (mails, takings) = tokio::join!(mails, takings);

    let account = takings.report.is_some().then(|| account_text(&takings.sum(|_| true)));
    let is_behind = takings.is_behind();
    let mut missing = takings.missing;
    missing.extend(is_behind.then(|| "The latest sales and refunds are not counted yet.".into()));
    Ok(page(StatusCode::OK, &CancellationPage { head, account, mails, missing }))
}
