//! Reads the payments of concerts from the provider, through Stripe's API. The sandbox has the same
//! one.
//!
//! Uses the list of payment intents and not Stripe's search, whose results may be an hour old.
//! Refunds have their own list, because a charge does not say which of them have arrived.

use crate::concert_books::ConcertBooks;
use anyhow::{Context as _, Result};
use cluster::{ClusterFile, client, read_secret};
use region_api::Timestamp;
use region_api::payment_provider::reversals::StripeReversal;
use region_api::payment_provider::{
    AmountUnit, INSTALLATION_KEY, ProviderPayment, STRIPE_API_VERSION, is_other_installation,
};
use region_api::wire::reversal::{PaymentReversal, ReversalSums};
use reqwest::StatusCode;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use std::collections::{BTreeMap, HashMap, HashSet};
use std::time::Duration;

/// Stripe's largest page.
const PAGE_SIZE: &str = "100";
/// Attempts of one request. A long list must survive a rate limit or a single failure.
const ATTEMPTS_MAX: u32 = 6;
/// Pause before the second attempt. It doubles each time.
const FIRST_PAUSE: Duration = Duration::from_millis(250);
/// Payments are also read for this long before and after a sale: a hold outlasts the sale, and a
/// payment page stays open for a day.
const SALE_MARGIN_S: u64 = 3 * 24 * 3600;

#[derive(Deserialize)]
struct StripeList<T> {
    data: Vec<T>,
    has_more: bool,
}

#[derive(Deserialize)]
struct StripeIntent {
    id: String,
    status: String,
    amount: i64,
    amount_received: i64,
    currency: String,
    created: i64,
    metadata: BTreeMap<String, String>,
    latest_charge: Option<StripeCharge>,
}

#[derive(Deserialize)]
struct StripeCharge {
    /// Stays true after the seller has won.
    disputed: bool,
}

/// Address and key of the provider's API.
pub struct ProviderApi {
    url: String,
    key: String,
}

impl ProviderApi {
    /// The provider of a cluster, if `cluster.json` names one.
    pub fn of(cluster: &ClusterFile) -> Result<Option<Self>> {
        let (url, key_file) = match (&cluster.stripe, &cluster.sandbox) {
            (Some(stripe), _) => (&stripe.url, &stripe.key_file),
            (None, Some(sandbox)) => (&sandbox.url, &sandbox.secret_key_file),
            (None, None) => return Ok(None),
        };
        Ok(Some(Self { url: url.trim_end_matches('/').to_owned(), key: read_secret(key_file)? }))
    }

    /// Reads the payments for the concerts of these books, oldest first.
    pub async fn read_payments(
        &self,
        http: &reqwest::Client,
        books: &[ConcertBooks],
    ) -> Result<Vec<ProviderPayment>> {
        let concerts: HashSet<&str> = books.iter().map(|of| of.state.concert.as_str()).collect();
        let intents: HashSet<&str> = books.iter().flat_map(ConcertBooks::intents).collect();
        let own = books.iter().find_map(|of| of.state.installation.as_deref());
        let is_wanted = |intent: &StripeIntent| {
            let named = intent.metadata.get(INSTALLATION_KEY).map(String::as_str);
            intents.contains(&*intent.id)
                || !is_other_installation(own, named)
                    && intent.metadata.get("concert").is_some_and(|name| concerts.contains(&**name))
        };
        let times_s = || books.iter().flat_map(times_of_sale).map(|at| at.ms() / 1_000);
        let Some((first_s, last_s)) = times_s().min().zip(times_s().max()) else {
            return Ok(Vec::new());
        };
        let from = first_s.saturating_sub(SALE_MARGIN_S).to_string();
        let until = (last_s + SALE_MARGIN_S).to_string();
        let mut refunds = self.read_reversals(http, "refunds", ("created[gte]", &from)).await?;
        let (mut payments, mut after) = (Vec::new(), None::<String>);
        loop {
            let mut query = vec![
                ("created[gte]", from.as_str()),
                ("created[lte]", until.as_str()),
                ("limit", PAGE_SIZE),
                ("expand[]", "data.latest_charge"),
            ];
            query.extend(after.as_deref().map(|id| ("starting_after", id)));
            let page: StripeList<StripeIntent> = self.get(http, "payment_intents", &query).await?;
            after = page.data.last().filter(|_| page.has_more).map(|intent| intent.id.clone());
            for intent in page.data.into_iter().filter(is_wanted) {
                let refunds = refunds.remove(&intent.id).unwrap_or_default();
                payments.push(self.read_payment(http, intent, refunds).await?);
            }
            if after.is_none() {
                payments.reverse();
                return Ok(payments);
            }
        }
    }

