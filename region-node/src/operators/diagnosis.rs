//! `/v1/diagnosis`: tries the servers in this node's configuration, which an operator's machine
//! usually cannot reach.

use anyhow::{Context as _, ensure};
use axum::extract::State;
use axum::response::Response;
use bytes::Bytes;
use common::config::ServerConfig as _;
use common::http::Refusal;
use futures::future::join_all;
use http::StatusCode;
use inventory::peers::peer_tls::PeerClient;
use inventory::peers::peer_watch::JOINS;
use inventory::quota::ArbiterClient;
use orders::history::console::read_clock;
use orders::provider::ProviderError;
use orders::provider::stripe::StripeClient;
use region_api::wire::diagnosis::{
    ClockDifference, NodeDiagnosis, OpenIdMetadata, ProbeResult, ProviderDiagnosis,
    SenderDiagnosis, SignInDiagnosis, TestPaymentRequest,
};
use region_api::wire::trials::TrialSettings;
use region_api::{Code, RegionName, Timestamp};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Instant, SystemTime};
use store::clock;
use url::Url;

use crate::app::AppState;
use crate::config::IdentityProviderConfig;
use crate::limits::DIAGNOSIS_PROBE_TIMEOUT;
use crate::requests::handler_helpers::json_response;
use crate::requests::signature_keys::ALGORITHMS;
use crate::server_certificates::TlsServer;

/// `GET /v1/diagnosis`
pub(crate) async fn get_diagnosis(State(app): State<Arc<AppState>>) -> Response {
    let (received_at, begun) = (Timestamp::from_ms(clock::now_ms()), Instant::now());
    let probed = tokio::join!(
        probe(try_postgres(&app)),
        try_arbiters(&app),
        try_peers(&app),
        read_certificate_ends(&app),
        try_mail(&app),
        try_provider(&app),
        try_sign_in(&app),
        try_sender(&app),
        try_human_check(&app),
    );
    let (postgres, arbiters, peers, certificates, mail, provider, sign_in, sender, human_check) =
        probed;
    let diagnosis = NodeDiagnosis {
        region: app.config.region.clone(),
        base_url: app.public_url.clone(),
        received_at,
        took_ms: begun.elapsed().as_millis() as u64,
        missing: app.readiness_problems().iter().map(ToString::to_string).collect(),
        warnings: app.warnings(),
        postgres,
        arbiters,
        peers,
        certificates,
        mail,
        provider,
        sign_in,
        sender,
        human_check,
        shop: Some(app.describe_shop()),
        trials: TrialSettings {
            methods: app.config.payments.methods_by_currency(),
            has_google_wallet: app.config.seller.google_wallet.is_some(),
        },
    };
    json_response(StatusCode::OK, &diagnosis)
}

/// `POST /v1/diagnosis`: does the part of a test purchase that a buyer does at the provider.
pub(crate) async fn pay_test_order(
    State(app): State<Arc<AppState>>,
    body: Bytes,
) -> Result<Response, Refusal> {
    let request: TestPaymentRequest = region_api::body::parse(&body)?;
    let Some(provider) = configured_provider(&app) else {
        return Err(Refusal::new(Code::Conflict, "this node has no payment provider"));
    };
    match provider.pay_with_test_card(&request.intent, &app.public_url).await {
        Ok(()) => Ok(json_response(StatusCode::OK, &request)),
        Err(ProviderError::Refused { message, .. }) => Err(Refusal::new(Code::Conflict, message)),
        Err(error) => Err(Refusal::unavailable(error.to_string(), error).unknown()),
    }
}

fn configured_provider(app: &AppState) -> Option<&StripeClient> {
    let provider = app.payments.provider();
    (!provider.is_absent()).then_some(provider)
}

/// Limits the time of an attempt, and puts its error into words.
async fn probe<T, E: Into<anyhow::Error>>(
    attempt: impl Future<Output = Result<T, E>>,
) -> ProbeResult<T> {
    match tokio::time::timeout(DIAGNOSIS_PROBE_TIMEOUT, attempt).await {
        Ok(result) => result.map_err(|error| describe(&error.into())),
        Err(_) => Err(format!("no answer within {DIAGNOSIS_PROBE_TIMEOUT:?}")),
    }
}

fn describe(error: &anyhow::Error) -> String {
    let (text, cause) = (error.to_string(), error.root_cause().to_string());
    if text.contains(&cause) { text } else { format!("{text}: {cause}") }
}

async fn try_postgres(app: &AppState) -> anyhow::Result<ClockDifference> {
    // Pooled connections outlive a change of the password or of the access rules.
    app.db.dedicated("boxoffice-diagnosis").await?;
    let (asked_ms, begun) = (clock::now_ms(), Instant::now());
    let database_ms = read_clock(&app.db).await?;
    Ok(ClockDifference::measure(asked_ms, begun.elapsed().as_millis() as u64, database_ms))
}

