//! Each check before a sale passes when all is well, and fails for its own reason alone.

use std::time::Duration;

use arbiter_api::{
    ConcertOrder,
    checks::{CheckReport, OperatorCheck},
    plans::{PlanReport, RegionNeeds},
    vitals::{
        ClockOffset, FindingEffect, NodeCapacity, NodeVitals, ProviderCallResult, ProviderVitals,
        RegionFault, SettingFinding,
    },
};
use region_api::{
    Timestamp,
    wire::{CodeSeries, ServerFinding, ServerFindingKind},
};
use serde_json::json;

use super::{readiness_page::ReadinessList, render_tests::selling};
use crate::contents::{
    readiness::{CheckOutcome, ReadinessFacts},
    sale_facts::SaleFacts,
};

fn time(text: &str) -> Option<Timestamp> {
    Some(text.parse().unwrap())
}

pub(crate) fn order(concert: &str, opens: &str) -> ConcertOrder {
    let tier = json!({"tier": "A", "price": {"amount": 100, "currency": "EUR"}, "total": 8_000});
    let definition = json!({"title": "The Night Ferries", "sale_opens_at": opens, "tiers": [tier]});
    serde_json::from_value(json!({"concert": concert, "definition": definition})).unwrap()
}

fn ready_node() -> NodeVitals {
    let last_call = Some(ProviderCallResult { age_ms: 0, took_ms: 180, succeeded: true });
    NodeVitals {
        provider: ProviderVitals { is_live: true, last_call, ..ProviderVitals::default() },
        // An offset that the measurement's error explains is none.
        clock: Some(ClockOffset { ahead_ms: 150, error_ms: 80 }),
        certificate_expires_at: time("2027-03-02T00:00:00Z"),
        sends_mails: true,
        checks_humans: true,
        ..super::render_tests::current_node()
    }
}

fn stop_mails(node: &mut NodeVitals) {
    let kind = ServerFindingKind::Mail;
    node.findings.push(ServerFinding { kind, is_urgent: true, cause: "refused".to_owned() });
}

pub(crate) fn fsync_off(effect: FindingEffect) -> Vec<SettingFinding> {
    vec![SettingFinding { effect, setting: "fsync".to_owned(), text: "fsync is off".to_owned() }]
}

/// The checks that do not pass after these changes to a cluster that is ready.
pub(crate) fn open_checks(
    change_sale: impl Fn(&mut SaleFacts, &mut ConcertOrder),
    change_facts: impl Fn(&mut ReadinessFacts<'_>),
) -> Vec<&'static str> {
    let checks = read_ready_cluster(change_sale, |facts| {
        change_facts(facts);
        facts.checks()
    });
    let open = checks.into_iter().filter(|(_, one)| matches!(one, CheckOutcome::Open(_)));
    open.map(|(name, _)| name).collect()
}

