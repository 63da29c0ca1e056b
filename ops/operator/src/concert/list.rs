//! `ops concert list`: one line for each concert, with search, a filter and pages.

use cluster::concert::fetch_orders;

use super::gate_flags::gate_text;
use crate::output::state_text;
use crate::seat_maps::seats_in;
use crate::{CommandContext, living_regions, output};
use anyhow::Result;
use arbiter_api::{ConcertOrder, ConcertPhase, ConcertQuery};
use cluster::arbiter_client::ArbiterClient;
use cluster::client::AdminClient;
use cluster::{ClusterFile, RegionAccess, client};
use quota_protocol::ConcertId;
use region_api::venue_zone::venue_time_text;
use region_api::wire::{Concert, ConcertList, ConcertState, DrawSettings, GateDefinition};
use region_api::{RegionName, Timestamp, VenueZone};
use serde::Serialize;
use serde_json::json;

/// Arguments of `ops concert list`.
#[derive(Debug, clap::Args)]
pub struct ListArgs {
    /// Parts of the title or the venue, with arbiters also of the name. Case and accents do not
    /// matter
    search: Option<String>,
    /// Only concerts in this state: announced, open, paused, closed, cancelled, settled or archived
    #[arg(long, value_parser = parse_phase)]
    state: Option<ConcertPhase>,
    /// Begin after this name
    #[arg(long, value_name = "NAME")]
    after: Option<ConcertId>,
    /// Most concerts to list
    #[arg(long, default_value_t = 30, value_parser = clap::value_parser!(u32).range(1..))]
    limit: u32,
    /// List all concerts that match
    #[arg(long, conflicts_with = "limit")]
    all: bool,
    /// Without arbiters, the region whose concerts are listed [default: the first]
    #[arg(long)]
    region: Option<RegionName>,
    /// List all concerts with their tiers, once for each region
    #[arg(long, conflicts_with_all = ["search", "state", "after", "limit", "region"])]
    per_region: bool,
}

fn parse_phase(text: &str) -> Result<ConcertPhase, serde_json::Error> {
    serde_json::from_value(json!(text))
}

/// One line of the list.
#[derive(Debug, Serialize)]
struct ListedConcert {
    concert: String,
    state: ConcertPhase,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    draft: bool,
    title: String,
    venue: String,
    sale_opens_at: Timestamp,
    starts_at: Option<Timestamp>,
    time_zone: Option<VenueZone>,
    #[serde(skip_serializing_if = "Option::is_none")]
    draw: Option<DrawSettings>,
    #[serde(skip_serializing_if = "Option::is_none")]
    gate: Option<GateDefinition>,
    /// Of a gate; a standalone region does not list it.
    #[serde(skip_serializing_if = "Option::is_none")]
    capacity: Option<u64>,
    /// Numbered seats in all tiers; a standalone region does not list them.
    #[serde(skip_serializing_if = "Option::is_none")]
    seats: Option<u64>,
}

/// Runs the command.
pub async fn run(context: &CommandContext, cluster: &ClusterFile, args: ListArgs) -> Result<()> {
    if args.per_region {
        return print_per_region(context, cluster).await;
    }

    let limit = if args.all { usize::MAX - 1 } else { args.limit as usize };
    let query = ConcertQuery {
        search: args.search.unwrap_or_default(),
        state: args.state,
        after: args.after,
        ..ConcertQuery::default()
    };
    // One more shows whether the list goes on.
    let mut concerts = match cluster.arbiters.is_empty() {
        true => list_standalone(cluster.region(args.region.as_ref())?, &query).await?,
        false => list_at_arbiters(&ArbiterClient::of(cluster)?, query, limit + 1).await?,
    };
    let next = (concerts.len() > limit).then(|| concerts[limit - 1].concert.clone());
    concerts.truncate(limit);
    if context.json {
        return output::json(&json!({"concerts": concerts, "next": next}));
    }
    let table = table_of(concerts);
    match table.is_empty() {
        true => output::line("no concerts found"),
        false => output::line(table),
    }
    if let Some(next) = next {
        output::note(format_args!("There are more: add `--after {next}`, or `--all`."));
    }
    Ok(())
}

