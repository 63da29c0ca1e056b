//! Processor time of a whole bench: of this process and of all servers that it has started. Unlike
//! a speed, it hardly depends on what else runs on the machine.

use anyhow::{Context as _, Result};
use std::collections::HashMap;
use std::time::Duration;

/// Unit of the times in `/proc`. Linux has it on all platforms of this program.
const TICK: Duration = Duration::from_millis(10);

/// Processor time of this process and its descendants since they began, including those that have
/// ended.
pub fn processor_time() -> Result<Duration> {
    processor_time_of(std::process::id())
}

/// Like [`processor_time`], for another process.
pub fn processor_time_of(root: u32) -> Result<Duration> {
    let mut processes = HashMap::new();
    for process in std::fs::read_dir("/proc").context("listing processes")? {
        let Ok(id) = process?.file_name().to_string_lossy().parse::<u32>() else { continue };
        // The process may have ended since the listing.
        let Ok(stat) = std::fs::read_to_string(format!("/proc/{id}/stat")) else { continue };
        processes.insert(id, parse_stat(&stat).context("reading /proc")?);
    }
    let is_ours = |mut id: u32| {
        while id != root {
            match processes.get(&id) {
                Some((parent, _)) => id = *parent,
                None => return false,
            }
        }
        true
    };
    let ticks: u32 = processes.iter().filter(|(id, _)| is_ours(**id)).map(|(_, (_, t))| t).sum();
    Ok(TICK * ticks)
}

/// Parent and used ticks of a process, with those of its ended children (proc_pid_stat(5)).
fn parse_stat(stat: &str) -> Option<(u32, u32)> {
    // The name in parentheses may contain anything.
    let (_, rest) = stat.rsplit_once(')')?;
    let fields: Vec<&str> = rest.split_whitespace().collect();
    let ticks = fields.get(11..15)?.iter().map(|ticks| ticks.parse::<u32>().ok());
    Some((fields.get(1)?.parse().ok()?, ticks.sum::<Option<u32>>()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_process_counts_with_its_ended_children() {
        let stat = "71 (a) b) S 70 71 71 0 -1 4194560 1 2 3 4 10 20 300 4000 20 0 1 0 99";
        assert_eq!(parse_stat(stat), Some((70, 4_330)));
        assert_eq!(parse_stat("71 (sh) S"), None);
    }

    #[test]
    fn work_of_a_child_is_counted() {
        let before = processor_time().unwrap();
        let work = "i=0; while [ $i -lt 200000 ]; do i=$((i+1)); done";
        assert!(std::process::Command::new("sh").args(["-c", work]).status().unwrap().success());
        assert!(processor_time().unwrap() > before);
    }
}
