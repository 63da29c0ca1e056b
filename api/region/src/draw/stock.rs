//! What a tier has left during a draw.

use super::{ListEntry, TermsPool};

/// Where the adjacent seats of a party begin.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RunPosition {
    /// Index in [`TermsPool::runs`].
    pub run: usize,
    /// Seats of that run before the party's.
    pub offset: u32,
}

pub(super) struct PoolRest<'a> {
    pub(super) tickets: u64,
    lengths: &'a [u32],
    /// Free seats of each run.
    free: Vec<u32>,
    /// By quantity: no earlier run fits. Runs only shrink, so no search passes one twice.
    searched: Vec<usize>,
}

impl<'a> PoolRest<'a> {
    pub(super) fn new(TermsPool { total, runs, .. }: &'a TermsPool) -> Self {
        Self { tickets: *total, lengths: runs, free: runs.clone(), searched: Vec::new() }
    }

    /// Takes the most tickets that the entry accepts, from the first run that has so many.
    pub(super) fn take(&mut self, entry: &ListEntry) -> Option<(u16, Option<RunPosition>)> {
        let most = u16::try_from(self.tickets).unwrap_or(u16::MAX).min(entry.quantity);
        let (tickets, position) = (entry.least..=most).rev().find_map(|tickets| {
            let has_seats = !self.lengths.is_empty();
            Some((tickets, if has_seats { Some(self.take_seats(tickets)?) } else { None }))
        })?;
        self.tickets -= u64::from(tickets);
        Some((tickets, position))
    }

    fn take_seats(&mut self, quantity: u16) -> Option<RunPosition> {
        let (index, seats) = (usize::from(quantity), u32::from(quantity));
        self.searched.resize(self.searched.len().max(index + 1), 0);
        let from = self.searched[index];
        let run = from + self.free[from..].iter().take_while(|free| **free < seats).count();
        self.searched[index] = run;

        let offset = self.lengths.get(run)? - self.free[run];
        self.free[run] -= seats;
        Some(RunPosition { run, offset })
    }
}
