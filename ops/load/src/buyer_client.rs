//! HTTP client of a simulated buyer.
//!
//! Has its own response types, written after the API documentation, in order to detect responses
//! that break it.

mod sandbox;
mod waiting_list;

pub(crate) use self::sandbox::card_number;

use crate::buyer_connection::BuyerConnection;
use crate::buyer_request::BuyerRequest;
use crate::connection_pool::ConnectionPool;
use crate::join_timer::JoinTimer;
use crate::limits::BUYER_REQUEST_TIMEOUT;
use common::errors::root_cause;
use region_api::Timestamp;
use region_api::wire::{ProgressLink, QueueProgress};
use reqwest::{Client, Method, StatusCode};
use serde::Deserialize;
use serde_json::json;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::Semaphore;
use uuid::Uuid;

/// Why a request failed.
#[derive(Debug, Clone, thiserror::Error)]
pub enum CallError {
    /// An error response in the documented format.
    #[error("{status} {code}: {detail}")]
    Refused {
        /// HTTP status.
        status: u16,
        /// Machine-readable code.
        code: String,
        /// Explanation by the server.
        detail: String,
        /// True if something may have been stored: `side_effects` is not `"none"`.
        unknown: bool,
        /// Delay before a retry, if the server names one.
        retry_after: Option<Duration>,
    },
    /// No response: connection refused, reset or timed out. The request may have been processed.
    #[error("no answer: {0}")]
    NoAnswer(String),
    /// A response that breaks the documented API.
    #[error("broken contract: {0}")]
    Broken(String),
}

impl CallError {
    /// True if the same request may be repeated.
    pub fn retryable(&self) -> bool {
        match self {
            CallError::Refused { status, .. } => matches!(status, 429 | 503),
            CallError::NoAnswer(_) => true,
            CallError::Broken(_) => false,
        }
    }
    /// Delay that the server asks for.
    pub fn retry_after(&self) -> Option<Duration> {
        match self {
            CallError::Refused { retry_after, .. } => *retry_after,
            _ => None,
        }
    }
    /// Error code of the API, or a code for failures without one.
    pub fn code(&self) -> &str {
        match self {
            CallError::Refused { code, .. } => code,
            CallError::NoAnswer(_) => "no_answer",
            CallError::Broken(_) => "broken_contract",
        }
    }
}

#[derive(Debug, Deserialize)]
struct ProblemBody {
    status: u16,
    detail: String,
    code: String,
    side_effects: String,
    retry_after_ms: Option<u64>,
}

/// Response of `POST /v1/session`.
#[derive(Debug, Clone, Deserialize)]
pub struct SessionResponse {
    /// Bearer token.
    pub session: String,
    pub user_id: String,
    /// Region that stores this buyer's reservations.
    pub home_region: String,
}

#[derive(Debug, Clone, Deserialize)]
pub struct JoinResponse {
    /// Signed reservation id.
    pub reservation: String,
    /// State of the reservation.
    pub status: String,
    /// Delay until the next poll, in milliseconds; `None` in a final state.
    pub poll_after_ms: Option<u64>,
    /// Region that stores the reservation.
    pub region: String,
}

/// Response to a poll.
#[derive(Debug, Clone, Deserialize)]
pub struct PolledReservation {
    /// Signed reservation id.
    pub reservation: String,
    /// State of the reservation.
    pub status: String,
    /// Reason of a final state, if there is one.
    pub reason: Option<String>,
    /// Delay until the next poll, in milliseconds; `None` in a final state.
    pub poll_after_ms: Option<u64>,
    /// Tier name, once tickets are on hold.
    pub tier: Option<String>,
    /// Number of tickets.
    pub quantity: u16,
    /// Ticket ids, once sold.
    #[serde(default)]
    pub tickets: Vec<String>,
    /// Buyers ahead, while queued.
    pub position: Option<u64>,
    /// Set far back in the queue.
    pub progress: Option<Box<ProgressLink>>,
    /// Time of the data.
    pub as_of: Option<Timestamp>,
}

