//! The text of `--version`. Each `main.rs` passes the commit in, so no library changes with it.

use std::sync::OnceLock;

pub use source_commit::source_commit;

const NUMBER: &str = env!("CARGO_PKG_VERSION");

static TEXT: OnceLock<String> = OnceLock::new();

/// Declares the result of [`source_commit!`]. Call it before the command line is parsed.
pub fn set_commit(commit: Option<&str>) {
    TEXT.get_or_init(|| format!("{NUMBER} ({})", commit.unwrap_or("unknown commit")));
}

/// Number and commit, such as `0.1.2 (e20bb0e)`.
pub fn text() -> &'static str {
    TEXT.get().map_or(NUMBER, String::as_str)
}
