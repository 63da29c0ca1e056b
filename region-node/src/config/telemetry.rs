//! `[telemetry]` of the node configuration: metrics and traces.

use crate::limits;
use common::config::check_rules;
use common_api::{Checked, InvalidField};
use serde::Deserialize;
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
    /// Most joins per second that this node traces. By default 1 with a collector, otherwise 0.
    pub traces_per_s: Option<u32>,
}

impl Default for TelemetryConfig {
    fn default() -> Self {
        Self { metrics: true, otlp_url: None, traces_per_s: None }
    }
}

impl TelemetryConfig {
    /// `traces_per_s`, or its default.
    pub fn sampled_per_s(&self) -> u32 {
        self.traces_per_s.unwrap_or(u32::from(self.otlp_url.is_some()))
    }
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
