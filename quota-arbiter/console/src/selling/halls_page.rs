//! `/console/halls`: lists the seat maps, previews and stores the map of a file, and names it.
//!
//! The preview carries its map in a hidden field. So the arbiter keeps nothing in between, and
//! stores exactly the map that was shown.

use std::sync::Arc;

use arbiter_common::{
    body::PathSegments,
    commands::new_id,
    seat_reads::{list_maps, naming_command, read_map},
};
use arbiter_state::log_entry::OperatorCommand;
use axum::{
    extract::State,
    response::{IntoResponse as _, Redirect, Response},
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use common::http::Refusal;
use http::{HeaderValue, StatusCode, header::CONTENT_SECURITY_POLICY};
use region_api::{
    SeatMap, SeatMapId, TitleText,
    seat_map::{ListedSeatMap, MapPoint},
};
use table_files::{FileMistake, check_upload, seats as reader};

use crate::{
    contents::layout::{count_text, grouped, page},
    context::ConsoleContext,
    roles::ConsoleRole,
    sessions::{ConsoleForm, ConsoleOperator},
};

/// The drawing has its own style sheet, so it is a picture in a `data:` address.
const DRAWING_POLICY: &str = "default-src 'none'; style-src 'self'; img-src 'self' data:; \
                              form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

#[derive(askama::Template)]
#[template(path = "halls.html")]
struct HallListPage {
    halls: Vec<ListedSeatMap>,
    form: Option<HallFileForm>,
}

/// A stored hall, a preview, or the mistakes of a file.
#[derive(askama::Template)]
#[template(path = "hall.html")]
struct HallPage {
    title: String,
    hall: Option<DrawnHall>,
    /// `None` for a stored hall.
    form: Option<HallFileForm>,
    /// Whether the role may name the hall, and create a concert in it.
    may_create: bool,
    /// The stored or typed name.
    name: String,
    /// Why the hall or its name was not stored.
    refusal: Option<String>,
}

/// The typed texts, and the findings about the files.
#[derive(Default)]
struct HallFileForm {
    name: String,
    stage: String,
    columns: String,
    /// The field of the mistakes.
    wrong_field: &'static str,
    mistakes: Vec<String>,
    warnings: Vec<String>,
}

impl HallFileForm {
    fn typed_in(sent: &ConsoleForm) -> Self {
        let [name, stage, columns] =
            ["name", "stage", "columns"].map(|it| sent.text(it).to_owned());
        Self { name, stage, columns, ..Self::default() }
    }

    fn is_wrong(&self, field: &str) -> bool {
        !self.mistakes.is_empty() && self.wrong_field == field
    }
}

struct DrawnHall {
    map: SeatMap,
    size: String,
    /// The name of each category, and its number of seats.
    categories: Vec<(String, String)>,
    svg_base64: String,
}

impl DrawnHall {
    fn new(map: SeatMap, assumed_stage: Option<MapPoint>) -> Self {
        let (summary, plan) = (map.summary(), map.plan());
        let size = format!(
            "{} in {} and {}; {}",
            count_text(summary.seats, "seat"),
            count_text(summary.rows, "row"),
            count_text(summary.blocks, "block"),
            count_text(plan.wheelchair_spaces.len() as u64, "wheelchair space"),
        );
        let categories =
            plan.categories.iter().map(|it| (it.name.clone(), grouped(it.seats.count()))).collect();
        let svg_base64 = STANDARD.encode(reader::picture::draw(&map, assumed_stage));
        Self { map, size, categories, svg_base64 }
    }
}

impl HallPage {
    fn unstored(file_name: &str, hall: Option<DrawnHall>, form: HallFileForm) -> Self {
        let name = form.name.clone();
        let title = if name.is_empty() { file_name } else { &name }.to_owned();
        Self { title, hall, form: Some(form), may_create: false, name, refusal: None }
    }

    fn respond(&self) -> Response {
        let is_right = self.hall.is_some() && self.refusal.is_none();
        let status = if is_right { StatusCode::OK } else { StatusCode::BAD_REQUEST };
        let mut response = page(status, self);
        let policy = HeaderValue::from_static(DRAWING_POLICY);
        response.headers_mut().insert(CONTENT_SECURITY_POLICY, policy);
        response
    }
}

/// `GET /console/halls`
pub(crate) async fn show_halls(
    State(context): State<Arc<ConsoleContext>>,
    role: ConsoleRole,
) -> Result<Response, Refusal> {
    let halls = list_maps(&*context.arbiter).await?.seat_maps;
    let form = role.may("POST /console/halls").then(HallFileForm::default);
    Ok(page(StatusCode::OK, &HallListPage { halls, form }))
}

/// `GET /console/halls/{map}`
pub(crate) async fn show_hall(
    State(context): State<Arc<ConsoleContext>>,
    role: ConsoleRole,
    path: PathSegments,
) -> Result<Response, Refusal> {
    let may_create = role.may("GET /console/new-concert");
    show_stored(&context, path.get(0, "hall")?, may_create, None).await
}

/// `refused` is a typed name, with the reason for which it was not stored.
async fn show_stored(
    context: &ConsoleContext,
    id: SeatMapId,
    may_create: bool,
    refused: Option<(&str, Refusal)>,
) -> Result<Response, Refusal> {
    let map = read_map(&*context.arbiter, id).await?;
    let halls = list_maps(&*context.arbiter).await?;
    let listed = halls.get(id).ok_or_else(|| Refusal::not_found("hall"))?;
    let name = refused.as_ref().map_or(listed.name.as_str(), |(typed, _)| typed).to_owned();
    let refusal = refused.map(|(_, it)| it.detail().replacen("name: ", "", 1));
    let title = listed.title();
    let draw = move || {
        let hall = Some(DrawnHall::new(map, None));
        HallPage { title, hall, form: None, may_create, name, refusal }.respond()
    };
    context.memory.file_thread.run(draw).await
}

/// `POST /console/halls`: previews a file, or stores the map of a preview.
pub(crate) async fn receive_hall(
    State(context): State<Arc<ConsoleContext>>,
    ConsoleOperator(operator): ConsoleOperator,
    sent: ConsoleForm,
) -> Result<Response, Refusal> {
    let thread = &context.memory.file_thread;
    if sent.text("map").is_empty() {
        return thread.run(move || preview(&sent).respond()).await;
    }

    let typed = HallFileForm::typed_in(&sent);
    let map = thread.run(move || SeatMap::from_json(sent.text("map").as_bytes())).await??;
    let command = OperatorCommand::PutSeatMap { map: map.clone() };
    if let Err(refusal) = context.execute(operator.clone(), new_id(), command).await {
        let refusal = Some(refusal.detail().to_owned());
        let draw = move || {
            let shown = HallPage::unstored("Add a hall", Some(DrawnHall::new(map, None)), typed);
            HallPage { refusal, ..shown }.respond()
        };
        return thread.run(draw).await;
    }
    // A hall that is stored again keeps its name.
    if typed.name.is_empty() {
        return Ok(to_hall(map.id()));
    }
    rename(&context, operator, map.id(), &typed.name).await
}

/// `POST /console/halls/{map}`
pub(crate) async fn name_hall(
    State(context): State<Arc<ConsoleContext>>,
    ConsoleOperator(operator): ConsoleOperator,
    path: PathSegments,
    sent: ConsoleForm,
) -> Result<Response, Refusal> {
    rename(&context, operator, path.get(0, "hall")?, sent.text("name")).await
}

async fn rename(
    context: &ConsoleContext,
    operator: String,
    id: SeatMapId,
    typed: &str,
) -> Result<Response, Refusal> {
    let renaming = async {
        let name = typed.parse::<TitleText>().map_err(|error| Refusal::invalid("name", error))?;
        let command = naming_command(&*context.arbiter, id, name.into()).await?;
        context.execute(operator, new_id(), command).await
    };
    match renaming.await {
        Ok(_) => Ok(to_hall(id)),
        Err(refusal) => show_stored(context, id, true, Some((typed, refusal))).await,
    }
}

fn to_hall(id: SeatMapId) -> Response {
    Redirect::to(&format!("/console/halls/{id}")).into_response()
}

fn preview(sent: &ConsoleForm) -> HallPage {
    let mut form = HallFileForm::typed_in(sent);
    let (hall, mistakes) = match read_files(sent, &mut form) {
        Ok(hall) => (Some(hall), Vec::new()),
        Err(mistakes) => (None, mistakes.iter().map(FileMistake::to_string).collect()),
    };
    (form.mistakes, form.warnings) = (name_fields(&mistakes), name_fields(&form.warnings));
    HallPage::unstored(sent.file("hall").map_or("Add a hall", |file| &file.name), hall, form)
}

/// The readers advise the flags of `seats import`.
fn name_fields(findings: &[String]) -> Vec<String> {
    let named = findings.iter().map(|text| {
        text.replace("--stage", "the stage position").replace("--column", "the column name")
    });
    named.take(reader::MISTAKES_MAX).collect()
}

/// A failure has warnings too: a column that was left out may be its cause.
fn read_files(sent: &ConsoleForm, form: &mut HallFileForm) -> Result<DrawnHall, Vec<FileMistake>> {
    let HallFileForm { wrong_field: field, warnings, .. } = form;
    *field = "stage";
    let stage = Some(sent.text("stage")).filter(|text| !text.is_empty()).map(reader::parse_point);
    let stage = stage.transpose().map_err(|why| FileMistake::new("Stage position", why))?;

    *field = "columns";
    let mut columns = Vec::new();
    for line in sent.text("columns").lines().filter(|line| !line.trim().is_empty()) {
        let column = reader::parse_column(line);
        columns.push(column.map_err(|why| FileMistake::new("Column names", why))?);
    }

    *field = "hall";
    let file =
        sent.file("hall").ok_or_else(|| FileMistake::new("Seating plan", "choose a file"))?;
    check_upload(&file.bytes)?;
    let listed = reader::list_hall(&file.bytes, &columns)?;
    warnings.clone_from(&listed.warnings);
    let hall = reader::map_hall(&listed, stage, reader::ImportRules::Current)?;
    *warnings = hall.warnings;

    let mut map = hall.map;
    if let Some(access) = sent.file("access") {
        *field = "access";
        let in_file = |mistake: FileMistake| FileMistake::new(access.name.as_str(), mistake);
        check_upload(&access.bytes).map_err(in_file)?;
        let added = reader::add_spaces(&map, &access.bytes, &columns, warnings);
        map = added.map_err(|all| Vec::from_iter(all.into_iter().map(in_file)))?;
    }
    Ok(DrawnHall::new(map, hall.assumed_stage))
}
