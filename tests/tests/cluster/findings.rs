//! Steps of the dashboard's scenario: `status`, the console and `doctor` name the same faults, and
//! every command that they advise works.

use crate::archive_support::OpsProgram;
use crate::support::{concert_definition, wait_until_stocked};
use arbiter_api::advice;
use harness::cluster::secrets::write_once;
use harness::{TestCluster, program};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use serde_json::json;
use tests::wait_until;

/// `ops` with the superusers' passwords and the authority, as after `up` or `init`.
pub(crate) fn operator_of(cluster: &TestCluster) -> OpsProgram {
    let (mut profile, home) = (cluster.cluster_file(), cluster.write_cluster_file().unwrap());
    for (access, region) in profile.regions.iter_mut().zip(&cluster.regions) {
        let file = home.join(format!("{}-superuser", access.region));
        write_once(&file, &region.postgres.superuser("postgres").password).unwrap();
        access.postgres.superuser_password_file = Some(file);
    }
    let ops = OpsProgram::of(&profile);
    std::os::unix::fs::symlink(home.join("secrets"), ops.path("secrets")).unwrap();
    ops
}

/// Waits until all three show a finding, and runs the console's command for it.
async fn follow(ops: &OpsProgram, heading: &str) -> String {
    for command in ["dashboard", "status", "doctor --no-purchase"] {
        wait_until(&format!("{command} says: {heading}"), async || {
            String::from_utf8_lossy(&ops.run(command).await.stdout).contains(heading)
        })
        .await;
    }
    let overview = ops.json("dashboard").await;
    let mut alarms = overview["alarms"].as_array().unwrap().iter();
    let alarm = alarms.find(|it| it["heading"].as_str().unwrap().starts_with(heading)).unwrap();
    ops.run_script(alarm["command"].as_str().unwrap()).await
}

/// Causes three faults, and mends them.
pub(crate) async fn all_three_name_each_fault(cluster: &mut TestCluster, ops: &OpsProgram) {
    let follower = cluster.leader().await.unwrap() % 3 + 1;
    cluster.arbiters[follower as usize - 1].kill();
    cluster.regions[0].redis.kill();
    cluster.cut_region(1);
    follow(ops, &format!("No answer from arbiter {follower}")).await;
    follow(ops, "Redis is away in east").await;
    let status = follow(ops, "west has not reported for").await;
    assert_eq!(status.matches("Redis is away in east").count(), 1, "{status}");
    assert!(status.contains(advice::DOCTOR), "the status does not advise itself: {status}");

    cluster.regions[0].node.kill();
    assert_eq!(ops.json("concert show shown").await["region"], "west");
    the_console_shows_a_finding_of_the_watcher(cluster, ops).await;

    cluster.partition_proxy.heal();
    cluster.restart_arbiter(follower).unwrap();
    cluster.wait_until_ready().await.unwrap();
    wait_until("nothing is found but a note about the host's disk", async || {
        let status = ops.json("status").await;
        let mut headings = status["findings"].as_array().unwrap().iter().map(|it| &it["heading"]);
        headings.all(|it| it.as_str().unwrap().starts_with("A disk is filling up"))
    })
    .await;
}

/// East has no node. The leader knows only that it does not report.
async fn the_console_shows_a_finding_of_the_watcher(cluster: &mut TestCluster, ops: &OpsProgram) {
    let mut watch = tokio::process::Command::new(program("ops").unwrap());
    watch.arg("--home").arg(ops.path("")).args(["alerts", "watch", "--interval", "200ms"]);
    let watcher = watch.kill_on_drop(true).spawn().unwrap();
    let is_shown = async || {
        ops.json("dashboard").await["alarms"].to_string().contains("No node answers in east")
    };
    wait_until("the console has the finding", &is_shown).await;

    // Doctor believes its own visit more than a watcher that has not looked again.
    let watcher_id = Pid::from_raw(watcher.id().unwrap().cast_signed());
    kill(watcher_id, Signal::SIGSTOP).unwrap();
    cluster.regions[0].redis.start_again().await.unwrap();
    cluster.restart_node(0).unwrap();
    let mut said = String::new();
    wait_until("doctor reaches the node", async || {
        said = String::from_utf8(ops.run("doctor --no-purchase").await.stdout).unwrap();
        said.contains("east: runs version")
    })
    .await;
    assert!(!said.contains("No node answers in east"), "{said}");
    kill(watcher_id, Signal::SIGCONT).unwrap();
    wait_until("the console has lost the finding", async || !is_shown().await).await;
}

/// Runs all of [`advice::ALL`], with values for the words in capitals.
pub(crate) async fn every_advised_command_works(cluster: &mut TestCluster, ops: &OpsProgram) {
    let mut definition = concert_definition(100);
    definition["hold_ms"] = 600_000.into();
    cluster.create_concert("rehearsal", definition.clone()).await.unwrap();
    let now = cluster.quota("rehearsal").await.unwrap().meta.as_of;
    definition["sale_opens_at"] = json!(now);
    definition["draw"] = json!({"entry_opens_at": now, "entry_closes_at": now.plus_ms(3_600_000)});
    cluster.create_concert("ballot", definition).await.unwrap();
    wait_until_stocked(cluster, "rehearsal").await;
    ops.run_script("age-keygen | age-keygen -y > recipients; cargo ops init --example > shop")
        .await;
    ops.text("channel add agency").await;

    for &command in advice::ALL {
        let name = match command.split(' ').nth(2).unwrap() {
            "region" => "east",
            "draw" => "ballot",
            "channel" => "agency",
            _ => "rehearsal",
        };
        let line = advice::about(command, name);
        let line = match command {
            advice::INIT => line.replace("FILE", "shop --home installation"),
            advice::LOAD => line.replace("BUYERS", "3 --over 1s --lapse 0"),
            advice::BACKUP_CREATE => line.replace("FILE", "recipients"),
            advice::BACKUP_DAILY => format!(
                "cp cluster.json installation
                 sed -i \"s|/var/backups|$PWD|\" installation/backup.json
                 {line} --home installation"
            ),
            advice::BACKUP_CONFIRM_KEY => {
                line.replace("COPY", "installation/secrets/backup.key --home installation")
            }
            advice::CONCERT_CANCEL
            | advice::HUMAN_CHECK_ON
            | advice::REGION_ACCEPT_BOOKS
            | advice::REGION_CONTINUE => {
                format!("{line} --yes")
            }
            advice::ARBITERS_RESTORE => {
                restore_arbiters(cluster, ops, &line).await;
                continue;
            }
            _ => line,
        };
        ops.run_script(&line).await;
    }
}

async fn restore_arbiters(cluster: &mut TestCluster, ops: &OpsProgram, line: &str) {
    ops.text("arbiter backup --out BACKUP").await;
    cluster.arbiters.iter_mut().for_each(|arbiter| arbiter.kill());
    let first = &cluster.arbiters[0];
    std::fs::remove_dir_all(&first.member.data_dir).unwrap();
    let line = line
        .replace("ALL,REGIONS,EVER,REGISTERED", "east,west")
        .replace("FILE", &format!("'{}'", first.config().display()))
        .replacen(
            "quota-arbiter",
            &format!("'{}'", program("quota-arbiter").unwrap().display()),
            1,
        );
    ops.run_script(&line).await;
    cluster.restart_arbiter(1).unwrap();
    cluster.wait_until_arbiters_ready().await.unwrap();
}
