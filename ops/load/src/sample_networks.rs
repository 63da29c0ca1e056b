//! Networks from which simulated buyers look up their region, with their positions.
//!
//! The positions are those of capital cities, entered by hand, so that they can check the edge's
//! table of countries. Countries with nearly equal distances to two regions of the local cluster
//! are left out.

use std::net::IpAddr;

/// A client network and its position.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct SampleNetwork {
    /// ISO 3166-1 alpha-2 country code.
    pub country: &'static str,
    first_address: &'static str,
    /// Latitude and longitude in degrees.
    pub position: [f64; 2],
}

const fn sample(
    country: &'static str,
    first_address: &'static str,
    latitude: f64,
    longitude: f64,
) -> SampleNetwork {
    SampleNetwork { country, first_address, position: [latitude, longitude] }
}

pub const SAMPLE_NETWORKS: [SampleNetwork; 30] = [
    sample("DE", "193.99.144.0", 52.5, 13.4),
    sample("FR", "194.2.0.0", 48.9, 2.4),
    sample("GB", "212.58.224.0", 51.5, -0.1),
    sample("IT", "213.205.32.0", 41.9, 12.5),
    sample("ES", "62.36.0.0", 40.4, -3.7),
    sample("PL", "62.87.128.0", 52.2, 21.0),
    sample("SE", "194.71.0.0", 59.3, 18.1),
    sample("TR", "78.160.0.0", 39.9, 32.9),
    sample("MA", "196.200.176.0", 34.0, -6.8),
    sample("NG", "41.203.64.0", 9.1, 7.4),
    sample("IN", "49.36.0.0", 28.6, 77.2),
    sample("JP", "126.0.0.0", 35.7, 139.7),
    sample("ZA", "196.25.1.0", -25.7, 28.2),
    sample("US", "8.8.8.0", 38.9, -77.0),
    sample("CA", "142.150.0.0", 45.4, -75.7),
    sample("MX", "189.240.0.0", 19.4, -99.1),
    sample("VE", "200.3.0.0", 10.5, -66.9),
    sample("CO", "186.31.0.0", 4.7, -74.1),
    sample("PE", "190.42.0.0", -12.0, -77.0),
    sample("AR", "200.45.0.0", -34.6, -58.4),
    sample("BR", "200.160.0.0", -15.8, -47.9),
    sample("CL", "181.43.0.0", -33.4, -70.7),
    sample("UY", "200.40.0.0", -34.9, -56.2),
    sample("PY", "181.120.0.0", -25.3, -57.6),
    sample("DE", "2a02:8100::", 52.5, 13.4),
    sample("FR", "2a01:c000::", 48.9, 2.4),
    sample("IN", "2409:4000::", 28.6, 77.2),
    sample("US", "2600:1f00::", 38.9, -77.0),
    sample("CA", "2605:8d80::", 45.4, -75.7),
    sample("BR", "2804:14c::", -15.8, -47.9),
];

impl SampleNetwork {
    /// Address and prefix length, as resolvers send them (RFC 7871 §11.1).
    pub fn network(&self) -> (IpAddr, u8) {
        // A test parses all addresses.
        let address = self.first_address.parse().unwrap_or(IpAddr::from([0; 4]));
        (address, if address.is_ipv4() { 24 } else { 48 })
    }

    /// Index of the nearest place; `None` if `places` is empty.
    pub fn nearest(&self, places: &[[f64; 2]]) -> Option<usize> {
        let distance = |at: &usize| angle(self.position, places[*at]);
        (0..places.len()).min_by(|a, b| distance(a).total_cmp(&distance(b)))
    }
}

/// Angle between two places at the centre of the earth, in radians (haversine formula).
fn angle(a: [f64; 2], b: [f64; 2]) -> f64 {
    let half_chord = |x: f64| (x.to_radians() / 2.0).sin().powi(2);
    let across = a[0].to_radians().cos() * b[0].to_radians().cos() * half_chord(b[1] - a[1]);
    2.0 * (half_chord(b[0] - a[0]) + across).sqrt().min(1.0).asin()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sample_networks_are_valid_and_distinct() {
        let mut all: Vec<(IpAddr, u8)> =
            SAMPLE_NETWORKS.iter().map(SampleNetwork::network).collect();
        assert!(all.iter().all(|(address, _)| !address.is_unspecified()));
        all.sort();
        all.dedup();
        assert_eq!(all.len(), SAMPLE_NETWORKS.len());
    }

    #[test]
    fn distances_between_cities_are_correct() {
        let (paris, new_york, tokyo) = ([48.9, 2.4], [40.7, -74.0], [35.7, 139.7]);
        let km = |a, b| (angle(a, b) * 6_371.0).round();
        assert!((5_820.0..5_850.0).contains(&km(paris, new_york)), "{}", km(paris, new_york));
        assert!((10_830.0..10_870.0).contains(&km(new_york, tokyo)), "{}", km(new_york, tokyo));
        assert_eq!(SAMPLE_NETWORKS[0].nearest(&[new_york, paris, tokyo]), Some(1));
        assert_eq!(SAMPLE_NETWORKS[0].nearest(&[]), None);
    }
}
