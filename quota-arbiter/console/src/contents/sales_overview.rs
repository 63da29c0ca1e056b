//! Turns the leader's facts into the [`SalesOverview`] that page and terminal show.

use std::cmp::Reverse;

use arbiter_api::{
    SalesOverview, TicketPlace,
    findings::fault_text,
    limits::PAYING_COUNTED_MAX,
    overview::{
        BuyerFigures, CountBounds, ProviderBudget, RegionCondition, RegionFigures, SalesActivity,
        StockFigures, TicketFlow,
    },
    vitals::NodeVitals,
};
use arbiter_common::limits::SALES_RATE_PERIOD_S;
use quota_protocol::issuer::RegionState;

use super::{
    alarms::alarms,
    gate_facts::visitors_text,
    layout::{day_text, duration_text, grouped, hour_text, moment_text},
    sale_facts::{RegionFacts, SaleFacts},
};
use crate::limits::{LISTED_DRAWS_MAX, LISTED_FLOWS_MAX};

/// Sums the facts up and puts them into words.
pub(crate) fn describe(facts: &SaleFacts, provider_calls_per_s: Option<u32>) -> SalesOverview {
    let (activity, headline) = activity(facts);
    let nodes = || facts.regions.iter().flat_map(|region| &region.vitals.0);
    let sum = |of: fn(&NodeVitals) -> f32| nodes().fold(0.0, |sum, node| sum + f64::from(of(node)));
    SalesOverview {
        meta: facts.meta,
        subject: subject(facts),
        activity,
        headline,
        age_ms: facts.reporting().filter_map(|region| region.report_age_ms).max(),
        sold_per_s: facts.sold_per_s(),
        last_sale_age_ms: facts.last_sale_age_ms,
        history: facts.history.clone(),
        alarms: alarms(facts),
        stock: StockFigures {
            total: facts.total,
            sold: facts.sold(),
            held: facts.held(),
            free: facts.free(),
            not_known: facts.cut_off().map(|region| region.unsold).sum(),
        },
        buyers: BuyerFigures { refused_per_s: sum(|node| node.refused_per_s), ..buyers(facts) },
        provider: ProviderBudget {
            limit_per_s: provider_calls_per_s,
            calls_per_s: sum(|node| node.provider.calls_per_s),
            failed_per_s: sum(|node| node.provider.failed_per_s),
            waiting_calls: nodes().map(|node| u64::from(node.provider.waiting_calls)).sum(),
        },
        regions: facts.regions.iter().map(region_figures).collect(),
        moves: flows(&facts.regions),
        concert_count: facts.selected as u64,
        concerts: facts.busiest.clone(),
        next_opening: facts.next_opening.clone(),
        draws: (facts.shown_draws().take(LISTED_DRAWS_MAX))
            .map(|draw| draw.figures(facts.meta.as_of))
            .collect(),
        gates: facts.gates.listed.clone(),
        only_gates: facts.gates.are_alone,
        in_channels: Some(facts.in_channels).filter(|tickets| *tickets > 0),
        all_on_hold: facts.is_all_on_hold(),
        on_hold_until: facts.on_hold_until(),
        time_zone: facts.time_zone.clone(),
    }
}

fn all_on_hold_text(facts: &SaleFacts) -> String {
    let (unpaid, come) = match facts.held() {
        1 => ("1 is".to_owned(), "comes"),
        held => (format!("{} are", grouped(held)), "come"),
    };
    let zone = facts.time_zone.as_ref();
    let back = match facts.on_hold_until() {
        Some(at) if day_text(zone, at) == day_text(zone, facts.meta.as_of) => {
            format!("{come} back by {}", hour_text(zone, at))
        }
        Some(at) => format!("{come} back by {}", moment_text(zone, at)),
        None => "may come back".to_owned(),
    };
    format!("All tickets are taken. {unpaid} unpaid, and {back}")
}

