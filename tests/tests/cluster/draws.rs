//! Draws in three regions: the same winners despite crashes and cuts, and none from a region that
//! is skipped or written off.

use crate::archive_support::{OpsProgram, count, leftovers};
use crate::support::{
    buyers, crowd_size, join, start_buyers, start_cluster, verify_books, verify_sale,
};
use futures::future::join_all;
use harness::cluster::client::{AdminClient, fetch_json};
use harness::cluster::crowd_journal::read_records;
use harness::cluster::home::source_root;
use harness::cluster::read_secret;
use harness::{StateWait, TestCluster, TestClusterSpec};
use lab::test_sale::TestSale as _;
use load::LoadOptions;
use load::crowd_tally::BuyerOutcome;
use region_api::draw::{VerifiedDraw, time_of_round, verify_file};
use region_api::wire::{DrawState, DrawStatus};
use region_api::{ReservationId, Timestamp};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::time::{Duration, SystemTime, UNIX_EPOCH};
use tests::seats::{create_in_cluster, hall_with_rows, one_tier_definition};
use tests::unpaid_holds::LONG_HOLD_MS;
use tests::{wait_until, wait_within};

const EAST: usize = 0;
const WEST: usize = 1;
const SOUTH: usize = 2;
const ALL: [usize; 3] = [EAST, WEST, SOUTH];
/// Time for a step of a draw.
const STEP_MAX: Duration = Duration::from_mins(2);
/// The entry lasts until the test closes it.
const ENTRY_MS: u64 = 3_600_000;

/// A cluster with the concert `demo`, whose beacon is withheld.
struct DrawCluster {
    servers: TestCluster,
    /// As the regions have it while the entry is open.
    definition: Value,
}

fn now() -> Timestamp {
    Timestamp::from_ms(SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_millis() as u64)
}

impl DrawCluster {
    /// The entry is open from now on. Each of three tiers has `total` tickets.
    async fn start(total: u64, wait_ms: u64) -> Self {
        Self::start_postponed(total, wait_ms, 0).await
    }

    /// The same, but for the arbiters the entry opens later, so that they still accept other times.
    async fn start_postponed(total: u64, wait_ms: u64, later_ms: u64) -> Self {
        let servers = start_cluster(TestClusterSpec { arbiters: 1, ..Default::default() }).await;
        servers.withhold_beacon(true).await.unwrap();
        let (opens_at, price) = (now(), json!({"amount": 1000, "currency": "EUR"}));
        let tiers = ["A", "B", "C"].map(|it| json!({"tier": it, "price": price, "total": total}));
        let definition = json!({
            "sale_opens_at": opens_at, "hold_ms": LONG_HOLD_MS, "max_per_order": 2, "tiers": tiers,
            "draw": {"entry_opens_at": opens_at, "entry_closes_at": opens_at.plus_ms(ENTRY_MS),
                "wait_ms": wait_ms},
        });
        let mut postponed = definition.clone();
        postponed["sale_opens_at"] = json!(opens_at.plus_ms(later_ms));
        postponed["draw"]["entry_opens_at"] = json!(opens_at.plus_ms(later_ms));
        servers.create_concert("demo", postponed).await.unwrap();

        // A region may show the concert before it is registered, and runs no draw until then.
        for at in ALL {
            let sql = servers.sql(at).await.unwrap();
            let is_stocked = async || count(&sql, "quota WHERE granted > 0").await == 3;
            wait_until("the region has tickets", is_stocked).await;
            let open = "UPDATE concert SET draw = draw || $1::jsonb, version = version + 1,
                            sale_opens_at = ($1::jsonb ->> 'entry_opens_at')::timestamptz";
            sql.execute(open, &[&json!({"entry_opens_at": opens_at})]).await.unwrap();
            wait_until("the region runs the draw", async || count(&sql, "draw").await == 1).await;
        }
        let draw = Self { servers, definition };
        draw.wait_until_shown("entry_opens_at", json!(opens_at)).await;
        draw
    }

