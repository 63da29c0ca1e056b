//! `/console/concerts/{concert}/report`: the result of a sale, to print. Tickets come from the log,
//! money and demand from the regions, and times from the history of the last two hours.

use std::{collections::BTreeMap, sync::Arc};

use arbiter_api::{ConcertOrder, channels::ChannelShare};
use arbiter_common::{
    body::PathSegments,
    sales_history::SalesSeries,
    view::{NodeView, ReadConsistency},
};
use axum::{extract::State, response::Response};
use common::http::Refusal;
use http::StatusCode;
use quota_protocol::{
    ChannelId, ConcertId, RegionId,
    issuer::{Pool, RegionState, Slice},
};
use region_api::{
    Timestamp,
    revenue::{RevenueGrouping, RevenueSums},
    venue_zone::venue_second_text,
};

use crate::{
    contents::{
        charts::SalesChart,
        demand_table::DemandTable,
        layout::{duration_text, grouped, list_text, page},
        sale_facts::pools_of,
    },
    context::ConsoleContext,
    parts::{concert_head::ConcertHead, demand::ask_demand, takings::ConcertTakings},
    relay::Relay,
    roles::ConsoleRole,
};

#[derive(askama::Template)]
#[template(path = "report.html")]
pub(crate) struct ReportPage {
    head: ConcertHead,
    concert: ConcertId,
    /// Reasons why the figures may still change.
    caveats: Vec<String>,
    total: u64,
    all: TicketCounts,
    /// Names and values.
    facts: Vec<(&'static str, String)>,
    chart: Option<SalesChart>,
    demand: Option<DemandTable>,
    tiers: Vec<TierResult>,
    regions: BTreeMap<RegionId, TicketCounts>,
    /// Each with the title of its tier.
    channels: Vec<(ChannelId, String, ChannelShare)>,
    is_gate: bool,
    /// Regions whose money is missing.
    missing: Vec<String>,
}

struct TierResult {
    title: String,
    total: u64,
    counts: TicketCounts,
}

#[derive(Default)]
struct TicketCounts {
    /// Without refunded ones.
    sold: u64,
    refunded: u64,
    held: u64,
    /// Tickets whose hold ended without a sale.
    released: u64,
    received: u64,
    returned: u64,
}

impl TicketCounts {
    /// At a gate, every hold is a visit.
    fn visits(&self) -> u64 {
        self.held + self.released
    }

    fn add(&mut self, slice: &Slice) {
        self.sold += slice.floor.sold_net().get();
        self.refunded += slice.floor.refunded.get();
        self.held += slice.floor.held().get();
        self.released += slice.floor.released.get();
        self.received += slice.granted.get();
        self.returned += slice.accepted.get();
    }
}

/// The copy of the arbiters' state from which a report is made outside of raft's thread.
pub(crate) struct ReportFigures {
    head: ConcertHead,
    /// For each tier.
    pools: Vec<(Pool, BTreeMap<ChannelId, ChannelShare>)>,
    series: Option<SalesSeries>,
    silent: Vec<RegionId>,
}

impl ReportFigures {
    pub(crate) fn of(view: &NodeView<'_>, order: &ConcertOrder, role: ConsoleRole) -> Self {
        let state = view.state();
        let pools = pools_of(state, order).map(|(id, pool)| {
            (pool.into_owned(), state.channels().tiers.get(&id).cloned().unwrap_or_default())
        });
        let silent = state.issuer().regions().iter().filter(|(region, record)| {
            record.state != RegionState::WrittenOff && view.is_silent(region)
        });
        Self {
            head: ConcertHead::of(view, order, role, "report"),
            pools: pools.collect(),
            series: view.sales().of_concert(Some(&order.concert)).cloned(),
            silent: silent.map(|(region, _)| *region).collect(),
        }
    }
}

impl ReportPage {
    pub(crate) fn new(ReportFigures { head, pools, series, silent }: ReportFigures) -> Self {
        let order = &head.order.clone();
        let definition = &order.definition;
        let facts = openings(order, head.now);
        let mut report = Self {
            concert: order.concert,
            head,
            caveats: Vec::new(),
            total: 0,
            all: TicketCounts::default(),
            facts,
            chart: None,
            demand: None,
            tiers: Vec::new(),
            regions: BTreeMap::new(),
            channels: Vec::new(),
            is_gate: definition.gate.is_some(),
            missing: Vec::new(),
        };
        let tiers = definition.tiers.iter().filter(|tier| !tier.is_code_limit());
        for ((pool, shares), tier) in pools.iter().zip(tiers) {
            let mut counts = TicketCounts::default();
            for (region, slice) in &pool.slices {
                counts.add(slice);
                report.all.add(slice);
                report.regions.entry(*region).or_default().add(slice);
            }
            let (title, total) = (tier.title().to_owned(), pool.total.get());
            report.total += total;
            report
                .channels
                .extend(shares.iter().map(|(name, share)| (*name, title.clone(), *share)));
            report.tiers.push(TierResult { title, total, counts });
        }
        if let Some(tickets) = order.archived_tickets {
            (report.total, report.all.sold) = (tickets.total, tickets.sold);
            report.all.refunded = tickets.refunded;
            report.facts.push(("Tickets refunded", grouped(tickets.refunded)));
        }
        report.add_gate_or_channels(order);
        report.add_times(series.as_ref(), order);
        if order.settled_at.is_none() {
            report.add_caveats(&silent, order);
        }
        report
    }

