//! Archives PostgreSQL's log with the settings of the operations guide, loses both servers, and
//! restores them with its command.

use crate::operations_guide::{ARCHIVE, GUIDE, commands_by_section};
use harness::cluster::read_secret;
use harness::local::postgres::DatabaseAddress;
use harness::local::user::ServerUser;
use lab::full_cluster::{FullCluster, RunMode};
use nix::sys::signal::Signal;
use std::net::Ipv4Addr;
use std::path::PathBuf;
use tests::wait_until;
use tokio_postgres::Client;

const SERVERS: [&str; 2] = ["east-postgres", "east-postgres-standby"];

fn create_archive_folder(cluster: &FullCluster) -> PathBuf {
    let archive = cluster.operator_folder().join("east-wal");
    std::fs::create_dir(&archive).unwrap();
    ServerUser::pick().own(&archive, 0o755).unwrap();
    archive
}

async fn configure_archive(cluster: &FullCluster) {
    let archive = create_archive_folder(cluster);
    let make_key = "age-keygen -o backup.key; age-keygen -y backup.key | tee backup.recipients";
    let recipients = cluster.run_as_operator(make_key).await.unwrap();
    let settings = GUIDE.split("```ini\n").nth(1).unwrap().split("```").next().unwrap();
    for folder in SERVERS.map(|server| cluster.folder_of(server)) {
        let own = settings
            .replace("/etc/postgresql", folder.to_str().unwrap())
            .replace("/srv/wal", archive.to_str().unwrap());
        let all = std::fs::read_to_string(folder.join("postgresql.conf")).unwrap() + &own;
        let script = include_str!("../../../ops/archive-wal.sh");
        for (name, text) in [
            ("postgresql.conf", all.as_str()),
            ("backup.recipients", &recipients),
            ("archive-wal.sh", script),
        ] {
            std::fs::write(folder.join(name), text).unwrap();
        }
    }
}

async fn start(cluster: &mut FullCluster, servers: &[&str]) {
    for server in servers {
        cluster.start(server).await.unwrap();
    }
    cluster.wait_until_ready(servers[0]).await.unwrap();
}

async fn connect(cluster: &FullCluster, host: Ipv4Addr) -> Client {
    let access = cluster.description.regions[0].postgres.clone();
    let password = read_secret(&access.superuser_password_file.unwrap()).unwrap();
    let (port, database, ca_file) = (access.port, access.database, access.ca_file);
    let user = "postgres".to_owned();
    DatabaseAddress { host, port, user, password, database, ca_file }.connect().await.unwrap()
}

/// Commits a row, and does at once what `archive_timeout` does after a minute.
async fn insert_and_archive(sql: &Client, note: &str) {
    sql.execute("INSERT INTO note VALUES ($1)", &[&note]).await.unwrap();
    let switch = "SELECT pg_walfile_name(pg_switch_wal())";
    let segment: String = sql.query_one(switch, &[]).await.unwrap().get(0);
    let archived =
        "SELECT FROM pg_stat_archiver WHERE last_archived_wal >= $1 AND failed_count = 0";
    let is_archived = async || sql.query_opt(archived, &[&segment]).await.unwrap().is_some();
    wait_until("the segment is archived", is_archived).await;
}

async fn archive_mode(sql: &Client) -> String {
    sql.query_one("SHOW archive_mode", &[]).await.unwrap().get(0)
}

