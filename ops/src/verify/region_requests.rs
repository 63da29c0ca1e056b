//! Requests to the operators' port of a region.

use anyhow::{Context as _, Result};
use harness::cluster::client::{self, AdminAccess};
use region_api::ConcertName;
use region_api::wire::{ConcertList, NodeStatus};

pub(super) async fn list_concerts(
    http: &reqwest::Client,
    access: &AdminAccess,
    only: Option<&ConcertName>,
) -> Result<Vec<ConcertName>> {
    if let Some(only) = only {
        let path = format!("/v1/status?concert={only}");
        let status: NodeStatus = get_from_region(http, access, &path).await?;
        return Ok(status.concerts.into_iter().map(|found| found.concert).collect());
    }
    let (mut names, mut after) = (Vec::new(), Some(String::new()));
    while let Some(place) = after {
        let path = format!("/v1/concerts?after={place}");
        let list: ConcertList = get_from_region(http, access, &path).await?;
        names.extend(list.concerts.into_iter().map(|concert| concert.concert));
        after = list.next;
    }
    names.sort();
    Ok(names)
}

pub(super) async fn get_from_region<T: serde::de::DeserializeOwned>(
    http: &reqwest::Client,
    access: &AdminAccess,
    path: &str,
) -> Result<T> {
    let request = http.get(format!("{}{path}", access.url)).bearer_auth(&access.token);
    client::fetch_json(request).await.with_context(|| format!("asking region {}", access.region))
}
