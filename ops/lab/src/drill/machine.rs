//! The length of each phase of a drill, and the processor time that the machine had left in it.

use super::processor_ticks::ProcessorTicks;
use cluster::output;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::time::Instant;

/// With no more idle time than this, the processors are full.
const FULL_IDLE_MAX_PERCENT: u64 = 5;
/// Full processors delay the servers only if tasks wait for them, for this share of the time.
const FULL_PRESSURE_MIN_PERCENT: u64 = 50;
/// A host that takes this share from a virtual machine delays it even beside idle time.
const STOLEN_MIN_PERCENT: u64 = 10;

/// The parts of a drill, in their order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum DrillPhase {
    SetUp,
    WarmUp,
    Fault,
    /// Ends when all regions sell again.
    Repair,
    Calm,
    LastBuyers,
    Doors,
    Audit,
    Metrics,
}

impl fmt::Display for DrillPhase {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::SetUp => "set-up",
            Self::WarmUp => "warm-up",
            Self::Fault => "fault",
            Self::Repair => "repair",
            Self::Calm => "calm",
            Self::LastBuyers => "last buyers",
            Self::Doors => "doors",
            Self::Audit => "audit",
            Self::Metrics => "metrics",
        })
    }
}

/// Use of all processors during some time. A share is `None` if the system does not report it.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
pub(super) struct ProcessorLoad {
    pub(super) elapsed_ms: u64,
    pub(super) idle_percent: Option<u64>,
    pub(super) stolen_percent: Option<u64>,
    /// Share of the time in which some task waited for a processor.
    pub(super) pressure_percent: Option<u64>,
}

impl ProcessorLoad {
    pub(super) fn is_full(&self) -> bool {
        self.idle_percent.is_some_and(|idle| idle <= FULL_IDLE_MAX_PERCENT)
            && self.pressure_percent.is_none_or(|pressure| pressure >= FULL_PRESSURE_MIN_PERCENT)
    }

    pub(super) fn is_stolen(&self) -> bool {
        self.stolen_percent.is_some_and(|stolen| stolen >= STOLEN_MIN_PERCENT)
    }
}

/// Measures a [`ProcessorLoad`] from its start.
pub(super) struct ProcessorMeter {
    begun: Instant,
    ticks: Option<ProcessorTicks>,
    waited_us: Option<u64>,
}

impl ProcessorMeter {
    pub(super) fn start() -> Self {
        let pressure = std::fs::read_to_string("/proc/pressure/cpu").unwrap_or_default();
        let waited_us = parse_waited_us(&pressure);
        Self { begun: Instant::now(), ticks: ProcessorTicks::read(), waited_us }
    }

    pub(super) fn read(&self) -> ProcessorLoad {
        let (now, elapsed_ms) = (Self::start(), self.begun.elapsed().as_millis() as u64);
        let (ticks, waited_us) = (now.ticks.zip(self.ticks), now.waited_us.zip(self.waited_us));
        ProcessorLoad {
            elapsed_ms,
            idle_percent: ticks.and_then(|(now, before)| now.idle_percent_since(before)),
            stolen_percent: ticks.and_then(|(now, before)| now.stolen_percent_since(before)),
            pressure_percent: waited_us
                .and_then(|(now, before)| now.saturating_sub(before).checked_div(10 * elapsed_ms)),
        }
    }
}

fn parse_waited_us(pressure: &str) -> Option<u64> {
    pressure.strip_prefix("some ")?.lines().next()?.rsplit_once("total=")?.1.parse().ok()
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct MeasuredPhase {
    pub(super) phase: DrillPhase,
    pub(super) load: ProcessorLoad,
}

impl fmt::Display for MeasuredPhase {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { phase, load } = self;
        write!(f, "Phase {phase}: {:.1} s", load.elapsed_ms as f64 / 1e3)?;
        for (name, percent) in [
            ("idle", load.idle_percent),
            ("stolen", load.stolen_percent),
            ("pressure", load.pressure_percent),
        ] {
            if let Some(percent) = percent {
                write!(f, ", {name} {percent} %")?;
            }
        }
        Ok(())
    }
}

/// The machine on which a drill ran.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct MachineRecord {
    pub(super) processor: String,
    pub(super) phases: Vec<MeasuredPhase>,
    /// The warm-up found no rate of buyers that the machine serves with time to spare.
    pub(super) was_slow_before_fault: bool,
}

impl MachineRecord {
    /// Lines for a report; none for a record without phases.
    pub(super) fn lines(&self) -> Vec<String> {
        let processor = self.phases.first().map(|_| format!("Processor: {}", self.processor));
        processor.into_iter().chain(self.phases.iter().map(ToString::to_string)).collect()
    }
}

/// Measures one phase after the other, beginning with the set-up.
pub(super) struct PhaseClock {
    ended: Vec<MeasuredPhase>,
    pub(super) phase: DrillPhase,
    meter: ProcessorMeter,
    /// See [`MachineRecord::was_slow_before_fault`].
    pub(super) was_slow_before_fault: bool,
}

impl PhaseClock {
    pub(super) fn start() -> Self {
        Self {
            ended: Vec::new(),
            phase: DrillPhase::SetUp,
            meter: ProcessorMeter::start(),
            was_slow_before_fault: false,
        }
    }

    /// Ends the current phase, and prints it as progress.
    pub(super) fn begin(&mut self, next: DrillPhase) {
        let ended = self.measure();
        output::note(&ended);
        self.ended.push(ended);
        (self.phase, self.meter) = (next, ProcessorMeter::start());
    }

    /// All phases until now.
    pub(super) fn record(&self) -> MachineRecord {
        let phases = self.ended.iter().cloned().chain([self.measure()]).collect();
        let was_slow_before_fault = self.was_slow_before_fault;
        MachineRecord { processor: describe_processor(), phases, was_slow_before_fault }
    }

    fn measure(&self) -> MeasuredPhase {
        MeasuredPhase { phase: self.phase, load: self.meter.read() }
    }
}

/// Number and model of the cores that this program may use.
pub(super) fn describe_processor() -> String {
    let info = std::fs::read_to_string("/proc/cpuinfo").unwrap_or_default();
    let model = info.lines().find_map(|line| line.strip_prefix("model name")?.split_once(':'));
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    format!("{cores} × {}", model.map_or(std::env::consts::ARCH, |(_, name)| name.trim()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pressure_is_the_time_in_which_some_task_waited() {
        let pressure = "some avg10=65.83 avg60=50.67 total=63887071\nfull avg10=0.00 total=0\n";
        assert_eq!((parse_waited_us(pressure), parse_waited_us("")), (Some(63_887_071), None));
    }
}
