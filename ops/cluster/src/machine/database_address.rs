//! The address of a database in PostgreSQL, and connections to it.

use super::MachineError;
use common::tls::{client_config, read_authority};
use std::net::Ipv4Addr;
use std::path::PathBuf;
use std::time::Duration;
use tokio_postgres::config::SslMode;
use tokio_postgres_rustls::MakeRustlsConnect;

/// Address and credentials for one database.
#[derive(Debug, Clone)]
pub struct DatabaseAddress {
    /// Loopback address.
    pub host: Ipv4Addr,
    /// Port number.
    pub port: u16,
    /// Role name.
    pub user: String,
    /// Password of the role.
    pub password: String,
    /// Database name.
    pub database: String,
    /// Authority of the server's certificate. With it, connections without TLS are refused.
    pub ca_file: Option<PathBuf>,
}

impl DatabaseAddress {
    /// Converts to the configuration of `tokio-postgres`.
    pub fn config(&self) -> tokio_postgres::Config {
        self.config_for(&self.host.to_string())
    }

    fn config_for(&self, host: &str) -> tokio_postgres::Config {
        let mut config = tokio_postgres::Config::new();
        config.host(host).port(self.port).user(&self.user).password(&self.password);
        config.dbname(&self.database).connect_timeout(Duration::from_secs(5));
        config
    }

    /// Opens a connection. Its task ends when the client is dropped.
    pub async fn connect(&self) -> Result<tokio_postgres::Client, MachineError> {
        self.connect_to(&self.host.to_string()).await
    }

    /// Like [`Self::connect`], with a DNS name or an address in place of [`Self::host`].
    pub async fn connect_to(&self, host: &str) -> Result<tokio_postgres::Client, MachineError> {
        let mut config = self.config_for(host);
        let Some(ca_file) = &self.ca_file else {
            let (client, connection) = config.connect(tokio_postgres::NoTls).await?;
            tokio::spawn(run_connection(connection));
            return Ok(client);
        };
        let tls = MakeRustlsConnect::new(client_config(read_authority("ca_file", ca_file)?));
        let (client, connection) = config.ssl_mode(SslMode::Require).connect(tls).await?;
        tokio::spawn(run_connection(connection));
        Ok(client)
    }
}

async fn run_connection(connection: impl Future<Output = Result<(), tokio_postgres::Error>>) {
    if let Err(error) = connection.await {
        tracing::debug!(%error, "postgres.connection_ended");
    }
}
