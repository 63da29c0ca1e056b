//! Asks the running shop for the type of its key.

use super::limits::SHOP_TIMEOUT_S;
use crate::{CommandContext, output};
use cluster::ClusterFile;
use cluster::shop_key::ShopKey;
use futures::future::join_all;
use std::time::Duration;

/// The costliest key that a region of the operator's profile shows.
pub(super) async fn costliest_key(context: &CommandContext) -> Option<ShopKey> {
    let profile = ClusterFile::read(&context.home).ok()?;
    let mut requests = Vec::new();
    for region in profile.regions.iter().filter(|it| it.public.starts_with("https://")) {
        requests.push(async move {
            let key = fetch_key(&region.public).await;
            if key.is_none() {
                output::note(format!("{} shows no known key: name it with --key", region.public));
            }
            key
        });
    }

    let keys = join_all(requests).await.into_iter().flatten();
    keys.max_by(|one, other| one.haproxy_extra_ms().total_cmp(&other.haproxy_extra_ms()))
}

async fn fetch_key(url: &str) -> Option<ShopKey> {
    let client =
        common::http_client::builder().timeout(Duration::from_secs(SHOP_TIMEOUT_S)).tls_info(true);
    ShopKey::shown_in(&client.build().ok()?.get(format!("{url}/healthz")).send().await.ok()?)
}
