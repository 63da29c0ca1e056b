//! Order links in clusters, whose nodes have no mail server.

use harness::TestCluster;
use harness::cluster::secrets::read_master_keys;
use region_api::ReservationId;
use region_api::order_link::OrderKey;
use tests::raw_http::ask;

const ADDRESS: &str = "ann@example.org";

/// Gives an order an address, and returns the link that its mails would have.
pub(crate) async fn give_link(cluster: &TestCluster, at: usize, signed_id: &str) -> String {
    let id = ReservationId::parse_unverified(signed_id).unwrap();
    let give =
        "INSERT INTO contact (concert_id, entry, user_hash, signed_id, name, email, language)
                SELECT concert_id, entry, user_hash, $2, '', $3, 'en' FROM reservation
                WHERE user_hash = $1";
    let sql = cluster.sql(at).await.unwrap();
    assert_eq!(sql.execute(give, &[&id.user.to_uuid(), &signed_id, &ADDRESS]).await.unwrap(), 1);

    let keys = read_master_keys(cluster.cluster_file().required_master_keys_file().unwrap());
    let key = OrderKey::new(&keys.unwrap().rings()[&id.region], signed_id, ADDRESS).unwrap();
    format!("/r/{signed_id}?{}", key.to_parameter())
}

/// How many codes a link shows to a browser without a session.
pub(crate) async fn count_codes(cluster: &TestCluster, at: usize, link: &str) -> usize {
    let page = ask(cluster.regions[at].node.public, "GET", link, &[], b"").await;
    page.text().matches("class=\"qr\"").count()
}
