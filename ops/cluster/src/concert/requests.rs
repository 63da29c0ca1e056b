//! Lists the arbiters' concerts, and uploads pictures.

use crate::arbiter_client::ArbiterClient;
use crate::client::AdminAccess;
use crate::{ClusterFile, RegionAccess};
use anyhow::Result;
use arbiter_api::limits::CONCERTS_LISTED_MAX;
use arbiter_api::{ConcertOrder, ConcertQuery, ReplicatedConcerts};
use region_api::picture::StoredPicture;

/// Time to send the largest picture at 1 Mbit/s, and to convert it.
const UPLOAD_TIMEOUT: std::time::Duration = std::time::Duration::from_mins(2);

/// Reads pages of the arbiters' list until there are `count` concerts or no more.
pub async fn fetch_orders(
    arbiters: &ArbiterClient,
    mut query: ConcertQuery,
    count: usize,
) -> Result<Vec<ConcertOrder>> {
    let mut orders = Vec::new();
    loop {
        query.limit = Some(CONCERTS_LISTED_MAX.min(count - orders.len()));
        let path = format!("/v1/concerts?{}", serde_urlencoded::to_string(&query)?);
        let page: ReplicatedConcerts = arbiters.get(&path).await?;
        orders.extend(page.concerts);
        query.after = page.next;
        if query.after.is_none() || orders.len() >= count {
            return Ok(orders);
        }
    }
}

/// Uploads a file to this region.
pub async fn send_picture(
    cluster: &ClusterFile,
    region: &RegionAccess,
    file: Vec<u8>,
) -> Result<StoredPicture> {
    let access = AdminAccess::of(region)?;
    let request = cluster.http()?.post(format!("{}/v1/pictures", access.url));
    access.fetch_json(request.bearer_auth(&access.token).timeout(UPLOAD_TIMEOUT).body(file)).await
}