impl PolledReservation {
    /// True if the state can no longer change by itself.
    pub fn is_final(&self) -> bool {
        !matches!(self.status.as_str(), "queued" | "held")
    }
}

/// Response of `POST …/payment`.
#[derive(Debug, Clone, Deserialize)]
pub struct StartedPayment {
    /// Payment intent at the provider.
    pub intent: String,
    /// Secret with which the buyer confirms the payment.
    pub client_secret: String,
}

/// Response of `POST /v1/tickets/check`.
#[derive(Debug, Clone, Deserialize)]
pub struct DoorResponse {
    /// True for a genuine ticket that is not void, also if it was used before.
    pub valid: bool,
    /// True if this check admits the guest.
    pub first_use: bool,
    /// Why the ticket is not valid.
    pub reason: Option<String>,
}

/// Content of a join.
#[derive(Debug, Clone)]
pub struct JoinParameters<'a> {
    /// Concert name.
    pub concert: &'a str,
    /// Idempotency id, chosen by the client.
    pub request_id: Uuid,
    /// Number of tickets.
    pub quantity: u8,
    /// Tier names in order of preference.
    pub tiers: Vec<&'a str>,
    /// True accepts fewer tickets.
    pub any_quantity: bool,
}

/// Limits the concurrent requests of all buyers. Arrivals and polls have places of their own: an
/// overloaded node makes them wait, and a payment would wait behind them in this process.
#[derive(Clone)]
pub struct RequestPlaces {
    arrivals: Arc<Semaphore>,
    polls: Arc<Semaphore>,
    admitted: Arc<Semaphore>,
}

impl RequestPlaces {
    /// Divides `requests_max` places among arrivals and polls. Other requests get another half.
    pub fn new(requests_max: usize) -> Self {
        let half = || Arc::new(Semaphore::new((requests_max / 2).max(1)));
        Self { arrivals: half(), polls: half(), admitted: half() }
    }
}

/// Sends a buyer's requests to one region and to the payment provider.
#[derive(Clone)]
pub struct BuyerClient {
    http: Client,
    pools: Arc<[ConnectionPool]>,
    connection: Option<Arc<BuyerConnection>>,
    places: RequestPlaces,
    region_url: String,
    sandbox_url: Option<String>,
}

impl StartedPayment {
    /// True if the order costs nothing: the tickets are sold already.
    pub fn is_free(&self) -> bool {
        self.intent == region_api::wire::PaymentAnswer::FREE
    }
}

impl BuyerClient {
    /// `places` are shared by all clients. URLs have no trailing slash.
    pub fn new(
        http: Client,
        places: RequestPlaces,
        region_url: String,
        sandbox_url: Option<String>,
    ) -> Self {
        let pools: Arc<[ConnectionPool]> = Arc::from(Vec::new());
        Self { http, pools, connection: None, places, region_url, sandbox_url }
    }

    /// Uses `pools` for their servers, which takes less processor time than `reqwest`.
    pub(crate) fn with_pools(self, pools: Arc<[ConnectionPool]>) -> Self {
        Self { pools, ..self }
    }

    /// A client for one buyer, who shares no connection to the region.
    pub(crate) fn with_connection(&self, connection: BuyerConnection) -> Self {
        Self { connection: Some(Arc::new(connection)), ..self.clone() }
    }

    /// Starts a guest session.
    pub async fn begin_session(&self) -> Result<SessionResponse, CallError> {
        let request = BuyerRequest::post(format!("{}/v1/session", self.region_url)).json(json!({}));
        let (status, body) = self.call(&self.places.arrivals, &request).await?;
        parse_expected(status, &[StatusCode::CREATED], &body)
    }

