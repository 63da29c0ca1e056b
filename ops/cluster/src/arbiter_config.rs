//! Writes the configuration file of a quota arbiter.

use crate::ArbiterAccess;
use crate::certificates::CertificateFiles;
use anyhow::Result;
use region_api::RegionName;
use serde::Serialize;
use std::net::SocketAddr;
use std::path::Path;

/// Settings of an arbiter. Settings not listed here keep the arbiter's default.
#[derive(Debug, Clone, Copy)]
pub struct ArbiterConfig<'a> {
    /// Raft id.
    pub id: u64,
    /// Folder for the log and snapshots.
    pub data_dir: &'a Path,
    /// Port for regions, other arbiters and operators with a certificate.
    pub peer_listen: SocketAddr,
    /// Port for operators with a token.
    pub operator_listen: SocketAddr,
    /// Certificate of this arbiter.
    pub tls: &'a CertificateFiles,
    /// File with the operators' bearer token.
    pub operator_token_file: &'a Path,
    /// File with the token that allows only the metrics.
    pub reader_token_file: &'a Path,
    /// Start empty and wait until an operator adds this arbiter to an existing cluster.
    pub join: bool,
    /// Members of the first start, including this arbiter; with `join`, members of the existing
    /// cluster.
    pub members: &'a [ArbiterAccess],
    /// Regions to register at the first start.
    pub regions: &'a [RegionName],
    /// Interval of the regions' reports. Default: the arbiter's.
    pub heartbeat_ms: Option<u64>,
}

#[derive(Serialize)]
struct ArbiterConfigFile<'a> {
    id: u64,
    data_dir: &'a Path,
    peer_listen: SocketAddr,
    operator_listen: SocketAddr,
    tls: &'a CertificateFiles,
    operators: OperatorsSection<'a>,
    cluster: ClusterSection<'a>,
    #[serde(skip_serializing_if = "Option::is_none")]
    policy: Option<PolicySection>,
}

#[derive(Serialize)]
struct OperatorsSection<'a> {
    token_file: &'a Path,
    reader_token_file: &'a Path,
}

#[derive(Serialize)]
struct ClusterSection<'a> {
    join: bool,
    regions: Vec<&'a str>,
    members: Vec<MemberSection<'a>>,
}

#[derive(Serialize)]
struct MemberSection<'a> {
    id: u64,
    peer_url: &'a str,
    operator_url: &'a str,
}

impl<'a> MemberSection<'a> {
    fn of(ArbiterAccess { id, peer_url, operator_url, .. }: &'a ArbiterAccess) -> Self {
        Self { id: *id, peer_url, operator_url }
    }
}

#[derive(Serialize)]
struct PolicySection {
    heartbeat_ms: u64,
}

impl ArbiterConfig<'_> {
    /// Returns the file's text, which contains paths of secrets but no secrets.
    pub fn text(&self) -> Result<String> {
        let file = ArbiterConfigFile {
            id: self.id,
            data_dir: self.data_dir,
            peer_listen: self.peer_listen,
            operator_listen: self.operator_listen,
            tls: self.tls,
            operators: OperatorsSection {
                token_file: self.operator_token_file,
                reader_token_file: self.reader_token_file,
            },
            cluster: ClusterSection {
                join: self.join,
                regions: self.regions.iter().map(RegionName::as_str).collect(),
                members: self.members.iter().map(MemberSection::of).collect(),
            },
            policy: self.heartbeat_ms.map(|heartbeat_ms| PolicySection { heartbeat_ms }),
        };
        Ok(format!(
            "# Written by `cargo ops`; changes are overwritten.\n{}",
            toml::to_string(&file)?
        ))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use expect_test::expect;
    use std::path::PathBuf;

    #[test]
    fn the_file_has_the_keys_that_an_arbiter_reads() {
        let at = |file: &str| PathBuf::from("tls").join(file);
        let tls = CertificateFiles {
            ca_file: at("ca.pem"),
            certificate_file: at("a.pem"),
            key_file: at("a-key.pem"),
        };
        let member = ArbiterAccess {
            id: 1,
            peer_url: "https://127.0.21.1:7400".into(),
            operator_url: "https://127.0.21.1:9080".into(),
            data_dir: "data".into(),
        };
        let config = ArbiterConfig {
            id: 1,
            data_dir: Path::new("data"),
            peer_listen: "127.0.21.1:7400".parse().unwrap(),
            operator_listen: "127.0.21.1:9080".parse().unwrap(),
            tls: &tls,
            operator_token_file: Path::new("token"),
            reader_token_file: Path::new("reader-token"),
            join: false,
            members: &[member],
            regions: &[RegionName::new("east").unwrap()],
            heartbeat_ms: None,
        };
        expect![[r#"
            # Written by `cargo ops`; changes are overwritten.
            id = 1
            data_dir = "data"
            peer_listen = "127.0.21.1:7400"
            operator_listen = "127.0.21.1:9080"

            [tls]
            ca_file = "tls/ca.pem"
            certificate_file = "tls/a.pem"
            key_file = "tls/a-key.pem"

            [operators]
            token_file = "token"
            reader_token_file = "reader-token"

            [cluster]
            join = false
            regions = ["east"]

            [[cluster.members]]
            id = 1
            peer_url = "https://127.0.21.1:7400"
            operator_url = "https://127.0.21.1:9080"
        "#]]
        .assert_eq(&config.text().unwrap());
    }
}
