//! Installs the Debian packages in a container, as `docs/operations/packages.md` says. The checks
//! are in `install-packages.sh`. systemd does not run there, so no service is started.

use harness::program;
use std::fs::File;
use std::process::Command;

/// Debian with the packages that ours depend on. It is built once, and stays.
const IMAGE: &str = "boxoffice-package-test";
const DEPENDENCIES: &str = "ca-certificates,systemd,tzdata";

/// Makes the packages, keys and certificates on the operator's machine, and packs them into one
/// archive. The Docker daemon need not see this machine's files.
const PREPARE: &str = r#"
    DPKG_DEB_COMPRESSOR_TYPE=none "$OPS" package --programs "$(dirname "$OPS")" --output .
    "$OPS" keys --master master-keys.json create east west
    for purpose in payment webhook; do
        (umask 077; echo "issued-$purpose" > issued)
        "$OPS" keys --master master-keys.json add $purpose --region east --secret-file issued
    done
    "$OPS" certificate --authority tls issue east --role boxoffice://region/east
    "$OPS" certificate --authority tls issue arbiter-1 --role boxoffice://arbiter/1
    "$OPS" certificate --authority tls issue edge-1 --address 10.0.8.1
    tar -cf files.tar --remove-files *.deb *.sh east-* tls"#;

fn run(command: &mut Command) -> String {
    let output = command.output().unwrap();
    let [text, errors] = [&output.stdout, &output.stderr].map(|it| String::from_utf8_lossy(it));
    assert!(output.status.success(), "{text}{errors}");
    text.into_owned()
}

#[test]
#[ignore = "builds an image and starts a container; run by `cargo ops test --docker`"]
fn in_containers_the_packages_install_and_accept_the_example_configurations() {
    lab::docker::check_service().unwrap();
    lab::docker::ensure_debian_image(IMAGE, DEPENDENCIES).unwrap();
    let folder = tempfile::tempdir().unwrap();
    let checks = include_str!("install-packages.sh");
    std::fs::write(folder.path().join("install-packages.sh"), checks).unwrap();
    let mut prepare = Command::new("sh");
    run(prepare.args(["-euc", PREPARE]).env("OPS", program("ops").unwrap()).current_dir(&folder));

    // The container ends and is removed also if this test is killed.
    let mut install = Command::new("docker");
    install.args(["run", "--rm", "--interactive", "--network=none", "--workdir=/root", IMAGE]);
    install.args(["timeout", "240", "sh", "-euc", "tar -x; sh -eux install-packages.sh"]);
    let output = run(install.stdin(File::open(folder.path().join("files.tar")).unwrap()));
    assert_eq!(output.lines().filter(|line| line.starts_with("checked ")).count(), 4, "{output}");
}
