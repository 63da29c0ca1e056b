//! Corrections of invoices, and the refunds before and after them.

use super::invoices::{audit_invoices, seller};
use super::money_property::read_books;
use super::payment_region::{PRICE, PaymentRegion};
use futures::future::join_all;
use orders::invoices::correction::{CorrectionError, Corrector, correct};
use region_api::Entry;
use region_api::wire::InvoiceCorrection;
use serde_json::{Value, json};
use std::assert_matches;
use store::concerts::concert_lock::NoFencing;
use store::db::DbError;

impl PaymentRegion {
    /// Returns the number of new documents.
    pub(super) async fn correct_invoice(
        &self,
        entry: Entry,
        mut changes: Value,
    ) -> Result<usize, CorrectionError> {
        changes["reason"] = json!("a mistake");
        let changes: InvoiceCorrection = serde_json::from_value(changes).unwrap();
        let (entry, by, seller) = (entry.to_i64(), Corrector::Operator("ann"), seller());
        let done = correct(&self.db, self.concert_id, entry, &changes, by, &seller, &NoFencing);
        Ok(done.await?.issued.len())
    }

    /// One field of all documents, in the order of their numbers. Commas separate the parts of
    /// `path`.
    async fn invoice_field(&self, path: &str) -> Value {
        let select = "SELECT jsonb_agg(document #> string_to_array($1, ',') ORDER BY position)
                      FROM invoice";
        self.sql.query_one(select, &[&path]).await.unwrap().get(0)
    }
}

#[tokio::test]
async fn a_correction_replaces_the_rest_of_an_invoice_once_and_later_refunds_follow_it() {
    let region = PaymentRegion::new(10).await;
    region.set_vat_rate().await;
    let order = region.buy(3).await;
    region.issue_invoices().await;
    order.return_ticket(1).await;
    region.wait_until_quiet().await;
    order.then("refund?amount=700").await;
    region.wait_until_quiet().await;

    let half_address = region.correct_invoice(order.entry, json!({"name": "Ebb"})).await;
    assert_eq!(half_address.unwrap_err().to_string(), "address: must not be empty");
    let changes = json!({"name": "Ebb", "address": "Quay 2", "country": "nl", "vat_rate": 7});
    let at_once = join_all([(); 3].map(|()| region.correct_invoice(order.entry, changes.clone())));
    let issued: usize = at_once.await.into_iter().map(Result::unwrap).sum();
    assert_eq!(issued, 4, "two due credit notes and one correction");
    let audited = "SELECT count(*) FROM operator_action WHERE action = 'correct invoice'";
    assert_eq!(region.query_number(audited).await, 1);

    region.cancel_concert().await;
    region.wait_until_quiet().await;
    region.issue_invoices().await;
    let rest = 2 * PRICE - 700;
    assert_eq!(region.documented(order.entry).await, [3 * PRICE, -PRICE, -700, -rest, rest, -rest]);
    assert_eq!(region.invoice_field("tax").await, json!([2_395, 798, 112, 1_485, 608, 608]));
    let countries = region.invoice_field("buyer,country").await;
    assert_eq!(countries, json!([null, null, null, null, "NL", "NL"]));
    let numbers = region.invoice_field("number").await;
    let (old, new) = (&numbers[0], &numbers[4]);
    assert_eq!(region.invoice_field("corrects").await, json!([null, old, old, old, old, new]));
    assert_eq!(audit_invoices(&read_books(&region).await), [""; 0]);

    let too_late = region.correct_invoice(order.entry, json!({"vat_rate": 19})).await;
    assert_matches!(too_late, Err(CorrectionError::FullyCredited));
    let by_older_node = "
        INSERT INTO invoice (series, position, concert_id, entry, ordinal, document)
        SELECT series, 7, concert_id, entry, 7, document FROM invoice WHERE ordinal = 2";
    let error = region.sql.batch_execute(by_older_node).await.unwrap_err();
    assert!(error.as_db_error().unwrap().message().contains("has replaced this invoice"));
}

#[tokio::test]
async fn a_correction_before_the_first_invoice_changes_that_one_instead_of_replacing_it() {
    let region = PaymentRegion::new(10).await;
    region.set_vat_rate().await;
    let order = region.buy(3).await;
    order.return_ticket(1).await;
    region.wait_until_quiet().await;

    let changes = json!({"name": "Ebb", "address": "Quay 2", "vat_rate": 7});
    assert_eq!(region.correct_invoice(order.entry, changes).await.unwrap(), 2);
    region.issue_invoices().await;
    assert_eq!(region.documented(order.entry).await, [3 * PRICE, -PRICE]);
    assert_eq!(region.invoice_field("buyer,name").await, json!(["Ebb", "Ebb"]));
    assert_eq!(region.invoice_field("vat_rate").await, json!([7, 7]));
    assert_eq!(audit_invoices(&read_books(&region).await), [""; 0]);
}

#[tokio::test]
async fn a_late_rate_gives_a_first_invoice_with_the_concert_s_number_and_exemption() {
    let region = PaymentRegion::new(10).await;
    let order = region.buy(2).await;
    let refresh = async || region.correct_invoice(order.entry, json!({})).await;
    assert!(matches!(refresh().await, Err(CorrectionError::NoRate)));

    let exempt = r#"UPDATE concert SET vat_rate = 0,
        settings = '{"vat_id": "AT2", "vat_exemption": "Culture"}'"#;
    region.sql.batch_execute(exempt).await.unwrap();
    assert_eq!([refresh().await.unwrap(), refresh().await.unwrap()], [1, 0]);
    let other = r#"UPDATE concert SET settings = '{"vat_exemption": "Art"}'"#;
    region.sql.batch_execute(other).await.unwrap();
    order.return_ticket(2).await;
    region.wait_until_quiet().await;
    region.issue_invoices().await;
    assert_eq!(refresh().await.unwrap(), 2);
    assert_eq!(audit_invoices(&read_books(&region).await), [""; 0]);

    let archive = "UPDATE concert SET archived_at = now(); DELETE FROM concert_lock";
    region.sql.batch_execute(archive).await.unwrap();
    assert_eq!(region.correct_invoice(order.entry, json!({"vat_rate": 25})).await.unwrap(), 2);
    for (path, expected) in [
        ("seller,vat_id", json!(["AT2", "AT2", "AT2", "DE1", "DE1", "DE1"])),
        ("vat_exemption", json!(["Culture", "Culture", "Culture", "Art", "Art", null])),
        ("tax", json!([0, 0, 0, 0, 0, PRICE / 5])),
    ] {
        assert_eq!(region.invoice_field(path).await, expected, "{path}");
    }

    let replaced =
        "UPDATE region SET registered_incarnation = 1, epoch = 1, registered_identity = 'x'";
    region.sql.batch_execute(replaced).await.unwrap();
    assert!(matches!(refresh().await, Err(CorrectionError::Db(DbError::Unregistered))));
}
