//! The end of concerts: settlement, archives, deletion, late disputes and personal data.

use crate::archive_support::{OpsProgram, PaidOrder, buy_two, count, hold_two, leftovers};
use crate::support::{verify_books, wait_until_stocked};
use futures::StreamExt as _;
use harness::cluster::client::AdminClient;
use harness::cluster::read_secret;
use harness::{TestCluster, TestClusterSpec, TestRegion, TestRegionSpec};
use serde_json::{Value, json};
use std::time::{Duration, Instant};
use tests::buyer::{Buyer, change_payment};
use tests::{wait_until, wait_within};

/// The only tables that keep rows of an archived concert.
const KEPT: [&str; 3] = ["archived_payment", "concert", "revenue"];

fn definition() -> Value {
    json!({"title": "A concert", "sale_opens_at": "2020-01-01T00:00:00Z", "hold_ms": 600_000,
        "tiers": [{"tier": "A", "price": {"amount": 1000, "currency": "EUR"}, "total": 100}]})
}

/// Whether the door admits the first or second ticket of an order.
async fn is_admitted(test_cluster: &TestCluster, order: &PaidOrder, ticket: usize) -> bool {
    let east = &test_cluster.cluster_file().regions[0];
    let request = test_cluster.http().post(format!("{}/v1/tickets/check", east.public));
    let request = request.bearer_auth(read_secret(&east.door_token_file).unwrap());
    let code = &order.codes[ticket];
    let answer = request.json(&json!({"code": code})).send().await.unwrap();
    answer.json::<Value>().await.unwrap()["valid"] == true
}

/// Sells two tickets of `gone` in each region and settles it. Returns the orders.
async fn sell_and_settle(test_cluster: &TestCluster, ops: &OpsProgram) -> [PaidOrder; 2] {
    let cluster = test_cluster.cluster_file();
    let [east, west] = [0, 1].map(|at| test_cluster.regions[at].node.public);
    let in_east = buy_two(&cluster, east, "gone", "ann@example.org").await;
    let slow = Buyer::at(west).await;
    let hold = hold_two(&slow, "gone").await;
    ops.refused("concert settle gone", "has not ended").await;
    ops.text("concert close gone").await;
    ops.refused("concert settle gone --wait 0s", "2 tickets on hold").await;
    slow.cancel(&hold).await;

    let sql = test_cluster.sql(0).await.unwrap();
    sql.execute("UPDATE payment SET amount = amount + 1", &[]).await.unwrap();
    ops.refused("concert settle gone", "the provider has amount €20.00").await;
    ops.refused("concert archive gone --into books --yes", "is not settled").await;
    sql.execute("UPDATE payment SET amount = amount - 1", &[]).await.unwrap();
    // The failed settlement has taken all unsold tickets from the regions.
    ops.text("concert reopen gone").await;
    ops.refused("concert change gone --tier A=120@0.45EUR", "minimum of €0.50").await;
    ops.text("concert change gone --tier A=120@10.00EUR").await;
    let shown = async || slow.call("GET", "/v1/concerts/gone", &Value::Null).await.json();
    wait_until("west has reopened the sale", async || shown().await["state"] == "open").await;
    wait_until_stocked(test_cluster, "gone").await;
    let in_west = buy_two(&cluster, west, "gone", "bob@example.org").await;
    // Both orders are above these limits, and must still pass the audit of the archive.
    ops.text("concert change gone --max-per-order 1 --max-per-person 1").await;
    for sql in [sql, test_cluster.sql(1).await.unwrap()] {
        let is_lowered = async || count(&sql, "concert WHERE max_per_person = 1").await == 1;
        wait_until("the region has the lower limits", is_lowered).await;
    }
    ops.text("concert close gone").await;
    let money =
        json!({"EUR": {"received": 4000, "refunded": 0, "kept": 4000, "at_provider": 4000}});
    let account = json!({"tickets_sold": 4, "tickets_refunded": 0, "money": money});
    assert_eq!(ops.json("concert settle gone").await["settled"]["gone"], account);

    ops.refused("concert change gone --title Gone", "settle").await;
    ops.refused("quota total gone A 300 --yes", "settle").await;
    ops.refused("concert reopen gone", "is settled").await;
    [in_east, in_west]
}

async fn archive_is_checked_without_a_cluster(ops: &OpsProgram) {
    let stranger = OpsProgram::without_cluster();
    let mut file = std::fs::read(ops.path("books/gone.archive")).unwrap();
    std::fs::write(stranger.path("gone.archive"), &file).unwrap();
    stranger.refused("verify --archive gone.archive", "--public-key").await;
    std::fs::write(stranger.path("key.pem"), ops.text("keys archive-key").await).unwrap();
    let verify = "verify --archive gone.archive --public-key key.pem";
    let verdict = stranger.json(verify).await;
    assert_eq!((&verdict["ok"], &verdict["account"]["tickets_sold"]), (&json!(true), &json!(4)));
    let middle = file.len() / 2;
    file[middle] ^= 1;
    std::fs::write(stranger.path("gone.archive"), &file).unwrap();
    stranger.refused(verify, "changed after it was signed").await;
}

