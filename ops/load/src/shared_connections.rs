//! HTTP/1.1 connections that many simulated buyers share: each takes one for the length of a
//! request.

use crate::generator::connect;
use anyhow::{Context as _, Result, ensure};
use bytes::Bytes;
use futures::future::BoxFuture;
use http::header::{AUTHORIZATION, CONTENT_TYPE, HOST};
use http::{Method, Request, StatusCode};
use http_body_util::{BodyExt as _, Full};
use hyper::client::conn::http1::SendRequest;
use parking_lot::Mutex;
use serde::de::DeserializeOwned;
use std::net::SocketAddr;
use tokio::sync::Semaphore;

/// Connections to one server.
pub struct SharedConnections {
    address: SocketAddr,
    host: String,
    /// As many permits as connections.
    permits: Semaphore,
    idle: Mutex<Vec<SendRequest<Full<Bytes>>>>,
}

/// Status and body of an answer.
pub type HttpAnswer = (StatusCode, Bytes);

/// Reads the answers of a server that must not refuse anything.
pub trait ReadAnswer {
    /// Fails unless the request succeeded.
    fn check(&self) -> Result<()>;
    /// Parses the body of a successful request.
    fn read<T: DeserializeOwned>(&self) -> Result<T>;
}

impl ReadAnswer for HttpAnswer {
    fn check(&self) -> Result<()> {
        let (status, body) = self;
        ensure!(status.is_success(), "answered {status}: {}", String::from_utf8_lossy(body));
        Ok(())
    }

    fn read<T: DeserializeOwned>(&self) -> Result<T> {
        self.check()?;
        Ok(serde_json::from_slice(&self.1)?)
    }
}

impl SharedConnections {
    /// Opens the connections.
    pub async fn open(address: SocketAddr, connections: usize) -> Result<Self> {
        let mut idle = Vec::with_capacity(connections);
        for _ in 0..connections {
            idle.push(connect(address).await?);
        }
        let (host, permits) = (address.to_string(), Semaphore::new(connections));
        Ok(Self { address, host, permits, idle: Mutex::new(idle) })
    }

    /// Sends `GET` with a session.
    pub async fn get(&self, path: &str, token: &str) -> Result<HttpAnswer> {
        self.send(Method::GET, path, token, "application/json", "").await
    }

    /// Sends `POST` with JSON. An empty token is not sent.
    pub async fn post(&self, path: &str, token: &str, body: &str) -> Result<HttpAnswer> {
        self.send(Method::POST, path, token, "application/json", body).await
    }

    /// Sends any request with JSON.
    pub async fn call(
        &self,
        method: Method,
        path: &str,
        token: &str,
        body: &str,
    ) -> Result<HttpAnswer> {
        self.send(method, path, token, "application/json", body).await
    }

    /// Sends `POST` with the fields of a form.
    pub async fn post_form(&self, path: &str, form: &str) -> Result<HttpAnswer> {
        self.send(Method::POST, path, "", "application/x-www-form-urlencoded", form).await
    }

    async fn send(
        &self,
        method: Method,
        path: &str,
        token: &str,
        content_type: &str,
        body: &str,
    ) -> Result<HttpAnswer> {
        let mut request = Request::builder().method(method).uri(path).header(HOST, &self.host);
        if !token.is_empty() {
            request = request.header(AUTHORIZATION, format!("Bearer {token}"));
        }
        let body = Full::new(Bytes::copy_from_slice(body.as_bytes()));
        self.exchange(request.header(CONTENT_TYPE, content_type).body(body)?).await
    }

    /// Sends a request over an idle connection, and reads the answer.
    fn exchange(&self, request: Request<Full<Bytes>>) -> BoxFuture<'_, Result<HttpAnswer>> {
        Box::pin(async {
            let _permit = self.permits.acquire().await?;
            let idle = self.idle.lock().pop();
            let mut connection = match idle {
                Some(connection) if !connection.is_closed() => connection,
                // The server closes connections that nobody used for a while.
                _ => connect(self.address).await?,
            };
            connection.ready().await?;
            let answer = connection.send_request(request).await;
            let answer =
                answer.with_context(|| format!("sending a request to {}", self.address))?;
            let status = answer.status();
            let body = answer.into_body().collect().await.context("reading an answer")?.to_bytes();
            self.idle.lock().push(connection);
            Ok((status, body))
        })
    }
}
