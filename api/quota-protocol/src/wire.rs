//! Version 1 of the messages on the wire. Every message is checked as a whole before any of it is
//! used, so an invalid message has no effect.

use std::collections::{BTreeMap, BTreeSet};

use common_api::SeatSet;
use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::{
    command::{CommandOutcome, CommandRefused, QuotaCommand},
    counters::SliceCounters,
    holder::HaltReason,
    ids::{DatabaseIdentity, Epoch, Incarnation, PoolId, RegionId},
    invariant::{BrokenInvariant, invariant_row},
    limits::{
        HEAD_QUANTITIES_MAX, POOLS_PER_MESSAGE_MAX, REPORTED_EPOCH_MAX, REPORTED_TICKETS_MAX,
        SEAT_WISHES_MAX,
    },
    message::{
        CurrentRegistration, DatabaseRegistration, GrantUpdate, PagePosition, PoolReport,
        RegionReport, RegistrationAccepted, SliceGrant,
    },
    page_size::start_of_next_page,
    tickets::Tickets,
};

/// The only supported version.
pub const VERSION: u32 = 1;

/// Why a message is invalid.
#[derive(Clone, Debug, Error, PartialEq, Eq)]
pub enum WireError {
    /// The sender uses another protocol version.
    #[error("protocol version {0} is not supported, only version {VERSION}")]
    Version(u32),
    #[error("{0} pools in one message exceed the limit of {POOLS_PER_MESSAGE_MAX}")]
    TooManyPools(usize),
    /// Too many quantities in a queue's demand.
    #[error("{0} quantities at the head of a queue exceed the limit of {HEAD_QUANTITIES_MAX}")]
    TooManyQuantities(usize),
    /// A pool occurs twice.
    #[error("pool {0} occurs twice")]
    PoolTwice(PoolId),
    /// A counter is beyond any sale.
    #[error("{0}: a counter is over {REPORTED_TICKETS_MAX}")]
    RowTooLarge(PoolId),
    /// An epoch is beyond any number of registrations.
    #[error("epoch {0} is over {REPORTED_EPOCH_MAX}")]
    EpochTooLarge(Epoch),
    /// The counters of a slice contradict each other.
    #[error("{0}: {1}")]
    Row(PoolId, Box<BrokenInvariant>),
    /// A set of seats contradicts the counters beside it.
    #[error("{0}: the number of seats does not match the counters")]
    SeatCount(PoolId),
    /// Too many wishes for seats, or one that is not a run.
    #[error("{0}: expected at most {SEAT_WISHES_MAX} wishes, each for adjacent seats")]
    SeatWishes(PoolId),
}

/// A region's heartbeat.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SyncRequest {
    /// [`VERSION`]
    pub version: u32,
    /// The region. The receiver compares it with the region's certificate.
    pub region: RegionId,
    /// The database that the region runs on.
    pub identity: DatabaseIdentity,
    /// Latest incarnation of the arbiters that the region knows. The report, if there is one, is
    /// of the same incarnation.
    pub incarnation: Incarnation,
    /// The region's epoch; absent until the database is registered.
    pub epoch: Option<Epoch>,
    /// The region's slices; empty until the database is registered.
    pub pools: Vec<PoolReport>,
}

/// Response to a heartbeat.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SyncResponse {
    /// [`VERSION`]
    pub version: u32,
    /// The arbiters' incarnation.
    pub incarnation: Incarnation,
    /// The region's epoch.
    pub epoch: Epoch,
    /// The region's registered database.
    pub identity: Option<DatabaseIdentity>,
    /// The region's slices; empty for a region that was written off.
    pub slices: Vec<SliceGrant>,
}

/// Request to register a database.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RegisterRequest {
    /// [`VERSION`]
    pub version: u32,
    pub register: DatabaseRegistration,
    /// Present if the registration has only a page of the database's rows.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub page: Option<PagePosition>,
    /// The region has the seeds up to this pool from earlier responses.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seeds_after: Option<PoolId>,
}

