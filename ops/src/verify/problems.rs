//! Problems found by an audit.

use serde::Serialize;

/// A broken invariant.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct AuditProblem {
    /// Name of the invariant.
    pub invariant: &'static str,
    /// `region/concert`, or `arbiters`, `crowd`, `provider`.
    pub place: String,
    /// The problem, with the numbers that show it.
    pub detail: String,
}

/// Collects problems. Keeps the first few of each invariant and place and counts the others, so
/// that one damaged table does not hide other problems.
#[derive(Debug, Default)]
pub struct ProblemList {
    problems: Vec<AuditProblem>,
    more: Vec<(&'static str, String, u64)>,
}

/// Problems kept per invariant and place.
const KEPT_MAX: usize = 10;

impl ProblemList {
    /// Adds a problem.
    pub fn add(&mut self, invariant: &'static str, place: &str, detail: String) {
        let same =
            |problem: &&AuditProblem| problem.invariant == invariant && problem.place == place;
        if self.problems.iter().filter(same).count() < KEPT_MAX {
            self.problems.push(AuditProblem { invariant, place: place.to_owned(), detail });
            return;
        }
        match self.more.iter_mut().find(|(name, at, _)| *name == invariant && at == place) {
            Some((_, _, count)) => *count += 1,
            None => self.more.push((invariant, place.to_owned(), 1)),
        }
    }

    /// Returns all problems. Those that were only counted become one entry per invariant and place.
    pub fn into_problems(self) -> Vec<AuditProblem> {
        let mut problems = self.problems;
        for (invariant, place, count) in self.more {
            problems.push(AuditProblem { invariant, place, detail: format!("and {count} more") });
        }
        problems
    }
}
