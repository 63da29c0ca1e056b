//! Tests of the stored revocations of sessions.

use harness::local::testing;
use inventory::catalog::revocations::sql as revocations;
use region_api::{KeyRing, Revocation, SignIns, UserId};
use store::clock::now_ms;

#[tokio::test]
async fn sign_outs_of_guests_do_not_displace_a_revocation_by_an_operator() {
    let database = testing::database().await.unwrap();
    let db = tests::region::connect(database.address()).await;
    db.migrate(&tests::region::east()).await.unwrap();
    let keys = KeyRing::new(&rand::random()).unwrap();
    let revoke = |ended| Revocation::new(&keys, &UserId::Guest([1; 16]), ended, now_ms());
    let by_operator = revoke(SignIns::Until(1));
    revocations::store_by_operator(&db, by_operator, &[], "ann").await.unwrap();
    revocations::store(&db, &[1, 2, 3].map(SignIns::At).map(revoke), &[]).await.unwrap();
    let loaded = revocations::since(&db, 0, 2).await.unwrap();
    assert!(loaded.iter().any(|(revocation, _)| revocation.user == by_operator.user));
    assert_eq!(loaded.len(), 3);
}
