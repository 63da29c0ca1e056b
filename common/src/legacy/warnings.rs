//! Warnings about inputs of release afaddab: one per process and input, whatever `log.filter` says.

use std::collections::BTreeSet;
use std::io::Write as _;

use parking_lot::Mutex;

static WARNED: Mutex<BTreeSet<String>> = Mutex::new(BTreeSet::new());

/// Warns that `old` is now called `new`, once per process and name. The names are kept, so they
/// must not be text from a request.
pub fn warn_renamed(old: &str, new: &str) {
    warn_once(old, &format!("is a name of release afaddab; use `{new}`"));
}

/// Logs the warning. Writes it to standard error if logging has not started or would drop it.
pub(super) fn warn_once(old: &str, advice: &str) {
    if !WARNED.lock().insert(old.to_owned()) {
        return;
    }

    let warning = format!("`{old}` {advice}");
    if tracing::event_enabled!(tracing::Level::WARN) {
        tracing::warn!(warning, "legacy.input_used");
    } else {
        // A closed standard error must not end the program.
        let _ = writeln!(std::io::stderr(), "warning: {warning}");
    }
}

pub(super) fn has_warned(old: &str) -> bool {
    WARNED.lock().contains(old)
}
