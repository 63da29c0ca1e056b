//! The sales that an operator has counted for `ops region write-off`: the options that
//! count-sales.sql prints, on the command line or in a file.

use crate::CommandFailure;
use anyhow::{Context as _, Result, anyhow, bail};
use arbiter_api::copied_sales::{PoolCopies, check_count};
use clap::Parser as _;
use quota_protocol::command::CountedSales;
use quota_protocol::{PoolId, SeatSet, Tickets};
use region_api::wire::ticket_copies::CopiedSales;
use std::collections::BTreeMap;
use std::path::Path;

#[derive(Debug, clap::Args)]
pub(crate) struct CountOptions {
    /// Tickets that the region sold, counted after fencing over all its databases, such as
    /// demo/A=312. Repeat for each pool that the region was granted tickets of
    #[arg(long, value_name = "POOL=N", value_parser = parse_pool_tickets)]
    sold: Vec<(PoolId, Tickets)>,
    /// How many of the sold tickets were refunded. Repeat for each pool
    #[arg(long, value_name = "POOL=N", value_parser = parse_pool_tickets)]
    refunded: Vec<(PoolId, Tickets)>,
    /// The seats that are sold and not refunded, such as demo/A=0-16,18. Repeat for each pool with
    /// seats
    #[arg(long, value_name = "POOL=SEATS", value_parser = parse_pool_seats)]
    seats: Vec<(PoolId, SeatSet)>,
    /// Tickets that the region sold of all concerts, refunded ones included. Count them in its
    /// data; do not add up --sold. Required while restored arbiters wait for the region
    #[arg(long, value_name = "N")]
    sold_in_total: Option<u64>,
}

#[derive(clap::Parser)]
#[command(no_binary_name = true, disable_help_flag = true)]
struct CountFile {
    #[command(flatten)]
    options: CountOptions,
}

/// The sales of a region.
#[derive(Debug)]
pub(crate) struct RegionCount {
    pub(crate) sales: Vec<CountedSales>,
    pub(crate) sold_in_total: Option<Tickets>,
}

impl CountOptions {
    /// The count in `file`, or without one that of these options.
    pub(crate) fn read(self, file: Option<&Path>) -> Result<RegionCount> {
        let count = match file {
            Some(file) => read_file(file).with_context(|| file.display().to_string()),
            None => self.into_count(),
        };
        Ok(count.map_err(|error| CommandFailure::Usage(format!("{error:#}")))?)
    }

    fn into_count(self) -> Result<RegionCount> {
        let sold = by_pool("--sold", self.sold)?;
        let refunded = by_pool("--refunded", self.refunded)?;
        let mut seats = by_pool("--seats", self.seats)?;
        let named = refunded.keys().map(|pool| ("--refunded", pool));
        let mut named = named.chain(seats.keys().map(|pool| ("--seats", pool)));
        if let Some((option, pool)) = named.find(|(_, pool)| !sold.contains_key(*pool)) {
            bail!("{option} contains {pool}, but --sold does not");
        }

        let mut sales = Vec::new();
        for (pool, sold) in sold {
            let (refunded, seats) = (refunded.get(&pool).copied(), seats.remove(&pool));
            let refunded = refunded.unwrap_or(Tickets::ZERO);
            let kept = sold.saturating_sub(refunded);
            if let Some(count) = seats.as_ref().map(SeatSet::count).filter(|it| *it != kept.get()) {
                bail!("--seats has {count} seats of {pool}, but {kept} are sold and not refunded");
            }
            sales.push(CountedSales { pool, sold, refunded, seats });
        }
        Ok(RegionCount { sales, sold_in_total: self.sold_in_total.map(Tickets::new).transpose()? })
    }
}

impl RegionCount {
    /// Fails if the count lacks the seat of an unrefunded copy, which would be sold again. The
    /// error has the corrected options.
    pub(crate) fn check_seats(&self, copied: &CopiedSales) -> Result<()> {
        let mut copies = BTreeMap::new();
        for tier in &copied.tiers {
            let Some(seats) = tier.seats.clone() else { continue };
            let pool: PoolId = format!("{}/{}", tier.concert, tier.tier).parse()?;
            let (tickets, refunded) = (seats.count(), tier.refunded);
            copies.insert(pool, PoolCopies { tickets, refunded, seats: Some(seats) });
        }
        check_count(&self.sales, self.sold_in_total, &copies)
            .map_err(|why| CommandFailure::Check(format!("--seats is incomplete: {why}")).into())
    }
}

fn read_file(file: &Path) -> Result<RegionCount> {
    let text = std::fs::read_to_string(file)?;
    // A failed psql leaves an empty file, which must not mean that nothing was sold.
    if text.trim().is_empty() {
        bail!("the file is empty; run count-sales.sql again");
    }
    parse(&text)
}

