//! One document as a file, and a period as a table or as a ZIP with the table and all files.
//!
//! The answer begins only when the file is complete, so a missing region never gives a short file.

use std::{
    collections::BTreeMap,
    io::{Cursor, Write as _},
    sync::Arc,
};

use arbiter_common::{
    body::PathSegments,
    view::{NodeView, ReadConsistency},
};
use axum::{extract::State, response::Response};
use bytes::Bytes;
use common::http::Refusal;
use futures::future::try_join_all;
use region_api::{
    Code, RegionName, Timestamp,
    export::{CsvDialect, ExportFile, ExportKind, ExportPage, InvoicePeriod},
};
use tokio::sync::OwnedSemaphorePermit;
use zip::{CompressionMethod, ZipWriter, result::ZipResult, write::SimpleFileOptions};

use super::{
    page::InvoicesPage,
    period::{PeriodDocuments, page_call},
};
use crate::{
    contents::layout::{page, status_of},
    context::ConsoleContext,
    limits::{EXPORT_FILE_MAX_BYTES, EXPORTED_DOCUMENTS_MAX, PDF_CALLS_MAX},
    orders::export::{CSV_TYPE, attachment},
    relay::{RegionCall, Relay},
    sessions::ConsoleForm,
};

const TOO_LARGE: &str = "the file is too large for the console; choose fewer days, or use the \
                         command `invoice export`";

/// A file that counts as a download until its memory is released.
struct PeriodDownload {
    content: Vec<u8>,
    _permit: OwnedSemaphorePermit,
}

impl AsRef<[u8]> for PeriodDownload {
    fn as_ref(&self) -> &[u8] {
        &self.content
    }
}

/// `GET /console/invoices/{number}/pdf`
pub(crate) async fn download_pdf(relay: Relay, path: PathSegments) -> Result<Response, Refusal> {
    let (name, pdf) = fetch_file(&relay, path.text(0), "pdf").await?;
    Ok(attachment(&name, "application/pdf", pdf))
}

/// `GET /console/invoices/{number}/xml`
pub(crate) async fn download_xml(relay: Relay, path: PathSegments) -> Result<Response, Refusal> {
    let (name, xml) = fetch_file(&relay, path.text(0), "xml").await?;
    Ok(attachment(&name, "application/xml", xml))
}

/// `POST /console/invoices`
pub(crate) async fn download_period(
    State(context): State<Arc<ConsoleContext>>,
    relay: Relay,
    form: ConsoleForm,
) -> Response {
    let (from, to) = (form.text("from").to_owned(), form.text("to").to_owned());
    let period = InvoicePeriod { from, to, after: None };
    make_file(&context, &relay, &period, &form).await.unwrap_or_else(|refusal| {
        let status = status_of(&refusal);
        let problem = format!("Nothing was exported: {}.", refusal.detail());
        page(status, &InvoicesPage::new(&period, vec![problem]))
    })
}

async fn make_file(
    context: &ConsoleContext,
    relay: &Relay,
    period: &InvoicePeriod,
    form: &ConsoleForm,
) -> Result<Response, Refusal> {
    period.instants()?;
    let has_commas = form.text("semicolon").is_empty();
    let dialect = if has_commas { CsvDialect::Comma } else { CsvDialect::Semicolon };
    let permit = context.memory.exports.begin_download().ok_or_else(|| {
        Refusal::overloaded("other downloads are under way: try again when they have ended")
    })?;

    let write_offs = context.arbiter.read(ReadConsistency::Leader, write_off_times).await?;
    let first = relay.ask_all::<ExportPage>(&page_call(period, None).slow()).await.complete()?;
    let all = PeriodDocuments::collect(relay, period, first, EXPORTED_DOCUMENTS_MAX, TOO_LARGE);
    let all = all.await?;
    let originals = || all.documents.iter().filter(|it| it.is_original).map(|it| &it.line);
    let numbers = Vec::from_iter(originals().map(|it| it.number.clone()));
    let with_xml = Vec::from_iter(originals().filter(|it| it.has_xml).map(|it| it.number.clone()));
    let file = ExportFile::new(ExportKind::Invoices, dialect, write_offs);
    let table = context.memory.file_thread.run(move || write_table(file, all)).await??;

    let name = format!("invoices-{}-to-{}", period.from, period.to);
    let body = |content| Bytes::from_owner(PeriodDownload { content, _permit: permit });
    if form.text("format") != "zip" {
        return Ok(attachment(&format!("{name}.csv"), CSV_TYPE, body(table)));
    }
    let mut files = fetch_files(relay, &numbers, "pdf", table.len()).await?;
    let size_bytes = table.len() + files.iter().map(|(_, pdf)| pdf.len()).sum::<usize>();
    files.extend(fetch_files(relay, &with_xml, "xml", size_bytes).await?);
    files.push((format!("{name}.csv"), table.into()));
    let packed = context.memory.file_thread.run(move || pack(files)).await?;
    let packed = packed.map_err(Refusal::internal)?;
    Ok(attachment(&format!("{name}.zip"), "application/zip", body(packed)))
}

