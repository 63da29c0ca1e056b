//! Secrets: read from files that only their owner and group can read, never printed, wiped from
//! memory after use.

use std::fmt;
use std::fs::File;
use std::io::Read as _;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

use subtle::ConstantTimeEq as _;
use zeroize::Zeroizing;

use crate::config::ConfigError;

/// A password, token or key.
#[derive(Clone, PartialEq, Eq)]
pub struct Secret(Zeroizing<String>);

impl Secret {
    /// Takes a text as secret.
    pub fn new(text: String) -> Self {
        Self(Zeroizing::new(text))
    }

    /// The text itself, for the one place that needs it.
    pub fn reveal(&self) -> &str {
        &self.0
    }

    /// Compares in a time that depends on the lengths only.
    pub fn matches(&self, given: &str) -> bool {
        self.0.as_bytes().ct_eq(given.as_bytes()).into()
    }
}

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("[secret]")
    }
}

/// Reads the secret in the file that the configuration key `key` names, without the line break at
/// its end.
///
/// Refuses a file that other users can access: everything that they have read must be replaced.
pub fn read_secret(key: &str, file: &Path) -> Result<Secret, ConfigError> {
    let refuse = |problem: &dyn fmt::Display| ConfigError::in_file(key, file, problem);
    let mut open = File::open(file).map_err(|error| refuse(&error))?;
    let mode = open.metadata().map_err(|error| refuse(&error))?.permissions().mode() & 0o777;
    if mode & 0o007 != 0 {
        return Err(refuse(&format!(
            "mode {mode:04o} lets every user read a secret; make it 0600"
        )));
    }
    let mut text = Zeroizing::new(String::new());
    open.read_to_string(&mut text).map_err(|error| refuse(&error))?;
    let secret = text.trim_end_matches(['\r', '\n']);
    if secret.is_empty() { Err(refuse(&"is empty")) } else { Ok(Secret::new(secret.to_owned())) }
}

/// [`read_secret`] for a key that may be absent.
pub fn read_optional_secret(key: &str, file: Option<&Path>) -> Result<Option<Secret>, ConfigError> {
    file.map(|file| read_secret(key, file)).transpose()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_secret_file_that_is_empty_or_readable_by_others_is_refused() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("token");
        let read = |content: &str, mode: u32| {
            std::fs::write(&path, content).unwrap();
            std::fs::set_permissions(&path, std::fs::Permissions::from_mode(mode)).unwrap();
            read_secret("admin.token_file", &path).map_err(|error| error.to_string())
        };
        assert_eq!(read("hush\r\n", 0o600).unwrap().reveal(), "hush");
        assert_eq!(read("two\nlines", 0o640).unwrap().reveal(), "two\nlines");
        for (content, mode, problem) in [
            ("hush", 0o644, "mode 0644"),
            ("hush", 0o602, "mode 0602"),
            ("", 0o600, "is empty"),
            ("\n\n", 0o600, "is empty"),
        ] {
            let refused = read(content, mode).unwrap_err();
            assert!(refused.contains(problem), "{refused}");
            assert!(
                refused.contains("`admin.token_file`") && refused.contains("/token"),
                "{refused}"
            );
        }
    }

    #[test]
    fn a_secret_is_compared_as_a_whole_and_never_printed() {
        let secret = Secret::new("hush".to_owned());
        assert_eq!(format!("{secret:?}"), "[secret]");
        assert!(secret.matches("hush"));
        for wrong in ["", "hus", "hush ", "Hush"] {
            assert!(!secret.matches(wrong), "{wrong:?}");
        }
    }

    #[test]
    fn a_link_to_a_file_of_mode_0440_is_read_as_in_a_kubernetes_volume() {
        let folder = tempfile::tempdir().unwrap();
        let (file, link) = (folder.path().join("..data"), folder.path().join("token"));
        std::fs::write(&file, "hush").unwrap();
        std::fs::set_permissions(&file, std::fs::Permissions::from_mode(0o440)).unwrap();
        std::os::unix::fs::symlink("..data", &link).unwrap();
        assert_eq!(read_secret("admin.token_file", &link).unwrap().reveal(), "hush");
    }
}