    /// Whether a buyer's ticket can count in several tiers.
    fn has_passes(&self) -> bool {
        let definition = &self.head.order.definition;
        definition.is_train() || definition.passes.iter().any(|it| !it.body().is_code_limit())
    }

    fn add_money(&mut self, takings: ConcertTakings) {
        if let Some(report) = &takings.report {
            let all = takings.sum(|_| true);
            if self.has_passes() {
                self.facts.push(("Tickets that buyers have", grouped(all.tickets())));
            }
            self.facts.push(("Paid by buyers", all.money(|sums| sums.paid)));
            self.facts.push(("Refunds", all.money(RevenueSums::going_back)));
            self.facts.push(("Revenue", all.revenue()));
            if report.is_behind {
                self.caveats.push("Some payments may not be counted yet.".to_owned());
            }
        }
        self.missing = takings.missing;
    }

    fn add_gate_or_channels(&mut self, order: &ConcertOrder) {
        if let Some(gate) = &order.definition.gate {
            let capacity = order.definition.gate_capacity();
            self.facts.extend(capacity.map(|it| ("Most visitors at once", grouped(it))));
            self.facts.push(("Most admitted a minute", grouped(gate.admit_per_min.into())));
            self.facts.push(("Shop", gate.shop_url.clone()));
        }
        let kept = self.channels.iter().map(|(.., share)| share.kept().get());
        let archived = order.archived_tickets.and_then(|tickets| tickets.in_channels);
        if let Some(kept) = kept.reduce(|sum, more| sum + more).or(archived) {
            self.facts.push(("Kept by channels", grouped(kept)));
            self.facts.push(("Hall, with these", grouped(self.total + kept)));
        }
    }

    fn add_times(&mut self, series: Option<&SalesSeries>, order: &ConcertOrder) {
        let second_text = |at| venue_second_text(order.definition.time_zone.as_ref(), at);
        if let Some(series) = series {
            let (first_ms, last_ms) = (series.first_sale_ms(), series.last_sale_ms());
            // The history may begin in the middle of the sale.
            let is_whole = series.tickets() == self.all.sold + self.all.refunded;
            if is_whole {
                self.facts.push(("First ticket", second_text(Timestamp::from_ms(first_ms))));
            }
            self.facts.push(selling_time(order, last_ms));
            self.facts.push(("Last ticket", second_text(Timestamp::from_ms(last_ms))));
            let step_ms = series.curve(last_ms + 1_000).step_ms;
            self.chart = SalesChart::new(&series.curve(last_ms + 2 * step_ms));
        }
        let date_text = |at| order.definition.time_text(at);
        self.facts.extend(order.closed_at.map(|at| ("Sale closed", date_text(at))));
        self.facts.extend(order.cancelled_at.map(|at| ("Concert cancelled", date_text(at))));
        self.facts.extend(order.settled_at.map(|at| ("Books settled", date_text(at))));
        self.facts.extend(order.archived_at.map(|at| ("Books archived", date_text(at))));
        self.facts.push(("Report made", second_text(self.head.now)));
    }

