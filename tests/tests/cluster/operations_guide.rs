//! Runs the commands of the operations guide on a full cluster, while buyers keep arriving.

use lab::full_cluster::{FullCluster, RunMode};
use load::crowd_tally::BuyerOutcome;
use load::{LoadOptions, LoadTarget};
use nix::sys::signal::Signal;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use tests::wait_until;
use tokio::sync::oneshot;

/// The pages whose commands operate a running cluster.
pub(crate) const GUIDE: &str = concat!(
    include_str!("../../../docs/operations/sale-day.md"),
    include_str!("../../../docs/operations/failover.md"),
    include_str!("../../../docs/operations/lost-region.md"),
    include_str!("../../../docs/operations/backups.md"),
    include_str!("../../../docs/operations/keys.md"),
    include_str!("../../../docs/operations/certificates.md"),
    include_str!("../../../docs/operations/drills.md"),
);
/// The section that `wal_archive` runs.
pub(crate) const ARCHIVE: &str = "Archive of the log";

/// The shell commands of each section that has some, by its heading.
pub(crate) fn commands_by_section() -> BTreeMap<&'static str, String> {
    let section = |text: &'static str| {
        let blocks = text.split("```sh\n").skip(1).map(|rest| rest.split("```").next().unwrap());
        // The example's concert must not have begun, in whatever year the test runs.
        let commands = blocks.collect::<String>().replace("--starts 2031-", "--starts 2099-");
        (text.lines().next().unwrap(), commands)
    };
    GUIDE.split("\n## ").map(section).filter(|(_, commands)| !commands.is_empty()).collect()
}

struct GuideReader {
    cluster: FullCluster,
    unread: BTreeSet<&'static str>,
}

impl GuideReader {
    async fn follow(&mut self, section: &str) -> String {
        self.unread.remove(section);
        self.cluster.run_as_operator(&commands_by_section()[section]).await.unwrap()
    }

    async fn assert_refused(&self, command: &str, reason: &str) {
        let error = format!("{:#}", self.cluster.run_as_operator(command).await.unwrap_err());
        assert!(error.contains(reason), "{error}");
    }

    async fn assert_east_sells(&self) {
        let options = LoadOptions { spread: Some("east=1".to_owned()), ..paying_buyers(3, 0) };
        let done = load::run(&LoadTarget::of(&self.cluster.description), &options, false).await;
        let tally = &done.unwrap().crowd.tally;
        assert_eq!(tally.count(BuyerOutcome::Sold), 3, "{:?}", tally.problems());
    }

    async fn return_to_two_servers(&mut self) {
        self.cluster.start_missing().await.unwrap();
        wait_until("the nodes know that the standby is released", async || {
            let status = self.cluster.run_as_operator("cargo ops status").await.unwrap();
            status.contains("an operator has released the standby")
        })
        .await;
        self.follow("Back to two servers").await;
        let shown = self.cluster.run_as_operator("cargo ops region servers east").await.unwrap();
        assert_eq!(shown.matches("its standby confirms each write").count(), 2, "{shown}");
    }

    async fn fail_over_and_back(&mut self) {
        self.cluster.end(&["east-postgres", "east-redis"], Signal::SIGKILL).await.unwrap();
        for primary in ["east-postgres", "east-redis"] {
            self.cluster.run_on_data(primary, "rm -r ./*").await.unwrap();
            self.cluster.start(primary).await.unwrap();
            let has_ended = async || !self.cluster.is_running(primary).await.unwrap();
            wait_until("a primary without its data refuses to start", has_ended).await;
        }
        self.assert_refused("cargo ops region promote east redis --yes", "cannot be fenced").await;
        self.follow("A primary has failed").await;
        self.assert_east_sells().await;
        self.assert_refused("cargo ops region promote east postgres --yes", "no standby").await;
        self.return_to_two_servers().await;

        assert!(self.follow("Switchover").await.contains("former primary"));
        self.assert_east_sells().await;
        // Redis must remember its new role, and PostgreSQL must become the standby.
        let standbys = ["east-postgres-standby", "east-redis-replica"];
        self.cluster.end(&standbys, Signal::SIGKILL).await.unwrap();
        self.return_to_two_servers().await;

        self.cluster.end(&standbys, Signal::SIGKILL).await.unwrap();
        self.assert_refused("cargo ops region standby east redis release --yes", "--fenced").await;
        self.follow("A standby has failed").await;
        self.assert_east_sells().await;
    }

    async fn assert_restored_postgres_halts(&mut self) {
        let (cluster, both) = (&mut self.cluster, ["east-postgres", "east-postgres-standby"]);
        cluster.end(&both, Signal::SIGKILL).await.unwrap();
        cluster.move_to_server("postgres-data", both[0]).await.unwrap();
        cluster.run_on_data(both[0], "rm -r data; mv postgres-data data").await.unwrap();
        cluster.run_on_data(both[1], "rm -r data").await.unwrap();
        for server in both {
            cluster.start(server).await.unwrap();
            cluster.wait_until_ready(server).await.unwrap();
        }
        let url = format!("{}/readyz", cluster.description.regions[0].public);
        let http = harness::cluster::client::http().unwrap();
        wait_until("east halts", async || {
            let answer = async { http.get(&url).send().await?.text().await };
            answer.await.is_ok_and(|text| text.contains("halted"))
        })
        .await;
    }

