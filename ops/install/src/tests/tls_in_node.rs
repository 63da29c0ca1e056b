//! Regions whose nodes end TLS themselves.

use super::*;

fn with_tls_in_node(text: &str) -> String {
    text.replacen("\nurl =", "\ntls = 'node'\nurl =", 1)
}

#[test]
fn the_certificate_and_the_low_ports_go_to_the_server_that_ends_tls() {
    let seller = SellerFolder::new();
    seller.init(EXAMPLE);
    seller.put("fullchain.pem", "chain");
    seller.put("privkey.pem", "key");
    for (text, server) in [(with_tls_in_node(EXAMPLE), "node"), (EXAMPLE.to_owned(), "proxy")] {
        assert_eq!(seller.steps(&text), ["at east-1: sh H/sites/east-1/install.sh"]);
        let files = seller.files("sites/east-1");
        assert_eq!(files.keys().any(|name| name.contains("proxy")), server == "proxy");
        assert_eq!(files["boxoffice-node.service"].contains("NET_BIND"), server == "node");

        let root = seller.folder.path();
        let config = root.join(format!("etc/boxoffice-{server}"));
        std::fs::create_dir_all(&config).unwrap();
        seller.put("etc/boxoffice-node/config.toml", &files["node/config.toml"]);
        let mut hook = std::process::Command::new("sh");
        hook.arg(seller.home.subfolder("sites/east-1/boxoffice-deploy-certificate")).arg(root);
        assert!(hook.env("DESTDIR", root).status().unwrap().success());
        assert_eq!(std::fs::read_to_string(config.join("public.pem")).unwrap(), "chain\nkey\n");
    }
}

#[test]
fn a_node_with_tls_replaces_the_proxy_in_compose_and_helm() {
    let (seller, text) = (SellerFolder::new(), with_tls_in_node(&example_for_helm()));
    seller.init(text.replace("systemd", "compose"));
    let compose: Value = seller.files("sites")["east-1/compose.yaml"].parse().unwrap();
    assert_eq!(compose["services"]["node"]["cap_add"][0], "NET_BIND_SERVICE");
    assert_eq!(compose["services"]["proxy"], Value::Null);
    let node = seller.config("east-1/node");
    assert_eq!(node["public"]["tls"]["listen"], "0.0.0.0:443");
    assert_eq!(node["public"]["tls"]["clients"]["trusted_proxies"], json!(["192.0.2.0/24"]));
    assert_eq!(seller.config("east-1/edge")["region"][0]["nodes"][0], node["public"]["listen"]);

    let (seller, site) = (SellerFolder::new(), "'east'\narbiter_host = 'arbiter.example.org'");
    seller.init(text.replace("systemd", "helm").replace("\"east-1\"", site));
    let files = seller.files("sites/east");
    let values: Value = files["values.yaml"].parse().unwrap();
    assert_eq!((&values["node"]["tls"], &values["proxy"]), (&json!(true), &Value::Null));
    let config = values["node"]["files"]["config.toml"].as_str().unwrap();
    let node: Value = toml::from_str(config).unwrap();
    for (key, name) in [("listen", "https"), ("redirect_listen", "http")] {
        let port = node["public"]["tls"][key].as_str().unwrap().replace("0.0.0.0:", "");
        let line = format!("name: {name}, containerPort: {port}");
        assert!(files["chart/templates/nodes.yaml"].contains(&line), "{line}");
    }
}

#[test]
fn tls_in_the_node_needs_https_and_takes_no_keys_of_haproxy() {
    for (right, wrong, expected) in [
        ("'node'", "'nodes'", ":17: `nodes` is unknown: did you mean `node`?"),
        ("https://tickets", "http://tickets", ":17: TLS needs"),
        ("# node.", "haproxy.queue_ms = 9 #", ":17: this region has no HAProxy"),
    ] {
        let refusal = SellerFolder::new().refusal(with_tls_in_node(EXAMPLE).replace(right, wrong));
        assert!(refusal.contains(expected), "{refusal}");
    }
}
