//! `ops docker …`: three regions in containers, each server in its own.
//!
//! `up` builds the images and each container's configuration, then Docker Compose starts
//! `docker/compose.yaml`. Only the ports for buyers are published, on loopback addresses. Operators
//! run `ops` in a container of the same network.

mod command;
mod images;
mod probe;

pub use crate::full_cluster::docker_cli::check_service;
pub use command::{DockerArgs, run};
pub(crate) use images::build_images;
pub use images::{PROGRAMS, build_images_with, ensure_debian_image};
