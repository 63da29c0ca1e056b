//! Finds other programs on this machine.

use std::os::unix::fs::PermissionsExt as _;
use std::path::PathBuf;

/// The first executable file of this name in the absolute folders of `PATH`, or else in
/// `more_folders`.
pub fn find_program(name: &str, more_folders: &[&str]) -> Option<PathBuf> {
    let path = std::env::var_os("PATH").unwrap_or_else(|| "/usr/local/bin:/usr/bin".into());
    let folders = std::env::split_paths(&path).filter(|folder| folder.is_absolute());
    let folders = folders.chain(more_folders.iter().map(PathBuf::from));
    folders.map(|folder| folder.join(name)).find(|file| {
        file.metadata().is_ok_and(|it| it.is_file() && it.permissions().mode() & 0o111 != 0)
    })
}
