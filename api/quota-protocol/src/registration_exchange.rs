//! A region's side of a registration in messages of limited size: it sends its rows in pages, and
//! receives its seeds in pages.

use std::collections::{BTreeMap, VecDeque};

use common_api::SeatSet;

use crate::{
    counters::SliceCounters,
    ids::PoolId,
    message::{DatabaseRegistration, PagePosition},
    page_size::start_of_next_page,
    wire::{RegisterRequest, RegisterResponse},
};

/// The requests of one registration. After a failure, the region begins a new one.
#[derive(Debug)]
pub struct RegistrationExchange {
    request: RegisterRequest,
    later_requests: VecDeque<RegisterRequest>,
    seeds: BTreeMap<PoolId, SliceCounters>,
    seed_seats: BTreeMap<PoolId, SeatSet>,
}

impl RegistrationExchange {
    /// Divides a registration into pages of at most `rows_max` rows; of fewer if their seats take
    /// much space. `upload` must be random.
    pub fn new(registration: DatabaseRegistration, upload: u64, rows_max: usize) -> Self {
        let own = registration.database.clone();
        let (mut rows, mut owned) = own.map(|own| (own.rows, own.owned)).unwrap_or_default();
        let mut pages = Vec::new();
        while let Some(next) = start_of_next_page(&rows, &owned, rows_max) {
            let later = (rows.split_off(&next), owned.split_off(&next));
            pages.push(registration.with_rows(rows, owned));
            (rows, owned) = later;
        }
        pages.push(registration.with_rows(rows, owned));

        let count = pages.len();
        let pages = pages.into_iter().zip(0..).map(|(page, number)| RegisterRequest {
            page: Some(PagePosition { upload, number, is_last: number as usize + 1 == count }),
            ..RegisterRequest::new(page)
        });
        let mut later_requests = if count > 1 { pages.collect() } else { VecDeque::new() };
        let request = later_requests.pop_front().unwrap_or(RegisterRequest::new(registration));
        Self { request, later_requests, seeds: BTreeMap::new(), seed_seats: BTreeMap::new() }
    }

    /// The request to send next.
    pub fn request(&self) -> &RegisterRequest {
        &self.request
    }

