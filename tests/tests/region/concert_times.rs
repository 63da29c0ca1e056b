//! Pages, lists and calendar entries show a concert at its venue's time, for as long as it lasts.

use harness::TestRegion;
use region_api::Timestamp;
use serde_json::json;
use tests::{raw_http, wait_until};

use super::fixtures::*;

async fn page(test_region: &TestRegion, path: &str) -> String {
    raw_http::ask(test_region.public(), "GET", path, &[], b"").await.text()
}

#[track_caller]
fn assert_shows(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "no {part:?} in {text}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_concert_is_shown_at_the_time_of_its_venue() {
    let test_region = &region(5).await;
    for command in [
        "concert create la --tier A=30@50.00EUR --starts 2047-06-12T20:00:00-07:00",
        "concert create seoul --tier A=30@59.00EUR --time-zone asia/seoul \
         --starts 2047-02-02T19:30 --ends 2047-02-02T22:00 --doors-open 2047-02-02T18:30 \
         --opens 2046-03-07T08:00",
    ] {
        run_ops(test_region, &command.split(' ').collect::<Vec<_>>()).await;
        assert_shows(&page(test_region, "/concerts/la").await, &["Wednesday 12 June 2047, 20:00<"]);
    }
    let seoul = [
        "2 February 2047, 19:30 – 22:00 (doors open 18:30)",
        "€59.00",
        "7 March 2046 at 08:00 KST",
    ];
    assert_shows(&page(test_region, "/concerts/seoul").await, &seoul);
    let rows = ["Wed 12 Jun 2047, 20:00<", "On sale 7 Mar 2046<", "No date"];
    assert_shows(&page(test_region, "/").await, &rows);

    let reopen = ["concert", "reopen", "seoul", "--closes", "2047-02-02 21:00"];
    assert_eq!(run_ops(test_region, &reopen).await["sale_closes_at"], "2047-02-02T12:00:00.000Z");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_festival_is_listed_while_it_lasts_or_is_on_sale() {
    let test_region = &region(5).await;
    let hours = |hours: i64| Timestamp::from_ms(now_ms().saturating_add_signed(hours * 3_600_000));
    for (name, start, field, end, is_listed) in [
        ("selling", -20, "sale_closes_at", 48, true),
        ("lasting", -60, "ends_at", 5, true),
        ("bygone", -30, "ends_at", -25, false),
    ] {
        let mut fields = json!({"title": format!("Festival {name}"), "sale_opens_at": hours(-99)});
        (fields["starts_at"], fields[field]) = (json!(hours(start)), json!(hours(end)));
        test_region.create_concert(name, definition(5, fields)).await.unwrap();
        let found = page(test_region, &format!("/?search={name}")).await;
        assert_eq!(found.contains("Festival"), is_listed, "{name}");
    }
    for path in ["/", "/door"] {
        let list = page(test_region, path).await;
        assert_shows(&list, &["Festival selling", "Festival lasting"]);
        assert!(!list.contains("bygone"), "{list}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn settling_a_festival_that_still_lasts_needs_a_confirmation() {
    let hours = |hours: i64| Timestamp::from_ms(now_ms().saturating_add_signed(hours * 3_600_000));
    let dates = json!({"sale_opens_at": hours(-99), "starts_at": hours(-60), "ends_at": hours(5)});
    let test_region = &region_with_spec(Default::default(), 5, dates).await;
    run_ops(test_region, &["concert", "close", "demo"]).await;

    let output = try_ops(test_region, &["concert", "settle", "demo"]).await;
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.code() == Some(2) && said.contains("have not taken place"), "{said}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_search_needs_no_accents_whichever_release_has_written_the_title() {
    let title = json!({"title": "Beyoncé: Café Nights"});
    let test_region = &region_with_spec(Default::default(), 5, title).await;
    let finds = async |search: &str| {
        page(test_region, &format!("/?search={search}")).await.contains("/concerts/demo")
    };
    assert!(finds("beyonce").await && finds("cafe%CC%81+BEYONCE").await);
    assert!(!finds("b%25e").await);

    let sql = test_region.sql().await.unwrap();
    sql.execute("UPDATE concert SET title = 'Sigur Rós'", &[]).await.unwrap();
    assert!(finds("ros").await && !finds("nights").await);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_calendar_entry_has_an_end_and_follows_changes_and_the_cancellation() {
    let dates = json!({"starts_at": "2047-06-12T18:00:00Z"});
    let test_region = &region_with_spec(Default::default(), 5, dates).await;
    let property = async |name: &str| {
        let entry = page(test_region, "/concerts/demo/calendar.ics").await;
        let value = entry.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(':'));
        value.unwrap_or_else(|| panic!("no {name} in {entry}")).to_owned()
    };
    let sequence = async || property("SEQUENCE").await.parse::<i32>().unwrap();
    assert_eq!(property("DTEND").await, "20470612T210000Z");
    let (id, first) = (property("UID").await.parse::<uuid::Uuid>().unwrap(), sequence().await);

    let dates = json!({"starts_at": "2047-06-13T18:00:00Z", "ends_at": "2047-06-15T20:00:00Z"});
    test_region.create_concert("demo", definition(5, dates)).await.unwrap();
    wait_until("the end moves", async || property("DTEND").await == "20470615T200000Z").await;
    let second = sequence().await;

    operate(test_region, "/v1/concerts/demo/cancel").await;
    wait_until("it is cancelled", async || property("STATUS").await == "CANCELLED").await;
    assert!(first < second && second < sequence().await);
    assert_eq!(property("UID").await, id.to_string());
}
