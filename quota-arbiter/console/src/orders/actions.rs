//! Shows the forms of an order, and sends them to its region.
//!
//! A repeated form changes nothing: it names its tickets, its new values or a `request_id`. Nor
//! does a form whose button named another sum than the real one.

use arbiter_common::body::PathSegments;
use axum::response::{IntoResponse as _, Redirect, Response};
use common::http::Refusal;
use http::{
    StatusCode, Uri,
    header::{CACHE_CONTROL, CONTENT_TYPE},
};
use region_api::{
    Code, Money, RegionName,
    wire::{
        AddressChange, CorrectedInvoice, InvoiceCorrection, NameChange, OrderChanged, OrderDetails,
        RefundAmountRequest, RefundOrderAnswer, RefundOrderRequest, RefundPreview,
        RefundPreviewRequest, ResendRequest, VatRate, VoidRequest,
        reversal::RefundActionAnswer,
        ticket_copies::{CopyRefundAnswer, CopyRefundRequest},
        till::PayBackRequest,
    },
};

use super::{
    action_form::{OrderAction, OrderActionForm, checked_tickets, is_paid_by_hand, present_value},
    order_page::OrderInPath,
};
use crate::{contents::layout::page, relay::RegionCall, sessions::ConsoleForm};

/// `GET /console/sum.js`
pub(crate) async fn get_sum_script() -> Response {
    let headers =
        [(CONTENT_TYPE, "text/javascript; charset=utf-8"), (CACHE_CONTROL, "private, max-age=300")];
    (headers, include_str!("../../web/sum.js")).into_response()
}

/// The tickets of a link's `ticket=2`, or of the script's `ticket-2=yes`.
fn tickets_in_query(query: &str) -> Vec<u16> {
    let named = query.split('&').filter_map(|part| part.strip_prefix("ticket")?.get(1..));
    named.filter_map(|rest| rest.split('=').next()?.parse().ok()).collect()
}

/// Asks the order's region for the money of these tickets, or of all on the form.
async fn preview_sum(
    named: &OrderInPath,
    (region, order): (&RegionName, &OrderDetails),
    action: OrderAction,
    chosen: Option<&[u16]>,
) -> Option<RefundPreview> {
    let chosen = chosen.filter(|_| action != OrderAction::Undo);
    let numbers = order.tickets.iter().filter(|it| action.applies_to(it)).map(|it| it.number);
    let numbers = numbers.filter(|it| chosen.is_none_or(|all| all.contains(it))).collect();
    let request = RefundPreviewRequest { ticket_numbers: Some(numbers) };
    let call =
        action.has_sum().then(|| RegionCall::post(named.route("refund-preview"), &request))?;
    named.relay.ask(region, &call).await.ok()
}

/// `GET /console/concerts/{concert}/orders/{number}/{action}?ticket=`
pub(crate) async fn show_action(
    named: OrderInPath,
    path: PathSegments,
    uri: Uri,
) -> Result<Response, Refusal> {
    let action: OrderAction = path.get(2, "page")?;
    let (region, order) = named.load().await?;
    if action == OrderAction::Undo && !order.may_undo {
        let detail = "you can undo only your own last sale, for a short time and before a ticket \
                      is used; ask finance for a refund";
        return Err(Refusal::new(Code::Conflict, detail));
    }
    if !action.fits(&order) {
        return Ok(Redirect::to(&named.page_path()).into_response());
    }
    let query = uri.query().filter(|it| it.starts_with("ticket=") || it.starts_with("sum="));
    let chosen = query.map(tickets_in_query);
    let preview = preview_sum(&named, (&region, &order), action, chosen.as_deref()).await;
    let form = OrderActionForm::new(action, named.page_path(), Some(&order), chosen.as_deref());
    let mut fields = url::form_urlencoded::parse(query.unwrap_or_default().as_bytes());
    let typed = fields.find(|(name, _)| name == "amount" && action == OrderAction::RefundAmount);
    let typed = typed.and_then(|(_, it)| Money::parse_price(&it, Some(order.total.currency)).ok());
    Ok(page(StatusCode::OK, &form.with_sum(action, preview).with_amount(typed)))
}

