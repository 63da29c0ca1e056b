//! `bench purchase`: paid purchases per second, compared with an echo server that answers as many
//! requests.
//!
//! A purchase is a session, a join, two polls, a payment, the provider's webhook and the ticket,
//! all durable. A fixed number of buyers is active at any time: when one has a ticket, the next one
//! begins. They pause before each poll, so a slow region is polled more often. The sandbox provider
//! runs in this process and shares the processors, like the load generator.
//!
//! With `--invoices`, the baseline is the same region selling a concert without a tax rate. The
//! time of a round ends when its last invoice has a number. With `--staff`, the baseline is the
//! same sale while nobody uses the back office. With `--backup`, it is the same sale while
//! PostgreSQL discards its log, and a round ends when all its log is archived.

use super::bench_region::BenchRegion;
use super::processor_time::processor_time;
use super::report::{BenchLimit, BenchResult, median};
use super::{BenchOptions, back_office, print_round};
use anyhow::{Context as _, Result, ensure};
use futures::future::try_join_all;
use load::bench_requests::{BenchUsers, JoinRequests};
use load::generator::{GeneratorLimits, run_generator};
use load::shared_connections::{ReadAnswer as _, SharedConnections};
use local::StateWait;
use region_api::wire::{
    JoinAnswer, PaymentAnswer, Reservation, ReservationStatus, SessionAnswer, Ticket,
};
use serde_json::json;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::{Duration, Instant};
use uuid::Uuid;

const CONCERT: &str = "bench";
/// The same with a tax rate.
const TAXED_CONCERT: &str = "taxed";
const SELLER: &str = "[seller]\nname = 'Bench'\naddress = 'Example Street 1'\nvat_id = 'XX1'\n";
/// Goal for the purchases with invoices, as a share of those without.
const INVOICE_RATIO_MIN: f64 = 0.9;
/// The same with people in the back office.
const STAFF_RATIO_MIN: f64 = 0.9;
/// The same with a continuous backup.
const BACKUP_RATIO_MIN: f64 = 0.9;
/// Longest wait for the invoices or the archiver after the last purchase.
const FOLLOW_UP_TIME_MAX: Duration = Duration::from_mins(1);
/// Requests to the region for one purchase, the provider's webhook included.
const REQUESTS: f64 = 7.0;
/// Buyers who are active at the same time. Each pauses for at least 1.4 s, so fewer of them would
/// limit the result.
const BUYERS: u64 = 4_000;
/// Pause before each poll. With fewer than 20 polls in ten seconds, no reservation is voided.
const POLL_PAUSE: Duration = Duration::from_millis(700);
/// Connections to the region, and to the payment provider.
const CONNECTIONS: usize = 1_024;

/// The servers that buyers use.
pub(super) struct BuyerServers {
    pub(super) region: SharedConnections,
    pub(super) provider: SharedConnections,
}

