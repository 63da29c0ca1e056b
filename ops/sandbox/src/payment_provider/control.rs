//! Control interface for tests and drills: sets faults, changes payments and lists them. Has its
//! own bearer token.
//!
//! `POST /control/sessions/{id}/save-card?card=good` saves a card as the page does, and `GET
//! /control/rate-limits` counts the calls that got `429`.

use super::account::{AccountUpdate, NewRefundRequest};
use super::api::{parse_query, require_token};
use super::checkout_page;
use super::errors::ApiError;
use super::faults::SandboxFaults;
use super::limits;
use super::objects::{AccountChange, DisputeStatus, PaymentRefund};
use super::state::{SandboxState, new_payment_ids, now_s, random_id};
use axum::body::Bytes;
use axum::extract::{Path, Query, RawQuery, State};
use axum::http::HeaderMap;
use axum::response::Response;
use axum::{Json, Router};
use cluster::sandbox_beacon::SandboxBeacon;
use common::routing::{get, post, put};
use region_api::payment_provider::ProviderPayment;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;

/// Routes of the control interface.
pub(super) fn router() -> Router<Arc<SandboxState>> {
    Router::new()
        .route("/control/payments", get(payments))
        .route("/control/payments/{intent}/{what}", post(change_payment))
        .route("/control/sessions/{session}/save-card", post(save_card))
        .route("/control/refunds", get(refunds))
        .route("/control/idempotency-keys/expire", post(expire_keys))
        .route("/control/faults", get(faults).merge(put(set_faults)))
        .route("/control/beacon/{round}", get(beacon_round))
        .route("/control/rate-limits", get(rate_limits))
        .route("/control/webhooks", get(webhooks))
        .route("/control/webhooks/release", post(release))
}

/// A page of payment intents, oldest first.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct ProviderPaymentsPage {
    /// Payment intents.
    pub payments: Vec<ProviderPayment>,
    /// Value of `after` for the next page; `None` on the last page.
    pub next: Option<usize>,
}

/// A refund, as listed for tests.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct ProviderRefund {
    /// `re_…`
    pub refund: String,
    /// `pi_…`
    pub intent: String,
    /// Minor units.
    pub amount: i64,
    /// Metadata of the seller.
    pub metadata: BTreeMap<String, String>,
}

fn require_operator(sandbox: &SandboxState, headers: &HeaderMap) -> Result<(), ApiError> {
    require_token(headers, &sandbox.config.control_token)
}

#[derive(Deserialize)]
struct PageQuery {
    #[serde(default)]
    after: usize,
    limit: Option<usize>,
}

async fn payments(
    State(sandbox): State<Arc<SandboxState>>,
    Query(paging): Query<PageQuery>,
    headers: HeaderMap,
) -> Result<Json<ProviderPaymentsPage>, ApiError> {
    require_operator(&sandbox, &headers)?;
    let most = paging.limit.unwrap_or(limits::PAGE_MAX).clamp(1, limits::PAGE_MAX);
    Ok(Json(sandbox.read(|account| {
        let payments: Vec<ProviderPayment> = account
            .intents()
            .values()
            .skip(paging.after)
            .take(most)
            .map(|intent| ProviderPayment {
                intent: intent.id.clone(),
                status: intent.status.as_str().to_owned(),
                amount: intent.amount,
                amount_refunded: intent.amount_refunded,
                kept: intent.amount_kept(),
                disputed: intent.is_charged_back(),
                currency: intent.currency.clone(),
                metadata: intent.metadata.clone(),
                created_s: intent.created_s,
                reversals: Vec::new(),
            })
            .collect();
        let next = (payments.len() == most).then_some(paging.after + most);
        ProviderPaymentsPage { payments, next }
    })))
}

