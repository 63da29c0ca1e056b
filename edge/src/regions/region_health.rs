//! Health of one region, damped: several checks in a row decide.
//!
//! Pure. The three thresholds work as gdnsd's `up_thresh`, `ok_thresh` and `down_thresh`.

use crate::limits::FIRST_CHECKS_BAD;

/// Thresholds, in checks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HealthThresholds {
    /// Successful checks in a row until a region that is down counts as up.
    pub up_after: u32,
    /// Failed checks until a region that is up counts as down.
    pub down_after: u32,
    /// Successful checks in a row that reset the count of failed ones.
    pub ok_after: u32,
}

impl HealthThresholds {
    /// Failed checks until a region that was never up counts as down.
    fn first_down_after(self) -> u32 {
        self.down_after.min(FIRST_CHECKS_BAD)
    }
}

/// State between the thresholds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HealthState {
    /// No successful check since the start: counts as up until a third check fails.
    Unknown {
        /// Failed checks.
        bad: u32,
    },
    Up {
        /// Failed checks that still count.
        bad: u32,
        /// Successful checks in a row since the last failed one.
        good: u32,
    },
    Down {
        /// Successful checks in a row.
        good: u32,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RegionHealth {
    damping: HealthThresholds,
    state: HealthState,
}

impl RegionHealth {
    /// Starts without a check.
    pub fn new(damping: HealthThresholds) -> Self {
        let damping = HealthThresholds {
            up_after: damping.up_after.max(1),
            down_after: damping.down_after.max(1),
            ok_after: damping.ok_after.max(1),
        };
        Self { damping, state: HealthState::Unknown { bad: 0 } }
    }

    /// Changes the thresholds and keeps the counts.
    pub(crate) fn set_damping(&mut self, damping: HealthThresholds) {
        let state = self.state;
        *self = Self::new(damping);
        self.state = state;
    }

    /// Counts a check. Returns true if the region went up or down.
    pub fn check(&mut self, ok: bool) -> bool {
        let was_up = self.is_up();
        self.state = match (self.state, ok) {
            (HealthState::Unknown { .. }, true) => HealthState::Up { bad: 0, good: 0 },
            (HealthState::Unknown { bad }, false) if bad + 1 < self.damping.first_down_after() => {
                HealthState::Unknown { bad: bad + 1 }
            }
            (HealthState::Unknown { .. }, false) => HealthState::Down { good: 0 },
            (HealthState::Up { bad: 0, .. }, true) => HealthState::Up { bad: 0, good: 0 },
            (HealthState::Up { bad, good }, true) if good + 1 < self.damping.ok_after => {
                HealthState::Up { bad, good: good + 1 }
            }
            (HealthState::Up { .. }, true) => HealthState::Up { bad: 0, good: 0 },
            (HealthState::Up { bad, .. }, false) if bad + 1 < self.damping.down_after => {
                HealthState::Up { bad: bad + 1, good: 0 }
            }
            (HealthState::Up { .. }, false) => HealthState::Down { good: 0 },
            (HealthState::Down { good }, true) if good + 1 < self.damping.up_after => {
                HealthState::Down { good: good + 1 }
            }
            (HealthState::Down { .. }, true) => HealthState::Up { bad: 0, good: 0 },
            (HealthState::Down { .. }, false) => HealthState::Down { good: 0 },
        };
        self.is_up() != was_up
    }

    /// Current state.
    pub fn state(&self) -> HealthState {
        self.state
    }

    /// Whether buyers may be sent to the region.
    pub fn is_up(&self) -> bool {
        !matches!(self.state, HealthState::Down { .. })
    }

    /// Minimum number of checks until the region can go up or down.
    pub(crate) fn checks_to_change(&self) -> u32 {
        match self.state {
            HealthState::Unknown { bad } => {
                self.damping.first_down_after().saturating_sub(bad).max(1)
            }
            HealthState::Up { bad, .. } => self.damping.down_after.saturating_sub(bad).max(1),
            HealthState::Down { good } => self.damping.up_after.saturating_sub(good).max(1),
        }
    }

    /// The state in words, with the counts.
    pub(crate) fn describe(&self) -> String {
        let HealthThresholds { up_after, down_after, .. } = self.damping;
        match self.state {
            HealthState::Unknown { bad: 0 } => "not checked yet".to_owned(),
            HealthState::Unknown { bad } => {
                format!("not up yet, {bad} of {} bad checks", self.damping.first_down_after())
            }
            HealthState::Up { bad: 0, .. } => "up".to_owned(),
            HealthState::Up { bad, .. } => format!("up, {bad} of {down_after} bad checks"),
            HealthState::Down { good: 0 } => "down".to_owned(),
            HealthState::Down { good } => format!("down, {good} of {up_after} good checks"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const USUAL: HealthThresholds = HealthThresholds { up_after: 20, down_after: 10, ok_after: 10 };

    fn after(checks: &str) -> RegionHealth {
        let mut health = RegionHealth::new(USUAL);
        checks.chars().for_each(|c| {
            health.check(c == '+');
        });
        health
    }

    #[test]
    fn a_region_changes_state_after_the_configured_number_of_checks() {
        assert!(after("--").is_up(), "one bad check after an edge's start says little");
        assert!(!after("---").is_up());
        assert!(
            after(&format!("--+{}", "-".repeat(9))).is_up(),
            "a good one begins the usual count"
        );
        assert!(after(&format!("+{}", "-".repeat(9))).is_up());
        assert!(!after(&format!("+{}", "-".repeat(10))).is_up());
        assert!(!after(&format!("+{}", "-+".repeat(10))).is_up(), "bad ones need not be in a row");
        assert!(
            after(&format!("+{}{}-", "-".repeat(9), "+".repeat(10))).is_up(),
            "ten good ones forget nine bad ones"
        );
        assert!(!after(&format!("---{}", "+".repeat(19))).is_up());
        assert!(after(&format!("---{}", "+".repeat(20))).is_up());
        assert!(!after(&format!("---{}-+", "+".repeat(19))).is_up());
    }

    #[test]
    fn states_between_up_and_down_are_shown() {
        assert_eq!(after("+---").describe(), "up, 3 of 10 bad checks");
        assert_eq!(after("--").describe(), "not up yet, 2 of 3 bad checks");
        assert_eq!(after("---+++++").describe(), "down, 5 of 20 good checks");
        assert_eq!(after("+---").checks_to_change(), 7);
        assert_eq!(after("---+++++").checks_to_change(), 15);
        assert_eq!(after("-").checks_to_change(), 2);
    }

    proptest! {
        /// Answers never outlive a change: the region cannot change earlier than `checks_to_change`
        /// says.
        #[test]
        fn health_never_changes_before_the_predicted_number_of_checks(
            checks in proptest::collection::vec(any::<bool>(), 0..60),
            then: Vec<bool>,
        ) {
            let mut health = RegionHealth::new(USUAL);
            for ok in checks { health.check(ok); }
            let earliest = health.checks_to_change() as usize;
            for (i, ok) in then.into_iter().enumerate() {
                if health.check(ok) {
                    prop_assert!(i + 1 >= earliest, "after {} checks, not {earliest}", i + 1);
                    break;
                }
            }
        }
    }
}
