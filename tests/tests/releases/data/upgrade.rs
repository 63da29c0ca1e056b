//! The current programs take over the sale in a release's data set.

use super::sale::{EAST, SavedOrder, SavedOrders, WEST};
use super::stored_cluster::StoredCluster;
use crate::release::Release;
use serde_json::json;
use std::time::Duration;
use tests::buyer::reservation;
use tests::{raw_http, wait_until};

pub(super) async fn check(release: &Release) {
    let mut cluster = StoredCluster::open(release).await;
    let mut orders = SavedOrders::read(&cluster);

    buyers_find_their_orders(&cluster, &orders).await;
    the_door_knows_the_tickets(&cluster, &orders).await;
    the_archive_verifies(&cluster, &orders.archived).await;
    the_sale_goes_on(&cluster, &mut orders).await;
    if let Some(features) = &orders.features {
        features.check(&cluster).await;
    }
    if let Some(programme) = &mut orders.programme {
        programme.check(&cluster).await;
    }
    if let Some(office) = &orders.office {
        office.check(&cluster).await;
    }
    the_books_verify(&cluster).await;

    the_backup_restores(&mut cluster, &orders).await;
    the_books_verify(&cluster).await;
}

async fn buyers_find_their_orders(cluster: &StoredCluster, orders: &SavedOrders) {
    for (order, status) in [
        (&orders.queued, "queued"),
        (&orders.held, "held"),
        (&orders.paid, "sold"),
        (&orders.paid_in_west, "sold"),
        (&orders.refunded, "refunded"),
        (&orders.used, "sold"),
    ] {
        let found = order.buyer(cluster).poll(&order.reservation).await.json();
        assert_eq!(found["status"], status, "{found}");
        if status == "sold" {
            assert_eq!(found["tickets"], json!(order.tickets));
        }
    }

    let (order, buyer) = (&orders.queued, orders.queued.buyer(cluster));
    let repeated = buyer.ask_for("spring", "A", order.request_id, 2).await;
    assert_eq!(reservation(&repeated), order.reservation, "a repeated join keeps its place");

    let origin = format!("http://{}", buyer.address);
    let headers = [("cookie", order.recovery_cookie.as_str()), ("origin", origin.as_str())];
    let session = raw_http::ask(buyer.address, "POST", "/v1/session", &headers, b"{}").await.json();
    assert_eq!(session["user_id"], order.user_id, "a guest is recognised: {session}");
}

async fn the_door_knows_the_tickets(cluster: &StoredCluster, orders: &SavedOrders) {
    assert_admitted(cluster, &orders.paid).await;
    let used = orders.used.show_at_door(cluster).await;
    assert!(used["first_use"] == false && used["first_used_at"].is_string(), "{used}");
    let refunded = orders.refunded.show_at_door(cluster).await;
    assert!(refunded["valid"] == false && refunded["reason"] == "void", "{refunded}");

    let code = &orders.paid_in_west.codes[0];
    cluster.ops(&format!("ticket check '{code}' --key test-keys/ticket-public-keys.pem")).await;
}

pub(super) async fn assert_admitted(cluster: &StoredCluster, order: &SavedOrder) {
    let verdict = order.show_at_door(cluster).await;
    assert!(verdict["valid"] == true && verdict["first_use"] == true, "{verdict}");
}

async fn the_archive_verifies(cluster: &StoredCluster, order: &SavedOrder) {
    let verify = "verify --archive archives/past.archive --public-key archive-key.pem";
    let verdict = cluster.ops(verify).await;
    assert!(verdict["ok"] == true && verdict["account"]["tickets_sold"] == 2, "{verdict}");
    let found = cluster.ops(&format!("concert find-payment {}", order.payment["intent"])).await;
    assert_eq!(found["concert"], "past");
}

async fn the_sale_goes_on(cluster: &StoredCluster, orders: &mut SavedOrders) {
    cluster.ops("concert resume spring").await;
    orders.held.pay(cluster).await;
    orders.queued.complete(cluster).await;
    orders.paid_in_west.refund(cluster).await;
    let (in_east, in_west) = tokio::join!(
        SavedOrder::buy(cluster, EAST, "spring"),
        SavedOrder::buy(cluster, WEST, "spring")
    );
    for order in [&orders.held, &orders.queued, &in_east, &in_west] {
        assert_admitted(cluster, order).await;
    }
}

/// An audit proves less while tickets move between regions. No audit may find a problem.
async fn the_books_verify(cluster: &StoredCluster) {
    cluster.servers.wait_until_settled(Duration::from_mins(1)).await.unwrap();
    wait_until("an audit finds the books at rest", async || {
        let verdict = cluster.ops("verify").await;
        assert_eq!(verdict["ok"], true, "{verdict}");
        verdict["looked_at"]["at_rest"] == true
    })
    .await;
    wait_until("the arbiter counts four old and four new orders of two tickets", async || {
        let quota = cluster.servers.quota("spring").await.unwrap();
        quota.tiers[0].regions.values().map(|region| region.sold.get()).sum::<u64>() == 16
    })
    .await;
}

async fn the_backup_restores(cluster: &mut StoredCluster, orders: &SavedOrders) {
    cluster.servers.arbiters[0].stop();
    cluster.servers.restore_arbiters(&cluster.home.join("arbiter-backup.json"), 0).unwrap();
    cluster.servers.wait_until_arbiters_ready().await.unwrap();
    if let Some(features) = &orders.features {
        features.check_restored(cluster).await;
    }
    if let Some(programme) = &orders.programme {
        programme.check_definitions(cluster).await;
    }
    let arbiter = cluster.servers.operator().unwrap();
    wait_until("both regions have registered again", async || {
        arbiter.get::<arbiter_api::ClusterView>("/v1/cluster").await.unwrap().awaited.is_none()
    })
    .await;
    if let Some(office) = &orders.office {
        office.check_arbiter(cluster).await;
    }
}
