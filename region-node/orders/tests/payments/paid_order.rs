//! A paid order in a [`PaymentRegion`], for tests of its refunds and disputes.

use super::payment_region::{LONG_HOLD_MS, PaymentRegion};
use orders::payments::refunds::sql::amount_refund::{
    AmountRefundError, RefundedAmount, refund_amount,
};
use orders::payments::refunds::sql::manual_refund::{RefundRequester, refund_order};
use orders::payments::refunds::sql::open_refunds::{self, FailedRefundDecision};
use region_api::payment_provider::reversals::StripeReversal;
use region_api::wire::RefundAmountRequest;
use region_api::wire::reversal::{OpenRefund, OpenRefundStatus, PaymentReversal, ReversalSums};
use region_api::{Currency, Entry, Money};
use serde_json::Value;
use tests::wait_until;
use uuid::Uuid;

pub(super) struct PaidOrder<'a> {
    region: &'a PaymentRegion,
    pub(super) entry: Entry,
    pub(super) intent: String,
}

impl PaymentRegion {
    /// Holds and pays tickets, without waiting for their sale.
    pub(super) async fn pay_order(&self, quantity: i16) -> PaidOrder<'_> {
        self.pay_hold(self.hold(quantity, LONG_HOLD_MS).await).await
    }

    /// Pays a hold, without waiting for its sale.
    pub(super) async fn pay_hold(&self, entry: Entry) -> PaidOrder<'_> {
        let started = self.start_payment(entry).await;
        assert_eq!(self.pay(&started, "pm_card_visa").await, 200);
        PaidOrder { region: self, entry, intent: started.intent }
    }

    pub(super) async fn buy(&self, quantity: i16) -> PaidOrder<'_> {
        let order = self.pay_order(quantity).await;
        self.wait_for_state(order.entry, "sold").await;
        order
    }

    pub(super) async fn cancel_concert(&self) {
        let cancel = "UPDATE concert SET cancelled_at = now(), voiding_due_at = now()";
        self.sql.execute(cancel, &[]).await.unwrap();
    }

    async fn get_from_provider(&self, path: &str, token: &str) -> Value {
        let answer = self.http.get(format!("{}{path}", self.url)).bearer_auth(token).send().await;
        answer.unwrap().error_for_status().unwrap().json().await.unwrap()
    }

    /// Waits until only the provider, a bank or an operator can change anything.
    pub(super) async fn wait_until_quiet(&self) {
        let work = "SELECT (SELECT count(*) FROM webhook_event WHERE processed_at IS NULL)
            + (SELECT count(*) FROM refund WHERE done_at IS NULL AND status = 'unsent')
            + (SELECT count(voiding_due_at) FROM concert)";
        let webhooks = async || self.get_from_provider("/control/webhooks", "control").await;
        wait_until("events are applied and refunds are sent", async || {
            let before = webhooks().await;
            before["pending"] == 0
                && self.query_number(work).await == 0
                && webhooks().await == before
        })
        .await;
    }

    pub(super) async fn open_refunds(&self) -> Vec<OpenRefund> {
        open_refunds::list(&self.db, false, Uuid::nil()).await.unwrap().refunds
    }

    /// Returns whether the refund had failed.
    pub(super) async fn decide(&self, refund: Uuid, decision: FailedRefundDecision<'_>) -> bool {
        open_refunds::decide(&self.db, refund, decision, "ann").await.unwrap()
    }
}

impl PaidOrder<'_> {
    /// Refunds a ticket, if the order still has it.
    pub(super) async fn return_ticket(&self, number: u16) {
        let PaymentRegion { db, concert_id, context, .. } = self.region;
        let by = RefundRequester::Operator { name: "ann", why: "ill", numbers: Some(&[number]) };
        refund_order(db, *concert_id, self.entry.to_i64(), by, &**context).await.unwrap();
    }

    /// Refunds an amount for the tickets with these numbers, or for all.
    pub(super) async fn refund_amount(
        &self,
        request_id: u128,
        amount: i64,
        ticket_numbers: Option<Vec<u16>>,
    ) -> Result<RefundedAmount, AmountRefundError> {
        let PaymentRegion { db, concert_id, context, .. } = self.region;
        let request = RefundAmountRequest {
            request_id: Uuid::from_u128(request_id),
            entry: self.entry.to_i64(),
            ticket_numbers,
            amount: Money { amount, currency: Currency::new("EUR").unwrap() },
            reason: "rain".to_owned(),
        };
        refund_amount(db, *concert_id, &request, "ann", &**context).await
    }

    /// Changes the payment at the provider. Returns whether its state allowed that.
    pub(super) async fn try_action(&self, action: &str) -> bool {
        let url = format!("{}/control/payments/{}/{action}", self.region.url, self.intent);
        self.region.http.post(url).bearer_auth("control").send().await.unwrap().status() == 200
    }

    /// Changes the payment at the provider, after the region has dealt with everything before.
    pub(super) async fn then(&self, action: &str) {
        self.region.wait_until_quiet().await;
        assert!(self.try_action(action).await, "{action}");
    }

    /// Its refunds and disputes at the provider.
    pub(super) async fn reversals(&self) -> Vec<PaymentReversal> {
        let mut all = Vec::new();
        for objects in ["refunds", "disputes"] {
            let path = format!("/v1/{objects}?limit=100&payment_intent={}", self.intent);
            let listed = self.region.get_from_provider(&path, "sk_test").await["data"].take();
            let listed: Vec<StripeReversal> = serde_json::from_value(listed).unwrap();
            all.extend(listed.into_iter().filter_map(StripeReversal::into_reversal));
        }
        all
    }

    pub(super) async fn count_tickets(&self, condition: &str) -> i64 {
        let entry = self.entry.to_i64();
        let count = format!("SELECT count(*) FROM ticket WHERE entry = {entry} AND {condition}");
        self.region.query_number(&count).await
    }

    /// Expects the tickets that are not void, the refunded money that has arrived, and the open
    /// refunds.
    pub(super) async fn expect(
        &self,
        tickets: i64,
        arrived: i64,
        open: &[(OpenRefundStatus, i64)],
    ) {
        self.region.wait_until_quiet().await;
        let refunds = self.region.open_refunds().await.into_iter();
        let refunds = refunds.filter(|refund| refund.intent == self.intent);
        let refunds: Vec<_> = refunds.map(|refund| (refund.status, refund.owed.amount)).collect();
        let reversals = self.reversals().await;
        let refunded = ReversalSums::of(&reversals).refunded;
        let found = (self.count_tickets("status <> 'void'").await, refunded, refunds.as_slice());
        assert_eq!(found, (tickets, arrived, open), "{reversals:#?}");
    }
}
