//! `ops seats show`: a map with its categories, or the seats of a concert by tier.

use super::command::fetch_seated_concert;
use crate::seat_maps::{
    SeatMapStore, count_text, seats_in, seats_out_of_sale, short_names, spaces_of,
};
use crate::{CommandContext, output};
use anyhow::{Context as _, Result};
use cluster::ClusterFile;
use region_api::wire::TierDefinition;
use region_api::{ConcertName, RegionName, SeatMap, SeatMapId, SeatRun, SeatSet};
use serde::Serialize;

/// Arguments of `ops seats show`.
#[derive(Debug, clap::Args)]
pub(super) struct SeatShowArgs {
    /// Name of a concert, or id of a map
    #[arg(value_name = "CONCERT|MAP", value_parser = parse_subject)]
    subject: ShownSubject,
    /// List all rows, the best seats first, with their numbers in the map
    #[arg(long)]
    rows: bool,
    /// Without arbiters, the region that has it [default: the first]
    #[arg(long)]
    region: Option<RegionName>,
}

#[derive(Debug, Clone)]
enum ShownSubject {
    Map(SeatMapId),
    Concert(ConcertName),
}

fn parse_subject(text: &str) -> Result<ShownSubject> {
    let subject = text.parse().map(ShownSubject::Map).ok();
    let subject = subject.or_else(|| ConcertName::new(text).ok().map(ShownSubject::Concert));
    subject.context("is neither the name of a concert nor the 64 digits of a map's id")
}

/// The size of a map. Also the result of an import.
#[derive(Debug, Serialize)]
pub(super) struct MapOverview {
    pub(super) seat_map: SeatMapId,
    pub(super) seats: u64,
    pub(super) rows: u64,
    pub(super) blocks: u64,
    pub(super) longest_block: u32,
    pub(super) wheelchair_spaces: usize,
    pub(super) categories: Vec<ShownSeatGroup>,
}

/// The seats of a category or a tier.
#[derive(Debug, Serialize)]
pub(super) struct ShownSeatGroup {
    name: String,
    seats: u64,
    #[serde(skip)]
    numbers: SeatSet,
    #[serde(skip)]
    best: String,
}

impl ShownSeatGroup {
    fn new(map: &SeatMap, name: &str, numbers: SeatSet) -> Self {
        let best = short_names(map, &numbers.runs().iter().copied().take(1).collect());
        Self { name: name.to_owned(), seats: numbers.count(), numbers, best }
    }

    fn title(&self) -> &str {
        if self.name.is_empty() { "(none)" } else { &self.name }
    }
}

/// Adjacent seats of one category or tier.
#[derive(Debug, Serialize)]
struct ShownSeatRun {
    section: String,
    row: String,
    first: String,
    last: String,
    group: String,
    numbers: SeatSet,
}

#[derive(Debug, Serialize)]
struct SeatShowReport<'a> {
    #[serde(flatten)]
    overview: &'a MapOverview,
    #[serde(skip_serializing_if = "Option::is_none")]
    tiers: Option<&'a [ShownSeatGroup]>,
    #[serde(skip_serializing_if = "Option::is_none")]
    runs: Option<&'a [ShownSeatRun]>,
}

impl MapOverview {
    pub(super) fn of(seat_map: SeatMapId, map: &SeatMap) -> Self {
        let (summary, categories) = (map.summary(), map.plan().categories.iter());
        Self {
            seat_map,
            seats: summary.seats,
            rows: summary.rows,
            blocks: summary.blocks,
            longest_block: map.seats().longest_run(),
            wheelchair_spaces: map.plan().wheelchair_spaces.len(),
            categories: categories
                .map(|it| ShownSeatGroup::new(map, &it.name, it.seats.clone()))
                .collect(),
        }
    }

    pub(super) fn print(&self) {
        self.print_with("category", &self.categories);
    }

    fn print_with(&self, heading: &str, groups: &[ShownSeatGroup]) {
        output::line(format_args!("seat map {}", self.seat_map));
        output::line(format_args!(
            "{} in {} and {} of up to {}; {}",
            count_text(self.seats, "seat"),
            count_text(self.rows, "row"),
            count_text(self.blocks, "block"),
            count_text(self.longest_block.into(), "seat"),
            count_text(self.wheelchair_spaces as u64, "wheelchair space"),
        ));
        let mut table = output::table(&[heading, "seats", "best"]);
        for group in groups {
            table.add_row([group.title(), &group.seats.to_string(), &group.best]);
        }
        output::line(table);
    }
}

pub(super) async fn run(context: &CommandContext, args: SeatShowArgs) -> Result<()> {
    let cluster = &ClusterFile::read(&context.home)?;
    let maps = SeatMapStore { cluster, region: args.region.as_ref() };
    let (id, map, tiers) = match &args.subject {
        ShownSubject::Map(id) => (*id, maps.fetch(*id).await?, None),
        ShownSubject::Concert(name) => {
            let (definition, map) = fetch_seated_concert(maps, name).await?;
            let tiers = groups_of(&definition.tiers, &map);
            (definition.seat_map.unwrap_or(map.id()), map, Some(tiers))
        }
    };

    let (overview, tiers) = (&MapOverview::of(id, &map), tiers.as_deref());
    let groups = tiers.unwrap_or(&overview.categories);
    let runs = args.rows.then(|| runs_of(groups, &map));
    if context.json {
        return output::json(&SeatShowReport { overview, tiers, runs: runs.as_deref() });
    }
    let heading = if tiers.is_some() { "tier" } else { "category" };
    overview.print_with(heading, groups);
    if let Some(runs) = runs {
        let mut table = output::table(&["section", "row", "from", "to", heading, "numbers"]);
        for ShownSeatRun { section, row, first, last, group, numbers } in runs {
            table.add_row([section, row, first, last, group, numbers.to_string()]);
        }
        output::line(format_args!("\n{table}"));
    }
    Ok(())
}

/// The seated tiers, and the seats in none. No tier's name has a parenthesis.
fn groups_of(tiers: &[TierDefinition], map: &SeatMap) -> Vec<ShownSeatGroup> {
    let seated = tiers.iter().filter_map(|it| Some((it.tier.as_str(), it.seats.clone()?)));
    let unsold = seats_out_of_sale(tiers, map);
    let companions = map.companions_of(&spaces_of(map)).difference(&unsold);
    let companions = companions.difference(&seats_in(tiers));
    let others = [("(companions)", companions), ("(out of sale)", unsold)];
    let all = seated.chain(others.into_iter().filter(|(_, seats)| !seats.is_empty()));
    all.map(|(name, seats)| ShownSeatGroup::new(map, name, seats)).collect()
}

fn runs_of(groups: &[ShownSeatGroup], map: &SeatMap) -> Vec<ShownSeatRun> {
    let mut runs: Vec<(SeatRun, &str)> = Vec::new();
    for group in groups {
        runs.extend(group.numbers.runs().iter().map(|run| (*run, group.title())));
    }
    runs.sort();
    let shown = runs.into_iter().filter_map(|(run, group)| {
        let (first, last) = (map.seat(run.first)?, map.seat(run.end() - 1)?.seat);
        let (group, numbers) = (group.to_owned(), run.into());
        Some(ShownSeatRun {
            section: first.section,
            row: first.row,
            first: first.seat,
            last,
            group,
            numbers,
        })
    });
    shown.collect()
}
