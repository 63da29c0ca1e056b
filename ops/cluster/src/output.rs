//! Output of the commands: results on standard output (one JSON document with `--json`), messages
//! on standard error.

use crate::CommandContext;
use arbiter_api::{CommandReply, ReplyMeta};
use comfy_table::{Cell, CellAlignment, ContentArrangement, Row, Table, presets};
use common::program_name;
use indicatif::{ProgressBar, ProgressStyle};
use region_api::Timestamp;
use serde::Serialize;
use std::io::Write as _;
use std::time::Duration;

/// Prints one line of the result.
pub fn line(text: impl std::fmt::Display) {
    // Standard output may be closed (`| head`). That is no error.
    let _ = writeln!(std::io::stdout(), "{text}");
}

/// Prints a result as one line of JSON.
pub fn json(value: &impl Serialize) -> anyhow::Result<()> {
    line(serde_json::to_string(value)?);
    Ok(())
}

/// Prints a line of the result that advises a command, see [`program_name::in_message`].
pub fn advice(text: impl std::fmt::Display) {
    line(program_name::in_message(text));
}

/// Prints a message for the user on standard error. Its commands name the running program.
pub fn note(text: impl std::fmt::Display) {
    let _ = writeln!(std::io::stderr(), "{}", program_name::in_message(text));
}

/// Returns the name of a state in the HTTP interface.
pub fn state_text(state: impl Serialize) -> String {
    serde_json::to_value(state)
        .ok()
        .and_then(|value| value.as_str().map(str::to_owned))
        .unwrap_or_default()
}

/// Creates a table with these headings.
pub fn table(headings: &[&str]) -> TextTable {
    let mut table = Table::new();
    table.load_style(presets::NOTHING).set_content_arrangement(ContentArrangement::Disabled);
    table.set_header(headings.iter().map(|heading| heading.to_uppercase()));
    TextTable(table)
}

/// A table without borders: headings in capitals, numeric columns aligned to the right.
#[derive(Debug, Clone)]
pub struct TextTable(Table);

impl TextTable {
    pub fn add_row(&mut self, cells: impl Into<Row>) {
        self.0.add_row(cells);
    }

    /// Returns whether the table has no rows.
    pub fn is_empty(&self) -> bool {
        self.0.row_count() == 0
    }

    /// Returns whether every cell of a column is a number, a dash or empty.
    fn is_numeric(&self, column: usize) -> bool {
        let mut cells =
            self.0.row_iter().filter_map(|row| row.cell_iter().nth(column)).map(Cell::content);
        !self.is_empty()
            && cells.all(|text| {
                text == "-"
                    || text.trim_start_matches('-').parse::<f64>().is_ok()
                    || text.is_empty()
            })
    }
}

impl std::fmt::Display for TextTable {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let mut table = self.0.clone();
        let last = table.column_count().saturating_sub(1);
        for (number, column) in table.column_iter_mut().enumerate() {
            column.set_padding((0, if number == last { 0 } else { 3 }));
            if self.is_numeric(number) {
                column.set_cell_alignment(CellAlignment::Right);
            }
        }
        f.write_str(&table.trim_fmt())
    }
}

/// Describes which arbiter answered, at which term and log index, and how old its answer is.
pub fn reply_source(meta: &ReplyMeta) -> String {
    format!(
        "arbiter {}, term {}, index {}, {} old",
        meta.node,
        meta.term,
        meta.index,
        age(meta.as_of)
    )
}

/// Formats the time since `at`, by the local clock.
pub fn age(at: Timestamp) -> String {
    match crate::clock::now().ms().saturating_sub(at.ms()) {
        ms if ms < 1_000 => format!("{ms} ms"),
        ms if ms < 120_000 => format!("{:.1} s", ms as f64 / 1e3),
        ms => format!("{} min", ms / 60_000),
    }
}

/// Prints the result of a command that the arbiters executed.
pub fn print_command_reply(context: &CommandContext, reply: &CommandReply) -> anyhow::Result<()> {
    if context.json {
        return json(reply);
    }
    let mark = if reply.changed { "✓" } else { "·" };
    line(format_args!("{mark} {} ({})", reply.said, reply_source(&reply.meta)));
    Ok(())
}

/// A spinner for one step of a command. End it with `done` or `failed`.
#[derive(Debug)]
pub struct ProgressStep {
    bar: ProgressBar,
    what: String,
}

impl ProgressStep {
    /// Starts the spinner.
    pub fn begin(what: impl Into<String>) -> Self {
        let (bar, what) = (ProgressBar::new_spinner(), what.into());
        bar.set_style(
            ProgressStyle::with_template("  {spinner} {msg} {elapsed:.dim}")
                .unwrap_or_else(|_| ProgressStyle::default_spinner()),
        );
        bar.set_message(what.clone());
        bar.enable_steady_tick(Duration::from_millis(120));
        Self { bar, what }
    }

    /// Shows how far the step has come.
    pub fn show(&self, progress: impl std::fmt::Display) {
        self.bar.set_message(format!("{} {progress}", self.what));
    }

    /// Marks the step as done and prints its result.
    pub fn done(self, result: impl std::fmt::Display) {
        self.bar.finish_and_clear();
        note(format_args!("  ✓ {} {result}", self.what));
    }

    /// Marks the step as failed.
    pub fn failed(self) {
        self.bar.finish_and_clear();
        note(format_args!("  ✗ {}", self.what));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_listing_has_plain_aligned_columns() {
        let mut listing = table(&["region", "sold", "state"]);
        listing.add_row(["east", "120", "ready"]);
        listing.add_row(["south-east", "7", "draining"]);
        expect_test::expect![[r#"
            REGION       SOLD   STATE
            east          120   ready
            south-east      7   draining"#]]
        .assert_eq(&listing.to_string());
    }
}