fn subject(facts: &SaleFacts) -> String {
    let concerts = facts.selected - facts.gates.names.len();
    match (&facts.busiest[..], &facts.gates.listed[..]) {
        ([], []) => "Nothing on sale".to_owned(),
        ([], [only]) => only.title.clone(),
        ([], _) => format!("{} gates", grouped(facts.selected as u64)),
        ([only], _) => only.title.clone(),
        _ => format!("{} concerts on sale", grouped(concerts as u64)),
    }
}

fn gate_activity(facts: &SaleFacts) -> (SalesActivity, String) {
    use SalesActivity::{Idle, Paused, Selling};
    if facts.on_sale > 0 && facts.paused.len() == facts.on_sale {
        (Paused, "Admission is paused".to_owned())
    } else if facts.held() > 0 {
        (Selling, visitors_text(facts.held()))
    } else if let Some(draw) = facts.running_draws().next() {
        (Idle, draw.headline(facts.meta.as_of))
    } else if facts.on_sale > 0 {
        (Idle, visitors_text(0))
    } else if facts.next_opening.is_some() {
        (Idle, "The gate has not opened yet".to_owned())
    } else {
        (Idle, "The gate is closed".to_owned())
    }
}

fn activity(facts: &SaleFacts) -> (SalesActivity, String) {
    use SalesActivity::{Idle, Paused, Selling, SoldOut, Stalled, Unknown};
    if let Some(stalled_ms) = facts.stalled_ms() {
        return (Stalled, format!("Nothing has been sold for {}", duration_text(stalled_ms)));
    }
    let sells = facts.last_sale_age_ms.is_some_and(|ms| ms < (SALES_RATE_PERIOD_S + 1) * 1_000);
    let (activity, text) = if facts.regions.iter().all(|region| region.report_age_ms.is_none()) {
        (Unknown, "No region has reported yet")
    } else if facts.reporting().next().is_none() {
        (Unknown, "No region reports")
    } else if facts.gates.are_alone {
        return gate_activity(facts);
    } else if facts.on_sale > 0 && facts.paused.len() == facts.on_sale {
        (Paused, "The sale is paused")
    } else if facts.is_sold_out() {
        (SoldOut, "Sold out")
    } else if facts.is_all_on_hold() {
        return (if sells { Selling } else { Idle }, all_on_hold_text(facts));
    } else if sells {
        (Selling, "Tickets are selling")
    } else if let Some(draw) = facts.running_draws().next().filter(|_| facts.opened_ms.is_none()) {
        return (Idle, draw.headline(facts.meta.as_of));
    } else if facts.selected == 0 {
        (Idle, "No concert is on sale")
    } else if facts.on_sale == 0 && facts.next_opening.is_some() {
        (Idle, "The sale has not opened yet")
    } else if facts.on_sale == 0 {
        (Idle, "The sale is over")
    } else if facts.cut_off().next().is_some() {
        (Idle, "No sales in the regions that report")
    } else {
        (Idle, "No sales at the moment")
    };
    (activity, text.to_owned())
}

fn buyers(facts: &SaleFacts) -> BuyerFigures {
    let queues = facts.reporting().flat_map(|region| &region.queues);
    let waits = queues.filter_map(|queue| Some((queue.typical_wait_ms?, queue.waiting)));
    let (mut weighted_ms, mut buyers) = (0, 0);
    for (wait_ms, waiting) in waits {
        weighted_ms += u128::from(wait_ms) * u128::from(waiting);
        buyers += u128::from(waiting);
    }
    let typical_wait_ms = weighted_ms.checked_div(buyers).filter(|_| !facts.is_all_on_hold());
    BuyerFigures {
        waiting: facts.waiting(),
        paying: paying(facts).filter(|_| facts.is_whole_sale && facts.gates.names.is_empty()),
        typical_wait_ms: typical_wait_ms.map(|ms| ms as u64),
        longest_wait_ms: facts.reporting().map(|region| region.longest_wait_ms).max().unwrap_or(0),
        refused_per_s: 0.0,
    }
}

