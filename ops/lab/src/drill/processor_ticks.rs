//! The machine's counters of processor time.

/// Time of all processors since the machine started.
#[derive(Debug, Clone, Copy)]
pub(super) struct ProcessorTicks {
    idle: u64,
    /// Time that the host of a virtual machine gave to others.
    stolen: u64,
    all: u64,
}

impl ProcessorTicks {
    pub(super) fn read() -> Option<Self> {
        Self::parse(&std::fs::read_to_string("/proc/stat").ok()?)
    }

    /// See proc_stat(5). Waiting for a disk counts as idle. The columns after the eighth are
    /// contained in the first two.
    fn parse(stat: &str) -> Option<Self> {
        let columns = stat.strip_prefix("cpu ")?.split_whitespace().take(8);
        let ticks: Vec<u64> = columns.map(|column| column.parse().ok()).collect::<Option<_>>()?;
        let (idle, stolen) = (ticks.get(3..5)?.iter().sum(), *ticks.get(7)?);
        Some(Self { idle, stolen, all: ticks.iter().sum() })
    }

    pub(super) fn stolen_percent_since(self, before: Self) -> Option<u64> {
        let stolen = self.stolen.saturating_sub(before.stolen);
        (100 * stolen).checked_div(self.all.saturating_sub(before.all))
    }

    pub(super) fn idle_percent_since(self, before: Self) -> Option<u64> {
        let idle = self.idle.saturating_sub(before.idle);
        (100 * idle).checked_div(self.all.saturating_sub(before.all))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_idle_share_is_that_between_two_readings() {
        let before = ProcessorTicks::parse("cpu  100 0 0 900 0 0 0 0 0 0\ncpu0 1").unwrap();
        let after = ProcessorTicks::parse("cpu  200 20 20 940 10 0 5 5 70 0\ncpu0 1").unwrap();
        assert_eq!(after.idle_percent_since(before), Some(25));
        assert_eq!(after.stolen_percent_since(before), Some(2));
        assert_eq!(after.idle_percent_since(after), None);
        assert!(ProcessorTicks::parse("cpu  1 2").is_none());
    }
}