    pub(crate) async fn renew_session(&self, session: &str) -> Result<SessionResponse, CallError> {
        let request = BuyerRequest::post(format!("{}/v1/session", self.region_url)).json(json!({}));
        let (status, body) =
            self.call(&self.places.arrivals, &request.bearer_auth(session)).await?;
        parse_expected(status, &[StatusCode::CREATED], &body)
    }

    /// Whether the region says that it accepts reservations.
    pub async fn is_ready(&self) -> bool {
        let url = format!("{}/readyz", self.region_url);
        let request = BuyerRequest::get(url);
        Box::pin(self.exchange(&request)).await.is_ok_and(|(status, _)| status.is_success())
    }

    /// Joins the queue. The flag is true for a new reservation (`202`).
    pub async fn join(
        &self,
        session: &str,
        parameters: &JoinParameters<'_>,
    ) -> Result<(JoinResponse, bool), CallError> {
        self.join_timed(session, parameters, None, None).await
    }

    /// Like [`Self::join`], and records the times of an accepted join.
    pub(crate) async fn join_timed(
        &self,
        session: &str,
        parameters: &JoinParameters<'_>,
        code: Option<&str>,
        timer: Option<&JoinTimer>,
    ) -> Result<(JoinResponse, bool), CallError> {
        let url = format!("{}/v1/concerts/{}/reservations", self.region_url, parameters.concert);
        let mut body = json!({
            "request_id": parameters.request_id, "quantity": parameters.quantity,
            "tiers": parameters.tiers,
            "any_quantity": parameters.any_quantity,
        });
        if let Some(code) = code {
            body["code"] = code.into();
        }
        let request = BuyerRequest::post(url).bearer_auth(session).json(body);

        let ready_at = Instant::now();
        let _place = self.places.arrivals.acquire().await;
        let sent_at = Instant::now();
        let (status, body) = Self::require_success(Box::pin(self.exchange(&request)).await?)?;
        let joined = parse_expected(status, &[StatusCode::ACCEPTED, StatusCode::OK], &body)?;
        if let Some(timer) = timer {
            timer.record(sent_at - ready_at, sent_at.elapsed());
        }
        Ok((joined, status == StatusCode::ACCEPTED))
    }

    /// Reads the state of a reservation.
    pub async fn poll(
        &self,
        session: &str,
        reservation: &str,
    ) -> Result<PolledReservation, CallError> {
        self.request_reservation(Method::GET, session, reservation).await
    }

    /// Reads the progress document of a queue.
    pub(crate) async fn read_progress(&self, path: &str) -> Result<QueueProgress, CallError> {
        let request = BuyerRequest::get(format!("{}{path}", self.region_url));
        let (status, body) = self.call(&self.places.polls, &request).await?;
        parse_expected(status, &[StatusCode::OK], &body)
    }

    /// Cancels a reservation.
    pub async fn cancel(
        &self,
        session: &str,
        reservation: &str,
    ) -> Result<PolledReservation, CallError> {
        self.request_reservation(Method::DELETE, session, reservation).await
    }

    async fn request_reservation(
        &self,
        method: Method,
        session: &str,
        reservation: &str,
    ) -> Result<PolledReservation, CallError> {
        let url = format!("{}/v1/reservations/{reservation}", self.region_url);
        let places = if method == Method::GET { &self.places.polls } else { &self.places.admitted };
        let (status, body) =
            self.call(places, &BuyerRequest::new(method, url).bearer_auth(session)).await?;
        parse_expected(status, &[StatusCode::OK], &body)
    }

    /// Stores a part of a reservation, such as `contact`.
    pub(crate) async fn fill_in(
        &self,
        session: &str,
        reservation: &str,
        part: &str,
        content: &serde_json::Value,
    ) -> Result<(), CallError> {
        let url = format!("{}/v1/reservations/{reservation}/{part}", self.region_url);
        let request = BuyerRequest::new(Method::PUT, url).bearer_auth(session);
        self.call(&self.places.admitted, &request.json(content.clone())).await.map(drop)
    }

