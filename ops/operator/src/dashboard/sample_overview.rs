//! An overview for the unit tests of the dashboard and of the drills.

use arbiter_api::SalesOverview;
use serde_json::json;

/// A sale in which the region south is silent.
pub(crate) fn sample_overview() -> SalesOverview {
    let between = |at_least: u64, at_most: u64| json!({ "at_least": at_least, "at_most": at_most });
    let healthy = |region: &str, free: u64, waiting: u64| {
        json!({ "region": region, "health": "healthy", "health_text": "healthy, 1 s ago",
            "age_ms": 400, "free": between(free, free), "held": between(212, 212),
            "sold": between(3_000, 3_000), "waiting": waiting, "sold_per_s": 6.5,
            "received": 0, "returned": 0 })
    };
    let south = json!({ "region": "south", "health": "silent", "health_text": "no report for 42 s",
        "age_ms": 42_000, "free": between(0, 800), "held": between(0, 800),
        "sold": between(1_412, 2_212), "waiting": 2_900, "received": 0, "returned": 0 });
    let concert = |concert: &str, title: &str| {
        json!({ "concert": concert, "title": title, "paused": false, "total": 5_000,
            "sold": 3_706, "waiting": 19_150, "sold_per_s": 6.5 })
    };
    let alarm = json!({ "is_urgent": true, "heading": "south has not reported for 42 s",
        "meaning": "Buyers there may still buy its 800 tickets.",
        "next_step": "See whether its servers run:", "command": "cargo ops status" });
    let overview = json!({
        "node": 2, "term": 3, "index": 70, "as_of": "2027-03-01T10:09:31Z",
        "subject": "2 concerts on sale", "activity": "selling", "headline": "Tickets are selling",
        "age_ms": 400, "sold_per_s": 13.0, "last_sale_age_ms": 900,
        "history": { "step_ms": 1_000, "most_in_10_s": 188,
            "sold": (0..160).map(|at| at / 8).collect::<Vec<_>>() },
        "alarms": [alarm],
        "stock": { "total": 10_000, "sold": 7_412, "held": 424, "free": 1_364, "not_known": 800 },
        "buyers": { "waiting": 38_300, "paying": between(212, 212), "typical_wait_ms": 240_000,
            "longest_wait_ms": 540_000, "refused_per_s": 0.0 },
        "provider": { "limit_per_s": 25, "calls_per_s": 21.0, "failed_per_s": 0.2,
            "waiting_calls": 7 },
        "regions": [healthy("east", 1_273, 18_400), south, healthy("west", 91, 19_900)],
        "moves": [{ "from": "east", "to": "west", "tickets": 400 }],
        "concert_count": 2,
        "concerts": [concert("ferries", "The Night Ferries"), concert("spring", "春\u{1b}[2J之声")],
    });
    serde_json::from_value(overview).unwrap()
}
