//! The console's alarms, and the findings that no server can make, for `status` and `doctor`.

use crate::backup::{self, BackupPlan, ContinuousStatus};
use arbiter_api::overview::ConsoleAlarm;
use arbiter_api::server_findings::{self, CertificateReserve};
use arbiter_api::{SalesOverview, advice, findings};
use cluster::ClusterFile;
use cluster::arbiter_client::ArbiterClient;
use cluster::home::ClusterHome;
use common::disks::DiskSpace;
use region_api::Timestamp;
use region_api::wire::ServerFinding;
use reqwest::tls::TlsInfo;
use std::path::Path;
use std::time::{Duration, SystemTime};
use tokio::sync::Mutex;

/// Time for an election. These commands must answer soon also without arbiters.
const PATIENCE: Duration = Duration::from_secs(3);

/// The heading of the alarm that replaces those of the leader.
pub(crate) const NO_LEADER: &str = "No leader of the arbiters answers";
/// The heading of a region's alarm begins with this.
pub const NO_NODE: &str = "No node answers";

/// The leader's alarms, or the one that there is no leader. Empty without access to arbiters.
pub async fn fetch(cluster: &ClusterFile) -> Vec<ConsoleAlarm> {
    let Ok(arbiters) = ArbiterClient::of(cluster) else { return Vec::new() };
    match arbiters.with_patience(PATIENCE).get::<SalesOverview>("/v1/overview").await {
        Ok(overview) => overview.alarms,
        Err(error) => vec![findings::urgent(
            NO_LEADER.to_owned(),
            &format!("Without one, no tickets move between regions. The error: {error:#}"),
            "More than half of the arbiters must run and reach each other:",
            advice::ARBITER_STATUS.to_owned(),
        )],
    }
}

/// The disks of an installation's home and of its backups.
pub fn of_own_disks(home: &ClusterHome) -> Vec<ConsoleAlarm> {
    let Ok(Some(plan)) = BackupPlan::read(home) else { return Vec::new() };
    describe_disks([judge_disk(home.path()), judge_disk(&plan.folder)])
}

fn judge_disk(folder: &Path) -> Option<ServerFinding> {
    let disk = DiskSpace::measure(folder)?;
    server_findings::judge_disk(disk.free_ratio, disk.text)
}

fn describe_disks(found: [Option<ServerFinding>; 2]) -> Vec<ConsoleAlarm> {
    server_findings::describe(found.iter().flatten().map(|it| ("the installation", it)))
}

/// Backups and disks. While the backups' folder hangs, its last findings stay, so no alert ends.
pub(crate) async fn of_own_files(home: &ClusterHome) -> Vec<ConsoleAlarm> {
    static OF_FOLDER: Mutex<(Option<ConsoleAlarm>, Option<ServerFinding>)> =
        Mutex::const_new((None, None));
    let Ok(Some(plan)) = BackupPlan::read(home) else { return Vec::new() };
    let mut found = Vec::from_iter(backup::of_continuous(home, ContinuousStatus::read()));
    found.extend(plan.protection_finding(home));
    let mut of_folder = OF_FOLDER.lock().await;
    match plan.read_folder(|plan| (backup::of_daily(plan), judge_disk(&plan.folder))).await {
        Some(read) => *of_folder = read,
        None => found.push(findings::urgent(
            "The folder of the backups does not answer".to_owned(),
            "No backup can be made.",
            "Repair its disk or its mount. Then make a backup:",
            advice::BACKUP_DAILY.to_owned(),
        )),
    }
    let (of_daily, of_disk) = of_folder.clone();
    found.extend(of_daily);
    found.extend(describe_disks([judge_disk(home.path()), of_disk]));
    found
}

/// The certificates that no node reads: the operator's, and the shop's if a proxy shows it.
pub(crate) async fn of_certificates(cluster: &ClusterFile) -> Vec<ConsoleAlarm> {
    let remaining_s = |end: SystemTime| {
        let end_ms = Timestamp::from_datetime(end.into()).ms();
        (end_ms as i64 - crate::clock::now().ms() as i64) / 1_000
    };
    let own = cluster.operator_certificate.as_ref().and_then(|files| {
        let end = common::certificates::first_end(&files.certificate_file)?;
        let name = files.certificate_file.display().to_string();
        Some(("the installation", CertificateReserve::INTERNAL.judge(&name, remaining_s(end))?))
    });
    let shops = cluster.regions.iter().map(async |region| {
        let end = shown_certificate_end(&region.public).await?;
        let finding = CertificateReserve::PUBLIC.judge(&region.public, remaining_s(end))?;
        Some((region.region.as_str(), finding))
    });
    let shops = futures::future::join_all(shops).await;
    server_findings::describe(shops.iter().chain([&own]).flatten().map(|(at, it)| (*at, it)))
}

/// Accepts any certificate, because an expired one must be seen too. The request has no secret.
async fn shown_certificate_end(shop: &str) -> Option<SystemTime> {
    shop.strip_prefix("https://")?;
    let http = common::http_client::builder().danger_accept_invalid_certs(true).tls_info(true);
    let request = http.timeout(PATIENCE).build().ok()?.get(format!("{shop}/healthz"));
    let response = request.send().await.ok()?;
    let shown = response.extensions().get::<TlsInfo>()?.peer_certificate()?;
    common::certificates::expires_at(&shown.into())
}

/// The event with its meaning, and the next step with its command.
pub fn texts(alarm: &ConsoleAlarm) -> (String, String) {
    let command = alarm.command.as_ref().map(|it| format!(" `{it}`")).unwrap_or_default();
    let finding = format!("{}. {}", alarm.heading, alarm.meaning.trim_end_matches('.'));
    (finding, format!("{}{command}", alarm.next_step))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_folder_that_hangs_is_a_finding_and_hides_no_other() {
        let folder = tempfile::tempdir().unwrap();
        let home = ClusterHome::new(Some(folder.path().join("home"))).unwrap();
        home.create().unwrap();
        let plan = serde_json::json!({"folder": folder.path(), "keep_days": 1, "skip_regions": []});
        serde_json::from_value::<BackupPlan>(plan).unwrap().set_up(&home, None).unwrap();
        let headings = async || {
            let headings = of_own_files(&home).await.into_iter().map(|it| it.heading);
            Vec::from_iter(headings.filter(|it| it.contains("backup")))
        };
        let (failure, failed) = (folder.path().join(".failure"), "The daily backup has failed");
        std::fs::write(&failure, "refused").unwrap();
        assert_eq!(headings().await, [failed]);

        std::fs::remove_file(&failure).unwrap();
        nix::unistd::mkfifo(&failure, nix::sys::stat::Mode::S_IRWXU).unwrap();
        assert_eq!(headings().await, ["The folder of the backups does not answer", failed]);
        std::fs::write(&failure, "ends the read").unwrap();
    }
}
