//! The tokens that follow from a person's token. Each region gets another one, so a stolen node
//! learns nothing that another region or the arbiters accept.

use crate::RegionName;
use sha2::{Digest as _, Sha256};

/// The token with which a person calls one region.
pub fn region_token(region: &RegionName, person_token: &str) -> String {
    token_sha256(&format!("boxoffice region {region} {person_token}"))
}

/// A token's digest as the servers' configurations have it.
pub fn token_sha256(token: &str) -> String {
    hex::encode(Sha256::digest(token.as_bytes()))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `printf %s "boxoffice region east secret" | sha256sum`
    #[test]
    fn a_regions_token_is_the_documented_digest() {
        assert_eq!(
            region_token(&RegionName::new("east").unwrap(), "secret"),
            "c73d8b1992a7247cff6e7308767643e54eace069a6e5d97818e25c45cfb84d39"
        );
    }
}