fn read_ready_cluster<T>(
    change_sale: impl Fn(&mut SaleFacts, &mut ConcertOrder),
    read: impl Fn(&mut ReadinessFacts<'_>) -> T,
) -> T {
    let (mut sale, mut order) = (selling(), order("ferries", "2027-01-15T10:00:00Z"));
    for region in &mut sale.regions {
        region.vitals.0 = vec![ready_node()];
    }
    order.definition.human_check = true;
    change_sale(&mut sale, &mut order);
    use OperatorCheck::{Backup, Books, Edges, LoadTest};
    let report =
        |check| CheckReport { check, passed: true, summary: "Fine".to_owned(), findings: vec![] };
    let reported = [Backup, Books, Edges, LoadTest].map(|one| (one, (Duration::ZERO, report(one))));
    let mut facts = ReadinessFacts {
        order: &order,
        sale: &sale,
        provider_calls_per_s: Some(25),
        certificate_expires_at: time("2028-01-01T00:00:00Z"),
        reported: reported.into(),
        plan: None,
    };
    read(&mut facts)
}

#[test]
fn the_list_shows_what_stops_buyers_then_the_promoter_s_part_and_folds_the_rest() {
    let list = |change: fn(&mut NodeVitals), text: &str| {
        let change = |sale: &mut SaleFacts, order: &mut ConcertOrder| {
            order.definition.picture_url = Some("https://cdn.example/a.jpg".to_owned());
            order.definition.description = text.to_owned();
            order.definition.address = text.to_owned();
            let keys = ["name", "contact", "terms_url", "privacy_url"].map(str::to_owned);
            for region in &mut sale.regions {
                region.vitals.0[0].shop_keys = Some(keys.to_vec());
            }
            change(&mut sale.regions[1].vitals.0[0]);
        };
        let list = read_ready_cluster(change, |facts| ReadinessList::of(facts));
        let [shown, folded] = [&list.shown, &list.folded]
            .map(|checks| Vec::from_iter(checks.iter().map(|(name, _)| *name)).join(", "));
        format!("{}: {shown} ({folded})", list.heading())
    };
    assert_eq!(list(|_| {}, "Songs"), "Ready:  ()");
    let unsafe_setting = list(|node| node.settings = fsync_off(FindingEffect::Warning), "Songs");
    assert_eq!(unsafe_setting, "Nothing for you to fix:  (Databases)");
    let no_sales = list(|node| node.settings = fsync_off(FindingEffect::StopsSales), "");
    assert_eq!(no_sales, "3 things to fix: Regions, Description, Address (Databases)");
    assert_eq!(list(|node| node.provider.is_live = false, "Songs"), "1 thing to fix: Payments ()");
    assert_eq!(
        list(|node| node.sends_mails = false, ""),
        "3 things to fix: Description, Address, Mails ()"
    );
    assert_eq!(list(stop_mails, ""), "3 things to fix: Mails, Description, Address ()");
    let no_privacy = list(|node| node.shop_keys.as_mut().unwrap().truncate(3), "Songs");
    assert_eq!(no_privacy, "1 thing to fix: Privacy notice ()");
    assert!(list(|node| node.shop_keys = None, "Songs").contains("(Seller's name, Contact"));
}

#[test]
fn a_method_whose_refunds_end_before_the_concert_gets_a_note() {
    for (currency, starts_at, expected) in [
        ("EUR", "2027-07-14T09:00:00Z", ""),
        ("EUR", "2027-07-14T11:00:00Z", "Refunds"),
        ("PLN", "2028-01-01T00:00:00Z", ""),
    ] {
        let change = |sale: &mut SaleFacts, order: &mut ConcertOrder| {
            order.definition.starts_at = time(starts_at);
            let periods = [(currency.to_owned(), [("p24".to_owned(), 180)].into())];
            sale.regions[1].vitals.0[0].provider.refund_days = periods.into();
        };
        let open = open_checks(change, |_| {});
        assert_eq!(String::from_iter(open.into_iter().filter(|it| *it == "Refunds")), expected);
    }
}

#[test]
fn the_notice_on_withdrawal_needs_a_date_and_a_train_needs_its_timetable() {
    let warnings = |owes_notice: bool, change: fn(&mut ConcertOrder)| {
        let change = |sale: &mut SaleFacts, order: &mut ConcertOrder| {
            sale.regions[0].vitals.0[0].owes_withdrawal_notice = owes_notice;
            order.definition.starts_at = None;
            change(order);
        };
        let checks = read_ready_cluster(change, |facts| facts.promoter_checks());
        let names = checks.into_iter().map(|(name, _)| name);
        Vec::from_iter(names.filter(|name| ["Date", "Timetable"].contains(name))).join(", ")
    };
    assert_eq!(warnings(true, |_| {}), "Date");
    assert_eq!(warnings(false, |_| {}), "");
    let dated = |it: &mut ConcertOrder| it.definition.starts_at = Some(it.definition.sale_opens_at);
    assert_eq!(warnings(true, dated), "");
    let train = |it: &mut ConcertOrder| {
        it.definition.stops = ["Berlin", "Erfurt", "Munich"].map(str::to_owned).to_vec();
    };
    assert_eq!(warnings(true, train), "Timetable");
}

#[test]
fn a_problem_of_one_node_fails_its_check() {
    let check = |change: fn(&mut NodeVitals), expected: &[&str]| {
        let open = open_checks(|sale, _| change(&mut sale.regions[1].vitals.0[0]), |_| {});
        assert_eq!(open, expected);
    };
    check(|_| {}, &[]);
    check(|node| node.checks_humans = false, &["Bots"]);
    check(|node| node.provider.is_absent = true, &["Payments"]);
    check(|node| node.provider.is_live = false, &["Payments"]);
    check(|node| node.provider.last_call.as_mut().unwrap().succeeded = false, &["Payments"]);
    check(|node| node.provider.last_call.as_mut().unwrap().age_ms = 600_000, &["Payments"]);
    check(|node| node.faults.push(RegionFault::Redis), &["Regions"]);
    check(|node| node.settings = fsync_off(FindingEffect::StopsSales), &["Regions", "Databases"]);
    check(|node| node.settings = fsync_off(FindingEffect::Warning), &["Databases"]);
    check(|node| node.settings = fsync_off(FindingEffect::Accepted), &[]);
    check(|node| node.clock = Some(ClockOffset { ahead_ms: -340, error_ms: 5 }), &["Clocks"]);
    check(|node| node.certificate_expires_at = time("2027-01-20T00:00:00Z"), &["Certificates"]);
}

#[test]
fn a_waiting_list_needs_mails_and_a_series_needs_a_valid_code() {
    let open = |sends_mails: bool, revoked: &str| {
        let change = |sale: &mut SaleFacts, order: &mut ConcertOrder| {
            sale.regions[1].vitals.0[0].sends_mails = sends_mails;
            order.definition.waiting_list_hold_ms = Some(3_600_000);
            order.definition.personal_codes = vec![CodeSeries::new("fans", 9, [1; 32])];
            order.definition.personal_codes[0].revoked = revoked.parse().unwrap();
        };
        open_checks(change, |_| {})
    };
    assert_eq!(open(true, "1-8"), [""; 0]);
    assert_eq!(open(false, ""), ["Mails", "Waiting list"]);
    assert_eq!(open(true, "1-9"), ["Personal codes"]);
}

#[test]
fn late_codes_need_a_date_and_mails_that_take_at_most_half_of_their_time() {
    let open = |starts_at: Option<Timestamp>, change_node: fn(&mut NodeVitals)| {
        let change = |sale: &mut SaleFacts, order: &mut ConcertOrder| {
            change_node(&mut sale.regions[1].vitals.0[0]);
            sale.total = 7_200;
            order.definition.starts_at = starts_at;
            order.definition.codes_before_ms = Some(4 * 3_600_000);
        };
        open_checks(change, |_| {})
    };
    let date = time("2027-06-12T18:00:00Z");
    assert_eq!(open(date, |node| node.mails_per_s = Some(1.0)), [""; 0]);
    assert_eq!(open(date, |node| node.mails_per_s = Some(0.9)), ["Late codes"]);
    assert_eq!(open(date, |node| node.sends_mails = false), ["Mails", "Late codes"]);
    assert_eq!(open(None, |_| {}), ["Late codes"]);
}

#[test]
fn a_plan_passes_only_if_its_regions_report_enough_servers() {
    let open = |region: &str, processors: Option<u32>| {
        let capacity = processors.map(|processors| NodeCapacity {
            takes_joins: true,
            processors,
            redis_shards: 1,
            queue_shards: 8,
        });
        let needs = RegionNeeds {
            nodes: 1,
            node_processors: 4,
            redis_shards: 1,
            queue_shards: 1,
            databases: 1,
        };
        let plan = PlanReport {
            concert: "ferries".parse().unwrap(),
            buyers: 9_000,
            regions: [(region.parse().unwrap(), needs)].into(),
        };
        open_checks(
            |sale, _| sale.regions[0].vitals.0[0].capacity = capacity,
            |facts| facts.plan = Some(plan.clone()),
        )
    };
    assert_eq!(open("east", Some(4)), [""; 0]);
    assert_eq!(open("east", Some(3)), ["Capacity"]);
    assert_eq!(open("east", None), ["Capacity"], "a node that has not reported them");
    assert_eq!(open("nowhere", Some(4)), ["Capacity"]);
}

#[test]
fn fonts_pass_only_if_every_node_has_found_every_character() {
    let open = |checked: &str, missing: &str| {
        let change = |sale: &mut SaleFacts, order: &mut ConcertOrder| {
            order.definition.venue = "봄밤 Hall".into();
            let child = json!([{"name": "child", "title": "童", "amount": 60, "proof": "证"}]);
            order.definition.tiers[0].prices = serde_json::from_value(child).unwrap();
            for region in &mut sale.regions {
                region.vitals.0[0].fonts.checked = checked.into();
            }
            sale.regions[1].vitals.0[0].fonts.missing = missing.into();
        };
        open_checks(change, |_| {})
    };
    assert_eq!(open("밤봄童证🎉", "🎉"), [""; 0], "the symbol is of another concert");
    for missing in ["봄", "童", "证"] {
        assert_eq!(open("밤봄童证", missing), ["Fonts"], "{missing}");
    }
    assert_eq!(open("밤童证", ""), ["Fonts"]);
}

#[test]
fn a_concert_with_a_tax_rate_needs_the_seller_at_every_node() {
    let open = |change: fn(&mut Vec<NodeVitals>)| {
        let change = |sale: &mut SaleFacts, order: &mut ConcertOrder| {
            order.definition.vat_rate = "19".parse().ok();
            for region in &mut sale.regions {
                region.vitals.0[0].names_seller = true;
            }
            change(&mut sale.regions[1].vitals.0);
        };
        open_checks(change, |_| {})
    };
    assert_eq!(open(|_| {}), [""; 0]);
    assert_eq!(open(|nodes| nodes.push(ready_node())), ["Invoices"]);
    assert_eq!(open(|nodes| nodes[0].lacks_vat_id = true), ["Invoices"]);
    assert!(open(Vec::clear).contains(&"Invoices"));

    for (vat_id, is_open) in [("ATU1", false), ("U1", true)] {
        let change = |sale: &mut SaleFacts, order: &mut ConcertOrder| {
            order.definition.vat_rate = "19".parse().ok();
            order.definition.vat_id = vat_id.to_owned();
            for region in &mut sale.regions {
                region.vitals.0[0].names_seller = true;
                region.vitals.0[0].shop_keys = Some(vec!["e_invoices".to_owned()]);
            }
        };
        assert_eq!(open_checks(change, |_| {}).contains(&"Invoices"), is_open, "{vat_id}");
    }
}

#[test]
fn a_concert_that_could_not_sell_fails_its_check() {
    let too_cheap = open_checks(|_, order| order.definition.tiers[0].price.amount = 45, |_| {});
    assert_eq!(too_cheap, ["Payments"]);
    assert_eq!(open_checks(|_, order| order.paused = true, |_| {}), ["Times"]);
    let freeze =
        |sale: &mut SaleFacts, order: &mut ConcertOrder| sale.frozen = [order.concert].into();
    assert_eq!(open_checks(freeze, |_| {}), ["Tickets"]);
}

#[test]
fn guests_without_a_check_or_a_personal_code_get_a_warning() {
    for (guests, has_codes, is_hidden, expected) in [
        (true, false, true, &["Bots"][..]),
        (true, true, false, &["Bots"]),
        (true, true, true, &[]),
        (false, false, false, &[]),
    ] {
        let change = |_: &mut SaleFacts, order: &mut ConcertOrder| {
            let definition = &mut order.definition;
            (definition.human_check, definition.guests) = (false, guests);
            definition
                .personal_codes
                .extend(has_codes.then(|| CodeSeries::new("fans", 9, [7; 32])));
            definition.tiers[0].hidden = is_hidden;
        };
        assert_eq!(open_checks(change, |_| {}), expected, "{guests} {has_codes} {is_hidden}");
    }
}

#[test]
fn a_check_without_recent_knowledge_never_passes() {
    let without_vitals = open_checks(|sale, _| sale.regions[0].vitals.0.clear(), |_| {});
    assert_eq!(
        without_vitals,
        ["Payments", "Mails", "Regions", "Databases", "Clocks", "Certificates", "Bots"]
    );
    let check = |change: fn(&mut ReadinessFacts<'_>), expected: &[&str]| {
        assert_eq!(open_checks(|_, _| {}, change), expected);
    };
    check(|facts| facts.reported.clear(), &["Edges", "Backup", "Load test", "Books"]);
    check(
        |facts| facts.reported.values_mut().for_each(|(age, _)| *age = Duration::from_hours(2)),
        &["Edges"],
    );
    check(
        |facts| facts.reported.get_mut(&OperatorCheck::Books).unwrap().1.passed = false,
        &["Books"],
    );
    check(|facts| facts.provider_calls_per_s = None, &["Provider's limit"]);
    assert_eq!(open_checks(|sale, _| sale.arbiters.extend([(3, false)]), |_| {}), ["Arbiters"]);
}

#[test]
fn one_arbiter_and_one_region_without_a_provider_are_ready_for_a_free_concert() {
    let smallest = |sale: &mut SaleFacts, order: &mut ConcertOrder| {
        sale.arbiters = [(1, true)].into();
        sale.regions.truncate(1);
        sale.regions[0].vitals.0[0].provider =
            ProviderVitals { is_absent: true, ..ProviderVitals::default() };
        order.definition.tiers[0].price.amount = 0;
    };
    let no_limit = |facts: &mut ReadinessFacts<'_>| facts.provider_calls_per_s = None;
    assert_eq!(open_checks(smallest, no_limit), [""; 0]);
    let open = open_checks(|sale, _| sale.arbiters = [(1, true)].into(), no_limit);
    assert_eq!(open, ["Provider's limit", "Arbiters"]);
}

#[test]
fn fonts_must_have_the_characters_in_the_names_of_seats() {
    let plan = json!({"version": 1, "blocks": [{"section": "밤", "row": "1", "seats": ["证"]}]});
    let map = region_api::SeatMap::from_json(plan.to_string().as_bytes()).unwrap();
    for (missing, expected) in [("", &[][..]), ("밤", &["Fonts"]), ("证", &["Fonts"])] {
        let change = |sale: &mut SaleFacts, _: &mut ConcertOrder| {
            sale.seat_map = Some(map.clone());
            for region in &mut sale.regions {
                let fonts = &mut region.vitals.0[0].fonts;
                (fonts.checked, fonts.missing) = ("밤证".to_owned(), missing.to_owned());
            }
        };
        assert_eq!(open_checks(change, |_| {}), expected, "{missing}");
    }
}
