//! "End the queue": the question, and the call of all regions.
//!
//! Nothing is kept for a region that is away. The page names it, and repeats the call with the same
//! id, which the other regions ignore.

use arbiter_common::body::PathSegments;
use axum::response::Response;
use common::http::Refusal;
use http::StatusCode;
use quota_protocol::ConcertId;
use region_api::{
    Code,
    wire::sale_change::{EndQueueRequest, WaitingBuyers},
};
use serde::de::IgnoredAny;
use uuid::Uuid;

use crate::{
    contents::layout::{ConfirmPage, MessagePage, count_text, page},
    relay::{RegionCall, Relay},
    sessions::ConsoleForm,
};

/// `GET /console/concerts/{concert}/end-queue`
pub(crate) async fn ask_to_end(relay: Relay, path: PathSegments) -> Result<Response, Refusal> {
    let concert: ConcertId = path.get(0, "concert")?;
    let call = RegionCall::get(format!("/v1/concerts/{concert}/end-queue"));
    let asked = relay.ask_all::<WaitingBuyers>(&call).await;
    if let Some(refusing) = asked.missing.iter().find(|it| it.refusal.code() != Code::Unavailable) {
        return Err(Refusal::new(refusing.refusal.code(), refusing.to_string()));
    }

    let waiting = count_text(asked.answers.iter().map(|(_, it)| it.waiting).sum(), "buyer");
    let mut lines = vec![
        "Everybody who waits, on the page or away, reads that they got no tickets, and loses \
         their place. This cannot be undone."
            .to_owned(),
        "The sale stays open, so they can join again. Tickets on hold can still be paid, and a \
         waiting list goes on."
            .to_owned(),
    ];
    lines.extend(asked.missing.iter().map(|it| format!("{it}: its buyers are not counted.")));
    let heading = format!("End the queue for {waiting}?");
    Ok(page(StatusCode::OK, &question(concert, Uuid::new_v4(), heading, lines, "End the queue")))
}

/// `POST /console/concerts/{concert}/end-queue`
pub(crate) async fn end_queue(
    relay: Relay,
    path: PathSegments,
    form: ConsoleForm,
) -> Result<Response, Refusal> {
    let concert: ConcertId = path.get(0, "concert")?;
    let request_id = form.text("request_id").parse::<Uuid>();
    let request_id = request_id.map_err(|why| Refusal::invalid("request_id", why))?;
    let route = format!("/v1/concerts/{concert}/end-queue");
    let call = RegionCall::post(route, &EndQueueRequest { request_id }).patient();
    let missing = relay.ask_all::<IgnoredAny>(&call).await.missing;
    if missing.is_empty() {
        let text = "All who waited are turned away. The sale is still open.".to_owned();
        let done = MessagePage { heading: "The queue has ended".to_owned(), text, reload_s: None };
        return Ok(page(StatusCode::OK, &done));
    }

    let mut lines =
        Vec::from_iter(missing.iter().map(|it| format!("{it}: its buyers may still wait.")));
    let advice = "Keep this page open, and try again. That turns away all who wait there at that \
                  time, and changes nothing in the regions where the queue has ended.";
    lines.push(advice.to_owned());
    let heading = "The queue has not ended everywhere".to_owned();
    let again = question(concert, request_id, heading, lines, "Try again");
    Ok(page(StatusCode::SERVICE_UNAVAILABLE, &again))
}

fn question(
    concert: ConcertId,
    request_id: Uuid,
    heading: String,
    lines: Vec<String>,
    button: &str,
) -> ConfirmPage {
    ConfirmPage {
        heading,
        lines,
        mail: None,
        action: format!("/console/concerts/{concert}/end-queue"),
        fields: vec![("request_id".to_owned(), request_id.to_string())],
        button: button.to_owned(),
        back: format!("/console/concerts/{concert}/overview"),
    }
}
