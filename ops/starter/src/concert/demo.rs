//! The concerts that a new local cluster sells: `demo`, a few in other cities, a draw, a
//! theatre with numbered seats, a festival and a train.

use super::demo_hall;
use anyhow::{Context as _, Result};
use arbiter_api::ConcertQuery;
use cluster::ClusterFile;
use cluster::arbiter_client::ArbiterClient;
use cluster::client::AdminClient;
use cluster::clock::now;
use cluster::concert::save::{fetch_concert, save_concert};
use cluster::output;
use cluster::seat_maps::SeatMapStore;
use cluster::{concert::fetch_orders, concert::send_picture};
use futures::future::try_join_all;
use local::StateWait;
use region_api::wire::{
    ConcertDefinition, DrawDefinition, DrawSettings, PassDefinition, SeatChoice, TierDefinition,
    TrainClass,
};
use region_api::{ConcertName, Currency, Money, TierName, Timestamp, TypedTime, VenueZone};
use std::time::Duration;

const MINUTE_MS: u64 = 60_000;
const HOUR_MS: u64 = 60 * MINUTE_MS;
const DAY_MS: u64 = 24 * HOUR_MS;
/// Time for entering the demo draw: enough to open two browsers.
const DEMO_ENTRY_MS: u64 = 5 * MINUTE_MS;
/// From its close to the draw: enough to seal a trial's lists, and to save their seals.
const DEMO_SEAL_MS: u64 = 30_000;
/// The arbiters refuse descriptions, draws and seats until each region has reported that its nodes
/// know them.
const ACCEPTED_WITHIN: Duration = Duration::from_secs(15);

/// An invented concert.
struct DemoConcert {
    name: &'static str,
    poster: &'static [u8],
    title: &'static str,
    venue: &'static str,
    address: &'static str,
    description: &'static str,
    time_zone: &'static str,
    days_ahead: u64,
    /// Start on the clocks of the venue.
    evening: &'static str,
    currency: &'static str,
    /// Name, title, tickets, and price in minor units.
    tiers: &'static [(&'static str, &'static str, u64, i64)],
}

/// The tutorial and `ops load` use its name and tiers.
const DEMO: DemoConcert = DemoConcert {
    name: "demo",
    poster: include_bytes!("demo_posters/demo.png"),
    title: "The Demonstration",
    venue: "Loopback Hall, Amsterdam",
    address: "Example Quay 1",
    description: "An invented concert for trying the shop.\n\nIts payments move no money.",
    time_zone: "Europe/Amsterdam",
    days_ahead: 30,
    evening: "20:00",
    currency: "EUR",
    tiers: &[("A", "Stalls", 1000, 12_000), ("B", "Balcony", 2000, 7_500)],
};

/// So small that one order sells it out.
const WITH_WAITING_LIST: &str = "demo-reykjavik";

const OTHERS: [DemoConcert; 3] = [
    DemoConcert {
        name: "demo-seoul",
        poster: include_bytes!("demo_posters/demo-seoul.png"),
        title: "Moonlight Strings",
        venue: "Riverside Theatre, Seoul",
        address: "12 Example Road",
        description: "String quartets by the river, with one interval.",
        time_zone: "Asia/Seoul",
        days_ahead: 38,
        evening: "19:30",
        currency: "KRW",
        tiers: &[("A", "Stalls", 600, 99_000), ("B", "Circle", 400, 66_000)],
    },
    DemoConcert {
        name: WITH_WAITING_LIST,
        poster: include_bytes!("demo_posters/demo-reykjavik.png"),
        title: "Songs of the North",
        venue: "Harbour House, Reykjavík",
        address: "Example Pier 3",
        description: "A choir sings for four guests. When it is sold out, join the waiting list.",
        time_zone: "Atlantic/Reykjavik",
        days_ahead: 52,
        evening: "21:00",
        currency: "ISK",
        tiers: &[("A", "Seated", 4, 9_900)],
    },
    DemoConcert {
        name: "demo-los-angeles",
        poster: include_bytes!("demo_posters/demo-los-angeles.png"),
        title: "The Night Ferries",
        venue: "Canyon Bowl, Los Angeles",
        address: "400 Example Canyon Drive",
        description: "An evening in the open air. Bring a blanket for the lawn.",
        time_zone: "America/Los_Angeles",
        days_ahead: 67,
        evening: "20:00",
        currency: "USD",
        tiers: &[("A", "Terrace", 1500, 8_900), ("B", "Lawn", 3000, 4_500)],
    },
];

