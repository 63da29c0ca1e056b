//! The public file of a concert's draw, which is kept beside the archive. The archive has its hash.
//!
//! The file stays outside, because the concerts of a draw share it, and because its pseudonyms
//! have no salt: an operator can delete it and keep the books.

use anyhow::{Context as _, Result, ensure};
use cluster::ClusterFile;
use common::files::replace_durably;
use region_api::archive_file::sha256_hex;
use region_api::draw::{DrawFile, DrawName};
use region_api::wire::ledger::DrawRow;
use region_api::{ConcertName, RegionName};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::Path;
use verify::concert_books::ConcertBooks;
use verify::problems::AuditProblem;

/// Digits of its SHA-256 in the name of a file. A restored region may have another file.
const NAME_DIGITS: usize = 12;

/// A public file beside an archive.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ArchivedDrawFile {
    /// Its name in the folder of the archive.
    pub name: String,
    /// Its SHA-256.
    pub sha256: String,
}

/// The file of each region that has drawn.
pub type ArchivedDrawFiles = BTreeMap<RegionName, ArchivedDrawFile>;

/// Fetches public files and writes them into a folder, each once.
pub(super) struct DrawFileWriter<'a> {
    cluster: &'a ClusterFile,
    folder: &'a Path,
    written: BTreeMap<(DrawName, RegionName), ArchivedDrawFile>,
}

impl<'a> DrawFileWriter<'a> {
    pub(super) fn new(cluster: &'a ClusterFile, folder: &'a Path) -> Self {
        Self { cluster, folder, written: BTreeMap::new() }
    }

    /// Writes the files of the draw in the books of one concert.
    pub(super) async fn write(&mut self, books: &[ConcertBooks]) -> Result<ArchivedDrawFiles> {
        let mut files = BTreeMap::new();
        for state in books.iter().map(|books| &books.state) {
            let Some(row) = state.draw.as_ref().filter(|row| row.winners.is_some()) else {
                continue;
            };
            let key = (row.draw.clone(), state.region.clone());
            if !self.written.contains_key(&key) {
                let file = self.write_file(row, &state.region).await.with_context(|| {
                    format!("saving the public file of the draw {} in {}", row.draw, state.region)
                })?;
                self.written.insert(key.clone(), file);
            }
            files.insert(state.region.clone(), self.written[&key].clone());
        }
        Ok(files)
    }

    async fn write_file(&self, row: &DrawRow, region: &RegionName) -> Result<ArchivedDrawFile> {
        let url =
            format!("{}/v1/draws/{}/file", self.cluster.region(Some(region))?.public, row.draw);
        let request = self.cluster.http()?.get(url).timeout(DOWNLOAD_TIME_MAX);
        let text = request.send().await?.error_for_status()?.text().await?;
        ensure!(is_file_of(&text, row), "its terms, beacon or winners are not those in the books");

        let sha256 = sha256_hex(text.as_bytes());
        let name = format!("{}.{}.draw", row.draw, &sha256[..NAME_DIGITS]);
        replace_durably(&self.folder.join(&name), text.as_bytes())?;
        Ok(ArchivedDrawFile { name, sha256 })
    }
}

/// Enough for the file of a million entries on a slow line.
const DOWNLOAD_TIME_MAX: std::time::Duration = std::time::Duration::from_mins(10);

fn is_file_of(text: &str, row: &DrawRow) -> bool {
    let [terms, beacon, root] =
        [&row.terms, &row.beacon, &row.winners_root].map(|it| it.as_deref().unwrap_or_default());
    let end = format!("\nbeacon {beacon}\nwinners {} {root}\n", row.winners.unwrap_or_default());
    DrawFile::terms_in(text) == Some(terms) && text.ends_with(&end)
}

/// The result of comparing the files beside an archive with their hashes in it.
#[derive(Debug, Default)]
pub(super) struct DrawFileCheck {
    pub(super) unchanged: Vec<String>,
    pub(super) not_proven: Vec<String>,
    pub(super) problems: Vec<AuditProblem>,
}

impl DrawFileCheck {
    pub(super) fn of(concert: &ConcertName, files: &ArchivedDrawFiles, archive: &Path) -> Self {
        let mut check = Self::default();
        let hashes: BTreeMap<_, _> = files.values().map(|it| (&it.name, &it.sha256)).collect();
        for (name, sha256) in hashes {
            match std::fs::read(archive.with_file_name(name)) {
                Ok(bytes) if sha256_hex(&bytes) == *sha256 => check.unchanged.push(name.clone()),
                Ok(_) => check.problems.push(AuditProblem {
                    invariant: "invariant_draw",
                    place: concert.to_string(),
                    detail: format!("{name} was changed after the archive was signed"),
                }),
                Err(error) => check.not_proven.push(format!(
                    "that the winners follow from the lists: {name} is not beside the archive \
                     ({error})"
                )),
            }
        }
        check
    }
}
