//! Accounts that are signed in at three regions and buy in all of them at the same moment, some of
//! them with a shared identity document. While regions restart and cannot reach each other for some
//! seconds, nobody exceeds the limit. During a long cut, a buyer may get a full limit on each side;
//! `verify` lists them, and an operator refunds the excess.
//!
//! `verify` fails if somebody exceeds a limit although all regions have answered.

use crate::support::{
    concert_definition, crowd_size, run_ops_json, start_cluster, verify_books_except,
    wait_until_stocked,
};
use futures::StreamExt as _;
use futures::future::join_all;
use futures::stream;
use harness::{StateWait, TestCluster, TestClusterSpec};
use region_api::session::Subject;
use region_api::{Session, UserId};
use reqwest::Method;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};
use test_size::small_or_full;
use uuid::Uuid;

pub(crate) const EAST: usize = 0;
pub(crate) const WEST: usize = 1;
pub(crate) const SOUTH: usize = 2;
const LIMIT: u64 = 4;
/// Least number of accounts that buy at the same time. A large crowd has more.
const AT_ONCE: usize = 100;
/// Shorter than the time after which tickets are held without a region's answer.
const SHORT_CUT: Duration = Duration::from_secs(4);

/// An account that is signed in at every region.
pub(crate) struct Account {
    http: reqwest::Client,
    concert: String,
    /// Number of the identity document, where the concert asks for one.
    document: Option<usize>,
    pub(crate) code: Option<String>,
    /// Base URL of each region, and the session that began there.
    regions: Vec<(String, String)>,
}

impl Account {
    pub(crate) fn sign_in(test_cluster: &TestCluster, concert: &str, number: usize) -> Self {
        let now_ms = SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_millis() as u64;
        let user = UserId::Subject(Subject::new(&format!("{concert}-{number}")).unwrap());
        let regions = test_cluster.regions.iter().map(|region| {
            let session = Session::begin(user.clone(), false, region.region.clone(), now_ms);
            (
                format!("http://{}", region.node.public),
                session.sign(&test_cluster.ring(&region.region).unwrap()),
            )
        });
        let http = test_cluster.http().clone();
        Self {
            http,
            concert: concert.to_owned(),
            document: None,
            code: None,
            regions: regions.collect(),
        }
    }

    /// Repeats a request until the region answers.
    async fn call(&self, at: usize, method: Method, path: &str, body: &Value) -> (u16, Value) {
        let (url, session) = &self.regions[at];
        let wait = StateWait::seconds(60).every_ms(700);
        loop {
            let request = self.http.request(method.clone(), format!("{url}{path}"));
            let answer = match request.bearer_auth(session).json(body).send().await {
                Ok(answer) => (answer.status().as_u16(), answer.json().await.unwrap_or_default()),
                Err(_) => (0, Value::Null),
            };
            if !matches!(answer.0, 0 | 429 | 503) {
                return answer;
            }
            assert!(wait.pause().await, "{path}: {answer:?}");
        }
    }

    /// Asks for tickets in one region, and takes what is offered. Returns the number of tickets.
    pub(crate) async fn buy(&self, at: usize, quantity: u64) -> u64 {
        let path = format!("/v1/concerts/{}/reservations", self.concert);
        let document = self.document.map(|number| format!("document-{number}"));
        let wish = json!({ "request_id": Uuid::new_v4(), "quantity": quantity, "tiers": ["A"],
                           "identity": document, "code": self.code });
        let (_, mut seen) = self.call(at, Method::POST, &path, &wish).await;
        let Some(reservation) = seen["reservation"].as_str().map(str::to_owned) else {
            let is_code_used_up = self.code.is_some() && seen["code"] == "sold_out";
            assert!(is_code_used_up || seen["code"] == "limit_exceeded", "{seen}");
            return 0;
        };
        let path = format!("/v1/reservations/{reservation}");
        let begun = Instant::now();
        loop {
            match seen["status"].as_str() {
                Some("queued") => {
                    let pause_ms = seen["poll_after_ms"].as_u64().unwrap_or(1_000).max(600);
                    tokio::time::sleep(Duration::from_millis(pause_ms)).await;
                }
                Some("held") => {
                    // The tickets cost nothing, so this buys them.
                    let payment = format!("{path}/payment");
                    let (status, answer) = self.call(at, Method::POST, &payment, &json!({})).await;
                    assert!(status < 400 || status == 409, "{status} {answer}");
                }
                Some("sold") => return seen["quantity"].as_u64().unwrap(),
                // The account has tickets in another region.
                Some("rejected" | "cancelled") => return 0,
                _ => panic!("{seen}"),
            }
            assert!(begun.elapsed() < Duration::from_secs(90), "{seen}");
            seen = self.call(at, Method::GET, &path, &Value::Null).await.1;
        }
    }

    /// Asks for tickets in several regions at the same moment.
    async fn buy_in(&self, regions: &[usize], quantity: u64) -> u64 {
        join_all(regions.iter().map(|at| self.buy(*at, quantity))).await.into_iter().sum()
    }
}