async fn refunds(
    State(sandbox): State<Arc<SandboxState>>,
    headers: HeaderMap,
) -> Result<Json<Vec<ProviderRefund>>, ApiError> {
    require_operator(&sandbox, &headers)?;
    let row = |refund: &PaymentRefund| ProviderRefund {
        refund: refund.id.clone(),
        intent: refund.intent.clone(),
        amount: refund.amount,
        metadata: refund.metadata.clone(),
    };
    Ok(Json(sandbox.read(|account| account.refunds().values().map(row).collect())))
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct AmountQuery {
    amount: Option<i64>,
}

/// Changes a payment from outside: `succeed` (an intent or a checkout session, in any state),
/// `fail` (in processing), `refund` (as from the provider's dashboard), and the steps of a dispute:
/// `inquiry`, `inquiry-closed`, `dispute`, `dispute-won`, `dispute-lost`. `refund-succeeded` ends
/// the oldest pending refund, and `refund-failed` the newest refund. `?amount=` makes a new refund
/// or dispute partial. A new dispute fails pending refunds; a decision ends the oldest open one.
async fn change_payment(
    State(sandbox): State<Arc<SandboxState>>,
    Path((payment, what)): Path<(String, String)>,
    Query(AmountQuery { amount }): Query<AmountQuery>,
    headers: HeaderMap,
) -> Result<Json<Value>, ApiError> {
    require_operator(&sandbox, &headers)?;
    let now_s = now_s();
    let intent = sandbox.change(|account| match what.as_str() {
        "succeed" => account.complete_late_payment(now_s, &payment, new_payment_ids()),
        "fail" => account.fail(&payment),
        "refund" => {
            let new = NewRefundRequest {
                intent: payment.clone(),
                amount,
                status: sandbox.faults().refund_status(),
                metadata: BTreeMap::new(),
                key: None,
            };
            let (_, update) = account.create_refund(now_s, random_id("re_"), new)?;
            Ok((account.intent(&payment)?.clone(), update))
        }
        "refund-succeeded" => account.end_refund(&payment, None),
        "refund-failed" => account.end_refund(&payment, Some("expired_or_canceled_card")),
        "inquiry" => account.dispute(&payment, DisputeStatus::WarningNeedsResponse, amount),
        "inquiry-closed" => account.dispute(&payment, DisputeStatus::WarningClosed, amount),
        "dispute" => account.dispute(&payment, DisputeStatus::NeedsResponse, amount),
        "dispute-won" => account.dispute(&payment, DisputeStatus::Won, amount),
        "dispute-lost" => account.dispute(&payment, DisputeStatus::Lost, amount),
        _ => Err(ApiError::missing("control operation", &what)),
    })?;
    Ok(Json(json!({"intent": intent.id, "status": intent.status.as_str(),
            "kept": intent.amount_kept()})))
}

/// Saves a card as the buyer would on the page of a session: `?card=` is `good`, `link`,
/// `declined` or `authentication`. Cards with the same `&number=` have the same fingerprint.
async fn save_card(
    State(sandbox): State<Arc<SandboxState>>,
    Path(session): Path<String>,
    query: RawQuery,
    headers: HeaderMap,
) -> Result<Json<Value>, ApiError> {
    require_operator(&sandbox, &headers)?;
    let session = checkout_page::save_card(&sandbox, &session, parse_query(query)?)?;
    Ok(Json(json!({"session": session.id, "setup": session.setup})))
}

/// Expires all idempotency keys, as Stripe does after 24 hours.
async fn expire_keys(
    State(sandbox): State<Arc<SandboxState>>,
    headers: HeaderMap,
) -> Result<Json<Value>, ApiError> {
    require_operator(&sandbox, &headers)?;
    sandbox.change(|account| {
        let mut update = AccountUpdate::default();
        account.apply(&mut update, AccountChange::KeysExpired);
        Ok((Json(json!({})), update))
    })
}

async fn faults(
    State(sandbox): State<Arc<SandboxState>>,
    headers: HeaderMap,
) -> Result<Json<SandboxFaults>, ApiError> {
    require_operator(&sandbox, &headers)?;
    Ok(Json((*sandbox.faults()).clone()))
}

async fn set_faults(
    State(sandbox): State<Arc<SandboxState>>,
    headers: HeaderMap,
    body: Bytes,
) -> Result<Json<SandboxFaults>, ApiError> {
    require_operator(&sandbox, &headers)?;
    let faults: SandboxFaults = serde_json::from_slice(&body)
        .map_err(|error| ApiError::invalid("faults", &error.to_string()))?;
    faults.check().map_err(|message| ApiError::invalid("faults", message))?;
    sandbox.set_faults(faults.clone());
    Ok(Json(faults))
}

/// A round of the beacon whose time has come, also while the beacon is withheld.
async fn beacon_round(
    State(sandbox): State<Arc<SandboxState>>,
    Path(round): Path<String>,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    require_operator(&sandbox, &headers)?;
    Ok(crate::beacon::answer(SandboxBeacon::new(&sandbox.config.control_token), &round))
}

/// Counts the calls that were above the limits.
async fn rate_limits(
    State(sandbox): State<Arc<SandboxState>>,
    headers: HeaderMap,
) -> Result<Json<Value>, ApiError> {
    require_operator(&sandbox, &headers)?;
    Ok(Json(json!({"refused": sandbox.rate_limits.lock().refused})))
}

async fn webhooks(
    State(sandbox): State<Arc<SandboxState>>,
    headers: HeaderMap,
) -> Result<Json<Value>, ApiError> {
    require_operator(&sandbox, &headers)?;
    Ok(Json(json!({
        "pending": sandbox.pending.load(Ordering::Relaxed),
        "delivered": sandbox.delivered.load(Ordering::Relaxed),
        "dropped": sandbox.dropped.load(Ordering::Relaxed),
    })))
}

#[derive(Deserialize)]
struct ReleaseQuery {
    #[serde(default)]
    reversed: bool,
}

async fn release(
    State(sandbox): State<Arc<SandboxState>>,
    Query(release): Query<ReleaseQuery>,
    headers: HeaderMap,
) -> Result<Json<Value>, ApiError> {
    require_operator(&sandbox, &headers)?;
    Ok(Json(json!({"released": sandbox.release(release.reversed)})))
}
