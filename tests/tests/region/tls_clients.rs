//! Clients of other authors at a node that ends TLS: curl and h2load.

use harness::{NodeTls, RegionNodeProcess, TestRegion, TestRegionSpec};
use serde_json::{Value, json};
use tests::buyer::Buyer;
use tokio::process::Command;
use uuid::Uuid;

use super::fixtures::*;

async fn output_of(command: &mut Command) -> String {
    let output = command.output().await.expect("`cargo ops test` installs the program");
    assert!(output.status.success(), "{command:?}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

async fn curl(tls: &NodeTls, options: &str, path: &str, more: &[&str]) -> String {
    let mut curl = Command::new("curl");
    curl.args(["--silent", "--show-error", "--noproxy", "*", "--cacert"]).arg(&tls.files.ca_file);
    output_of(curl.args(options.split(' ')).args(more).arg(tls.url() + path)).await
}

fn field_of(answer: &str, name: &str) -> String {
    let value: Value = serde_json::from_str(answer).unwrap();
    value[name].as_str().unwrap_or_else(|| panic!("{answer}")).to_owned()
}

/// Opens the page and gets a hold, with a cookie in a header of its own as browsers send it.
async fn hold_with_curl(node: &RegionNodeProcess, options: &str, version: &str) {
    let tls = node.tls().unwrap();
    let page = curl(tls, options, "/concerts/demo", &["--include", "--compressed"]).await;
    assert!(page.starts_with(&format!("{version} 200")) && page.contains("</html>"), "{page}");

    let session = field_of(&curl(tls, options, "/v1/session", &["--json", "{}"]).await, "session");
    let cookie = format!("cookie: __Host-boxoffice_session={session}");
    let order = json!({ "request_id": Uuid::new_v4(), "quantity": 1, "tiers": ["A"] }).to_string();
    let origin = format!("origin: {}", tls.url());
    let join = ["-H", "cookie: a=b", "-H", &cookie, "-H", &origin, "--json", &order];
    let joined = curl(tls, options, "/v1/concerts/demo/reservations", &join).await;

    let reservation = field_of(&joined, "reservation");
    Buyer { address: node.public, token: session }.until(&reservation, &["held"]).await;
    let status = curl(tls, options, &format!("/v1/reservations/{reservation}"), &join[..4]).await;
    assert_eq!(field_of(&status, "status"), "held");
}

#[tokio::test]
async fn curl_gets_holds_in_every_version_while_h2load_fills_its_streams() {
    let test_region = TestRegion::start_with_tls(TestRegionSpec::default(), "").await.unwrap();
    test_region.create_concert("demo", definition(10, json!({}))).await.unwrap();
    let node = &test_region.nodes[0];
    let tls = node.tls().unwrap();

    let mut h2load = Command::new("h2load");
    h2load.args(["-n600", "-c3", "-m100"]).arg(tls.url() + "/concerts/demo");
    let (report, (), (), ()) = tokio::join!(
        output_of(&mut h2load),
        hold_with_curl(node, "--http2 --tlsv1.3", "HTTP/2"),
        hold_with_curl(node, "--http2 --tls-max 1.2", "HTTP/2"),
        hold_with_curl(node, "--http1.1", "HTTP/1.1"),
    );
    assert!(report.contains("protocol: h2") && report.contains(" 600 2xx"), "{report}");

    let long = format!("x-long: {}", "a".repeat(17_000));
    let refused = curl(tls, "--http2 --include", "/", &["-H", &long]).await;
    assert!(refused.starts_with("HTTP/2 431"), "{refused}");

    let admin = test_region.admin().unwrap();
    let request = test_region.http().get(format!("{}/metrics", admin.url)).bearer_auth(admin.token);
    let metrics = request.send().await.unwrap().text().await.unwrap();
    let expiry = format!("remaining_seconds{{file=\"{}\"}}", tls.files.certificate_file.display());
    for line in [expiry.as_str(), "boxoffice_tls_handshakes_total{result=\"http2\"}"] {
        assert!(metrics.contains(line), "{line}\n{metrics}");
    }
}
