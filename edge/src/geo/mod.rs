//! Location of client networks: country, continent, position, autonomous system.
//!
//! Look-ups are pure and do not allocate.

mod country;
mod database;
mod globe_position;
mod prefix_map;

pub use country::{Continent, CountryCode, GeoCodeError, countries};
pub use database::{GeoDatabase, GeoDatabases, GeoError};
pub use globe_position::GlobePosition;
pub use prefix_map::NetworkPrefixMap;

/// Location of a network. Each property may be unknown.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct NetworkLocation {
    pub country: Option<CountryCode>,
    /// Continent from the database, otherwise the country's.
    pub continent: Option<Continent>,
    /// Position from the database, otherwise the country's centre.
    pub position: Option<GlobePosition>,
    /// Autonomous system number.
    pub asn: Option<u32>,
    /// Number of address bits that this depends on: all addresses with the same bits have the same
    /// location.
    pub scope: u8,
}