async fn create_free_concert(
    test_cluster: &TestCluster,
    concert: &str,
    accounts: usize,
    max_per_identity: Option<u64>,
) {
    let mut definition = concert_definition(accounts as u64 * 2 * LIMIT);
    for tier in definition["tiers"].as_array_mut().unwrap() {
        tier["price"]["amount"] = json!(0);
    }
    definition["hold_ms"] = json!(600_000);
    definition["max_per_person"] = json!(LIMIT);
    definition["max_per_identity"] = json!(max_per_identity);
    test_cluster.create_concert(concert, definition).await.unwrap();
    wait_until_stocked(test_cluster, concert).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn accounts_in_three_regions_never_exceed_their_limit_unless_a_cut_is_long() {
    let test_cluster = &mut start_cluster(TestClusterSpec::default()).await;
    let mut bought =
        buy_during_short_faults(test_cluster, crowd_size(small_or_full(64, 200))).await;
    assert!(bought.iter().all(|bought| *bought >= LIMIT), "everybody gets the limit: {bought:?}");
    run_ops_json(test_cluster, &["keys", "add", "person"]).await;
    run_ops_json(test_cluster, &["keys", "activate", "person", "2"]).await;
    bought.extend(buy_during_long_cut(test_cluster, 30).await);
    let over_limit = bought.iter().filter(|bought| **bought > LIMIT).count();
    assert!(over_limit > 0 && bought.iter().all(|bought| *bought <= 3 * LIMIT), "{bought:?}");
    let listed = vec!["held while a region did not answer"; over_limit];
    verify_books_except(test_cluster, &listed).await;
    let refund = ["concert", "excess", "long", "--refund", "--yes"];
    let refunded = run_ops_json(test_cluster, &refund).await["refunded"].as_u64().unwrap();
    assert!(refunded >= over_limit as u64, "{refunded} orders of {over_limit} buyers");
    verify_books_except(test_cluster, &[]).await;
    assert_only_the_later_concert_has_the_new_key(test_cluster).await;
}

/// Their batches share announcements and messages, and are more than the allocator has slots.
#[tokio::test(flavor = "multi_thread")]
async fn limits_apply_in_each_of_many_small_sales_that_are_decided_together() {
    let test_cluster = &start_cluster(TestClusterSpec::default()).await;
    let concerts: Vec<String> = (0..12).map(|number| format!("small-{number}")).collect();
    join_all(concerts.iter().map(|name| create_free_concert(test_cluster, name, 100, None))).await;
    let buy = async |concert: &String| {
        let account = Account::sign_in(test_cluster, concert, 0);
        account.buy_in(&[EAST, WEST, SOUTH], LIMIT).await
    };
    assert_eq!(join_all(concerts.iter().map(buy)).await, [LIMIT; 12]);
    crate::code_limits::use_up_a_shared_code(test_cluster).await;
    crate::code_limits::share_codes(test_cluster).await;
    verify_books_except(test_cluster, &[]).await;
}

async fn assert_only_the_later_concert_has_the_new_key(test_cluster: &TestCluster) {
    let keys = "SELECT array_agg(concert || ' ' || hash_key ORDER BY concert) FROM concert";
    for at in [EAST, WEST, SOUTH] {
        let row = test_cluster.sql(at).await.unwrap().query_one(keys, &[]).await.unwrap();
        assert_eq!(row.get::<_, Vec<String>>(0), ["long 2", "shared 1", "short 1"]);
    }
    let has_the_limit = Account::sign_in(test_cluster, "short", 0);
    assert_eq!(has_the_limit.buy(SOUTH, 1).await, 0);
}

/// Each account first asks for less than the limit, then for the rest. Returns what they got. Half
/// as many further accounts share identity documents in pairs.
async fn buy_during_short_faults(test_cluster: &mut TestCluster, count: usize) -> Vec<u64> {
    create_free_concert(test_cluster, "short", count, None).await;
    create_free_concert(test_cluster, "shared", count / 2, Some(LIMIT)).await;
    let alone = (0..count).map(|number| Account::sign_in(test_cluster, "short", number));
    let sharing = (0..count / 2).map(|number| Account {
        document: Some(number / 2),
        ..Account::sign_in(test_cluster, "shared", number)
    });
    let accounts = sharing.chain(alone).collect::<Vec<_>>();
    let crowd = tokio::spawn(async move {
        let buy = |account: Account| async move {
            let all = [EAST, WEST, SOUTH];
            let bought = account.buy_in(&all, LIMIT - 1).await + account.buy_in(&all, 1).await;
            (account.document, bought)
        };
        stream::iter(accounts)
            .map(buy)
            .buffer_unordered(AT_ONCE.max(count / 8))
            .collect::<Vec<_>>()
            .await
    });
    while !crowd.is_finished() {
        test_cluster.cut_one_way(WEST, EAST);
        tokio::time::sleep(SHORT_CUT).await;
        test_cluster.partition_proxy.heal();
        test_cluster.regions[SOUTH].node.kill();
        test_cluster.restart_node(SOUTH).unwrap();
        test_cluster.wait_until_ready().await.unwrap();
        tokio::time::sleep(SHORT_CUT).await;
    }
    let (sharing, alone): (Vec<_>, Vec<_>) =
        crowd.await.unwrap().into_iter().partition(|(document, _)| document.is_some());
    let mut of_documents: BTreeMap<Option<usize>, u64> = BTreeMap::new();
    for (document, bought) in sharing {
        *of_documents.entry(document).or_default() += bought;
    }
    let within_limit = |bought: &u64| (1..=LIMIT).contains(bought);
    assert!(of_documents.values().all(within_limit), "for each document: {of_documents:?}");
    alone.into_iter().map(|(_, bought)| bought).collect()
}

async fn buy_during_long_cut(test_cluster: &TestCluster, count: usize) -> Vec<u64> {
    create_free_concert(test_cluster, "long", count, None).await;
    test_cluster.cut_one_way(EAST, WEST);
    test_cluster.cut_one_way(WEST, EAST);
    let accounts = (0..count).map(|number| Account::sign_in(test_cluster, "long", number));
    let accounts = accounts.collect::<Vec<_>>();
    let bought = join_all(accounts.iter().map(|account| account.buy_in(&[EAST, WEST], LIMIT)));
    let bought = bought.await;
    test_cluster.partition_proxy.heal();
    bought
}