    /// Waits until the regions have stored so many entries together.
    async fn wait_for_entries(&self, entries: u64) {
        let mut databases = Vec::new();
        for at in ALL {
            databases.push(self.servers.sql(at).await.unwrap());
        }
        wait_within(STEP_MAX, "all entries are stored", async || {
            let counts = databases.iter().map(|sql| count(sql, "draw_entry"));
            join_all(counts).await.into_iter().sum::<i64>() >= entries as i64
        })
        .await;
    }

    /// Changes times of the draw in the regions' databases, which operators cannot do.
    async fn move_times(&self, times: Value) {
        let update = "UPDATE concert SET draw = draw || $1, version = version + 1";
        for at in ALL {
            self.servers.sql(at).await.unwrap().execute(update, &[&times]).await.unwrap();
        }
    }

    /// Returns the time of the close. The draw follows a second later.
    async fn close_entry(&self) -> Timestamp {
        let at = now().plus_ms(1);
        self.move_times(json!({"entry_closes_at": at, "draw_at": at.plus_ms(1_000)})).await;
        at
    }

    /// Closes the entry of a postponed draw at the arbiters too, which skip no region before that.
    async fn close_entry_everywhere(&self) {
        // The arbiters refuse a close in the past.
        let at = now().plus_ms(5_000);
        let mut definition = self.definition.clone();
        definition["draw"]["entry_closes_at"] = json!(at);
        definition["draw"]["draw_at"] = json!(at.plus_ms(1_000));
        self.servers.create_concert("demo", definition.clone()).await.unwrap();
        // A region may be cut off.
        self.move_times(definition["draw"].take()).await;
    }

    /// Simulated buyers stay away until the time of the draw that the shop shows.
    async fn show_draw_as_due(&self) {
        let draw_at = json!(now());
        self.move_times(json!({"draw_at": draw_at})).await;
        self.wait_until_shown("draw_at", draw_at).await;
    }

    async fn wait_until_shown(&self, field: &str, time: Value) {
        for region in &self.servers.regions {
            let url = format!("http://{}/v1/concerts/demo", region.node.public);
            wait_until("the shop shows the time", async || {
                let concert: Value = fetch_json(self.servers.http().get(&url)).await.unwrap();
                concert["draw"][field] == time
            })
            .await;
        }
    }

    fn get(&self, at: usize, path: &str) -> reqwest::RequestBuilder {
        let node = self.servers.regions[at].node.public;
        self.servers.http().get(format!("http://{node}/v1/draws/demo{path}"))
    }

    /// Waits until the draw fulfils a condition in a region.
    async fn wait_for(
        &self,
        at: usize,
        what: &str,
        is: impl Fn(&DrawStatus) -> bool,
    ) -> DrawStatus {
        let wait = StateWait::at_most(STEP_MAX).every_ms(100);
        loop {
            match fetch_json::<DrawStatus>(self.get(at, "")).await {
                Ok(status) if is(&status) => return status,
                seen => assert!(wait.pause().await, "{what}: {seen:#?}"),
            }
        }
    }

    async fn wait_for_state(&self, at: usize, state: DrawState) -> DrawStatus {
        self.wait_for(at, state.as_str(), |status| status.state == state).await
    }

    fn cut_off_south(&self) {
        self.servers.cut_region(SOUTH);
        for at in [EAST, WEST] {
            self.servers.cut_one_way(at, SOUTH);
            self.servers.cut_one_way(SOUTH, at);
        }
    }

    /// Checks that a region with the beacon is still in a state when `wait_ms` has long passed.
    async fn assert_stays(&self, at: usize, state: DrawState) {
        let seen = self.wait_for(at, state.as_str(), |it| it.beacon.is_some() && it.state >= state);
        let DrawStatus { as_of, settings, .. } = seen.await;
        let until = as_of.plus_ms(2 * settings.wait_ms + 2_000);
        assert_eq!(self.wait_for(at, "wait_ms passes", |it| it.as_of > until).await.state, state);
    }

