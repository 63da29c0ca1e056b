//! Many concerts from a file: import, list and change, with the operator's commands.

use crate::support::{hold, run_ops, run_ops_json, run_ops_text, start_cluster, verify_books_of};
use arbiter_api::limits::IMPORT_CONCERTS_MAX;
use arbiter_api::{ChangeConcertRequest, CommandReply, ConcertOrder};
use harness::cluster::home::ClusterHome;
use harness::{TestCluster, TestClusterSpec, program};
use serde_json::{Value, json};
use std::fmt::Write as _;
use test_size::small_or_full;
use tests::wait_until;

/// More than two requests, and more than one page of the arbiters' list.
const CONCERTS: usize = 2 * IMPORT_CONCERTS_MAX + 100;

/// Only the concert with the number 7 is on sale.
fn concert_file(total_on_sale: u64, currency_of_last: &str) -> String {
    let mut file = "concert,title,sale_opens_at,tier,total,price_minor,currency\n".to_owned();
    for number in 0..CONCERTS {
        let (year, total) = if number == 7 { (2020, total_on_sale) } else { (2099, 90) };
        let currency = if number == CONCERTS - 1 { currency_of_last } else { "EUR" };
        let concert = format!("c{number:04},Evening {number},{year}-01-01T00:00:00Z");
        writeln!(file, "{concert},A,{total},1000,{currency}").unwrap();
    }
    file
}

async fn listed(test_cluster: &TestCluster, options: &[&str]) -> (Vec<String>, Value) {
    let list = run_ops_json(test_cluster, &[&["concert", "list"], options].concat()).await;
    let names = list["concerts"].as_array().unwrap().iter();
    (names.map(|one| one["concert"].as_str().unwrap().to_owned()).collect(), list["next"].clone())
}

async fn concerts_are_found(test_cluster: &TestCluster) {
    assert_eq!(listed(test_cluster, &["--all"]).await.0.len(), CONCERTS);
    let page = listed(test_cluster, &["--after", "c0004", "--limit", "2"]).await;
    assert_eq!(page, (vec!["c0005".to_owned(), "c0006".to_owned()], json!("c0006")));
    let found = listed(test_cluster, &["ÉVENING 1099"]).await;
    assert_eq!(found, (vec!["c1099".to_owned()], Value::Null));
    assert_eq!(listed(test_cluster, &["--state", "open"]).await.0, ["c0007"]);
    let screen = run_ops_text(test_cluster, &["concert", "list"]).await;
    assert_eq!(screen.lines().count(), 31, "{screen}");
}

async fn a_new_price_applies_to_new_holds(test_cluster: &TestCluster) {
    let before = hold(test_cluster, 0, "c0007", "A", 1).await;
    let sql = test_cluster.sql(1).await.unwrap();
    let rows_of_others = async || -> String {
        let versions = "SELECT md5(string_agg(c.xmin || ' ' || l.xmin, ' ' ORDER BY concert))
             FROM concert c JOIN concert_lock l USING (concert_id) WHERE concert <> 'c0007'";
        sql.query_one(versions, &[]).await.unwrap().get(0)
    };
    let unchanged = rows_of_others().await;
    let change = ["concert", "change", "c0007", "--tier", "A=120@15.00EUR"];
    assert_eq!(run_ops_json(test_cluster, &change).await["title"], "Evening 7");
    let after = hold(test_cluster, 1, "c0007", "A", 1).await;
    assert_eq!([&before["amount"]["amount"], &after["amount"]["amount"]], [1000, 1500]);
    assert_eq!(rows_of_others().await, unchanged, "no other concert is written");
    assert_eq!(test_cluster.quota("c0007").await.unwrap().tiers[0].total.get(), 120);
}

async fn refunds_and_the_limit_per_identity_can_be_changed(test_cluster: &TestCluster) {
    let change = ["concert", "change", "c0007", "--refundable", "--max-per-identity", "2"];
    let shown = run_ops_json(test_cluster, &change).await;
    assert_eq!([&shown["refundable"], &shown["max_per_identity"]], [&json!(true), &json!(2)]);
    let change = ["concert", "change", "c0007", "--refundable=false"];
    let shown = run_ops_json(test_cluster, &change).await;
    assert_eq!([&shown["refundable"], &shown["max_per_identity"]], [&json!(false), &json!(2)]);
}

