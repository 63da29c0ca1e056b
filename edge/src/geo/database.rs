//! Geo databases in MaxMind DB format with the usual fields: flat (`country_code`), GeoIP2
//! (`country.iso_code`, `location.latitude`), AS numbers (`autonomous_system_number`).
//!
//! All records are decoded when a file is opened. So a damaged file is refused before it is used,
//! and a look-up needs no decoding. A new file is a new value.

use std::collections::HashMap;
use std::net::IpAddr;
use std::path::{Path, PathBuf};

use ipnet::IpNet;
use maxminddb::Reader;
use serde::Deserialize;

use super::{Continent, GlobePosition, NetworkLocation, countries};
use crate::config::BUILT_IN_DATABASE;
use crate::limits::GEO_RECORDS_MAX;

static BUILT_IN_COUNTRIES: &[u8] = include_bytes!("../../data/country.mmdb");

/// The database cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum GeoError {
    /// The file cannot be read or is damaged.
    #[error("{path}: {source}")]
    Database {
        /// The file.
        path: PathBuf,
        /// Error of the reader.
        source: maxminddb::MaxMindDbError,
    },
    /// The file is valid but useless.
    #[error("{path}: {why}")]
    Useless {
        /// The file.
        path: PathBuf,
        /// Reason.
        why: String,
    },
}

/// One database in memory.
#[derive(Debug)]
pub struct GeoDatabase {
    path: PathBuf,
    reader: Reader<Vec<u8>>,
    records: HashMap<usize, NetworkLocation, foldhash::fast::RandomState>,
}

/// All databases, in the order of the configuration.
#[derive(Debug, Default)]
pub struct GeoDatabases(Vec<GeoDatabase>);

/// Fields of all supported formats.
#[derive(Deserialize)]
struct GeoRecord<'a> {
    #[serde(borrow, default)]
    country_code: Option<&'a str>,
    #[serde(borrow, default)]
    country: Option<GeoRecordCountry<'a>>,
    #[serde(borrow, default)]
    continent: Option<GeoRecordContinent<'a>>,
    #[serde(default)]
    location: Option<GeoRecordLocation>,
    #[serde(default)]
    latitude: Option<f64>,
    #[serde(default)]
    longitude: Option<f64>,
    #[serde(default, alias = "asn")]
    autonomous_system_number: Option<u32>,
}

#[derive(Deserialize)]
struct GeoRecordCountry<'a> {
    #[serde(borrow, default)]
    iso_code: Option<&'a str>,
}

#[derive(Deserialize)]
struct GeoRecordContinent<'a> {
    #[serde(borrow, default)]
    code: Option<&'a str>,
}

#[derive(Deserialize)]
struct GeoRecordLocation {
    #[serde(default)]
    latitude: Option<f64>,
    #[serde(default)]
    longitude: Option<f64>,
}

impl GeoRecord<'_> {
    fn located(&self) -> NetworkLocation {
        let code = self.country_code.or(self.country.as_ref().and_then(|c| c.iso_code));
        let country = code.and_then(|c| c.parse().ok());
        let known = country.and_then(|c| countries().get(&c));
        let continent: Option<Continent> =
            self.continent.as_ref().and_then(|c| c.code).and_then(|c| c.parse().ok());
        let (latitude, longitude) = self
            .location
            .as_ref()
            .map_or((self.latitude, self.longitude), |l| (l.latitude, l.longitude));
        let position =
            latitude.zip(longitude).and_then(|(lat, lon)| GlobePosition::from_degrees(lat, lon));
        NetworkLocation {
            country,
            continent: continent.or(known.map(|(c, _)| *c)),
            position: position.or(known.map(|(_, p)| *p)),
            asn: self.autonomous_system_number,
            scope: 0,
        }
    }
}

impl GeoDatabase {
    /// Opens and checks a file, or the database with the name `built-in`.
    ///
    /// # Errors
    /// [`GeoError`] if the file is unreadable or damaged, or has no usable record.
    pub fn open(path: &Path) -> Result<Self, GeoError> {
        let damaged = |source| GeoError::Database { path: path.to_owned(), source };
        let useless = |why: &str| GeoError::Useless { path: path.to_owned(), why: why.to_owned() };
        let reader = if path.as_os_str() == BUILT_IN_DATABASE {
            Reader::from_source(BUILT_IN_COUNTRIES.to_vec())
        } else {
            Reader::open_readfile(path)
        };
        let reader = reader.map_err(damaged)?;
        let mut records: HashMap<usize, NetworkLocation, foldhash::fast::RandomState> =
            HashMap::default();
        for found in reader.networks(maxminddb::WithinOptions::default()).map_err(damaged)? {
            let found = found.map_err(damaged)?;
            let Some(offset) = found.offset() else { continue };
            if records.contains_key(&offset) {
                continue;
            }
            if records.len() >= GEO_RECORDS_MAX {
                return Err(useless("too many different records"));
            }
            let record: Option<GeoRecord<'_>> = found.decode().map_err(damaged)?;
            records.insert(offset, record.map(|r| r.located()).unwrap_or_default());
        }
        if records.values().all(|r| *r == NetworkLocation::default()) {
            return Err(useless("no country, position or AS number in any record"));
        }
        Ok(Self { path: path.to_owned(), reader, records })
    }

