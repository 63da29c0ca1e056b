//! Reads `tests/releases/intended_breaks.txt`, whose head describes its lines.

use regex::Regex;

const LISTS: [&str; 8] =
    ["answers", "bodies", "commands", "configuration", "metrics", "reports", "requests", "routes"];

/// One line of the file.
pub(crate) struct IntendedBreak {
    pub line: String,
    /// The list of a release that it refers to, such as `routes.txt`.
    pub file: String,
    pattern: Regex,
    /// The request that is sent in place of a broken one.
    pub replacement: Option<String>,
}

impl IntendedBreak {
    fn parse(line: &str) -> Self {
        let (list, rest) = line.split_once(": ").unwrap_or_default();
        assert!(LISTS.contains(&list), "`{line}` must begin with one of {LISTS:?} and a colon");
        let (entry, replacement) = match rest.split_once(" => ") {
            Some((old, new)) if list == "requests" => (old, Some(new.to_owned())),
            _ => (rest, None),
        };
        let parts: Vec<String> = entry.split("...").map(regex::escape).collect();
        let pattern = Regex::new(&format!("^{}$", parts.join(".*"))).unwrap();
        Self { line: line.to_owned(), file: format!("{list}.txt"), pattern, replacement }
    }

    pub(crate) fn covers(&self, file: &str, entry: &str) -> bool {
        self.file == file && self.pattern.is_match(entry)
    }
}

/// The lines of the file. The default has none.
#[derive(Default)]
pub(crate) struct IntendedBreaks(pub Vec<IntendedBreak>);

impl IntendedBreaks {
    pub(crate) fn read() -> Self {
        let path = harness::cluster::home::source_root().join("tests/releases/intended_breaks.txt");
        Self::parse(&std::fs::read_to_string(path).unwrap())
    }

    fn parse(text: &str) -> Self {
        let lines = text.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
        Self(lines.map(IntendedBreak::parse).collect())
    }

    pub(crate) fn find(&self, file: &str, entry: &str) -> Option<&IntendedBreak> {
        self.0.iter().find(|it| it.covers(file, entry))
    }

    /// What is wrong with a released entry of the list `file`, given whether it `holds` today.
    pub(crate) fn fault(&self, file: &str, entry: &str, holds: bool) -> Option<String> {
        match (self.find(file, entry), holds) {
            (None, false) => Some(entry.to_owned()),
            (Some(listed), true) => Some(format!(
                "{entry} still holds: correct `{}` in intended_breaks.txt",
                listed.line
            )),
            _ => None,
        }
    }
}

#[test]
fn an_entry_must_hold_unless_it_is_listed_and_then_it_must_not() {
    let breaks = IntendedBreaks::parse("# A reason.\ncommands: ... plan: --a.b=\n");
    for (file, entry, is_listed) in [
        ("commands.txt", "ops plan: --a.b=", true),
        ("commands.txt", "boxoffice plan: --a.b=", true),
        ("commands.txt", "ops plan: --a.b=c", false),
        ("commands.txt", "ops plan: --a-b=", false),
        ("routes.txt", "ops plan: --a.b=", false),
    ] {
        assert_eq!(breaks.fault(file, entry, true).is_some(), is_listed, "{entry}");
        assert_eq!(breaks.fault(file, entry, false).is_none(), is_listed, "{entry}");
    }
}

#[test]
#[should_panic(expected = "must begin with one of")]
fn a_migration_cannot_be_listed() {
    IntendedBreaks::parse("migrations: V1__region.sql ...");
}
