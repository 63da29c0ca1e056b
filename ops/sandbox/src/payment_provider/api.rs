//! HTTP handlers of Stripe's API for payment intents, refunds and disputes.

use super::account::{
    AccountUpdate, IdempotencyKey, NewIntentRequest, NewRefundRequest, ProviderAccount,
};
use super::errors::ApiError;
use super::faults::{ApiOperation, PaidAfterCancel};
use super::limits;
use super::objects::{DisputeStatus, IntentStatus, Payer, PaymentIntent, PaymentRefund, TestCard};
use super::payment_rules::take_methods;
use super::saved_cards::EnteredCard;
use super::state::{DelayedChange, SandboxState, WebhookJob, now_s, random_id};
use super::stripe_form::{Expansion, ListPosition, StripeForm};
use super::{bank_page, stripe_format};
use axum::Json;
use axum::Router;
use axum::body::Bytes;
use axum::extract::{FromRequest, Path, RawQuery, Request, State};
use axum::http::header::ACCESS_CONTROL_ALLOW_ORIGIN;
use axum::http::{HeaderMap, Method};
use axum::response::{IntoResponse, Response};
use common::http::bearer_token;
use common::routing::{get, post};
use region_api::payment_provider::STRIPE_API_VERSION;
use serde_json::{Value, json};
use std::sync::Arc;
use std::time::Duration;
use subtle::ConstantTimeEq;

pub(super) type ApiResult = Result<Response, ApiError>;

/// Routes of the API.
pub(super) fn router() -> Router<Arc<SandboxState>> {
    Router::new()
        .route("/v1/payment_intents", get(list_intents).merge(post(create)))
        .route("/v1/payment_intents/{intent}", get(retrieve))
        .route("/v1/payment_intents/{intent}/confirm", post(confirm))
        .route("/v1/payment_intents/{intent}/cancel", post(cancel))
        .route("/v1/refunds", get(list_refunds).merge(post(refund)))
        .route("/v1/refunds/{refund}", get(retrieve_refund))
        .route("/v1/disputes", get(list_disputes))
        .route("/v1/disputes/{dispute}", get(retrieve_dispute))
        .route("/v1/disputes/{dispute}/close", post(close_dispute))
        .route("/v1/events", get(list_events))
        .route("/v1/events/{event}", get(retrieve_event))
        .route("/v1/webhook_endpoints", get(list_webhook_endpoints))
        .route("/healthz", get(health))
}

