//! Warnings about addresses with which keys or secrets would cross a network unprotected.

use super::Config;
use url::{Host, Url};

impl Config {
    /// One warning for each such address. They are accepted, because a tunnel may protect them.
    pub(crate) fn plain_http_warnings(&self) -> Vec<String> {
        let Self { payments, jwt, telemetry, .. } = self;
        let otlp_url = telemetry.otlp_headers_file.as_ref().and(telemetry.otlp_url.as_ref());
        let authorize_url = jwt.as_ref().and_then(|jwt| jwt.authorize_url.as_ref());
        let token_url = jwt.as_ref().and_then(|jwt| jwt.token_url.as_ref());
        let wallet_url = self.seller.google_wallet.as_ref().and_then(|it| it.api_url.as_ref());
        let addresses = [
            ("payments.api_url", Some(&payments.api_url), "read the API key"),
            ("jwt.jwks_url", jwt.as_ref().map(|jwt| &jwt.jwks_url), "sign in as any user"),
            ("jwt.authorize_url", authorize_url, "read the buyers' passwords"),
            ("jwt.token_url", token_url, "read the client's secret and the buyers' tokens"),
            ("telemetry.otlp_url", otlp_url, "read the credentials"),
            ("seller.google_wallet.api_url", wallet_url, "read the codes of tickets"),
        ];
        let warning =
            |(key, _, risk)| format!("{key} uses plain HTTP: others on its network can {risk}");
        addresses
            .into_iter()
            .filter(|(_, url, _)| url.is_some_and(is_exposed))
            .map(warning)
            .collect()
    }
}

fn is_exposed(url: &Url) -> bool {
    let is_loopback = match url.host() {
        Some(Host::Ipv4(address)) => address.is_loopback(),
        Some(Host::Ipv6(address)) => address.is_loopback(),
        host => host == Some(Host::Domain("localhost")),
    };
    url.scheme() == "http" && !is_loopback
}