/// Tier A is so small that one of two buyers can lose.
const WITH_DRAW: DemoConcert = DemoConcert {
    name: "demo-draw",
    poster: include_bytes!("demo_posters/demo-draw.png"),
    title: "One Night Only",
    venue: "Cellar Club, Lisbon",
    address: "Example Lane 7",
    description: "The club is small, so a draw decides who gets the tickets.",
    time_zone: "Europe/Lisbon",
    days_ahead: 75,
    evening: "21:30",
    currency: "EUR",
    tiers: &[("A", "Front table", 2, 9_000), ("B", "Standing", 100, 4_000)],
};

/// Its tiers are those of [`demo_hall`].
const THEATRE: DemoConcert = DemoConcert {
    name: "theatre",
    poster: include_bytes!("demo_posters/theatre.png"),
    title: "A Winter's Comedy",
    venue: "Lantern Theatre, Vienna",
    address: "Example Square 5",
    description: "A play in two acts. Choose your seats on the map, or take the best free ones.",
    time_zone: "Europe/Vienna",
    days_ahead: 45,
    evening: "19:00",
    currency: "EUR",
    tiers: &[],
};

/// Begins on the first Friday from `days_ahead` on.
const FESTIVAL: DemoConcert = DemoConcert {
    name: "demo-festival",
    poster: include_bytes!("demo_posters/demo-festival.png"),
    title: "Meadow Days",
    venue: "Mill Meadow, Ghent",
    address: "Example Path 2",
    description: "Two days of music. Come for one of them, or for the whole weekend.",
    time_zone: "Europe/Brussels",
    days_ahead: 80,
    evening: "14:00",
    currency: "EUR",
    tiers: &[("fri", "Friday", 100, 8_000), ("sat", "Saturday", 100, 9_000)],
};

/// Its tiers are classes. The cabin shows how travellers share one place.
const TRAIN: DemoConcert = DemoConcert {
    name: "demo-train",
    poster: include_bytes!("demo_posters/demo-train.png"),
    title: "Holiday Express",
    venue: "Berlin Central Station",
    address: "Example Square 1",
    description: "An invented train. Its only cabin is free again where its traveller gets off.",
    time_zone: "Europe/Berlin",
    days_ahead: 90,
    evening: "18:30",
    currency: "EUR",
    tiers: &[("second", "Second class", 300, 1_200), ("cabin", "Cabin", 1, 4_000)],
};

/// Creates the demo concerts unless `demo` exists. The theatre, the festival and the train are each
/// created unless they exist.
pub async fn ensure_demo(cluster: &ClusterFile) -> Result<()> {
    let (concerts, theatre, festival, train) = tokio::join!(
        create_concerts(cluster),
        create_theatre(cluster),
        FESTIVAL.create(cluster, festival_definition),
        TRAIN.create(cluster, train_definition),
    );
    concerts?;
    for (concert, created) in [(THEATRE, theatre), (FESTIVAL, festival), (TRAIN, train)] {
        if let Err(error) = created {
            output::note(format_args!("{} was not created: {error:#}", concert.name));
        }
    }
    Ok(())
}

