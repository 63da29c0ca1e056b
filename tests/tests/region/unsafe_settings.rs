//! Tests of the node's checks of PostgreSQL and Redis: with real standbys, and behind PgBouncer.
//! The node's role has no privileges besides its database.

use super::fixtures::*;
use harness::TestRegion;
use harness::cluster::read_secret;
use harness::local::process::{self, LaunchSpec, StartedProcess};
use harness::local::user::ServerUser;
use harness::local::{self, ProcessLifetime, TemporaryFolder, postgres, testing};
use nix::sys::signal::Signal;
use region_api::postgres_replication::STANDBY_RELEASED_SETTING;
use serde_json::Value;
use std::time::Duration;
use tests::buyer::Buyer;
use tests::raw_http::call;
use tests::{wait_until, watch_until};
use uuid::Uuid;

const GUIDE: &str = include_str!("../../../docs/operations/databases.md");

/// Runs statements as superuser, each in its own transaction, and reloads the settings.
async fn administer(test_region: &TestRegion, statements: &str) {
    let sql = test_region.sql_superuser().await.unwrap();
    for statement in statements.split(';').chain(["SELECT pg_reload_conf()"]) {
        sql.batch_execute(statement).await.unwrap();
    }
}

/// Waits until the status names the setting, and checks that joins are refused.
async fn assert_stops(test_region: &TestRegion, text: &str) {
    wait_until(&format!("the node is not ready because of {text}"), async || {
        test_region.status().await.is_ok_and(|it| !it.ready && it.missing.concat().contains(text))
    })
    .await;
    let answer = Buyer::new(test_region).await.ask(Uuid::new_v4(), 1).await;
    assert_eq!(answer.status, 503, "{}", answer.text());
}

/// Waits until the node is ready with this warning, and checks that it makes holds.
async fn assert_warns(test_region: &TestRegion, text: &str) {
    wait_until(&format!("the node is ready and warns of {text}"), async || {
        test_region.status().await.is_ok_and(|it| it.ready && it.warnings.concat().contains(text))
    })
    .await;
    Buyer::new(test_region).await.hold(1).await;
}

