//! Reads the payments of concerts from the provider, through Stripe's API. The sandbox has the same
//! one.
//!
//! Uses the list of payment intents and not Stripe's search, whose results may be an hour old.
//! Refunds have their own list, because a charge does not say which of them have arrived.

use crate::concert_books::ConcertBooks;
use anyhow::{Context as _, Result};
use cluster::secrets::read_master_keys;
use cluster::{ClusterFile, client, read_secret};
use region_api::Timestamp;
use region_api::payment_provider::reversals::StripeReversal;
use region_api::payment_provider::{
    AmountUnit, INSTALLATION_KEY, ORDER_KEY, ProviderPayment, STRIPE_API_VERSION,
    is_other_installation,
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
pub(crate) struct StripeIntent {
    id: String,
    status: String,
    amount: i64,
    amount_received: i64,
    currency: String,
    created: i64,
    metadata: BTreeMap<String, String>,
    latest_charge: Option<StripeCharge>,
}

impl StripeIntent {
    /// Whether it has succeeded and names this installation. Other programs name none.
    pub(crate) fn is_paid_to(&self, installation: Option<&str>) -> bool {
        let named = self.metadata.get(INSTALLATION_KEY).map(String::as_str);
        self.status == "succeeded" && named.is_some() && named == installation
    }
}

/// A refund or a dispute with the time of its creation, in seconds since 1970.
#[derive(Deserialize)]
pub(crate) struct Dated<T> {
    #[serde(default, rename = "created")]
    pub(crate) created_s: i64,
    #[serde(flatten)]
    pub(crate) reversal: T,
}

/// Refunds or disputes by the id of their payment, oldest first.
pub(crate) type ReversalsByPayment = HashMap<String, Vec<Dated<PaymentReversal>>>;

/// The payments that an audit has read.
#[derive(Default)]
pub(crate) struct AuditedPayments {
    pub(crate) of_books: Vec<ProviderPayment>,
    /// Successful payments of this installation whose concerts have no books.
    pub(crate) of_other_concerts: Vec<ProviderPayment>,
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
    /// Known only on a machine with the master keys.
    installation: Option<String>,
}

impl ProviderApi {
    /// The provider of a cluster, if `cluster.json` names one.
    pub fn of(cluster: &ClusterFile) -> Result<Option<Self>> {
        let (url, key_file) = match (&cluster.stripe, &cluster.sandbox) {
            (Some(stripe), _) => (&stripe.url, &stripe.key_file),
            (None, Some(sandbox)) => (&sandbox.url, &sandbox.secret_key_file),
            (None, None) => return Ok(None),
        };
        let rings = read_master_keys(&cluster.master_keys_file).map(|keys| keys.rings());
        Ok(Some(Self {
            url: url.trim_end_matches('/').to_owned(),
            key: read_secret(key_file)?,
            installation: rings.ok().and_then(|rings| rings.values().next()?.installation_id()),
        }))
    }

    /// The id of the installation: that in any books, or else that of the master keys.
    pub(crate) fn installation<'a>(&'a self, in_books: Option<&'a str>) -> Option<&'a str> {
        in_books.or(self.installation.as_deref())
    }

    /// Reads the payments for the concerts of these books, oldest first. With `others_since_s`, the
    /// same pass also finds this installation's payments for other concerts.
    pub(crate) async fn read_with_others(
        &self,
        http: &reqwest::Client,
        books: &[ConcertBooks],
        others_since_s: Option<u64>,
    ) -> Result<AuditedPayments> {
        let concerts: HashSet<&str> = books.iter().map(|of| of.state.concert.as_str()).collect();
        let intents: HashSet<&str> = books.iter().flat_map(ConcertBooks::intents).collect();
        let in_books = books.iter().find_map(|of| of.state.installation.as_deref());
        let times_s = || books.iter().flat_map(times_of_sale).map(|at| at.ms() / 1_000);
        let first_s = times_s().min().map(|at| at.saturating_sub(SALE_MARGIN_S));
        let last_s = times_s().max().map(|at| at + SALE_MARGIN_S);
        let is_of_books = |id: &str, created_s: i64, metadata: &BTreeMap<String, String>| {
            let named = metadata.get(INSTALLATION_KEY).map(String::as_str);
            (first_s..=last_s).contains(&Some(created_s.unsigned_abs()))
                && (intents.contains(id)
                    || !is_other_installation(in_books, named)
                        && metadata.get("concert").is_some_and(|name| concerts.contains(&**name)))
        };
        let is_wanted = |intent: &StripeIntent| {
            is_of_books(&intent.id, intent.created, &intent.metadata)
                || others_since_s.is_some()
                    && intent.is_paid_to(self.installation(in_books))
                    && intent.metadata.get("concert").is_some_and(|it| !concerts.contains(&**it))
        };

        let Some(from_s) = first_s.into_iter().chain(others_since_s).min() else {
            return Ok(AuditedPayments::default());
        };
        let until_s = last_s.filter(|_| others_since_s.is_none());
        let refunds = self.read_refunds(http, from_s).await?;
        let payments = self.list_payments(http, from_s, until_s, &refunds, is_wanted).await?;
        let (of_books, of_other_concerts) = payments
            .into_iter()
            .partition(|it| is_of_books(&it.intent, it.created_s, &it.metadata));
        Ok(AuditedPayments { of_books, of_other_concerts })
    }

    /// Reads the wanted ones of the payments that were opened in this time, oldest first.
    pub(crate) async fn list_payments(
        &self,
        http: &reqwest::Client,
        from_s: u64,
        until_s: Option<u64>,
        refunds: &ReversalsByPayment,
        is_wanted: impl Fn(&StripeIntent) -> bool,
    ) -> Result<Vec<ProviderPayment>> {
        let (from, until) = (from_s.to_string(), until_s.map(|at| at.to_string()));
        let (mut payments, mut after) = (Vec::new(), None::<String>);
        loop {
            let mut query = vec![
                ("created[gte]", from.as_str()),
                ("limit", PAGE_SIZE),
                ("expand[]", "data.latest_charge"),
            ];
            query.extend(until.as_deref().map(|at| ("created[lte]", at)));
            query.extend(after.as_deref().map(|id| ("starting_after", id)));
            let page: StripeList<StripeIntent> = self.get(http, "payment_intents", &query).await?;
            after = page.data.last().filter(|_| page.has_more).map(|intent| intent.id.clone());
            for intent in page.data {
                if is_wanted(&intent) {
                    let refunds = refunds.get(&intent.id).into_iter().flatten();
                    let refunds = refunds.map(|it| it.reversal.clone()).collect();
                    payments.push(self.read_payment(http, intent, refunds).await?);
                }
            }
            if after.is_none() {
                payments.reverse();
                return Ok(payments);
            }
        }
    }

    /// Reads all refunds since this time. Their amounts are in the provider's unit.
    pub(crate) async fn read_refunds(
        &self,
        http: &reqwest::Client,
        from_s: u64,
    ) -> Result<ReversalsByPayment> {
        self.read_reversals(http, "refunds", ("created[gte]", &from_s.to_string())).await
    }

    /// Reads all pages of a list of refunds or disputes.
    async fn read_reversals(
        &self,
        http: &reqwest::Client,
        objects: &str,
        filter: (&str, &str),
    ) -> Result<ReversalsByPayment> {
        let (mut by_payment, mut after) = (ReversalsByPayment::new(), None::<String>);
        loop {
            let mut query = vec![filter, ("limit", PAGE_SIZE)];
            query.extend(after.as_deref().map(|id| ("starting_after", id)));
            let page: StripeList<Dated<StripeReversal>> = self.get(http, objects, &query).await?;
            after = page.data.last().filter(|_| page.has_more).map(|it| it.reversal.id.clone());
            for Dated { created_s, mut reversal } in page.data {
                let intent = reversal.payment_intent.take();
                if let Some((intent, reversal)) = intent.zip(reversal.into_reversal()) {
                    by_payment.entry(intent).or_default().insert(0, Dated { created_s, reversal });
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
            reversals.extend(disputes.await?.into_values().flatten().map(|it| it.reversal));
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
            // Archives keep these, and must not have the buyer's hash in the reservation id.
            metadata: intent
                .metadata
                .into_iter()
                .filter(|it| !it.0.starts_with(ORDER_KEY))
                .collect(),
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
        let provider = ProviderApi { url, key: "wrong".to_owned(), installation: None };
        let error = provider.get::<()>(&client::http().unwrap(), "disputes", &[]).await;
        assert!(format!("{:#}", error.unwrap_err()).contains("401 Unauthorized"));
    }
}
