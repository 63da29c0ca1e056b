//! Layout of the pages of sandboxes: plain HTML without scripts, for phones first.

use askama::filters::{Escaper as _, Html};
use axum::http::StatusCode;
use axum::http::header::{CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE, REFERRER_POLICY};
use axum::response::{IntoResponse, Response};
use common::http::NO_STORE;
use region_api::money::amount_text;
use region_api::payment_provider::AmountUnit;
use std::fmt;

const STYLE: &str = "\
:root{color-scheme:light dark;--page:#fff;--ink:#16181d;--quiet:#4d5367;--error:#b4002e}\
@media (prefers-color-scheme:dark){\
:root{--page:#101217;--ink:#f1f3f7;--quiet:#b8becb;--error:#ff93a5}}\
*{box-sizing:border-box;margin:0}\
body{max-width:30rem;margin:0 auto;padding:1.25rem;background:var(--page);color:var(--ink);\
font:1.0625rem/1.5 system-ui,sans-serif;overflow-wrap:break-word}\
header{color:var(--quiet);margin-bottom:1.5rem}\
main>*+*{margin-top:1rem}\
h1{font-size:1.875rem;line-height:1.15;letter-spacing:-.02em}h2{font-size:1.25rem}\
fieldset{border:0;padding:0}legend{padding:0;font-weight:650}\
button,input{display:block;width:100%;min-height:3rem;margin-top:.75rem;padding:.625rem 1rem;\
font:inherit;font-weight:650;border:2px solid var(--ink);border-radius:.875rem;\
background:none;color:inherit}\
button.primary{background:var(--ink);color:var(--page)}\
a{color:inherit}.quiet{color:var(--quiet)}\
pre{font:inherit;white-space:pre-wrap}ul{list-style:none;padding:0}li+li{margin-top:1rem}\
[role=alert]{padding-left:1rem;border-left:.375rem solid var(--error)}\
:focus-visible{outline:3px solid var(--ink);outline-offset:3px}";

/// Text with characters of markup replaced.
pub(crate) struct Escaped<'a>(pub(crate) &'a str);

impl fmt::Display for Escaped<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Html.write_escaped_str(f, self.0)
    }
}

/// An amount in Stripe's units, as the buyer's bank would show it.
pub(super) fn format_amount(amount: i64, currency: &str) -> String {
    amount_text(AmountUnit::of_currency(currency).to_minor(amount), currency)
}

/// Text of a page. `title` and `content` are HTML. `header` says what is simulated here. The page
/// loads itself again after `refresh_s`.
pub(crate) fn page_html(
    header: &str,
    title: &str,
    content: &str,
    refresh_s: Option<u32>,
) -> String {
    let refresh = refresh_s
        .map(|seconds| format!("<meta http-equiv=refresh content={seconds}>"))
        .unwrap_or_default();
    format!(
        "<!doctype html><html lang=en><head><meta charset=utf-8>\
         <meta name=viewport content=\"width=device-width,initial-scale=1\">{refresh}\
         <title>{title}</title><style>{STYLE}</style></head><body>\
         <header>{header}</header>\
         <main><h1>{title}</h1>{content}</main></body></html>"
    )
}

/// A page. `title` and `content` are HTML.
pub(super) struct BuyerPage<'a> {
    /// Status of the response.
    pub(super) status: StatusCode,
    /// Title and heading.
    pub(super) title: &'a str,
    /// Content after the heading.
    pub(super) content: &'a str,
    /// Load the page again after this time.
    pub(super) refresh_s: Option<u32>,
}

impl IntoResponse for BuyerPage<'_> {
    fn into_response(self) -> Response {
        let Self { status, title, content, refresh_s } = self;
        let header = "Payment sandbox: no money moves here";
        let html = page_html(header, title, content, refresh_s);
        let headers = [
            (CONTENT_TYPE, "text/html; charset=utf-8"),
            (CACHE_CONTROL, NO_STORE),
            (REFERRER_POLICY, "no-referrer"),
            // Without `form-action`: browsers apply it to the redirect back to the seller, too.
            (CONTENT_SECURITY_POLICY, "default-src 'none'; style-src 'unsafe-inline'"),
        ];
        (status, headers, html).into_response()
    }
}

/// Response for an unknown payment or a wrong secret.
pub(super) fn not_found() -> Response {
    let (title, content) = ("There is no such payment", "<p>Go back to the seller's page.</p>");
    BuyerPage { status: StatusCode::NOT_FOUND, title, content, refresh_s: None }.into_response()
}

#[cfg(test)]
mod tests {
    #[test]
    fn text_cannot_become_markup() {
        let escaped = super::Escaped("<a href=\"x\">&").to_string();
        assert_eq!(escaped, "&#60;a href=&#34;x&#34;&#62;&#38;");
    }
}
