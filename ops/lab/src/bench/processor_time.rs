//! Processor time and memory of a whole bench: of this process and of all servers that it has
//! started. Unlike a speed, they hardly depend on what else runs on the machine.

use anyhow::{Context as _, Result};
use std::collections::{BTreeMap, HashMap};
use std::time::Duration;

/// Unit of the times in `/proc`. Linux has it on all platforms of this program.
const TICK: Duration = Duration::from_millis(10);

/// One process, as `/proc/PID/stat` describes it.
#[derive(Debug, PartialEq, Eq)]
struct ProcessStat {
    program: String,
    parent: u32,
    /// Includes the time of its ended children.
    time: Duration,
    /// Part of `time` that its ended children used.
    children_time: Duration,
}

/// Resources that all processes of one program use.
#[derive(Debug, Clone, Copy, Default)]
pub struct ProgramUsage {
    /// Processor time since they began.
    pub time: Duration,
    /// Proportional set size, without shared memory such as PostgreSQL's buffers.
    pub memory_bytes: u64,
}

/// Processor time of this process and its descendants since they began, including those that have
/// ended.
pub(crate) fn processor_time() -> Result<Duration> {
    processor_time_of(std::process::id())
}

/// Like [`processor_time`], for another process.
pub(crate) fn processor_time_of(root: u32) -> Result<Duration> {
    Ok(process_tree(&[root])?.values().map(|process| process.time).sum())
}

/// Usage of the running descendants of this process, by program.
pub(crate) fn usage_of_descendants() -> Result<BTreeMap<String, ProgramUsage>> {
    let mut programs = BTreeMap::<_, ProgramUsage>::new();
    let own = std::process::id();
    for (id, process) in process_tree(&[own])?.into_iter().filter(|(id, _)| *id != own) {
        let usage = programs.entry(process.program).or_default();
        usage.time += process.time;
        usage.memory_bytes += read_memory_bytes(id);
    }
    Ok(programs)
}

/// Usage of these processes and their descendants. The time is precise enough for measurements of
/// a second.
pub(crate) fn usage_of(roots: &[u32]) -> Result<ProgramUsage> {
    let mut usage = ProgramUsage::default();
    for (id, process) in process_tree(roots)? {
        // Both are lower bounds: ticks are rounded down, and the other omits ended threads.
        usage.time += process.time.max(read_time_of_threads(id) + process.children_time);
        usage.memory_bytes += read_memory_bytes(id);
    }
    Ok(usage)
}

/// Processor time of this process without its children.
pub(crate) fn own_processor_time() -> Result<Duration> {
    let own = parse_stat(&std::fs::read_to_string("/proc/self/stat")?).context("reading /proc")?;
    Ok(own.time.saturating_sub(own.children_time))
}

/// Processor time of the living threads of a process, as the scheduler counts it in nanoseconds.
fn read_time_of_threads(id: u32) -> Duration {
    let threads = std::fs::read_dir(format!("/proc/{id}/task")).into_iter().flatten().flatten();
    let times_ns = threads.filter_map(|thread| {
        let text = std::fs::read_to_string(thread.path().join("schedstat")).ok()?;
        text.split_once(' ')?.0.parse::<u64>().ok()
    });
    Duration::from_nanos(times_ns.sum())
}

fn read_memory_bytes(id: u32) -> u64 {
    // The process may have ended since the listing.
    let sizes = std::fs::read_to_string(format!("/proc/{id}/smaps_rollup")).unwrap_or_default();
    1024 * (size_kib(&sizes, "Pss:") - size_kib(&sizes, "Pss_Shmem:"))
}

fn size_kib(smaps: &str, field: &str) -> u64 {
    let value = smaps.lines().find_map(|line| line.strip_prefix(field)?.split_whitespace().next());
    value.and_then(|value| value.parse().ok()).unwrap_or(0)
}

/// Processes and their descendants, by id.
fn process_tree(roots: &[u32]) -> Result<HashMap<u32, ProcessStat>> {
    let mut processes = HashMap::new();
    for process in std::fs::read_dir("/proc").context("listing processes")? {
        let Ok(id) = process?.file_name().to_string_lossy().parse::<u32>() else { continue };
        // The process may have ended since the listing.
        let Ok(stat) = std::fs::read_to_string(format!("/proc/{id}/stat")) else { continue };
        processes.insert(id, parse_stat(&stat).context("reading /proc")?);
    }
    let parents: HashMap<u32, u32> = processes.iter().map(|(id, one)| (*id, one.parent)).collect();
    processes.retain(|id, _| {
        let mut ancestors = std::iter::successors(Some(id), |id| parents.get(id));
        ancestors.any(|id| roots.contains(id))
    });
    Ok(processes)
}

/// See proc_pid_stat(5).
fn parse_stat(stat: &str) -> Option<ProcessStat> {
    // The name in parentheses may contain anything.
    let (program, rest) = stat.split_once('(')?.1.rsplit_once(')')?;
    let fields: Vec<&str> = rest.split_whitespace().collect();
    let ticks = fields.get(11..15)?.iter().map(|ticks| ticks.parse::<u32>().ok());
    let children_time = TICK * ticks.clone().skip(2).sum::<Option<u32>>()?;
    let time = TICK * ticks.sum::<Option<u32>>()?;
    Some(ProcessStat {
        program: program.to_owned(),
        parent: fields.get(1)?.parse().ok()?,
        time,
        children_time,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_process_counts_with_its_ended_children() {
        let stat = "71 (a) b) S 70 71 71 0 -1 4194560 1 2 3 4 10 20 300 4000 20 0 1 0 99";
        let expected = ProcessStat {
            program: "a) b".into(),
            parent: 70,
            time: TICK * 4_330,
            children_time: TICK * 4_300,
        };
        assert_eq!(parse_stat(stat), Some(expected));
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
