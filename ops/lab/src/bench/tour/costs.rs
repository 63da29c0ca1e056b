//! `bench tour --costs`: measures kinds of work that the tour mixes, one after the other.
//!
//! All buyers come to the first region, without TLS. The costs include the regions' periodic work.

use super::report::TourReport;
use super::usage::{GENERATOR, UsageMeter};
use crate::bench::fleet::wait_until;
use crate::bench::purchase::BuyerServers;
use crate::bench::report::{BenchLimit, BenchResult};
use anyhow::Result;
use futures::{FutureExt as _, StreamExt as _, TryStreamExt as _, stream};
use http::Method;
use load::shared_connections::{ReadAnswer as _, SharedConnections};
use load::tour::TourMailbox;
use local::TestCluster;
use region_api::wire::ReservationStatus;
use serde_json::json;
use std::time::Duration;
use tokio::time::sleep;

pub(super) const BENCH: &str = "tour costs";
/// The limits of Stripe, which the sandbox then enforces. Orders come as fast as they allow.
pub(super) const PROVIDER_LIMIT: &[(&str, &str)] = &[
    ("BOXOFFICE_ARBITER_PAYMENTS__CALLS_PER_S", "100"),
    ("BOXOFFICE_ARBITER_PAYMENTS__ENDPOINT_CALLS_PER_S", "25"),
];
/// Buyers of each measurement.
const BUYERS: usize = 600;
/// People who enter or confirm at the same time, as in the tour.
const ENTRIES_AT_ONCE: usize = 64;
/// A concert stays active for a minute after its last join.
const CALM_DOWN: Duration = Duration::from_secs(70);
const QUIET_TIME: Duration = Duration::from_secs(20);

/// The work of all servers.
struct UsedResources {
    servers_ms: f64,
    postgres_ms: f64,
    statements: f64,
}

/// Adds the results to the report.
pub(super) async fn measure(
    cluster: &TestCluster,
    mailbox: &TourMailbox,
    report: &mut TourReport,
) -> Result<()> {
    let mut add = |name: &str, value, unit, limit: Option<BenchLimit>| {
        let result = BenchResult::without_baseline(BENCH, name, value, unit);
        report.push(BenchResult { limit, ..result });
    };
    for concert in ["quiet", "plain", "mailed", "listed", "left"] {
        let tier =
            json!({"tier": "A", "price": {"amount": 1000, "currency": "EUR"}, "total": 9000});
        let mut definition = json!({"hold_ms": 900_000, "vat_rate": 19, "tiers": [tier]});
        if concert == "listed" {
            definition["waiting_list_hold_ms"] = json!(900_000);
            definition["tiers"][0]["total"] = json!(1);
        }
        cluster.create_concert(concert, definition).await?;
    }

    for at in 0..cluster.regions.len() {
        connect(cluster, at, 1).await?.hold_ticket("quiet").await?;
    }
    sleep(CALM_DOWN).await;
    let quiet = meter(cluster, sleep(QUIET_TIME).map(Ok)).await?;
    let per_s = quiet.statements / QUIET_TIME.as_secs_f64();
    add("statements with one hold in each region", per_s, "1/s", None);

    let plain = meter(cluster, buy(cluster, "plain", false)).await?;
    let mailed = meter(cluster, buy_with_mails(cluster, mailbox)).await?;
    let (ratio, limit) = (mailed.postgres_ms / plain.postgres_ms, BenchLimit::AtMost(1.25));
    add("PostgreSQL for orders with mails ÷ without", ratio, "times", Some(limit));
    let more = (mailed.statements - plain.statements) / BUYERS as f64;
    add("further statements for an order with mails", more, "count", None);
    add("servers for an order with mails", mailed.servers_ms / BUYERS as f64, "ms", None);

    let listed = meter(cluster, enter_list(cluster, mailbox)).await?;
    add("servers for a confirmed entry", listed.servers_ms / BUYERS as f64, "ms", None);

    let (share, limit) = (measure_openings(cluster).await?, BenchLimit::AtLeast(0.85));
    add("payments opened ÷ the limit, if half cancel", share, "times", Some(limit));
    Ok(())
}

async fn connect(cluster: &TestCluster, at: usize, connections: usize) -> Result<BuyerServers> {
    let provider = cluster.sandbox_url.trim_start_matches("http://").parse()?;
    Ok(BuyerServers {
        region: SharedConnections::open(cluster.regions[at].node.public, connections).await?,
        provider: SharedConnections::open(provider, connections).await?,
    })
}

async fn meter(
    cluster: &TestCluster,
    work: impl Future<Output = Result<()>>,
) -> Result<UsedResources> {
    let (before, mut meter) = (count_statements(cluster).await?, UsageMeter::start(cluster)?);
    Box::pin(work).await?;
    let usage = meter.read()?;
    let sum_ms = |counts: fn(&str) -> bool| {
        usage.iter().filter(|it| counts(it.kind)).map(|it| 1e3 * it.time.as_secs_f64()).sum()
    };
    Ok(UsedResources {
        servers_ms: sum_ms(|kind| kind != GENERATOR),
        postgres_ms: sum_ms(|kind| kind == "PostgreSQL"),
        statements: count_statements(cluster).await? - before,
    })
}

