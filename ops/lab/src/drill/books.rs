//! Reads the books after a drill.
//!
//! Sales are read from the regions' ledgers, not sampled during the sale. So the record is complete
//! for regions that did not answer during the fault. All databases share this machine's clock.

use super::drill_run::{SCARCE, STEADY, wait_for};
use super::progress::{WaitProgress, wait_while_progressing};
use super::record::{BooksResult, RecordedSale, RegionSales};
use anyhow::Result;
use cluster::crowd_journal::CrowdRecord;
use cluster::{ClusterFile, RegionAccess};
use operator::failover::postgres_server::PostgresServer;
use operator::failover::{PairRole, ServerPair};
use region_api::ReservationId;
use region_api::wire::ledger::ReservationRowState;
use std::collections::{BTreeMap, HashSet};
use std::path::Path;
use std::time::{Duration, Instant};
use tokio_postgres::{Client, Row};
use verify::problems::AuditProblem;
use verify::{AuditEvidence, AuditSources, TierTickets};

/// Time for regions to find and refund payments that they have no row or no webhook for.
const REFUNDED_WITHIN: Duration = Duration::from_secs(30);

/// Connects to a region's primary database, or without one to its standby.
pub(super) async fn superuser_of(region: &RegionAccess) -> Result<Client> {
    let pair = ServerPair::<PostgresServer>::read(region).await?;
    let standby = pair.find(|role| *role == PairRole::Standby);
    let server = pair.primary().or_else(|error| standby.ok_or(error))?;
    server.connect().await
}

/// Replaces the options of a count by those in the refusal of a write-off, if that has any.
pub(super) fn correct_sales(sales: &str, refusal: &str) -> Option<String> {
    let corrected = refusal.split_once("replace these options:")?.1;
    let words = Vec::from_iter(sales.split_whitespace().chain(corrected.split_whitespace()));
    let options = words.array_windows().filter(|[name, _]| name.starts_with("--"));
    let by_pool = options.map(|&[name, value]| {
        ((name, value.split_once('=').map(|(pool, _)| pool)), format!("{name} {value}"))
    });
    Some(Vec::from_iter(by_pool.collect::<BTreeMap<_, _>>().into_values()).join(" "))
}

/// Returns the sales of a region as the options of `ops region write-off`.
pub(super) async fn count_sales(region: &RegionAccess) -> Result<String> {
    let rows =
        superuser_of(region).await?.query(include_str!("../../../count-sales.sql"), &[]).await?;
    Ok(rows.iter().map(|row| row.get("options")).collect::<Vec<&str>>().join(" "))
}

/// Audits the books once no work is pending and no tickets move between regions. Also returns
/// the tickets of each tier.
pub(super) async fn audit(
    cluster: &ClusterFile,
    written_off: &[&str],
) -> Result<(BooksResult, Vec<TierTickets>)> {
    let mut problems = Vec::new();
    for region in cluster.regions.iter().filter(|it| !written_off.contains(&it.region.as_str())) {
        let settled = wait_until_settled(&superuser_of(region).await?).await;
        problems.extend(settled.err().map(|error| format!("{}: {error:#}", region.region)));
    }
    let (http, sources) = (cluster.http()?, AuditSources::of(cluster, None, Vec::new())?);
    let refunds_due = Instant::now() + REFUNDED_WITHIN;
    let (verdict, evidence) = wait_for("no tickets move between regions", async || {
        let (verdict, evidence) = verify::audit_until_settled(&http, &sources).await?;
        if count_paid_for_nothing(&evidence) > 0 && Instant::now() < refunds_due {
            return Ok(None);
        }
        Ok((verdict.looked_at.at_rest || !verdict.ok).then_some((verdict, evidence)))
    })
    .await?;
    let missing = verdict.problems.iter().filter(|found| found.invariant == "invariant_accepted");
    let describe =
        |found: &AuditProblem| format!("{} in {}: {}", found.invariant, found.place, found.detail);
    problems.extend(verdict.problems.iter().map(describe));
    let scarce = || verdict.concerts.iter().filter(|tier| tier.concert == SCARCE);
    let result = BooksResult {
        lost: missing.count() + count_lost_by_redis(&evidence),
        oversold: verdict.concerts.iter().map(oversold).sum(),
        paid_for_nothing: count_paid_for_nothing(&evidence),
        scarce_total: scarce().map(|tier| tier.total).sum(),
        scarce_sold: scarce().map(taken).sum(),
        problems,
        proven: if verdict.ok { verdict.proven } else { Vec::new() },
        not_proven: verdict.not_proven,
    };
    Ok((result, verdict.concerts))
}