/// Follows the guide's steps for a restored server that becomes the primary.
async fn resume_archiving(cluster: &mut FullCluster, hosts: [Ipv4Addr; 2]) {
    let reset = "ALTER SYSTEM RESET archive_mode";
    assert!(GUIDE.contains(reset));
    cluster.run_as_operator("mv east-wal former-wal").await.unwrap();
    create_archive_folder(cluster);
    for host in hosts {
        connect(cluster, host).await.batch_execute(reset).await.unwrap();
    }
    cluster.end(&SERVERS, Signal::SIGKILL).await.unwrap();
    for (server, host) in SERVERS.into_iter().zip(hosts) {
        start(cluster, &[server]).await;
        assert_eq!(archive_mode(&connect(cluster, host).await).await, "on", "{server}");
    }
    insert_and_archive(&connect(cluster, hosts[0]).await, "into the new folder").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restore_with_the_archive_has_the_commits_after_the_backup_and_after_a_promotion() {
    let mut cluster = FullCluster::new(RunMode::Processes).await.unwrap();
    configure_archive(&cluster).await;
    start(&mut cluster, &[SERVERS[0], "east-redis", "arbiter-1", "arbiter-2", "arbiter-3"]).await;
    start(&mut cluster, &[SERVERS[1], "east-redis-replica"]).await;
    cluster.wait_until_ready("arbiter-1").await.unwrap();
    let access = cluster.description.regions[0].postgres.clone();
    let primary = connect(&cluster, access.host).await;
    primary.batch_execute("CREATE TABLE note (text text)").await.unwrap();
    let backup = "cargo ops backup create backup-1 --recipients backup.recipients --region east";
    cluster.run_as_operator(backup).await.unwrap();
    insert_and_archive(&primary, "after the backup").await;
    cluster.end(&SERVERS[..1], Signal::SIGKILL).await.unwrap();
    let promote = "cargo ops region promote east postgres --fenced killed --yes";
    cluster.run_as_operator(promote).await.unwrap();
    let promoted = connect(&cluster, access.standby_host.unwrap()).await;
    insert_and_archive(&promoted, "after the promotion").await;
    cluster.end(&SERVERS[1..], Signal::SIGKILL).await.unwrap();

    let restore = &commands_by_section()[ARCHIVE];
    let empty = format!("mkdir empty; {}", restore.replace("east-wal", "empty"));
    let refused = format!("{:#}", cluster.run_as_operator(&empty).await.unwrap_err());
    assert!(refused.contains("lacks the segment"), "{refused}");
    cluster.run_as_operator(restore).await.unwrap();
    cluster.move_to_server("newest", SERVERS[0]).await.unwrap();
    cluster.run_on_data(SERVERS[0], "rm -r data; mv newest data").await.unwrap();
    start(&mut cluster, &SERVERS[..1]).await;
    let restored = connect(&cluster, access.host).await;
    let has_ended = "SELECT WHERE NOT pg_is_in_recovery()";
    wait_until("the replay ends", async || restored.execute(has_ended, &[]).await.unwrap() == 1)
        .await;
    let notes = restored.query("SELECT text FROM note ORDER BY text", &[]).await.unwrap();
    let notes: Vec<&str> = notes.iter().map(|row| row.get(0)).collect();
    assert_eq!(notes, ["after the backup", "after the promotion"]);

    // The restored server leaves the archive alone, and gets a standby again.
    cluster.run_on_data(SERVERS[1], "rm -r data").await.unwrap();
    start(&mut cluster, &SERVERS[1..]).await;
    restored.batch_execute("INSERT INTO note VALUES ('after the restore')").await.unwrap();
    assert_eq!(archive_mode(&restored).await, "off");
    resume_archiving(&mut cluster, [access.host, access.standby_host.unwrap()]).await;
}

#[test]
fn the_archive_accepts_a_file_again_but_no_other_content_under_its_name() {
    let script = harness::cluster::home::source_root().join("ops/archive-wal.sh");
    let commands = r#"
        age-keygen -o key; age-keygen -y key > recipients; mkdir wal
        archive() { echo "$1" > segment; bash "$0" "$2" wal segment; }
        if archive first missing-recipients; then exit 1; fi
        archive first recipients; archive first recipients
        if archive second recipients; then exit 1; fi
        cat wal/* | age --decrypt --identity key | gzip --decompress; ls wal | wc -l"#;
    let folder = tempfile::tempdir().unwrap();
    let mut shell = std::process::Command::new("sh");
    let output = shell.args(["-euc", commands]).arg(script).current_dir(&folder).output().unwrap();
    assert_eq!(String::from_utf8_lossy(&output.stdout), "first\n1\n", "{output:?}");
}
