//! The sandbox's check for humans, as a program passes it.

/// The nodes' section for that check.
pub const SANDBOX_SECTION: &str = "\n[human_check]\nprovider = 'sandbox'\n";

/// A token of the widget on a page of this host.
pub async fn fetch_token(http: &reqwest::Client, sandbox_url: &str, hostname: &str) -> String {
    fetch_aged_token(http, sandbox_url, hostname, 0).await
}

/// Like [`fetch_token`], from so many seconds ago.
pub async fn fetch_aged_token(
    http: &reqwest::Client,
    sandbox_url: &str,
    hostname: &str,
    age_s: u32,
) -> String {
    let form = [("hostname", hostname.to_owned()), ("age_s", age_s.to_string())];
    let answer = http.post(format!("{sandbox_url}/human-check/token")).form(&form).send().await;
    answer.unwrap().error_for_status().unwrap().text().await.unwrap()
}
