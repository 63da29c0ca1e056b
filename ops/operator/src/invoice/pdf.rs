//! `ops invoice pdf` and `ops invoice xml`: write an invoice or a credit note to a file.

use crate::{CommandContext, CommandFailure, output};
use anyhow::{Context as _, Result, bail};
use cluster::client::{AdminAccess, http_trusting};
use cluster::{ClusterFile, RegionAccess};
use common::errors::root_cause;
use region_api::wire::Invoice;
use region_api::{Problem, RegionName};
use serde_json::json;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::str::FromStr;
use tempfile::NamedTempFile;

/// Arguments of `ops invoice pdf` and `ops invoice xml`.
#[derive(Debug, clap::Args)]
pub(super) struct InvoiceFileArgs {
    /// Number of the document, such as east-k7f3q2-000124
    number: DocumentNumber,
    /// Language of the file, such as `de` or `zh-Hans`
    #[arg(long, value_name = "TAG", default_value = "en")]
    language: String,
    /// The file, which must not exist [default: NUMBER.pdf or NUMBER.xml]
    #[arg(long, value_name = "FILE")]
    output: Option<PathBuf>,
}

/// The parts of a document's number. They are safe in the path of a route or a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct DocumentNumber {
    region: RegionName,
    pub(super) series: String,
    pub(super) position: i32,
}

impl DocumentNumber {
    /// Reads from the end, because the name of a region may contain hyphens.
    fn parse(text: &str) -> Option<Self> {
        let (series, position) = text.rsplit_once('-')?;
        let (region, name) = series.rsplit_once('-')?;
        let (region, position) = (RegionName::new(region).ok()?, position.parse().ok()?);
        let is_plain = name.bytes().all(|byte| byte.is_ascii_alphanumeric());
        is_plain.then(|| Self { region, series: series.to_owned(), position })
    }
}

impl FromStr for DocumentNumber {
    type Err = CommandFailure;

    fn from_str(text: &str) -> Result<Self, CommandFailure> {
        let why = "write the number as on the invoice, such as east-k7f3q2-000124";
        let number = Self::parse(&text.trim().to_ascii_lowercase());
        number.ok_or_else(|| CommandFailure::Usage(why.to_owned()))
    }
}

/// Runs the command. `format` is `pdf` or `xml`.
pub(super) async fn run(
    context: &CommandContext,
    args: InvoiceFileArgs,
    format: &str,
) -> Result<()> {
    let DocumentNumber { region, series, position } = args.number;
    let number = Invoice::number_of(&series, position);
    let file = args.output.unwrap_or_else(|| format!("{number}.{format}").into());
    require_new(&file, "--output")?;

    let cluster = ClusterFile::read(&context.home)?;
    let client = DocumentClient::of(cluster.region(Some(&region))?)?;
    let content = client.fetch(&number, format, &args.language).await?;
    write_new(&file, &content).with_context(|| format!("writing {}", file.display()))?;

    if context.json {
        return output::json(&json!({ "number": number, "file": file }));
    }
    output::line(format_args!("✓ {number} written to {}", file.display()));
    Ok(())
}

pub(crate) fn require_new(path: &Path, flag: &str) -> Result<(), CommandFailure> {
    let why = format!("nothing was done: {} exists; choose another {flag}", path.display());
    if path.symlink_metadata().is_ok() { Err(CommandFailure::Usage(why)) } else { Ok(()) }
}

pub(super) fn folder_of(path: &Path) -> &Path {
    path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

/// Writes a whole file or none. Only its owner can read it, because it may name a buyer.
pub(crate) fn write_new(file: &Path, content: &[u8]) -> std::io::Result<()> {
    let mut draft = NamedTempFile::new_in(folder_of(file))?;
    draft.write_all(content)?;
    draft.persist_noclobber(file).map(drop).map_err(|failure| failure.error)
}

/// Fetches one document from the region that has issued it.
pub(crate) async fn fetch_pdf(
    region: &RegionAccess,
    number: &str,
    language: &str,
) -> Result<Vec<u8>> {
    DocumentClient::of(region)?.fetch(number, "pdf", language).await
}

/// Fetches the documents of one region over shared connections.
pub(crate) struct DocumentClient {
    http: reqwest::Client,
    access: AdminAccess,
}

impl DocumentClient {
    pub(crate) fn of(region: &RegionAccess) -> Result<Self> {
        Ok(Self { http: http_trusting(&region.admin_ca_file)?, access: AdminAccess::of(region)? })
    }

    pub(super) async fn fetch(
        &self,
        number: &str,
        format: &str,
        language: &str,
    ) -> Result<Vec<u8>> {
        self.download(&format!("/v1/invoices/{number}/{format}"), number, language).await
    }

    /// Fetches the file of a route. `number` names it in an error.
    pub(crate) async fn download(
        &self,
        route: &str,
        number: &str,
        language: &str,
    ) -> Result<Vec<u8>> {
        let Self { http, access } = self;
        let url = format!("{}{route}", access.node_url(http).await);
        let unreachable = |error: reqwest::Error| {
            CommandFailure::Unreachable(format!(
                "GET {url}: {}; only {} has the document, and after a write-off only its backups",
                root_cause(&error),
                access.region
            ))
        };
        let request = http.get(&url).bearer_auth(&access.token).header("accept-language", language);
        let answer = request.send().await.map_err(unreachable)?;

        // For an unknown language, a node answers in its default one.
        if let Some(used) = answer.headers().get("content-language")
            && language != "*"
            && used != language
        {
            let problem = format!(
                "{} has no texts in {language:?}: use a tag such as {used:?}",
                access.region
            );
            return Err(CommandFailure::Usage(problem).into());
        }

        let status = answer.status();
        let body = answer.bytes().await.map_err(unreachable)?;
        if !status.is_success() {
            let problem = serde_json::from_slice::<Problem>(&body);
            bail!("{number}: {}", problem.map_or_else(|_| status.to_string(), |it| it.detail));
        }
        Ok(body.to_vec())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_typed_number_is_read_and_leads_to_no_other_path() {
        for (typed, expected) in [
            (" EAST-K7F3Q2-124\n", Some("east east-k7f3q2 124")),
            ("eu-west-1-k7f3q2-1000000", Some("eu-west-1 eu-west-1-k7f3q2 1000000")),
            ("124", None),
            ("EAST-3-1-57-KQXM", None),
            ("east-../x-000001", None),
            ("../east-k7f3q2-000001", None),
            ("east-k7f3q2-99999999999", None),
        ] {
            let read = typed.parse::<DocumentNumber>().ok();
            let read = read.map(|it| format!("{} {} {}", it.region, it.series, it.position));
            assert_eq!(read.as_deref(), expected, "{typed}");
        }
    }
}
