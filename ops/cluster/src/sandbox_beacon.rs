//! The key of the sandbox's beacon for draws, with the scheme of drand's `quicknet`.
//!
//! Its secret key follows from the sandbox's control token. Whoever has that token knows all rounds
//! in advance, so a draw with this beacon proves nothing.

use crate::node_config::BeaconSection;
use crate::read_secret;
use crate::secrets::SecretFiles;
use bls12_381::hash_to_curve::{ExpandMsgXmd, HashToCurve};
use bls12_381::{G1Affine, G1Projective, G2Affine, Scalar};
use region_api::draw::{BeaconKey, BeaconSignature};
use sha2::{Digest as _, Sha256, Sha512};

/// Domain separation tag of the scheme `bls-unchained-g1-rfc9380`.
const SCHEME_TAG: &[u8] = b"BLS_SIG_BLS12381G1_XMD:SHA-256_SSWU_RO_NUL_";

/// The secret key of the sandbox's beacon.
#[derive(Clone, Copy)]
pub struct SandboxBeacon(Scalar);

impl SandboxBeacon {
    /// The beacon of the sandbox with this control token.
    pub fn new(control_token: &str) -> Self {
        let hash = Sha512::new_with_prefix("boxoffice-sandbox-beacon-1 ");
        Self(Scalar::from_bytes_wide(&hash.chain_update(control_token).finalize().into()))
    }

    /// The beacon of the sandbox of a cluster with these secrets.
    pub fn of(secrets: &SecretFiles) -> anyhow::Result<Self> {
        Ok(Self::new(&read_secret(&secrets.sandbox_control_token)?))
    }

    /// The key that verifies its rounds.
    pub fn public_key(&self) -> BeaconKey {
        let point = G2Affine::from(G2Affine::generator() * self.0);
        hex::encode(point.to_compressed()).parse().expect("a multiple of the generator is a key")
    }

    /// The signature of a round, also of a future one.
    pub fn sign(&self, round: u64) -> BeaconSignature {
        let message = Sha256::digest(round.to_be_bytes());
        let point: G1Projective =
            HashToCurve::<ExpandMsgXmd<sha2_for_bls::Sha256>>::hash_to_curve([message], SCHEME_TAG);
        BeaconSignature(G1Affine::from(point * self.0).to_compressed())
    }

    /// The section `[beacon]` of a node that reaches the sandbox at `sandbox_url`.
    pub fn node_section(&self, sandbox_url: &str) -> BeaconSection {
        let url = format!("{}/beacon", sandbox_url.trim_end_matches('/'));
        BeaconSection { urls: vec![url], public_key: self.public_key().to_string() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_key_of_the_same_token_verifies_a_round() {
        let signature = SandboxBeacon::new("one").sign(7);
        assert!(SandboxBeacon::new("one").public_key().verify(7, &signature).is_ok());
        assert!(SandboxBeacon::new("two").public_key().verify(7, &signature).is_err());
    }
}
