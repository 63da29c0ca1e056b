//! `/console/halls`: lists the seat maps, and previews and stores the map of a file.
//!
//! The preview carries its map in a hidden field. So the arbiter keeps nothing in between, and
//! stores exactly the map that was shown.

use std::sync::Arc;

use arbiter_common::{
    body::PathSegments,
    commands::new_id,
    seat_reads::{list_maps, read_map},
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
    SeatMap,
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
    may_create: bool,
}

/// The typed texts, and the findings about the files.
#[derive(Default)]
struct HallFileForm {
    stage: String,
    columns: String,
    mistakes: Vec<String>,
    warnings: Vec<String>,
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
    fn respond(&self) -> Response {
        let status = if self.hall.is_some() { StatusCode::OK } else { StatusCode::BAD_REQUEST };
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
    let map = read_map(&*context.arbiter, path.get(0, "hall")?).await?;
    let halls = list_maps(&*context.arbiter).await?.seat_maps;
    let listed = halls.iter().find(|hall| hall.seat_map == map.id());
    let title = listed.ok_or_else(|| Refusal::not_found("hall"))?.title();
    let may_create = role.may("GET /console/new-concert");
    let draw = move || {
        HallPage { title, hall: Some(DrawnHall::new(map, None)), form: None, may_create }.respond()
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

    let map = thread.run(move || SeatMap::from_json(sent.text("map").as_bytes())).await??;
    let path = format!("/console/halls/{}", map.id());
    context.execute(operator, new_id(), OperatorCommand::PutSeatMap { map }).await?;
    Ok(Redirect::to(&path).into_response())
}

fn preview(sent: &ConsoleForm) -> HallPage {
    let (stage, columns) = (sent.text("stage").to_owned(), sent.text("columns").to_owned());
    let mut warnings = Vec::new();
    let (hall, mistakes) = match read_files(sent, &mut warnings) {
        Ok(hall) => (Some(hall), Vec::new()),
        Err(mistakes) => (None, mistakes.iter().map(FileMistake::to_string).collect()),
    };

    let (mistakes, warnings) = (name_fields(&mistakes), name_fields(&warnings));
    let title = sent.file("hall").map_or("Add a hall", |file| file.name.as_str()).to_owned();
    let form = Some(HallFileForm { stage, columns, mistakes, warnings });
    HallPage { title, hall, form, may_create: false }
}

/// The readers advise the flags of `seats import`.
fn name_fields(findings: &[String]) -> Vec<String> {
    let named = findings.iter().map(|text| {
        text.replace("--stage", "the stage position").replace("--column", "the column name")
    });
    named.take(reader::MISTAKES_MAX).collect()
}

/// A failure has warnings too: a column that was left out may be its cause.
fn read_files(
    sent: &ConsoleForm,
    warnings: &mut Vec<String>,
) -> Result<DrawnHall, Vec<FileMistake>> {
    let stage = Some(sent.text("stage")).filter(|text| !text.is_empty()).map(reader::parse_point);
    let stage = stage.transpose().map_err(|why| FileMistake::new("Stage position", why))?;
    let mut columns = Vec::new();
    for line in sent.text("columns").lines().filter(|line| !line.trim().is_empty()) {
        let column = reader::parse_column(line);
        columns.push(column.map_err(|why| FileMistake::new("Column names", why))?);
    }

    let file =
        sent.file("hall").ok_or_else(|| FileMistake::new("Seating plan", "choose a file"))?;
    check_upload(&file.bytes)?;
    let listed = reader::list_hall(&file.bytes, &columns)?;
    warnings.clone_from(&listed.warnings);
    let hall = reader::map_hall(&listed, stage, reader::ImportRules::Current)?;
    *warnings = hall.warnings;

    let mut map = hall.map;
    if let Some(access) = sent.file("access") {
        let in_file = |mistake: FileMistake| FileMistake::new(access.name.as_str(), mistake);
        check_upload(&access.bytes).map_err(in_file)?;
        let added = reader::add_spaces(&map, &access.bytes, &columns, warnings);
        map = added.map_err(|all| Vec::from_iter(all.into_iter().map(in_file)))?;
    }
    Ok(DrawnHall::new(map, hall.assumed_stage))
}
