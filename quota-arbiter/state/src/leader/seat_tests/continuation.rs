//! A region continues on an older database while later buyers wait in the other one.

use arbiter_api::limits::CONTINUED_SLICE_KEPT_MS;
use quota_protocol::{DatabaseRegistration, RegionReport, SliceCounters, message::DatabaseState};

use super::*;

/// The time of all log entries.
const CONTINUED_AT_MS: u64 = DRAW_AT_MS - 3_600_000;

fn waiting(tickets: u32) -> QueueDemand {
    let head_quantities = vec![Tickets::from_u32(1); tickets as usize];
    QueueDemand { queued: Tickets::from_u32(tickets), head_quantities, ..QueueDemand::default() }
}

impl Cluster {
    /// A pool of twelve tickets. West had `had` of them, and continues on a backup without any.
    fn after_restore_of_west(has_seats: bool, had: &str) -> Self {
        let mut cluster = Self::new();
        let (all, had) = (seats("0-11"), seats(had));
        let (region, granted) = (cluster.id(WEST), Tickets::of_seats(&had));
        let epoch = cluster.state.issuer().current_registration(&region).epoch;
        let (pool, total) = (pool(), Tickets::of_seats(&all));
        cluster.apply(vec![
            QuotaCommand::CreatePool { pool, total, seats: has_seats.then_some(all) },
            QuotaCommand::GrantUpTo {
                region,
                epoch,
                pool,
                granted,
                seats: has_seats.then_some(had),
            },
        ]);
        cluster.deliver(WEST);
        cluster.demands[EAST] = waiting(12);

        // Without seats, the database books the forgotten grant as granted and returned.
        let identity = DatabaseIdentity { system: 2, timeline: 1, copy: 2 };
        let moved = if has_seats { Tickets::ZERO } else { granted };
        let row = SliceCounters { granted: moved, returned: moved, ..SliceCounters::ZERO };
        let rows = BTreeMap::from_iter((!has_seats).then_some((pool, row)));
        let registration = DatabaseRegistration {
            region,
            identity,
            incarnation: Incarnation::default(),
            epoch_as_read: epoch,
            database: Some(DatabaseState { epoch, rows, owned: BTreeMap::new() }),
        };
        let fenced = "its disk is destroyed".to_owned();
        cluster.order(1, OperatorCommand::Quota(QuotaCommand::Continue { fenced, registration }));
        cluster
    }

    /// Runs rounds at this time after the continuation. West reports all its tickets as free.
    fn plan_after(&mut self, passed_ms: u64) {
        for _ in 0..10 {
            self.now_ms += 1_000;
            self.report(EAST);
            self.report_free_tickets_of_west();
            let now = Timestamp::from_ms(CONTINUED_AT_MS + passed_ms);
            self.leader.plan_upcoming_sales(&self.state, now, self.now_ms);
            let commands = self.leader.round(&self.state, self.now_ms).entries.concat();
            self.apply(commands);
            self.deliver(EAST);
        }
    }

    fn report_free_tickets_of_west(&mut self) {
        let (issuer, region) = (self.state.issuer(), self.id(WEST));
        let (slice, current) =
            (issuer.slice(&region, &pool()), issuer.current_registration(&region));
        let counters = SliceCounters {
            granted: slice.granted,
            returned: slice.accepted,
            ..SliceCounters::ZERO
        };
        let demand = self.demands[WEST].clone();
        let pools =
            vec![PoolReport { pool: pool(), counters, demand, returning: None, taken: None }];
        let (incarnation, epoch) = (current.incarnation, current.epoch);
        self.leader.receive_report(self.now_ms, RegionReport { region, incarnation, epoch, pools });
    }

    /// The tickets of east and of west, and whether west is asked for some.
    fn stock(&self) -> (u64, u64, bool) {
        let [east, west] = [EAST, WEST].map(|at| self.state.issuer().slice(&self.id(at), &pool()));
        let is_asked = self.leader.requested_return(&self.id(WEST), &pool()) > west.accepted
            || self.leader.recall(&self.id(WEST), &pool()).is_some();
        ((east.granted - east.accepted).get(), (west.granted - west.accepted).get(), is_asked)
    }
}

#[test]
fn a_continued_region_keeps_its_former_tickets_for_two_minutes() {
    for (has_seats, had, east, west) in
        [(false, "0-11", 0, 12), (false, "0-4", 7, 5), (true, "0-11", 0, 12), (true, "3-7", 7, 5)]
    {
        let mut cluster = Cluster::after_restore_of_west(has_seats, had);
        cluster.plan_after(0);
        assert_eq!(cluster.stock(), (east, west, false), "{has_seats} {had}");
        let all = cluster.state.issuer().pools()[&pool()].seats.as_ref();
        let kept = all.map(|all| all.slice(&cluster.id(WEST)).clone());
        assert_eq!(kept, has_seats.then(|| seats(had)));

        // The first of its buyers returns, and the others have not polled yet.
        cluster.demands[WEST] = waiting(1);
        cluster.plan_after(CONTINUED_SLICE_KEPT_MS - 1);
        assert_eq!(cluster.stock(), (east, west, false), "{has_seats} {had}");

        cluster.demands[WEST] = QueueDemand::default();
        cluster.plan_after(CONTINUED_SLICE_KEPT_MS);
        assert_eq!(cluster.stock(), (east, west, true), "{has_seats} {had}");
    }
}

#[test]
fn the_next_leader_keeps_the_tickets_too() {
    let mut cluster = Cluster::after_restore_of_west(false, "0-11");
    cluster.leader.resign();
    cluster.leader.note_election(cluster.now_ms, 7);
    cluster.plan_after(5_000);
    assert_eq!(cluster.stock(), (0, 12, false));
}
