//! The requests behind the pages: cookies, forms of other sites, and sizes.

use reqwest::header::{ACCEPT, ACCEPT_ENCODING, COOKIE, LOCATION, ORIGIN, SET_COOKIE};
use reqwest::{Client, RequestBuilder, Response, StatusCode};
use serde_json::json;
use tests::wait_until;

use super::shop::{TestShop, concert_definition};
use super::simulated_browser::compare_with_chromium;

/// Most bytes of a first visit, with headers.
const FIRST_VISIT_MAX_BYTES: usize = 30_000;
/// Address of the form that joins the queue.
const JOIN: &str = "/concerts/night-ferries/join";

struct SimpleBrowser {
    client: Client,
    site: String,
}

impl SimpleBrowser {
    fn new(shop: &TestShop) -> Self {
        let client = common::http_client::builder().no_proxy();
        Self { client: client.build().unwrap(), site: shop.address("") }
    }

    fn get(&self, path: &str) -> RequestBuilder {
        self.client.get(format!("{}{path}", self.site)).header(ACCEPT, "text/html")
    }

    fn post(&self, path: &str, origin: &str, form: &[(&str, &str)]) -> RequestBuilder {
        let request = self.client.post(format!("{}{path}", self.site)).form(form);
        request.header(ACCEPT, "text/html").header(ORIGIN, origin)
    }

    /// Posts the form of the concert.
    fn join(&self, path: &str, origin: &str) -> RequestBuilder {
        self.post(path, origin, &[("first", "front"), ("quantity", "2")])
    }

    /// Joins as a new guest. Returns the cookie and the address of the reservation.
    async fn join_as_guest(&self) -> (String, String) {
        let first = self.join(JOIN, &self.site).send().await.unwrap();
        let cookie = header(&first, SET_COOKIE).split(';').next().unwrap().to_owned();
        let joined = self.join(JOIN, &self.site).header(COOKIE, &cookie).send().await.unwrap();
        assert_eq!(joined.status(), StatusCode::SEE_OTHER);
        (cookie, header(&joined, LOCATION))
    }

    /// Loads a page again and again until it contains the text, and returns it.
    async fn wait_for(&self, path: &str, cookie: &str, text: &str) -> String {
        let mut page = String::new();
        wait_until(text, async || {
            let answer = self.get(path).header(COOKIE, cookie).send().await.unwrap();
            page = answer.text().await.unwrap();
            page.contains(text)
        })
        .await;
        page
    }
}

