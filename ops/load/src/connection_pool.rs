//! Plain HTTP connections to one server, which a crowd opens on demand and reuses.
//!
//! The pool never repeats a request: the buyer decides about retries, and counts them.

use crate::http_connection::HttpConnection;
use crate::limits::POOL_IDLE_TIMEOUT;
use http::StatusCode;
use parking_lot::Mutex;
use std::collections::VecDeque;
use std::io::{self, ErrorKind};
use std::net::SocketAddr;
use std::time::{Duration, Instant};
use tokio::net::TcpStream;

/// The idle connections to one server.
pub(crate) struct ConnectionPool {
    address: SocketAddr,
    host: String,
    idle_max: usize,
    /// The most recently used connection is last.
    idle: Mutex<VecDeque<IdleConnection>>,
}

struct IdleConnection {
    connection: HttpConnection<TcpStream>,
    expires_at: Instant,
}

impl IdleConnection {
    /// Makes a system call only if the runtime has seen an event of the socket.
    fn is_usable(&self) -> bool {
        let read = self.connection.stream().try_read(&mut [0]);
        read.is_err_and(|error| error.kind() == ErrorKind::WouldBlock)
            && Instant::now() < self.expires_at
    }
}

impl ConnectionPool {
    /// `None` unless the URL is `http://IP:PORT`. TLS and host names are left to `reqwest`.
    pub(crate) fn for_url(base_url: &str, idle_max: usize) -> Option<Self> {
        let host = base_url.strip_prefix("http://")?.to_owned();
        Some(Self { address: host.parse().ok()?, host, idle_max, idle: Mutex::default() })
    }

    /// Opens the connections in advance, so that a measurement does not include that.
    pub(crate) async fn open(address: SocketAddr, connections: usize) -> io::Result<Self> {
        let host = address.to_string();
        let pool = Self { address, host, idle_max: connections, idle: Mutex::default() };
        for _ in 0..connections {
            pool.keep_idle(pool.connect().await?);
        }
        Ok(pool)
    }

    /// Address and port, as in the URL.
    pub(crate) fn host(&self) -> &str {
        &self.host
    }

    /// Sends a request, and returns the status and the body of its response.
    pub(crate) async fn send(
        &self,
        request: &[u8],
        timeout: Duration,
    ) -> io::Result<(StatusCode, Vec<u8>)> {
        let answered = tokio::time::timeout(timeout, self.exchange(request)).await;
        answered.map_err(|_| io::Error::new(ErrorKind::TimedOut, "operation timed out"))?
    }

    /// Like [`Self::send`], without a timeout.
    pub(crate) async fn exchange(&self, request: &[u8]) -> io::Result<(StatusCode, Vec<u8>)> {
        let mut connection = match self.take_idle() {
            Some(connection) => connection,
            None => self.connect().await?,
        };

        let response = connection.exchange(request).await?;
        let status = StatusCode::from_u16(response.status).map_err(io::Error::other)?;
        let body = response.body.to_vec();

        if connection.is_reusable() {
            self.keep_idle(connection);
        }
        Ok((status, body))
    }

    async fn connect(&self) -> io::Result<HttpConnection<TcpStream>> {
        let stream = TcpStream::connect(self.address).await?;
        stream.set_nodelay(true)?;
        Ok(HttpConnection::new(stream))
    }

    fn take_idle(&self) -> Option<HttpConnection<TcpStream>> {
        loop {
            let idle = self.idle.lock().pop_back()?;
            if idle.is_usable() {
                return Some(idle.connection);
            }
        }
    }

    /// Also closes the oldest connection if it is surplus or unusable, so the pool shrinks after a
    /// peak without a task of its own.
    fn keep_idle(&self, connection: HttpConnection<TcpStream>) {
        let expires_at = Instant::now() + POOL_IDLE_TIMEOUT;
        let mut idle = self.idle.lock();
        idle.push_back(IdleConnection { connection, expires_at });
        if idle.len() > self.idle_max || !idle[0].is_usable() {
            let oldest = idle.pop_front();
            // Closing is a system call, which must not hold up other buyers.
            drop(idle);
            drop(oldest);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::BUYER_REQUEST_TIMEOUT;
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    use tokio::net::TcpListener;

    const REQUEST: &[u8] = b"GET / HTTP/1.1\r\n\r\n";

    async fn start(idle_max: usize) -> (TcpListener, ConnectionPool) {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        (listener, ConnectionPool::for_url(&url, idle_max).unwrap())
    }

    async fn ask(pool: &ConnectionPool) {
        let response = pool.send(REQUEST, BUYER_REQUEST_TIMEOUT).await.unwrap();
        assert_eq!(response, (StatusCode::OK, b"a".to_vec()));
    }

    async fn answer(mut stream: TcpStream) -> TcpStream {
        stream.read_exact(&mut [0; REQUEST.len()]).await.unwrap();
        stream.write_all(b"HTTP/1.1 200 OK\r\ncontent-length: 1\r\n\r\na").await.unwrap();
        stream
    }

    /// Returns the server's end of the connection.
    async fn ask_on_new_connection(listener: &TcpListener, pool: &ConnectionPool) -> TcpStream {
        let serve = async { answer(listener.accept().await.unwrap().0).await };
        let ((), stream) = tokio::join!(ask(pool), serve);
        stream
    }

    #[tokio::test]
    async fn a_connection_is_reused_until_the_server_closes_it() {
        let (listener, pool) = start(1).await;
        let stream = ask_on_new_connection(&listener, &pool).await;
        let ((), stream) = tokio::join!(ask(&pool), answer(stream));

        drop(stream);
        let closed = pool.idle.lock().pop_back().unwrap();
        assert_eq!(closed.connection.stream().peek(&mut [0]).await.unwrap(), 0);
        pool.idle.lock().push_back(closed);
        ask_on_new_connection(&listener, &pool).await;
    }

    #[tokio::test]
    async fn surplus_and_expired_connections_are_not_kept() {
        let (listener, pool) = start(1).await;
        let serve = async {
            let (first, _) = listener.accept().await.unwrap();
            let (second, _) = listener.accept().await.unwrap();
            [answer(first).await, answer(second).await]
        };
        let ((), (), _streams) = tokio::join!(ask(&pool), ask(&pool), serve);
        assert_eq!(pool.idle.lock().len(), 1);

        pool.idle.lock()[0].expires_at = Instant::now();
        assert!(pool.take_idle().is_none());
    }

    #[tokio::test]
    async fn a_request_without_a_response_is_not_repeated() {
        let (listener, pool) = start(1).await;
        let mut stream = ask_on_new_connection(&listener, &pool).await;
        let read_and_close = async move { stream.read_exact(&mut [0; REQUEST.len()]).await };
        let (sent, _) = tokio::join!(pool.send(REQUEST, BUYER_REQUEST_TIMEOUT), read_and_close);
        assert_eq!(sent.unwrap_err().kind(), ErrorKind::UnexpectedEof);
    }

    #[tokio::test]
    async fn a_timeout_discards_the_connection() {
        let (listener, pool) = start(1).await;
        let _silent = ask_on_new_connection(&listener, &pool).await;
        let error = pool.send(REQUEST, Duration::ZERO).await.unwrap_err();
        assert_eq!(error.kind(), ErrorKind::TimedOut);
        assert!(pool.take_idle().is_none());
    }
}
