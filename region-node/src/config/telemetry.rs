//! `[telemetry]` of the node configuration: metrics and traces.

use crate::limits;
use common::config::{ConfigError, check_rules};
use common::secrets::read_secret;
use common_api::{Checked, InvalidField};
use http::{HeaderMap, HeaderName, HeaderValue};
use serde::Deserialize;
use std::path::PathBuf;
use url::Url;

/// `[telemetry]`
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct TelemetryConfig {
    /// Whether metrics are recorded. `false` serves to measure their cost.
    pub metrics: bool,
    /// Address of a collector for OTLP over HTTP, such as `http://127.0.0.1:4318/v1/traces`.
    /// Without it, traces appear only in the log.
    pub otlp_url: Option<Url>,
    /// File with headers for the collector, such as its credentials: one `Name: value` per line.
    pub otlp_headers_file: Option<PathBuf>,
    /// Most joins per second that this node traces. By default 1 with a collector, otherwise 0.
    pub traces_per_s: Option<u32>,
}

impl Default for TelemetryConfig {
    fn default() -> Self {
        Self { metrics: true, otlp_url: None, otlp_headers_file: None, traces_per_s: None }
    }
}

impl TelemetryConfig {
    /// `traces_per_s`, or its default.
    pub(crate) fn sampled_per_s(&self) -> u32 {
        self.traces_per_s.unwrap_or(u32::from(self.otlp_url.is_some()))
    }

    /// Reads `otlp_headers_file`.
    pub(super) fn read_otlp_headers(&self) -> Result<HeaderMap, ConfigError> {
        const KEY: &str = "telemetry.otlp_headers_file";
        let Some(file) = &self.otlp_headers_file else { return Ok(HeaderMap::new()) };
        let text = read_secret(KEY, file)?;
        let lines = text.reveal().lines().filter(|line| !line.trim().is_empty());
        let headers: Option<HeaderMap> = lines.map(parse_header).collect();
        headers.ok_or_else(|| ConfigError::in_file(KEY, file, "each line must be `Name: value`"))
    }
}

fn parse_header(line: &str) -> Option<(HeaderName, HeaderValue)> {
    let (name, value) = line.split_once(':')?;
    let mut value = HeaderValue::from_str(value.trim()).ok()?;
    value.set_sensitive(true);
    Some((name.trim().parse().ok()?, value))
}

impl Checked for TelemetryConfig {
    fn check(&self) -> Result<(), InvalidField> {
        let is_http = |url: &Url| matches!(url.scheme(), "http" | "https");
        let has_no_password = |url: &Url| url.username().is_empty() && url.password().is_none();
        check_rules([
            (
                self.otlp_url.as_ref().is_none_or(|url| is_http(url) && has_no_password(url)),
                "telemetry.otlp_url",
                "must be an http or https address without user and password, such as \
                 http://127.0.0.1:4318/v1/traces",
            ),
            (
                self.sampled_per_s() <= limits::TRACES_PER_S_MAX,
                "telemetry.traces_per_s",
                "must be at most 10",
            ),
        ])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn headers_are_read_from_their_file_and_never_shown() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let otlp_headers_file = Some(file.path().to_owned());
        let config = TelemetryConfig { otlp_headers_file, ..TelemetryConfig::default() };
        let read = |text: &str| {
            std::fs::write(file.path(), text).unwrap();
            let headers = config.read_otlp_headers();
            assert!(!format!("{headers:?}").contains("hidden"), "{headers:?}");
            headers
        };
        let headers = read("Authorization: Basic hidden:1\r\n\nx-team:7\n").unwrap();
        assert!(headers["authorization"] == "Basic hidden:1" && headers["x-team"] == "7");
        assert!(read("Bearer hidden").is_err() && read("a b: hidden").is_err());
    }
}
