//! Processor time and peak memory of a sale, by kind of process.

use super::figures::KindUsage;
use crate::bench::processor_time::{own_processor_time, usage_of};
use anyhow::Result;
use local::TestCluster;
use std::time::Duration;

/// The bench's own process: buyers, payment provider, mail server and simulated network.
pub(super) const GENERATOR: &str = "generator";

/// All servers of one kind.
struct MeteredServers {
    pids: Vec<u32>,
    /// Processor time of these processes at the last reading.
    read_time: Duration,
    usage: KindUsage,
}

/// Sums up the usage since its start.
pub(super) struct UsageMeter {
    servers: Vec<MeteredServers>,
    own_time_at_start: Duration,
}

impl UsageMeter {
    pub(super) fn start(cluster: &TestCluster) -> Result<Self> {
        let regions = || cluster.regions.iter();
        let kinds: [(&'static str, Vec<i32>); 4] = [
            ("nodes", regions().filter_map(|it| it.node.pid()).collect()),
            ("Redis", regions().filter_map(|it| Some(it.redis.record()?.pid())).collect()),
            ("PostgreSQL", regions().filter_map(|it| Some(it.postgres.record()?.pid())).collect()),
            ("arbiters", cluster.arbiters.iter().filter_map(|it| it.pid()).collect()),
        ];
        let mut servers = Vec::new();
        for (kind, pids) in kinds {
            let pids: Vec<u32> = pids.into_iter().map(i32::cast_unsigned).collect();
            let usage = KindUsage { kind, time: Duration::ZERO, memory_bytes: 0 };
            servers.push(MeteredServers { read_time: usage_of(&pids)?.time, pids, usage });
        }
        Ok(Self { servers, own_time_at_start: own_processor_time()? })
    }

    /// Returns the usage so far. A server's peak of memory is the highest of all readings.
    pub(super) fn read(&mut self) -> Result<Vec<KindUsage>> {
        let mut kinds = Vec::new();
        for MeteredServers { pids, read_time, usage } in &mut self.servers {
            let now = usage_of(pids)?;
            usage.time += now.time.saturating_sub(*read_time);
            usage.memory_bytes = usage.memory_bytes.max(now.memory_bytes);
            *read_time = now.time;
            kinds.push(*usage);
        }
        kinds.push(KindUsage {
            kind: GENERATOR,
            time: own_processor_time()?.saturating_sub(self.own_time_at_start),
            memory_bytes: read_peak_memory_bytes(std::process::id()).unwrap_or(0),
        });
        Ok(kinds)
    }

    /// Follows a restart. The old process counts up to the last reading.
    pub(super) fn replace(&mut self, old: i32, new: i32) -> Result<()> {
        for MeteredServers { pids, read_time, .. } in &mut self.servers {
            if let Some(at) = pids.iter().position(|pid| *pid == old.cast_unsigned()) {
                pids[at] = new.cast_unsigned();
                *read_time = usage_of(pids)?.time;
            }
        }
        Ok(())
    }
}

/// The largest resident set of a process so far; `None` once it has ended.
pub(super) fn read_peak_memory_bytes(pid: u32) -> Option<u64> {
    let status = std::fs::read_to_string(format!("/proc/{pid}/status")).ok()?;
    let size_kib = status.split_once("VmHWM:")?.1.split_whitespace().next()?;
    Some(1024 * size_kib.parse::<u64>().ok()?)
}
