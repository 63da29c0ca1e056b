//! Fail points: places in the code where a test ends the process as `SIGKILL` would, without
//! destructors and flushes.
//!
//! `BOXOFFICE_NODE_CRASH_AT="name"` aborts the region node when it reaches that fail point,
//! `"name:3"` at the third time. Without the variable a fail point does nothing.
//!
//! `BOXOFFICE_NODE_SWITCH_OFF="name,name"` switches off safeguards, for the sabotage of a drill.
//! No configuration file can set either variable, and servers outside a test setup refuse to start
//! with one.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicU64, Ordering};

use crate::config::ConfigError;

static SWITCHED_OFF: OnceLock<Vec<String>> = OnceLock::new();

/// Whether the sabotage of a drill has switched off this safeguard.
pub fn is_switched_off(safeguard: &str) -> bool {
    SWITCHED_OFF.get().is_some_and(|names| names.iter().any(|name| name == safeguard))
}

/// Switches off the safeguards that the environment names, out of the `known` ones. Fails if it
/// names any outside a test setup.
pub fn switch_off_from_environment(
    env_prefix: &str,
    known: &[&str],
    is_test_setup: bool,
) -> Result<(), ConfigError> {
    let origin = format!("{env_prefix}SWITCH_OFF");
    let Ok(text) = std::env::var(&origin) else { return Ok(()) };
    let names = parse_safeguards(&text, known, is_test_setup).map_err(|problem| ConfigError {
        key: "switch_off".to_owned(),
        origin,
        problem,
    })?;

    tracing::warn!(safeguards = text, "fail_point.safeguards_switched_off");
    SWITCHED_OFF.get_or_init(|| names);
    Ok(())
}

fn parse_safeguards(
    text: &str,
    known: &[&str],
    is_test_setup: bool,
) -> Result<Vec<String>, String> {
    if !is_test_setup {
        return Err("only drills switch off safeguards, on servers that listen on loopback and \
                    take no real money; remove the variable"
            .to_owned());
    }
    match text.split(',').find(|name| !known.contains(name)) {
        Some(unknown) => Err(format!("there is no safeguard {unknown:?}")),
        None => Ok(text.split(',').map(str::to_owned).collect()),
    }
}

/// Arms the fail point that the environment names, out of those that the program has. Returns
/// whether it names one.
pub fn arm_from_environment(env_prefix: &str, names: &[&str]) -> Result<bool, ConfigError> {
    let variable = format!("{env_prefix}CRASH_AT");
    let Ok(text) = std::env::var(&variable) else { return Ok(false) };
    tracing::warn!(fail_point = text, "fail_point.armed");
    let armed = arm(&text, names).map(|()| true);
    armed.map_err(|problem| ConfigError { key: "crash_at".to_owned(), origin: variable, problem })
}

fn arm(text: &str, names: &[&str]) -> Result<(), String> {
    let (name, nth) = text.split_once(':').unwrap_or((text, "1"));
    if !names.contains(&name) {
        return Err(format!("there is no fail point {name:?}"));
    }
    let nth = nth.parse::<u64>().ok().filter(|nth| *nth >= 1);
    let nth = nth.ok_or_else(|| "after the colon comes a number from 1".to_owned())?;
    let (visits, fail_point) = (AtomicU64::new(0), name.to_owned());
    fail::cfg_callback(name, move || {
        if visits.fetch_add(1, Ordering::SeqCst) + 1 == nth {
            tracing::error!(fail_point, "fail_point.abort");
            std::process::abort();
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_known_safeguards_are_switched_off_and_only_in_a_test_setup() {
        let known = ["store.sync", "store.lock"];
        assert_eq!(parse_safeguards("store.sync,store.lock", &known, true).unwrap(), known);
        assert!(parse_safeguards("store.sync", &known, false).is_err());
        for bad in ["", "1", "store", "store.sync,"] {
            assert!(parse_safeguards(bad, &known, true).is_err(), "{bad}");
        }
        assert!(!is_switched_off("store.sync"));
    }

    #[test]
    fn only_known_fail_points_and_counts_are_armed() {
        let names = ["store.before_sync"];
        for good in ["store.before_sync", "store.before_sync:3"] {
            assert_eq!(arm(good, &names), Ok(()));
        }
        for bad in [
            "",
            "store.nowhere",
            "store.before_sync:",
            "store.before_sync:0",
            "store.before_sync:x",
        ] {
            assert!(arm(bad, &names).is_err(), "{bad}");
        }
    }
}
