//! What the console says in each state of a sale.

use arbiter_api::ReplyMeta;
use askama::Template as _;
use quota_protocol::issuer::RegionState;

use super::{
    overview_page::OverviewPage,
    sales_overview::{RegionFigures, SalesOverview},
};

fn region(name: &str, free: u64, waiting: u64) -> RegionFigures {
    RegionFigures {
        region: name.parse().unwrap(),
        state: RegionState::Active,
        is_registered: true,
        is_silent: false,
        report_age_ms: Some(900),
        behind: None,
        free,
        held: 200,
        sold: 3_000,
        unsold_at_most: free + 200,
        waiting: Some(waiting),
        requested: 2 * waiting,
        longest_wait_ms: 540_000,
        sold_per_s: Some(6.5),
        received: 0,
        returned: 0,
    }
}

/// East and west sell, and 400 tickets have just moved.
fn selling() -> SalesOverview {
    let east = RegionFigures { returned: 400, ..region("east", 1_204, 18_400) };
    let west = RegionFigures { received: 400, ..region("west", 96, 19_900) };
    SalesOverview {
        meta: ReplyMeta {
            node: 2,
            term: 7,
            index: 88_214,
            as_of: "2027-01-15T09:09:31Z".parse().unwrap(),
        },
        on_sale: vec!["The <Night> Ferries".to_owned()],
        opened_ms: Some(571_000),
        next_opening: None,
        total: 8_000,
        unallocated: 300,
        regions: vec![east, west],
        elected_age_ms: 901_000,
        first_report_age_ms: Some(900_000),
        last_sale_age_ms: Some(1_000),
        sold_by_interval: vec![0, 60, 70, 65],
        paused: Vec::new(),
        frozen: Default::default(),
        awaited: None,
        forgotten: None,
    }
}

/// The page as text: without tags, and with single spaces.
fn text(overview: &SalesOverview) -> String {
    let html = OverviewPage::new(overview, "ann", true).render().unwrap();
    let (_, body) = html.split_once("<body>").unwrap();
    let texts = body.split('<').filter_map(|part| part.split_once('>').map(|(_, text)| text));
    let words = texts.flat_map(str::split_whitespace);
    words.collect::<Vec<_>>().join(" ")
}

fn check(overview: &SalesOverview, expected: &[&str], absent: &[&str]) {
    let text = text(overview);
    for part in expected {
        assert!(text.contains(part), "missing: {part}\n{text}");
    }
    for part in absent {
        assert!(!text.contains(part), "unexpected: {part}\n{text}");
    }
}

#[test]
fn a_sale_shows_its_rate_and_where_tickets_move() {
    let expected = [
        "Tickets are selling 13 a second The last ticket was sold 1 s ago.",
        "Nothing to do",
        "8,000 tickets on sale 6,000 sold 400 on hold, being paid 1,600 free",
        "people wait 38,300",
        "400 tickets moved from east to west in the last minute",
        "healthy, 1 s ago",
        "arbiter 2 at 09:09:31 UTC",
    ];
    check(&selling(), &expected, &["Alarm"]);
    let html = OverviewPage::new(&selling(), "ann", true).render().unwrap();
    assert!(!html.contains("<Night>") && !html.contains("<script"), "{html}");
    assert!(html.contains(r#"http-equiv="refresh""#));
    let still = OverviewPage::new(&selling(), "ann", false).render().unwrap();
    assert!(!still.contains(r#"http-equiv="refresh""#));
}

#[test]
fn a_region_that_does_not_report_is_an_alarm_and_its_figures_have_their_age() {
    let mut overview = selling();
    overview.regions.push(RegionFigures {
        is_silent: true,
        report_age_ms: Some(42_000),
        ..region("south", 600, 2_900)
    });
    check(
        &overview,
        &[
            "south has not reported for 42 s",
            "It may still be selling its tickets, at most 800.",
            "800 in south, sold or free",
            "no report for 42 s",
            "600 free 42 s ago",
            "2,900 waiting 42 s ago",
            "sales not known",
            // Its buyers and its rate are in no sum.
            "people wait in reporting regions 38,300",
            "13 a second",
        ],
        &["Nothing to do"],
    );
    // After an election, no region has reported to the new leader at first.
    for region in &mut overview.regions {
        (region.is_silent, region.report_age_ms) = (true, None);
    }
    (overview.first_report_age_ms, overview.last_sale_age_ms) = (None, None);
    let expected = [
        "No region has reported yet",
        "600 free, age unknown",
        "south has not reported for at least 15 min",
    ];
    check(&overview, &expected, &["healthy", "Nothing to do"]);
    overview.elected_age_ms = 2_000;
    check(&overview, &["No region has reported yet", "Nothing to do"], &["healthy"]);
}

#[test]
fn many_regions_that_do_not_report_share_an_alarm() {
    let mut overview = selling();
    for number in 1..=30 {
        overview.regions.push(RegionFigures {
            is_silent: true,
            report_age_ms: Some(42_000),
            ..region(&format!("region-{number}"), 100, 10)
        });
    }
    let expected = ["1 thing to know", "30 regions do not report", "at most 9,000"];
    check(&overview, &expected, &["has not reported for"]);
}

#[test]
fn a_sale_that_does_not_move_is_an_alarm_and_a_finished_or_future_one_is_none() {
    let mut overview = selling();
    overview.last_sale_age_ms = Some(180_000);
    for region in &mut overview.regions {
        region.sold_per_s = Some(0.0);
    }
    check(&overview, &["Nothing has been sold for 3 min", "cargo ops status"], &["selling"]);
    // After a pause, `opened_ms` counts from its end.
    let opened_ms = overview.opened_ms.take();
    overview.paused.push("ferries".parse().unwrap());
    let paused = ["The sale is paused", "cargo ops concert resume ferries"];
    check(&overview, &paused, &["Nothing has been sold"]);
    overview.paused.clear();
    overview.opened_ms = opened_ms;
    // The first buyers need time to pay.
    overview.opened_ms = Some(30_000);
    check(&overview, &["No sales at the moment", "Nothing to do"], &[]);
    overview.opened_ms = Some(3_600_000);
    overview.unallocated = 0;
    for region in &mut overview.regions {
        (region.free, region.held, region.unsold_at_most) = (0, 0, 0);
    }
    check(&overview, &["Sold out", "Nothing to do"], &[]);
    overview.on_sale.clear();
    let opening = "2027-01-16T09:00:00Z".parse().unwrap();
    overview.next_opening = Some((opening, "Tidal Songs".to_owned()));
    check(
        &overview,
        &["No concert is on sale", "Tidal Songs goes on sale on 2027-01-16 09:00 UTC."],
        &[],
    );
}

#[test]
fn buyers_of_a_paused_concert_raise_no_alarm_that_nothing_is_sold() {
    let mut overview = selling();
    overview.last_sale_age_ms = Some(180_000);
    overview.on_sale.push("Tidal Songs".to_owned());
    overview.paused.push("ferries".parse().unwrap());
    let expected = ["Nothing has been sold for 3 min", "Buyers wait for 76,600 tickets"];
    check(&overview, &expected, &[]);
    for region in &mut overview.regions {
        region.requested = 0;
    }
    let expected = ["cargo ops concert resume ferries", "people wait 38,300"];
    check(&overview, &expected, &["Nothing has been sold"]);
}
