//! A buyer far back in the queue, whose page reads the progress document from a real cache.

use serde_json::{Value, json};
use tests::buyer::fill_queue;
use tests::proxy::TestProxy;
use tests::raw_http::call;
use tests::wait_until;

use crate::purchases::join;
use crate::shop::TestShop;
use crate::web_phone::WebPhone;

const HAS_READ_PROGRESS: &str = "return performance.getEntriesByType('resource')
    .some(request => request.name.includes('/v1/queues/'))";
/// Whether the script of the page would leave out a poll.
const REPLACES_POLL: &str = "return queueWatch.replacesPoll()";

/// All others want another tier, so the hold comes while they are still ahead.
pub(crate) async fn wait_behind_a_cache(shop: &TestShop, phone: &mut WebPhone) {
    let (admin, token) = (shop.region.nodes[0].admin, shop.region.admin().unwrap().token);
    let operate = async |action: &str| {
        let path = format!("/v1/concerts/crowded/{action}");
        assert_eq!(call(admin, &token, "POST", &path, &Value::Null).await.status, 200);
    };
    shop.announce("crowded", "The Night Ferries", json!({})).await;
    operate("pause").await;
    fill_queue(shop.region.public(), "crowded", "standing").await;

    let cache = TestProxy::cache(shop.region.public()).await;
    phone.open(&format!("http://{}/concerts/crowded", cache.address)).await;
    join(phone, "Join the queue").await;
    for script in [HAS_READ_PROGRESS, REPLACES_POLL] {
        wait_until(script, async || phone.evaluate(script, vec![]).await == true).await;
    }
    phone.inspect("far-back").await;

    operate("resume").await;
    phone.wait_for_heading("2 tickets are yours until").await;
}
