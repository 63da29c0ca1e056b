//! Later visits of the guests of an [`opening`](crate::opening), each on a new connection: polls
//! and purchases.

use crate::buyer_client::{PolledReservation, StartedPayment};
use crate::limits::{OPEN_MAX, VISIT_TIME_MAX};
use crate::opening::{JoinedGuest, fit_to_open_files};
use crate::opening_client::GuestClient;
use crate::shared_connections::{ReadAnswer as _, SharedConnections};
use anyhow::{Context as _, Result, ensure};
use futures::future::BoxFuture;
use serde::de::IgnoredAny;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

/// Pause before each poll for the tickets. Much more frequent polls would void a reservation.
const POLL_PAUSE: Duration = Duration::from_secs(1);
/// Connections to the payment provider, whose speed is not measured.
const PROVIDER_CONNECTIONS: usize = 32;

/// Lets each guest ask for its place once. Returns the number of polls.
pub fn run_polls(guests: Vec<JoinedGuest>) -> BoxFuture<'static, Result<usize>> {
    Box::pin(async move { Ok(visit_all(guests, poll_once).await?.len()) })
}

/// Returns the guests who use the API and hold tickets.
pub fn find_holders(mut guests: Vec<JoinedGuest>) -> BoxFuture<'static, Result<Vec<JoinedGuest>>> {
    guests.retain(|guest| !guest.uses_pages);
    Box::pin(async move {
        let found = visit_all(guests, keep_if_held).await?;
        Ok(found.into_iter().flatten().collect())
    })
}

/// Lets the result of [`find_holders`] pay at the sandbox provider and fetch the tickets. Returns
/// the number of purchases.
pub fn run_purchases(
    holders: Vec<JoinedGuest>,
    provider: SocketAddr,
) -> BoxFuture<'static, Result<usize>> {
    Box::pin(async move {
        let provider = Arc::new(SharedConnections::open(provider, PROVIDER_CONNECTIONS).await?);
        Ok(visit_all(holders, move |guest| purchase(guest, provider.clone())).await?.len())
    })
}

async fn visit_all<T: Send + 'static, F: Future<Output = Result<T>> + Send + 'static>(
    mut guests: Vec<JoinedGuest>,
    visit: impl Fn(JoinedGuest) -> F,
) -> Result<Vec<T>> {
    let open_max = fit_to_open_files(OPEN_MAX)?;
    let (mut visits, mut results) = (JoinSet::new(), Vec::new());
    loop {
        while visits.len() < open_max {
            let Some(guest) = guests.pop() else { break };
            visits.spawn(timeout(VISIT_TIME_MAX, visit(guest)));
        }
        let Some(ended) = visits.join_next().await else { return Ok(results) };
        results.push(ended.context("a guest panicked")?.context("a guest waited too long")??);
    }
}

async fn poll_once(guest: JoinedGuest) -> Result<()> {
    let mut client = GuestClient::new(guest.identity);
    if guest.uses_pages {
        return client.refresh_page(&guest.path).await;
    }
    client.call::<IgnoredAny>("GET", &guest.path, "").await?;
    Ok(())
}

async fn keep_if_held(guest: JoinedGuest) -> Result<Option<JoinedGuest>> {
    let mut client = GuestClient::new(guest.identity.clone());
    let polled: PolledReservation = client.call("GET", &guest.path, "").await?;
    Ok((polled.status == "held").then_some(guest))
}

async fn purchase(guest: JoinedGuest, provider: Arc<SharedConnections>) -> Result<()> {
    let (mut client, path) = (GuestClient::new(guest.identity), guest.path);
    let mut polled: PolledReservation = client.call("GET", &path, "").await?;

    let payment: StartedPayment = client.call("POST", &format!("{path}/payment"), "").await?;
    let form = format!("client_secret={}&payment_method=pm_card_visa", payment.client_secret);
    let confirm = format!("/v1/payment_intents/{}/confirm", payment.intent);
    provider.post_form(&confirm, &form).await?.check()?;

    while !polled.is_final() {
        sleep(POLL_PAUSE).await;
        polled = client.call("GET", &path, "").await?;
    }
    ensure!(polled.status == "sold", "a paid reservation is {}", polled.status);
    for ticket in polled.tickets {
        client.call::<IgnoredAny>("GET", &format!("/v1/tickets/{ticket}"), "").await?;
    }
    Ok(())
}
