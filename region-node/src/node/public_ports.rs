//! The ports for buyers: `public.listen` and `public.tls`. They share one table of connections,
//! because they share the node's open files and memory.

use anyhow::Context as _;
use axum::Router;
use axum::body::Body;
use axum::response::Response;
use common::connections::ConnectionTable;
use common::http_server::serve_in_table;
use http::Request;
use std::convert::Infallible;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;
use tokio::net::{TcpListener, TcpStream};
use tower::Layer as _;
use tower::util::{BoxCloneSyncService, option_layer};

use super::bind_key;
use crate::app::AppState;
use crate::config::PublicConfig;
use crate::http::tls_port::{ClientAdmission, TlsPort};
use crate::http::{PublicService, router};
use crate::requests::client_address::{ConnectionSource, with_source};
use crate::requests::headers::{cors, with_headers};
use crate::requests::request_admission::RequestAdmission;

/// The bound ports for buyers.
pub(super) struct PublicPorts {
    plain: TcpListener,
    tls: Option<TlsPort>,
}

impl PublicPorts {
    /// Binds the ports beside `plain`, and reads the certificate.
    pub(super) fn open(plain: TcpListener, config: &PublicConfig) -> anyhow::Result<Self> {
        let Some(tls) = &config.tls else { return Ok(Self { plain, tls: None }) };
        let port = TlsPort::new(bind_key("public.tls.listen", tls.listen)?, tls)?;
        Ok(Self { plain, tls: Some(port) })
    }

    /// Serves until the node shuts down and the requests in progress are answered.
    pub(super) async fn serve(self, app: &Arc<AppState>) -> anyhow::Result<()> {
        let (config, router) = (&app.config.public, router(app.clone()));
        let table = ConnectionTable::new(config.connections());
        // As a task: on the main thread, each new connection would wake two threads.
        let tls = self.tls.map(|port| {
            let clients = DirectClients { app: app.clone(), router: router.clone() };
            tokio::spawn(port.serve(clients, table.clone(), app.shutdown.clone()))
        });

        let (https, cors) = (app.config.uses_https(), cors(&config.allowed_origins));
        let service = |client| {
            let source = ConnectionSource::new(client, &config.trusted_proxies);
            let service = PublicService::new(app.clone(), router.clone(), Some(source));
            let service = with_source(service, source);
            with_headers(option_layer(cors.clone()).layer(service), https)
        };
        let idle_timeout = Duration::from_millis(config.idle_timeout_ms);
        serve_in_table(self.plain, || None, service, table, idle_timeout, app.shutdown.clone())
            .await;
        match tls {
            Some(task) => task.await.context("public.tls"),
            None => Ok(()),
        }
    }
}

/// Clients that connect without a proxy.
struct DirectClients {
    app: Arc<AppState>,
    router: Router,
}

impl ClientAdmission for DirectClients {
    type Service = BoxCloneSyncService<Request<Body>, Response, Infallible>;

    async fn admit(&self, _: &mut TcpStream, client: IpAddr) -> Option<(IpAddr, Self::Service)> {
        let source = ConnectionSource::new(client, &[]);
        let service = PublicService::new(self.app.clone(), self.router.clone(), Some(source));
        let cors = option_layer(cors(&self.app.config.public.allowed_origins));
        let service = with_headers(cors.layer(with_source(service, source)), true);
        Some((client, BoxCloneSyncService::new(service)))
    }

    fn requests(&self) -> &RequestAdmission {
        &self.app.admission
    }
}
