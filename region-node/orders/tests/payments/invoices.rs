//! Invoices and credit notes: their numbers, their money, and the audit of both.

use super::money_property::read_books;
use super::payment_region::{PRICE, PaymentRegion};
use futures::future::join_all;
use orders::invoices::billing_address;
use orders::invoices::numbering::issue_batch;
use region_api::wire::InvoiceSeller;
use serde_json::{Value, json};
use std::assert_matches;
use store::concerts::concert_lock::{self, FencingSource, FencingToken, NoFencing};
use store::db::DbError;
use tests::wait_until;
use verify::concert_books::ConcertBooks;
use verify::invoices::{invariant_invoice_numbers, invariant_invoices};
use verify::problems::ProblemList;

/// A node that knows this from outside the database.
struct NodeWith(FencingToken);

impl FencingSource for NodeWith {
    fn fencing_token(&self, _: i32) -> FencingToken {
        self.0
    }
}

pub(super) fn seller() -> InvoiceSeller {
    let (vat_id, time_zone) = (Some("DE1".into()), "Europe/Berlin".parse().ok());
    InvoiceSeller {
        name: "Tide".into(),
        address: "Quay 1".into(),
        vat_id,
        time_zone,
        country: None,
    }
}

impl PaymentRegion {
    pub(super) async fn set_vat_rate(&self) {
        self.sql.batch_execute("UPDATE concert SET vat_rate = 19").await.unwrap();
    }

    async fn issue_as(&self, node: &impl FencingSource) -> Result<u64, DbError> {
        issue_batch(&self.db, self.concert_id, &seller(), node).await
    }

    /// Issues all that is due, with three tasks at once.
    pub(super) async fn issue_invoices(&self) {
        wait_until("no order is due", async || {
            for batch in join_all([(); 3].map(|()| self.issue_as(&NoFencing))).await {
                batch.unwrap();
            }
            self.query_number("SELECT count(*) FROM invoice_due").await == 0
        })
        .await;
    }

    /// The amounts of an order's documents, those of credit notes negative.
    pub(super) async fn documented(&self, entry: region_api::Entry) -> Vec<i64> {
        let select = "SELECT (document -> 'amount')::bigint, document ->> 'kind' = 'invoice'
                      FROM invoice WHERE entry = $1 ORDER BY ordinal";
        let rows = self.sql.query(select, &[&entry.to_i64()]).await.unwrap();
        rows.iter().map(|row| row.get::<_, i64>(0) * if row.get(1) { 1 } else { -1 }).collect()
    }
}

/// The problems that the audit finds with invoices.
pub(super) fn audit_invoices(books: &ConcertBooks) -> Vec<String> {
    let mut problems = ProblemList::default();
    invariant_invoices(books, &mut problems);
    invariant_invoice_numbers(std::slice::from_ref(books), &mut problems);
    problems.into_problems().into_iter().map(|problem| problem.detail).collect()
}

#[tokio::test]
async fn money_gets_its_credit_note_when_it_is_certain_to_go_back() {
    let region = PaymentRegion::new(10).await;
    let untaxed = region.buy(1).await;
    region.set_vat_rate().await;
    let (order, disputed) = (region.buy(3).await, region.buy(1).await);
    let documented = async |entry| {
        region.wait_until_quiet().await;
        region.issue_invoices().await;
        region.documented(entry).await
    };

    region.faults(json!({"refunds_pending": true})).await;
    order.then("refund?amount=700").await;
    assert_eq!(documented(order.entry).await, [3 * PRICE], "the seller may still withdraw it");
    order.then("refund-succeeded").await;
    assert_eq!(documented(order.entry).await, [3 * PRICE, -700]);
    order.return_ticket(2).await;
    assert_eq!(documented(order.entry).await, [3 * PRICE, -700, 700 - PRICE]);
    order.then("refund-failed").await;
    assert_eq!(documented(order.entry).await.len(), 3, "a failed refund is still owed");

    disputed.then("dispute").await;
    assert_eq!(documented(disputed.entry).await, [PRICE]);
    disputed.then("dispute-lost").await;
    assert_eq!(documented(disputed.entry).await, [PRICE, -PRICE]);

    region.cancel_concert().await;
    assert_eq!(documented(order.entry).await, [3 * PRICE, -700, 700 - PRICE, -2 * PRICE]);
    assert!(documented(untaxed.entry).await.is_empty(), "it was sold without a rate");
    assert_eq!(audit_invoices(&read_books(&region).await), [""; 0]);

    // A late change meets the deletion of an archived concert.
    let deletion = "UPDATE concert SET archived_at = now(); DELETE FROM reversal;
                    DELETE FROM ticket; UPDATE reservation SET state = state";
    region.sql.batch_execute(deletion).await.unwrap();
    region.issue_invoices().await;
    assert_eq!(region.documented(order.entry).await.len(), 4);

    for change in ["UPDATE invoice SET entry = 0", "DELETE FROM invoice", "TRUNCATE invoice"] {
        let error = region.sql.batch_execute(change).await.unwrap_err();
        assert_eq!(error.as_db_error().unwrap().message(), "invoice is append-only");
    }
}