    fn add_caveats(&mut self, silent: &[RegionId], order: &ConcertOrder) {
        if !order.has_ended(self.head.now) {
            self.caveats.push("The sale has not ended.".to_owned());
        }
        if self.all.held > 0 {
            let state = if self.is_gate { "visits are under way" } else { "tickets are on hold" };
            self.caveats.push(format!("{} {state}.", grouped(self.all.held)));
        }
        let silent = list_text(silent.iter().filter(|region| self.regions.contains_key(*region)));
        if !silent.is_empty() {
            self.caveats.push(format!("No report from {silent}: more may be sold there."));
        }
    }
}

/// The beginning of the presale if there is one, and of the sale for everybody.
fn openings(order: &ConcertOrder, now: Timestamp) -> Vec<(&'static str, String)> {
    let definition = &order.definition;
    let fact = |at, past, future| (if at <= now { past } else { future }, definition.time_text(at));
    let (first, public) = (definition.sale_opens_at, definition.public_opens_at);
    let presale = public.map(|_| fact(first, "Presale opened", "Presale opens"));
    let sale = fact(public.unwrap_or(first), "Sale opened", "Sale opens");
    presale.into_iter().chain([sale]).collect()
}

/// The time from the opening until the last ticket. A presale counts only if it sold that ticket.
fn selling_time(order: &ConcertOrder, last_ms: u64) -> (&'static str, String) {
    let definition = &order.definition;
    let (name, start) = match definition.public_opens_at {
        Some(public) if public.ms() <= last_ms => ("Selling took", public),
        Some(_) => ("Selling in the presale took", definition.sale_opens_at),
        None => ("Selling took", definition.sale_opens_at),
    };
    (name, duration_text(last_ms.saturating_sub(start.ms())))
}

/// `GET /console/concerts/{concert}/report`
pub(crate) async fn show_report(
    State(context): State<Arc<ConsoleContext>>,
    role: ConsoleRole,
    relay: Relay,
    path: PathSegments,
) -> Result<Response, Refusal> {
    let concert: ConcertId = path.get(0, "concert")?;
    let read = context.arbiter.read(ReadConsistency::Leader, move |view| {
        view.state().concert(&concert).map(|order| ReportFigures::of(view, order, role))
    });
    let mut shown = ReportPage::new(read.await?.ok_or_else(|| Refusal::not_found("concert"))?);
    if !shown.is_gate {
        let names = [concert.as_str()];
        let takings = ConcertTakings::ask(&relay, role, RevenueGrouping::Tier, &names);
        let (takings, demand) = tokio::join!(takings, ask_demand(&relay, &shown.head.order));
        shown.demand = demand;
        shown.add_money(takings);
    }
    Ok(page(StatusCode::OK, &shown))
}

#[cfg(test)]
mod tests {
    use arbiter_common::sales_history::SalesHistory;
    use arbiter_raft::{
        raft::{RaftDriver, RaftSettings},
        store::StoredRaftState,
    };
    use arbiter_state::{leader::QuotaLeader, state::ReplicatedState};
    use askama::Template as _;
    use quota_protocol::{Issuer, QuotaCommand, Tickets};
    use serde_json::json;

    use super::*;

    fn report(issuer: Issuer, order: &ConcertOrder) -> String {
        let state = ReplicatedState::with(issuer, [order.clone()].into_iter());
        let driver = RaftDriver::new(RaftSettings::new(1), StoredRaftState::default(), state);
        let (driver, leader) = (driver.unwrap(), QuotaLeader::new(Default::default()));
        let (sales, heard_at) = (SalesHistory::default(), BTreeMap::new());
        let view = NodeView::of(&driver, &leader, &sales, &heard_at, std::time::Instant::now());
        ReportPage::new(ReportFigures::of(&view, order, ConsoleRole::of(Default::default())))
            .render()
            .unwrap()
    }

    #[test]
    fn a_presale_has_its_own_opening_and_is_no_part_of_the_time_of_selling() {
        let mut order = crate::operations::readiness_tests::order("a", "2020-01-13T09:00:00Z");
        let (presale, public) = (order.definition.sale_opens_at, "2020-01-15T09:00:00Z");
        let public: Timestamp = public.parse().unwrap();
        order.definition.public_opens_at = Some(public);
        let dated = |name, at| (name, order.definition.time_text(at));
        let expected = [dated("Presale opened", presale), dated("Sale opens", public)];
        assert_eq!(openings(&order, presale), expected);

        let took = |last: Timestamp| selling_time(&order, last.ms());
        assert_eq!(took(public.plus_ms(240_000)), ("Selling took", "4 min".to_owned()));
        assert_eq!(took(presale.plus_ms(9_000)), ("Selling in the presale took", "9 s".to_owned()));

        order.definition.public_opens_at = None;
        let without_presale = selling_time(&order, presale.ms() + 25 * 60_000);
        assert_eq!(without_presale, ("Selling took", "25 min".to_owned()));
    }

    #[test]
    fn a_report_has_tickets_after_the_settlement_and_after_the_archiving() {
        let mut order = crate::operations::readiness_tests::order("a", "2020-01-01T00:00:00Z");
        order.settled_at = Some(Timestamp::from_ms(1));
        let (mut issuer, (pool, _)) = (Issuer::default(), order.totals().next().unwrap());
        issuer.apply(&QuotaCommand::CreatePool {
            pool,
            total: Tickets::from_u32(7_000),
            seats: None,
        });
        let settled = report(issuer, &order);
        for part in ["of 7,000 sold", "Tickets by tier", "Books settled"] {
            assert!(settled.contains(part), "{part}\n{settled}");
        }
        order.definition.tiers.clear();
        let tickets = json!({"total": 7_000, "sold": 6_500, "refunded": 1_200});
        order.archived_tickets = serde_json::from_value(tickets).unwrap();
        let archived = report(Issuer::default(), &order);
        for part in ["6,500 <span>of 7,000 sold", "1,200", "in its archive"] {
            assert!(archived.contains(part), "{part}\n{archived}");
        }
    }
}