/// Response to a registration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum RegisterResponse {
    /// The database is registered: store this, then sell.
    Registered(RegistrationAccepted),
    /// The region's epoch changed since it was read: read it again.
    ReadAgain,
    /// The database must halt for this reason.
    Refused(HaltReason),
    /// The page is stored: send the next one.
    NextPage,
    /// A page of seeds, and more follow: repeat the request with `seeds_after`.
    MoreSeeds(BTreeMap<PoolId, SliceCounters>),
    /// Like `MoreSeeds`, for a page in which some pools have seats.
    MoreSeedsWithSeats {
        seeds: BTreeMap<PoolId, SliceCounters>,
        /// The seats that stay sold.
        seats: BTreeMap<PoolId, SeatSet>,
    },
}

impl SyncRequest {
    /// A heartbeat with a report, or without one if the database is not registered. `incarnation`
    /// is the latest that the region knows; a report of an earlier one is left out, because the
    /// arbiters would ignore it.
    pub fn new(
        region: RegionId,
        identity: DatabaseIdentity,
        incarnation: Incarnation,
        report: Option<RegionReport>,
    ) -> Self {
        let report = report.filter(|report| report.incarnation == incarnation);
        let epoch = report.as_ref().map(|report| report.epoch);
        let pools = report.map(|report| report.pools).unwrap_or_default();
        Self { version: VERSION, region, identity, incarnation, epoch, pools }
    }

    /// Checks the heartbeat and returns its report; `None` if the database is not registered.
    ///
    /// # Errors
    /// If any part of the message is invalid.
    pub fn into_report(self) -> Result<Option<RegionReport>, WireError> {
        check_version(self.version)?;
        check_pools(self.pools.iter().map(|report| &report.pool))?;
        for PoolReport { pool, counters, demand, returning, .. } in &self.pools {
            check_counters(pool, counters)?;
            invariant_row(counters).map_err(|broken| WireError::Row(*pool, Box::new(broken)))?;
            if demand.head_quantities.len() > HEAD_QUANTITIES_MAX {
                return Err(WireError::TooManyQuantities(demand.head_quantities.len()));
            }
            let are_runs = demand.wishes.iter().all(|wish| wish.runs().len() == 1);
            if demand.wishes.len() > SEAT_WISHES_MAX || !are_runs {
                return Err(WireError::SeatWishes(*pool));
            }
            let sizes = 1..=counters.returned.get();
            if returning.as_ref().is_some_and(|seats| !sizes.contains(&seats.count())) {
                return Err(WireError::SeatCount(*pool));
            }
        }
        let Self { region, incarnation, pools, .. } = self;
        Ok(self.epoch.map(|epoch| RegionReport { region, incarnation, epoch, pools }))
    }
}

impl SyncResponse {
    /// The response with a region's registration and grants.
    pub fn new(current: &CurrentRegistration, update: Option<GrantUpdate>) -> Self {
        let CurrentRegistration { incarnation, epoch, identity } = *current;
        let slices = update.map(|update| update.slices).unwrap_or_default();
        Self { version: VERSION, incarnation, epoch, identity, slices }
    }

    /// Checks the response and returns the region's registration and grants.
    ///
    /// # Errors
    /// If any part of the message is invalid.
    pub fn into_parts(self) -> Result<(CurrentRegistration, GrantUpdate), WireError> {
        check_version(self.version)?;
        check_pools(self.slices.iter().map(|slice| &slice.pool))?;
        for SliceGrant { pool, granted, accepted, seats, .. } in &self.slices {
            let size = accepted.and_then(|accepted| granted.checked_sub(accepted));
            if seats.as_ref().is_some_and(|seats| Some(Tickets::of_seats(seats)) != size) {
                return Err(WireError::SeatCount(*pool));
            }
        }
        let Self { incarnation, epoch, identity, slices, .. } = self;
        let current = CurrentRegistration { incarnation, epoch, identity };
        Ok((current, GrantUpdate { incarnation, epoch, slices }))
    }
}

impl RegisterRequest {
    /// The request for a registration.
    pub fn new(register: DatabaseRegistration) -> Self {
        Self { version: VERSION, register, page: None, seeds_after: None }
    }

    /// Checks the request and returns its command.
    ///
    /// # Errors
    /// If any part of the message is invalid.
    pub fn into_command(self) -> Result<QuotaCommand, WireError> {
        check_version(self.version)?;
        check_epoch(self.register.epoch_as_read)?;
        if let Some(database) = &self.register.database {
            check_epoch(database.epoch)?;
            for (pool, counters) in &database.rows {
                check_counters(pool, counters)?;
            }
            if let Some(pool) = database.owned.keys().find(|id| !database.rows.contains_key(id)) {
                return Err(WireError::SeatCount(*pool));
            }
        }
        Ok(match self.page {
            Some(position) => QuotaCommand::RegisterPage { page: self.register, position },
            None => QuotaCommand::Register(self.register),
        })
    }
}

