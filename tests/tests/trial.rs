//! The README's trial, with a copy of `boxoffice` that cannot see the source tree.
//!
//! Namespaces give it the fixed addresses of a local cluster, and end its servers with the test.

use harness::cluster::home::source_root;
use std::os::unix::fs::MetadataExt as _;
use std::process::Command;

/// Arguments: the program, and the source tree.
const ISOLATED_TRIAL: &str = r#"
    exec 2>&1
    PATH=$PATH:/usr/sbin:/sbin
    ip link set lo up
    cp "$1" "$2/packages/checks/trial.sh" .
    mount -t tmpfs empty "$2"
    sh trial.sh "$PWD/boxoffice" --regions 1"#;

#[test]
fn a_copy_of_the_program_sells_tickets_without_a_source_tree() {
    let folder = tempfile::tempdir().unwrap();
    let mut trial = Command::new("unshare");
    // Root needs no user namespace, and could not change to PostgreSQL's account in one.
    if folder.path().metadata().unwrap().uid() != 0 {
        trial.args(["--map-current-user", "--keep-caps"]);
    }
    trial.args(["--net", "--pid", "--mount-proc", "--fork", "--kill-child", "--"]);
    trial.args(["sh", "-euc", ISOLATED_TRIAL, "trial"]);
    trial.arg(harness::program("boxoffice").unwrap()).arg(source_root());

    let output = trial.current_dir(&folder).output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert!(output.status.success() && !text.contains("cargo"), "{text}");
    // The last is the advice of an arbiter.
    for part in ["boxoffice load --concert demo", "books: ok", "boxoffice concert resume demo"] {
        assert!(text.contains(part), "{part} is missing:\n{text}");
    }
}
