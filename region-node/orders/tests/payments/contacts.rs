//! Tests of the addresses that buyers give and correct.

use super::payment_region::{ID_TEXT, LONG_HOLD_MS, PaymentRegion};
use futures::future::join_all;
use orders::back_office::address_correction::correct_address;
use orders::notifications::sql::contact::{self, GivenContact};
use orders::notifications::sql::contact_writer::ContactWriter;
use region_api::wire::Contact;
use region_api::{Entry, UserHash};
use store::concerts::concert_lock::FencingToken;
use store::db::EnabledChannels;
use uuid::Uuid;

#[tokio::test]
async fn first_contacts_share_a_commit_and_one_during_the_sale_gets_the_tickets() {
    let region = PaymentRegion::without_background(3, |_| {}).await;
    let channels = EnabledChannels { mail: true, webhook: false };
    let writer = ContactWriter::start(region.db.clone().with_notifications(channels));
    let give = async |(entry, user): (Entry, Uuid), email: &str| {
        let contact = Contact { name: "Kim".to_owned(), email: email.to_owned() };
        let given = GivenContact {
            concert_id: region.concert_id,
            entry,
            user: UserHash::from_uuid(user),
            signed_id: ID_TEXT,
            contact: &contact,
            language: "en",
        };
        assert!(writer.give(&given).await.unwrap());
    };
    let hold = async || {
        let user = Uuid::new_v4();
        (region.hold_for(user, 1, LONG_HOLD_MS).await, user)
    };

    let queued = (Entry::new(0, 1, 99).unwrap(), Uuid::new_v4());
    let buyers = [hold().await, hold().await, queued];
    join_all(buyers.map(|buyer| give(buyer, "kim@example.org"))).await;
    assert_eq!(region.query_number("SELECT count(*) FROM contact").await, 3);
    assert_eq!(region.query_number("SELECT count(DISTINCT xmin::text) FROM contact").await, 1);

    give(buyers[0], "new@example.org").await;
    assert_eq!(region.query_number("SELECT count(DISTINCT email) FROM contact").await, 2);

    let late = give(hold().await, "late@example.org");
    region.during_change("UPDATE reservation SET state = 'sold'", late).await;
    assert_eq!(region.query_number("SELECT count(*) FROM notification").await, 1);
}

#[tokio::test]
async fn two_simultaneous_corrections_to_one_address_replace_the_codes_once() {
    let (region, user) = (PaymentRegion::new(3).await, Uuid::new_v4());
    let entry = region.hold_for(user, 2, LONG_HOLD_MS).await;
    let [wrong, right] = ["kin@example.org", "kim@example.org"]
        .map(|email| Contact { name: "Kim".to_owned(), email: email.to_owned() });
    let mistyped = GivenContact {
        concert_id: region.concert_id,
        entry,
        user: UserHash::from_uuid(user),
        signed_id: ID_TEXT,
        contact: &wrong,
        language: "en",
    };
    assert!(contact::give(&region.db, &mistyped).await.unwrap());
    region.pay_hold(entry).await;
    region.wait_for_state(entry, "sold").await;

    let corrected = GivenContact { contact: &right, ..mistyped };
    let correct = || correct_address(&region.db, &corrected, FencingToken::default(), |_| false);
    let (first, second) = tokio::join!(correct(), correct());
    assert!(first.unwrap() && second.unwrap());
    assert_eq!(region.query_number("SELECT count(*) FROM ticket WHERE transfers = 1").await, 2);
}