/// `POST /console/concerts/{concert}/orders/{number}/{action}`
pub(crate) async fn run_action(
    named: OrderInPath,
    path: PathSegments,
    form: ConsoleForm,
) -> Result<Response, Refusal> {
    let action: OrderAction = path.get(2, "page")?;
    let mut preview = None;
    let (result, order) = match named.load().await {
        Ok((region, order)) => {
            let chosen = checked_tickets(&form);
            preview = preview_sum(&named, (&region, &order), action, Some(&chosen)).await;
            let sent = SentOrderForm { named: &named, region, order, form: &form, preview };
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
            let again =
                OrderActionForm::new(action, back, order.as_ref(), None).with_sum(action, preview);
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
    /// The money of the checked tickets now.
    preview: Option<RefundPreview>,
}

impl SentOrderForm<'_> {
    /// Returns the word by which the order's page says what was done; `None` if nothing changed.
    async fn run(&self, action: OrderAction) -> Result<Option<&'static str>, Refusal> {
        let (named, request_id) = (self.named, self.form.text("request_id").parse().ok());
        if action != OrderAction::RefundAmount {
            self.check_sum()?;
        }
        let by_hand = is_paid_by_hand(&self.order);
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
            OrderAction::Rename => {
                let [ticket_number] = self.tickets()?[..] else {
                    return Err(Refusal::new(Code::InvalidRequest, "choose only one ticket"));
                };
                let change = NameChange { ticket_number, name: self.text("name"), request_id };
                let done = self.change(&RegionCall::put(named.route("name"), &change)).await?;
                Ok(done.changed.then_some(if done.mailed { "name" } else { "name-unmailed" }))
            }
            OrderAction::Void => {
                let ticket_numbers = Some(self.tickets()?);
                let request = VoidRequest { ticket_numbers, reason: self.text("reason") };
                let call = RegionCall::post(named.route("void"), &request);
                Ok(self.change(&call).await?.changed.then_some("void"))
            }
            OrderAction::Refund => {
                let done = if by_hand { "refund-by-hand" } else { "refund" };
                Ok(self.refund().await?.then_some(done))
            }
            OrderAction::RefundAmount => {
                let done = if by_hand { "amount-by-hand" } else { "amount" };
                Ok(self.refund_amount().await?.then_some(done))
            }
            OrderAction::Undo => {
                let call = RegionCall::post(named.route("undo"), &());
                let answer: RefundOrderAnswer = named.relay.ask(&self.region, &call).await?;
                Ok(answer.refunded.then_some(if by_hand { "undo" } else { "refund" }))
            }
            OrderAction::PayBack => Ok(self.pay_back().await?.then_some("paid-back")),
            OrderAction::CorrectInvoice => Ok(self.correct_invoice().await?.then_some("invoice")),
        }
    }

    /// The tickets of a repeated form have no price left, so it passes and changes nothing.
    fn check_sum(&self) -> Result<(), Refusal> {
        let Ok(shown) = self.form.text("shown_sum").parse::<i64>() else { return Ok(()) };
        match self.preview {
            Some(now) if now.amount.amount == shown || now.price.amount == 0 => Ok(()),
            Some(RefundPreview { amount, .. }) => {
                let detail =
                    format!("the sum for these tickets is {amount}; press again to confirm");
                Err(Refusal::new(Code::Conflict, detail))
            }
            None => Err(Refusal::new(Code::Unavailable, "the region did not confirm the sum")),
        }
    }

    async fn refund_amount(&self) -> Result<bool, Refusal> {
        let (order, request_id) = (&self.order, self.form.text("request_id").parse());
        let amount = Money::parse_price(self.form.text("amount"), Some(order.total.currency));
        let request = RefundAmountRequest {
            amount: amount.map_err(|why| Refusal::invalid("amount", why))?,
            request_id: request_id.map_err(|_| Refusal::invalid("form", "open it again"))?,
            entry: order.entry,
            ticket_numbers: Some(self.tickets()?),
            reason: self.text("reason"),
        };
        let route = format!("/v1/concerts/{}/refund-amount", order.concert);
        let call = RegionCall::post(route, &request);
        Ok(self.named.relay.ask::<RefundOrderAnswer>(&self.region, &call).await?.refunded)
    }

    async fn pay_back(&self) -> Result<bool, Refusal> {
        let shown = self.form.text("owed").parse();
        let amount = shown.map_err(|_| Refusal::invalid("form", "open it again"))?;
        let request = PayBackRequest { amount: Money { amount, ..self.order.total } };
        let call = RegionCall::post(self.named.route("pay-back"), &request);
        Ok(self.named.relay.ask::<RefundActionAnswer>(&self.region, &call).await?.applied)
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
            let request = RefundOrderRequest {
                entry: order.entry,
                ticket_numbers: Some(numbers),
                reason,
                above_limit: None,
            };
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
