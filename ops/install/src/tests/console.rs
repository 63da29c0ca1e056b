//! `[console]` gives the arbiters a public address.

use super::{EXAMPLE, SellerFolder, full_example, further_region};
use cluster::ClusterFile;
use serde_json::{Value, json};

pub(super) fn with_console(text: &str) -> String {
    text.replace("# [console]", "[console]").replace("# url =", "url =")
}

#[test]
fn haproxy_passes_the_console_on_and_the_last_step_is_an_invitation() {
    let seller = SellerFolder::new();
    seller.init(EXAMPLE);
    assert_eq!(seller.config("east-1/node")["admin"]["accept_members"], Value::Null);

    let steps = seller.steps(&with_console(EXAMPLE));
    assert!(steps[1].contains("--http-01-port 8402 "), "{steps:?}");
    assert!(steps[1].ends_with("deploy-certificate --console' -d office.example.org"));
    assert_eq!(steps[2..], ["here: boxoffice --home H team invite your-name --role admin"]);
    assert!(seller.steps(&with_console(EXAMPLE)).is_empty());

    let route = json!({ "name": "office.example.org", "address": "127.0.0.1:8403" });
    assert_eq!(seller.config("east-1/proxy")["haproxy"]["console"], route);
    let console = &seller.config("east-1/arbiter")["console"];
    assert_eq!(console["listen"], route["address"]);
    assert_eq!(console["trusted_proxies"], json!(["127.0.0.1/32"]));
    assert_eq!(seller.config("east-1/node")["admin"]["accept_members"], true);
    assert!(!seller.files("sites")["east-1/boxoffice-arbiter.service"].contains("CAP_NET"));
    let profile = ClusterFile::read(&seller.home).unwrap();
    assert_eq!(profile.console_url.unwrap(), "https://office.example.org");

    let alone = "[[site]]\nname = 'third'\nhost = 'third.internal'\narbiter = true\n";
    let steps = seller.steps(&(with_console(EXAMPLE) + &further_region("west") + alone));
    assert_eq!(steps.iter().filter(|step| step.contains("DNS challenge")).count(), 3, "{steps:?}");
    assert!(steps.iter().all(|step| !step.contains("team invite")));
    assert_eq!(seller.config("third/arbiter")["console"]["listen"], "0.0.0.0:443");
    assert!(seller.files("sites")["third/boxoffice-arbiter.service"].contains("CAP_NET_BIND"));
}

#[test]
fn the_console_needs_a_name_of_its_own_and_without_haproxy_a_port_or_address() {
    let (seller, text) = (SellerFolder::new(), with_console(EXAMPLE));
    let in_node = text.replace("# node.public", "tls = 'node' #");
    let with_keys = |keys: &str| in_node.replace("# edge =", &format!("{keys} #"));
    let with_url = |text: &str, url| text.replace("https://office.example.org", url);
    let helm = full_example().replace("systemd", "helm");
    let helm = helm.replace("\"east-1\"", "'east'\narbiter_host = 'a'");
    for (text, mistake) in [
        (with_url(&text, "https://TICKETS.example.org:8443"), "the shop has this host name"),
        (with_url(&text, "https://tickets.example.org."), "must be like"),
        (with_url(&text, "http://office.example.org"), "must be like"),
        (with_url(&text, "https://192.0.2.1"), "must be like"),
        (with_url(&text, "https://example.org/office"), "must be like"),
        (with_url(&text, "https://office.example.org:9081"), "both have port 9081"),
        (with_url(&full_example(), "https://office.shop.example.org"), "a name outside it"),
        (in_node.clone(), "add another port"),
        (with_keys("console_listen = '192.0.2.2'"), "set `shop_listen`"),
        (helm, "the chart has no"),
    ] {
        let refusal = seller.refusal(text);
        assert!(refusal.contains(mistake), "{mistake}: {refusal}");
    }

    for (text, listen) in [
        (with_url(&in_node, "https://office.example.org:8443"), "0.0.0.0:8443"),
        (with_keys("console_listen = '192.0.2.2'\nshop_listen = '192.0.2.1'"), "192.0.2.2:443"),
    ] {
        seller.init(text);
        let console = &seller.config("east-1/arbiter")["console"];
        assert_eq!(console["listen"], listen);
        assert_eq!(console["trusted_proxies"], Value::Null);
    }
}
