//! `ops draw export`: prints the public file of the first region that has one.

use super::source::{DrawSelection, DrawSource, ask_all};
use crate::{CommandContext, output};
use anyhow::{Context as _, Result, ensure};
use serde_json::json;
use std::io::{ErrorKind, Write as _};

/// Runs the command.
pub(super) async fn run(context: &CommandContext, selection: &DrawSelection) -> Result<()> {
    let sources = selection.sources(context)?;
    let asked = ask_all(&sources, DrawSource::file).await?;
    let (source, file) = &asked.answers[0];
    let is_text = file.iter().all(|byte| matches!(byte, b'\n' | b' '..=b'~'));
    ensure!(is_text && file.starts_with(b"boxoffice-draw-"), "{source} sent no file of a draw");

    let others = asked.answers.iter().filter(|(_, other)| other != file);
    let differing: Vec<&str> = others.map(|(label, _)| *label).collect();
    if !differing.is_empty() {
        output::note(format_args!(
            "warning: this is the file of {source}, and it differs from that of {}. \
             `cargo ops draw show {}` names the lists that each region lacked",
            differing.join(", "),
            selection.name
        ));
    }

    if context.json {
        return output::json(&json!({
            "draw": selection.name,
            "source": source,
            "differing": differing,
            "left_out": asked.left_out,
            "file": String::from_utf8_lossy(file),
        }));
    }
    // Unlike a closed pipe, a full disk would leave a damaged file behind.
    match std::io::stdout().write_all(file).and_then(|()| std::io::stdout().flush()) {
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(()),
        written => written.context("writing the file"),
    }
}
