//! Keeps the logs of the servers that a failed test has started.
//!
//! Under `cargo ops test`, a server's log is a link to `target/test-logs/RUN/PROGRAM/TEST/`. So it
//! outlives the server's temporary folder however the test ends, also by SIGKILL. `cargo ops test`
//! removes the logs of each test that passes.

use super::LocalServerError;
use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Names the folder of the run to its tests.
const VARIABLE: &str = "BOXOFFICE_KEPT_LOGS";

/// The folder with the logs of one run of the tests. Dropping it removes empty folders.
#[derive(Debug)]
pub struct TestRunLogs(PathBuf);

impl TestRunLogs {
    /// Creates an empty folder. Runs at the same time get different ones.
    pub fn create() -> Result<Self, LocalServerError> {
        let all_runs = super::testing::root().with_file_name("test-logs");
        let folder = all_runs.join(std::process::id().to_string());
        super::remove_server_folder(&folder)?;
        std::fs::create_dir_all(&folder)
            .map_err(LocalServerError::io(format!("creating {}", folder.display())))?;
        Ok(Self(folder))
    }

    /// Lets the tests of this call of nextest write their servers' logs here.
    pub fn collect_from(&self, nextest: &mut Command) {
        nextest.env(VARIABLE, &self.0);
    }

    /// The logs of a test, in the order in which its servers were started.
    pub fn of_test(&self, program: &str, test: &str) -> Vec<PathBuf> {
        entries(&test_folder(&self.0, program, test))
    }

    /// Removes the logs of a test, if it has any.
    pub fn remove(&self, program: &str, test: &str) {
        let _ = std::fs::remove_dir_all(test_folder(&self.0, program, test));
    }
}

impl Drop for TestRunLogs {
    fn drop(&mut self) {
        for folder in entries(&self.0).iter().chain([&self.0]) {
            let _ = std::fs::remove_dir(folder);
        }
    }
}

/// Makes a new log a link into the folder of the running test. Does nothing outside of
/// `cargo ops test`.
pub(super) fn keep(log: &Path) -> std::io::Result<()> {
    match [VARIABLE, "NEXTEST_BINARY_ID", "NEXTEST_TEST_NAME"].map(std::env::var) {
        [Ok(run), Ok(program), Ok(test)] => link(log, &test_folder(run.as_ref(), &program, &test)),
        _ => Ok(()),
    }
}

fn link(log: &Path, folder: &Path) -> std::io::Result<()> {
    if log.symlink_metadata().is_ok() {
        return Ok(());
    }
    std::fs::create_dir_all(folder)?;

    // Most logs are called `log`, so the folders above name the server.
    let server = if log.ends_with("log") { log.with_file_name("") } else { log.with_extension("") };
    let parts: Vec<_> = server.iter().map(|part| part.to_string_lossy()).collect();
    let name = parts[parts.len().saturating_sub(2)..].join("-").replace('/', "");
    let kept = folder.join(format!("{:02}-{name}.log", entries(folder).len()));
    File::create(&kept)?;
    std::os::unix::fs::symlink(kept, log)
}

fn test_folder(run: &Path, program: &str, test: &str) -> PathBuf {
    run.join(program.replace("::", ".")).join(test.replace("::", "."))
}

fn entries(folder: &Path) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(folder).into_iter().flatten().flatten();
    let mut paths: Vec<PathBuf> = entries.map(|entry| entry.path()).collect();
    paths.sort();
    paths
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_log_outlives_its_server_s_folder_until_the_test_has_passed() {
        let (logs, home) = (TestRunLogs::create().unwrap(), tempfile::tempdir().unwrap());
        let (log, run) = (home.path().join("east/node/log"), logs.0.clone());
        std::fs::create_dir_all(log.parent().unwrap()).unwrap();
        let folder = test_folder(&run, "tests::main", "joins::sells");
        link(&log, &folder).unwrap();
        std::fs::write(&log, "node.started").unwrap();
        // A restart continues the log.
        link(&log, &folder).unwrap();
        drop(home);

        let kept = logs.of_test("tests::main", "joins::sells");
        assert_eq!(kept, [run.join("tests.main/joins.sells/00-east-node.log")]);
        assert_eq!(std::fs::read_to_string(&kept[0]).unwrap(), "node.started");

        logs.remove("tests::main", "joins::sells");
        drop(logs);
        assert!(!run.exists());
    }
}
