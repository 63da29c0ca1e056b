//! The console's texts in each state of a sale.

use arbiter_api::{
    ReplyMeta,
    overview::{ConcertFigures, NextOpening, SalesCurve},
    vitals::{NodeVitals, QueueVitals, RegionFault},
};
use arbiter_common::node_reports::RegionVitals;
use askama::Template as _;
use quota_protocol::issuer::RegionState;

use super::overview_page::OverviewPage;
use crate::contents::{
    sale_facts::{RegionFacts, SaleFacts},
    sales_overview::describe,
};

/// A node of this release that has nothing to report.
pub(crate) fn current_node() -> NodeVitals {
    let definition_format = Some(region_api::wire::ConcertDefinition::FORMAT_VERSION);
    NodeVitals { definition_format, ..NodeVitals::default() }
}

pub(crate) fn region(name: &str, free: u64, waiting: u32) -> RegionFacts {
    let concert = "ferries".parse().unwrap();
    let node = NodeVitals { paying: Some(106), ..current_node() };
    RegionFacts {
        region: name.parse().unwrap(),
        state: RegionState::Active,
        is_registered: true,
        is_silent: false,
        report_age_ms: Some(900),
        behind: None,
        held: 200,
        sold: 3_000,
        unsold: free + 200,
        waiting: Some(waiting.into()),
        queues: vec![QueueVitals { concert, waiting, typical_wait_ms: Some(240_000) }],
        longest_wait_ms: 540_000,
        sold_per_s: 6.5,
        received: 0,
        returned: 0,
        vitals: RegionVitals(vec![node]),
    }
}

/// East and west sell, and 400 tickets have just moved.
pub(crate) fn selling() -> SaleFacts {
    let east = RegionFacts { returned: 400, ..region("east", 1_204, 18_400) };
    let west = RegionFacts { received: 400, ..region("west", 96, 19_900) };
    let concert = ConcertFigures {
        concert: "ferries".parse().unwrap(),
        title: "The <Night> Ferries".to_owned(),
        paused: false,
        total: 8_000,
        sold: 6_000,
        waiting: 38_300,
        sold_per_s: 13.0,
    };
    SaleFacts {
        meta: ReplyMeta {
            node: 2,
            term: 7,
            index: 88_214,
            as_of: "2027-01-15T09:09:31Z".parse().unwrap(),
        },
        is_whole_sale: true,
        blocked: 0,
        selected: 1,
        on_sale: 1,
        busiest: vec![concert],
        only: None,
        seat_map: None,
        time_zone: None,
        has_unserved_buyers: true,
        opened_ms: Some(571_000),
        next_opening: None,
        total: 8_000,
        unallocated: 300,
        regions: vec![east, west],
        elected_age_ms: 901_000,
        last_sale_age_ms: Some(1_000),
        history: SalesCurve { step_ms: 5_000, sold: vec![0, 60, 70, 65], most_in_10_s: 140 },
        paused: Default::default(),
        frozen: Default::default(),
        awaited: None,
        forgotten: None,
        draws: Vec::new(),
        gates: Default::default(),
        in_channels: 0,
        awaited_channels: Default::default(),
        arbiters: [(1, true), (2, true), (3, true)].into(),
        watched: Vec::new(),
    }
}

pub(crate) fn html(facts: &SaleFacts, is_updating: bool) -> String {
    OverviewPage::new(&describe(facts, Some(25)), None, is_updating).render().unwrap()
}

/// The page as text: without tags, and with single spaces.
fn text(overview: &SaleFacts) -> String {
    let html = html(overview, true);
    let (_, body) = html.split_once("<body>").unwrap();
    let texts = body.split('<').filter_map(|part| part.split_once('>').map(|(_, text)| text));
    let words = texts.flat_map(str::split_whitespace);
    words.collect::<Vec<_>>().join(" ")
}

