//! Free seats and seat maps for buyers. However many ask, the free seats of a concert are read,
//! written as JSON and compressed once a second.

use arbiter_api::free_seats::FreeSeats;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use common::http::Refusal;
use flate2::Compression;
use inventory::catalog::ConcertCatalog;
use inventory::catalog::concert_view::ConcertView;
use inventory::quota::ArbiterClientError;
use inventory::seat_choice::hall::HallReader;
use parking_lot::Mutex;
use region_api::wire::{ConcertSeats, SeatChoice, TierSeats};
use region_api::{SeatMapId, SeatSet, TierName, Timestamp};
use serde::Deserialize;
use std::collections::BTreeMap;
use std::sync::Arc;
use store::db::Db;
use store::seat_maps;
use tokio::time::Instant;

use super::page_asset::compress;
use super::recent_reads::RecentReads;
use crate::config::Config;
use crate::limits::{FREE_SEATS_LIFE, PUBLIC_SEAT_MAP_LIFE};

/// How a set of free seats is written.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum SeatSetFormat {
    /// `0-5,9`. Its size grows with the gaps.
    #[default]
    Runs,
    /// Base 64, in which seat n is bit `n % 8` of byte `n / 8`.
    Bits,
}

/// A JSON body with and without gzip.
#[derive(Clone)]
pub(crate) struct PreparedJson {
    pub(crate) plain: Bytes,
    pub(crate) compressed: Bytes,
}

impl PreparedJson {
    fn new(json: String) -> Self {
        Self { compressed: compress(json.as_bytes(), Compression::default()), plain: json.into() }
    }
}

/// The free seats of a concert at one moment.
pub(crate) struct SeatReading {
    /// Also has the hidden tiers.
    pub(crate) seats: ConcertSeats,
    /// The facts from which `seats` follows.
    pub(crate) hall: FreeSeats,
    /// When the read began.
    pub(crate) asked_at: Instant,
    bodies: Mutex<BTreeMap<(Vec<TierName>, SeatSetFormat), PreparedJson>>,
}

impl SeatReading {
    /// The document with only these tiers.
    pub(crate) fn body(&self, tiers: Vec<TierName>, format: SeatSetFormat) -> PreparedJson {
        let mut bodies = self.bodies.lock();
        let entry = bodies.entry((tiers, format));
        entry.or_insert_with_key(|(tiers, _)| write_body(&self.seats, tiers, format)).clone()
    }
}

/// The document with these of all tiers.
pub(crate) fn write_body(
    all: &ConcertSeats,
    tiers: &[TierName],
    format: SeatSetFormat,
) -> PreparedJson {
    let mut shown = all.clone();
    shown.tiers.retain(|name, _| tiers.contains(name));
    let mut json = serde_json::json!(shown);
    if format == SeatSetFormat::Bits {
        for (name, tier) in &shown.tiers {
            json["tiers"][name.as_str()]["free"] = write_bits(&tier.free).into();
        }
    }
    PreparedJson::new(json.to_string())
}

fn write_bits(seats: &SeatSet) -> String {
    let end = seats.runs().last().map_or(0, |run| run.end() as usize);
    let mut bytes = vec![0u8; end.div_ceil(8)];
    for seat in seats.iter() {
        bytes[seat as usize / 8] |= 1 << (seat % 8);
    }
    STANDARD.encode(bytes)
}

/// Recent free seats and maps.
pub(crate) struct SeatReader {
    hall: HallReader,
    catalog: Arc<ConcertCatalog>,
    /// By the id and the version of the concert.
    readings: RecentReads<(i32, u64), SeatReading>,
    maps: RecentReads<SeatMapId, PreparedJson>,
}

impl SeatReader {
    pub(crate) fn new(
        config: &Config,
        catalog: Arc<ConcertCatalog>,
    ) -> Result<Self, ArbiterClientError> {
        Ok(Self {
            hall: HallReader::new(config.arbiter.as_ref(), &config.region)?,
            catalog,
            readings: RecentReads::new(FREE_SEATS_LIFE),
            maps: RecentReads::new(PUBLIC_SEAT_MAP_LIFE),
        })
    }

