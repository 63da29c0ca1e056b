//! A request of a simulated buyer, which either `reqwest` or a connection pool sends.

use reqwest::header::CONTENT_TYPE;
use reqwest::{Client, Method, RequestBuilder};

/// Method, URL, token and body of a request.
pub(crate) struct BuyerRequest<'a> {
    method: Method,
    url: String,
    token: Option<&'a str>,
    /// `None` for a request without a body.
    content_type: Option<&'static str>,
    body: String,
}

impl<'a> BuyerRequest<'a> {
    pub(crate) fn new(method: Method, url: String) -> Self {
        Self { method, url, token: None, content_type: None, body: String::new() }
    }

    pub(crate) fn get(url: String) -> Self {
        Self::new(Method::GET, url)
    }

    pub(crate) fn post(url: String) -> Self {
        Self::new(Method::POST, url)
    }

    pub(crate) fn bearer_auth(self, token: &'a str) -> Self {
        Self { token: Some(token), ..self }
    }

    /// Takes the value, so that it is freed before the request waits for its turn.
    pub(crate) fn json(self, body: serde_json::Value) -> Self {
        Self { content_type: Some("application/json"), body: body.to_string(), ..self }
    }

    pub(crate) fn form(self, fields: &[(&str, &str)]) -> Self {
        let content_type = Some("application/x-www-form-urlencoded");
        Self { content_type, body: encode_fields(fields), ..self }
    }

    pub(crate) fn query(self, fields: &[(&str, &str)]) -> Self {
        Self { url: format!("{}?{}", self.url, encode_fields(fields)), ..self }
    }

    /// The request in HTTP/1.1. `None` unless it goes to `host` without TLS and needs no escaping.
    pub(crate) fn encode_for(&self, host: &str) -> Option<String> {
        let path = self.url.strip_prefix("http://")?.strip_prefix(host)?;
        let is_plain = |text: &str| text.bytes().all(|byte| byte.is_ascii_graphic());
        if !(path.starts_with('/') && is_plain(path) && self.token.is_none_or(is_plain)) {
            return None;
        }
        Some(self.encode(host, path, self.token))
    }

    /// The path, if the request goes to `origin`.
    pub(crate) fn path_at(&self, origin: &str) -> Option<&str> {
        self.url.strip_prefix(origin).filter(|path| path.starts_with('/'))
    }

    /// The request in HTTP/1.1. The key of a hold replaces the token.
    pub(crate) fn encode_with_key(&self, host: &str, path: &str, key: Option<&str>) -> String {
        match key {
            Some(key) => self.encode(host, &format!("{path}?key={key}"), None),
            None => self.encode(host, path, self.token),
        }
    }

    fn encode(&self, host: &str, path: &str, token: Option<&str>) -> String {
        let mut text = String::with_capacity(1024);
        text.extend([self.method.as_str(), " ", path, " HTTP/1.1\r\naccept: */*\r\nhost: ", host]);
        if let Some(token) = token {
            text.extend(["\r\nauthorization: Bearer ", token]);
        }
        if let Some(content_type) = self.content_type {
            text.extend(["\r\ncontent-type: ", content_type, "\r\ncontent-length: "]);
            text.push_str(&self.body.len().to_string());
        }
        text.extend(["\r\n\r\n", self.body.as_str()]);
        text
    }

    pub(crate) fn to_reqwest(&self, http: &Client) -> RequestBuilder {
        let mut request = http.request(self.method.clone(), self.url.as_str());
        if let Some(token) = self.token {
            request = request.bearer_auth(token);
        }
        if let Some(content_type) = self.content_type {
            request = request.header(CONTENT_TYPE, content_type).body(self.body.clone());
        }
        request
    }
}

fn encode_fields(fields: &[(&str, &str)]) -> String {
    url::form_urlencoded::Serializer::new(String::new()).extend_pairs(fields).finish()
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    use tokio::net::TcpListener;

    fn sorted_lines(text: &str) -> Vec<&str> {
        let mut lines: Vec<&str> = text.split("\r\n").collect();
        lines.sort_unstable();
        lines
    }

    /// Answers one request, and returns all bytes of its connection.
    async fn receive_request(listener: &TcpListener, body: &str) -> String {
        let (mut stream, _) = listener.accept().await.unwrap();
        let (mut received, end) = (Vec::new(), format!("\r\n\r\n{body}"));
        while !received.ends_with(end.as_bytes()) {
            received.push(stream.read_u8().await.unwrap());
        }
        stream.write_all(b"HTTP/1.1 204 No Content\r\nconnection: close\r\n\r\n").await.unwrap();
        String::from_utf8(received).unwrap()
    }

    #[tokio::test]
    async fn an_encoded_request_has_the_lines_that_reqwest_sends() {
        common::server::install_crypto_provider();
        let http = Client::builder().no_proxy().build().unwrap();
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let host = listener.local_addr().unwrap().to_string();
        let url = || format!("http://{host}/v1/a");
        for (request, body) in [
            (BuyerRequest::get(url()).query(&[("a", "b &")]), ""),
            (BuyerRequest::new(Method::DELETE, url()).bearer_auth("t"), ""),
            (BuyerRequest::post(url()).bearer_auth("t").json(json!(["ä"])), "[\"ä\"]"),
            (BuyerRequest::post(url()).form(&[("a", "b &"), ("c", "d")]), "a=b+%26&c=d"),
        ] {
            assert_eq!(request.body, body);
            let (sent, received) =
                tokio::join!(request.to_reqwest(&http).send(), receive_request(&listener, body));
            sent.unwrap();
            assert_eq!(sorted_lines(&request.encode_for(&host).unwrap()), sorted_lines(&received));
        }
    }

    #[test]
    fn other_servers_and_unusual_characters_are_left_to_reqwest() {
        for (url, token) in [
            ("https://127.0.0.1:80/a", "t"),
            ("http://127.0.0.1:8080/a", "t"),
            ("http://127.0.0.1:80/a b", "t"),
            ("http://127.0.0.1:80/a", "t\r\n"),
        ] {
            let request = BuyerRequest::get(url.to_owned()).bearer_auth(token);
            assert_eq!(request.encode_for("127.0.0.1:80"), None, "{url} {token:?}");
        }
    }
}