fn write_off_times(view: &NodeView<'_>) -> BTreeMap<String, Timestamp> {
    view.state().write_offs().into_iter().map(|(region, it)| (region.to_string(), it.at)).collect()
}

/// The lines go in with the first page. The others only show that their regions are up to date.
fn write_table(mut file: ExportFile, mut all: PeriodDocuments) -> Result<Vec<u8>, Refusal> {
    for (region, mut page) in all.last_pages {
        page.invoices.extend(all.documents.drain(..).map(|document| document.line));
        let added = file.add_page(&page);
        added.map_err(|missed| Refusal::new(Code::Unavailable, format!("{region} {missed}")))?;
    }
    Ok(file.as_bytes().to_vec())
}

/// Refuses as soon as the remaining files would not fit, even at the smallest size so far.
async fn fetch_files(
    relay: &Relay,
    numbers: &[String],
    format: &str,
    mut size_bytes: usize,
) -> Result<Vec<(String, Bytes)>, Refusal> {
    let (mut files, mut smallest_bytes) = (Vec::new(), usize::MAX);
    for some in numbers.chunks(PDF_CALLS_MAX) {
        let calls: Vec<_> = some.iter().map(|number| fetch_file(relay, number, format)).collect();
        for (name, file) in try_join_all(calls).await? {
            size_bytes += file.len();
            smallest_bytes = smallest_bytes.min(file.len());
            files.push((name, file));
        }
        if size_bytes + (numbers.len() - files.len()) * smallest_bytes > EXPORT_FILE_MAX_BYTES {
            return Err(Refusal::new(Code::Conflict, TOO_LARGE));
        }
    }
    Ok(files)
}

/// Name and content of a document's file.
async fn fetch_file(relay: &Relay, number: &str, format: &str) -> Result<(String, Bytes), Refusal> {
    let region = issuer_of(number).ok_or_else(|| Refusal::not_found("invoice or credit note"))?;
    let call = RegionCall::get(format!("/v1/invoices/{number}/{format}")).slow();
    Ok((format!("{number}.{format}"), relay.ask_bytes(&region, &call).await?))
}

/// `None` unless the number is safe in the path of a route or a file.
fn issuer_of(number: &str) -> Option<RegionName> {
    let is_plain = number.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
    RegionName::new(number.rsplitn(3, '-').nth(2).filter(|_| is_plain)?).ok()
}

/// PDF files are compressed already.
fn pack(files: Vec<(String, Bytes)>) -> ZipResult<Vec<u8>> {
    let now = time::OffsetDateTime::now_utc();
    let (year, month) = (now.year() as u16, u8::from(now.month()));
    let made =
        zip::DateTime::from_date_and_time(year, month, now.day(), now.hour(), now.minute(), 0);
    let options = SimpleFileOptions::default()
        .compression_method(CompressionMethod::Stored)
        .last_modified_time(made.unwrap_or_default());
    let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, content) in files {
        archive.start_file(name, options)?;
        archive.write_all(&content)?;
    }
    Ok(archive.finish()?.into_inner())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_names_its_region_and_leads_to_no_other_path() {
        assert_eq!(issuer_of("eu-west-1-k7f3q2-000124").unwrap().as_str(), "eu-west-1");
        for wrong in ["", "124", "east-124", "east-../x-000001", "east-a-1?b", "east-a-\"1"] {
            assert_eq!(issuer_of(wrong), None, "{wrong}");
        }
    }
}
