//! Confirmation before a dangerous command, and after a likely mistake.
//!
//! Invariant: without a terminal, only `--yes` confirms.

use crate::{CommandFailure, output};
use anyhow::{Context as _, Result};
use std::io::{BufRead as _, IsTerminal as _, Write as _};

/// The option `--yes`, for scripts.
#[derive(Debug, Clone, Copy, clap::Args)]
pub struct Confirmation {
    /// Do not ask for confirmation
    #[arg(long)]
    yes: bool,
}

impl Confirmation {
    /// Whether [`Self::ask`] waits for a person.
    pub(crate) fn is_interactive(self) -> bool {
        !self.yes
    }

    /// Asks nothing in a dry run.
    pub(crate) fn unless(self, is_dry_run: bool) -> Self {
        Self { yes: self.yes || is_dry_run }
    }

    /// Prints the consequences and asks the user to type `word`. On an error nothing was done.
    pub fn ask(self, what_will_happen: &str, word: &str) -> Result<()> {
        output::note(what_will_happen);
        if self.yes {
            return Ok(());
        }
        let stdin = std::io::stdin();
        if !stdin.is_terminal() {
            let why = "nothing was done: there is no terminal to ask for confirmation; add --yes \
                       to confirm";
            return Err(CommandFailure::Usage(why.to_owned()).into());
        }
        let _ = write!(std::io::stderr(), "To confirm, type {word:?}: ");
        let mut line = String::new();
        stdin.lock().read_line(&mut line).context("reading the confirmation")?;
        if line.trim() == word {
            return Ok(());
        }
        Err(CommandFailure::Usage("nothing was done: not confirmed".to_owned()).into())
    }

    /// Asks until the answer is yes or no. `--yes` answers it too. Call it after [`Self::ask`],
    /// which needs a terminal.
    pub(crate) fn ask_yes_or_no(self, question: &str) -> Result<bool> {
        while self.is_interactive() {
            let _ = write!(std::io::stderr(), "{question} Type \"yes\" or \"no\": ");
            let mut line = String::new();
            if std::io::stdin().lock().read_line(&mut line).context("reading the answer")? == 0 {
                return Err(CommandFailure::Usage("nothing was done: no answer".to_owned()).into());
            }
            if let answer @ ("yes" | "no") = line.trim() {
                return Ok(answer == "yes");
            }
        }
        Ok(true)
    }

    /// Warns of input that is allowed but likely a mistake, and asks whether to save it.
    pub(crate) fn ask_if_doubtful(self, warnings: &[String]) -> Result<()> {
        if warnings.is_empty() {
            return Ok(());
        }
        let lines: Vec<_> = warnings.iter().map(|it| format!("warning: {it}")).collect();
        self.ask(&lines.join("\n"), "yes")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_a_terminal_and_without_yes_nothing_is_done() {
        // Test runners usually provide no terminal; with one this test would wait for input.
        if std::io::stdin().is_terminal() {
            return;
        }
        let refused =
            Confirmation { yes: false }.ask("east returns its tickets", "east").unwrap_err();
        assert_eq!(CommandFailure::exit_code(&refused), 2);
        assert!(Confirmation { yes: true }.ask("east returns its tickets", "east").is_ok());

        let doubts = ["--vat-rate: invoices will have 0.19 % of tax".to_owned()];
        let refused = Confirmation { yes: false }.ask_if_doubtful(&doubts).unwrap_err();
        assert!(refused.to_string().contains("add --yes"), "{refused}");
        assert!(Confirmation { yes: true }.ask_if_doubtful(&doubts).is_ok());
        assert!(Confirmation { yes: false }.ask_if_doubtful(&[]).is_ok());
    }
}
