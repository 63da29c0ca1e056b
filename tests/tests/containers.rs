//! Configuration of the containers that `cargo ops docker up` starts: every program accepts its
//! own, and a container gets no secrets that its program does not need.

use harness::cluster::home::ClusterHome;
use harness::program;
use lab::full_cluster::configuration;
use lab::full_cluster::layout::FullLayout;
use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command;

/// Containers of different kinds, with their program and its configuration file.
const CONTAINERS: [(&str, &str, &str); 4] = [
    ("east-node-1", "region-node", "node.toml"),
    ("south-node-2", "region-node", "node.toml"),
    ("arbiter-3", "quota-arbiter", "arbiter.toml"),
    ("edge-2", "edge", "edge.toml"),
];

fn files(folder: &Path) -> BTreeSet<String> {
    let entries = std::fs::read_dir(folder).unwrap();
    entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect()
}

#[test]
fn every_container_has_a_valid_configuration_and_only_its_own_secrets() {
    let folder = tempfile::tempdir().unwrap();
    let home = ClusterHome::new(Some(folder.path().join("docker"))).unwrap();
    home.create().unwrap();
    configuration::write(&home, &FullLayout::CONTAINERS).unwrap();
    let checksums = configuration::checksums(&home).unwrap();
    configuration::write(&home, &FullLayout::CONTAINERS).unwrap();
    let again = configuration::checksums(&home).unwrap();
    assert_eq!(again, checksums, "a repeated `up` replaces only changed containers");
    let containers = configuration::server_folders(&home);
    for (container, name, file) in CONTAINERS {
        let own = containers.join(container);
        let text = std::fs::read_to_string(own.join(file)).unwrap();
        assert!(!text.contains(home.path().to_str().unwrap()), "{container}: {text}");
        let on_this_machine = text.replace("/etc/boxoffice", own.to_str().unwrap());
        std::fs::write(own.join(file), on_this_machine).unwrap();
        let mut check = Command::new(program(name).unwrap());
        let checked = check.arg("--config").arg(own.join(file)).arg("--check").output().unwrap();
        let error = String::from_utf8_lossy(&checked.stderr);
        assert!(checked.status.success(), "{container}: {error}");
    }
    let file = containers.join("west-haproxy/haproxy.cfg");
    let checked = Command::new("haproxy").args(["-c", "-f"]).arg(file).output();
    let checked = checked.expect("the Debian package haproxy is installed");
    assert!(checked.status.success(), "{}", String::from_utf8_lossy(&checked.stderr));

    let expected = |names: &[&str]| -> BTreeSet<String> {
        names.iter().map(|name| (*name).to_owned()).collect()
    };
    let node = expected(&[
        "ca.pem",
        "east-door-token",
        "east-key.pem",
        "east-postgres-password",
        "east-redis-password",
        "east.pem",
        "east-key-ring.json",
        "node.toml",
        "east-operator-token",
        "east-payment-key",
        "east-reader-token",
        "east-webhook-secret",
        "gate-secret",
    ]);
    assert_eq!(files(&containers.join("east-node-1")), node);
    let edge = expected(&[
        "country.mmdb",
        "edge-cookies",
        "edge-token",
        "edge.toml",
        "east-reader-token",
        "south-reader-token",
        "west-reader-token",
        "ca.pem",
        "edge-1.pem",
        "edge-1-key.pem",
    ]);
    assert_eq!(files(&containers.join("edge-1")), edge);
    let sandbox = expected(&[
        "payment-key",
        "east-payment-key",
        "south-payment-key",
        "west-payment-key",
        "sandbox-control-token",
        "east-webhook-secret",
        "south-webhook-secret",
        "west-webhook-secret",
    ]);
    assert_eq!(files(&containers.join("sandbox")), sandbox);
}
