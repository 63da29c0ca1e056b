//! `/console/concerts/{concert}/codes`: downloads and revokes a concert's personal codes.

use std::sync::Arc;

use arbiter_common::{
    body::PathSegments,
    commands::{change_command, new_id},
};
use axum::{
    extract::State,
    response::{IntoResponse as _, Redirect, Response},
};
use bytes::Bytes;
use common::http::Refusal;
use http::{StatusCode, Uri};
use quota_protocol::ConcertId;
use region_api::{
    Code,
    wire::{CodeNumbers, CodeSeries, ConcertDefinition},
};

use crate::{
    contents::layout::{count_text, grouped, page, status_of},
    context::ConsoleContext,
    limits::CODES_PER_DOWNLOAD_MAX,
    orders::export::{CSV_TYPE, attachment},
    parts::concert_head::ConcertHead,
    roles::ConsoleRole,
    sessions::{ConsoleForm, ConsoleOperator},
};

#[derive(askama::Template)]
#[template(path = "codes.html")]
struct CodesPage {
    head: ConcertHead,
    typed: TypedRevocation,
    mistake: Option<String>,
    is_revoked: bool,
}

/// The fields of the form.
#[derive(Default)]
struct TypedRevocation {
    codes: String,
    series: String,
    numbers: String,
}

impl CodesPage {
    fn limit(&self) -> String {
        count_text(self.head.order.definition.code_limit().unwrap_or_default().into(), "ticket")
    }

    fn size_of(&self, series: &CodeSeries) -> String {
        grouped(series.count.into())
    }

    fn uses_of(&self, series: &CodeSeries) -> String {
        let tiers = Vec::from_iter(self.head.order.definition.listed_products().map(|it| it.body));
        let titles = tiers.iter().filter(|it| series.tiers.contains(&it.tier)).map(|it| it.title());
        Vec::from_iter(series.presale.then_some("Presale").into_iter().chain(titles)).join(", ")
    }
}

impl TypedRevocation {
    /// The changed definition, or the reason for which nothing is revoked.
    fn apply(&self, before: &ConcertDefinition) -> Result<ConcertDefinition, String> {
        let codes = Vec::from_iter(self.codes.lines().filter(|line| !line.trim().is_empty()));
        let numbers = self.numbers.parse::<CodeNumbers>().map_err(|error| error.to_string())?;
        if codes.is_empty() && numbers.is_empty() {
            return Err("enter codes, or their numbers".to_owned());
        }

        let mut changed = before.with_revoked_codes(&codes);
        if !numbers.is_empty() {
            changed = changed.and_then(|it| it.with_revoked_numbers(&self.series, &numbers));
        }
        changed.map_err(|error| error.message)
    }
}

/// `GET /console/concerts/{concert}/codes`
pub(crate) async fn show_codes(
    State(context): State<Arc<ConsoleContext>>,
    role: ConsoleRole,
    path: PathSegments,
    uri: Uri,
) -> Result<Response, Refusal> {
    let concert: ConcertId = path.get(0, "concert")?;
    let head = ConcertHead::read(&context, concert, role, "codes").await?;
    let (typed, is_revoked) = (TypedRevocation::default(), uri.query() == Some("revoked"));
    Ok(page(StatusCode::OK, &CodesPage { head, typed, mistake: None, is_revoked }))
}

/// `POST /console/concerts/{concert}/codes`
pub(crate) async fn revoke_codes(
    State(context): State<Arc<ConsoleContext>>,
    ConsoleOperator(operator): ConsoleOperator,
    role: ConsoleRole,
    path: PathSegments,
    form: ConsoleForm,
) -> Result<Response, Refusal> {
    let concert: ConcertId = path.get(0, "concert")?;
    let head = ConcertHead::read(&context, concert, role, "codes").await?;
    let [codes, series, numbers] =
        ["codes", "series", "numbers"].map(|field| form.text(field).to_owned());
    let typed = TypedRevocation { codes, series, numbers };

    let revoking = async {
        let before = &head.order.definition;
        let changed = typed.apply(before).map_err(|why| Refusal::new(Code::InvalidRequest, why))?;
        context.execute(operator, new_id(), change_command(concert, before.clone(), changed)?).await
    };
    if let Err(refusal) = revoking.await {
        let mistake = Some(match refusal.has_unknown_side_effects() {
            true => format!("This may not have been done, so try again: {}", refusal.detail()),
            false => format!("Nothing was revoked: {}", refusal.detail()),
        });
        let status = status_of(&refusal);
        return Ok(page(status, &CodesPage { head, typed, mistake, is_revoked: false }));
    }
    Ok(Redirect::to(&format!("/console/concerts/{concert}/codes?revoked")).into_response())
}

/// `POST /console/concerts/{concert}/code-file`
pub(crate) async fn download_codes(
    State(context): State<Arc<ConsoleContext>>,
    ConsoleOperator(operator): ConsoleOperator,
    role: ConsoleRole,
    path: PathSegments,
    form: ConsoleForm,
) -> Result<Response, Refusal> {
    let concert: ConcertId = path.get(0, "concert")?;
    let head = ConcertHead::read(&context, concert, role, "codes").await?;
    let series = head.order.definition.code_series(form.text("series")).cloned();
    let series = series.ok_or_else(|| Refusal::not_found("series"))?;
    let name = series.name.clone();
    if series.count > CODES_PER_DOWNLOAD_MAX {
        let program = common::program_name::name();
        let detail = format!("so many codes need “{program} codes export {concert} {name}”");
        return Err(Refusal::new(Code::Conflict, detail));
    }

    let write_file = move || String::from_iter(series.csv_lines());
    let file = context.memory.file_thread.run(write_file).await?;
    let series = name.as_str();
    tracing::info!(operator, %concert, series, "console.codes_downloaded");
    Ok(attachment(&format!("{concert}-codes-{name}.csv"), CSV_TYPE, Bytes::from(file)))
}