impl RegisterResponse {
    /// The response to a request with this outcome, with at most `seeds_max` seeds. Seeds do not
    /// change until the region reports, which it does only after it has stored all of them.
    pub fn new(outcome: CommandOutcome, seeds_after: Option<PoolId>, seeds_max: usize) -> Self {
        match outcome {
            CommandOutcome::Registered(mut accepted) => {
                accepted.seeds.retain(|pool, _| Some(*pool) > seeds_after);
                accepted.seed_seats.retain(|pool, _| Some(*pool) > seeds_after);
                let Some(next) =
                    start_of_next_page(&accepted.seeds, &accepted.seed_seats, seeds_max)
                else {
                    return Self::Registered(accepted);
                };
                let RegistrationAccepted { mut seeds, seed_seats: mut seats, .. } = accepted;
                seeds.retain(|pool, _| *pool < next);
                seats.retain(|pool, _| *pool < next);
                if seats.is_empty() {
                    Self::MoreSeeds(seeds)
                } else {
                    Self::MoreSeedsWithSeats { seeds, seats }
                }
            }
            CommandOutcome::Refused(CommandRefused::Register(reason)) => {
                Self::Refused(HaltReason::Refused(reason))
            }
            CommandOutcome::Done => Self::NextPage,
            _ => Self::ReadAgain,
        }
    }
}

fn check_version(version: u32) -> Result<(), WireError> {
    if version == VERSION { Ok(()) } else { Err(WireError::Version(version)) }
}

/// While arbiters recover from a backup they continue from a reported epoch, so it must have a
/// successor: an overflow would stop every arbiter.
fn check_epoch(epoch: Epoch) -> Result<(), WireError> {
    if epoch.get() <= REPORTED_EPOCH_MAX { Ok(()) } else { Err(WireError::EpochTooLarge(epoch)) }
}

fn check_counters(pool: &PoolId, counters: &SliceCounters) -> Result<(), WireError> {
    if counters.within_limits() { Ok(()) } else { Err(WireError::RowTooLarge(*pool)) }
}