fn festival_definition(demo: &DemoConcert, now: Timestamp) -> Result<ConcertDefinition> {
    let earliest = now.plus_ms(demo.days_ahead * DAY_MS).to_datetime().weekday();
    let to_friday = u64::from(11 - earliest.number_days_from_monday()) % 7;
    let on_friday = DemoConcert { days_ahead: demo.days_ahead + to_friday, ..*demo };
    let mut festival = on_friday.definition(now)?;

    let mut doors = festival.doors_open_at.context("the festival has no start")?;
    for day in &mut festival.tiers {
        (day.admits_from, day.admits_until) = (Some(doors), Some(doors.plus_ms(10 * HOUR_MS)));
        festival.ends_at = day.admits_until;
        doors = doors.plus_ms(DAY_MS);
    }
    let days = festival.tiers.iter().map(|day| day.tier.clone()).collect();
    let price = Money { amount: 15_000, ..festival.tiers[0].price };
    let pass = PassDefinition::new(TierName::new("weekend")?, price, days);
    festival.passes.push(PassDefinition { title: "Weekend".to_owned(), ..pass });
    Ok(festival)
}

fn train_definition(demo: &DemoConcert, now: Timestamp) -> Result<ConcertDefinition> {
    let mut train =
        ConcertDefinition { doors_open_at: None, ends_at: None, ..demo.definition(now)? };
    train.stops = ["Berlin", "Halle", "Erfurt", "Nürnberg", "München"].map(String::from).into();
    let after_start = |minutes: u64| Some(train.starts_at?.plus_ms(minutes * 60_000));
    train.stop_times = [0, 70, 105, 180, 245].into_iter().filter_map(after_start).collect();
    let whole_way = Money { amount: 3_900, ..train.tiers[0].price };
    train.trip_prices.insert(TierName::new("second-1-5")?, whole_way);
    for TierDefinition { tier, title, price, total, .. } in std::mem::take(&mut train.tiers) {
        train.classes.push(TrainClass { title, ..TrainClass::new(tier, price, total) });
    }
    train.make_legs();
    Ok(train)
}

async fn create_theatre(cluster: &ClusterFile) -> Result<()> {
    if exists(cluster, THEATRE.name).await? {
        return Ok(());
    }
    let map = demo_hall::map()?;
    let (seat_map, tiers) = (Some(map.id()), demo_hall::tiers(&map)?);
    let seat_choice = Some(SeatChoice::Quiet);
    let definition =
        ConcertDefinition { seat_map, tiers, seat_choice, ..THEATRE.definition(now())? };
    let maps = SeatMapStore { cluster, region: None };
    repeat_until_accepted(|| maps.put(&map)).await?;
    save_when_accepted(cluster, &THEATRE, definition).await
}

async fn create_concerts(cluster: &ClusterFile) -> Result<()> {
    if exists(cluster, DEMO.name).await? {
        return Ok(());
    }
    let step = output::ProgressStep::begin("demo concerts");
    let plain = [DEMO].iter().chain(&OTHERS);
    try_join_all(plain.map(|concert| concert.create(cluster, DemoConcert::definition))).await?;
    let mut others = OTHERS.len();
    match create_draw(cluster).await {
        Ok(()) => others += 1,
        Err(error) => output::note(format_args!("{} was not created: {error:#}", WITH_DRAW.name)),
    }
    step.done(format_args!("demo: 1000 tickets of tier A, 2000 of tier B; {others} more concerts"));
    Ok(())
}

/// The demo's draw, while buyers can enter it.
pub(crate) async fn fetch_open_demo_draw(cluster: &ClusterFile) -> Option<DrawSettings> {
    let (region, name) = (cluster.region(None).ok()?, WITH_DRAW.name.parse().ok()?);
    fetch_concert(region, &name).await.ok()?.draw.filter(|draw| draw.takes_entries(now()))
}

async fn create_draw(cluster: &ClusterFile) -> Result<()> {
    if exists(cluster, WITH_DRAW.name).await? {
        return Ok(());
    }
    let (opens_at, closes_at) = (now(), now().plus_ms(DEMO_ENTRY_MS));
    let draw = DrawDefinition {
        entry_closes_at: Some(closes_at),
        draw_at: Some(closes_at.plus_ms(DEMO_SEAL_MS)),
        ..DrawDefinition::opening_at(opens_at)
    };
    let definition = ConcertDefinition { draw: Some(draw), ..WITH_DRAW.definition(closes_at)? };
    save_when_accepted(cluster, &WITH_DRAW, definition).await
}

