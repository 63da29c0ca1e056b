//! A buyer's requests about the waiting list.

use super::{BuyerClient, CallError, parse_expected};
use crate::buyer_request::BuyerRequest;
use reqwest::{Method, StatusCode};
use serde::Deserialize;
use serde_json::Value;

#[derive(Deserialize)]
struct ListEntryResponse {
    reservation: Option<String>,
}

impl BuyerClient {
    fn list_url(&self, concert: &str) -> String {
        format!("{}/v1/concerts/{concert}/waiting-list", self.region_url)
    }

    pub(crate) async fn enter_list(
        &self,
        session: &str,
        concert: &str,
        entry: &Value,
    ) -> Result<(), CallError> {
        let request = BuyerRequest::new(Method::PUT, self.list_url(concert));
        let request = request.bearer_auth(session).json(entry.clone());
        self.call(&self.places.arrivals, &request).await.map(drop)
    }

    /// Uses the link in the entry's mail. Returns `false` if the mail has not arrived.
    pub(crate) async fn confirm_entry(&self, viewer: &str, email: &str) -> Result<bool, CallError> {
        let request = BuyerRequest::get(format!("{viewer}/to/{email}"));
        let (_, mails) = self.send(&self.places.polls, &request).await?;
        let mails = String::from_utf8_lossy(&mails);
        let link = mails.split_whitespace().find(|word| word.contains("/waiting-list/confirm"));
        let Some((_, path)) = link.and_then(|it| it.split_once("/concerts/")) else {
            return Ok(false);
        };
        self.follow_confirmation(path).await.map(|()| true)
    }

    /// `path` is the part of the link after `/concerts/`.
    pub(crate) async fn follow_confirmation(&self, path: &str) -> Result<(), CallError> {
        let request = BuyerRequest::post(format!("{}/concerts/{path}", self.region_url)).form(&[]);
        let (status, _) = self.send(&self.places.admitted, &request).await?;
        let failure = format!("the link that confirms an entry got {status}");
        match status.as_u16() {
            200 => Ok(()),
            429 | 503 => Err(CallError::NoAnswer(failure)),
            _ => Err(CallError::Broken(failure)),
        }
    }

    /// The reservation that is offered to the buyer, if there is one.
    pub(crate) async fn read_offer(
        &self,
        session: &str,
        concert: &str,
    ) -> Result<Option<String>, CallError> {
        let request = BuyerRequest::get(self.list_url(concert)).bearer_auth(session);
        let (status, body) = self.call(&self.places.polls, &request).await?;
        Ok(parse_expected::<ListEntryResponse>(status, &[StatusCode::OK], &body)?.reservation)
    }
}
