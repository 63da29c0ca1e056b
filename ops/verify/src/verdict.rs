//! The result of an audit, and its summary of where the tickets of each tier are. Pure.

use crate::box_office::BoxOfficeAccount;
use crate::concert_books::ConcertBooks;
use crate::draws::UnservedWinner;
use crate::ledger::{self, RegionTickets};
use crate::problems::AuditProblem;
use crate::replay;
use crate::seat_owners::TierSeats;
use arbiter_api::channels::{ChannelShares, kept_by};
use quota_protocol::PoolId;
use quota_protocol::issuer::RegionState;
use serde::Serialize;
use std::collections::BTreeMap;

/// Output of `ops verify --json`.
#[derive(Debug, Clone, Serialize)]
pub struct AuditVerdict {
    /// True if no invariant is broken.
    pub ok: bool,
    /// Broken invariants.
    pub problems: Vec<AuditProblem>,
    /// Where the tickets of every tier are.
    pub concerts: Vec<TierTickets>,
    /// Sums of the box office, whose money the provider does not have.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub box_office: Vec<BoxOfficeAccount>,
    /// How much was read.
    pub looked_at: AuditCoverage,
    /// Statements that the audit proves if `ok` is true.
    pub proven: Vec<String>,
    /// Statements that the audit could not prove, each with the reason.
    pub not_proven: Vec<String>,
    /// Winners of draws who have had no hold.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub winners_without_hold: Vec<UnservedWinner>,
}

/// Tickets of one tier, over all regions.
#[derive(Debug, Clone, Serialize)]
pub struct TierTickets {
    /// Concert name.
    pub concert: String,
    /// Tier name.
    pub tier: String,
    /// Tickets on sale in total, without those of channels.
    pub total: u64,
    /// The same with those of channels; absent without channels.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hall: Option<u64>,
    /// The counters of its channels.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub channels: ChannelShares,
    /// Tickets that no region holds; 0 without arbiters.
    pub pool: u64,
    /// Available tickets that a waiting buyer would take. Only computed while nothing moves.
    pub stranded: u64,
    /// Tickets by region.
    pub regions: BTreeMap<String, RegionTickets>,
    /// Where its seats are; absent without seats.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seats: Option<TierSeats>,
}

/// How much an audit read. Shows when a result without problems rests on little data.
#[derive(Debug, Clone, Copy, Default, Serialize)]
pub struct AuditCoverage {
    pub ledger_rows: usize,
    /// Reservation rows.
    pub reservations: usize,
    pub tickets: usize,
    /// Payments in the regions' tables.
    pub payments: usize,
    /// Payments listed by the provider; `None` if there is no provider to ask.
    pub provider_payments: Option<usize>,
    /// Joins answered with `202`, according to the records of `ops load`.
    pub accepted: u64,
    /// Arbiters whose logs were read; `None` in a cluster without arbiters.
    pub arbiters: Option<usize>,
    /// Entries in the longest of these logs.
    pub log_entries: usize,
    /// True if no ticket moved during the audit. Stranded tickets can only be detected then.
    pub at_rest: bool,
}

pub(crate) fn summarize_tiers(
    all: &[ConcertBooks],
    replay: Option<&replay::LogReplay>,
    stranded: &BTreeMap<PoolId, u64>,
    mut seats: BTreeMap<PoolId, TierSeats>,
) -> Vec<TierTickets> {
    let mut tiers: BTreeMap<(String, usize), TierTickets> = BTreeMap::new();
    for books in all {
        let sums = ledger::tier_tickets(books);
        for (number, tier) in books.state.definition.tiers.iter().enumerate() {
            let row = tiers.entry((books.state.concert.to_string(), number)).or_insert_with(|| {
                TierTickets {
                    concert: books.state.concert.to_string(),
                    tier: tier.tier.to_string(),
                    total: 0,
                    hall: None,
                    channels: ChannelShares::new(),
                    pool: 0,
                    stranded: 0,
                    regions: BTreeMap::new(),
                    seats: None,
                }
            });
            let id = format!("{}/{}", books.state.concert, tier.tier).parse::<PoolId>().ok();
            let pool = id.and_then(|id| replay?.pool(&id));
            match pool {
                Some(pool) => (row.total, row.pool) = (pool.total.get(), pool.unallocated.get()),
                // Standalone regions have separate totals.
                None => row.total += tier.total,
            }
            if let Some(shares) = id.and_then(|id| replay?.channels.tiers.get(&id)) {
                (row.hall, row.channels) =
                    (Some(row.total + kept_by(shares).get()), shares.clone());
            }
            row.stranded = id.and_then(|id| stranded.get(&id).copied()).unwrap_or(0);
            row.regions.insert(
                books.state.region.to_string(),
                sums.get(&(number as i16)).copied().unwrap_or_default(),
            );
        }
    }
    for row in tiers.values_mut() {
        let id = format!("{}/{}", row.concert, row.tier).parse::<PoolId>().ok();
        row.seats = id.and_then(|id| seats.remove(&id));
        for (region, tickets) in id.iter().flat_map(|id| written_off_tickets(replay, id)) {
            row.regions.entry(region).or_insert(tickets);
        }
    }
    tiers.into_values().collect()
}

/// Tickets of written-off regions without readable tables; sales are those counted at the
/// write-off.
fn written_off_tickets(
    replay: Option<&replay::LogReplay>,
    id: &PoolId,
) -> Vec<(String, RegionTickets)> {
    let Some(issuer) = replay.map(|replay| &replay.issuer) else { return Vec::new() };
    let slices = issuer.pools().get(id).into_iter().flat_map(|pool| &pool.slices);
    let of_gone = slices.filter(|(region, _)| {
        issuer.regions().get(*region).is_some_and(|region| region.state == RegionState::WrittenOff)
    });
    let row = |(region, slice): (&quota_protocol::RegionId, &quota_protocol::issuer::Slice)| {
        let (granted, returned) = (slice.granted.get() as i64, slice.accepted.get() as i64);
        (
            region.to_string(),
            RegionTickets {
                granted,
                returned,
                sold: granted - returned,
                ..RegionTickets::default()
            },
        )
    };
    of_gone.map(row).collect()
}
