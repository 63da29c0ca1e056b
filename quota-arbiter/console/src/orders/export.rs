//! `POST /console/concerts/{concert}/export`: the tickets or invoices of all regions as a CSV file.
//!
//! The answer begins only when the file is complete, so that a missing region gives a page with the
//! reason and never a short file. The file exists only in memory, until it is sent.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
    sync::Arc,
};

use arbiter_common::{
    body::PathSegments,
    node_reports::RegionVitals,
    view::{NodeView, ReadConsistency, living_regions},
};
use axum::{
    extract::State,
    response::{IntoResponse as _, Response},
};
use bytes::Bytes;
use common::http::Refusal;
use http::header::{CACHE_CONTROL, CONTENT_DISPOSITION, CONTENT_TYPE, X_CONTENT_TYPE_OPTIONS};
use quota_protocol::{ConcertId, RegionId};
use region_api::{
    Code, ConcertName, Timestamp,
    export::{CsvDialect, ExportFile, ExportKind, ExportQuery},
};
use tokio::sync::OwnedSemaphorePermit;

use crate::{
    contents::{layout::result_page, memory::ConsoleMemory},
    context::ConsoleContext,
    limits::EXPORT_FILE_MAX_BYTES,
    sessions::{ConsoleForm, ConsoleOperator},
};

pub(crate) const CSV_TYPE: &str = "text/csv; charset=utf-8";

/// The regions that an export needs.
struct ExportSources {
    regions: BTreeSet<RegionId>,
    write_offs: BTreeMap<String, Timestamp>,
}

/// One operator's download.
struct ExportDownload {
    operator: String,
    concert: ConcertName,
    kind: ExportKind,
    file: ExportFile,
    /// Released with the file's memory.
    _permit: OwnedSemaphorePermit,
}

impl AsRef<[u8]> for ExportDownload {
    fn as_ref(&self) -> &[u8] {
        self.file.as_bytes()
    }
}

/// `POST /console/concerts/{concert}/export`
pub(crate) async fn download_export(
    State(context): State<Arc<ConsoleContext>>,
    ConsoleOperator(operator): ConsoleOperator,
    path: PathSegments,
    form: ConsoleForm,
) -> Response {
    let download = match collect(&context, operator, &path, &form).await {
        Ok(download) => download,
        Err(refusal) => return result_page(Err(refusal)),
    };
    let ExportDownload { operator, concert, kind, file, .. } = &download;
    let (kind, lines) = (kind.as_str(), file.lines());
    tracing::info!(
        operator, %concert, kind, lines, "console.export_downloaded"
    );

    let name = format!("{concert}-{kind}.csv");
    attachment(&name, CSV_TYPE, Bytes::from_owner(download))
}

/// A file that the browser saves under this name, which must need no escaping.
pub(crate) fn attachment(name: &str, media_type: &str, content: Bytes) -> Response {
    let attachment = format!("attachment; filename=\"{name}\"");
    let headers = [
        (CONTENT_TYPE, media_type),
        (CONTENT_DISPOSITION, attachment.as_str()),
        (CACHE_CONTROL, "private, no-store"),
        (X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ];
    (headers, content).into_response()
}

async fn collect(
    context: &ConsoleContext,
    operator: String,
    path: &PathSegments,
    form: &ConsoleForm,
) -> Result<ExportDownload, Refusal> {
    let (id, concert) = (path.get(0, "concert")?, path.get(0, "concert")?);
    let kind = match form.text("kind") {
        "tickets" => ExportKind::Tickets,
        "invoices" => ExportKind::Invoices,
        "waiting_list" => ExportKind::WaitingList,
        _ => return Err(Refusal::invalid("kind", "must be tickets, invoices or waiting_list")),
    };
    let dialect = match form.text("semicolon") {
        "" => CsvDialect::Comma,
        _ => CsvDialect::Semicolon,
    };

    let read =
        context.arbiter.read(ReadConsistency::Leader, move |view| ExportSources::of(view, id));
    let sources = read.await?.ok_or_else(|| Refusal::not_found("concert"))?;
    check_nodes_export(&context.arbiter.vitals(), &sources.regions)?;
    let permit = context.memory.exports.begin_download().ok_or_else(|| {
        Refusal::overloaded("other downloads are under way: try again when they have ended")
    })?;

    let file = ExportFile::new(kind, dialect, sources.write_offs);
    let mut download = ExportDownload { operator, concert, kind, file, _permit: permit };
    for region in sources.regions {
        download.add_region(&context.memory, region).await?;
    }
    Ok(download)
}

impl ExportSources {
    /// `None` if there is no such concert.
    fn of(view: &NodeView<'_>, concert: ConcertId) -> Option<Self> {
        view.state().concerts(concert..=concert).next()?;
        let write_offs = view.state().write_offs().into_iter();
        Some(Self {
            regions: living_regions(view).into_iter().collect(),
            write_offs: write_offs.map(|(region, it)| (region.to_string(), it.at)).collect(),
        })
    }
}

/// Refuses at once if a region is silent.
fn check_nodes_export(
    recent: &BTreeMap<RegionId, RegionVitals>,
    regions: &BTreeSet<RegionId>,
) -> Result<(), Refusal> {
    let silent = regions.iter().find(|region| !recent.contains_key(*region));
    silent.map_or(Ok(()), |region| Err(region_failed(*region, "no node answers")))
}

fn region_failed(region: RegionId, why: impl fmt::Display) -> Refusal {
    Refusal::new(Code::Unavailable, format!("Nothing was exported. Region {region}: {why}."))
}

impl ExportDownload {
    async fn add_region(
        &mut self,
        memory: &ConsoleMemory,
        region: RegionId,
    ) -> Result<(), Refusal> {
        let mut query = ExportQuery { kind: self.kind, after: None };
        loop {
            let page = memory.exports.ask(region, &self.operator, &self.concert, &query).await;
            let page = page.map_err(|why| region_failed(region, why))?;
            self.file.add_page(&page).map_err(|missed| region_failed(region, missed))?;
            if self.file.as_bytes().len() > EXPORT_FILE_MAX_BYTES {
                let (program, concert) = (common::program_name::name(), &self.concert);
                let detail = format!(
                    "the file is too large for the console: use `{program} concert export \
                     {concert}`"
                );
                return Err(Refusal::new(Code::Conflict, detail));
            }

            query.after = page.next;
            if query.after.is_none() {
                return Ok(());
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Instant;

    use arbiter_api::vitals::NodeVitals;
    use arbiter_common::node_reports::NodeReports;

    use super::*;

    #[test]
    fn a_region_needs_one_node_that_reports() {
        let (nodes, east) = (NodeReports::default(), "east".parse().unwrap());
        assert!(check_nodes_export(&nodes.recent(), &BTreeSet::from([east])).is_err());
        nodes.note(east, NodeVitals::default(), Instant::now());
        assert!(check_nodes_export(&nodes.recent(), &BTreeSet::from([east])).is_ok());
    }
}