/// `verify` has to replay both: the refused total, and the one after a reopening.
async fn a_change_does_not_overwrite_another_one(test_cluster: &TestCluster) {
    let (arbiters, path) = (test_cluster.operator().unwrap(), "/v1/concerts/c0007");
    let from = arbiters.get::<ConcertOrder>(path).await.unwrap().definition;
    let reopen = ["concert", "reopen", "c0007", "--closes", "2099-01-01T00:00:00Z"];
    run_ops_json(test_cluster, &reopen).await;
    run_ops_json(test_cluster, &["concert", "change", "c0007", "--tier", "A=130@15.00EUR"]).await;
    let mut late = ChangeConcertRequest { to: from.clone(), from };
    late.to.tiers[0].total = 500;
    let refused = arbiters.post::<CommandReply>(&format!("{path}/change"), &late).await;
    let said = refused.unwrap_err().to_string();
    assert!(said.contains("409") && said.contains("somebody else has changed c0007"), "{said}");
    assert_eq!(test_cluster.quota("c0007").await.unwrap().tiers[0].total.get(), 130);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_file_is_imported_as_a_whole_or_not_at_all() {
    let spec = TestClusterSpec { regions: vec!["east", "west"], ..TestClusterSpec::default() };
    let test_cluster = &start_cluster(spec).await;
    let file = tempfile::NamedTempFile::new().unwrap();
    let import = ["concert", "import", file.path().to_str().unwrap()];
    std::fs::write(&file, concert_file(90, "EUR")).unwrap();

    let summary = json!({"created": CONCERTS, "changed": [], "unchanged": 0, "refused": []});
    assert_eq!(run_ops_json(test_cluster, &[&import[..], &["--dry-run"]].concat()).await, summary);
    assert!(listed(test_cluster, &[]).await.0.is_empty());
    assert_eq!(run_ops_json(test_cluster, &import).await, summary);
    test_cluster.wait_until_shown("c1099").await.unwrap();
    assert_eq!(run_ops_json(test_cluster, &import).await["unchanged"], CONCERTS);
    concerts_are_found(test_cluster).await;
    a_new_price_applies_to_new_holds(test_cluster).await;
    refunds_and_the_limit_per_identity_can_be_changed(test_cluster).await;
    a_change_does_not_overwrite_another_one(test_cluster).await;

    // The former total would be refused as soon as the regions have got the additional tickets.
    std::fs::write(&file, concert_file(130, "EUR")).unwrap();
    let unconfirmed = run_ops(test_cluster, &import).await;
    let message = String::from_utf8_lossy(&unconfirmed.stderr);
    assert!(unconfirmed.status.code() == Some(2) && message.contains("c0007"), "{message}");
    assert!(message.contains("max_per_identity: 2 → none"), "{message}");
    std::fs::write(&file, concert_file(130, "EUR").replace("Evening", "Night")).unwrap();
    let dry_run = run_ops(test_cluster, &[&import[..], &["--dry-run"]].concat()).await;
    let message = String::from_utf8_lossy(&dry_run.stderr);
    assert!(message.contains("c1099\n    title: \"Evening 1099\" → \"Night 1099\""), "{message}");

    // A mistake in the last request also prevents the changes of the first.
    std::fs::write(&file, concert_file(130, "USD").replace("Evening", "Night")).unwrap();
    let refused = run_ops(test_cluster, &[&import[..], &["--yes"]].concat()).await;
    let message = String::from_utf8_lossy(&refused.stderr);
    assert!(message.contains("c1099: line 1101: currency: must stay EUR"), "{message}");
    assert!(!refused.status.success() && listed(test_cluster, &["night"]).await.0.is_empty());

    // All concerts but the one on sale have the same history as the last.
    for concert in small_or_full(vec![Some("c0007"), Some("c1099")], vec![None]) {
        verify_books_of(test_cluster, concert).await;
    }
}

/// Gives the arbiters the tokens `the-token-for-the-role-…`.
const TOKENS_WITH_ROLES: (&str, &str) = (
    "BOXOFFICE_ARBITER_OPERATORS__TOKENS",
    concat!(
        r#"[{name="ann",role="programme",token_sha256="#,
        r#""41e006331cb18a64190b6c9e51656ec8568cf5efce4c5b8f387ae262323337ab"},"#,
        r#"{name="bea",role="finance",token_sha256="#,
        r#""aa723d99437d8c2602ec923d6d85938f1b5dc0f9ca1e804415a9a0e0cef35558"}]"#,
    ),
);

/// Runs `ops` with a profile that has a token in place of the certificate. Returns all its output.
async fn ops_as(test_cluster: &TestCluster, role: &str, line: &str) -> String {
    let (folder, mut profile) = (tempfile::tempdir().unwrap(), test_cluster.cluster_file());
    let (home, token) =
        (ClusterHome::new(Some(folder.path().into())).unwrap(), folder.path().join("token"));
    std::fs::write(&token, format!("the-token-for-the-role-{role}\n")).unwrap();
    profile.arbiter_ca_file = profile.operator_certificate.take().map(|files| files.ca_file);
    profile.arbiter_token_file = Some(token);
    profile.write(&home).unwrap();

    let mut command = tokio::process::Command::new(program("ops").unwrap());
    let output = command.arg("--home").arg(home.path()).args(line.split_whitespace()).output();
    let output = output.await.unwrap();
    let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    format!("{text}{}", output.status)
}

async fn operators_with_tokens_edit_a_presale(test_cluster: &TestCluster, file: &std::path::Path) {
    let rows = "concert,title,sale_opens_at,tier,total,price,public_opens_at\n\
                may,May,2047-01-01 9:00Z,A,9,50.00EUR,2047-01-03 9:00Z\nmay,,,crew,5,0EUR,";
    std::fs::write(file, rows).unwrap();
    let create =
        "concert create may --tier A=9@50.00EUR --tier crew=5@0EUR --opens 2047-01-01T09:00Z";
    let presale = format!("{create} --public-opens 2047-01-02T09:00Z --code FANS=presale");
    let import = format!("concert import {} --yes", file.display());
    for (role, line, expected, status) in [
        ("programme", presale.as_str(), "code FANS: presale", 0),
        ("programme", "concert change may --hidden crew", "tier crew: none → hidden", 0),
        ("programme", create, "access of tier crew: hidden\ncode FANS", 0),
        ("programme", &format!("{create} --venue Hall"), "concert change may", 2),
        ("programme", &import, "0 created, 1 changed", 0),
        ("programme", "concert show may", "09:00 UTC\naccess of tier crew: hidden\ncode FANS", 0),
        ("programme", "concert cancel may --yes", "needs the role admin", 1),
        ("finance", "concert change may --vat-rate 7", "needs the role programme or admin", 1),
        ("finance", "arbiter status", "leader", 0),
        ("finance", "refund list", "", 0),
        ("finance", "concert export demo", "", 0),
    ] {
        let said = ops_as(test_cluster, role, line).await;
        let has_status = said.ends_with(&format!("exit status: {status}"));
        assert!(has_status && said.contains(expected), "{role}: {line}: {said}");
        assert!(!said.contains("has not applied"), "{line}: {said}");
    }
}

async fn staff_issue_a_weekend_and_both_halves_of_the_cabin(test_cluster: &TestCluster) {
    let folder = tempfile::tempdir().unwrap();
    for (concert, tier) in
        [("demo-festival", "weekend"), ("demo-train", "cabin-1-3"), ("demo-train", "cabin-3-5")]
    {
        let (id, file) = (uuid::Uuid::new_v4(), folder.path().join(tier));
        let line = format!("ticket issue {concert} --tier {tier} --reason x --request-id {id}");
        let mut line = Vec::from_iter(line.split(' '));
        line.extend(["--anytime", "--output", file.to_str().unwrap()]);
        wait_until(tier, async || run_ops(test_cluster, &line).await.status.success()).await;
    }
    let change = ["concert", "change", "demo-train", "--trip-price=cabin-1-5=99.00EUR"];
    let screen = run_ops_text(test_cluster, &change).await;
    assert!(screen.contains("price of trip cabin-1-5: €99.00"), "{screen}");
}

async fn the_best_seats_of_the_theatre_are_recalled_for_the_house(test_cluster: &TestCluster) {
    let run = async |line: &str| run_ops(test_cluster, &Vec::from_iter(line.split(' '))).await;
    wait_until("the region has the best seats", async || {
        let screen = run_ops_text(test_cluster, &["quota", "show", "theatre"]).await;
        screen.contains("A: seats in east: 0-")
    })
    .await;
    let best = "seats move theatre --numbers 0-3 --to house --price 0EUR --hidden";
    wait_until("the seats have moved", async || run(best).await.status.success()).await;
    let tiers = test_cluster.quota("theatre").await.unwrap().tiers;
    let total = |name| tiers.iter().find(|it| it.tier.as_str() == name).unwrap().total.get();
    assert_eq!((total("A"), total("house")), (106, 4));
    assert!(tiers.iter().all(|tier| !tier.frozen));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_demo_has_evenings_in_several_cities_and_their_dates_can_change_after_the_sale() {
    let spec = TestClusterSpec {
        regions: vec!["east"],
        arbiter_env: &[TOKENS_WITH_ROLES],
        ..TestClusterSpec::default()
    };
    let test_cluster = &start_cluster(spec).await;
    run_ops_text(test_cluster, &["concert", "demo"]).await;
    let screen = run_ops_text(test_cluster, &["concert", "list"]).await;
    assert!(screen.contains("19:30 KST") && screen.contains("21:00 GMT"), "{screen}");
    assert_eq!(listed(test_cluster, &["harbour reykjavík"]).await.0, ["demo-reykjavik"]);
    assert!(screen.contains("demo-draw at "), "{screen}");
    the_best_seats_of_the_theatre_are_recalled_for_the_house(test_cluster).await;
    staff_issue_a_weekend_and_both_halves_of_the_cabin(test_cluster).await;

    run_ops_json(test_cluster, &["concert", "close", "demo"]).await;
    let dates = ["--time-zone", "America/Los_Angeles", "--starts", "2047-06-12 20:00"];
    let change = [&["concert", "change", "demo"], &dates[..]].concat();
    let screen = run_ops_text(test_cluster, &change).await;
    for part in ["doors open: 2047-06-12 19:00 PDT", "starts: 2047-06-12 20:00 PDT", "€120.00"] {
        assert!(screen.contains(part), "{screen}");
    }

    let empty = ["concert", "create", "later", "--tier=A=9@1.00EUR", "--opens=2047-01-01 9:00Z"];
    let screen = run_ops_text(test_cluster, &empty).await;
    assert!(screen.contains("€1.00") && screen.contains("none in this region now"), "{screen}");

    // Release 76d8c98 stored the second start like the first.
    let file = tempfile::NamedTempFile::new().unwrap();
    let import = ["concert", "import", file.path().to_str().unwrap()];
    let rows = "concert,title,sale_opens_at,tier,total,price_minor,currency,starts_at\n\
                old,Old,2047-01-01T00:00:00Z,A,9,100,EUR";
    for (start, effect) in [("18:00:00Z", "created"), ("20:00:00+02:00", "unchanged")] {
        std::fs::write(&file, format!("{rows},2047-06-12T{start}")).unwrap();
        assert_eq!(run_ops_json(test_cluster, &import).await[effect], 1);
    }

    // A column that is left out needs a confirmation only if the file saves something.
    let with_tax = rows.replace("starts_at", "starts_at,VAT") + ",2047-06-12T18:00:00Z,19";
    std::fs::write(&file, with_tax.replace("old,Old", "taxed,Taxed")).unwrap();
    assert_eq!(run_ops(test_cluster, &import).await.status.code(), Some(2));
    assert!(listed(test_cluster, &["taxed"]).await.0.is_empty());
    std::fs::write(&file, with_tax).unwrap();

    // A table has no column for a draw, and keeps it.
    let draw = ["concert", "change", "old", "--entry-opens=2046-12-01 9:00Z", "--save-card"];
    let screen = run_ops_text(test_cluster, &draw).await;
    assert!(screen.contains("draw: old (announced), one number per user, with a"), "{screen}");
    assert_eq!(run_ops_json(test_cluster, &import).await["unchanged"], 1);
    operators_with_tokens_edit_a_presale(test_cluster, file.path()).await;
}
