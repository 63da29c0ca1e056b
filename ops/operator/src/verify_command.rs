//! The subcommand `verify`: audits the running cluster.

use crate::settlement::concert_archive;
use crate::{CommandContext, CommandFailure, output};
use anyhow::Result;
use arbiter_api::checks::OperatorCheck;
use cluster::ClusterFile;
use region_api::{ConcertName, SeatSet};
use std::collections::BTreeMap;
use std::path::PathBuf;
use verify::seat_owners::TierSeats;
use verify::{AuditSources, AuditVerdict, RegionTickets};

/// Recompute all tickets and payments from the tables, logs and provider records, and report
/// differences
#[derive(Debug, clap::Args)]
pub struct VerifyArgs {
    /// Check only this concert
    #[arg(long)]
    concert: Option<ConcertName>,
    /// File written by `load`; may be repeated [default: all files of this cluster]
    #[arg(long, value_name = "FILE")]
    record: Vec<PathBuf>,
    /// List every concert and tier, and every problem
    #[arg(long)]
    all: bool,
    /// Check the archive of a concert instead. Needs no cluster
    #[arg(long, value_name = "FILE", conflicts_with_all = ["concert", "record"])]
    archive: Option<PathBuf>,
    /// The seller's keys from `keys archive-key` [default: those of the local cluster]
    #[arg(long, value_name = "FILE", requires = "archive")]
    public_key: Option<PathBuf>,
}

/// Number of problems printed without `--all`.
const PROBLEMS_PRINTED: usize = 10;

/// Runs the command. Exit code 1 if an invariant is broken.
pub async fn run(context: &CommandContext, args: VerifyArgs) -> Result<()> {
    if let Some(archive) = &args.archive {
        return concert_archive::verify_file(context, archive, args.public_key.as_deref());
    }
    let cluster = ClusterFile::read(&context.home)?;
    let every_tier = args.all || args.concert.is_some();
    let is_complete = args.concert.is_none();
    let verdict = audit_cluster(&cluster, args.concert, args.record).await?;
    if is_complete || !verdict.ok {
        let summary = if verdict.ok { "Correct" } else { "Wrong" };
        crate::readiness::report(&cluster, OperatorCheck::Books, verdict.ok, summary).await;
    }
    if context.json {
        output::json(&verdict)?;
    } else {
        print(&verdict, every_tier, args.all);
    }
    if verdict.ok {
        Ok(())
    } else {
        Err(CommandFailure::Check("the books are wrong".to_owned()).into())
    }
}

/// Audits a running cluster. Without `records`, uses all records that `ops load` wrote for it.
pub async fn audit_cluster(
    cluster: &ClusterFile,
    concert: Option<ConcertName>,
    records: Vec<PathBuf>,
) -> Result<AuditVerdict> {
    let sources = AuditSources::for_reading(cluster, concert, records)?;
    let (mut verdict, _) = verify::audit_until_settled(&cluster.http()?, &sources).await?;
    if sources.provider.is_none() {
        let skipped = "that the payment provider has the same payments: cluster.json has no \
                       `stripe`. A shop with only free concerts needs none";
        verdict.not_proven.push(skipped.to_owned());
    }
    Ok(verdict)
}

/// Columns of ticket numbers, after those that name the tier and region.
const COUNTERS: [&str; 6] = ["granted", "returned", "held", "sold", "refunded", "available"];

fn counters(row: &RegionTickets) -> [String; 6] {
    [row.granted, row.returned, row.held, row.sold, row.refunded, row.available]
        .map(|number| number.to_string())
}

/// Tickets of every tier in every region.
fn tier_table(verdict: &AuditVerdict) -> output::TextTable {
    let mut table = output::table(&[&["concert", "tier", "region"][..], &COUNTERS].concat());
    for tier in &verdict.concerts {
        let names = |region: &str| [tier.concert.clone(), tier.tier.clone(), region.to_owned()];
        if verdict.looked_at.arbiters.is_some() {
            let mut row = names("(pool)").to_vec();
            row.resize(8, String::new());
            row.push(tier.pool.to_string());
            table.add_row(row);
        }
        for (region, row) in &tier.regions {
            table.add_row(names(region).into_iter().chain(counters(row)));
        }
    }
    table
}

/// Tickets of every region, summed over all concerts.
fn region_table(verdict: &AuditVerdict) -> output::TextTable {
    let mut sums: BTreeMap<&str, RegionTickets> = BTreeMap::new();
    for (region, row) in verdict.concerts.iter().flat_map(|tier| &tier.regions) {
        sums.entry(region).or_default().add(row);
    }
    let mut table = output::table(&[&["region"][..], &COUNTERS].concat());
    for (region, sum) in sums {
        table.add_row(std::iter::once(region.to_owned()).chain(counters(&sum)));
    }
    table
}

/// Where the seats of every seated tier are.
fn seat_table(verdict: &AuditVerdict) -> output::TextTable {
    let header = ["concert", "tier", "seats", "sold", "held", "free", "unallocated", "in transit"];
    let mut table = output::table(&header);
    for tier in &verdict.concerts {
        let Some(TierSeats { sold, held, free, unallocated, in_transit }) = &tier.seats else {
            continue;
        };
        let counts = [sold, held, free, unallocated, in_transit].map(SeatSet::count);
        let numbers = std::iter::once(counts.iter().sum::<u64>()).chain(counts);
        let names = [tier.concert.clone(), tier.tier.clone()];
        table.add_row(names.into_iter().chain(numbers.map(|number| number.to_string())));
    }
    table
}

fn print(verdict: &AuditVerdict, every_tier: bool, every_problem: bool) {
    let looked = &verdict.looked_at;
    output::line(if every_tier { tier_table(verdict) } else { region_table(verdict) });
    if verdict.concerts.iter().any(|tier| tier.seats.is_some()) {
        output::line(seat_table(verdict));
    }
    crate::channel::print_audited(&verdict.concerts);
    crate::box_office::print_accounts(&verdict.box_office);
    let provider = looked
        .provider_payments
        .map_or("not asked".to_owned(), |payments| format!("{payments} payments"));
    output::line(format_args!(
        "checked {} ledger rows, {} reservations, {} tickets, {} payments (provider: {provider}), \
         {} acknowledged requests",
        looked.ledger_rows, looked.reservations, looked.tickets, looked.payments, looked.accepted
    ));
    if let Some(arbiters) = looked.arbiters {
        let rest =
            if looked.at_rest { "no ticket moved meanwhile" } else { "tickets moved meanwhile" };
        output::line(format_args!(
            "and the logs of {arbiters} arbiters, {} entries; {rest}",
            looked.log_entries
        ));
    }
    if verdict.ok {
        for sentence in &verdict.proven {
            output::line(format_args!("✓ {sentence}"));
        }
    }
    for sentence in &verdict.not_proven {
        output::line(format_args!("? not proven: {sentence}"));
    }
    let printed = if every_problem { verdict.problems.len() } else { PROBLEMS_PRINTED };
    for problem in verdict.problems.iter().take(printed) {
        output::line(format_args!(
            "✗ {} in {}: {}",
            problem.invariant, problem.place, problem.detail
        ));
    }
    if let Some(more @ 1..) = verdict.problems.len().checked_sub(printed) {
        output::line(format_args!("✗ and {more} more; --all prints every one"));
    }
    if verdict.ok {
        output::line(match verdict.not_proven.len() {
            0 => "✓ the books are correct".to_owned(),
            open => format!(
                "✓ the books are correct as far as they can be checked ({open} not proven, see \
                 above)"
            ),
        });
    }
}
