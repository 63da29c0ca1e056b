//! Reads the addresses of PostgreSQL and Redis from a node's configuration of release afaddab.
//!
//! As in that release, variables override the file, relative paths count from the working folder,
//! and connections have no TLS.

use super::limits::SERVER_TIMEOUT;
use anyhow::{Context as _, Result, anyhow};
use common::secrets::read_optional_secret;
use queue::QueueConfig;
use region_api::RegionName;
use serde::Deserialize;
use std::path::PathBuf;
use toml::{Table, Value};

/// The time limits of the role or the server are meant for sales, not for copying whole tables.
const SESSION_OPTIONS: &str = "-c statement_timeout=0 -c synchronous_commit=on";

const KEYS: [&str; 10] = [
    "region",
    "postgres.host",
    "postgres.port",
    "postgres.user",
    "postgres.database",
    "postgres.password_file",
    "redis.urls",
    "redis.username",
    "redis.password_file",
    "redis.cluster",
];

#[derive(Deserialize)]
pub(super) struct StorageAddresses {
    pub(super) region: RegionName,
    postgres: OldPostgresSection,
    redis: OldRedisSection,
}

#[derive(Deserialize)]
struct OldPostgresSection {
    host: String,
    port: Option<u16>,
    user: String,
    database: String,
    password_file: Option<PathBuf>,
}

#[derive(Deserialize)]
struct OldRedisSection {
    urls: Vec<String>,
    username: Option<String>,
    password_file: Option<PathBuf>,
    #[serde(default)]
    cluster: bool,
}

impl StorageAddresses {
    /// `variable` returns the value of an environment variable.
    pub(super) fn parse(text: &str, variable: impl Fn(&str) -> Option<String>) -> Result<Self> {
        let mut table: Table = text.parse()?;
        for key in KEYS {
            let name = format!("BOXOFFICE_{}", key.replace('.', "__").to_uppercase());
            let Some(text) = variable(&name) else { continue };
            let value = text.parse::<Value>().unwrap_or(Value::String(text));
            let Some((section, key)) = key.split_once('.') else {
                table.insert(key.to_owned(), value);
                continue;
            };
            let keys = table.entry(section).or_insert(Value::Table(Table::new())).as_table_mut();
            let keys = keys.with_context(|| format!("`{section}` is no table"))?;
            keys.insert(key.to_owned(), value);
        }
        Self::deserialize(Value::Table(table))
            .map_err(|error| anyhow!("{}", error.to_string().trim().replace('\n', " ")))
    }

    pub(super) fn postgres(&self) -> Result<tokio_postgres::Config> {
        let OldPostgresSection { host, port, user, database, password_file } = &self.postgres;
        let mut config = tokio_postgres::Config::new();
        config.host(host).port(port.unwrap_or(5432)).user(user).dbname(database);
        config.application_name("ops upgrade").options(SESSION_OPTIONS);
        config.connect_timeout(SERVER_TIMEOUT);
        let password = read_optional_secret("postgres.password_file", password_file.as_deref())?;
        if let Some(password) = password {
            config.password(password.reveal());
        }
        Ok(config)
    }

    pub(super) fn redis(&self) -> Result<QueueConfig> {
        let OldRedisSection { urls, username, password_file, cluster } = &self.redis;
        Ok(QueueConfig {
            urls: urls.clone(),
            username: username.clone(),
            password: read_optional_secret("redis.password_file", password_file.as_deref())?,
            cluster: *cluster,
            response_timeout: SERVER_TIMEOUT,
            ..QueueConfig::single("")
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const WITHOUT_REDIS: &str = "region = 'east'\n\
        postgres = { host = 'db', user = 'shop', database = 'shop', pool_size = 4 }";

    #[test]
    fn variables_override_and_complete_the_file() {
        let variable = |name: &str| match name {
            "BOXOFFICE_POSTGRES__HOST" => Some("127.0.0.7".to_owned()),
            "BOXOFFICE_POSTGRES__PORT" => Some("6432".to_owned()),
            "BOXOFFICE_REDIS__URLS" => Some(r#"["redis://queue:6379"]"#.to_owned()),
            _ => None,
        };
        let addresses = StorageAddresses::parse(WITHOUT_REDIS, variable).unwrap();
        assert_eq!(addresses.postgres.host, "127.0.0.7");
        assert_eq!(addresses.postgres.port, Some(6432));
        assert_eq!(addresses.redis.urls, ["redis://queue:6379"]);
    }

    #[test]
    fn a_missing_key_is_named() {
        let error = StorageAddresses::parse(WITHOUT_REDIS, |_| None).map(drop).unwrap_err();
        assert!(error.to_string().contains("`redis`"), "{error}");
    }
}
