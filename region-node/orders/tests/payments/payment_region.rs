//! A region's payment service with a real PostgreSQL and the sandbox provider, and a check of the
//! books of both.

use axum::Router;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::routing::post;
use common::reloaded::Reloaded;
use common::secret_versions::SecretVersions;
use futures::future::BoxFuture;
use harness::StateWait;
use harness::local::testing::{TestDatabase, database_from};
use harness::sandbox::{self, SandboxConfig};
use orders::payments::sql::RecheckSchedule;
use orders::payments::sql::settle::QueueTail;
use orders::payments::{
    PaymentContext, PaymentService, PaymentsConfig, RevivalPermit, StartedPayment, WebhookError,
};
use orders::provider::stripe::StripeClient;
use parking_lot::Mutex;
use region_api::Entry;
use region_api::payment_provider::ProviderPayment;
use serde_json::{Value, json};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};
use store::concerts::concert_lock::{FencingSource, FencingToken};
use store::db::Db;
use store::payment_pace::opening_watch::OpeningWatch;
use tests::region::{connect, east};
use tokio::net::TcpListener;
use tokio_util::sync::{CancellationToken, DropGuard};
use uuid::Uuid;

pub(crate) const SECRET: &str = "whsec_test";
pub(crate) const PRICE: i64 = 5000;
/// Length of holds that last for a whole test.
pub(crate) const LONG_HOLD_MS: f64 = 600_000.0;
/// A timeout that does not pass during a test.
pub(crate) const LONG_TIMEOUT: Duration = Duration::from_mins(10);
/// Longest wait for the background work.
pub(crate) const WAIT_MAX: Duration = Duration::from_secs(40);
/// Query for the number of tickets that may be held.
pub(crate) const AVAILABLE: &str =
    "SELECT granted - returned - held_in + released + refunded FROM quota";
/// Stands for the signed reservation id that the buyer has.
pub(crate) const ID_TEXT: &str = "the-text-that-the-buyer-has";

/// Batch of the announcements of late payments.
pub(crate) const ANNOUNCEMENT: Uuid = Uuid::nil();

/// Replaces the queue and the rollback guard.
#[derive(Default)]
pub(crate) struct TestPaymentContext {
    pub(crate) queue_tails: Mutex<Vec<QueueTail>>,
    pub(crate) noted: Mutex<Vec<u64>>,
    /// Set like in a region whose autonomy has ended.
    pub(crate) no_new_holds: AtomicBool,
    pub(crate) opening_watch: OpeningWatch,
}

impl FencingSource for TestPaymentContext {
    fn fencing_token(&self, _: i32) -> FencingToken {
        FencingToken::default()
    }
}

impl PaymentContext for TestPaymentContext {
    fn note_commit_seq(&self, _: i32, commit_seq: u64) {
        self.noted.lock().push(commit_seq);
    }
    fn opening_watch(&self) -> Option<&OpeningWatch> {
        Some(&self.opening_watch)
    }
    fn may_hold(&self) -> bool {
        !self.no_new_holds.load(Ordering::Relaxed)
    }
    fn permit_revival(&self, _: i32, _: i64) -> BoxFuture<'_, RevivalPermit> {
        let announcement = Some(ANNOUNCEMENT);
        Box::pin(std::future::ready(RevivalPermit::Granted { announcement }))
    }
    fn queue_tails(&self, _: i32) -> BoxFuture<'_, Result<Vec<QueueTail>, String>> {
        Box::pin(std::future::ready(Ok(self.queue_tails.lock().clone())))
    }
}

pub(crate) struct PaymentRegion {
    pub(crate) sql: tokio_postgres::Client,
    pub(crate) db: Db,
    pub(crate) payments: PaymentService,
    pub(crate) context: Arc<TestPaymentContext>,
    pub(crate) concert_id: i32,
    pub(crate) url: String,
    pub(crate) http: reqwest::Client,
    pub(crate) stop: CancellationToken,
    next: std::sync::atomic::AtomicU64,
    _stop: DropGuard,
    _database: TestDatabase,
}