    async fn restore_redis(&mut self) {
        self.follow("Restore").await;
        let damaged = "head -c -9 backup-1/arbiters.age > arbiters.age
            cargo ops backup restore arbiters.age --key backup.key --into damaged";
        self.assert_refused(damaged, "failed to decrypt").await;
        assert!(!self.cluster.operator_folder().join("damaged").exists());
        let cluster = &mut self.cluster;
        cluster.end(&["east-node-1", "east-node-2", "east-redis"], Signal::SIGKILL).await.unwrap();
        cluster.move_to_server("redis-data", "east-redis").await.unwrap();
        cluster.run_on_data("east-redis", "rm -r appendonlydir; mv redis-data/* .").await.unwrap();
        cluster.start("east-redis").await.unwrap();
        cluster.wait_until_ready("east-redis").await.unwrap();
        let url = &cluster.description.regions[0].redis.url;
        let keys = format!(
            "REDISCLI_AUTH=$(cat secrets/east-redis-password) \
             $(command -v redis-cli || echo valkey-cli) \
             --tls --cacert secrets/tls/ca.pem -u {url} keys '*'"
        );
        let keys = cluster.run_as_operator(&keys).await.unwrap();
        assert!(keys.contains("bq{") && !keys.contains("promotions"), "{keys}");
        cluster.start_missing().await.unwrap();
        self.assert_east_sells().await;
    }
}

fn paying_buyers(users: u64, over_s: u64) -> LoadOptions {
    let crowd = tests::crowd::crowd("spring", users, Duration::from_secs(over_s));
    LoadOptions { lapse: 0.0, cancel: 0.0, until: Duration::from_secs(280), ..crowd }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_commands_of_the_guide_work_and_lose_nothing() {
    let mut cluster = FullCluster::new(RunMode::Processes).await.unwrap();
    cluster.start_missing().await.unwrap();
    let target = LoadTarget::of(&cluster.description);
    let mut reader = GuideReader { cluster, unread: commands_by_section().into_keys().collect() };
    reader.follow("The day before").await;
    reader.assert_east_sells().await;
    let (arrivals, dropped) = oneshot::channel::<()>();
    let crowd = tokio::spawn(async move {
        let arrivals_end = async { dropped.await.unwrap_or_default() };
        // "The night" drains a region and resumes it at once. A join that is sent twice may then
        // get a place in two regions, and a simulated buyer follows only one of them.
        let options = LoadOptions { expects_drain: true, double: 0.0, ..paying_buyers(1_000, 200) };
        load::run_until(&target, &options, false, arrivals_end).await.unwrap()
    });
    reader.follow("The night").await;
    // The backup must work while buyers pay.
    reader.follow("Back up").await;
    reader.fail_over_and_back().await;
    drop(arrivals);
    let tally = &crowd.await.unwrap().crowd.tally;
    let report = tally.report(tally.ended_total(), Duration::ZERO, "");
    assert_eq!(report.sold, report.users, "{report:?} {:?}", tally.problems());
    reader.follow("Wait or write off").await;
    reader.restore_redis().await;
    let mut keys = reader.follow("Rotate a key").await;
    keys += &reader.follow("Add a region").await;
    keys += &reader.follow("After a theft").await;
    let last = keys.lines().rfind(|line| line.starts_with("session")).unwrap();
    assert_eq!(last.split_whitespace().collect::<Vec<_>>(), ["session", "all", "2", "active"]);
    let keys = reader.follow("Payment secrets").await;
    let last = keys.lines().rfind(|line| line.starts_with("webhook")).unwrap();
    assert_eq!(last.split_whitespace().collect::<Vec<_>>(), ["webhook", "west", "2", "active"]);
    assert!(reader.cluster.operator_folder().join("secrets/north-key-ring.json").exists());
    reader.assert_refused("cargo ops keys activate session 1", "has no key 1").await;
    reader.follow("Renew").await;
    assert!(reader.follow("Revoke").await.contains("revoked"));
    reader.cluster.write_configuration().unwrap();
    assert!(reader.follow("The day after").await.contains("the books are correct"));
    reader.assert_restored_postgres_halts().await;

    // The drill `machine-lost` follows "A new machine", and `acme-renewal.sh` runs certbot. The
    // operator's test of a bucket with versions brings the continuous backup's files back.
    let only_parsed =
        ["Run a drill", "Rehearse with touts", "Rehearse with buyers who leave", "End the queue"];
    let elsewhere = [ARCHIVE, "A new machine", "The public certificate", "The continuous backup"];
    assert_eq!(reader.unread, elsewhere.into_iter().chain(only_parsed).collect());
    let drills = reader.cluster.run_as_operator("cargo ops drill list").await.unwrap();
    assert!(drills.contains("region-lost"), "{drills}");
    for section in only_parsed {
        let syntax_only = commands_by_section()[section].replace('\n', " --help\n");
        reader.cluster.run_as_operator(&syntax_only).await.unwrap();
    }
}
