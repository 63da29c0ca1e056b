//! `ops invoice correct` and `ops invoice export`, before and after the archiving.

use harness::{TestRegion, TestRegionSpec};
use serde_json::{Value, json};
use tests::buyer::Buyer;
use tests::crowd::verify_books;
use tests::wait_until;

use super::export::{CsvLine, assert_revenue_equals, cells, export, read_csv, sum, try_command};
use super::fixtures::*;

const SELLER: &str = "\n[seller]\nname = 'Tide'\naddress = 'Quay 1'\ntime_zone = 'Asia/Tokyo'\n";
const EXPORT_ALL: &str = "invoice export --from 2020-01-01 --to 2999-12-31";

async fn ops(region: &TestRegion, command: &str) -> Value {
    run_ops(region, &command.split(' ').collect::<Vec<_>>()).await
}

async fn assert_refused(region: &TestRegion, command: &str, code: i32, why: &str) {
    let output = try_command(region, command).await;
    assert!(String::from_utf8_lossy(&output.stderr).contains(why), "{command}: {output:?}");
    assert_eq!((output.status.code(), output.stdout.len()), (Some(code), 0), "{command}");
}

async fn wait_for_documents(region: &TestRegion, count: i64) {
    let issued = async || query_number(region, "SELECT count(*) FROM invoice").await == count;
    wait_until("the documents are issued", issued).await;
}

/// Exports all documents, which must have no gap, and one file each.
async fn export_with_files(region: &TestRegion, folder: &str) -> Vec<CsvLine> {
    let folder = region.folder().join(folder);
    let command = format!("{EXPORT_ALL} --pdf {}", folder.display());
    let lines = read_csv(region, &command).await;
    for (position, line) in (1..).zip(&lines) {
        assert!(line["number"].ends_with(&format!("-{position:06}")), "{line:?}");
        let file = std::fs::read(folder.join(format!("{}.pdf", line["number"]))).unwrap();
        assert!(file.starts_with(b"%PDF"));
    }
    assert_eq!(std::fs::read_dir(&folder).unwrap().count(), lines.len());
    assert_refused(region, &command, 2, "choose another --pdf").await;
    lines
}

/// Sells two tickets of `demo` and refunds one, with a cash sale of another concert between the
/// two. Returns the order's number.
async fn sell_in_two_concerts(region: &TestRegion) -> String {
    Buyer::new(region).await.buy(region, 2).await;
    wait_for_documents(region, 1).await;
    ops(region, "concert create other --tier A=5@10.70EUR --vat-rate 7 --opens now --yes").await;
    let file = region.folder().join("tickets.pdf");
    let issue = "ticket issue other --tier A --paid-by cash --reason door --output";
    ops(region, &format!("{issue} {}", file.display())).await;
    wait_for_documents(region, 2).await;

    let order = export(region, "demo").await[0]["order"].clone();
    ops(region, &format!("ticket refund demo {order} --ticket 1 --reason ill --yes")).await;
    wait_for_documents(region, 3).await;
    // The credit note precedes the provider's answer. Until that, the money counts as owed.
    let open = "SELECT count(*) FROM refund WHERE done_at IS NULL";
    wait_until("the money is back", async || query_number(region, open).await == 0).await;
    order
}

async fn the_archiving_changes_nothing(region: &TestRegion, before: &[CsvLine]) {
    let folder = region.folder().join("books");
    let tickets = export(region, "demo").await;
    ops(region, "concert close demo").await;
    ops(region, "concert settle demo --yes").await;
    ops(region, &format!("concert archive demo --yes --into {}", folder.display())).await;
    let verified =
        ops(region, &format!("verify --archive {}/demo.archive", folder.display())).await;
    assert_eq!(verified["ok"], true);
    assert_revenue_equals(region, &tickets).await;

    let corrected = ops(region, "invoice correct demo --all --vat-rate 19 --reason r --yes").await;
    assert_eq!(corrected["corrected"], 1);
    let after = export_with_files(region, "after").await;
    assert_eq!((&after[..5], after.len()), (before, 7));
    assert_eq!(cells(&after[6], "paid_by total tax name"), "provider|50.00|7.98|Ebb");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_correction_adds_two_documents_and_a_period_has_all_without_a_gap() {
    let spec = TestRegionSpec { extra_config: SELLER.to_owned(), ..TestRegionSpec::default() };
    let region = &mut region_with_spec(spec, 10, json!({ "vat_rate": 19 })).await;
    let order = sell_in_two_concerts(region).await;

    let change = "--name Ebb --address Port --vat-rate 7 --reason asked";
    for (subject, code, why) in [
        (format!("other {order}"), 1, "no such order"),
        (format!("demo {}", order.rsplit_once('-').unwrap().0), 1, "four letters"),
        ("demo --all".to_owned(), 2, "--name"),
    ] {
        assert_refused(region, &format!("invoice correct {subject} {change}"), code, why).await;
    }
    for issued in [2, 0] {
        let answer = ops(region, &format!("invoice correct demo {order} {change}")).await;
        assert_eq!(answer["issued"].as_array().unwrap().len(), issued);
    }
    let all = ops(region, "invoice correct demo --all --vat-rate 7 --reason r --yes").await;
    assert_eq!(all, json!({ "corrected": 0, "unchanged": 1, "refused": 0 }));

    let lines = export_with_files(region, "before").await;
    let columns = "concert paid_by total tax name correction time_zone";
    let expected = [
        "demo|provider|100.00|15.97|||Asia/Tokyo",
        "other|cash|10.70|0.70|||Asia/Tokyo",
        "demo|provider|-50.00|-7.99|||Asia/Tokyo",
        "demo|provider|-50.00|-7.98||yes|Asia/Tokyo",
        "demo|provider|50.00|3.27|Ebb|yes|Asia/Tokyo",
    ];
    assert_eq!(Vec::from_iter(lines.iter().map(|line| cells(line, columns))), expected);
    let tickets = export(region, "demo").await;
    assert_eq!(tickets[1]["invoice"], lines[4]["number"]);
    assert_eq!(sum(&tickets, "tax") - sum(&tickets, "tax_refunded"), 327);
    let proven = verify_books(region).await.proven.join("\n");
    assert!(proven.contains("5 invoices and credit notes"), "{proven}");

    the_archiving_changes_nothing(region, &lines).await;
    assert_refused(region, "invoice export --from 1.6.2031 --to 2031-06-30", 2, "--from").await;
    region.nodes[0].kill();
    assert_refused(region, EXPORT_ALL, 3, "nothing was exported: region east").await;
}
