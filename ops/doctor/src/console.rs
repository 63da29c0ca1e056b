//! The team's way in, from this machine: name, certificate, proxy, and the leader's answer.

use crate::certificates::CONSOLE;
use crate::check::{CheckLine, NamedCheck};
use crate::requests::{header_of, send};
use cluster::ClusterFile;

pub(crate) const CHECK: &str = "console";

/// Only the leader sends a browser without a session to the sign-in.
pub(crate) async fn check(http: &reqwest::Client, profile: &ClusterFile) -> Vec<CheckLine> {
    let Some(url) = &profile.console_url else { return Vec::new() };
    let check = NamedCheck(CHECK, url);
    let response = match send(http.get(format!("{url}/console"))).await {
        Ok(response) => response,
        Err(error) => {
            let fix = "point this name at an arbiter's machine, open the port, and pass a \
                       certificate for it to `boxoffice-deploy-certificate --console` there";
            return vec![check.failed(error, fix)];
        }
    };

    let line = match header_of(&response, "location").starts_with("/console/") {
        true => check.ok("leads to the sign-in"),
        false => check.failed(
            format!("answers {} without the sign-in", response.status()),
            "see that the arbiters have a leader, and that all have this console.url",
        ),
    };
    let certificate = CONSOLE.judge_shown(url, &response);
    [line].into_iter().chain(certificate.map(|it| CheckLine { check: CHECK, ..it })).collect()
}