/// Runs the bench.
pub async fn run(options: &BenchOptions) -> Result<Vec<BenchResult>> {
    let mut region = BenchRegion::start(&["intake", "allocator", "recycler"], options).await?;
    if options.invoices {
        region.reconfigure_node(SELLER).await?;
    }
    region.warm_up_log().await?;
    region.create_concert(CONCERT, 10_000_000, "10m").await?;
    let servers = Arc::new(BuyerServers {
        region: SharedConnections::open(region.public(), CONNECTIONS).await?,
        provider: SharedConnections::open(region.provider()?, CONNECTIONS).await?,
    });
    if options.invoices {
        return compare_invoices(&region, &servers, options).await;
    }
    if options.backup {
        return compare_backup(&region.archive_log().await?, &servers, options).await;
    }
    if let Some(people) = options.staff {
        return compare_staff(&region, &servers, options, people).await;
    }
    let (mut speeds, mut costs_ms, mut polls) = (Vec::new(), Vec::new(), 0);
    for round in 0..options.rounds {
        let echoed = measure_echo(&region, options).await? / REQUESTS;
        let (began, used) = (Instant::now(), processor_time()?);
        polls += buy_tickets(&servers, CONCERT, options.tickets).await?;
        let per_second = options.tickets as f64 / began.elapsed().as_secs_f64();
        let used = processor_time()?.saturating_sub(used);
        let cost_ms = used.as_secs_f64() * 1e3 / options.tickets as f64;
        print_round(round, per_second, echoed, cost_ms);
        speeds.push((per_second, echoed));
        costs_ms.push(cost_ms);
    }
    let bought = options.tickets * u64::from(options.rounds);
    let paid = "SELECT count(*) FROM ticket JOIN reservation r USING (concert_id, entry)
                JOIN payment p USING (intent)
                WHERE ticket.status = 'valid' AND r.state = 'sold' AND p.status = 'succeeded'";
    let stored: i64 = region.sql().await?.query_one(paid, &[]).await?.get(0);
    ensure!(stored as u64 == bought, "{bought} tickets were bought, but {stored} are stored");
    let alone = |name: &str, value, unit| {
        BenchResult::without_baseline("purchase", name.to_owned(), value, unit)
    };
    Ok(vec![
        BenchResult::with_baseline("purchase", "paid purchases", "1/s", &speeds),
        alone("processor time of a purchase", median(costs_ms.into_iter()), "ms"),
        alone("polls of a purchase", polls as f64 / bought as f64, "polls"),
    ])
}

/// Sells the same number of tickets with and without invoices in each round.
async fn compare_invoices(
    region: &BenchRegion,
    servers: &Arc<BuyerServers>,
    options: &BenchOptions,
) -> Result<Vec<BenchResult>> {
    let price = json!({"amount": 1000, "currency": "EUR"});
    let tiers = ["A", "B"].map(|tier| json!({"tier": tier, "price": price, "total": 10_000_000}));
    let definition = json!({"hold_ms": 600_000, "vat_rate": 19, "tiers": tiers});
    region.define_concert(TAXED_CONCERT, definition).await?;
    let sql = region.sql().await?;
    let measure = async |concert: &'static str, tickets: u64| {
        let (began, used) = (Instant::now(), processor_time()?);
        buy_tickets(servers, concert, tickets).await?;
        wait_for_invoices(&sql).await?;
        rate_and_cost(tickets, began, used)
    };

    // Otherwise the first side would pay for new connections and their plans.
    let warm_up = options.tickets / 10;
    for concert in [CONCERT, TAXED_CONCERT] {
        measure(concert, warm_up).await?;
    }
    let side = async |side: usize| measure([TAXED_CONCERT, CONCERT][side], options.tickets).await;
    let [speeds, costs_ms] = alternate(options.rounds, side).await?;

    let bought = warm_up + options.tickets * u64::from(options.rounds);
    let issued: i64 = sql.query_one("SELECT count(*) FROM invoice", &[]).await?.get(0);
    ensure!(issued as u64 == bought, "{bought} orders with a tax rate have {issued} invoices");
    Ok(vec![
        BenchResult::with_baseline("purchase", "paid purchases with invoices", "1/s", &speeds)
            .with_limit(BenchLimit::AtLeast(INVOICE_RATIO_MIN)),
        BenchResult::with_baseline("purchase", "processor time with an invoice", "ms", &costs_ms),
    ])
}

/// Sells the same number of tickets with and without people in the back office in each round.
async fn compare_staff(
    region: &BenchRegion,
    servers: &Arc<BuyerServers>,
    options: &BenchOptions,
    people: u32,
) -> Result<Vec<BenchResult>> {
    let node = region.admin_client()?;
    let measure = async |people: u32, tickets: u64| {
        let (began, used) = (Instant::now(), processor_time()?);
        let ended = tokio::select! {
            polls = buy_tickets(servers, CONCERT, tickets) => polls.map(drop),
            failure = back_office::keep_working(&node, CONCERT, people) => failure,
        };
        ended?;
        rate_and_cost(tickets, began, used)
    };

    measure(people, options.tickets / 10).await?;
    let side = async |side: usize| measure([people, 0][side], options.tickets).await;
    let [speeds, costs_ms] = alternate(options.rounds, side).await?;
    Ok(vec![
        BenchResult::with_baseline("purchase", "paid purchases beside staff", "1/s", &speeds)
            .with_limit(BenchLimit::AtLeast(STAFF_RATIO_MIN)),
        BenchResult::with_baseline("purchase", "processor time beside staff", "ms", &costs_ms),
    ])
}