/// Waits until a region has compared its inherited tickets with the provider, which can add
/// refunds, and then until it has no work left.
async fn wait_until_settled(sql: &Client) -> Result<()> {
    // The first pass of a search ends by clearing `first_opened_after`.
    const INHERITED: &str = "
        SELECT w.region || ': search at ' || coalesce(s.position, 'its start')
        FROM copied_write_off w LEFT JOIN payment_search s USING (region)
        WHERE s.region IS NULL OR s.first_opened_after IS NOT NULL
        UNION ALL
        SELECT region || ': ' || count(*) || ' refunds to check'
        FROM copied_write_off w JOIN ticket_copy t USING (region)
        WHERE issued_at <= written_off_at AND refunded AND refund_checked IS NULL GROUP BY region
        ORDER BY 1";
    wait_while_progressing("the payments of written-off regions are checked", async || {
        let rows = sql.query(INHERITED, &[]).await?;
        let open: Vec<String> = rows.iter().map(|row| row.get(0)).collect();
        Ok(if open.is_empty() { WaitProgress::Done(()) } else { WaitProgress::At(open) })
    })
    .await?;

    let settled = wait_while_progressing("no work is pending", async || {
        let pending = local::count_pending_work(sql).await?;
        let is_done = pending.iter().all(|count| *count == 0);
        Ok(if is_done { WaitProgress::Done(()) } else { WaitProgress::At(pending) })
    });
    let Err(error) = settled.await else { return Ok(()) };
    // This error names the open holds.
    local::wait_until_settled(sql, Duration::ZERO).await.map_err(|open| open.context(error))
}

/// Payments with money at the provider that belong to no sold order and to no copied ticket.
fn count_paid_for_nothing(evidence: &AuditEvidence) -> usize {
    let mut with_ticket = HashSet::new();
    for books in &evidence.books {
        let sold = books.reservations.iter().filter(|row| row.state == ReservationRowState::Sold);
        with_ticket.extend(sold.filter_map(|row| row.intent.as_ref()));
        let copied = books.written_off_tickets.iter().filter(|ticket| !ticket.refunded);
        with_ticket.extend(copied.filter_map(|ticket| ticket.intent.as_ref()));
    }
    let payments = evidence.provider.iter().flatten();
    payments.filter(|payment| payment.kept > 0 && !with_ticket.contains(&payment.intent)).count()
}

/// Confirmed joins that Redis has lost. `ops verify` accepts these, because their buyers get their
/// places back when they poll; but no fault of a drill may make that necessary.
fn count_lost_by_redis(evidence: &AuditEvidence) -> usize {
    let accepted = evidence.records.iter().filter(|it| matches!(it, CrowdRecord::Accepted { .. }));
    let ids = accepted.filter_map(|it| ReservationId::parse_unverified(it.reservation()).ok());
    let is_lost = |id: &ReservationId| {
        let states = evidence.books.iter().map(|books| &books.state);
        let states =
            states.filter(|state| state.region == id.region && state.concert == id.concert);
        states.flat_map(|state| &state.generations).any(|row| {
            (row.shard as u16, row.generation as u16) == (id.entry.shard(), id.entry.generation())
                && row.survived_seq.is_some_and(|last| id.entry.sequence() > last as u64)
        })
    };
    ids.filter(is_lost).count()
}

