//! The requests of a browser, with the headers that Chromium 156 sends.

use anyhow::Result;
use bytes::Bytes;
use http::header::{CONTENT_LENGTH, CONTENT_TYPE, COOKIE, ORIGIN, REFERER};
use http::{HeaderMap, HeaderName, HeaderValue, Method, Request};

const USER_AGENT: &str = "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 \
    (KHTML, like Gecko) Chrome/156.0.0.0 Safari/537.36";
const DOCUMENTS: &str = "text/html,application/xhtml+xml,application/xml;q=0.9,image/jxl,\
    image/avif,image/webp,image/apng,*/*;q=0.8,application/signed-exchange;v=b3;q=0.7";
const IMAGES: &str = "image/jxl,image/avif,image/webp,image/apng,image/svg+xml,image/*,*/*;q=0.8";

/// The cause of a request, which decides its headers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum RequestCause {
    Navigation,
    Style,
    Script,
    Image,
    /// A script asks for a page.
    PageFetch,
    /// A script calls the API.
    DataFetch,
}

/// A request to the browser's only server.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct BrowserRequest {
    pub(super) cause: RequestCause,
    pub(super) method: Method,
    pub(super) path: String,
    form: Bytes,
}

impl BrowserRequest {
    pub(super) fn get(cause: RequestCause, path: String) -> Self {
        Self { cause, method: Method::GET, path, form: Bytes::new() }
    }

    pub(super) fn post(cause: RequestCause, path: String, form: Bytes) -> Self {
        Self { cause, method: Method::POST, path, form }
    }

    /// `page` is the path of the page that the browser shows, and empty before the first.
    pub(super) fn build(
        &self,
        origin: &str,
        page: &str,
        cookies: &[HeaderValue],
    ) -> Result<Request<Bytes>> {
        let mut headers = self.fixed_headers(if page.is_empty() { "none" } else { "same-origin" });
        if !page.is_empty() {
            headers.insert(REFERER, HeaderValue::try_from([origin, page].concat())?);
        }
        if self.method == Method::POST {
            headers.insert(ORIGIN, HeaderValue::from_str(origin)?);
            headers.insert(CONTENT_LENGTH, HeaderValue::from(self.form.len()));
        }
        if !self.form.is_empty() {
            let form = HeaderValue::from_static("application/x-www-form-urlencoded");
            headers.insert(CONTENT_TYPE, form);
        }
        // In HTTP/2, each cookie is a header of its own.
        for cookie in cookies {
            headers.append(COOKIE, cookie.clone());
        }

        let request = Request::builder().method(self.method.clone());
        let mut request =
            request.uri([origin, self.path.as_str()].concat()).body(self.form.clone())?;
        *request.headers_mut() = headers;
        Ok(request)
    }

    fn fixed_headers(&self, site: &'static str) -> HeaderMap {
        let [accept, mode, destination, priority] = match self.cause {
            RequestCause::Navigation => [DOCUMENTS, "navigate", "document", "u=0, i"],
            RequestCause::Style => ["text/css,*/*;q=0.1", "no-cors", "style", "u=0"],
            RequestCause::Script => ["*/*", "no-cors", "script", ""],
            RequestCause::Image => [IMAGES, "no-cors", "image", "i"],
            RequestCause::PageFetch => ["text/html", "cors", "empty", "u=1, i"],
            RequestCause::DataFetch => ["*/*", "cors", "empty", "u=1, i"],
        };
        let mut headers = HeaderMap::with_capacity(24);
        let mut add = |name: &'static str, value: &'static str| {
            headers.insert(HeaderName::from_static(name), HeaderValue::from_static(value));
        };
        add("sec-ch-ua", r#""Not:A-Brand";v="8", "Chromium";v="156""#);
        add("sec-ch-ua-mobile", "?0");
        add("sec-ch-ua-platform", r#""Linux""#);
        add("user-agent", USER_AGENT);
        add("accept", accept);
        add("sec-fetch-site", site);
        add("sec-fetch-mode", mode);
        add("sec-fetch-dest", destination);
        add("accept-encoding", "gzip, deflate, br, zstd");
        add("accept-language", "en-US,en;q=0.9");
        if !priority.is_empty() {
            add("priority", priority);
        }
        if self.cause == RequestCause::Navigation {
            add("upgrade-insecure-requests", "1");
            add("sec-fetch-user", "?1");
        }
        if self.cause == RequestCause::PageFetch && self.method == Method::POST {
            add("prefer", "return=representation");
        }
        headers
    }
}
