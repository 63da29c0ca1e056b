//! The content security policy of the pages that show the widget of a check for humans.
//!
//! Invariant: no other page allows the provider's origins.

use axum::response::Response;
use http::HeaderValue;
use http::header::CONTENT_SECURITY_POLICY;

use crate::app::AppState;

/// Lets the page of a concert load the widget, if that concert has the check.
pub(crate) fn allow_human_check(app: &AppState, has_check: bool, mut page: Response) -> Response {
    if let Some(client) = app.human_check.as_ref().filter(|_| has_check)
        && let Some(policy) = page.headers_mut().get_mut(CONTENT_SECURITY_POLICY)
        && let Ok(text) = policy.to_str()
        && let Ok(wider) = HeaderValue::try_from(widen(text, client.directives, &client.sources))
    {
        *policy = wider;
    }
    page
}

fn widen(policy: &str, directives: &[&str], sources: &str) -> String {
    let mut rules = Vec::from_iter(policy.split("; ").map(str::to_owned));
    for &directive in directives {
        match rules.iter().position(|rule| rule.split(' ').next() == Some(directive)) {
            Some(index) => rules[index] += &format!(" {sources}"),
            None => rules.push(format!("{directive} {sources}")),
        }
    }
    rules.join("; ")
}
