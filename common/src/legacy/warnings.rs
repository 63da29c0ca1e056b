//! Warnings about inputs of release afaddab: one per process and input, whatever `log.filter` says.

use std::collections::BTreeSet;
use std::io::Write as _;

use parking_lot::Mutex;

static WARNED: Mutex<BTreeSet<String>> = Mutex::new(BTreeSet::new());
/// Warnings that wait for logging to start. `None` while warnings are written at once.
static DEFERRED: Mutex<Option<Vec<String>>> = Mutex::new(None);

/// Keeps warnings until logging starts, so that a JSON log has no plain lines. If logging never
/// starts, they are written when this value is dropped.
#[derive(Debug)]
#[must_use]
pub struct DeferredWarnings(());

impl DeferredWarnings {
    /// Call this before the configuration is read.
    pub fn begin() -> Self {
        *DEFERRED.lock() = Some(Vec::new());
        Self(())
    }
}

impl Drop for DeferredWarnings {
    fn drop(&mut self) {
        write_deferred_warnings();
    }
}

/// Writes the waiting warnings. Later ones are written at once.
pub(crate) fn write_deferred_warnings() {
    let waiting = DEFERRED.lock().take();
    for warning in waiting.unwrap_or_default() {
        write_warning(&warning);
    }
}

/// Warns that `old` is now called `new`, once per process and name. The names are kept, so they
/// must not be text from a request.
pub fn warn_renamed(old: &str, new: &str) {
    warn_once(old, &format!("is a name of release afaddab; use `{new}`"));
}

pub(super) fn warn_once(old: &str, advice: &str) {
    if !WARNED.lock().insert(old.to_owned()) {
        return;
    }

    let warning = format!("`{old}` {advice}");
    match DEFERRED.lock().as_mut() {
        Some(waiting) => waiting.push(warning),
        None => write_warning(&warning),
    }
}

/// Logs the warning, or writes a plain line in a program without logging.
fn write_warning(warning: &str) {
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
