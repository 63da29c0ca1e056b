//! A client of the pages that keeps cookies like a browser, and follows no redirect.

use reqwest::header::{ACCEPT, CONTENT_LOCATION, COOKIE, LOCATION, SET_COOKIE};
use reqwest::{Client, RequestBuilder};
use std::collections::BTreeMap;
use std::net::SocketAddr;

#[derive(Clone)]
pub(crate) struct CookieClient {
    pub(crate) http: Client,
    /// The node that gets the requests.
    pub(crate) node: SocketAddr,
    pub(crate) cookies: BTreeMap<String, String>,
}

#[derive(Debug)]
pub(crate) struct PageAnswer {
    pub(crate) status: u16,
    /// Empty unless the answer is a redirect, or the page of another address.
    pub(crate) location: String,
    pub(crate) text: String,
}

impl PageAnswer {
    #[track_caller]
    pub(crate) fn assert_shows(&self, status: u16, text: &str) {
        assert!(self.status == status && self.text.contains(text), "no {text:?} in {self:?}");
    }

    /// The text between `before` and the next quotation mark.
    pub(crate) fn value_after(&self, before: &str) -> String {
        let (_, rest) = self.text.split_once(before).unwrap_or_else(|| panic!("{self:?}"));
        rest.split('"').next().unwrap().replace("&#38;", "&")
    }
}

impl CookieClient {
    pub(crate) fn new(node: SocketAddr) -> Self {
        let http = common::http_client::builder().no_proxy();
        Self { http: http.build().unwrap(), node, cookies: BTreeMap::new() }
    }

    pub(crate) async fn get(&mut self, link: &str) -> PageAnswer {
        self.send(self.http.get(format!("http://{}{link}", self.node))).await
    }

    /// Posts a form of the shop's own pages. Repeats it after the redirect that begins a session.
    pub(crate) async fn post(&mut self, link: &str, form: &[(&str, &str)]) -> PageAnswer {
        let (http, node) = (self.http.clone(), self.node);
        let request = |link: &str| {
            let request = http.post(format!("http://{node}{link}")).form(form);
            request.header("sec-fetch-site", "same-origin")
        };
        match self.send(request(link)).await {
            PageAnswer { status: 307, location, .. } => self.send(request(&location)).await,
            answer => answer,
        }
    }

    pub(crate) async fn send(&mut self, request: RequestBuilder) -> PageAnswer {
        let cookies = self.cookies.iter().map(|(name, value)| format!("{name}={value}"));
        let request = request.header(COOKIE, cookies.collect::<Vec<_>>().join("; "));
        let answer = request.header(ACCEPT, "text/html").send().await.unwrap();
        for cookie in answer.headers().get_all(SET_COOKIE) {
            let pair = cookie.to_str().unwrap().split(';').next().unwrap();
            match pair.split_once('=').unwrap() {
                (name, "") => self.cookies.remove(name),
                (name, value) => self.cookies.insert(name.to_owned(), value.to_owned()),
            };
        }
        let location = answer.headers().get(LOCATION).or(answer.headers().get(CONTENT_LOCATION));
        let location = location.map(|link| link.to_str().unwrap().to_owned());
        let (status, location) = (answer.status().as_u16(), location.unwrap_or_default());
        PageAnswer { status, location, text: answer.text().await.unwrap() }
    }
}
