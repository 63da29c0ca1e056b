//! A certificate authority that exists only during a test.

use rcgen::{
    BasicConstraints, CertificateParams, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair, SanType,
};
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use std::net::Ipv4Addr;
use std::time::Duration;

pub struct CertificateAuthority {
    issuer: Issuer<'static, KeyPair>,
    /// The authority's own certificate.
    pub pem: String,
}

/// A certificate with its key, both in PEM.
#[derive(Clone)]
pub struct IssuedCertificate {
    pub pem: String,
    pub key: String,
}

impl CertificateAuthority {
    /// Creates an authority with this common name.
    pub fn new(name: &str) -> Self {
        let mut params = CertificateParams::new(Vec::new()).unwrap();
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        params.distinguished_name.push(rcgen::DnType::CommonName, name);
        let key = KeyPair::generate().unwrap();
        let pem = params.self_signed(&key).unwrap().pem();
        Self { issuer: Issuer::new(params, key), pem }
    }

    /// Issues a certificate for these names. The URIs determine its role.
    pub fn issue(&self, uris: &[&str], addresses: &[Ipv4Addr]) -> IssuedCertificate {
        self.issue_until_year(uris, addresses, 2100)
    }

    /// Valid until the first of January of a year.
    pub fn issue_until_year(
        &self,
        uris: &[&str],
        addresses: &[Ipv4Addr],
        year: i32,
    ) -> IssuedCertificate {
        self.issue_until(uris, addresses, rcgen::date_time_ymd(year, 1, 1))
    }

    /// Valid until a given time.
    pub fn issue_until(
        &self,
        uris: &[&str],
        addresses: &[Ipv4Addr],
        end: time::OffsetDateTime,
    ) -> IssuedCertificate {
        let mut params = CertificateParams::new(Vec::new()).unwrap();
        let names = uris.iter().map(|uri| SanType::URI((*uri).try_into().unwrap()));
        params.subject_alt_names =
            names.chain(addresses.iter().map(|ip| SanType::IpAddress((*ip).into()))).collect();
        params.extended_key_usages =
            vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];
        params.not_after = end;
        let key = KeyPair::generate().unwrap();
        let pem = params.signed_by(&key, &self.issuer).unwrap().pem();
        IssuedCertificate { pem, key: key.serialize_pem() }
    }

    /// A client that trusts this authority and shows a certificate, if there is one.
    pub fn client(&self, certificate: Option<&IssuedCertificate>) -> reqwest::Client {
        let mut roots = rustls::RootCertStore::empty();
        roots.add(CertificateDer::from_pem_slice(self.pem.as_bytes()).unwrap()).unwrap();
        let builder = common::tls::client_builder().with_root_certificates(roots);
        let config = match certificate {
            None => builder.with_no_client_auth(),
            Some(certificate) => {
                let chain =
                    vec![CertificateDer::from_pem_slice(certificate.pem.as_bytes()).unwrap()];
                builder
                    .with_client_auth_cert(
                        chain,
                        PrivateKeyDer::from_pem_slice(certificate.key.as_bytes()).unwrap(),
                    )
                    .unwrap()
            }
        };
        let client = common::http_client::builder().tls_backend_preconfigured(config).no_proxy();
        client.timeout(Duration::from_secs(15)).build().unwrap()
    }
}
