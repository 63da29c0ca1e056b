//! The handlers of `/console/shop`.

use std::sync::Arc;

use arbiter_common::{commands::new_id, limits::CONCERT_CHANGE_POLL, view::ReadConsistency};
use arbiter_state::log_entry::OperatorCommand;
use axum::{
    extract::State,
    response::{IntoResponse as _, Redirect, Response},
};
use common::http::Refusal;
use http::{StatusCode, Uri};
use region_api::{
    PictureSize,
    body::Checked as _,
    shop::{LogoFormat, NodeShop, ShopKey, ShopKeyKind, ShopSettings, TestMailRequest},
};

use super::{
    form::{FieldEdit, ShopForm, Upload},
    services::describe_services,
};
use crate::{
    contents::layout::{list_text, page},
    context::ConsoleContext,
    limits::SHOP_LINK_ATTEMPTS,
    relay::{RegionCall, Relay},
    selling::pictures,
    sessions::{ConsoleForm, ConsoleOperator, UploadedFile},
};

#[derive(askama::Template)]
#[template(path = "shop.html")]
pub(super) struct ShopPage {
    pub(super) form: ShopForm,
    pub(super) revision: u64,
    pub(super) services: [(&'static str, String); 3],
    /// Regions that are silent, or whose files differ.
    pub(super) notices: Vec<String>,
    /// Regions that answer with other settings.
    pub(super) behind: String,
    /// The result of the last button.
    pub(super) outcome: Option<Result<String, String>>,
    pub(super) mail_to: String,
}

impl ShopPage {
    async fn read(context: &ConsoleContext, relay: &Relay) -> Result<Self, Refusal> {
        let read = context.arbiter.read(ReadConsistency::Leader, |it| it.state().shop().clone());
        let document = read.await?;
        let regions = relay.ask_all::<NodeShop>(&RegionCall::get("/v1/shop")).await;

        let first = regions.answers.first().map(|(_, shop)| shop.clone()).unwrap_or_default();
        let shop = NodeShop { document: document.settings.described(), ..first };
        let mut notices = Vec::from_iter(regions.missing.iter().map(|it| format!("{it}.")));
        for (region, other) in &regions.answers {
            let differs = |key: &&ShopKey| {
                shop.document.get(**key).is_none() && other.file.get(**key) != shop.file.get(**key)
            };
            let labels = list_text(ShopKey::ALL.iter().filter(differs).map(|key| key.label));
            if !labels.is_empty() {
                notices.push(format!("The servers of {region} have other values for: {labels}."));
            }
        }

        let behind = regions.answers.iter().filter(|(_, it)| it.document != shop.document);
        let backup = context.memory.checks.last_backup();
        Ok(Self {
            behind: list_text(behind.map(|(region, _)| region)),
            form: ShopForm::new(shop),
            revision: document.revision,
            services: describe_services(&context.arbiter.vitals(), backup.as_ref()),
            notices,
            outcome: None,
            mail_to: String::new(),
        })
    }

    fn has_failed(&self) -> bool {
        matches!(self.outcome, Some(Err(_)))
    }

    fn answer(mut self, outcome: Result<String, String>) -> Response {
        let status = if outcome.is_ok() { StatusCode::OK } else { StatusCode::BAD_REQUEST };
        self.outcome = Some(outcome);
        page(status, &self)
    }
}

/// `GET /console/shop`
pub(crate) async fn show(
    State(context): State<Arc<ConsoleContext>>,
    relay: Relay,
    uri: Uri,
) -> Result<Response, Refusal> {
    let mut shown = ShopPage::read(&context, &relay).await?;
    if uri.query() != Some("saved") {
        return Ok(page(StatusCode::OK, &shown));
    }
    // The preview is to show the change. A silent region would delay each attempt.
    for _ in 1..SHOP_LINK_ATTEMPTS {
        if shown.behind.is_empty() || !shown.notices.is_empty() {
            break;
        }
        tokio::time::sleep(CONCERT_CHANGE_POLL).await;
        shown = ShopPage::read(&context, &relay).await?;
    }
    Ok(shown.answer(Ok("The settings are saved.".to_owned())))
}

/// `POST /console/shop`. Each answer but the redirect contains all that was typed.
pub(crate) async fn submit(
    State(context): State<Arc<ConsoleContext>>,
    ConsoleOperator(operator): ConsoleOperator,
    relay: Relay,
    sent: ConsoleForm,
) -> Result<Response, Refusal> {
    let mut uploads = Vec::new();
    for key in ShopKey::ALL {
        if let Some(file) = sent.file(&format!("file-{}", key.name)) {
            uploads.push((*key, prepare_logo(&relay, *key, file).await));
        }
    }
    let mut shown = ShopPage::read(&context, &relay).await?;
    shown.form.read(&sent, uploads);
    shown.mail_to = sent.text("mail_to").to_owned();
    let change = shown.form.to_change(shown.revision);

    // Enter in the field of the address presses the button that saves.
    let is_unchanged = change.settings.is_empty() && !shown.form.has_mistakes();
    if sent.text("do") == "test-mail" || is_unchanged && !shown.mail_to.is_empty() {
        let outcome = send_test_mail(&relay, &shown.mail_to).await;
        if outcome.is_ok() {
            shown.mail_to.clear();
        }
        return Ok(shown.answer(outcome));
    }
    if is_unchanged {
        return Ok(shown.answer(Ok("Nothing was changed.".to_owned())));
    }

    if let Some(field) = shown.form.find_cleared_seller()
        && let Some(title) = find_taxed_concert(&context).await?
    {
        field.mistake = Some(format!("is needed for the invoices of {title}"));
    }
    shown.form.check_together(&change);
    if shown.form.has_mistakes() {
        return Ok(shown.answer(Err("Nothing was saved.".to_owned())));
    }
    Ok(match context.execute(operator, new_id(), OperatorCommand::ChangeShop(change)).await {
        Ok(_) => Redirect::to("/console/shop?saved").into_response(),
        Err(it) if it.has_unknown_side_effects() => {
            shown.answer(Err(format!("This may not be saved: {}. Save again.", it.detail())))
        }
        Err(it) => shown.answer(Err(format!("Nothing was saved: {}.", it.detail()))),
    })
}

/// A region checks and scales the picture as it does a poster.
async fn prepare_logo(relay: &Relay, key: ShopKey, file: &UploadedFile) -> Upload {
    let mut logo = file.bytes.clone();
    if !LogoFormat::is_svg(&logo) {
        let id = pictures::upload(relay, logo.clone()).await?;
        let call = RegionCall::get(format!("/v1{}", id.path(PictureSize::Small)));
        let scaled = relay.ask_any_bytes(&call).await.map_err(|it| it.detail().to_owned())?;
        if !LogoFormat::prefers_original(&logo, &scaled) {
            logo = scaled;
        }
    }
    let value = ShopSettings::encode_file(&logo);
    key.check(&value).map_err(|problem| format!("the file {problem}"))?;
    Ok(value)
}

/// The title of a concert that can still need invoices or credit notes.
async fn find_taxed_concert(context: &ConsoleContext) -> Result<Option<String>, Refusal> {
    let read = context.arbiter.read(ReadConsistency::Leader, |view| {
        let mut open = view.state().concerts(..).filter(|it| it.archived_at.is_none());
        let taxed = open.find(|it| it.definition.vat_rate.is_some() && !it.is_deleted());
        taxed.map(|order| order.definition.title.clone())
    });
    Ok(read.await?)
}

async fn send_test_mail(relay: &Relay, to: &str) -> Result<String, String> {
    let request = TestMailRequest { to: to.to_owned() };
    request.check().map_err(|it| format!("No mail was sent: the address {}.", it.message))?;
    let call = RegionCall::post("/v1/shop/test-mail", &request).slow();
    match relay.ask_any_bytes(&call).await {
        Ok(_) => Ok(format!("The mail server has taken a mail to {to}, with the saved settings.")),
        Err(refusal) => Err(format!("The test mail has failed: {}.", refusal.detail())),
    }
}
