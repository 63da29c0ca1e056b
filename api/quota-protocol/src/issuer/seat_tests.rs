//! Seats in cases that the exhaustive model lacks: several tiers, pages, and wrong messages.

use std::assert_matches;
use std::collections::BTreeMap;

use common_api::{SeatSet, limits::SEAT_NUMBERS};
use proptest::{prelude::*, test_runner::RngSeed};

use super::{
    Issuer, PoolSeats, RecoveryRefused, RegistrationRefused, SeatsRefused, WriteOffRefused,
    command::{CommandIgnored, CommandOutcome, CommandRefused, CountedSales, FloorUpdate},
};
use crate::{
    DatabaseIdentity, DatabaseRegistration, PoolId, QuotaCommand, RegionId, SliceCounters, Tickets,
    invariant::invariant_conservation, limits::PAGE_SEATS_SIZE_MAX_BYTES, message::DatabaseState,
    registration_exchange::RegistrationExchange, wire::RegisterResponse,
};

const A: &str = "demo/A";
const B: &str = "demo/B";
const OTHER: &str = "other/A";

fn set(seats: &str) -> SeatSet {
    seats.parse().unwrap()
}

fn id(pool: &str) -> PoolId {
    pool.parse().unwrap()
}

fn region(name: &str) -> RegionId {
    name.parse().unwrap()
}

fn refused(reason: impl Into<CommandRefused>) -> CommandOutcome {
    CommandOutcome::Refused(reason.into())
}

/// An issuer that checks its invariants after each command.
#[derive(Clone)]
struct Checked(Issuer);

impl Checked {
    /// Two tiers of one concert, one of another, and two registered regions.
    fn new() -> Self {
        let mut issuer = Self(Issuer::default());
        for (pool, seats) in [(A, "0-3"), (B, "5-7"), (OTHER, "0-3")] {
            assert_eq!(issuer.create(pool, set(seats)), CommandOutcome::Done);
        }
        for name in ["east", "west"] {
            issuer.apply(QuotaCommand::Register(issuer.registration(name, None)));
        }
        issuer
    }

    fn apply(&mut self, command: QuotaCommand) -> CommandOutcome {
        let before = self.0.clone();
        let outcome = self.0.apply(&command);
        for pool in self.0.pools().values() {
            assert_eq!(invariant_conservation(&self.0, pool), Ok(()), "{command:?}");
        }
        if matches!(outcome, CommandOutcome::Refused(_)) {
            assert_eq!(self.0.pools(), before.pools(), "{command:?}");
        }
        outcome
    }

    fn seats(&self, pool: &str) -> &PoolSeats {
        self.0.pools()[&id(pool)].seats.as_ref().unwrap()
    }

    fn create(&mut self, pool: &str, seats: SeatSet) -> CommandOutcome {
        let (pool, total) = (id(pool), Tickets::of_seats(&seats));
        self.apply(QuotaCommand::CreatePool { pool, total, seats: Some(seats) })
    }

    fn grant(&mut self, to: &str, pool: &str, more: u32, seats: Option<SeatSet>) -> CommandOutcome {
        let (region, pool) = (region(to), id(pool));
        let epoch = self.0.current_registration(&region).epoch;
        let granted = self.0.slice(&region, &pool).granted + Tickets::from_u32(more);
        self.apply(QuotaCommand::GrantUpTo { region, epoch, pool, granted, seats })
    }

    fn accept(
        &mut self,
        of: &str,
        pool: &str,
        more: u32,
        seats: Option<SeatSet>,
    ) -> CommandOutcome {
        let (region, pool) = (region(of), id(pool));
        let epoch = self.0.current_registration(&region).epoch;
        let returned = self.0.slice(&region, &pool).accepted + Tickets::from_u32(more);
        self.apply(QuotaCommand::AcceptReturn { region, epoch, pool, returned, seats })
    }

    /// Reports the slice's last grant.
    fn report(&mut self, of: &str, pool: &str) {
        let (region, pool) = (region(of), id(pool));
        let (epoch, slice) = (self.0.regions()[&region].epoch, self.0.slice(&region, &pool));
        let counters = SliceCounters { granted: slice.granted, ..slice.floor };
        let updates = vec![FloorUpdate { region, epoch, pool, counters }];
        self.apply(QuotaCommand::RaiseFloors { updates });
    }

    fn set_seats(&mut self, pools: &[(&str, &str)]) -> CommandOutcome {
        let pools = pools.iter().map(|(pool, seats)| (id(pool), set(seats))).collect();
        self.apply(QuotaCommand::SetSeats { pools })
    }