fn check_pools<'a>(pools: impl Iterator<Item = &'a PoolId>) -> Result<(), WireError> {
    let mut seen = BTreeSet::new();
    for pool in pools {
        if !seen.insert(pool) {
            return Err(WireError::PoolTwice(*pool));
        }
    }
    if seen.len() > POOLS_PER_MESSAGE_MAX {
        return Err(WireError::TooManyPools(seen.len()));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    const IDENTITY: &str = "7:1:000102030405060708090a0b0c0d0e0f";
    const COUNTERS: &str =
        r#"{"granted":5,"returned":1,"held_in":3,"released":0,"sold":2,"refunded":1}"#;

    fn heartbeat(version: u32, pools: &str) -> String {
        let head = format!(r#""version":{version},"region":"east","identity":"{IDENTITY}""#);
        format!(r#"{{{head},"incarnation":0,"epoch":3,"pools":[{pools}]}}"#)
    }

    fn pool(counters: &str) -> String {
        let demand = r#"{"queued":9,"head_quantities":[2,4],"waited_ms":700,"rate_per_min":60}"#;
        format!(r#"{{"pool":"demo/A","counters":{counters},"demand":{demand}}}"#)
    }

    fn read(text: &str) -> Result<Option<RegionReport>, String> {
        let request: SyncRequest = serde_json::from_str(text).map_err(|error| error.to_string())?;
        request.into_report().map_err(|error| error.to_string())
    }

    #[test]
    fn a_heartbeat_is_read_as_it_was_written() {
        let text = heartbeat(1, &pool(COUNTERS));
        let report = read(&text).unwrap().unwrap();
        assert_eq!(report.epoch, Epoch::new(3));
        assert_eq!(report.pools[0].counters.available().get(), 2);
        let identity = IDENTITY.parse().unwrap();
        let request = SyncRequest::new(report.region, identity, report.incarnation, Some(report));
        assert_eq!(serde_json::to_string(&request).unwrap(), text);
    }

    #[test]
    fn the_waiting_time_of_a_queue_is_optional() {
        let text = heartbeat(1, &pool(COUNTERS)).replace("\"waited_ms\":700,", "");
        assert_eq!(read(&text).unwrap().unwrap().pools[0].demand.waited_ms, 0);
    }

    #[test]
    fn a_registration_with_an_impossible_epoch_is_invalid() {
        let register = |as_read: u64, database: u64| {
            let text = format!(
                r#"{{"version":1,"register":{{"region":"east","identity":"{IDENTITY}",
                    "incarnation":0,"epoch_as_read":{as_read},
                    "database":{{"epoch":{database},"rows":{{}}}}}}}}"#
            );
            serde_json::from_str::<RegisterRequest>(&text).unwrap().into_command().map(|_| ())
        };
        assert_eq!(register(REPORTED_EPOCH_MAX, REPORTED_EPOCH_MAX), Ok(()));
        for (as_read, database) in [(u64::MAX, 1), (1, u64::MAX), (1, REPORTED_EPOCH_MAX + 1)] {
            let result = register(as_read, database);
            assert!(matches!(result, Err(WireError::EpochTooLarge(_))), "{as_read} {database}");
        }
    }

    #[test]
    fn seats_must_match_the_counters_beside_them() {
        let returning = |seats: &str| {
            let with_seats = format!(r#""returning":"{seats}","demand""#);
            read(&heartbeat(1, &pool(COUNTERS).replace(r#""demand""#, &with_seats)))
        };
        assert_eq!(returning("7").unwrap().unwrap().pools[0].returning, "7".parse().ok());
        for (seats, expected) in [("", "match"), ("7-8", "match"), ("0-4294967295", "or above")] {
            assert!(returning(seats).unwrap_err().contains(expected), "{seats}");
        }

        let is_valid = |seats: &str| {
            let text = format!(
                r#"{{"version":1,"incarnation":0,"epoch":3,"identity":null,"slices":[
                    {{"pool":"demo/A","granted":5,"floor":{COUNTERS},"return_up_to":0{seats}}}]}}"#
            );
            serde_json::from_str::<SyncResponse>(&text).unwrap().into_parts().is_ok()
        };
        assert!(is_valid("") && is_valid(r#","accepted":1"#));
        assert!(is_valid(r#","accepted":1,"seats":"0-3""#));
        assert!(!is_valid(r#","accepted":1,"seats":"0-4""#));
        assert!(!is_valid(r#","seats":"0-4""#));
    }

    #[test]
    fn wishes_are_few_and_each_is_a_run() {
        let wishing = |wishes: &[&str]| {
            let with_wishes = format!(r#""wishes":{wishes:?},"queued""#);
            read(&heartbeat(1, &pool(COUNTERS).replace(r#""queued""#, &with_wishes)))
        };
        let report = wishing(&["4-5"; SEAT_WISHES_MAX]).unwrap().unwrap();
        assert_eq!(report.pools[0].demand.wishes[0].to_string(), "4-5");
        for wishes in [&["4"; SEAT_WISHES_MAX + 1][..], &[""], &["4,6"]] {
            assert!(wishing(wishes).unwrap_err().contains("wishes"), "{wishes:?}");
        }
    }

    #[test]
    fn an_invalid_heartbeat_is_an_error() {
        let sum_too_large =
            COUNTERS.replace('3', "9007199254740991").replace(":1", ":9007199254740991");
        for (text, expected) in [
            (heartbeat(2, &pool(COUNTERS)), "version 2"),
            (heartbeat(1, &format!("{0},{0}", pool(COUNTERS))), "twice"),
            (heartbeat(1, &pool(&COUNTERS.replace("\"sold\":2", "\"sold\":9"))), "held ≥ 0"),
            (heartbeat(1, &pool(&COUNTERS.replace('5', "-5"))), "invalid value"),
            (heartbeat(1, &pool(&COUNTERS.replace('5', "9007199254740992"))), "limit"),
            (heartbeat(1, &pool(&COUNTERS.replace("sold", "soiled"))), "unknown field"),
            (heartbeat(1, &pool(&sum_too_large)), "over"),
        ] {
            let error = read(&text).unwrap_err();
            assert!(error.contains(expected), "{text}: {error}");
        }
    }
}