    async fn skip_south(&self) {
        let ops = OpsProgram::of(&self.servers.cluster_file());
        ops.refused("draw skip demo south", "--yes").await;
        ops.text("draw skip demo south --yes").await;
    }

    async fn start_again(&mut self, at: usize) {
        self.servers.restart_node(at).unwrap();
        self.servers.wait_until_ready().await.unwrap();
    }

    async fn crash(&mut self, at: usize) {
        self.servers.regions[at].node.kill();
        self.start_again(at).await;
    }

    /// The public file of a region. Two independent verifiers must find the same winners in it.
    async fn file(&self, at: usize) -> (String, VerifiedDraw) {
        let answer = self.get(at, "/file").send().await.unwrap().error_for_status().unwrap();
        let text = answer.text().await.unwrap();
        let verified = verify_file(&text, &self.servers.beacon_key().unwrap()).unwrap();

        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, &text).unwrap();
        let mut python = tokio::process::Command::new("python3");
        python.arg(source_root().join("tests/tests/verify_draw.py")).arg(file.path());
        let output = python.output().await.unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        let winners = verified.outcome.winners.iter().map(ToString::to_string);
        assert!(String::from_utf8(output.stdout).unwrap().lines().eq(winners));
        (text, verified)
    }

    /// Every hold so far as the line of a winner, and the time of the last one.
    async fn holds(&self) -> (BTreeSet<String>, u64) {
        let select = "
            SELECT concat_ws(' ', (SELECT region FROM region), 'demo', entry, name, tickets),
                   (extract(epoch FROM at) * 1000)::bigint
            FROM ledger JOIN tier USING (concert_id, tier) WHERE kind = 'hold'";
        let mut rows = Vec::new();
        for at in ALL {
            rows.extend(self.servers.sql(at).await.unwrap().query(select, &[]).await.unwrap());
        }
        let last_ms = rows.iter().map(|row| row.get::<_, i64>(1)).max().unwrap();
        (rows.iter().map(|row| row.get(0)).collect(), last_ms as u64)
    }

    async fn assert_books_are_correct(&self) -> Vec<String> {
        let verdict = self.servers.verify().await.unwrap();
        assert!(verdict.ok, "{:#?}", verdict.problems);
        verdict.not_proven
    }
}

/// Sends entrants who do not wait for the result, and kills the node of east meanwhile. Empties
/// the Redis of east when all are copied. Returns the region and entry of each.
async fn enter_despite_crash(draw: &mut DrawCluster, entrants: u64) -> BTreeSet<(String, u64)> {
    let over = Duration::from_millis(2_000 + 2 * entrants);
    let options = LoadOptions {
        spread: Some("east=90,west=5,south=5".to_owned()),
        cancel: 0.0,
        // Each entrant polls once and leaves.
        until: over + STEP_MAX,
        poll_every: Some(over + STEP_MAX),
        ..buyers("demo", entrants, over)
    };
    let crowd = start_buyers(&draw.servers, &options);
    draw.wait_for(EAST, "the first entries", |status| status.entries > 0).await;
    draw.crash(EAST).await;
    let done = crowd.await.unwrap();
    assert_eq!(
        done.crowd.tally.count(BuyerOutcome::Waiting),
        entrants,
        "{:?}",
        done.crowd.tally.problems()
    );

    let records = read_records(&done.record).unwrap();
    let ids = records.iter().map(|it| ReservationId::parse_unverified(it.reservation()).unwrap());
    let entries = ids.map(|id| (id.region.to_string(), id.entry.to_i64() as u64)).collect();
    draw.wait_for_entries(entrants).await;
    let mut ids = records.iter().map(|record| record.reservation());
    let id = ids.find(|id| ReservationId::parse_unverified(id).unwrap().region.as_str() == "east");
    let admin = AdminClient::of(&draw.servers.cluster_file().regions[EAST]).unwrap();
    let path = format!("/v1/reservations/{}/history", id.unwrap());
    let history = admin.get::<Value>(&path).await.unwrap().to_string();
    assert!(history.contains("entered the draw demo, and waits for the result"), "{history}");

    let mut redis = draw.servers.regions[EAST].redis.connect().await.unwrap();
    let () = redis::cmd("FLUSHALL").arg("SYNC").query_async(&mut redis).await.unwrap();
    entries
}

