//! `migrations.txt`: the name and the SHA-256 of each migration.

use crate::release::{Release, root};
use sha2::{Digest as _, Sha256};
use std::collections::BTreeSet;
use std::path::Path;

pub(super) fn entries(source: &Path) -> BTreeSet<String> {
    let files = std::fs::read_dir(source.join("migrations")).expect("the folder of migrations");
    files
        .map(|file| file.expect("a folder can be read"))
        .filter(|file| file.path().extension().is_some_and(|ending| ending == "sql"))
        .map(|file| {
            let hash = Sha256::digest(std::fs::read(file.path()).expect("a migration"));
            let hash = hex::encode(hash);
            format!("{} {hash}", file.file_name().display())
        })
        .collect()
}

fn assert_unchanged(source: &Path) {
    let advice = "Existing databases have run these migrations. Restore the files, comments \
                  included, and put the change into a new migration.";
    for release in Release::all() {
        release.assert_kept("migrations.txt", &entries(source), advice);
    }
}

#[test]
fn released_migrations_are_unchanged() {
    assert_unchanged(&root());
}

#[test]
#[should_panic(expected = "no longer hold:\n  V1__region.sql")]
fn an_edited_migration_is_noticed() {
    let copy = tempfile::tempdir().unwrap();
    let file = "migrations/V1__region.sql";
    let edited = std::fs::read_to_string(root().join(file)).unwrap() + "-- A comment.\n";
    let folder = copy.path().join("migrations");
    std::fs::create_dir(&folder).unwrap();
    for entry in std::fs::read_dir(root().join("migrations")).unwrap().map(Result::unwrap) {
        std::fs::copy(entry.path(), folder.join(entry.file_name())).unwrap();
    }
    std::fs::write(copy.path().join(file), edited).unwrap();
    assert_unchanged(copy.path());
}