/// A region counts only so many holds. Beyond that, each buyer has at least one of its tickets.
fn paying(facts: &SaleFacts) -> Option<CountBounds> {
    facts.reporting().try_fold(CountBounds::default(), |sum, region| {
        let counted = region.vitals.paying()?;
        // The count may be a little older than the tickets on hold.
        let at_least = u64::from(counted).min(region.held);
        let at_most = if counted < PAYING_COUNTED_MAX { at_least } else { region.held };
        Some(CountBounds { at_least: sum.at_least + at_least, at_most: sum.at_most + at_most })
    })
}

fn region_figures(region: &RegionFacts) -> RegionFigures {
    let (health, health_text) = health(region);
    let unsold = CountBounds { at_least: 0, at_most: region.unsold };
    let (free, held, sold) = if region.is_cut_off() {
        (
            unsold,
            unsold,
            CountBounds { at_least: region.sold, at_most: region.sold + region.unsold },
        )
    } else {
        let exactly = CountBounds::exactly;
        (exactly(region.unsold - region.held), exactly(region.held), exactly(region.sold))
    };
    RegionFigures {
        region: region.region,
        health,
        health_text,
        age_ms: region.report_age_ms,
        free,
        held,
        sold,
        waiting: region.waiting.filter(|_| region.state != RegionState::WrittenOff),
        sold_per_s: region.is_reporting().then_some(region.sold_per_s),
        received: region.received,
        returned: region.returned,
    }
}

/// Whether a region works, and how it is in words.
pub(crate) fn health(region: &RegionFacts) -> (RegionCondition, String) {
    use RegionCondition::{Draining, Healthy, Impaired, NotStarted, Silent, WrittenOff};
    let age = duration_text(region.report_age_ms.unwrap_or_default());
    match (region.state, region.vitals.faults().first()) {
        (RegionState::WrittenOff, _) => (WrittenOff, "written off".to_owned()),
        _ if !region.is_registered => (NotStarted, "has never started".to_owned()),
        _ if region.is_silent && region.report_age_ms.is_none() => {
            (Silent, "has not reported yet".to_owned())
        }
        _ if region.is_silent => (Silent, format!("no report for {age}")),
        _ if region.behind.is_some() => (Impaired, "ignores the arbiters".to_owned()),
        (_, Some(fault)) => (Impaired, format!("{}, {age} ago", fault_text(*fault))),
        _ if region.vitals.settings().iter().any(|finding| finding.stops_sales()) => {
            (Impaired, format!("unsafe setting, {age} ago"))
        }
        (RegionState::Draining, None) => (Draining, format!("draining, {age} ago")),
        (RegionState::Active, None) => (Healthy, format!("healthy, {age} ago")),
    }
}

/// Tickets move through the pool. This pairs the regions that have lost tickets on balance with
/// those that have gained some.
fn flows(regions: &[RegionFacts]) -> Vec<TicketFlow> {
    let balances = |of: fn(&RegionFacts) -> u64| {
        let balances = regions.iter().map(|region| (of(region), region.region));
        let mut balances = balances.filter(|(tickets, _)| *tickets > 0).collect::<Vec<_>>();
        balances.sort();
        balances
    };
    let mut givers = balances(|region| region.returned.saturating_sub(region.received));
    let mut takers = balances(|region| region.received.saturating_sub(region.returned));
    let mut flows = Vec::new();
    loop {
        let (giver, taker) = (givers.pop(), takers.pop());
        let Some(tickets) = giver.iter().chain(&taker).map(|(tickets, _)| *tickets).min() else {
            break;
        };
        let rest = |side: Option<(u64, _)>| side.filter(|(all, _)| *all > tickets);
        givers.extend(rest(giver).map(|(all, region)| (all - tickets, region)));
        takers.extend(rest(taker).map(|(all, region)| (all - tickets, region)));
        let place = |side: Option<(u64, _)>| {
            side.map_or(TicketPlace::Pool, |(_, region)| TicketPlace::Region(region))
        };
        flows.push(TicketFlow { from: place(giver), to: place(taker), tickets });
    }
    flows.sort_by_key(|flow| Reverse(flow.tickets));
    flows.truncate(LISTED_FLOWS_MAX);
    flows
}
