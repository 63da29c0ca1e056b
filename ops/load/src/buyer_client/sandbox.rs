//! A buyer's requests to the sandbox, which stands in for the payment provider and for the check
//! for humans.

use super::{BuyerClient, CallError, SessionResponse, StartedPayment, no_answer, parse_expected};
use crate::buyer_request::BuyerRequest;
use region_api::wire::CardAnswer;
use reqwest::StatusCode;
use serde::Deserialize;
use serde_json::json;

pub(crate) fn card_number(seed: u64) -> String {
    format!("4{:015}", seed % 10u64.pow(15))
}

impl BuyerClient {
    fn sandbox(&self) -> Result<&str, CallError> {
        let missing = || CallError::Broken("this cluster has no sandbox provider".into());
        self.sandbox_url.as_deref().ok_or_else(missing)
    }

    /// Starts a guest session that has passed the check for humans. A token works once, so each
    /// attempt gets its own.
    pub(crate) async fn begin_checked_session(&self) -> Result<SessionResponse, CallError> {
        let shop = url::Url::parse(&self.region_url).ok();
        let host = shop.as_ref().and_then(url::Url::host_str).unwrap_or_default();
        let request = BuyerRequest::post(format!("{}/human-check/token", self.sandbox()?));
        let (status, token) =
            self.send(&self.places.arrivals, &request.form(&[("hostname", host)])).await?;
        if !status.is_success() {
            return Err(CallError::Broken(format!("the sandbox's check answered {status}")));
        }

        let request = BuyerRequest::post(format!("{}/v1/session", self.region_url));
        let request = request.json(json!({"human_check": String::from_utf8_lossy(&token)}));
        let (status, body) = self.call(&self.places.arrivals, &request).await?;
        parse_expected(status, &[StatusCode::CREATED], &body)
    }

    /// Saves a card for a draw on the sandbox's page. Each `seed` gives another card.
    pub async fn save_card(
        &self,
        session: &str,
        reservation: &str,
        seed: u64,
    ) -> Result<(), CallError> {
        let url = format!("{}/v1/reservations/{reservation}/card", self.region_url);
        let request = BuyerRequest::post(url).bearer_auth(session).json(json!({}));
        let (status, body) = self.call(&self.places.admitted, &request).await?;
        let answer: CardAnswer = parse_expected(status, &[StatusCode::OK], &body)?;
        let Some(page) = answer.checkout_url else { return Ok(()) };
        self.sandbox()?;

        let number = card_number(seed);
        let form = BuyerRequest::post(page.clone()).form(&[("card", "good"), ("number", &number)]);
        let _place = self.places.admitted.acquire().await;
        // Without a pool, which would send the form again after its redirect to the shop.
        let answer = form.to_reqwest(&self.http).send().await.map_err(no_answer)?;
        if answer.status().is_success() || answer.url().as_str() != page {
            return Ok(());
        }
        Err(CallError::NoAnswer(format!("the payment provider answered {}", answer.status())))
    }

    /// Confirms a payment at the provider. Returns false if the card was declined.
    pub async fn confirm(&self, payment: &StartedPayment, method: &str) -> Result<bool, CallError> {
        self.confirm_as(payment, method, &[]).await
    }

    /// The same with the sandbox's fields about the payer.
    pub(crate) async fn confirm_as(
        &self,
        payment: &StartedPayment,
        method: &str,
        payer: &[(&str, &str)],
    ) -> Result<bool, CallError> {
        let sandbox = self.sandbox()?;
        let url = format!("{sandbox}/v1/payment_intents/{}/confirm", payment.intent);
        let form = [("client_secret", payment.client_secret.as_str()), ("payment_method", method)];
        let form = [&form, payer].concat();
        match self.send(&self.places.admitted, &BuyerRequest::post(url).form(&form)).await?.0 {
            StatusCode::OK => Ok(true),
            StatusCode::PAYMENT_REQUIRED => Ok(false),
            // The intent is closed: cancelled, or paid by a request whose response was lost.
            StatusCode::BAD_REQUEST => self.is_paid(sandbox, payment).await,
            other => Err(CallError::NoAnswer(format!("the payment provider answered {other}"))),
        }
    }

    /// True if the payment succeeded or is processing.
    async fn is_paid(&self, sandbox: &str, payment: &StartedPayment) -> Result<bool, CallError> {
        #[derive(Deserialize)]
        struct Intent {
            status: String,
        }
        let url = format!("{sandbox}/v1/payment_intents/{}", payment.intent);
        let request =
            BuyerRequest::get(url).query(&[("client_secret", payment.client_secret.as_str())]);
        let (status, body) = self.send(&self.places.admitted, &request).await?;
        if !status.is_success() {
            return Err(CallError::NoAnswer(format!("the payment provider answered {status}")));
        }
        let intent: Intent = serde_json::from_slice(&body).map_err(|error| {
            CallError::NoAnswer(format!(
                "the payment provider's response cannot be parsed: {error}"
            ))
        })?;
        Ok(matches!(intent.status.as_str(), "succeeded" | "processing"))
    }
}
