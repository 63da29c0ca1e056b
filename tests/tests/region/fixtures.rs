//! Starts a region for a test, calls it, and reads what it has stored.

use harness::cluster::home::ClusterHome;
use harness::{TestRegion, TestRegionSpec, program};
use region_api::keys::KeyRing;
use region_api::{RegionName, Session, UserId};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::time::{SystemTime, UNIX_EPOCH};
use tests::raw_http::call;
use tests::wait_until;

/// Starts a region of one node with the concert `demo`: this number of tickets in tier A, 100 in
/// tier B.
pub(crate) async fn region(tickets: u32) -> TestRegion {
    region_with_spec(TestRegionSpec::default(), tickets, json!({})).await
}

/// Like [`region`], with a specification of its nodes and more fields of the concert.
pub(crate) async fn region_with_spec(
    spec: TestRegionSpec,
    tickets: u32,
    concert: Value,
) -> TestRegion {
    let test_region = TestRegion::start(spec).await.unwrap();
    test_region.create_concert("demo", definition(tickets, concert)).await.unwrap();
    test_region
}

/// The definition of the concert `demo`. `more` overrides its fields.
pub(crate) fn definition(tickets: u32, more: Value) -> Value {
    let price = json!({ "amount": 5000, "currency": "EUR" });
    let mut body = json!({
        "tiers": [
            { "tier": "A", "title": "Front", "price": price, "total": tickets },
            { "tier": "B", "title": "Back", "price": price, "total": 100 },
        ],
    });
    if let (Some(body), Value::Object(more)) = (body.as_object_mut(), more) {
        body.extend(more);
    }
    body
}

/// Milliseconds since 1970.
pub(crate) fn now_ms() -> u64 {
    u64::try_from(SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_millis()).unwrap()
}

/// Sends `POST` to the operators' port, which must succeed.
pub(crate) async fn operate(test_region: &TestRegion, path: &str) {
    let (node, token) = (test_region.nodes[0].admin, test_region.admin().unwrap().token);
    let answer = call(node, &token, "POST", path, &Value::Null).await;
    assert_eq!(answer.status, 200, "{path}: {}", answer.text());
}

/// Runs `ops --json …` on the region.
pub(crate) async fn try_ops(test_region: &TestRegion, arguments: &[&str]) -> std::process::Output {
    let home = ClusterHome::new(Some(test_region.folder().to_owned())).unwrap();
    test_region.cluster_file().write(&home).unwrap();
    let mut command = tokio::process::Command::new(program("ops").unwrap());
    command.arg("--home").arg(home.path()).arg("--json").args(arguments);
    command.stdin(std::process::Stdio::null()).output().await.unwrap()
}

/// Like [`try_ops`], for a command that must succeed. Parses its output.
pub(crate) async fn run_ops(test_region: &TestRegion, arguments: &[&str]) -> Value {
    let output = try_ops(test_region, arguments).await;
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{arguments:?}: {said}");
    serde_json::from_slice(&output.stdout).unwrap()
}

/// Runs a query whose result is one number.
pub(crate) async fn query_number(test_region: &TestRegion, query: &str) -> i64 {
    test_region.sql().await.unwrap().query_one(query, &[]).await.unwrap().get(0)
}

/// Signs a session in the test, for example with other keys or another start time.
pub(crate) fn session_signed(
    ring: &KeyRing,
    region: &RegionName,
    guest: [u8; 16],
    begun_ms: u64,
) -> String {
    Session::begin(UserId::Guest(guest), false, region.clone(), begun_ms).sign(ring)
}

/// Random keys that no node has.
pub(crate) fn other_keys() -> KeyRing {
    KeyRing::new(&std::array::from_fn(|_| rand::random())).unwrap()
}

/// Everything that a region has stored: the number of rows of each table, and the content of each
/// Redis key.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct StoredData {
    rows: BTreeMap<String, i64>,
    keys: BTreeMap<Vec<u8>, Vec<u8>>,
}

/// Reads what is stored now.
pub(crate) async fn stored(test_region: &TestRegion) -> StoredData {
    let sql = test_region.sql_superuser().await.unwrap();
    let tables = sql
        .query("SELECT tablename::text FROM pg_tables WHERE schemaname = 'public'", &[])
        .await
        .unwrap();
    let mut rows = BTreeMap::new();
    for table in tables {
        let table: String = table.get(0);
        let count = sql.query_one(&format!("SELECT count(*) FROM \"{table}\""), &[]).await.unwrap();
        rows.insert(table, count.get(0));
    }
    assert!(rows.len() > 10, "{rows:?}");
    let mut redis = test_region.redis.connect().await.unwrap();
    let names: Vec<Vec<u8>> = redis::cmd("KEYS").arg("*").query_async(&mut redis).await.unwrap();
    let mut keys = BTreeMap::new();
    for name in names {
        let content: Option<Vec<u8>> =
            redis::cmd("DUMP").arg(&name).query_async(&mut redis).await.unwrap();
        keys.insert(name, content.unwrap_or_default());
    }
    StoredData { rows, keys }
}

/// Waits until the stored data stops changing, because the effects of an earlier sale are written
/// later.
pub(crate) async fn settled(test_region: &TestRegion) -> StoredData {
    let pending = "SELECT (SELECT count(*) FROM outbox) + (SELECT count(*) FROM sale_to_roll_up)
                   + (SELECT count(*) FROM summary_due)
                   + (SELECT count(*) FROM webhook_event WHERE processed_at IS NULL)";
    wait_until("no work is pending", async || query_number(test_region, pending).await == 0).await;
    let mut before = stored(test_region).await;
    loop {
        tokio::time::sleep(std::time::Duration::from_millis(400)).await;
        let now = stored(test_region).await;
        if now == before {
            return now;
        }
        before = now;
    }
}

/// Checks that the node still runs and has logged no panic and no defect.
pub(crate) async fn assert_healthy(test_region: &mut TestRegion) {
    for node in &mut test_region.nodes {
        assert!(!node.ended(), "node {} ended", node.number);
        let log = std::fs::read_to_string(node.log()).unwrap();
        for bad in ["panicked", "a handler panicked", "\"ERROR\""] {
            let found = log.lines().find(|line| line.contains(bad));
            assert!(found.is_none(), "node {}: {}", node.number, found.unwrap_or_default());
        }
    }
    test_region.wait_until_ready().await.unwrap();
}
