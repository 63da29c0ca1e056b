//! Keys and certificates shaped like those of Apple Wallet, made by OpenSSL.

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt as _;
use std::path::PathBuf;
use std::process::Command;
use tempfile::TempDir;

/// A folder with a chain: `root`, `wwdr` and `pass`, each as `.pem` and `.key`.
pub struct WalletFiles(TempDir);

impl WalletFiles {
    /// Makes new keys. Only that of the root is no RSA key.
    pub fn create() -> Self {
        let files = Self(tempfile::tempdir().unwrap());
        files.openssl(
            "req -x509 -nodes -newkey ed25519 -keyout root.key -out root.pem -subj /CN=root",
        );
        files.openssl(
            "req -x509 -nodes -newkey rsa:2048 -keyout wwdr.key -out wwdr.pem -subj /CN=wwdr \
             -days 900 -CA root.pem -CAkey root.key",
        );
        files.openssl(
            "req -new -nodes -newkey rsa:2048 -keyout pass.key -out pass.csr \
             -subj /UID=pass.example.tickets/CN=Tickets/OU=TEAM123456",
        );
        files.issue_pass_certificate(365);
        files
    }

    /// Replaces `pass.pem`. With 0 days, it has expired.
    pub fn issue_pass_certificate(&self, days: u32) {
        self.openssl(&format!(
            "x509 -req -in pass.csr -CA wwdr.pem -CAkey wwdr.key -out pass.pem -days {days}"
        ));
    }

    /// Runs `openssl` in the folder, and returns its output. It must succeed.
    pub fn openssl(&self, line: &str) -> String {
        let mut command = Command::new("openssl");
        let output = command.args(line.split(' ')).current_dir(self.0.path()).output().unwrap();
        assert!(output.status.success(), "{line}: {}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8_lossy(&output.stdout).into_owned()
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    /// The text of a file.
    pub fn read(&self, name: &str) -> String {
        std::fs::read_to_string(self.path(name)).unwrap()
    }

    /// Writes a file that a node accepts as a secret.
    pub fn write(&self, name: &str, text: &str) {
        std::fs::write(self.path(name), text).unwrap();
        std::fs::set_permissions(self.path(name), Permissions::from_mode(0o600)).unwrap();
    }
}
