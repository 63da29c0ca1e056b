//! The servers that are asked about a draw: the regions of the operator's cluster, or any shop.
//!
//! A shop may be hostile, so its answers have a size limit and its texts are escaped.

use super::limits::{DOWNLOAD_WITHIN, FILE_MAX_BYTES, STATUS_MAX_BYTES};
use super::text_file::printable;
use crate::{CommandContext, CommandFailure, output};
use anyhow::{Context as _, Result, anyhow, bail, ensure};
use cluster::client::{self, AdminAccess};
use cluster::{ClusterFile, RegionAccess};
use common::errors::root_cause;
use futures::future::join_all;
use region_api::draw::{DrawHash, DrawName, DrawTerms};
use region_api::wire::DrawStatus;
use region_api::{Problem, RegionName};
use reqwest::{Method, RequestBuilder, Url};
use serde::de::DeserializeOwned;

/// A draw, and the servers to ask.
#[derive(Debug, clap::Args)]
pub(super) struct DrawSelection {
    /// Name of the draw, by default that of its concert
    pub(super) name: DrawName,
    /// Ask this shop, such as https://tickets.example, and no cluster. May be repeated
    #[arg(long = "shop", value_name = "URL", value_parser = parse_url)]
    shops: Vec<Url>,
    /// Ask only this region of the cluster [default: all]
    #[arg(long, conflicts_with = "shops")]
    region: Option<RegionName>,
}

/// Parses the base URL of a shop or a beacon.
pub(super) fn parse_url(text: &str) -> Result<Url, &'static str> {
    let url = Url::parse(text.trim()).ok().filter(|url| matches!(url.scheme(), "http" | "https"));
    url.ok_or("must be a URL that begins with https:// or http://")
}

impl DrawSelection {
    /// The selected servers. Reads the home only if no shop is named.
    pub(super) fn sources(&self, context: &CommandContext) -> Result<Vec<DrawSource>> {
        if !self.shops.is_empty() {
            return self.shops.iter().map(|url| DrawSource::of_shop(url, &self.name)).collect();
        }
        let cluster = ClusterFile::read(&context.home)
            .context("finding the cluster; to ask a shop instead, add --shop URL")?;
        match &self.region {
            None => DrawSource::of_cluster(&cluster, &self.name),
            region => {
                Ok(vec![DrawSource::of_region(cluster.region(region.as_ref())?, &self.name)?])
            }
        }
    }
}

/// The routes of one draw at one server.
#[derive(Debug)]
pub(super) struct DrawSource {
    /// Name of the region, or origin of the shop.
    pub(super) label: String,
    draw: DrawName,
    /// `None` for a shop.
    admin: Option<AdminAccess>,
    http: reqwest::Client,
}

/// A status whose terms and hashes are well-formed.
#[derive(Debug)]
pub(super) struct CheckedStatus {
    pub(super) status: DrawStatus,
    pub(super) terms: DrawTerms,
}

impl DrawSource {
    /// The operators' ports of all regions.
    pub(super) fn of_cluster(cluster: &ClusterFile, draw: &DrawName) -> Result<Vec<Self>> {
        cluster.regions.iter().map(|region| Self::of_region(region, draw)).collect()
    }

    fn of_region(region: &RegionAccess, draw: &DrawName) -> Result<Self> {
        let (label, admin) = (region.region.to_string(), Some(AdminAccess::of(region)?));
        let http = client::http_trusting(&region.admin_ca_file)?;
        Ok(Self { label, draw: draw.clone(), admin, http })
    }

    /// Drops the path, because people paste the address of the draw's page.
    fn of_shop(url: &Url, draw: &DrawName) -> Result<Self> {
        let label = url.origin().ascii_serialization();
        Ok(Self { label, draw: draw.clone(), admin: None, http: client::http()? })
    }

    /// Begins a request to `/v1/draws/{draw}` followed by `below`.
    pub(super) async fn request(&self, method: Method, below: &str) -> RequestBuilder {
        let url = |base: &str| format!("{base}/v1/draws/{}{below}", self.draw);
        match &self.admin {
            Some(admin) => {
                let url = url(admin.node_url(&self.http).await);
                self.http.request(method, url).bearer_auth(&admin.token)
            }
            None => self.http.request(method, url(&self.label)),
        }
    }