    /// Starts the payment of a held reservation.
    pub async fn start_payment(
        &self,
        session: &str,
        reservation: &str,
    ) -> Result<StartedPayment, CallError> {
        let url = format!("{}/v1/reservations/{reservation}/payment", self.region_url);
        let (status, body) =
            self.call(&self.places.admitted, &BuyerRequest::post(url).bearer_auth(session)).await?;
        parse_expected(status, &[StatusCode::OK], &body)
    }

    /// Reads the code that a ticket shows at the door.
    pub(crate) async fn fetch_ticket_code(
        &self,
        session: &str,
        ticket: &str,
    ) -> Result<String, CallError> {
        #[derive(Deserialize)]
        struct TicketResponse {
            code: String,
        }
        let request = BuyerRequest::get(format!("{}/v1/tickets/{ticket}", self.region_url));
        let (status, body) =
            self.call(&self.places.admitted, &request.bearer_auth(session)).await?;
        Ok(parse_expected::<TicketResponse>(status, &[StatusCode::OK], &body)?.code)
    }

    /// Returns one ticket of an order.
    pub async fn return_ticket(
        &self,
        session: &str,
        reservation: &str,
        ticket: &str,
    ) -> Result<PolledReservation, CallError> {
        let url = format!("{}/v1/reservations/{reservation}/refund", self.region_url);
        let request =
            BuyerRequest::post(url).bearer_auth(session).json(json!({"tickets": [ticket]}));
        let (status, body) = self.call(&self.places.admitted, &request).await?;
        parse_expected(status, &[StatusCode::ACCEPTED], &body)
    }

    /// Checks a ticket's code as the door staff does.
    pub async fn scan(&self, door_token: &str, code: &str) -> Result<DoorResponse, CallError> {
        let url = format!("{}/v1/tickets/check", self.region_url);
        let request = BuyerRequest::post(url).bearer_auth(door_token).json(json!({"code": code}));
        let (status, body) = self.call(&self.places.admitted, &request).await?;
        parse_expected(status, &[StatusCode::OK], &body)
    }

    /// Sends a request and returns the response, whatever its status.
    async fn send(
        &self,
        places: &Semaphore,
        request: &BuyerRequest<'_>,
    ) -> Result<(StatusCode, Vec<u8>), CallError> {
        // Cannot fail: the semaphore is never closed.
        let _place = places.acquire().await;
        // Boxed, so that only requests in flight take this memory, and not every buyer's task.
        Box::pin(self.exchange(request)).await
    }

    async fn exchange(
        &self,
        request: &BuyerRequest<'_>,
    ) -> Result<(StatusCode, Vec<u8>), CallError> {
        if let Some(connection) = &self.connection
            && let Some(text) = connection.encode(request)
        {
            let answered = connection.send(text.as_bytes()).await;
            return answered.map_err(|error| CallError::NoAnswer(error.to_string()));
        }
        for pool in self.pools.iter() {
            let Some(text) = request.encode_for(pool.host()) else { continue };
            match pool.send(text.as_bytes(), BUYER_REQUEST_TIMEOUT).await {
                // Only a proxy redirects, without passing the request on. `reqwest` follows it.
                Ok((status, _)) if status.is_redirection() => break,
                answered => {
                    return answered.map_err(|error| CallError::NoAnswer(error.to_string()));
                }
            }
        }

        let answer = request.to_reqwest(&self.http).send().await.map_err(no_answer)?;
        let status = answer.status();
        Ok((status, answer.bytes().await.map_err(no_answer)?.to_vec()))
    }

    async fn call(
        &self,
        places: &Semaphore,
        request: &BuyerRequest<'_>,
    ) -> Result<(StatusCode, Vec<u8>), CallError> {
        Self::require_success(self.send(places, request).await?)
    }

