//! Account of the private servers: the current one, or an unprivileged one if that is root, because
//! PostgreSQL refuses root.

use super::MachineError;
use nix::unistd::{Gid, Uid, User, chown, getegid, geteuid};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::Path;

/// The account that servers run under.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ServerUser {
    uid: Uid,
    gid: Gid,
    /// The account differs from the current one, which is root.
    changes: bool,
}

impl ServerUser {
    /// Returns the current account, or `postgres` (else `nobody`) if that is root.
    pub fn pick() -> Self {
        if !geteuid().is_root() {
            return Self { uid: geteuid(), gid: getegid(), changes: false };
        }
        let known = ["postgres", "nobody"]
            .into_iter()
            .find_map(|name| User::from_name(name).ok().flatten());
        let (uid, gid) =
            known.map_or((Uid::from_raw(65534), Gid::from_raw(65534)), |user| (user.uid, user.gid));
        Self { uid, gid, changes: true }
    }

    /// Returns whether servers run under another account than this process.
    pub fn changes(&self) -> bool {
        self.changes
    }

    /// Returns the `setpriv` options that change to this account. Empty if it is the current one.
    pub fn setpriv_options(&self) -> Vec<String> {
        if !self.changes {
            return Vec::new();
        }
        vec![
            format!("--reuid={}", self.uid),
            format!("--regid={}", self.gid),
            "--clear-groups".to_owned(),
        ]
    }

    /// Gives a file or folder to this account, readable by it alone.
    pub fn own(&self, path: &Path, mode: u32) -> Result<(), MachineError> {
        std::fs::set_permissions(path, std::fs::Permissions::from_mode(mode))
            .map_err(MachineError::io(format!("setting the mode of {}", path.display())))?;
        if self.changes {
            chown(path, Some(self.uid), Some(self.gid)).map_err(|error| {
                MachineError::io(format!("changing the owner of {}", path.display()))(error.into())
            })?;
        }
        Ok(())
    }

    /// Returns whether this account can pass through every folder above the absolute path `path`.
    pub fn may_reach(&self, path: &Path) -> bool {
        path.ancestors().skip(1).all(|folder| {
            let Ok(facts) = std::fs::metadata(folder) else { return false };
            let bit = if facts.uid() == self.uid.as_raw() {
                0o100
            } else if facts.gid() == self.gid.as_raw() {
                0o010
            } else {
                0o001
            };
            facts.mode() & bit != 0
        })
    }
}