/// Handles `POST /v1/webhooks/stripe` as the node does.
async fn receive_webhook(
    State(payments): State<PaymentService>,
    headers: HeaderMap,
    body: Bytes,
) -> StatusCode {
    let header =
        headers.get("stripe-signature").and_then(|value| value.to_str().ok()).unwrap_or_default();
    match payments.receive_webhook(&body, header, store::clock::now_ms()).await {
        Ok(()) => StatusCode::OK,
        Err(WebhookError::Signature(_) | WebhookError::Malformed(_)) => StatusCode::BAD_REQUEST,
        Err(
            WebhookError::Foreign(_)
            | WebhookError::CopiedTickets { .. }
            | WebhookError::Provider(_)
            | WebhookError::Db(_),
        ) => StatusCode::SERVICE_UNAVAILABLE,
    }
}

async fn database() -> TestDatabase {
    let key = format!("payments_{:016x}", store::migrate::fingerprint());
    let fill = |address: harness::local::postgres::DatabaseAddress| async move {
        connect(&address).await.migrate(&east()).await.map(|_| ())
    };
    database_from(&key, fill).await.unwrap()
}

pub(crate) fn shorten_timeouts(config: &mut PaymentsConfig) {
    config.extension = Duration::from_millis(400);
    config.keep = Duration::from_millis(500);
    config.jitter = Duration::from_millis(20);
    config.poll = Duration::from_millis(20);
    config.retry = Duration::from_millis(150);
    config.rechecks =
        RecheckSchedule { first: Duration::from_millis(600), last: Duration::from_millis(1_500) };
}

/// A processing payment gets its extension however late it is checked, and the extension lasts.
pub(crate) fn lasting_extension(config: &mut PaymentsConfig) {
    config.keep = LONG_TIMEOUT;
    config.extension = LONG_TIMEOUT;
}

impl PaymentRegion {
    /// Creates a concert with this number of tickets and starts the background work.
    pub(crate) async fn new(tickets: i64) -> Self {
        Self::with(tickets, |_| {}).await
    }

    /// Like [`Self::new`], with other timeouts.
    pub(crate) async fn with(tickets: i64, change: impl FnOnce(&mut PaymentsConfig)) -> Self {
        let region = Self::without_background(tickets, change).await;
        region.start_background();
        region
    }

    /// Like [`Self::with`], without background work.
    pub(crate) async fn without_background(
        tickets: i64,
        change: impl FnOnce(&mut PaymentsConfig),
    ) -> Self {
        // The test runner shows warnings and errors if the test fails.
        let _ = tracing_subscriber::fmt()
            .with_test_writer()
            .with_max_level(tracing_subscriber::filter::LevelFilter::WARN)
            .try_init();
        let database = database().await;
        let db = connect(database.address()).await;
        let sql = database.connect().await.unwrap();
        let stop = CancellationToken::new();
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let hooks = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        let mut sandbox = SandboxConfig::new(&url, "sk_test", "control");
        sandbox.api_keys.push(Reloaded::fixed(SecretVersions::single("sk_test_1")));
        // These tests are not about the pace of payments.
        sandbox.has_rate_limits = false;
        sandbox.add_webhook(None, format!("http://{}/hook", hooks.local_addr().unwrap()), SECRET);
        sandbox.processing = Duration::from_hours(1);
        sandbox.retry_first = Duration::from_millis(50);
        let token = stop.clone();
        tokio::spawn(async move { sandbox::run(listener, sandbox, token).await.unwrap() });
        let provider = StripeClient::new(
            "sandbox",
            url.parse().unwrap(),
            Reloaded::fixed(SecretVersions::single("sk_test")),
        )
        .unwrap();
        let context = Arc::new(TestPaymentContext::default());
        let secrets = Reloaded::fixed(SecretVersions::single(SECRET));
        let mut config = PaymentsConfig::new(east(), secrets);
        shorten_timeouts(&mut config);
        change(&mut config);
        let payments = PaymentService::new(db.clone(), provider, context.clone(), config);
        let app = Router::new().route("/hook", post(receive_webhook)).with_state(payments.clone());
        tokio::spawn(
            axum::serve(hooks, app)
                .with_graceful_shutdown(stop.clone().cancelled_owned())
                .into_future(),
        );
        let concert_id = insert_concert(&sql, tickets).await;
        let guard = stop.clone().drop_guard();
        let (http, next) = (reqwest::Client::new(), 1.into());
        Self {
            sql,
            db,
            payments,
            context,
            concert_id,
            url,
            http,
            stop,
            next,
            _stop: guard,
            _database: database,
        }
    }

