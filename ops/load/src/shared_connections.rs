//! HTTP/1.1 connections that many simulated buyers share: each takes one for the length of a
//! request.

use crate::connection_pool::ConnectionPool;
use anyhow::{Context as _, Result, ensure};
use futures::future::BoxFuture;
use http::{Method, StatusCode};
use serde::de::DeserializeOwned;
use std::net::SocketAddr;
use tokio::sync::Semaphore;

/// A pool for one server, with a limit to the requests in progress.
pub struct SharedConnections {
    pool: ConnectionPool,
    /// As many permits as connections.
    permits: Semaphore,
}

/// Status and body of an answer.
pub type HttpAnswer = (StatusCode, Vec<u8>);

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
    pub async fn open(address: SocketAddr, connections: usize) -> Result<Self> {
        let pool = ConnectionPool::open(address, connections).await;
        let pool = pool.with_context(|| format!("connecting to {address}"))?;
        Ok(Self { pool, permits: Semaphore::new(connections) })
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

    fn send(
        &self,
        method: Method,
        path: &str,
        token: &str,
        content_type: &str,
        body: &str,
    ) -> BoxFuture<'_, Result<HttpAnswer>> {
        let (host, length) = (self.pool.host(), body.len());
        let session = match token {
            "" => String::new(),
            _ => format!("authorization: Bearer {token}\r\n"),
        };
        let request = format!(
            "{method} {path} HTTP/1.1\r\nhost: {host}\r\n{session}content-type: {content_type}\r\n\
             content-length: {length}\r\n\r\n{body}"
        );
        Box::pin(async move {
            let _permit = self.permits.acquire().await?;
            let answer = self.pool.exchange(request.as_bytes()).await;
            answer.with_context(|| format!("sending a request to {host}"))
        })
    }
}
