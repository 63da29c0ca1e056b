//! `--money-path`: takes one order through each way that money can go, side by side, and then
//! compares the books with the provider. It ends its dispute and its failed refund, so that they
//! raise no lasting alarm.
//!
//! The steps pass if:
//!
//! - `payer`: a person pays on the printed page, the webhook sells, and a wanted mail is accepted.
//! - `returns`: two tickets go back one by one, and webhooks confirm both refunds.
//! - `declined`, `authentication`: the card gets no ticket, and the hold stays.
//! - `race`: paying while the hold is cancelled ends with a ticket, a refund or no charge.
//! - `dispute`: the books show the dispute, and its end after it was accepted.
//! - `failed refund`: the books list the refund, which is then marked as paid.
//! - `saved card`: a customer and its page are created, a test card is attached and charged without
//!   the buyer, and the customer is deleted.

use crate::check::{CheckLine, NamedCheck};
use crate::limits::{BANK_TIMEOUT, MONEY_PATH_SALE_MS, PAYER_TIMEOUT, STEP_TIMEOUT};
use crate::mail::mail_tickets;
use crate::payment_pages::{read_payment, test_price};
use crate::purchase::WEBHOOK_FIX;
use crate::requests::{fetch, repeat, send};
use crate::test_concert::{TestConcert, TestedShop};
use crate::test_order::TestOrder;
use anyhow::{Context as _, Result, bail, ensure};
use cluster::ClusterFile;
use cluster::output;
use futures::future::join_all;
use operator::verify_command;
use region_api::ConcertName;
use region_api::wire::ReservationStatus;
use region_api::wire::reversal::OpenRefundList;
use region_api::wire::trials::{ProviderAnswer, TrialRequest};
use reqwest::Method;
use serde_json::{Value, json};
use std::time::Duration;
use uuid::Uuid;

const CHECK: &str = "money";

pub(crate) struct MoneyPath<'a> {
    pub(crate) shop: &'a TestedShop<'a>,
    /// With the written-off regions, which an audit needs too.
    pub(crate) whole_profile: &'a ClusterFile,
    pub(crate) waits_for_payer: bool,
    pub(crate) mail_to: Option<&'a str>,
    /// Whether each payment is read again at its end, with its refunds, disputes and events.
    pub(crate) saves_answers: bool,
}

/// The lines, and the provider's answers by step.
#[derive(Default)]
pub(crate) struct MoneyPathReport {
    pub(crate) lines: Vec<CheckLine>,
    pub(crate) answers: Vec<(&'static str, Vec<ProviderAnswer>)>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum MoneyStep {
    Payer,
    Returns,
    Declined,
    Authentication,
    Race,
    Dispute,
    FailedRefund,
    SavedCard,
}

/// Each step with its name, and the next thing to do if it fails.
const STEPS: [(MoneyStep, &str, &str); 8] = [
    (MoneyStep::Payer, "payer", WEBHOOK_FIX),
    (MoneyStep::Returns, "returns", "let the key write refunds, and select charge.refunded"),
    (MoneyStep::Declined, "declined", "select payment_intent.payment_failed at the endpoint"),
    (MoneyStep::Authentication, "authentication", "read the node's log"),
    (MoneyStep::Race, "race", "let the key write payment intents and refunds; read the node's log"),
    (MoneyStep::Dispute, "dispute", "let the key read disputes, and select their events"),
    (MoneyStep::FailedRefund, "failed refund", "select charge.refund.updated at the endpoint"),
    (MoneyStep::SavedCard, "saved card", "let the key write customers and payment methods"),
];

/// The order of one step.
struct StepOrder<'a> {
    check: NamedCheck<'static>,
    order: TestOrder<'a>,
    webhook_timeout: Duration,
    answers: Vec<ProviderAnswer>,
}

