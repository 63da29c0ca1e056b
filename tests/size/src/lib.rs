//! The size of a test that has two forms: small in `cargo ops test`, full with `--long`.
//!
//! A crate without dependencies, so that the tests of pure crates can use it.

/// Returns `full` under `cargo ops test --long`, and `small` otherwise. The calling test must be in
/// the filter of the profile `long` in `.config/nextest.toml`.
pub fn small_or_full<T>(small: T, full: T) -> T {
    if std::env::var("NEXTEST_PROFILE").is_ok_and(|name| name == "long") { full } else { small }
}