async fn try_arbiters(app: &AppState) -> BTreeMap<String, ProbeResult> {
    let Some(config) = &app.config.arbiter else { return BTreeMap::new() };
    let mut attempts = Vec::new();
    for url in &config.urls {
        let connect = async move {
            let client = ArbiterClient::open(config.clone(), app.config.region.clone())?;
            client.check_connection(url).await?;
            anyhow::Ok(())
        };
        attempts.push(async move { (url.to_string(), probe(connect).await) });
    }
    join_all(attempts).await.into_iter().collect()
}

async fn try_peers(app: &AppState) -> BTreeMap<RegionName, ProbeResult> {
    let mut attempts = Vec::new();
    for peer in app.peers.clients().filter(|peer| !app.backups.is_gone(&peer.region)) {
        attempts.push(async move { (peer.region.clone(), probe(try_peer(peer)).await) });
    }
    join_all(attempts).await.into_iter().collect()
}

async fn try_peer(peer: &PeerClient) -> anyhow::Result<()> {
    let url = peer.address.join("/readyz")?;
    let addresses = peer.describe_addresses();
    let answer = peer.http().get(url).send().await.map_err(reqwest::Error::without_url);
    let answer = answer.with_context(|| addresses.clone())?;
    // A peer that is not ready has still accepted this node, and reports its own problems.
    let is_accepted = answer.status().is_success() || answer.headers().contains_key(JOINS);
    ensure!(is_accepted, "{addresses} answers {}", answer.status());
    Ok(())
}

async fn read_certificate_ends(app: &AppState) -> BTreeMap<String, ProbeResult<Timestamp>> {
    let mut handshakes = Vec::new();
    for server in TlsServer::all_in(&app.config) {
        handshakes.push(async move {
            let end = probe(server.certificate_end()).await;
            (server.name(), end)
        });
    }
    let mut ends = join_all(handshakes).await;

    // A few kilobytes: a blocking read is acceptable.
    for file in app.config.certificate_files() {
        let end = common::certificates::first_end(&file);
        ends.push((file.display().to_string(), end.ok_or_else(|| "no certificate".to_owned())));
    }
    let timestamp = |end: SystemTime| Timestamp::from_datetime(end.into());
    ends.into_iter().map(|(name, end)| (name, end.map(timestamp))).collect()
}

async fn try_mail(app: &AppState) -> Option<ProbeResult> {
    let mailer = app.mailer.as_ref()?;
    let log_in = async { mailer.check_login().await?.then_some(()).context("the server hung up") };
    Some(probe(log_in).await)
}

async fn try_human_check(app: &AppState) -> Option<ProbeResult> {
    Some(probe(app.human_check.as_ref()?.try_secret()).await)
}

async fn try_sender(app: &AppState) -> Option<SenderDiagnosis> {
    let (config, mailer) = app.config.mail.as_ref().zip(app.mailer.as_ref())?;
    let refusal = probe(mailer.check_sender()).await;
    Some(SenderDiagnosis { address: config.from.email.to_string(), refusal })
}

async fn try_sign_in(app: &AppState) -> Option<SignInDiagnosis> {
    let (config, jwks) = app.config.jwt.as_ref().zip(app.jwks.as_ref())?;
    let exchange = async {
        let client = app.code_flow.as_ref()?;
        Some(probe(client.try_unknown_code(&app.config.public.base_url)).await)
    };
    let (discovered, keys, exchange) =
        tokio::join!(probe(jwks.discover(&config.issuer)), probe(jwks.count_keys()), exchange);
    Some(SignInDiagnosis {
        configured: configured_metadata(config),
        other_issuers: config.other_issuers.clone(),
        audience: config.audience.clone(),
        discovered,
        keys,
        exchange,
    })
}

fn configured_metadata(config: &IdentityProviderConfig) -> OpenIdMetadata {
    let shown = |url: &Url| format!("{}{}", url.origin().ascii_serialization(), url.path());
    let method =
        if config.client_secret_post { "client_secret_post" } else { "client_secret_basic" };
    let methods = config.client_secret_file.as_ref().map(|_| vec![method.to_owned()]);
    let algorithms = ALGORITHMS.iter().map(|algorithm| format!("{algorithm:?}")).collect();
    OpenIdMetadata {
        issuer: config.issuer.clone(),
        jwks_uri: Some(shown(&config.jwks_url)),
        authorization_endpoint: config.authorize_url.as_ref().map(shown),
        token_endpoint: config.token_url.as_ref().map(shown),
        token_endpoint_auth_methods_supported: methods,
        id_token_signing_alg_values_supported: Some(algorithms),
        claims_supported: config.required_claim.clone().map(|claim| vec![claim]),
    }
}

async fn try_provider(app: &AppState) -> Option<ProviderDiagnosis> {
    let provider = configured_provider(app)?;
    let (forbidden, endpoints) = tokio::join!(
        probe(provider.find_forbidden_objects()),
        probe(provider.list_webhook_endpoints()),
    );
    let needs_own_endpoint = app.config.payments.webhooks_to_all_regions;
    Some(ProviderDiagnosis { mode: provider.key_mode(), forbidden, endpoints, needs_own_endpoint })
}
