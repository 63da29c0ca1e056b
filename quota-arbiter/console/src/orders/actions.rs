//! Shows the forms of an order, and sends them to its region.
//!
//! A repeated form changes nothing: it names its tickets, its new values or a `request_id`.

use arbiter_common::body::PathSegments;
use axum::response::{IntoResponse as _, Redirect, Response};
use common::http::Refusal;
use http::{StatusCode, Uri};
use region_api::{
    Code, RegionName,
    wire::{
        AddressChange, CorrectedInvoice, InvoiceCorrection, OrderChanged, OrderDetails,
        RefundOrderAnswer, RefundOrderRequest, ResendRequest, VatRate, VoidRequest,
        ticket_copies::{CopyRefundAnswer, CopyRefundRequest},
    },
};

use super::{
    action_form::{OrderAction, OrderActionForm, checked_tickets, present_value},
    order_page::OrderInPath,
};
use crate::{contents::layout::page, relay::RegionCall, sessions::ConsoleForm};

/// `GET /console/concerts/{concert}/orders/{number}/{action}?ticket=`
pub(crate) async fn show_action(
    named: OrderInPath,
    path: PathSegments,
    uri: Uri,
) -> Result<Response, Refusal> {
    let action: OrderAction = path.get(2, "page")?;
    let (_, order) = named.load().await?;
    if !action.fits(&order) {
        return Ok(Redirect::to(&named.page_path()).into_response());
    }
    let ticket = uri.query().and_then(|query| query.strip_prefix("ticket=")?.parse().ok());
    Ok(page(StatusCode::OK, &OrderActionForm::new(action, named.page_path(), Some(&order), ticket)))
}

/// `POST /console/concerts/{concert}/orders/{number}/{action}`
pub(crate) async fn run_action(
    named: OrderInPath,
    path: PathSegments,
    form: ConsoleForm,
) -> Result<Response, Refusal> {
    let action: OrderAction = path.get(2, "page")?;
    let (result, order) = match named.load().await {
        Ok((region, order)) => {
            let sent = SentOrderForm { named: &named, region, order, form: &form };
            let result = sent.run(action).await;
            (result, Some(sent.order))
        }
        Err(refusal) => (Err(refusal), None),
    };

    let back = named.page_path();
    Ok(match result {
        Ok(done) => {
            Redirect::to(&format!("{back}?done={}", done.unwrap_or("nothing"))).into_response()
        }
        Err(refusal) => {
            let again = OrderActionForm::new(action, back, order.as_ref(), None);
            let status = StatusCode::from_u16(refusal.code().status());
            page(status.unwrap_or(StatusCode::BAD_REQUEST), &again.refused(&form, &refusal))
        }
    })
}

struct SentOrderForm<'a> {
    named: &'a OrderInPath,
    /// The region that has the order.
    region: RegionName,
    order: OrderDetails,
    form: &'a ConsoleForm,
}

impl SentOrderForm<'_> {
    /// Returns the word by which the order's page says what was done; `None` if nothing changed.
    async fn run(&self, action: OrderAction) -> Result<Option<&'static str>, Refusal> {
        let (named, request_id) = (self.named, self.form.text("request_id").parse().ok());
        match action {
            OrderAction::Resend => {
                let call = RegionCall::post(named.route("resend"), &ResendRequest { request_id });
                Ok(self.change(&call).await?.changed.then_some("resend"))
            }
            OrderAction::ChangeAddress => {
                let [email, name] = ["email", "name"].map(|it| self.changed_text(action, it));
                if email.is_none() && name.is_none() {
                    return Ok(None);
                }
                let change = AddressChange { email, name, request_id };
                let done = self.change(&RegionCall::put(named.route("contact"), &change)).await?;
                Ok(done.changed.then_some(if done.mailed { "address" } else { "contact" }))
            }
            OrderAction::Void => {
                let ticket_numbers = Some(self.tickets()?);
                let request = VoidRequest { ticket_numbers, reason: self.text("reason") };
                let call = RegionCall::post(named.route("void"), &request);
                Ok(self.change(&call).await?.changed.then_some("void"))
            }
            OrderAction::Refund => {
                let by_hand = self.order.paid_by.is_some() && self.order.total.amount > 0;
                let done = if by_hand { "refund-by-hand" } else { "refund" };
                Ok(self.refund().await?.then_some(done))
            }
            OrderAction::CorrectInvoice => Ok(self.correct_invoice().await?.then_some("invoice")),
        }
    }

    fn text(&self, field: &str) -> String {
        self.form.text(field).to_owned()
    }

    /// `None` if the form lacks the field, or has its present value.
    fn changed_text(&self, action: OrderAction, field: &str) -> Option<String> {
        let (text, is_sent) = (self.text(field), self.form.names().any(|name| name == field));
        (is_sent && text != present_value(action, &self.order, field)).then_some(text)
    }

    fn tickets(&self) -> Result<Vec<u16>, Refusal> {
        let numbers = Some(checked_tickets(self.form)).filter(|numbers| !numbers.is_empty());
        numbers.ok_or_else(|| Refusal::new(Code::InvalidRequest, "choose at least one ticket"))
    }

    async fn change(&self, call: &RegionCall) -> Result<OrderChanged, Refusal> {
        self.named.relay.ask(&self.region, call).await
    }

    async fn refund(&self) -> Result<bool, Refusal> {
        let (relay, order) = (&self.named.relay, &self.order);
        let (numbers, reason) = (self.tickets()?, self.text("reason"));
        if !order.inherited {
            let request =
                RefundOrderRequest { entry: order.entry, ticket_numbers: Some(numbers), reason };
            let route = format!("/v1/concerts/{}/refund-order", order.concert);
            let call = RegionCall::post(route, &request);
            return Ok(relay.ask::<RefundOrderAnswer>(&self.region, &call).await?.refunded);
        }

        let (request, mut changed) = (CopyRefundRequest { reason }, false);
        for ticket in &order.tickets {
            if numbers.contains(&ticket.number) {
                let route = format!("/v1/ticket-copies/{}/refund", ticket.ticket);
                let call = RegionCall::post(route, &request);
                match relay.ask::<CopyRefundAnswer>(&self.region, &call).await {
                    Ok(answer) => changed |= answer.changed,
                    Err(refusal) if changed => return Err(refusal.unknown()),
                    Err(refusal) => return Err(refusal),
                }
            }
        }
        Ok(changed)
    }

    async fn correct_invoice(&self) -> Result<bool, Refusal> {
        let [name, address, vat_id, country, vat_rate] =
            ["name", "address", "vat_id", "country", "vat_rate"]
                .map(|field| self.changed_text(OrderAction::CorrectInvoice, field));
        let vat_rate = vat_rate.as_deref().map(VatRate::parse_typed).transpose();
        let vat_rate = vat_rate.map_err(|problem| Refusal::invalid("vat_rate", problem))?;
        let reason = self.text("reason");

        let correction = InvoiceCorrection { name, address, vat_id, country, vat_rate, reason };
        let call = RegionCall::post(self.named.route("correct-invoice"), &correction);
        let corrected: CorrectedInvoice = self.named.relay.ask(&self.region, &call).await?;
        Ok(!corrected.issued.is_empty())
    }
}
