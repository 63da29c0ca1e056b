//! The name of the running program in advice to operators.
//!
//! Texts in the source name the commands of a source tree, such as `cargo ops status`. In the
//! installed program, the functions here turn them into those of `boxoffice`.

use std::sync::atomic::{AtomicBool, Ordering};

/// The beginning of a command in a source tree, and in the installed program.
const COMMANDS: [(&str, &str); 4] = [
    ("cargo ops ", "boxoffice "),
    ("ops ", "boxoffice "),
    ("quota-arbiter ", "boxoffice serve arbiter "),
    ("region-node ", "boxoffice serve node "),
];

static IS_INSTALLED: AtomicBool = AtomicBool::new(false);

/// Declares that this process is the program `boxoffice`.
pub fn set_installed() {
    IS_INSTALLED.store(true, Ordering::Relaxed);
}

/// Whether this is the program `boxoffice`, which contains the servers and has no source tree.
pub fn is_installed() -> bool {
    IS_INSTALLED.load(Ordering::Relaxed)
}

/// The words with which an operator's command begins.
pub fn name() -> &'static str {
    if is_installed() { "boxoffice" } else { "cargo ops" }
}

/// Names the running program at the beginning of a command line. The arguments stay.
pub fn in_command(line: &str) -> String {
    let mut commands = COMMANDS.iter().filter(|_| is_installed());
    let renamed = commands.find_map(|(old, new)| Some(format!("{new}{}", line.strip_prefix(old)?)));
    renamed.unwrap_or_else(|| line.to_owned())
}

/// Names the running program in the commands that a message has in backticks. Text in double
/// quotes stays, because messages repeat the user's input that way. Not for results or JSON.
pub fn in_message(message: impl std::fmt::Display) -> String {
    let message = message.to_string();
    if is_installed() { rename_commands(&message) } else { message }
}

fn rename_commands(message: &str) -> String {
    let mut parts: Vec<String> = message.split('"').map(str::to_owned).collect();
    for unquoted in parts.iter_mut().step_by(2) {
        for (old, new) in COMMANDS {
            *unquoted = unquoted.replace(&format!("`{old}"), &format!("`{new}"));
        }
    }
    parts.join("\"")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commands_are_renamed_and_the_user_s_text_is_not() {
        for (message, expected) in [
            ("`cargo ops up`, then `ops load`", "`boxoffice up`, then `boxoffice load`"),
            ("run `quota-arbiter restore`", "run `boxoffice serve arbiter restore`"),
            ("created cargo ops live", "created cargo ops live"),
            (r#"no "`cargo ops up`": `cargo ops up`"#, r#"no "`cargo ops up`": `boxoffice up`"#),
        ] {
            assert_eq!(rename_commands(message), expected);
        }
    }
}
