//! `/v1/shop`: the shop's settings as this node has them, their look, and a test of its mails.

use axum::Extension;
use axum::extract::State;
use axum::response::{Html, Response};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use common::http::Refusal;
use documents::mail::{BuyerMail, MailLink, MailedConcert};
use documents::texts::PageLanguage;
use http::StatusCode;
use region_api::shop::TestMailRequest;
use region_api::{Code, EmailAddress};
use std::sync::Arc;

use crate::app::AppState;
use crate::concerts::page::list_concerts;
use crate::requests::credentials::OperatorName;
use crate::requests::handler_helpers::json_response;

/// `GET /v1/shop`
pub(crate) async fn get_shop(State(app): State<Arc<AppState>>) -> Response {
    json_response(StatusCode::OK, &app.describe_shop())
}

/// `GET /v1/shop/preview`: the buyers' first page, with its style sheet and logo inside.
pub(crate) async fn get_preview(State(app): State<Arc<AppState>>) -> Result<Html<String>, Refusal> {
    let (brand, (first_page, ())) = (app.pages.brand(), http::Request::new(()).into_parts());
    let page = Box::pin(list_concerts(State(app), first_page)).await?.into_body();
    let page = axum::body::to_bytes(page, usize::MAX).await.map_err(Refusal::internal)?;

    let link = format!("<link rel=\"stylesheet\" href=\"{}\">", brand.style.path);
    let style = format!("<style>{}</style>", String::from_utf8_lossy(&brand.style.plain));
    let mut html = String::from_utf8_lossy(&page).replace(&link, &style);
    if let Some(logo) = &brand.logo {
        let (kind, file) = (logo.kind.to_str().unwrap_or_default(), STANDARD.encode(&logo.plain));
        html = html.replacen(&logo.path, &format!("data:{kind};base64,{file}"), 1);
    }
    Ok(Html(html))
}

/// `POST /v1/shop/test-mail`. Answers when the mail server has taken or refused the mail.
pub(crate) async fn send_test_mail(
    State(app): State<Arc<AppState>>,
    Extension(OperatorName(operator)): Extension<OperatorName>,
    body: Bytes,
) -> Result<Response, Refusal> {
    let request: TestMailRequest = region_api::body::parse(&body)?;
    let to: EmailAddress = request.to.parse().map_err(|error| Refusal::invalid("to", error))?;
    let Some(mailer) = &app.mailer else {
        return Err(Refusal::new(Code::Conflict, "this region has no mail server"));
    };

    let head = MailedConcert::new("", app.pages.brand().name());
    let mut mail = BuyerMail::new(PageLanguage::or_default("en"), "Test mail".to_owned(), head);
    mail.explanation = format!(
        "Mails from region {} arrive. Buyers see the same sender, logo, colour and signature.",
        app.config.region
    );
    mail.button = Some(MailLink { label: "Open the shop".to_owned(), url: app.public_url.clone() });
    Box::pin(mailer.send_at_once(&to, mail, &operator)).await?;
    Ok(json_response(StatusCode::OK, &request))
}