/// `BOXOFFICE_TEST_BUYERS` sets the number of entrants.
#[tokio::test(flavor = "multi_thread")]
async fn the_first_holds_are_the_winners_of_one_file_despite_a_crash_in_each_step() {
    let entrants = crowd_size(200) as u64;
    let total = (entrants * 3 / 100).max(12);
    let mut draw = DrawCluster::start(total, 600_000).await;
    // The lock keeps south from sealing.
    let south = draw.servers.sql(SOUTH).await.unwrap();
    south.batch_execute("BEGIN; LOCK draw_list IN SHARE MODE").await.unwrap();
    let entries = enter_despite_crash(&mut draw, entrants).await;
    let closes_at = draw.close_entry().await;

    draw.wait_for_state(SOUTH, DrawState::Closed).await;
    draw.servers.regions[SOUTH].node.kill();
    south.batch_execute("ROLLBACK").await.unwrap();
    draw.start_again(SOUTH).await;
    draw.wait_for_state(WEST, DrawState::Sealed).await;
    draw.crash(WEST).await;
    let is_due = |it: &DrawStatus| it.seals.len() == 3 && it.as_of >= time_of_round(it.round);
    let sealed = draw.wait_for(EAST, "all lists, and the time of the round", is_due).await;

    // Without the arbiters, east has too few tickets for its winners, and stays in this step.
    draw.servers.cut_region(EAST);
    let beacon_at = now();
    draw.servers.withhold_beacon(false).await.unwrap();
    draw.wait_for_state(EAST, DrawState::Drawn).await;
    draw.servers.regions[EAST].node.kill();
    draw.servers.partition_proxy.heal();
    draw.start_again(EAST).await;
    for at in ALL {
        draw.wait_for_state(at, DrawState::Done).await;
    }
    draw.crash(EAST).await;

    let (text, VerifiedDraw { file, outcome, .. }) = draw.file(EAST).await;
    assert!(text == draw.file(WEST).await.0 && text == draw.file(SOUTH).await.0);
    let listed = file.lists.iter().flat_map(|list| {
        let entry = |line: &str| line.split(' ').nth(2).unwrap().parse().unwrap();
        list.lines().lines().map(move |line| (list.region().to_string(), entry(line)))
    });
    assert!(listed.collect::<BTreeSet<_>>() == entries, "the lists differ from the entries");
    let (holds, last_hold_ms) = draw.holds().await;
    assert_eq!(holds, outcome.winners.iter().map(ToString::to_string).collect());
    let in_east = outcome.winners.iter().filter(|winner| winner.region.as_str() == "east");
    let in_east: u64 = in_east.map(|winner| u64::from(winner.tickets)).sum();
    assert!(2 * in_east > 3 * total, "east has got only {in_east} tickets");
    let verdict = verify_books(&draw.servers).await;
    assert_eq!((verdict.looked_at.accepted, verdict.winners_without_hold), (entrants, vec![]));

    let sealed_ms = sealed.seals[0].sealed_at.ms() - closes_at.ms();
    eprintln!(
        "{} entries, {} winners: east sealed {sealed_ms} ms after the close; the last winner had \
         a hold {} ms after the beacon, with a restart of east",
        entries.len(),
        holds.len(),
        last_hold_ms - beacon_at.ms()
    );
    winners_of_all_regions_share_the_rows(&draw.servers).await;
}

