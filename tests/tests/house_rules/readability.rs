//! Readability of the source code, as far as it can be counted: names of types, first words of
//! comments, and the length of lines.

use super::{is_test, no_breaches, texts};
use regex::Regex;
use std::collections::BTreeMap;
use std::path::PathBuf;

/// Least mean length of a type's name, in letters. Shorter names are hard to understand without
/// their module.
const TYPE_NAME_MEAN_MIN: f64 = 11.0;
/// Largest share of types that have the same name as another type.
const SHARED_NAMES_MAX: f64 = 0.20;
/// Largest share of comment lines that begin with a pronoun: "what was read" instead of the noun.
const PRONOUN_COMMENTS_MAX: f64 = 0.01;
/// Longest line, in characters. `rustfmt` does not wrap comments and texts.
const LINE_MAX: usize = 100;
/// Places that a failure lists.
const WORST: usize = 25;

/// Names of the product's types, with their files.
fn type_names() -> Vec<(String, PathBuf)> {
    let declaration =
        Regex::new(r"(?m)^\s*(?:pub(?:\([^)]*\))? )?(?:struct|enum|trait) ([A-Z]\w+)")
            .expect("a valid pattern");
    let mut names = Vec::new();
    for (file, text) in texts(".rs").into_iter().filter(|(file, _)| !is_test(file)) {
        for (_, [name]) in declaration.captures_iter(&text).map(|found| found.extract()) {
            // By clap's convention every command has its own `Args`.
            if name != "Args" {
                names.push((name.to_owned(), file.clone()));
            }
        }
    }
    assert!(!names.is_empty(), "no types were found");
    names
}

/// Fails with the worst places if a figure is beyond its limit.
fn check(holds: bool, rule: &str, worst: impl IntoIterator<Item = String>) {
    if !holds {
        no_breaches(rule, &worst.into_iter().take(WORST).collect::<Vec<_>>());
        panic!("{rule}");
    }
}

#[test]
fn type_names_are_long_enough_to_be_understood() {
    let mut names = type_names();
    let mean = names.iter().map(|(name, _)| name.len()).sum::<usize>() as f64 / names.len() as f64;
    names.sort_by_key(|(name, _)| name.len());
    check(
        mean >= TYPE_NAME_MEAN_MIN,
        &format!(
            "names of types have {mean:.1} letters on average, and should have at least \
             {TYPE_NAME_MEAN_MIN}; the shortest:"
        ),
        names.iter().map(|(name, file)| format!("{}: {name}", file.display())),
    );
}

#[test]
fn few_types_share_their_name() {
    let names = type_names();
    let mut files: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for (name, file) in &names {
        files.entry(name).or_default().push(file.display().to_string());
    }
    let mut shared: Vec<_> = files.into_iter().filter(|(_, files)| files.len() > 1).collect();
    shared.sort_by_key(|(_, files)| std::cmp::Reverse(files.len()));
    let share =
        shared.iter().map(|(_, files)| files.len()).sum::<usize>() as f64 / names.len() as f64;
    check(
        share < SHARED_NAMES_MAX,
        &format!(
            "{:.0} % of all types share their name with another type, and less than {:.0} % \
             should; the most frequent names:",
            share * 100.0,
            SHARED_NAMES_MAX * 100.0
        ),
        shared.iter().map(|(name, files)| format!("{name}: {}", files.join(", "))),
    );
}

#[test]
fn comments_begin_with_a_noun_or_a_verb() {
    let comment = Regex::new(r"^\s*//[/!]? ?(.+)").expect("a valid pattern");
    let pronoun = Regex::new(
        "(?i)^(who|whoever|whose|whom|what|whatever|somebody|nobody|everybody|anybody|people|\
         those|told|it)\\b",
    )
    .expect("a valid pattern");
    let (mut comments, mut pronouns) = (0, Vec::new());
    for (file, text) in texts(".rs") {
        for (number, line) in text.lines().enumerate() {
            let Some(found) = comment.captures(line) else { continue };
            comments += 1;
            if pronoun.is_match(&found[1]) {
                pronouns.push(format!("{}:{}: {}", file.display(), number + 1, &found[1]));
            }
        }
    }
    let share = pronouns.len() as f64 / f64::from(comments);
    check(
        share < PRONOUN_COMMENTS_MAX,
        &format!(
            "{:.1} % of all comment lines begin with a pronoun, and less than {:.0} % should; \
             name the thing instead:",
            share * 100.0,
            PRONOUN_COMMENTS_MAX * 100.0
        ),
        pronouns,
    );
}

#[test]
fn lines_fit_on_a_screen() {
    let mut long = Vec::new();
    for (file, text) in texts(".rs") {
        for (number, line) in text.lines().enumerate() {
            let length = line.chars().count();
            if length > LINE_MAX {
                long.push(format!("{}:{}: {length}", file.display(), number + 1));
            }
        }
    }
    check(
        long.is_empty(),
        &format!(
            "{} lines are longer than {LINE_MAX} characters; wrap comments, and texts with `\\` or \
             `concat!`:",
            long.len()
        ),
        long,
    );
}