    pub(crate) fn start_background(&self) -> tokio::task::JoinHandle<()> {
        let (payments, stop) = (self.payments.clone(), self.stop.clone());
        tokio::spawn(async move { payments.run(stop).await })
    }

    /// Holds tickets as the allocator does.
    pub(crate) async fn hold(&self, quantity: i16, hold_ms: f64) -> Entry {
        self.hold_for(Uuid::new_v4(), quantity, hold_ms).await
    }

    pub(crate) async fn hold_for(&self, user: Uuid, quantity: i16, hold_ms: f64) -> Entry {
        let sequence = self.next.fetch_add(1, std::sync::atomic::Ordering::SeqCst);
        let entry = Entry::new(0, 1, sequence).unwrap();
        let amount = PRICE * i64::from(quantity);
        let held = self
            .sql
            .execute(
                "WITH b AS (UPDATE concert_lock SET commit_seq = commit_seq + 1
                            WHERE concert_id = $1
                            RETURNING commit_seq),
                 g AS (UPDATE queue_generation SET tail_seq = greatest(tail_seq, $6),
                                                    cursor_seq = greatest(cursor_seq, $6)
                       WHERE concert_id = $1 AND shard = 0),
                 l AS (INSERT INTO ledger (concert_id, commit_seq, kind, tier, entry, tickets)
                       SELECT $1, commit_seq, 'hold', 0, $2, $4::smallint FROM b),
                 q AS (UPDATE quota SET held_in = held_in + $4::smallint WHERE concert_id = $1)
                 INSERT INTO reservation (concert_id, entry, user_hash, request_id, arrival_ms,
                                          state, tier, quantity, amount, held_at,
                                          hold_expires_at, commit_seq)
                 SELECT $1, $2, $3, gen_random_uuid(), 1, 'held', 0, $4, $5, now(),
                        now() + make_interval(secs => $7), commit_seq FROM b",
                &[
                    &self.concert_id,
                    &entry.to_i64(),
                    &user,
                    &quantity,
                    &amount,
                    &i64::try_from(sequence).unwrap(),
                    &(hold_ms / 1000.0),
                ],
            )
            .await
            .unwrap();
        assert_eq!(held, 1);
        entry
    }

    /// Lets the time of a hold run out. A short hold could end before its test is set up.
    pub(crate) async fn end_hold(&self, entry: Entry) {
        self.end_hold_in(entry, 0.0).await;
    }

    pub(crate) async fn end_hold_in(&self, entry: Entry, left_ms: f64) {
        let end = "UPDATE reservation SET hold_expires_at = now() + make_interval(secs => $2)
                   WHERE entry = $1 AND state = 'held'";
        self.sql.execute(end, &[&entry.to_i64(), &(left_ms / 1000.0)]).await.unwrap();
    }

    /// Brings the next check of a payment forward by [`LONG_TIMEOUT`].
    pub(crate) async fn bring_check_forward(&self, intent: &str) {
        let update = "UPDATE payment SET check_after = check_after - make_interval(secs => $2)
                      WHERE intent = $1";
        self.sql.execute(update, &[&intent, &LONG_TIMEOUT.as_secs_f64()]).await.unwrap();
    }

    /// Cancels a held reservation, which frees its tickets at once.
    pub(crate) async fn cancel(&self, entry: Entry) -> bool {
        let done = self
            .sql
            .execute(
                "WITH b AS (UPDATE concert_lock SET commit_seq = commit_seq + 1
                            WHERE concert_id = $1
                            RETURNING commit_seq),
                 r AS (UPDATE reservation SET state = 'cancelled', changed_at = now()
                       WHERE concert_id = $1 AND entry = $2 AND state IN ('held', 'expiring')
                       RETURNING quantity),
                 q AS (UPDATE quota SET released = released + quantity FROM r WHERE concert_id = $1)
                 INSERT INTO ledger (concert_id, commit_seq, kind, tier, entry, tickets)
                 SELECT $1, commit_seq, 'release', 0, $2, quantity FROM b, r",
                &[&self.concert_id, &entry.to_i64()],
            )
            .await;
        done.unwrap() == 1
    }

    pub(crate) async fn start_payment(&self, entry: Entry) -> StartedPayment {
        self.payments.start(self.concert_id, entry, ID_TEXT).await.unwrap()
    }

    /// Pays as a buyer and returns the HTTP status of the provider.
    pub(crate) async fn pay(&self, started: &StartedPayment, method: &str) -> u16 {
        let form = [("client_secret", started.client_secret.as_str()), ("payment_method", method)];
        let url = format!("{}/v1/payment_intents/{}/confirm", self.url, started.intent);
        self.http.post(url).form(&form).send().await.unwrap().status().as_u16()
    }

    pub(crate) async fn faults(&self, faults: Value) {
        let url = format!("{}/control/faults", self.url);
        let put = self.http.put(url).bearer_auth("control").json(&faults).send().await.unwrap();
        assert_eq!(put.status(), 200);
    }

    /// Lets the provider change a payment, for instance `succeed`, `refund` or `dispute`.
    pub(crate) async fn provider_action(&self, intent: &str, what: &str) {
        let url = format!("{}/control/payments/{intent}/{what}", self.url);
        let done = self.http.post(url).bearer_auth("control").send().await.unwrap();
        assert_eq!(done.status(), 200, "{what} {intent}");
    }

    /// Pays for this reservation by an intent that this region did not open.
    pub(crate) async fn stray_payment(&self, entry: Entry, amount: i64) -> String {
        let (amount, entry) = (amount.to_string(), entry.to_i64().to_string());
        let form = [
            ("amount", amount.as_str()),
            ("currency", "eur"),
            ("metadata[region]", "east"),
            ("metadata[concert]", "demo"),
            ("metadata[entry]", entry.as_str()),
        ];
        let url = format!("{}/v1/payment_intents", self.url);
        // The provider may be set to fail, so the call is repeated until it succeeds.
        let intent = loop {
            let made =
                self.http.post(&url).bearer_auth("sk_test").form(&form).send().await.unwrap();
            if made.status().is_success() {
                break made.json::<Value>().await.unwrap()["id"].as_str().unwrap().to_owned();
            }
        };
        self.provider_action(&intent, "succeed").await;
        intent
    }

    /// Delivers a correctly signed webhook that the provider did not send.
    pub(crate) async fn webhook(
        &self,
        id: &str,
        kind: &str,
        object: Value,
    ) -> Result<(), WebhookError> {
        let now = time::OffsetDateTime::now_utc().unix_timestamp();
        self.webhook_created_at(now, id, kind, object).await
    }

    /// Like [`Self::webhook`], about something that happened at another time.
    pub(crate) async fn webhook_created_at(
        &self,
        created_s: i64,
        id: &str,
        kind: &str,
        object: Value,
    ) -> Result<(), WebhookError> {
        let event =
            json!({"id": id, "type": kind, "created": created_s, "data": {"object": object}});
        let body = event.to_string();
        let now = time::OffsetDateTime::now_utc().unix_timestamp();
        let header = sandbox::signature(&[SECRET.to_owned()], now, &body);
        self.payments.receive_webhook(body.as_bytes(), &header, store::clock::now_ms()).await
    }

    /// Returns state and reason of a reservation.
    pub(crate) async fn state(&self, entry: Entry) -> (String, Option<String>) {
        let query =
            "SELECT state::text, reason FROM reservation WHERE concert_id = $1 AND entry = $2";
        let row = self.sql.query_one(query, &[&self.concert_id, &entry.to_i64()]).await.unwrap();
        (row.get(0), row.get(1))
    }

    /// Waits until a reservation has this state.
    pub(crate) async fn wait_for_state(&self, entry: Entry, state: &str) {
        let wait = StateWait::at_most(WAIT_MAX).every_ms(10);
        loop {
            let now = self.state(entry).await;
            if now.0 == state {
                return;
            }
            assert!(wait.pause().await, "{entry:?} is {now:?}, not {state}");
        }
    }

    /// Waits until a query returns true.
    pub(crate) async fn wait_until_true(&self, query: &str) {
        let holds = || async {
            let value: Option<bool> = self.sql.query_one(query, &[]).await?.get(0);
            Ok(value == Some(true))
        };
        StateWait::at_most(WAIT_MAX).every_ms(10).until(query, holds).await.unwrap();
    }

    /// Runs `action` while another transaction has made `change`, and commits that as soon as the
    /// action waits for it.
    pub(crate) async fn during_change<T>(
        &self,
        change: &str,
        action: impl Future<Output = T>,
    ) -> T {
        self.sql.batch_execute(&format!("BEGIN; {change}")).await.unwrap();
        let commit = async {
            let action_waits = "SELECT EXISTS (SELECT FROM pg_locks
                WHERE NOT granted AND pg_backend_pid() = ANY (pg_blocking_pids(pid)))";
            self.wait_until_true(action_waits).await;
            self.sql.batch_execute("COMMIT").await.unwrap();
        };
        tokio::join!(action, commit).0
    }

    pub(crate) async fn query_number(&self, query: &str) -> i64 {
        self.sql.query_one(query, &[]).await.unwrap().get(0)
    }

    /// Waits until nothing is left to do: no webhook under way or unprocessed, no refund owed, and
    /// no payment to check again.
    pub(crate) async fn wait_until_settled(&self) {
        let deadline = Instant::now() + WAIT_MAX;
        loop {
            let url = format!("{}/control/webhooks", self.url);
            let hooks: Value = self
                .http
                .get(url)
                .bearer_auth("control")
                .send()
                .await
                .unwrap()
                .json()
                .await
                .unwrap();
            let open = self
                .query_number(
                    "SELECT (SELECT count(*) FROM webhook_event WHERE processed_at IS NULL)
                          + (SELECT count(*) FROM refund WHERE done_at IS NULL)
                          + (SELECT count(*) FROM payment p
                             JOIN reservation r USING (concert_id, entry)
                             WHERE p.status = 'open' AND r.state NOT IN ('held', 'expiring'))
                          + (SELECT count(*) FROM payment
                             WHERE status = 'cancelled' AND check_after < 'infinity')",
                )
                .await;
            if hooks["pending"] == 0 && open == 0 {
                return;
            }
            assert!(Instant::now() < deadline, "not settled: {open} open, webhooks {hooks}");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    /// Returns all payments of the provider.
    pub(crate) async fn provider_payments(&self) -> Vec<ProviderPayment> {
        let url = format!("{}/control/payments", self.url);
        let page: sandbox::ProviderPaymentsPage =
            self.http.get(url).bearer_auth("control").send().await.unwrap().json().await.unwrap();
        assert!(page.next.is_none());
        page.payments
    }

    /// Returns the payment intent of each refund that the provider has made.
    pub(crate) async fn provider_refunds(&self) -> Vec<String> {
        let request = self.http.get(format!("{}/control/refunds", self.url));
        let refunds: Vec<sandbox::ProviderRefund> =
            request.bearer_auth("control").send().await.unwrap().json().await.unwrap();
        refunds.into_iter().map(|refund| refund.intent).collect()
    }

    /// Waits until all payments are settled. Then compares the ledger with the quota and the
    /// reservations, the tickets with the sales, and the sales with the money at the provider.
    pub(crate) async fn assert_books_balance(&self) {
        self.wait_until_settled().await;
        let problems = self
            .sql
            .query(
                "SELECT 'quota ' || q.* FROM quota q, LATERAL (SELECT
                     coalesce(sum(tickets) FILTER (WHERE kind = 'hold'), 0) h,
                     coalesce(sum(tickets) FILTER (WHERE kind = 'release'), 0) r,
                     coalesce(sum(tickets) FILTER (WHERE kind = 'sell'), 0) s,
                     coalesce(sum(tickets) FILTER (WHERE kind = 'refund'), 0) f FROM ledger) l,
                   LATERAL (SELECT coalesce(sum(tickets), 0) u FROM sale_to_roll_up) u
                 WHERE (q.held_in, q.released, q.sold + u.u, q.refunded) <> (l.h, l.r, l.s, l.f)
                 UNION ALL
                 SELECT 'entry ' || r.entry || ' ' || r.state FROM reservation r, LATERAL (SELECT
                     coalesce(sum(tickets) FILTER (WHERE kind = 'hold'), 0)
                       - coalesce(sum(tickets) FILTER (WHERE kind = 'release'), 0) kept,
                     coalesce(sum(tickets) FILTER (WHERE kind = 'sell'), 0) sold,
                     coalesce(sum(tickets) FILTER (WHERE kind = 'refund'), 0) refunded
                   FROM ledger l WHERE l.entry = r.entry) l
                 WHERE (l.kept, l.sold, l.refunded) <> CASE
                     WHEN r.state IN ('held', 'expiring')
                       THEN (r.quantity::bigint, 0::bigint, 0::bigint)
                     WHEN r.state = 'sold' THEN (r.quantity::bigint, r.quantity::bigint, 0::bigint)
                     WHEN r.state = 'refunded'
                       THEN (r.quantity::bigint, r.quantity::bigint, r.quantity::bigint)
                     ELSE (0::bigint, 0::bigint, 0::bigint) END
                 UNION ALL
                 SELECT 'tickets of ' || r.entry FROM reservation r, LATERAL (
                     SELECT count(*) FILTER (WHERE status <> 'void') alive,
                            count(*) FILTER (WHERE status = 'void') void
                     FROM ticket t WHERE t.entry = r.entry) t
                 WHERE (t.alive, t.void) <> CASE r.state
                     WHEN 'sold' THEN (r.quantity::bigint, 0::bigint)
                     WHEN 'refunded' THEN (0::bigint, r.quantity::bigint)
                     ELSE (0::bigint, 0::bigint) END",
                &[],
            )
            .await
            .unwrap();
        let problems: Vec<String> = problems.iter().map(|row| row.get(0)).collect();
        assert!(problems.is_empty(), "{problems:?}");
        let provider = self.provider_payments().await;
        let kept: i64 = provider.iter().map(|row| row.kept).sum();
        let sold = self
            .query_number(
                "SELECT coalesce(sum(amount), 0)::bigint FROM reservation WHERE state = 'sold'",
            )
            .await;
        assert_eq!(kept, sold, "the provider keeps {kept}, {sold} is sold: {provider:#?}");
        for row in provider.iter().filter(|row| row.kept > 0) {
            let owner = "SELECT count(*) FROM reservation WHERE state = 'sold' AND intent = $1";
            assert_eq!(
                self.sql.query_one(owner, &[&row.intent]).await.unwrap().get::<_, i64>(0),
                1,
                "{row:?}"
            );
            assert_eq!(row.amount_refunded, 0);
        }
        let mut refunded = self.provider_refunds().await;
        refunded.sort_unstable();
        assert!(refunded.is_sorted_by(|a, b| a < b), "money went back twice: {refunded:?}");
    }
}

pub(crate) async fn insert_concert(sql: &tokio_postgres::Client, tickets: i64) -> i32 {
    let insert =
        "INSERT INTO concert (concert, title, venue, sale_opens_at, hold_ms, max_per_order,
                              max_per_person, shards)
         VALUES ('demo', 'Demo', 'Hall', now(), 600000, 4, 4, 1) RETURNING concert_id";
    let concert_id: i32 = sql.query_one(insert, &[]).await.unwrap().get(0);
    let rest = format!(
        "INSERT INTO tier (concert_id, tier, name, title, price_amount, price_currency)
             VALUES ({concert_id}, 0, 'A', 'A', {PRICE}, 'EUR');
         INSERT INTO concert_lock (concert_id) VALUES ({concert_id});
         INSERT INTO quota (concert_id, tier, granted) VALUES ({concert_id}, 0, {tickets});
         INSERT INTO ledger (concert_id, commit_seq, kind, tier, tickets)
         VALUES ({concert_id}, 0, 'grant', 0, {tickets});
         INSERT INTO queue_generation (concert_id, shard, generation) VALUES ({concert_id}, 0, 1);"
    );
    sql.batch_execute(&rest).await.unwrap();
    concert_id
}
