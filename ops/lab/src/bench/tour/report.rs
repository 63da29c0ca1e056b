//! Collects the results of a tour, and the steps that failed.

use super::command::CommandRun;
use super::figures::{KindUsage, SaleFigures};
use super::usage::GENERATOR;
use crate::bench::report::{BenchLimit, BenchResult, table};
use anyhow::{Result, ensure};
use cluster::output;

/// A sold-out tour may keep single seats that fit no waiting party.
const SOLD_MIN_PERCENT: f64 = 99.9;

#[derive(Default)]
pub(super) struct TourReport {
    is_json: bool,
    /// Whether its tables go to standard error.
    is_note: bool,
    results: Vec<BenchResult>,
    printed: usize,
    failures: Vec<String>,
}

impl TourReport {
    pub(super) fn new(is_json: bool) -> Self {
        Self { is_json, ..Self::default() }
    }

    pub(super) fn as_notes() -> Self {
        Self { is_note: true, ..Self::default() }
    }

    /// Prints JSON at once, so that an interrupted run keeps its results.
    pub(super) fn push(&mut self, result: BenchResult) {
        if self.is_json
            && let Ok(line) = serde_json::to_string(&result)
        {
            output::line(line);
        }
        self.results.push(result);
    }

    pub(super) fn add(&mut self, name: impl Into<String>, value: f64, unit: &'static str) {
        self.push(BenchResult::without_baseline("tour", name, value, unit));
    }

    /// Adds the time and the memory of a command that has handled this many tickets.
    pub(super) fn add_command(&mut self, name: &str, run: &CommandRun, tickets: u64) {
        let time_s = run.time.as_secs_f64();
        self.add(name, time_s, "s");
        self.add(format!("{name}, per ticket"), time_s * 1e6 / tickets.max(1) as f64, "µs");
        self.add(format!("{name}, memory"), run.memory_bytes as f64 / 1e6, "MB");
    }

    pub(super) fn add_sale(&mut self, sale: &SaleFigures) {
        self.add("last ticket sold", sale.sold_out_s, "s");
        self.add("all work done", sale.ended_s, "s");
        let percent = 100.0 * sale.tickets as f64 / sale.seats as f64;
        let share = BenchResult::without_baseline("tour", "share of the seats sold", percent, "%");
        self.push(share.with_limit(BenchLimit::AtLeast(SOLD_MIN_PERCENT)));
        for (name, count, unit) in [
            ("processors", sale.processors as u64, "cores"),
            ("dates", sale.dates, "dates"),
            ("seats", sale.seats, "seats"),
            ("sold", sale.tickets, "tickets"),
            ("people", sale.people, "people"),
            ("accepted joins", sale.joins, "joins"),
            ("paid orders", sale.orders, "orders"),
            ("waiting lists", sale.listed, "entries"),
            ("mails", sale.mails, "mails"),
            ("requests", sale.requests, "requests"),
        ] {
            self.add(name, count as f64, unit);
        }

        let servers = || sale.usage.iter().filter(|usage| usage.kind != GENERATOR);
        let all = KindUsage {
            kind: "all servers",
            time: servers().map(|usage| usage.time).sum(),
            memory_bytes: servers().map(|usage| usage.memory_bytes).sum(),
        };
        let tickets = sale.tickets.max(1) as f64;
        for KindUsage { kind, time, memory_bytes } in sale.usage.iter().copied().chain([all]) {
            let time_us = time.as_secs_f64() * 1e6;
            self.add(format!("processor time per ticket, {kind}"), time_us / tickets, "µs");
            self.add(format!("peak memory, {kind}"), memory_bytes as f64 / 1e6, "MB");
        }
        self.add("peak memory per ticket, all servers", all.memory_bytes as f64 / tickets, "bytes");
    }

    /// Prints and records the error of a step, if any.
    pub(super) fn check<T>(&mut self, step: &str, result: Result<T>) -> Option<T> {
        if let Err(error) = &result {
            output::note(format_args!("✗ {step}: {error:#}"));
            self.failures.push(step.to_owned());
        }
        result.ok()
    }

    /// Prints a table of the results that were added since the last call.
    pub(super) fn print(&mut self) {
        if self.is_note {
            output::note(table(&self.results[self.printed..]));
        } else if !self.is_json {
            output::line(table(&self.results[self.printed..]));
        }
        self.printed = self.results.len();
    }

    /// Returns all results, unless a step has failed.
    pub(super) fn finish(self) -> Result<Vec<BenchResult>> {
        ensure!(self.failures.is_empty(), "failed, see above: {}", self.failures.join("; "));
        Ok(self.results)
    }
}