    fn require_success(
        (status, body): (StatusCode, Vec<u8>),
    ) -> Result<(StatusCode, Vec<u8>), CallError> {
        if status.is_success() {
            return Ok((status, body));
        }
        let problem: ProblemBody = serde_json::from_slice(&body).map_err(|e| {
            CallError::Broken(format!(
                "{status} without a problem body ({e}): {}",
                String::from_utf8_lossy(&body)
            ))
        })?;
        if problem.status != status.as_u16() {
            return Err(CallError::Broken(format!(
                "{status} with a body that says {}",
                problem.status
            )));
        }
        if status == StatusCode::INTERNAL_SERVER_ERROR {
            return Err(CallError::Broken(format!("500: {}", problem.detail)));
        }
        Err(CallError::Refused {
            status: problem.status,
            code: problem.code,
            detail: problem.detail,
            unknown: problem.side_effects != "none",
            retry_after: problem.retry_after_ms.map(Duration::from_millis),
        })
    }
}

fn no_answer(error: reqwest::Error) -> CallError {
    CallError::NoAnswer(root_cause(&error))
}

fn parse_expected<T: for<'a> Deserialize<'a>>(
    status: StatusCode,
    allowed: &[StatusCode],
    body: &[u8],
) -> Result<T, CallError> {
    if !allowed.contains(&status) {
        return Err(CallError::Broken(format!("unexpected {status}")));
    }
    serde_json::from_slice(body).map_err(|e| {
        CallError::Broken(format!(
            "{status} with an unreadable body ({e}): {}",
            String::from_utf8_lossy(body)
        ))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::crowd_tally::CrowdTally;
    use futures::FutureExt as _;
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    use tokio::net::TcpListener;

    #[tokio::test]
    async fn the_wait_for_a_place_is_not_counted_as_the_servers_time() {
        const ACCEPTED: &str = "HTTP/1.1 202 Accepted\r\n\r\n\
            {\"reservation\":\"r\",\"status\":\"queued\",\"region\":\"east\"}";
        let node = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", node.local_addr().unwrap());
        let (http, places) =
            (common::http_client::builder().no_proxy().build().unwrap(), RequestPlaces::new(2));
        let client = BuyerClient::new(http, places.clone(), url, None);
        let tally = CrowdTally::default();
        let parameters = JoinParameters {
            concert: "demo",
            request_id: Uuid::nil(),
            quantity: 1,
            tiers: vec!["A"],
            any_quantity: false,
        };

        let taken = places.arrivals.acquire().await.unwrap();
        let mut join = Box::pin(client.join_timed("s", &parameters, None, Some(&tally.join_timer)));
        assert!(join.as_mut().now_or_never().is_none());
        tokio::time::sleep(Duration::from_millis(50)).await;
        let freed_at = Instant::now();
        drop(taken);
        let serve = async {
            let (mut stream, _) = node.accept().await.unwrap();
            while stream.read_u8().await.unwrap() != b'}' {}
            stream.write_all(ACCEPTED.as_bytes()).await.unwrap();
        };
        let (joined, ()) = tokio::join!(join, serve);
        joined.unwrap();

        // The histograms round up to three digits.
        let (times, since_ms) = (tally.join_times(), freed_at.elapsed().as_secs_f64() * 1_010.0);
        assert!(times.connection_wait_ms.max >= 50.0, "{times:?}");
        assert!(times.answer_ms.max > 0.0 && times.answer_ms.max <= since_ms, "{times:?}");
    }

    #[tokio::test]
    async fn an_unanswered_poll_leaves_the_places_of_payments_free() {
        let node = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", node.local_addr().unwrap());
        let (http, places) =
            (common::http_client::builder().no_proxy().build().unwrap(), RequestPlaces::new(2));
        let client = BuyerClient::new(http, places.clone(), url, None);
        let _poll = tokio::spawn(async move { client.poll("session", "reservation").await });

        let _unanswered = node.accept().await.unwrap();
        assert_eq!((places.polls.available_permits(), places.admitted.available_permits()), (0, 1));
    }
}
