//! Constants and settings of the node, for tests that do not link it.
//!
//! A test of `region-node` compares the constants with the node's own.

use harness::cluster::certificates::CertificateFiles;
use harness::cluster::node_config::PeerPortSection;
use std::path::Path;
use std::time::Duration;

/// Failed authentications of one client that are answered without delay.
pub const REFUSED_CREDENTIALS_FREE: u32 = 200;
/// One failed authentication is forgiven in this time.
pub const REFUSED_CREDENTIALS_EVERY: Duration = Duration::from_millis(500);

/// Names of all fail points. They are read from the node's source, so that tests reach new ones.
pub fn fail_points() -> Vec<&'static str> {
    let source = include_str!("../../region-node/src/fail_points.rs");
    let (list, _) = source.split_once("const ALL:").unwrap().1.split_once("];").unwrap();
    list.split('"').skip(1).step_by(2).collect()
}

/// Reads `[peer_port]` from a node's configuration file.
pub fn peer_port(config_file: &Path) -> PeerPortSection {
    let config: toml::Table = std::fs::read_to_string(config_file).unwrap().parse().unwrap();
    let value = |key: &str| config["peer_port"][key].as_str().unwrap();
    let file = |key: &str| config_file.parent().unwrap().join(value(key));
    let tls = CertificateFiles {
        ca_file: file("ca_file"),
        certificate_file: file("certificate_file"),
        key_file: file("key_file"),
    };
    PeerPortSection { listen: value("listen").parse().unwrap(), tls }
}