/// Reads the sales of the steady concert, with times since `start_ms`.
pub(super) async fn read_sales(cluster: &ClusterFile, start_ms: i64) -> Result<Vec<RegionSales>> {
    const SALES: &str = "SELECT r.arrival_ms, l.tickets, \
             (extract(epoch FROM r.held_at) * 1000)::bigint AS held_ms, \
             (extract(epoch FROM l.at) * 1000)::bigint AS sold_ms \
         FROM ledger l JOIN reservation r USING (concert_id, entry) \
         JOIN concert USING (concert_id) WHERE l.kind = 'sell' AND concert = $1 ORDER BY l.at";
    let sale = |row: &Row| RecordedSale {
        joined_ms: row.get::<_, i64>("arrival_ms") - start_ms,
        held_ms: row.get::<_, i64>("held_ms") - start_ms,
        sold_ms: row.get::<_, i64>("sold_ms") - start_ms,
        tickets: row.get::<_, i32>("tickets").into(),
    };
    let mut regions = Vec::new();
    for region in &cluster.regions {
        let rows = superuser_of(region).await?.query(SALES, &[&STEADY]).await?;
        let sales = rows.iter().map(sale).collect();
        regions.push(RegionSales { region: region.region.to_string(), sales });
    }
    Ok(regions)
}

/// Copies the buyers' records, and a dump of each database that answers, into a folder.
pub(super) async fn keep(cluster: &ClusterFile, folder: &Path) -> Result<()> {
    for record in verify::list_crowd_records(&cluster.records_folder)? {
        std::fs::copy(&record, folder.join(record.file_name().unwrap_or_default()))?;
    }
    for region in &cluster.regions {
        if let Ok(server) = ServerPair::<PostgresServer>::read(region).await?.primary() {
            let file = folder.join(format!("{}-books.sql", region.region));
            server.command("pg_dump")?.arg("--file").arg(file).status()?;
        }
    }
    Ok(())
}

/// Tickets of one tier that buyers have.
fn taken(tier: &TierTickets) -> i64 {
    tier.regions.values().map(|row| row.held + row.sold - row.refunded).sum()
}

/// Tickets of one tier that buyers have beyond those of their region, or beyond those on sale.
fn oversold(tier: &TierTickets) -> i64 {
    let beyond_region: i64 = tier.regions.values().map(|row| (-row.available).max(0)).sum();
    beyond_region.max(taken(tier) - tier.total as i64)
}

#[cfg(test)]
mod tests {
    use super::*;
    use verify::RegionTickets;

    #[test]
    fn the_options_of_a_refusal_replace_those_of_the_same_pool() {
        let sales = "--sold a/A=3 --refunded a/A=1 --sold a/B=2 --sold-in-total 5";
        let refusal =
            "add --tickets, or replace these options:\n--sold a/A=4\n--sold-in-total 6\n.";
        let expected = "--refunded a/A=1 --sold a/A=4 --sold a/B=2 --sold-in-total 6";
        assert_eq!(correct_sales(sales, refusal).as_deref(), Some(expected));
        assert_eq!(correct_sales(sales, "no arbiter can answer"), None);
    }

    #[test]
    fn a_region_that_sells_more_than_it_has_is_oversold_while_others_have_tickets() {
        let region = |sold: i64| RegionTickets {
            granted: 10,
            sold,
            available: 10 - sold,
            ..RegionTickets::default()
        };
        let tier = |east: i64| TierTickets {
            concert: SCARCE.to_owned(),
            tier: "A".to_owned(),
            total: 20,
            hall: None,
            channels: Default::default(),
            pool: 0,
            stranded: 0,
            seats: None,
            regions: [("east".to_owned(), region(east)), ("west".to_owned(), region(0))].into(),
        };
        assert_eq!((oversold(&tier(10)), oversold(&tier(12))), (0, 2));
    }
}