async fn save_when_accepted(
    cluster: &ClusterFile,
    concert: &DemoConcert,
    mut definition: ConcertDefinition,
) -> Result<()> {
    let name = ConcertName::new(concert.name)?;
    match send_picture(cluster, cluster.region(None)?, concert.poster.to_vec()).await {
        Ok(stored) => definition.picture = Some(stored.picture.to_string()),
        Err(error) => output::note(format_args!("{name} gets no poster: {error:#}")),
    }
    repeat_until_accepted(|| save_concert(cluster, None, &name, &definition)).await
}

async fn repeat_until_accepted<T, Saving: Future<Output = Result<T>>>(
    save: impl Fn() -> Saving,
) -> Result<()> {
    StateWait::at_most(ACCEPTED_WITHIN).every_ms(250).until_ok(save).await.map(drop)
}

async fn exists(cluster: &ClusterFile, name: &str) -> Result<bool> {
    if cluster.arbiters.is_empty() {
        let (node, path) =
            (AdminClient::of(cluster.region(None)?)?, format!("/v1/status?concert={name}"));
        let status: region_api::wire::NodeStatus = node.get(&path).await?;
        return Ok(!status.concerts.is_empty());
    }
    let query = ConcertQuery { search: name.to_owned(), ..ConcertQuery::default() };
    let found = fetch_orders(&ArbiterClient::of(cluster)?, query, usize::MAX).await?;
    Ok(found.iter().any(|order| order.concert.as_str() == name))
}

impl DemoConcert {
    /// Leaves an existing concert of this name as it is.
    async fn create(
        &self,
        cluster: &ClusterFile,
        define: fn(&Self, Timestamp) -> Result<ConcertDefinition>,
    ) -> Result<()> {
        if !exists(cluster, self.name).await? {
            save_when_accepted(cluster, self, define(self, now())?).await?;
        }
        Ok(())
    }

    fn definition(&self, now: Timestamp) -> Result<ConcertDefinition> {
        let zone: VenueZone = self.time_zone.parse()?;
        let day = now.plus_ms(self.days_ahead * DAY_MS).to_datetime().date();
        let start: TypedTime = format!("{day} {}", self.evening).parse()?;
        let start = start.instant(Some(&zone))?;

        let mut tiers = Vec::new();
        for &(name, title, total, amount) in self.tiers {
            let price = Money { amount, currency: Currency::new(self.currency)? };
            let tier = TierDefinition::new(TierName::new(name)?, price, total);
            tiers.push(TierDefinition { title: title.to_owned(), ..tier });
        }
        Ok(ConcertDefinition {
            venue: self.venue.to_owned(),
            address: self.address.to_owned(),
            description: self.description.to_owned(),
            starts_at: Some(start),
            doors_open_at: Some(Timestamp::from_ms(start.ms() - HOUR_MS)),
            time_zone: Some(zone),
            refundable: true,
            waiting_list_hold_ms: (self.name == WITH_WAITING_LIST).then_some(DAY_MS / 2),
            ..ConcertDefinition::new(self.title.to_owned(), now, tiers)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use region_api::body::Checked as _;

    #[test]
    fn festival_and_train_are_valid_on_any_day_and_friday_is_a_friday() {
        for day in 0..7 {
            let now = Timestamp::from_ms((22_000 + day) * DAY_MS);
            train_definition(&TRAIN, now).unwrap().check().unwrap();
            let festival = festival_definition(&FESTIVAL, now).unwrap();
            festival.check().unwrap();
            let opens = festival.tiers[0].admits_from.unwrap().to_datetime();
            assert_eq!(opens.weekday().to_string(), "Friday");
        }
    }
}