/// What `init` writes for a continuous backup. The store's folder does not exist yet.
const SET_UP_BACKUPS: &str = r##"
    mkdir -p secrets && age-keygen > secrets/backup.key
    echo "# store: {\"folder\": \"$PWD/store\"}" | cat - secrets/backup.key > secrets/recovery.key
    echo '{"folder": "daily", "keep_days": 1, "skip_regions": []}' > backup.json"##;

/// No service runs, so the store has only what `archive` has put there before the deletion.
async fn restore_arbiters_from_the_store(test_cluster: &mut TestCluster, ops: &OpsProgram) {
    let download = "age -d -i secrets/recovery.key store/*-gone.*.archive.age-* > copy
        cmp copy books/gone.archive
        age -d -i secrets/recovery.key store/*-arbiters.age-* > arbiters";
    ops.run_script(download).await;
    test_cluster.arbiters[0].kill();
    test_cluster.restore_arbiters(&ops.path("arbiters"), 0).unwrap();
    test_cluster.wait_until_arbiters_ready().await.unwrap();
    wait_until("both regions have registered", async || {
        ops.json("arbiter status").await["cluster"]["awaited"].is_null()
    })
    .await;
}

async fn late_dispute_is_recorded(test_cluster: &TestCluster, ops: &OpsProgram, intent: &str) {
    change_payment(test_cluster.http(), &test_cluster.cluster_file(), intent, "dispute").await;
    let find = format!("concert find-payment {intent}");
    let is_recorded = async || ops.json(&find).await["late_events"][0]["kind"] == "disputed";
    wait_until("the dispute is recorded", is_recorded).await;
    let found = ops.json(&find).await;
    assert_eq!((&found["concert"], &found["region"]), (&json!("gone"), &json!("west")));
    ops.refused("concert find-payment pi_unknown", "no region").await;
}

async fn the_tutorial_leads_from_import_to_archive(ops: &OpsProgram) {
    let tutorial = include_str!("../../../docs/tutorial.md");
    let (_, section) = tutorial.split_once("\n## From import to archive\n").unwrap();
    let (commands, _) = section.split_once("```sh\n").unwrap().1.split_once("```").unwrap();
    std::fs::create_dir(ops.path("ops")).unwrap();
    let example = include_str!("../../../ops/concerts.example.csv");
    std::fs::write(ops.path("ops/concerts.example.csv"), example).unwrap();
    let printed = ops.run_script(commands).await;
    assert!(printed.ends_with("✓ the books are correct\n"), "{printed}");
    let account = &ops.json("verify --archive archives/quartet.archive").await["account"];
    assert!(account["tickets_sold"] != 0 && account["money"]["EUR"]["kept"] == 0, "{account}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_concert_is_settled_archived_and_deleted_in_all_regions() {
    let spec = TestClusterSpec { regions: vec!["east", "west"], arbiters: 1, ..Default::default() };
    let test_cluster = &mut TestCluster::start(spec).await.unwrap();
    let ops = OpsProgram::of(&test_cluster.cluster_file());
    let mut ahead = definition();
    ahead["starts_at"] = json!("2099-01-01T00:00:00Z");
    for (name, definition) in [("gone", definition()), ("ahead", ahead)] {
        test_cluster.create_concert(name, definition).await.unwrap();
        wait_until_stocked(test_cluster, name).await;
    }
    let [in_east, in_west] = sell_and_settle(test_cluster, &ops).await;
    assert!(is_admitted(test_cluster, &in_east, 0).await, "settled tickets stay valid");
    let sql = [test_cluster.sql(0).await.unwrap(), test_cluster.sql(1).await.unwrap()];
    wait_until(
        "both know of the settlement, and west has copied the tickets of east",
        async || {
            count(&sql[0], "concert WHERE settled_at IS NOT NULL").await == 1
                && count(&sql[1], "concert WHERE settled_at IS NOT NULL").await == 1
                && count(&sql[1], "ticket_copy").await == 2
        },
    )
    .await;

    ops.run_script(SET_UP_BACKUPS).await;
    ops.refused("concert archive gone --into books --yes", "the regions keep the books").await;
    assert_eq!(count(&sql[0], "ticket").await, 2);
    std::fs::create_dir(ops.path("store")).unwrap();

    test_cluster.cut_region(1);
    let archived = ops.json("concert archive gone --into books --yes --wait 2s").await;
    assert_eq!(archived["deleted"], false, "west is away");
    assert_eq!(count(&sql[1], "ticket").await, 2);
    ops.text("verify").await;
    test_cluster.partition_proxy.heal();
    let again = ops.json("concert archive gone --into books --yes").await;
    assert_eq!((&again["deleted"], &again["archived"]), (&json!(true), &archived["archived"]));
    for (sql, region) in sql.iter().zip(&test_cluster.regions) {
        assert_eq!(leftovers(sql, &region.redis).await, KEPT);
        assert_eq!(count(sql, "concert WHERE tickets_sold = 2").await, 1);
        let by_name = "operator_action WHERE operator = 'test' AND details -> 'concerts' ? 'gone'
                       AND details ->> 'command' LIKE '%\"archived\"%'";
        assert_eq!(count(sql, by_name).await, 1);
    }
    let kept: serde_json::Value =
        test_cluster.operator().unwrap().get("/v1/concerts/gone").await.unwrap();
    assert_eq!(kept["archived_tickets"]["sold"], 4, "for the console's report: {kept}");
    assert!(!is_admitted(test_cluster, &in_east, 1).await);
    ops.refused("concert change gone --title Gone", "archived").await;
    archive_is_checked_without_a_cluster(&ops).await;
    late_dispute_is_recorded(test_cluster, &ops, &in_west.intent).await;

    // The deleted counters do not make the database look like an older copy.
    restore_arbiters_from_the_store(test_cluster, &ops).await;
    test_cluster.regions[0].node.stop();
    test_cluster.restart_node(0).unwrap();
    test_cluster.wait_until_ready().await.unwrap();
    let east = test_cluster.regions[0].node.public;
    buy_two(&test_cluster.cluster_file(), east, "ahead", "ann@example.org").await;
    ops.text("concert close ahead").await;
    ops.refused("concert settle ahead", "have not taken place").await;
    ops.text("concert settle ahead --yes").await;
    ops.refused("concert archive ahead --into books --yes", "has not taken place").await;
    verify_books(test_cluster).await;
    let audit = ops.text("arbiter audit --search gone").await;
    assert!(audit.contains("archived") && !audit.contains("ahead"), "{audit}");
    the_tutorial_leads_from_import_to_archive(&ops).await;
}

async fn start_standalone_region() -> (TestRegion, OpsProgram) {
    // Without a mail server, a region stores no contacts.
    let (smtp_url, _) = tests::start_mail_viewer().await;
    let extra_config = format!("\n[mail]\nsmtp_url = \"{smtp_url}\"\nfrom = \"a@shop.example\"\n");
    let spec = TestRegionSpec { processing: Duration::ZERO, extra_config, ..Default::default() };
    let test_region = TestRegion::start(spec).await.unwrap();
    let ops = OpsProgram::of(&test_region.cluster_file());
    (test_region, ops)
}

/// `BOXOFFICE_TEST_ARCHIVES` sets the number of concerts.
#[tokio::test(flavor = "multi_thread")]
async fn many_archived_concerts_leave_only_summaries_and_payment_ids_despite_a_crash() {
    let concerts = std::env::var("BOXOFFICE_TEST_ARCHIVES").map_or(20, |n| n.parse().unwrap());
    let (mut test_region, ops) = start_standalone_region().await;
    let (cluster, sql) = (test_region.cluster_file(), test_region.sql().await.unwrap());
    let admin = AdminClient::of(&cluster.regions[0]).unwrap();
    let names: Vec<String> = (0..concerts).map(|number| format!("c{number}")).collect();
    let sales = futures::stream::iter(names.iter().enumerate()).map(async |(number, name)| {
        test_region.create_concert(name, definition()).await.unwrap();
        if number % 10 == 0 {
            buy_two(&cluster, test_region.public(), name, "ann@example.org").await;
        }
        let _: Value = admin.post(&format!("/v1/concerts/{name}/close"), &json!({})).await.unwrap();
    });
    sales.buffer_unordered(4).count().await;
    let (all, began) = (names.join(" "), Instant::now());
    ops.text(&format!("concert settle {all}")).await;
    let settled_in = began.elapsed();
    let is_mailed = async || count(&sql, "notification WHERE state = 'waiting'").await == 0;
    wait_until("the mails are sent", is_mailed).await;
    assert!(sql.execute("DELETE FROM ledger WHERE kind = 'hold'", &[]).await.is_err());

    let node = &mut test_region.nodes[0];
    node.stop();
    node.start_again(&[("BOXOFFICE_NODE_CRASH_AT", "archive.after_batch:3")]).unwrap();
    test_region.wait_until_ready().await.unwrap();
    let began = Instant::now();
    // With many concerts, the crash may come before the command has archived them all.
    let archive = format!("concert archive {all} --into books --yes");
    ops.run(&format!("{archive} --wait 0s")).await;
    assert!(test_region.nodes[0].ends_within(Duration::from_mins(1)).await);
    assert!(leftovers(&sql, &test_region.redis).await.contains(&"ledger".to_owned()));
    test_region.nodes[0].start_again(&[]).unwrap();
    test_region.wait_until_ready().await.unwrap();
    assert_eq!(ops.json(&archive).await["deleted"], true);
    eprintln!("{concerts} concerts: settled in {settled_in:?}, archived in {:?}", began.elapsed());

    assert_eq!(leftovers(&sql, &test_region.redis).await, KEPT);
    assert_eq!(count(&sql, "concert WHERE deleted_at IS NOT NULL").await, concerts);
    assert_eq!(count(&sql, "archived_payment").await, (concerts + 9) / 10);
    assert_eq!(count(&sql, "webhook_event").await, 0);
    let guard_files = test_region.nodes[0].folder().join("state/books");
    let has_no_files = async || std::fs::read_dir(&guard_files).unwrap().count() == 0;
    wait_until("the rollback guard has no files", has_no_files).await;
    ops.refused("concert create cheap --tier A=1@0.45EUR", "minimum of €0.50").await;
    ops.refused("concert create c0 --tier A=1@1.00EUR", "archived").await;
    assert_eq!(ops.json("verify").await["ok"], true);

    let age = "UPDATE archived_payment SET archived_at = now() - interval '19 months'
               WHERE intent <> (SELECT min(intent) FROM archived_payment)";
    sql.execute(age, &[]).await.unwrap();
    test_region.nodes[0].stop();
    test_region.nodes[0].start_again(&[]).unwrap();
    let one_is_left = async || count(&sql, "archived_payment").await == 1;
    wait_within(Duration::from_secs(90), "old payment ids are deleted", one_is_left).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_person_is_found_in_regions_and_archives_until_forgotten() {
    let (test_region, ops) = start_standalone_region().await;
    let (cluster, sql) = (test_region.cluster_file(), test_region.sql().await.unwrap());
    test_region.create_concert("demo", definition()).await.unwrap();
    let (ann, _) = tokio::join!(
        buy_two(&cluster, test_region.public(), "demo", "ann@example.org"),
        buy_two(&cluster, test_region.public(), "demo", "bob@example.org")
    );
    let export = ops.json("people export --email ANN@example.org").await;
    let east = &export["regions"]["east"];
    assert_eq!(east["contacts"][0]["name"], "Ann Example");
    assert_eq!(east["reservations"][0]["payments"][0]["intent"], ann.intent.as_str());
    assert!(!export.to_string().contains("bob@") && east["reservations"][1].is_null());
    let forgotten = ops.json("people forget --email bob@example.org --yes").await;
    assert_eq!(forgotten["deleted"]["east"], json!({"contacts": 1, "salts": 0}));
    assert_eq!(count(&sql, "contact").await, 1);

    ops.text("concert close demo").await;
    ops.text("concert settle demo").await;
    ops.text("concert archive demo --into books --yes").await;
    let file = std::fs::read_to_string(ops.path("books/demo.archive")).unwrap();
    let hash = east["contacts"][0]["user_hash"].as_str().unwrap();
    assert!(file.contains(&ann.intent) && !file.contains(hash) && !file.contains("example.org"));
    let export = format!("people export --user {} --archives books", ann.user_id);
    let orders = ops.json(&export).await["archived_orders"].clone();
    assert_eq!(orders[0]["payments"][0]["intent"], ann.intent.as_str());
    assert!(orders[1].is_null());
    let forgotten = ops.json(&format!("people forget --user {} --yes", ann.user_id)).await;
    assert_eq!(forgotten["deleted"]["east"], json!({"contacts": 0, "salts": 1}));
    assert_eq!(ops.json(&export).await["archived_orders"], json!([]));
    assert_eq!(count(&sql, "person_salt").await, 1, "the other buyer's");

    // The provider repeats the webhook of the payment. That is no money without an order.
    let repeat = "INSERT INTO webhook_event (event_id, kind, payload) SELECT 'evt_1', 'succeeded',
        jsonb_build_object('event', 'evt_1', 'kind', 'succeeded', 'intent', intent,
            'amount', amount, 'currency', currency,
            'attached', jsonb_build_object('region', region, 'concert', 'demo', 'entry', entry))
        FROM archived_payment LIMIT 1";
    sql.execute(repeat, &[]).await.unwrap();
    let is_processed = async || count(&sql, "webhook_event WHERE processed_at IS NULL").await == 0;
    wait_until("the webhook is processed", is_processed).await;
    assert_eq!(count(&sql, "refund").await, 0);
}
