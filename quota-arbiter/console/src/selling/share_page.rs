//! A concert's link, and the snippet for the seller's own site.

use std::sync::Arc;

use arbiter_common::body::PathSegments;
use axum::{extract::State, response::Response};
use common::http::Refusal;
use http::StatusCode;
use quota_protocol::ConcertId;

use super::drafts::fetch_links;
use crate::{
    contents::layout::page, context::ConsoleContext, parts::concert_head::ConcertHead,
    relay::Relay, roles::ConsoleRole,
};

#[derive(askama::Template)]
#[template(path = "share.html")]
struct ShareConcertPage {
    head: ConcertHead,
    link: String,
    is_public: bool,
    snippet: String,
}

/// `GET /console/concerts/{concert}/share`
pub(crate) async fn show(
    State(context): State<Arc<ConsoleContext>>,
    role: ConsoleRole,
    relay: Relay,
    path: PathSegments,
) -> Result<Response, Refusal> {
    let concert: ConcertId = path.get(0, "concert")?;
    let head = ConcertHead::read(&context, concert, role, "/share").await?;
    let link = fetch_links(&relay, concert).await?.public_url;
    let is_public = head.order.definition.is_public(head.now);

    // The source of the seller's page must not announce a draft.
    let title = if is_public { head.order.definition.title.as_str() } else { "Tickets" };
    let Ok(title) = askama::filters::escape(title, askama::filters::Html);
    let snippet = format!(
        "<iframe src=\"{link}/embed\" title=\"{title}\" width=\"600\" height=\"260\" \
         style=\"max-width: 100%; border: 0\" loading=\"lazy\"></iframe>"
    );
    Ok(page(StatusCode::OK, &ShareConcertPage { head, link, is_public, snippet }))
}
