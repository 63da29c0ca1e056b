//! Answers with a ticket's pass for Apple Wallet or Google Wallet, or says why there is none.

use askama::Template;
use axum::response::{IntoResponse as _, Redirect, Response};
use common::http::Refusal;
use documents::order_state::OrderState;
use documents::texts::HtmlText;
use documents::ticket_pdf::TicketPdf;
use documents::wallet::{PassContent, TicketFormat};
use http::StatusCode;
use http::header::{CONTENT_DISPOSITION, CONTENT_TYPE, REFRESH};
use region_api::wire::ticket::TicketStatus;
use region_api::wire::{ConcertState, SoldTicket, Ticket};
use region_api::{PictureId, PictureSize, Timestamp};

use super::ticket_view::{name_code_time, ticket_link};
use crate::app::AppState;
use crate::limits;
use crate::pages::frame::{PageFrame, PageRequest, private_page, render};
use crate::requests::google_wallet::WalletBusy;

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
    sold: &SoldTicket,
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

    let mut is_busy = false;
    let (status, why) = if order.concert.state == ConcertState::Cancelled {
        (StatusCode::GONE, language.say("concert-cancelled"))
    } else if ticket.status != TicketStatus::Valid {
        (StatusCode::GONE, state.explain_invalid(language, ticket, order.first_number))
    } else {
        let making = make_pass(app, sold, order, content, format);
        let made = tokio::time::timeout(limits::PASS_TIMEOUT, making).await;
        let error = match made.unwrap_or_else(|_| Err(WalletBusy("no pass in time").into())) {
            Ok(answer) => return Ok(answer),
            Err(error) => error,
        };
        is_busy = error.is::<WalletBusy>();
        tracing::warn!(wallet = ?format, error = %format!("{error:#}"), "wallet.pass_failed");
        let why = if is_busy {
            language.say("wallet-busy-why")
        } else {
            language.say("wallet-failed-why")
        };
        // Not 503, which other regions take for an outage of this one.
        (StatusCode::FAILED_DEPENDENCY, why)
    };

    let heading = if is_busy { "wallet-busy" } else { "wallet-failed" };
    let html = explain(request, ticket, heading, why, order.concert.as_of)?;
    let mut answer = private_page(app, status, html);
    if is_busy {
        answer.headers_mut().insert(REFRESH, limits::PASS_RETRY_S.into());
    }
    Ok(answer)
}

/// `409` in place of the pass or the PDF file of a ticket that gets its code only at the time `at`.
pub(super) fn refuse_without_code(
    app: &AppState,
    request: &PageRequest<'_>,
    order: &TicketPdf,
    at: Timestamp,
) -> Result<Response, Refusal> {
    let request = &request.about(&order.concert);
    let why = name_code_time(request, &order.concert, "late-codes-when", at);
    let html = explain(request, &order.tickets[0], "late-codes-missing", why, order.concert.as_of)?;
    Ok(private_page(app, StatusCode::CONFLICT, html))
}

fn explain(
    request: &PageRequest<'_>,
    ticket: &Ticket,
    heading: &str,
    why: HtmlText,
    now: Timestamp,
) -> Result<String, Refusal> {
    let heading = request.language().say(heading);
    let page = PageFrame::new(request, heading, request.brand().name(), "ended", now);
    let back = request.order_link().unwrap_or_else(|| ticket_link(request, ticket, ""));
    render(&MissingPassPage { page, why, back })
}

async fn make_pass(
    app: &AppState,
    sold: &SoldTicket,
    order: &TicketPdf,
    content: PassContent,
    format: TicketFormat,
) -> anyhow::Result<Response> {
    if format == TicketFormat::GoogleWallet {
        let link = super::google_passes::add_pass(app, sold, order).await?;
        return Ok(Redirect::to(&link).into_response());
    }

    let concert = &order.concert;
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
