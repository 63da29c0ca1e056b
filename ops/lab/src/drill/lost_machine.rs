//! The drill `machine-lost`: an installation of `init` continues on a new machine, by the commands
//! of the manual.
//!
//! These commands need root and systemd, so `packages/checks/machine-lost.sh` runs them in
//! containers. This module packs the program, and judges the counts that the script leaves.
//!
//! The first machine sells seats before and after its daily backup. On the second, nothing may be
//! held before `region continue`. After it, each ticket of the backup must admit once, each later
//! order must be refunded, because the concert has no date, and new buyers must get exactly the
//! other seats.
//!
//! The second machine gets a continuous backup, and is destroyed in the middle of a crowd while the
//! store has newer arbiters than PostgreSQL. The third is lost with the opposite. Each payment must
//! have a ticket or a refund, each with an address its ticket, and no seat two tickets that admit.
//! The store is a mounted folder, or a bucket of SeaweedFS if its program `weed` is in `PATH`.

use super::catalogue::Drill;
use super::judge::DrillCheck;
use super::report;
use super::results::DrillOutcome;
use super::sabotage::Sabotage;
use super::verdict::DrillVerdict;
use crate::{docker, package};
use anyhow::{Context as _, Result, ensure};
use cluster::home::source_root;
use cluster::packages;
use serde_json::{Value, json};
use std::path::Path;
use std::process::Command;

pub(super) const NAME: &str = "machine-lost";

const SAFEGUARD: &str = "fencing.restore_repair";
/// The keys of the script's `counts.json`. Each count must be 0.
const COUNTS: [&str; 13] = [
    "holds before `region continue`",
    "tickets of the backup that do not admit exactly once",
    "paid holds of the backup without a ticket",
    "later payments without exactly one refund",
    "later tickets that admit",
    "refunds for valid tickets",
    "seats unsold or sold twice",
    "payments without either a ticket or a refund",
    "refunds of orders with an address",
    "seats with two tickets that admit",
    "holds for a cancelled concert",
    "later concerts that do not sell",
    "errors in the books",
];
/// From the last commit that the continuous backup has to the end of the machine.
const SECONDS_LOST: &str = "seconds lost";
const LOSS_MAX_S: u64 = 60;

/// Not among [`Drill::all`], whose drills run on a full cluster.
pub(super) fn drill() -> Drill {
    let description = "the restored region does not search for later payments";
    Drill::new(NAME, Sabotage::SwitchOff { servers: "node", safeguards: SAFEGUARD, description })
        .breaks("the only machine is destroyed after a daily backup, and later during a crowd")
        .must_hold("tickets admit once, lost orders are issued again or refunded, sales continue")
}

pub(super) fn run(has_sabotage: bool, folder: &Path) -> Result<DrillOutcome> {
    std::fs::create_dir_all(folder).with_context(|| format!("creating {}", folder.display()))?;
    docker::check_service()?;
    packages::ensure(&[packages::MMDEBSTRAP])?;
    let package = package::build_program_package(folder)?;

    let mut script = Command::new("sh");
    script.arg(source_root().join("packages/checks/machine-lost.sh")).arg(&package).arg(folder);
    let status =
        script.args(has_sabotage.then_some(SAFEGUARD)).stdout(std::io::stderr()).status()?;
    std::fs::remove_file(package)?;
    ensure!(status.success(), "a step failed ({status}); see above");

    let counts: Value = serde_json::from_slice(&std::fs::read(folder.join("counts.json"))?)?;
    let mut outcome = judge(&counts);
    if has_sabotage {
        outcome.text += &format!("  {}\n", drill().sabotage.summary());
    }
    std::fs::write(folder.join("report.txt"), &outcome.text)?;
    Ok(outcome)
}

fn judge(counts: &Value) -> DrillOutcome {
    let check = |what: &'static str, most: u64| DrillCheck {
        what,
        measured: counts[what].to_string(),
        expected: if most == 0 { "0".to_owned() } else { format!("at most {most}") },
        is_timed: what == SECONDS_LOST,
        ok: counts[what].as_u64().is_some_and(|count| count <= most),
    };
    let mut checks = Vec::from(COUNTS.map(|what| check(what, 0)));
    checks.push(check(SECONDS_LOST, LOSS_MAX_S));
    let (lost, paid) = (&counts["orders lost"], &counts["payments of the crowd"]);
    let (seconds, issued) = (&counts[SECONDS_LOST], &counts["orders issued again"]);
    let loss = format!(
        "the crowd lost {seconds} s, and {lost} of {paid} orders; {issued} of these were issued \
         again"
    );
    let ok = checks.iter().all(|check| check.ok);
    let verdict = if ok { DrillVerdict::Passed } else { DrillVerdict::Failed };
    DrillOutcome {
        text: format!("{NAME}: {}\n{}\n  {loss}\n", verdict.words(), report::table_of(&checks)),
        json: json!({
            "drill": NAME, "ok": ok, "verdict": verdict, "checks": checks, "orders_lost": lost,
            "orders_issued_again": issued,
        }),
        verdict,
        checks,
    }
}
