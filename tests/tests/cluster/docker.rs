//! The commands of `docs/operations/local-cluster.md`, on the cluster of `docker/compose.yaml`.

use std::path::Path;

/// Selects everything that Compose has created for `ops docker up`.
const OF_THE_CLUSTER: &str = "--filter=label=com.docker.compose.project=boxoffice-regions";

/// Runs shell commands in which `cargo ops` uses `home`. Returns their output.
fn run(home: &Path, commands: &str) -> String {
    let mut shell = harness::operator_shell(home, commands).unwrap();
    // The programs are built already, and another build would replace them.
    let output = shell.env("CARGO", "true").output().unwrap();
    let printed = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    assert!(output.status.success() || std::thread::panicking(), "{commands}: {printed}");
    printed
}

/// Removes the cluster also if the test fails.
struct StartedCluster<'a>(&'a Path);

impl Drop for StartedCluster<'_> {
    fn drop(&mut self) {
        run(self.0, "cargo ops docker down");
    }
}

#[test]
#[ignore = "builds images and starts all containers; run by `cargo ops test --docker`"]
fn in_containers_a_cluster_starts_sells_and_leaves_nothing_behind() {
    let folder = tempfile::tempdir().unwrap();
    let home = folder.path();
    let list = ["ps --all", "network ls", "volume ls"]
        .map(|it| format!("docker {it} -q {OF_THE_CLUSTER}"));
    let list = list.join("\n");
    assert_eq!(run(home, &list), "", "this test would remove the data of `ops docker up`");

    let cluster = StartedCluster(home);
    println!("{}", run(home, "cargo ops docker up").lines().last().unwrap());
    assert!(run(home, "cargo ops docker status").contains("boxoffice-prometheus"));
    assert!(run(home, "cargo ops docker logs east-node-1").contains("east-node-1"));
    // Buyers who do not pay would wait ten minutes for the end of their holds.
    run(home, "docker exec boxoffice-operator ops load --concert demo --users 100 --lapse 0");
    run(home, "docker kill boxoffice-east-node-1; cargo ops docker up");
    run(home, "docker exec boxoffice-operator ops verify");
    run(home, "cargo ops --home \"$BOXOFFICE_HOME/docker\" region servers east");
    let query = "docker exec boxoffice-prometheus promtool query instant http://127.0.0.1:9090 up";
    assert!(run(home, query).contains("=> 1 "));
    drop(cluster);
    assert_eq!(run(home, &list), "");
}