    /// Reads all pages of a list of refunds or disputes. Returns them by payment, oldest first.
    async fn read_reversals(
        &self,
        http: &reqwest::Client,
        objects: &str,
        filter: (&str, &str),
    ) -> Result<HashMap<String, Vec<PaymentReversal>>> {
        let (mut by_payment, mut after) = (HashMap::<_, Vec<_>>::new(), None::<String>);
        loop {
            let mut query = vec![filter, ("limit", PAGE_SIZE)];
            query.extend(after.as_deref().map(|id| ("starting_after", id)));
            let page: StripeList<StripeReversal> = self.get(http, objects, &query).await?;
            after = page.data.last().filter(|_| page.has_more).map(|last| last.id.clone());
            for mut object in page.data {
                let intent = object.payment_intent.take();
                if let Some((intent, reversal)) = intent.zip(object.into_reversal()) {
                    by_payment.entry(intent).or_default().insert(0, reversal);
                }
            }
            if after.is_none() {
                return Ok(by_payment);
            }
        }
    }

    async fn read_payment(
        &self,
        http: &reqwest::Client,
        intent: StripeIntent,
        mut reversals: Vec<PaymentReversal>,
    ) -> Result<ProviderPayment> {
        if intent.latest_charge.is_some_and(|charge| charge.disputed) {
            let disputes = self.read_reversals(http, "disputes", ("payment_intent", &intent.id));
            reversals.extend(disputes.await?.into_values().flatten());
        }
        let is_marked = intent.metadata.contains_key(AmountUnit::MARK);
        let unit = AmountUnit::of_payment(&intent.currency, is_marked);
        for reversal in &mut reversals {
            reversal.amount = unit.to_minor(reversal.amount);
        }

        let sums = ReversalSums::of(&reversals);
        Ok(ProviderPayment {
            intent: intent.id,
            status: intent.status,
            amount: unit.to_minor(intent.amount),
            amount_refunded: sums.sent(),
            kept: unit.to_minor(intent.amount_received) - sums.sent() - sums.disputed - sums.lost,
            disputed: sums.disputed + sums.lost > 0,
            reversals,
            currency: intent.currency,
            metadata: intent.metadata,
            created_s: intent.created,
        })
    }

    async fn get<T: DeserializeOwned>(
        &self,
        http: &reqwest::Client,
        objects: &str,
        query: &[(&str, &str)],
    ) -> Result<T> {
        let fetch = || {
            let request = http.get(format!("{}/v1/{objects}", self.url)).query(query);
            let request = request.header("stripe-version", STRIPE_API_VERSION);
            client::fetch_json(request.bearer_auth(&self.key))
        };
        for attempt in 0..ATTEMPTS_MAX - 1 {
            match fetch().await {
                Err(error) if may_pass(&error) => {
                    tokio::time::sleep(FIRST_PAUSE * 2_u32.pow(attempt)).await;
                }
                answer => return answer.context("asking the payment provider"),
            }
        }
        fetch().await.context("asking the payment provider")
    }
}

/// Whether another attempt may succeed. A wrong key or request is refused every time.
fn may_pass(error: &anyhow::Error) -> bool {
    error.downcast_ref().is_none_or(|client::ErrorAnswer { status, .. }| {
        !status.is_client_error() || *status == StatusCode::TOO_MANY_REQUESTS
    })
}

/// Times that span the sale in one region. The definition alone is not enough, because operators
/// can change it after tickets were sold.
fn times_of_sale(books: &ConcertBooks) -> impl Iterator<Item = Timestamp> {
    let state = &books.state;
    let paid = books.payments.iter().map(|payment| payment.created_at);
    let copied = books.written_off_tickets.iter().map(|ticket| ticket.issued_at);
    let opened = state.definition.sale_opens_at.min(state.as_of);
    paid.chain(copied).chain([opened, state.closed_at.unwrap_or(state.as_of)])
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};

    #[tokio::test]
    async fn a_rate_limit_and_a_failure_are_retried_and_a_refusal_is_not() {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        tokio::spawn(async move {
            for status in [429, 500, 401, 200] {
                let mut lines = BufReader::new(listener.accept().await.unwrap().0).lines();
                while !lines.next_line().await.unwrap().unwrap().is_empty() {}
                let answer = format!("HTTP/1.1 {status} -\r\nconnection: close\r\n\r\nnull");
                lines.get_mut().write_all(answer.as_bytes()).await.unwrap();
            }
        });
        let provider = ProviderApi { url, key: "wrong".to_owned() };
        let error = provider.get::<()>(&client::http().unwrap(), "disputes", &[]).await;
        assert!(format!("{:#}", error.unwrap_err()).contains("401 Unauthorized"));
    }
}
