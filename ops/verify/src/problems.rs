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

impl AuditProblem {
    /// Whether its check compares sources that are read at different times, so that a correct sale
    /// can cause it for a moment.
    pub(crate) fn is_suspect(&self) -> bool {
        match self.invariant {
            "invariant_provider" | "invariant_accepted" | "invariant_nothing_stranded" => true,
            // A refunded seat may be sold again in a region that is read later.
            "invariant_seat_sold_once" => true,
            // An heir learns of a write-off after the arbiters.
            "invariant_sold_tickets_known" => true,
            // Over all regions, the place is a concert alone.
            "invariant_limits" | "invariant_one_place" => !self.place.contains('/'),
            _ => false,
        }
    }
}

/// Collects problems. Keeps the first few of each invariant and place and counts the others, so
/// that one damaged table does not hide other problems.
#[derive(Debug, Default)]
pub struct ProblemList {
    problems: Vec<AuditProblem>,
    /// Complete until the end, because passing ones must not displace a lasting one.
    pub(crate) suspects: Vec<AuditProblem>,
    more: Vec<(&'static str, String, u64)>,
}

/// Problems kept per invariant and place.
const KEPT_MAX: usize = 10;

impl ProblemList {
    pub fn add(&mut self, invariant: &'static str, place: &str, detail: String) {
        let problem = AuditProblem { invariant, place: place.to_owned(), detail };
        if problem.is_suspect() {
            self.suspects.push(problem);
        } else {
            self.keep_or_count(problem);
        }
    }

    fn keep_or_count(&mut self, new: AuditProblem) {
        let (invariant, place) = (new.invariant, new.place.as_str());
        let same =
            |problem: &&AuditProblem| problem.invariant == invariant && problem.place == place;
        if self.problems.iter().filter(same).count() < KEPT_MAX {
            self.problems.push(new);
            return;
        }
        match self.more.iter_mut().find(|(name, at, _)| *name == invariant && at == place) {
            Some((_, _, count)) => *count += 1,
            None => self.more.push((invariant, place.to_owned(), 1)),
        }
    }

    /// Returns all problems. Those that were only counted become one entry per invariant and place.
    pub fn into_problems(mut self) -> Vec<AuditProblem> {
        for suspect in std::mem::take(&mut self.suspects) {
            self.keep_or_count(suspect);
        }
        let mut problems = self.problems;
        for (invariant, place, count) in self.more {
            problems.push(AuditProblem { invariant, place, detail: format!("and {count} more") });
        }
        problems
    }
}