    /// A new database that owns these seats and has returned none, or an empty one.
    fn registration(&self, of: &str, owned: Option<&[(&str, SeatSet)]>) -> DatabaseRegistration {
        let current = self.0.current_registration(&region(of));
        let database = owned.map(|owned| {
            let owned: BTreeMap<_, _> = owned.iter().map(|it| (id(it.0), it.1.clone())).collect();
            let row =
                |seats| SliceCounters { granted: Tickets::of_seats(seats), ..SliceCounters::ZERO };
            let rows = owned.iter().map(|(pool, seats)| (*pool, row(seats))).collect();
            DatabaseState { epoch: current.epoch, rows, owned }
        });
        DatabaseRegistration {
            region: region(of),
            identity: DatabaseIdentity { system: 1, timeline: 1, copy: current.epoch.get().into() },
            incarnation: current.incarnation,
            epoch_as_read: current.epoch,
            database,
        }
    }

    fn register(&mut self, of: &str, owned: &[(&str, SeatSet)]) -> CommandOutcome {
        self.apply(QuotaCommand::Register(self.registration(of, Some(owned))))
    }

    fn write_off(&mut self, of: &str, sales: &[(&str, u32, SeatSet)]) -> CommandOutcome {
        let sales = sales.iter().map(|(pool, sold, seats)| CountedSales {
            pool: id(pool),
            sold: Tickets::from_u32(*sold),
            refunded: Tickets::ZERO,
            seats: Some(seats.clone()),
        });
        let (region, fenced) = (region(of), "burnt".to_owned());
        self.apply(QuotaCommand::WriteOff { region, fenced, sales: sales.collect() })
    }

    fn begin_recovery(&mut self) {
        let incarnation = self.0.incarnation().following(7);
        self.apply(QuotaCommand::BeginRecovery { incarnation, regions: Vec::new() });
    }

    /// Registers in pages; returns the result and the number of requests.
    fn exchange(&mut self, registration: DatabaseRegistration) -> (RegisterResponse, usize) {
        let size_max_bytes = PAGE_SEATS_SIZE_MAX_BYTES + 1_000;
        let mut exchange = RegistrationExchange::new(registration, 1, 100);
        for requests in 1.. {
            let request = exchange.request().clone();
            assert!(serde_json::to_vec(&request).unwrap().len() < size_max_bytes);
            let seeds_after = request.seeds_after;
            let outcome = self.apply(request.into_command().unwrap());
            let response = RegisterResponse::new(outcome, seeds_after, 100);
            assert!(serde_json::to_vec(&response).unwrap().len() < size_max_bytes);
            if let Some(result) = exchange.receive(response) {
                return (result, requests);
            }
        }
        unreachable!()
    }
}

#[test]
fn a_grant_names_unallocated_seats_and_is_sent_with_its_slice_until_it_is_reported() {
    let mut issuer = Checked::new();
    issuer.grant("east", A, 1, Some(set("0")));
    for seats in [None, Some("0-1"), Some("1"), Some("1-3"), Some("5-6")] {
        let outcome = issuer.grant("east", A, 2, seats.map(set));
        assert_eq!(outcome, CommandIgnored::OtherSeats.into(), "{seats:?}");
    }
    issuer.grant("east", A, 2, Some(set("2-3")));

    let sent = |issuer: &Checked| {
        let slice =
            issuer.0.grant_update(&region("east"), |_| Tickets::ZERO).unwrap().slices.remove(0);
        (slice.accepted, slice.seats)
    };
    assert_eq!(sent(&issuer), (Some(Tickets::ZERO), Some(set("0,2-3"))));
    issuer.report("east", A);
    assert_eq!(sent(&issuer), (Some(Tickets::ZERO), None));
}

#[test]
fn a_return_of_other_seats_stops_the_pool() {
    for seats in [None, Some("2"), Some("0-1")] {
        let mut issuer = Checked::new();
        issuer.grant("east", A, 2, Some(set("0-1")));
        assert_eq!(issuer.accept("east", A, 1, seats.map(set)), CommandIgnored::Frozen.into());
        assert!(issuer.0.forgotten().unwrap().to_string().contains("Begin a recovery"));
        assert_eq!(issuer.grant("west", A, 1, Some(set("3"))), CommandIgnored::Frozen.into());
        assert_eq!(issuer.set_seats(&[(A, "0-2")]), refused(CommandRefused::Recovering));
    }
}

