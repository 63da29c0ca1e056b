//! Finds the commit from which a program is built.
//!
//! A macro, so that a new commit recompiles only the `main.rs` that calls it. After a build script
//! has run again, Cargo recompiles the library and the tests of its package too.

use proc_macro::TokenStream;
use std::path::{Path, PathBuf};
use std::process::Command;

/// `git archive` writes the commit into this file.
const ARCHIVE_FILE: &str = "common/commit/archived-commit.txt";

/// Expands to the first seven digits of the commit, as an `Option<&str>`. Only for a `main.rs`.
#[proc_macro]
pub fn source_commit(_: TokenStream) -> TokenStream {
    let package = PathBuf::from(std::env::var_os("CARGO_MANIFEST_DIR").unwrap_or_default());
    let root = package.ancestors().find(|folder| folder.join(ARCHIVE_FILE).is_file());
    let code = root.and_then(find_commit).map_or("None".to_owned(), |commit| {
        // Cargo compiles the caller again when an included file changes or disappears.
        let include = |file| format!("const _: &[u8] = include_bytes!({file:?});");
        let includes: String = commit.watched.iter().map(include).collect();
        format!("{{ {includes} Some({:?}) }}", commit.hash)
    });
    code.parse().expect("a valid expression")
}

struct SourceCommit {
    hash: String,
    /// At least one of these files changes with the commit.
    watched: Vec<PathBuf>,
}

impl SourceCommit {
    fn new(hash: &str, watched: Vec<PathBuf>) -> Option<Self> {
        let hash = hash.get(..7).filter(|it| it.bytes().all(|digit| digit.is_ascii_hexdigit()))?;
        Some(Self { hash: hash.to_owned(), watched })
    }
}

fn find_commit(root: &Path) -> Option<SourceCommit> {
    // Cargo names its checkouts after their commits, and needs no `git` program for them.
    if root.join(".cargo-ok").exists() {
        return SourceCommit::new(root.file_name()?.to_str()?, Vec::new());
    }
    // A repository further up belongs to another source tree.
    if root.join(".git").exists() {
        return read_repository(root);
    }
    let file = root.join(ARCHIVE_FILE);
    SourceCommit::new(&std::fs::read_to_string(&file).ok()?, vec![file])
}

fn read_repository(root: &Path) -> Option<SourceCommit> {
    let find_file = |name: &str| {
        Some(root.join(git(root, &["rev-parse", "--git-path", name])?)).filter(|it| it.is_file())
    };
    // `HEAD` if that is detached. A packed branch has no file, and then the log shows a commit.
    let branch = git(root, &["rev-parse", "--symbolic-full-name", "HEAD"])?;
    let names = [branch.as_str(), "logs/HEAD", "reftable/tables.list"];
    let mut watched: Vec<PathBuf> = names.into_iter().filter_map(find_file).collect();
    if watched.is_empty() {
        // The next commit would go unnoticed.
        return None;
    }
    watched.push(find_file("HEAD")?);
    SourceCommit::new(&git(root, &["rev-parse", "HEAD"])?, watched)
}

fn git(folder: &Path, arguments: &[&str]) -> Option<String> {
    let mut command = Command::new("git");
    // In a hook, these may name another repository.
    command.env_remove("GIT_DIR").env_remove("GIT_WORK_TREE").env_remove("GIT_INDEX_FILE");
    let output = command.args(arguments).current_dir(folder).output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs;

    const COMMIT: &str = "commit --allow-empty --no-gpg-sign --no-verify --message=test";

    fn run(folder: &Path, line: &str) -> String {
        let line = format!("-c user.name=Test -c user.email=test@example.org {line}");
        git(folder, &line.split(' ').collect::<Vec<_>>()).expect(&line)
    }

    fn repository() -> tempfile::TempDir {
        let root = tempfile::tempdir().unwrap();
        let file = root.path().join(ARCHIVE_FILE);
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        let attributes = include_str!("../.gitattributes");
        fs::write(file.with_file_name(".gitattributes"), attributes).unwrap();
        fs::write(file, "$Format:%H$\n").unwrap();
        for line in ["init", "add .", COMMIT] {
            run(root.path(), line);
        }
        root
    }

    #[test]
    fn a_new_commit_changes_a_watched_file() {
        for (preparation, folder) in [
            ("status", "."),
            ("pack-refs --all", "."),
            ("checkout --detach", "."),
            ("worktree add linked", "linked"),
        ] {
            let repository = repository();
            run(repository.path(), preparation);
            let root = repository.path().join(folder);
            let watched = find_commit(&root).unwrap().watched;
            let read = || watched.iter().map(|file| fs::read(file).ok()).collect::<Vec<_>>();
            let before = read();

            run(&root, COMMIT);
            assert_ne!(read(), before, "{preparation}");
            assert_eq!(find_commit(&root).unwrap().hash, run(&root, "rev-parse HEAD")[..7]);
        }
    }

    #[test]
    fn an_archive_keeps_its_commit_inside_another_repository() {
        let repository = repository();
        let root = repository.path();
        run(root, "archive --prefix=unpacked/ --output=source.tar HEAD");
        let tar = Command::new("tar").args(["-xf", "source.tar"]).current_dir(root).status();
        assert!(tar.unwrap().success());
        run(root, COMMIT);

        let found = find_commit(&root.join("unpacked")).unwrap();
        assert_eq!(found.hash, run(root, "rev-parse HEAD~")[..7]);
    }

    #[test]
    fn a_plain_copy_has_no_commit() {
        let copy = repository();
        fs::remove_dir_all(copy.path().join(".git")).unwrap();
        assert!(find_commit(copy.path()).is_none());
    }
}