    /// Takes the response to [`Self::request`]. Returns the result of the whole registration, or
    /// `None` if another request has to be sent.
    pub fn receive(&mut self, response: RegisterResponse) -> Option<RegisterResponse> {
        match response {
            RegisterResponse::NextPage => {
                let Some(next) = self.later_requests.pop_front() else {
                    return Some(RegisterResponse::ReadAgain);
                };
                self.request = next;
                None
            }
            RegisterResponse::MoreSeeds(seeds) => {
                self.seeds.extend(seeds);
                self.request.seeds_after = self.seeds.keys().next_back().copied();
                None
            }
            RegisterResponse::MoreSeedsWithSeats { seeds, seats } => {
                self.seed_seats.extend(seats);
                self.receive(RegisterResponse::MoreSeeds(seeds))
            }
            RegisterResponse::Registered(mut accepted) => {
                accepted.seed_seats.append(&mut self.seed_seats);
                accepted.seeds.append(&mut self.seeds);
                Some(RegisterResponse::Registered(accepted))
            }
            other => Some(other),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        CommandOutcome, DatabaseIdentity, Epoch, Incarnation, Issuer, QuotaCommand, RegionId,
        Tickets,
        command::{CommandIgnored, CountedSales, FloorUpdate},
        message::DatabaseState,
    };
    use std::assert_matches;

    const POOLS: usize = 5;
    const PAGE: usize = 2;

    fn east() -> RegionId {
        "east".parse().unwrap()
    }

    fn pool(number: usize) -> PoolId {
        format!("c{number}/A").parse().unwrap()
    }

    fn granted(tickets: u32) -> SliceCounters {
        SliceCounters { granted: Tickets::from_u32(tickets), ..SliceCounters::ZERO }
    }

    /// A database that no issuer has seen, with the same counters in each pool.
    fn database(issuer: &Issuer, counters: Option<SliceCounters>) -> DatabaseRegistration {
        let current = issuer.current_registration(&east());
        let rows = |counters| (0..POOLS).map(|number| (pool(number), counters)).collect();
        DatabaseRegistration {
            region: east(),
            identity: DatabaseIdentity { system: 1, timeline: 1, copy: current.epoch.get().into() },
            incarnation: current.incarnation,
            epoch_as_read: current.epoch,
            database: counters.map(|own| DatabaseState {
                epoch: Epoch::new(1),
                rows: rows(own),
                owned: Default::default(),
            }),
        }
    }

    fn raise_floor(issuer: &mut Issuer, pool: PoolId, counters: SliceCounters) {
        let updates = vec![FloorUpdate { region: east(), epoch: Epoch::new(1), pool, counters }];
        issuer.apply(&QuotaCommand::RaiseFloors { updates });
    }

    /// An issuer whose region has reported four tickets of each pool.
    fn issuer() -> Issuer {
        let (mut issuer, n) = (Issuer::default(), Tickets::from_u32);
        issuer.apply(&QuotaCommand::Register(database(&issuer, None)));
        for pool in (0..POOLS).map(pool) {
            let (region, epoch) = (east(), Epoch::new(1));
            issuer.apply(&QuotaCommand::CreatePool { pool, total: n(10), seats: None });
            issuer.apply(&QuotaCommand::GrantUpTo {
                region,
                epoch,
                pool,
                granted: n(4),
                seats: None,
            });
            raise_floor(&mut issuer, pool, granted(4));
        }
        issuer
    }

    fn begin_recovery(issuer: &mut Issuer) {
        let incarnation = Incarnation::default().following(7);
        issuer.apply(&QuotaCommand::BeginRecovery { incarnation, regions: vec![east()] });
    }

    fn pages(registration: DatabaseRegistration, upload: u64) -> Vec<QuotaCommand> {
        let exchange = RegistrationExchange::new(registration, upload, PAGE);
        let requests = [exchange.request].into_iter().chain(exchange.later_requests);
        requests.map(|request| request.into_command().unwrap()).collect()
    }

    /// Checks that pages have the result and the effect of a single message.
    fn register(mut issuer: Issuer, registration: DatabaseRegistration) -> RegisterResponse {
        let mut whole = issuer.clone();
        let outcome = whole.apply(&QuotaCommand::Register(registration.clone()));
        let mut exchange = RegistrationExchange::new(registration, 1, PAGE);
        let result = loop {
            let request = exchange.request().clone();
            assert!(request.register.database.iter().all(|own| own.rows.len() <= PAGE));
            let seeds_after = request.seeds_after;
            let outcome = issuer.apply(&request.into_command().unwrap());
            let response = RegisterResponse::new(outcome, seeds_after, PAGE);
            if let RegisterResponse::Registered(accepted) = &response {
                assert!(accepted.seeds.len() <= PAGE);
            }
            // The arbiters may restart from a snapshot between two pages.
            issuer = serde_json::from_str(&serde_json::to_string(&issuer).unwrap()).unwrap();
            if let Some(result) = exchange.receive(response) {
                break result;
            }
        };
        assert_eq!(result, RegisterResponse::new(outcome, None, usize::MAX));
        assert_eq!(issuer, whole);
        result
    }

    #[test]
    fn pages_have_the_effect_of_a_single_registration() {
        let mut restored = issuer();
        begin_recovery(&mut restored);
        for (issuer, tickets) in [(issuer(), 4), (restored, 6)] {
            let sound = database(&issuer, Some(granted(tickets)));
            let result = register(issuer.clone(), sound.clone());
            assert_matches!(result, RegisterResponse::Registered(_));
            let unknown = "c1/B".parse().unwrap();
            for (pool, tickets) in [(pool(0), 3), (pool(POOLS - 1), 3), (unknown, 1)] {
                let mut damaged = sound.clone();
                damaged.database.as_mut().unwrap().rows.insert(pool, granted(tickets));
                let result = register(issuer.clone(), damaged);
                assert_matches!(result, RegisterResponse::Refused(_), "{pool}: {result:?}");
            }
        }
    }

    #[test]
    fn seeds_arrive_in_pages() {
        let (mut issuer, sold, refunded) = (issuer(), Tickets::from_u32(1), Tickets::ZERO);
        let sales = (0..POOLS)
            .map(|n| CountedSales { pool: pool(n), sold, refunded, seats: None })
            .collect();
        issuer.apply(&QuotaCommand::WriteOff { region: east(), fenced: "burnt".into(), sales });
        let result = register(issuer.clone(), database(&issuer, None));
        let RegisterResponse::Registered(accepted) = result else { panic!("{result:?}") };
        assert_eq!(accepted.seeds.len(), POOLS);
    }

    #[test]
    fn pages_may_repeat_but_a_gap_or_a_page_of_another_read_registers_nothing() {
        let (mut issuer, missing) = (issuer(), CommandOutcome::from(CommandIgnored::PageMissing));
        let [first, second] = [1, 2].map(|id| pages(database(&issuer, Some(granted(4))), id));
        assert_eq!(issuer.apply(&first[1]), missing);
        assert_eq!(issuer.apply(&first[0]), CommandOutcome::Done);
        assert_eq!(issuer.apply(&first[2]), missing);
        assert_eq!(issuer.apply(&second[1]), missing);
        for number in [1, 1, 0] {
            assert_eq!(issuer.apply(&first[number]), CommandOutcome::Done);
        }
        assert_matches!(issuer.apply(&first[2]), CommandOutcome::Registered(_));
    }

    #[test]
    fn early_pages_are_judged_by_the_state_at_the_last_one() {
        let mut issuer = issuer();
        let earlier = pages(database(&issuer, Some(granted(4))), 1);
        issuer.apply(&earlier[0]);
        issuer.apply(&earlier[1]);
        let mut restored = issuer.clone();
        let held = SliceCounters { held_in: Tickets::from_u32(1), ..granted(4) };
        raise_floor(&mut issuer, pool(0), held);
        assert_matches!(issuer.apply(&earlier[2]), CommandOutcome::Refused(_));

        // Pages in a backup were read before the database knew of the recovery.
        begin_recovery(&mut restored);
        let later = pages(database(&restored, Some(granted(6))), 1);
        assert_eq!(restored.apply(&earlier[2]), CommandIgnored::OtherIncarnation.into());
        assert_eq!(restored.apply(&later[2]), CommandIgnored::PageMissing.into());
    }
}
