//! Checks the backups of an installation: that they are possible, recent and elsewhere, and what a
//! lost machine would cost.
//!
//! The programs and logins of the daily backup must work, and the newest complete one must be at
//! most 30 hours old. The check warns until the first one is due, while that backup or its key is
//! only on this machine, and about regions with only a daily backup. The continuous backup must be
//! current, and the recovery file must open its store. With a live key, the check fails without a
//! copy away from the machine, a copy of the key, or a receiver of alerts. A home that is not from
//! `init` is skipped.

use crate::check::{CheckLine, NamedCheck};
use anyhow::Result;
use arbiter_api::advice::{BACKUP_CONFIRM_KEY, BACKUP_DAILY, INIT};
use cluster::ClusterFile;
use cluster::home::ClusterHome;
use operator::backup::{
    BACKUP_AGE_MAX, BackupCondition, BackupPlan, BackupSurvey, ContinuousStatus, StoredBackup,
};
use std::time::Duration;

const ALL: NamedCheck<'static> = NamedCheck("backup", "all");

pub(crate) async fn check(home: &ClusterHome, profile: &ClusterFile) -> Vec<CheckLine> {
    let fix = "run this command with the account that makes the backups";
    examine(home, profile).await.unwrap_or_else(|error| vec![ALL.failed(error, fix)])
}

async fn examine(home: &ClusterHome, profile: &ClusterFile) -> Result<Vec<CheckLine>> {
    let Some(plan) = BackupPlan::read(home)? else {
        let finding = "this home has no daily backup";
        return Ok(vec![match home.subfolder("sites").exists() {
            true => ALL.warning(finding, &format!("run `{INIT}` and its steps")),
            false => ALL.skipped(finding),
        }]);
    };
    let survey = BackupSurvey::take(home, profile, &plan).await?;

    let mut lines = Vec::new();
    for (region, probe) in &survey.regions {
        let check = NamedCheck("backup", region.as_str());
        let fix = "give it what backups.md lists; if its provider makes the backups, add it to \
                   backup.skip_regions in the installation's file";
        lines.push(match probe {
            Ok(()) => check.ok("PostgreSQL and Redis accept the logins for a copy"),
            Err(error) => check.failed(error, fix),
        });
    }
    for region in &plan.skip_regions {
        lines.push(NamedCheck("backup", region.as_str()).skipped("is in backup.skip_regions"));
    }
    let regions = survey.regions.iter().map(|(region, _)| region);
    let daily_only = regions.filter(|region| Some(*region) != plan.archived_region.as_ref());
    let daily_only: Vec<&str> = daily_only.map(|region| region.as_str()).collect();
    let mut of_stored = judge_stored(&survey.stored, survey.plan_age);
    of_stored.retain(|it| it.subject != "copy" || survey.store.is_none() || !daily_only.is_empty());
    lines.extend(of_stored);
    lines.push(judge_key(&survey));
    if let Some(alarm) = plan.protection_finding(home) {
        let (finding, fix) = operator::alarms::texts(&alarm);
        lines.push(NamedCheck("backup", "live key").failed(finding, &fix));
    }
    lines.extend(
        survey.store.as_ref().map(|it| judge_continuous(it, ContinuousStatus::read(), &plan)),
    );
    if !daily_only.is_empty() {
        lines.push(judge_loss(&daily_only, &survey.stored, survey.store.is_some()));
    }
    Ok(lines)
}

fn judge_continuous(
    download: &Result<()>,
    status: Option<ContinuousStatus>,
    plan: &BackupPlan,
) -> CheckLine {
    let check = NamedCheck("backup", "continuous");
    let Some(status) = status else {
        let fix = "run the install.sh of the machine with the home, and this command there";
        return check.failed("its service has never run on this machine", fix);
    };
    if let Some(finding) = status.finding() {
        return check.failed(
            format!("{}. {}", finding.heading, finding.meaning.trim_end_matches('.')),
            &finding.next_step,
        );
    }
    match (&status.condition, download, &plan.archived_region) {
        (BackupCondition::AwaitsContinuation, ..) => {
            check.warning("it waits until the restored region continues", "continue the region")
        }
        (BackupCondition::Beginning, ..) => {
            check.warning("its first copy has not ended", "repeat this command in a minute")
        }
        (_, Err(error), _) => {
            check.failed(error, "start the store, or correct [backup.continuous]")
        }
        (_, Ok(()), None) => check.ok("the store has the home and the arbiters' state"),
        (_, Ok(()), Some(region)) => check.ok(format_args!(
            "a lost machine would cost {region} at most its last {} s",
            status.loss_max_s()
        )),
    }
}

