//! Refunds of an amount, which leave the tickets valid.

use super::money_property::read_books;
use super::payment_region::{PRICE, PaymentRegion};
use documents::order_state::RefundPayout::Sent;
use orders::history::order_state;
use orders::payments::refunds::sql::amount_refund::AmountRefundError::{
    OtherRequest, Refunded, RefundedOutside, TooMuch, UnknownTicket,
};
use verify::payments::invariant_payments;
use verify::problems::ProblemList;

#[tokio::test]
async fn an_amount_goes_back_once_and_later_refunds_give_only_the_rest() {
    let region = PaymentRegion::new(3).await;
    region.set_vat_rate().await;
    let order = region.buy(3).await;
    for is_new in [true, false] {
        let refund = order.refund_amount(1, 900, None).await.unwrap();
        assert_eq!((refund.commit_seq.is_some(), refund.tickets), (is_new, 3));
    }
    order.expect(3, 900, &[]).await;
    region.issue_invoices().await;

    order.return_ticket(2).await;
    order.expect(2, PRICE + 600, &[]).await;
    region.issue_invoices().await;
    assert_eq!(region.documented(order.entry).await, [3 * PRICE, -900, 300 - PRICE]);
    let ticket = region.sql.query_one("SELECT ticket_id FROM ticket LIMIT 1", &[]).await.unwrap();
    let state = order_state::load(&region.db, &[ticket.get(0)]).await.unwrap();
    let part = &state.parts[0].refund;
    assert_eq!((part.numbers.as_slice(), part.payout), ([1, 3].as_slice(), Sent(900)));
    assert_eq!(state.refunds[0].payout, Sent(PRICE - 300));

    let refused = async |id, amount, number: u16| {
        order.refund_amount(id, amount, Some(vec![number])).await.unwrap_err()
    };
    assert!(matches!(refused(1, 800, 1).await, OtherRequest(earlier) if earlier.amount == 900));
    assert!(matches!(refused(2, PRICE, 1).await, TooMuch(left) if left.amount == PRICE - 300));
    assert!(matches!(refused(2, 1, 2).await, Refunded(2)));
    assert!(matches!(refused(2, 1, 4).await, UnknownTicket(4)));

    // Tickets stay valid even if nothing is left of their price.
    order.refund_amount(2, 2 * PRICE - 600, None).await.unwrap();
    order.expect(2, 3 * PRICE, &[]).await;
    region.cancel_concert().await;
    order.expect(0, 3 * PRICE, &[]).await;
}

#[tokio::test]
async fn an_amount_that_a_refund_in_the_dashboard_would_swallow_is_refused() {
    let region = PaymentRegion::new(1).await;
    let order = region.buy(1).await;
    order.then("refund?amount=500").await;
    region.wait_until_true("SELECT count(*) = 1 FROM reversal").await;
    assert!(matches!(order.refund_amount(1, 300, None).await, Err(RefundedOutside)));
}

#[tokio::test]
async fn a_restored_database_finds_an_amount_at_the_provider_and_does_not_repeat_it() {
    let region = PaymentRegion::new(2).await;
    let order = region.buy(2).await;
    order.refund_amount(1, 900, None).await.unwrap();
    order.expect(2, 900, &[]).await;
    let forget = "DELETE FROM refund; DELETE FROM reversal; UPDATE reservation SET lines = NULL";
    region.sql.batch_execute(forget).await.unwrap();

    inventory::fencing::restore_search::begin(&region.db).await.unwrap();
    region.wait_until_true("SELECT count(done_at) = 1 FROM refund").await;
    assert_eq!(order.refund_amount(1, 900, None).await.unwrap().commit_seq, None);
    order.return_ticket(1).await;
    order.expect(1, PRICE + 450, &[]).await;

    let mut problems = ProblemList::default();
    invariant_payments(&read_books(&region).await, &mut problems);
    assert_eq!(problems.into_problems().len(), 0);
}
