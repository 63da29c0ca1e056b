//! Builds the images `boxoffice` (our programs) and `boxoffice-servers` (PostgreSQL, Redis,
//! HAProxy and Prometheus).
//!
//! Both begin with Debian's image. Where it cannot be pulled, mmdebstrap builds both from Debian's
//! packages. Our programs are compiled on this machine, so its C library must not be newer than the
//! one of Debian 12.

use crate::full_cluster::docker_cli::{check_service, docker, run_step};
use crate::package::copy_stripped;
use anyhow::{Context as _, Result};
use cluster::home::{ClusterHome, source_root};
use cluster::packages;
use starter::build_profile::continue_in_release_build;
use starter::up::build;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Our programs in the image `boxoffice`.
pub const PROGRAMS: [&str; 5] = ["boxoffice", "edge", "ops", "quota-arbiter", "region-node"];
/// Image with our programs.
const PROGRAMS_IMAGE: &str = "boxoffice";
/// Debian with HAProxy and the fonts for tickets, on which [`PROGRAMS_IMAGE`] is built.
const BASE_IMAGE: &str = "boxoffice-runtime";
/// Image with the servers that our programs use.
const SERVERS_IMAGE: &str = "boxoffice-servers";
/// Debian packages in [`SERVERS_IMAGE`]. Existing volumes need this version of PostgreSQL.
const SERVER_PACKAGES: &str = "haproxy,postgresql-15,prometheus,redis-server";
/// Debian's own image.
const DEBIAN: &str = "debian:bookworm-slim";
/// Certificates of public authorities. The programs cannot create HTTPS clients without them.
const AUTHORITIES: &str = "/etc/ssl/certs/ca-certificates.crt";

/// Builds our programs and all images, in a subfolder of `home`.
pub(crate) fn build_images(home: &ClusterHome) -> Result<()> {
    build_own_image(home, None)?;
    ensure_debian_image(SERVERS_IMAGE, SERVER_PACKAGES)
}

/// Builds only the image `boxoffice`, with the programs in `folder` or with newly built ones.
pub(super) fn build_own_image(home: &ClusterHome, folder: Option<&Path>) -> Result<()> {
    check_service()?;
    if let Some(folder) = folder {
        return build_programs(home, &PROGRAMS.map(|name| folder.join(name)));
    }
    packages::ensure(&[packages::PROTOC])?;
    continue_in_release_build(&PROGRAMS)?;
    build_programs(home, &build(&PROGRAMS)?)
}

/// Builds all images with these files of [`PROGRAMS`], in a subfolder of `home`.
pub fn build_images_with(home: &ClusterHome, programs: &[PathBuf]) -> Result<()> {
    ensure_debian_image(SERVERS_IMAGE, SERVER_PACKAGES)?;
    build_programs(home, programs)
}

/// Builds an image of Debian with these packages, separated by commas, if it is missing.
pub fn ensure_debian_image(image: &str, contents: &str) -> Result<()> {
    if exists(image)? {
        return Ok(());
    }
    let folder = source_root().join("docker");
    if !docker(["pull", DEBIAN]).output().context("running docker")?.status.success() {
        packages::ensure(&[packages::MMDEBSTRAP])?;
        let mut build = Command::new("sh");
        build.arg(folder.join("debian-image.sh")).args([image, contents]);
        return run_step(&format!("image {image} from Debian's packages"), &mut build);
    }
    if image == DEBIAN {
        return Ok(());
    }
    let contents = format!("PACKAGES={}", contents.replace(',', " "));
    let mut build = docker(["build", "--tag", image, "--build-arg", &contents, "--file"]);
    build.arg(folder.join("servers.Dockerfile")).arg(&folder);
    run_step(&format!("image {image}"), &mut build)
}

/// Builds the image with our programs, without their debugging information.
fn build_programs(home: &ClusterHome, programs: &[PathBuf]) -> Result<()> {
    let folder = home.subfolder("image");
    std::fs::create_dir_all(&folder).with_context(|| format!("creating {}", folder.display()))?;
    for program in programs {
        copy_stripped(program, &folder.join(program.file_name().unwrap_or_default()))?;
    }
    let dockerfile = source_root().join("docker/Dockerfile");
    for file in [dockerfile.as_path(), Path::new(AUTHORITIES)] {
        std::fs::copy(file, folder.join(file.file_name().unwrap_or_default()))
            .with_context(|| format!("copying {}", file.display()))?;
    }
    ensure_debian_image(BASE_IMAGE, &format!("haproxy,{}", packages::FONT_PACKAGES.join(",")))?;
    let mut build = docker(["build", "--tag", PROGRAMS_IMAGE]);
    run_step(&format!("image {PROGRAMS_IMAGE}"), build.arg(folder))
}

fn exists(image: &str) -> Result<bool> {
    let inspected = docker(["image", "inspect", image]).output().context("running docker")?;
    Ok(inspected.status.success())
}