fn restart(test_region: &mut TestRegion, env: &[(&str, &str)]) {
    test_region.nodes[0].kill();
    test_region.nodes[0].start_again(env).unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn without_fsync_nothing_is_held_or_sold_until_it_is_on_again() {
    let test_region = &region(2).await;
    let new_buyer = || Buyer::new(test_region);
    let (paying, leaving, waiting) = tokio::join!(new_buyer(), new_buyer(), new_buyer());
    let (paid, left) = (paying.hold(1).await, leaving.hold(1).await);
    let (payment, queued) = (paying.payment(&paid).await, waiting.join(1).await);

    administer(test_region, "ALTER SYSTEM SET fsync = off").await;
    assert_stops(test_region, "fsync").await;
    let pay = format!("/v1/reservations/{left}/payment");
    assert_eq!(leaving.call("POST", &pay, &Value::Null).await.status, 503);
    assert_eq!(leaving.cancel(&left).await.status, 200);
    paying.confirm(test_region, &payment).await;
    wait_until("the node has refused to settle the payment", async || {
        std::fs::read_to_string(test_region.nodes[0].log()).unwrap().lines().any(|line| {
            line.contains("payments.") && line.contains("nothing is sold while a setting")
        })
    })
    .await;
    assert_eq!(query_number(test_region, "SELECT count(*) FROM ticket").await, 0);
    assert_eq!(waiting.poll(&queued).await.json()["status"], "queued");

    let (admin, token) = (test_region.nodes[0].admin, test_region.admin().unwrap().token);
    let metrics = call(admin, &token, "GET", "/metrics", &Value::Null).await;
    assert!(metrics.text().contains(r#"_unsafe_setting{setting="fsync",effect="stops_sales"} 1"#));
    let status = run_ops(test_region, &["status"]).await;
    assert!(status["regions"][0]["state"].as_str().unwrap().contains("fsync"), "{status}");

    administer(test_region, "ALTER SYSTEM RESET fsync").await;
    paying.until(&paid, &["sold"]).await;
    waiting.until(&queued, &["held"]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_change_of_redis_stops_sales_also_after_a_restart_unless_its_risk_is_accepted() {
    let test_region = &mut region(10).await;
    let buyer = Buyer::new(test_region).await;
    let held = buyer.hold(1).await;
    let mut redis = test_region.redis.connect().await.unwrap();
    let change = ["SET", "appendfsync", "everysec"];
    redis::cmd("CONFIG").arg(&change).exec_async(&mut redis).await.unwrap();
    assert_stops(test_region, "appendfsync").await;

    // The time to pay runs out while every payment is refused.
    let sql = test_region.sql().await.unwrap();
    sql.batch_execute("UPDATE reservation SET hold_expires_at = now()").await.unwrap();
    let running = "SELECT FROM reservation WHERE state = 'held' AND hold_expires_at > now()";
    wait_until("the hold is moved", async || sql.execute(running, &[]).await.unwrap() == 1).await;

    restart(test_region, &[("BOXOFFICE_NODE_ACCEPTED_RISKS__REDIS_EVICTION", "true")]);
    assert_stops(test_region, "accepted_risks.redis_without_log").await;

    // It runs out again while no node runs, for an hour.
    test_region.nodes[0].kill();
    let hour = "UPDATE hold_clock SET running_at = running_at - interval '1 hour';
        UPDATE reservation SET hold_expires_at = hold_expires_at - interval '1 hour',
            held_at = held_at - interval '1 hour', changed_at = changed_at - interval '1 hour'";
    sql.batch_execute(hour).await.unwrap();
    let accepted = [("BOXOFFICE_NODE_ACCEPTED_RISKS__REDIS_WITHOUT_LOG", "true")];
    test_region.nodes[0].start_again(&accepted).unwrap();
    assert_warns(test_region, "appendfsync").await;
    buyer.confirm(test_region, &buyer.payment(&held).await).await;
    buyer.until(&held, &["sold"]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_may_not_call_a_log_function_is_not_ready() {
    let test_region = &mut region(10).await;
    administer(test_region, "REVOKE EXECUTE ON FUNCTION pg_current_wal_lsn FROM PUBLIC").await;
    restart(test_region, &[]);
    assert_stops(test_region, "permission denied for function pg_current_wal_lsn").await;
    administer(test_region, "GRANT EXECUTE ON FUNCTION pg_current_wal_lsn TO PUBLIC").await;
    assert_warns(test_region, "there is no standby").await;
}

async fn wait_for_streaming(test_region: &TestRegion) {
    let sql = test_region.sql_superuser().await.unwrap();
    let streams = "SELECT FROM pg_stat_replication WHERE state = 'streaming'";
    wait_until("the log is streamed", async || sql.execute(streams, &[]).await.unwrap() > 0).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_standby_stops_sales_unless_it_is_synchronous_released_or_catching_up() {
    const REQUIRE: &str = "ALTER SYSTEM SET synchronous_standby_names = '*'";
    let test_region = &mut region(10).await;
    let standby = test_region.postgres.start_standby("second").await.unwrap();
    wait_for_streaming(test_region).await;
    restart(test_region, &[]);
    assert_stops(test_region, "synchronous_standby_names").await;

    standby.pause();
    let next_file = "SELECT pg_logical_emit_message(false, '', ''); SELECT pg_switch_wal();";
    administer(test_region, &next_file.repeat(3)).await;
    restart(test_region, &[]);
    assert_warns(test_region, "catching up").await;

    standby.resume();
    administer(test_region, REQUIRE).await;
    wait_until("the warning ends", async || {
        !test_region.status().await.unwrap().warnings.concat().contains("standby")
    })
    .await;
    Buyer::new(test_region).await.hold(1).await;

    let clear = "GRANT pg_monitor TO boxoffice; ALTER SYSTEM SET synchronous_standby_names = ''";
    administer(test_region, clear).await;
    assert_stops(test_region, "synchronous_standby_names").await;
    let release = format!("SET {STANDBY_RELEASED_SETTING} = on");
    administer(test_region, &format!("{release}; ALTER SYSTEM {release}")).await;
    assert_warns(test_region, "released").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_backup_and_an_archiver_of_the_log_are_no_standbys() {
    let test_region = &mut region(10).await;
    let server = test_region.postgres.superuser("postgres");
    let start = |program: &str, arguments: &[&str]| {
        let folder = test_region.folder().join(program);
        std::fs::create_dir(&folder).unwrap();
        let mut command = tokio::process::Command::new(postgres::program(program).unwrap());
        command.args(["-h", &server.host.to_string(), "-p", &server.port.to_string()]);
        command.args(["-U", &server.user, "-D"]).arg(folder).args(arguments);
        command.env("PGPASSWORD", &server.password).kill_on_drop(true).spawn().unwrap()
    };
    let slow = ["--max-rate=32k", "--checkpoint=fast", "-Xfetch", "-dapplication_name=nightly"];
    let _backup = start("pg_basebackup", &slow);
    // The backup's checkpoint would remove a segment that the archiver still reads.
    let label = test_region.folder().join("pg_basebackup/backup_label");
    wait_until("the checkpoint is over", async || label.exists()).await;
    let _archiver = start("pg_receivewal", &["--no-loop"]);
    let both = "SELECT count(*) FROM pg_stat_replication, pg_stat_progress_basebackup";
    watch_until("both are at work", async || query_number(test_region, both).await == 2).await;

    restart(test_region, &[]);
    assert_warns(test_region, "there is no standby").await;
}

/// A PgBouncer between the node and its database.
struct PgBouncer {
    process: StartedProcess,
    _folder: TemporaryFolder,
}

impl PgBouncer {
    /// Starts it with these lines of its configuration, and restarts the node behind it.
    async fn insert(test_region: &mut TestRegion, settings: &str) -> Self {
        let access = test_region.cluster_file_entry(None).postgres;
        let (host, port) = (access.host, local::free_port(access.host).unwrap());
        let (user, temporary) =
            (ServerUser::pick(), testing::temporary_server_folder("pgbouncer").unwrap());
        let folder = local::create_server_folder(temporary.path(), &user).unwrap();
        let login =
            format!("{:?} {:?}\n", access.user, read_secret(&access.password_file).unwrap());
        let configuration = format!(
            "[databases]\n* = host={host} port={}\n[pgbouncer]\nlisten_addr = {host}\n\
             listen_port = {port}\nunix_socket_dir =\nauth_type = scram-sha-256\n\
             auth_file = users\n{settings}",
            access.port
        );
        for (name, text) in [("users", login), ("pgbouncer.ini", configuration)] {
            std::fs::write(folder.join(name), text).unwrap();
            user.own(&folder.join(name), 0o600).unwrap();
        }

        let process = process::launch(&LaunchSpec {
            program: "/usr/sbin/pgbouncer".as_ref(),
            args: vec!["pgbouncer.ini".into()],
            env: Vec::new(),
            cwd: &folder,
            log: &folder.join("log"),
            record: &process::record_file(&folder, "pgbouncer"),
            user: Some(&user),
            lifetime: ProcessLifetime::WithOwner(Signal::SIGKILL),
        });
        let process = process.unwrap();
        process.wait_for_port((host, port).into()).await.unwrap();
        restart(test_region, &[("BOXOFFICE_NODE_POSTGRES__PORT", &port.to_string())]);
        Self { process, _folder: temporary }
    }
}

impl Drop for PgBouncer {
    fn drop(&mut self) {
        self.process.stop(Signal::SIGKILL, Duration::from_secs(5));
    }
}

/// The block of this language in the guide's section on poolers.
fn from_guide(language: &str) -> &'static str {
    let section = GUIDE.split("\n## Poolers").nth(1).unwrap();
    section.split("```").find_map(|block| block.strip_prefix(language)).unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn behind_pgbouncer_a_node_sells_only_with_the_settings_of_the_guide() {
    let test_region = &mut region(10).await;
    administer(test_region, "ALTER SYSTEM SET synchronous_commit = off").await;
    let pooler = PgBouncer::insert(test_region, from_guide("ini")).await;
    for setting in ["synchronous_commit", "statement_timeout", "enable_seqscan"] {
        assert_stops(test_region, setting).await;
    }
    drop(pooler);

    test_region.sql().await.unwrap().batch_execute(from_guide("sql")).await.unwrap();
    let by_transaction = from_guide("ini").replace("= session", "= transaction");
    for (settings, advice) in
        [("", "ignore_startup_parameters"), (&*by_transaction, "set its pool_mode to session")]
    {
        let _pooler = PgBouncer::insert(test_region, settings).await;
        wait_until("the node refuses to start", async || test_region.nodes[0].ended()).await;
        let log = std::fs::read_to_string(test_region.nodes[0].log()).unwrap();
        assert!(log.contains(advice), "{log}");
    }

    let _pooler = PgBouncer::insert(test_region, from_guide("ini")).await;
    test_region.wait_until_ready().await.unwrap();
    Buyer::new(test_region).await.buy(test_region, 1).await;
}