/// For the regions that have only the daily backup.
fn judge_loss(regions: &[&str], stored: &[StoredBackup], has_store: bool) -> CheckLine {
    let loss = match stored.iter().find(|backup| backup.is_complete && backup.is_copied) {
        Some(copied) => {
            format!("the last {} h, and up to a day", copied.age.as_secs().div_ceil(3600))
        }
        None => "all orders, because no backup has left this machine".to_owned(),
    };
    let fix = match has_store {
        true => "these databases are yours: give them a standby or an archive of their log",
        false => {
            "add [backup.continuous] to the installation's file; databases of yours need a \
                  standby or an archive of their log"
        }
    };
    let finding = format!("a lost database would cost {} {loss}", regions.join(" or "));
    NamedCheck("backup", "loss").warning(finding, fix)
}

fn judge_stored(stored: &[StoredBackup], plan_age: Duration) -> Vec<CheckLine> {
    let (age, copy) = (NamedCheck("backup", "age"), NamedCheck("backup", "copy"));
    let fix = format!("run `{BACKUP_DAILY}`, and see that a timer runs it each day");
    let Some(newest) = stored.iter().find(|backup| backup.is_complete) else {
        return vec![match plan_age > BACKUP_AGE_MAX {
            true => age.failed("this machine has no complete backup", &fix),
            false => age.warning("there is no complete backup yet", &fix),
        }];
    };
    let finding = format!("{} is {} h old", newest.folder.display(), newest.age.as_secs() / 3600);
    let of_age = if newest.age > BACKUP_AGE_MAX {
        age.failed(finding, &fix)
    } else if stored.first().is_some_and(|latest| !latest.is_complete) {
        age.warning(format!("{finding}, and a later one is incomplete"), &fix)
    } else {
        age.ok(finding)
    };
    let of_copy = match newest.is_copied {
        true => copy.ok("backup.copy_command has copied the newest backup"),
        false => copy.warning(
            "the newest backup is only on this machine",
            &format!(
                "set or correct backup.copy_command in the installation's file, then run \
                 `{INIT}` and `{BACKUP_DAILY}`"
            ),
        ),
    };
    vec![of_age, of_copy]
}

fn judge_key(survey: &BackupSurvey) -> CheckLine {
    let (check, file) = (NamedCheck("backup", "keys"), survey.key_file.display());
    match &survey.encryption {
        Err(error) => check.failed(error, &format!("install the package age, or restore {file}")),
        Ok(()) if survey.is_key_confirmed => check.ok("an operator has a copy of the backups' key"),
        Ok(()) => check.warning(
            "the key of the backups, which contain all other keys, is only on this machine",
            &format!("store {file} elsewhere, then run `{BACKUP_CONFIRM_KEY}`"),
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::check::CheckVerdict::{Failed, Ok as Passed, Warning};

    #[test]
    fn only_a_complete_backup_counts_and_it_must_be_recent_and_copied() {
        let backup = |hours: u64, is_complete, is_copied| StoredBackup {
            folder: "backup".into(),
            age: Duration::from_hours(hours),
            is_complete,
            is_copied,
        };
        assert_eq!(judge_stored(&[], Duration::ZERO)[0].result, Warning);
        for (stored, expected) in [
            (vec![], vec![Failed]),
            (vec![backup(40, false, true)], vec![Failed]),
            (vec![backup(25, true, true)], vec![Passed, Passed]),
            (vec![backup(1, true, false), backup(25, true, true)], vec![Passed, Warning]),
            (vec![backup(1, false, true), backup(25, true, true)], vec![Warning, Passed]),
            (vec![backup(1, false, true), backup(49, true, true)], vec![Failed, Passed]),
        ] {
            let results: Vec<_> =
                judge_stored(&stored, Duration::MAX).iter().map(|line| line.result).collect();
            assert_eq!(results, expected, "{stored:?}");
        }

        let loss = |stored: &[StoredBackup]| judge_loss(&["east"], stored, false).finding;
        assert!(loss(&[backup(1, true, false)]).contains("all orders"));
        assert!(loss(&[backup(1, true, false), backup(25, true, true)]).contains("the last 25 h"));
    }

    #[test]
    fn a_continuous_backup_passes_only_if_it_is_current_and_the_recovery_file_opens_it() {
        let plan = r#"{"folder": "", "keep_days": 1, "skip_regions": [], "archived_region": "a"}"#;
        let plan = serde_json::from_str(plan).unwrap();
        for (condition, is_on_own_disk, download, expected) in [
            (BackupCondition::Current, false, Ok(()), Passed),
            (BackupCondition::Current, false, Err(anyhow::anyhow!("refused")), Failed),
            (BackupCondition::Current, true, Ok(()), Failed),
            (BackupCondition::Beginning, false, Ok(()), Warning),
            (BackupCondition::Stopped, false, Ok(()), Failed),
        ] {
            let status =
                ContinuousStatus { condition, waiting_bytes: 0, waiting_s: 2, is_on_own_disk };
            let line = judge_continuous(&download, Some(status), &plan);
            assert_eq!(
                (line.result, line.finding.contains("32 s")),
                (expected, expected == Passed)
            );
        }
    }
}
