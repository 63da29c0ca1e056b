//! `--picture FILE`: uploads the file to one region, from which the others fetch it.

use super::catalogue_flags::CatalogueFlags;
use super::catalogue_parsers::Setting;
use crate::{CommandFailure, living_regions};
use anyhow::{Result, anyhow};
use cluster::client::{AdminAccess, ErrorAnswer};
use cluster::concert::send_picture;
use cluster::{ClusterFile, RegionAccess};
use region_api::limits::PICTURE_UPLOAD_MAX_BYTES;
use region_api::{PictureId, PictureSize, RegionName};
use std::io::Read as _;

/// Replaces the name of a file by the id of its picture. `region` counts only without arbiters.
pub(super) async fn upload_picture(
    cluster: &ClusterFile,
    region: Option<&RegionName>,
    flags: &mut CatalogueFlags,
) -> Result<()> {
    let Some(Setting::Set(typed)) = &mut flags.picture else { return Ok(()) };
    let regions = match cluster.arbiters.is_empty() {
        true => vec![cluster.region(region)?],
        false => living_regions::fetch(cluster).await,
    };
    if let Ok(id) = typed.parse::<PictureId>() {
        return check_is_stored(cluster, &regions, id).await;
    }

    let prefix = format!("--picture {typed}");
    let file = match typed.contains("://") {
        true => Err(anyhow!("is an address; name a file, or use --picture-url")),
        false => read_file(typed),
    };
    let file = file.map_err(|why| CommandFailure::Usage(format!("{prefix}: {why}")))?;
    *typed = store_file(cluster, &regions, &file, prefix).await?.1.to_string();
    Ok(())
}

/// Uploads to the first region that takes the file. Errors begin with `prefix`.
pub(crate) async fn store_file<'a>(
    cluster: &ClusterFile,
    regions: &[&'a RegionAccess],
    file: &[u8],
    prefix: String,
) -> Result<(&'a RegionAccess, PictureId)> {
    let mut failure = anyhow!("no region can store it");
    for region in regions {
        failure = match send_picture(cluster, region, file.to_vec()).await {
            Ok(stored) => return Ok((region, stored.picture)),
            Err(error) => error,
        };
        if failure.downcast_ref::<ErrorAnswer>().is_some_and(|answer| answer.status == 400) {
            let text = failure.to_string();
            let why = text.split_once("picture: ").map_or(text.as_str(), |(_, why)| why);
            return Err(CommandFailure::Usage(format!("{prefix}: {why}")).into());
        }
    }
    Err(failure.context(prefix))
}

/// Refuses an id that every region denies. A silent region may have the picture.
async fn check_is_stored(
    cluster: &ClusterFile,
    regions: &[&RegionAccess],
    id: PictureId,
) -> Result<()> {
    let http = cluster.http()?;
    for region in regions {
        let access = AdminAccess::of(region)?;
        let node = access.node_url(&http).await;
        let url = format!("{node}/v1{}", id.path(PictureSize::Small));
        let answer = http.get(url).bearer_auth(&access.token).send().await;
        let is_denied = answer.is_ok_and(|answer| answer.status() == 404);
        if !is_denied {
            return Ok(());
        }
    }
    Err(CommandFailure::Usage(format!("--picture: no region has {id}; name its file")).into())
}

pub(crate) fn read_file(path: &str) -> Result<Vec<u8>> {
    let mut bytes = Vec::new();
    std::fs::File::open(path)?.take(PICTURE_UPLOAD_MAX_BYTES as u64 + 1).read_to_end(&mut bytes)?;
    anyhow::ensure!(
        bytes.len() <= PICTURE_UPLOAD_MAX_BYTES,
        "is larger than {} MiB; save it in a smaller size",
        PICTURE_UPLOAD_MAX_BYTES >> 20
    );
    Ok(bytes)
}
