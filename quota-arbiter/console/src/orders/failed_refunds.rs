//! `/console/refunds`: the refunds that the payment provider could not pay, and their two ways out.

use axum::response::Response;
use common::http::Refusal;
use http::StatusCode;
use region_api::{
    RegionName,
    wire::reversal::{OpenRefund, OpenRefundList, RefundActionAnswer, RefundPaidRequest},
};
use uuid::Uuid;

use crate::{
    contents::layout::{date_text, page, status_of},
    relay::{RegionCall, Relay},
    sessions::ConsoleForm,
};

#[derive(askama::Template, Default)]
#[template(path = "failed_refunds.html")]
struct FailedRefundsPage {
    missing: Vec<String>,
    /// The oldest first, each with the region that owes it.
    refunds: Vec<(RegionName, OpenRefund)>,
    /// Whether a region has more than it sent.
    is_cut: bool,
    done: Option<&'static str>,
    problem: Option<String>,
    /// The refund of a refused form, and its typed reason.
    typed: (String, String),
}

impl FailedRefundsPage {
    async fn load(relay: &Relay) -> Self {
        let call = RegionCall::get("/v1/refunds?failed=true");
        let all = relay.ask_all::<OpenRefundList>(&call).await;
        let mut shown = Self { missing: all.notices("refunds"), ..Self::default() };
        for (region, list) in all.answers {
            shown.is_cut |= list.next.is_some();
            shown.refunds.extend(list.refunds.into_iter().map(|refund| (region.clone(), refund)));
        }
        shown.refunds.sort_by_key(|(_, refund)| refund.created_at);
        shown
    }

    fn facts(&self, refund: &OpenRefund) -> String {
        let failure = refund.failure.as_deref().unwrap_or("unknown").replace('_', " ");
        format!("Refunded on {}. The provider’s reason: {failure}.", date_text(refund.created_at))
    }

    fn typed_reason(&self, refund: &OpenRefund) -> &str {
        if self.typed.0 == refund.id.to_string() { &self.typed.1 } else { "" }
    }
}

/// `GET /console/refunds`
pub(crate) async fn show_failed(relay: Relay) -> Response {
    page(StatusCode::OK, &FailedRefundsPage::load(&relay).await)
}

/// `POST /console/refunds`
pub(crate) async fn resolve_failed(relay: Relay, form: ConsoleForm) -> Response {
    let result = resolve(&relay, &form).await;
    let mut shown = FailedRefundsPage::load(&relay).await;
    let refusal = match result {
        Ok(done) => return page(StatusCode::OK, &FailedRefundsPage { done: Some(done), ..shown }),
        Err(refusal) => refusal,
    };

    shown.typed = (form.text("refund").to_owned(), form.text("reason").to_owned());
    shown.problem = Some(match refusal.has_unknown_side_effects() {
        true => format!("The result is not known ({}). Check the list below.", refusal.detail()),
        false => format!("Nothing was done – {}.", refusal.detail()),
    });
    page(status_of(&refusal), &shown)
}

async fn resolve(relay: &Relay, form: &ConsoleForm) -> Result<&'static str, Refusal> {
    let region: RegionName =
        form.text("region").parse().map_err(|why| Refusal::invalid("region", why))?;
    let id: Uuid = form.text("refund").parse().map_err(|why| Refusal::invalid("refund", why))?;
    let request = RefundPaidRequest { reason: form.text("reason").to_owned() };
    let (task, done) = match form.text("task") {
        "retry" => ("retry", "The refund is being sent again. If it fails, it comes back here."),
        "paid" => ("paid", "The refund is recorded as paid."),
        _ => return Err(Refusal::invalid("task", "must be retry or paid")),
    };

    let call = RegionCall::post(format!("/v1/refunds/{id}/{task}"), &request);
    let answer: RefundActionAnswer = relay.ask(&region, &call).await?;
    Ok(if answer.applied { done } else { "Nothing was changed: this refund was resolved already." })
}
