//! The demand for a concert as a table.

use arbiter_api::ConcertOrder;
use region_api::wire::{
    Products,
    concert_demand::{ConcertDemand, DemandOutcomes},
};

use super::layout::{count_text, grouped};

#[derive(askama::Template, Clone)]
#[template(path = "demand.html")]
pub(crate) struct DemandTable {
    /// Titles and figures. The last row has all tiers, and the others only exist if there are two.
    rows: Vec<(String, DemandOutcomes)>,
    /// Reasons why buyers are missing.
    gaps: Vec<String>,
}

impl DemandTable {
    pub(crate) fn new(order: &ConcertOrder, demand: &ConcertDemand, mut gaps: Vec<String>) -> Self {
        let products = Products::new(&order.definition);
        let tiers = products.iter().filter_map(|product| {
            let outcomes = demand.tiers.get(product.body.tier.as_str())?;
            Some((product.body.title().to_owned(), *outcomes))
        });
        let has_several = products.iter().filter(|it| !it.body.is_code_limit()).count() > 1;
        let mut rows = Vec::from_iter(tiers.filter(|_| has_several));
        rows.push(("All tiers".to_owned(), demand.all));

        if demand.unrecorded_joins > 0 {
            let joins = count_text(demand.unrecorded_joins, "request");
            gaps.push(format!("Not counted, or not yet: {joins}."));
        }
        Self { rows, gaps }
    }

    fn headings(&self) -> [&'static str; 7] {
        DemandOutcomes::default().columns().map(|(heading, _)| heading)
    }

    /// The people and the tickets of each column.
    fn cells(&self, outcomes: &DemandOutcomes) -> [(String, String); 7] {
        outcomes.columns().map(|(_, it)| (grouped(it.people), count_text(it.tickets, "ticket")))
    }
}