#[test]
fn only_unallocated_seats_move_and_no_two_tiers_share_one() {
    let mut issuer = Checked::new();
    issuer.grant("east", A, 1, Some(set("1")));
    let in_use = SeatsRefused::InUse { pool: id(A), seats: set("1") };
    let shared = SeatsRefused::Shared { pool: id(A), seats: set("3") };
    assert_eq!(issuer.set_seats(&[(A, "2-3"), (B, "0-1,5-7")]), refused(in_use));
    assert_eq!(issuer.set_seats(&[(B, "3,5-7")]), refused(shared.clone()));
    assert_eq!(issuer.create("demo/C", set("3-4")), refused(shared));
    assert_eq!(issuer.create(A, set("1-4")), refused(SeatsRefused::OtherSeats(id(A))));
    assert_eq!(issuer.set_seats(&[(A, "1"), (OTHER, "")]), refused(SeatsRefused::SeveralConcerts));
    let (pool, from, to) = (id(A), Tickets::from_u32(4), Tickets::from_u32(5));
    let by_total = issuer.apply(QuotaCommand::SetTotal { pool, from, to });
    assert_eq!(by_total, refused(SeatsRefused::TotalFollowsSeats));

    let moved = [(A, "0-1,9"), (B, "3,5-7")];
    assert_eq!(issuer.set_seats(&moved), CommandOutcome::Done);
    assert_eq!(issuer.set_seats(&moved), CommandOutcome::Unchanged);
    assert_eq!(issuer.seats(A).unallocated, set("0,9"));
    assert_eq!(issuer.0.pools()[&id(B)].total, Tickets::from_u32(4));
}

#[test]
fn a_database_registers_only_with_seats_of_its_slice() {
    let mut issuer = Checked::new();
    issuer.grant("east", A, 2, Some(set("0-1")));
    let foreign = RegistrationRefused::SeatsNotGranted { pool: id(A), seats: set("2") };
    assert_eq!(issuer.register("east", &[(A, set("1-2"))]), refused(foreign));
    for (owned, reason) in [
        (BTreeMap::new(), RegistrationRefused::OtherSeating(id(A))),
        ([(id(A), set("0"))].into(), RegistrationRefused::BrokenRow(id(A))),
    ] {
        let mut damaged = issuer.registration("east", Some(&[(A, set("0-1"))]));
        damaged.database.as_mut().unwrap().owned = owned;
        assert_eq!(issuer.apply(QuotaCommand::Register(damaged)), refused(reason));
    }
}

#[test]
fn a_write_off_keeps_the_named_seats_and_they_are_the_whole_seed() {
    let mut issuer = Checked::new();
    issuer.grant("east", A, 3, Some(set("0-2")));
    let (pool, sold) = (id(A), Tickets::from_u32(2));
    let too_few = WriteOffRefused::SeatCount { pool, sold, named: 1 };
    assert_eq!(issuer.write_off("east", &[(A, 2, set("1"))]), refused(too_few));
    let foreign = WriteOffRefused::SeatsNotOwned { pool, seats: set("3") };
    assert_eq!(issuer.write_off("east", &[(A, 2, set("2-3"))]), refused(foreign));
    issuer.write_off("east", &[(A, 2, set("1-2"))]);
    assert_eq!(issuer.seats(A).unallocated, set("0,3"));

    // The response is lost, and a grant is tried before the region asks again.
    let register = QuotaCommand::Register(issuer.registration("east", None));
    issuer.apply(register.clone());
    assert_eq!(issuer.grant("east", A, 1, Some(set("0"))), CommandIgnored::SeedNotReported.into());
    let CommandOutcome::Registered(accepted) = issuer.apply(register) else { panic!("refused") };
    assert_eq!(accepted.seed_seats, [(pool, set("1-2"))].into());
    issuer.report("east", A);
    assert_matches!(issuer.grant("east", A, 1, Some(set("0"))), CommandOutcome::Granted(_));
}

#[test]
fn a_recovery_waits_until_seats_that_moved_after_the_backup_are_moved_again() {
    let mut issuer = Checked::new();
    issuer.grant("west", A, 1, Some(set("3")));
    issuer.begin_recovery();
    assert_matches!(issuer.register("east", &[(B, set("3,5"))]), CommandOutcome::Registered(_));
    issuer.register("west", &[]);
    let outside = RecoveryRefused::SeatsOutsideTier { pool: id(B), seats: set("3") };
    assert_eq!(issuer.apply(QuotaCommand::FinishRecovery), refused(outside));

    assert_eq!(issuer.set_seats(&[(A, "0-2"), (B, "3,5-7")]), CommandOutcome::Done);
    assert_eq!(issuer.apply(QuotaCommand::FinishRecovery), CommandOutcome::Done);
    assert_eq!([A, B].map(|pool| issuer.seats(pool).unallocated.to_string()), ["0-2", "6-7"]);
}