/// Sells the same number of tickets with and without an archive of the log in each round.
async fn compare_backup(
    sql: &tokio_postgres::Client,
    servers: &Arc<BuyerServers>,
    options: &BenchOptions,
) -> Result<Vec<BenchResult>> {
    let archive: String = sql.query_one("SHOW archive_command", &[]).await?.get(0);
    ensure!(archive.starts_with("pgbackrest"), "the database archives with {archive:?}");
    let waiting = "SELECT FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'";
    let measure = async |command: &str, tickets: u64| {
        sql.batch_execute(&format!("ALTER SYSTEM SET archive_command = '{command}'")).await?;
        sql.batch_execute("SELECT pg_reload_conf()").await?;
        let (began, used) = (Instant::now(), processor_time()?);
        buy_tickets(servers, CONCERT, tickets).await?;
        sql.batch_execute("SELECT pg_switch_wal()").await?;
        let is_archived = || async { Ok(sql.execute(waiting, &[]).await? == 0) };
        let wait = StateWait::at_most(FOLLOW_UP_TIME_MAX).every_ms(10);
        wait.until("the archive of the log", is_archived).await?;
        rate_and_cost(tickets, began, used)
    };

    measure(&archive, options.tickets / 10).await?;
    let side = async |side: usize| measure([&archive, "true"][side], options.tickets).await;
    let [speeds, costs_ms] = alternate(options.rounds, side).await?;
    Ok(vec![
        BenchResult::with_baseline("purchase", "paid purchases with a backup", "1/s", &speeds)
            .with_limit(BenchLimit::AtLeast(BACKUP_RATIO_MIN)),
        BenchResult::with_baseline("purchase", "processor time with a backup", "ms", &costs_ms),
    ])
}

/// Purchases per second, and milliseconds of processor time for each, since these two readings.
fn rate_and_cost(tickets: u64, began: Instant, used: Duration) -> Result<(f64, f64)> {
    let cost_ms = processor_time()?.saturating_sub(used).as_secs_f64() * 1e3 / tickets as f64;
    Ok((tickets as f64 / began.elapsed().as_secs_f64(), cost_ms))
}

/// Measures side 0 and its baseline, side 1. Returns their rates and their costs in each round.
async fn alternate(
    rounds: u32,
    measure: impl AsyncFn(usize) -> Result<(f64, f64)>,
) -> Result<[Vec<(f64, f64)>; 2]> {
    let (mut speeds, mut costs_ms) = (Vec::new(), Vec::new());
    for round in 0..rounds {
        // The tables grow, so the sides take turns at being first.
        let first = round as usize % 2;
        let mut sides = [(0.0, 0.0); 2];
        for side in [first, 1 - first] {
            sides[side] = measure(side).await?;
        }
        let [(speed, cost_ms), (baseline, baseline_ms)] = sides;
        print_round(round, speed, baseline, cost_ms);
        speeds.push((speed, baseline));
        costs_ms.push((cost_ms, baseline_ms));
    }
    Ok([speeds, costs_ms])
}

async fn wait_for_invoices(sql: &tokio_postgres::Client) -> Result<()> {
    let due = "SELECT FROM invoice_due LIMIT 1";
    let are_issued = || async { Ok(sql.query_opt(due, &[]).await?.is_none()) };
    StateWait::at_most(FOLLOW_UP_TIME_MAX).every_ms(10).until("all invoices", are_issued).await
}