/// Nodes compare their clocks with `Date`. The server's own stands still after a step back.
async fn health() -> ([(&'static str, String); 1], &'static str) {
    ([("date", httpdate::fmt_http_date(std::time::SystemTime::now()))], "ok\n")
}

/// A request with the seller's API key.
pub(super) struct SellerRequest {
    /// State of the sandbox.
    pub(super) sandbox: Arc<SandboxState>,
    /// Headers of the request.
    pub(super) headers: HeaderMap,
    /// Parameters: the body of a `POST`, otherwise the query.
    pub(super) form: StripeForm,
}

impl FromRequest<Arc<SandboxState>> for SellerRequest {
    type Rejection = Response;

    async fn from_request(request: Request, sandbox: &Arc<SandboxState>) -> Result<Self, Response> {
        let headers = request.headers().clone();
        let parameters = if *request.method() == Method::POST {
            Bytes::from_request(request, sandbox).await.map_err(IntoResponse::into_response)?
        } else {
            Bytes::copy_from_slice(request.uri().query().unwrap_or_default().as_bytes())
        };
        let form = require_seller(sandbox, &headers).and_then(|()| StripeForm::parse(&parameters));
        let form = form.map_err(IntoResponse::into_response)?;
        Ok(Self { sandbox: sandbox.clone(), headers, form })
    }
}

impl SellerRequest {
    /// Answers a request for one object. Its only parameter is `expand`.
    pub(super) async fn retrieve(
        mut self,
        find: impl FnOnce(&ProviderAccount, &Expansion) -> Result<Value, ApiError>,
    ) -> ApiResult {
        self.sandbox.simulate_faults_before(ApiOperation::Retrieve).await?;
        let expand = self.form.expansion();
        self.form.finish(&[])?;
        Ok(Json(self.sandbox.read(|account| find(account, &expand))?).into_response())
    }
}

/// Fails unless the request has this bearer token. Compares in constant time.
pub(super) fn require_token(headers: &HeaderMap, token: &str) -> Result<(), ApiError> {
    let given = bearer_token(headers).unwrap_or_default();
    if given.as_bytes().ct_eq(token.as_bytes()).into() {
        Ok(())
    } else {
        Err(ApiError::unauthorized())
    }
}

fn require_seller(sandbox: &SandboxState, headers: &HeaderMap) -> Result<(), ApiError> {
    let is_seller = sandbox.config.is_api_key(bearer_token(headers).unwrap_or_default());
    if is_seller { Ok(()) } else { Err(ApiError::unauthorized()) }
}

/// Parses the query of a request.
pub(super) fn parse_query(RawQuery(query): RawQuery) -> Result<StripeForm, ApiError> {
    StripeForm::parse(query.unwrap_or_default().as_bytes())
}

/// The request's idempotency key, with the fingerprint of operation and parameters.
pub(super) fn idempotency_key(
    headers: &HeaderMap,
    fingerprint: u64,
) -> Result<Option<IdempotencyKey>, ApiError> {
    let Some(key) = headers.get("idempotency-key") else { return Ok(None) };
    match key.to_str() {
        Ok(key) if (1..=limits::IDEMPOTENCY_KEY_MAX).contains(&key.len()) => {
            Ok(Some(IdempotencyKey { key: key.to_owned(), fingerprint }))
        }
        _ => Err(ApiError::invalid("Idempotency-Key", "Too long, or not text.")),
    }
}

pub(super) fn idempotent_response(repeated: bool, answer: Value) -> Response {
    if repeated {
        ([("idempotent-replayed", "true")], Json(answer)).into_response()
    } else {
        Json(answer).into_response()
    }
}

async fn create(SellerRequest { sandbox, headers, mut form }: SellerRequest) -> ApiResult {
    sandbox.simulate_faults_before(ApiOperation::Create).await?;
    let key = idempotency_key(&headers, form.fingerprint("create"))?;
    let currency = form.currency("currency")?;
    let new = NewIntentRequest {
        amount: form
            .number("amount")?
            .ok_or_else(|| ApiError::invalid("amount", "Missing required param."))?,
        methods: take_methods(&mut form, &currency)?,
        currency,
        metadata: form.metadata("metadata")?,
        key,
        customer: form.take("customer"),
        payment_method: form.take("payment_method"),
    };
    let expand = form.expansion();
    form.finish(&[
        "automatic_payment_methods",
        "payment_method_options",
        "description",
        "capture_method",
    ])?;
    let id = random_id("pi_");
    let secret = random_id(&format!("{id}_secret_"));
    let created = sandbox.change(|account| account.create_intent(now_s(), id, secret, new))?;
    sandbox.simulate_faults_after(ApiOperation::Create)?;
    let answer = stripe_format::intent(&created.object, &expand);
    Ok(idempotent_response(created.repeated, answer))
}

async fn list_intents(SellerRequest { sandbox, mut form, .. }: SellerRequest) -> ApiResult {
    sandbox.simulate_faults_before(ApiOperation::Retrieve).await?;
    let position = ListPosition::take(&mut form)?;
    let from_s = form.number("created[gte]")?.unwrap_or(i64::MIN);
    let until_s = form.number("created[lte]")?.unwrap_or(i64::MAX);
    let expand = form.expansion().within("data").unwrap_or_default();
    form.finish(&[])?;
    let list = sandbox.read(|account| {
        let is_listed = |intent: &PaymentIntent| (from_s..=until_s).contains(&intent.created_s);
        let (page, has_more) = position.page(account.intents(), is_listed)?;
        let data = page.into_iter().map(|intent| stripe_format::intent(intent, &expand)).collect();
        Ok::<_, ApiError>(stripe_format::list("/v1/payment_intents", data, has_more))
    })?;
    Ok(Json(list).into_response())
}

async fn retrieve(
    State(sandbox): State<Arc<SandboxState>>,
    Path(id): Path<String>,
    query: RawQuery,
    headers: HeaderMap,
) -> ApiResult {
    let mut form = parse_query(query)?;
    let intent = sandbox.read(|account| account.intent(&id).cloned());
    match form.take("client_secret") {
        Some(secret) => require_buyer(&intent, &secret)?,
        None => require_seller(&sandbox, &headers)?,
    }
    let expand = form.expansion();
    form.finish(&["key"])?;
    sandbox.simulate_faults_before(ApiOperation::Retrieve).await?;
    let intent = sandbox.read(|account| account.intent(&id).cloned())?;
    sandbox.simulate_faults_after(ApiOperation::Retrieve)?;
    let answer = Json(stripe_format::intent(&intent, &expand));
    Ok(([(ACCESS_CONTROL_ALLOW_ORIGIN, "*")], answer).into_response())
}

/// Checks the secret that the buyer has from the seller.
pub(super) fn require_buyer(
    intent: &Result<PaymentIntent, ApiError>,
    secret: &str,
) -> Result<(), ApiError> {
    let intent = intent.as_ref().map_err(Clone::clone)?;
    if intent.client_secret.as_bytes().ct_eq(secret.as_bytes()).into() {
        return Ok(());
    }
    Err(ApiError::invalid(
        "client_secret",
        "The client_secret provided does not match the PaymentIntent.",
    ))
}

/// Schedules the end of a payment that stays in processing, or the dispute of one that gets it.
pub(super) fn finish_if_processing(sandbox: &SandboxState, intent: &PaymentIntent, card: TestCard) {
    if card == TestCard::Slow {
        let change = DelayedChange::FinishProcessing(intent.id.clone());
        sandbox.job(WebhookJob::ChangeLater(sandbox.config.processing, change));
    } else if card == TestCard::Disputed {
        let change = DelayedChange::Dispute(intent.id.clone());
        sandbox.job(WebhookJob::ChangeLater(Duration::ZERO, change));
    }
}

/// Parses the name of a test card.
pub(super) fn parse_card(name: &str) -> Result<TestCard, ApiError> {
    TestCard::parse(name)
        .ok_or_else(|| ApiError::invalid("payment_method", "No such PaymentMethod in the sandbox."))
}

/// Takes the sandbox's own fields `number` and `email`. Without a number, each payment has a card
/// of its own.
pub(super) fn take_payer(form: &mut StripeForm) -> Result<Payer, ApiError> {
    let card =
        EnteredCard::parse("good", &form.take("number").unwrap_or_default(), rand::random())?;
    Ok(card.payer(form.take("email").filter(|email| !email.is_empty())))
}

async fn confirm(
    State(sandbox): State<Arc<SandboxState>>,
    Path(id): Path<String>,
    headers: HeaderMap,
    body: Bytes,
) -> Response {
    // Any page may call this from a browser; only the client secret authorizes it.
    let answer = try_confirm(&sandbox, &id, &headers, &body).await;
    ([(ACCESS_CONTROL_ALLOW_ORIGIN, "*")], answer).into_response()
}

async fn try_confirm(
    sandbox: &SandboxState,
    id: &str,
    headers: &HeaderMap,
    body: &[u8],
) -> ApiResult {
    sandbox.simulate_faults_before(ApiOperation::Confirm).await?;
    let mut form = StripeForm::parse(body)?;
    let method = form.take("payment_method");
    let off_session = form.take("off_session").is_some_and(|value| value != "false");
    let intent = sandbox.read(|account| account.intent(id).cloned());
    match form.take("client_secret") {
        Some(secret) => require_buyer(&intent, &secret)?,
        None => require_seller(sandbox, headers)?,
    }
    let return_url = form.url("return_url")?;
    let payer = take_payer(&mut form)?;
    let expand = form.expansion();
    form.finish(&["key", "use_stripe_sdk"])?;
    let intent = intent?;
    if intent.session.is_some() {
        return Err(ApiError::belongs_to_session());
    }
    let charge = random_id("ch_");
    let intent = if intent.customer.is_some()
        && method.as_deref().and_then(TestCard::parse).is_none()
    {
        sandbox
            .change(|account| account.charge_saved_card(now_s(), id, method, charge, off_session))?
    } else {
        let missing = || ApiError::invalid("payment_method", "Missing required param.");
        let card = parse_card(&method.ok_or_else(missing)?)?;
        let paid = sandbox
            .change(|account| account.confirm(now_s(), id, return_url, charge, card, payer))?;
        finish_if_processing(sandbox, &paid, card);
        paid
    };
    if intent.declined {
        return Err(ApiError::declined(&intent));
    }
    sandbox.simulate_faults_after(ApiOperation::Confirm)?;
    let mut answer = stripe_format::intent(&intent, &expand);
    if intent.status == IntentStatus::RequiresAction {
        let url = bank_page::url(&sandbox.config.base_url, &intent);
        answer["next_action"] = json!({"type": "redirect_to_url", "redirect_to_url": {"url": url}});
    }
    Ok(Json(answer).into_response())
}

async fn cancel(
    Path(id): Path<String>,
    SellerRequest { sandbox, mut form, .. }: SellerRequest,
) -> ApiResult {
    sandbox.simulate_faults_before(ApiOperation::Cancel).await?;
    let expand = form.expansion();
    form.finish(&["cancellation_reason"])?;
    let intent = cancel_with_faults(&sandbox, &id, |account| account.cancel(&id))?;
    Ok(Json(stripe_format::intent(&intent, &expand)).into_response())
}

/// Cancels an intent or expires a session. Simulates payments that succeed after that.
pub(super) fn cancel_with_faults<T>(
    sandbox: &SandboxState,
    id: &str,
    cancel: impl FnOnce(&mut ProviderAccount) -> Result<(T, AccountUpdate), ApiError>,
) -> Result<T, ApiError> {
    let faults = sandbox.faults();
    let delay = Duration::from_millis(faults.paid_after_cancel_ms);
    let pay_later = || {
        let change = DelayedChange::CompletePayment(id.to_owned());
        sandbox.job(WebhookJob::ChangeLater(delay, change));
    };
    if faults.paid_after_cancel == PaidAfterCancel::CancelFails {
        sandbox.read(|account| match account.session(id) {
            Ok(_) => Ok(()),
            Err(_) => account.intent(id).map(drop),
        })?;
        pay_later();
        return Err(ApiError::internal("Simulated failure; the payment will still succeed."));
    }
    let cancelled = sandbox.change(cancel)?;
    if faults.paid_after_cancel == PaidAfterCancel::CancelOk {
        pay_later();
    }
    sandbox.simulate_faults_after(ApiOperation::Cancel)?;
    Ok(cancelled)
}

async fn refund(SellerRequest { sandbox, headers, mut form }: SellerRequest) -> ApiResult {
    sandbox.simulate_faults_before(ApiOperation::Refund).await?;
    let key = idempotency_key(&headers, form.fingerprint("refund"))?;
    let new = NewRefundRequest {
        intent: form.need("payment_intent")?,
        amount: form.number("amount")?,
        status: sandbox.faults().refund_status(),
        metadata: form.metadata("metadata")?,
        key,
    };
    form.finish(&["reason"])?;
    let refund = sandbox.change(|account| account.create_refund(now_s(), random_id("re_"), new))?;
    let PaymentIntent { id, currency, refunds_fail, .. } =
        sandbox.read(|account| account.intent(&refund.object.intent).cloned())?;
    if refunds_fail && !refund.repeated {
        let change = DelayedChange::FailRefund(id);
        sandbox.job(WebhookJob::ChangeLater(sandbox.config.processing, change));
    }
    sandbox.simulate_faults_after(ApiOperation::Refund)?;
    Ok(idempotent_response(refund.repeated, stripe_format::refund(&refund.object, &currency)))
}

async fn list_refunds(SellerRequest { sandbox, mut form, .. }: SellerRequest) -> ApiResult {
    sandbox.simulate_faults_before(ApiOperation::Refund).await?;
    let position = ListPosition::take(&mut form)?;
    let intent = form.take("payment_intent");
    let from_s = form.number("created[gte]")?.unwrap_or(i64::MIN);
    form.finish(&["expand"])?;
    let list = sandbox.read(|account| {
        let of_payment = intent.as_deref().map(|intent| account.refunds_of(intent));
        let refunds = of_payment.as_ref().unwrap_or(account.refunds());
        let (page, has_more) = position.page(refunds, |refund| refund.created_s >= from_s)?;
        let format = |refund: &PaymentRefund| {
            Ok(stripe_format::refund(refund, &account.intent(&refund.intent)?.currency))
        };
        let data = page.into_iter().map(format).collect::<Result<_, ApiError>>()?;
        Ok::<_, ApiError>(stripe_format::list("/v1/refunds", data, has_more))
    })?;
    Ok(Json(list).into_response())
}

async fn retrieve_refund(
    Path(id): Path<String>,
    SellerRequest { sandbox, .. }: SellerRequest,
) -> ApiResult {
    sandbox.simulate_faults_before(ApiOperation::Refund).await?;
    let answer = sandbox.read(|account| {
        let refund = account.refund(&id)?;
        Ok::<_, ApiError>(stripe_format::refund(refund, &account.intent(&refund.intent)?.currency))
    })?;
    Ok(Json(answer).into_response())
}

async fn list_disputes(SellerRequest { sandbox, mut form, .. }: SellerRequest) -> ApiResult {
    sandbox.simulate_faults_before(ApiOperation::Retrieve).await?;
    let position = ListPosition::take(&mut form)?;
    let (id, expand) = (form.take("payment_intent"), form.expansion());
    form.finish(&[])?;
    let intents: Vec<PaymentIntent> = sandbox.read(|account| match &id {
        Some(id) => account.intent(id).map(|intent| vec![intent.clone()]),
        None => {
            Ok(account.intents().values().filter(|it| !it.disputes.is_empty()).cloned().collect())
        }
    })?;
    let mut all = indexmap::IndexMap::new();
    for intent in &intents {
        for dispute in &intent.disputes {
            all.insert(dispute.id.clone(), stripe_format::dispute(dispute, intent, &expand));
        }
    }
    let (page, has_more) = position.page(&all, |_| true)?;
    let data = page.into_iter().cloned().collect();
    Ok(Json(stripe_format::list("/v1/disputes", data, has_more)).into_response())
}

async fn retrieve_dispute(Path(id): Path<String>, request: SellerRequest) -> ApiResult {
    let answer = request.retrieve(|account, expand| {
        let (dispute, intent) = account.find_dispute(&id)?;
        Ok(stripe_format::dispute(dispute, intent, expand))
    });
    answer.await
}

/// The seller gives up, and the dispute is lost: <https://docs.stripe.com/api/disputes/close>.
async fn close_dispute(Path(id): Path<String>, request: SellerRequest) -> ApiResult {
    request.sandbox.change(|account| {
        let intent = account.find_dispute(&id)?.1.id.clone();
        account.dispute(&intent, DisputeStatus::Lost, None)
    })?;
    retrieve_dispute(Path(id), request).await
}

/// Only those that are not delivered yet, in the order of their ids.
async fn list_events(SellerRequest { sandbox, mut form, .. }: SellerRequest) -> ApiResult {
    let position = ListPosition::take(&mut form)?;
    form.finish(&[])?;
    let mut all: indexmap::IndexMap<_, _> = sandbox.events.lock().clone().into_iter().collect();
    all.sort_keys();
    let (page, has_more) = position.page(&all, |_| true)?;
    let data = page.into_iter().filter_map(|it| serde_json::from_str::<Value>(&it.body).ok());
    Ok(Json(stripe_format::list("/v1/events", data.collect(), has_more)).into_response())
}

async fn retrieve_event(
    Path(id): Path<String>,
    SellerRequest { sandbox, .. }: SellerRequest,
) -> ApiResult {
    sandbox.simulate_faults_before(ApiOperation::Retrieve).await?;
    let event = sandbox.events.lock().get(&id).cloned();
    let event = event.ok_or_else(|| ApiError::missing("event", &id))?;
    Ok(([("content-type", "application/json")], event.body.clone()).into_response())
}

/// <https://docs.stripe.com/api/webhook_endpoints>
async fn list_webhook_endpoints(
    SellerRequest { sandbox, mut form, .. }: SellerRequest,
) -> ApiResult {
    let position = ListPosition::take(&mut form)?;
    form.finish(&[])?;
    let endpoints = sandbox.config.webhooks.iter().enumerate().map(|(number, endpoint)| {
        let id = format!("we_{number}");
        let object = json!({
            "id": id, "object": "webhook_endpoint", "url": endpoint.url, "status": "enabled",
            "enabled_events": ["*"], "api_version": STRIPE_API_VERSION, "livemode": false,
        });
        (id, object)
    });
    let all: indexmap::IndexMap<String, Value> = endpoints.collect();
    let (page, has_more) = position.page(&all, |_| true)?;
    let data = page.into_iter().cloned().collect();
    Ok(Json(stripe_format::list("/v1/webhook_endpoints", data, has_more)).into_response())
}