/// Has a column for draws, gates or seats only if a concert has one.
fn table_of(concerts: Vec<ListedConcert>) -> output::TextTable {
    let mut headings = vec!["concert", "state", "sale opens", "starts", "title", "venue"];
    let has_draws = concerts.iter().any(|listed| listed.draw.is_some());
    let has_gates = concerts.iter().any(|listed| listed.gate.is_some());
    let has_seats = concerts.iter().any(|listed| listed.seats.is_some());
    headings.extend(has_seats.then_some("seats"));
    headings.extend(has_draws.then_some("draw"));
    headings.extend(has_gates.then_some("gate"));

    let mut table = output::table(&headings);
    for listed in concerts {
        let to_the_minute = |at| venue_time_text(listed.time_zone.as_ref(), at);
        let draw = listed.draw.map(|it| format!("{} at {}", it.name, to_the_minute(it.draw_at)));
        let gate = listed.gate.map(|gate| gate_text(&gate, listed.capacity));
        let mut cells = vec![
            listed.concert,
            if listed.draft { "draft".to_owned() } else { state_text(listed.state) },
            to_the_minute(listed.sale_opens_at),
            listed.starts_at.map_or("-".to_owned(), to_the_minute),
            listed.title,
            listed.venue,
        ];
        cells.extend(has_seats.then(|| listed.seats.map_or("-".to_owned(), |it| it.to_string())));
        cells.extend(has_draws.then(|| draw.unwrap_or("-".to_owned())));
        cells.extend(has_gates.then(|| gate.unwrap_or("-".to_owned())));
        table.add_row(&cells);
    }
    table
}

async fn list_at_arbiters(
    arbiters: &ArbiterClient,
    query: ConcertQuery,
    count: usize,
) -> Result<Vec<ListedConcert>> {
    let now = crate::clock::now();
    let listed = |order: ConcertOrder| ListedConcert {
        concert: order.concert.to_string(),
        state: order.phase(now),
        draft: order.definition.draft,
        draw: order
            .concert
            .as_str()
            .parse()
            .ok()
            .and_then(|it| order.definition.draw_settings(&it)),
        capacity: order.definition.gate_capacity(),
        seats: order.definition.seat_map.map(|_| seats_in(&order.definition.tiers).count()),
        gate: order.definition.gate,
        title: order.definition.title,
        venue: order.definition.venue,
        sale_opens_at: order.definition.sale_opens_at,
        starts_at: order.definition.starts_at,
        time_zone: order.definition.time_zone,
    };
    Ok(fetch_orders(arbiters, query, count).await?.into_iter().map(listed).collect())
}

/// Prints all concerts of each region in full.
async fn print_per_region(context: &CommandContext, cluster: &ClusterFile) -> Result<()> {
    let mut concerts = Vec::new();
    for region in living_regions::fetch(cluster).await {
        concerts.extend(fetch_of_region(region, "").await?);
    }
    if context.json {
        return output::json(&json!({ "concerts": concerts }));
    }
    if concerts.is_empty() {
        output::line("no concerts found");
    }
    concerts.iter().try_for_each(|concert| super::show::print(context, concert))
}

/// Reads a region's list for operators, which has the drafts. Without access to it, that of buyers.
async fn fetch_of_region(region: &RegionAccess, search: &str) -> Result<Vec<Concert>> {
    let http = client::http_trusting(&region.admin_ca_file)?;
    let (mut all, mut after) = (Vec::new(), Some(String::new()));
    while let Some(place) = after {
        let query = serde_urlencoded::to_string([("search", search), ("after", place.as_str())])?;
        let path = format!("/v1/concerts?{query}");
        let of_node = async { AdminClient::of(region)?.get::<ConcertList>(&path).await };
        let page: ConcertList = match of_node.await {
            Ok(page) => page,
            Err(_) => client::fetch_json(http.get(format!("{}{path}", region.public))).await?,
        };
        all.extend(page.concerts);
        after = page.next;
    }
    Ok(all)
}

async fn list_standalone(
    region: &RegionAccess,
    query: &ConcertQuery,
) -> Result<Vec<ListedConcert>> {
    let listed = |concert: Concert| ListedConcert {
        concert: concert.concert.to_string(),
        state: match concert.state {
            ConcertState::Closed => ConcertPhase::Closed,
            ConcertState::Cancelled => ConcertPhase::Cancelled,
            ConcertState::Announced => ConcertPhase::Announced,
            ConcertState::Open if concert.paused => ConcertPhase::Paused,
            ConcertState::Open => ConcertPhase::Open,
        },
        draft: concert.draft,
        title: concert.title,
        venue: concert.venue,
        sale_opens_at: concert.sale_opens_at,
        starts_at: concert.starts_at,
        time_zone: concert.time_zone,
        draw: concert.draw,
        gate: concert.gate,
        capacity: None,
        seats: None,
    };
    let concerts = fetch_of_region(region, &query.search).await?;
    let mut all: Vec<ListedConcert> = concerts.into_iter().map(listed).collect();
    all.retain(|listed| {
        query.state.is_none_or(|state| listed.state == state)
            && query.after.is_none_or(|after| listed.concert.as_str() > after.as_str())
    });
    all.sort_by(|one, other| one.concert.cmp(&other.concert));
    Ok(all)
}
