//! Finds what a cache in front of the shop changes or shares. A node gives each answer its own
//! request id, so two answers with one id come from a cache.
//!
//! A shared personal page fails. A cache that lets browsers keep a page longer than the nodes do,
//! mixes languages, or passes on the requests of the pages' scripts gets a warning.

use crate::check::{CheckLine, NamedCheck};
use crate::limits::{BROWSER_CACHE_MAX_S, CACHE_REQUESTS};
use crate::requests::{header_of, send};
use anyhow::Result;
use region_api::wire::ConcertList;

pub(crate) const CHECK: &str = "cache";

/// The headers of the answers to a repeated request.
struct RepeatedAnswers {
    request_ids: Vec<String>,
    cache_control: String,
}

impl RepeatedAnswers {
    fn are_from_cache(&self) -> bool {
        self.request_ids.array_windows().any(|[id, next]| !id.is_empty() && id == next)
    }

    fn browser_lifetime_s(&self) -> u64 {
        let mut directives = self.cache_control.split(',');
        directives.find_map(|it| it.trim().strip_prefix("max-age=")?.parse().ok()).unwrap_or(0)
    }
}

pub(crate) async fn check(http: &reqwest::Client, url: &str, list: &ConcertList) -> Vec<CheckLine> {
    let check = NamedCheck(CHECK, url);
    match find_faults(http, url, list).await {
        Ok(lines) if lines.is_empty() => vec![check.ok("answers keep the nodes' lifetimes")],
        Ok(lines) => lines,
        Err(error) => vec![check.warning(error, "see that the proxy passes the shop's pages on")],
    }
}

async fn find_faults(
    http: &reqwest::Client,
    url: &str,
    list: &ConcertList,
) -> Result<Vec<CheckLine>> {
    let (check, mut lines) = (NamedCheck(CHECK, url), Vec::new());
    // The nodes mark both as personal, and answer them without a session.
    for path in ["/me", "/v1/challenge"] {
        let answers = ask(http, &format!("{url}{path}"), &[]).await?;
        let fix = "let the cache obey Cache-Control, without a minimum lifetime";
        if answers.are_from_cache() {
            lines.push(check.failed(format!("gives one buyer's {path} to others"), fix));
        } else if answers.browser_lifetime_s() > 0 {
            lines.push(check.warning(format!("{path} says `{}`", answers.cache_control), fix));
        }
    }

    let mut paths = vec!["/".to_owned()];
    if let Some(first) = list.concerts.first() {
        paths.push(format!("/concerts/{}", first.concert));
        paths.push(format!("/v1/queues/{}/{}", first.region, first.concert));
    }
    for path in paths {
        let address = format!("{url}{path}");
        let answers = ask(http, &address, &[]).await?;
        if answers.browser_lifetime_s() > BROWSER_CACHE_MAX_S {
            lines.push(check.warning(
                format!("{path} says `{}`, so browsers keep an old state", answers.cache_control),
                "pass Cache-Control on unchanged. At Cloudflare, set Browser Cache TTL to Respect \
                 Existing Headers",
            ));
        }
        // Browsers send this header with the requests of the pages' scripts.
        let reload = [("cache-control", "max-age=0")];
        if answers.are_from_cache() && !ask(http, &address, &reload).await?.are_from_cache() {
            let finding = format!("{path} bypasses the cache when a page's script asks");
            lines.push(check.warning(finding, "let the cache ignore Cache-Control in requests"));
        }
    }

    let languages = [("accept-language", "de"), ("accept-language", "en")];
    if ask(http, &format!("{url}/"), &languages).await?.are_from_cache() {
        let finding = "gives buyers a page in another buyer's language";
        lines.push(check.warning(finding, "add Accept-Language to the cache's key"));
    }
    Ok(lines)
}

/// Repeats a request, with the next of `headers` each time.
async fn ask(
    http: &reqwest::Client,
    address: &str,
    headers: &[(&str, &str)],
) -> Result<RepeatedAnswers> {
    let mut answers = RepeatedAnswers { request_ids: Vec::new(), cache_control: String::new() };
    let mut headers = headers.iter().cycle();
    for _ in 0..CACHE_REQUESTS {
        let mut request = http.get(address);
        if let Some((name, value)) = headers.next() {
            request = request.header(*name, *value);
        }
        let answer = send(request).await?;
        // Caches keep errors by other rules.
        if answer.status().is_success() {
            answers.request_ids.push(header_of(&answer, "x-request-id"));
            answers.cache_control = header_of(&answer, "cache-control");
        }
        answer.bytes().await?;
    }
    Ok(answers)
}
