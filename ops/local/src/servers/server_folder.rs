//! Folders that belong to the account of the private servers.
//!
//! When we are root, servers run under another account, which cannot pass through closed folders
//! such as `/root`. Their data is then stored in `/var/lib/boxoffice/`, and the requested path is a
//! link to it.

use super::LocalServerError;
use super::user::ServerUser;
use sha2::{Digest as _, Sha256};
use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

const DATA_ROOT: &str = "/var/lib/boxoffice";

/// Creates the folder `wanted`, accessible to `user` only, and returns its real path. An existing
/// folder is kept.
pub fn create_server_folder(wanted: &Path, user: &ServerUser) -> Result<PathBuf, LocalServerError> {
    let failed = |what: &str| LocalServerError::io(format!("{what} {}", wanted.display()));
    if let Ok(target) = std::fs::read_link(wanted) {
        create_link_target(&target, Path::new(DATA_ROOT), user)?;
        return Ok(target);
    }
    let above = wanted.parent().unwrap_or(Path::new("/"));
    std::fs::create_dir_all(above).map_err(failed("creating the parent folder of"))?;
    let above = above.canonicalize().map_err(failed("resolving the parent folder of"))?;
    let requested = above.join(wanted.file_name().unwrap_or_default());
    if requested.is_dir() || user.may_reach(&requested) {
        std::fs::create_dir_all(&requested).map_err(failed("creating"))?;
        user.own(&requested, 0o700)?;
        return Ok(requested);
    }
    let target = data_folder_for(&requested);
    create_link_target(&target, Path::new(DATA_ROOT), user)?;
    std::os::unix::fs::symlink(&target, &requested).map_err(failed("linking"))?;
    Ok(target)
}

/// Also lets `user` pass through `root`, which a strict umask closes.
fn create_link_target(
    target: &Path,
    root: &Path,
    user: &ServerUser,
) -> Result<(), LocalServerError> {
    std::fs::create_dir_all(target)
        .map_err(LocalServerError::io(format!("creating {}", target.display())))?;
    if target.starts_with(root) && !user.may_reach(target) {
        std::fs::set_permissions(root, Permissions::from_mode(0o711))
            .map_err(LocalServerError::io(format!("setting the mode of {}", root.display())))?;
    }
    Ok(user.own(target, 0o700)?)
}

/// Removes a folder created by [`create_server_folder`], including the target of its link.
pub fn remove_server_folder(wanted: &Path) -> Result<(), LocalServerError> {
    let failed = |what: &str| LocalServerError::io(format!("{what} {}", wanted.display()));
    if let Ok(target) = std::fs::read_link(wanted) {
        if target.starts_with(DATA_ROOT) && target.exists() {
            std::fs::remove_dir_all(&target).map_err(failed("removing the target of the link"))?;
        }
        return std::fs::remove_file(wanted).map_err(failed("removing the link"));
    }
    match std::fs::remove_dir_all(wanted) {
        Err(error) if error.kind() != std::io::ErrorKind::NotFound => {
            Err(failed("removing")(error))
        }
        _ => Ok(()),
    }
}

/// A folder that is removed when this value is dropped, including the target of its link.
#[derive(Debug)]
pub struct TemporaryFolder(pub(super) PathBuf);

impl TemporaryFolder {
    pub fn path(&self) -> &Path {
        &self.0
    }
}

impl Drop for TemporaryFolder {
    fn drop(&mut self) {
        if let Err(error) = remove_server_folder(&self.0) {
            tracing::warn!(%error, "temporary_folder.not_removed");
        }
    }
}

fn data_folder_for(requested: &Path) -> PathBuf {
    let digest = Sha256::digest(requested.as_os_str().as_encoded_bytes());
    let name = hex::encode(&digest[..8]);
    Path::new(DATA_ROOT).join(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_target_is_reachable_although_its_root_was_closed() {
        let (user, root) = (ServerUser::pick(), tempfile::tempdir_in("/tmp").unwrap());
        std::fs::set_permissions(root.path(), Permissions::from_mode(0o700)).unwrap();
        let target = root.path().join("postgres");
        create_link_target(&target, root.path(), &user).unwrap();
        assert!(user.may_reach(&target));
    }

    #[test]
    fn a_folder_below_a_closed_one_is_reachable_and_removed_with_its_target() {
        let user = ServerUser::pick();
        let above = tempfile::tempdir().unwrap();
        std::fs::set_permissions(above.path(), Permissions::from_mode(0o700)).unwrap();
        let wanted = above.path().join("postgres");
        let real_path = create_server_folder(&wanted, &user).unwrap();
        assert_eq!(
            create_server_folder(&wanted, &user).unwrap(),
            real_path,
            "the second call returns the same folder"
        );
        assert_eq!(real_path.starts_with(DATA_ROOT), user.changes());
        assert!(user.may_reach(&real_path));
        std::fs::write(wanted.join("file"), "kept").unwrap();
        assert_eq!(std::fs::read_to_string(real_path.join("file")).unwrap(), "kept");
        remove_server_folder(&wanted).unwrap();
        assert!(!real_path.exists() && std::fs::symlink_metadata(&wanted).is_err());
        remove_server_folder(&wanted).unwrap();
    }
}
