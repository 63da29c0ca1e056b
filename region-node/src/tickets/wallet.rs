//! Answers with a ticket's pass for Apple Wallet or Google Wallet.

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
use region_api::wire::{ConcertState, SoldTicket};
use region_api::{PictureId, PictureSize};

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

    let heading = if is_busy { language.say("wallet-busy") } else { language.say("wallet-failed") };
    let now = order.concert.as_of;
    let page = PageFrame::new(request, heading, request.brand().name(), "ended", now);
    let own_page = || super::ticket_view::ticket_link(request, ticket, "");
    let back = request.order_link().unwrap_or_else(own_page);
    let mut answer = private_page(app, status, render(&MissingPassPage { page, why, back })?);
    if is_busy {
        answer.headers_mut().insert(REFRESH, limits::PASS_RETRY_S.into());
    }
    Ok(answer)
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
