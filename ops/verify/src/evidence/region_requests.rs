//! Requests to the operators' port of a region.

use crate::StageSource;
use anyhow::{Context as _, Result};
use cluster::client::AdminAccess;
use region_api::ConcertName;
use region_api::wire::ConcertList;
use region_api::wire::settlement::SettlementStage;
use std::collections::BTreeSet;

pub(super) async fn list_concerts(
    http: &reqwest::Client,
    access: &AdminAccess,
    only: &BTreeSet<ConcertName>,
) -> Result<Vec<ConcertName>> {
    if !only.is_empty() {
        let names: Vec<ConcertName> = only.iter().cloned().collect();
        let known = StageSource::Region(http, access).status(&names).await?.into_iter();
        let known = known.filter(|status| status.stage < SettlementStage::Archived);
        return Ok(known.map(|status| status.concert).collect());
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
    access.fetch_json(request).await.with_context(|| format!("asking region {}", access.region))
}
