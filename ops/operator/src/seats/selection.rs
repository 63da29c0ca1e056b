//! Finds seats by their names, as people write them: `--section Stalls --row A-C --seat 1-4,9`.

use crate::seat_maps::seats_in;
use region_api::wire::TierDefinition;
use region_api::{SeatMap, SeatSet, TierName};
use table_files::seats::selection::{check_one_section, in_blocks, in_rows, pick};

/// Seats that match all flags.
#[derive(Debug, clap::Args)]
#[group(required = true)]
pub(crate) struct SeatSelection {
    /// Section; needed with --row if several have that row. May be repeated
    #[arg(long = "section", value_name = "NAME")]
    sections: Vec<String>,
    /// Rows, such as A or A-C,F
    #[arg(long = "row", value_name = "ROWS", value_delimiter = ',')]
    rows: Vec<String>,
    /// Seats of these rows, such as 7 or 1-4,9 [default: all]
    #[arg(long = "seat", value_name = "SEATS", value_delimiter = ',')]
    seats: Vec<String>,
    /// Only seats of this category of the map. May be repeated
    #[arg(long = "category", value_name = "NAME")]
    categories: Vec<String>,
    /// Only seats that are in this tier now
    #[arg(long, value_name = "TIER")]
    from: Option<TierName>,
    /// Seats by their numbers in the map, such as 0-16,18; see `cargo ops seats show --rows`
    #[arg(long)]
    numbers: Option<SeatSet>,
}

impl SeatSelection {
    /// The seats; never none.
    pub(crate) fn find(&self, map: &SeatMap, tiers: &[TierDefinition]) -> Result<SeatSet, String> {
        let blocks = in_rows(map.blocks().collect(), &self.sections, &self.rows)?;
        let mut found = in_blocks(&blocks, &self.seats)?;

        let all = &map.plan().categories;
        let names = pick("category", &self.categories, all.iter().map(|it| it.name.as_str()))?;
        for other in all.iter().filter(|it| !names.contains(it.name.as_str())) {
            found = found.difference(&other.seats);
        }
        if let Some(name) = &self.from {
            let tier = tiers.iter().find(|tier| tier.tier == *name);
            let tier = tier.ok_or_else(|| format!("the concert has no tier {name}"))?;
            found = found.intersection(&seats_in([tier]));
        }
        if let Some(numbers) = &self.numbers {
            if let Some(unknown) = numbers.difference(map.seats()).iter().next() {
                return Err(format!("the map has no seat with the number {unknown}"));
            }
            found = found.intersection(numbers);
        }

        if found.is_empty() {
            return Err("no seat matches all these flags".to_owned());
        }
        if self.sections.is_empty() && !(self.rows.is_empty() && self.seats.is_empty()) {
            check_one_section(map, &found)?;
        }
        Ok(found)
    }
}
