//! Starts nginx and HAProxy with the manual's configurations. Only addresses and certificates
//! differ, and the proxies listen without TLS.

use std::net::SocketAddr;
use tests::proxy::{TestProxy, free_address, from_manual};

const SHOP_IN_MANUAL: &str = "10.0.5.11:8000";

pub(super) async fn start_nginx(shop: SocketAddr, nodes: [SocketAddr; 2]) -> TestProxy {
    let address = free_address();
    let changes = [
        ("443 ssl", address.to_string()),
        (SHOP_IN_MANUAL, shop.to_string()),
        ("10.0.1.11:8080", nodes[0].to_string()),
        ("10.0.2.11:8080", nodes[1].to_string()),
    ];
    TestProxy::nginx(&from_manual("gates.md", "nginx", &changes), address).await
}

pub(super) async fn start_haproxy(
    shop: SocketAddr,
    boxoffice: SocketAddr,
    secret: &str,
) -> TestProxy {
    let address = free_address();
    let changes = [
        (":443 ssl crt /etc/haproxy/shop.pem", address.to_string()),
        (SHOP_IN_MANUAL, shop.to_string()),
        ("https://tickets.example", format!("http://{boxoffice}")),
    ];
    let config = from_manual("gates.md", "haproxy", &changes);
    // By default it sizes its tables for all the files that it may open.
    TestProxy::start("haproxy", &["-db", "-n", "100", "-f"], &config, secret, address).await
}
