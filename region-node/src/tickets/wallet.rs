//! Answers with a ticket's pass for Apple Wallet or Google Wallet.

use anyhow::anyhow;
use askama::Template;
use axum::response::{IntoResponse as _, Redirect, Response};
use common::http::Refusal;
use documents::order_state::OrderState;
use documents::texts::HtmlText;
use documents::ticket_pdf::TicketPdf;
use documents::wallet::{PassContent, TicketFormat};
use http::StatusCode;
use http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use region_api::wire::ConcertState;
use region_api::wire::ticket::TicketStatus;
use region_api::{PictureId, PictureSize};

use crate::app::AppState;
use crate::limits;
use crate::pages::frame::{PageFrame, PageRequest, private_page, render};

#[derive(Template)]
#[template(path = "no-pass.html")]
struct MissingPassPage<'a> {
    page: PageFrame<'a>,
    why: HtmlText,
    /// Address of the ticket's page.
    back: String,
}

/// Sends the pass of the one ticket in `order`, or a page that says why there is none.
pub(super) async fn send_pass(
    app: &AppState,
    request: &PageRequest<'_>,
    order: &TicketPdf,
    state: &OrderState,
    format: TicketFormat,
) -> Result<Response, Refusal> {
    if !request.wallets().contains(&format) {
        return Err(Refusal::not_found("wallet"));
    }
    let request = &request.about(&order.concert);
    let language = request.language();
    let content = PassContent::new(order, request.brand().name(), request.site);
    let found = order.tickets.first().zip(content);
    let (ticket, content) = found.ok_or_else(|| Refusal::not_found("ticket"))?;

    let (status, why) = if order.concert.state == ConcertState::Cancelled {
        (StatusCode::GONE, language.say("concert-cancelled"))
    } else if ticket.status != TicketStatus::Valid {
        (StatusCode::GONE, state.explain_invalid(language, ticket, order.first_number))
    } else {
        let making = make_pass(app, order, content, format);
        let made = tokio::time::timeout(limits::PASS_TIMEOUT, making).await;
        let error = match made.unwrap_or_else(|_| Err(anyhow!("no pass in time"))) {
            Ok(answer) => return Ok(answer),
            Err(error) => format!("{error:#}"),
        };
        tracing::warn!(wallet = ?format, %error, "wallet.pass_failed");
        // Not 503, which other regions take for an outage of this one.
        (StatusCode::FAILED_DEPENDENCY, language.say("wallet-failed-why"))
    };

    let (heading, now) = (language.say("wallet-failed"), order.concert.as_of);
    let page = PageFrame::new(request, heading, request.brand().name(), "ended", now);
    let own_page = || super::ticket_view::ticket_link(request, ticket, "");
    let back = request.order_link().unwrap_or_else(own_page);
    Ok(private_page(app, status, render(&MissingPassPage { page, why, back })?))
}

async fn make_pass(
    app: &AppState,
    order: &TicketPdf,
    content: PassContent,
    format: TicketFormat,
) -> anyhow::Result<Response> {
    let (concert, site) = (&order.concert, app.public_url.as_str());
    if format == TicketFormat::GoogleWallet {
        let poster = app.pages.brand().picture_of(concert, site);
        let link = app.wallets.make_google_link(&content, poster.as_deref(), site).await?;
        return Ok(Redirect::to(&link).into_response());
    }

    let picture = concert.picture.as_deref().and_then(|id| id.parse::<PictureId>().ok());
    let poster = match picture {
        Some(id) => app.pictures.get(&app.db, (id, PictureSize::Small)).await.ok(),
        None => None,
    };
    let file = app.wallets.make_apple_file(content, poster).await?;
    let (name, number) = (&concert.concert, order.first_number);
    let disposition = format!("inline; filename=\"{name}-{number}.pkpass\"");
    let headers = [
        (CONTENT_TYPE, "application/vnd.apple.pkpass"),
        (CONTENT_DISPOSITION, disposition.as_str()),
    ];
    Ok((headers, file).into_response())
}