#[test]
fn only_a_recovery_takes_the_seats_of_a_pool_away_and_only_without_a_grant() {
    let mut issuer = Checked::new();
    let without_seats = |pool| QuotaCommand::CreatePool {
        pool: id(pool),
        total: Tickets::from_u32(9),
        seats: None,
    };
    assert_eq!(issuer.apply(without_seats(B)), refused(SeatsRefused::OtherSeats(id(B))));

    issuer.begin_recovery();
    issuer.register("east", &[(A, set("0"))]);
    assert_eq!(issuer.apply(without_seats(A)), refused(SeatsRefused::OtherSeats(id(A))));
    assert_eq!(issuer.apply(without_seats(B)), CommandOutcome::Done);
    let shared = SeatsRefused::Shared { pool: id(A), seats: set("3") };
    assert_eq!(issuer.create(B, set("3-4")), refused(shared));
    assert_eq!(issuer.create(B, set("4")), CommandOutcome::Done);
    assert_eq!(issuer.seats(B).unallocated, set("4"));
}

#[test]
fn a_seat_in_two_slices_stops_its_concert_until_another_recovery() {
    for west_pool in [A, B] {
        let mut issuer = Checked::new();
        issuer.begin_recovery();
        issuer.register("east", &[(A, set("0-3"))]);
        issuer.register("west", &[(west_pool, set("1"))]);
        assert_eq!(issuer.apply(QuotaCommand::FinishRecovery), CommandOutcome::Done);
        issuer.create("demo/C", set("9"));
        let stopped = issuer.0.pools().values().map(|pool| pool.forgotten.is_some());
        assert_eq!(Vec::from_iter(stopped), [true, true, true, false]);
        let text = issuer.0.forgotten().unwrap().to_string();
        let start = format!("east, demo/A: west holds the seats 1 too, in {west_pool}");
        assert!(text.starts_with(&start), "{text}");

        issuer.begin_recovery();
        issuer.register("east", &[(A, set("0-3"))]);
        issuer.write_off("west", &[A, B, "demo/C", OTHER].map(|pool| (pool, 0, set(""))));
        assert_eq!(issuer.apply(QuotaCommand::FinishRecovery), CommandOutcome::Done);
        assert_eq!(issuer.0.forgotten(), None);
    }
}

#[test]
fn registrations_and_seeds_with_the_largest_sets_travel_in_pages() {
    let scattered: SeatSet = (0..SEAT_NUMBERS).step_by(2).collect();
    let (count, pools) = (SEAT_NUMBERS / 2, ["large-1/A", "large-2/A"]);
    let mut issuer = Checked::new();
    for pool in pools {
        issuer.create(pool, scattered.clone());
        issuer.grant("east", pool, count, Some(scattered.clone()));
    }
    let owned = pools.map(|pool| (pool, scattered.clone()));
    let (result, requests) = issuer.exchange(issuer.registration("east", Some(&owned)));
    assert_matches!(result, RegisterResponse::Registered(_));
    assert_eq!(requests, 2);

    issuer.write_off("east", &pools.map(|pool| (pool, count, scattered.clone())));
    let (result, requests) = issuer.exchange(issuer.registration("east", None));
    let RegisterResponse::Registered(accepted) = result else { panic!("not registered") };
    assert!(accepted.seed_seats == owned.map(|(pool, seats)| (id(pool), seats)).into());
    assert_eq!((accepted.seeds.len(), requests), (2, 2));
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn no_sequence_of_wrong_commands_breaks_an_invariant(
        steps in prop::collection::vec(
            (0..14_u8, any::<[bool; 2]>(), prop::collection::btree_set(0..8_u32, 0..3), 0..8_u32),
            0..120,
        ),
    ) {
        let mut issuer = Checked::new();
        for (kind, [is_east, is_a], seats, miscount) in steps {
            let (name, pool) = (if is_east { "east" } else { "west" }, if is_a { A } else { B });
            let count = seats.len() as u32 + u32::from(miscount == 0);
            let seats: SeatSet = seats.into_iter().collect();
            match kind {
                0..=3 => drop(issuer.grant(name, pool, count, Some(seats))),
                4 => drop(issuer.accept(name, pool, count, Some(seats))),
                5 => issuer.report(name, pool),
                6 => drop(issuer.set_seats(&[(pool, &seats.to_string())])),
                7 | 8 => drop(issuer.register(name, &[(pool, seats)])),
                9 => drop(issuer.apply(QuotaCommand::Register(issuer.registration(name, None)))),
                10 => drop(issuer.write_off(name, &[(pool, count, seats)])),
                11 => {
                    let sales = [(A, count, seats), (B, 0, set("")), (OTHER, 0, set(""))];
                    issuer.write_off(name, &sales);
                }
                12 if miscount < 3 => issuer.begin_recovery(),
                _ => drop(issuer.apply(QuotaCommand::FinishRecovery)),
            }
            prop_assert!(issuer.seats(A).all.is_disjoint(&issuer.seats(B).all));
        }
    }
}
