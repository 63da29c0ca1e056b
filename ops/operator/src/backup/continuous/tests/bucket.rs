//! The backup in a bucket that is set up as the manual says: with versions, and few rights.

use super::super::database::ArchivedDatabase;
use super::*;
use cluster::{ClusterFile, read_secret};
use nix::unistd::Pid;
use std::process::Command;

const MANUAL: &str = include_str!("../../../../../../docs/operations/backups.md");
const SCRIPT: &str = include_str!("../../../../../../packages/checks/s3-store.sh");

/// The first block of code below a heading of the manual.
fn block_below(heading: &str) -> &'static str {
    let block = MANUAL.split_once(heading).unwrap().1.split("```").nth(1).unwrap();
    block.split_once('\n').unwrap().1
}

/// SeaweedFS on loopback, with its files in this folder.
struct BucketServer(PathBuf);

impl BucketServer {
    fn start(folder: PathBuf) -> Self {
        std::fs::create_dir(&folder).unwrap();
        let server = Self(folder);
        let mut shell = Command::new("sh");
        shell.args(["-ec", &format!("weed=$(command -v weed); ln -s \"$weed\" .\n{SCRIPT}")]);
        assert!(shell.env("VAULT", &server.0).current_dir(&server.0).status().unwrap().success());
        server
    }

    fn read(&self, name: &str) -> String {
        read_secret(&self.0.join(name)).unwrap()
    }

    fn store(&self) -> BackupStore {
        let login = json!({
            "host": "localhost", "port": 8333, "bucket": "vault", "folder": "/boxoffice",
            "region": "us-east-1", "key_id": "drill", "secret": self.read("s3-secret"),
            "authority": self.read("s3.pem"),
        });
        BackupStore::Bucket(serde_json::from_value(login).unwrap())
    }

    /// Runs commands in which rclone's remote `owner:` has all rights. Returns their output.
    fn as_owner(&self, commands: &str) -> String {
        let mut shell = Command::new("sh");
        shell.args(["-ec", commands]).current_dir(&self.0).env_clear().envs([
            ("PATH", std::env::var("PATH").unwrap().as_str()),
            ("HOME", self.0.to_str().unwrap()),
            ("RCLONE_CA_CERT", "s3.pem"),
            ("RCLONE_CONFIG_OWNER_TYPE", "s3"),
            ("RCLONE_CONFIG_OWNER_PROVIDER", "Other"),
            ("RCLONE_CONFIG_OWNER_ENDPOINT", "https://localhost:8333"),
            ("RCLONE_CONFIG_OWNER_ACCESS_KEY_ID", "owner"),
            ("RCLONE_CONFIG_OWNER_SECRET_ACCESS_KEY", self.read("s3-owner-secret").as_str()),
        ]);
        let output = shell.output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8(output.stdout).unwrap()
    }
}

impl Drop for BucketServer {
    fn drop(&mut self) {
        if let Ok(pid) = read_secret(&self.0.join("s3.pid")) {
            let _ = nix::sys::signal::kill(Pid::from_raw(pid.parse().unwrap()), Signal::SIGKILL);
        }
    }
}

#[test]
fn the_bucket_of_the_drills_has_the_policy_of_the_manual() {
    let policy = block_below("### The bucket");
    assert!(policy.contains("s3:PutObject") && SCRIPT.contains(policy), "{policy}");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs SeaweedFS's program `weed` in PATH"]
async fn a_backup_removes_no_version_and_is_restored_after_its_deletion() {
    let folder = testing::temporary_server_folder("bucket").unwrap();
    let folder = folder.path().canonicalize().unwrap();
    let bucket = BucketServer::start(folder.join("bucket"));
    let (home, work) = (create_home_with(&folder, &bucket.store()), folder.join("work"));
    let (mut first, sql) = start(&home, folder.join("first")).await;
    create_tables(&sql).await;
    let mut uploader = Uploader::new(&home, &work);
    complete(&mut uploader).await;

    // A new path replaces the first, and new uploads the oldest.
    let profile = ClusterFile::read(&home).unwrap();
    let database = ArchivedDatabase::connect(&profile.regions[0]).await.unwrap();
    database.give_up_log().await.unwrap();
    wait_until("the log is given up", async || database.state().await.unwrap().path().is_none())
        .await;
    for length in 1..=10 {
        std::fs::write(home.path().join("steps.txt"), "x".repeat(length)).unwrap();
        complete(&mut uploader).await;
    }
    let current = bucket.as_owner("rclone lsf -R --files-only owner:vault");
    let versions = bucket.as_owner("rclone lsf -R --files-only --s3-versions owner:vault");
    for removed in ["-postgres-0000000001-", ".age-0000000001"] {
        assert!(!current.contains(removed) && versions.contains(removed), "{removed}: {current}");
    }
    commit(&sql, 1).await;
    wait_for_archiver(&sql).await;
    first.kill();

    // The store's times have whole seconds.
    let before = bucket.as_owner("sleep 1; date -u +%FT%TZ; sleep 1");
    bucket.as_owner("rclone delete owner:vault/boxoffice/");
    let store = OpenStore::new(&recovery_file(&home), &work).unwrap();
    let download =
        async || store.download_newest(&store.list().await?, &work.join(HOME_FILE)).await;
    assert!(download().await.unwrap_err().to_string().contains("Bring deleted files back"));

    let commands = block_below("### Bring deleted files back");
    bucket.as_owner(&commands.replace("2027-03-01T04:00:00Z", before.trim()));
    download().await.unwrap();
    assert_eq!(restore(&home, folder.join("second")).await.2, [1]);
}