/// A second draw, whose parties ask for more seats than the hall has.
async fn winners_of_all_regions_share_the_rows(servers: &TestCluster) {
    let (map, opens_at) = (hall_with_rows(&[7, 7, 11, 5, 15]), now());
    let mut concert = one_tier_definition(&map);
    concert["draw"] = json!({"entry_opens_at": opens_at,
        "entry_closes_at": opens_at.plus_ms(ENTRY_MS), "wait_ms": 600_000});
    (concert["sale_opens_at"], concert["hold_ms"]) = (json!(opens_at), json!(LONG_HOLD_MS));
    (concert["max_per_order"], concert["max_per_person"]) = (json!(9), json!(9));
    create_in_cluster(servers, "hall", &map, concert).await;
    let mut databases = Vec::new();
    for (at, parties) in ALL.into_iter().zip([[4, 4, 9, 1], [3, 6, 4, 2], [5, 4, 7, 3]]) {
        for quantity in parties {
            join(servers, at, "hall", "A", quantity).await;
        }
        databases.push(servers.sql(at).await.unwrap());
    }

    let times = json!({"entry_closes_at": now().plus_ms(1), "draw_at": now().plus_ms(1_000)});
    let close = "UPDATE concert SET draw = draw || $1, version = version + 1
                 WHERE concert = 'hall'";
    for sql in &databases {
        sql.execute(close, &[&times]).await.unwrap();
    }
    let mut seated = 0;
    for sql in &databases {
        let is_done = async || count(sql, "draw WHERE state = 'done'").await == 2;
        wait_within(STEP_MAX, "the draw with seats is done", is_done).await;
        let on_won_seats = "draw_place p JOIN reservation r USING (concert_id, entry)
            WHERE p.region = (SELECT region FROM region) AND r.first_seat = p.won_seat";
        seated += count(sql, on_won_seats).await;
    }
    let winners = count(&databases[EAST], "draw_place WHERE draw = 'hall' AND tier = 0").await;
    assert!(winners > 5 && seated == winners, "{seated} of {winners} winners are seated");
    let proven = verify_books(servers).await.proven.join("\n");
    assert!(proven.contains("the draw hall passed over no entrant"), "{proven}");
}

/// Gives a region the withheld beacon, as `ops draw beacon` does.
async fn supply_beacon(draw: &DrawCluster, at: usize, round: u64) {
    let cluster = draw.servers.cluster_file();
    let sandbox = cluster.sandbox.as_ref().unwrap();
    let request = draw.servers.http().get(format!("{}/control/beacon/{round}", sandbox.url));
    let token = read_secret(&sandbox.control_token_file).unwrap();
    let beacon: Value = fetch_json(request.bearer_auth(token)).await.unwrap();
    let admin = AdminClient::of(&cluster.regions[at]).unwrap();
    let _: Value = admin.put("/v1/draws/demo/beacon", &beacon).await.unwrap();
}

