//! The size of a concert's waiting list in all regions, as a section of its overview.

use arbiter_api::ConcertOrder;
use region_api::wire::{Products, waiting_list::counts::WaitingListCounts};

use crate::{
    contents::layout::{count_text, grouped},
    relay::{RegionCall, Relay},
};

#[derive(askama::Template)]
#[template(path = "waiting_list.html")]
pub(crate) struct WaitingListSection {
    /// Label and value of each line.
    rows: Vec<(String, String)>,
    missing: Vec<String>,
}

impl WaitingListSection {
    /// Asks no region about a concert that can have no entries.
    pub(crate) async fn ask(relay: &Relay, order: &ConcertOrder) -> Option<Self> {
        let definition = &order.definition;
        let is_in_shop = !definition.draft && order.archived_at.is_none();
        if definition.waiting_list_hold_ms.is_none() || !is_in_shop {
            return None;
        }
        let call = RegionCall::get(format!("/v1/concerts/{}/waiting-list", order.concert));
        let asked = relay.ask_all::<WaitingListCounts>(&call).await;
        let mut counts = WaitingListCounts::default();
        asked.answers.iter().for_each(|(_, of_region)| counts.include(of_region));

        let mut rows = vec![("Waiting".to_owned(), demand_text(counts.entries, counts.tickets))];
        let products = Products::new(definition);
        let tiers =
            Vec::from_iter(products.iter().map(|it| &it.body).filter(|it| !it.is_code_limit()));
        for tier in tiers.iter().filter(|_| tiers.len() > 1) {
            let demand = counts.tiers.get(tier.tier.as_str()).filter(|it| it.entries > 0);
            let label = format!("For {}", tier.title());
            rows.extend(demand.map(|it| (label, demand_text(it.entries, it.tickets))));
        }
        rows.push(("Open offers".to_owned(), grouped(counts.offered)));
        rows.push(("Unconfirmed addresses".to_owned(), grouped(counts.unconfirmed)));
        Some(Self { rows, missing: asked.notices("entries") })
    }
}

fn demand_text(entries: u64, tickets: u64) -> String {
    format!("{}, {}", count_text(entries, "buyer"), count_text(tickets, "ticket"))
}
