//! Fail points: places in the code where a test ends the process as `SIGKILL` would, without
//! destructors and flushes.
//!
//! `BOXOFFICE_NODE_CRASH_AT="name"` aborts the region node when it reaches that fail point,
//! `"name:3"` at the third time. Without the variable a fail point does nothing.

use std::sync::atomic::{AtomicU64, Ordering};

use crate::config::ConfigError;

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
