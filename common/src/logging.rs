//! Logs: one event a line on standard error, as JSON or as text.

mod rate_limit;

use std::io::IsTerminal as _;

use common_api::{Checked, InvalidField};
use serde::{Deserialize, Serialize};
use tracing_subscriber::EnvFilter;

pub use rate_limit::LogRateLimit;

/// `[log]`
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields, default)]
pub struct LogConfig {
    /// Which events are written, in the notation of `tracing`: `info`, or `info,hyper=debug`.
    pub filter: String,
    /// How they are written.
    pub format: LogFormat,
}

/// How events are written.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum LogFormat {
    /// One JSON object a line.
    Json,
    /// For people.
    Text,
}

impl Default for LogConfig {
    fn default() -> Self {
        Self { filter: "info".to_owned(), format: LogFormat::Json }
    }
}

impl Checked for LogConfig {
    fn check(&self) -> Result<(), InvalidField> {
        let parsed = EnvFilter::try_new(&self.filter);
        parsed.map(drop).map_err(|error| InvalidField::new("log.filter", error.to_string()))
    }
}

/// Starts logging; a process does so once.
pub fn start(config: &LogConfig) {
    // Below `info` it writes the parameters of SQL statements, among them secrets of payments.
    let no_parameters = "tokio_postgres=info".parse().expect("a valid directive");
    let filter = EnvFilter::new(&config.filter).add_directive(no_parameters);
    let subscriber = tracing_subscriber::fmt().with_env_filter(filter).with_writer(std::io::stderr);
    match config.format {
        LogFormat::Json => subscriber.json().init(),
        LogFormat::Text => subscriber.with_ansi(std::io::stderr().is_terminal()).init(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_invalid_log_filter_is_refused() {
        let check =
            |filter: &str| LogConfig { filter: filter.to_owned(), ..LogConfig::default() }.check();
        for good in ["info", "info,hyper=debug", "warn,edge::live=trace"] {
            assert_eq!(check(good), Ok(()), "{good}");
        }
        assert_eq!(check("info,hyper=loud").unwrap_err().field, "log.filter");
    }
}