/// Parses the output of count-sales.sql.
pub(crate) fn parse(text: &str) -> Result<RegionCount> {
    let parsed = CountFile::try_parse_from(text.split_whitespace()).map_err(|error| {
        let error = error.to_string();
        let reason = error.lines().next().unwrap_or_default().trim_start_matches("error: ");
        anyhow!("{reason}. Write the file with `psql -XAt -f count-sales.sql`")
    });
    parsed?.options.into_count()
}

fn by_pool<T>(option: &str, values: Vec<(PoolId, T)>) -> Result<BTreeMap<PoolId, T>> {
    let mut by_pool = BTreeMap::new();
    for (pool, value) in values {
        if by_pool.insert(pool, value).is_some() {
            bail!("{option} contains {pool} twice");
        }
    }
    Ok(by_pool)
}

/// Parses a number of tickets such as `demo/A=312`.
fn parse_pool_tickets(text: &str) -> Result<(PoolId, Tickets)> {
    let shape = || anyhow!("write CONCERT/TIER=TICKETS, such as demo/A=312");
    let (pool, tickets) = text.split_once('=').ok_or_else(shape)?;
    let tickets = tickets.parse().map_err(|_| shape())?;
    Ok((pool.parse().map_err(|_| shape())?, Tickets::new(tickets)?))
}

/// Parses seats such as `demo/A=0-16,18`.
fn parse_pool_seats(text: &str) -> Result<(PoolId, SeatSet)> {
    let shape = || anyhow!("write CONCERT/TIER=SEATS, such as demo/A=0-16,18");
    let (pool, seats) = text.split_once('=').ok_or_else(shape)?;
    Ok((pool.parse().map_err(|_| shape())?, seats.parse()?))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn read(text: &str) -> Result<RegionCount> {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, text).unwrap();
        read_file(file.path())
    }

    #[test]
    fn sales_are_parsed_as_documented() {
        let text = "--sold demo/A=312 --refunded demo/A=4\n--sold demo/B=0 --seats demo/B=\n\
                    --sold demo/C=4 --refunded demo/C=1 --seats demo/C=0-1,7\n--sold-in-total 316";
        let count = read(text).unwrap();
        let expected = json!([
            {"pool": "demo/A", "sold": 312, "refunded": 4},
            {"pool": "demo/B", "sold": 0, "refunded": 0, "seats": ""},
            {"pool": "demo/C", "sold": 4, "refunded": 1, "seats": "0-1,7"},
        ]);
        assert_eq!((json!(count.sales), json!(count.sold_in_total)), (expected, json!(316)));

        for wrong in ["demo=1", "demo/A", "demo/A=x", "demo/A=-1", "=1"] {
            assert!(parse_pool_tickets(wrong).is_err(), "{wrong}");
        }
        for (wrong, reason) in [
            ("--sold demo/A=1 --sold demo/A=1", "--sold contains demo/A twice"),
            ("--sold demo/A=1 --refunded demo/C=1", "--refunded contains demo/C, but"),
            ("--seats demo/A=1", "--seats contains demo/A, but"),
            ("--sold demo/A=1 --seats demo/A=1-2", "2 seats of demo/A, but 1"),
            ("--sold demo/A=2 --seats demo/A=2,1", "part 2"),
            (" options\n-------\n--sold demo/A=1", "psql -XAt"),
            ("\n", "empty"),
        ] {
            let error = read(wrong).unwrap_err().to_string();
            assert!(error.contains(reason), "{wrong}: {error}");
        }
    }

    #[test]
    fn a_count_that_lacks_a_copied_seat_is_refused_with_options_that_pass() {
        let copied = json!({"inherited": [], "tiers": [
            {"concert": "demo", "tier": "A", "sold": 3, "refunded": 1, "seats": "0,5"}]});
        let copied: CopiedSales = serde_json::from_value(copied).unwrap();
        for (stale, seats, sold) in [
            ("--sold demo/A=2 --seats demo/A=0-1 --sold-in-total 2", "0-1,5", 4),
            ("--sold demo/A=3 --refunded demo/A=1 --sold-in-total 3", "0,5", 3),
            ("--sold-in-total 0", "0,5", 3),
        ] {
            let error = read(stale).unwrap().check_seats(&copied).unwrap_err().to_string();
            let corrected = read(error.split_once("options:").unwrap().1).unwrap();

            corrected.check_seats(&copied).unwrap();
            let expected = json!([{"pool": "demo/A", "sold": sold, "refunded": 1, "seats": seats}]);
            assert_eq!(json!(corrected.sales), expected, "{stale}");
            assert_eq!(json!(corrected.sold_in_total), sold, "{stale}");
        }
    }
}
