//! Results of benches: one measurement per line, with the baseline from the same run.

use super::BenchOptions;
use anyhow::{Context as _, Result, bail};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::process::Stdio;
use tokio::process::Command;

/// One measurement.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct BenchResult {
    /// Name of the bench.
    pub bench: &'static str,
    /// Description of the measurement.
    pub name: String,
    /// Median over all rounds.
    pub value: f64,
    /// Unit of `value` and `baseline`.
    pub unit: Cow<'static, str>,
    /// Median of the baseline, measured in the same rounds; `None` without a baseline.
    pub baseline: Option<f64>,
    /// Median of the ratios of single rounds, in which value and baseline meet the same load of the
    /// machine.
    pub ratio: Option<f64>,
    /// Goal for the ratio, or for the value if there is no baseline.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub limit: Option<BenchLimit>,
}

/// A goal of the project.
#[derive(Debug, Clone, Copy, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum BenchLimit {
    /// Less is better.
    AtMost(f64),
    /// More is better.
    AtLeast(f64),
}

impl BenchResult {
    /// Adds a goal.
    pub fn with_limit(self, limit: BenchLimit) -> Self {
        Self { limit: Some(limit), ..self }
    }

    /// The goal, and whether it was missed.
    fn describe_limit(&self) -> String {
        let measured = self.ratio.unwrap_or(self.value);
        let (text, is_met) = match self.limit {
            None => return String::new(),
            Some(BenchLimit::AtMost(limit)) => (format!("≤ {limit}"), measured <= limit),
            Some(BenchLimit::AtLeast(limit)) => (format!("≥ {limit}"), measured >= limit),
        };
        if is_met { text } else { format!("{text} MISSED") }
    }

    /// A value without a baseline.
    pub(crate) fn without_baseline(
        bench: &'static str,
        name: impl Into<String>,
        value: f64,
        unit: &'static str,
    ) -> Self {
        Self {
            bench,
            name: name.into(),
            value,
            unit: unit.into(),
            baseline: None,
            ratio: None,
            limit: None,
        }
    }

    /// A value with its baseline, from rounds of `(value, baseline)`.
    pub(crate) fn with_baseline(
        bench: &'static str,
        name: impl Into<String>,
        unit: &'static str,
        rounds: &[(f64, f64)],
    ) -> Self {
        let value = median(rounds.iter().map(|(value, _)| *value));
        let baseline = median(rounds.iter().map(|(_, baseline)| *baseline));
        let ratio = median(rounds.iter().map(|(value, baseline)| value / baseline));
        Self {
            bench,
            name: name.into(),
            value,
            unit: unit.into(),
            baseline: Some(baseline),
            ratio: Some(ratio),
            limit: None,
        }
    }
}

/// Runs an external measuring program and parses its output, one result per line.
pub(crate) async fn run_measuring_program(
    bench: &'static str,
    mut command: Command,
    options: &BenchOptions,
) -> Result<Vec<BenchResult>> {
    command.arg("--turn-s").arg(options.time.as_secs().clamp(1, 60).to_string());
    command.arg("--turns").arg(options.rounds.clamp(1, 20).to_string());
    let running = format!("running {}", command.as_std().get_program().display());
    // `Command::output` would capture standard error, which should be visible.
    let child = command.stdin(Stdio::null()).stdout(Stdio::piped()).kill_on_drop(true).spawn();
    let output = child.context(running.clone())?.wait_with_output().await.context(running)?;
    if !output.status.success() {
        bail!("the measuring program failed ({}); see its messages above", output.status);
    }
    let text = String::from_utf8(output.stdout).context("reading the measurements")?;
    text.lines().map(|line| read(bench, line)).collect()
}

/// Parses one line of a measuring program.
fn read(bench: &'static str, line: &str) -> Result<BenchResult> {
    #[derive(Deserialize)]
    struct Measured {
        name: String,
        value: f64,
        unit: String,
        baseline: f64,
        ratio: f64,
    }
    let Measured { name, value, unit, baseline, ratio } = serde_json::from_str(line)
        .with_context(|| format!("unexpected output of the measuring program: {line}"))?;
    Ok(BenchResult {
        bench,
        name,
        value,
        unit: unit.into(),
        baseline: Some(baseline),
        ratio: Some(ratio),
        limit: None,
    })
}

/// Median. For an even number of values the lower middle one, so that it is a measured value.
pub fn median(values: impl Iterator<Item = f64>) -> f64 {
    let mut values: Vec<f64> = values.collect();
    values.sort_by(f64::total_cmp);
    values.get(values.len().saturating_sub(1) / 2).copied().unwrap_or(f64::NAN)
}

/// Formats results as a table.
pub fn table(lines: &[BenchResult]) -> cluster::output::TextTable {
    let mut table =
        cluster::output::table(&["bench", "what", "value", "unit", "baseline", "ratio", "limit"]);
    for line in lines {
        let number = |value: f64| {
            if value.abs() >= 100.0 { format!("{value:.0}") } else { format!("{value:.2}") }
        };
        table.add_row([
            line.bench.to_owned(),
            line.name.clone(),
            number(line.value),
            line.unit.to_string(),
            line.baseline.map(number).unwrap_or_default(),
            line.ratio.map(|ratio| format!("{ratio:.2}")).unwrap_or_default(),
            line.describe_limit(),
        ]);
    }
    table
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn output_of_a_measuring_program_is_parsed() {
        let line = concat!(
            r#"{"bench":"dns","name":"tcp_vs_knot","value":90.0,"unit":"queries/cpu_s","#,
            r#""baseline":100.0,"ratio":0.9}"#
        );
        assert_eq!(serde_json::to_string(&read("dns", line).unwrap()).unwrap(), line);
        assert!(read("dns", "nothing").is_err());
    }

    #[test]
    fn the_ratio_is_the_median_of_all_rounds() {
        let line = BenchResult::with_baseline(
            "intake",
            "joins",
            "1/s",
            &[(50.0, 100.0), (30.0, 40.0), (90.0, 100.0)],
        );
        assert_eq!((line.value, line.baseline, line.ratio), (50.0, Some(100.0), Some(0.75)));
    }

    #[test]
    fn a_limit_applies_to_the_ratio_if_there_is_one() {
        let plain = BenchResult::without_baseline("fleet", "restart", 6.0, "s");
        assert_eq!(plain.with_limit(BenchLimit::AtMost(5.0)).describe_limit(), "≤ 5 MISSED");
        let compared = BenchResult::with_baseline("fleet", "sale", "1/s", &[(80.0, 100.0)]);
        let judge =
            |limit| compared.clone().with_limit(BenchLimit::AtLeast(limit)).describe_limit();
        assert_eq!([judge(0.7), judge(0.9)], ["≥ 0.7", "≥ 0.9 MISSED"]);
    }

    #[test]
    fn the_median_is_a_measured_value() {
        assert_eq!(median([4.0, 1.0, 3.0, 2.0].into_iter()), 2.0);
        assert!(median([].into_iter()).is_nan());
    }
}