    /// The free seats of a concert. `404` without seat choice.
    pub(crate) async fn read(
        &self,
        db: &Db,
        view: &ConcertView,
    ) -> Result<Arc<SeatReading>, Refusal> {
        let key = (view.concert_id(), view.parts().concert.version);
        self.readings.get(key, Box::pin(self.read_now(db, view))).await
    }

    async fn read_now(&self, db: &Db, view: &ConcertView) -> Result<SeatReading, Refusal> {
        let definition = &view.parts().concert.definition;
        let (Some(seat_map), Some(mode)) = (definition.seat_map, definition.seat_choice) else {
            return Err(Refusal::not_found("choice of seats"));
        };
        let (asked_at, now_ms) = (Instant::now(), self.catalog.now_ms());
        let hall = self.hall.read(db, view, now_ms).await?;

        let mut tiers = BTreeMap::new();
        for (name, tier) in &hall.tiers {
            let is_busy = tier.awaits_winners || (mode == SeatChoice::Quiet && tier.has_long_wait);
            let open = view.offers_seat_choice(now_ms) && !is_busy;
            tiers.insert(name.clone(), TierSeats { open, free: tier.free.clone() });
        }
        let (as_of, complete) = (Timestamp::from_ms(now_ms), hall.is_complete());
        let seats = ConcertSeats { seat_map, as_of, complete, tiers };
        Ok(SeatReading { seats, hall, asked_at, bodies: Mutex::default() })
    }

    /// The JSON of a map. `404` unless the buyers of a concert choose their seats on it.
    pub(crate) async fn public_map(
        &self,
        db: &Db,
        id: SeatMapId,
    ) -> Result<Arc<PreparedJson>, Refusal> {
        self.maps.get(id, Box::pin(prepare_public_map(db, id))).await
    }
}

async fn prepare_public_map(db: &Db, id: SeatMapId) -> Result<PreparedJson, Refusal> {
    if !seat_maps::is_public(db, id).await? {
        return Err(Refusal::not_found("seat map"));
    }
    let map = seat_maps::load(db, id).await?;
    let prepared = tokio::task::spawn_blocking(move || PreparedJson::new(map.json().to_owned()));
    prepared.await.map_err(Refusal::internal)
}

#[cfg(test)]
mod tests {
    use super::*;
    use sha2::{Digest as _, Sha256};

    /// 4,000 rows of 25 seats in four tiers. `is_free` gets a seat's number.
    fn stadium_bytes(format: SeatSetFormat, is_free: impl Fn(u32) -> bool) -> usize {
        let mut tiers = BTreeMap::<TierName, TierSeats>::new();
        for (index, name) in (0..).zip(["A", "B", "C", "D"]) {
            let numbers = index * 26_000..(index + 1) * 26_000u32;
            let free = numbers.filter(|seat| seat % 26 < 25 && is_free(*seat)).collect();
            tiers.insert(name.parse().unwrap(), TierSeats { open: true, free });
        }
        let names: Vec<TierName> = tiers.keys().cloned().collect();
        let (seat_map, as_of) = ("0".repeat(64).parse().unwrap(), Timestamp::from_ms(0));
        let seats = ConcertSeats { seat_map, as_of, complete: true, tiers };
        write_body(&seats, &names, format).compressed.len()
    }

    #[test]
    fn the_free_seats_of_a_stadium_take_under_30_kb() {
        let empty = stadium_bytes(SeatSetFormat::Runs, |_| true);
        let by_chance = |seat: u32| Sha256::digest(seat.to_le_bytes())[0] < 128;
        let scattered = stadium_bytes(SeatSetFormat::Bits, by_chance);
        assert!(empty < 30_000 && scattered < 30_000, "{empty} and {scattered} bytes");
    }

    #[test]
    fn bits_begin_at_the_low_end_of_the_first_byte() {
        let bytes = |seats: &str| STANDARD.decode(write_bits(&seats.parse().unwrap())).unwrap();
        assert_eq!(bytes("0-2,7,17"), [0b1000_0111, 0, 0b10]);
        assert!(bytes("").is_empty());
    }
}