    /// Fetches the status of the draw.
    pub(super) async fn status(&self) -> Result<CheckedStatus> {
        let status: DrawStatus = fetch_json(self.request(Method::GET, "").await).await?;
        let terms = check_status(&status, &self.draw).map_err(|error| {
            anyhow!("{} sent a damaged status: {}", self.label, printable(format!("{error:#}")))
        })?;
        Ok(CheckedStatus { status, terms })
    }

    /// Fetches the public file, unchecked.
    pub(super) async fn file(&self) -> Result<Vec<u8>> {
        let request = self.request(Method::GET, "/file").await;
        fetch(request.timeout(DOWNLOAD_WITHIN), FILE_MAX_BYTES).await
    }
}

fn check_status(status: &DrawStatus, draw: &DrawName) -> Result<DrawTerms> {
    let terms: DrawTerms = status.terms.parse().context("its terms")?;
    ensure!(terms.draw == *draw, "its terms are those of the draw {}", terms.draw);
    let roots = status.seals.iter().map(|seal| &seal.root);
    for root in roots.chain(status.winners.as_ref().map(|winners| &winners.root)) {
        root.parse::<DrawHash>().context("a root")?;
    }
    Ok(terms)
}

/// Asks all sources at once. Warns of those that fail, and fails if all do.
pub(super) async fn ask_all<'a, T>(
    sources: &'a [DrawSource],
    ask: impl AsyncFn(&DrawSource) -> Result<T>,
) -> Result<SourceAnswers<'a, T>> {
    let results = join_all(sources.iter().map(|source| ask(source))).await;
    let (mut answers, mut failures) = (Vec::new(), Vec::new());
    for (source, result) in sources.iter().zip(results) {
        match result {
            Ok(answer) => answers.push((source.label.as_str(), answer)),
            Err(error) => failures.push((source.label.as_str(), error)),
        }
    }
    if answers.is_empty() {
        let first = failures.into_iter().next();
        return Err(first.map_or_else(|| anyhow!("the cluster has no region"), |(_, error)| error));
    }
    for (label, error) in &failures {
        output::note(format_args!("warning: {label} is left out: {error:#}"));
    }
    Ok(SourceAnswers { answers, left_out: failures.into_iter().map(|(label, _)| label).collect() })
}

/// The result of [`ask_all`], by the labels of the sources.
pub(super) struct SourceAnswers<'a, T> {
    /// At least one, in the order of the sources.
    pub(super) answers: Vec<(&'a str, T)>,
    pub(super) left_out: Vec<&'a str>,
}

/// Like [`fetch`], for a small answer in JSON.
pub(super) async fn fetch_json<T: DeserializeOwned>(request: RequestBuilder) -> Result<T> {
    let body = fetch(request, STATUS_MAX_BYTES).await?;
    serde_json::from_slice(&body)
        .map_err(|error| anyhow!("unexpected answer: {}", printable(error)))
}

/// Sends a request, and returns the body of a successful answer.
pub(super) async fn fetch(request: RequestBuilder, size_max_bytes: u64) -> Result<Vec<u8>> {
    let (http, request) = request.build_split();
    let request = request?;
    let line = format!("{} {}", request.method(), request.url());
    let unreachable =
        |error| CommandFailure::Unreachable(format!("{line}: {}", root_cause(&error)));

    let (mut response, mut body) = (http.execute(request).await.map_err(unreachable)?, Vec::new());
    let announced_bytes = response.content_length().unwrap_or(0);
    while let Some(chunk) = response.chunk().await.map_err(unreachable)? {
        if announced_bytes.max((body.len() + chunk.len()) as u64) > size_max_bytes {
            bail!("{line}: the answer is larger than {} MiB", size_max_bytes >> 20);
        }
        body.extend_from_slice(&chunk);
    }

    match (response.status(), serde_json::from_slice::<Problem>(&body)) {
        (status, _) if status.is_success() => Ok(body),
        (status, Ok(problem)) => bail!("{line}: {status}: {}", printable(problem.detail)),
        (status, Err(_)) => bail!("{line}: {status}"),
    }
}
