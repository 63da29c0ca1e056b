//! Creates the concerts of the tour, and opens their sales.
//!
//! The length of a wave depends on the machine. So all openings lie in the future at first, and the
//! bench moves them to the present.

use super::options::TourSize;
use super::stadium;
use anyhow::{Context as _, Result, ensure};
use arbiter_api::CommandReply;
use cluster::client::fetch_json;
use load::tour::TourDate;
use local::TestCluster;
use local::server_start::repeat_check;
use region_api::seat_map::SeatCategory;
use region_api::wire::{CodeSeries, Concert, ConcertDefinition};
use region_api::{SeatMap, Timestamp};
use serde_json::{Value, json};
use std::ops::Range;
use std::time::Duration;

/// Also the limit of an order and of a person.
pub(super) const TICKETS_PER_CODE_MAX: i64 = 6;
/// Prices of the rings, in cents.
const PRICES: [i64; 3] = [24_900, 14_900, 7_900];
const HOUR_MS: u64 = 3_600_000;
const DAY_MS: u64 = 24 * HOUR_MS;
/// Time limit for a change to reach a region that is busy with a sale.
const SHOWN_WITHIN: Duration = Duration::from_mins(10);
const CHECK_EVERY: Duration = Duration::from_millis(100);

pub(super) fn now() -> Timestamp {
    Timestamp::from_datetime(time::OffsetDateTime::now_utc())
}

/// All dates, for the buyers and for the arbiters.
pub(super) struct TourCalendar {
    pub(super) size: TourSize,
    pub(super) dates: Vec<TourDate>,
    definitions: Vec<ConcertDefinition>,
}

impl TourCalendar {
    /// Stores the stadiums and their dates, and waits until all regions show them.
    pub(super) async fn create(
        cluster: &TestCluster,
        size: TourSize,
        hold: Duration,
    ) -> Result<Self> {
        let (arbiters, mut maps) = (cluster.operator()?, Vec::new());
        for number in 0..size.stadiums {
            let map = stadium::generate(number as u32, size.seats_per_date)?;
            arbiters.put_seat_map(&map).await.context("storing a stadium")?;
            maps.push(map);
        }

        let mut calendar = Self { size, dates: Vec::new(), definitions: Vec::new() };
        for date in 0..size.dates {
            let stadium = date * size.stadiums / size.dates;
            calendar.add_date(stadium, &maps[stadium], hold)?;
        }
        calendar.publish(cluster, 0..size.dates).await?;
        Ok(calendar)
    }

    fn add_date(&mut self, stadium: usize, map: &SeatMap, hold: Duration) -> Result<()> {
        let (number, codes) = (self.dates.len() as u64 + 1, self.size.codes_per_date);
        let mut series = CodeSeries::new("fans", codes, rand::random());
        series.presale = true;
        let rings = &map.plan().categories;
        let tier = |(ring, amount): (&SeatCategory, i64)| {
            json!({"tier": ring.name, "price": {"amount": amount, "currency": "EUR"},
                "total": ring.seats.count(), "seats": ring.seats})
        };
        let tiers: Vec<Value> = rings.iter().zip(PRICES).map(tier).collect();
        let hold_ms = hold.as_millis() as u64;

        self.definitions.push(serde_json::from_value(json!({
            "title": format!("The Tour, night {number}"),
            "venue": format!("Stadium {}", stadium + 1),
            "starts_at": now().plus_ms((120 + number) * DAY_MS),
            // The regions get their first seats a day before the opening.
            "sale_opens_at": now().plus_ms(DAY_MS - HOUR_MS),
            "public_opens_at": now().plus_ms(2 * DAY_MS),
            "hold_ms": hold_ms,
            "waiting_list_hold_ms": hold_ms,
            "max_per_order": TICKETS_PER_CODE_MAX,
            "max_per_person": TICKETS_PER_CODE_MAX,
            "personal_codes": [series],
            "refundable": true,
            "vat_rate": 19,
            "seat_map": map.id(),
            "tiers": tiers,
        }))?);
        self.dates.push(TourDate {
            concert: format!("tour-{number:02}"),
            tiers: rings.iter().map(|ring| (ring.name.clone(), ring.seats.count())).collect(),
            series,
            holders: codes.into(),
            others: codes.into(),
        });
        Ok(())
    }

    pub(super) async fn open_presale(
        &mut self,
        cluster: &TestCluster,
        dates: Range<usize>,
    ) -> Result<()> {
        for definition in &mut self.definitions[dates.clone()] {
            definition.sale_opens_at = now();
        }
        self.publish(cluster, dates).await
    }

    /// Ends the presale of all dates.
    pub(super) async fn open_public_sale(&mut self, cluster: &TestCluster) -> Result<()> {
        for definition in &mut self.definitions {
            definition.public_opens_at = Some(now());
        }
        self.publish(cluster, 0..self.size.dates).await
    }

    /// Saves these dates, and waits until all regions show their times.
    async fn publish(&self, cluster: &TestCluster, dates: Range<usize>) -> Result<()> {
        let arbiters = cluster.operator()?.with_patience(SHOWN_WITHIN);
        let path_of = |date: usize| format!("/v1/concerts/{}", self.dates[date].concert);
        for date in dates.clone() {
            let _: CommandReply = arbiters.put(&path_of(date), &self.definitions[date]).await?;
        }

        for date in dates {
            for region in &cluster.regions {
                let url = format!("http://{}{}", region.node.public, path_of(date));
                let check = || check_times(cluster.http(), &url, &self.definitions[date]);
                repeat_check(SHOWN_WITHIN, CHECK_EVERY, check, || false).await?;
            }
        }
        Ok(())
    }
}

async fn check_times(http: &reqwest::Client, url: &str, wanted: &ConcertDefinition) -> Result<()> {
    let shown: Concert = fetch_json(http.get(url)).await?;
    let is_current = shown.sale_opens_at == wanted.sale_opens_at
        && shown.public_opens_at == wanted.public_opens_at;
    ensure!(is_current, "{url} still shows the former opening");
    Ok(())
}
