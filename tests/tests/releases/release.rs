//! The folders in `tests/releases`, one for each release, and the lists in them.
//!
//! A list is a sorted text file with one entry a line.

use crate::intended_breaks::IntendedBreaks;
use std::collections::BTreeSet;
use std::path::PathBuf;

pub(crate) use harness::cluster::home::source_root as root;

const FIRST_RELEASE: &str = "afaddab";

/// What was recorded of one release.
pub(crate) struct Release {
    pub name: String,
    pub folder: PathBuf,
}

impl Release {
    fn named(name: String) -> Self {
        Self { folder: root().join("tests/releases").join(&name), name }
    }

    /// The first release. Its data opens only after `ops upgrade`, so it has a test of its own.
    pub(crate) fn first() -> Self {
        Self::named(FIRST_RELEASE.to_owned())
    }

    /// All recorded releases after the first, by name. There is at least one.
    pub(crate) fn all() -> Vec<Self> {
        let entries = std::fs::read_dir(root().join("tests/releases")).expect("tests/releases");
        let names: BTreeSet<String> = entries
            .map(|entry| entry.expect("a folder can be read"))
            .filter(|entry| entry.path().is_dir() && entry.file_name() != FIRST_RELEASE)
            .map(|entry| entry.file_name().to_string_lossy().into_owned())
            .collect();
        assert!(!names.is_empty(), "tests/releases holds no release");
        names.into_iter().map(Self::named).collect()
    }

    /// The last release. Only its names are promised, so only its folder has their lists.
    pub(crate) fn last() -> Self {
        let mut listed = Self::all();
        listed.retain(|release| release.folder.join("routes.txt").exists());
        assert_eq!(listed.len(), 1, "only the last release keeps its lists of names");
        listed.remove(0)
    }

    /// Writes the list `file`, such as `routes.txt`.
    pub(crate) fn write_list(&self, file: &str, entries: &BTreeSet<String>) {
        assert!(!entries.is_empty(), "nothing was found for {file}");
        let text: String = entries.iter().flat_map(|entry| [entry, "\n"]).collect();
        std::fs::write(self.folder.join(file), text).expect("the list can be written");
    }

    /// The entries of the list `file`. There is at least one.
    pub(crate) fn list(&self, file: &str) -> BTreeSet<String> {
        let path = self.folder.join(file);
        let text = std::fs::read_to_string(&path)
            .unwrap_or_else(|error| panic!("{}: {error}", path.display()));
        assert!(!text.is_empty(), "{} is empty", path.display());
        text.lines().map(str::to_owned).collect()
    }

    /// Fails unless `today` has every entry of the list `file`, and none of the intended breaks.
    /// `advice` says what to do then.
    pub(crate) fn assert_kept(&self, file: &str, today: &BTreeSet<String>, advice: &str) {
        let breaks = IntendedBreaks::read();
        let fault = |entry: &String| breaks.fault(file, entry, today.contains(entry));
        let lost: Vec<String> = self.list(file).iter().filter_map(fault).collect();
        assert!(
            lost.is_empty(),
            "these entries of tests/releases/{}/{file} no longer hold:\n  {}\n\
             {advice} Do not edit the list: users rely on that release. If they gain from the \
             break, add it to tests/releases/intended_breaks.txt.",
            self.name,
            lost.join("\n  "),
        );
    }
}

/// The release that the ignored tests `record_*` write. `tests/releases/add.sh` runs them.
pub(crate) struct Recording {
    /// Named by `BOXOFFICE_RELEASE`.
    pub release: Release,
    /// A checkout of it: `BOXOFFICE_RELEASE_SOURCE`.
    pub source: PathBuf,
    /// The folder of its built programs: `BOXOFFICE_RELEASE_PROGRAMS`.
    pub programs: PathBuf,
}

impl Recording {
    /// Reads the three variables and creates the release's folder.
    pub(crate) fn from_environment() -> Self {
        let variable = |name: &str| {
            std::env::var(name)
                .unwrap_or_else(|_| panic!("{name} is not set; use tests/releases/add.sh"))
        };
        let recording = Self {
            release: Release::named(variable("BOXOFFICE_RELEASE")),
            source: variable("BOXOFFICE_RELEASE_SOURCE").into(),
            programs: variable("BOXOFFICE_RELEASE_PROGRAMS").into(),
        };
        std::fs::create_dir_all(&recording.release.folder).expect("the folder can be created");
        recording
    }
}

#[test]
fn every_intended_break_names_an_entry_of_the_last_release() {
    let release = Release::last();
    for listed in IntendedBreaks::read().0 {
        let file = &listed.file;
        let is_known = release.list(file).iter().any(|entry| listed.covers(file, entry));
        assert!(is_known, "the last release has no `{}`", listed.line);
    }
}