impl<'a> MoneyPath<'a> {
    pub(crate) async fn run(&self) -> MoneyPathReport {
        let prices = [test_price()];
        let concert = match TestConcert::create(self.shop, CHECK, &prices, MONEY_PATH_SALE_MS).await
        {
            Ok(concert) => concert,
            Err(failure) => return MoneyPathReport { lines: vec![failure], answers: Vec::new() },
        };
        let steps = STEPS.map(|(step, name, fix)| self.run_step(&concert, step, name, fix));
        let mut report = MoneyPathReport::default();
        for ((_, name, _), (line, answers)) in STEPS.into_iter().zip(join_all(steps).await) {
            report.lines.push(line);
            report.answers.push((name, answers));
        }

        if let Err(failure) = concert.cancel().await {
            report.lines.push(failure);
            return report;
        }
        let refunds = self.shop.nodes.iter().map(|node| concert.await_refunds(node, 0));
        report.lines.extend(join_all(refunds).await.into_iter().filter_map(Result::err));
        let (check, fix) = (NamedCheck(CHECK, "books"), "audit this concert again with --all");
        let audited = self.audit(check, &concert.name).await.context(concert.name);
        report.lines.push(audited.unwrap_or_else(|error| check.failed(error, fix)));
        report
    }

    async fn run_step(
        &self,
        concert: &TestConcert<'a>,
        step: MoneyStep,
        name: &'static str,
        fix: &str,
    ) -> (CheckLine, Vec<ProviderAnswer>) {
        let check = NamedCheck(CHECK, name);
        if step == MoneyStep::Payer && !self.waits_for_payer {
            return (check.skipped("--unattended"), Vec::new());
        }
        let address = self.shop.addresses().pop_first().unwrap_or_default();
        let quantity = if step == MoneyStep::Returns { 2 } else { 1 };
        let order = match TestOrder::hold(concert, address, test_price().currency, quantity).await {
            Ok(order) => order,
            Err(error) => return (check.failed(error, "read the node's log"), Vec::new()),
        };

        let webhook_timeout = self.shop.webhook_timeout;
        let mut run = StepOrder { check, order, webhook_timeout, answers: Vec::new() };
        let mut line = match step {
            MoneyStep::Payer => run.wait_for_payer(self.mail_to).await,
            MoneyStep::Returns => run.return_two_tickets().await,
            MoneyStep::Declined => run.be_declined().await,
            MoneyStep::Authentication => run.leave_authentication().await,
            MoneyStep::Race => run.pay_while_cancelling().await,
            MoneyStep::Dispute => run.be_disputed().await,
            MoneyStep::FailedRefund => run.see_refund_fail().await,
            MoneyStep::SavedCard => run.charge_saved_card().await,
        };
        if self.saves_answers {
            let read = run.read_related().await.context("reading the answers");
            line = line.and_then(|line| read.map(|()| line));
        }
        (line.unwrap_or_else(|error| check.failed(error, fix)), run.answers)
    }

    async fn audit(&self, check: NamedCheck<'_>, concert: &str) -> Result<CheckLine> {
        let name = Some(ConcertName::new(concert)?);
        let verdict = verify_command::audit_cluster(self.whole_profile, name, Vec::new()).await?;
        if let Some(problem) = verdict.problems.first() {
            bail!("{}: {}", problem.invariant, problem.detail);
        }
        Ok(match verdict.looked_at.provider_payments {
            Some(_) => check.ok(format!("the books of {concert} and the provider agree")),
            None => check.warning(
                format!("the books of {concert} are correct, but not compared with the provider"),
                "add `stripe` to cluster.json",
            ),
        })
    }
}

