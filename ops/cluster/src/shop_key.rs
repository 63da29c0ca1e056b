//! The type of the key in the shop's certificate, and its cost in a handshake.
//!
//! `docs/operations/certificates.md` has the measurements.

use anyhow::Context as _;
use reqwest::tls::TlsInfo;
use serde::Serialize;
use std::fmt;
use std::str::FromStr;
use x509_parser::prelude::{FromDer as _, X509Certificate};
use x509_parser::public_key::PublicKey;

/// A type of key that public authorities certify.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum ShopKey {
    #[default]
    P256,
    P384,
    Rsa2048,
    Rsa3072,
    Rsa4096,
}

impl ShopKey {
    const ALL: [Self; 5] = [Self::P256, Self::P384, Self::Rsa2048, Self::Rsa3072, Self::Rsa4096];

    /// The key that a server has shown to a client with `tls_info`. `None` for another type.
    pub fn shown_in(response: &reqwest::Response) -> Option<Self> {
        Self::of(response.extensions().get::<TlsInfo>()?.peer_certificate()?)
    }

    fn of(certificate: &[u8]) -> Option<Self> {
        let (_, certificate) = X509Certificate::from_der(certificate).ok()?;
        let key = certificate.public_key().parsed().ok()?;
        match (&key, key.key_size()) {
            (PublicKey::EC(_), 256) => Some(Self::P256),
            (PublicKey::EC(_), 384) => Some(Self::P384),
            (PublicKey::RSA(_), 2048) => Some(Self::Rsa2048),
            (PublicKey::RSA(_), 3072) => Some(Self::Rsa3072),
            (PublicKey::RSA(_), 4096) => Some(Self::Rsa4096),
            _ => None,
        }
    }

    /// Processor time that a handshake takes in HAProxy beyond one with P-256.
    pub fn haproxy_extra_ms(self) -> f64 {
        match self {
            Self::P256 => 0.0,
            Self::P384 => 1.55,
            Self::Rsa2048 => 0.95,
            Self::Rsa3072 => 2.7,
            Self::Rsa4096 => 6.0,
        }
    }

    /// The same in a node.
    pub fn node_extra_ms(self) -> f64 {
        if self == Self::P384 { 0.77 } else { self.haproxy_extra_ms() }
    }
}

impl fmt::Display for ShopKey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::P256 => "P-256",
            Self::P384 => "P-384",
            Self::Rsa2048 => "RSA 2048",
            Self::Rsa3072 => "RSA 3072",
            Self::Rsa4096 => "RSA 4096",
        })
    }
}

impl FromStr for ShopKey {
    type Err = anyhow::Error;

    fn from_str(text: &str) -> anyhow::Result<Self> {
        let plain = |name: &str| name.replace(['-', ' ', ':'], "").to_lowercase();
        let found = Self::ALL.into_iter().find(|key| plain(&key.to_string()) == plain(text));
        found.context("must be p256, p384, rsa2048, rsa3072 or rsa4096")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_type_of_a_key_is_read_from_its_certificate() {
        for (algorithm, expected) in [
            (&rcgen::PKCS_ECDSA_P256_SHA256, Some(ShopKey::P256)),
            (&rcgen::PKCS_ECDSA_P384_SHA384, Some(ShopKey::P384)),
            (&rcgen::PKCS_ED25519, None),
        ] {
            let key = rcgen::KeyPair::generate_for(algorithm).unwrap();
            let certificate = rcgen::CertificateParams::default().self_signed(&key).unwrap();
            assert_eq!(ShopKey::of(certificate.der()), expected);
        }

        // ring generates no RSA keys.
        let (_, pem) = x509_parser::pem::parse_x509_pem(include_bytes!("rsa2048.crt")).unwrap();
        assert_eq!(ShopKey::of(&pem.contents), Some(ShopKey::Rsa2048));
        assert_eq!(ShopKey::of(&pem.contents[..100]), None);
    }
}