/// The archive has the public file beside it, and nothing of the draw stays in a region.
async fn archive_keeps_the_draw(draw: &DrawCluster, files: BTreeSet<String>) {
    let ops = OpsProgram::of(&draw.servers.cluster_file());
    let sql = draw.servers.sql(EAST).await.unwrap();
    let user = sql.query_one("SELECT user_hash::text FROM draw_entry LIMIT 1", &[]).await.unwrap();
    let user: String = user.get(0);
    let admin = AdminClient::of(&draw.servers.cluster_file().regions[EAST]).unwrap();
    let export: Value = admin.post("/v1/people/export", &json!({"users": [user]})).await.unwrap();
    assert_eq!(export["draw_entries"][0]["concert"], "demo", "{export}");

    ops.text("concert close demo").await;
    ops.text("concert settle demo").await;
    assert_eq!(ops.json("concert archive demo --into books --yes").await["deleted"], true);
    let archive = std::fs::read_to_string(ops.path("books/demo.archive")).unwrap();
    assert!(archive.contains("\"draw_entries\"") && !archive.contains(&user));
    let verify = "verify --archive books/demo.archive";
    let names: Vec<String> =
        serde_json::from_value(ops.json(verify).await["draw_files"].clone()).unwrap();
    let paths = Vec::from_iter(names.iter().map(|name| ops.path("books").join(name)));
    let kept = paths.iter().map(|path| std::fs::read_to_string(path).unwrap());
    assert_eq!(kept.collect::<BTreeSet<_>>(), files);
    std::fs::write(&paths[0], "another file").unwrap();
    ops.refused(verify, "the books are wrong").await;
    std::fs::remove_file(&paths[0]).unwrap();
    assert!(ops.text(verify).await.contains("is not beside the archive"));

    wait_until("the draw is deleted", async || count(&sql, "draw").await == 0).await;
    assert_eq!(count(&sql, "draw_block").await + count(&sql, "draw_list").await, 0);
    let mut left = leftovers(&sql, &draw.servers.regions[EAST].redis).await;
    // East has revenue only if the draw gave it a winner.
    left.retain(|table| table != "revenue");
    assert_eq!(left, ["archived_payment", "concert"]);
    assert_eq!(draw.get(EAST, "").send().await.unwrap().status(), 404);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_draw_waits_for_a_cut_region_until_it_is_skipped_and_that_region_follows() {
    let (entrants, wait_ms) = (crowd_size(60) as u64, 2_000);
    let draw = DrawCluster::start_postponed((entrants / 10).max(6), wait_ms, ENTRY_MS / 2).await;
    draw.show_draw_as_due().await;
    draw.cut_off_south();
    let options = buyers("demo", entrants, Duration::from_millis(1_000 + 2 * entrants));
    let options = LoadOptions { lapse: 0.0, until: options.over + 3 * STEP_MAX, ..options };
    let crowd = start_buyers(&draw.servers, &options);
    draw.wait_for_entries(entrants).await;
    draw.assert_books_are_correct().await;
    draw.close_entry_everywhere().await;

    let mut round = 0;
    for (at, lists) in [(EAST, 2), (WEST, 2), (SOUTH, 1)] {
        let is_late = |it: &DrawStatus| it.as_of > time_of_round(it.round).plus_ms(wait_ms);
        let late = draw.wait_for(at, "the wait ends", |it| it.seals.len() == lists && is_late(it));
        let late = late.await;
        assert_eq!((late.state, late.beacon), (DrawState::Sealed, None));
        round = late.round;
    }
    supply_beacon(&draw, EAST, round).await;
    supply_beacon(&draw, SOUTH, round).await;
    // West gets the beacon from east.
    join_all(ALL.map(|at| draw.assert_stays(at, DrawState::Sealed))).await;

    draw.skip_south().await;
    for at in [EAST, WEST] {
        draw.wait_for_state(at, DrawState::Done).await;
    }
    draw.wait_for_state(SOUTH, DrawState::Sealed).await;
    draw.servers.partition_proxy.heal();
    let skipped = draw.wait_for_state(SOUTH, DrawState::Done).await.skipped;

    let (east, VerifiedDraw { file, outcome, .. }) = draw.file(EAST).await;
    assert!(east == draw.file(WEST).await.0 && east == draw.file(SOUTH).await.0, "{east}");
    assert!(east.contains("\nskipped south ") && file.skipped == skipped, "{east}");
    assert!(outcome.winners.iter().all(|winner| winner.region.as_str() != "south"));
    let south = draw.servers.sql(SOUTH).await.unwrap();
    assert!(count(&south, "draw_place WHERE region = 'south' AND tier IS NULL").await > 0);
    let not_proven = draw.assert_books_are_correct().await.join("\n");
    assert!(not_proven.contains("east drew without the lists of south"), "{not_proven}");
    assert!(!not_proven.contains("different winners"), "{not_proven}");

    let (report, verdict) = verify_sale(&draw.servers, &crowd.await.unwrap(), entrants).await;
    assert!(report.sold > 0 && report.rejected > 0 && report.waiting == 0, "{report:?}");
    assert_eq!(verdict.looked_at.accepted, entrants);
    archive_keeps_the_draw(&draw, [east].into()).await;
}

/// South has all winners, and the other regions have most of their tickets.
#[tokio::test(flavor = "multi_thread")]
async fn tickets_are_kept_for_the_winners_of_a_silent_region_until_it_is_skipped() {
    let draw = DrawCluster::start_postponed(6, 1_000, ENTRY_MS / 2).await;
    let mut entrants = Vec::new();
    for _ in 0..3 {
        entrants.push(join(&draw.servers, SOUTH, "demo", "A", 2).await);
    }
    draw.wait_for_entries(3).await;
    draw.close_entry_everywhere().await;
    let is_due = |it: &DrawStatus| it.seals.len() == 3 && it.as_of >= time_of_round(it.round);
    let sealed = join_all(ALL.map(|at| draw.wait_for(at, "all lists", is_due))).await;
    draw.cut_off_south();
    supply_beacon(&draw, EAST, sealed[EAST].round).await;
    draw.assert_stays(EAST, DrawState::Drawn).await;

    draw.skip_south().await;
    draw.wait_for_state(EAST, DrawState::Done).await;
    let sql = draw.servers.sql(EAST).await.unwrap();
    join(&draw.servers, EAST, "demo", "A", 2).await;
    wait_until("a later buyer has a hold", async || count(&sql, "reservation").await == 1).await;
    draw.servers.partition_proxy.heal();
    draw.wait_for_state(SOUTH, DrawState::Done).await;
    wait_until("only two winners are served", async || draw.holds().await.0.len() == 3).await;

    let mut results = Vec::new();
    for (buyer, id) in &entrants {
        let path = format!("/v1/reservations/{id}/draw");
        let receipt = buyer.call("GET", &path, &Value::Null).await.json();
        results.push(receipt["result"].as_str().unwrap().to_owned());
    }
    results.sort();
    assert_eq!(results, ["reserve", "won", "won"]);
    assert_eq!(draw.file(SOUTH).await.0, draw.file(EAST).await.0);
}

#[tokio::test(flavor = "multi_thread")]
async fn nobody_waits_for_the_list_of_a_region_that_is_written_off() {
    let mut draw = DrawCluster::start(6, 600_000).await;
    // The winners in east need all tickets of the tier, also those of south.
    for at in [EAST, EAST, EAST, SOUTH] {
        join(&draw.servers, at, "demo", "A", 2).await;
    }
    draw.wait_for_entries(4).await;
    draw.servers.regions[SOUTH].node.kill();
    draw.close_entry().await;
    draw.servers.withhold_beacon(false).await.unwrap();
    let lacks_south = |it: &DrawStatus| it.seals.len() == 2 && it.beacon.is_some();
    let waiting = draw.wait_for(EAST, "two lists and the beacon", lacks_south).await;
    assert_eq!(waiting.state, DrawState::Sealed);

    let sold = "--sold demo/A=0 --sold demo/B=0 --sold demo/C=0";
    let ops = OpsProgram::of(&draw.servers.cluster_file());
    ops.text(&format!("region write-off south --yes --fenced wiped {sold}")).await;
    for at in [EAST, WEST] {
        draw.wait_for_state(at, DrawState::Done).await;
    }
    let (text, VerifiedDraw { outcome, .. }) = draw.file(EAST).await;
    assert!(text.contains("\nmissing south\n") && text == draw.file(WEST).await.0, "{text}");
    assert_eq!(outcome.winners.len(), 3);
    assert_eq!(draw.holds().await.0, outcome.winners.iter().map(ToString::to_string).collect());
}