impl StepOrder<'_> {
    /// Stripe blocks scripts on its page: <https://docs.stripe.com/automated-testing>.
    async fn wait_for_payer(&mut self, mail_to: Option<&str>) -> Result<CheckLine> {
        let page = self.order.open_payment_page().await?;
        output::note(format!(
            "Pay on this page within {}, with the card 4242 4242 4242 4242. The shop will not show \
             you the order afterwards.\n{page}",
            humantime::format_duration(PAYER_TIMEOUT)
        ));
        let find_money = || async {
            let payment = self.read(&self.order.find_payment().await?).await?;
            ensure!(payment["status"] == "succeeded" || payment["payment_status"] == "paid");
            Ok(())
        };
        if repeat(PAYER_TIMEOUT, find_money).await.is_err() {
            return Ok(self.check.skipped("nobody has paid on the page"));
        }

        self.order.await_webhook(self.webhook_timeout, "succeeded").await?;
        self.order.await_tickets().await?;
        let sold = "a person has paid on the page, and the webhook has sold the ticket";
        let Some(to) = mail_to else { return Ok(self.check.ok(sold)) };
        Ok(match mail_tickets(&self.order, to).await {
            Ok(()) => self.check.ok(format!("{sold}; its mail is accepted")),
            Err(error) => self.check.failed(error, "see the check `mail`"),
        })
    }

    async fn return_two_tickets(&mut self) -> Result<CheckLine> {
        let tickets = self.buy("pm_card_visa").await?;
        ensure!(tickets.len() == 2, "the order has {} of two tickets", tickets.len());
        for (before, webhook) in ["refund_changed", "refunded"].into_iter().enumerate() {
            self.return_ticket(tickets[before]).await?;
            self.order.await_webhook(self.webhook_timeout, webhook).await?;
            let find_refund = || async {
                let confirmed = self.order.find_steps("refund.confirmed").await?.len();
                ensure!(confirmed > before, "the books have {confirmed} confirmed refunds");
                Ok(())
            };
            repeat(STEP_TIMEOUT, find_refund).await?;
        }
        Ok(self.check.ok("two tickets went back one by one, and webhooks confirm both refunds"))
    }

    async fn be_declined(&mut self) -> Result<CheckLine> {
        let answer = self.pay("pm_card_visa_chargeDeclined").await?;
        ensure!(answer["error"]["code"] == "card_declined", "the card was not declined");
        self.order.await_webhook(self.webhook_timeout, "failed").await?;
        self.require_hold().await?;
        Ok(self.check.ok("a declined card gets no ticket, and the hold stays"))
    }

    async fn leave_authentication(&mut self) -> Result<CheckLine> {
        let answer = self.pay("pm_card_authenticationRequired").await?;
        ensure!(answer["status"] == "requires_action", "the payment is {}", answer["status"]);
        self.require_hold().await?;
        Ok(self.check.ok("a payment that the bank asks about gets no ticket, and the hold stays"))
    }

    async fn pay_while_cancelling(&mut self) -> Result<CheckLine> {
        let payment = self.order.open_payment().await?;
        let cancel = send(self.order.request(Method::DELETE, ""));
        let pay = TrialRequest::Pay { payment: payment.clone(), card: "pm_card_visa".to_owned() };
        // The later of the two may be refused.
        let _ = tokio::join!(self.run_trial(pay), cancel);

        let find_end = || async {
            let (order, payment) = (self.order.read().await?, self.read(&payment).await?);
            let (status, charge) = (&payment["status"], &payment["latest_charge"]);
            match (order.status, order.tickets.len()) {
                (ReservationStatus::Sold, 1) if charge["amount_refunded"] == 0 => Ok("a ticket"),
                (ReservationStatus::Cancelled, 0) if status == "canceled" => Ok("no charge"),
                (ReservationStatus::Cancelled, 0) if charge["refunded"] == true => Ok("a refund"),
                (order, _) => bail!("the order is {order:?}, and its payment {status}"),
            }
        };
        let end = repeat(STEP_TIMEOUT, find_end).await?;
        Ok(self.check.ok(format!("paying while the hold is cancelled ends with {end}")))
    }

    async fn be_disputed(&mut self) -> Result<CheckLine> {
        self.pay("pm_card_createDispute").await?;
        self.order.await_step(BANK_TIMEOUT, "reversal.disputed", "").await?;
        let payment = self.order.find_payment().await?;
        if let Err(error) = self.run_trial(TrialRequest::CloseDisputes { payment }).await {
            let finding = format!("the books show the dispute, which stays open: {error:#}");
            return Ok(self.check.warning(finding, "accept it in the provider's dashboard"));
        }
        self.order.await_step(BANK_TIMEOUT, "reversal.dispute_lost", "").await?;
        Ok(self.check.ok("the books show the dispute, and then its end"))
    }

    async fn see_refund_fail(&mut self) -> Result<CheckLine> {
        let tickets = self.buy("pm_card_refundFail").await?;
        self.return_ticket(tickets[0]).await?;
        self.order.await_step(BANK_TIMEOUT, "reversal.failed", "").await?;

        let refund = repeat(STEP_TIMEOUT, || self.find_failed_refund()).await?;
        let path = format!("/v1/refunds/{refund}/paid");
        let request = self.order.node.port.request(Method::POST, &path);
        fetch::<Value>(request.json(&json!({"reason": "a test payment of doctor"}))).await?;
        Ok(self.check.ok("the books list a refund that has come back; it is now marked as paid"))
    }

    async fn find_failed_refund(&self) -> Result<Uuid> {
        let (payment, mut after) = (self.order.find_payment().await?, Uuid::nil());
        loop {
            let path = format!("/v1/refunds?failed=true&after={after}");
            let page: OpenRefundList =
                fetch(self.order.node.port.request(Method::GET, &path)).await?;
            if let Some(refund) = page.refunds.iter().find(|it| it.intent == payment) {
                return Ok(refund.id);
            }
            after = page.next.context("the list of failed refunds lacks it")?;
        }
    }

    async fn charge_saved_card(&mut self) -> Result<CheckLine> {
        self.run_trial(TrialRequest::SavedCard { price: test_price() }).await?;
        Ok(self.check.ok("a customer's page opens, and a saved card pays without its owner"))
    }

    async fn buy(&mut self, card: &str) -> Result<Vec<Uuid>> {
        self.pay(card).await?;
        self.order.await_tickets().await
    }

    async fn pay(&mut self, card: &str) -> Result<Value> {
        let payment = self.order.open_payment().await?;
        let paid = self.run_trial(TrialRequest::Pay { payment, card: card.to_owned() }).await;
        paid.with_context(|| format!("paying with {card}"))
    }

    async fn return_ticket(&self, ticket: Uuid) -> Result<()> {
        let request = self.order.request(Method::POST, "/refund");
        let returned = fetch::<Value>(request.json(&json!({"tickets": [ticket]}))).await;
        returned.map(drop).context("returning a ticket")
    }

    async fn require_hold(&self) -> Result<()> {
        let order = self.order.read().await?;
        let is_held = order.status == ReservationStatus::Held && order.tickets.is_empty();
        ensure!(is_held, "the unpaid order is {:?}", order.status);
        Ok(())
    }

    /// The provider's object of a payment. It is not among the saved answers.
    async fn read(&self, payment: &str) -> Result<Value> {
        let answer = read_payment(self.order.node, payment).await?.answers.pop();
        Ok(answer.context("no answer")?.body)
    }

    async fn read_related(&mut self) -> Result<()> {
        for opened in self.order.find_steps("payment.opened").await? {
            let payment = opened.split(' ').next().unwrap_or_default().to_owned();
            let trial = match payment.starts_with("pi_") {
                true => TrialRequest::ReadRelated { payment },
                false => TrialRequest::Read { payment },
            };
            self.run_trial(trial).await?;
        }
        Ok(())
    }

    /// Keeps the answers, and returns the body of the last.
    async fn run_trial(&mut self, trial: TrialRequest) -> Result<Value> {
        self.answers.extend(self.order.node.run_trial(trial).await?.answers);
        Ok(self.answers.last().map(|answer| answer.body.clone()).unwrap_or_default())
    }
}