pub(crate) fn check(overview: &SaleFacts, expected: &[&str], absent: &[&str]) {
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
        "at most 14 a second",
        "Nothing to do",
        "8,000 tickets on sale 6,000 sold 400 on hold, being paid 1,600 free",
        "people wait 38,300 expected wait 4 min longest so far 9 min people pay 212",
        "of 25 provider calls a second",
        "400 tickets moved from east to west in the last minute",
        "healthy, 1 s ago",
        "arbiter 2 at 09:09:31 UTC",
    ];
    check(&selling(), &expected, &["Alarm"]);
    let (html, still) = (html(&selling(), true), html(&selling(), false));
    assert!(!html.contains("<Night>") && !html.contains("<script>"), "{html}");
    assert!(html.contains(r#"http-equiv="refresh""#));
    assert!(!still.contains("<script"));
    assert!(!still.contains(r#"http-equiv="refresh""#));
}

#[test]
fn a_region_that_does_not_report_is_an_alarm_and_its_figures_have_their_age() {
    let mut overview = selling();
    overview.regions.push(RegionFacts {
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
            "0 to 800 free",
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
    let expected = [
        "No region has reported yet",
        "has not reported yet 0 to 800 free",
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
        overview.regions.push(RegionFacts {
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
        region.sold_per_s = 0.0;
    }
    check(&overview, &["Nothing has been sold for 3 min", "cargo ops status"], &["selling"]);
    // After a pause, `opened_ms` counts from its end.
    let opened_ms = overview.opened_ms.take();
    overview.paused.insert("ferries".parse().unwrap());
    let paused = ["The sale is paused", "cargo ops concert resume ferries"];
    check(&overview, &paused, &["Nothing has been sold"]);
    overview.paused.clear();
    overview.opened_ms = opened_ms;
    // The first buyers need time to pay.
    overview.opened_ms = Some(30_000);
    check(&overview, &["No sales at the moment", "Nothing to do"], &[]);
    overview.opened_ms = Some(3_600_000);
    (overview.unallocated, overview.has_unserved_buyers) = (0, false);
    for region in &mut overview.regions {
        (region.sold, region.held, region.unsold) = (4_000, 0, 0);
    }
    check(&overview, &["Sold out", "Nothing to do"], &[]);
    let order = super::readiness_tests::order("ferries", "2020-01-01T00:00:00Z");
    for waiting in [0, 1] {
        let mut shown = describe(&overview, None);
        shown.buyers.waiting = waiting;
        let controls = crate::parts::controls::ConcertControls::new(&order, overview.meta.as_of);
        let page = OverviewPage::new(&shown, Some(controls), true).render().unwrap();
        assert_eq!(page.contains(r#"id="end-queue" data-live hidden"#), waiting == 0, "{page}");
    }
    (overview.on_sale, overview.selected, overview.total) = (0, 0, 0);
    let (concert, title) = ("tidal".parse().unwrap(), "Tidal Songs".to_owned());
    let at = "2027-01-16T09:00:00Z".parse().unwrap();
    overview.next_opening = Some(NextOpening { concert, title, at, time_zone: None });
    check(
        &overview,
        &["No concert is on sale", "Tidal Songs goes on sale on 2027-01-16 09:00 UTC."],
        &[],
    );
}

#[test]
fn all_on_hold_is_no_alarm_and_has_the_end_of_the_holds_instead_of_a_wait() {
    let mut overview = selling();
    (overview.last_sale_age_ms, overview.has_unserved_buyers) = (Some(180_000), false);
    (overview.total, overview.unallocated, overview.blocked) = (6_410, 10, 10);
    overview.time_zone = Some("Europe/Berlin".parse().unwrap());
    overview.regions.iter_mut().for_each(|region| region.unsold = region.held);
    for (region, end, back) in [
        (0, "2027-01-15T09:19:00Z", "may come back"),
        (1, "2027-01-15T09:17:00Z", "come back by 10:19"),
        (1, "2027-01-16T09:00:00Z", "come back by Sat 16 Jan 2027, 10:00"),
    ] {
        let ends = &mut overview.regions[region].vitals.0[0].last_hold_ends;
        ends.insert("ferries".parse().unwrap(), end.parse().unwrap());
        let headline = format!("All tickets are taken. 400 are unpaid, and {back}");
        let expected = [headline.as_str(), "Nothing to do", "expected wait –", "10:09:31 CET"];
        check(&overview, &expected, &["Nothing has been sold", "UTC"]);
    }
}

#[test]
fn only_many_holds_beside_fewer_sales_point_to_failing_payments() {
    for (sold, held, expected) in [(0, 800, true), (715, 85, false), (0, 4, false)] {
        let tickets = crate::contents::concert_state::SoldTickets { sold, held, total: 800 };
        assert_eq!(tickets.are_mostly_unpaid(), expected, "{sold}, {held}");
    }
}

#[test]
fn buyers_of_a_paused_concert_raise_no_alarm_that_nothing_is_sold() {
    let mut overview = selling();
    overview.last_sale_age_ms = Some(180_000);
    overview.on_sale = 2;
    overview.regions[0].queues[0].concert = "tidal".parse().unwrap();
    overview.paused.insert("ferries".parse().unwrap());
    let expected = ["Nothing has been sold for 3 min", "18,400 buyers wait for concerts that"];
    check(&overview, &expected, &[]);
    overview.regions[0].queues[0].concert = "ferries".parse().unwrap();
    let expected = ["cargo ops concert resume ferries", "people wait 38,300"];
    check(&overview, &expected, &["Nothing has been sold"]);
}

#[test]
fn a_fault_that_one_node_reports_is_an_alarm_and_its_region_is_not_healthy() {
    for (fault, heading, command) in [
        (RegionFault::Redis, "Redis is away in east", "cargo ops region servers east"),
        (RegionFault::ConcertHalted, "A concert is halted in east", "region continue east"),
        (RegionFault::Provider, "Payments fail in east", "cargo ops concert pause"),
    ] {
        let mut overview = selling();
        let node = NodeVitals { faults: vec![fault], ..current_node() };
        overview.regions[0].vitals.0.push(node);
        check(&overview, &[heading, command, "west healthy"], &["east healthy", "Nothing to do"]);
    }
}

#[test]
fn a_node_from_before_the_previous_release_is_an_urgent_alarm() {
    for (definition_format, is_too_old) in [(None, true), (Some(13), true), (Some(14), false)] {
        let mut overview = selling();
        let node = NodeVitals { node: "west-2".to_owned(), definition_format, ..current_node() };
        overview.regions[1].vitals.0.push(node);

        let alarms = describe(&overview, None).alarms;
        assert_eq!(alarms.len(), usize::from(is_too_old), "{alarms:?}");
        for alarm in alarms {
            assert_eq!(alarm.heading, "A node is too old in west");
            assert!(alarm.is_urgent && alarm.meaning.ends_with(" at west-2."), "{alarm:?}");
        }
    }
}

#[test]
fn a_halted_region_is_advised_to_continue_and_not_to_be_written_off() {
    let mut overview = selling();
    let east = &mut overview.regions[0];
    east.is_silent = true;
    east.vitals.0[0].faults = vec![RegionFault::RegionHalted, RegionFault::ConcertHalted];
    check(&overview, &["1 thing to know", "region continue east"], &["Write it off"]);
}

#[test]
fn a_setting_that_stops_sales_is_an_alarm_with_its_name() {
    use super::readiness_tests::fsync_off;
    use arbiter_api::vitals::FindingEffect;
    let (mut overview, alarm) = (selling(), ["Unsafe setting in east: fsync", "fsync is off"]);
    overview.regions[0].vitals.0[0].settings = fsync_off(FindingEffect::Warning);
    check(&overview, &["east healthy"], &alarm);
    overview.regions[0].vitals.0[0].settings = fsync_off(FindingEffect::StopsSales);
    check(&overview, &alarm, &["east healthy"]);
}

#[test]
fn moves_are_paired_between_the_regions_that_lost_and_gained_tickets() {
    let mut overview = selling();
    overview.regions.push(RegionFacts { received: 150, returned: 20, ..region("zenith", 0, 0) });
    overview.regions[0].returned = 500;
    let moves = describe(&overview, None).moves;
    let moves = moves.iter().map(|flow| format!("{} {} {}", flow.from, flow.to, flow.tickets));
    assert_eq!(moves.collect::<Vec<_>>(), ["east west 400", "east zenith 100", "pool zenith 30"]);
}

#[test]
fn thousands_of_paused_concerts_share_a_short_alarm() {
    let mut overview = selling();
    overview.paused = (0..2_000).map(|n| format!("c{n}").parse().unwrap()).collect();
    check(&overview, &["1 thing to know", "and 1,990 more is paused", "resume NAME"], &[]);
}