/// Requests that the echo server answers in a second.
async fn measure_echo(region: &BenchRegion, options: &BenchOptions) -> Result<f64> {
    let limits = GeneratorLimits {
        address: region.echo(),
        connections: CONNECTIONS,
        requests_max: u64::MAX,
        time_max: options.time,
    };
    let users = BenchUsers::new(region.ring()?, region.name(), 0);
    let joins = JoinRequests::new(users, CONCERT, region.echo().to_string());
    Ok(run_generator(limits, Arc::new(joins)).await?.per_second())
}

/// Buys this many tickets, each by another buyer. Returns the number of polls.
async fn buy_tickets(
    servers: &Arc<BuyerServers>,
    concert: &'static str,
    tickets: u64,
) -> Result<u64> {
    let begun = Arc::new(AtomicU64::new(0));
    let buyers = (0..BUYERS.min(tickets)).map(|_| {
        let (servers, begun) = (servers.clone(), begun.clone());
        let buyer = tokio::spawn(async move {
            let mut polls = 0;
            while begun.fetch_add(1, Relaxed) < tickets {
                polls += servers.buy_ticket(concert).await?;
            }
            Ok::<u64, anyhow::Error>(polls)
        });
        async { buyer.await.context("a buyer panicked")? }
    });
    Ok(try_join_all(buyers).await?.into_iter().sum())
}

impl BuyerServers {
    /// Buys one ticket as a new guest. Returns the number of polls.
    async fn buy_ticket(&self, concert: &str) -> Result<u64> {
        let (token, path, polls) = self.hold_ticket(concert).await?;
        Ok(polls + self.pay(&token, &path).await?)
    }

    /// Returns the token of a new guest.
    pub(super) async fn begin_session(&self) -> Result<String> {
        let session: SessionAnswer = self.region.post("/v1/session", "", "{}").await?.read()?;
        Ok(session.session)
    }

    /// Gets a hold as a new guest. Returns the token, the hold's path and the number of polls.
    pub(super) async fn hold_ticket(&self, concert: &str) -> Result<(String, String, u64)> {
        let token = self.begin_session().await?;
        let join = format!(r#"{{"request_id":"{}","quantity":1,"tiers":["A"]}}"#, Uuid::new_v4());
        let path = format!("/v1/concerts/{concert}/reservations");
        let joined: JoinAnswer = self.region.post(&path, &token, &join).await?.read()?;
        let path = format!("/v1/reservations/{}", joined.reservation);
        let (_, polls) = self.poll(&path, &token, ReservationStatus::Held).await?;
        Ok((token, path, polls))
    }

    /// Pays a hold, and fetches its ticket. Returns the number of polls.
    pub(super) async fn pay(&self, token: &str, path: &str) -> Result<u64> {
        let payment = self.region.post(&format!("{path}/payment"), token, "").await?;
        let payment: PaymentAnswer = payment.read()?;
        let secret = payment.client_secret.context("the payment has no client secret")?;
        let form = format!("client_secret={secret}&payment_method=pm_card_visa");
        let confirm = format!("/v1/payment_intents/{}/confirm", payment.intent);
        self.provider.post_form(&confirm, &form).await?.check()?;
        let (sold, polls) = self.poll(path, token, ReservationStatus::Sold).await?;
        let ticket = sold.tickets.first().context("a sold reservation has no ticket")?;
        self.region.get(&format!("/v1/tickets/{ticket}"), token).await?.read::<Ticket>()?;
        Ok(polls)
    }

    /// Polls a reservation until it has this status. Returns it with the number of polls.
    pub(super) async fn poll(
        &self,
        path: &str,
        token: &str,
        wanted: ReservationStatus,
    ) -> Result<(Reservation, u64)> {
        for polls in 1.. {
            tokio::time::sleep(POLL_PAUSE).await;
            let reservation: Reservation = self.region.get(path, token).await?.read()?;
            if reservation.status == wanted {
                return Ok((reservation, polls));
            }
            let status = reservation.status;
            ensure!(!status.is_final(), "a reservation is {status:?}, not {wanted:?}");
        }
        unreachable!("the numbers do not end")
    }
}
