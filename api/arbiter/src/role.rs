//! The role in a certificate: exactly one URI among its subject alternative names, such as
//! `boxoffice://region/east`, `boxoffice://arbiter/1` or `boxoffice://operator/ann`.

use std::{fmt, str::FromStr};

use quota_protocol::RegionId;
use thiserror::Error;

use crate::limits::TEXT_MAX_CHARS;

/// The role of a certificate's holder.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum CertificateRole {
    /// The nodes of a region. They may register and report only for this region.
    Region(RegionId),
    /// An arbiter with this raft id. It may send raft messages only under this id.
    Arbiter(u64),
    /// An operator. May read everything and give commands; the audit records the name.
    Operator(String),
}

/// Why a URI is no role.
#[derive(Clone, Debug, Error, PartialEq, Eq)]
#[error(
    "{0:?} names no role: it should be boxoffice://region/NAME, boxoffice://arbiter/NUMBER or \
     boxoffice://operator/NAME"
)]
pub struct InvalidRoleUri(String);

impl FromStr for CertificateRole {
    type Err = InvalidRoleUri;

    fn from_str(uri: &str) -> Result<Self, InvalidRoleUri> {
        let bad = || InvalidRoleUri(uri.chars().take(TEXT_MAX_CHARS).collect());
        let (kind, name) = uri
            .strip_prefix("boxoffice://")
            .and_then(|rest| rest.split_once('/'))
            .ok_or_else(bad)?;
        match kind {
            "region" => Ok(Self::Region(name.parse().map_err(|_| bad())?)),
            "arbiter" => match name.parse() {
                Ok(id) if id > 0 && name == u64::to_string(&id) => Ok(Self::Arbiter(id)),
                _ => Err(bad()),
            },
            // Operators' names follow the same rule as regions' names, so that each fits on one
            // line of the audit.
            "operator" => {
                Ok(Self::Operator(name.parse::<RegionId>().map_err(|_| bad())?.to_string()))
            }
            _ => Err(bad()),
        }
    }
}

impl fmt::Display for CertificateRole {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Region(region) => write!(f, "boxoffice://region/{region}"),
            Self::Arbiter(id) => write!(f, "boxoffice://arbiter/{id}"),
            Self::Operator(name) => write!(f, "boxoffice://operator/{name}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_role_is_read_as_it_was_written_and_nothing_else_is() {
        for uri in ["boxoffice://region/east", "boxoffice://arbiter/12", "boxoffice://operator/ann"]
        {
            assert_eq!(uri.parse::<CertificateRole>().unwrap().to_string(), uri);
        }
        let wrong = [
            "",
            "boxoffice://",
            "boxoffice://region",
            "boxoffice://region/",
            "boxoffice://region/ea st",
            "boxoffice://region/east/west",
            "boxoffice://arbiter/0",
            "boxoffice://arbiter/01",
            "boxoffice://arbiter/+1",
            "boxoffice://admin/ann",
            "https://region/east",
            "boxoffice://operator/",
            "boxoffice://operator/a\nb",
        ];
        for uri in wrong {
            assert!(uri.parse::<CertificateRole>().is_err(), "{uri:?}");
        }
    }
}