    /// Location of an address; `scope` is the prefix length of its network in the file.
    fn find(&self, address: IpAddr) -> NetworkLocation {
        let Ok(found) = self.reader.lookup(address) else { return NetworkLocation::default() };
        let mut located =
            found.offset().and_then(|o| self.records.get(&o)).copied().unwrap_or_default();
        located.scope = match (address, found.network()) {
            (IpAddr::V4(_), Ok(network)) if network.is_ipv4() => network.prefix(),
            (IpAddr::V6(_), Ok(network)) => network.prefix(),
            // The file has only addresses of the other family.
            _ => 0,
        };
        located
    }
}

impl GeoDatabases {
    /// Opens all files.
    ///
    /// # Errors
    /// [`GeoError`] of the first bad file.
    pub fn open(paths: &[PathBuf]) -> Result<Self, GeoError> {
        paths.iter().map(|path| GeoDatabase::open(path)).collect::<Result<_, _>>().map(Self)
    }

    /// Location of an address; each property comes from the first file that knows it.
    pub fn find(&self, address: IpAddr) -> NetworkLocation {
        let mut all = NetworkLocation::default();
        for database in &self.0 {
            let one = database.find(address);
            all.country = all.country.or(one.country);
            all.continent = all.continent.or(one.continent);
            all.position = all.position.or(one.position);
            all.asn = all.asn.or(one.asn);
            all.scope = all.scope.max(one.scope);
        }
        all
    }

    /// All networks of the first file with their locations.
    ///
    /// # Errors
    /// [`GeoError`] if the file is damaged.
    pub fn networks(&self) -> Result<Vec<(IpNet, NetworkLocation)>, GeoError> {
        let Some(first) = self.0.first() else { return Ok(Vec::new()) };
        let damaged = |source| GeoError::Database { path: first.path.clone(), source };
        let mut all = Vec::new();
        for found in first.reader.networks(maxminddb::WithinOptions::default()).map_err(damaged)? {
            let found = found.map_err(damaged)?;
            let network = found.network().map_err(damaged)?;
            let Ok(network) = IpNet::new(network.network(), network.prefix()) else { continue };
            let located =
                found.offset().and_then(|o| first.records.get(&o)).copied().unwrap_or_default();
            all.push((network, located));
        }
        Ok(all)
    }

    /// One line per file: path, type, build time, number of records.
    pub(crate) fn describe(&self) -> Vec<String> {
        let line = |d: &GeoDatabase| {
            let metadata = d.reader.metadata();
            let built = metadata.build_epoch;
            format!(
                "{}: {}, built {built} (Unix time), {} records",
                d.path.display(),
                metadata.database_type,
                d.records.len()
            )
        };
        self.0.iter().map(line).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_included_country_database_is_read() {
        let set = GeoDatabases::open(&["built-in".into()]).unwrap();
        let google = set.find("8.8.8.8".parse().unwrap());
        assert_eq!(google.country.unwrap().to_string(), "US");
        assert_eq!(google.continent, Some(Continent::NorthAmerica));
        assert!(google.scope >= 8 && google.scope <= 32);
        let ripe = set.find("2001:67c:2e8::1".parse().unwrap());
        assert_eq!(ripe.country.unwrap().to_string(), "NL");
        assert_eq!(set.find("127.0.0.1".parse().unwrap()).country, None);
    }

    #[test]
    fn a_file_that_is_no_database_is_refused() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("bad.mmdb");
        std::fs::write(&path, b"not a database").unwrap();
        assert!(GeoDatabase::open(&path).unwrap_err().to_string().contains("bad.mmdb"));
        // A truncated file is refused as well, because every record is read at the start.
        let good =
            std::fs::read(Path::new(env!("CARGO_MANIFEST_DIR")).join("data/country.mmdb")).unwrap();
        std::fs::write(&path, &good[good.len() / 2..]).unwrap();
        assert!(GeoDatabase::open(&path).is_err());
    }
}