async fn count_statements(cluster: &TestCluster) -> Result<f64> {
    let (calls, mut sum) = ("SELECT sum(calls)::float8 FROM pg_stat_statements", 0.0);
    for region in &cluster.regions {
        let sql = region.postgres.superuser("postgres").connect().await?;
        sum += sql.query_one(calls, &[]).await?.get::<_, f64>(0);
    }
    Ok(sum)
}

/// Runs `visit` for each buyer, so many at a time.
async fn for_each_buyer(at_once: usize, visit: impl AsyncFn(usize) -> Result<()>) -> Result<()> {
    stream::iter(0..BUYERS)
        .map(|number| visit(number))
        .buffer_unordered(at_once)
        .try_collect()
        .await
}

async fn buy(cluster: &TestCluster, concert: &str, gives_address: bool) -> Result<()> {
    let servers = connect(cluster, 0, ENTRIES_AT_ONCE).await?;
    for_each_buyer(BUYERS, async |number| {
        let (token, path, _) = servers.hold_ticket(concert).await?;
        if gives_address {
            let contact = json!({"name": "Buyer", "email": format!("buyer{number}@example.org")});
            let (path, contact) = (format!("{path}/contact"), contact.to_string());
            servers.region.call(Method::PUT, &path, &token, &contact).await?.check()?;
        }
        pay_when_open(&servers, &token, &path).await
    })
    .await
}

async fn pay_when_open(servers: &BuyerServers, token: &str, path: &str) -> Result<()> {
    while servers.poll(path, token, ReservationStatus::Held).await?.0.pay_opens_at.is_some() {}
    servers.pay(token, path).await.map(drop)
}

async fn buy_with_mails(cluster: &TestCluster, mailbox: &TourMailbox) -> Result<()> {
    let expected = mailbox.received() + BUYERS as u64;
    buy(cluster, "mailed", true).await?;
    wait_until("all tickets are mailed", async || Ok(mailbox.received() >= expected)).await
}

/// The concert is sold out, so nobody gets an offer.
async fn enter_list(cluster: &TestCluster, mailbox: &TourMailbox) -> Result<()> {
    let servers = connect(cluster, 0, ENTRIES_AT_ONCE).await?;
    let (token, hold, _) = servers.hold_ticket("listed").await?;
    pay_when_open(&servers, &token, &hold).await?;
    let (path, expected) = ("/concerts/listed/waiting-list", mailbox.received() + BUYERS as u64);
    for_each_buyer(ENTRIES_AT_ONCE, async |number| {
        let token = servers.begin_session().await?;
        let entry =
            json!({"quantity": 1, "tiers": ["A"], "email": format!("l{number}@example.org")});
        let (path, entry) = (format!("/v1{path}"), entry.to_string());
        servers.region.call(Method::PUT, &path, &token, &entry).await?.check().map(drop)
    })
    .await?;
    wait_until("all entries are mailed", async || Ok(mailbox.received() >= expected)).await?;

    let select = "SELECT region || '.' || replace(link_key::text, '-', '') FROM list_entry, region";
    let links = cluster.sql(0).await?.query(select, &[]).await?;
    for_each_buyer(ENTRIES_AT_ONCE, async |number| {
        let link = format!("{path}/confirm?entry={}", links[number].get::<_, &str>(0));
        servers.region.post_form(&link, "").await?.check().map(drop)
    })
    .await
}

/// Leaves out the first and the last tenth, in which the region's part of the limit changes.
async fn measure_openings(cluster: &TestCluster) -> Result<f64> {
    let (servers, sql) = (connect(cluster, 0, ENTRIES_AT_ONCE).await?, cluster.sql(0).await?);
    let visit = async |number: usize| {
        let (token, path, _) = servers.hold_ticket("left").await?;
        if number.is_multiple_of(2) {
            return servers.region.call(Method::DELETE, &path, &token, "").await?.check().map(drop);
        }
        pay_when_open(&servers, &token, &path).await
    };
    let crowd = || for_each_buyer(BUYERS, &visit);
    let limit = async {
        sleep(Duration::from_secs(10)).await;
        let row = sql.query_one("SELECT payments_per_s FROM provider_limit", &[]).await?;
        Ok(row.get::<_, f64>(0))
    };
    let ((), (), limit_per_s) = tokio::try_join!(crowd(), crowd(), limit)?;

    let select = "
        SELECT 0.8 * count(*)::float8 / date_part('epoch',
            percentile_disc(0.9) WITHIN GROUP (ORDER BY p.created_at)
                - percentile_disc(0.1) WITHIN GROUP (ORDER BY p.created_at))
        FROM payment p JOIN concert USING (concert_id) WHERE concert = 'left'";
    Ok(sql.query_one(select, &[]).await?.get::<_, f64>(0) / limit_per_s)
}