#[tokio::test]
async fn a_fenced_database_numbers_nothing_and_no_copy_continues_a_series() {
    let region = PaymentRegion::new(10).await;
    region.set_vat_rate().await;
    let series = async || {
        let select = "SELECT count(DISTINCT series), count(*) FROM invoice";
        let row = region.sql.query_one(select, &[]).await.unwrap();
        [0, 1].map(|column| row.get::<_, i64>(column))
    };
    for _ in 0..2 {
        region.buy(1).await;
        region.issue_invoices().await;
    }
    assert_eq!(series().await, [1, 2]);

    region.buy(1).await;
    let older_copy = region.issue_as(&NodeWith(FencingToken { commit_seq: 99, epoch: None })).await;
    assert_matches!(older_copy, Err(DbError::DatabaseRolledBack { .. }));
    let replaced = region.issue_as(&NodeWith(FencingToken { commit_seq: 0, epoch: Some(1) })).await;
    assert_matches!(replaced, Err(DbError::Unregistered));
    let halt = concert_lock::halt_unless_accepted(&region.db, region.concert_id, 99, "older copy");
    halt.await.unwrap();
    assert!(matches!(region.issue_as(&NoFencing).await, Err(DbError::Halted { .. })));
    assert_eq!(series().await, [1, 2]);
    concert_lock::accept(&region.db, &"demo".parse().unwrap(), 99, "ann").await.unwrap();
    region.issue_invoices().await;
    assert_eq!(series().await, [2, 3]);

    let other_identity = "UPDATE region SET copy_id = gen_random_uuid()";
    let registration =
        "UPDATE region SET registered_incarnation = 1, epoch = 1, registered_identity = 'x'";
    for (change, expected) in [(other_identity, [3, 4]), (registration, [4, 5])] {
        region.buy(1).await;
        region.sql.batch_execute(change).await.unwrap();
        region.issue_invoices().await;
        assert_eq!(series().await, expected, "{change}");
    }
    assert_eq!(audit_invoices(&read_books(&region).await), [""; 0]);
}

#[tokio::test]
async fn a_billing_address_is_removed_a_month_after_the_concert_unless_an_invoice_needs_it() {
    let region = PaymentRegion::new(1).await;
    region.set_vat_rate().await;
    region.buy(1).await;
    let give = r#"INSERT INTO billing_address
        SELECT concert_id, entry, user_hash, '{"name": "Ann", "address": "Quay 2"}'
        FROM reservation"#;
    region.sql.batch_execute(give).await.unwrap();
    let remove_after = async |days: i32| {
        let pass = "UPDATE concert SET starts_at = now() - make_interval(days => $1)";
        region.sql.execute(pass, &[&days]).await.unwrap();
        billing_address::remove_old(&region.db).await.unwrap()
    };

    assert_eq!(remove_after(31).await, 0);
    region.issue_invoices().await;
    assert_eq!([remove_after(29).await, remove_after(31).await], [0, 1]);
    let named = "SELECT count(*) FROM invoice WHERE document -> 'buyer' ->> 'name' = 'Ann'";
    assert_eq!(region.query_number(named).await, 1);
}

#[tokio::test]
async fn the_audit_finds_each_damage_and_tolerates_due_orders() {
    let region = PaymentRegion::new(10).await;
    region.set_vat_rate().await;
    region.buy(2).await.return_ticket(1).await;
    region.buy(1).await;
    let due = read_books(&region).await;
    assert_eq!((due.invoices.len(), audit_invoices(&due)), (0, vec![]));
    region.wait_until_quiet().await;
    region.issue_invoices().await;

    // The invoice and the credit note of the first order, then the invoice of the second.
    let books = json!(read_books(&region).await);
    let refund = json!([{"id": "re_1", "amount": 1, "status": "succeeded"}]);
    let audit = |books: Value| audit_invoices(&serde_json::from_value(books).unwrap()).join("; ");
    for (field, value, expected) in [
        ("/invoices/2/position_after", json!(9), "has a gap"),
        ("/invoices/1/position_before", json!(0), "has a gap"),
        ("/invoices/2/position", json!(1), "two documents"),
        ("/invoices/1/ordinal", json!(3), "missing document"),
        ("/invoices/0/tax", json!(1), "sum of its lines"),
        ("/invoices/2/vat_rate", json!(7), "wrong tax"),
        ("/invoices/2/entry", json!(5), "has no invoice"),
        ("/invoices/1/lines/0/ticket", json!(2), "[1] are refunded, but [2] credited"),
        ("/reservations/1/lines/0/amount", json!(1), "prices of its order"),
        ("/reservations/1/state", json!("held"), "no taxed sale"),
    ] {
        let mut damaged = books.clone();
        *damaged.pointer_mut(field).unwrap() = value;
        let found = audit(damaged);
        assert!(found.contains(expected), "{field}: {found}");
    }
    let mut refunded = books.clone();
    for payment in refunded["payments"].as_array_mut().unwrap() {
        payment["reversals"] = refund.clone();
    }
    assert!(audit(refunded).contains("but the seller keeps €49.99"));
    assert_eq!(audit(books), "");
}
