//! The ports for buyers: `public.listen` and `public.tls`. They share one table of connections,
//! because they share the node's open files and memory.

use anyhow::Context as _;
use axum::body::Body;
use common::connections::ConnectionTable;
use common::http_server::serve_in_table;
use std::sync::Arc;
use std::time::Duration;
use tokio::net::TcpListener;
use tokio::task::JoinSet;
use tower::Layer as _;
use tower::util::option_layer;

use super::bind_key;
use crate::app::AppState;
use crate::config::PublicConfig;
use crate::http::guard::{ClientGuard, GuardedPort, serve_redirects};
use crate::http::tls_port::TlsPort;
use crate::http::{PublicService, router};
use crate::requests::client_address::{ConnectionSource, with_source};
use crate::requests::headers::{cors, with_headers};

/// The bound ports for buyers.
pub(super) struct PublicPorts {
    plain: TcpListener,
    tls: Option<TlsPort>,
    redirect: Option<TcpListener>,
}

impl PublicPorts {
    /// Binds the ports beside `plain`, and reads the certificate.
    pub(super) fn open(plain: TcpListener, config: &PublicConfig) -> anyhow::Result<Self> {
        let Some(tls) = &config.tls else { return Ok(Self { plain, tls: None, redirect: None }) };
        let port = TlsPort::new(bind_key("public.tls.listen", tls.listen)?, tls)?;
        let redirect = tls.redirect_listen.map(|it| bind_key("public.tls.redirect_listen", it));
        Ok(Self { plain, tls: Some(port), redirect: redirect.transpose()? })
    }

    /// Serves until the node shuts down and the requests in progress are answered.
    pub(super) async fn serve(self, app: &Arc<AppState>) -> anyhow::Result<()> {
        let (config, router) = (&app.config.public, router(app.clone()));
        let (https, cors) = (app.config.uses_https(), cors(&config.allowed_origins));
        let table = ConnectionTable::new(config.connections());

        // As tasks: on the main thread, each new connection would wake two threads.
        let mut tasks = JoinSet::new();
        if let (Some(port), Some(tls)) = (self.tls, &config.tls) {
            let guard = ClientGuard::new(app.clone(), tls).inspect_err(|_| app.shutdown.cancel());
            let guard = guard.context("public.tls.acme_client")?;
            if let Some(listener) = self.redirect {
                tasks.spawn(serve_redirects(listener, guard.clone(), table.clone()));
            }
            let (state, router, cors) = (app.clone(), router.clone(), option_layer(cors.clone()));
            let service = move |source: ConnectionSource| {
                let service = PublicService::new(state.clone(), router.clone(), Some(source));
                with_headers(cors.layer(with_source::<_, Body>(service, source)), true)
            };
            let clients = GuardedPort { guard, service };
            tasks.spawn(port.serve(clients, table.clone(), app.shutdown.clone()));
        }

        let service = |client| {
            let source = ConnectionSource::new(client, &config.trusted_proxies);
            let service = PublicService::new(app.clone(), router.clone(), Some(source));
            let service = with_source(service, source);
            with_headers(option_layer(cors.clone()).layer(service), https)
        };
        let idle_timeout = Duration::from_millis(config.idle_timeout_ms);
        serve_in_table(self.plain, || None, service, table, idle_timeout, app.shutdown.clone())
            .await;
        while let Some(ended) = tasks.join_next().await {
            ended.context("public.tls")?;
        }
        Ok(())
    }
}