fn header(answer: &Response, name: impl reqwest::header::AsHeaderName) -> String {
    answer.headers()[name].to_str().unwrap().to_owned()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_double_click_joins_once_and_other_sites_cannot_join() {
    let shop = TestShop::open().await;
    shop.announce("night-ferries", "The Night Ferries", json!({})).await;
    let browser = SimpleBrowser::new(&shop);
    let foreign = browser.join(JOIN, "https://evil.example").send().await.unwrap();
    assert_eq!(foreign.status(), StatusCode::FORBIDDEN);
    assert!(!foreign.headers().contains_key(SET_COOKIE));

    let first = browser.join(JOIN, &browser.site).send().await.unwrap();
    assert_eq!(first.status(), StatusCode::TEMPORARY_REDIRECT);
    let mistyped = browser.get("/Concerts/Night-Ferries").send().await.unwrap();
    assert_eq!(mistyped.status(), StatusCode::SEE_OTHER, "HAProxy counts each 307 as a session");
    assert_eq!(header(&mistyped, LOCATION), "/concerts/night-ferries");
    let again = header(&first, LOCATION);
    let refused = browser.join(&again, &browser.site).send().await.unwrap();
    assert_eq!(refused.status(), StatusCode::FORBIDDEN, "not redirected for ever");
    let cookie = header(&first, SET_COOKIE).split(';').next().unwrap().to_owned();
    let join = || browser.join(&again, &browser.site).header(COOKIE, &cookie).send();
    let (one, two) = tokio::join!(join(), join());
    let (one, two) = (header(&one.unwrap(), LOCATION), header(&two.unwrap(), LOCATION));
    assert_eq!(one, two);
    let by_script = browser.join(JOIN, &browser.site).header("prefer", "return=representation");
    let page = by_script.header(COOKIE, &cookie).send().await.unwrap();
    assert_eq!(header(&page, "content-location"), one);
    assert_eq!(header(&page, "cache-control"), "private, no-store");
    assert!(page.text().await.unwrap().contains(&format!("action=\"{one}/cancel\"")));

    // Reloading impatiently costs nobody their place, and strangers see nothing.
    for _ in 0..40 {
        let page = browser.get(&one).header(COOKIE, &cookie).send().await.unwrap();
        assert_eq!(page.status(), StatusCode::OK);
    }
    let stranger = browser.get(&one).send().await.unwrap();
    assert_eq!(stranger.status(), StatusCode::UNAUTHORIZED);
    assert!(stranger.text().await.unwrap().contains("belongs to another phone"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_first_visit_is_small_and_simulated_buyers_send_what_chromium_sends() {
    let shop = TestShop::open().await;
    shop.announce("night-ferries", "The Night Ferries", json!({})).await;
    let browser = SimpleBrowser::new(&shop);
    let page = browser.get("/concerts/night-ferries").send().await.unwrap().text().await.unwrap();
    let files = page.split('"').filter(|part| part.starts_with("/assets/"));
    let paths: Vec<&str> = std::iter::once("/concerts/night-ferries").chain(files).collect();
    assert_eq!(paths.len(), 3, "{paths:?}");
    let mut size_bytes = 0;
    for path in paths {
        let answer = browser.get(path).header(ACCEPT_ENCODING, "gzip").send().await.unwrap();
        assert_eq!(header(&answer, "content-encoding"), "gzip");
        assert!(header(&answer, "cache-control").starts_with("public, max-age="));
        let headers = answer.headers().iter();
        size_bytes +=
            headers.map(|(name, value)| name.as_str().len() + value.len() + 4).sum::<usize>();
        size_bytes += answer.bytes().await.unwrap().len();
    }
    assert!(size_bytes < FIRST_VISIT_MAX_BYTES, "{size_bytes}");
    for (query, language, vary) in [
        ("", "zh-Hans", "accept-language, accept-encoding"),
        ("?lang=unknown", "zh-Hans", "accept-language, accept-encoding"),
        ("?lang=en", "en", "accept-encoding"),
    ] {
        let request = browser.get(&format!("/concerts/night-ferries{query}"));
        let answer = request.header("accept-language", "zh-CN").send().await.unwrap();
        assert_eq!(header(&answer, "vary"), vary);
        assert!(answer.text().await.unwrap().contains(&format!("<html lang=\"{language}\">")));
    }
    assert_eq!(
        header(&browser.get("/clock").send().await.unwrap(), "cache-control"),
        "private, no-store"
    );
    let api = browser.client.get(shop.address("/nothing")).send().await.unwrap();
    assert_eq!(header(&api, "content-type"), "application/problem+json");

    drop(shop);
    compare_with_chromium().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn buyers_with_a_bad_place_change_to_other_tickets_and_keep_them_without_redis() {
    let mut shop = TestShop::open().await;
    let mut concert = concert_definition("The Night Ferries", json!({}));
    concert["tiers"][0]["total"] = json!(2);
    shop.region.create_concert("night-ferries", concert).await.unwrap();
    let browser = SimpleBrowser::new(&shop);
    let (first, held) = browser.join_as_guest().await;
    browser.wait_for(&held, &first, "are yours until").await;

    let (second, place) = browser.join_as_guest().await;
    let queued = browser.wait_for(&place, &second, "name=\"instead_of\"").await;
    assert!(queued.contains("2 × Standing, €136.00"), "{queued}");
    let contact = [("name", "Ann"), ("email", "ann@example.org")];
    let given = browser.post(&format!("{place}/contact"), &browser.site, &contact);
    let given = given.header(COOKIE, &second).send().await.unwrap();
    assert!(header(&given, LOCATION).ends_with("?contact=given"));
    let former = place.trim_start_matches("/r/");
    let standing = [("first", "standing"), ("quantity", "2"), ("instead_of", former)];
    let changed = browser.post(JOIN, &browser.site, &standing).header(COOKIE, &second);
    let page = header(&changed.send().await.unwrap(), LOCATION);
    let place = page.strip_suffix("?contact=given").expect("the address is kept").to_owned();
    assert!(!place.contains(former), "a new place");
    browser.wait_for(&place, &second, "are yours until").await;

    shop.region.redis.kill();
    let mine = browser.wait_for("/me", &second, "In east, not reachable now").await;
    assert!(mine.contains("Pay now:") && mine.contains(&place), "{mine}");
}
